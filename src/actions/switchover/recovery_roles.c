/* Corrects the roles after an interrupted switchover: completes the promotion, or rolls it back. */
#include <stdio.h>
#include <string.h>

#include "actions/switchover/recovery_private.h"
#include "analysis/state/transition.h"
#include "model/majority.h"
#include "model/server_timing.h"

#define OLD JOURNAL_OLD_MASTER

/* Time to wait for commands of the interrupted switchover that a proxy may deliver late. */
#define LATE_COMMAND_MS 500
/*
 * Time to wait if the candidate refuses connections, which may only mean a closed port-forward. The
 * old master reconnects every second, so it gets a promoted candidate's replication id within this
 * time.
 */
#define RELINK_MS (2 * REPL_CRON_MS + 500)
/*
 * A cluster gives up a manual failover after 5 s, and pauses writes for twice as long (cluster.h:
 * CLUSTER_MF_TIMEOUT).
 */
#define CLUSTER_TIMEOUT_MS (2 * CLUSTER_MANUAL_MS + 1000)

/* True once no promotion or failover has been in progress for `ms`, so that no earlier command can
 * still be in transit. Always true in the final check (RECOVERY_CHECK). */
static bool recovery_is_idle_for(struct recovery *r, int64_t ms)
{
	r->idle_ms = r->idle_ms != 0 ? r->idle_ms : r->now_ms;
	return r->purpose == RECOVERY_CHECK || r->now_ms - r->idle_ms >= ms;
}

static void cancel_queued_demotion(struct recovery *r)
{
	char id[24];

	snprintf(id, sizeof(id), "%lld", (long long)r->journal->progress.demotion_client_id);
	if (r->journal->progress.demotion_client_id != 0 && recovery_is_same_process(r, OLD))
		RECOVERY_SEND(r, OLD, RECOVERY_RELEASE, "CLIENT", "KILL", "ID", id);
}

/*
 * Cancels the queued demotion, then ends the write pause early. Returns true if nothing is left to
 * send.
 */
static bool resume_writes(struct recovery *r)
{
	if (r->is_released || r->purpose == RECOVERY_CHECK || !r->journal->progress.paused ||
	    !recovery_is_same_process(r, OLD))
		return true;
	if (r->journal->progress.demotion_client_id != 0 && !r->is_cancelled) {
		cancel_queued_demotion(r);
		return recovery_mark_incomplete(r, "%s may still step down", RECOVERY_ADDR(r, OLD));
	}
	r->is_released = true;
	RECOVERY_SEND(r, OLD, RECOVERY_OPTIONAL, "CLIENT", "UNPAUSE");
	return recovery_mark_incomplete(r, "writes may be paused at %s", RECOVERY_ADDR(r, OLD));
}

static struct consent_answer repoint(struct recovery *r, size_t node, size_t master)
{
	struct consent_answer answer = recovery_point(r, node, master);

	if (answer.verdict != CONSENT_GIVEN)
		return answer;
	r->must_disconnect |= node == OLD;
	/* After a promotion, the verification saves the roles. */
	if (r->journal->kind == KIND_SENTINEL && r->journal->rewrite != REWRITE_NEVER &&
	    (master == OLD || !r->journal->progress.roles))
		r->stale_files |= NODE_BIT(node);
	return answer;
}

/*
 * Disconnects the old master's clients only after REPLICAOF has succeeded, because CLIENT KILL also
 * cancels the queued demotion.
 */
static void disconnect_clients(struct recovery *r)
{
	if (!r->must_disconnect || recovery_identify(r, OLD).verdict != CONSENT_GIVEN)
		return;
	r->must_disconnect = false;
	RECOVERY_SEND(r, OLD, RECOVERY_OPTIONAL, "CLIENT", "KILL", "TYPE", "normal");
	RECOVERY_SEND(r, OLD, RECOVERY_OPTIONAL, "CLIENT", "KILL", "TYPE", "pubsub");
}

static bool has_original_replid(const struct recovery *r)
{
	return strcmp(r->nodes[OLD].info.replid, r->journal->replid) == 0;
}

bool recovery_never_stepped_down(const struct recovery *r)
{
	return r->journal->kind == KIND_REPLICATION && recovery_is_same_process(r, OLD) &&
	       recovery_has_role(r, OLD, ROLE_MASTER) && has_original_replid(r);
}

