/* Finds configuration and network faults that keep Sentinels from failing over. */
#include "analysis/sentinel/faults.h"

#include <string.h>

#include "model/clients/client_errors.h"
#include "analysis/failover/ranking.h"
#include "analysis/reach/access.h"
#include "analysis/health/availability.h"
#include "analysis/health/down_since.h"
#include "model/store.h"
#include "model/replication/second_master.h"
#include "model/sentinel/agreement.h"
#include "model/sentinel/reconcile.h"
#include "model/failover/group_failover.h"
#include "analysis/health/peer_report.h"
#include "model/majority.h"
#include "model/route.h"
#include "model/server_timing.h"
#include "analysis/state/server_state.h"
#include "model/sentinel/sides.h"

/* Limits the pairwise comparison of Sentinel ids; real deployments have far fewer. */
#define IDS_COMPARED_MAX 64
/*
 * Sentinels query each other once a second (sentinel_ask_period), so they agree within this time.
 */
#define AGREED_AFTER_MS 4000

/* --- a master that is reported down, but responds --------------------------------------------- */

/* Returns when s_down was set: from s-down-time if reported, else when redoubt learned of it. */
static int64_t reported_down_ms(const struct node *master, const struct sentinel_view *v)
{
	int64_t ago_ms = v->facts.s_down_time_ms;
	return ago_ms != FACT_UNKNOWN && ago_ms >= 0 ? v->at_ms - ago_ms : master->said_down_ms;
}

/*
 * Returns a time at which the Sentinel certainly got no replies: half of down-after before s_down.
 */
static int64_t claimed_silent_ms(const struct node *master, const struct sentinel_view *v)
{
	int64_t after_ms = v->facts.down_after_ms;
	return reported_down_ms(master, v) - (after_ms > 0 ? after_ms / 2 : 0);
}

static bool is_reported_down(const struct model *m, const struct sentinel_view *v)
{
	return group_view_answers(m, v) && (v->facts.flags & (SFLAG_S_DOWN | SFLAG_O_DOWN));
}

bool sentinels_master_is_reachable(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);
	if (master == NULL || !node_answers(master) || !node_says_master(master) ||
	    server_was_loading(master) || master->leads_to != 0)
		return false;
	for (size_t i = 0; i < g->view_count; i++)
		if (is_reported_down(m, &g->views[i]) &&
		    master->info_at_ms <= claimed_silent_ms(master, &g->views[i]))
			return false;
	return true;
}

bool sentinels_hide_master(const struct model *m, const struct group *g)
{
	size_t flagging = group_master_is_named(m, g) ? group_sdown_count(m, g) : 0;
	for (size_t i = 0; flagging > 0 && i < g->peer_count; i++) {
		const struct node *peer = model_node(m, g->peers[i].node_id);
		if (peer != NULL && !node_is_connected(peer) && peer_report_is_up(m, peer))
			return false;
	}
	return flagging > 0 && flagging >= group_sentinels_reachable(m, g) &&
	       sentinels_master_is_reachable(m, g);
}

bool sentinel_has_candidate(const struct sentinel_view *v)
{
	for (size_t i = 0; i < v->replica_count; i++)
		if (!(v->replicas[i].facts.flags &
		      (SFLAG_S_DOWN | SFLAG_O_DOWN | SFLAG_DISCONNECTED)) &&
		    v->replicas[i].facts.priority != 0)
			return true;
	return false;
}

bool sentinels_may_replace_master(const struct model *m, const struct group *g)
{
	FOR_EACH_ANSWERING_VIEW(v, m, g)
		if ((v->facts.flags & SFLAG_O_DOWN) && sentinel_has_candidate(v))
			return true;
	return false;
}

