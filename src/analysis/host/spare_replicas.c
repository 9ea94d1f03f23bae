#include "analysis/host/spare_replicas.h"

#include <strings.h>

#include "analysis/drift/resync_check.h"
#include "analysis/failover/ranking.h"
#include "analysis/host/zone.h"
#include "analysis/host/host.h"
#include "base/mem.h"
#include "model/store.h"

static size_t replicas_up(const struct model *m, const struct group *g)
{
	size_t count = 0;

	FOR_EACH_MEMBER(n, m, g)
		count += n->id != g->master_id && node_answers(n) && node_says_replica(n);
	return count;
}

bool shard_lacks_replica(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);

	return master && node_answers(master) && node_says_master(master) &&
	       replicas_up(m, g) == 0 && node_slot_count(model_node(m, g->master_id)) > 0;
}

bool shard_has_lost_replica(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);
	const struct redundancy *r = &g->redundancy;

	if (!shard_lacks_replica(m, g))
		return false;
	if (r->wanted > 0)
		return true;
	return !r->is_configured && r->accepted_ms == 0 &&
	       (g->member_count > 1 || master->info.sync_full > 0 ||
		data_stream_of(master->info.replid2) != 0);
}

const struct group *largest_shard_without_replica(const struct model *m, const struct deployment *d)
{
	const struct group *largest = NULL;
	size_t most = 0;

	for (size_t i = 0; i < d->group_count; i++) {
		const struct group *g = d->groups[i];
		size_t slots =
		    shard_lacks_replica(m, g) ? node_slot_count(model_node(m, g->master_id)) : 0;

		if (slots <= most)
			continue;
		most = slots;
		largest = g;
	}
	return largest;
}

static bool has_replicas(const struct model *m, const struct group *g, const struct node *n)
{
	FOR_EACH_MEMBER(other, m, g)
		if (other->upstream_id == n->id)
			return true;
	return false;
}

static bool imports_slots(const struct model *m, const struct node *n)
{
	const struct cluster *c = model_deployment(m, n->deployment_id)->cluster;

	for (size_t i = 0; c && i < c->migration_count; i++)
		if (c->migrations[i].to == n->id)
			return true;
	return n->member->open_count > 0;
}

/* cluster.c: only an empty master becomes a replica. One with replicas or imports is a new shard. */
static bool is_idle_master(const struct model *m, const struct group *g, const struct node *n)
{
	return node_says_master(n) && node_is_former_master(n) && n->info.keys == 0 &&
	       !has_replicas(m, g, n) && !imports_slots(m, n);
}

static bool is_spare(const struct model *m, const struct node *n, struct spare_replica *out)
{
	const struct group *g = model_group(m, n->group_id);

	*out = (struct spare_replica){.node = n};
	if (!g || !node_answers(n))
		return false;
	if (!node_says_replica(n))
		return is_idle_master(m, g, n);
	size_t up = replicas_up(m, g);

	out->master = model_node(m, g->master_id);
	out->left = up > 0 ? up - 1 : 0;
	/* A replica whose master is down is not spare: it may have to be promoted. */
	return up > 1 && out->master && node_answers(out->master) && node_says_master(out->master);
}

bool spare_replica_check(const struct model *m, const struct group *needy_shard,
			 const struct node *n, struct spare_replica *out)
{
	const struct node *master = model_node(m, needy_shard->master_id);
	char remedy[RESYNC_REMEDY_BYTES];

	if (!is_spare(m, n, out) || !master || out->master == master ||
	    resync_check(n, master, OBSTACLE_NONE, remedy))
		return false;
	out->same_host = nodes_share_host(master, n);
	return true;
}

/* Hundreds of shards can lack a replica, so they share one search. */
static void list_spares(const struct model *m, const struct deployment *d)
{
	struct cluster *c = d->cluster;
	struct spare_replica s;

	c->spare_count = 0;
	c->spares_change = m->change + 1;
	FOR_EACH_NODE(n, m, d->id)
		if (is_spare(m, n, &s))
			*MEM_APPEND(c->spares, c->spare_count, c->spare_cap) = n->id;
}

static bool is_better(const struct spare_replica *a, const struct spare_replica *b)
{
	if (a->same_host != b->same_host)
		return b->same_host;
	return !a->master != !b->master ? !a->master : a->left > b->left;
}

bool spare_replica_find(const struct model *m, const struct group *needy_shard,
			struct spare_replica *out)
{
	const struct deployment *d = model_deployment(m, needy_shard->deployment_id);
	struct spare_replica s;

	*out = (struct spare_replica){0};
	if (d->cluster && d->cluster->spares_change != m->change + 1)
		list_spares(m, d);
	for (size_t i = 0; d->cluster && i < d->cluster->spare_count; i++) {
		const struct node *n = model_node(m, d->cluster->spares[i]);

		if (n && spare_replica_check(m, needy_shard, n, &s) &&
		    (!out->node || is_better(&s, out)))
			*out = s;
	}
	return out->node != NULL;
}

/* --- exchanges -------------------------------------------------------------------------------- */

enum separation { SAME_HOST, OTHER_HOST, OTHER_ZONE };

static enum separation separation_of(const struct model *m, const struct node *a,
				     const struct node *b)
{
	const char *ours = zone_of(m, a), *theirs = zone_of(m, b);

	if (nodes_share_host(a, b))
		return SAME_HOST;
	return ours && theirs && strcasecmp(ours, theirs) != 0 ? OTHER_ZONE : OTHER_HOST;
}

/* Returns the master of n, if n is a promotable cluster replica in sync with an owner of slots. */
static const struct node *master_to_leave(const struct model *m, const struct node *n)
{
	const struct node *master = model_node(m, n->upstream_id);

	if (!n->member || !node_answers(n) || n->info.master_link_up != 1 || ranking_is_barred(n))
		return NULL;
	return node_has_slots(master) && node_answers(master) ? master : NULL;
}

static bool can_exchange(const struct model *m, const struct node *master,
			 const struct replica_swap *s)
{
	enum separation after = separation_of(m, s->their_master, s->ours);
	char remedy[RESYNC_REMEDY_BYTES];

	if (after == SAME_HOST || after < separation_of(m, s->their_master, s->theirs))
		return false;
	return !resync_check(s->ours, s->their_master, OBSTACLE_NONE, remedy) &&
	       !resync_check(s->theirs, master, OBSTACLE_NONE, remedy);
}

bool replica_swap_find(const struct model *m, const struct group *g, struct replica_swap *out)
{
	const struct node *master = model_node(m, g->master_id), *ours = NULL;
	enum separation best = SAME_HOST;

	*out = (struct replica_swap){0};
	FOR_EACH_MEMBER(n, m, g) {
		if (!master || n == master)
			continue;
		if (master_to_leave(m, n) == master)
			ours = n;
		if (separation_of(m, master, n) > best)
			best = separation_of(m, master, n);
	}
	FOR_EACH_NODE(n, m, g->deployment_id) {
		const struct replica_swap s = {ours, n, master_to_leave(m, n)};

		if (!ours || !s.their_master || s.their_master == master ||
		    separation_of(m, master, n) <= best || !can_exchange(m, master, &s))
			continue;
		best = separation_of(m, master, n);
		*out = s;
	}
	return out->theirs != NULL;
}
