/* Runs the stages of a Sentinel switchover (sentinel_switchover.h): when each one ends, which
 * command it sends, what the reply leads to, and what the journal records. */
#include "actions/switchover/sentinel_switchover.h"

#include <stdio.h>
#include <string.h>

#include "actions/failover/failover.h"
#include "actions/switchover/client_impact.h"
#include "actions/switchover/sentinel_switchover_private.h"
#include "analysis/failover/promotion_plan.h"
#include "analysis/reach/access.h"
#include "analysis/state/server_state.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/units.h"
#include "model/server_timing.h"

/* False once the queued demotion is cancelled, or no longer needed. */
static bool sentinel_switchover_needs_safeguards(const struct sentinel_switchover *s)
{
	return s->run.step < SWITCH_ABORT || s->run.rollback.phase == ROLLBACK_CANCEL_DEMOTION;
}

/* True if replica-priority and failover-timeout have their original values everywhere. */
static bool sentinel_switchover_is_restored(const struct sentinel_switchover *s)
{
	return sentinel_priority_is_restored(&s->target) && !s->timeout.changed;
}

/* --- stages: before writes are paused --------------------------------------------------------- */

#define HOLD_MS    (SENTINEL_DEMOTION_MS + 5000)
#define CLEANUP_MS 15000
#define ARM_MS     2000
#define RELINK_MS  3000

static const char *lost_writes_warning(const struct node *old)
{
	return server_is_replica(old)
		   ? ""
		   : "; writes to the old master are lost until the Sentinels demote it";
}

/* Aborts and returns true if another failover has started, or the fence no longer works. */
static bool abort_if_group_changed(struct action *a, const struct model *m, const struct group *g,
				   int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	const struct node *master = model_node(m, g->master_id);
	const struct node *old = model_node(m, s->run.old_id);
	bool is_replaced = master != NULL && master != old;
	bool is_running = group_failover_running(m, g, now_ms);
	char addr[ENDPOINT_TEXT_BYTES];

	s->is_overtaken |= is_replaced || is_running;
	if (is_replaced)
		switchover_abort(a, now_ms,
				 "nothing was sent: %s is master now, by another failover%s",
				 endpoint_format(&master->addr, addr), lost_writes_warning(old));
	else if (is_running)
		switchover_abort(a, now_ms, "nothing was sent: another failover has started%s",
				 lost_writes_warning(old));
	else if (s->fence_obstacle)
		switchover_abort(a, now_ms,
				 "nothing was changed: the master could not be fenced: %s",
				 s->fence_obstacle);
	else if (!sentinel_fence_still_fits(a, m))
		switchover_abort(a, now_ms,
				 "nothing was changed: a replica has joined or left the master");
	else
		return false;
	return true;
}

/* Lets the Sentinel choose the replica, at the cost of a slightly longer write pause. */
static void continue_without_choice(struct sentinel_switchover *s, int64_t now_ms)
{
	sentinel_priority_drop(&s->target, now_ms);
	steps_enter(&s->run, SWITCH_CATCH_UP, now_ms);
}

static void wait_until_seen(struct action *a, const struct model *m, const struct group *g,
			    int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	if (s->target.count == 0 || sentinel_priority_is_seen(a, m, g, &s->target))
		steps_done(&s->run, SWITCH_CATCH_UP, now_ms);
	else if (now_ms - s->run.since_ms > SENTINEL_INFO_SEEN_MS && s->target.is_automatic)
		continue_without_choice(s, now_ms);
	else if (now_ms - s->run.since_ms > SENTINEL_INFO_SEEN_MS)
		switchover_abort(a, now_ms,
				 "nothing was changed: the Sentinel has not read the new "
				 "replica-priority within 15 s");
	else
		snprintf(a->sheet.outcome, sizeof(a->sheet.outcome),
			 "waiting until the Sentinel has read the new replica-priority (10 s at "
			 "most)%s",
			 failover_writes_fail(a, m) ? "" : "; writes go on");
}

/*
 * True if replica i may be promoted: it is the chosen replica or, without a choice, an eligible one
 * with the lowest priority.
 */
static bool may_be_chosen(const struct sentinel_switchover *s, const struct model *m,
			  const struct forecast *f, size_t i)
{
	if (s->target.id != 0)
		return model_node_resolve(m, f->replicas[i].node_id) ==
		       model_node_resolve(m, s->target.id);
	return f->replicas[i].passed_over == 0 &&
	       f->replicas[i].priority == f->replicas[0].priority;
}

/*
 * Returns the first candidate that has not caught up, or NULL. Sets *count to the number of
 * candidates examined.
 */
static const struct node *find_lagging_candidate(const struct action *a, const struct model *m,
						 const struct group *g, int64_t now_ms,
						 size_t *count)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	struct forecast f;

	*count = 0;
	forecast_group(m, g, FORECAST_MANUAL, now_ms, &f, NULL);
	for (size_t i = 0; i < f.count; i++) {
		const struct node *n = model_node(m, f.replicas[i].node_id);

		if (!may_be_chosen(s, m, &f, i) || n == NULL)
			continue;
		(*count)++;
		if (s->run.step == SWITCH_CATCH_UP ? !steps_has_caught_up(&s->run, m, n)
						   : !steps_has_all_writes(&s->run, n))
			return n;
	}
	return NULL;
}

