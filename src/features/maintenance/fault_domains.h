/*
 * Lists a deployment's fault domains: its hosts, and the zones that the operator named.
 * stop_check_crash determines the effect of losing each one.
 */
#ifndef MAINTENANCE_FAULT_DOMAINS_H
#define MAINTENANCE_FAULT_DOMAINS_H

#include "analysis/host/host.h"

struct fault_domain {
	bool is_zone;
	char name[ENDPOINT_HOST_BYTES];
	uint32_t node_id; /* id of the first node in this host or zone */
	struct host_counts counts;
	/* Sentences that describe the effects of losing this host or zone, the worst first; owned.
	 * Only the texts are stored, because a stop_verdict for each host would be too large. */
	char *effects[STOP_REASONS_MAX];
	/* Severity of losing this host or zone. OK: no harm, even if masters fail over to replicas
	 * elsewhere. WARNING: less redundancy. CRITICAL: clients are not served. */
	enum health loss;
};

/*
 * Lists the zones in the operator's order, then the hosts, the worst first. Returns their number.
 * *out is NULL if there are none; release it with domains_free.
 */
size_t fault_domains_of(const struct model *m, const struct deployment *d, int64_t now_ms,
			struct fault_domain **out);
void domains_free(struct fault_domain *domains, size_t count);
/* Returns a sentence with the worst effect of losing the host or zone. If the loss does no harm,
 * the sentence says so. */
const char *fault_domain_impact(const struct fault_domain *d);
/* Returns the i-th effect of losing the host or zone, as a sentence; NULL past the last one. */
const char *fault_domain_impact_at(const struct fault_domain *d, size_t i);
/* Returns the node's zone: by its label, else by a `zone` pattern, else the server's own
 * availability_zone. NULL if it is in none. */
const char *zone_of(const struct model *m, const struct node *n);

#endif
