/* Decides which server of a group is to be its master, and plans how to reach that server's data. */
#include "analysis/plan/plan_private.h"

#include "analysis/failover/manual_failover.h"
#include "analysis/failover/ranking.h"
#include "analysis/reach/cause.h"
#include "analysis/reach/partial_view.h"
#include "analysis/replication/data_loss.h"
#include "analysis/replication/self_replication.h"
#include "analysis/sentinel/repoint_plan.h"
#include "model/failover/group_failover.h"
#include "model/replication/full_resync.h"
#include "model/switchover/unfinished_switchover.h"

/* A replica that has not begun its resync after this time is unable to. */
#define RESYNC_BEGINS_MS 10000
/* The same if its link was broken already before the master failed. */
#define RETRIED_MS 3000

static const struct node *master_of(const struct chain *c)
{
	return model_node(c->p->m, c->g->master_id);
}

static int prefer(const struct model *m, const struct node *a, const struct node *b)
{
	struct copy x = copy_of(m, a), y = copy_of(m, b);

	return copy_rank(m, &x, &y);
}

bool restarts_with_all_of(const struct model *m, const struct node *master, const struct node *n)
{
	struct copy ours = copy_of(m, master), theirs = copy_of(m, n);

	return copy_covers(&ours.restarted, &theirs.survives);
}

/* --- the best copy ---------------------------------------------------------------------------- */

/* The data decides, then the effort, then the ranking. a may be NULL. */
static const struct node *better(const struct chain *c, const struct node *a, const struct node *b)
{
	const struct model *m = c->p->m;
	const struct node *master = master_of(c), *other = a == master ? b : a;
	int order = a ? prefer(m, a, b) : -1;

	if (order == 0)
		order = (int)standing_of(m, b) - (int)standing_of(m, a);
	/* Under Sentinels, a second master has probably been replaced before. */
	if (order == 0)
		order =
		    (node_says_master(a) - node_says_master(b)) * (c->g->view_count > 0 ? -1 : 1);
	if (order != 0)
		return order > 0 ? a : b;
	/* A replica can be started and inspected without harm, but a master cannot. */
	if (a == master || b == master)
		return standing_of(m, master) != STANDING_STOPPED ||
			       restarts_with_all_of(m, master, other)
			   ? master
			   : other;
	return ranking_better(m, c->g, RANK_FOR_RECOVERY, a, b);
}

/* Returns the best server that takes no more effort than `most`, apart from `except`; or NULL. */
static const struct node *find_best(const struct chain *c, enum standing most,
				    const struct node *except)
{
	const struct node *n, *best = NULL;

	for (size_t cursor = 0; (n = copies_next(c->p->m, c->g, &cursor));) {
		enum standing standing = standing_of(c->p->m, n);

		if (n != except && standing <= most &&
		    (standing <= STANDING_STOPPED || answer_of(n) != ANSWER_SAVED))
			best = better(c, best, n);
	}
	return best;
}

static void state_cost(const struct chain *c, struct draft *step, const struct node *n)
{
	const struct node *fallback = find_best(c, STANDING_STOPPED, n);

	fallback = fallback ? fallback : find_best(c, STANDING_OFF, n);
	step->server.has_own_data = true;
	step->server.fallback_id = fallback ? fallback->id : 0;
}

static bool may_resume(const struct model *m, const struct node *n)
{
	return standing_of(m, n) == STANDING_HUNG || standing_of(m, n) == STANDING_SILENT;
}

/* A process that only hangs still accepts connections. */
static bool may_have_restarted(const struct model *m, const struct node *n)
{
	return standing_of(m, n) == STANDING_SILENT || (may_resume(m, n) && node_connect_fails(n));
}

/* A host that completes the majority starts an election before the voters have noticed its server. */
static bool may_lose_election(const struct chain *c, const struct node *n, const struct node *rival)
{
	struct copy kept = copy_of(c->p->m, rival), copy = copy_of(c->p->m, n);

	return kept.held.is_live &&
	       (view_is_partial(c->p->m, c->p->d, c->g) ||
		root_cause_in_network(c->p->m, c->p->d)) &&
	       overwrite_loss_of(c->p->m, &kept, &copy) >= OVERWRITE_MAYBE;
}

/* A master that was replaced resyncs as soon as it meets its successor. */
static bool may_meet_successor(const struct chain *c, const struct node *n)
{
	return n->info.role == ROLE_MASTER && c->p->d->kind != KIND_REPLICATION &&
	       may_resume(c->p->m, master_of(c)) && is_at_risk(c, n, master_of(c));
}

