/* Checks whether a failover would get enough votes from the Sentinels or from a cluster's masters,
 * and whether an earlier attempt delays it. */
#include "analysis/failover/readiness_private.h"

#include <string.h>

#include "analysis/health/liveness.h"
#include "base/number.h"
#include "base/text.h"
#include "analysis/sentinel/tilt.h"
#include "model/failover/failovers.h"
#include "analysis/failover/manual_failover.h"
#include "analysis/health/health.h"
#include "analysis/health/peer_report.h"
#include "model/store.h"
#include "analysis/sentinel/faults.h"
#include "analysis/health/prior_failover.h"
#include "analysis/health/health_checks.h"
#include "analysis/sentinel/agreement_verdict.h"
#include "model/clients/client_errors.h"
#include "model/clients/clients.h"
#include "model/majority.h"
#include "model/sentinel/agreement.h"
#include "model/sentinel/sides.h"
#include "model/server_timing.h"

/* Older CKQUORUM replies are ignored. With N Sentinels, each is queried every 5 * N polls, so the
 * limit grows to 2 * N * leave_after_ms, which is at least 6 * N polls. */
#define CKQUORUM_FRESH_MS     60000
#define CKQUORUM_FRESH_FACTOR 2

/* True if redoubt is not connected to that Sentinel, or still waits for its first list of
 * masters. */
static bool is_unpolled(const struct node *n)
{
	return !node_is_connected(n) ||
	       (n->masters_at_ms == 0 && !node_refusal(n, ASK_SENTINEL_MASTERS));
}

/* Counts the Sentinels that redoubt has not polled, but that their peers report as up. They can
 * still vote. */
static size_t count_up_by_peer_report(const struct model *m, const struct group *g,
				      const uint32_t *gone, size_t gone_count)
{
	size_t count = 0;
	for (size_t i = 0; i < g->peer_count; i++) {
		const struct node *n = model_node(m, g->peers[i].node_id);
		count += n != NULL && is_unpolled(n) && peer_report_is_up(m, n) &&
			 !ids_contain(gone, gone_count, n->id);
	}
	return count;
}

static bool has_unknown_vote(const struct model *m, uint32_t sentinel_id)
{
	struct liveness l = liveness_of(m, model_node(m, sentinel_id));
	return l.ours == PRESENCE_REJECTS_US && l.peers == PEER_REPORT_NONE;
}

static size_t count_unknown_votes(const struct model *m, const struct group *g)
{
	size_t count = 0;
	for (size_t i = 0; i < g->view_count; i++)
		count += has_unknown_vote(m, g->views[i].sentinel_id);
	for (size_t i = 0; i < g->peer_count; i++)
		count += !group_view_of(m, g, g->peers[i].node_id) &&
			 has_unknown_vote(m, g->peers[i].node_id);
	return count;
}

/* Returns the latest time at which a now unreachable Sentinel was lost. A CKQUORUM OK from before
 * that time is out of date. */
static int64_t last_disconnect_ms(const struct model *m, const struct group *g)
{
	int64_t last_ms = 0;
	for (size_t i = 0; i < g->view_count; i++) {
		const struct node *n = model_node(m, g->views[i].sentinel_id);
		if (node_is_unresponsive(n) && n->link.lost_ms > last_ms)
			last_ms = n->link.lost_ms;
	}
	return last_ms;
}

