/* Checks a data node's replication, and compares its reported role with the expected one. */
#include "analysis/health/health_checks.h"

#include "analysis/sentinel/agreement_verdict.h"
#include "base/number.h"
#include "model/cluster/cluster_state.h"
#include "model/failover/group_failover.h"
#include "analysis/failover/promotion_plan.h"
#include "analysis/membership/relatives.h"
#include "analysis/replication/data_loss.h"
#include "analysis/replication/stranger.h"
#include "model/replication/full_resync.h"
#include "analysis/replication/lag_forecast.h"
#include "analysis/replication/obsolete.h"
#include "model/replication/rdb_version.h"
#include "model/replication/second_master.h"
#include "analysis/replication/self_replication.h"
#include "model/sentinel/agreement.h"
#include "model/sentinel/reconcile.h"
#include "model/change.h"
#include "analysis/state/transition.h"
#include "analysis/sentinel/faults.h"
#include "analysis/state/group_state.h"
#include "model/sentinel/sides.h"
#include "model/failover/manager.h"

/* A group has no master for a moment during a switchover; report that only after this time. */
#define ORPHANED_GRACE_MS 2000
/* A switchover may fence its old master by making it a replica of itself, for this long at most. */
#define FENCED_MS 5000
/* An estimate of how long Pacemaker takes from a demotion to naming the new master. */
#define MANAGER_HOLDS_MS 30000

/* Skips a running resync, which find_replica_problems reports. */
void find_resync_risk(const struct model *m, const struct node *n, int64_t now_ms,
		      struct problems *list)
{
	struct lag_forecast o;
	struct lag lag;

	if (server_last_role(n) != ROLE_REPLICA || obsolete_of(m, n) != OBSOLETE_NO)
		return;
	lag_measured(m, n, now_ms, &lag);
	lag_forecast_of(m, n, &lag, &o);
	if (lag.syncing || node_is_busy(m, n) || !lag_forecast_is_resync(&o))
		return;
	struct problem *p = problem_add(list, lag_forecast_problem(&o).kind, n, 0);

	p->needed = o.in_ms;
	problem_expect(m, p, expect_link(m, n, now_ms));
}

static void find_lag(const struct model *m, const struct node *n, struct problems *list)
{
	struct problem *p;
	struct lag lag;

	if (replica_lag_ms(m, n) < LAG_WARNING_MS)
		return;
	lag_without_trend(m, n, &lag);
	p = problem_add(list, PROBLEM_STALE, n, 0);
	p->needed = lag.delay_ms;
	p->count = lag.bound;
}

static void find_capture(const struct model *m, const struct node *n, int64_t now_ms,
			 struct problems *list)
{
	static const enum problem_kind kinds[] = {[STRANGER_UNREACHED] = PROBLEM_CAPTURE_WAITS,
						  [STRANGER_UNCOMPARED] = PROBLEM_CAPTURE_SYNCS,
						  [STRANGER_ERASED] = PROBLEM_CAPTURED};
	enum stranger_effect effect = stranger_effect_on(m, n, now_ms);
	struct problem *p;

	if (effect == STRANGER_NONE)
		return;
	p = problem_add(list, kinds[effect], n, n->capture.since_ms);
	p->other_id = model_node_resolve(m, n->upstream_id);
	p->count = n->capture.said ? n->capture.keys : n->info.keys;
}

/*
 * True if the master is older than n, was never a replica, and has served one full resync per
 * replica.
 */
static bool has_synced_only_once(const struct node *n, const struct node *master)
{
	const struct info_facts *f = &master->info;
	bool is_older = n->info.uptime_s >= 0 && f->uptime_s + 1 >= n->info.uptime_s;
	bool was_always_master =
	    server_last_role(master) == ROLE_MASTER && f->second_repl_offset <= 0;
	bool served_one_each = f->sync_full > 0 && f->sync_full == f->connected_slaves;

	return server_was_linked(n) && is_older && was_always_master && served_one_each;
}

/*
 * Errors counted before the first poll may predate the last full resync. They are reported only if
 * the master runs a newer version or another product, or if there was no second resync.
 */
static void find_skipped_commands(const struct model *m, const struct node *n,
				  struct problems *list)
{
	const struct node *up = n->sync.skipped > 0 ? model_node(m, n->upstream_id) : NULL;
	struct version own, other;
	bool is_older;
	struct problem *p;

	if (!up || server_last_role(n) != ROLE_REPLICA)
		return;
	own = version_of(n);
	other = version_of(up);
	is_older = other.major != 0 && (own.product != other.product ||
					!version_at_least(&own, other.major, other.minor));
	if (!is_older && n->sync.skipped_ms == 0 && !has_synced_only_once(n, up))
		return;
	p = problem_add(list, is_older ? PROBLEM_SKIPS_COMMANDS : PROBLEM_FAILED_COMMANDS, n, 0);
	p->other_id = up->id;
	p->count = n->sync.skipped;
}

