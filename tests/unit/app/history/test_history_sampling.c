/* Tests that the history omits only unchanged replies, and only in quiet periods. */
#include "config.h"

#include "app/history/history_sampling.h"
#include "tests/unit/helpers/observe.h"

#define INTERVAL_MS 1000

/* True if the history would skip an INFO from the replica with this role and offset. */
static bool info_is_skipped(struct world *w, const char *role, int64_t offset)
{
	const struct node *n = node_at(w, 21002);
	struct info_facts facts = n->info;
	struct observation o = observe(w, ASK_INFO, n->id);

	facts.slave_repl_offset = offset;
	facts.role = strcmp(role, "master") == 0 ? ROLE_MASTER : ROLE_REPLICA;
	o.u.info = &facts;
	return history_sampling_skips(w->m, &o, INTERVAL_MS,
				      history_sampling_ratio(node_count(w), INTERVAL_MS));
}

static void only_unchanged_replies_in_quiet_periods_are_skipped(void **state)
{
	struct world w = sentinel_world();
	struct observation o;
	int kept = 0;

	(void)state;
	tick(&w, INTERVAL_MS);
	assert_false(info_is_skipped(&w, "slave", 6000)); /* still in the warm-up */
	for (int i = 0; i < 60; i++)
		tick(&w, INTERVAL_MS);
	for (int i = 0; i < 20; i++, tick(&w, INTERVAL_MS)) {
		kept += !info_is_skipped(&w, "slave", 6000 + i);
		assert_false(info_is_skipped(&w, "master", 6000));
		o = observe(&w, ASK_INFO, id_at(&w, 21002));
		o.answer = ANSWER_TIMEOUT;
		assert_false(history_sampling_skips(w.m, &o, INTERVAL_MS, 5));
	}
	assert_int_equal(kept, 4);
	message(&w, 26001, "+sdown", ABOUT_REPLICA);
	for (int i = 0; i < 10; i++, tick(&w, INTERVAL_MS))
		assert_false(info_is_skipped(&w, "slave", 7000));
	world_end(&w);
}

static void sampling_ratio_grows_with_fleet_size(void **state)
{
	(void)state;
	assert_int_equal(history_sampling_ratio(0, 0), 5);
	assert_int_equal(history_sampling_ratio(500, 1000), 5);
	assert_int_equal(history_sampling_ratio(1505, 1000), 15);
	assert_int_equal(history_sampling_ratio(2000, 1000), 20);
	assert_int_equal(history_sampling_ratio(2000, 10000), 5);
	assert_int_equal(history_sampling_ratio(200, 100), 20);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(only_unchanged_replies_in_quiet_periods_are_skipped),
	    cmocka_unit_test(sampling_ratio_grows_with_fleet_size),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
