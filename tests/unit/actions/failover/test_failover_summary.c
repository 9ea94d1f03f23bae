/* The summary of the failover dialog, and the choice of its candidate. */
#include "config.h"

#include "tests/unit/helpers/actions.h"

static const struct sheet_summary *summary_of(struct action *a, const struct world *w)
{
	action_summarize(a, w->m, w->now, &a->sheet.summary);
	return &a->sheet.summary;
}

static struct world two_replicas(void)
{
	struct world w = sentinel_world();
	struct sentinel_instance items[] = {instance("a", 21002, SFLAG_SLAVE),
					    instance("b", 21003, SFLAG_SLAVE)};

	for (size_t i = 0; i < 2; i++) {
		items[i].priority = 100;
		items[i].info_refresh_ms = 300;
		items[i].repl_offset = 5000;
	}
	for (int port = 26001; port <= 26003; port++)
		listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, port), "mymaster", items, 2);
	return w;
}

static void data_loss_row_depends_on_mode(void **state)
{
	struct world w = two_replicas();
	struct action *a = open_on(&w, &action_failover, 21001);
	const struct sheet_summary *s = summary_of(a, &w);

	(void)state;
	assert_string_equal(s->from, "127.0.0.1:21001 (master)");
	assert_has(s->to, "expected new master");
	assert_string_equal(s->rows[SUMMARY_LOSS].text, "none");
	assert_true(failover_select_mode(a, w.m, 1, w.now));
	s = summary_of(a, &w);
	assert_has(s->rows[SUMMARY_ADVICE].text, "NOT ADVISED");
	assert_int_equal(s->rows[SUMMARY_LOSS].health, HEALTH_CRITICAL);
	assert_false(s->can_choose);
	assert_false(action_choose_candidate(a, w.m, false, w.now));
	action_free(a);
	model_free(w.m);
}

static void arrow_keys_cycle_through_candidates(void **state)
{
	struct world w = two_replicas();
	struct action *a = open_on(&w, &action_failover, 21001);
	uint32_t first_id = a->id;

	(void)state;
	assert_true(action_choose_candidate(a, w.m, false, w.now));
	assert_int_equal(a->candidate_id, id_at(&w, 21002));
	assert_int_not_equal(a->id, first_id);
	assert_true(action_choose_candidate(a, w.m, false, w.now));
	assert_string_equal(summary_of(a, &w)->to, "127.0.0.1:21003 (new master)");
	assert_true(action_choose_candidate(a, w.m, false, w.now));
	assert_int_equal(a->candidate_id, 0);
	assert_true(action_choose_candidate(a, w.m, true, w.now));
	assert_int_equal(a->candidate_id, id_at(&w, 21003));
	action_refuse(a, w.m, "another action is running", w.now);
	assert_false(action_choose_candidate(a, w.m, false, w.now));
	assert_string_equal(summary_of(a, &w)->to, "no promotion");
	action_free(a);
	model_free(w.m);
}

static void checklist_starts_with_no_step_done(void **state)
{
	struct world w = two_replicas();
	struct action *a = open_on(&w, &action_failover, 21001);

	(void)state;
	sent(a, &w);
	assert_false(action_choose_candidate(a, w.m, false, w.now));
	assert_int_equal(summary_of(a, &w)->step_count, 6);
	for (size_t i = 0; i < a->sheet.summary.step_count; i++)
		assert_false(a->sheet.summary.steps[i].is_done);
	action_free(a);
	model_free(w.m);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(data_loss_row_depends_on_mode),
	    cmocka_unit_test(arrow_keys_cycle_through_candidates),
	    cmocka_unit_test(checklist_starts_with_no_step_done),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
