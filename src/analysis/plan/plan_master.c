/* Plans how to reach the future master's copy, and to keep it from being overwritten meanwhile. */
#include "analysis/failover/latest_failover.h"
#include "analysis/failover/manual_failover.h"
#include "analysis/failover/readiness.h"
#include "analysis/failover/readiness_votes.h"
#include "analysis/health/liveness.h"
#include "analysis/health/peer_report.h"
#include "analysis/plan/plan_private.h"
#include "analysis/reach/cause.h"
#include "analysis/reach/partial_view.h"
#include "analysis/replication/data_loss.h"
#include "analysis/sentinel/repoint_plan.h"
#include "analysis/sentinel/tilt.h"
#include "analysis/state/transition.h"
#include "model/failover/group_failover.h"
#include "model/failover/manager.h"
#include "model/known_server.h"
#include "model/replication/second_master.h"
#include "model/sentinel/sides.h"
#include "model/server_timing.h"

/* --- a split brain ---------------------------------------------------------------------------- */

/*
 * Plans the end of a split brain that the servers' reports cannot settle: the Sentinels name two
 * masters at the same epoch, or masters that are not known to belong together. An old
 * master with a lower epoch is an ordinary second master (plan_members.c).
 */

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

/* Adds the steps for each further master that Sentinels name, unless it simply needs a demotion. */
static void plan_split_brain(struct chain c)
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

/* --- the future master ------------------------------------------------------------------------ */

static void state_cost(const struct chain *c, struct draft *step, const struct node *n)
{
	const struct node *fallback = find_best(c, STANDING_STOPPED, n);

	fallback = fallback ? fallback : find_best(c, STANDING_OFF, n);
	step->server.has_own_data = true;
	step->server.fallback_id = fallback ? fallback->id : 0;
}

/* A process that only hangs still accepts connections. */
static bool may_have_restarted(const struct model *m, const struct node *n)
{
	return standing_of(m, n) == STANDING_SILENT || (may_resume(m, n) && node_connect_fails(n));
}

/* A master that was replaced resyncs as soon as it meets its successor. */
static bool may_meet_successor(const struct chain *c, const struct node *n)
{
	return server_last_role(n) == ROLE_MASTER && c->p->d->kind != KIND_REPLICATION &&
	       may_resume(c->p->m, n) && may_resume(c->p->m, chain_master(c)) &&
	       needs_backup(c, n, chain_master(c));
}

/* True if `rival` may become the master by itself. A cluster elects no replica that has restarted. */
static bool is_rival(const struct chain *c, const struct node *rival, const struct node *n)
{
	enum standing standing = standing_of(c->p->m, rival);

	if (c->p->d->kind == KIND_REPLICATION || !lacks_master(c) || !is_at_risk(c, n, rival))
		return false;
	if (standing == STANDING_RUNNING)
		return node_says_master(rival) || is_electable(c, rival);
	return is_wanted(c, rival) && (!rival->member || may_resume(c->p->m, rival));
}

/* A host that completes the majority starts an election before the voters have noticed its server. */
static bool may_lose_election(const struct chain *c, const struct node *n, const struct node *rival)
{
	const struct model *m = c->p->m;
	struct copy theirs = copy_of(m, rival);

	if (standing_of(m, n) == STANDING_STOPPED)
		return !sentinels_cannot_elect(c);
	return copy_was_replicated(&theirs) && loss_of(c, n, rival) >= OVERWRITE_MAYBE &&
	       (view_is_partial(m, c->p->d, c->g) || root_cause_in_network(m, c->p->d));
}

/* The rival's data must survive its stop, in case n never returns. A clean stop saves a snapshot. */
static void stop_rival(struct chain c, const struct node *rival, const struct node *n)
{
	if (!planner_claim(c.p, rival))
		return;
	if (!restarts_with_all_of(c.p->m, rival, rival) &&
	    (rival->config[CONFIG_SAVES] != 1 || rival->copy.preloads) &&
	    !restarts_with_all_of(c.p->m, n, rival) && !answer_allows_resync(rival))
		add_backup(&c, rival, n);
	chain_add(&c, STEP_STOP_RIVAL, rival, n);
}

