#include "analysis/failover/past_obstacle.h"

#include "analysis/failover/ranking.h"
#include "model/failover/group_failover.h"
#include "model/majority.h"
#include "model/store.h"

/* Returns a running replica if no replica of g may be promoted; else NULL. */
static const struct node *find_barred(const struct model *m, const struct group *g)
{
	const struct node *running = NULL;

	FOR_EACH_MEMBER(n, m, g) {
		if (n->id == g->master_id)
			continue;
		if (!ranking_is_barred(n))
			return NULL;
		if (node_says_replica(n))
			running = ranking_better(m, g, RANK_FOR_RECOVERY, running, n);
	}
	return running;
}

/* A master's INFO has no priority, and an unknown one may be unchanged. */
static bool is_still_barred(const struct node *n)
{
	if (!n)
		return false;
	if (n->member || n->info.role != ROLE_MASTER)
		return ranking_is_barred(n);
	return n->config[CONFIG_PRIORITY] <= 0;
}

/* Returns the lowest quorum of the Sentinels that respond; 0: none does. */
static int64_t lowest_quorum(const struct model *m, const struct group *g)
{
	int64_t lowest = 0;

	FOR_EACH_ANSWERING_VIEW(v, m, g)
		if (v->facts.quorum > 0 && (lowest == 0 || v->facts.quorum < lowest))
			lowest = v->facts.quorum;
	return lowest;
}

static bool only_quorum_is_missed(const struct model *m, const struct group *g, int64_t quorum)
{
	size_t running = group_sentinels_reachable(m, g), known = group_sentinels_known(m, g);

	if (group_sdown_count(m, g) < running || !is_majority(running, known))
		return false;
	FOR_EACH_NODE(n, m, g->deployment_id)
		running += n->is_sentinel && !node_answers(n) && !n->said_down;
	return quorum > (int64_t)running && quorum <= (int64_t)known;
}

void past_obstacle_update(struct model *m, struct group *g)
{
	const struct node *master = model_node(m, g->master_id);
	struct past_obstacle *o = &g->past_obstacle;
	bool has_failed =
	    master && !node_answers(master) && (master->said_down || group_sdown_count(m, g) > 0);

	if (!has_failed && o->barred_id == 0 && o->quorum == 0)
		return;
	const struct node *barred = has_failed ? find_barred(m, g) : NULL;
	int64_t quorum = lowest_quorum(m, g);

	if (barred)
		o->barred_id = barred->id;
	else if (!is_still_barred(model_node(m, o->barred_id)))
		o->barred_id = 0;
	if (has_failed && only_quorum_is_missed(m, g, quorum))
		o->quorum = quorum;
	else if (quorum != 0 && quorum <= (int64_t)majority_of(group_sentinels_known(m, g)))
		o->quorum = 0;
}
