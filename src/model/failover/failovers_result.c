/* Derives the times, durations and outcome of a failover from its record. */
#include "model/failover/failovers.h"

#include "base/text.h"
#include "model/failover/failovers_store.h"

int64_t failover_begin_ms(const struct failover_record *f)
{
	int64_t begin = 0;
	if (failover_is_inferred(f) && failover_replaced_ms(f) != 0)
		return failover_replaced_ms(f);
	for (int i = 0; i < STEP_COUNT; i++)
		if (f->step_ms[i] != 0 && (begin == 0 || f->step_ms[i] < begin))
			begin = f->step_ms[i];
	return begin;
}

int64_t failover_replaced_ms(const struct failover_record *f)
{
	const int64_t *at = f->step_ms;
	return at[STEP_ROLE_MASTER] != 0 ? at[STEP_ROLE_MASTER]
	       : at[STEP_PROMOTED] != 0  ? at[STEP_PROMOTED]
					 : at[STEP_SWITCHED];
}

int64_t failover_end_ms(const struct failover_record *f)
{
	int64_t end = 0;
	for (int i = 0; i < STEP_COUNT; i++)
		if (f->step_ms[i] > end)
			end = f->step_ms[i];
	return end;
}

bool failover_time_is_known(const struct failover_record *f, int64_t at_ms)
{
	if (at_ms == 0 || f->gap_ms == 0)
		return at_ms != 0;
	return failover_is_inferred(f) ? at_ms == failover_begin_ms(f) : at_ms <= f->gap_ms;
}

size_t failover_steps_in_order(const struct failover_record *f, enum failover_step out[STEP_COUNT])
{
	size_t count = 0;
	for (int i = 0; i < STEP_COUNT; i++) {
		if (!failover_time_is_known(f, f->step_ms[i]))
			continue;
		size_t at = count++;
		for (; at > 0 && f->step_ms[out[at - 1]] > f->step_ms[i]; at--)
			out[at] = out[at - 1];
		out[at] = (enum failover_step)i;
	}
	return count;
}

int64_t failover_spread_ms(const struct failover_record *f, enum failover_step s)
{
	return f->step_ms[s] != 0 ? f->step_last_ms[s] - f->step_ms[s] : 0;
}

bool failover_unwritable_is_limit(const struct failover_record *f)
{
	int64_t lost = f->step_ms[STEP_LOST], to = f->step_ms[STEP_ROLE_MASTER];
	bool ran_until_promotion = to != 0 && (lost == 0 || lost > to);
	bool has_start = f->step_ms[STEP_LAST_REPLY] != 0 || f->step_ms[STEP_TRY] != 0;

	return f->origin == FAILOVER_OBSERVED && f->kind != KIND_SENTINEL &&
	       f->waited_ms == FACT_UNKNOWN && ran_until_promotion && has_start;
}

bool failover_may_have_waited(const struct failover_record *f)
{
	return failover_unwritable_is_limit(f) && f->cause != CAUSE_REDOUBT;
}

/* A switchover pauses writes from its start, although the master still responds. */
int64_t failover_unwritable_from_ms(const struct failover_record *f)
{
	if (f->waited_ms != FACT_UNKNOWN || failover_is_inferred(f))
		return 0;
	if (f->origin == FAILOVER_LOGGED)
		return f->step_ms[STEP_LOST];
	int64_t last = f->step_ms[STEP_LAST_REPLY], asked = f->step_ms[STEP_TRY];
	return failover_unwritable_is_limit(f) && asked != 0 ? asked : last;
}

bool failover_old_answered(const struct failover_record *f)
{
	return f->kind == KIND_SENTINEL && f->cause >= CAUSE_MANUAL &&
	       f->step_ms[STEP_ROLE_MASTER] != 0 && f->step_ms[STEP_LAST_REPLY] == 0 &&
	       f->origin == FAILOVER_OBSERVED;
}

/* True if the old master accepted writes after the promotion. */
static bool old_took_writes(const struct failover_record *f)
{
	return f->stray_bytes != FACT_UNKNOWN && f->stray_bytes > REPL_PING_BYTES;
}