/* A replica that has only loaded its files loses nothing by a stop until the unseen replica n runs. */
static bool can_wait_stopped(const struct chain *c, const struct node *rival, const struct node *n)
{
	const struct model *m = c->p->m;
	struct copy theirs = copy_of(m, rival);

	return is_unseen_stopped_replica(c, n) && !sentinels_cannot_elect(c) &&
	       theirs.state == COPY_RUNNING && !copy_was_replicated(&theirs) &&
	       restarts_with_all_of(m, rival, rival) && is_rival(c, rival, n);
}

/* True if a silent replica with other keys may return together with n, and be elected. */
static bool has_silent_rival(const struct chain *c, const struct node *n)
{
	const struct model *m = c->p->m;
	const struct copy ours = copy_of(m, n);

	if (c->p->d->kind == KIND_REPLICATION || n == chain_master(c) || !may_resume(m, n))
		return false;
	FOR_EACH_MEMBER(rival, m, c->g) {
		const struct copy theirs = copy_of(m, rival);

		if (rival != chain_master(c) && may_resume(m, rival) &&
		    copy_needs_choice(&ours.survives, &theirs.survives) &&
		    needs_backup(c, n, rival))
			return true;
	}
	return false;
}

/* Keeps an election from erasing the copy on n when it returns. Returns a rival that remains. */
static const struct node *guard_election(struct chain *c, const struct node *n)
{
	const struct node *rival, *remaining = NULL;
	bool is_exposed = may_meet_successor(c, n) || has_silent_rival(c, n);
	struct chain guard = {.p = c->p, .g = c->g, .isolated = n};
	size_t mark = c->p->count;

	for (size_t cursor = 0; (rival = copies_next(c->p->m, c->g, &cursor));) {
		if (!is_rival(c, rival, n))
			continue;
		bool may_win = may_lose_election(c, n, rival);

		if (may_win && node_says_replica(rival) &&
		    (loss_of(c, rival, n) == OVERWRITE_NONE || can_wait_stopped(c, rival, n) ||
		     (n->info_at_ms == 0 && may_resume(c->p->m, n)))) {
			stop_rival(guard, rival, n);
			continue;
		}
		remaining = rival;
		is_exposed |= may_win && needs_backup(c, n, rival);
	}
	if (is_exposed && standing_of(c->p->m, n) != STANDING_OFF)
		state_cost(c, add_backup(&guard, n, remaining), n);
	chain_join(c, mark);
	return remaining;
}

/* Adds the steps that let redoubt query n, if any are needed. */
static void fetch(struct chain c, const struct node *n)
{
	static const enum plan_form forms[] = {
	    [STANDING_LOADING] = STEP_AWAIT_LOAD,    [STANDING_STOPPED] = STEP_START_BEST,
	    [STANDING_OPAQUE] = STEP_UNLOCK,         [STANDING_HUNG] = STEP_RESUME_BEST,
	    [STANDING_SILENT] = STEP_RECONNECT_BEST, [STANDING_OFF] = STEP_POWER_BEST};
	const struct model *m = c.p->m;
	const struct node *master = chain_master(&c), *rival;
	enum standing standing = standing_of(m, n);
	bool is_start = standing == STANDING_STOPPED;
	struct draft *step;

	if (standing == STANDING_RUNNING || standing == STANDING_GONE || (is_start && n == master))
		return;
	planner_claim(c.p, n);
	rival = guard_election(&c, n);
	if (standing == STANDING_LOADING)
		step = await_phase(&c, forms[standing], n, NULL);
	else
		step = chain_add(&c, forms[standing], n, is_start && !n->member ? master : NULL);
	if (rival && !is_start)
		state_loss(&c, step, n, rival);
	state_cost(&c, step, n);
	/* If its host is without power, it would boot with old data, which the replicas copy. */
	if (n == master && may_have_restarted(m, n) && !restarts_with_all_of(m, n, n))
		chain_add(&c, HOLD_REBOOT, n, NULL);
	if (standing >= STANDING_OPAQUE && standing < STANDING_OFF &&
	    !restarts_with_all_of(m, n, n))
		chain_add(&c, HOLD_RESTART, n, NULL);
}

static void fetch_future_master(struct chain *c)
{
	size_t mark = c->p->count;

	fetch(*c, c->future);
	chain_join(c, mark);
}

/* An election compares offsets, which say nothing about a copy that was loaded or has diverged. */
static bool may_misjudge(const struct chain *c, const struct node *n, const struct node *rival)
{
	return !copy_of(c->p->m, n).held.is_live || copy_of(c->p->m, rival).held.depth == 0 ||
	       loss_of(c, n, rival) == OVERWRITE_BETTER;
}

