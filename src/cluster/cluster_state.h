/* Decides whether a cluster serves its clients, from the cluster_state that its nodes report. */
#ifndef CLUSTER_CLUSTER_STATE_H
#define CLUSTER_CLUSTER_STATE_H

#include "model/model.h"

/*
 * Counts of nodes by reported cluster_state. An owner is a master that has slots in the slot map.
 */
struct cluster_state_counts {
	size_t nodes;               /* nodes that respond */
	size_t owners;              /* all owners */
	size_t owners_answering;    /* owners that respond */
	size_t owners_refusing;     /* owners that report cluster_state:fail */
	size_t refusing;            /* nodes of any role that report cluster_state:fail */
	size_t waiting;             /* nodes that are not lost, but have not reported yet */
	const struct node *witness; /* the first refusing node, preferably an owner; or NULL */
};

/*
 * True if n reports cluster_state:fail. Its clients get CLUSTERDOWN, whatever the other nodes
 * report.
 */
bool node_refuses_clients(const struct node *n);
/*
 * True if n knows no other node although the deployment has some, so its nodes.conf is lost. False
 * after CLUSTER RESET.
 */
bool cluster_node_is_alone(const struct deployment *d, const struct node *n);
/* True if n responds, but other nodes list it under another address. */
bool cluster_node_has_moved(const struct node *n, int64_t now_ms);
/* Fills in the counts. Takes time linear in the number of nodes. */
void cluster_state_count(const struct model *m, const struct deployment *d,
			 struct cluster_state_counts *out);

#endif
