/*
 * Lists a deployment's fault domains: its hosts, and the zones that the operator named.
 * stop_check_crash determines the effect of losing each one.
 */
#ifndef MAINTENANCE_FAULT_DOMAINS_H
#define MAINTENANCE_FAULT_DOMAINS_H

#include "maintenance/host.h"

struct fault_domain {
	bool is_zone;
	char name[ENDPOINT_HOST_BYTES];
	uint32_t node_id; /* the first of its nodes */
	struct host_counts here;
	/* The effects of losing it, the worst first; owned. A whole verdict is too large to keep for each host. */
	char *effects[STOP_REASONS_MAX];
	/* Losing masters does not count as a loss if replicas elsewhere are promoted. */
	/* OK: no harm. WARNING: less redundancy. CRITICAL: clients are not served. */
	enum health loss;
};

/*
 * Lists the zones in the operator's order, then the hosts, the worst first. Returns their number.
 * *out is NULL if there are none; release it with domains_free.
 */
size_t fault_domains_of(const struct model *m, const struct deployment *d, int64_t now_ms,
			struct fault_domain **out);
void domains_free(struct fault_domain *domains, size_t count);
/* Returns the worst effect of losing the domain as a sentence, or that there is none. */
const char *fault_domain_impact(const struct fault_domain *d);
/* Returns the text of the i-th effect; NULL past the last one. */
const char *fault_domain_impact_at(const struct fault_domain *d, size_t i);
/* Returns the node's zone; NULL if it is in none. */
const struct zone *zone_of(const struct model *m, const struct node *n);

#endif
