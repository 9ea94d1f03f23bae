/* Keys and load of each slot: from real replies of Valkey 9 to what the map is made of. */
#include "config.h"

#include "analysis/cluster/slot_heat.h"
#include "tests/unit/helpers/observe.h"

#define STATS  "cluster-valkey-9.1.2-slot-stats.resp"
#define STATS3 "cluster-valkey-9.1.2-slot-stats-resp3.resp"

static void assert_real(struct parser *p, const char *name, size_t step)
{
	struct observation o = captured_parse(p, name, ASK_SLOT_STATS, step);

	assert_int_equal(o.answer, ANSWER_OK);
	assert_int_equal(o.u.slot_stats->count, 5);
	assert_int_equal(o.u.slot_stats->items[2].slot, 6392);
	assert_int_equal(o.u.slot_stats->items[2].keys, 30);
	assert_true(o.u.slot_stats->items[2].cpu_us > 0);
	assert_int_equal(o.u.slot_stats->items[3].keys, 0);
}

static void reads_real_replies(void **state)
{
	struct parser *p = parser_new();

	(void)state;
	for (size_t step = 0; step < 2; step++) {
		assert_real(p, STATS, step);
		if (CAPTURED_HAS_RESP3)
			assert_real(p, STATS3, step);
	}
	parser_free(p);
}

/* --- in the model -------------------------------------------------------------------------------- */

static void told(struct world *w, int port, unsigned slot, int64_t keys, int64_t cpu_us)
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

static enum slot_heat_status why(const struct world *w, enum heat_figure f)
{
	return slot_heat_status(w->m, only_deployment(w), f);
}

static void load_is_growth(void **state)
{
	struct world w = cluster_world();

	(void)state;
	told(&w, 7001, 42, 7, 1000000);
	assert_int_equal(why(&w, HEAT_KEYS), SLOT_HEAT_KNOWN);
	assert_int_equal(why(&w, HEAT_LOAD), SLOT_HEAT_PENDING);
	assert_int_equal(figure(&w, HEAT_KEYS, 42), 7);
	assert_int_equal(figure(&w, HEAT_KEYS, 43), FACT_UNKNOWN);
	w.now += 20000;
	told(&w, 7001, 42, 8, 3000000);
	assert_int_equal(figure(&w, HEAT_LOAD, 42), 100000); /* a tenth of a core */
	assert_int_equal(why(&w, HEAT_LOAD), SLOT_HEAT_KNOWN);
	/* It has another owner, whose counter began anew. */
	w.now += 20000;
	told(&w, 7002, 42, 8, 500);
	assert_int_equal(figure(&w, HEAT_LOAD, 42), FACT_UNKNOWN);
	world_end(&w);
}

/* Others go on telling of theirs. */
static void who_falls_silent(void **state)
{
	struct world w = cluster_world();

	(void)state;
	told(&w, 7001, 42, 7, 1000000);
	w.now += 61000;
	told(&w, 7002, 6000, 3, 1000000);
	assert_int_equal(figure(&w, HEAT_KEYS, 42), FACT_UNKNOWN);
	assert_int_equal(figure(&w, HEAT_KEYS, 6000), 3);
	assert_int_equal(why(&w, HEAT_KEYS), SLOT_HEAT_KNOWN);
	world_end(&w);
}

static void why_there_is_none(void **state)
{
	struct world w = cluster_world();
	struct observation o = observe(&w, ASK_SLOT_STATS, id_at(&w, 7001));

	(void)state;
	assert_int_equal(why(&w, HEAT_KEYS), SLOT_HEAT_UNSUPPORTED); /* Redis 7.0 */
	assert_false(slot_heat_is_supported(node_at(&w, 7001)));
	o.answer = ANSWER_REFUSED;
	o.error = ERROR_NOPERM;
	o.text = "NOPERM this user has no permissions to run the 'cluster|slot-stats' command";
	apply(&w, &o);
	assert_int_equal(why(&w, HEAT_KEYS), SLOT_HEAT_FORBIDDEN);
	assert_int_equal(node_at(&w, 7001)->refused, ASK_NONE); /* no trouble of the node's */
	told(&w, 7001, 42, 7, FACT_UNKNOWN);
	assert_int_equal(why(&w, HEAT_LOAD), SLOT_HEAT_OFF);
	/* Nobody looks any more. */
	tick(&w, 600000);
	assert_null(only_deployment(&w)->cluster->heat);
	world_end(&w);
}

static void next_slot(void **state)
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
	    cmocka_unit_test(reads_real_replies), cmocka_unit_test(load_is_growth),
	    cmocka_unit_test(who_falls_silent),   cmocka_unit_test(why_there_is_none),
	    cmocka_unit_test(next_slot),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