bool sentinels_stuck(const struct model *m, const struct group *g, int64_t now_ms)
{
	const struct node *master = model_node(m, g->master_id);
	size_t answering = 0;
	for (size_t i = 0; master != NULL && i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		if (!group_view_answers(m, v))
			continue;
		if (!(v->facts.flags & SFLAG_S_DOWN) ||
		    (v->facts.flags & (SFLAG_O_DOWN | SFLAG_FAILOVER_IN_PROGRESS)) ||
		    now_ms - reported_down_ms(master, v) < AGREED_AFTER_MS)
			return false;
		answering++;
	}
	return answering > 0;
}

/* --- the faults ------------------------------------------------------------------------------- */

const struct group *sentinels_monitor_replica_of(const struct model *m, const struct group *g)
{
	const struct node *n =
	    g != NULL && g->member_count == 1 ? model_node(m, g->master_id) : NULL;
	const struct group *other = n != NULL ? model_group(m, n->also_listed_in) : NULL;
	if (other == NULL || other == g || group_best_answering(m, g) == NULL ||
	    !node_says_replica(n))
		return NULL;
	return node_is_master_of(m, model_find_node(m, n->deployment_id, &n->info.master), other)
		   ? other
		   : NULL;
}

/* Returns the other group if the Sentinels currently list n in two groups; else NULL. */
static const struct group *second_group(const struct model *m, const struct group *g,
					const struct node *n)
{
	const struct group *listed = n != NULL ? model_group(m, n->also_listed_in) : NULL;
	if (listed == NULL || group_replica_answering(m, listed, n->id) == NULL ||
	    sentinels_monitor_replica_of(m, model_group(m, n->group_id)) != NULL)
		return NULL;
	return listed != g ? listed : model_group(m, n->group_id);
}

/*
 * Finds a replica in two groups. Each group's Sentinels keep pointing it back at their own master
 * (sentinel.c:sentinelRefreshInstanceInfo, +fix-slave-config and +convert-to-slave).
 */
static void find_shared_replica(const struct model *m, const struct group *g, struct problems *list)
{
	for (size_t i = 0; i < g->member_count + g->replica_count; i++) {
		uint32_t id = i < g->member_count ? g->member_ids[i]
						  : g->replicas[i - g->member_count].node_id;
		const struct node *n = model_node(m, id);
		const struct group *other = second_group(m, g, n);
		if (other != NULL && other != g) {
			problem_add(list, PROBLEM_SHARED_REPLICA, n, 0)->other_id = other->id;
			return;
		}
	}
}

/*
 * True if the Sentinels monitor a replica as their master, and so send clients there. They flag it
 * down for its role (sentinel.c:sentinelCheckSubjectivelyDown). list may be NULL.
 */
static bool find_replica_watched(const struct model *m, const struct group *g,
				 struct problems *list)
{
	const struct sentinel_view *best = group_best_answering(m, g);
	const struct node *named = model_node(m, g->master_id);
	if (best == NULL)
		return false;
	if (named == NULL || !endpoint_equal(&named->addr, &best->facts.addr))
		named = model_find_node(m, g->deployment_id, &best->facts.addr);
	const struct node *real = named != NULL ? group_real_master(m, best, named) : NULL;
	bool is_reported = named && access_is_replica(m, named) && !named->said_down &&
			   best->facts.role_reported == ROLE_REPLICA && best->switched_ms == 0 &&
			   !group_failover_running(m, g, model_now_ms(m));
	if (real == NULL || (real == named ? !is_reported : group_promotes(m, g, real)))
		return false;
	if (list != NULL)
		problem_add(list, PROBLEM_REPLICA_WATCHED, named, 0)->other_id =
		    real != named ? real->id : 0;
	return true;
}

bool sentinels_monitor_replica(const struct model *m, const struct group *g)
{
	return g->view_count > 0 && find_replica_watched(m, g, NULL);
}

/* Sentinel reports lag by some seconds, so a disk error that has just ended may explain them. */
static bool refused_pings_lately(const struct node *master)
{
	return master->denials.misconf_ms != 0 &&
	       master->info_at_ms - master->denials.misconf_ms <= SENTINEL_REPLIES_MS;
}