/* Adds the step that lets redoubt query n. Returns false if none is needed. `rival` may be NULL. */
static bool fetch(const struct chain *c, const struct node *n, const struct node *rival)
{
	static const enum plan_form forms[] = {
	    [STANDING_LOADING] = STEP_AWAIT_LOAD,    [STANDING_STOPPED] = STEP_START_BEST,
	    [STANDING_OPAQUE] = STEP_UNLOCK,         [STANDING_HUNG] = STEP_RESUME_BEST,
	    [STANDING_SILENT] = STEP_RECONNECT_BEST, [STANDING_OFF] = STEP_POWER_BEST};
	const struct model *m = c->p->m;
	enum standing standing = standing_of(m, n);
	bool is_start = standing == STANDING_STOPPED;
	struct draft *step;

	if (standing == STANDING_RUNNING || standing == STANDING_GONE ||
	    (is_start && n == master_of(c)))
		return false;
	planner_claim(c->p, n);
	if (may_resume(m, n) &&
	    ((rival && may_lose_election(c, n, rival)) || may_meet_successor(c, n))) {
		step = chain_add(c, STEP_BACK_UP_ISOLATED, n, rival);
		step->phase = PLAN_PROTECT;
	} else {
		step =
		    chain_add(c, forms[standing], n, is_start && !n->member ? master_of(c) : NULL);
		if (rival && !is_start)
			state_loss(c, step, n, rival);
	}
	state_cost(c, step, n);
	/* If its host is without power, it would boot with old data, which the replicas copy. */
	if (n == master_of(c) && may_have_restarted(m, n) && !restarts_with_all_of(m, n, n))
		chain_add(c, HOLD_REBOOT, n, NULL);
	if (standing >= STANDING_OPAQUE && standing < STANDING_OFF &&
	    !restarts_with_all_of(m, n, n))
		chain_add(c, HOLD_RESTART, n, NULL);
	return true;
}

static bool may_be_better(const struct chain *c, const struct node *n, const struct node *best)
{
	struct copy kept = copy_of(c->p->m, best), copy = copy_of(c->p->m, n);

	return standing_of(c->p->m, n) < STANDING_OFF && is_at_risk(c, n, best) &&
	       overwrite_loss_of(c->p->m, &kept, &copy) == OVERWRITE_MAYBE;
}

static bool is_wanted(const struct chain *c, const struct node *n, const struct node *best)
{
	return n != master_of(c) && standing_of(c->p->m, n) != STANDING_RUNNING &&
	       (n == best || may_be_better(c, n, best));
}

/* Returns a server that may become the master by itself although it lacks data of n; or NULL. */
static const struct node *find_rival(const struct chain *c, const struct node *n,
				     const struct node *best)
{
	const struct node *rival;

	for (size_t cursor = 0;
	     c->p->d->kind != KIND_REPLICATION && (rival = copies_next(c->p->m, c->g, &cursor));)
		if ((standing_of(c->p->m, rival) == STANDING_RUNNING ||
		     is_wanted(c, rival, best)) &&
		    is_at_risk(c, n, rival))
			return rival;
	return NULL;
}

/* The servers may fail over as soon as one replica returns, and choose by their own rules. */
static void back_up_contenders(struct chain *c, const struct node *best)
{
	const struct node *n;
	bool waits = false;

	for (size_t cursor = 0; (n = copies_next(c->p->m, c->g, &cursor));) {
		bool runs = node_says_replica(n);
		const struct node *rival =
		    runs || (is_wanted(c, n, best) && standing_of(c->p->m, n) == STANDING_STOPPED)
			? find_rival(c, n, best)
			: NULL;

		if (!rival || !planner_claim(c->p, n))
			continue;
		state_cost(c, chain_add(c, runs ? STEP_BACK_UP : STEP_COPY_FILES, n, rival), n);
		waits = true;
	}
	c->depth += waits;
}

/* Fetches the replicas that have the best copy, or may turn out to. */
static void fetch_replicas(struct chain *c, const struct node *best)
{
	const struct node *n, *running = find_best(c, STANDING_RUNNING, NULL);
	bool waits = false;

	for (size_t cursor = 0; (n = copies_next(c->p->m, c->g, &cursor));)
		waits |= is_wanted(c, n, best);
	if (waits)
		back_up_contenders(c, best);
	for (size_t cursor = 0; (n = copies_next(c->p->m, c->g, &cursor));)
		if (is_wanted(c, n, best))
			fetch(c, n, find_rival(c, n, best));
	if (running && (waits || is_at_risk(c, best, running))) {
		chain_add(c, HOLD_PROMOTE, running, running != best ? best : NULL);
		c->p->holds_sentinels = true;
	}
	c->depth += waits;
}

