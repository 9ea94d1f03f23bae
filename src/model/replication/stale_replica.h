/*
 * Outside a cluster, a stale replica has the current replication id of a running master, but its
 * upstream is dead or the replica itself. No other master has that id, so the replica is a member of
 * that master's group, unless a configuration section or Sentinels claim it. A previous id only
 * makes it a relative (analysis/membership/relatives.h), because a restored backup has it too.
 */
#ifndef REPLICATION_STALE_REPLICA_H
#define REPLICATION_STALE_REPLICA_H

#include "model/model.h"

/* True if f shows a replica that has no link, and has the current replication id of `master`. */
bool info_is_unlinked_copy_of(const struct info_facts *f, const struct info_facts *master);
/* True if the replica f has more keys without a TTL than `master`. Only a master expires keys. */
bool info_has_more_keys(const struct info_facts *f, const struct info_facts *master);
/* True if the replica n seems parked: at port 0, as by redoubt, or at a port that no server uses. */
bool node_has_closed_upstream(const struct node *n);
/* n may be NULL. */
bool node_is_stale_replica(const struct node *n);

/* --- for the model and intake --- */

/* Finds new stale replicas, and merges their deployments into those of their masters. */
void stale_replicas_update(struct model *m);
/* Call before INFO f is stored. A replica stays stale until it gets data or is reconfigured. */
void stale_replica_observe(struct model *m, struct node *n, const struct info_facts *f);
/* Adds the stale replicas that have no group yet to the groups of their masters. */
void stale_replicas_place(struct model *m, const struct deployment *d);

#endif