static void find_missing_database(const struct model *m, const struct node *n,
				  struct problems *list)
{
	const struct node *up =
	    server_last_role(n) == ROLE_REPLICA ? model_node(m, n->upstream_id) : NULL;
	struct problem *p;

	if (!up || !server_lacks_database(n, up))
		return;
	p = problem_add(list, PROBLEM_DATABASES_FEW, n, 0);
	p->count = server_databases(n);
	p->of = up->info.last_database;
}

/* At the first poll the role's age is unknown, so a running failover is sufficient evidence. */
static bool is_fenced_by_switchover(const struct model *m, const struct group *g,
				    const struct node *n, int64_t now_ms)
{
	return now_ms - n->role_ms < FENCED_MS && agreement_is_switching(m, g, now_ms);
}

/*
 * Returns true if n replicates from itself, which explains its role and its broken link. A
 * standalone master that does so is reported as orphaned.
 */
static bool find_self_replication(const struct model *m, const struct node *n, int64_t now_ms,
				  struct problems *list)
{
	const struct group *g = model_group(m, n->group_id);
	bool is_master = node_is_master_of(m, n, g);
	struct problem *p;

	if (!g || !node_replicates_from_itself(m, n) || (is_master && g->view_count == 0))
		return false;
	if (is_fenced_by_switchover(m, g, n, now_ms))
		return true;
	if (is_master && group_needs_other_master(m, g))
		return problem_add(list, PROBLEM_MASTER_OF_ITSELF_STALE, n,
				   node_said_since(n, n->role_ms));
	p = problem_add(list, is_master ? PROBLEM_MASTER_OF_ITSELF : PROBLEM_REPLICA_OF_ITSELF, n,
			node_said_since(n, n->role_ms));
	p->other_id = g->view_count == 0 ? g->master_id : 0;
	return true;
}

void find_replica_problems(const struct model *m, const struct node *n, int64_t now_ms,
			   struct problems *list)
{
	const struct node *newer = full_resync_incompatible_master(m, n);
	struct replication_fault fault;

	if (find_self_replication(m, n, now_ms, list))
		return;
	if (node_awaits_manager(m, n)) {
		problem_expect(m, problem_add(list, PROBLEM_AWAITS_MANAGER, n, n->repointed_ms),
			       expectation_after(ACTOR_MANAGER, n->repointed_ms, MANAGER_HOLDS_MS));
		return;
	}
	find_capture(m, n, now_ms, list);
	if (newer) { /* this explains any other replication problem */
		problem_add(list, PROBLEM_CANNOT_LOAD, n, 0)->other_id = newer->id;
		return;
	}
	find_missing_module(m, n, list);
	find_reconnections(m, n, list);
	if (reconcile_is_stranded(m, model_group(m, n->group_id), n))
		problem_add(list, PROBLEM_STRANDED, n, 0)->other_id = n->upstream_id;
	find_missing_database(m, n, list);
	find_skipped_commands(m, n, list);
	find_lag(m, n, list);
	if (full_resync_failures(n) > 0 && server_last_role(n) == ROLE_REPLICA)
		problem_add(list, PROBLEM_RESYNC_FAILS, n, 0);
	else if (replication_fault_of(m, n, now_ms, &fault))
		problem_expect(m, problem_add(list, PROBLEM_CUT_OFF, n, fault.since_ms),
			       expect_link(m, n, now_ms));
	else if (full_resync_is_running(m, n))
		problem_expect(m, problem_add(list, PROBLEM_RESYNC_RUNS, n, 0),
			       expectation_if(n->sync.tries <= 1, expect_phase_end(m, n)));
	else if (replica_has_half_open_link(m, n))
		problem_add(list, PROBLEM_HALF_OPEN, n,
			    n->info_at_ms - min_i64(n->info.master_last_io_s, INT32_MAX) * 1000);
}

static void find_capture_before(const struct model *m, const struct group *g, struct problems *list)
{
	const struct node *n = stranger_emptied_before(m, g);
	struct problem *p;

	if (!n)
		return;
	p = problem_add(list, PROBLEM_CAPTURED_BEFORE, n, 0);
	p->other_id = g->master_id;
	p->count = n->info.rdb_changes_since_last_save;
}

void find_data_loss(const struct model *m, const struct group *g, const struct node *master,
		    int64_t now_ms, struct problems *list)
{
	static const enum problem_kind kinds[] = {[LOSS_RESTART] = PROBLEM_DATA_LOST,
						  [LOSS_FAILOVER] = PROBLEM_DATA_LOST,
						  [LOSS_DELETED] = PROBLEM_KEYS_DELETED,
						  [LOSS_HINT] = PROBLEM_DATA_DOUBTED,
						  [LOSS_DOUBT] = PROBLEM_DATA_DOUBTED};
	struct data_loss loss;
	enum problem_kind kind;

	find_capture_before(m, g, list);
	if (!data_loss_of(m, g, now_ms, &loss) || (loss.at_master && reconcile_sole_writer(m, g)))
		return;
	kind = loss.in_dump ? PROBLEM_DUMP_UNREAD : kinds[loss.cause];
	if (loss.at_master)
		kind = PROBLEM_DATA_AT_OLD_MASTER;
	if (data_loss_is_imminent(m, g, now_ms, &loss))
		kind = PROBLEM_DATA_AT_STAKE;
	problem_add(list, kind, master, loss.since_ms)->other_id = loss.holder_id;
}