static void back_up_outranked(struct chain *c, const struct node *n)
{
	FOR_EACH_COPY(rival, c->p->m, c->g)
		if (is_wanted(c, rival) && is_rival(c, rival, n) && needs_backup(c, n, rival) &&
		    !can_wait_stopped(c, n, rival) && may_misjudge(c, n, rival) &&
		    planner_claim(c->p, n))
			add_backup(c, n, rival);
}

/*
 * A replica without a link refuses to be copied. So an unseen master can be started as its replica,
 * which shows its files without changing either copy. A cluster node cannot be started that way.
 */
static void inspect_master(struct chain c, const struct node *master)
{
	const struct node *replica = c.future;

	if (master->member || master->info_at_ms != 0 ||
	    standing_of(c.p->m, master) != STANDING_STOPPED)
		return;
	if (!node_says_replica(replica) || !server_was_unlinked(replica) ||
	    replica->upstream_id != master->id)
		return;
	if (!is_at_risk(&c, master, replica) || !planner_claim(c.p, master))
		return;
	guard_election(&c, master);
	state_cost(&c, chain_add(&c, STEP_START_TO_COMPARE, master, replica), master);
}

/* Fetches the replicas that have the best copy, or may turn out to. */
static void fetch_replicas(struct chain *c)
{
	const struct node *running = find_best(c, STANDING_RUNNING, NULL);
	size_t mark = c->p->count;

	c->provides = GATE_VOTE;
	FOR_EACH_COPY(n, c->p->m, c->g)
		if (node_says_replica(n))
			back_up_outranked(c, n);
	FOR_EACH_COPY(n, c->p->m, c->g)
		if (is_wanted(c, n))
			fetch(*c, n);
	fetch_strangers(c);
	if (c->p->count == mark)
		inspect_master(*c, chain_master(c));
	chain_join(c, mark);
	if (running && (c->waits || is_at_risk(c, c->future, running)))
		chain_add(c, HOLD_PROMOTE, running, running != c->future ? c->future : NULL);
	else if (!c->waits)
		c->provides = 0;
}

/* Running servers resync as soon as there is a master. */
static void back_up_running(struct chain *c)
{
	FOR_EACH_COPY(n, c->p->m, c->g)
		if (n->group_id == c->g->id && n != c->future &&
		    (standing_of(c->p->m, n) == STANDING_RUNNING || keeps_restarting(c, n)) &&
		    needs_backup(c, n, c->future) && planner_claim(c->p, n))
			add_backup(c, n, c->future);
}

/* --- a group without a master ----------------------------------------------------------------- */

static void plan_total_loss(struct chain *c, const struct node *master)
{
	const struct deployment *d = c->p->d;
	const struct node *heir = NULL;
	size_t mark = c->p->count;

	for (size_t i = 0; d->cluster && !heir && i < d->group_count; i++) {
		const struct node *n = model_node(c->p->m, d->groups[i]->master_id);

		heir = node_has_slots(n) && node_says_master(n) ? n : NULL;
	}
	/* A cluster does not report which shard a replaced master had. */
	FOR_EACH_NODE(n, c->p->m, d->id)
		if (n->info_at_ms == 0 && node_is_former_master(n) && !answer_allows_resync(n) &&
		    (!node_former_group(c->p->m, n) || node_former_group(c->p->m, n) == c->g))
			fetch(*c, n);
	chain_join(c, mark);
	plan_partial_view(c, NULL);
	chain_then(c, heir ? STEP_ASSIGN_SLOTS : STEP_REBUILD, master, heir)->server.lost_id =
	    master->id;
}

/* Where no majority would demote a returning master, only the operator can keep it away. */
static void fence(struct chain *c, const struct node *master, const struct node *best)
{
	chain_add(c, HOLD_RECONNECT, master, best);
	if (c->p->d->kind != KIND_REPLICATION && (!view_is_partial(c->p->m, c->p->d, c->g) ||
						  root_causes_of(c->p->m, c->p->d)->is_healing))
		return;
	planner_claim(c->p, master);
	if (needs_backup(c, master, best))
		add_backup(c, master, best);
	chain_then(c, STEP_FENCE, master, NULL)->server.fallback_id = best->id;
}

