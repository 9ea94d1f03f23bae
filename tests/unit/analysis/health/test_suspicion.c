/* A snapshot keeps polling until a suspected problem is proved or ruled out, and no longer. */
#include "tests/unit/helpers/told.h"

#include "analysis/health/suspicion.h"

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

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(rare_errors_do_not_delay_snapshot),
	    cmocka_unit_test(a_counter_that_has_stopped_is_no_problem),
	    cmocka_unit_test(a_client_that_seldom_retries_is_found),
	    cmocka_unit_test(flapping_link_is_found_despite_long_uptime),
	    cmocka_unit_test(a_replica_that_skips_commands_is_found),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
