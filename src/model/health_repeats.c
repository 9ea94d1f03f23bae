/* What is small once and a trouble when it happens again and again. */
#include "model/health_private.h"

#include "model/failovers.h"

#define RESTARTS_LEAST  3
#define FAILOVERS_LEAST 3
/* A change of masters makes each replica link anew, within a few looks. */
#define RELINKS_LEAST   4
#define RELINKS_LAST_MS 8000

static void find_refused_logins(const struct node *n, struct problems *list)
{
	const struct surge *s = &n->surges.logins;
	int64_t took_ms = s->last_ms - s->since_ms;

	if (s->since_ms != 0 && took_ms > 0)
		problem_add(list, PROBLEM_LOGINS_REFUSED, n, s->since_ms)->count =
		    (s->count - s->from) * 1000 / took_ms;
}

static void add(struct problems *list, enum problem_kind kind, const struct node *n,
		const struct streak *s)
{
	problem_add(list, kind, n, s->first_ms)->count = s->count;
}

static bool restarts(const struct node *n, int64_t now_ms)
{
	return n->restarts.count >= RESTARTS_LEAST &&
	       streak_goes_on(&n->restarts, RESTARTS_GAP_MS, now_ms);
}

/* Each restart of a replica ends its link, too. */
static bool has_restarting_replica(const struct model *m, const struct group *g, int64_t now_ms)
{
	for (size_t i = 0; g && i < g->member_count; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);

		if (n && restarts(n, now_ms))
			return true;
	}
	return false;
}

void find_node_repeats(const struct model *m, const struct group *g, const struct node *n,
		       int64_t now_ms, struct problems *list)
{
	const struct streak *relinks = &n->relinks;

	find_refused_logins(n, list);
	if (restarts(n, now_ms))
		add(list, PROBLEM_RESTARTS, n, &n->restarts);
	if (relinks->count >= RELINKS_LEAST &&
	    relinks->last_ms - relinks->first_ms >= RELINKS_LAST_MS &&
	    streak_goes_on(relinks, RELINKS_GAP_MS, now_ms) &&
	    !has_restarting_replica(m, g, now_ms))
		add(list, PROBLEM_RELINKS, n, relinks);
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
