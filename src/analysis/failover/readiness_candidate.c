/* Proves that a failover has a candidate, that it has its master's current data, and that it would
 * accept the clients' writes. */
#include <string.h>

#include "analysis/failover/manual_failover.h"
#include "analysis/failover/promotion_plan.h"
#include "analysis/failover/ranking.h"
#include "analysis/failover/readiness_private.h"
#include "analysis/failover/successor.h"
#include "analysis/health/availability.h"
#include "analysis/health/health_checks.h"
#include "analysis/health/liveness.h"
#include "analysis/health/peer_report.h"
#include "analysis/reach/misdirected.h"
#include "analysis/replication/lag.h"
#include "analysis/replication/redundancy.h"
#include "analysis/sentinel/faults.h"
#include "analysis/sentinel/promotion_acl.h"
#include "analysis/state/transition.h"
#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "model/change.h"
#include "model/cluster/cluster_state.h"
#include "model/failover/manager.h"
#include "model/logins.h"
#include "model/node_settings.h"
#include "model/replication/full_resync.h"
#include "model/replication/stale_replica.h"
#include "model/sentinel/agreement.h"
#include "model/sentinel/reconcile.h"
#include "model/server_timing.h"

/* --- the candidate ---------------------------------------------------------------------------- */

/* The forecast applies the servers' rules of selection; this adds whether the promotion itself
 * would succeed, and words why there is no candidate. */

static bool readiness_master_is_gone(const struct readiness_ctx *w)
{
	const struct node *master = model_node(w->m, w->g->master_id);

	return !master || !node_counts_for_failover(w->m, master);
}

/* Iterates over the replicas that may be promoted. *cursor starts at 0. Returns NULL at the end. */
static const struct node *readiness_next_candidate(const struct readiness_ctx *w, size_t *cursor)
{
	const struct forecast *f = &w->f;

	if (f->candidate_id != 0)
		return (*cursor)++ == 0 ? model_node(w->m, f->candidate_id) : NULL;
	while (f->known && !w->r->is_plain && *cursor < f->count) {
		const struct forecast_replica *r = &f->replicas[(*cursor)++];
		const struct node *n = model_node(w->m, r->node_id);

		if (n && forecast_may_choose(f, r))
			return n;
	}
	return NULL;
}

/* Writes the candidate's address, or "each candidate" if there are several. Returns out. */
static const char *readiness_candidate_name(const struct readiness_ctx *w,
					    char out[static ENDPOINT_TEXT_BYTES])
{
	const struct node *n = model_node(w->m, w->f.candidate_id);

	return n ? endpoint_format(&n->addr, out) : "each candidate";
}

/* --- why there is no candidate ---------------------------------------------------------------- */

#define MINUTE_MS     60000
#define ALLOWED_TIMES 10

/* Its link broke while the master was there: it lacks what was written since, and is no choice. */
static bool was_behind(const struct readiness_ctx *w, const struct forecast_replica *r)
{
	const struct node *master = model_node(w->m, w->g->master_id);
	return master != NULL && master->info_at_ms != 0 &&
	       r->link_down_ms > w->now_ms - master->info_at_ms + SENTINEL_INFO_SEEN_MS;
}

/* Sentinels that were started long after the master died: by then all replicas have been without it for longer than
 * ten times down-after, and sentinel.c:sentinelSelectSlave passes them over. That never ends by itself. */
static bool judge_late(struct readiness_ctx *w)
{
	int64_t least_ms = FACT_UNKNOWN;
	for (size_t i = 0;
	     w->d->kind == KIND_SENTINEL && readiness_master_is_gone(w) && i < w->f.count; i++) {
		const struct forecast_replica *r = &w->f.replicas[i];
		if (r->passed_over == PASS_LINK_DOWN && !was_behind(w, r) &&
		    (least_ms == FACT_UNKNOWN || r->link_down_ms < least_ms))
			least_ms = r->link_down_ms;
	}
	if (least_ms == FACT_UNKNOWN)
		return false;
	READINESS_REASON(w, NULL, PROBLEM_REPLICAS_LATE,
			 .count = (least_ms / ALLOWED_TIMES / MINUTE_MS + 1) * MINUTE_MS);
	return true;
}

