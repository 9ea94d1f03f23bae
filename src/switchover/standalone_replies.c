/* Handles the answers to a takeover's commands. */
#include "config.h"

#include <stdio.h>
#include <string.h>

#include "switchover/client_impact.h"
#include "switchover/standalone_switchover_private.h"

/* Begins to watch the clients, as writes are held from now on: by a pause, or by FAILOVER. */
static void look_at_clients(struct action *a, const struct model *m, int64_t since_ms)
{
	const struct standalone_switchover *t = a->plan;
	const struct node *old = model_node(m, t->run.old_id);

	if (!old || a->felt)
		return;
	client_impact_begin(a, old, since_ms, false);
	client_impact_promoted(a, t->run.new_id, true);
}

static void pause_answered(struct action *a, const struct model *m, enum answer answer,
			   const char *text, int64_t now_ms)
{
	struct standalone_switchover *t = a->plan;

	steps_pause_replied(&t->run, t->run.step == TAKE_PAUSE, answer, now_ms);
	if (t->run.step != TAKE_PAUSE)
		return;
	if (t->run.pause_unheard) {
		snprintf(t->run.why, sizeof(t->run.why), "the master did not answer CLIENT PAUSE");
		t->run.given_up_ms = now_ms;
		steps_enter(&t->run, TAKE_ABORT, now_ms);
	} else if (answer != ANSWER_OK) {
		action_end(a, ACTION_FAILED,
			   "nothing was changed: the master does not pause writes: %s", text);
	} else {
		look_at_clients(a, m, t->run.renewed_ms);
		standalone_step_done(t, now_ms);
	}
}

/* Handles the answer to the command that decides the takeover. Only a refusal ends it: without an answer the command may
 * still be carried out. */
static void asked_to_lead(struct action *a, enum answer answer, const char *text, int64_t now_ms)
{
	struct standalone_switchover *t = a->plan;

	if (answer == ANSWER_REFUSED) {
		steps_abort(a, now_ms, "nothing was changed: refused: %s", text);
		return;
	}
	if (answer == ANSWER_OK)
		a->replied_ms = now_ms;
	t->lead_unheard = steps_reply_is_missing(answer);
	if (t->run.step == TAKE_MASTER) {
		steps_resend_at(&t->run, now_ms + STEPS_RETRY_MS);
		return;
	}
	action_go_on(a, ACTION_ACCEPTED, "%s", text);
	standalone_step_done(t, now_ms);
}

static void unpause_answered(struct action *a, enum answer answer, int64_t now_ms)
{
	struct steps *r = a->plan;
	enum unpause result = steps_unpause_replied(r, answer, now_ms);

	if (result == UNPAUSE_OVER)
		action_end(a, ACTION_FAILED, "%s%s", r->why,
			   r->paused_ms == 0 ? ": the pause was ended, and it takes writes again"
					     : "");
	else if (result == UNPAUSE_UNKNOWN)
		action_end(a, ACTION_UNKNOWN,
			   "%s; when it answers again, writes may wait there for %d s", r->why,
			   STANDALONE_PAUSE_MS / 1000);
}

/* True for the errors of a server that reads its data or runs a script. */
static bool is_busy(const char *text)
{
	return strncmp(text, "LOADING ", 8) == 0 || strncmp(text, "BUSY ", 5) == 0;
}

static void step_down_answered(struct action *a, size_t part, enum answer answer, const char *text,
			       int64_t now_ms)
{
	struct standalone_switchover *t = a->plan;

	if (t->run.step != TAKE_FREEZE) /* an earlier answer has decided already */
		return;
	switch (step_down_replied(&t->run.down, part, answer, text)) {
	case STEP_DOWN_YES:
		steps_record_read_only(&t->run, now_ms);
		t->run.frozen = true;
		client_impact_disconnected(a, now_ms);
		standalone_step_done(t, now_ms);
		break;
	case STEP_DOWN_AGAIN:
		t->run.sent = false;
		break;
	case STEP_DOWN_NO:
		steps_abort(a, now_ms, "nothing was changed: the old master does not step down: %s",
			    text);
		break;
	case STEP_DOWN_PERHAPS:
		t->run.frozen = true;
		steps_abort(
		    a, now_ms,
		    "nothing was changed: the old master did not answer when it was to step down");
		break;
	case STEP_DOWN_OPEN:
		break;
	}
}

static void other_answered(struct standalone_switchover *t, size_t index, enum answer answer,
			   const char *text, int64_t now_ms)
{
	struct standalone_replica *o = &t->others[index];

	o->unheard = steps_reply_is_missing(answer) || (answer == ANSWER_REFUSED && is_busy(text));
	o->retry_ms = now_ms + STEPS_RETRY_MS;
	o->refused = answer == ANSWER_REFUSED && !o->unheard;
	if (o->refused)
		snprintf(o->why, sizeof(o->why), "%s", text);
}

void standalone_switchover_replied(struct action *a, const struct model *m, size_t index,
				   enum answer answer, const char *text, int64_t now_ms)
{
	struct standalone_switchover *t = a->plan;
	enum standalone_switchover_step step =
	    index < a->command_count ? t->run.asked[index].step : TAKE_END;

	switch (step) {
	case TAKE_PAUSE:
		pause_answered(a, m, answer, text, now_ms);
		break;
	case TAKE_FREEZE:
		step_down_answered(a, t->run.asked[index].part, answer, text, now_ms);
		break;
	case TAKE_HAND_OVER:
		if (answer == ANSWER_OK)
			look_at_clients(a, m, t->run.over_ms[TAKE_LEVEL]);
		asked_to_lead(a, answer, text, now_ms);
		break;
	case TAKE_PROMOTE:
		asked_to_lead(a, answer, text, now_ms);
		break;
	case TAKE_RELEASE:
		t->run.released_ms = now_ms;
		standalone_step_done(t, now_ms);
		break;
	case TAKE_OTHERS:
		other_answered(t, t->run.asked[index].part, answer, text, now_ms);
		break;
	case TAKE_RESTORE_MASTER:
		steps_restore_master_replied(&t->run, answer, "the replica was not promoted",
					     TAKE_ABORT, now_ms);
		break;
	case TAKE_ABORT:
		unpause_answered(a, answer, now_ms);
		break;
	default:
		break;
	}
}
