/*
 * Temporarily shortens the failover-timeout of the leading Sentinel, in two cases.
 *
 * No replica is promoted: there is no command to abort a failover, but the Sentinel aborts after
 * the timeout (sentinel.c:sentinelFailoverWaitPromotion). The Sentinels undo a late promotion, so
 * writes can safely resume at the old master.
 *
 * A replica was promoted: the Sentinel lists the old master until it has seen every replica
 * reconfigured, a second or more each, or until the timeout (sentinel.c:sentinelFailoverDetectEnd).
 * redoubt has already reconfigured the replicas, so clients that use SENTINEL MASTERS would wait
 * needlessly.
 */
#include <stdio.h>

#include "base/text.h"
#include "actions/switchover/sentinel_switchover_private.h"

#define RETRY_MS    500
#define END_WAIT_MS 1000

void sentinel_timeout_plan(struct timeout_change *r, const struct sentinel_view *v)
{
	if (v != NULL && v->facts.failover_timeout_ms > 0)
		*r = (struct timeout_change){.sentinel_id = v->sentinel_id,
					     .before = v->facts.failover_timeout_ms};
}

/* Schedules a shorter failover-timeout. Plans again if another Sentinel has become the leader. */
static void request_timeout(struct timeout_change *r, const struct sentinel_view *v, int64_t during)
{
	if (!r->changed && v != NULL && v->sentinel_id != r->sentinel_id)
		sentinel_timeout_plan(r, v);
	if (r->refused || r->during == during || r->before <= during)
		return;
	r->during = during;
	r->wanted = true;
}

void sentinel_timeout_abort_soon(struct timeout_change *r, const struct sentinel_view *v)
{
	request_timeout(r, v, JOURNAL_TIMEOUT_ABORT_MS);
}

void sentinel_timeout_end_soon(struct timeout_change *r, const struct sentinel_view *v)
{
	request_timeout(r, v, JOURNAL_TIMEOUT_END_MS);
}

void sentinel_timeout_command(const struct action *a, int64_t timeout_ms,
			      struct action_command *out)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	char value[24];

	snprintf(value, sizeof(value), "%lld", (long long)timeout_ms);
	ACTION_COMMAND(out, s->timeout.sentinel_id, "SENTINEL", "SET", a->subject,
		       "failover-timeout", value);
}

/* True after the promotion until the leader lists the new master, for at most END_WAIT_MS. */
static bool is_ending(const struct sentinel_switchover *s, int64_t now_ms)
{
	return s->announced_ms != 0 && !s->leader_switched &&
	       now_ms - s->announced_ms < END_WAIT_MS;
}

bool sentinel_timeout_next(struct action *a, int64_t now_ms, struct action_command *out)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	struct timeout_change *r = &s->timeout;
	bool is_needed = r->during == JOURNAL_TIMEOUT_END_MS ? is_ending(s, now_ms)
							     : s->run.step == SWITCH_EXPIRE;

	if (r->pending || now_ms < r->retry_ms || (is_needed ? !r->wanted : !r->changed))
		return false;
	r->pending = true;
	r->changed = true;
	r->wanted = false;
	r->is_restoring = !is_needed;
	sentinel_timeout_command(a, is_needed ? r->during : r->before, out);
	return true;
}

/*
 * Only a missing permission proves that the value is unchanged: a Sentinel that cannot write its
 * file sets it, and answers with an error. The final check reads the value back.
 */
void sentinel_timeout_replied(struct timeout_change *r, const struct action_reply *reply,
			      int64_t now_ms)
{
	bool is_denied = reply->error == ERROR_NOPERM;

	r->pending = false;
	r->refused |= is_denied;
	if (is_denied || (r->is_restoring && !steps_reply_is_missing(reply->answer)))
		r->changed = false;
	if (r->is_restoring)
		r->retry_ms = now_ms + RETRY_MS;
}

void sentinel_timeout_format_unrestored(const struct action *a, const struct model *m, char *out,
					size_t size)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	char addr[ENDPOINT_TEXT_BYTES];

	out[0] = '\0';
	if (s->timeout.changed)
		text_format(out, size, "; %s may still have failover-timeout %lld, it was %lld",
			    address_of(m, s->timeout.sentinel_id, addr),
			    (long long)s->timeout.during, (long long)s->timeout.before);
}