void readiness_count_votes(const struct model *m, const struct group *g, const uint32_t *gone,
			   size_t gone_count, int64_t now_ms, struct votes *out)
{
	int64_t disconnect_ms = last_disconnect_ms(m, g);
	int64_t fresh_ms = CKQUORUM_FRESH_FACTOR * (int64_t)g->view_count * m->leave_after_ms;
	if (fresh_ms < CKQUORUM_FRESH_MS)
		fresh_ms = CKQUORUM_FRESH_MS;
	/* A Sentinel that was down before redoubt started has no view. */
	for (size_t i = 0; i < g->peer_count; i++) {
		const struct node *n = model_node(m, g->peers[i].node_id);
		if (node_is_confirmed_down(m, n) && n->link.lost_ms > disconnect_ms)
			disconnect_ms = n->link.lost_ms;
	}
	*out = (struct votes){.known = group_sentinels_known(m, g), .quorum = FACT_UNKNOWN};
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		const struct node *n = model_node(m, v->sentinel_id);
		int64_t voters = fact_add(v->facts.num_other_sentinels, 1);
		if (n == NULL || !node_is_connected(n) || v->at_ms == 0 ||
		    node_is_on_separate_side(m, g, n))
			continue;
		/* Sentinels that share an id have only one vote together. */
		bool is_duplicate = sentinel_has_duplicate_id(m, g, i);
		if (voters != FACT_UNKNOWN && (uint64_t)voters > out->known)
			out->known = (size_t)voters;
		if (v->facts.quorum > out->quorum)
			out->quorum = v->facts.quorum;
		out->tilted += n->info.sentinel_tilt == 1;
		out->usable += n->info.sentinel_tilt != 1 && !is_duplicate &&
			       !ids_contain(gone, gone_count, n->id);
		if (v->ckquorum_at_ms == 0 || now_ms - v->ckquorum_at_ms > fresh_ms)
			continue;
		/* CKQUORUM counts a dead Sentinel as usable until down-after has passed. */
		int64_t noticed_ms =
		    disconnect_ms != 0 ? fact_add(disconnect_ms, v->facts.down_after_ms) : 0;
		out->ckquorum_ok += v->ckquorum.ok && v->ckquorum_at_ms >= noticed_ms;
		out->ckquorum_bad += !v->ckquorum.ok;
		if (!v->ckquorum.ok)
			out->bad = v;
	}
	out->usable += count_up_by_peer_report(m, g, gone, gone_count);
	out->needed = sentinel_votes_needed(out->known, out->quorum);
}

/* A Sentinel in TILT mode votes, but never reports a master as down (sentinel.c:sentinelCommand). */
static bool tilt_blocks_quorum(const struct votes *v)
{
	return v->tilted > 0 && v->quorum > 0 && v->usable < (uint64_t)v->quorum;
}

bool group_lacks_votes(const struct model *m, const struct group *g)
{
	struct votes v;

	readiness_count_votes(m, g, NULL, 0, m->now_ms, &v);
	return v.usable < v.needed && (tilt_blocks_quorum(&v) ||
				       v.usable + v.tilted + count_unknown_votes(m, g) < v.needed);
}

const struct ckquorum_facts *group_ckquorum_answering(const struct model *m, const struct group *g)
{
	static const struct ckquorum_facts outdated = {
	    .usable = FACT_UNKNOWN,
	    .message = "too few Sentinels can vote, although CKQUORUM has not noticed yet"};
	const struct sentinel_view *v = group_ckquorum_view(m, g);

	if (!v)
		return NULL;
	return v->ckquorum.ok && group_lacks_votes(m, g) ? &outdated : &v->ckquorum;
}

/* Adds a problem with all vote counts filled in. The message for each kind uses only some of
 * them. */
static void add_vote_problem(struct readiness_ctx *w, const struct votes *v, enum problem_kind kind,
			     size_t count)
{
	struct problem p = {
	    .kind = kind,
	    .ready = v->usable > 0 ? READY_DOUBTFUL : READY_NO,
	    .node_id = v->bad != NULL ? v->bad->sentinel_id : 0,
	    .since_ms = v->usable + v->tilted < v->needed ? last_disconnect_ms(w->m, w->g) : 0,
	    .count = (int64_t)count,
	    .of = (int64_t)v->known,
	    .needed = (int64_t)v->needed};
	readiness_add_reason(w, p, NULL);
}

