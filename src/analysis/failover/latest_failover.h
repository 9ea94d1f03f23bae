/* Finds the failover that led to a group's current state. */
#ifndef FAILOVER_LATEST_FAILOVER_H
#define FAILOVER_LATEST_FAILOVER_H

#include "model/failover/failovers.h"

/* Returns the group's newest failover that is running or has promoted a replica, or NULL if none
 * was seen. Ignores an attempt by a Sentinel that lost the leader election. */
const struct failover_record *failover_latest(const struct model *m, const struct group *g);
/* Returns the failover that began last in a group that d still has, whatever its result; or NULL. */
const struct failover_record *deployment_last_failover(const struct model *m,
						       const struct deployment *d);
/* True for a replaced master that has not answered since. The Sentinels list it as a replica. */
bool node_was_lost_as_master(const struct model *m, const struct node *n);
/* Returns the group whose replaced master n is, while no group lists n; else NULL. */
const struct group *node_former_group(const struct model *m, const struct node *n);
/* The role that every screen shows: "old master", or the name of node_role. */
const char *node_role_label(const struct model *m, const struct node *n);

#endif
