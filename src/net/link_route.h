/* Builds the configuration for an additional connection to a node, besides those of the watch. */
#ifndef NET_LINK_ROUTE_H
#define NET_LINK_ROUTE_H

#include "model/model.h"
#include "net/link.h"
#include "poll/watch.h"

/* Both fill in address, credentials and TLS. The caller sets loop, resolver, callbacks and
 * timeout. */
void link_route_data_node(const struct model *m, const struct node *n,
			  const struct net_profile *profiles, size_t profile_count,
			  struct link_config *out);
void link_route_sentinel(const struct model *m, const struct node *n,
			 const struct net_profile *profiles, size_t profile_count,
			 struct link_config *out);

#endif
