/* How many keys an open slot has left, and for how long. */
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

static void assert_says(const struct world *w, const char *text)
{
	char said[OPEN_KEYS_BYTES];

	assert_string_equal(open_keys_text(open_at_1(w), w->now, said), text);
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

static void followed(void **state)
{
	struct world w = resharded_world();

	(void)state;
	assert_int_equal(open_slots_next_to_count(node_at(&w, 7002)), -1);
	assert_int_equal(open_slots_next_to_count(node_at(&w, 7001)), 42);
	assert_says(&w, "");
	keys_left(&w, "42", 100000);
	assert_says(&w, ", 100k keys left");
	for (int64_t keys = 98000; keys >= 40000; keys -= 2000) {
		w.now += 1000;
		if (keys % 10000 == 0) /* its list of slots is read again meanwhile */
			cluster_nodes(&w, 7001, OPEN_AT_1);
		keys_left(&w, "42", keys);
		assert_int_equal(open_keys_left_ms(open_at_1(&w), w.now), keys / 2);
	}
	assert_says(&w, ", 40k keys left: about 20 s at 2.0k/s");
	/* It goes on between two looks. */
	w.now += 1500;
	assert_int_equal(open_keys_left_ms(open_at_1(&w), w.now), 18500);
	keys_left(&w, "42", 0);
	assert_says(&w, ", no key left");
	/* Its own word is due: is it closed? */
	assert_true(open_slots_need_poll(node_at(&w, 7001)));
	world_end(&w);
}

/* The last speed counts, not that of the whole time. */
static void slower(void **state)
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
	assert_says(&w, ", 37k keys left: about 6 m 10 s at 100/s");
	world_end(&w);
}

static void stands_still(void **state)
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
	assert_says(&w, ", 400 keys left, none moved for 40 s");
	assert_int_equal(open_keys_left_ms(open_at_1(&w), w.now), FACT_UNKNOWN);
	/* Who counts no more has nothing to say. */
	w.now += 11000;
	assert_says(&w, "");
	world_end(&w);
}

/* Another slot, none, and what is no slot at all. */
static void not_open(void **state)
{
	struct world w = resharded_world();

	(void)state;
	keys_left(&w, "43", 5);
	keys_left(&w, "16384", 5);
	keys_left(&w, "-", 5);
	keys_left(&w, NULL, 5);
	assert_says(&w, "");
	world_end(&w);
}

static void a_count_in_the_same_millisecond_ends_no_wait(void **state)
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
	    cmocka_unit_test(a_count_in_the_same_millisecond_ends_no_wait),
	    cmocka_unit_test(followed),
	    cmocka_unit_test(slower),
	    cmocka_unit_test(stands_still),
	    cmocka_unit_test(not_open),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