static bool has_split_brain(const struct model *m, const struct group *g)
{
	struct agreement a;

	agreement_of(m, g, model_now_ms(m), &a);
	return a.masters_differ;
}

/* Reports n if it has the master role although another node is the group's master. */
static void find_second_master(const struct model *m, const struct group *g, const struct node *n,
			       struct problems *list)
{
	static const enum problem_kind kinds[] = {
	    [SECOND_REFUSES] = PROBLEM_SECOND_MASTER_REFUSES,
	    [SECOND_IDLE] = PROBLEM_SECOND_MASTER_IDLE,
	    [SECOND_KEPT] = PROBLEM_SECOND_MASTER_KEPT,
	    [SECOND_WRITTEN] = PROBLEM_SECOND_MASTER,
	};
	const struct second_master s = second_master_of(m, g, n);
	struct problem *p;

	if (s.kind == SECOND_NONE)
		return;
	p = problem_add(list, s.awaits_demotion ? PROBLEM_SECOND_MASTER_IDLE : kinds[s.kind], n,
			s.since_ms);
	p->other_id = g->master_id;
	p->count = s.bytes;
	/* Nothing overwrites such a master by itself. The critical problem is the split brain. */
	if (node_is_returned_master(m, g, n) && has_split_brain(m, g))
		p->health = HEALTH_WARNING;
	problem_expect(m, p, expectation_if(s.awaits_demotion, s.demotion));
}

/*
 * Reports a master that has become a replica. A loop lasts unless another server is master or is
 * being promoted; the plan chooses the copy to promote.
 */
static void find_demoted_master(const struct model *m, const struct group *g, const struct node *n,
				int64_t now_ms, struct problems *list)
{
	const struct node *up = model_find_node(m, n->deployment_id, &n->info.master);
	bool is_loop = up && node_says_replica(up) && model_node(m, up->upstream_id) == n &&
		       now_ms - node_said_since(n, n->role_ms) >= ORPHANED_GRACE_MS &&
		       !group_failover_running(m, g, now_ms);

	FOR_EACH_MEMBER(other, m, g)
		is_loop &= server_last_role(other) == ROLE_REPLICA;
	if (is_loop)
		problem_add(list, PROBLEM_FOLLOWS_ITS_REPLICA, n, 0)->other_id = up->id;
	else
		problem_expect(m, problem_add(list, PROBLEM_NOT_MASTER, n, 0),
			       expect_switchover_end(m, g, now_ms));
}

void find_wrong_role(const struct model *m, const struct group *g, const struct node *n,
		     int64_t now_ms, struct problems *list)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);

	if (!node_is_master_of(m, n, g)) {
		find_second_master(m, g, n, list);
		return;
	}
	if (server_last_role(n) == ROLE_UNKNOWN || n->info.is_active_replica ||
	    cluster_node_is_alone(d, n) || sentinels_monitor_replica_of(m, g))
		return;
	if (expectation_is_overdue(expect_handover(m, n), now_ms) &&
	    handover_can_be_aborted(m, n)) {
		const struct node *target = handover_target(m, n);

		problem_add(list, PROBLEM_HANDOVER_STUCK, n, deployment_saw_since(d, n->role_ms))
		    ->other_id = target ? target->id : 0;
		return;
	}
	if (server_last_role(n) == ROLE_REPLICA && d->kind == KIND_SENTINEL &&
	    !node_replicates_from_itself(m, n) && !reply_predates_promotion(g, n))
		find_demoted_master(m, g, n, now_ms, list);
	if ((now_ms - deployment_saw_since(d, n->role_ms) >= ORPHANED_GRACE_MS ||
	     node_awaits_manager(m, n)) &&
	    group_has_only_replicas(m, g))
		problem_add(list, PROBLEM_ORPHANED, n, 0);
}

void find_unlisted_old_master(const struct model *m, const struct group *g, struct problems *list)
{
	if (!model_deployment(m, g->deployment_id)->cluster)
		find_second_master(m, g, group_left_behind(m, g), list);
}

void find_shared_history(const struct model *m, const struct node *n, struct problems *list)
{
	const struct node *other = relative_in_conflict(m, n);

	if (other)
		problem_add_pair(list, PROBLEM_SHARED_HISTORY, n, other->id)->what =
		    !relatives_are_declared(m, n, other);
}
