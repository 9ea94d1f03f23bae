#include "actions/switchover/rollback.h"

#include <stdarg.h>

#include "actions/switchover/steps.h"
#include "base/text.h"

#define RETRY_LIMIT_MS 15000

static void enter(struct action *a, enum rollback_phase phase, int64_t now_ms)
{
	struct steps *r = a->switchover->steps;

	r->rollback.phase = phase;
	steps_enter(r, a->switchover->ops->rollback_step, now_ms);
	if (phase == ROLLBACK_DONE)
		a->switchover->ops->rolled_back(a, now_ms);
}

void switchover_abort(struct action *a, int64_t now_ms, const char *fmt, ...)
{
	struct steps *r = a->switchover->steps;
	va_list ap;

	if (r->rollback.phase != ROLLBACK_NONE)
		return;
	va_start(ap, fmt);
	text_vformat(r->why, sizeof(r->why), fmt, ap);
	va_end(ap);
	r->rollback.started_ms = now_ms;
	text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "rolling the switchover back");
	if (a->switchover->demotion.was_sent)
		enter(a, ROLLBACK_CANCEL_DEMOTION, now_ms);
	else /* without a pause of our own, CLIENT UNPAUSE could end somebody else's */
		enter(a, r->renewed_ms != 0 ? ROLLBACK_UNPAUSE : ROLLBACK_DONE, now_ms);
}

bool rollback_has_begun(const struct action *a)
{
	return a->switchover && a->switchover->steps->rollback.phase != ROLLBACK_NONE;
}

static bool is_running(const struct rollback *b)
{
	return b->phase == ROLLBACK_CANCEL_DEMOTION || b->phase == ROLLBACK_UNPAUSE;
}

bool rollback_next(struct action *a, int64_t now_ms, struct action_command *out)
{
	struct steps *r = a->switchover->steps;

	if (!is_running(&r->rollback) || !steps_is_due(r, now_ms))
		return false;
	if (r->rollback.phase == ROLLBACK_UNPAUSE)
		ACTION_COMMAND(out, r->old_id, "CLIENT", "UNPAUSE");
	else
		ACTION_COMMAND(out, r->old_id, "CLIENT", "KILL", "ID",
			       a->switchover->demotion.client_id);
	r->sent = true;
	r->rollback.command = a->command_count++;
	return true;
}

static bool retry(struct steps *r, int64_t now_ms)
{
	steps_resend_at(r, now_ms + STEPS_RETRY_MS);
	return now_ms - r->rollback.started_ms < RETRY_LIMIT_MS;
}

/* Returns true if CLIENT UNPAUSE need not be sent again. A confirmed pause expires by itself. */
static bool handle_unpause_reply(struct steps *r, enum answer answer, int64_t now_ms)
{
	/* Only the first attempt counts: a silent master may have restarted and lost data. */
	if (r->rollback.unpauses++ == 0 && answer == ANSWER_OK)
		r->released_ms = now_ms;
	if (!r->pause_unconfirmed && (answer == ANSWER_OK || now_ms - r->renewed_ms >= r->limit_ms))
		return true;
	if (answer != ANSWER_OK) {
		r->rollback.may_remain_paused = !retry(r, now_ms);
		return r->rollback.may_remain_paused;
	}
	/* A hung master may have read CLIENT PAUSE after this CLIENT UNPAUSE. */
	r->pause_unconfirmed = r->sent = false;
	return false;
}

bool rollback_replied(struct action *a, size_t index, enum answer answer, int64_t now_ms)
{
	struct steps *r = a->switchover->steps;

	if (!is_running(&r->rollback) || !r->sent || index != r->rollback.command)
		return false;
	if (r->rollback.phase == ROLLBACK_UNPAUSE) {
		if (handle_unpause_reply(r, answer, now_ms))
			enter(a, ROLLBACK_DONE, now_ms);
	} else if (!steps_reply_is_missing(answer) || !retry(r, now_ms)) {
		enter(a, ROLLBACK_UNPAUSE, now_ms);
	}
	return true;
}

const char *rollback_pause_note(const struct action *a, char out[static ROLLBACK_NOTE_BYTES])
{
	const struct steps *r = a->switchover->steps;

	out[0] = '\0';
	if (r->rollback.may_remain_paused)
		text_format(out, ROLLBACK_NOTE_BYTES,
			    "; when the master answers again, writes may wait there for %d s",
			    (int)((r->limit_ms + 999) / 1000));
	return out;
}
