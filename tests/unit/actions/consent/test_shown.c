/* What an open dialog does when its servers change, and what its confirmation then covers. */
#include "tests/unit/actions/consent/judged_action.h"
#include "tests/unit/helpers/outage_seams.h"
#include "tests/unit/helpers/actions.h"
#include "tests/unit/helpers/plan_steps.h"

static void start(enum deployment_kind kind)
{
	judged_start(kind);
	judged_watch();
}

static void start_with_aof(enum deployment_kind kind)
{
	start(kind);
	for (int i = OLD; i <= OTHER; i++)
		rig.o.servers[i].persistence = PERSISTS_AOF;
	rig_pass(2000);
}

static void stop_server(int index)
{
	outage_stop(&rig.o, index);
	rig_pass(3000);
}

static void restart(int index)
{
	outage_stop(&rig.o, index);
	rig_pass(1000);
	outage_start(&rig.o, index, AS_CONFIGURED);
	rig_pass(1000);
}

static void confirm_and_run(void)
{
	judged_confirm();
	judged_finish();
}

static void assert_unchanged(void)
{
	assert_int_equal(judged.a->sheet.state, SHEET_CONFIRM);
	assert_int_equal(judged.a->shown.changed_ms, 0);
}

static void assert_asks_again(const char *why)
{
	assert_has(judged.a->sheet.outcome, why);
	assert_int_equal(judged.a->sheet.state, SHEET_CONFIRM);
	assert_true(
	    shown_holds_enter(judged.a, judged.a->shown.changed_ms + SHOWN_CHANGE_HOLD_MS - 1));
	assert_false(
	    shown_holds_enter(judged.a, judged.a->shown.changed_ms + SHOWN_CHANGE_HOLD_MS));
}

static bool lists_command_for(int index)
{
	struct action_command c;

	for (size_t i = 0; action_command_at(judged.a, judged_world()->m, i, &c); i++)
		if (c.node_id == rig_node(judged.dashboard, index)->id)
			return true;
	return false;
}

/* --- bystanders ------------------------------------------------------------------------------- */

static void a_replica_that_restarts_before_the_confirmation_is_attached(void **state)
{
	(void)state;
	for (int is_down = 0; is_down <= 1; is_down++) {
		start_with_aof(KIND_REPLICATION);
		stop_server(OLD);
		if (is_down)
			stop_server(OTHER);
		judged_open(&action_failover, FAILOVER_ANY);
		restart(OTHER);
		assert_unchanged();
		confirm_and_run();
		assert_int_equal(judged.a->stage, ACTION_VERIFIED);
		assert_int_equal(rig.o.servers[OTHER].upstream, NEW);
		rig_end(NULL);
	}
}

static void a_script_confirms_the_dialog_that_it_has_printed(void **state)
{
	(void)state;
	start_with_aof(KIND_REPLICATION);
	stop_server(OLD);
	judged_open(&action_failover, FAILOVER_ANY);
	judged.a->on.is_attended = false;
	restart(OTHER);
	confirm_and_run();
	assert_int_equal(rig.o.servers[OTHER].upstream, OLD);
	rig_end(NULL);
}

static void a_replica_that_has_left_is_not_taken_back(void **state)
{
	static const enum failover_mode_id modes[] = {FAILOVER_DIRECT, FAILOVER_GRACEFUL};

	(void)state;
	for (size_t i = 0; i < 2; i++) {
		start(KIND_REPLICATION);
		judged_open(&action_failover, modes[i]);
		assert_true(lists_command_for(OTHER));
		judged_strike(FOREIGN_REPLICA, OTHER);
		int upstream = rig.o.servers[OTHER].upstream;

		rig_pass(3000);
		assert_true(
		    has_line(judged.a, "left out", "7003 now replicates from another master"));
		assert_false(lists_command_for(OTHER));
		confirm_and_run();
		assert_int_equal(rig.o.servers[OTHER].upstream, upstream);
		rig_end(NULL);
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
			judged_open(&action_failover, FAILOVER_GRACEFUL);
			restart(victim);
			rig_pass(3000);
			assert_asks_again(victim == OLD ? "7001 has restarted"
							: "7002 has restarted");
			assert_int_equal(judged.a->failover.effect.candidate_id,
					 rig_node(judged.dashboard, NEW)->id);
			confirm_and_run();
			assert_int_equal(judged.a->stage, ACTION_VERIFIED);
			rig_end(NULL);
		}
}

