#include "model/announced.h"

#include <string.h>

#include "base/loopback.h"
#include "model/address.h"
#include "model/alias.h"
#include "model/server_timing.h"
#include "model/store.h"

/* A linked replica that its master seems not to list has announced another member's address. */
static const struct endpoint *find_borrowed_address(const struct model *m,
						    const struct node *master)
{
	for (size_t i = 0; i < master->info.replica_count; i++) {
		const struct endpoint *addr = &master->info.replicas[i].addr;

		if (node_is_at(m, master, addr) || alias_replicas_at(master, addr) > 1)
			return addr;
	}
	return NULL;
}

static const struct node *sentinel_at(const struct model *m, const struct group *g, int64_t digest)
{
	FOR_EACH_ANSWERING_VIEW(v, m, g)
		if (listed_digest(&model_node(m, v->sentinel_id)->addr) == digest)
			return model_node(m, v->sentinel_id);
	return NULL;
}

/* The model does not move a Sentinel to another one's address, so only the peers' entries have it. */
static const struct endpoint *sentinel_announces(const struct model *m, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	const struct group *g = d && d->group_count > 0 ? d->groups[0] : NULL;
	int64_t own_digest = listed_digest(&n->addr);

	FOR_EACH_ANSWERING_VIEW(v, m, g) {
		const struct member_view *entry = member_view_find(v->peers, v->peer_count, n->id);

		if (!entry || entry->facts.addr_digest == own_digest)
			continue;
		const struct node *owner = sentinel_at(m, g, entry->facts.addr_digest);
		int64_t age_ms = entry->facts.last_hello_message_ms;

		if (owner && age_ms >= 0 && age_ms < 2 * SENTINEL_HELLO_MS &&
		    entry->at_ms - age_ms > node_started_ms(n) + SENTINEL_HELLO_MS)
			return &owner->addr;
	}
	return &n->addr;
}

const struct endpoint *announced_address_of(const struct model *m, const struct node *n)
{
	if (n->member)
		return endpoint_is_set(&n->member->own_addr) ? &n->member->own_addr : NULL;
	if (n->is_sentinel)
		return sentinel_announces(m, n);
	const struct node *master = model_node(m, n->upstream_id);

	if (!master || !node_answers(master) || n->info.master_link_up != 1)
		return NULL;
	if (n->lag_at_ms != master->info_at_ms)
		return find_borrowed_address(m, master);
	return alias_is_of(n, NULL) || endpoint_is_set(&n->dial) ? address_at_master(m, n)
								 : &n->addr;
}

static const struct node *other_member_at(const struct model *m, const struct node *n,
					  const struct endpoint *addr)
{
	const struct node *there = addr ? model_find_node(m, n->deployment_id, addr) : NULL;

	if (there && there != n)
		return node_answers(there) ? there : NULL;
	if (!there || !n->member || endpoint_equal(addr, node_dial(n)))
		return NULL;
	/* A cluster node gets the address that it announces, unless the owner has replied first. */
	FOR_EACH_NODE(other, m, n->deployment_id)
		if (other != n && node_answers(other) && endpoint_equal(node_dial(other), addr))
			return other;
	return NULL;
}

const struct node *announced_address_owner(const struct model *m, const struct node *n)
{
	return other_member_at(m, n, announced_address_of(m, n));
}

/* Both are numeric addresses, separated by spaces. A name that is not resolved may be any host. */
static bool may_share_address(const char *ours, const char *theirs)
{
	if (!ours[0] || !theirs[0] || strchr(ours, ' ') || strchr(theirs, ' '))
		return true;
	return strcmp(ours, theirs) == 0;
}

static bool may_be_own_host(const struct node *n, const struct endpoint *announced)
{
	const struct endpoint *real = node_dial(n);
	const char *resolved =
	    strcmp(announced->host, n->addr.host) == 0 ? address_of_announced_name(n) : "";

	return may_share_address(endpoint_is_numeric(real) ? real->host : n->host_addrs,
				 endpoint_is_numeric(announced) ? announced->host : resolved);
}

/* redoubt resolves no alias. Whether a second name works shows in the Sentinels' entries. */
static bool is_second_name(const struct model *m, const struct node *n,
			   const struct endpoint *announced)
{
	return model_deployment(m, n->deployment_id)->kind == KIND_SENTINEL &&
	       !endpoint_is_numeric(announced) && !endpoint_is_numeric(&n->addr) &&
	       alias_is_of(n, announced);
}

enum announced_difference announced_difference_of(const struct model *m, const struct node *n)
{
	const struct endpoint *announced = n && node_answers(n) ? announced_address_of(m, n) : NULL;

	if (!announced || endpoint_equal(announced, node_dial(n)))
		return ANNOUNCED_SAME;
	const struct endpoint *real = node_dial(n);
	bool may_be_tunnel = endpoint_is_unix(real) ||
			     (endpoint_is_loopback(real) && !endpoint_is_loopback(announced));

	if (may_be_tunnel)
		return ANNOUNCED_SAME;
	if (!may_be_own_host(n, announced))
		return ANNOUNCED_OTHER_HOST;
	if (announced->port != real->port)
		return ANNOUNCED_OTHER_PORT;
	if (other_member_at(m, n, announced) || is_second_name(m, n, announced))
		return ANNOUNCED_OTHER_HOST;
	return ANNOUNCED_SAME;
}

enum server_config announced_setting_of(const struct model *m, const struct node *n)
{
	enum announced_difference difference = announced_difference_of(m, n);

	if (difference == ANNOUNCED_SAME || n->is_sentinel)
		return CONFIG_COUNT;
	if (difference == ANNOUNCED_OTHER_PORT)
		return n->member ? CONFIG_CLUSTER_ANNOUNCE_PORT : CONFIG_REPLICA_ANNOUNCE_PORT;
	return n->member ? CONFIG_CLUSTER_ANNOUNCE_IP : CONFIG_REPLICA_ANNOUNCE_IP;
}

bool announced_replica_needs_probe(const struct model *m, const struct node *n)
{
	if (model_deployment(m, n->deployment_id)->kind != KIND_REPLICATION ||
	    (n->config[CONFIG_REPLICA_ANNOUNCE_IP] <= 0 &&
	     n->config[CONFIG_REPLICA_ANNOUNCE_PORT] <= 0))
		return false;
	enum server_config setting = announced_setting_of(m, n);
	const struct node *master = model_node(m, n->upstream_id);

	return setting != CONFIG_COUNT && n->config[setting] > 0 && master &&
	       (!endpoint_is_set(&master->dial) || address_is_dialled_directly(master));
}
