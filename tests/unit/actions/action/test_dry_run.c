/* Advice names a key or a command only if the dialog would accept. */
#include "tests/unit/helpers/told.h"

#include "actions/action/dry_run.h"
#include "analysis/health/problem_format.h"

static struct dry_run_session session;

static int start_session(void **state)
{
	(void)state;
	session = (struct dry_run_session){.is_read_only = false};
	advice_set_checker(dry_run_advice, &session);
	return 0;
}

static const char *advice_of(const struct world *w)
{
	static char text[HEADLINE_TODO_BYTES];
	struct headline h = line_of(w);

	headline_todo(&h, "f", text, sizeof(text));
	return text;
}

/* The master and two of three Sentinels are down. */
static struct world without_quorum(void)
{
	struct world w = listed_world();

	link_refused(&w, 26002);
	link_refused(&w, 26003);
	link_refused(&w, 21001);
	tick(&w, 4000);
	masters(&w, 26001, 21001, 0, SFLAG_S_DOWN);
	lists(&w, 26001, good(21002), good(21003));
	assert_has(advice_of(&w), "press f to promote 21002");
	return w;
}

static void read_only_advice_omits_the_key(void **state)
{
	struct world w = without_quorum();

	(void)state;
	session.is_read_only = true;
	assert_string_equal(advice_of(&w), "promote 21002; do not start 21001 yet");
	world_end(&w);
}

static void advice_omits_the_key_without_permission(void **state)
{
	struct world w = without_quorum();
	struct action_facts facts = {
	    .name = "failover", .command = "SENTINEL FAILOVER x", .outcome = "NOPERM"};

	(void)state;
	model_apply(w.m, &(struct observation){.question = ASK_ACTION,
					       .node_id = id_at(&w, 26001),
					       .recv_ms = w.now,
					       .error = ERROR_NOPERM,
					       .u.action = &facts});
	assert_string_equal(advice_of(&w), "promote 21002; do not start 21001 yet");
	world_end(&w);
}

static void failover_is_not_advised_without_a_good_replica(void **state)
{
	struct sentinel_instance first = good(21002), second = good(21003);
	struct world w = without_quorum();

	(void)state;
	/* The Sentinel's next poll is due, so the step stays. */
	first.info_refresh_ms = second.info_refresh_ms = 8000;
	lists(&w, 26001, first, second);
	assert_string_equal(advice_of(&w), "promote 21002; do not start 21001 yet");
	first.info_refresh_ms = second.info_refresh_ms = 20000;
	lists(&w, 26001, first, second);
	assert_has(advice_of(&w), "promote 21002 without the Sentinels");
	assert_lacks(advice_of(&w), "press f");
	world_end(&w);
}

static void failover_is_not_advised_during_another_action(void **state)
{
	static struct action running = {.kind = &action_reset, .stage = ACTION_SENT};
	static const struct action *const actions[] = {&running};
	struct world w = without_quorum();

	(void)state;
	running.on.group_id = only_deployment(&w)->groups[0]->id;
	session = (struct dry_run_session){.actions = actions, .action_count = 1};
	assert_lacks(advice_of(&w), "press f");
	world_end(&w);
}

static void read_only_advice_shows_the_server_command(void **state)
{
	struct world w = listed_world();
	const struct format_ctx s = {.m = w.m, .now_ms = w.now};
	const struct problem p = {.kind = PROBLEM_TIMEOUT_SHORT,
				  .deployment_id = only_deployment(&w)->id,
				  .group_id = only_deployment(&w)->groups[0]->id,
				  .node_id = id_at(&w, 26001),
				  .needed = 60000};
	char text[SENTENCE_BYTES];

	(void)state;
	problem_expand_template(&s, &p, problem_row(p.kind)->todo, text, sizeof(text));
	assert_string_equal(text, "type :set failover-timeout 60000");
	session.is_read_only = true;
	problem_expand_template(&s, &p, problem_row(p.kind)->todo, text, sizeof(text));
	assert_string_equal(text, "SENTINEL SET mymaster failover-timeout 60000");
	world_end(&w);
}

static enum advice_result refuse(const struct advice_query *q, void *owner)
{
	size_t i = 0;

	(void)owner;
	while (i < action_kind_count && strcmp(action_kinds[i]->name, q->action) != 0)
		i++;
	assert_true(i < action_kind_count);
	return ADVICE_REFUSED;
}

static void every_advised_command_has_a_dry_run(void **state)
{
	struct world w = listed_world();
	const struct format_ctx s = {.m = w.m, .now_ms = w.now};
	char text[SENTENCE_BYTES];

	(void)state;
	advice_set_checker(refuse, NULL);
	for (struct problem p = {0}; p.kind < PROBLEM_COUNT; p.kind++) {
		problem_expand_template(&s, &p, problem_row(p.kind)->todo, text, sizeof(text));
		for (const char *at = text; (at = strstr(at, " :")); at++)
			if (at[2] >= 'a' && at[2] <= 'z')
				fail_msg("needs {can ACTION}: %s", text);
	}
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_setup(read_only_advice_omits_the_key, start_session),
	    cmocka_unit_test_setup(advice_omits_the_key_without_permission, start_session),
	    cmocka_unit_test_setup(failover_is_not_advised_without_a_good_replica, start_session),
	    cmocka_unit_test_setup(failover_is_not_advised_during_another_action, start_session),
	    cmocka_unit_test_setup(read_only_advice_shows_the_server_command, start_session),
	    cmocka_unit_test(every_advised_command_has_a_dry_run),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