/* Until a manual failover is due, the master may just be restarting after a clean shutdown. */
static void hold_start(const struct chain *c, const struct node *master)
{
	bool is_patient =
	    c->p->d->kind == KIND_REPLICATION
		? master->info_at_ms != 0 && c->p->now_ms < group_failover_due_ms(c->p->m, c->g)
		: c->waits && c->waits->draft->server.form == STEP_AWAIT_FAILOVER;
	bool may_restart =
	    is_patient && copy_of(c->p->m, master).may_have_saved && c->g->loss.since_ms == 0;

	chain_add(c, may_restart ? HOLD_CRASHED : HOLD_START, master, c->future);
}

/* Keeps the old master away until the future master is promoted. */
static void replace_master(struct chain *c, const struct node *master)
{
	const struct model *m = c->p->m;
	const struct node *best = c->future;
	enum standing standing = standing_of(m, master);
	bool is_outdated = !restarts_with_all_of(m, master, best), must_stay_down = false;

	if (standing <= STANDING_LOADING || standing == STANDING_GONE ||
	    (c->waits && c->waits->draft->server.form == STEP_START_TO_COMPARE)) {
		plan_promotion(c);
		return;
	}
	c->isolated = master;
	if (node_says_master(best) && c->g->view_count > 0)
		chain_add(c, HOLD_UNDO, master, best);
	else if (may_resume(m, master) && copy_of(m, master).held.kind != DATA_UNKNOWN &&
		 is_at_risk(c, best, master))
		fence(c, master, best);
	else if (is_outdated && may_have_restarted(m, master))
		chain_add(c, HOLD_REBOOT, master, best);
	else if (is_outdated && standing != STANDING_HUNG)
		must_stay_down = true;
	else
		c->isolated = NULL;
	plan_promotion(c);
	if (must_stay_down)
		hold_start(c, master);
}

/* Returns the hidden replica that a Sentinel would promote, if it was linked until the outage. */
static const struct node *hidden_candidate(const struct chain *c)
{
	const struct node *n;
	const struct group_writes *w = &c->g->writes;
	int64_t outage_ms = w->since_ms == 0 && w->said ? w->said_ms : w->since_ms;
	struct peer_report report = {0};
	struct forecast f;

	forecast_group(c->p->m, c->g, FORECAST_MANUAL, c->p->now_ms, &f, NULL);
	n = model_node(c->p->m, f.candidate_id);
	if (node_is_hidden(n) && !view_is_partial(c->p->m, c->p->d, c->g) &&
	    !group_failover_running(c->p->m, c->g, c->p->now_ms))
		peer_report_of(c->p->m, n, &report);
	return report.link_since_ms != 0 &&
		       report.link_since_ms > outage_ms - SENTINEL_INFO_SEEN_MS &&
		       server_state_of(c->p->m, n).phase == SERVER_CONNECTING
		   ? n
		   : NULL;
}

/* The servers choose among hidden replicas. Returns false if only more access would help. */
static bool plan_hidden(struct chain *c, const struct node *master)
{
	const struct node *n = master->is_hidden && master->said_down ? hidden_candidate(c) : NULL;
	bool is_blind = c->p->d->kind == KIND_REPLICATION && !master->is_hidden &&
			node_is_out_of_reach(c->future);
	struct failover_state s;

	group_failover_outlook(c->p->m, c->g, c->p->now_ms, &s);
	bool waits = s.outlook == FAILOVER_READY || s.outlook == FAILOVER_RUNNING ||
		     s.outlook == FAILOVER_DELAYED;
	bool promotes = !waits && n && group_lacks_votes(c->p->m, c->g);

	if (!waits && !promotes && !is_blind)
		return false;
	c->phase = PLAN_WRITES;
	planner_claim(c->p, master);
	if (promotes)
		chain_then(c, STEP_PROMOTE, n, NULL);
	else if (is_blind)
		chain_then(c, STEP_CHECK_FAILOVER, master, NULL);
	else
		chain_wait(c, await_failover(c, &s));
	chain_add(c, HOLD_CRASHED, master, NULL);
	return true;
}

static bool election_is_known_to_lose(const struct chain *c)
{
	FOR_EACH_COPY(n, c->p->m, c->g) {
		if (loss_of(c, n, c->future) == OVERWRITE_BETTER)
			return true;
		if (node_says_replica(n) && loss_of(c, c->future, n) == OVERWRITE_BETTER &&
		    may_elect_worse(c))
			return true;
	}
	return false;
}

