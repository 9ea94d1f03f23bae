/* The order of the doctor's findings, their number, and the risk for the status line. */
#include "config.h"

#include "features/doctor/doctor_summary.h"
#include "tests/unit/helpers/findings.h"
#include "tests/unit/helpers/told.h"

#define REPLICAS LISTED(0, 21002, 5000) LISTED(1, 21003, 5000)

static void watch(struct world *w, struct doctor_summary *s, int seconds, const char *muted)
{
	for (int i = 0; i <= seconds; i++, w->now += 1000)
		if (doctor_summary_is_due(s, only_deployment(w), w->now))
			doctor_summary_update(s, w->m, only_deployment(w), w->now, muted);
}

static void test_rules_fit_the_summary(void **state)
{
	const char *subject;

	(void)state;
	assert_null(doctor_rule_at(DOCTOR_RULES_MAX, &subject));
}

static void test_present_precedes_setup(void **state)
{
	struct world w = listed_world();
	struct doctor_summary s = {0};

	(void)state;
	replica_info_with(&w, "slave_read_only:0\r\n");
	master_info_with(&w, "connected_clients:380\r\nmaxclients:400\r\n" REPLICAS);
	assert_finding(&w, "replica-writable", "");
	assert_string_equal(run_doctor(&w, NULL)->items[0].rule->id, "clients-many");
	watch(&w, &s, 0, NULL);
	assert_int_equal(s.warnings, 3); /* with one-host */
	assert_string_equal(s.risk.rule->id, "clients-many");
	watch(&w, &s, 0, "clients-many");
	assert_int_equal(s.warnings, 2);
	assert_null(s.risk.rule);
	world_end(&w);
}

static void test_new_risk_is_news_for_a_while(void **state)
{
	const struct verdict healthy = {.health = HEALTH_OK};
	struct world w = listed_world();
	struct doctor_summary s = {0};
	struct headline h;

	(void)state;
	watch(&w, &s, 120, NULL);
	assert_null(s.risk.rule);
	replica_info_with(&w, "slave_read_only:0\r\n");
	watch(&w, &s, 5, NULL);
	assert_null(s.risk.rule);
	watch(&w, &s, 15, NULL);
	assert_string_equal(s.risk.rule->id, "replica-writable");
	headline_of_screen(w.m, only_deployment(&w), &healthy,
			   doctor_summary_news(&s, &(struct headline_risk){0}), w.now, &h);
	assert_has(h.note, "21002: ");
	assert_int_equal(h.note_screen, HEADLINE_DOCTOR);
	watch(&w, &s, 301, NULL);
	assert_null(s.risk.rule);
	world_end(&w);
}

static void test_count_does_not_flicker(void **state)
{
	struct world w = listed_world();
	struct doctor_summary s = {0};

	(void)state;
	for (int i = 0; i < 10; i++) {
		master_info_with(&w, i % 2 == 0
					 ? "connected_clients:365\r\nmaxclients:400\r\n" REPLICAS
					 : "connected_clients:355\r\nmaxclients:400\r\n" REPLICAS);
		watch(&w, &s, 4, NULL);
		assert_int_equal(s.warnings, 2 - i % 2);
		assert_int_equal(s.steady_warnings, 2);
	}
	watch(&w, &s, 15, NULL);
	assert_int_equal(s.steady_warnings, 1);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_rules_fit_the_summary),
	    cmocka_unit_test(test_present_precedes_setup),
	    cmocka_unit_test(test_new_risk_is_news_for_a_while),
	    cmocka_unit_test(test_count_does_not_flicker),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
