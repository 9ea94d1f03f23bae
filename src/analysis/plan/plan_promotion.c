/* Decides how a server becomes the master: by an automatic failover, or by which manual one. */
#include "analysis/plan/plan_private.h"

#include "analysis/replication/self_replication.h"
#include "analysis/cluster/node_listing.h"
#include "analysis/failover/manual_failover.h"
#include "analysis/failover/master_contact.h"
#include "analysis/failover/readiness.h"
#include "analysis/failover/readiness_votes.h"
#include "analysis/reach/cause.h"
#include "analysis/reach/partial_view.h"
#include "analysis/sentinel/repoint_plan.h"
#include "analysis/sentinel/tilt.h"
#include "analysis/state/transition.h"
#include "model/replication/second_master.h"
#include "model/address.h"
#include "model/majority.h"
#include "model/failover/group_failover.h"
#include "model/server_timing.h"

static struct draft *ask_if_off(const struct chain *c, enum plan_form form, const struct node *n,
				const struct node *candidate)
{
	struct draft *step = chain_add(c, form, n, NULL);

	step->server.fallback_id = candidate ? candidate->id : 0;
	if (candidate && n->id == c->g->master_id)
		state_loss(c, step, candidate, n);
	return step;
}

/* True if n fell silent with its master, so that it may have received writes that redoubt missed. */
static bool may_follow_master_apart(const struct chain *c, const struct node *n)
{
	return n != chain_master(c) && n->copy.is_linked && may_resume(c->p->m, n) &&
	       node_may_be_apart(c->p->m, chain_master(c)) && !answer_allows_resync(n);
}

/* The answer may be to repair the network, after which n resyncs, or may be elected. */
static void confirm(struct chain c, const struct node *n, const struct node *candidate)
{
	enum overwrite_loss loss = n->is_sentinel ? OVERWRITE_NONE : loss_of(&c, n, c.future);
	struct draft *step;

	if (loss == OVERWRITE_BETTER && needs_backup(&c, n, c.future))
		add_backup(&c, n, c.future);
	step = ask_if_off(&c, STEP_CONFIRM, n, candidate);
	/* Its host may boot with it, and with the Sentinel that completes the majority. */
	if (candidate && c.g->view_count > 0 && !n->is_sentinel && n != chain_master(&c) &&
	    !restarts_with_all_of(c.p->m, n, candidate))
		chain_add(&c, HOLD_STALE, n, candidate);
	if (n->is_sentinel || step->server.lost_id != 0 || !c.future)
		return;
	if (candidate && loss_of(&c, candidate, n) == OVERWRITE_BETTER)
		state_loss(&c, step, candidate, n);
	else
		state_loss(&c, step, n, c.future);
	if (step->server.lost_id == 0 && candidate && may_follow_master_apart(&c, n)) {
		step->server.lost_id = n->id;
		step->server.kept_id = candidate->id;
		step->server.lost_may_be_ahead = true;
	}
}

void plan_partial_view(struct chain *c, const struct node *candidate)
{
	struct planner *p = c->p;
	const struct chain now = {
	    .p = p, .g = c->g, .future = c->future, .phase = PLAN_WRITES, .provides = GATE_VIEW};

	if (candidate && chain_problem(c, PROBLEM_NODE_MOVED, candidate))
		c->needs |= GATE_SETTLED; /* it must know the voters first */
	if (!view_is_partial(p->m, p->d, c->g))
		return;
	c->phase = PLAN_WRITES;
	c->needs |= GATE_VIEW;
	if (await_healing(&now))
		return;
	FOR_EACH_NODE(n, p->m, p->d->id)
		if ((n->is_sentinel || n->group_id == c->g->id) && node_may_be_apart(p->m, n) &&
		    planner_claim(p, n))
			confirm(now, n, candidate);
}

static bool master_may_have_moved(const struct chain *c)
{
	return answer_of(chain_master(c)) == ANSWER_NONE &&
	       address_doubted_by(c->p->m, chain_master(c));
}

void plan_address_check(struct chain *c)
{
	if (master_may_have_moved(c))
		chain_then(c, STEP_CONFIRM, chain_master(c), NULL);
}

