/* Plans for servers that may belong to a group, although nobody lists them in it. */
#include "analysis/membership/lookalike.h"
#include "analysis/membership/membership.h"
#include "analysis/membership/relatives.h"
#include "analysis/plan/plan_private.h"
#include "analysis/state/transition.h"
#include "model/known_server.h"
#include "model/store.h"
#include "model/switchover/unfinished_switchover.h"

/* --- relatives -------------------------------------------------------------------------------- */

/*
 * Keeps the plan from making a master beside a relative (analysis/membership/relatives.h). The group
 * follows a relative that has its writes, stops one that is known to be outdated, and else asks.
 */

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

/* --- lookalikes ------------------------------------------------------------------------------- */

/*
 * Asks whether a lookalike (analysis/membership/lookalike.h) belongs to this deployment. Until the
 * answer, the plan leaves out the steps that would make a stray master look healthy.
 */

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

/* --- strangers -------------------------------------------------------------------------------- */

/*
 * Plans for targets that redoubt has never reached, and that no server lists. Without a section in
 * the configuration each is a deployment of its own, but may be a replica of another target.
 */

static bool is_stranger(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	bool has_company = g && (g->member_count > 1 || g->view_count > 0);

	return n->info_at_ms == 0 && !n->is_sentinel && !n->member && node_is_unresponsive(n) &&
	       !has_company;
}

/* Iterates over the deployment's servers, and the standalone ones that were given with them. */
static const struct node *next_neighbour(const struct planner *p, size_t *cursor)
{
	const struct node *n;

	while ((n = model_next_node(p->m, cursor))) {
		const struct deployment *d = model_deployment(p->m, n->deployment_id);
		bool was_given_with_it = d && !d->named && d->profile == p->d->profile &&
					 (d->kind == KIND_UNKNOWN || d->kind == KIND_REPLICATION);

		if (answer_of(n) != ANSWER_GONE && (d == p->d || was_given_with_it))
			return n;
	}
	return NULL;
}

static struct draft *add_fetch(const struct chain *c, const struct node *n)
{
	struct draft *step = chain_add(c,
				       node_presence(n) == PRESENCE_REFUSED ? STEP_START_BEST
				       : answer_is_off(n)                   ? STEP_POWER_BEST
									    : STEP_RECONNECT_BEST,
				       n, NULL);

	step->server.has_own_data = true;
	return step;
}

void fetch_strangers(const struct chain *c)
{
	const struct node *n;

	for (size_t cursor = 0;
	     c->p->d->kind == KIND_REPLICATION && (n = next_neighbour(c->p, &cursor));)
		if (is_stranger(c->p->m, n) && answer_of(n) != ANSWER_DISCARD &&
		    (n->deployment_id != c->p->d->id || planner_claim(c->p, n)))
			add_fetch(c, n)->server.fallback_id = c->future->id;
}

/*
 * Returns the master that n must not start beside. A server that is no target was listed in the only
 * group, and standalone servers of one deployment have one master.
 */
static const struct node *find_only_master(const struct planner *p, const struct node *n)
{
	const struct node *found = NULL;

	if (!n->is_target && p->d->group_count == 1)
		return model_node(p->m, p->d->groups[0]->master_id);
	if (p->d->kind != KIND_REPLICATION)
		return NULL;
	FOR_EACH_NODE(other, p->m, p->d->id) {
		if (!node_says_master(other))
			continue;
		if (found)
			return NULL;
		found = other;
	}
	return found;
}

/* True if n is all that redoubt was given, and accepts no connection: it is most likely mistyped. */
static bool is_lone_address(const struct planner *p, const struct node *n)
{
	FOR_EACH_MODEL_NODE(other, p->m)
		if (other != n &&
		    model_deployment(p->m, other->deployment_id)->profile == p->d->profile)
			return false;
	return node_connect_fails(n) && node_is_mere_address(p->m, n);
}

bool plan_stranger(struct planner *p, const struct node *n)
{
	struct chain c = {.p = p, .g = model_group(p->m, n->group_id), .phase = PLAN_REDUNDANCY};
	bool is_stopped = node_presence(n) == PRESENCE_REFUSED, is_in_doubt = false;
	size_t down = 0, running = 0, masters = 0;
	const struct node *other;

	if (!is_stranger(p->m, n))
		return false;
	if (answer_of(n) == ANSWER_GONE || !planner_claim(p, n) ||
	    (node_presence(n) == PRESENCE_CLOSED && n->link.last_reply_ms != 0 &&
	     standing_of(p->m, n) == STANDING_OPAQUE))
		return true;
	if (is_lone_address(p, n)) {
		if (is_stopped)
			chain_add(&c, HOLD_UNKNOWN, n, NULL);
		return true;
	}
	for (size_t cursor = 0; (other = next_neighbour(p, &cursor));) {
		down += other != n && node_is_unresponsive(other);
		running += node_answers(other) && !other->is_sentinel && !other->member;
		masters += node_says_master(other) || other->is_sentinel || other->member;
		is_in_doubt |= !other->member && may_have_restarted_alone(other);
	}
	if (running > 0 && masters == 0 && answer_of(n) != ANSWER_DISCARD) {
		add_fetch(&c, n); /* no master could overwrite it */
		return true;
	}
	if (masters == 0 && down > 0) {
		chain_add(&c, HOLD_UNKNOWN, n, NULL);
	} else if ((is_in_doubt || (running > 0 && down > 0)) && !answer_allows_resync(n)) {
		chain_add(&c, is_stopped ? HOLD_REJOIN : HOLD_RECONNECT, n, NULL);
		chain_then(&c, is_stopped ? STEP_COPY_FILES : STEP_BACK_UP_ISOLATED, n, NULL)
		    ->server.has_own_data = true;
	}
	const struct node *master = masters > 0 ? find_only_master(p, n) : NULL;

	if (membership_may_be_retired(p->m, n) && (masters > 0 || down + running == 0)) {
		chain_add(&c, STEP_CHECK_TARGET, n, master);
		return true;
	}
	enum plan_form start = master        ? STEP_START_AS_REPLICA
			       : masters > 0 ? STEP_START_STRANGER
					     : STEP_START_UNKNOWN;
	struct draft *step = chain_add(&c,
				       is_stopped                         ? start
				       : n->link.cause == LINK_CAUSE_HUNG ? STEP_RESUME
									  : STEP_FIND,
				       n, is_stopped ? master : NULL);

	if (down + masters > 0)
		state_loss(&c, step, n, NULL);
	return true;
}
