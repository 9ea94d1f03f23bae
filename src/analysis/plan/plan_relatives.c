/*
 * Keeps the plan from making a master beside a relative (analysis/membership/relatives.h). The group
 * follows a relative that has its writes, stops one that is known to be outdated, and else asks.
 */
#include "analysis/plan/plan_private.h"

#include "analysis/membership/relatives.h"
#include "analysis/state/transition.h"
#include "model/store.h"
#include "model/switchover/unfinished_switchover.h"

static bool is_covered_by(const struct model *m, const struct node *n, const struct node *master)
{
	const struct copy theirs = copy_of(m, n), ours = copy_of(m, master);

	return copy_covers(&ours.survives, &theirs.survives) &&
	       !overwrite_may_follow_flush(&ours, &theirs);
}

/* The group's own master is left out if it has restarted: its writes since then are in no history. */
static bool has_writes_of_group(const struct chain *c, const struct node *relative)
{
	const struct model *m = c->p->m;
	bool has_running = false;
	size_t covered = 0;

	FOR_EACH_MEMBER(n, m, c->g)
		has_running |= node_says_replica(n);
	FOR_EACH_MEMBER(n, m, c->g) {
		if ((has_running && !node_answers(n)) || n->copy.held.at_ms == 0 ||
		    (n == chain_master(c) && may_have_restarted_alone(n)))
			continue;
		if (!is_covered_by(m, n, relative))
			return false;
		covered++;
	}
	return covered > 0;
}

/* True if the relative may be stopped for `best`. A working master with writes of its own may not. */
static bool is_expendable(const struct chain *c, const struct node *relative,
			  const struct node *best)
{
	const struct model *m = c->p->m;
	bool was_replaced = model_node(m, c->g->comeback.left_id) == relative ||
			    left_behind_by(m, relative, &(const struct node *){NULL});

	return was_replaced || answer_allows_resync(relative) || is_covered_by(m, relative, best);
}

const struct node *choose_beside_relative(const struct chain *c, const struct node *best)
{
	const struct model *m = c->p->m;
	const struct node *master = chain_master(c);

	if ((best == master && !lacks_master(c)) || group_has_unfinished_switchover(m, c->g))
		return best;
	const struct node *relative = group_relative(m, c->g, NULL);

	if (!relative || !node_says_master(relative))
		return best;
	if (best && best->group_id == c->g->id && node_says_master(best))
		return best;
	/* The Sentinels know which of their servers was promoted last. */
	if (relative->group_id == c->g->id && c->g->view_count > 0)
		return best;
	if (relative_belongs_to(m, c->g, relative))
		return best && prefer(m, best, relative) > 0 && is_expendable(c, relative, best)
			   ? best
			   : relative;
	if (has_writes_of_group(c, relative) && answer_of(relative) != ANSWER_DISCARD)
		return relative;
	return best;
}

/* A master that has lost its data erases that of its replicas, however long the answer takes. */
static void save_during_question(struct chain c)
{
	const struct node *master = chain_master(&c);

	if (c.future && node_says_master(master) && node_says_replica(c.future) &&
	    needs_backup(&c, c.future, master))
		add_backup(&c, c.future, master);
}

static void ask_about_relative(const struct chain *c, const struct node *relative)
{
	const struct node *master = chain_master(c);
	struct draft *step = chain_add(c, STEP_CONFIRM_RELATIVE, master, relative);

	step->server.fallback_id = c->future ? c->future->id : master->id;
	step->server.withholds_steps = true;
}

/* --- following a relative --------------------------------------------------------------------- */

/* During its FAILOVER, a server refuses REPLICAOF, and FAILOVER ABORT would make it a master. */
static enum plan_form attaching_form(const struct node *n)
{
	if (server_hands_over(n))
		return STEP_STOP_SECOND;
	return node_says_master(n) ? STEP_DEMOTE : STEP_REPLICATE;
}