/* Detects a refused Sentinel early; it flags the master only after down-after (default: 30 s). */
static bool never_authenticated(const struct model *m, const struct sentinel_view *v)
{
	return group_view_answers(m, v) && v->facts.info_refresh_ms == 0 &&
	       group_view_is_refused(v);
}

enum { WILL_BE_REPLACED, LACKS_A_VOTE, HAS_NO_FAILOVER }; /* means[] of PROBLEM_SENTINEL_PASSWORD */

static bool find_password_refused(const struct model *m, const struct group *g,
				  struct problems *list)
{
	const struct node *master = model_node(m, g->master_id), *first = NULL;
	size_t refused = 0, down = 0, answering = 0;
	struct availability writes;
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		answering += group_view_answers(m, v);
		if (!(is_reported_down(m, v) || never_authenticated(m, v)) ||
		    model_find_node(m, g->deployment_id, &v->facts.addr) != master)
			continue;
		down++;
		if (group_view_is_refused(v) && refused++ == 0)
			first = model_node(m, v->sentinel_id);
	}
	if (refused == 0 || refused < down || !sentinels_master_is_reachable(m, g))
		return false;
	/* A full disk makes a master refuse PING like a write. */
	availability_of_writes(m, g, &writes);
	if (writes.state == AVAILABILITY_REFUSED || refused_pings_lately(master))
		return false;
	bool will_replace = sentinels_may_replace_master(m, g);
	struct problem *p = problem_add(list, PROBLEM_SENTINEL_PASSWORD, first, 0);
	p->other_id = master->id;
	p->count = refused == 1 && answering > 1 ? 1 : FACT_UNKNOWN;
	p->what = will_replace          ? WILL_BE_REPLACED
		  : refused < answering ? LACKS_A_VOTE
					: HAS_NO_FAILOVER;
	p->health = will_replace || sentinels_hide_master(m, g) ? HEALTH_CRITICAL : HEALTH_WARNING;
	p->ready = p->what == HAS_NO_FAILOVER ? READY_NO : READY_DOUBTFUL;
	return true;
}

/*
 * Stores each view's Sentinel, or NULL if it is down, on a separate side, or its id is unknown.
 * Returns the entry count.
 */
static size_t sentinels_with_ids(const struct model *m, const struct group *g,
				 const struct node *out[static IDS_COMPARED_MAX])
{
	size_t count = g->view_count < IDS_COMPARED_MAX ? g->view_count : IDS_COMPARED_MAX;
	bool has_sides = group_has_sides(m, g);
	for (size_t i = 0; i < count; i++) {
		const struct node *n = model_node(m, g->views[i].sentinel_id);
		bool is_separate = has_sides && node_is_on_separate_side(m, g, n);
		bool is_known = n != NULL && n->sentinel_id[0] != '\0' && !is_separate;
		out[i] = is_known && group_view_answers(m, &g->views[i]) ? n : NULL;
	}
	return count;
}

static bool is_same_id(const struct node *x, const struct node *y)
{
	return x != NULL && y != NULL && x != y && strcmp(x->sentinel_id, y->sentinel_id) == 0;
}

bool sentinel_has_duplicate_id(const struct model *m, const struct group *g, size_t at)
{
	const struct node *all[IDS_COMPARED_MAX];
	size_t count = sentinels_with_ids(m, g, all);
	for (size_t i = 0; i < at && at < count; i++)
		if (is_same_id(all[i], all[at]))
			return true;
	return false;
}

/* A Sentinel ignores hello messages with its own id (sentinel.c:sentinelReceiveHelloMessages). */
static bool find_same_id(const struct model *m, const struct group *g, struct problems *list)
{
	const struct node *all[IDS_COMPARED_MAX], *first = NULL;
	size_t most = 1, count = sentinels_with_ids(m, g, all);
	for (size_t i = 0; i < count; i++) {
		size_t same = 1;
		for (size_t k = i + 1; k < count; k++)
			same += is_same_id(all[i], all[k]);
		if (same > most) {
			most = same;
			first = all[i];
		}
	}
	if (first == NULL)
		return false;
	struct problem *p = problem_add(list, PROBLEM_SAME_ID, first, 0);
	p->what = !group_may_reach_quorum(m, g);
	p->count = (int64_t)most;
	return true;
}

