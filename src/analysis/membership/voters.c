#include "analysis/membership/voters.h"

#include "analysis/health/liveness.h"
#include "model/cluster/cluster_state.h"
#include "model/majority.h"
#include "model/store.h"

typedef bool node_test(const struct model *m, const struct node *n);

static bool has_listed_masters(const struct model *m, const struct node *sentinel)
{
	(void)m;
	return node_is_connected(sentinel) && sentinel->masters_at_ms >= sentinel->link.since_ms;
}

static size_t count_sentinels(const struct model *m, const struct group *g, node_test *counts)
{
	size_t count = 0;

	for (size_t i = 0; i < g->view_count; i++)
		count += counts(m, model_node(m, g->views[i].sentinel_id));
	for (size_t i = 0; i < g->peer_count; i++)
		if (!group_view_of(m, g, g->peers[i].node_id))
			count += counts(m, model_node(m, g->peers[i].node_id));
	return count;
}

/* After a scale-in, the remaining Sentinels may be a minority of the former ones. */
static bool can_elect_by_themselves(const struct model *m, const struct group *g, size_t count)
{
	FOR_EACH_ANSWERING_VIEW(v, m, g) {
		int64_t others = v->facts.num_other_sentinels;

		if (others < 0 ||
		    count < sentinel_votes_needed((size_t)others + 1, v->facts.quorum))
			return false;
	}
	return group_best_answering(m, g) != NULL;
}

static bool has_majority(const struct model *m, const struct group *g, node_test *counts)
{
	size_t count = count_sentinels(m, g, counts);

	return is_majority(count, group_sentinels_known(m, g)) ||
	       can_elect_by_themselves(m, g, count);
}

bool sentinels_majority_answers(const struct model *m, const struct group *g)
{
	return has_majority(m, g, has_listed_masters);
}

static bool answers_as_master(const struct node *n)
{
	return node_answers(n) && node_says_master(n) && n->info.loading != 1;
}

static bool works_as_master(const struct model *m, const struct node *n)
{
	if (!n || n->said_down)
		return false;
	return node_answers(n) ? answers_as_master(n) : node_is_running(m, n);
}

enum authority sentinels_authority(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);

	if (!works_as_master(m, master) || !group_best_answering(m, g))
		return AUTHORITY_NONE;
	if (answers_as_master(master) && sentinels_majority_answers(m, g))
		return AUTHORITY_DIRECT;
	return has_majority(m, g, node_is_running) ? AUTHORITY_RELAYED : AUTHORITY_NONE;
}

enum authority shard_authority(const struct model *m, const struct node *n,
			       enum authority of_cluster)
{
	const struct group *g = model_group(m, n->group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	return node_has_slots(master) && !works_as_master(m, master) ? AUTHORITY_NONE : of_cluster;
}

enum authority cluster_authority(const struct model *m, const struct deployment *d)
{
	struct cluster_state_counts counts;

	if (!d->cluster)
		return AUTHORITY_NONE;
	cluster_state_count(m, d, &counts);
	if (is_majority(counts.owners_answering - counts.owners_refusing, counts.owners))
		return AUTHORITY_DIRECT;
	/* A node reports cluster_state:ok only while it reaches a majority. */
	return counts.nodes > counts.refusing ? AUTHORITY_RELAYED : AUTHORITY_NONE;
}

static int64_t list_ms(const struct sentinel_view *v, const struct node *n)
{
	return n->is_sentinel ? v->peers_at_ms : v->replicas_at_ms;
}

static bool view_lists(const struct model *m, const struct group *g, const struct sentinel_view *v,
		       const struct node *n)
{
	if (n->is_sentinel)
		return member_view_find(v->peers, v->peer_count, n->id) != NULL;
	return member_view_find(v->replicas, v->replica_count, n->id) || group_named(m, g, v) == n;
}

bool sentinels_may_list(const struct model *m, const struct group *g, const struct node *n)
{
	bool has_list = false;

	FOR_EACH_ANSWERING_VIEW(v, m, g) {
		if (view_lists(m, g, v, n))
			return true;
		has_list |= list_ms(v, n) != 0;
	}
	return !has_list;
}

int64_t sentinels_latest_list_ms(const struct group *g, const struct node *n)
{
	int64_t latest_ms = 0;

	for (size_t i = 0; i < g->view_count; i++)
		if (list_ms(&g->views[i], n) > latest_ms)
			latest_ms = list_ms(&g->views[i], n);
	return latest_ms;
}
