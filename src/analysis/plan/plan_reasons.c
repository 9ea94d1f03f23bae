/*
 * Removes each draft that has no reason in the present state: its precondition does not hold, another
 * step repairs its cause, or another step does the same.
 */
#include <string.h>

#include "analysis/host/host.h"
#include "analysis/plan/plan_private.h"
#include "analysis/reach/cause.h"
#include "analysis/state/transition.h"

/* A supervisor that takes longer has probably given up. */
#define SUPERVISOR_MS 10000

static const struct node *server_of(const struct planner *p, const struct draft *step)
{
	return model_node(p->m, step->server.node_id);
}

static bool is_fix(const struct draft *step)
{
	return step->server.form == STEP_FIX || step->server.form == STEP_FIX_FIRST;
}

static bool holds(const struct planner *p, const struct draft *step, enum precondition when)
{
	return precondition_holds(p->m, when, server_of(p, step));
}

/* --- symptoms --------------------------------------------------------------------------------- */

/* True if the step fixes a problem that the symptom's row names, at its server or that one's master. */
static bool fixes_named_cause(const struct planner *p, const struct draft *step,
			      const struct problem *symptom)
{
	const struct node *n = model_node(p->m, symptom->node_id);
	const enum problem_kind *causes = problem_row(symptom->kind)->causes;

	if (!n || !is_fix(step) ||
	    (step->about.node_id != n->id && step->about.node_id != n->upstream_id))
		return false;
	for (size_t i = 0; i < PROBLEM_CAUSES_MAX; i++)
		if (causes[i] == step->about.kind)
			return true;
	return false;
}

/* True if the step brings a replica of that master in sync, or replaces the master. */
static bool restores_replica(const struct draft *step, const struct problem *of_master)
{
	enum plan_kind kind = form_row(step->server.form)->kind;

	if (step->server.form == STEP_REPAIR_NETWORK)
		return !step->opens_sentinel_port;
	if (step->server.group_id != of_master->group_id)
		return false;
	if (is_fix(step))
		return problem_row(step->about.kind)->family == FAMILY_REPLICATION ||
		       step->about.kind == PROBLEM_HALF_OPEN || problem_repairs_link(&step->about);
	if (kind == PLAN_ADD_REPLICA || kind == PLAN_PROMOTE)
		return true;
	return step->server.node_id != of_master->node_id &&
	       (kind == PLAN_START || kind == PLAN_RECONNECT || kind == PLAN_REPLICATE ||
		kind == PLAN_WAIT);
}

/* True if the step returns slots together with their keys, which any other owner would erase. */
static bool restores_owner(const struct planner *p, const struct draft *step,
			   const struct problem *unowned)
{
	enum plan_kind kind = form_row(step->server.form)->kind;
	const struct node *n = server_of(p, step);

	if (step->about.kind == PROBLEM_OWNER_REPLACED || step->about.kind == PROBLEM_SLOTS_DROPPED)
		return step->about.count >= unowned->count;
	if (step->server.form == STEP_PROMOTE_ORPHAN)
		return true;
	return (kind == PLAN_START || kind == PLAN_RECONNECT) && n && n->member &&
	       node_is_former_master(n);
}

/* True if the step, which is no fix, makes the fix for a problem of its group needless or harmful. */
static bool supersedes(const struct planner *p, const struct draft *step,
		       const struct problem *about)
{
	enum plan_kind kind = form_row(step->server.form)->kind;
	bool has_node = step->server.node_id == about->node_id;

	/* A last backup pauses writes until the server is stopped or demoted. */
	if (about->kind == PROBLEM_PAUSED)
		return step->is_urgent &&
		       (has_node || answer_of(model_node(p->m, about->node_id)) == ANSWER_SAVED);
	if (about->kind == PROBLEM_SCRIPT_UNKILLABLE)
		return step->server.form == STEP_REPLACE_BLOCKED;
	if (about->kind == PROBLEM_OUT_OF_REACH)
		return has_node && step->server.form == STEP_RESOLVE;
	/* Priority 0 is usually deliberate, and another replica is on its way. */
	if (about->kind == PROBLEM_NOT_PROMOTABLE)
		return !has_node && (kind == PLAN_START || kind == PLAN_RECONNECT);
	return has_node && step->server.form == STEP_REPLICATE && problem_repairs_link(about);
}

