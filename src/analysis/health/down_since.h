/*
 * Determines since when a server or a whole cluster is down, so that every output gives an outage
 * the same age.
 *
 * A peer that lost the server over 3 s before the others does not date the failure.
 */
#ifndef HEALTH_DOWN_SINCE_H
#define HEALTH_DOWN_SINCE_H

#include "model/model.h"

/*
 * Returns the time at which n went down; 0 if unknown. Uses redoubt's own observation if there is
 * one, else the reports of other servers.
 */
int64_t node_down_since(const struct model *m, const struct node *n);
/* The same, but a Sentinel's report counts from its s_down flag, which is down-after later. */
int64_t node_noticed_down_since(const struct model *m, const struct node *n);
/*
 * Returns the time at which redoubt lost contact with n; 0 if contact is not lost. For a hung
 * server this is the time of its last reply, not of the later timeout.
 */
int64_t node_unresponsive_since(const struct node *n);
/*
 * True if only peers date n's failure, so that its age is a lower bound. They notice a dead host
 * late, and their timers restart with them, or with a failover. n may be NULL.
 */
bool node_failed_unwatched(const struct node *n);
/* Returns the time at which the cluster's outage began; 0 if unknown. */
int64_t cluster_down_since(const struct model *m, const struct deployment *d);
/* Returns cluster-node-timeout as any member of the shard reports it; 0: unknown. */
int64_t shard_node_timeout_ms(const struct model *m, const struct group *g);

#endif
