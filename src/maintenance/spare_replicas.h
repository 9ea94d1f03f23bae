/*
 * Finds cluster masters without a replica, and spare nodes that could become their replica without
 * leaving another master with none.
 */
#ifndef MAINTENANCE_SPARE_REPLICAS_H
#define MAINTENANCE_SPARE_REPLICAS_H

#include "model/model.h"

struct spare_replica {
	const struct node *node;
	const struct node *of; /* its master; NULL: it is an empty master without slots */
	size_t left;           /* number of replicas that `of` would keep */
	bool same_host;        /* on the same host as the master that lacks a replica */
};

/* True if the shard's master owns slots and responds, but none of its replicas responds. */
bool shard_lacks_replica(const struct model *m, const struct group *g);
/*
 * Returns the shard without a replica that has the most slots; NULL if every shard has a replica.
 */
const struct group *largest_shard_without_replica(const struct model *m,
						  const struct deployment *d);
/* True if n can be spared to become a replica of the shard `bare`. */
bool spare_replica_check(const struct model *m, const struct group *bare, const struct node *n,
			 struct spare_replica *out);
/*
 * Finds the best spare for the shard; one on the master's own host is the last choice. Returns
 * false if there is none.
 */
bool spare_replica_find(const struct model *m, const struct group *bare, struct spare_replica *out);

#endif