static bool repairs_cause(const struct planner *p, const struct draft *step,
			  const struct problem *symptom)
{
	if (symptom->kind == PROBLEM_SLOTS_UNCOVERED || symptom->kind == PROBLEM_SLOTS_DROPPED)
		return restores_owner(p, step, symptom);
	/* The log is needless if a fault of that server is known, or another step points to it. */
	if (symptom->kind == PROBLEM_RESTARTS)
		return step->server.node_id == symptom->node_id &&
		       step->about.kind != symptom->kind &&
		       (is_fix(step) || form_row(step->server.form)->kind == PLAN_START ||
			(step->server.form == STEP_CHECK_STALLED && step->is_urgent));
	/* The fence of an unfinished switchover stays, however many replicas return. */
	if (problem_advice(p->m, symptom) == problem_row(PROBLEM_REPLICAS_FEW))
		return restores_replica(step, symptom);
	if (step->about.kind != PROBLEM_NONE)
		return fixes_named_cause(p, step, symptom);
	return (step->server.node_id == symptom->node_id ||
		step->server.group_id == symptom->group_id) &&
	       supersedes(p, step, symptom);
}

/* The steps for a cause become as urgent as its symptom. */
static bool yields_to_cause(const struct planner *p, const struct draft *fix)
{
	bool has_cause = false;

	for (size_t i = 0; i < p->count; i++) {
		struct draft *step = p->drafts[i];

		if (step == fix || step->is_dropped || form_row(step->server.form)->is_hold ||
		    !repairs_cause(p, step, &fix->about))
			continue;
		has_cause = true;
		if (is_fix(step) && fix->phase < step->phase)
			step->phase = fix->phase;
	}
	return has_cause;
}

/* In a crash loop, a supervisor starts the server. A start that restores writes is never left out. */
static bool is_left_to_supervisor(struct planner *p, const struct draft *step)
{
	const struct form_row *row = form_row(step->server.form);
	const struct node *n = server_of(p, step);
	const struct chain c = {.p = p};

	if (row->kind != PLAN_START || row->is_hold || step->is_urgent || !n ||
	    step->provides != GATE_MEMBERS)
		return false;
	return chain_problem(&c, PROBLEM_RESTARTS, n) &&
	       p->now_ms - n->link.lost_ms < SUPERVISOR_MS;
}

/* Unless writes wait for that server, the problem of its repeated failures has the better step. */
static bool is_left_to_log(const struct planner *p, const struct draft *step)
{
	return step->server.form == STEP_CHECK_STALLED && !step->is_urgent && server_of(p, step) &&
	       server_phase_keeps_failing(p->m, server_of(p, step));
}

/* --- repetitions ------------------------------------------------------------------------------ */

static bool does_the_same(const struct planner *p, const struct draft *a, const struct draft *b)
{
	if (a->server.group_id != b->server.group_id || is_fix(a) != is_fix(b))
		return false;
	if (!is_fix(a))
		return a->server.form == b->server.form && a->server.node_id == b->server.node_id &&
		       a->server.target_id == b->server.target_id && a->about.what == b->about.what;
	const struct problem_row *advice = problem_advice(p->m, &b->about);

	/* One repair covers the whole group. */
	return (a->server.node_id == b->server.node_id ||
		advice == problem_row(PROBLEM_SWITCHOVER_UNFINISHED)) &&
	       strcmp(problem_advice(p->m, &a->about)->todo, advice->todo) == 0;
}

static struct draft *find_earlier_twin(const struct planner *p, size_t index)
{
	for (size_t i = 0; i < index; i++)
		if (!p->drafts[i]->is_dropped && does_the_same(p, p->drafts[i], p->drafts[index]))
			return p->drafts[i];
	return NULL;
}

/* --- a host whose servers have all stopped ---------------------------------------------------- */

