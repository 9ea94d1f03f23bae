/* What an open dialog does when its servers change, and what its confirmation then covers. */
#include "tests/unit/actions/consent/staged_action.h"
#include "tests/unit/helpers/actions.h"
#include "tests/unit/helpers/plan_steps.h"

static struct staged s;

static void watch(int seconds)
{
	for (int i = 0; i < seconds; i++) {
		outage_run(&s.o, 1);
		action_watch(s.a, s.o.w.m, s.o.w.now);
	}
}

static void start_with_aof(enum deployment_kind kind)
{
	staged_start(&s, kind, true);
	for (int i = OLD; i <= OTHER; i++)
		s.o.servers[i].persistence = PERSISTS_AOF;
	outage_run(&s.o, 2);
}

static void stop(int index)
{
	outage_stop(&s.o, index);
	outage_run(&s.o, 3);
}

static void restart(int index)
{
	outage_stop(&s.o, index);
	watch(1);
	outage_start(&s.o, index, AS_CONFIGURED);
	watch(1);
}

static void confirm_and_run(void)
{
	assert_true(staged_confirm(&s));
	staged_run_action(&s);
	assert_string_equal(s.violation, "");
}

static void assert_unchanged(void)
{
	assert_int_equal(s.a->sheet.state, SHEET_CONFIRM);
	assert_int_equal(s.a->shown.changed_ms, 0);
}

static void assert_asks_again(const char *why)
{
	assert_has(s.a->sheet.outcome, why);
	assert_int_equal(s.a->sheet.state, SHEET_CONFIRM);
	assert_true(shown_holds_enter(s.a, s.a->shown.changed_ms + SHOWN_CHANGE_HOLD_MS - 1));
	assert_false(shown_holds_enter(s.a, s.a->shown.changed_ms + SHOWN_CHANGE_HOLD_MS));
}

static bool lists_command_for(int index)
{
	struct action_command c;

	for (size_t i = 0; action_command_at(s.a, s.o.w.m, i, &c); i++)
		if (c.node_id == outage_node(&s.o, index)->id)
			return true;
	return false;
}

/* --- bystanders ------------------------------------------------------------------------------- */

static void a_replica_that_restarts_before_the_confirmation_is_attached(void **state)
{
	(void)state;
	for (int is_down = 0; is_down <= 1; is_down++) {
		start_with_aof(KIND_REPLICATION);
		stop(OLD);
		if (is_down)
			stop(OTHER);
		staged_open(&s, &action_failover, FAILOVER_ANY);
		restart(OTHER);
		assert_unchanged();
		confirm_and_run();
		assert_int_equal(s.stage, ACTION_VERIFIED);
		assert_int_equal(s.o.servers[OTHER].upstream, NEW);
		staged_end(&s);
	}
}

static void a_script_confirms_the_dialog_that_it_has_printed(void **state)
{
	(void)state;
	start_with_aof(KIND_REPLICATION);
	stop(OLD);
	staged_open(&s, &action_failover, FAILOVER_ANY);
	s.a->on.is_attended = false;
	restart(OTHER);
	confirm_and_run();
	assert_int_equal(s.o.servers[OTHER].upstream, OLD);
	staged_end(&s);
}

static void a_replica_that_has_left_is_not_taken_back(void **state)
{
	static const enum failover_mode_id modes[] = {FAILOVER_DIRECT, FAILOVER_GRACEFUL};

	(void)state;
	for (size_t i = 0; i < 2; i++) {
		staged_start(&s, KIND_REPLICATION, true);
		staged_open(&s, &action_failover, modes[i]);
		assert_true(lists_command_for(OTHER));
		staged_fault(&s, FOREIGN_REPLICA, OTHER);
		int upstream = s.o.servers[OTHER].upstream;

		watch(3);
		assert_true(has_line(s.a, "left out", "7003 now replicates from another master"));
		assert_false(lists_command_for(OTHER));
		confirm_and_run();
		assert_int_equal(s.o.servers[OTHER].upstream, upstream);
		staged_end(&s);
	}
}

/* --- the master, the candidate and the loss --------------------------------------------------- */

