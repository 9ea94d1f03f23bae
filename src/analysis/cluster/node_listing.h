/* Reports how one cluster node (`by`) lists another (`about`) in its latest CLUSTER NODES reply. */
#ifndef CLUSTER_NODE_LISTING_H
#define CLUSTER_NODE_LISTING_H

#include "model/model.h"

enum node_listing {
	LISTED_UNKNOWN, /* the reporting node does not respond, or has not been polled yet */
	LISTED_MISSING, /* CLUSTER NODES has no line for the node, or only a handshake line */
	LISTED_FAILED,  /* flagged fail or noaddr */
	LISTED_PFAIL,   /* flagged fail?: unreachable, but not yet declared failed */
	LISTED_REACHED,
};

enum node_listing node_listing_of(const struct model *m, const struct node *by,
				  const struct node *about);
/*
 * Returns an array with the state of node `about` in each cluster node's CLUSTER NODES reply, in
 * the order of d->member_ids. Takes linear time. The caller frees the array.
 */
enum node_listing *node_listing_by_all(const struct model *m, const struct deployment *d,
				       const struct node *about);
enum node_listing node_listing_at(const struct deployment *d, const enum node_listing *all,
				  uint32_t id);
/* True if n responds to redoubt, and runs in cluster mode. */
bool cluster_node_responds(const struct node *n);
/*
 * Returns the member with this cluster node id, even if another server has its address now; or
 * NULL.
 */
const struct node *cluster_member_of_id(const struct model *m, const struct deployment *d,
					const char *id);
/*
 * Returns the cluster node id of a stale entry in CLUSTER NODES; "" if there is none. An entry is
 * stale if its node has no address any more, or if another server now has that address. The id
 * of a node that may be running is never stale.
 */
const char *cluster_dead_id(const struct model *m, const struct deployment *d);
/*
 * Returns the address from which replica n replicates, if n does not answer at the other address
 * that it announces; else NULL. A master's INFO ignores the cluster-announce settings.
 */
const struct endpoint *cluster_replica_source(const struct model *m, const struct node *n);
/* Returns the node that must get CLUSTER MEET so that n, which may be NULL, joins d; or NULL. */
const struct node *cluster_meet_seed(const struct model *m, const struct deployment *d,
				     const struct node *n);

/* For a lone node, returns the other monitored cluster if there is exactly one; else its own. */
const struct deployment *cluster_home_of(const struct model *m, const struct node *n);

#endif
