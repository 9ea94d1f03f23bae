/* Decides whether a cluster serves its clients, from the cluster_state that its nodes report. */
#ifndef CLUSTER_CLUSTER_STATE_H
#define CLUSTER_CLUSTER_STATE_H

#include "model/model.h"

/*
 * Counts of nodes by reported cluster_state. An owner is a master that has slots in the slot map.
 */
struct cluster_state_counts {
	size_t nodes;            /* number of nodes that respond */
	size_t owners;           /* number of masters that own slots */
	size_t owners_answering; /* number of slot-owning masters that respond */
	size_t owners_refusing;  /* number of slot-owning masters that report cluster_state:fail */
	size_t refusing;         /* number of nodes of any role that report cluster_state:fail */
	/*
	 * Number of nodes whose first cluster_state is still awaited; excludes nodes that are down.
	 */
	size_t waiting;
	/* A node that reports cluster_state:fail, preferably one that owns slots; or NULL. */
	const struct node *witness;
};

/*
 * True if n reports cluster_state:fail. Its clients get CLUSTERDOWN, whatever the other nodes
 * report.
 */
bool node_refuses_clients(const struct node *n);
/*
 * True if n seems to have lost its nodes.conf: it knows only itself, although the cluster has other
 * nodes. False if CLUSTER RESET explains that.
 */
bool cluster_node_is_alone(const struct deployment *d, const struct node *n);
/* True if no responding node lists n any more, as after CLUSTER FORGET. */
bool cluster_node_is_forgotten(const struct model *m, const struct node *n);
/*
 * Without nodes.conf, each node forms a cluster of its own with the slots of its keys. If d lacks
 * slots, returns a master of another such cluster, or NULL. One that shares a slot with d comes first.
 */
const struct node *cluster_other_part(const struct model *m, const struct deployment *d,
				      bool *overlaps);
/* Counts the cluster's nodes by their cluster_state. Takes time linear in the number of nodes. */
void cluster_state_count(const struct model *m, const struct deployment *d,
			 struct cluster_state_counts *out);

/* True if no node has slots, keys or peers. */
bool cluster_was_never_created(const struct model *m, const struct deployment *d);
/* True for such nodes if another target leads to a cluster with slots: no client depends on them. */
bool cluster_is_spare_node(const struct model *m, const struct deployment *d);
/* True if the cluster is down, or is a spare node that reports cluster_state:fail. */
bool cluster_reports_fail(const struct model *m, const struct deployment *d);
/* True until the nodes of a new cluster have had the time to meet. */
bool cluster_is_forming(const struct deployment *d, int64_t now_ms);

#endif