static int64_t last_replica_lost_ms(const struct readiness_ctx *w)
{
	int64_t last_ms = 0;
	for (size_t i = 0; i < w->f.count; i++) {
		const struct node *n = model_node(w->m, w->f.replicas[i].node_id);
		int64_t lost_ms = n != NULL ? node_down_since(w->m, n) : 0;
		last_ms = lost_ms > last_ms ? lost_ms : last_ms;
	}
	return last_ms;
}

static bool all_refuse_password(const struct readiness_ctx *w)
{
	for (size_t i = 0; i < w->f.count; i++) {
		const struct node *n = model_node(w->m, w->f.replicas[i].node_id);
		if (n == NULL || !node_rejects_our_password(n))
			return false;
	}
	return true;
}

/* Returns a replica that runs, but rejects redoubt's connection; or NULL. */
static const struct node *rejecting_replica(const struct readiness_ctx *w)
{
	for (size_t i = 0; i < w->f.count; i++) {
		const struct node *n = model_node(w->m, w->f.replicas[i].node_id);
		if (node_rejects_us(n))
			return n;
	}
	return NULL;
}

/* None of a cluster's replicas would be elected: finds whom an operator can promote all the same. */
static void judge_unelected(struct readiness_ctx *w)
{
	for (size_t i = 0; i < w->f.count; i++) {
		const struct forecast_replica *one = &w->f.replicas[i];
		const struct node *n = model_node(w->m, one->node_id);
		char why[FORECAST_REASONS_BYTES];
		if (n == NULL || (one->passed_over & ~PASS_BY_HAND) != 0)
			continue;
		/* It needs a correct address, not a promotion without votes. */
		if (one->passed_over & PASS_NO_BUS && node_is_listed_at_wrong_address(w->m, n))
			continue;
		enum failover_mode_id mode = cluster_failover_mode_for(w->m, w->g, n);
		if (mode == FAILOVER_GRACEFUL &&
		    (readiness_master_is_gone(w) || forecast_needs_force(one)))
			mode = FAILOVER_FORCE;
		w->r->by_hand = true;
		forecast_reasons(one, why);
		if (manual_failover_replica_is_empty(w->m, w->g, n))
			text_append(why, sizeof(why), "; it is empty");
		READINESS_REASON(w, why, PROBLEM_NEEDS_FORCE, .node_id = n->id, .what = mode);
	}
}

static bool a_replica_runs(const struct readiness_ctx *w)
{
	for (size_t i = 0; i < w->f.count; i++)
		if (node_is_running(w->m, model_node(w->m, w->f.replicas[i].node_id)))
			return true;
	return false;
}

/* No replica can be promoted: one reason for all of them, else that of each. */
static void judge_candidates(struct readiness_ctx *w)
{
	if (readiness_reason(w->r, PROBLEM_NO_CANDIDATE) || judge_late(w))
		return;
	const struct node *rejecting = rejecting_replica(w);
	if (all_refuse_password(w))
		READINESS_REASON(w, NULL, PROBLEM_REPLICAS_LOCKED);
	else if (rejecting != NULL && rejecting->link.error == ERROR_DENIED)
		READINESS_REASON(w, NULL, PROBLEM_REPLICA_PROTECTED, .node_id = rejecting->id);
	else if (!a_replica_runs(w))
		READINESS_REASON(w, NULL, PROBLEM_REPLICAS_DOWN,
				 .since_ms = last_replica_lost_ms(w));
	for (size_t i = 0; i < w->f.count && i < 4; i++) {
		char why[FORECAST_REASONS_BYTES];
		uint32_t id = w->f.replicas[i].node_id;
		bool by_disk = node_is_down_by_disk_error(model_node(w->m, id));
		READINESS_REASON(w, forecast_reasons(&w->f.replicas[i], why),
				 by_disk ? PROBLEM_DISK_BARS : PROBLEM_NOT_PROMOTABLE,
				 .node_id = id);
	}
}

/* Adds a reason if the Sentinels' lists are incomplete, and returns true then. */
static bool judge_unlisted(struct readiness_ctx *w)
{
	const struct node *n = reconcile_unlisted_replica(w->m, w->g);
	if (n != NULL)
		READINESS_REASON(w, NULL, PROBLEM_REPLICA_UNLISTED, .node_id = n->id);
	else if (reconcile_lists_are_empty(w->m, w->g))
		READINESS_REASON(w, NULL, PROBLEM_LISTS_EMPTY);
	else
		return false;
	return true;
}