static void wait_for_catch_up(struct action *a, const struct model *m, const struct group *g,
			      int64_t now_ms)
{
	struct steps *r = a->switchover->steps;
	size_t count;
	const struct node *n = find_lagging_candidate(a, m, g, now_ms, &count);

	if (n != NULL)
		steps_wait_for_catch_up(a, m, n, now_ms);
	else if (count > 0)
		steps_done(r, SWITCH_TIMING, now_ms);
	else if (now_ms - r->since_ms > STEPS_CATCH_UP_MS)
		switchover_abort(a, now_ms, "nothing was changed: no replica can be promoted now");
}

/* --- stages: while writes wait ---------------------------------------------------------------- */

static void record_synced_replicas(struct sentinel_switchover *s, const struct model *m,
				   const struct group *g)
{
	s->synced_count = 0;
	for (size_t i = 0; i < g->member_count && s->synced_count < FORECAST_REPLICAS_MAX; i++)
		if (steps_has_all_writes(&s->run, model_node(m, g->member_ids[i])))
			s->synced_ids[s->synced_count++] = g->member_ids[i];
}

/* Returns a failover that a Sentinel has started since the action began, or NULL. */
static const struct failover_record *foreign_failover(const struct action *a, const struct model *m,
						      const struct group *g)
{
	const struct failover_record *f = failover_record_of(a, m, g);

	return f != NULL && f->leader_id != 0 && !failover_leader_gave_up(f) ? f : NULL;
}

/*
 * Requests the failover, unless somebody else's has begun during the pause. A second one could
 * promote another replica in the same epoch, so the switchover completes the first instead.
 */
static void start_failover(struct action *a, const struct model *m, const struct group *g,
			   int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	const struct failover_record *f = foreign_failover(a, m, g);

	if (f == NULL && s->is_overtaken) { /* the replicas may not have caught up */
		switchover_abort(a, now_ms, "nothing was changed: another failover interfered");
		return;
	}
	struct consent_answer answer = sentinel_replicas_check(a, m, CHANGE_ANNOUNCE);
	char obstacle[CONSENT_TEXT_BYTES];

	if (f == NULL && answer.verdict != CONSENT_GIVEN) {
		switchover_abort(a, now_ms, "nothing was changed: %s",
				 consent_text(a->consent, answer, obstacle));
		return;
	}
	steps_done(&s->run, SWITCH_FAILOVER, now_ms);
	if (f == NULL)
		return;
	s->sentinel_id = a->target_ids[0] = f->leader_id;
	s->requested_ms = now_ms;
	action_go_on(a, ACTION_ACCEPTED, "another failover has started; completing that one");
	action_step(a, now_ms, "%s", a->outcome);
	steps_enter(&s->run, SWITCH_READ_ONLY, now_ms);
}

static void arm(struct action *a, const struct model *m, const struct group *g, int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	a->switchover->demotion.was_sent = a->switchover->demotion.state == SAFEGUARD_READY;
	a->switchover->fence.offset = s->run.offset;
	if (a->switchover->demotion.was_sent || s->fence != FENCE_NONE)
		steps_done(&s->run, SWITCH_ARM, now_ms);
	else
		start_failover(a, m, g, now_ms);
}

/*
 * True once the old master has replied to the queued demotion, to the change of
 * min-replicas-to-write, and to the placeholder replicas.
 */
static bool is_armed(const struct action *a)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	bool has_placeholders =
	    a->switchover->demotion.was_sent && s->fence != FENCE_NONE && s->run.demotion_is_queued;

	return (!a->switchover->demotion.was_sent ||
		a->switchover->demotion.state != SAFEGUARD_READY) &&
	       (s->fence == FENCE_NONE || s->fence == FENCE_RAISED) &&
	       (!has_placeholders || a->switchover->fence.placeholders != SAFEGUARD_READY);
}

/*
 * Delays SENTINEL FAILOVER until the old master's safeguards are confirmed, because their commands
 * could otherwise arrive after the pause has expired.
 */
static void wait_until_armed(struct action *a, const struct model *m, const struct group *g,
			     int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	if (now_ms > s->run.held_until_ms || s->run.lapsed ||
	    a->switchover->demotion.state == SAFEGUARD_TRIGGERED)
		switchover_abort(a, now_ms,
				 "nothing was changed: the pause of writes ended too early");
	else if (is_armed(a))
		start_failover(a, m, g, now_ms);
	else if (now_ms - s->run.since_ms > ARM_MS + a->failover.stall_allowance_ms)
		switchover_abort(a, now_ms,
				 "nothing was changed: the master did not answer in time");
}

