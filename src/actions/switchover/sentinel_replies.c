/* What a switchover makes of the answers to its commands. */
#include "config.h"

#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "actions/switchover/client_impact.h"
#include "actions/switchover/sentinel_switchover_private.h"

#define STEP_DOWN_RETRY_MS 200
#define STEP_DOWN_MS       1500

/* What has no answer, or another one, is not told as done. */
static void go_on(struct sentinel_switchover *s, enum answer answer, enum sentinel_stage stage,
		  int64_t now_ms)
{
	if (answer == ANSWER_OK)
		steps_done(&s->run, stage, now_ms);
	else
		steps_enter(&s->run, stage, now_ms);
}

void sentinel_switchover_check_demotion(struct action *a, int64_t now_ms)
{
	struct sentinel_switchover *s = a->plan;

	if (!s->ordered || s->run.step > SWITCH_CANCEL_DEMOTION)
		return;
	s->run.order_holds = a->order.state == ORDER_PLACED || a->order.state == ORDER_CARRIED_OUT;
	if (a->order.state == ORDER_CARRIED_OUT) {
		steps_record_read_only(&s->run, now_ms);
		s->run.frozen = true;
	}
}

/* The first one, or one that only renews it. */
static void pause_answered(struct action *a, const struct model *m, enum answer answer,
			   const char *text, int64_t now_ms)
{
	struct sentinel_switchover *s = a->plan;
	const struct node *old = model_node(m, s->run.old_id);

	steps_pause_replied(&s->run, s->run.step == SWITCH_PAUSE, answer, now_ms);
	if (s->run.step != SWITCH_PAUSE)
		return;
	if (answer != ANSWER_OK) {
		/* Nor is a pause ended that somebody else may have made. */
		s->run.sent = answer != ANSWER_REFUSED;
		steps_abort(a, now_ms, "nothing was changed: the master does not pause writes: %s",
			    text);
	} else {
		if (old != NULL)
			client_impact_begin(a, m, old, s->run.renewed_ms, false);
		steps_done(&s->run, SWITCH_DRAIN, now_ms);
	}
}

/* No answer is no refusal: it may be carried out. */
static void sentinel_answered(struct action *a, enum answer answer, const char *text,
			      int64_t now_ms)
{
	struct sentinel_switchover *s = a->plan;

	if (answer != ANSWER_REFUSED) {
		s->asked_ms = now_ms;
		s->ask_unheard = steps_reply_is_missing(answer);
		action_go_on(a, ACTION_ACCEPTED, "%s", text);
		steps_done(&s->run, SWITCH_FREEZE, now_ms);
		return;
	}
	steps_abort(a, now_ms, "nothing was changed: the Sentinel refused: %s", text);
}

static void other_sentinel_answered(struct sentinel_switchover *s, enum answer answer,
				    const char *text, int64_t now_ms)
{
	s->asked_ms = now_ms;
	s->ask_unheard = steps_reply_is_missing(answer);
	s->orphaned = answer != ANSWER_OK && strncmp(text, "INPROG ", 7) != 0;
	go_on(s, answer, s->run.new_id != 0 ? SWITCH_NAMED : SWITCH_PROMOTION, now_ms);
}

static void unpause_answered(struct sentinel_switchover *s, enum answer answer, int64_t now_ms)
{
	/* A master that was silent meanwhile may have restarted: nobody knows what it has. */
	if (s->unpauses++ == 0 && answer == ANSWER_OK)
		s->run.released_ms = now_ms;
	if (steps_unpause_replied(&s->run, answer, now_ms) != UNPAUSE_AGAIN)
		steps_done(&s->run, SWITCH_TIDY, now_ms);
}

static void target_answered(struct action *a, const struct model *m, size_t index,
			    enum answer answer, const char *text, int64_t now_ms)
{
	struct sentinel_switchover *s = a->plan;
	size_t change = s->run.asked[index].part;
	char addr[ENDPOINT_TEXT_BYTES];

	if (sentinel_priority_replied(&s->target, (enum sentinel_stage)s->run.asked[index].step,
				      change, answer, text, now_ms) ||
	    s->run.step != SWITCH_CHOOSE)
		return;
	if (s->target.is_ours) {
		snprintf(s->target.refusal, sizeof(s->target.refusal), "%s", text);
		return;
	}
	steps_abort(a, now_ms, "nothing was changed: replica-priority of %s: %s",
		    steps_addr(m, s->target.changes[change].node_id, addr), text);
}

/* No answer is no refusal. */
static void freeze_answered(struct sentinel_switchover *s, enum answer answer, int64_t now_ms)
{
	if (answer == ANSWER_OK)
		steps_record_read_only(&s->run, now_ms);
	s->run.frozen = answer != ANSWER_REFUSED;
	go_on(s, answer, SWITCH_PROMOTION, now_ms);
}

/* It hangs or is dead, and clients find the new master without being sent away. Its standing order holds, and the Sentinels
 * demote it when it is back. */
static void leave_it(struct action *a, int64_t now_ms)
{
	client_impact_disconnected(a, now_ms);
	steps_enter(a->plan, SWITCH_TIDY, now_ms);
}

