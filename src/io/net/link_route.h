/* Builds the configuration for an additional connection to a node, besides the connections used for
 * polling. */
#ifndef NET_LINK_ROUTE_H
#define NET_LINK_ROUTE_H

#include "model/model.h"
#include "io/net/link.h"
#include "io/poll/watch.h"

/* Fills in the address, credentials and TLS settings for a connection to the data node n. The
 * caller sets the event loop, resolver, callbacks and timeout. */
void link_route_data_node(const struct model *m, const struct node *n,
			  const struct net_profile *profiles, size_t profile_count,
			  struct link_config *out);
/* Fills in the address, credentials and TLS settings for a connection to the Sentinel n. The caller
 * sets the event loop, resolver, callbacks and timeout. */
void link_route_sentinel(const struct model *m, const struct node *n,
			 const struct net_profile *profiles, size_t profile_count,
			 struct link_config *out);
/* The same for an address that need not be a node's. */
void link_route_address(const struct endpoint *addr, const struct net_profile *p,
			enum credential_kind kind, struct link_config *out);

#endif