/* Running servers resync as soon as there is a master. */
static void back_up_running(struct chain *c, const struct node *master)
{
	const struct node *n;
	bool waits = false;

	for (size_t cursor = 0; (n = copies_next(c->p->m, c->g, &cursor));)
		if (n->group_id == c->g->id && standing_of(c->p->m, n) == STANDING_RUNNING &&
		    is_at_risk(c, n, master) && planner_claim(c->p, n)) {
			chain_add(c, STEP_BACK_UP, n, master);
			waits = true;
		}
	c->depth += waits;
}

/* --- a group without a master ----------------------------------------------------------------- */

static void plan_total_loss(struct chain *c, const struct node *master)
{
	const struct deployment *d = c->p->d;
	const struct node *heir = NULL;

	for (size_t i = 0; d->cluster && !heir && i < d->group_count; i++) {
		const struct node *n = model_node(c->p->m, d->groups[i]->master_id);

		heir = node_has_slots(n) && node_says_master(n) ? n : NULL;
	}
	plan_partial_view(c, NULL);
	chain_then(c, heir ? STEP_ASSIGN_SLOTS : STEP_REBUILD, master, heir)->server.lost_id =
	    master->id;
}

/*
 * With equal data, a restart is safer than a promotion that no majority confirms. But what a server
 * loads is a prediction, so a running copy comes first unless that risks a second master.
 */
static bool should_restart(const struct chain *c, const struct node *master,
			   const struct node *best)
{
	const struct model *m = c->p->m;

	return standing_of(m, master) == STANDING_STOPPED && !node_says_master(best) &&
	       restarts_with_all_of(m, master, best) &&
	       (view_is_partial(m, c->p->d, c->g) ||
		(c->p->d->cluster && standing_of(m, best) != STANDING_RUNNING &&
		 copy_of(m, master).loads == LOADS_AOF &&
		 cluster_failover_mode_for(m, c->g, best) == CLUSTER_TAKEOVER));
}

/* Where no majority would demote a returning master, only the operator can keep it away. */
static void fence(struct chain *c, const struct node *master, const struct node *best)
{
	chain_add(c, HOLD_RECONNECT, master, best);
	if (c->p->d->kind != KIND_REPLICATION && !view_is_partial(c->p->m, c->p->d, c->g))
		return;
	planner_claim(c->p, master);
	if (is_at_risk(c, master, best))
		state_cost(c, chain_then(c, STEP_BACK_UP_ISOLATED, master, best), master);
	chain_then(c, STEP_FENCE, master, NULL)->server.fallback_id = best->id;
}

static void hold_old_master(struct chain *c, const struct node *master, const struct node *best)
{
	const struct model *m = c->p->m;
	enum standing standing = standing_of(m, master);

	if (standing <= STANDING_LOADING || standing == STANDING_GONE)
		return;
	if (node_says_master(best) && c->g->view_count > 0)
		chain_add(c, HOLD_UNDO, master, best);
	else if (may_resume(m, master) && copy_of(m, master).held.kind != DATA_UNKNOWN &&
		 is_at_risk(c, best, master))
		fence(c, master, best);
	else if (may_have_restarted(m, master) && !restarts_with_all_of(m, master, best))
		chain_add(c, HOLD_REBOOT, master, best);
	else if (standing != STANDING_HUNG && !restarts_with_all_of(m, master, best))
		chain_add(c, HOLD_START, master, best);
}

static const struct node *choose_master(const struct chain *c, const struct node *master)
{
	const struct model *m = c->p->m;
	const struct node *best = find_best(c, STANDING_OFF, NULL);
	const struct node *running = find_best(c, STANDING_RUNNING, NULL);
	const struct node *promoted = reconcile_promoted(m, c->g);

	/* Clients may be writing to a master that an operator has promoted. */
	if (promoted && promoted->info.keys != 0)
		return promoted;
	/* Once the servers have chosen, the old master would return as a second one. */
	if (running &&
	    (reconcile_sentinels_promote(m, c->g) ||
	     (answer_of(best) != ANSWER_SAVED && copy_of(m, best).survives.kind == DATA_UNKNOWN &&
	      !is_at_risk(c, best, running))))
		return running;
	if (best && may_resume(m, master) && copy_of(m, master).held.kind == DATA_UNKNOWN &&
	    may_be_better(c, master, best))
		return master;
	return best;
}