/* The last one of them tells. Without an answer it is told again: a replica that follows already changes nothing. */
static void step_down_answered(struct action *a, size_t index, enum answer answer, const char *text,
			       int64_t now_ms)
{
	struct sentinel_switchover *s = a->plan;
	enum step_down_result result = step_down_replied(&s->run.down, index, answer, text);

	if (s->run.step != SWITCH_STEP_DOWN || result == STEP_DOWN_OPEN)
		return;
	if (result == STEP_DOWN_YES) {
		a->unwritten = true;
		steps_record_read_only(&s->run, now_ms);
		client_impact_disconnected(a, now_ms);
		steps_done(&s->run, SWITCH_RELEASE, now_ms);
	} else if (result == STEP_DOWN_NO && s->run.down.how == STEP_DOWN_BARE) {
		steps_enter(&s->run, SWITCH_SEND_AWAY, now_ms);
	} else if (result == STEP_DOWN_PERHAPS && now_ms - s->run.since_ms > STEP_DOWN_MS) {
		leave_it(a, now_ms);
	} else {
		s->run.down.how = result == STEP_DOWN_NO ? STEP_DOWN_BARE : s->run.down.how;
		steps_resend_at(&s->run,
				result == STEP_DOWN_PERHAPS ? now_ms + STEP_DOWN_RETRY_MS : 0);
	}
}

/* The standing order may still hold if there is no answer. */
static void take_back_answered(struct steps *r, enum answer answer, int64_t now_ms)
{
	if (answer == ANSWER_OK || answer == ANSWER_REFUSED || !steps_retry(r, r->since_ms, now_ms))
		steps_enter(r, SWITCH_RESTORE_MASTER, now_ms);
}

static void timeout_answered(struct sentinel_switchover *s, enum answer answer, const char *text,
			     int64_t now_ms)
{
	if (answer == ANSWER_OK && s->run.step == SWITCH_RECALL)
		s->run.over_ms[SWITCH_RECALL] = now_ms;
	sentinel_timeout_replied(&s->recall, answer, text, now_ms);
}

/* From 7.0 on, SENTINEL SET reports a failed rewrite (sentinel.c:sentinelFlushConfigAndReply). */
static void note_unsaved(struct action *a, const struct model *m, const char *text, int64_t now_ms)
{
	struct sentinel_switchover *s = a->plan;
	char addr[ENDPOINT_TEXT_BYTES];

	if (s->recall.cannot_save || strstr(text, "Failed to save config") == NULL)
		return;
	s->recall.cannot_save = true;
	action_step(a, now_ms,
		    "Sentinel %s cannot save its configuration: make its directory writable, then "
		    "run SENTINEL FLUSHCONFIG on every Sentinel",
		    steps_addr(m, s->recall.sentinel_id, addr));
}

/* CONFIG REWRITE at the old master. */
static void file_answered(struct action *a, enum answer answer, const char *text, int64_t now_ms)
{
	struct sentinel_switchover *s = a->plan;

	a->unwritten = answer != ANSWER_OK && strstr(text, "without a config file") == NULL;
	if (a->unwritten)
		text_format(s->unwritten, sizeof(s->unwritten), "%s", text);
	go_on(s, answer, SWITCH_TIDY, now_ms);
}

void sentinel_switchover_replied(struct action *a, const struct model *m, size_t index,
				 enum answer answer, const char *text, int64_t now_ms)
{
	struct sentinel_switchover *s = a->plan;

	if (index >= a->command_count)
		return;
	switch (s->run.asked[index].step) {
	case SWITCH_CHOOSE:
	case SWITCH_RESTORE_PRIORITY:
	case SWITCH_FILE:
		target_answered(a, m, index, answer, text, now_ms);
		break;
	case SWITCH_PAUSE:
		pause_answered(a, m, answer, text, now_ms);
		break;
	case SWITCH_ASK:
		sentinel_answered(a, answer, text, now_ms);
		break;
	case SWITCH_FREEZE:
		freeze_answered(s, answer, now_ms);
		break;
	case SWITCH_STEP_DOWN:
		step_down_answered(a, s->run.asked[index].part, answer, text, now_ms);
		break;
	case SWITCH_CANCEL_DEMOTION:
		take_back_answered(&s->run, answer, now_ms);
		break;
	case SWITCH_TIMEOUT:
		note_unsaved(a, m, text, now_ms);
		timeout_answered(s, answer, text, now_ms);
		break;
	case SWITCH_FENCE:
		sentinel_fence_replied(a, s->run.asked[index].part, answer, text, now_ms);
		break;
	case SWITCH_ASK_OTHER:
		other_sentinel_answered(s, answer, text, now_ms);
		break;
	case SWITCH_RESTORE_MASTER:
		s->in_doubt |= steps_restore_master_replied(
		    &s->run, answer, "no replica was promoted", SWITCH_ABORT, now_ms);
		break;
	case SWITCH_RELEASE:
		s->run.released_ms = now_ms;
		go_on(s, answer, SWITCH_WRITE, now_ms);
		break;
	case SWITCH_SEND_AWAY:
		go_on(s, answer, SWITCH_HOLD, now_ms);
		break;
	case SWITCH_WRITE:
		file_answered(a, answer, text, now_ms);
		break;
	case SWITCH_ABORT:
		unpause_answered(s, answer, now_ms);
		break;
	default:
		break;
	}
	if (s->run.step == SWITCH_TIDY)
		sentinel_switchover_advance(a, m, model_group(m, a->on.group_id), now_ms);
}