/* A backup can be confirmed without a thought, so a copy that ranks higher gets a question. */
static void save_first(struct chain *c, const struct node *n)
{
	if (prefer(c->p->m, n, c->future) > 0)
		chain_then(c, STEP_CHOOSE_MASTER, n, c->future)->server.has_own_data = true;
	else
		add_backup(c, n, c->future);
}

void plan_following(struct chain *c)
{
	const struct node *relative = group_relative(c->p->m, c->g, NULL);
	size_t mark = c->p->count;

	c->phase = PLAN_WRITES;
	if (c->future == relative && !relative_belongs_to(c->p->m, c->g, relative) &&
	    !has_writes_of_group(c, relative)) {
		struct chain question = *c;

		question.future = find_best(c, STANDING_OFF, relative);
		save_during_question(question);
		ask_about_relative(&question, relative);
		c->future = NULL;
		return;
	}
	FOR_EACH_MEMBER(n, c->p->m, c->g) {
		struct chain own = *c;

		if (standing_of(c->p->m, n) != STANDING_RUNNING || !planner_claim(c->p, n))
			continue;
		if (n->info.keys > 0 && needs_backup(&own, n, c->future))
			save_first(&own, n);
		state_loss(&own, chain_add(&own, attaching_form(n), n, c->future), n, c->future);
	}
	chain_join(c, mark);
}

/* --- steps that would make another master ----------------------------------------------------- */

static bool makes_master(const struct draft *step)
{
	const struct form_row *row = form_row(step->server.form);

	if (row->is_hold)
		return false;
	return row->kind == PLAN_PROMOTE || step->server.form == STEP_START_MASTER ||
	       step->server.form == STEP_REBUILD || step->about.kind == PROBLEM_HANDOVER_STUCK;
}

static const struct draft *find_new_master(const struct chain *c)
{
	for (size_t i = 0; i < c->p->count; i++)
		if (c->p->drafts[i]->server.group_id == c->g->id && makes_master(c->p->drafts[i]))
			return c->p->drafts[i];
	return NULL;
}

/* Removes the steps that attach n, and the backups for them. */
static void drop_attachment(struct planner *p, const struct node *n)
{
	for (size_t i = 0; i < p->count; i++) {
		struct draft *step = p->drafts[i];
		enum plan_kind kind = form_row(step->server.form)->kind;

		step->is_dropped = step->server.node_id == n->id &&
				   (kind == PLAN_REPLICATE || kind == PLAN_BACKUP);
	}
	plan_remove_dropped(p);
}

static void stop_first(struct chain c, const struct node *relative)
{
	struct planner *p = c.p;

	drop_attachment(p, relative);
	if (needs_backup(&c, relative, c.future))
		add_backup(&c, relative, c.future);
	struct draft *stop = chain_add(&c, STEP_STOP_RELATIVE, relative, c.future);

	state_loss(&c, stop, relative, c.future);
	for (size_t i = 0; i < p->count; i++)
		if (p->drafts[i]->server.group_id == c.g->id && makes_master(p->drafts[i]))
			draft_wait(p, p->drafts[i], stop);
}

static void guard_new_master(struct chain c, const struct draft *step)
{
	const struct model *m = c.p->m;

	c.future = model_node(m, step->server.node_id);
	const struct node *relative = group_relative(m, c.g, c.future);

	if (!relative || !c.future)
		return;
	bool belongs = relative_belongs_to(m, c.g, relative);

	if (belongs && is_expendable(&c, relative, c.future)) {
		stop_first(c, relative);
		return;
	}
	plan_withhold(c.p, c.g->id, makes_master);
	if (belongs) {
		chain_add(&c, STEP_CHOOSE_MASTER, relative, c.future)->server.has_own_data = true;
		return;
	}
	save_during_question(c);
	ask_about_relative(&c, relative);
}

/* --- two running masters ---------------------------------------------------------------------- */