static bool may_choose_worse(const struct chain *c, const struct forecast *f)
{
	for (size_t i = 0; i < f->count; i++) {
		const struct node *other = model_node(c->p->m, f->replicas[i].node_id);

		if (other &&
		    (f->candidate_id != 0 ? f->candidate_id == other->id
					  : forecast_may_choose(f, &f->replicas[i])) &&
		    loss_of(c, c->future, other) >= OVERWRITE_MAYBE)
			return true;
	}
	return false;
}

bool sentinels_would_keep(const struct chain *c)
{
	struct forecast f;

	forecast_group(c->p->m, c->g, FORECAST_MANUAL, c->p->now_ms, &f, NULL);
	const struct forecast_replica *r = forecast_find(&f, c->future->id);

	return !(r && r->is_intermittent) && f.eligible > 0 && !may_choose_worse(c, &f);
}

/*
 * Once the master is flagged, a Sentinel needs a replica's INFO of the last 5 s. Without a quorum it
 * gets that only at its regular poll, sees the broken link, and then polls each second.
 */
static bool is_eligible_after_poll(const struct chain *c)
{
	struct forecast f;

	forecast_group(c->p->m, c->g, FORECAST_MANUAL, c->p->now_ms, &f, NULL);
	const struct forecast_replica *r = forecast_find(&f, c->future->id);

	if (!r || r->passed_over != PASS_OLD_INFO || r->is_intermittent)
		return false;
	return r->info_age_ms != FACT_UNKNOWN && r->info_age_ms < SENTINEL_INFO_SEEN_MS &&
	       !may_choose_worse(c, &f);
}

bool may_elect_worse(const struct chain *c)
{
	struct forecast f;

	if (c->p->d->kind == KIND_REPLICATION || node_says_master(c->future) ||
	    reconcile_sentinels_promote(c->p->m, c->g))
		return false;
	forecast_group(c->p->m, c->g, FORECAST_CRASH, c->p->now_ms, &f, NULL);
	return may_choose_worse(c, &f);
}

bool is_electable(const struct chain *c, const struct node *n)
{
	struct forecast f;

	forecast_group(c->p->m, c->g, FORECAST_CRASH, c->p->now_ms, &f, NULL);
	const struct forecast_replica *r = forecast_find(&f, n->id);

	return !r || !(r->passed_over & (PASS_PRIORITY_0 | PASS_BY_HAND));
}

/* True if the peers may not have connected to n yet. */
static bool has_just_returned(const struct chain *c, const struct node *n)
{
	int64_t returned_ms = last_return_ms(c->p->m, n);

	return returned_ms != 0 && c->p->now_ms - returned_ms < PEERS_CONNECT_MS;
}

/* True if the promotion of n is left to the servers. */
static bool fails_over_by_itself(const struct chain *c, const struct node *n,
				 const struct failover_state *s)
{
	const struct node *master = chain_master(c);

	if (may_elect_worse(c) || was_started_to_compare(master) ||
	    group_leader_waits_in_vain(c->p->m, c->g, c->p->now_ms))
		return false;
	/* The servers refuse a manual failover while their own one runs, even if it is stuck. */
	if (s->readiness.running || group_promotes(c->p->m, c->g, n))
		return !readiness_reason(&s->readiness, PROBLEM_PROMOTION_REFUSED);
	if (s->outlook == FAILOVER_EXTERNAL)
		return true;
	if (s->readiness.is_plain || s->blocker || n == master || node_says_master(n))
		return false;
	/* Time alone justifies no promotion: its peers must report the master down. */
	return !s->is_overdue || !master->said_down || has_just_returned(c, n);
}

/* Returns the standing of the Sentinel that is easiest to use. */
static enum standing best_sentinel(const struct chain *c)
{
	enum standing best = STANDING_GONE;

	FOR_EACH_NODE(n, c->p->m, c->p->d->id) {
		if (sentinel_stalls_on_lookup(c->p->m, n))
			return STANDING_RUNNING;
		if (n->is_sentinel && standing_of(c->p->m, n) < best)
			best = standing_of(c->p->m, n);
	}
	return best;
}