/* Returns the future master, or NULL if no server is left. */
static const struct node *plan_outage(struct chain *c, const struct node *master)
{
	const struct model *m = c->p->m;
	const struct node *best = choose_master(c, master);

	if (reconcile_lists_are_empty(m, c->g) && c->g->member_count == 1) {
		chain_add(c, HOLD_START, master, NULL);
		return NULL;
	}
	if (!best) {
		c->phase = PLAN_WRITES;
		plan_total_loss(c, master);
		return NULL;
	}
	fetch_replicas(c, best);
	if (c->depth == 0 && should_restart(c, master, best))
		best = master;
	back_up_running(c, best);
	c->phase = PLAN_WRITES;
	if (best != master)
		hold_old_master(c, master, best);
	else
		c->depth += fetch(c, master, find_rival(c, master, master));
	if (best != master || node_says_replica(best))
		plan_promotion(c, best);
	else if (standing_of(m, best) == STANDING_STOPPED || standing_of(m, best) == STANDING_OFF)
		state_cost(c, chain_then(c, STEP_START_MASTER, best, NULL), best);
	return best;
}

/* --- a master that has lost its data ---------------------------------------------------------- */

/* After an ordinary failover the old master has a few more writes, which justify no outage. */
static bool has_lost_data_of(const struct chain *c, const struct node *master, const struct node *n)
{
	const struct model *m = c->p->m;
	struct copy theirs = copy_of(m, n);

	if (n->group_id != c->g->id || node_says_master(n) || theirs.survives.kind != DATA_KEYS ||
	    !is_at_risk(c, n, master) || prefer(m, n, master) <= 0)
		return false;
	return master->info.keys == 0 ||
	       (data_loss_justifies_rescue(m, c->g, n) &&
		(c->g->loss.cause == LOSS_RESTART || theirs.state != COPY_RUNNING));
}

static bool cannot_resync(const struct chain *c, const struct node *n, const struct node *master)
{
	bool was_broken = prefer(c->p->m, find_best(c, STANDING_OFF, master), n) > 0;
	int64_t span_ms = was_broken ? RETRIED_MS : RESYNC_BEGINS_MS;

	return c->p->now_ms - n->link.since_ms > span_ms &&
	       c->p->now_ms - master->link.since_ms > span_ms &&
	       !full_resync_is_running(c->p->m, n);
}

static void plan_rescue(struct chain *c, const struct node *master, const struct node *holder)
{
	bool has_own_writes = is_at_risk(c, master, holder);
	bool is_direct = c->g->view_count > 0 && !sentinels_would_keep(c, holder);
	struct draft *step;

	if (has_own_writes && cannot_resync(c, holder, master))
		chain_then(c, STEP_BACK_UP, master, holder);
	step = chain_then(c, is_direct ? STEP_RESCUE_DIRECTLY : STEP_RESCUE, holder, NULL);
	state_loss(c, step, master, holder);
	planner_claim(c->p, master);
}

/* The holder can only return safely while no master runs, and no replica can be promoted. */
static void plan_stop_for_rescue(struct chain *c, const struct node *master,
				 const struct node *holder)
{
	const struct model *m = c->p->m;

	if (is_at_risk(c, master, holder))
		chain_then(c, STEP_BACK_UP, master, holder);
	for (size_t i = c->g->member_count; i-- > 0;) {
		const struct node *n = model_node(m, c->g->member_ids[i]);

		if (n && standing_of(m, n) == STANDING_RUNNING && planner_claim(c->p, n) &&
		    (n == master || c->p->d->kind != KIND_REPLICATION))
			state_loss(c, chain_add(c, STEP_STOP_MASTER, n, holder), n, holder);
	}
	chain_add(c, copy_of(m, holder).state == COPY_STOPPED ? HOLD_REJOIN : HOLD_RECONNECT,
		  holder, master);
	c->depth++;
	c->depth += fetch(c, holder, NULL);
	c->phase = PLAN_WRITES;
	chain_then(c, STEP_PROMOTE, holder, NULL);
}

/* --- a group whose master runs ---------------------------------------------------------------- */