/* --- the selection ---------------------------------------------------------------------------- */

/* Returns true if the servers' rules leave a replica. */
static bool select_candidate(struct readiness_ctx *w, enum forecast_case which)
{
	struct forecast *f = &w->f;
	bool differ;

	forecast_group(w->m, w->g, which, w->now_ms, f, &differ);
	if (!f->known || differ)
		readiness_object(w, f->known ? READY_DOUBTFUL : READY_UNKNOWN, NULL, "%s", f->text);
	if (!f->known || f->eligible > 0)
		return f->known;
	if (!judge_unlisted(w) && f->count == 0)
		READINESS_REASON(w, NULL, PROBLEM_NO_REPLICA);
	if (f->count > 0 && w->d->kind == KIND_CLUSTER)
		judge_unelected(w);
	if (f->count > 0 && !w->r->by_hand)
		judge_candidates(w);
	return false;
}

static void check_addresses(struct readiness_ctx *w)
{
	struct problems list = {0};

	find_address_problems(w->m, w->g, &list);
	readiness_take_problems(w, &list, false);
}

/* Adds the candidate's own problems. Each counts against the condition that its row names. */
static void check_own_problems(struct readiness_ctx *w)
{
	struct problems list = {0};
	const struct node *n;

	for (size_t at = 0; (n = readiness_next_candidate(w, &at));)
		problems_of_node(w->m, n, w->now_ms, &list);
	readiness_take_problems(w, &list, false);
}

/* A Sentinel does not report the new names that it knows, so a missing command is only a doubt. */
static void check_commands(struct readiness_ctx *w)
{
	const struct node *n;

	for (size_t at = 0; (n = readiness_next_candidate(w, &at));) {
		const char *command = promotion_missing_command(w->m, n);

		if (command && w->r->is_plain)
			readiness_object(w, READY_DOUBTFUL, n,
					 "has no command %s, which a promotion needs", command);
		else if (command)
			READINESS_REASON(w, command, PROBLEM_CONFIG_RENAMED, .node_id = n->id);
	}
}

/* --- Sentinel --------------------------------------------------------------------------------- */

/*
 * The promotion is one transaction with CONFIG REWRITE (sentinel.c:sentinelSendSlaveOf). Sentinels
 * use one login for the whole group, so it cannot fit both servers.
 */
static bool lacks_config_unlike_master(const struct node *n, const struct node *master)
{
	if (!master || !node_settings_of(master)->values || master->config_refused != ERROR_NONE)
		return false;
	/* With its rules known, the master has accepted redoubt as an administrator. */
	return n->config_refused == ERROR_NOPERM && node_settings_of(master)->acl_rules;
}

static void check_promotion(struct readiness_ctx *w)
{
	const struct node *n = model_node(w->m, w->f.candidate_id);
	struct problems list = {0};

	if (!n)
		return;
	/* LOADING is a valid reply to PING, so it is chosen although it refuses REPLICAOF. */
	if (server_is_loading(n))
		READINESS_REASON(w, NULL, PROBLEM_NEXT_LOADS, .node_id = n->id);
	if (server_hands_over(n) && !w->r->running)
		readiness_object(w, READY_DOUBTFUL, n,
				 "refuses a promotion until its FAILOVER ends");
	if (lacks_config_unlike_master(n, model_node(w->m, w->g->master_id)))
		readiness_object(w, READY_DOUBTFUL, n,
				 "refuses CONFIG, unlike its master, and the Sentinels need it for "
				 "a promotion");
	find_promotion_obstacle(w->m, w->g, n, w->now_ms, &list);
	readiness_take_problems(w, &list, true);
}

void prove_sentinel_candidate(struct readiness_ctx *w)
{
	char name[ENDPOINT_TEXT_BYTES];
	struct problems faults = {0};

	/* Most of these count against the voters, but some explain why no replica is listed. */
	w->condition = CONDITION_VOTERS;
	sentinels_find_faults(w->m, w->g, &faults);
	readiness_take_problems(w, &faults, true);
	w->condition = CONDITION_CANDIDATE;
	check_addresses(w);
	if (!select_candidate(w, FORECAST_CRASH))
		return;
	check_promotion(w);
	check_commands(w);
	check_own_problems(w);
	readiness_prove(w, "every running Sentinel knows and reaches %s",
			readiness_candidate_name(w, name));
}

