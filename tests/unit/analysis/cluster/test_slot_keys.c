/* Tests the remaining keys and the estimated remaining time of a migrating slot. */
#include "config.h"

#include "analysis/cluster/open_slots.h"
#include "tests/unit/helpers/observe.h"

#define OPEN_AT_1 LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460 [42->-" CID2 "]")
#define OPEN_AT_2 LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922 [42-<-" CID1 "]")

static void keys_left(struct world *w, const char *slot, int64_t keys)
{
	struct observation o = observe(w, ASK_SLOT_KEYS, id_at(w, 7001));

	o.arg = slot;
	o.u.slot_keys = keys;
	apply(w, &o);
}

static const struct open_slot *open_at_1(const struct world *w)
{
	assert_int_equal(node_at(w, 7001)->member->open_count, 1);
	return node_at(w, 7001)->member->open;
}

static void assert_progress(const struct world *w, const char *text)
{
	char actual[OPEN_KEYS_BYTES];

	assert_string_equal(open_keys_text(open_at_1(w), w->now, actual), text);
}

static struct world resharded_world(void)
{
	struct world w = cluster_world();

	w.now += 1000;
	cluster_nodes(&w, 7002, OPEN_AT_2);
	w.now += 1000;
	cluster_nodes(&w, 7001, OPEN_AT_1);
	return w;
}

static void key_counts_give_rate_and_remaining_time(void **state)
{
	struct world w = resharded_world();

	(void)state;
	assert_int_equal(open_slots_next_to_count(node_at(&w, 7002)), -1);
	assert_int_equal(open_slots_next_to_count(node_at(&w, 7001)), 42);
	assert_progress(&w, "");
	keys_left(&w, "42", 100000);
	assert_progress(&w, ", 100k keys left");
	for (int64_t keys = 98000; keys >= 40000; keys -= 2000) {
		w.now += 1000;
		if (keys % 10000 == 0) /* a new CLUSTER NODES reply must not reset the rate */
			cluster_nodes(&w, 7001, OPEN_AT_1);
		keys_left(&w, "42", keys);
		assert_int_equal(open_keys_left_ms(open_at_1(&w), w.now), keys / 2);
	}
	assert_progress(&w, ", 40k keys left: about 20 s at 2.0k/s");
	/* The estimate counts down between polls. */
	w.now += 1500;
	assert_int_equal(open_keys_left_ms(open_at_1(&w), w.now), 18500);
	keys_left(&w, "42", 0);
	assert_progress(&w, ", no key left");
	/* The source must be polled to see whether the slot is closed. */
	assert_true(open_slots_need_poll(node_at(&w, 7001)));
	world_end(&w);
}

static void remaining_time_uses_recent_rate(void **state)
{
	struct world w = resharded_world();
	int64_t keys = 100000;

	(void)state;
	keys_left(&w, "42", keys);
	for (int s = 0; s < 60; s++) {
		w.now += 1000;
		keys -= s < 30 ? 2000 : 100;
		keys_left(&w, "42", keys);
	}
	assert_progress(&w, ", 37k keys left: about 6 m 10 s at 100/s");
	world_end(&w);
}

static void stalled_migration_shows_idle_time(void **state)
{
	struct world w = resharded_world();

	(void)state;
	keys_left(&w, "42", 500);
	w.now += 2000;
	keys_left(&w, "42", 400);
	for (int s = 0; s < 40; s += 2) {
		w.now += 2000;
		keys_left(&w, "42", 400);
	}
	assert_progress(&w, ", 400 keys left, none moved for 40 s");
	assert_int_equal(open_keys_left_ms(open_at_1(&w), w.now), FACT_UNKNOWN);
	/* A stale key count is not shown. */
	w.now += 11000;
	assert_progress(&w, "");
	world_end(&w);
}

static void key_count_of_closed_or_invalid_slot_is_ignored(void **state)
{
	struct world w = resharded_world();

	(void)state;
	keys_left(&w, "43", 5);
	keys_left(&w, "16384", 5);
	keys_left(&w, "-", 5);
	keys_left(&w, NULL, 5);
	assert_progress(&w, "");
	world_end(&w);
}

static void emptied_slot_requests_poll_despite_reply_in_same_millisecond(void **state)
{
	struct world w = cluster_world();

	(void)state;
	tick(&w, 1000);
	cluster_nodes(&w, 7001, OPEN_AT_1);
	keys_left(&w, "42", 0);
	assert_true(open_slots_need_poll(node_at(&w, 7001)));
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(emptied_slot_requests_poll_despite_reply_in_same_millisecond),
	    cmocka_unit_test(key_counts_give_rate_and_remaining_time),
	    cmocka_unit_test(remaining_time_uses_recent_rate),
	    cmocka_unit_test(stalled_migration_shows_idle_time),
	    cmocka_unit_test(key_count_of_closed_or_invalid_slot_is_ignored),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