static bool may_be_overwritten(const struct model *m, const struct node *n,
			       const struct node *master)
{
	if (node_is_watched_master(m, n))
		return false;
	if (answer_of(n) == ANSWER_DISCARD || answer_of(master) == ANSWER_DISCARD)
		return answer_of(n) == ANSWER_DISCARD;
	return answer_allows_resync(n) ||
	       (is_covered_by(m, n, master) && !is_covered_by(m, master, n));
}

/* Without Sentinels or replicas that decide, the suggestion is to keep the better copy. */
static bool should_stay(const struct model *m, const struct node *n, const struct node *other)
{
	return !node_is_watched_master(m, other) &&
	       n->info.connected_slaves == other->info.connected_slaves && prefer(m, n, other) > 0;
}

static void end_conflict(struct planner *p, const struct node *n, const struct node *master)
{
	const struct chain c = {.p = p, .g = model_group(p->m, n->group_id), .phase = PLAN_WRITES};

	if (!may_be_overwritten(p->m, n, master)) {
		chain_add(&c, STEP_CHOOSE_MASTER, n, master)->server.has_own_data = true;
		return;
	}
	struct draft *step = chain_add(&c, STEP_DEMOTE, n, master);

	step->server.lost_id = n->id;
	step->server.kept_id = master->id;
}

static void plan_conflict(struct planner *p, const struct problem *about)
{
	const struct model *m = p->m;
	const struct node *n = model_node(m, about->node_id);
	const struct node *other = model_node(m, about->other_id);
	const struct chain c = {.p = p, .g = model_group(m, n->group_id), .phase = PLAN_WRITES};

	if (!relatives_are_declared(m, n, other)) {
		chain_add(&c, STEP_CONFIRM_SAME, n, other)->server.withholds_steps = true;
		return;
	}
	/* One question replaces the steps that would treat either one as a lost replica. */
	drop_attachment(p, n);
	drop_attachment(p, other);
	if (!may_be_overwritten(m, n, other) &&
	    (may_be_overwritten(m, other, n) || should_stay(m, n, other)))
		end_conflict(p, other, n);
	else
		end_conflict(p, n, other);
}

static bool lifts_safeguard(const struct draft *step)
{
	return step->server.form == STEP_LOWER_MIN_REPLICAS ||
	       step->server.form == STEP_CONFIRM_ONLY || step->about.kind == PROBLEM_PAUSED;
}

static bool is_fenced(const struct chain *c)
{
	struct availability writes;

	if (!chain_problem(c, PROBLEM_PAUSED, NULL))
		return chain_problem(c, PROBLEM_REPLICAS_FEW, NULL);
	availability_of_writes_undated(c->p->m, c->g, &writes);
	return writes.command_to_abort;
}

/* A master that refuses writes may have been replaced, and its safeguard is all that stops it. */
static void ask_about_fence(const struct chain *c)
{
	const struct node *relative = group_relative(c->p->m, c->g, NULL);

	if (!relative || !node_says_master(chain_master(c)))
		return;
	plan_withhold(c->p, c->g->id, lifts_safeguard);
	if (!relative_belongs_to(c->p->m, c->g, relative) &&
	    !relatives_are_declared(c->p->m, chain_master(c), relative))
		chain_add(c, STEP_CONFIRM_SAME, chain_master(c), relative)->server.withholds_steps =
		    true;
}

void plan_relatives(struct planner *p)
{
	for (size_t i = 0; !p->d->cluster && p->problems.count > 0 && i < p->d->group_count; i++) {
		const struct chain c = {.p = p, .g = p->d->groups[i], .phase = PLAN_WRITES};
		const struct draft *step = find_new_master(&c);

		if (step)
			guard_new_master(c, step);
		else if (is_fenced(&c))
			ask_about_fence(&c);
	}
	for (size_t i = 0; i < p->problems.count; i++)
		if (p->problems.items[i].kind == PROBLEM_SHARED_HISTORY)
			plan_conflict(p, &p->problems.items[i]);
}
