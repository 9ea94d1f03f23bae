/* Tests the parsing and storing of per-slot key counts and load (CLUSTER SLOT-STATS). */
#include "config.h"

#include "analysis/cluster/slot_heat.h"
#include "tests/unit/helpers/observe.h"

#define STATS  "cluster-valkey-9.1.2-slot-stats.resp"
#define STATS3 "cluster-valkey-9.1.2-slot-stats-resp3.resp"

static void assert_captured_stats(struct parser *p, const char *name, size_t step)
{
	struct observation o = captured_parse(p, name, ASK_SLOT_STATS, step);

	assert_int_equal(o.answer, ANSWER_OK);
	assert_int_equal(o.u.slot_stats->count, 5);
	assert_int_equal(o.u.slot_stats->items[2].slot, 6392);
	assert_int_equal(o.u.slot_stats->items[2].keys, 30);
	assert_true(o.u.slot_stats->items[2].cpu_us > 0);
	assert_int_equal(o.u.slot_stats->items[3].keys, 0);
}

static void captured_slot_stats_are_parsed(void **state)
{
	struct parser *p = parser_new();

	(void)state;
	for (size_t step = 0; step < 2; step++) {
		assert_captured_stats(p, STATS, step);
		if (CAPTURED_HAS_RESP3)
			assert_captured_stats(p, STATS3, step);
	}
	parser_free(p);
}

/* --- in the model ----------------------------------------------------------------------------- */

static void report_slot(struct world *w, int port, unsigned slot, int64_t keys, int64_t cpu_us)
{
	struct slot_stats_facts f = {
	    .items = {{.slot = (uint16_t)slot, .keys = keys, .cpu_us = cpu_us}}, .count = 1};
	struct observation o = observe(w, ASK_SLOT_STATS, id_at(w, port));

	o.u.slot_stats = &f;
	apply(w, &o);
}

static int64_t figure(const struct world *w, enum heat_figure f, unsigned slot)
{
	return slot_heat_figure(only_deployment(w)->cluster->heat, f, slot, w->now);
}

static enum slot_heat_status heat_status(const struct world *w, enum heat_figure f)
{
	return slot_heat_status(w->m, only_deployment(w), f);
}

static void slot_load_is_rate_of_cpu_counter(void **state)
{
	struct world w = cluster_world();

	(void)state;
	report_slot(&w, 7001, 42, 7, 1000000);
	assert_int_equal(heat_status(&w, HEAT_KEYS), SLOT_HEAT_KNOWN);
	assert_int_equal(heat_status(&w, HEAT_LOAD), SLOT_HEAT_PENDING);
	assert_int_equal(figure(&w, HEAT_KEYS, 42), 7);
	assert_int_equal(figure(&w, HEAT_KEYS, 43), FACT_UNKNOWN);
	w.now += 20000;
	report_slot(&w, 7001, 42, 8, 3000000);
	assert_int_equal(figure(&w, HEAT_LOAD, 42), 100000); /* a tenth of a core */
	assert_int_equal(heat_status(&w, HEAT_LOAD), SLOT_HEAT_KNOWN);
	/* The slot has a new owner, whose counter started at 0. */
	w.now += 20000;
	report_slot(&w, 7002, 42, 8, 500);
	assert_int_equal(figure(&w, HEAT_LOAD, 42), FACT_UNKNOWN);
	world_end(&w);
}

static void stats_of_unresponsive_owner_expire(void **state)
{
	struct world w = cluster_world();

	(void)state;
	report_slot(&w, 7001, 42, 7, 1000000);
	w.now += 61000;
	report_slot(&w, 7002, 6000, 3, 1000000);
	assert_int_equal(figure(&w, HEAT_KEYS, 42), FACT_UNKNOWN);
	assert_int_equal(figure(&w, HEAT_KEYS, 6000), 3);
	assert_int_equal(heat_status(&w, HEAT_KEYS), SLOT_HEAT_KNOWN);
	world_end(&w);
}

static void status_explains_missing_slot_stats(void **state)
{
	struct world w = cluster_world();
	struct observation o = observe(&w, ASK_SLOT_STATS, id_at(&w, 7001));

	(void)state;
	assert_int_equal(heat_status(&w, HEAT_KEYS), SLOT_HEAT_UNSUPPORTED); /* Redis 7.0 */
	assert_false(slot_heat_is_supported(node_at(&w, 7001)));
	o.answer = ANSWER_REFUSED;
	o.error = ERROR_NOPERM;
	o.text = "NOPERM this user has no permissions to run the 'cluster|slot-stats' command";
	apply(&w, &o);
	assert_int_equal(heat_status(&w, HEAT_KEYS), SLOT_HEAT_FORBIDDEN);
	assert_int_equal(node_at(&w, 7001)->refused, ASK_NONE); /* not a node problem */
	report_slot(&w, 7001, 42, 7, FACT_UNKNOWN);
	assert_int_equal(heat_status(&w, HEAT_LOAD), SLOT_HEAT_OFF);
	/* The statistics are freed when they are no longer polled. */
	tick(&w, 600000);
	assert_null(only_deployment(&w)->cluster->heat);
	world_end(&w);
}

static void next_owned_slot_skips_slots_of_other_nodes(void **state)
{
	struct world w = cluster_world();

	(void)state;
	assert_int_equal(slot_heat_next_owned(node_at(&w, 7002), 0), 5461);
	assert_int_equal(slot_heat_next_owned(node_at(&w, 7002), 6000), 6000);
	assert_int_equal(slot_heat_next_owned(node_at(&w, 7002), 10923), SLOT_COUNT);
	assert_int_equal(slot_heat_next_owned(node_at(&w, 7004), 0), SLOT_COUNT);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(captured_slot_stats_are_parsed),
	    cmocka_unit_test(slot_load_is_rate_of_cpu_counter),
	    cmocka_unit_test(stats_of_unresponsive_owner_expire),
	    cmocka_unit_test(status_explains_missing_slot_stats),
	    cmocka_unit_test(next_owned_slot_skips_slots_of_other_nodes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
