/*
 * Determines since when a server or a whole cluster is down, so that every output gives an outage
 * the same age.
 */
#ifndef HEALTH_DOWN_SINCE_H
#define HEALTH_DOWN_SINCE_H

#include "model/model.h"

/* True if other servers have lost contact with n as well. */
bool node_is_lost_by_peers(const struct model *m, const struct node *n);
/*
 * Returns since when n is down, as redoubt observed it or else as other servers report it; 0 if
 * unknown.
 */
int64_t node_down_since(const struct model *m, const struct node *n);
/*
 * Returns since when redoubt has lost contact with n; 0 if it has not. A hang counts from the last
 * reply, although it is only noticed after a timeout.
 */
int64_t node_unresponsive_since(const struct node *n);
/* Returns since when the cluster refuses clients; 0 if unknown. */
int64_t cluster_down_since(const struct model *m, const struct deployment *d);

#endif
