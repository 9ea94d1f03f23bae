#include "analysis/cluster/node_listing.h"

#include <string.h>

#include "analysis/health/liveness.h"
#include "base/mem.h"
#include "base/number.h"
#include "model/address.h"
#include "model/cluster/cluster_state.h"

#define ACK_AGE_S 2

static const struct fail_claim *claim_of(const struct model *m, const struct node *by,
					 const struct node *about)
{
	for (size_t i = 0; i < about->member->claim_count; i++)
		if (model_node_resolve(m, about->member->claims[i].by) == by->id)
			return &about->member->claims[i];
	return NULL;
}

bool cluster_node_responds(const struct node *n)
{
	return node_is_connected(n) && n->member && n->info.mode == MODE_CLUSTER;
}

/* c is the failure report of node `by` on node `about`, or NULL if there is none. */
static enum node_listing classify_listing(const struct model *m, const struct deployment *d,
					  const struct node *by, const struct node *about,
					  const struct fail_claim *c)
{
	if (!cluster_node_responds(by) || by->member->self_ms < by->link.since_ms)
		return LISTED_UNKNOWN;
	if (!c && about->member->flags & CFLAG_FAIL && d->member_count > CLAIMS_KEPT_NODES &&
	    model_node_resolve(m, about->member->claimed_by) != by->id)
		return LISTED_FAILED;
	if (!c)
		return LISTED_REACHED;
	if (c->how >= CLAIM_HANDSHAKE)
		return LISTED_MISSING;
	return c->fail || c->how == CLAIM_NOADDR ? LISTED_FAILED : LISTED_PFAIL;
}

enum node_listing node_listing_of(const struct model *m, const struct node *by,
				  const struct node *about)
{
	const struct deployment *d = model_deployment(m, about->deployment_id);

	return d && about->member ? classify_listing(m, d, by, about, claim_of(m, by, about))
				  : LISTED_UNKNOWN;
}

/* Binary search in the sorted member_ids. Returns member_count if id is not a member. */
static size_t member_index(const struct deployment *d, uint32_t id)
{
	size_t at = ids_lower_bound(d->member_ids, d->member_count, id);

	return at < d->member_count && d->member_ids[at] == id ? at : d->member_count;
}

enum node_listing *node_listing_by_all(const struct model *m, const struct deployment *d,
				       const struct node *about)
{
	enum node_listing *all = mem_alloc((d->member_count + 1) * sizeof(*all));

	for (size_t i = 0; about->member && i < d->member_count; i++) {
		const struct node *by = model_node(m, d->member_ids[i]);

		all[i] = by ? classify_listing(m, d, by, about, NULL) : LISTED_UNKNOWN;
	}
	for (size_t i = 0; about->member && i < about->member->claim_count; i++) {
		const struct fail_claim *c = &about->member->claims[i];
		const struct node *by = model_node(m, c->by);
		size_t index = by ? member_index(d, by->id) : d->member_count;

		if (index < d->member_count)
			all[index] = classify_listing(m, d, by, about, c);
	}
	return all;
}

enum node_listing node_listing_at(const struct deployment *d, const enum node_listing *all,
				  uint32_t id)
{
	size_t index = member_index(d, id);

	return index < d->member_count ? all[index] : LISTED_UNKNOWN;
}

const struct node *cluster_member_of_id(const struct model *m, const struct deployment *d,
					const char *id)
{
	FOR_EACH_NODE(n, m, d->id)
		if (strcmp(n->cluster_id, id) == 0)
			return n;
	return NULL;
}

static bool acknowledges(const struct info_replica *r)
{
	return strcmp(r->state, "online") == 0 && r->lag_s >= 0 && r->lag_s <= ACK_AGE_S;
}