static const struct node *plan_repoint(struct chain *c, const struct node *master)
{
	struct repoint_plan repoint;
	const struct node *real;

	repoint_plan_of(c->p->m, c->g, &repoint);
	real = model_node(c->p->m, repoint.master_id);
	if (!real || repoint.kind == MISMATCH_STRANDED ||
	    repoint.obstacle == REPOINT_FAILOVER_RUNS || repoint.obstacle == REPOINT_FOREIGN ||
	    (repoint.kind == MISMATCH_OUTDATED && (repoint.obstacle != REPOINT_POSSIBLE ||
						   !chain_problem(c, PROBLEM_SPLIT_BRAIN, NULL))))
		return master;
	if (repoint.kind == MISMATCH_RETURNED && !reconcile_sole_writer(c->p->m, c->g) &&
	    answer_of(master) != ANSWER_SAVED && planner_claim(c->p, master))
		chain_then(c, STEP_BACK_UP, master, real);
	back_up_running(c, real);
	c->phase = PLAN_WRITES;
	chain_then(c, STEP_REPOINT, real, NULL);
	planner_claim(c->p, model_node(c->p->m, repoint.monitored_id));
	return real;
}

static const struct node *plan_running_master(struct chain *c, const struct node *master)
{
	const struct model *m = c->p->m;
	const struct node *holder = find_best(c, STANDING_OFF, master);
	struct data_loss loss;

	if (data_loss_is_imminent(m, c->g, c->p->now_ms, &loss) &&
	    answer_of(model_node(m, loss.holder_id)) != ANSWER_SAVED) {
		holder = model_node(m, loss.holder_id);
	} else if (!holder || !node_says_master(master) || !has_lost_data_of(c, master, holder)) {
		plan_partial_view(c, NULL);
		return plan_repoint(c, master);
	}
	if (standing_of(m, holder) == STANDING_RUNNING)
		plan_rescue(c, master, holder);
	else
		plan_stop_for_rescue(c, master, holder);
	return holder;
}

/* True if the master has become a replica, and no other server has taken its place. */
static bool has_abdicated(const struct chain *c)
{
	return !group_has_unfinished_switchover(c->p->m, c->g) &&
	       (chain_problem(c, PROBLEM_ORPHANED, NULL) ||
		group_needs_other_master(c->p->m, c->g) ||
		chain_problem(c, PROBLEM_FOLLOWS_ITS_REPLICA, NULL) ||
		(chain_problem(c, PROBLEM_NOT_MASTER, NULL) && master_of(c)->said_down &&
		 reconcile_group(c->p->m, c->g).kind == MISMATCH_NONE));
}

static bool plan_capture(struct chain *c)
{
	static const enum problem_kind kinds[] = {PROBLEM_CAPTURED, PROBLEM_CAPTURE_WAITS,
						  PROBLEM_CAPTURED_BEFORE};

	for (size_t i = 0; i < sizeof(kinds) / sizeof(kinds[0]); i++) {
		const struct problem *p = chain_problem(c, kinds[i], NULL);

		if (p)
			return chain_then(c, STEP_DETACH, model_node(c->p->m, p->node_id), NULL);
	}
	return false;
}

static const struct node *plan_master(struct chain *c, const struct node *master)
{
	enum standing standing = standing_of(c->p->m, master);

	if (standing == STANDING_LOADING) {
		c->phase = PLAN_WRITES;
		chain_then(c, STEP_AWAIT_LOAD, master, find_best(c, STANDING_RUNNING, master));
		return master;
	}
	if (standing == STANDING_OPAQUE && node_hangs(master))
		chain_add(c, STEP_RESUME, master, NULL)->phase = PLAN_WRITES;
	if (standing == STANDING_OPAQUE && master->info_at_ms != 0 &&
	    master->link.cause == LINK_CAUSE_LOOKUP)
		chain_add(c, STEP_RESOLVE, master, NULL)->phase = PLAN_WRITES;
	if (standing == STANDING_OPAQUE)
		return master;
	if (standing != STANDING_RUNNING || has_abdicated(c))
		return plan_outage(c, master);
	return plan_running_master(c, master);
}

void plan_recovery(struct planner *p, const struct group *g)
{
	struct chain c = {.p = p, .g = g};
	const struct node *master = master_of(&c);
	bool has_data = !p->d->cluster || node_has_slots(master);

	if (!master || plan_stranger(p, master) || plan_capture(&c))
		return;
	master = has_data ? plan_master(&c, master) : NULL;
	c.phase = chain_problem(&c, PROBLEM_REPLICAS_FEW, NULL) ? PLAN_WRITES : PLAN_REDUNDANCY;
	for (size_t i = 0; (master || !has_data) && i < g->member_count; i++) {
		const struct node *n = model_node(p->m, g->member_ids[i]);

		if (n && n != master)
			plan_rejoin(c, n, master);
	}
	if (master)
		plan_replica_count(c, master);
}