static bool is_ready_start(const struct planner *p, const struct draft *step)
{
	const struct form_row *row = form_row(step->server.form);

	return row->kind == PLAN_START && !row->is_hold && !step->is_dropped && step->is_first &&
	       !(step->needs & p->provided) && server_of(p, step);
}

/* Moves the start of a Sentinel into that of its host's data node. It returns if it is left undone. */
static void join_sentinel_start(const struct planner *p, struct draft *start)
{
	const struct node *sentinel = server_of(p, start);

	if (start->server.form != STEP_START_SENTINEL || start->is_urgent ||
	    !is_ready_start(p, start))
		return;
	for (size_t i = 0; i < p->count; i++) {
		struct draft *step = p->drafts[i];

		if (!is_ready_start(p, step) || server_of(p, step)->is_sentinel ||
		    step->server.sentinel_id != 0 ||
		    !nodes_share_host(sentinel, server_of(p, step)))
			continue;
		step->server.sentinel_id = sentinel->id;
		start->twin = step;
		start->is_dropped = true;
		return;
	}
}

/* A Sentinel that has stopped alone keeps the step, which then starts all of them. */
static void join_sentinel_starts(const struct planner *p)
{
	for (size_t i = 0; i < p->count; i++)
		if (p->drafts[i]->server.form == STEP_START_SENTINEL && !p->drafts[i]->is_dropped &&
		    !host_has_stopped(p->m, server_of(p, p->drafts[i])))
			return;
	for (size_t i = 0; i < p->count; i++)
		join_sentinel_start(p, p->drafts[i]);
}

/* --- removal ---------------------------------------------------------------------------------- */

/* True if the step cannot be done before other members are back, and no step brings any back. */
static bool waits_in_vain(const struct planner *p, const struct draft *step)
{
	if (!(step->needs & GATE_MEMBERS))
		return false;
	for (size_t i = 0; i < p->count; i++)
		if (!p->drafts[i]->is_dropped && (p->drafts[i]->provides & GATE_MEMBERS) != 0)
			return false;
	return true;
}

/* Returns the list without the dropped drafts; a repetition is replaced by its twin. */
static const struct wait *remaining_waits(struct planner *p, const struct wait *waits)
{
	struct chain c = {.p = p};

	for (; waits; waits = waits->next)
		if (!waits->draft->is_dropped)
			chain_wait(&c, waits->draft);
		else if (waits->draft->twin && !waits->draft->twin->is_dropped)
			chain_wait(&c, waits->draft->twin);
	return c.waits;
}

void plan_remove_dropped(struct planner *p)
{
	size_t kept = 0, count = p->count;

	for (size_t i = 0; i < count; i++)
		if (!p->drafts[i]->is_dropped)
			p->drafts[kept++] = p->drafts[i];
	p->count = kept;
	for (size_t i = 0; kept < count && i < kept; i++) {
		struct draft *step = p->drafts[i];

		step->waits = remaining_waits(p, step->waits);
		step->is_first |=
		    chain_is_ready(&(struct chain){.waits = step->waits, .needs = step->needs});
	}
}

void plan_require_reasons(struct planner *p)
{
	for (size_t i = 0; i < p->count; i++)
		p->drafts[i]->is_dropped =
		    !holds(p, p->drafts[i], form_row(p->drafts[i]->server.form)->when);
	for (size_t i = 0; i < p->count; i++) {
		struct draft *step = p->drafts[i];

		if (is_fix(step) && !step->is_dropped)
			step->is_dropped =
			    yields_to_cause(p, step) ||
			    !holds(p, step, problem_advice(p->m, &step->about)->when);
		else
			step->is_dropped |=
			    is_left_to_supervisor(p, step) || is_left_to_log(p, step);
	}
	for (size_t i = 0; i < p->count; i++) {
		struct draft *step = p->drafts[i];

		step->twin = step->is_dropped ? NULL : find_earlier_twin(p, i);
		step->is_dropped |= step->twin != NULL || waits_in_vain(p, step);
	}
	join_sentinel_starts(p);
	plan_remove_dropped(p);
}

/* --- when a step may add a replica or a Sentinel to a group ----------------------------------- */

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