static void check_votes(struct readiness_ctx *w, const struct votes *v)
{
	/* sentinel.c:sentinelFailoverWaitStart: SENTINEL FAILOVER asks for no votes. */
	bool vetoed = v->ckquorum_bad > 0 && v->ckquorum_ok == 0;
	size_t up = v->usable + v->tilted;
	size_t unknown = up < v->needed ? count_unknown_votes(w->m, w->g) : 0;
	const struct node *unresolved = group_blocked_lookup(w->m, w->g);

	if (unresolved) {
		READINESS_REASON(w, NULL, PROBLEM_LOOKUPS_BLOCK, .node_id = unresolved->id);
		return;
	}
	up += unknown;
	if (unknown > 0 && up >= v->needed)
		READINESS_REASON(w, NULL, PROBLEM_SENTINELS_UNKNOWN, .count = (int64_t)unknown,
				 .of = (int64_t)v->known);
	if (up == 0) {
		add_vote_problem(w, v, PROBLEM_NO_SENTINEL, 0);
		return;
	}
	w->r->by_hand = v->usable > 0 && ((up < v->needed && v->ckquorum_ok == 0) || vetoed ||
					  tilt_blocks_quorum(v));
	if (up < v->needed)
		add_vote_problem(w, v, PROBLEM_SENTINELS_FEW, up);
	if (v->tilted > 0)
		add_vote_problem(w, v, PROBLEM_SENTINELS_TILT, v->tilted);
	if (v->bad != NULL)
		add_vote_problem(w, v, PROBLEM_CKQUORUM_FAILS, v->ckquorum_bad);
}

/* The requirements for a peer's vote. Each includes those before it. */
enum vote_test { VOTER_REACHED, VOTER_SAME_ADDRESS, VOTER_PERMITS };

/* A peer finds the master by its resolved address (sentinel.c:sentinelAddrOrHostnameEqual). Only
 * that peer knows how a name resolves. */
static bool may_be_same_address(const struct endpoint *a, const struct endpoint *b)
{
	if (endpoint_is_numeric(a) && endpoint_is_numeric(b))
		return endpoint_equal(a, b);
	return a->port == b->port;
}

/* Returns the run id that the Sentinel has read since the master's start, or "". */
static const char *current_run_id(const struct node *master, const struct sentinel_view *v)
{
	bool is_current =
	    master && node_started_ms(master) != 0 && v->facts.info_refresh_ms > 0 &&
	    v->at_ms - v->facts.info_refresh_ms > node_started_ms(master) + PEERS_CONNECT_MS;

	return is_current ? v->facts.run_id : "";
}

/* One name leads two Sentinels to different servers. */
static bool reach_different_servers(const struct readiness_ctx *w, const struct sentinel_view *a,
				    const struct sentinel_view *b)
{
	const struct node *master = model_node(w->m, w->g->master_id);
	const char *ours = current_run_id(master, a), *theirs = current_run_id(master, b);

	return ours[0] && theirs[0] && strcmp(ours, theirs) != 0;
}

/* A peer that answers PING can still give no vote. */
static bool grants_vote(const struct readiness_ctx *w, const struct sentinel_view *asker,
			const struct member_view *entry, enum vote_test test)
{
	const struct node *n = model_node(w->m, entry->node_id);

	if (!n || (entry->facts.flags & SFLAG_S_DOWN && n->returned_ms <= entry->at_ms))
		return false;
	if (is_unpolled(n))
		return !node_is_down(w->m, n);
	const struct sentinel_view *own = group_view_of(w->m, w->g, n->id);

	if (!own || (test >= VOTER_PERMITS && culprit_of(n, FAULT_NO_HELLO)))
		return false;
	if (model_same_node(w->m, w->d->id, &own->facts.addr, &asker->facts.addr) &&
	    (test < VOTER_SAME_ADDRESS ||
	     (may_be_same_address(&own->facts.addr, &asker->facts.addr) &&
	      !reach_different_servers(w, own, asker))))
		return true;
	return agreement_is_switching(w->m, w->g, w->now_ms);
}

/*
 * Returns the most votes that one Sentinel can collect from the peers that it knows and reaches, if
 * they elect it (sentinel.c:sentinelGetLeader); else 0. A peer that is not listed yet counts.
 */
