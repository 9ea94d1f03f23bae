/* Decides when a step may add a replica or a Sentinel to a group. */
#include "analysis/plan/plan_private.h"

#include "analysis/reach/cause.h"

static bool adds_replica(const struct draft *step)
{
	enum plan_form form = step->server.form;

	return form == STEP_ADD_REPLICA || form == STEP_MOVE_REPLICA || form == STEP_JOIN;
}

/* With a target quorum, that problem's fix lowers the quorum instead. */
static bool adds_sentinel(const struct draft *step)
{
	const struct problem *about = &step->about;

	return step->server.form == STEP_ADD_SENTINEL || about->kind == PROBLEM_SENTINELS_MISSING ||
	       (about->kind == PROBLEM_QUORUM_TOO_HIGH && about->of == FACT_UNKNOWN);
}

static bool is_in_group_of(const struct draft *step, const struct draft *addition)
{
	return step->server.group_id == addition->server.group_id || step->server.group_id == 0 ||
	       addition->server.group_id == 0;
}

/* A master that its peers do not reach may have been replaced, and rejoins its shard as a replica. */
static bool has_cut_off_master(const struct planner *p)
{
	const struct root_cause *cause = root_cause_in_network(p->m, p->d);

	return p->d->cluster && cause && cause->masters + cause->old_masters > 0;
}

/* True if the step brings back a server like the one that `addition` asks for. */
static bool returns_member(const struct planner *p, const struct draft *step,
			   const struct draft *addition)
{
	const struct form_row *row = form_row(step->server.form);
	const struct node *n = model_node(p->m, step->server.node_id);

	if (step->server.form == STEP_REPAIR_NETWORK)
		return adds_replica(addition) && has_cut_off_master(p);
	if (!n || row->is_hold)
		return false;
	/* The operator has given up the Sentinel that this step replaces. */
	if (addition->server.form == STEP_ADD_SENTINEL)
		return false;
	if (adds_sentinel(addition))
		return n->is_sentinel && (row->kind == PLAN_START || row->kind == PLAN_RECONNECT);
	if (addition->server.form != STEP_ADD_REPLICA || n->is_sentinel ||
	    n->id == addition->server.node_id)
		return false;
	if (step->server.group_id != addition->server.group_id &&
	    step->server.target_id != addition->server.node_id)
		return false;
	return row->kind == PLAN_START || row->kind == PLAN_RECONNECT ||
	       row->kind == PLAN_REPLICATE;
}

/* True if the step ends a second master, asks about one, or saves a copy that may be better. */
static bool settles_data(const struct draft *step)
{
	switch (step->server.form) {
	case STEP_DEMOTE:
	case STEP_AWAIT_DEMOTION:
	case STEP_STOP_SECOND:
	case STEP_STOP_RELATIVE:
	case STEP_UNITE:
	case STEP_SEPARATE:
	case STEP_CHOOSE_MASTER:
	case STEP_CONFIRM_SAME:
	case STEP_CONFIRM_RELATIVE:
		return true;
	default:
		return form_row(step->server.form)->kind == PLAN_BACKUP;
	}
}

static void check_addition(struct planner *p, struct draft *addition)
{
	for (size_t i = 0; i < p->count; i++) {
		struct draft *step = p->drafts[i];

		addition->is_dropped |= returns_member(p, step, addition);
		if (settles_data(step) && is_in_group_of(step, addition))
			draft_wait(p, addition, step);
	}
}

void plan_additions(struct planner *p)
{
	for (size_t i = 0; i < p->count; i++)
		if (adds_replica(p->drafts[i]) || adds_sentinel(p->drafts[i]))
			check_addition(p, p->drafts[i]);
	plan_remove_dropped(p);
}