/* --- cluster ---------------------------------------------------------------------------------- */

void prove_cluster_candidate(struct readiness_ctx *w)
{
	char name[ENDPOINT_TEXT_BYTES];

	check_addresses(w);
	if (!select_candidate(w, FORECAST_CRASH))
		return;
	check_own_problems(w);
	readiness_prove(w, "enough masters know and reach %s", readiness_candidate_name(w, name));
}

/* --- standalone replication ------------------------------------------------------------------- */

/*
 * A switchover needs a linked replica and Redis 6.2, but a promotion after a crash needs neither.
 * Returns true if a running replica can be promoted then. The condition of the data judges it.
 */
static bool select_crash_candidate(struct readiness_ctx *w)
{
	const struct node *master = model_node(w->m, w->g->master_id);
	const struct node *n = ranking_candidate(w->m, w->g, RANK_FOR_RECOVERY);

	if (!n || !master || !node_replies(master) || server_last_role(master) == ROLE_REPLICA)
		return false;
	forecast_group(w->m, w->g, FORECAST_MANUAL, w->now_ms, &w->f, NULL);
	if (w->f.candidate_id == 0)
		w->f.candidate_id = n->id;
	return w->f.known;
}

void prove_standalone_candidate(struct readiness_ctx *w)
{
	char name[ENDPOINT_TEXT_BYTES];
	struct promotion_plan plan;

	check_addresses(w);
	promotion_plan_of(w->m, w->g, 0, w->now_ms, &plan);
	bool awaits_crash = plan.method == PROMOTION_IMPOSSIBLE && select_crash_candidate(w);

	/* Where the master itself is to lead again, no replica need be fit for it. */
	if (!awaits_crash && !group_has_only_replicas(w->m, w->g))
		select_candidate(w, FORECAST_MANUAL);
	if (!awaits_crash)
		w->f.candidate_id = plan.candidate_id;
	w->r->by_hand = w->r->is_plain = true;
	w->r->is_managed = deployment_manager(w->m, w->d) != NULL;
	if (plan.method == PROMOTION_IMPOSSIBLE && (!awaits_crash || plan.lacks_insight)) {
		if (w->r->verdict != READY_NO)
			readiness_object(w, plan.lacks_insight ? READY_UNKNOWN : READY_NO, NULL,
					 "%s", plan.why);
		return;
	}
	check_commands(w);
	check_own_problems(w);
	readiness_prove(w, "%s can be promoted manually%s", readiness_candidate_name(w, name),
			awaits_crash ? ", once the master is down" : "");
}

/* --- its data --------------------------------------------------------------------------------- */

/* The servers do not require current data: Sentinels promote a replica that has never synced
 * (sentinel.c:sentinelSelectSlave), and a cluster accepts data that is ten node timeouts old
 * (cluster_legacy.c:clusterHandleSlaveFailover). */

#define CHAIN_MAX 16

/* From the best to the worst. */
enum sync {
	SYNC_CURRENT,
	SYNC_ASSUMED,    /* only its peers report on it, and none reports a broken link */
	SYNC_CONNECTING, /* it has data, and its new link is due within seconds */
	SYNC_BEHIND,
	SYNC_FOREIGN, /* it replicates another history */
	SYNC_MASTER,
	SYNC_COPYING,
	SYNC_NEVER,
};

struct currency {
	enum sync sync;
	int64_t behind_ms;
};

static struct currency behind_by(int64_t ms, enum sync otherwise)
{
	return (struct currency){ms >= LAG_WARNING_MS ? SYNC_BEHIND : otherwise, ms};
}

/* Returns for how long the master has had no acknowledgement from n, which may lack writes. */
static int64_t unacknowledged_ms(const struct model *m, const struct node *n)
{
	const struct node *upstream = model_node(m, n->upstream_id);

	if (!upstream || !node_answers(upstream) || n->lag_now_bytes == 0 || n->lag_now_s <= 0)
		return 0;
	/* A master that has dropped the link no longer lists it. */
	return n->lag_at_ms == upstream->info_at_ms ? min_i64(n->lag_now_s, INT32_MAX) * 1000 : 0;
}