static size_t count_leader_votes(const struct readiness_ctx *w, enum vote_test test)
{
	size_t most = 0;

	FOR_EACH_ANSWERING_VIEW(v, w->m, w->g) {
		size_t known =
		    (size_t)max_i64(v->facts.num_other_sentinels, (int64_t)v->peer_count) + 1;
		size_t votes = known;

		for (size_t i = 0; i < v->peer_count; i++)
			votes -= !grants_vote(w, v, &v->peers[i], test);
		if (votes >= sentinel_votes_needed(known, v->facts.quorum) && votes > most)
			most = votes;
	}
	return most;
}

static const char *why_no_leader(const struct readiness_ctx *w)
{
	if (count_leader_votes(w, VOTER_SAME_ADDRESS) > 0)
		return "the Sentinels refuse each other's commands, so they may get no votes: see "
		       "their ACL LOG";
	if (count_leader_votes(w, VOTER_REACHED) > 0)
		return "the Sentinels monitor this master at different addresses, so they get too "
		       "few votes";
	return "no Sentinel reaches enough others that monitor this master";
}

static void check_agreement(struct readiness_ctx *w, const struct votes *votes)
{
	struct problems rivals = {0};
	struct agreement a;

	find_duplicate_monitoring(w->m, w->g, w->now_ms, &rivals);
	readiness_take_problems(w, &rivals, true);
	agreement_of(w->m, w->g, w->now_ms, &a);
	if (a.known && !a.agree && !a.passing)
		READINESS_REASON(w, NULL, PROBLEM_DISAGREEMENT, .node_id = a.sentinel_id);
	if (!sentinels_stuck(w->m, w->g, w->now_ms))
		return;
	if (w->r->verdict < READY_DOUBTFUL)
		READINESS_REASON(w, NULL, PROBLEM_SENTINELS_STUCK);
	w->r->by_hand |= votes->usable > 0;
}

/* The voters take this master for alive, so only an operator can replace it. */
static void object_undetected(struct readiness_ctx *w, enum problem_kind kind)
{
	w->r->by_hand |= w->r->verdict != READY_NO;
	READINESS_REASON(w, NULL, kind);
}

void prove_sentinel_voters(struct readiness_ctx *w)
{
	size_t reached = count_leader_votes(w, VOTER_PERMITS);
	struct votes v;

	readiness_count_votes(w->m, w->g, NULL, 0, w->now_ms, &v);
	check_votes(w, &v);
	check_agreement(w, &v);
	/* LOADING is a valid reply to PING (sentinel.c:sentinelPingReplyCallback). */
	if (server_is_loading(model_node(w->m, w->g->master_id)))
		object_undetected(w, PROBLEM_MASTER_LOADS);
	text_format(w->voters, sizeof(w->voters), "%zu of %zu Sentinels up, %zu needed", v.usable,
		    v.known, v.needed);
	if (reached > 0)
		readiness_prove(w, "%zu of %zu Sentinels reach each other; %zu %s needed",
				reached < v.usable ? reached : v.usable, v.known, v.needed,
				v.needed == 1 ? "is" : "are");
	else if (w->worst[CONDITION_VOTERS] == READY_YES && group_best_answering(w->m, w->g))
		readiness_object(w, READY_DOUBTFUL, NULL, "%s", why_no_leader(w));
}

/* After a successful failover, Sentinels can start the next one without a delay
 * (sentinel.c:sentinelResetMaster). */
static bool last_failover_succeeded(const struct model *m, const struct group *g)
{
	const struct failover *f = &g->failover;
	uint32_t selected = model_node_resolve(m, f->selected_id);
	return f->phase == PHASE_ENDED && selected != 0 &&
	       selected == model_node_resolve(m, g->master_id);
}

static int64_t voted_ms(const struct model *m, const struct failover_record *f,
			const struct node *sentinel)
{
	for (size_t i = 0; i < f->observer_count; i++)
		if (model_node_resolve(m, f->observers[i].node_id) == sentinel->id)
			return f->observers[i].voted_ms;
	/* If redoubt is not receiving this Sentinel's events, assume that it voted in an automatic
	 * failover. */
	return sentinel->event_link.lost_ms != 0 && f->cause == CAUSE_CRASH ? f->step_ms[STEP_TRY]
									    : 0;
}