bool sentinels_are_gone(const struct chain *c)
{
	return c->p->d->kind == KIND_SENTINEL && best_sentinel(c) == STANDING_GONE;
}

bool sentinels_cannot_elect(const struct chain *c)
{
	size_t known = group_sentinels_known(c->p->m, c->g), voters = 0;

	FOR_EACH_NODE(n, c->p->m, c->p->d->id)
		voters += n->is_sentinel && standing_of(c->p->m, n) != STANDING_STOPPED &&
			  answer_of(n) != ANSWER_GONE;
	return known > 0 && !is_majority(voters, known);
}

static bool a_sentinel_can_act(const struct chain *c)
{
	for (size_t i = 0; i < c->g->view_count; i++)
		if (group_view_answers(c->p->m, &c->g->views[i]) &&
		    model_node(c->p->m, c->g->views[i].sentinel_id)->info.sentinel_tilt != 1)
			return true;
	return false;
}

/* A form of promotion, and the gates (enum gate) that it adds to its chain. */
struct route {
	enum plan_form form;
	unsigned needs, provides;
};

static bool must_await_a_sentinel(const struct chain *c)
{
	enum standing best = best_sentinel(c);

	return best != STANDING_RUNNING && best != STANDING_GONE && best != STANDING_OPAQUE;
}

/* The candidate is a master already. Its promotion is complete if no Sentinel is left to point at it. */
static struct route route_of_master(const struct chain *c)
{
	if (sentinels_are_gone(c))
		return (struct route){.form = STEP_PROMOTE};
	return (struct route){.form = STEP_REPOINT, .provides = GATE_VOTE};
}

static bool is_promoted_by_repointing(const struct chain *c, const struct node *n)
{
	struct repoint_plan repoint;

	repoint_plan_of(c->p->m, c->g, &repoint);
	return repoint.obstacle == REPOINT_POSSIBLE && repoint.master_id == n->id;
}

static bool must_bypass_sentinels(const struct chain *c, const struct node *n,
				  const struct readiness *r)
{
	return n->id == c->g->master_id || was_started_to_compare(chain_master(c)) ||
	       readiness_reason(r, PROBLEM_PROMOTION_REFUSED);
}

static bool may_await_end_of_tilt(const struct chain *c, const struct readiness *r)
{
	return chain_is_ready(c) && readiness_reason(r, PROBLEM_SENTINELS_TILT) &&
	       !a_sentinel_can_act(c) && !may_elect_worse(c);
}

static bool lacks_candidate(const struct readiness_reason *blocker)
{
	return blocker && (blocker->problem.kind == PROBLEM_NO_CANDIDATE ||
			   blocker->problem.kind == PROBLEM_DISK_BARS);
}

/* Prefers SENTINEL FAILOVER, unless it could run now and would not promote n. */
static struct route route_of_replica(const struct chain *c, const struct node *n,
				     const struct failover_state *s)
{
	if (lacks_candidate(s->blocker))
		return (struct route){.form = STEP_PROMOTE, .needs = GATE_CANDIDATE};
	if (!chain_is_ready(c))
		return (struct route){.form = STEP_PROMOTE};
	bool awaits_poll = sentinel_poll_due_ms(c, n) != 0;

	if (!awaits_poll && a_sentinel_can_act(c) &&
	    (sentinels_would_keep(c) || is_eligible_after_poll(c)))
		return (struct route){.form = STEP_PROMOTE};
	bool may_wait = (awaits_poll || has_just_returned(c, n)) && !may_elect_worse(c);

	return (struct route){.form = may_wait ? STEP_AWAIT_PEERS : STEP_PROMOTE_DIRECTLY,
			      .provides = GATE_VOTE};
}