static void wait_for_drain(struct action *a, const struct model *m, const struct group *g,
			   int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	size_t count;

	steps_record_offset(a, m);
	s->is_overtaken = foreign_failover(a, m, g) != NULL;
	if (now_ms > s->run.held_until_ms)
		switchover_abort(a, now_ms, STEPS_NOT_RENEWED);
	else if ((s->is_overtaken && s->run.offset != FACT_UNKNOWN) ||
		 (find_lagging_candidate(a, m, g, now_ms, &count) == NULL && count > 0)) {
		record_synced_replicas(s, m, g);
		steps_require_all_writes(a);
		arm(a, m, g, now_ms);
	} else if (now_ms - s->run.paused_ms > STEPS_DRAIN_MS + a->failover.stall_allowance_ms &&
		   !abort_if_group_changed(a, m, g, now_ms))
		switchover_abort(a, now_ms, "nothing was changed: %s",
				 s->run.offset != FACT_UNKNOWN
				     ? "no replica had every write in time"
				     : "the master did not answer in time");
}

/* --- stages: after the promotion -------------------------------------------------------------- */

static bool is_demoted(const struct sentinel_switchover *s, const struct model *m)
{
	const struct node *n = model_node(m, s->run.old_id);

	return n == NULL || n->role_fast.role == ROLE_REPLICA || node_says_replica(n);
}

/* Waits up to HOLD_MS for the Sentinels to demote the old master, then continues anyway. */
static void wait_for_demotion(struct sentinel_switchover *s, const struct model *m, int64_t now_ms)
{
	if (is_demoted(s, m)) {
		steps_record_read_only(&s->run, now_ms);
		steps_done(&s->run, SWITCH_CLEANUP, now_ms);
	} else if (now_ms - s->run.since_ms > HOLD_MS) {
		s->run.lapsed = true; /* the pause is not renewed any more */
		steps_enter(&s->run, SWITCH_CLEANUP, now_ms);
	}
}

/*
 * Ends an aborted switchover. No write was lost if the old master kept its role and confirmed the
 * end of the pause.
 */
static void end_aborted(struct action *a, const struct model *m)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	char unrestored[SENTENCE_BYTES], waited[SENTENCE_BYTES] = "", took[UNITS_BYTES];
	char note[ROLLBACK_NOTE_BYTES];
	int64_t waited_ms = s->is_overtaken ? FACT_UNKNOWN : sentinel_switchover_waited_ms(a);

	sentinel_switchover_format_unrestored(a, m, unrestored, sizeof(unrestored));
	a->switchover->claim = waited_ms != FACT_UNKNOWN ? CLAIM_NO_LOSS : CLAIM_NOTHING;
	if (waited_ms != FACT_UNKNOWN)
		snprintf(waited, sizeof(waited), "; no write was lost, writes waited %s",
			 units_duration(waited_ms, took));
	action_end(a, s->in_doubt ? ACTION_UNKNOWN : ACTION_FAILED, "%s%s%s%s", s->run.why, waited,
		   rollback_pause_note(a, note), unrestored);
}

/* The result counts the full resyncs. With clients, their wait leaves the time for that. */
static bool waits_for_links(struct action *a, int64_t now_ms)
{
	const struct steps *r = a->switchover->steps;

	if (!client_impact_is_none(a) || r->full_syncs != FACT_UNKNOWN ||
	    now_ms - r->since_ms > RELINK_MS)
		return false;
	snprintf(a->sheet.outcome, sizeof(a->sheet.outcome), "waiting for the replicas to connect");
	return true;
}

static void wait_for_cleanup(struct action *a, const struct model *m, int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	if (!sentinel_switchover_is_restored(s) && now_ms - s->run.since_ms <= CLEANUP_MS)
		snprintf(a->sheet.outcome, sizeof(a->sheet.outcome),
			 "waiting up to %d s to restore the changed settings", CLEANUP_MS / 1000);
	else if (s->run.why[0] != '\0')
		end_aborted(a, m);
	else if (!client_impact_waits(a, now_ms) && !waits_for_links(a, now_ms))
		steps_done(&s->run, SWITCH_DONE, now_ms);
}

/*
 * Advances after the group was removed from the Sentinels, which then no longer promote or demote
 * any node.
 */
static void advance_without_sentinels(struct action *a, const struct model *m, int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	if (s->run.step <= SWITCH_EXPIRE)
		switchover_abort(a, now_ms,
				 "the Sentinels no longer watch %s, its master is as before",
				 a->subject);
	else if (s->run.step == SWITCH_ANNOUNCE || s->run.step == SWITCH_REASSIGN)
		steps_enter(&s->run, SWITCH_STEP_DOWN, now_ms);
	else if (s->run.step == SWITCH_HOLD)
		wait_for_demotion(s, m, now_ms);
	else if (s->run.step == SWITCH_CLEANUP)
		wait_for_cleanup(a, m, now_ms);
}