/* Estimates the last attempt before redoubt started: they repeat after twice failover-timeout. */
static int64_t unobserved_attempt_ms(const struct model *m, const struct group *g)
{
	int64_t first_ms =
	    g->failover.started_ms == 0 || g->failover.phase_found ? prior_attempt_ms(m, g) : 0;
	int64_t timeout_ms = first_ms != 0 ? group_best_view(g)->facts.failover_timeout_ms : 0;
	int64_t started_ms = model_deployment(m, g->deployment_id)->complete_ms;

	return timeout_ms > 0 ? started_ms - (started_ms - first_ms) % (2 * timeout_ms) : 0;
}

static int64_t last_attempt_ms(const struct model *m, const struct group *g)
{
	int64_t unobserved_ms = unobserved_attempt_ms(m, g);

	return unobserved_ms != 0 ? unobserved_ms : g->failover.started_ms;
}

/* Returns when the Sentinel last started a failover or voted for one, which delays its next
 * attempt; 0 if there is no delay. See sentinelStartFailover, sentinelVoteLeader and
 * sentinelResetMaster in sentinel.c. */
static int64_t retry_delay_start_ms(const struct model *m, const struct group *g,
				    const struct sentinel_view *v)
{
	const struct node *sentinel = model_node(m, v->sentinel_id);
	int64_t since_ms = unobserved_attempt_ms(m, g);
	for (size_t i = model_failover_count(m); i-- > 0;) {
		const struct failover_record *f = model_failover_at(m, i);
		if (f->group_id != g->id || !failover_is_tracked(f))
			continue;
		int64_t at_ms = model_node_resolve(m, f->leader_id) != sentinel->id
				    ? voted_ms(m, f, sentinel)
				: f->step_ms[STEP_TRY] != 0 ? f->step_ms[STEP_TRY]
							    : failover_begin_ms(f);
		if (at_ms > since_ms)
			since_ms = at_ms;
	}
	return since_ms > v->freed_ms ? since_ms : 0;
}

/* Reports Sentinels that must wait twice their failover-timeout before another attempt
 * (sentinel.c:sentinelStartFailoverIfNeeded). After a manual failover, only the Sentinel that
 * received the command waits, and it still votes for the others. */
static void check_retry_delays(struct readiness_ctx *w)
{
	struct problem p = {.kind = PROBLEM_LAST_FAILED_HERE,
			    .since_ms = last_attempt_ms(w->m, w->g),
			    .needed = INT64_MAX};
	size_t ready_count = 0;
	FOR_EACH_ANSWERING_VIEW(v, w->m, w->g) {
		if (v->facts.failover_timeout_ms == FACT_UNKNOWN)
			continue;
		int64_t since_ms = retry_delay_start_ms(w->m, w->g, v);
		int64_t wait_ms =
		    since_ms == 0 ? 0 : since_ms + 2 * v->facts.failover_timeout_ms - w->now_ms;
		ready_count += wait_ms <= 0;
		if (wait_ms > 0 && p.count++ == 0)
			p.node_id = v->sentinel_id;
		if (wait_ms > 0 && wait_ms < p.needed)
			p.needed = wait_ms;
	}
	if (ready_count == 0)
		p.kind = PROBLEM_LAST_FAILED;
	if (p.count > 0)
		readiness_add_reason(w, p, NULL);
}

