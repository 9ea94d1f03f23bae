/*
 * Corrects the roles after an interrupted Sentinel switchover. The Sentinel with the highest epoch
 * determines the master.
 */
#include <string.h>

#include "actions/switchover/recovery_private.h"
#include "analysis/state/transition.h"
#include "model/majority.h"
#include "model/server_timing.h"

#define OLD JOURNAL_OLD_MASTER

#define PROMOTION_MS 5000 /* a failover without a promotion is aborted after this time */
#define MARGIN_MS    3000

static bool has_view(const struct recovery *r, size_t node)
{
	return r->journal->nodes[node].is_sentinel && r->nodes[node].reach == REACH_ANSWERED &&
	       r->nodes[node].monitors;
}

static bool is_failing_over(const struct recovery *r, size_t node)
{
	return has_view(r, node) && (r->nodes[node].master.flags & SFLAG_FAILOVER_IN_PROGRESS);
}

static bool was_sent_failover(const struct recovery *r, size_t node)
{
	const struct journal *j = r->journal;

	return j->nodes[node].is_sentinel && j->nodes[node].node_id != 0 &&
	       (j->progress.asked & NODE_BIT(node));
}

bool recovery_sentinel_is_busy(const struct recovery *r)
{
	for (size_t i = 0; i < r->journal->node_count; i++)
		if (is_failing_over(r, i))
			return true;
	return false;
}

/*
 * Returns the Sentinel view with the highest epoch, or NULL. Skips a Sentinel that is still failing
 * over: it reports the new epoch with the old address.
 */
static const struct sentinel_instance *newest_view(const struct recovery *r)
{
	const struct sentinel_instance *newest = NULL;
	int64_t epoch = INT64_MIN;

	for (size_t i = 0; i < r->journal->node_count; i++) {
		const struct sentinel_instance *v = &r->nodes[i].master;

		if (!has_view(r, i) || v->config_epoch < epoch)
			continue;
		if (v->config_epoch > epoch)
			newest = NULL;
		epoch = v->config_epoch;
		newest = is_failing_over(r, i) ? newest : v;
	}
	return newest;
}

/*
 * Returns the journal index of the master that a Sentinel reports. Falls back to the run id,
 * because the Sentinel may use another address.
 */
static size_t reported_master(const struct recovery *r, const struct sentinel_instance *v)
{
	size_t node = journal_find_addr(r->journal, &v->addr);

	for (size_t i = 0; node == JOURNAL_NONE && i < r->journal->node_count; i++)
		if (v->run_id[0] != '\0' && strcmp(v->run_id, r->journal->nodes[i].run_id) == 0)
			node = i;
	return node;
}

/*
 * Shortens failover-timeout at a Sentinel that waits for a hung replica, because clients cannot
 * write until that failover ends.
 */
static void abort_stuck_failover(struct recovery *r)
{
	const struct journal *j = r->journal;

	r->pending_ms = r->pending_ms != 0 ? r->pending_ms : r->now_ms;
	if (r->purpose == RECOVERY_REPAIR || r->now_ms - r->pending_ms < PROMOTION_MS)
		return;
	for (size_t i = 0; i < j->setting_count; i++) {
		size_t node = j->settings[i].node;

		if (j->settings[i].key == SETTING_TIMEOUT && was_sent_failover(r, node) &&
		    is_failing_over(r, node) &&
		    r->nodes[node].master.failover_timeout_ms > JOURNAL_TIMEOUT_ABORT_MS)
			recovery_set(r, i, JOURNAL_TIMEOUT_ABORT_MS);
	}
}

/*
 * True if the Sentinel will soon replace the demoted master, so that a rollback would lose writes.
 * Well after the time at which it is due, no failover is expected.
 */
static bool is_about_to_fail_over(const struct recovery *r, size_t node)
{
	int64_t left_ms;

	if (!has_view(r, node) || !sentinel_will_flag_role(&r->nodes[node].master, &left_ms))
		return false;
	return left_ms < SENTINEL_INFO_MS + MARGIN_MS && left_ms > -(SENTINEL_INFO_MS + MARGIN_MS);
}

/* A dead Sentinel counts as having answered, because it cannot start a failover. */
static bool majority_answers(struct recovery *r)
{
	const struct journal *j = r->journal;
	size_t sentinels = 0, answered = 0;

	for (size_t i = 0; i < j->node_count; i++) {
		sentinels += j->nodes[i].is_sentinel && j->nodes[i].node_id != 0;
		answered += j->nodes[i].is_sentinel && r->nodes[i].reach != REACH_SILENT;
	}
	return is_majority(answered, sentinels) ||
	       recovery_mark_incomplete(r, "most Sentinels do not answer");
}

