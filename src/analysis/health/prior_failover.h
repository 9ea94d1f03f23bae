/* Infers a group's last failover from what its servers still report. Sentinels know its time.
 * Otherwise it was before the oldest replica connected, or after the old master's last reply. */
#ifndef HEALTH_PRIOR_FAILOVER_H
#define HEALTH_PRIOR_FAILOVER_H

#include "model/failover/failovers.h"

struct prior_failover {
	int64_t at_ms; /* of the promotion; 0: none is known, as after SENTINEL RESET */
	enum failover_origin origin;
	const struct node *old; /* NULL: unknown */
};

struct prior_failover prior_failover_of(const struct model *m, const struct group *g);
/* If the Sentinels tried to replace the current master before redoubt started, and it is still
 * down, returns the time of +odown. Otherwise returns 0. */
int64_t prior_attempt_ms(const struct model *m, const struct group *g);

#define ONE_INCIDENT_MS 60000 /* events this close together belong to one incident */

#endif