static void a_stranger_at_the_candidates_address_blocks_the_dialog(void **state)
{
	(void)state;
	start(KIND_REPLICATION);
	judged_open(&action_failover, FAILOVER_FORCE);
	judged_strike(FOREIGN_REPLICA, NEW);
	rig_pass(3000);
	assert_int_equal(judged.a->sheet.state, SHEET_BLOCKED);
	rig_end(NULL);
}

static void the_candidate_that_a_sentinel_would_choose_counts_too(void **state)
{
	(void)state;
	start_with_aof(KIND_SENTINEL);
	rig.o.servers[OTHER].setup.priority = 200;
	rig_pass(12000);
	struct action_context on = rig_selection(judged.dashboard, OLD);

	on.mode = FAILOVER_IMMEDIATE;
	judged.a = rig_open(judged.dashboard, &action_failover, on);
	rig_pass(1000);
	assert_unchanged();
	rig.o.servers[OTHER].setup.priority = 50;
	rig_pass(12000);
	assert_asks_again("the candidate has changed");
	outage_stop(&rig.o, OTHER);
	outage_start(&rig.o, OTHER, AS_CONFIGURED);
	rig_pass(1000);
	assert_asks_again("7003 has restarted");
	rig_end(NULL);
}

static void repoint_attaches_a_restarted_replica_too(void **state)
{
	(void)state;
	start_with_aof(KIND_SENTINEL);
	stop_server(OLD);
	outage_replicaof(&rig.o, NEW, AS_MASTER);
	rig_pass(3000);
	judged_open(&action_repoint, FAILOVER_ANY);
	restart(OTHER);
	assert_unchanged();
	confirm_and_run();
	assert_int_equal(rig.o.servers[OTHER].upstream, NEW);
	rig_end(NULL);
}

static void open_demotion_without_loss(void)
{
	start(KIND_REPLICATION);
	rig.o.sends_no_pings = true;
	outage_fail(&rig.o, OLD, IS_HUNG);
	outage_promote(&rig.o, NEW);
	rig_pass(3000);
	outage_reconnect(&rig.o, OLD);
	rig_pass(3000);
	judged_open(&action_demote, FAILOVER_ANY);
}

static void a_loss_counts_even_just_after_the_opening(void **state)
{
	(void)state;
	open_demotion_without_loss();
	outage_write(&rig.o, OLD, 10);
	watch_poll_node(judged.dashboard->app->watch, rig_node(judged.dashboard, OLD)->id);
	rig_pass(200);
	assert_true(action_overwrites(judged.a));
	assert_asks_again("more data can be lost now");
	rig_end(NULL);
}

/* Over a slow link, the permission checks of the fence end long after the opening. */
static void a_condition_on_no_loss_is_no_change(void **state)
{
	(void)state;
	start(KIND_REPLICATION);
	judged_open(&action_failover, FAILOVER_GRACEFUL);
	rig_pass(2000);
	judged.a->failover.effect.loss_condition = "as long as redoubt stays connected";
	shown_compare(judged.a, judged_world()->m, rig.o.w.now);
	assert_unchanged();
	rig_end(NULL);
}