static struct route sentinel_route(const struct chain *c, const struct node *n,
				   const struct failover_state *s)
{
	if (must_await_a_sentinel(c))
		return (struct route){.form = node_says_master(n) ? STEP_REPOINT : STEP_PROMOTE,
				      .needs = GATE_SENTINEL};
	if (node_says_master(n))
		return route_of_master(c);
	if (is_promoted_by_repointing(c, n))
		return (struct route){.form = STEP_PROMOTE_UNLISTED};
	if (must_bypass_sentinels(c, n, &s->readiness))
		return (struct route){.form = STEP_PROMOTE_DIRECTLY};
	if (may_await_end_of_tilt(c, &s->readiness))
		return (struct route){.form = STEP_AWAIT_SENTINELS};
	return route_of_replica(c, n, s);
}

/* Adds the route's gates to the chain, and returns its form. */
static enum plan_form take_route(struct chain *c, struct route route)
{
	c->needs |= route.needs;
	if (route.provides)
		c->provides = route.provides;
	/* The Sentinel's return cannot also wait for this chain. */
	if (route.needs & GATE_SENTINEL) {
		c->provides = 0;
		c->isolated = NULL;
	}
	return route.form;
}

static enum plan_form standalone_form(struct chain *c, const struct node *n)
{
	const struct node *master = chain_master(c);
	enum standing standing = standing_of(c->p->m, master);

	/* Nothing would demote the old master. */
	if ((standing == STANDING_HUNG || standing == STANDING_SILENT) &&
	    planner_claim(c->p, master))
		chain_wait(
		    c, ask_if_off(c, standing == STANDING_HUNG ? STEP_RESUME_MASTER : STEP_CONFIRM,
				  master, n));
	return STEP_PROMOTE;
}

static enum plan_form manual_form(struct chain *c, const struct node *n,
				  const struct failover_state *s)
{
	if (c->p->d->kind == KIND_SENTINEL)
		return take_route(c, sentinel_route(c, n, s));
	if (c->p->d->kind != KIND_CLUSTER)
		return standalone_form(c, n);
	if (node_says_master(n))
		return STEP_AWAIT_FAILOVER;
	return cluster_failover_mode_for(c->p->m, c->g, n) == FAILOVER_TAKEOVER ? STEP_TAKEOVER
										: STEP_PROMOTE;
}

/* Returns the standalone master if starting it is as good as promoting n; else NULL. */
static const struct node *restartable_master(const struct chain *c, const struct node *n)
{
	const struct node *master = chain_master(c);

	return c->p->d->kind == KIND_REPLICATION &&
		       standing_of(c->p->m, master) == STANDING_STOPPED &&
		       restarts_with_all_of(c->p->m, master, n)
		   ? master
		   : NULL;
}

/* True if the master may only be stalled, and there is time to find out before an election. */
static bool may_recover_first(const struct chain *c, const struct failover_state *s)
{
	return chain_is_ready(c) && !s->readiness.is_plain &&
	       s->due_ms - c->p->now_ms > SENTINEL_ELECTION_MS &&
	       master_is_stalled(c->p->m, chain_master(c));
}

static void add_promotion(struct chain *c, enum plan_form form)
{
	const struct node *n = c->future;
	struct overwrite overwrite = overwrite_group(c->p->m, c->g, n);
	struct draft *step = chain_then(c, form, n, restartable_master(c, n));

	step->server.kept_id = n->id;
	if (overwrite.loss >= OVERWRITE_MAYBE)
		step->server.lost_id = overwrite.lost.node->id;
	if (form == STEP_PROMOTE_DIRECTLY && n->id != c->g->master_id && !sentinels_are_gone(c))
		chain_then(c, STEP_REPOINT, n, NULL);
}

/*
 * Sentinels flag a master that has become a replica 20 s later than a dead one. Its replicas may
 * be too stale for them by then.
 */
static bool is_flagged_late(const struct chain *c)
{
	return group_needs_other_master(c->p->m, c->g) ||
	       (chain_problem(c, PROBLEM_FOLLOWS_ITS_REPLICA, NULL) && !chain_master(c)->said_down);
}

static bool has_electable_replica(const struct chain *c)
{
	FOR_EACH_MEMBER(n, c->p->m, c->g)
		if (n != chain_master(c) && server_is_replica(n) && is_electable(c, n))
			return true;
	return false;
}