/*
 * The lookups stall replicas too, and the reports of stalled servers are outdated. Other steps would
 * follow those symptoms, so they count only if an election is known to lose data.
 */
static bool plan_blocked_lookup(struct chain *c, const struct node *master)
{
	const struct model *m = c->p->m;
	const struct node *dead = group_blocked_lookup(m, c->g);
	struct chain election = *c;

	election.future = dead ? find_best(c, STANDING_SILENT, master) : NULL;
	if (!election.future || node_says_master(election.future) ||
	    node_presence(election.future) == PRESENCE_REFUSED ||
	    election_is_known_to_lose(&election))
		return false;
	c->future = election.future;
	c->phase = PLAN_WRITES;
	chain_then(c, STEP_RESTORE_NAME, dead, NULL);
	chain_add(c, HOLD_REBOOT, master, c->future);
	FOR_EACH_MEMBER(n, m, c->g)
		if (n != master && standing_of(m, n) == STANDING_HUNG)
			planner_claim(c->p, n);
	return true;
}

/* True if another standalone master was given with this deployment, and runs. */
static bool has_running_neighbour(const struct planner *p)
{
	FOR_EACH_MODEL_NODE(n, p->m) {
		const struct deployment *d = model_deployment(p->m, n->deployment_id);

		if (d->kind == KIND_REPLICATION && d->profile == p->d->profile &&
		    node_says_master(n))
			return true;
	}
	return false;
}

/*
 * The operator has given up a mere address. Beside a running master, it was probably meant to be
 * that one's, and the promotion of an empty replica would make a second master.
 */
static bool plan_wrong_address(struct chain *c, const struct node *master)
{
	if (answer_of(master) != ANSWER_GONE || !node_is_unproven_master(c->p->m, master) ||
	    !has_running_neighbour(c->p))
		return false;
	FOR_EACH_MEMBER(n, c->p->m, c->g) {
		const struct problem *cut_off = chain_problem(c, PROBLEM_CUT_OFF, n);

		if (cut_off)
			chain_add(c, STEP_FIX, n, NULL)->about = *cut_off;
	}
	c->future = NULL;
	return true;
}

static void plan_outage(struct chain *c, const struct node *master)
{
	const struct model *m = c->p->m;

	if (plan_wrong_address(c, master))
		return;
	if (reconcile_lists_are_empty(m, c->g) && c->g->member_count == 1) {
		chain_add(c, HOLD_START, master, NULL);
		c->future = NULL;
		return;
	}
	if (!c->future) {
		c->phase = PLAN_WRITES;
		plan_total_loss(c, master);
		return;
	}
	if ((master->is_hidden || c->future->is_hidden) && plan_hidden(c, master))
		return;
	plan_address_check(c);
	fetch_replicas(c);
	/* Until all copies are known, it is unknown which ones need a backup. */
	if (!c->waits || c->future == master)
		back_up_running(c);
	/* The servers do not wait with their election. */
	if (c->waits && node_says_replica(c->future) && may_elect_worse(c) &&
	    !sentinels_cannot_elect(c) && !answer_allows_resync(c->future) &&
	    planner_claim(c->p, c->future))
		add_backup(c, c->future, NULL);
	c->phase = PLAN_WRITES;
	if (c->future != master) {
		replace_master(c, master);
		return;
	}
	fetch_future_master(c);
	if (node_says_replica(master))
		plan_promotion(c);
	else if (standing_of(m, master) == STANDING_STOPPED ||
		 standing_of(m, master) == STANDING_OFF)
		state_cost(c, chain_then(c, STEP_START_MASTER, master, NULL), master);
}

/* --- a master that has lost its data ---------------------------------------------------------- */

static void plan_rescue(struct chain *c, const struct node *master, const struct node *holder)
{
	struct data_loss loss;
	/* Without a proved loss, a failover would be graceful, and wait for the resync. */
	bool is_proved = data_loss_is_imminent(c->p->m, c->g, c->p->now_ms, &loss);
	bool is_direct = c->g->view_count > 0 && (!is_proved || !sentinels_would_keep(c));
	struct draft *step;

	if (needs_backup(c, master, holder) && cannot_resync(c, holder, master))
		add_backup(c, master, holder);
	/* A resync can take nothing from a saved copy, but would leave a paused master behind. */
	else if (needs_backup(c, master, holder) && answer_of(holder) == ANSWER_SAVED)
		chain_then(c, STEP_BACK_UP, master, holder);
	/* The check of a manager takes longer than the resync that erases this copy. */
	if (group_manager(c->p->m, c->g) && needs_backup(c, holder, master))
		add_backup(c, holder, master);
	step = chain_then(c, is_direct ? STEP_RESCUE_DIRECTLY : STEP_RESCUE, holder, NULL);
	state_loss(c, step, master, holder);
	planner_claim(c->p, master);
}

