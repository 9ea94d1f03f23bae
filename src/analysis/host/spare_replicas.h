/*
 * Finds cluster masters without a replica, and spare nodes that could become their replica without
 * leaving another master with none. Also finds two replicas that should exchange their masters.
 */
#ifndef HOST_SPARE_REPLICAS_H
#define HOST_SPARE_REPLICAS_H

#include "model/model.h"

struct spare_replica {
	const struct node *node;
	/* The spare node's current master; NULL if the node is an empty master without slots. */
	const struct node *master;
	size_t left; /* number of replicas that the current master would have left */
	/* The spare node runs on the same host as the master that lacks a replica. */
	bool same_host;
};

/* True if the shard's master owns slots and responds, but none of its replicas responds. */
bool shard_lacks_replica(const struct model *m, const struct group *g);
/* The same for a shard that has had a replica or a failover, unless the operator wants none. */
bool shard_has_lost_replica(const struct model *m, const struct group *g);
/* Among the shards without a replica, returns the one with the most slots; NULL if there is
 * none. */
const struct group *largest_shard_without_replica(const struct model *m,
						  const struct deployment *d);
/* True if n can become a replica of the shard `needy_shard` without leaving its own master with no
 * replica. */
bool spare_replica_check(const struct model *m, const struct group *needy_shard,
			 const struct node *n, struct spare_replica *out);
/* Finds the best spare node to become a replica of the shard `needy_shard`. A node on the same host
 * as that shard's master is the last choice. Returns false if there is no spare node. */
bool spare_replica_find(const struct model *m, const struct group *needy_shard,
			struct spare_replica *out);

struct replica_swap {
	const struct node *ours, *theirs, *their_master;
};

/*
 * Finds the exchange that best moves a replica of the shard g off its master's host or zone, and
 * leaves the other shard as well spread as before. Returns false if there is none.
 */
bool replica_swap_find(const struct model *m, const struct group *g, struct replica_swap *out);

#endif