static void a_new_loss_needs_a_new_confirmation_but_its_growth_does_not(void **state)
{
	(void)state;
	open_demotion_without_loss();
	rig_pass(2000);
	assert_unchanged();
	outage_write(&rig.o, OLD, 10);
	rig_pass(2000);
	assert_asks_again("more data can be lost now");
	int64_t changed_ms = judged.a->shown.changed_ms;

	outage_write(&rig.o, OLD, 10);
	rig_pass(2000);
	assert_int_equal(judged.a->shown.changed_ms, changed_ms);
	rig_end(NULL);
}

static void writes_change_no_confirmation(void **state)
{
	static const enum deployment_kind kinds[] = {KIND_REPLICATION, KIND_SENTINEL, KIND_CLUSTER};

	(void)state;
	for (size_t i = 0; i < 3; i++) {
		start(kinds[i]);
		judged_open(&action_failover, FAILOVER_GRACEFUL);
		rig.o.has_clients = true;
		rig_pass(15000);
		assert_unchanged();
		rig_end(NULL);
	}
}

/* --- after the confirmation ------------------------------------------------------------------- */

static bool has_result(const char *label)
{
	static struct sheet_summary summary;

	action_summarize(judged.a, judged_world()->m, rig.o.w.now, &summary);
	for (size_t i = 0; i < summary.result_count; i++)
		if (strcmp(summary.results[i].label, label) == 0)
			return true;
	return false;
}

static void assert_attaches_without_loss(int index)
{
	const struct node *n = rig_node(judged.dashboard, index);
	const struct action_context on = {
	    .deployment_id = n->deployment_id,
	    .group_id = n->group_id,
	    .node_id = n->id,
	    .step = {.intent = INTENT_ATTACH,
		     .node_id = n->id,
		     .target_id = rig_node(judged.dashboard, NEW)->id}};
	struct action *a = action_open(&action_repoint, &on, judged_world()->m, NULL, rig.o.w.now);
	static struct sheet_summary summary;

	action_summarize(a, judged_world()->m, rig.o.w.now, &summary);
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
			stop_server(OLD);
		judged_open(&action_failover, FAILOVER_ANY);
		judged_confirm();
		rig.o.servers[OTHER].is_blocked = true;
		judged_until_command("REPLICAOF [N1]*");
		outage_stop(&rig.o, OTHER);
		outage_start(&rig.o, OTHER, AS_CONFIGURED);
		judged_finish();
		rig.o.servers[OTHER].is_blocked = false;
		assert_int_equal(rig.o.servers[OTHER].upstream, OLD);
		rig.o.servers[NEW].min_replicas = 2;
		rig_pass(8000);
		assert_true(action_leaves_outage(judged.a, judged_world()->m, rig.o.w.now, outage));
		assert_has(outage, "writes still fail: too few replicas");
		assert_has(printed_plan(judged_world()),
			   "make 127.0.0.1:7003 a replica of 127.0.0.1:7002");
		assert_int_equal(plan_in(judged_world())->steps[0].form, STEP_REPLICATE);
		assert_true(has_result("skipped"));
		assert_attaches_without_loss(OTHER);
		rig_end(NULL);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    RIG_TEST(a_replica_that_restarts_before_the_confirmation_is_attached),
	    RIG_TEST(a_script_confirms_the_dialog_that_it_has_printed),
	    RIG_TEST(a_replica_that_has_left_is_not_taken_back),
	    RIG_TEST(a_restarted_master_or_candidate_needs_a_new_confirmation),
	    RIG_TEST(a_stranger_at_the_candidates_address_blocks_the_dialog),
	    RIG_TEST(the_candidate_that_a_sentinel_would_choose_counts_too),
	    RIG_TEST(repoint_attaches_a_restarted_replica_too),
	    RIG_TEST(a_new_loss_needs_a_new_confirmation_but_its_growth_does_not),
	    RIG_TEST(a_loss_counts_even_just_after_the_opening),
	    RIG_TEST(a_condition_on_no_loss_is_no_change),
	    RIG_TEST(writes_change_no_confirmation),
	    RIG_TEST(a_replica_that_restarts_afterwards_is_left_to_the_plan),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
