#include "analysis/membership/lookalike.h"

#include "analysis/health/down_since.h"
#include "analysis/health/liveness.h"
#include "analysis/replication/redundancy.h"
#include "base/number.h"
#include "model/plan/relation.h"
#include "model/server_timing.h"

static const struct node *running_master(const struct model *m, const struct group *g)
{
	const struct node *n = g ? model_node(m, g->master_id) : NULL;

	return n && node_says_master(n) ? n : NULL;
}

/* A stray master that was stopped is a second master again as soon as it starts. */
static const struct node *possible_master(const struct model *m, const struct group *g)
{
	bool is_alone = g && g->view_count > 0 && g->member_count == 1;

	return is_alone ? model_node(m, g->master_id) : running_master(m, g);
}

/* Returns when n last answered redoubt or a Sentinel; 0: never. An entry gets its run id that way. */
static int64_t last_seen_ms(const struct group *g, const struct node *n)
{
	const struct member_view *entry = group_replica_view(g, n->id);

	if (!entry || !entry->facts.run_id[0] || entry->facts.last_ok_ping_reply_ms < 0)
		return n->link.last_reply_ms;
	return max_i64(n->link.last_reply_ms, entry->at_ms - entry->facts.last_ok_ping_reply_ms);
}

/*
 * A server that ran beside the lost one is another server. Without that proof, only a master with
 * replicas of its own is cleared, if it is much older than the loss: a failover or a restart of the
 * Sentinels resets their timers.
 */
static bool could_be(const struct model *m, const struct group *g, const struct node *lost,
		     const struct node *master)
{
	int64_t seen_ms = last_seen_ms(g, lost), down_ms = node_down_since(m, lost);

	if (master->info_at_ms == 0)
		return true;
	if (seen_ms != 0)
		return node_may_have_started_since(master, seen_ms);
	return master->info.replica_count == 0 || down_ms == 0 ||
	       node_may_have_started_since(master, down_ms - SENTINEL_FAILOVER_MS);
}

/* True for a lone master whose settings need servers that it lacks, as after all pods restarted. */
static bool expects_others(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);
	const struct sentinel_view *v = group_best_view(g);

	if (g->member_count > 1 || !master || !v)
		return false;
	return master->info.good_replicas == 0 ||
	       v->facts.quorum > (int64_t)group_sentinels_known(m, g);
}

static bool lacks_member_like(const struct model *m, const struct group *g,
			      const struct node *master)
{
	FOR_EACH_MEMBER(n, m, g)
		if (node_is_unresponsive(n) && !node_is_running(m, n) && could_be(m, g, n, master))
			return true;
	/* Nothing is known of a member that has left. */
	return master->info.replica_count == 0 &&
	       (redundancy_wanted(g) >= (int64_t)g->member_count || expects_others(m, g));
}

static size_t count_running(const struct model *m, const struct group *g)
{
	size_t count = group_sentinels_reachable(m, g);

	FOR_EACH_MEMBER(n, m, g)
		count += node_is_running(m, n);
	return count;
}

static bool is_in_doubt(const struct model *m, const struct group *g, const struct group *other)
{
	if (!running_master(m, other) || !groups_look_alike(m, g, other))
		return false;
	if (running_master(m, g) && lacks_member_like(m, g, running_master(m, other)))
		return true;
	return lacks_member_like(m, other, possible_master(m, g));
}

struct lookalike lookalike_of(const struct model *m, const struct group *g)
{
	const struct group *found = NULL;

	if (!possible_master(m, g))
		return (struct lookalike){0};
	const struct deployment *own = model_deployment(m, g->deployment_id);

	FOR_EACH_DEPLOYMENT(d, m) {
		if (d == own || relation_between(m, own, d) != ANSWER_NONE)
			continue;
		for (size_t i = 0; i < d->group_count; i++)
			if (is_in_doubt(m, g, d->groups[i]) &&
			    (!found || count_running(m, d->groups[i]) > count_running(m, found)))
				found = d->groups[i];
	}
	if (!found)
		return (struct lookalike){0};
	return (struct lookalike){.master = running_master(m, found),
				  .lacks_member = lacks_member_like(m, g, running_master(m, found)),
				  .is_larger = count_running(m, g) > count_running(m, found)};
}

static bool may_be_stray(const struct model *m, const struct group *g)
{
	const struct lookalike other = lookalike_of(m, g);

	return other.master && !other.is_larger;
}

bool lookalike_withholds(const struct model *m, const struct deployment *d, const struct group *g)
{
	bool has_stray = false;

	if (g)
		return may_be_stray(m, g);
	for (size_t i = 0; d && i < d->group_count; i++) {
		/* That group may need the Sentinels to replace its master. */
		if (!possible_master(m, d->groups[i]))
			return false;
		has_stray = has_stray || may_be_stray(m, d->groups[i]);
	}
	return has_stray;
}
