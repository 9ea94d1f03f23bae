/* Replays a planned move, a crash and a host's death under real Pacemaker and real keepalived. */
#include "config.h"

#include "tests/unit/helpers/recorded.h"

#include "analysis/plan/plan.h"
#include "base/text.h"
#include "model/failover/failovers.h"
#include "model/failover/manager.h"

#define STEP_MS 100

struct story {
	const char *file, *manager;
	size_t servers;
	const char *failovers;
};

static bool changes_server(const struct plan_step *step)
{
	return step->kind == PLAN_PROMOTE || step->kind == PLAN_REPLICATE ||
	       step->kind == PLAN_START || step->kind == PLAN_STOP ||
	       step->form == STEP_BACK_UP_LAST;
}

/* Returns the number of steps that wait for a check of the manager. */
static size_t check_plan(const struct model *m, const struct deployment *d)
{
	const struct recovery_plan *plan = recovery_plan_of(m, d, model_now_ms(m));
	size_t count = 0;

	for (size_t i = 0; i < plan->step_count; i++) {
		if (!changes_server(&plan->steps[i]))
			continue;
		assert_false(plan->steps[i].is_ready);
		count++;
	}
	return count;
}

static void assert_failovers(const struct model *m, const struct story *story)
{
	char list[SENTENCE_BYTES] = "", starter[SENTENCE_BYTES];

	for (size_t i = 0; i < model_failover_count(m); i++) {
		const struct failover_record *f = model_failover_at(m, i);

		text_append(list, sizeof(list), "%s %s>%s; ", failover_cause_words(f),
			    f->old_master, f->new_master);
		failover_starter_text(f, starter, sizeof(starter));
		assert_non_null(strstr(starter, story->manager));
	}
	assert_string_equal(list, story->failovers);
}

static void play(const struct story *story)
{
	const char *directory = getenv("REDOUBT_SRCDIR");
	const struct deployment *d = NULL;
	size_t checked = 0;
	char path[1024];

	text_format(path, sizeof(path), "%s/tests/golden/managers/%s", directory ? directory : ".",
		    story->file);
	struct replay r = replay_open(path);

	replay_seek(&r, player_begin_ms(r.p));
	advance(&r, player_begin_ms(r.p) + 2000, 0);
	for (int64_t at_ms = player_now_ms(r.p); at_ms <= player_end_ms(r.p); at_ms += STEP_MS) {
		advance(&r, at_ms, 0);
		assert_int_equal(model_node_count(r.m), story->servers);
		assert_int_equal(model_deployment_count(r.m), 1);
		d = model_next_deployment(r.m, &(size_t){0});
		assert_int_equal(d->group_count, 1);
		checked += check_plan(r.m, d);
	}
	assert_true(checked > 0);
	assert_string_equal(deployment_manager(r.m, d), story->manager);
	assert_failovers(r.m, story);
	replay_close(&r);
}

static void pacemaker_is_recognised_and_never_opposed(void **state)
{
	(void)state;
	play(&(struct story){"pacemaker.rec", "Pacemaker", 3,
			     "switchover db2:6379>10.78.0.11:6379; down db1:6379>db2:6379; "});
}

/* The only target was the virtual IP, and the recording has the manager's name. */
static void keepalived_is_never_opposed(void **state)
{
	(void)state;
	play(&(struct story){"keepalived.rec", "keepalived", 2,
			     "switchover 10.78.0.11:6379>10.78.0.12:6379; "
			     "crash 10.78.0.12:6379>10.78.0.11:6379; "
			     "down 10.78.0.11:6379>10.78.0.12:6379; "});
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(pacemaker_is_recognised_and_never_opposed),
	    cmocka_unit_test(keepalived_is_never_opposed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
