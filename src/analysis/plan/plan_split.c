/*
 * Plans the end of a split brain that the servers' reports cannot settle: the Sentinels name two
 * masters at the same epoch, or masters that are not known to belong together. An old
 * master with a lower epoch is an ordinary second master (plan_members.c).
 */
#include "analysis/plan/plan_private.h"

#include "analysis/health/liveness.h"
#include "model/replication/second_master.h"
#include "model/sentinel/sides.h"

static bool needs_decision(const struct chain *c, const struct sentinel_view *v,
			   const struct node *n)
{
	const struct model *m = c->p->m;
	const struct sentinel_view *by;

	if (!n || n == c->future || node_says_replica(n))
		return false;
	/* One of the group's own Sentinels soon learns that its dead master was replaced. */
	if (!node_is_running(m, n) &&
	    !node_is_on_separate_side(m, c->g, model_node(m, v->sentinel_id)))
		return stray_word_of(m, c->g, n, c->future, &by) == STRAY_DISPUTED;
	return n->group_id != c->g->id ||
	       stray_word_of(m, c->g, n, c->future, &by) == STRAY_DISPUTED;
}

/* Once its Sentinels have the new epoch, they demote n and move its replicas. */
static void plan_decision(struct chain c, const struct node *n)
{
	if (n->group_id == c.g->id && n->info.keys > 0 && needs_backup(&c, n, c.future))
		add_backup(&c, n, c.future);
	if (!answer_allows_resync(n) && answer_of(n) != ANSWER_GONE)
		chain_then(&c, STEP_CHOOSE_MASTER, n, c.future);
	else
		state_loss(&c, chain_add(&c, STEP_UNITE, c.future, n), n, c.future);
}

void plan_split_brain(struct chain c)
{
	const struct model *m = c.p->m;

	if (c.future != chain_master(&c) || !node_is_running(m, c.future) ||
	    !chain_problem(&c, PROBLEM_SPLIT_BRAIN, NULL))
		return;
	c.phase = PLAN_WRITES;
	FOR_EACH_ANSWERING_VIEW(v, m, c.g) {
		const struct node *n = group_named(m, c.g, v);

		if (!needs_decision(&c, v, n) || n->deployment_id != c.p->d->id ||
		    !planner_claim(c.p, n))
			continue;
		const struct node *copy = side_copied_id(m, c.g, v);

		if (copy && v->is_foreign)
			chain_add(&c, STEP_SEPARATE, copy, n);
		else
			plan_decision(c, n);
	}
}