/* Starts the first stage of the switchover. If the operator selected no replica, redoubt may choose
 * one that is nearer or shortens the pause. Later calls do nothing. */
static void sentinel_switchover_begin(struct action *a, const struct model *m,
				      const struct group *g, int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	if (s->run.since_ms != 0)
		return;
	s->run.since_ms = now_ms;
	if (g != NULL)
		sentinel_priority_choose(a, m, g);
}

/* Enters the next stage if the model shows that the current one is complete, or aborts the
 * switchover if it cannot go on. g is NULL if no Sentinel monitors the group any more. */
static void sentinel_switchover_advance(struct action *a, const struct model *m,
					const struct group *g, int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	sentinel_switchover_begin(a, m, g, now_ms);
	if (g == NULL) {
		advance_without_sentinels(a, m, now_ms);
		return;
	}
	sentinel_promotion_check_leader(a, m, g);
	if (s->run.step <= SWITCH_TIMING && abort_if_group_changed(a, m, g, now_ms))
		return;
	if (a->switchover->must_wait &&
	    (s->run.step == SWITCH_CATCH_UP || s->run.step == SWITCH_TIMING))
		steps_enter(&s->run, SWITCH_CATCH_UP, now_ms);
	else if (s->run.step == SWITCH_CHOOSE && s->target.is_automatic &&
		 s->target.refusal[0] != '\0')
		continue_without_choice(s, now_ms);
	else if (s->run.step == SWITCH_CHOOSE && sentinel_priority_is_set(&s->target))
		steps_done(&s->run, SWITCH_SEEN, now_ms);
	else if (s->run.step == SWITCH_SEEN)
		wait_until_seen(a, m, g, now_ms);
	else if (s->run.step == SWITCH_CATCH_UP)
		wait_for_catch_up(a, m, g, now_ms);
	else if (s->run.step == SWITCH_TIMING)
		sentinel_timing_wait(a, m, g, now_ms);
	else if (s->run.step == SWITCH_READ_ONLY && s->run.demotion_is_queued)
		steps_enter(&s->run, SWITCH_PROMOTION, now_ms);
	else if (s->run.step == SWITCH_DRAIN)
		wait_for_drain(a, m, g, now_ms);
	else if (s->run.step == SWITCH_ARM)
		wait_until_armed(a, m, g, now_ms);
	else if (s->run.step == SWITCH_PROMOTION || s->run.step == SWITCH_EXPIRE)
		sentinel_promotion_wait(a, m, g, now_ms);
	else if (s->run.step == SWITCH_ANNOUNCE)
		sentinel_promotion_wait_for_sentinels(a, m, g, now_ms);
	else if (s->run.step == SWITCH_HOLD)
		wait_for_demotion(s, m, now_ms);
	else if (s->run.step == SWITCH_CLEANUP)
		wait_for_cleanup(a, m, now_ms);
}

/* --- replies ---------------------------------------------------------------------------------- */

/* Enters `stage`. The current stage is marked as completed only if its command succeeded. */
static void enter_next_stage(struct sentinel_switchover *s, enum answer answer,
			     enum sentinel_stage stage, int64_t now_ms)
{
	if (answer == ANSWER_OK)
		steps_done(&s->run, stage, now_ms);
	else
		steps_enter(&s->run, stage, now_ms);
}

/* Updates the switchover's state from the demotion that is queued at the old master: whether it
 * still waits for the pause to end, or has already run. */
static void sentinel_switchover_check_demotion(struct action *a, int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	if (!a->switchover->demotion.was_sent || !sentinel_switchover_needs_safeguards(s))
		return;
	s->run.demotion_is_queued = a->switchover->demotion.state == SAFEGUARD_PLACED ||
				    a->switchover->demotion.state == SAFEGUARD_TRIGGERED;
	if (a->switchover->demotion.state == SAFEGUARD_TRIGGERED) {
		steps_record_read_only(&s->run, now_ms);
		s->run.maybe_demoted = true;
	}
}

/* Handles the reply to the first CLIENT PAUSE, or to a renewal. */
static void handle_pause_reply(struct action *a, const struct model *m,
			       const struct action_reply *reply, int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	const struct node *old = model_node(m, s->run.old_id);

	steps_pause_replied(&s->run, s->run.step == SWITCH_PAUSE, reply->answer, now_ms);
	if (s->run.step != SWITCH_PAUSE)
		return;
	if (reply->answer != ANSWER_OK) {
		switchover_abort(a, now_ms,
				 "nothing was changed: the master does not pause writes: %s",
				 reply->text);
	} else {
		if (old != NULL)
			client_impact_begin(a, m, old, s->run.renewed_ms, false);
		steps_done(&s->run, SWITCH_DRAIN, now_ms);
	}
}

/*
 * Without a reply, SENTINEL FAILOVER may still run. INPROG means that somebody else was faster;
 * that failover loses no write either, provided that the pause continues.
 */