/* An idle master is silent too, so both ends must agree on a silent link. */
static struct currency of_linked(const struct model *m, const struct node *n)
{
	int64_t silent_ms = min_i64(max_i64(n->info.master_last_io_s, 0), INT32_MAX) * 1000;

	if (!replica_has_half_open_link(m, n) && !node_is_stale_replica(n))
		silent_ms = min_i64(silent_ms, unacknowledged_ms(m, n));
	return behind_by(max_i64(silent_ms, replica_lag_ms(m, n)), SYNC_CURRENT);
}

/* Returns how long the master has run since a link broke at that time. */
static int64_t missed_ms(const struct readiness_ctx *w, int64_t broken_ms)
{
	const struct node *master = model_node(w->m, w->g->master_id);

	if (!master)
		return 0;
	/* A master that rejects redoubt still runs, and its other clients may write. */
	if (node_replies(master) && !node_answers(master) && !master->said_down &&
	    master->link.error != ERROR_LOADING)
		return w->now_ms - broken_ms;
	if (master->info_at_ms == 0)
		return readiness_master_is_gone(w) ? 0 : w->now_ms - broken_ms;
	if (server_last_role(master) != ROLE_MASTER || server_was_loading(master))
		return 0;
	return master->info_at_ms - max_i64(broken_ms, node_started_ms(master));
}

static struct currency of_unlinked(const struct readiness_ctx *w, const struct node *n)
{
	int64_t down_s = min_i64(n->info.master_link_down_s, INT32_MAX);
	bool is_linking = server_is_linking(w->m, n, w->now_ms);

	if (server_was_loading(n) || full_resync_is_running(w->m, n))
		return (struct currency){.sync = n->info.keys == 0 && down_s < 0 ? SYNC_NEVER
										 : SYNC_COPYING};
	if (down_s < 0)
		return (struct currency){.sync = is_linking && n->info.keys > 0 ? SYNC_CONNECTING
										: SYNC_NEVER};
	/* A silent link breaks only at repl-timeout, so the data can be much older than the break. */
	int64_t lag_ms = unlinked_replica_lag_ms(w->m, n);
	int64_t unlinked_ms = missed_ms(w, n->info_at_ms - down_s * 1000);
	struct currency c = behind_by(max_i64(lag_ms, unlinked_ms),
				      lag_ms == FACT_UNKNOWN ? SYNC_CONNECTING : SYNC_CURRENT);

	if (c.sync == SYNC_BEHIND && is_linking && lag_ms < LAG_WARNING_MS)
		c.sync = SYNC_CONNECTING;
	return c;
}

/* For a replica that does not answer redoubt: the Sentinels' last INFO, and its master's list. */
static struct currency by_peers(const struct readiness_ctx *w, const struct node *n)
{
	const struct member_view *v = group_replica_answering(w->m, w->g, n->id);

	if (n->sync.listed_busy || node_is_busy(w->m, n))
		return (struct currency){.sync = SYNC_COPYING};
	if (v && v->facts.master_link_down_time_ms > 0)
		return behind_by(missed_ms(w, v->at_ms - v->facts.master_link_down_time_ms),
				 SYNC_ASSUMED);
	if (v ? v->facts.master_link_down_time_ms == -1000
	      : server_was_unlinked(n) && n->info.master_link_down_s < 0)
		return (struct currency){.sync = SYNC_NEVER};
	return behind_by(unacknowledged_ms(w->m, n), SYNC_ASSUMED);
}

static struct currency of_link(const struct readiness_ctx *w, const struct node *n)
{
	if (!node_answers(n))
		return by_peers(w, n);
	if (server_last_role(n) == ROLE_MASTER)
		return (struct currency){.sync = SYNC_MASTER};
	return server_was_unlinked(n) ? of_unlinked(w, n) : of_linked(w->m, n);
}

/* Behind NAT, only the replication id shows whose replica n is. */
static bool has_foreign_source(const struct model *m, const struct node *n,
			       const struct node *master)
{
	return server_is_linked(n) && server_acts_as_master(master) &&
	       model_node(m, n->upstream_id) != master && report_is_current(n, n->info_at_ms) &&
	       strcmp(n->info.replid, master->info.replid) != 0;
}

