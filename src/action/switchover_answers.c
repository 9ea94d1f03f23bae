/* What a switchover makes of the answers to its commands. */
#include "config.h"

#include <stdio.h>
#include <string.h>

#include "action/felt.h"
#include "action/switchover_private.h"
#include "base/text.h"

#define THAW_MS            15000
#define THAW_RETRY_MS      500
#define STEP_DOWN_RETRY_MS 200
#define STEP_DOWN_MS       1500
#define ORDER_WAIT_MS      200 /* a standing order leaves together with the question */

/* What has no answer, or another one, is not told as done. */
static void go_on(struct switchover *s, enum answer answer, enum switch_stage stage, int64_t now_ms)
{
	if (answer == ANSWER_OK)
		switchover_enter(s, stage, now_ms);
	else
		switchover_skip_to(s, stage, now_ms);
}

/* It holds from when it was sent on, at least. With a standing order the old master takes no write after its end. */
static void note_pause(struct switchover *s, int64_t now_ms)
{
	s->lapsed |=
	    !s->read_only && !s->order_holds && s->held_until_ms != 0 && now_ms > s->held_until_ms;
	s->held_until_ms = s->renewed_ms + s->limit_ms;
}

void switchover_note_read_only(struct switchover *s, int64_t now_ms)
{
	s->lapsed |= !s->read_only && !s->order_holds && now_ms > s->held_until_ms;
	s->read_only = true;
}

void switchover_note_order(struct action *a, int64_t now_ms)
{
	struct switchover *s = a->plan;

	if (!s->ordered || s->stage > SWITCH_TAKE_BACK)
		return;
	s->order_holds = a->order.state == ORDER_PLACED || a->order.state == ORDER_CARRIED_OUT;
	if (a->order.state == ORDER_CARRIED_OUT) {
		switchover_note_read_only(s, now_ms);
		s->frozen = true;
	}
}

/* The first one, or one that only renews it. */
static void pause_answered(struct action *a, const struct model *m, enum answer answer,
			   const char *text, int64_t now_ms)
{
	struct switchover *s = a->plan;
	const struct node *old = model_node(m, s->master_id);

	s->pause_unheard = answer == ANSWER_LOST || answer == ANSWER_TIMEOUT;
	if (s->stage != SWITCH_PAUSE) {
		s->renewals -= s->renewals > 0;
		if (answer == ANSWER_OK)
			note_pause(s, now_ms);
	} else if (answer != ANSWER_OK) {
		/* Nor is a pause ended that somebody else may have made. */
		s->sent = answer != ANSWER_REFUSED;
		switchover_give_up(s, now_ms,
				   "nothing was changed: the master does not pause writes: %.120s",
				   text);
	} else {
		s->paused_ms = now_ms;
		if (old != NULL)
			felt_begin(a, old, s->renewed_ms, false);
		note_pause(s, now_ms);
		switchover_enter(s, SWITCH_DRAIN, now_ms);
	}
}

/* No answer is no refusal: it may be carried out. */
static void sentinel_answered(struct action *a, enum answer answer, const char *text,
			      int64_t now_ms)
{
	struct switchover *s = a->plan;

	if (answer != ANSWER_REFUSED) {
		s->asked_ms = now_ms;
		action_go_on(a, ACTION_ACCEPTED, "%s", text);
		switchover_enter(s, SWITCH_FREEZE, now_ms);
		s->retry_ms = s->ordered ? now_ms + ORDER_WAIT_MS : 0;
		return;
	}
	switchover_give_up(s, now_ms, "nothing was changed: the Sentinel refused: %.130s", text);
}

/* Until then it follows itself, and nobody is master: a lost command is sent again. */
static void thaw_answered(struct switchover *s, enum answer answer, int64_t now_ms)
{
	if (answer != ANSWER_OK && now_ms - s->since_ms < THAW_MS) {
		s->sent = false;
		s->retry_ms = now_ms + THAW_RETRY_MS;
		return;
	}
	if (answer != ANSWER_OK) {
		s->in_doubt = true;
		snprintf(s->why, sizeof(s->why),
			 "no replica was promoted, and the old master may refuse writes: it did "
			 "not answer "
			 "REPLICAOF NO ONE");
	}
	switchover_enter(s, SWITCH_GIVE_UP, now_ms);
}

static void unpause_answered(struct switchover *s, enum answer answer, int64_t now_ms)
{
	bool is_over =
	    !s->pause_unheard && (answer == ANSWER_OK || now_ms - s->renewed_ms >= s->limit_ms);

	/* A master that was silent meanwhile may have restarted: nobody knows what it has. */
	if (s->unpauses++ == 0 && answer == ANSWER_OK)
		s->released_ms = now_ms;
	if (!is_over && answer == ANSWER_OK) {
		s->pause_unheard = s->sent = false;
	} else if (!is_over && now_ms - s->given_up_ms < THAW_MS) {
		s->sent = false;
		s->retry_ms = now_ms + THAW_RETRY_MS;
	} else {
		switchover_enter(s, SWITCH_TIDY, now_ms);
	}
}

static void target_answered(struct switchover *s, const struct model *m, size_t index,
			    enum answer answer, const char *text, int64_t now_ms)
{
	size_t change = s->asked[index].change;
	const struct node *n = model_node(m, s->target.changes[change].node_id);
	char addr[ENDPOINT_TEXT_BYTES];