static void handle_failover_reply(struct action *a, const struct action_reply *reply,
				  int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	if (reply->answer != ANSWER_REFUSED || reply->error == ERROR_INPROG) {
		s->requested_ms = now_ms;
		s->failover_unconfirmed = steps_reply_is_missing(reply->answer);
		action_accepted(a, reply->text);
		steps_done(&s->run, SWITCH_READ_ONLY, now_ms);
		return;
	}
	switchover_abort(a, now_ms, "nothing was changed: the Sentinel refused: %s", reply->text);
}

static void handle_reassign_reply(struct sentinel_switchover *s, const struct action_reply *reply,
				  int64_t now_ms)
{
	s->requested_ms = now_ms;
	s->failover_unconfirmed = steps_reply_is_missing(reply->answer);
	s->leader_is_gone = reply->answer != ANSWER_OK && reply->error != ERROR_INPROG;
	enter_next_stage(s, reply->answer, s->run.new_id != 0 ? SWITCH_ANNOUNCE : SWITCH_PROMOTION,
			 now_ms);
}

static void handle_priority_reply(struct action *a, const struct model *m, size_t index,
				  const struct action_reply *reply, int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	size_t change = s->run.commands[index].part;
	char addr[ENDPOINT_TEXT_BYTES];

	if (sentinel_priority_replied(&s->target, (enum sentinel_stage)s->run.commands[index].step,
				      change, reply, now_ms) ||
	    s->run.step != SWITCH_CHOOSE)
		return;
	if (s->target.is_automatic) {
		snprintf(s->target.refusal, sizeof(s->target.refusal), "%s", reply->text);
		return;
	}
	switchover_abort(a, now_ms, "nothing was changed: replica-priority of %s: %s",
			 address_of(m, s->target.changes[change].node_id, addr), reply->text);
}

/* Without a reply, REPLICAOF may still have demoted the old master. */
static void handle_read_only_reply(struct action *a, const struct model *m, enum answer answer,
				   int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	if (answer == ANSWER_OK) {
		steps_record_read_only(&s->run, now_ms);
		action_note_demotion(a, m, s->run.old_id, now_ms);
	}
	s->run.maybe_demoted = answer != ANSWER_REFUSED;
	enter_next_stage(s, answer, SWITCH_PROMOTION, now_ms);
}

static void handle_timeout_reply(struct sentinel_switchover *s, const struct action_reply *reply,
				 int64_t now_ms)
{
	if (reply->answer == ANSWER_OK && s->run.step == SWITCH_EXPIRE)
		s->run.done_ms[SWITCH_EXPIRE] = now_ms;
	sentinel_timeout_replied(&s->timeout, reply, now_ms);
}

/* From 7.0 on, SENTINEL SET reports a failed rewrite (sentinel.c:sentinelFlushConfigAndReply). */
static void report_save_failure(struct action *a, const struct model *m,
				const struct action_reply *reply, int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	char addr[ENDPOINT_TEXT_BYTES];

	if (s->timeout.cannot_save || reply->detail != DETAIL_CONFIG_NOT_SAVED)
		return;
	s->timeout.cannot_save = true;
	action_step(a, now_ms,
		    "Sentinel %s cannot save its configuration: make its directory writable, then "
		    "run SENTINEL FLUSHCONFIG on every Sentinel",
		    address_of(m, s->timeout.sentinel_id, addr));
}

static void sentinel_switchover_replied(struct action *a, const struct model *m, size_t index,
					const struct action_reply *reply, int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	if (index >= a->command_count)
		return;
	switch (rollback_replied(a, index, reply->answer, now_ms) ? SWITCH_ABORT
								  : s->run.commands[index].step) {
	case SWITCH_CHOOSE:
	case SWITCH_RESTORE_PRIORITY:
		handle_priority_reply(a, m, index, reply, now_ms);
		break;
	case SWITCH_PAUSE:
		handle_pause_reply(a, m, reply, now_ms);
		break;
	case SWITCH_FAILOVER:
		handle_failover_reply(a, reply, now_ms);
		break;
	case SWITCH_READ_ONLY:
		handle_read_only_reply(a, m, reply->answer, now_ms);
		break;
	case SWITCH_STEP_DOWN:
		sentinel_step_down_replied(a, m, s->run.commands[index].part, reply, now_ms);
		break;
	case SWITCH_REJOIN:
		sentinel_rejoin_replied(a, m, reply->answer, now_ms);
		break;
	case SWITCH_TIMEOUT:
		report_save_failure(a, m, reply, now_ms);
		handle_timeout_reply(s, reply, now_ms);
		break;
	case SWITCH_FENCE:
		sentinel_fence_replied(a, s->run.commands[index].part, reply, now_ms);
		break;
	case SWITCH_REASSIGN:
		handle_reassign_reply(s, reply, now_ms);
		break;
	case SWITCH_UNPAUSE:
		s->run.released_ms = now_ms;
		enter_next_stage(s, reply->answer, sentinel_stage_after_unpause(a, m), now_ms);
		break;
	case SWITCH_DISCONNECT:
		enter_next_stage(s, reply->answer, SWITCH_HOLD, now_ms);
		break;
	case SWITCH_REWRITE:
		enter_next_stage(s, reply->answer, SWITCH_CLEANUP,
				 now_ms); /* the verification reports a failure */
		break;
	default:
		break;
	}
	if (s->run.step == SWITCH_CLEANUP)
		sentinel_switchover_advance(a, m, model_group(m, a->on.group_id), now_ms);
}

