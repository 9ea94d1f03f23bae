#include "features/lost_writes/given_check.h"

#include <stdlib.h>

#include "features/lost_writes/plan.h"
#include "app/app.h"
#include "features/lost_writes/conflict_tracker.h"
#include "base/background_job.h"
#include "base/clock.h"
#include "base/mem.h"

#define QUIET_MS      5000 /* leaves time to continue an interrupted give-back here */
#define KEYS_PER_TICK 50000
#define JOB_WAIT_MS   2000

struct given_check {
	size_t transactions; /* of give-backs in the stream */
	int64_t due_ms;      /* 0: those were checked */
	const struct write_buffer *buffer;
	const struct key_rules *rules;
	struct background_job *job;
	struct plan *plan;
	size_t checked; /* groups of the plan */
};

static void build_plan(void *data)
{
	struct given_check *c = data;

	c->plan = plan_new(c->buffer, c->rules, &(struct plan_options){0});
}

static void on_plan_built(void *data)
{
	((struct given_check *)data)->job = NULL;
}

static void check_groups(struct write_set *s, struct given_check *c)
{
	const size_t *writes = c->plan->totals.writes;

	for (size_t keys = 0; keys < KEYS_PER_TICK && c->checked < c->plan->group_count;) {
		struct plan_group *g = &c->plan->groups[c->checked++];

		plan_check(c->plan, g, conflict_tracker_changes(s->tracker),
			   !conflict_tracker_error(s->tracker), clock_wall_ms());
		keys += g->key_count;
	}
	if (c->checked < c->plan->group_count)
		return;
	plan_summarize(c->plan);
	if (writes[PLAN_GIVEN] > 0)
		write_set_change_state(s, LOST_WRITES_RESTORED,
				       (int64_t)(writes[PLAN_GIVE] + writes[PLAN_LEAVE]), "");
	plan_free(c->plan);
	c->plan = NULL;
	s->busy = false;
}

static bool can_check(const struct write_set *s)
{
	return !s->busy && write_set_is_undecided(s) && s->facts.state != LOST_WRITES_GROWING &&
	       !write_set_has_gap(s);
}

void given_check_tick(struct write_set *s, int64_t now_ms)
{
	const struct key_changes *changes =
	    s->tracker ? conflict_tracker_changes(s->tracker) : NULL;
	size_t transactions = changes ? key_changes_give_backs(changes) : 0;
	struct given_check *c = s->given_check;

	if (transactions == 0 || (c && c->job))
		return;
	if (!c)
		c = s->given_check = mem_alloc(sizeof(*c));
	if (c->plan) {
		check_groups(s, c);
	} else if (transactions != c->transactions) {
		c->transactions = transactions;
		c->due_ms = now_ms + QUIET_MS;
	} else if (c->due_ms != 0 && now_ms >= c->due_ms && transactions > s->own_transactions &&
		   can_check(s)) {
		*c = (struct given_check){transactions, .buffer = s->buffer,
					  .rules = conflict_tracker_rules(s->tracker)};
		s->busy = true;
		c->job = background_job_start(s->app->loop, build_plan, on_plan_built, c);
	}
}

void given_check_free(struct write_set *s)
{
	struct given_check *c = s->given_check;

	if (!c || !background_job_cancel(c->job, JOB_WAIT_MS, NULL))
		return;
	s->busy &= !c->plan;
	plan_free(c->plan);
	free(c);
	s->given_check = NULL;
}
