/* Whether a cluster serves its clients: what its nodes say of cluster_state, and whose word counts.
 */
#ifndef MODEL_CLUSTER_STATE_H
#define MODEL_CLUSTER_STATE_H

#include "model/model.h"

/* Nodes that answer us now, by what they say. Owners: masters that have slots on the map. */
struct cluster_words {
	size_t nodes;               /* that answer */
	size_t owners;              /* all there are */
	size_t owners_answering;    /* of these */
	size_t owners_refusing;     /* of these: cluster_state:fail */
	size_t refusing;            /* all nodes that say so */
	size_t waiting;             /* not lost, but they have not said anything yet */
	const struct node *witness; /* the first of them, an owner before others; NULL: none */
};

/* It says cluster_state:fail now: who asks it gets CLUSTERDOWN, whatever the others do. */
bool node_refuses_clients(const struct node *n);
/* True if it knows no other node, while the deployment has some: its nodes.conf is lost. CLUSTER RESET is told apart. */
bool cluster_is_alone(const struct deployment *d, const struct node *n);
/* True if it answers, and other nodes look for it at another address. */
bool cluster_has_moved(const struct node *n, int64_t now_ms);
/* Linear in the nodes. */
void cluster_words_of(const struct model *m, const struct deployment *d, struct cluster_words *out);

#endif