/* --- the journal: the settings that may change, and the progress ------------------------------ */

/*
 * Records the failover-timeout of every reachable Sentinel, because the leader is chosen only just
 * before the pause.
 */
static void add_timeouts(struct journal *j, const struct model *m, const struct group *g)
{
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		const struct node *n = model_node(m, v->sentinel_id);

		if (n && node_is_connected(n) && v->facts.failover_timeout_ms > 0)
			journal_add_setting(j, n->id, SETTING_TIMEOUT, v->facts.failover_timeout_ms,
					    JOURNAL_TIMEOUT_END_MS);
	}
}

/* Adds the settings that the switchover may change to a journal, after journal_begin. */
static void sentinel_switchover_journal(struct action *a, const struct model *m,
					const struct group *g, int64_t now_ms, struct journal *j)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	sentinel_switchover_begin(a, m, g, now_ms);
	sentinel_fence_plan(a, m);
	if (s->fence == FENCE_PLANNED)
		journal_add_setting(j, a->master_id, SETTING_FENCE, a->switchover->fence.before,
				    a->switchover->fence.replicas);
	for (size_t i = 0; i < s->target.count; i++) {
		const struct priority_change *c = &s->target.changes[i];

		journal_add_setting(j, c->node_id, SETTING_PRIORITY, c->before, c->during);
	}
	add_timeouts(j, m, g);
}

static void record_settings(const struct action *a, struct journal *j)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	/* Sentinels rewrite the old master's file only if they demote it themselves. */
	bool is_untouched = s->run.step >= SWITCH_CLEANUP && s->run.done_ms[SWITCH_UNPAUSE] != 0;

	for (size_t i = 0; i < s->target.count; i++) {
		const struct priority_change *c = &s->target.changes[i];

		if (c->state != PRIORITY_PLANNED)
			journal_record_setting(j, c->node_id, SETTING_PRIORITY,
					       c->state == PRIORITY_DONE);
	}
	if (s->timeout.during != 0)
		journal_record_setting(j, s->timeout.sentinel_id, SETTING_TIMEOUT,
				       !s->timeout.changed);
	if (s->fence >= FENCE_RAISING)
		journal_record_setting(
		    j, a->master_id, SETTING_FENCE,
		    s->fence == FENCE_LOWERED &&
			(j->progress.has_saved_demotion || j->progress.asked == 0 || is_untouched));
}

static void sentinel_switchover_progress(const struct action *a, struct journal *j)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	struct journal_progress *p = &j->progress;
	size_t leader = journal_find_node(j, s->sentinel_id);

	bool is_requesting = s->run.step == SWITCH_FAILOVER || s->run.step == SWITCH_REASSIGN;

	if ((is_requesting ? s->run.sent : s->requested_ms != 0) && leader != JOURNAL_NONE)
		p->asked |= UINT64_C(1) << leader;
	for (size_t i = 0; i < s->other_count; i++) {
		size_t node = journal_find_node(j, s->others[i].id);

		if (s->others[i].sent_master_id != 0 && node != JOURNAL_NONE)
			p->repointed |= UINT64_C(1) << node;
	}
	steps_progress(&s->run, p);
	p->has_saved_demotion = s->run.done_ms[SWITCH_REWRITE] != 0;
	p->saw_two_promoted = s->saw_two_promoted;
	p->roles |= a->switchover->demotion.was_sent || p->asked != 0;
	if (!a->suspended && a->switchover->demotion.state != SAFEGUARD_TRIGGERED)
		p->demotion_queued = a->switchover->demotion.state == SAFEGUARD_PLACED;
	/* The queued demotion can also run during a recovery, when no step records it. */
	p->held |= p->demotion_queued && a->switchover->demotion.state == SAFEGUARD_TRIGGERED &&
		   s->run.why[0] == '\0';
	if (a->switchover->demotion.was_sent)
		number_parse(a->switchover->demotion.client_id,
			     strlen(a->switchover->demotion.client_id), 1, INT64_MAX,
			     &p->demotion_client_id);
	record_settings(a, j);
}

/* --- commands --------------------------------------------------------------------------------- */