/* --- no quorum -------------------------------------------------------------------------------- */

/*
 * Sentinels discover each other through a channel on the data nodes (sentinel.c:sentinelSendHello).
 * Since Redis 7, a new ACL user has no channel permissions.
 */
static bool find_channel_forbidden(const struct model *m, const struct group *g,
				   struct problems *list)
{
	const struct node *master = model_node(m, g->master_id);
	if (master == NULL || !node_answers(master))
		return false;
	/*
	 * The counters are cumulative and cover all users. Redis 7.0 does not count channel
	 * denials.
	 */
	bool refuses = client_errors_are_growing(master, FAULT_FORBIDDEN);
	if (culprit_of(master, FAULT_NO_HELLO) != NULL ||
	    (refuses && master->info.denied_channels > 0))
		problem_add(list, PROBLEM_CHANNEL_FORBIDDEN, master, 0);
	else if (refuses && master->info.denied_channels == FACT_UNKNOWN)
		problem_add(list, PROBLEM_CHANNEL_DOUBTED, master, 0);
	else
		return false;
	return true;
}

/*
 * A server that wants TLS closes each plain connection, so the flag "disconnected" comes and goes.
 */
static bool is_cut_off(const struct sentinel_view *v)
{
	if ((v->facts.flags & SFLAG_DISCONNECTED) && (v->facts.flags & SFLAG_S_DOWN))
		return true;
	return v->facts.info_refresh_ms == 0 && v->facts.last_ping_reply_ms > SENTINEL_REPLIES_MS;
}

/* Finds Sentinels that cannot reach the master, and therefore miss each other's hello messages. */
static bool find_cut_off(const struct model *m, const struct group *g, struct problems *list)
{
	const struct node *master = model_node(m, g->master_id);
	size_t cut_off = 0, connected = 0, misled = 0;
	FOR_EACH_ANSWERING_VIEW(v, m, g) {
		cut_off += is_cut_off(v);
		connected += !is_cut_off(v);
		misled += route_is_former(master, &v->facts.addr);
	}
	bool is_partial = misled > 0 && !route_is_former(master, &group_best_view(g)->facts.addr);
	if (cut_off == 0 || (misled == 0 && !group_master_is_named(m, g)) ||
	    !sentinels_master_is_reachable(m, g))
		return false;
	if (!is_partial && (connected > 0 || sentinels_may_replace_master(m, g)))
		return false;
	struct problem *p = problem_add(list, PROBLEM_SENTINELS_CUT_OFF, master, 0);
	p->health = sentinels_hide_master(m, g) ? HEALTH_CRITICAL : HEALTH_WARNING;
	p->other_id = misled > 0 ? master->id : 0;
	p->what = is_partial;
	p->ready = is_partial ? READY_DOUBTFUL : READY_NO;
	return true;
}

/*
 * Finds why running Sentinels cannot reach their quorum. Stopped Sentinels are reported elsewhere.
 */
