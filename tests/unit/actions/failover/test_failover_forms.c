/* Tests the modes of a Sentinel failover: the dialog's default, and when graceful mode is
 * unavailable. */
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>

#include <cmocka.h>

#include "actions/failover/failover.h"
#include "tests/unit/helpers/actions.h"
#include "tests/unit/helpers/candidates.h"

#define MASTER 21001
#define NOPERM "NOPERM this user has no permissions to run the '%s' command"

static const char *mode_of(const struct action *a)
{
	return failover_offers(a, a->failover.mode->id) ? a->failover.mode->name : "";
}

/* Returns the health of the first dialog line that contains `part`. */
static enum health health_of(const struct action *a, const char *part)
{
	for (size_t i = 0; i < a->sheet.line_count; i++)
		if (strstr(a->sheet.lines[i].text, part))
			return a->sheet.lines[i].health;
	fail_msg("no line has \"%s\"", part);
	return HEALTH_UNKNOWN;
}

static void graceful_mode_is_default(void **state)
{
	struct world w = listed_world();
	struct action *a = open_on(&w, &action_failover, MASTER);

	(void)state;
	assert_string_equal(mode_of(a), "graceful");
	assert_true(a->by_commands);
	assert_false(has_line(a, "after it", ""));
	assert_true(has_line(a, "writes", "none is lost"));
	/* Immediate mode warns about data loss. */
	assert_true(failover_select_mode(a, w.m, 1, w.now));
	assert_string_equal(mode_of(a), "immediate");
	assert_false(a->by_commands);
	assert_int_equal(health_of(a, "WRITES OF THE NEXT 8 TO 20 s CAN BE LOST"), HEALTH_CRITICAL);
	assert_int_equal(health_of(a, "need a full resync, unless clients write nothing"),
			 HEALTH_CRITICAL);
	assert_true(has_line(a, "after it", "Graceful mode loses none (Tab)"));
	action_free(a);
	world_end(&w);
}

static void unreachable_master_allows_only_immediate_mode(void **state)
{
	struct world w = listed_world();
	struct action *a;

	(void)state;
	link_lost(&w, MASTER);
	a = open_on(&w, &action_failover, MASTER);
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	assert_int_equal(a->failover.offered_count, 0);
	assert_false(a->by_commands);
	assert_false(has_line(a, "graceful mode", ""));
	/* When the master returns, immediate mode stays selected, and graceful mode is offered
	 * again. */
	link_up(&w, MASTER);
	w.now += 100;
	info_master(&w, MASTER, 5000, LISTED(0, 21002, 5000));
	action_watch(a, w.m, w.now);
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	assert_string_equal(mode_of(a), "immediate");
	assert_true(failover_select_mode(a, w.m, 0, w.now));
	assert_string_equal(mode_of(a), "graceful");
	action_free(a);
	world_end(&w);
}

/* The graceful switchover that the dialog has described needs the master. */
static void losing_master_blocks_open_graceful_dialog(void **state)
{
	struct world w = listed_world();
	struct action *a = open_on(&w, &action_failover, MASTER);

	(void)state;
	link_lost(&w, MASTER);
	action_watch(a, w.m, w.now);
	assert_int_equal(a->sheet.state, SHEET_BLOCKED);
	assert_string_equal(a->sheet.outcome, "the master does not answer: open it again");
	action_free(a);
	world_end(&w);
}

static void master_before_6_2_has_no_graceful_mode(void **state)
{
	struct world w = listed_world();
	struct action *a;

	(void)state;
	infof(&w, id_at(&w, MASTER),
	      "# Server\r\nredis_version:6.0.16\r\nredis_mode:standalone\r\nrun_id:%040d\r\n"
	      "# Replication\r\nrole:master\r\nmaster_repl_offset:5000\r\n",
	      MASTER);
	a = open_on(&w, &action_failover, MASTER);
	assert_int_equal(a->failover.offered_count, 0);
	assert_true(has_line(a, "graceful mode", "from Redis 6.2 on, the master runs 6.0.16"));
	assert_true(has_line(a, "after it", "CAN BE LOST"));
	action_free(a);
	world_end(&w);
}

/* --- a permission is missing ---------------------------------------------------------------------
 */

/* Checks that the next request starts with `first`. Replies with NOPERM for the command `refused`,
 * or, if that is NULL, with a syntax error, which means "permitted". */
static void expect_permission_check(struct action *a, const struct world *w, const char *first,
				    const char *refused)
{
	char argv[ACTION_ASK_ARGV][NAME_BYTES], text[120] = "ERR syntax error";
	struct action_facts facts;

	assert_int_equal(action_ask(a, w->m, argv, w->now), 3);
	assert_string_equal(argv[0], first);
	if (refused)
		snprintf(text, sizeof(text), NOPERM, refused);
	action_asked(a, ANSWER_REFUSED, text, w->now, &facts);
	if (!failover_fall_back(a, w->m, w->now))
		action_brief_again(a, w->m, w->now);
}

static void missing_permission_falls_back_to_immediate_mode(void **state)
{
	static const char *const missing[] = {"client|pause", "replicaof"};
	struct world w = listed_world();

	(void)state;
	for (size_t i = 0; i < 2; i++) {
		struct action *a = open_on(&w, &action_failover, MASTER);

		expect_permission_check(a, &w, "SENTINEL", NULL);
		expect_permission_check(a, &w, "CLIENT", i == 0 ? missing[i] : NULL);
		if (i == 1)
			expect_permission_check(a, &w, "REPLICAOF", missing[i]);
		assert_string_equal(mode_of(a), "immediate");
		assert_int_equal(a->sheet.state, SHEET_CONFIRM);
		assert_has(a->failover.instead, missing[i]);
		assert_int_equal(health_of(a, "not possible: the user lacks +"), HEALTH_CRITICAL);
		assert_true(has_line(a, "",
				     "it needs +client|pause +client|unpause +client|kill "
				     "+replicaof +config|rewrite on each"));
		assert_int_equal(health_of(a, "CAN BE LOST"), HEALTH_CRITICAL);
		assert_false(has_line(a, "after it", "Tab"));
		/* The permission for immediate mode is checked next, and the note on graceful mode
		 * stays. */
		expect_permission_check(a, &w, "SENTINEL", NULL);
		assert_true(has_line(a, "graceful mode", "127.0.0.1:21001"));
		action_free(a);
	}
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(graceful_mode_is_default),
	    cmocka_unit_test(unreachable_master_allows_only_immediate_mode),
	    cmocka_unit_test(losing_master_blocks_open_graceful_dialog),
	    cmocka_unit_test(master_before_6_2_has_no_graceful_mode),
	    cmocka_unit_test(missing_permission_falls_back_to_immediate_mode),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