static void a_restarted_master_or_candidate_needs_a_new_confirmation(void **state)
{
	static const enum deployment_kind kinds[] = {KIND_REPLICATION, KIND_SENTINEL, KIND_CLUSTER};

	(void)state;
	for (size_t i = 0; i < 3; i++)
		for (int victim = OLD; victim <= NEW; victim++) {
			start_with_aof(kinds[i]);
			staged_open(&s, &action_failover, FAILOVER_GRACEFUL);
			restart(victim);
			watch(3);
			assert_asks_again(victim == OLD ? "7001 has restarted"
							: "7002 has restarted");
			assert_int_equal(s.a->effect.candidate_id, outage_node(&s.o, NEW)->id);
			confirm_and_run();
			assert_int_equal(s.stage, ACTION_VERIFIED);
			staged_end(&s);
		}
}

static void a_stranger_at_the_candidates_address_blocks_the_dialog(void **state)
{
	(void)state;
	staged_start(&s, KIND_REPLICATION, true);
	staged_open(&s, &action_failover, FAILOVER_FORCE);
	staged_fault(&s, FOREIGN_REPLICA, NEW);
	watch(3);
	assert_int_equal(s.a->sheet.state, SHEET_BLOCKED);
	staged_end(&s);
}

static void the_candidate_that_a_sentinel_would_choose_counts_too(void **state)
{
	(void)state;
	start_with_aof(KIND_SENTINEL);
	s.o.servers[OTHER].setup.priority = 200;
	outage_run(&s.o, 12);
	s.a = open_at_once(&s.o.w, OUTAGE_PORT + OLD);
	s.a->on.is_attended = true;
	watch(1);
	assert_unchanged();
	s.o.servers[OTHER].setup.priority = 50;
	watch(12);
	assert_asks_again("the candidate has changed");
	outage_stop(&s.o, OTHER);
	outage_start(&s.o, OTHER, AS_CONFIGURED);
	watch(1);
	assert_asks_again("7003 has restarted");
	staged_end(&s);
}

static void repoint_attaches_a_restarted_replica_too(void **state)
{
	(void)state;
	start_with_aof(KIND_SENTINEL);
	stop(OLD);
	outage_replicaof(&s.o, NEW, AS_MASTER);
	outage_run(&s.o, 3);
	staged_open(&s, &action_repoint, FAILOVER_ANY);
	restart(OTHER);
	assert_unchanged();
	confirm_and_run();
	assert_int_equal(s.o.servers[OTHER].upstream, NEW);
	staged_end(&s);
}

static void open_demotion_without_loss(void)
{
	staged_start(&s, KIND_REPLICATION, true);
	s.o.sends_no_pings = true;
	outage_fail(&s.o, OLD, IS_HUNG);
	outage_promote(&s.o, NEW);
	outage_run(&s.o, 3);
	outage_reconnect(&s.o, OLD);
	outage_run(&s.o, 3);
	staged_open(&s, &action_demote, FAILOVER_ANY);
}

static void a_loss_counts_even_just_after_the_opening(void **state)
{
	(void)state;
	open_demotion_without_loss();
	outage_write(&s.o, OLD, 10);
	s.o.w.now += 100;
	outage_poll(&s.o);
	action_watch(s.a, s.o.w.m, s.o.w.now);
	assert_true(action_overwrites(s.a));
	assert_asks_again("more data can be lost now");
	staged_end(&s);
}

/* Over a slow link, the permission checks of the fence end long after the opening. */
static void a_condition_on_no_loss_is_no_change(void **state)
{
	(void)state;
	staged_start(&s, KIND_REPLICATION, true);
	staged_open(&s, &action_failover, FAILOVER_GRACEFUL);
	watch(2);
	s.a->effect.loss_condition = "as long as redoubt stays connected";
	shown_compare(s.a, s.o.w.m, s.o.w.now);
	assert_unchanged();
	staged_end(&s);
}

static void a_new_loss_needs_a_new_confirmation_but_its_growth_does_not(void **state)
{
	(void)state;
	open_demotion_without_loss();
	watch(2);
	assert_unchanged();
	outage_write(&s.o, OLD, 10);
	watch(2);
	assert_asks_again("more data can be lost now");
	int64_t changed_ms = s.a->shown.changed_ms;

	outage_write(&s.o, OLD, 10);
	watch(2);
	assert_int_equal(s.a->shown.changed_ms, changed_ms);
	staged_end(&s);
}