/* A replica of a replica is only as current as the worst link of its chain. */
static struct currency currency_of(const struct readiness_ctx *w, const struct node *n)
{
	const struct node *master = model_node(w->m, w->g->master_id);
	struct currency worst = of_link(w, n);

	for (int hop = 0; hop < CHAIN_MAX && server_is_linked(n); hop++) {
		const struct node *upstream = model_node(w->m, n->upstream_id);

		if (upstream == master || !server_is_replica(upstream))
			break;
		struct currency c = of_link(w, upstream);

		worst = c.sync > worst.sync ? c : worst;
		n = upstream;
	}
	return has_foreign_source(w->m, n, master) ? (struct currency){.sync = SYNC_FOREIGN}
						   : worst;
}

static bool has_synced_replica(const struct readiness_ctx *w)
{
	FOR_EACH_MEMBER(n, w->m, w->g)
		if (!node_is_master_of(w->m, n, w->g) &&
		    (node_answers(n) || node_counts_for_failover(w->m, n)) &&
		    currency_of(w, n).sync <= SYNC_MASTER)
			return true;
	return false;
}

/* The verdict is "no" while there is time to act, although the servers do promote such a replica. */
static void object_unsynced(struct readiness_ctx *w, const struct node *n, const char *said)
{
	if (readiness_master_is_gone(w) || has_synced_replica(w))
		readiness_object(w, READY_DOUBTFUL, n, "%s", said);
	else if (!readiness_reason(w->r, PROBLEM_NO_HEALTHY_REPLICA))
		READINESS_REASON(w, said, PROBLEM_NO_HEALTHY_REPLICA, .ready = READY_NO,
				 .other_id = n->id);
}

/* Returns the words that lead from the candidate's name to its flaw. */
static const char *promotion_words(const struct readiness_ctx *w, enum sync sync)
{
	if (sync == SYNC_CONNECTING || !readiness_elects(w->r))
		return "";
	return w->r->next_id != 0 ? "would be promoted, but " : "may be promoted, but ";
}

static void object(struct readiness_ctx *w, const struct node *n, struct currency c)
{
	static const char *const texts[] = {
	    [SYNC_CONNECTING] = "is connecting to its master",
	    [SYNC_BEHIND] = "has a lag of ",
	    [SYNC_FOREIGN] = "replicates from another master",
	    [SYNC_MASTER] = "runs as a second master",
	    [SYNC_COPYING] = "has not finished its sync",
	    [SYNC_NEVER] = "has not synced with this master",
	};
	bool is_empty = node_answers(n) && !server_was_loading(n) && n->info.keys == 0 &&
			manual_failover_master_keys(w->m, w->g) > 0;
	char age[UNITS_BYTES], said[SENTENCE_BYTES];

	if (c.sync < SYNC_CONNECTING)
		return;
	text_format(said, sizeof(said), "%s%s%s%s", promotion_words(w, c.sync), texts[c.sync],
		    c.sync == SYNC_BEHIND ? units_age(c.behind_ms, age) : "",
		    is_empty ? ", and is empty" : "");
	if (c.sync >= SYNC_COPYING)
		object_unsynced(w, n, said);
	else
		readiness_object(w, c.sync == SYNC_CONNECTING ? READY_UNKNOWN : READY_DOUBTFUL, n,
				 "%s", said);
}

/* The servers choose by priority first, and only among the replicas that they reach. */
static void check_copy(struct readiness_ctx *w, const struct node *n)
{
	const struct node *newer = w->r->is_plain ? NULL : ranking_newer_copy(w->m, w->g, n);

	if (newer)
		READINESS_REASON(w, NULL, PROBLEM_WORSE_COPY_NEXT, .node_id = n->id,
				 .other_id = newer->id);
}

