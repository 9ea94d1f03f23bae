/*
 * Proves that a failover has a candidate. The forecast applies the servers' rules of selection;
 * this file adds whether the promotion itself would succeed, and words why there is none.
 */
#include "analysis/failover/readiness_private.h"

#include "analysis/failover/manual_failover.h"
#include "analysis/failover/promotion_plan.h"
#include "analysis/failover/ranking.h"
#include "analysis/health/health_checks.h"
#include "analysis/health/liveness.h"
#include "analysis/sentinel/faults.h"
#include "analysis/sentinel/promotion_acl.h"
#include "analysis/health/availability.h"
#include "analysis/state/transition.h"
#include "base/text.h"
#include "analysis/reach/misdirected.h"
#include "model/failover/manager.h"
#include "model/node_settings.h"
#include "model/sentinel/reconcile.h"
#include "model/server_timing.h"

bool readiness_master_is_gone(const struct readiness_ctx *w)
{
	const struct node *master = model_node(w->m, w->g->master_id);

	return !master || !node_counts_for_failover(w->m, master);
}

const struct node *readiness_next_candidate(const struct readiness_ctx *w, size_t *cursor)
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

const char *readiness_candidate_name(const struct readiness_ctx *w,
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
