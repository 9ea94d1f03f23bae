/* Fault domains: hosts, and the zones that the operator named. What one deployment loses with each is the verdict of
 * stop_judge_crash. */
#ifndef READINESS_DOMAINS_H
#define READINESS_DOMAINS_H

#include "readiness/host.h"

struct domain {
	bool is_zone;
	char name[ENDPOINT_HOST_BYTES];
	uint32_t node_id; /* the first of its nodes */
	struct host_census here;
	struct stop_verdict crash;
	/* That its masters run there is no loss where others take over. */
	enum health
	    loss; /* OK: all goes on, or fails over. WARNING: less safety. CRITICAL: clients are not served */
};

/* Zones first, in the operator's order; then hosts, the worst first. *out is owned by the caller; NULL: none. */
size_t domains_of(const struct model *m, const struct deployment *d, int64_t now_ms,
		  struct domain **out);
/* In a sentence: "all goes on", or the worst that happens. */
const char *domain_loss(const struct domain *d);
/* A reason that is a loss; NULL: i is behind the last one. */
const char *domain_loss_at(const struct domain *d, size_t i);
/* Where the node is; NULL: in none, or there are none. */
const struct zone *zone_of(const struct model *m, const struct node *n);

#endif
