/*
 * Detects a node that replicates from itself, which happens when a switchover fenced the old master
 * and was then interrupted.
 */
#ifndef REPLICATION_SELF_REPLICATION_H
#define REPLICATION_SELF_REPLICATION_H

#include "model/model.h"

/* True if n answers, and its INFO names n itself as its master, or port 0. n may be NULL. */
bool node_replicates_from_itself(const struct model *m, const struct node *n);
/* Returns such a member of the group, the master first; NULL: there is none. */
const struct node *group_self_replicating_node(const struct model *m, const struct group *g);

#endif
