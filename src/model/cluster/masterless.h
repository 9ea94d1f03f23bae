/* Cluster replicas whose master has no address, usually because a new node has taken that address. */
#ifndef CLUSTER_MASTERLESS_H
#define CLUSTER_MASTERLESS_H

#include "model/model.h"

/* True if CLUSTER NODES lists n as a replica of such a master, which still owns slots. */
bool node_replicates_lost_owner(const struct model *m, const struct node *n);
/*
 * Such a replica reports role:master after a restart, because it starts to replicate only once it
 * knows its master's address (cluster.c:clusterCron). Corrects that in its INFO f, and returns true.
 */
bool masterless_correct_role(const struct model *m, const struct node *n, struct info_facts *f);
/*
 * A master that has lost its nodes.conf lists nobody, and nobody lists it. Joins it to its cluster
 * if such a replica is linked to it. Call on each tick.
 */
void masterless_join_upstreams(struct model *m);

#endif