static bool is_parked(const struct recovery *r, size_t node)
{
	return recovery_points_at(r, node, node);
}

static bool must_be_repointed(const struct recovery *r, size_t node)
{
	return recovery_points_at(r, node, OLD) || is_parked(r, node) ||
	       (node == OLD && recovery_has_role(r, OLD, ROLE_MASTER));
}

/* Points a node at the new master. Returns true if the consent excludes only that node. */
static bool attach_or_skip(struct recovery *r, size_t node, size_t master)
{
	struct consent_answer answer = repoint(r, node, master);

	r->awaits_load |=
	    answer.verdict == CONSENT_AWAITS_REPLY && r->nodes[node].info.loading == 1;
	if (!consent_is_refusal(answer))
		return recovery_mark_incomplete(r, "%s does not replicate from the new master",
						RECOVERY_ADDR(r, node));
	if (consent_has_old_history(&r->consent, node) &&
	    (answer.server == master || (node == OLD && answer.verdict == CONSENT_OWN_WRITES)))
		return recovery_hand_over(r, answer, master);
	if (recovery_has_role(r, node, ROLE_MASTER))
		return recovery_mark_incomplete(r, "%s and %s are both masters: demote one",
						RECOVERY_ADDR(r, node), RECOVERY_ADDR(r, master));
	if (answer.verdict == CONSENT_OWN_WRITES && !recovery_is_same_process(r, master))
		return recovery_hand_over(r, answer, master);
	r->consent.servers[node].skipped =
	    answer.server == node ? answer.verdict : CONSENT_OWN_WRITES;
	return true;
}

/* Points the old master and its remaining replicas at the promoted node. Returns true if they all
 * replicate from it already. */
static bool recovery_complete_promotion(struct recovery *r, size_t master)
{
	bool is_done = true;

	r->result.master = master;
	r->idle_ms = 0;
	for (size_t i = 0; r->journal->progress.roles && i < r->journal->node_count; i++) {
		if (must_be_repointed(r, i) && !attach_or_skip(r, i, master))
			is_done = false;
		/* The other replicas stay with an old master that keeps its data. */
		if (i == OLD && !is_done && r->command_count == 0)
			break;
	}
	if (!is_done || !recovery_has_role(r, OLD, ROLE_REPLICA))
		return is_done;
	disconnect_clients(r);
	return resume_writes(r);
}

/* Points the replicas back at the old master if the switchover has pointed them elsewhere. */
static bool restore_replicas(struct recovery *r)
{
	bool is_done = true;

	for (size_t i = OLD + 1; i < r->journal->node_count; i++) {
		if (!(r->journal->progress.repointed & NODE_BIT(i)) ||
		    !recovery_has_role(r, i, ROLE_REPLICA) || recovery_points_at(r, i, OLD))
			continue;
		struct consent_answer answer = repoint(r, i, OLD);
		char obstacle[CONSENT_TEXT_BYTES];

		if (consent_is_refusal(answer))
			recovery_add_remark(r, "%s was skipped: %s", RECOVERY_ADDR(r, i),
					    consent_text(&r->consent, answer, obstacle));
		else
			is_done = recovery_mark_incomplete(
			    r, "%s does not replicate from the master", RECOVERY_ADDR(r, i));
	}
	return is_done;
}

/* True if the old master is still where the switchover put it, and has no master there. */
static bool is_stranded(const struct recovery *r)
{
	if (is_parked(r, OLD))
		return true;
	if (r->journal->kind == KIND_REPLICATION)
		return r->journal->candidate != JOURNAL_NONE &&
		       recovery_points_at(r, OLD, r->journal->candidate);
	for (size_t i = OLD; i < r->journal->node_count; i++)
		if (recovery_points_at(r, OLD, i))
			return !recovery_has_role(r, i, ROLE_MASTER);
	return false;
}

/*
 * The old master has copied another server, which has therefore been promoted. That rules out a
 * rollback. If that server has restarted since, only the plan can choose the next master.
 */
