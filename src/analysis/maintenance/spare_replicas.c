#include "analysis/maintenance/spare_replicas.h"

#include "analysis/drift/resync_check.h"
#include "analysis/maintenance/host.h"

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

	return shard_lacks_replica(m, g) &&
	       (r->wanted > 0 || (!r->is_configured && r->accepted_ms == 0 &&
				  (g->member_count > 1 || master->info.sync_full > 0 ||
				   data_stream_of(master->info.replid2) != 0)));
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

static bool can_be_reassigned(const struct model *m, const struct group *needy_shard,
			      const struct node *n, struct spare_replica *out)
{
	const struct group *g = model_group(m, n->group_id);
	const struct node *master = model_node(m, needy_shard->master_id);
	size_t up = g ? replicas_up(m, g) : 0;
	char remedy[RESYNC_REMEDY_BYTES];

	*out = (struct spare_replica){.node = n};
	if (!g || !master || !node_answers(n) || resync_check(n, master, OBSTACLE_NONE, remedy))
		return false;
	if (is_idle_master(m, g, n))
		return true;
	out->master = model_node(m, g->master_id);
	out->left = up > 0 ? up - 1 : 0;
	/* A replica whose master is down is not spare: it may have to be promoted. */
	return g != needy_shard && out->master && node_answers(out->master) &&
	       node_says_master(out->master) && node_says_replica(n) && up > 1;
}

bool spare_replica_check(const struct model *m, const struct group *needy_shard,
			 const struct node *n, struct spare_replica *out)
{
	struct host host = {0};
	bool can = can_be_reassigned(m, needy_shard, n, out);

	if (can && host_of(m, model_node(m, needy_shard->master_id), &host))
		out->same_host = host_has(&host, n->id);
	host_free(&host);
	return can;
}

static bool is_better(const struct spare_replica *a, const struct spare_replica *b)
{
	if (a->same_host != b->same_host)
		return b->same_host;
	if (!a->master != !b->master)
		return !a->master;
	return a->left > b->left;
}

bool spare_replica_find(const struct model *m, const struct group *needy_shard,
			struct spare_replica *out)
{
	struct host host = {0};
	struct spare_replica s;
	size_t cursor = 0;
	const struct node *n;

	*out = (struct spare_replica){0};
	host_of(m, model_node(m, needy_shard->master_id), &host);
	while ((n = model_next_member(m, needy_shard->deployment_id, &cursor))) {
		if (!can_be_reassigned(m, needy_shard, n, &s))
			continue;
		s.same_host = host_has(&host, n->id);
		if (!out->node || is_better(&s, out))
			*out = s;
	}
	host_free(&host);
	return out->node != NULL;
}
