/* A host or a zone, with the effects of losing it. */
#ifndef HOST_FAULT_DOMAIN_H
#define HOST_FAULT_DOMAIN_H

#include "analysis/host/host.h"

#define FAULT_DOMAIN_EFFECTS_MAX 16

struct fault_domain {
	bool is_zone;
	char name[ENDPOINT_HOST_BYTES];
	uint32_t node_id; /* id of the first node in this host or zone */
	struct host_counts counts;
	/* Sentences that describe the effects of losing this host or zone, the worst first; owned. */
	char *effects[FAULT_DOMAIN_EFFECTS_MAX];
	/* Severity of losing this host or zone. OK: no harm, even if masters fail over to replicas
	 * elsewhere. WARNING: less redundancy. CRITICAL: clients are not served. */
	enum health loss;
};

void domains_free(struct fault_domain *domains, size_t count);
/* Returns a sentence with the worst effect of losing the host or zone. If the loss does no harm,
 * the sentence says so. */
const char *fault_domain_impact(const struct fault_domain *d);
/* Returns the i-th effect of losing the host or zone, as a sentence; NULL past the last one. */
const char *fault_domain_impact_at(const struct fault_domain *d, size_t i);

#endif
