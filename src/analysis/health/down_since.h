/* Dates the outage of a server or a cluster, so that every output gives it the same age. */
#ifndef HEALTH_DOWN_SINCE_H
#define HEALTH_DOWN_SINCE_H

#include "model/model.h"

/* Uses redoubt's own observation, or else the reports of other servers; 0: unknown. */
int64_t node_down_since(const struct model *m, const struct node *n);
/* The same, but a Sentinel's report counts from its s_down flag, which is down-after later. */
int64_t node_noticed_down_since(const struct model *m, const struct node *n);
/* When redoubt lost contact with n, or 0. A hang counts from the last reply, not the timeout. */
int64_t node_unresponsive_since(const struct node *n);
/* Returns the time at which the cluster's outage began; 0 if unknown. */
int64_t cluster_down_since(const struct model *m, const struct deployment *d);
/* Returns cluster-node-timeout as any member of the shard reports it; 0: unknown. */
int64_t shard_node_timeout_ms(const struct model *m, const struct group *g);

#endif
