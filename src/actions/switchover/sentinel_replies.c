/* Handles the replies to the commands of a Sentinel switchover. */
#include <stdio.h>

#include "actions/switchover/client_impact.h"
#include "actions/switchover/sentinel_switchover_private.h"

/* Enters `stage`. The current stage is marked as completed only if its command succeeded. */
static void enter_next_stage(struct sentinel_switchover *s, enum answer answer,
			     enum sentinel_stage stage, int64_t now_ms)
{
	if (answer == ANSWER_OK)
		steps_done(&s->run, stage, now_ms);
	else
		steps_enter(&s->run, stage, now_ms);
}

void sentinel_switchover_check_demotion(struct action *a, int64_t now_ms)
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

void sentinel_switchover_replied(struct action *a, const struct model *m, size_t index,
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