void prove_data(struct readiness_ctx *w)
{
	const struct node *master = model_node(w->m, w->g->master_id), *n;
	char name[ENDPOINT_TEXT_BYTES];
	enum sync worst = SYNC_CURRENT;
	size_t count = 0;

	for (size_t at = 0; (n = readiness_next_candidate(w, &at)); count++) {
		/* A master that has become a replica is its own source. */
		struct currency c =
		    n == master ? (struct currency){.sync = SYNC_CURRENT} : currency_of(w, n);

		check_copy(w, n);
		if (!w->r->running && !readiness_reason(w->r, PROBLEM_WORSE_COPY_NEXT))
			object(w, n, c);
		worst = c.sync > worst ? c.sync : worst;
	}
	if (w->r->running)
		return;
	/* While the only replica returns, the servers' choice may not be known yet. */
	if (!w->r->is_plain && !readiness_blocker(w->r) && !readiness_master_is_gone(w) &&
	    redundancy_awaits_first(w->m, w->g))
		READINESS_REASON(w, NULL, PROBLEM_NO_HEALTHY_REPLICA, .ready = READY_NO);
	if (count == 0)
		return;
	const char *who = readiness_candidate_name(w, name);

	if (readiness_master_is_gone(w) || server_is_replica(master) || server_is_loading(master))
		readiness_prove(w, "no replica is known to have newer data than %s", who);
	else if (worst == SYNC_ASSUMED)
		readiness_prove(w, "%s is in sync (assumed: no peer reports otherwise)", who);
	else
		readiness_prove(w, "%s is in sync, with less than %d s of lag", who,
				LAG_WARNING_MS / 1000);
}

/* --- writes ----------------------------------------------------------------------------------- */

/* Clients must reach the candidate and log in, and server.c:processCommand must pass the write:
 * ACL, cluster state, maxmemory, disk errors and min-replicas-to-write. successor.h judges the
 * replica's settings. */

/*
 * True if n's refusal shows only that redoubt's own user has limited access. If the master has given
 * its ACL rules, redoubt uses a login that the whole group should accept.
 */
static bool is_limited_access(const struct readiness_ctx *w, const struct node *n)
{
	const struct node *master = model_node(w->m, w->g->master_id);

	if (!master || master->info_at_ms == 0 || node_rejects_us(master))
		return true;
	for (size_t i = 0; n->is_hidden && n->member && i < w->d->group_count; i++)
		if (node_is_hidden(model_node(w->m, w->d->groups[i]->master_id)))
			return true;
	return n->is_hidden && !node_settings_of(master)->acl_rules;
}

/* redoubt is a client too. Returns false if n treats it worse than the master does. */
static bool check_access(struct readiness_ctx *w, const struct node *n)
{
	if (is_limited_access(w, n))
		return true;
	if (node_rejects_us(n))
		readiness_object(w, READY_DOUBTFUL, n,
				 "may refuse clients: unlike its master, it rejects redoubt's %s",
				 node_rejects_login(n) ? "login" : "connection");
	else if (node_hangs(n) && !n->is_hidden)
		readiness_object(w, READY_DOUBTFUL, n, "does not answer redoubt");
	/* Sentinels use the address that clients get, but cluster nodes use only the bus port. */
	else if (n->member && node_is_out_of_reach(n) && node_presence(n) == PRESENCE_REFUSED &&
		 !node_is_up_but_out_of_reach(w->m, n))
		readiness_object(w, READY_DOUBTFUL, n,
				 "refuses connections at the address that it announces");
	else
		return true;
	return false;
}

/* A promotion does not repair the node's own view of the other shards (clusterUpdateState). */
static void check_cluster_state(struct readiness_ctx *w, const struct node *n)
{
	const struct node *master = model_node(w->m, w->g->master_id);
	bool master_works =
	    master && node_answers(master) && master->cluster_info.state_ok && !master->said_down;

	if (n->member && master_works && node_refuses_clients(n) && !server_is_starting(w->m, n) &&
	    n->cluster_info.slots_assigned < master->cluster_info.slots_assigned)
		readiness_object(w, READY_DOUBTFUL, n,
				 "would refuse every write: it knows no owner for some slots");
}