static bool leave_to_its_master(struct recovery *r)
{
	size_t master = journal_find_addr(r->journal, &r->nodes[OLD].info.master);

	if (r->nodes[OLD].info.master_link_up == 1)
		return true;
	if (master == JOURNAL_NONE || master == OLD)
		master = r->journal->candidate;
	if (master != JOURNAL_NONE && r->nodes[master].reach == REACH_ANSWERED &&
	    !recovery_is_same_process(r, master))
		return recovery_hand_over(r, (struct consent_answer){CONSENT_STRANGER, master},
					  CONSENT_NONE);
	return recovery_mark_incomplete(r, "%s has replicated from another master since",
					RECOVERY_ADDR(r, OLD));
}

/* Makes the old master accept writes again. Returns true once it does. */
static bool recovery_roll_back(struct recovery *r)
{
	if (r->nodes[OLD].reach != REACH_ANSWERED)
		return recovery_mark_incomplete(r, "the old master %s does not answer",
						RECOVERY_ADDR(r, OLD));
	if (r->journal->progress.roles && !recovery_is_idle_for(r, LATE_COMMAND_MS))
		return recovery_mark_incomplete(r, "no replica was promoted");
	if (recovery_has_role(r, OLD, ROLE_MASTER)) {
		r->result.master = OLD;
		return resume_writes(r) && restore_replicas(r);
	}
	if (!r->journal->progress.roles)
		return true; /* this switchover did not demote the old master */
	if (!has_original_replid(r))
		return leave_to_its_master(r);
	if (!is_stranded(r))
		return recovery_mark_incomplete(r, "%s was pointed at another master",
						RECOVERY_ADDR(r, OLD));
	struct consent_answer answer = recovery_check_promotion(r, OLD);

	if (answer.verdict != CONSENT_GIVEN)
		return recovery_hand_over(r, answer, CONSENT_NONE);
	r->old_was_writable = true;
	cancel_queued_demotion(r);
	recovery_promote(r, OLD);
	return recovery_mark_incomplete(r, "%s is a replica, and no server is master",
					RECOVERY_ADDR(r, OLD));
}

/* --- under Sentinels: the one with the highest epoch determines the master -------------------- */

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

/* Adds the commands that give the servers the roles that the Sentinels report, and sets
 * r->result.master. Returns true if the roles are already correct. */
static bool recovery_fix_sentinel_roles(struct recovery *r)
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

/* --- standalone ------------------------------------------------------------------------------- */

/*
 * Handles an interruption between the demotion and the promotion, when the old master and the
 * candidate replicate from each other.
 */
static bool decide_without_master(struct recovery *r, size_t candidate)
{
	if (r->nodes[candidate].reach != REACH_ANSWERED && r->purpose == RECOVERY_REPAIR)
		return recovery_mark_incomplete(
		    r, "%s may have been master and is down: start it, or fail over",
		    RECOVERY_ADDR(r, candidate));
	if (!recovery_is_idle_for(r, r->nodes[candidate].reach == REACH_ANSWERED ? LATE_COMMAND_MS
										 : RELINK_MS))
		return recovery_mark_incomplete(r, "no server is master");
	if (r->nodes[OLD].reach != REACH_ANSWERED || r->attempts[candidate] > 0 ||
	    !recovery_promote(r, candidate))
		return recovery_roll_back(r);
	return recovery_mark_incomplete(r, "%s is a replica, and no server is master",
					RECOVERY_ADDR(r, candidate));
}

/* A repair runs so late that anybody may have promoted a restarted server. */
static bool may_have_been_promoted(const struct recovery *r, size_t node)
{
	return r->journal->kind == KIND_CLUSTER || r->purpose == RECOVERY_REPAIR ||
	       recovery_is_same_process(r, node) || r->consent.servers[node].may_be_promoted;
}

/* Returns a master other than the old one; the candidate comes first in the journal. */
static size_t find_new_master(const struct recovery *r)
{
	for (size_t i = OLD + 1; i < r->journal->node_count; i++)
		if (recovery_has_role(r, i, ROLE_MASTER) && may_have_been_promoted(r, i))
			return i;
	return JOURNAL_NONE;
}

/* True while the old master carries out FAILOVER, which ends by itself. */
static bool is_running_failover(const struct recovery *r)
{
	const char *state = r->nodes[OLD].info.failover_state;

	return r->nodes[OLD].reach == REACH_ANSWERED && state[0] != '\0' &&
	       strcmp(state, "no-failover") != 0;
}