/*
 * Returns when the Sentinels would undo the promotion of their own master, or 0. Its replicas count
 * even if they are stale, because the promotion reconnects them. If they lack some of its data, it
 * is promoted all the same, so that they copy that first.
 */
static int64_t promotion_undone_ms(const struct chain *c, const struct failover_state *s)
{
	if (c->future != chain_master(c) || !chain_is_ready(c) || !has_electable_replica(c) ||
	    group_lacks_votes(c->p->m, c->g) ||
	    readiness_reason(&s->readiness, PROBLEM_LAST_FAILED) || may_elect_worse(c))
		return 0;
	return group_role_failover_due_ms(c->p->m, c->g, c->p->now_ms);
}

static void add_direct_promotion(struct chain *c, const struct failover_state *s)
{
	int64_t undone_ms = promotion_undone_ms(c, s);

	if (undone_ms == 0) {
		add_promotion(c, STEP_PROMOTE_DIRECTLY);
		return;
	}
	chain_wait(
	    c, chain_await(c, STEP_AWAIT_FAILOVER, chain_master(c), NULL,
			   expectation_after(ACTOR_SENTINELS, undone_ms, SENTINEL_ELECTION_MS)));
}

void plan_promotion(struct chain *c)
{
	const struct node *n = c->future;
	const struct model *m = c->p->m;
	const struct node *unresolved = group_blocked_lookup(m, c->g);
	struct failover_state s;
	enum plan_form form;

	group_failover_outlook(m, c->g, c->p->now_ms, &s);
	plan_partial_view(c, n);
	/* A promotion does not end these stalls, and clients need the Sentinels to find the master. */
	if (unresolved && !may_elect_worse(c))
		chain_then(c, STEP_RESTORE_NAME, unresolved, NULL);
	/* Masters ignore a node that they do not know, even after a TAKEOVER. */
	if (cluster_vote_obstacle(m, n) == VOTES_STRANGERS)
		chain_then(c, STEP_MEET, n, cluster_meet_seed(m, c->p->d, n));
	if (chain_is_ready(c) && fails_over_by_itself(c, n, &s) && !is_flagged_late(c))
		form = s.is_overdue && has_just_returned(c, n) ? STEP_AWAIT_PEERS
							       : STEP_AWAIT_FAILOVER;
	else
		form = manual_form(c, n, &s);
	if (form == STEP_TAKEOVER && master_may_have_moved(c)) {
		c->future = NULL;
		return;
	}

	if (form_row(form)->kind == PLAN_PROMOTE && may_recover_first(c, &s) &&
	    planner_claim(c->p, chain_master(c)))
		chain_then(c, STEP_RESUME, chain_master(c), NULL);
	/* The later steps must name the master that the servers will choose. */
	if (form == STEP_AWAIT_FAILOVER && s.successor && node_says_replica(n))
		c->future = s.successor;
	if (form == STEP_AWAIT_FAILOVER)
		chain_wait(c, await_failover(c, &s));
	else if (form == STEP_AWAIT_SENTINELS)
		chain_wait(c, await_sentinels(c));
	else if (form == STEP_AWAIT_PEERS)
		chain_wait(c, await_peers(c, n));
	else if (form == STEP_PROMOTE_DIRECTLY)
		add_direct_promotion(c, &s);
	else if (form != STEP_PROMOTE || !node_says_master(n))
		add_promotion(c, form);
}

void plan_blocked_master(struct chain *c)
{
	const struct node *master = chain_master(c);
	const struct node *replica = find_best(c, STANDING_RUNNING, master);
	struct failover_state s;

	c->phase = PLAN_WRITES;
	group_failover_outlook(c->p->m, c->g, c->p->now_ms, &s);
	if (chain_problem(c, PROBLEM_SCRIPT_OVERTAKEN, master))
		chain_wait(c, await_failover(c, &s));
	else if (server_is_replica(replica) && loss_of(c, master, replica) != OVERWRITE_BETTER)
		chain_then(c, STEP_REPLACE_BLOCKED, replica, master);
}