/* --- a group whose master runs ---------------------------------------------------------------- */

/* Returns a mere address that some of the Sentinels monitor, once it was tried; or NULL. */
static const struct node *find_stray_address(const struct chain *c)
{
	FOR_EACH_ANSWERING_VIEW(v, c->p->m, c->g) {
		const struct node *n = group_named(c->p->m, c->g, v);

		if (node_is_stray_address(c->p->m, n) && node_is_unresponsive(n))
			return n;
	}
	return NULL;
}

/* The Sentinels may name another master than the one that serves clients. */
static void plan_repoint(struct chain *c, const struct node *master)
{
	struct repoint_plan repoint;
	const struct node *real, *stray = find_stray_address(c);

	repoint_plan_of(c->p->m, c->g, &repoint);
	real = model_node(c->p->m, repoint.master_id);
	if (!real || repoint.kind == MISMATCH_STRANDED ||
	    repoint.obstacle == REPOINT_FAILOVER_RUNS || repoint.obstacle == REPOINT_FOREIGN)
		return;
	if (repoint.kind == MISMATCH_OUTDATED && !stray &&
	    (repoint.obstacle != REPOINT_POSSIBLE || !chain_problem(c, PROBLEM_SPLIT_BRAIN, NULL)))
		return;
	c->future = real;
	if (repoint.kind == MISMATCH_RETURNED && !reconcile_sole_writer(c->p->m, c->g) &&
	    !answer_allows_resync(master) && planner_claim(c->p, master))
		add_backup(c, master, real);
	back_up_running(c);
	c->phase = PLAN_WRITES;
	chain_then(c, STEP_REPOINT, real, stray);
	planner_claim(c->p, model_node(c->p->m, repoint.monitored_id));
}

/* Nothing would demote a standalone master after its load, so that one must be stopped first. */
static bool can_replace_loading(struct chain c, const struct node *master,
				const struct node *replica)
{
	const struct model *m = c.p->m;
	bool is_urgent =
	    c.future != master || node_phase_progress(m, master).left_ms > REPL_RELINK_MS;

	c.future = replica;
	if (!is_urgent || !replica || !node_says_replica(replica) || replica->info.keys <= 0 ||
	    overwrite_group(m, c.g, replica).loss >= OVERWRITE_MAYBE)
		return false;
	return c.p->d->cluster ? cluster_failover_mode_for(m, c.g, replica) == FAILOVER_FORCE
			       : c.g->view_count > 0 && sentinels_would_keep(&c);
}

static void plan_loading(struct chain *c, const struct node *master)
{
	const struct node *replica = find_best(c, STANDING_RUNNING, master);
	struct draft *step;
	struct failover_state s;

	group_failover_outlook(c->p->m, c->g, c->p->now_ms, &s);
	if (s.readiness.running || can_replace_loading(*c, master, replica)) {
		planner_claim(c->p, master);
		c->phase = PLAN_WRITES;
		if (s.readiness.running)
			chain_wait(c, await_failover(c, &s));
		else
			chain_then(c, STEP_REPLACE_LOADING, replica, NULL);
		return;
	}
	if (c->future != master) {
		planner_claim(c->p, master);
		chain_then(c, STEP_STOP_LOADING, master, c->future);
		chain_then(c, STEP_PROMOTE, c->future, NULL)->phase = PLAN_WRITES;
		return;
	}
	c->phase = PLAN_WRITES;
	step = await_phase(c, STEP_AWAIT_LOAD, master, replica);
	chain_wait(c, step);
	if (replica && (master->info.aof_enabled != 1 || master->copy.preloads))
		state_loss(c, step, replica, master);
}

