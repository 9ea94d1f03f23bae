/* Tests that all outputs agree at each moment on the affected server, severity, start time, cause
 * and advice. Replays the golden recordings, or the files given as arguments.
 *
 * Usage: test_outputs_agree [FILE.rec...] */
#include "config.h"

#include <glob.h>

#include "actions/action/dry_run.h"
#include "base/clock.h"
#include "tests/unit/helpers/captured.h"
#include "tests/unit/helpers/contradictions.h"
#include "tests/unit/helpers/headless.h"
#include "tests/unit/helpers/output_rules.h"
#include "tests/unit/helpers/statements.h"

#define RULES_MAX 40

static struct output_rule rules[RULES_MAX];
static size_t rule_count;

static void add_rules(const struct output_rule *rule)
{
	for (; rule->name; rule++) {
		assert_true(rule_count < RULES_MAX);
		rules[rule_count++] = *rule;
	}
}

static void check_all(const struct moment *m)
{
	for (size_t i = 0; i < rule_count; i++) {
		contradictions_of(rules[i].name);
		rules[i].check(m);
	}
}

static char **recordings; /* command-line arguments, NULL-terminated */

static int play_all(void **state)
{
	const char *directory = getenv("REDOUBT_SRCDIR");
	char pattern[1024];
	glob_t golden;

	(void)state;
	for (char **path = recordings; *path; path++)
		statements_play(*path, check_all);
	if (*recordings)
		return 0;
	snprintf(pattern, sizeof(pattern), "%s/tests/golden/*.rec", directory ? directory : ".");
	assert_int_equal(glob(pattern, 0, NULL, &golden), 0);
	snprintf(pattern, sizeof(pattern), "%s/tests/golden/reach/*.rec",
		 directory ? directory : ".");
	assert_int_equal(glob(pattern, GLOB_APPEND, NULL, &golden), 0);
	for (size_t i = 0; i < golden.gl_pathc; i++)
		statements_play(golden.gl_pathv[i], check_all);
	globfree(&golden);
	return 0;
}

static void rule_finds_no_contradiction(void **state)
{
	const struct output_rule *rule = *state;
	size_t count = contradictions_print(rule->name);

	if (count > 0)
		fail_msg("%zu contradictions: %s", count, rule->name);
}

int main(int argc, char **argv)
{
	struct CMUnitTest tests[RULES_MAX] = {{0}};

	(void)argc;
	if (!headless_ready())
		return 77;
	recordings = argv + 1;
	clock_display_utc(true); /* to compare the other outputs with the report */
	add_rules(rules_of_health);
	add_rules(rules_of_failovers);
	add_rules(rules_of_sentences);
	add_rules(rules_of_events);
	add_rules(rules_of_dialogs);
	add_rules(rules_of_advice);
	advice_set_checker(dry_run_advice, NULL);
	for (size_t i = 0; i < rule_count; i++)
		tests[i] = (struct CMUnitTest){.name = rules[i].name,
					       .test_func = rule_finds_no_contradiction,
					       .initial_state = &rules[i]};
	return cmocka_run_group_tests(tests, play_all, NULL); /* cmocka skips unnamed entries */
}
