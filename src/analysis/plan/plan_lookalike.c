/*
 * Asks whether a lookalike (analysis/membership/lookalike.h) belongs to this deployment. Until the
 * answer, the plan leaves out the steps that would make a stray master look healthy.
 */
#include "analysis/plan/plan_private.h"

#include "analysis/membership/lookalike.h"

static bool fix_builds_up(enum problem_kind kind)
{
	static const enum problem_kind kinds[] = {
	    PROBLEM_QUORUM_TOO_HIGH,   PROBLEM_CKQUORUM_FAILS,  PROBLEM_SENTINELS_FEW,
	    PROBLEM_SENTINELS_MISSING, PROBLEM_SENTINELS_APART, PROBLEM_REPLICAS_FEW,
	    PROBLEM_REPLICAS_MISSING,  PROBLEM_REPLICAS_DOWN,   PROBLEM_UNREPLICATED,
	    PROBLEM_NO_REPLICA,        PROBLEM_NOT_PROMOTABLE};

	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++)
		if (kinds[i] == kind)
			return true;
	return false;
}

/* True if the step adds a replica or a Sentinel, or lowers what a write or a failover needs. */
static bool builds_up(const struct draft *step)
{
	switch (step->server.form) {
	case STEP_ADD_REPLICA:
	case STEP_ADD_SENTINEL:
	case STEP_REPLICATE:
	case STEP_REATTACH:
	case STEP_START:
	case STEP_START_AS_REPLICA:
	case STEP_START_SENTINEL:
	case STEP_RESET:
	case STEP_LOWER_MIN_REPLICAS:
		return true;
	default:
		return fix_builds_up(step->about.kind);
	}
}

static bool is_listed(const struct wait *list, const struct draft *step)
{
	for (; list; list = list->next)
		if (list->draft == step)
			return true;
	return false;
}

static bool waits_for_any(const struct draft *step, const struct wait *list)
{
	for (; list; list = list->next)
		if (is_listed(step->waits, list->draft))
			return true;
	return false;
}

/* Removes the steps that build up g, and those that follow them. Returns true if there were any. */
static bool withhold_steps(struct planner *p, const struct group *g)
{
	bool includes_sentinels = lookalike_withholds(p->m, p->d, NULL);
	struct chain withheld = {.p = p};
	size_t kept = 0;

	for (size_t i = 0; i < p->count; i++) {
		struct draft *step = p->drafts[i];
		bool is_of_group = step->server.group_id == g->id ||
				   (step->server.group_id == 0 && includes_sentinels);

		if ((is_of_group && builds_up(step)) || waits_for_any(step, withheld.waits))
			chain_wait(&withheld, step);
		else
			p->drafts[kept++] = step;
	}
	p->count = kept;
	return withheld.waits != NULL;
}

/* One answer covers all groups of the two deployments. */
static bool is_asked(const struct planner *p, const struct node *other)
{
	for (size_t i = 0; i < p->count; i++) {
		const struct plan_server *s = &p->drafts[i]->server;

		if (s->form == STEP_CONFIRM_SAME &&
		    model_node(p->m, s->target_id)->deployment_id == other->deployment_id)
			return true;
	}
	return false;
}

void plan_lookalikes(struct planner *p)
{
	for (size_t i = 0; (p->count > 0 || p->problems.count > 0) && i < p->d->group_count; i++) {
		const struct chain c = {.p = p, .g = p->d->groups[i], .phase = PLAN_REDUNDANCY};
		const struct lookalike other = lookalike_of(p->m, c.g);

		if (!other.master)
			continue;
		bool has_withheld = lookalike_withholds(p->m, p->d, c.g) && withhold_steps(p, c.g);

		if ((has_withheld || other.lacks_member) && !is_asked(p, other.master))
			chain_add(&c, STEP_CONFIRM_SAME, chain_master(&c), other.master)
			    ->server.withholds_steps = has_withheld;
	}
}