/* If the replicas have lost their links too, the master may have restarted without its data. */
static void plan_unresolved(struct chain c, const struct node *master)
{
	const struct node *n = find_best(&c, STANDING_RUNNING, master);
	bool is_cut_off = n && server_was_unlinked(n) && n->info.keys > 0;

	if (is_cut_off && !answer_allows_resync(n) && !restarts_with_all_of(c.p->m, master, n) &&
	    planner_claim(c.p, n))
		add_backup(&c, n, master);
	if (is_cut_off || master->info_at_ms != 0)
		chain_add(&c, STEP_RESOLVE, master, NULL);
}

static bool plan_capture(struct chain *c)
{
	static const enum problem_kind kinds[] = {PROBLEM_CAPTURED, PROBLEM_CAPTURE_SYNCS,
						  PROBLEM_CAPTURE_WAITS, PROBLEM_CAPTURED_BEFORE};

	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
		const struct problem *p = chain_problem(c, kinds[i], NULL);

		if (!p)
			continue;
		uint32_t unreached_id = p->kind == PROBLEM_CAPTURE_WAITS ? p->other_id : 0;

		return chain_then(c, STEP_DETACH, model_node(c->p->m, p->node_id),
				  model_node(c->p->m, unreached_id));
	}
	return false;
}

static bool has_running_member(const struct chain *c)
{
	FOR_EACH_MEMBER(n, c->p->m, c->g)
		if (node_answers(n))
			return true;
	return false;
}

/*
 * True if the future master is outside the group, and is a master or is promoted by its own group.
 * Under Sentinels, the step that points them at such a server moves the members too.
 */
static bool follows_outsider(const struct chain *c)
{
	const struct node *n = c->future;

	if (!n || n->group_id == c->g->id || c->g->view_count > 0)
		return false;
	return node_says_master(n) ||
	       (node_says_replica(n) && n->group_id != 0 && !has_running_member(c));
}

/* Returns the chain on which the other members continue. */
static struct chain plan_master(struct chain c, const struct node *master)
{
	enum standing standing = standing_of(c.p->m, master);

	c.future = choose_future_master(&c);
	if (follows_outsider(&c)) {
		plan_following(&c);
	} else if (lacks_master(&c)) {
		if (!plan_blocked_lookup(&c, master))
			plan_outage(&c, master);
	} else if (chain_problem(&c, PROBLEM_SCRIPT_UNKILLABLE, master) ||
		   chain_problem(&c, PROBLEM_SCRIPT_OVERTAKEN, master)) {
		plan_blocked_master(&c);
	} else if (standing == STANDING_LOADING) {
		plan_loading(&c, master);
	} else if (standing == STANDING_OPAQUE) {
		c.phase = PLAN_WRITES;
		if (node_hangs(master) && node_is_busy(c.p->m, master))
			await_phase(&c, STEP_AWAIT_EXIT, master, NULL);
		else if (node_hangs(master))
			chain_add(&c, STEP_RESUME, master, NULL);
		/* A load that only one report has shown may be over. */
		else if (c.g->writes.said && master->relayed_ms > c.g->writes.said_ms &&
			 server_state_of(c.p->m, master).phase == SERVER_LOADING &&
			 hidden_candidate(&c))
			chain_then(&c, STEP_REPLACE_LOADING, hidden_candidate(&c), NULL);
		if (master->link.cause == LINK_CAUSE_LOOKUP)
			plan_unresolved(c, master);
	} else if (c.future == master) {
		plan_partial_view(&c, NULL);
		plan_repoint(&c, master);
	} else {
		plan_rescue(&c, master, c.future);
	}
	c.provides = 0;
	c.isolated = NULL;
	return c;
}

void plan_recovery(struct planner *p, const struct group *g)
{
	struct chain c = {.p = p, .g = g};
	const struct node *master = chain_master(&c);
	bool has_data = !p->d->cluster || node_has_slots(master);

	if (!master || plan_stranger(p, master) || plan_capture(&c))
		return;
	if (has_data)
		c = plan_master(c, master);
	plan_split_brain(c);
	c.phase = chain_problem(&c, PROBLEM_REPLICAS_FEW, NULL) ? PLAN_WRITES : PLAN_REDUNDANCY;
	FOR_EACH_MEMBER(n, p->m, g)
		if ((c.future || !has_data) && n != c.future)
			plan_rejoin(c, n);
	/* A wrong address also misleads the replicas, so none is moved or added meanwhile. */
	if (c.future && !p->has_kind[PROBLEM_ANNOUNCES_WRONG])
		plan_replica_count(c);
}
