/*
 * Tells a wrong address from a lost server and from a fault of the network. A server with a wrong
 * address still reaches its peers, but they do not reach it.
 */
#ifndef REACH_MISDIRECTED_H
#define REACH_MISDIRECTED_H

#include "model/model.h"

/* True if n answers redoubt at one address, and announces another at which it is not reached. */
bool node_announces_wrong_address(const struct model *m, const struct node *n);
/* True if n announces another bus port than it listens on, and its peers do not reach it there. */
bool node_announces_wrong_bus_port(const struct model *m, const struct node *n);
/*
 * True if n does not answer redoubt, but its peers still hear from it: a replica's acknowledgements,
 * a Sentinel's hello messages, or a cluster node's pings.
 */
bool node_is_only_heard(const struct model *m, const struct node *n);
/* True if n announces a wrong address, or is a replica that is heard, but has never been reached. */
bool node_is_listed_at_wrong_address(const struct model *m, const struct node *n);
/* True if the replica has no link, because it dials an address that its master has left. */
bool replica_dials_former_address(const struct model *m, const struct node *replica,
				  const struct node *master);

#endif