bool sentinel_switchover_command(const struct action *a, const struct model *m,
				 enum sentinel_stage stage, struct action_command *out)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	const struct node *old = model_node(m, s->run.old_id);
	const struct endpoint parking =
	    step_down_parking_address(old ? &old->addr : &a->master.addr);

	if (stage == SWITCH_PAUSE)
		steps_pause_command(&s->run, out);
	else if (stage == SWITCH_FAILOVER || stage == SWITCH_REASSIGN)
		ACTION_COMMAND(out, s->sentinel_id, "SENTINEL", "FAILOVER", a->subject);
	else if (stage == SWITCH_READ_ONLY)
		steps_replicaof_command(out, s->run.old_id, &parking);
	else if (stage == SWITCH_DISCONNECT)
		ACTION_COMMAND(out, s->run.old_id, "CLIENT", "KILL", "TYPE", "normal", "SKIPME",
			       "yes");
	else if (stage == SWITCH_REWRITE)
		ACTION_COMMAND(out, s->run.old_id, "CONFIG", "REWRITE");
	else if (stage == SWITCH_UNPAUSE)
		ACTION_COMMAND(out, s->run.old_id, "CLIENT", "UNPAUSE");
	else
		return false;
	return true;
}

/* --- choosing the next command ---------------------------------------------------------------- */

bool sentinel_switchover_holds_writes(const struct sentinel_switchover *s)
{
	return s->run.paused_ms != 0 && s->run.released_ms == 0 && s->run.step >= SWITCH_DRAIN &&
	       s->run.step <= SWITCH_HOLD;
}

static bool next_stage_command(struct action *a, const struct model *m, int64_t now_ms,
			       struct action_command *out)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	enum sentinel_stage stage = s->run.step;

	if (stage == SWITCH_ABORT)
		return rollback_next(a, now_ms, out);
	if (stage == SWITCH_STEP_DOWN)
		return sentinel_step_down_next(a, m, now_ms, out);
	if (stage == SWITCH_REJOIN)
		return sentinel_rejoin_next(a, m, now_ms, out);
	return steps_is_due(&s->run, now_ms) && sentinel_switchover_command(a, m, stage, out) &&
	       steps_send(a, stage, stage == SWITCH_PAUSE, now_ms);
}

/* Changes of failover-timeout are urgent, and may use all command slots but the last. */
static bool next_timeout_command(struct action *a, int64_t now_ms, struct action_command *out)
{
	return a->command_count < ACTION_COMMANDS_MAX - 1 &&
	       sentinel_timeout_next(a, now_ms, out) && steps_record_command(a, SWITCH_TIMEOUT, 0);
}

/* REPLICAOF for the other replicas may use only the first half of the command slots. */
static bool next_repoint_command(struct action *a, const struct model *m, int64_t now_ms,
				 struct action_command *out)
{
	return a->command_count < ACTION_COMMANDS_MAX / 2 &&
	       sentinel_replicas_next(a, m, now_ms, out) &&
	       steps_record_command(a, SWITCH_REPOINT, 0);
}

/* Priority commands are sent in parallel to the stages. */
static bool next_priority_command(struct action *a, int64_t now_ms, struct action_command *out)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	enum sentinel_stage stage;
	size_t change;

	/* Priority changes may use only the first quarter of the command slots. */
	return a->command_count < ACTION_COMMANDS_MAX / 4 &&
	       sentinel_priority_next(&s->target, now_ms, out, &stage, &change) &&
	       steps_record_command(a, stage, change);
}

static bool sentinel_switchover_next(struct action *a, const struct model *m, int64_t now_ms,
				     struct action_command *out)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	const struct group *g = model_group(m, a->on.group_id);
	int before;

	if (action_is_over(a) || s->run.step == SWITCH_DONE)
		return false;
	if (s->run.down.in_progress)
		return steps_step_down(a, SWITCH_STEP_DOWN, NULL, now_ms, out);
	sentinel_switchover_check_demotion(a, now_ms);
	sentinel_priority_check_files(&s->target, m);
	do {
		before = s->run.step;
		sentinel_switchover_advance(a, m, g, now_ms);
	} while (s->run.step != before && !action_is_over(a));
	if (s->run.rollback.phase != ROLLBACK_NONE)
		sentinel_priority_restore(&s->target, now_ms);
	if (sentinel_switchover_holds_writes(s) &&
	    steps_renew_pause(a, m, SWITCH_PAUSE, now_ms, out))
		return true;
	return !action_is_over(a) &&
	       (sentinel_fence_next(a, out) || next_stage_command(a, m, now_ms, out) ||
		next_timeout_command(a, now_ms, out) || next_repoint_command(a, m, now_ms, out) ||
		next_priority_command(a, now_ms, out));
}

/* --- stopping and completion ------------------------------------------------------------------ */

static bool can_cancel(const struct action *a)
{
	return a->switchover->steps->step <= SWITCH_ARM;
}

static bool sentinel_switchover_stop(struct action *a, int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	if (can_cancel(a))
		switchover_abort(
		    a, now_ms,
		    s->run.step < SWITCH_PAUSE
			? "nothing was changed: stopped before writes were paused"
			: "nothing was changed: stopped before the Sentinel got the command");
	if (s->run.step == SWITCH_CLEANUP && s->run.why[0] != '\0' &&
	    sentinel_switchover_is_restored(s))
		action_end(a, ACTION_FAILED, "%s", s->run.why);
	return !action_is_over(a) &&
	       (sentinel_switchover_holds_writes(s) || s->run.step == SWITCH_ABORT ||
		s->run.step == SWITCH_REJOIN || !sentinel_switchover_is_restored(s));
}