/*
 * Call if another replica than the candidate is master. True if somebody else promoted it just
 * before the switchover pointed the old master at the candidate.
 */
static bool was_overtaken(const struct recovery *r)
{
	return r->purpose != RECOVERY_REPAIR && is_stranded(r);
}

static bool standalone_roles(struct recovery *r)
{
	size_t candidate = r->journal->candidate, master = find_new_master(r);

	if (is_running_failover(r))
		return recovery_mark_incomplete(r, "%s is still handing over",
						RECOVERY_ADDR(r, OLD));
	if (master != JOURNAL_NONE && recovery_has_role(r, OLD, ROLE_MASTER))
		return recovery_mark_incomplete(r, "%s and %s are both masters: demote one",
						RECOVERY_ADDR(r, OLD), RECOVERY_ADDR(r, master));
	for (size_t i = master + 1; master != JOURNAL_NONE && i < r->journal->node_count; i++)
		if (recovery_has_role(r, i, ROLE_MASTER) && (r->other_masters & NODE_BIT(i)))
			return recovery_mark_incomplete(r, "%s and %s are both masters: demote one",
							RECOVERY_ADDR(r, master),
							RECOVERY_ADDR(r, i));
	if (master != JOURNAL_NONE && master != candidate && was_overtaken(r))
		repoint(r, OLD, master);
	if (master != JOURNAL_NONE && master != candidate && !recovery_points_at(r, OLD, master))
		return recovery_mark_incomplete(r, "%s is master, and was not chosen",
						RECOVERY_ADDR(r, master));
	if (master != JOURNAL_NONE)
		return recovery_complete_promotion(r, master);
	if (!r->journal->progress.roles || candidate == JOURNAL_NONE ||
	    recovery_never_stepped_down(r))
		return recovery_roll_back(r);
	if (r->nodes[candidate].reach == REACH_SILENT && r->journal->nodes[candidate].node_id != 0)
		return recovery_mark_incomplete(r, "%s does not answer, and may have been promoted",
						RECOVERY_ADDR(r, candidate));
	if (recovery_has_role(r, OLD, ROLE_REPLICA) && !is_stranded(r))
		return true; /* the old master has since been pointed at another master */
	if (recovery_has_role(r, candidate, ROLE_REPLICA) &&
	    !recovery_points_at(r, candidate, OLD) && !is_parked(r, OLD))
		return true;
	return recovery_has_role(r, OLD, ROLE_MASTER) ? recovery_roll_back(r)
						      : decide_without_master(r, candidate);
}

/* --- cluster ---------------------------------------------------------------------------------- */

/*
 * Only checks the roles: a cluster completes or aborts its failover by itself, and the write pause
 * expires after a second.
 */
static bool cluster_roles(struct recovery *r)
{
	size_t master = find_new_master(r);

	if (master != JOURNAL_NONE && recovery_has_role(r, OLD, ROLE_MASTER))
		return recovery_mark_incomplete(r, "the old master %s is still master",
						RECOVERY_ADDR(r, OLD));
	if (master == JOURNAL_NONE && !recovery_has_role(r, OLD, ROLE_MASTER))
		return recovery_mark_incomplete(r, "no master of the shard answers");
	if (master == JOURNAL_NONE && r->journal->progress.roles &&
	    !recovery_is_idle_for(r, CLUSTER_TIMEOUT_MS))
		return recovery_mark_incomplete(r, "the cluster may still promote the replica");
	r->result.master = master != JOURNAL_NONE ? master : OLD;
	return true;
}

bool recovery_fix_roles(struct recovery *r)
{
	if (r->needs_old_master && r->nodes[OLD].reach != REACH_ANSWERED)
		return recovery_mark_incomplete(r, "%s does not answer", RECOVERY_ADDR(r, OLD));
	if (r->journal->kind == KIND_CLUSTER)
		return cluster_roles(r);
	if (recovery_detach_copies(r))
		return recovery_mark_incomplete(r, "replicas are about to copy an unfit server");
	return r->journal->kind == KIND_SENTINEL ? recovery_fix_sentinel_roles(r)
						 : standalone_roles(r);
}
