/* Tests the detection of a replica that rejects the Sentinels' promotion commands. */
#include "tests/unit/helpers/told.h"

#include "tests/unit/helpers/findings.h"
#include "analysis/failover/readiness.h"

#define ERRORS(word, count) "errorstat_" word ":count=" #count "\r\n"

/* The master is dead, and a Sentinel sent the promotion commands to 21002 four seconds ago. */
static struct world promotion_is_overdue(const char *before, const char *errors)
{
	struct world w = one_candidate();
	char lines[200];

	snprintf(lines, sizeof(lines), "# Errorstats\r\n%s", before);
	replica_info_with(&w, lines);
	tick(&w, 1000);
	link_lost(&w, 21001);
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, 21001, 0, SFLAG_S_DOWN | SFLAG_O_DOWN);
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	message(&w, 26001, "+elected-leader", ABOUT_MASTER);
	message(&w, 26001, "+selected-slave", ABOUT_REPLICA);
	message(&w, 26001, "+failover-state-wait-promotion", ABOUT_REPLICA);
	snprintf(lines, sizeof(lines), "# Errorstats\r\n%s", errors);
	replica_info_with(&w, lines);
	assert_string_equal(line_of(&w).state, "FAILOVER");
	tick(&w, 4000);
	replica_info_with(&w, lines);
	return w;
}

static void replica_rejecting_promotion_is_reported(void **state)
{
	static const char *const errors[] = {ERRORS("ERR", 1) ERRORS("EXECABORT", 1),
					     ERRORS("NOPERM", 1) ERRORS("EXECABORT", 1)};

	(void)state;
	for (size_t i = 0; i < sizeof(errors) / sizeof(errors[0]); i++) {
		struct world w = promotion_is_overdue("", errors[i]);

		assert_critical(&w, "NO MASTER",
				"no automatic failover: 21002 refuses the Sentinels' commands",
				"promote 21002 without the Sentinels");
		assert_int_equal(line_of(&w).key, HEADLINE_NO_KEY);
		world_end(&w);
	}
}

static void manual_promotion_is_not_advised_while_master_is_up(void **state)
{
	struct world w = promotion_is_overdue("", ERRORS("NOPERM", 1) ERRORS("EXECABORT", 1));
	struct readiness r;

	(void)state;
	message(&w, 26001, "-failover-abort-slave-timeout", ABOUT_MASTER);
	link_up(&w, 21001);
	master_info_with(&w, LISTED(0, 21002, 5000) LISTED(1, 21003, 5000));
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, 21001, 0, 0);
	tick(&w, 1000);
	assert_null(strstr(line_of(&w).todo, "REPLICAOF"));
	readiness_of(w.m, group_of(&w, 21001), w.now, &r);
	assert_has(r.text, "21002 refused the Sentinels' commands in the last failover");
	world_end(&w);
}

/* The Sentinels still report it down, but a manual promotion would create a second master. */
static void refusal_is_in_the_past_once_the_master_replies(void **state)
{
	struct world w = promotion_is_overdue("", ERRORS("NOPERM", 1) ERRORS("EXECABORT", 1));
	struct readiness r;

	(void)state;
	readiness_of(w.m, group_of(&w, 21001), w.now, &r);
	assert_non_null(readiness_reason(&r, PROBLEM_PROMOTION_REFUSED));
	message(&w, 26001, "-failover-abort-slave-timeout", ABOUT_MASTER);
	link_up(&w, 21001);
	master_info_with(&w, LISTED(0, 21002, 5000) LISTED(1, 21003, 5000));
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, 21001, 0, SFLAG_S_DOWN | SFLAG_O_DOWN);
	readiness_of(w.m, group_of(&w, 21001), w.now, &r);
	assert_null(readiness_reason(&r, PROBLEM_PROMOTION_REFUSED));
	assert_non_null(readiness_reason(&r, PROBLEM_PROMOTION_WAS_REFUSED));
	world_end(&w);
}

static void client_errors_are_not_mistaken_for_rejected_promotion(void **state)
{
	struct world w =
	    promotion_is_overdue("", ERRORS("ERR", 1) ERRORS("READONLY", 5) ERRORS("EXECABORT", 5));

	(void)state;
	assert_string_equal(line_of(&w).state, "FAILOVER");
	world_end(&w);
}

static void old_execabort_is_not_mistaken_for_rejected_promotion(void **state)
{
	static const char errors[] = ERRORS("ERR", 1) ERRORS("EXECABORT", 1);
	struct world w = promotion_is_overdue(errors, errors);

	(void)state;
	assert_string_equal(line_of(&w).state, "FAILOVER");
	world_end(&w);
}

static void promotion_is_not_promised_if_config_is_renamed(void **state)
{
	struct world w = one_candidate();
	struct observation refusal = observe(&w, ASK_CONFIG, id_at(&w, 21002));
	struct readiness r;

	(void)state;
	assert_has(line_of(&w).note, "21002 is promoted");
	assert_no_finding(&w, "config-renamed");
	refusal.answer = ANSWER_REFUSED;
	refusal.error = ERROR_UNKNOWN_COMMAND;
	refusal.text = "ERR unknown command 'CONFIG'";
	apply(&w, &refusal);
	assert_healthy(&w);
	assert_lacks(line_of(&w).text, "is promoted");
	readiness_of(w.m, only_deployment(&w)->groups[0], w.now, &r);
	assert_int_equal(r.verdict, READY_DOUBTFUL);
	assert_non_null(readiness_reason(&r, PROBLEM_CONFIG_RENAMED));
	assert_non_null(find_finding(&w, "config-renamed"));
	world_end(&w);
}

static void promotion_that_met_a_load_is_not_running(void **state)
{
	struct world w = promotion_is_overdue("", ERRORS("LOADING", 596) ERRORS("EXECABORT", 1));
	struct readiness r;

	(void)state;
	readiness_of(w.m, group_of(&w, 21001), w.now, &r);
	assert_false(r.running);
	assert_null(readiness_reason(&r, PROBLEM_PROMOTION_REFUSED));
	message(&w, 26002, "+try-failover", ABOUT_MASTER);
	message(&w, 26002, "+elected-leader", ABOUT_MASTER);
	readiness_of(w.m, group_of(&w, 21001), w.now, &r);
	assert_true(r.running);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(replica_rejecting_promotion_is_reported),
	    cmocka_unit_test(manual_promotion_is_not_advised_while_master_is_up),
	    cmocka_unit_test(refusal_is_in_the_past_once_the_master_replies),
	    cmocka_unit_test(client_errors_are_not_mistaken_for_rejected_promotion),
	    cmocka_unit_test(old_execabort_is_not_mistaken_for_rejected_promotion),
	    cmocka_unit_test(promotion_is_not_promised_if_config_is_renamed),
	    cmocka_unit_test(promotion_that_met_a_load_is_not_running),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
