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

/* True if the step starts or adds a server, or lowers what a write or a failover needs. */
static bool builds_up(const struct draft *step)
{
	switch (step->server.form) {
	case STEP_ADD_REPLICA:
	case STEP_ADD_SENTINEL:
	case STEP_REPLICATE:
	case STEP_REATTACH:
	case STEP_START:
	case STEP_START_MASTER:
	case STEP_START_AS_REPLICA:
	case STEP_START_SENTINEL:
	case STEP_RESET:
	case STEP_CONFIRM_ONLY:
	case STEP_LOWER_MIN_REPLICAS:
		return true;
	default:
		return fix_builds_up(step->about.kind);
	}
}

static bool withhold_steps(struct planner *p, const struct group *g)
{
	bool has_withheld = plan_withhold(p, g->id, builds_up);

	if (lookalike_withholds(p->m, p->d, NULL))
		has_withheld |= plan_withhold(p, 0, builds_up);
	return has_withheld;
}

/* One answer covers all groups of the two deployments. */
static bool is_asked(const struct planner *p, const struct node *other)
{
	for (size_t i = 0; i < p->count; i++) {
		const struct plan_server *s = &p->drafts[i]->server;

		if (plan_form_asks_relation(s->form) &&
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
