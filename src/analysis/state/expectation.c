#include "analysis/state/expectation.h"

#include "base/number.h"

/* An election and a promotion take this long, so "about 1 s" may stay for that time. */
#define ESTIMATE_SLACK_MS 3000

struct expectation expectation_after(enum actor actor, int64_t since_ms, int64_t span_ms)
{
	return expectation_if(
	    since_ms != 0, (struct expectation){.actor = actor, .deadline_ms = since_ms + span_ms});
}

struct expectation expectation_if(bool condition, struct expectation e)
{
	return condition ? e : NO_EXPECTATION;
}

struct expectation expectation_later(struct expectation a, struct expectation b)
{
	if (a.actor == ACTOR_NONE || b.actor == ACTOR_NONE)
		return a.actor == ACTOR_NONE ? b : a;
	return b.deadline_ms > a.deadline_ms ? b : a;
}

bool expectation_holds(struct expectation e, int64_t now_ms)
{
	return e.actor != ACTOR_NONE && now_ms < e.deadline_ms;
}

bool expectation_is_overdue(struct expectation e, int64_t now_ms)
{
	return e.actor != ACTOR_NONE && now_ms >= e.deadline_ms;
}

static int64_t whole_seconds_until(int64_t at_ms, int64_t now_ms)
{
	return max_i64((at_ms - now_ms + 999) / 1000, 1) * 1000;
}

int64_t expectation_limit_ms(struct expectation e, int64_t now_ms)
{
	return expectation_holds(e, now_ms) ? whole_seconds_until(e.deadline_ms, now_ms) : 0;
}

struct time_left expectation_time_left(struct expectation e, int64_t now_ms)
{
	bool has_estimate = e.estimate_ms != 0 && now_ms < e.estimate_ms + ESTIMATE_SLACK_MS;

	if (has_estimate && expectation_holds(e, now_ms))
		return (struct time_left){whole_seconds_until(e.estimate_ms, now_ms), true};
	return (struct time_left){e.is_for_progress ? 0 : expectation_limit_ms(e, now_ms), false};
}

const char *actor_name(enum actor actor)
{
	static const char *const names[] = {
#define X(id, name, subject) name,
	    ACTORS(X)
#undef X
	};

	return names[actor];
}

const char *actor_subject(enum actor actor)
{
	static const char *const subjects[] = {
#define X(id, name, subject) subject,
	    ACTORS(X)
#undef X
	};

	return subjects[actor];
}
