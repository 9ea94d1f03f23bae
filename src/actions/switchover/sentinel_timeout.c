/* The failover-timeout of the Sentinel that was asked, shorter for the moment:
 *
 * - where no replica becomes master it has to give up, for which there is no command; but it does so by itself after that
 *   time (sentinel.c:sentinelFailoverWaitPromotion). A replica that carries out the promotion later is made one again by
 *   the Sentinels: nothing is lost then by writes that go on at the old master;
 * - where one did it has to come to its end. It lists the old master until all other replicas follow the new one by their
 *   INFO, a second or more for each, or until that time is over (sentinel.c:sentinelFailoverDetectEnd). They follow already,
 *   and clients that ask for SENTINEL MASTERS would wait for nothing. */
#include "config.h"

#include <stdio.h>
#include <string.h>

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

/* Another Sentinel may have been asked by now. */
static void want(struct timeout_change *r, const struct sentinel_view *v, int64_t during)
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
	want(r, v, JOURNAL_TIMEOUT_ABORT_MS);
}

void sentinel_timeout_end_soon(struct timeout_change *r, const struct sentinel_view *v)
{
	want(r, v, JOURNAL_TIMEOUT_END_MS);
}

void sentinel_timeout_command(const struct action *a, int64_t timeout_ms,
			      struct action_command *out)
{
	const struct sentinel_switchover *s = a->plan;
	char value[24];

	snprintf(value, sizeof(value), "%lld", (long long)timeout_ms);
	STEPS_COMMAND(out, s->recall.sentinel_id, "SENTINEL", "SET", a->subject, "failover-timeout",
		      value);
}

/* Until it lists the new master. */
static bool is_ending(const struct sentinel_switchover *s, int64_t now_ms)
{
	return s->taken_ms != 0 && !s->led && now_ms - s->taken_ms < END_WAIT_MS;
}

bool sentinel_timeout_next(struct action *a, int64_t now_ms, struct action_command *out)
{
	struct sentinel_switchover *s = a->plan;
	struct timeout_change *r = &s->recall;
	bool is_needed = r->during == JOURNAL_TIMEOUT_END_MS ? is_ending(s, now_ms)
							     : s->run.step == SWITCH_RECALL;

	if (r->asked || now_ms < r->retry_ms || (is_needed ? !r->wanted : !r->changed))
		return false;
	r->asked = true;
	r->changed = true;
	r->wanted = false;
	r->is_back = !is_needed;
	sentinel_timeout_command(a, is_needed ? r->during : r->before, out);
	return true;
}

/* Only a missing permission proves that the value is unchanged: a Sentinel that cannot write its file sets it, and answers
 * with an error. The final check reads the value back. */
void sentinel_timeout_replied(struct timeout_change *r, enum answer answer, const char *text,
			      int64_t now_ms)
{
	bool is_denied = answer == ANSWER_REFUSED && strncmp(text, "NOPERM", strlen("NOPERM")) == 0;

	r->asked = false;
	r->refused |= is_denied;
	if (is_denied || (r->is_back && !steps_reply_is_missing(answer)))
		r->changed = false;
	if (r->is_back)
		r->retry_ms = now_ms + RETRY_MS;
}

void sentinel_timeout_format_unrestored(const struct action *a, const struct model *m, char *out,
					size_t size)
{
	const struct sentinel_switchover *s = a->plan;
	char addr[ENDPOINT_TEXT_BYTES];

	out[0] = '\0';
	if (s->recall.changed)
		text_format(out, size, "; %s may still have failover-timeout %lld, it was %lld",
			    steps_addr(m, s->recall.sentinel_id, addr), (long long)s->recall.during,
			    (long long)s->recall.before);
}