static void find_no_quorum(const struct model *m, const struct group *g, struct problems *list)
{
	size_t answering = 0, bad = 0, known = group_sentinels_known(m, g);
	int64_t quorum = FACT_UNKNOWN; /* the lowest configured quorum */
	bool knows_no_peers = true;
	FOR_EACH_ANSWERING_VIEW(v, m, g) {
		answering++;
		/* After a reset, a Sentinel needs a moment to find its peers again. */
		bad += v->ckquorum_at_ms != 0 && !v->ckquorum.ok &&
		       (v->freed_ms == 0 || v->ckquorum_at_ms <= v->freed_ms ||
			v->ckquorum_at_ms > v->freed_ms + AGREED_AFTER_MS);
		knows_no_peers &= v->facts.num_other_sentinels == 0;
		/*
		 * At startup, a Sentinel's peer list arrives one round trip after its peer count.
		 */
		if (v->facts.num_other_sentinels >= (int64_t)known)
			known = (size_t)fact_add(v->facts.num_other_sentinels, 1);
		if (v->facts.quorum != FACT_UNKNOWN &&
		    (quorum == FACT_UNKNOWN || v->facts.quorum < quorum))
			quorum = v->facts.quorum;
	}
	if (answering == 0 || quorum == FACT_UNKNOWN)
		return;
	/* A Sentinel that knows peers has had access to the hello channel. */
	if (knows_no_peers && (quorum > (int64_t)known || bad == answering) &&
	    find_channel_forbidden(m, g, list))
		return;
	if (quorum > (int64_t)known) {
		struct problem *p = problem_add(list, PROBLEM_QUORUM_TOO_HIGH, NULL, 0);
		p->needed = quorum;
		p->count = (int64_t)known;
		/* With fewer than three Sentinels, advise adding some instead of a lower quorum. */
		p->of = known >= 3 ? (int64_t)majority_of(known) : FACT_UNKNOWN;
	} else if (bad == answering && answering >= 2 && answering >= (size_t)quorum &&
		   is_majority(answering, known)) {
		problem_add(list, PROBLEM_SENTINELS_APART, NULL, 0);
	}
}

/*
 * Finds Sentinels that do not monitor this master. Their peers still count them, but they cannot
 * vote (sentinel.c:sentinelCommand, IS-MASTER-DOWN-BY-ADDR).
 */
static void find_not_watching(const struct model *m, const struct group *g, struct problems *list)
{
	const struct node *first = NULL;
	size_t count = 0;
	for (size_t i = 0; i < g->peer_count; i++) {
		const struct node *n = model_node(m, g->peers[i].node_id);
		if (n == NULL || n->id != g->peers[i].node_id || !node_is_connected(n) ||
		    n->masters_at_ms <= n->link.since_ms || group_view_of(m, g, n->id) != NULL)
			continue;
		if (count++ == 0)
			first = n;
	}
	if (count == 0)
		return;
	struct problem *p = problem_add(list, PROBLEM_NOT_WATCHING, first, 0);
	p->what = count > 1;
	p->count = (int64_t)count;
}

/* --- failover-timeout ------------------------------------------------------------------------- */

/*
 * The leader sees a promotion in the replica's INFO, which it reads once a second during a
 * failover, and aborts when the timeout passes first (sentinel.c:sentinelSendPeriodicCommands,
 * sentinelFailoverWaitPromotion).
 */
#define TIMEOUT_WORKS_MS 1000
/* A switchover shortens the timeout of one Sentinel to this value or less, and then restores it. */
#define TIMEOUT_OF_SWITCHOVER_MS 2000

static void find_short_timeout(const struct model *m, const struct group *g, struct problems *list)
{
	const struct sentinel_view *shortest = NULL;
	int64_t longest_ms = 0;
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		int64_t ms = v->facts.failover_timeout_ms;
		if (!group_view_answers(m, v) || ms == FACT_UNKNOWN)
			continue;
		longest_ms = ms > longest_ms ? ms : longest_ms;
		if (shortest == NULL || ms < shortest->facts.failover_timeout_ms)
			shortest = v;
	}
	if (shortest == NULL)
		return;
	int64_t ms = shortest->facts.failover_timeout_ms;
	bool is_leftover = ms <= TIMEOUT_OF_SWITCHOVER_MS && ms < longest_ms;
	if ((ms >= TIMEOUT_WORKS_MS && !is_leftover) ||
	    agreement_is_switching(m, g, shortest->at_ms))
		return;
	struct problem *p =
	    problem_add(list, PROBLEM_TIMEOUT_SHORT, model_node(m, shortest->sentinel_id), 0);
	p->count = ms;
	p->needed = longest_ms >= TIMEOUT_WORKS_MS ? longest_ms : SENTINEL_FAILOVER_MS;
}

