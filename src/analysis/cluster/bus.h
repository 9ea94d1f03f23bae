/*
 * Finds nodes that do not reach each other on the cluster bus. The evidence comes from CLUSTER
 * NODES: redoubt never connects to a bus port, which may be closed to it on purpose.
 */
#ifndef CLUSTER_BUS_H
#define CLUSTER_BUS_H

#include "model/model.h"

#define BUS_VERSIONS_ADVICE                                                                        \
	"upgrade the older nodes: 6.x may not understand 7.2 or later on the bus"

enum bus_fault_kind {
	BUS_NO_PONG,      /* the peer answers redoubt, but not the node's ping */
	BUS_NO_HANDSHAKE, /* CLUSTER MEET does not complete */
	/* The node owns only some slots and knows no peer, as after a failed handshake. */
	BUS_NO_PEERS,
};

struct bus_fault {
	enum bus_fault_kind kind;
	const struct node *node;
	uint16_t port;               /* the peer's bus port; for BUS_NO_PEERS the node's own */
	const struct endpoint *peer; /* NULL for BUS_NO_PEERS */
};

/* Updates c->bus_wait from the CLUSTER NODES of `by`. */
void bus_observe(const struct model *m, struct cluster *c, const struct node *by,
		 const struct cluster_nodes_facts *f);
bool bus_fault_of(const struct model *m, const struct deployment *d, struct bus_fault *out);
/* Returns a node from before 7.0, which may drop the messages of *newer (7.2 or later); or NULL. */
const struct node *bus_outdated_node(const struct model *m, const struct deployment *d,
				     const struct node **newer);

#endif
