#include "io/net/link_route.h"

#include <stdio.h>

#include "io/net/address_map.h"

static const struct net_profile *profile_of(const struct model *m, const struct node *n,
					    const struct net_profile *profiles, size_t count)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);

	return &profiles[d && d->profile < count ? d->profile : 0];
}

static void set_destination(const struct node *n, const struct net_profile *p,
			    struct link_config *out)
{
	bool has_dial_address = endpoint_is_set(&n->dial);

	out->credentials = p->credentials;
	out->doubts_kind = p->tls_data != p->tls_sentinel && n->is_target && !n->mode_known;
	out->proxy = &p->proxy;
	out->addr = out->identity = has_dial_address ? n->dial : n->addr;
	if (p->map && !has_dial_address)
		address_map_apply(p->map, &out->addr);
	snprintf(out->hostname, sizeof(out->hostname), "%s", n->member ? n->member->hostname : "");
}

void link_route_data_node(const struct model *m, const struct node *n,
			  const struct net_profile *profiles, size_t profile_count,
			  struct link_config *out)
{
	const struct net_profile *p = profile_of(m, n, profiles, profile_count);
	const struct group *g = model_group(m, n->group_id);

	set_destination(n, p, out);
	out->master = g && p->credentials ? credentials_own_master(p->credentials, g->name) : NULL;
	out->credential_kind = CREDENTIAL_DATA;
	out->tls = p->tls_data;
}

void link_route_sentinel(const struct model *m, const struct node *n,
			 const struct net_profile *profiles, size_t profile_count,
			 struct link_config *out)
{
	const struct net_profile *p = profile_of(m, n, profiles, profile_count);

	set_destination(n, p, out);
	out->credential_kind = CREDENTIAL_SENTINEL;
	out->tls = p->tls_sentinel;
}

void link_route_address(const struct endpoint *addr, const struct net_profile *p,
			enum credential_kind kind, struct link_config *out)
{
	out->credentials = p->credentials;
	out->credential_kind = kind;
	out->tls = kind == CREDENTIAL_SENTINEL ? p->tls_sentinel : p->tls_data;
	out->proxy = &p->proxy;
	out->addr = out->identity = *addr;
	out->hostname[0] = '\0';
	if (p->map)
		address_map_apply(p->map, &out->addr);
}