/* --- candidates for promotion ----------------------------------------------------------------- */

/* Margin for network delay when comparing redoubt's INFO with the Sentinel's. */
#define SURELY_NEWER_MS 2000

bool priority_was_raised(const struct node *n, const struct member_view *v)
{
	return v->facts.priority == 0 && v->facts.info_refresh_ms > 0 && node_answers(n) &&
	       n->info.priority > 0 &&
	       n->info_at_ms - v->at_ms > SURELY_NEWER_MS - v->facts.info_refresh_ms;
}

/* Prefers the Sentinels' value. An unannounced replica is not listed, but can still be promoted. */
static int64_t priority_of(const struct group *g, const struct node *n)
{
	const struct member_view *v = group_replica_view(g, n->id);
	return v != NULL && v->facts.priority != FACT_UNKNOWN && !priority_was_raised(n, v)
		   ? v->facts.priority
		   : n->info.priority;
}

/* Reports that all replicas have priority 0. The advice names the best candidate. */
static void find_no_candidate(const struct model *m, const struct group *g, struct problems *list)
{
	const struct node *first = NULL;
	size_t replicas = 0;
	FOR_EACH_MEMBER(n, m, g) {
		if (n->id == model_node_resolve(m, g->master_id))
			continue;
		if (priority_of(g, n) != 0)
			return;
		first = replicas++ == 0 ? n : first;
	}
	if (replicas == 0)
		return;
	const struct node *best = ranking_candidate(m, g, ranking_purpose_of(m, g));
	problem_add(list, PROBLEM_NO_CANDIDATE, best ? best : first, 0)->count = (int64_t)replicas;
}

static void find_unreplicated(const struct model *m, const struct group *g, struct problems *list)
{
	const struct node *master = model_node(m, g->master_id);
	const struct sentinel_view *v = group_best_answering(m, g);
	if (g->member_count != 1 || master == NULL || v == NULL || !node_says_master(master))
		return;
	if (master->info.keys > 0 && master->info.connected_slaves == 0 && v->facts.num_slaves == 0)
		problem_add(list, PROBLEM_UNREPLICATED, master, 0);
}

static void find_mismatch(const struct model *m, const struct group *g, struct problems *list)
{
	const struct node *monitored = model_node(m, g->master_id);
	const struct node *real = reconcile_sole_writer(m, g);
	if (monitored == NULL)
		return;
	if (real != NULL)
		problem_add(list,
			    node_answers(monitored) ? PROBLEM_MASTER_RETURNED
						    : PROBLEM_MASTER_UNMONITORED,
			    real, node_said_since(real, real->role_ms))
		    ->other_id = monitored->id;
	else if (monitored->said_down && reconcile_group(m, g).kind == MISMATCH_FORGOTTEN)
		problem_add(list, PROBLEM_REPLICAS_FORGOTTEN, monitored,
			    node_down_since(m, monitored));
}

void sentinels_find_faults(const struct model *m, const struct group *g, struct problems *list)
{
	const struct group *real = sentinels_monitor_replica_of(m, g);
	for (size_t i = 0; real != NULL && i < g->view_count; i++)
		if (group_view_answers(m, &g->views[i]))
			problem_add(list, PROBLEM_REPLICA_MONITORED,
				    model_node(m, g->views[i].sentinel_id), 0)
			    ->other_id = real->id;
	if (g->view_count == 0 || real != NULL)
		return;
	find_shared_replica(m, g, list);
	find_replica_watched(m, g, list);
	find_mismatch(m, g, list);
	/* A missing quorum is not reported separately if one of these faults explains it. */
	bool explained = find_password_refused(m, g, list);
	explained |= find_same_id(m, g, list);
	explained = explained || find_cut_off(m, g, list) || reconcile_lists_are_empty(m, g);
	if (!explained)
		find_no_quorum(m, g, list);
	find_short_timeout(m, g, list);
	find_not_watching(m, g, list);
	find_no_candidate(m, g, list);
	find_unreplicated(m, g, list);
}