static void writes_change_no_confirmation(void **state)
{
	static const enum deployment_kind kinds[] = {KIND_REPLICATION, KIND_SENTINEL, KIND_CLUSTER};

	(void)state;
	for (size_t i = 0; i < 3; i++) {
		staged_start(&s, kinds[i], true);
		staged_open(&s, &action_failover, FAILOVER_GRACEFUL);
		s.o.has_clients = true;
		watch(15);
		assert_unchanged();
		staged_end(&s);
	}
}

/* --- after the confirmation ------------------------------------------------------------------- */

/* The simulator has no min-replicas-to-write. */
static void refuse_writes(int index)
{
	struct info_facts info = outage_node(&s.o, index)->info;
	struct observation seen = observe(&s.o.w, ASK_INFO, outage_node(&s.o, index)->id);

	info.good_replicas = 0;
	seen.u.info = &info;
	apply(&s.o.w, &seen);
}

static bool has_result(const char *label)
{
	static struct sheet_summary summary;

	action_summarize(s.a, s.o.w.m, s.o.w.now, &summary);
	for (size_t i = 0; i < summary.result_count; i++)
		if (strcmp(summary.results[i].label, label) == 0)
			return true;
	return false;
}

static void assert_attaches_without_loss(int index)
{
	const struct node *n = outage_node(&s.o, index);
	const struct action_context on = {.deployment_id = n->deployment_id,
					  .group_id = n->group_id,
					  .node_id = n->id,
					  .step = {.intent = INTENT_ATTACH,
						   .node_id = n->id,
						   .target_id = outage_node(&s.o, NEW)->id}};
	struct action *a = action_open(&action_repoint, &on, s.o.w.m, NULL, s.o.w.now);
	static struct sheet_summary summary;

	action_summarize(a, s.o.w.m, s.o.w.now, &summary);
	assert_string_equal(a->blocked, "");
	assert_string_equal(summary.rows[SUMMARY_LOSS].text, "none");
	action_free(a);
}

static void a_replica_that_restarts_afterwards_is_left_to_the_plan(void **state)
{
	char outage[SENTENCE_BYTES];

	(void)state;
	for (int is_dead = 0; is_dead <= 1; is_dead++) {
		start_with_aof(KIND_REPLICATION);
		if (is_dead)
			stop(OLD);
		staged_open(&s, &action_failover, FAILOVER_ANY);
		assert_true(staged_confirm(&s));
		s.o.servers[OTHER].is_blocked = true;
		restart(OTHER);
		staged_run_action(&s);
		s.o.servers[OTHER].is_blocked = false;
		assert_int_equal(s.o.servers[OTHER].upstream, OLD);
		s.a->stage = ACTION_UNKNOWN; /* as after the final check of the servers */
		outage_run(&s.o, 8);
		refuse_writes(NEW);
		assert_true(action_leaves_outage(s.a, s.o.w.m, s.o.w.now, outage));
		assert_has(outage, "writes still fail: too few replicas");
		assert_has(printed_plan(&s.o.w), "make 127.0.0.1:7003 a replica of 127.0.0.1:7002");
		assert_int_equal(plan_in(&s.o.w)->steps[0].form, STEP_REPLICATE);
		assert_true(has_result("skipped"));
		assert_attaches_without_loss(OTHER);
		staged_end(&s);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_replica_that_restarts_before_the_confirmation_is_attached),
	    cmocka_unit_test(a_script_confirms_the_dialog_that_it_has_printed),
	    cmocka_unit_test(a_replica_that_has_left_is_not_taken_back),
	    cmocka_unit_test(a_restarted_master_or_candidate_needs_a_new_confirmation),
	    cmocka_unit_test(a_stranger_at_the_candidates_address_blocks_the_dialog),
	    cmocka_unit_test(the_candidate_that_a_sentinel_would_choose_counts_too),
	    cmocka_unit_test(repoint_attaches_a_restarted_replica_too),
	    cmocka_unit_test(a_new_loss_needs_a_new_confirmation_but_its_growth_does_not),
	    cmocka_unit_test(a_loss_counts_even_just_after_the_opening),
	    cmocka_unit_test(a_condition_on_no_loss_is_no_change),
	    cmocka_unit_test(writes_change_no_confirmation),
	    cmocka_unit_test(a_replica_that_restarts_afterwards_is_left_to_the_plan),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
