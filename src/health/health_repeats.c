/* What is small once and a trouble when it happens again and again. */
#include "health/health_private.h"

#include "episodes/failovers.h"

#define RESTARTS_LEAST  3
#define GAPS_OVER       4
#define FAILOVERS_LEAST 3
#define RELAPSES_LEAST  3 /* of saves, with good ones in between */

static void add(struct problems *list, enum problem_kind kind, const struct node *n,
		const struct streak *s)
{
	problem_add(list, kind, n, s->first_ms)->count = s->count;
}

/* They are over once the server has run for some of their usual gaps, or stayed away as long. */
static bool restarts(const struct node *n, int64_t now_ms)
{
	const struct streak *s = &n->restarts;

	return s->count >= RESTARTS_LEAST && streak_goes_on(s, RESTARTS_GAP_MS, now_ms) &&
	       now_ms - s->last_ms <= GAPS_OVER * (s->last_ms - s->first_ms) / (s->count - 1);
}

void find_node_repeats(const struct node *n, int64_t now_ms, struct problems *list)
{
	if (restarts(n, now_ms))
		add(list, PROBLEM_RESTARTS, n, &n->restarts);
	if (relinks_flap(&n->relinks, now_ms))
		add(list, PROBLEM_RELINKS, n, &n->relinks);
	if (n->save_relapses >= RELAPSES_LEAST &&
	    streak_goes_on(&n->failed_saves, SAVES_GAP_MS, now_ms))
		add(list, PROBLEM_SAVES_FAIL, n, &n->failed_saves);
}

void find_failover_repeats(const struct model *m, const struct group *g, int64_t now_ms,
			   struct problems *list)
{
	int64_t next_ms = now_ms, count = 0, needless = 0;

	for (size_t i = model_failover_count(m); i-- > 0;) {
		const struct failover_record *f = model_failover_at(m, i);
		int64_t begin_ms = failover_begin_ms(f);

		if (next_ms - begin_ms > FAILOVERS_GAP_MS)
			break;
		if (f->group_id != g->id || f->cause != CAUSE_CRASH ||
		    f->step_ms[STEP_ROLE_MASTER] == 0)
			continue;
		next_ms = begin_ms;
		needless += f->old_lived;
		count++;
	}
	if (count >= FAILOVERS_LEAST)
		problem_add(
		    list, needless == count ? PROBLEM_FAILOVERS_NEEDLESS : PROBLEM_FAILOVERS_REPEAT,
		    NULL, next_ms)
		    ->count = count;
}