/* A switchover sets min-replicas-to-write on the old master for a moment. */
static void check_settings(struct readiness_ctx *w, const struct node *n, const struct successor *s)
{
	const struct node *master = model_node(w->m, w->g->master_id);
	enum condition_id condition = s->lacks_data ? CONDITION_DATA : CONDITION_WRITES;
	char addr[ENDPOINT_TEXT_BYTES];

	if ((s->state < SUCCESSOR_DOUBTFUL && !s->refuses_writes) || !master ||
	    w->worst[condition] > READY_UNKNOWN ||
	    (successor_may_be_fenced(master, n) && agreement_is_switching(w->m, w->g, w->now_ms)))
		return;
	w->condition = condition;
	if (w->r->is_plain || readiness_master_is_gone(w) || s->state == SUCCESSOR_DOUBTFUL)
		readiness_object(w, READY_DOUBTFUL, NULL, "once promoted, %s %s",
				 endpoint_format(&n->addr, addr), s->text);
	else
		READINESS_REASON(w, NULL, PROBLEM_NEXT_IS_WORSE, .node_id = n->id,
				 .other_id = master->id,
				 .count = w->f.candidate_id ? 1 : (int64_t)w->f.eligible);
	w->condition = CONDITION_WRITES;
}

/* Without min-replicas-to-write it would accept writes, but they would have no copy. */
static void check_followers(struct readiness_ctx *w, const struct node *n)
{
	char text[SUCCESSOR_TEXT_BYTES];

	if (successor_refused_follower(w->m, w->g, n, false, text))
		readiness_object(w, READY_DOUBTFUL, NULL, "%s", text);
}

/* The old master may return some day. That is worth knowing, but no reason against a failover. */
static void check_versions(struct readiness_ctx *w)
{
	struct forecast_stranded s;

	forecast_strands(w->m, w->g, &w->f, w->f.candidate_id, false, &s);
	enum ready ready = s.promoted ? READY_DOUBTFUL : READY_YES;

	if (!s.promoted)
		forecast_strands(w->m, w->g, &w->f, w->f.candidate_id, true, &s);
	if (s.promoted)
		READINESS_REASON(w, NULL, PROBLEM_CANNOT_FOLLOW, .ready = ready,
				 .node_id = s.first->id, .other_id = s.promoted->id,
				 .count = (int64_t)s.count);
}

#define UNCOMPARED_BYTES 48

/* Notes the logins that redoubt has not read, and names them as the end of the evidence. */
static const char *uncompared_logins(const struct readiness_ctx *w, const struct node *n,
				     char out[static UNCOMPARED_BYTES])
{
	unsigned uncompared = logins_uncompared(w->m, w->g, n);

	if (uncompared == 0)
		return "";
	w->r->uncompared |= uncompared;
	text_format(out, UNCOMPARED_BYTES, "; %s not checked", logins_uncompared_text(uncompared));
	return out;
}

static void state_evidence(struct readiness_ctx *w, const struct node *n, const struct successor *s)
{
	char text[UNCOMPARED_BYTES];
	bool is_known;
	int64_t wanted = server_config_of(n, CONFIG_MIN_REPLICAS, &is_known);
	const char *plural = s->replicas_left == 1 ? "" : "s";
	const char *logins = uncompared_logins(w, n, text);

	if (n->info.good_replicas == FACT_UNKNOWN)
		readiness_prove(w, "its %s allow writes%s",
				logins[0] ? "settings" : "memory, disk and settings", logins);
	else if (is_known)
		readiness_prove(w, "it would have %lld replica%s; min-replicas-to-write is %lld%s",
				(long long)s->replicas_left, plural, (long long)wanted, logins);
	else
		readiness_prove(
		    w, "it would have %lld replica%s, enough for min-replicas-to-write (assumed)%s",
		    (long long)s->replicas_left, plural, logins);
}

/* At the start, the other replicas may be unknown until the master has listed them. */
static bool awaits_master(const struct readiness_ctx *w)
{
	const struct node *master = model_node(w->m, w->g->master_id);

	return master && master->info_at_ms == 0 && master->link.lost_ms == 0 &&
	       master->refusal_count == 0 && !master->said_down;
}

void prove_writes(struct readiness_ctx *w)
{
	const struct node *n;
	struct successor s;
	char text[UNCOMPARED_BYTES];

	for (size_t at = 0; !w->r->running && (n = readiness_next_candidate(w, &at));) {
		if (!check_access(w, n))
			continue;
		if (n->info_at_ms == 0 || awaits_master(w)) {
			readiness_prove(w, "it has the default settings (assumed)%s",
					uncompared_logins(w, n, text));
			continue;
		}
		check_cluster_state(w, n);
		successor_of(w->m, w->g, n, false, &s);
		check_settings(w, n, &s);
		check_followers(w, n);
		state_evidence(w, n, &s);
	}
	check_versions(w);
}