bool sentinel_switchover_is_done(const struct action *a)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;

	return s->run.step == SWITCH_DONE;
}

uint32_t switchover_promoted_id(const struct action *a, int64_t *named_ms)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;

	*named_ms = s->run.done_ms[SWITCH_ANNOUNCE];
	return s->run.new_id;
}

static void rolled_back(struct action *a, int64_t now_ms)
{
	steps_enter(a->switchover->steps, SWITCH_CLEANUP, now_ms);
}

/*
 * The connection for the queued demotion is requested before the pause, because connecting takes
 * time.
 */
static enum safeguard_need sentinel_switchover_wants_demotion(const struct action *a,
							      uint32_t *node_id)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;

	*node_id = s->run.old_id;
	if (s->run.step < SWITCH_CATCH_UP || !sentinel_switchover_needs_safeguards(s))
		return SAFEGUARD_UNWANTED;
	return a->switchover->demotion.was_sent ? SAFEGUARD_NOW : SAFEGUARD_SOON;
}

static const struct switchover_ops sentinel_switchover_ops = {
    .next = sentinel_switchover_next,
    .replied = sentinel_switchover_replied,
    .stop = sentinel_switchover_stop,
    .can_cancel = can_cancel,
    .rollback_step = SWITCH_ABORT,
    .rolled_back = rolled_back,
    .progress = sentinel_switchover_progress,
    .waited_ms = sentinel_switchover_waited_ms,
    .probe_replied = sentinel_fence_probe_replied,
    .journal = sentinel_switchover_journal,
    .checklist = sentinel_switchover_checklist,
    .safeguards = sentinel_switchover_wants_demotion,
    .node_to_list = sentinel_leader_node_to_list,
    .handle_list = sentinel_leader_handle_list,
};

/* --- the plan --------------------------------------------------------------------------------- */

/* A write pause also blocks the Sentinels' hello messages, so it must be well below down-after. */
#define PAUSE_MIN_MS 600
#define PAUSE_MAX_MS 3000

static int64_t pause_limit(const struct group *g)
{
	const struct sentinel_view *best = group_best_view(g);
	int64_t down_after_ms = best != NULL ? best->facts.down_after_ms : FACT_UNKNOWN;

	if (down_after_ms == FACT_UNKNOWN || down_after_ms / 2 > PAUSE_MAX_MS)
		return PAUSE_MAX_MS;
	return down_after_ms / 2 < PAUSE_MIN_MS ? PAUSE_MIN_MS : down_after_ms / 2;
}

bool sentinel_switchover_possible(const struct action *a, const struct model *m,
				  const struct group *g, char *why, size_t size)
{
	const struct node *master = model_node(m, g->master_id);
	bool is_stalled = failover_awaits_master(a, m);

	why[0] = '\0';
	if (is_stalled && master->info_at_ms == 0)
		return true; /* the dialog waits for its version */
	if (node_is_hidden(master))
		access_describe(m, model_deployment(m, g->deployment_id), why, size);
	else if (master_runs_script(master))
		snprintf(why, size, "a script blocks the master");
	else if (!node_is_connected(master) && master_lacks_connections(master))
		snprintf(why, size, "redoubt cannot connect: the master has reached maxclients");
	else if (!is_stalled && (!failover_node_is_up(master) || !node_says_master(master)))
		snprintf(why, size, "the master does not answer");
	else if (server_was_loading(master))
		snprintf(why, size, "the master loads its data, and accepts no writes");
	else if (failover_hides_replicas(m, g))
		snprintf(why, size, "redoubt can query no replica: get access to one");
	else if (!node_version_from(master, 6, 2))
		snprintf(why, size, "writes can be paused from Redis 6.2 on, the master runs %s",
			 master->info.version);
	else if (client_pause_can_stick(master))
		snprintf(
		    why, size,
		    "the master runs %s, which can keep a pause of writes for ever: upgrade it "
		    "to 6.2.6 or later",
		    master->info.version);
	return why[0] == '\0';
}

bool sentinel_switchover_plan(struct action *a, const struct model *m, const struct group *g)
{
	struct sentinel_switchover *s = mem_alloc(sizeof(*s));

	*s = (struct sentinel_switchover){.sentinel_id = a->target_ids[0]};
	steps_init(&s->run, model_node(m, a->master_id), pause_limit(g));
	switchover_new(a, &sentinel_switchover_ops, &s->run)->sentinel = s;
	a->by_commands = true;
	sentinel_timeout_plan(&s->timeout, group_view_of(m, g, a->target_ids[0]));
	s->planned = sentinel_priority_plan(a, m, g, &s->target);
	return s->planned;
}

bool sentinel_switchover_is_planned(const struct action *a)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;

	return s->planned;
}