/* The retry delay applies only to automatic failovers, not to SENTINEL FAILOVER. */
void readiness_check_last_failover(struct readiness_ctx *w)
{
	const struct sentinel_view *best = group_best_view(w->g);
	const struct failover *f = &w->g->failover;
	int64_t started_ms = last_attempt_ms(w->m, w->g);
	if (group_failover_running(w->m, w->g, w->now_ms)) {
		w->r->running = true;
		READINESS_REASON(w, NULL, PROBLEM_FAILOVER_RUNS);
		return;
	}
	/* The delay between hopeless elections changes nothing. */
	if (group_cannot_elect(w->m, w->g))
		return;
	if (best == NULL || best->facts.failover_timeout_ms == FACT_UNKNOWN || started_ms == 0 ||
	    started_ms + 2 * best->facts.failover_timeout_ms <= w->now_ms)
		return;
	if (last_failover_succeeded(w->m, w->g))
		READINESS_REASON(w, NULL, PROBLEM_LAST_ENDED, .since_ms = f->ended_ms);
	else if (best->replica_count == 0 || sentinel_has_candidate(best))
		/* Without a candidate the delay is irrelevant: the next attempt would fail, too. */
		check_retry_delays(w);
}

/*
 * The replica's data ages until enough masters have noticed the failure, and it stands for election
 * only while that data is recent (cluster_legacy.c:clusterHandleSlaveFailover).
 */
static void check_node_timeouts(struct readiness_ctx *w, const struct node *replica, size_t needed)
{
	const struct forecast_replica *r = &w->f.replicas[0];
	size_t in_time = 0;

	if (replica->config[CONFIG_NODE_TIMEOUT] == FACT_UNKNOWN || r->link_down_allowed_ms <= 0)
		return;
	for (size_t i = 0; i < w->d->group_count && in_time < needed; i++) {
		const struct node *voter = model_node(w->m, w->d->groups[i]->master_id);

		in_time += w->d->groups[i] != w->g && node_has_slots(voter) &&
			   voter->config[CONFIG_NODE_TIMEOUT] <= r->link_down_allowed_ms;
	}
	if (in_time < needed)
		readiness_object(w, READY_DOUBTFUL, replica,
				 "may be too stale when the voters notice a failure: their "
				 "cluster-node-timeout is much longer than its own");
}

/* A failover needs votes from a majority of the masters with slots. The failed master counts toward
 * the total but cannot vote (cluster_legacy.c:clusterHandleSlaveFailover). TAKEOVER needs no
 * votes. */
void prove_cluster_voters(struct readiness_ctx *w)
{
	const struct node *master = model_node(w->m, w->g->master_id);
	const struct node *replica =
	    w->f.count > 0 ? model_node(w->m, w->f.replicas[0].node_id) : NULL;
	bool is_voter = cluster_voter_of(w->m, w->g) != NULL;
	bool is_up = is_voter && node_counts_for_failover(w->m, master);
	struct cluster_votes v = cluster_votes_shared(w->m, w->d);

	if (!is_up && replica)
		cluster_votes_of(w->m, w->d, replica, &v);
	size_t others = v.voting > 0 ? v.voting - 1 : 0, up = v.up - is_up;

	text_format(w->voters, sizeof(w->voters), "%zu of %zu other masters up", up, others);
	if (!is_voter) {
		READINESS_REASON(w, NULL, PROBLEM_NO_SLOTS);
	} else if (up < v.needed) {
		w->r->by_hand = v.up >= v.needed;
		READINESS_REASON(w, NULL, w->r->by_hand ? PROBLEM_VOTE_NEEDED : PROBLEM_VOTES_FEW,
				 .count = v.up - w->r->by_hand, .of = v.voting, .needed = v.needed,
				 .what = !is_up && w->f.count > 0);
	} else if (is_up && (up = cluster_count_witnesses(w->m, w->d, master)) < v.needed) {
		readiness_object(w, READY_DOUBTFUL, NULL,
				 "only %zu of %zu other masters know this master and reach each "
				 "other, %zu needed",
				 up, others, v.needed);
	} else if (is_up && replica) {
		check_node_timeouts(w, replica, v.needed);
	}
	/* A master in a script still answers on the bus (networking.c:processEventsWhileBlocked). */
	if (node_is_connected(master) && !master->said_down && node_script(master))
		object_undetected(w, PROBLEM_MASTER_SCRIPTED);
	readiness_prove(w, "%zu of %zu other masters reach each other; %zu are needed", up, others,
			v.needed);
}