/*
 * True if no Sentinel can still promote a replica. A manual repair does not wait for a single
 * unreachable Sentinel.
 */
static bool no_failover_is_coming(struct recovery *r)
{
	bool is_repair = r->purpose == RECOVERY_REPAIR;
	bool is_parked = recovery_has_role(r, OLD, ROLE_REPLICA);

	for (size_t i = 0; i < r->journal->node_count; i++) {
		enum reach reach = r->nodes[i].reach;

		if (was_sent_failover(r, i) && reach == REACH_SILENT && !is_repair)
			return recovery_mark_incomplete(
			    r, "Sentinel %s does not answer, and may still fail over",
			    RECOVERY_ADDR(r, i));
		/*
		 * The dead Sentinel may have saved the promotion, and would announce it after a
		 * restart.
		 */
		if (was_sent_failover(r, i) && reach == REACH_DEAD && r->other_masters != 0 &&
		    (is_parked || !is_repair))
			return recovery_mark_incomplete(
			    r, "Sentinel %s died after it had promoted a replica",
			    RECOVERY_ADDR(r, i));
		if (is_parked && is_about_to_fail_over(r, i))
			return recovery_mark_incomplete(r, "the Sentinels are about to replace %s",
							RECOVERY_ADDR(r, OLD));
	}
	return majority_answers(r);
}

static bool any_sentinel_answers(const struct recovery *r)
{
	for (size_t i = 0; i < r->journal->node_count; i++)
		if (r->journal->nodes[i].is_sentinel && r->nodes[i].reach == REACH_ANSWERED)
			return true;
	return false;
}

static bool follow_sentinels(struct recovery *r, const struct sentinel_instance *v)
{
	size_t master = reported_master(r, v);

	/*
	 * A repair can run much later, so a minority of Sentinels may have missed newer failovers.
	 */
	if (r->purpose == RECOVERY_REPAIR && !majority_answers(r))
		return false;
	if (r->purpose == RECOVERY_REPAIR && recovery_sentinel_is_busy(r))
		return recovery_mark_incomplete(r, "a Sentinel is failing over");
	if (recovery_has_role(r, master, ROLE_MASTER))
		return recovery_complete_promotion(r, master);
	if (!r->journal->progress.roles ||
	    (recovery_has_role(r, OLD, ROLE_REPLICA) && !recovery_points_at(r, OLD, OLD)))
		return true; /* the switchover left no role to correct */
	return recovery_mark_incomplete(r, "the Sentinels name %s, which does not answer as master",
					endpoint_format(&v->addr, (char[ENDPOINT_TEXT_BYTES]){0}));
}

/*
 * Handles a group that the Sentinels no longer monitor: completes the promotion if the old master
 * replicates from a new master, else rolls back.
 */
static bool decide_without_sentinels(struct recovery *r)
{
	for (size_t i = OLD + 1; i < r->journal->node_count; i++)
		if (recovery_points_at(r, OLD, i) && recovery_has_role(r, i, ROLE_MASTER))
			return recovery_complete_promotion(r, i);
	return recovery_roll_back(r);
}

/* Two manual failovers at different Sentinels can get the same epoch, so that neither prevails. */
static bool is_contested(const struct recovery *r, const struct sentinel_instance *v)
{
	for (size_t i = 0; v->config_epoch > r->journal->epoch && i < r->journal->node_count; i++) {
		const struct sentinel_instance *other = &r->nodes[i].master;
		size_t master = has_view(r, i) ? reported_master(r, other) : OLD;

		if (master != OLD && other->config_epoch == v->config_epoch &&
		    !is_failing_over(r, i) && master != reported_master(r, v))
			return true;
	}
	return false;
}

bool recovery_fix_sentinel_roles(struct recovery *r)
{
	const struct sentinel_instance *v = newest_view(r);

	if (v && reported_master(r, v) != OLD && is_contested(r, v))
		return recovery_mark_incomplete(r, "two simultaneous failovers chose different "
						   "masters: send one more SENTINEL FAILOVER");
	if (v && reported_master(r, v) != OLD)
		return follow_sentinels(r, v);
	if (!r->journal->progress.roles)
		return recovery_roll_back(r);
	if (recovery_sentinel_is_busy(r)) {
		r->idle_ms = 0;
		abort_stuck_failover(r);
		return recovery_mark_incomplete(r, "a Sentinel is still failing over");
	}
	r->pending_ms = 0;
	if (!no_failover_is_coming(r)) {
		r->idle_ms = 0;
		return false;
	}
	return v || !any_sentinel_answers(r) ? recovery_roll_back(r) : decide_without_sentinels(r);
}