int64_t failover_unwritable_ms(const struct failover_record *f)
{
	int64_t from = failover_unwritable_from_ms(f), to = f->step_ms[STEP_ROLE_MASTER];
	if (f->waited_ms != FACT_UNKNOWN)
		return f->waited_ms;
	if (to == 0)
		return FACT_UNKNOWN;
	if (f->served_ms != 0)
		to = f->served_ms;
	if (from == 0)
		return failover_old_answered(f) && old_took_writes(f) ? 0 : FACT_UNKNOWN;
	return to > from ? to - from : 0;
}

/* Sentinels demote a master at its second INFO reply, 10 s after their switch. A hang delays that. */
#define DEMOTION_ON_TIME_MS 12000

/* For a failover that redoubt did not watch. */
static bool old_kept_running(const struct failover_record *f)
{
	int64_t switched_ms =
	    f->step_ms[f->step_ms[STEP_SWITCHED] != 0 ? STEP_SWITCHED : STEP_ROLE_MASTER];
	return f->cause == CAUSE_MANUAL && f->logged_fate == FATE_NONE && !f->old_died &&
	       !f->old_unreachable && f->demoted_ms != 0 &&
	       f->demoted_ms - switched_ms <= DEMOTION_ON_TIME_MS;
}

int64_t failover_two_masters_ms(const struct failover_record *f, int64_t now_ms)
{
	int64_t from = f->step_ms[STEP_ROLE_MASTER];
	if (f->kind != KIND_SENTINEL || from == 0 || f->step_ms[STEP_LOST] != 0 || f->gap_ms != 0)
		return FACT_UNKNOWN;
	if (f->origin == FAILOVER_OBSERVED && f->old_offset == FACT_UNKNOWN &&
	    (f->demoted_ms == 0 || f->cause == CAUSE_CRASH))
		return FACT_UNKNOWN;
	if (f->origin != FAILOVER_OBSERVED && !old_kept_running(f))
		return FACT_UNKNOWN;
	if (f->origin != FAILOVER_OBSERVED ? f->stray_bytes == 0
					   : f->waited_ms != FACT_UNKNOWN && !old_took_writes(f))
		return 0;
	int64_t to = f->demoted_ms != 0 ? f->demoted_ms : now_ms;
	/* The record is not updated after that time. */
	if (f->demoted_ms == 0 && f->over && to > f->over_ms + FAILOVER_LATE_MS)
		to = f->over_ms + FAILOVER_LATE_MS;
	return to > from ? to - from : 0;
}

/* A cluster's record opens when the master fails, even if no replica can replace it. */
static bool has_begun(const struct failover_record *f)
{
	for (int s = STEP_TRY; s < STEP_COUNT; s++)
		if (f->step_ms[s] != 0)
			return true;
	return false;
}

static const char *failover_time_word(enum failover_origin origin)
{
	return origin == FAILOVER_INFERRED_BEFORE  ? "before"
	       : origin == FAILOVER_INFERRED_AFTER ? "after"
						   : "at";
}

void failover_outcome_text(const struct failover_record *f, char *out, size_t size)
{
	const char *why = abort_cause_text(f->abort_cause);
	if (!f->over)
		text_format(out, size,
			    has_begun(f) ? "running" : "no replica has been promoted yet");
	else if (failover_end_is_unknown(f))
		text_format(out, size, "unknown: it may have been carried out, or still be");
	else if (f->step_ms[STEP_ABORTED] != 0)
		text_format(out, size, "aborted: %s", why);
	else if (failover_is_inferred(f))
		text_format(out, size, "%s was promoted %s this time", f->new_master,
			    failover_time_word(f->origin));
	else if (f->origin == FAILOVER_LOGGED && f->leader[0] == '\0' &&
		 failover_replaced_ms(f) != 0)
		text_format(out, size, "%s was promoted", f->new_master);
	else if (f->endpoints == FOLLOW_PENDING)
		text_format(out, size, "%s is master, but the endpoint does not lead to it",
			    f->new_master);
	else if (f->step_ms[STEP_ENDED] != 0)
		text_format(out, size, "ended, %s is master%s%s",
			    f->new_master[0] != '\0' ? f->new_master : "(unknown)",
			    why[0] != '\0' ? ", but " : "", why);
	else if (f->step_ms[STEP_SWITCHED] != 0 || f->step_ms[STEP_ROLE_MASTER] != 0)
		text_format(out, size, "%s is master, its end was not seen%s%s", f->new_master,
			    why[0] != '\0' ? ": " : "", why);
	else
		text_format(out, size, "its end was not seen%s%s", why[0] != '\0' ? ": " : "", why);
}
