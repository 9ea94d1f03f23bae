/* A snapshot keeps polling until a suspected problem is proved or ruled out, and no longer. */
#include "tests/unit/helpers/told.h"

#include "analysis/health/suspicion.h"
#include "model/load/load.h"
#include "model/store.h"

struct counter {
	void (*apply_info)(struct world *w, const char *lines);
	const char *field;
	int uptime_s, first;
	int step, every_s;
};

/* Polls once a second, as --once does. Returns the seconds that it waited. */
static int snapshot(struct counter c, enum problem_kind expected)
{
	struct world w = listed_world();
	char lines[200];
	struct verdict v;
	int s = 0;

	for (;; s++) {
		snprintf(lines, sizeof(lines),
			 "connected_slaves:2\r\nuptime_in_seconds:%d\r\n# Errorstats\r\n%s%d\r\n",
			 c.uptime_s + s, c.field, c.first + s / c.every_s * c.step);
		c.apply_info(&w, lines);
		if (!suspicion_remains(w.m, only_deployment(&w), w.now))
			break;
		assert_true(s < SUSPICION_MAX_MS / 1000);
		tick(&w, 1000);
	}
	health_deployment(w.m, only_deployment(&w), w.now, &v);
	assert_int_equal(v.lead.kind, expected);
	world_end(&w);
	return s;
}

#define REJECTED "rejected_connections:"
#define RESYNCS  "sync_partial_ok:"
#define DAY_S    86400

static void rare_errors_do_not_delay_snapshot(void **state)
{
	(void)state;
	assert_int_equal(
	    snapshot((struct counter){master_info_with, REJECTED, DAY_S, 0, 0, 1}, PROBLEM_NONE),
	    0);
	assert_int_equal(
	    snapshot((struct counter){master_info_with, RESYNCS, DAY_S, 20, 0, 1}, PROBLEM_NONE),
	    0);
}

static void a_counter_that_has_stopped_is_no_problem(void **state)
{
	(void)state;
	assert_in_range(
	    snapshot((struct counter){master_info_with, RESYNCS, DAY_S, 200, 0, 1}, PROBLEM_NONE),
	    1, 2);
}

static void a_client_that_seldom_retries_is_found(void **state)
{
	(void)state;
	snapshot((struct counter){master_info_with, REJECTED, 4000, 1000, 1, 4},
		 PROBLEM_REJECTS_CLIENTS);
}

static void flapping_link_is_found_despite_long_uptime(void **state)
{
	(void)state;
	snapshot((struct counter){master_info_with, RESYNCS, DAY_S, 200, 2, 2}, PROBLEM_RELINKS);
}

static void a_replica_that_skips_commands_is_found(void **state)
{
	(void)state;
	snapshot((struct counter){replica_info_with, "unexpected_error_replies:", DAY_S, 5, 1, 1},
		 PROBLEM_FAILED_COMMANDS);
}

/* --- a shard with more traffic than the others ------------------------------------------------ */

#define SAMPLE_MS 150

static void report_traffic(struct world *w, int port, int ops, int commands, int cpu_ms)
{
	char lines[200];

	snprintf(lines, sizeof(lines),
		 "instantaneous_ops_per_sec:%d\r\ntotal_commands_processed:%d\r\n"
		 "used_cpu_sys_main_thread:1.0\r\nused_cpu_user_main_thread:%f\r\n",
		 ops, 1000000 + commands, 1 + cpu_ms / 1000.);
	info_master_as(w, id_at(w, port), "cluster", port, 100, lines);
}

/* Returns whether the snapshot still waits after one short sample of 10,000 commands a second. */
static bool waits_after_sample(int commands, int cpu_ms)
{
	struct world w = cluster_world();
	bool waits;

	tick(&w, 0);
	for (int port = 7001; port <= 7003; port++) {
		struct node *n = node_get(w.m, id_at(&w, port));

		load_free(n->load); /* as if the next INFO were the first */
		n->load = NULL;
		report_traffic(&w, port, port == 7003 ? 10000 : 1000, 0, 0);
	}
	assert_true(suspicion_remains(w.m, only_deployment(&w), w.now));
	assert_false(suspicion_needs_poll(w.m, node_at(&w, 7003), w.now));
	tick(&w, SAMPLE_MS);
	assert_false(suspicion_needs_poll(w.m, node_at(&w, 7001), w.now));
	assert_true(suspicion_needs_poll(w.m, node_at(&w, 7003), w.now));
	report_traffic(&w, 7003, 10000, commands, cpu_ms);
	assert_false(suspicion_needs_poll(w.m, node_at(&w, 7003), w.now));
	waits = suspicion_remains(w.m, only_deployment(&w), w.now);
	world_end(&w);
	return waits;
}

static void short_sample_excludes_hot_shard(void **state)
{
	(void)state;
	assert_false(waits_after_sample(10 * SAMPLE_MS, SAMPLE_MS / 10));
}

static void busy_sample_keeps_snapshot_waiting(void **state)
{
	(void)state;
	assert_true(waits_after_sample(10 * SAMPLE_MS, SAMPLE_MS / 3));
}

static void sample_between_bursts_keeps_snapshot_waiting(void **state)
{
	(void)state;
	assert_true(waits_after_sample(SAMPLE_MS, 0));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(rare_errors_do_not_delay_snapshot),
	    cmocka_unit_test(a_counter_that_has_stopped_is_no_problem),
	    cmocka_unit_test(a_client_that_seldom_retries_is_found),
	    cmocka_unit_test(flapping_link_is_found_despite_long_uptime),
	    cmocka_unit_test(a_replica_that_skips_commands_is_found),
	    cmocka_unit_test(short_sample_excludes_hot_shard),
	    cmocka_unit_test(busy_sample_keeps_snapshot_waiting),
	    cmocka_unit_test(sample_between_bursts_keeps_snapshot_waiting),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