/* Counts, because behind NAT the master lists its replicas at other addresses than the bus does. */
static bool has_unknown_replica(const struct model *m, const struct node *master)
{
	size_t linked = 0, known = 0;

	if (!master || !node_answers(master))
		return false;
	for (size_t i = 0; i < master->info.replica_count; i++)
		linked += acknowledges(&master->info.replicas[i]);
	FOR_EACH_NODE(n, m, master->deployment_id)
		known += n->upstream_id == master->id && node_is_running(m, n);
	return linked > known;
}

/* The peers also drop the address of a running node that announces another node's address. */
static bool dead_id_may_run(const struct model *m, const struct deployment *d)
{
	const struct node *n = cluster_member_of_id(m, d, d->cluster->dead_id);

	return (n && node_is_running(m, n)) ||
	       has_unknown_replica(m, model_node(m, d->cluster->dead_id_master));
}

static bool is_listed_by_master(const struct model *m, const struct node *master,
				const struct node *n)
{
	for (size_t i = 0; i < master->info.replica_count; i++)
		if (node_is_at(m, n, &master->info.replicas[i].addr))
			return true;
	return false;
}

/* True if n is the only replica that its master does not list at its address. */
static bool is_only_unlisted_replica(const struct model *m, const struct node *master,
				     const struct node *n)
{
	FOR_EACH_NODE(other, m, n->deployment_id)
		if (other->upstream_id == master->id &&
		    is_listed_by_master(m, master, other) == (other == n))
			return false;
	return true;
}

const struct endpoint *cluster_replica_source(const struct model *m, const struct node *n)
{
	const struct node *master = model_node(m, n->upstream_id);
	const struct endpoint *found = NULL;

	if (!n->member || !node_is_unresponsive(n) || !master || !node_answers(master) ||
	    !endpoint_equal(node_dial(master), &master->addr) ||
	    !is_only_unlisted_replica(m, master, n))
		return NULL;
	for (size_t i = 0; i < master->info.replica_count; i++) {
		const struct info_replica *r = &master->info.replicas[i];

		if (!acknowledges(r) || model_find_node(m, n->deployment_id, &r->addr))
			continue;
		if (found)
			return NULL;
		found = &r->addr;
	}
	return found;
}

const char *cluster_dead_id(const struct model *m, const struct deployment *d)
{
	const struct cluster *c = d->cluster;

	if (c && c->dead_id[0] != '\0' && !dead_id_may_run(m, d))
		FOR_EACH_NODE(n, m, d->id)
			if (cluster_node_responds(n) && n->member->self_ms <= c->dead_id_ms)
				return c->dead_id;
	return "";
}

const struct deployment *cluster_home_of(const struct model *m, const struct node *n)
{
	const struct deployment *own = model_deployment(m, n->deployment_id), *d, *found = NULL;

	for (size_t cursor = 0;
	     own->member_count == 1 && (d = model_next_deployment(m, &cursor));) {
		if (d == own || !d->cluster || d->profile != own->profile ||
		    (d->member_count == 1 && d->cluster->assigned < SLOT_COUNT))
			continue;
		if (found)
			return own;
		found = d;
	}
	return found ? found : own;
}

static int seed_rank(const struct node *n)
{
	return node_has_slots(n) ? 1 + address_is_reached(n) + 2 * n->cluster_info.state_ok : 0;
}

const struct node *cluster_meet_seed(const struct model *m, const struct deployment *d,
				     const struct node *n)
{
	bool overlaps, has_moved = address_has_moved(m, n);
	const struct node *other = cluster_other_part(m, d, &overlaps), *best = NULL;

	if (other && !overlaps)
		return other;
	/* Gossip neither restores a missing address, nor redirects a replication link. */
	if (has_moved && address_is_reached(n))
		return model_node(m, n->member->sought_by);
	other = has_moved ? model_node(m, n->upstream_id) : NULL;
	if (other && cluster_node_responds(other))
		return other;
	for (size_t cursor = 0; (other = model_next_member(m, d->id, &cursor));)
		if (other != n && cluster_node_responds(other) &&
		    (!best || seed_rank(other) > seed_rank(best)))
			best = other;
	return best;
}
