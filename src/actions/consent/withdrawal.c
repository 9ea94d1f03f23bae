#include "actions/consent/withdrawal.h"

#include "actions/switchover/steps.h"
#include "base/text.h"

#define REPLY_MS 3000

_Static_assert(CONSENT_SERVERS_MAX <= 64, "withdrawal.parked has a bit for each server");

void withdrawal_begin(struct action *a, struct consent_answer cause, int64_t now_ms)
{
	a->withdrawal = (struct withdrawal){
	    .since_ms = now_ms, .cause = cause, .first_command = a->command_count};
	a->new_master_id = 0;
	/* They describe the progress of steps that no longer run. */
	a->sheet.line_count = 0;
}

bool withdrawal_has_begun(const struct action *a)
{
	return a->withdrawal.since_ms != 0;
}

void withdrawal_check(struct action *a, int64_t now_ms)
{
	if (!a->consent || a->consent->new_master == CONSENT_NONE || withdrawal_has_begun(a))
		return;
	struct consent_answer answer =
	    consent_check(a->consent, CHANGE_NO_ROLE, CONSENT_NONE, a->consent->new_master);

	if (consent_is_refusal(answer))
		withdrawal_begin(a, answer, now_ms);
}

static bool holds_writes(const struct action *a)
{
	const struct steps *r = a->switchover ? a->switchover->steps : NULL;

	return r && r->paused_ms != 0 && r->released_ms == 0;
}

static bool must_be_parked(const struct action *a, size_t server)
{
	const struct consent *c = a->consent;

	if (a->withdrawal.parked >> server & 1 || server == c->new_master)
		return false;
	if (server == c->old_master && holds_writes(a))
		return true;
	/* A new master that is only out of redoubt's reach keeps its replicas. */
	return c->servers[server].was_pointed && consent_is_refusal(a->withdrawal.cause);
}

static bool count_command(struct action *a)
{
	a->withdrawal.pending++;
	a->command_count++;
	return true;
}

/* Sets *is_waiting if a server must first reply on its new connection. */
static bool next_parking(struct action *a, struct action_command *out, bool *is_waiting)
{
	for (size_t i = 0; i < a->consent->count; i++) {
		const struct consent_server *s = &a->consent->servers[i];

		if (!must_be_parked(a, i))
			continue;
		enum consent_verdict verdict =
		    consent_check(a->consent, CHANGE_STEP_DOWN, i, CONSENT_NONE).verdict;

		*is_waiting |= verdict == CONSENT_AWAITS_REPLY;
		if (verdict != CONSENT_GIVEN)
			continue;
		const struct endpoint parking = step_down_parking_address(&s->addr);

		steps_replicaof_command(out, s->node_id, &parking);
		a->withdrawal.parked |= UINT64_C(1) << i;
		return count_command(a);
	}
	return false;
}

static void end(struct action *a, bool is_complete)
{
	char obstacle[CONSENT_TEXT_BYTES], handover[CONSENT_TEXT_BYTES];

	consent_text(a->consent, a->withdrawal.cause, obstacle);
	if (switchover_is_graceful(a)) {
		/* The recovery adds what it could do. */
		text_format(a->switchover->steps->why, SENTENCE_BYTES, "stopped: %s", obstacle);
		action_end(a, ACTION_UNKNOWN, "%s", a->switchover->steps->why);
		return;
	}
	action_end(a, ACTION_UNKNOWN, "stopped: %s; %s%s", obstacle,
		   is_complete ? "" : "not all replicas could be detached; ",
		   consent_handover_text(a->consent,
					 a->withdrawal.cause.server == a->consent->new_master
					     ? a->consent->new_master
					     : CONSENT_NONE,
					 handover));
}

bool withdrawal_next(struct action *a, int64_t now_ms, struct action_command *out)
{
	struct withdrawal *w = &a->withdrawal;
	bool is_waiting = w->pending > 0;

	if (next_parking(a, out, &is_waiting))
		return true;
	if (is_waiting && now_ms - w->since_ms <= REPLY_MS + a->failover.stall_allowance_ms)
		return false;
	bool is_complete = !is_waiting && !w->has_failed;

	/* Otherwise the pause expires by itself. */
	if (is_complete && holds_writes(a) && !w->has_unpaused) {
		w->has_unpaused = true;
		ACTION_COMMAND(out, a->switchover->steps->old_id, "CLIENT", "UNPAUSE");
		return count_command(a);
	}
	end(a, is_complete);
	return false;
}

void withdrawal_replied(struct action *a, size_t index, bool is_ok)
{
	struct withdrawal *w = &a->withdrawal;

	if (index < w->first_command)
		return;
	w->pending--;
	w->has_failed |= !is_ok && !w->has_unpaused;
}