	if (switch_target_replied(&s->target, (enum switch_stage)s->asked[index].stage, change,
				  answer, text, now_ms) ||
	    s->stage != SWITCH_CHOOSE)
		return;
	if (s->target.is_ours) {
		snprintf(s->target.refusal, sizeof(s->target.refusal), "%s", text);
		return;
	}
	switchover_give_up(s, now_ms, "nothing was changed: replica-priority of %.60s: %.100s",
			   n != NULL ? endpoint_format(&n->addr, addr) : "?", text);
}

/* No answer is no refusal. */
static void freeze_answered(struct switchover *s, enum answer answer, int64_t now_ms)
{
	if (answer == ANSWER_OK)
		switchover_note_read_only(s, now_ms);
	s->frozen = answer != ANSWER_REFUSED;
	go_on(s, answer, SWITCH_PROMOTION, now_ms);
}

/* It hangs or is dead, and clients find the new master without being sent away. Its standing order holds, and the Sentinels
 * demote it when it is back. */
static void leave_it(struct action *a, int64_t now_ms)
{
	felt_closed(a, now_ms);
	switchover_skip_to(a->plan, SWITCH_TIDY, now_ms);
}

/* The last one of them tells. Without an answer it is told again: a replica that follows already changes nothing. */
static void step_down_answered(struct action *a, size_t index, enum answer answer, const char *text,
			       int64_t now_ms)
{
	struct switchover *s = a->plan;
	enum step_down_result result = step_down_replied(&s->down, index, answer, text);

	if (s->stage != SWITCH_STEP_DOWN || result == STEP_DOWN_OPEN)
		return;
	if (result == STEP_DOWN_YES) {
		a->unwritten = true;
		switchover_note_read_only(s, now_ms);
		felt_closed(a, now_ms);
		switchover_enter(s, SWITCH_RELEASE, now_ms);
	} else if (result == STEP_DOWN_NO && s->down.how == STEP_DOWN_BARE) {
		switchover_skip_to(s, SWITCH_SEND_AWAY, now_ms);
	} else if (result == STEP_DOWN_PERHAPS && now_ms - s->since_ms > STEP_DOWN_MS) {
		leave_it(a, now_ms);
	} else {
		s->down.how = result == STEP_DOWN_NO ? STEP_DOWN_BARE : s->down.how;
		s->retry_ms = result == STEP_DOWN_PERHAPS ? now_ms + STEP_DOWN_RETRY_MS : 0;
		s->sent = false;
	}
}

/* Without an answer it may still hold. */
static void take_back_answered(struct switchover *s, enum answer answer, int64_t now_ms)
{
	if (answer != ANSWER_OK && answer != ANSWER_REFUSED && now_ms - s->since_ms < THAW_MS) {
		s->sent = false;
		s->retry_ms = now_ms + THAW_RETRY_MS;
		return;
	}
	switchover_skip_to(s, SWITCH_THAW, now_ms);
}

static void timeout_answered(struct switchover *s, enum answer answer, int64_t now_ms)
{
	if (answer == ANSWER_OK && s->stage == SWITCH_RECALL)
		s->over_ms[SWITCH_RECALL] = now_ms;
	switch_recall_replied(&s->recall, answer, now_ms);
}

/* CONFIG REWRITE at the old master. */
static void file_answered(struct action *a, enum answer answer, const char *text, int64_t now_ms)
{
	struct switchover *s = a->plan;

	a->unwritten = answer != ANSWER_OK && strstr(text, "without a config file") == NULL;
	if (a->unwritten)
		text_format(s->unwritten, sizeof(s->unwritten), "%s", text);
	go_on(s, answer, SWITCH_TIDY, now_ms);
}

void switchover_replied(struct action *a, const struct model *m, size_t index, enum answer answer,
			const char *text, int64_t now_ms)
{
	struct switchover *s = a->plan;
	const struct group *g = model_group(m, a->on.group_id);

	if (index >= a->command_count)
		return;
	switch ((int)s->asked[index].stage) {
	case SWITCH_CHOOSE:
	case SWITCH_BACK:
	case SWITCH_FILE:
		target_answered(s, m, index, answer, text, now_ms);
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
		step_down_answered(a, s->asked[index].change, answer, text, now_ms);
		break;
	case SWITCH_TAKE_BACK:
		take_back_answered(s, answer, now_ms);
		break;
	case SWITCH_TIMEOUT:
		timeout_answered(s, answer, now_ms);
		break;
	case SWITCH_ASK_OTHER:
		s->asked_ms = now_ms;
		s->orphaned = answer != ANSWER_OK && strncmp(text, "INPROG ", 7) != 0;
		go_on(s, answer, s->new_id != 0 ? SWITCH_NAMED : SWITCH_PROMOTION, now_ms);
		break;
	case SWITCH_THAW:
		thaw_answered(s, answer, now_ms);
		break;
	case SWITCH_RELEASE:
		s->released_ms = now_ms;
		go_on(s, answer, SWITCH_WRITE, now_ms);
		break;
	case SWITCH_SEND_AWAY:
		go_on(s, answer, SWITCH_HOLD, now_ms);
		break;
	case SWITCH_WRITE:
		file_answered(a, answer, text, now_ms);
		break;
	case SWITCH_GIVE_UP:
		unpause_answered(s, answer, now_ms);
		break;
	default:
		break;
	}
	if (s->stage == SWITCH_TIDY)
		switchover_look(a, m, g, now_ms);
}
