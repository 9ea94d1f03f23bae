/*
 * Tests the graceful Sentinel switchover: the order and recipients of its commands, and the
 * handling of failed steps.
 */
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>

#include <cmocka.h>

#include "tests/unit/helpers/switchovers.h"

static void switchover_sends_its_commands_in_order(void **state)
{
	struct run r = begin();

	(void)state;
	frozen(&r);
	r.w.now += 300;
	promoted_at(&r, 21003);
	no_command(&r); /* the Sentinels would still direct clients to the old master */
	sentinels_report_master(&r, 21003);
	expect_demotion(&r, 21003, ANSWER_OK, "OK 4 1");
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	command_is(&r, MASTER, "CONFIG REWRITE", ANSWER_OK, "OK");
	assert_true(sentinel_switchover_is_done(r.a));
	no_command(&r);
	finish(&r);
}

/*
 * A second failover restores the old master before the last step is done. Waiting for the Sentinels
 * to name the promoted replica would take twice their failover-timeout.
 */
static void failover_back_to_old_master_fails_the_switchover(void **state)
{
	struct run r = begin();

	(void)state;
	frozen(&r);
	r.w.now += 300;
	promoted_at(&r, 21003);
	sentinels_report_master(&r, 21003);
	expect_demotion(&r, 21003, ANSWER_OK, "OK 4 1");
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	r.w.now += 1000;
	for (int sentinel = 26001; sentinel <= 26003; sentinel++)
		masters(&r.w, sentinel, MASTER, 2, 0);
	info_master(&r.w, MASTER, 8000, LISTED(0, 21002, 8000));
	command_is(&r, MASTER, "CONFIG REWRITE", ANSWER_OK, "OK");
	assert_false(action_follow(r.a, r.w.m, r.w.now));
	r.w.now += 1000;
	info_replica(&r.w, 21003, MASTER, 8000);
	assert_true(action_follow(r.a, r.w.m, r.w.now));
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome,
		   "undone: 127.0.0.1:21003 was master for a while, but another failover");
	finish(&r);
}

static void dialog_lists_every_command(void **state)
{
	struct world w = listed_world();
	struct action *a = open_on(&w, &action_failover, MASTER);

	(void)state;
	assert_true(has_line(a, "commands", "127.0.0.1:21001  CLIENT PAUSE 2500 WRITE"));
	assert_true(has_line(a, "", "127.0.0.1:26001  SENTINEL FAILOVER mymaster"));
	assert_true(
	    has_line(a, "", "127.0.0.1:21001  MULTI; REPLICAOF NEW-MASTER PORT; CLIENT KILL"));
	assert_true(has_line(a, "", "127.0.0.1:21001  CLIENT UNPAUSE"));
	assert_false(has_line(a, "after it", "will be lost"));
	action_free(a);
	world_end(&w);
}

static void pause_lasts_half_of_down_after_within_limits(void **state)
{
	static const int64_t examples[][2] = {{1000, 600},  {1400, 700},   {5800, 2900},
					      {6200, 3000}, {30000, 3000}, {FACT_UNKNOWN, 3000}};

	(void)state;
	for (size_t i = 0; i < sizeof(examples) / sizeof(examples[0]); i++) {
		struct sentinel_instance master = instance("mymaster", MASTER, SFLAG_MASTER);
		struct world w = listed_world();
		struct action *a;
		char pause[64];

		master.down_after_ms = examples[i][0];
		for (int port = 26001; port <= 26003; port++)
			listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, port), NULL, &master, 1);
		a = open_on(&w, &action_failover, MASTER);
		snprintf(pause, sizeof(pause), "CLIENT PAUSE %d WRITE", (int)examples[i][1]);
		if (!has_line(a, "commands", pause))
			fail_msg("no %s", pause);
		action_free(a);
		world_end(&w);
	}
}

static void lagging_replica_aborts_the_switchover(void **state)
{
	struct run r = begin();

	(void)state;
	command_is(&r, MASTER, "CLIENT PAUSE 2500 WRITE", ANSWER_OK, "OK");
	for (int i = 0; i < 24; i++) {
		r.w.now += 50;
		report_offsets(&r.w, 7000, 6000, 6000);
		no_command(&r);
	}
	r.w.now += 100;
	/* The pause is renewed at half its duration. */
	command_is(&r, MASTER, "CLIENT PAUSE 2500 WRITE", ANSWER_OK, "OK");
	r.w.now += 1000;
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "nothing was changed: no replica had every write in time");
	finish(&r);
}

static void refused_command_aborts_the_switchover(void **state)
{
	struct run r = begin();

	(void)state;
	command_is(&r, MASTER, "CLIENT PAUSE 2500 WRITE", ANSWER_REFUSED, "NOPERM no permission");
	no_command(&r); /* CLIENT UNPAUSE could end another client's pause */
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "nothing was changed: the master does not pause writes");
	finish(&r);
	r = begin();
	drained(&r);
	command_is(&r, SENTINEL, "SENTINEL FAILOVER mymaster", ANSWER_REFUSED,
		   "NOGOODSLAVE No suitable replica to promote");
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "nothing was changed: the Sentinel refused: NOGOODSLAVE");
	finish(&r);
}

/* Resuming writes would lose them, and a second failover could promote another replica. */
static void foreign_failover_during_the_pause_is_completed(void **state)
{
	(void)state;
	for (int is_seen = 0; is_seen <= 1; is_seen++) {
		struct run r = begin();

		drained(&r);
		if (is_seen)
			message(&r.w, 26002, "+try-failover", ABOUT_MASTER);
		else
			command_is(&r, SENTINEL, "SENTINEL FAILOVER mymaster", ANSWER_REFUSED,
				   "INPROG Failover already in progress");
		command_is(&r, MASTER, "REPLICAOF 127.0.0.1 0", ANSWER_OK, "OK");
		promoted_at(&r, 21003);
		finish(&r);
	}
}

/* action_stop returns false, which lets redoubt quit, once writes are no longer paused. */
static void stop_before_sentinel_failover_rolls_back(void **state)
{
	struct run r = begin();

	(void)state;
	assert_false(action_stop(r.a, r.w.now));
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "nothing was changed");
	no_command(&r);
	finish(&r);
	r = begin();
	command_is(&r, MASTER, "CLIENT PAUSE 2500 WRITE", ANSWER_OK, "OK");
	assert_true(action_stop(r.a, r.w.now));
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_false(action_stop(r.a, r.w.now));
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "nothing was changed");
	finish(&r);
}

static void stop_after_sentinel_failover_completes_the_switchover(void **state)
{
	struct run r = begin();

	(void)state;
	frozen(&r);
	assert_true(action_stop(r.a, r.w.now));
	no_command(&r);
	r.w.now += 300;
	promoted_at(&r, 21003);
	assert_true(action_stop(r.a, r.w.now));
	sentinels_report_master(&r, 21003);
	expect_demotion(&r, 21003, ANSWER_OK, "OK 4 1");
	assert_true(action_stop(r.a, r.w.now));
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_false(action_stop(r.a, r.w.now));
	finish(&r);
}

/* Refreshing the dialog must not duplicate or reorder the steps. */
static void each_step_is_recorded_once(void **state)
{
	struct run r = begin();

	(void)state;
	frozen(&r);
	for (int i = 0; i < 3; i++)
		action_follow(r.a, r.w.m, r.w.now);
	assert_int_equal(r.a->step_count, 6);
	assert_string_equal(r.a->steps[2].words, "writes paused");
	assert_true(r.a->steps[2].at_ms < r.a->steps[3].at_ms);
	finish(&r);
}

/*
 * At first, the Sentinel's next poll would just miss the promotion, which would prolong the pause
 * by a second.
 */
static void pause_is_timed_to_the_sentinel_poll(void **state)
{
	struct run r = {.w = listed_world()};

	(void)state;
	set_info_refresh(&r.w, 900);
	r.a = open_on(&r.w, &action_failover, MASTER);
	r.a->switchover->demotion.state = SAFEGUARD_IMPOSSIBLE;
	sent(r.a, &r.w);
	no_command(&r);
	r.w.now += 5000;
	set_info_refresh(&r.w, 5900);
	no_command(&r);
	assert_has(r.a->sheet.outcome, "writes continue until then");
	r.w.now += 4900;
	set_info_refresh(&r.w, RIGHT_MOMENT);
	command_is(&r, MASTER, "CLIENT PAUSE 2500 WRITE", ANSWER_OK, "OK");
	finish(&r);
}

/* The switchover starts even if the Sentinel never polls the replicas. */
static void wait_for_sentinel_poll_times_out(void **state)
{
	struct run r = {.w = listed_world()};

	(void)state;
	set_info_refresh(&r.w, 900);
	r.a = open_on(&r.w, &action_failover, MASTER);
	r.a->switchover->demotion.state = SAFEGUARD_IMPOSSIBLE;
	sent(r.a, &r.w);
	no_command(&r);
	r.w.now += 12100;
	command_is(&r, MASTER, "CLIENT PAUSE 2500 WRITE", ANSWER_OK, "OK");
	finish(&r);
}

/* --- the queued demotion ---------------------------------------------------------------------- */

static enum safeguard_need demotion_request(const struct run *r)
{
	uint32_t node_id = 0;
	enum safeguard_need wish = switchover_safeguards(r->a, &node_id);

	assert_true(wish == SAFEGUARD_UNWANTED || node_id == id_at(&r->w, MASTER));
	return wish;
}

static void set_demotion_state(struct run *r, enum safeguard_state state)
{
	r->a->switchover->demotion.state = state;
	snprintf(r->a->switchover->demotion.client_id, sizeof(r->a->switchover->demotion.client_id),
		 "77");
}

/* SENTINEL FAILOVER is sent once the old master has confirmed the queued demotion. */
static struct run begin_with_queued_demotion(void)
{
	struct run r = begin();

	set_demotion_state(&r, SAFEGUARD_READY);
	drained(&r);
	assert_int_equal(demotion_request(&r), SAFEGUARD_SOON);
	no_command(&r);
	assert_int_equal(demotion_request(&r), SAFEGUARD_NOW);
	set_demotion_state(&r, SAFEGUARD_PLACED);
	command_is_first(&r, SENTINEL, "SENTINEL FAILOVER mymaster");
	return r;
}

static void queued_demotion_defers_replicaof_until_announcement(void **state)
{
	struct run r = begin_with_queued_demotion();

	(void)state;
	action_replied(r.a, r.w.m, r.a->command_count - 1, ANSWER_OK, "OK", r.w.now += 5);
	no_command(&r); /* the old master keeps its role, with writes paused */
	r.w.now += 200;
	promoted_at(&r, 21003);
	assert_int_equal(demotion_request(&r), SAFEGUARD_NOW);
	sentinels_report_master(&r, 21003);
	expect_demotion(&r, 21003, ANSWER_OK, "OK 4 1");
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_int_equal(demotion_request(&r), SAFEGUARD_UNWANTED);
	finish(&r);
}

/* Otherwise the old master would step down as soon as writes resume. */
static void rollback_cancels_the_queued_demotion_first(void **state)
{
	struct run r = begin_with_queued_demotion();

	(void)state;
	action_replied(r.a, r.w.m, r.a->command_count - 1, ANSWER_REFUSED, "NOGOODSLAVE",
		       r.w.now += 5);
	command_is(&r, MASTER, "CLIENT KILL ID 77", ANSWER_LOST, NULL);
	no_command(&r);
	r.w.now += 600;
	command_is(&r, MASTER, "CLIENT KILL ID 77", ANSWER_OK, "1");
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_has(r.a->outcome, "nothing was changed: the Sentinel refused: NOGOODSLAVE");
	finish(&r);
}

/* Queuing the demotion fails if one of its commands is unknown or denied. */
static void old_master_is_made_read_only_without_queued_demotion(void **state)
{
	struct run r = begin_with_queued_demotion();

	(void)state;
	set_demotion_state(&r, SAFEGUARD_IMPOSSIBLE);
	action_replied(r.a, r.w.m, r.a->command_count - 1, ANSWER_OK, "OK", r.w.now += 5);
	r.w.now += 250;
	command_is(&r, MASTER, "REPLICAOF 127.0.0.1 0", ANSWER_OK, "OK");
	finish(&r);
}

/* If MULTI is denied, REPLICAOF runs immediately, and only EXEC fails. */
static void demotion_succeeds_if_multi_is_denied(void **state)
{
	struct run r = begin();
	size_t first;

	(void)state;
	frozen(&r);
	promoted_at(&r, 21003);
	sentinels_report_master(&r, 21003);
	first = r.a->command_count;
	command_is_first(&r, MASTER, "MULTI");
	for (int i = 0; i < 4; i++) {
		struct action_command c;

		assert_true(action_next(r.a, r.w.m, r.w.now, &c));
	}
	action_replied(r.a, r.w.m, first, ANSWER_REFUSED, "NOPERM multi", r.w.now);
	action_replied(r.a, r.w.m, first + 1, ANSWER_OK, "OK", r.w.now);
	action_replied(r.a, r.w.m, first + 2, ANSWER_OK, "4", r.w.now);
	action_replied(r.a, r.w.m, first + 3, ANSWER_OK, "0", r.w.now);
	action_replied(r.a, r.w.m, first + 4, ANSWER_REFUSED, "ERR EXEC without MULTI", r.w.now);
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	finish(&r);
}

/* The server discards a transaction if it refuses one of the commands. */
static void aborted_transaction_falls_back_to_replicaof(void **state)
{
	struct run r = begin();

	(void)state;
	frozen(&r);
	promoted_at(&r, 21003);
	sentinels_report_master(&r, 21003);
	expect_demotion(&r, 21003, ANSWER_REFUSED, "EXECABORT Transaction discarded");
	command_is(&r, MASTER, "REPLICAOF 127.0.0.1 21003", ANSWER_OK, "OK");
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	finish(&r);
}

/* --- the selected replica ------------------------------------------------------------------------
 */

/* 21003 is the chosen replica; the other replica also has every write. */
static void run_until_failover_sent(struct run *r)
{
	no_command(r); /* waits until the Sentinel has read the new priority */
	r->w.now += 4000;
	priority_at(&r->w, 21003, 1, true);
	drained(r);
	command_is(r, SENTINEL, "SENTINEL FAILOVER mymaster", ANSWER_OK, "OK");
	command_is(r, MASTER, "REPLICAOF 127.0.0.1 0", ANSWER_OK, "OK");
}

static void the_selected_replica_becomes_master(void **state)
{
	struct run r = begin_with(21003, 100, 100);

	(void)state;
	assert_true(has_line(r.a, "promoted", "127.0.0.1:21003: selected by you"));
	assert_true(has_line(r.a, "commands", "127.0.0.1:21003  CONFIG SET replica-priority 1"));
	assert_true(has_line(r.a, "", "127.0.0.1:21003  CONFIG SET replica-priority 100"));
	assert_true(
	    has_line(r.a, "", "127.0.0.1:21001  MULTI; REPLICAOF 127.0.0.1 21003; CLIENT KILL"));
	sent(r.a, &r.w);
	write_journal(&r);
	assert_int_equal(journalled(&r, 21003, SETTING_PRIORITY), 100);
	assert_int_equal(journalled(&r, SENTINEL, SETTING_TIMEOUT), 10000);
	assert_int_equal(unrestored(&r), 0);
	command_is(&r, 21003, "CONFIG SET replica-priority 1", ANSWER_OK, "OK");
	assert_int_equal(unrestored(&r), 1);
	run_until_failover_sent(&r);
	/*
	 * The priority is restored before the promotion, so the replica's file never gets the
	 * temporary value.
	 */
	message(&r.w, SENTINEL, "+try-failover", ABOUT_MASTER);
	message(&r.w, SENTINEL, "+selected-slave",
		"slave 127.0.0.1:21003 127.0.0.1 21003 @ mymaster 127.0.0.1 21001");
	command_is(&r, 21003, "CONFIG SET replica-priority 100", ANSWER_OK, "OK");
	r.w.now += 50;
	role_at(&r.w, 21003, ROLE_REPLICA, 7000);
	no_command(&r);
	promoted_at(&r, 21003);
	sentinels_report_master(&r, 21003);
	expect_demotion(&r, 21003, ANSWER_OK, "OK 4 1");
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_int_equal(unrestored(&r), 0);
	finish(&r);
}

/* The Sentinel sends CONFIG REWRITE with the promotion, which saves the temporary priority. */
static void file_with_temporary_priority_is_left_to_the_recovery(void **state)
{
	struct run r = begin_with(21003, 100, 100);

	(void)state;
	sent(r.a, &r.w);
	write_journal(&r);
	command_is(&r, 21003, "CONFIG SET replica-priority 1", ANSWER_OK, "OK");
	run_until_failover_sent(&r);
	r.w.now += 300;
	role_at(&r.w, 21003, ROLE_MASTER, 7000);
	command_is_first(&r, 21002, "REPLICAOF 127.0.0.1 21003");
	command_is(&r, 21003, "CONFIG SET replica-priority 100", ANSWER_OK, "OK");
	r.w.now += 50;
	role_at(&r.w, 21003, ROLE_MASTER, 7000);
	no_command(&r);
	assert_int_equal(unrestored(&r), 1);
	finish(&r);
}

static void operator_declines_the_rewrite(void **state)
{
	struct run r = {.w = listed_world()};

	(void)state;
	set_info_refresh(&r.w, RIGHT_MOMENT);
	r.a = open_on(&r.w, &action_failover, MASTER);
	r.a->switchover->demotion.state = SAFEGUARD_IMPOSSIBLE;
	assert_true(has_line(r.a, "config files", "will be rewritten"));
	assert_true(action_toggle_rewrite(r.a, r.w.m, r.w.now));
	assert_true(has_line(r.a, "config files", "not rewritten"));
	assert_false(has_line(r.a, "", "CONFIG REWRITE"));
	sent(r.a, &r.w);
	frozen(&r);
	r.w.now += 300;
	promoted_at(&r, 21003);
	sentinels_report_master(&r, 21003);
	expect_demotion(&r, 21003, ANSWER_OK, "OK 4 1");
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	no_command(&r);
	assert_true(sentinel_switchover_is_done(r.a));
	finish(&r);
}

static void only_necessary_priorities_are_changed(void **state)
{
	struct run r = begin_with(21003, 1, 1);

	(void)state;
	assert_true(has_line(r.a, "commands", "127.0.0.1:21002  CONFIG SET replica-priority 2"));
	assert_false(has_line(r.a, "", "127.0.0.1:21003  CONFIG SET"));
	finish(&r);
	r = begin_with(21003, 10, 100);
	assert_true(has_line(r.a, "promoted", "127.0.0.1:21003: selected by you"));
	assert_true(has_line(r.a, "commands", "127.0.0.1:21001  CLIENT PAUSE"));
	finish(&r);
}

/* Priority 0 bars a replica from promotion, so it is not the lowest priority. */
static void never_promoted_replica_is_no_rival(void **state)
{
	struct run r = begin_with(21003, 100, 0);

	(void)state;
	assert_true(has_line(r.a, "promoted", "127.0.0.1:21003: selected by you"));
	sent(r.a, &r.w);
	frozen(&r); /* starts with the pause, without a change of priority */
	promoted_at(&r, 21003);
	finish(&r);
}

/* The Sentinels list the last master with the default priority for up to 10 s. */
static void second_switchover_can_start_immediately(void **state)
{
	struct run r = begin_with(21003, 20, 20);
	struct sentinel_instance former = good(21002), chosen = good(21003);

	(void)state;
	action_free(r.a);
	former.role_reported = ROLE_MASTER;
	former.priority = 100;
	chosen.priority = 20;
	for (int sentinel = 26001; sentinel <= 26003; sentinel++)
		lists(&r.w, sentinel, former, chosen);
	r.a = open_on(&r.w, &action_failover, 21003);
	assert_int_equal(r.a->sheet.state, SHEET_CONFIRM);
	assert_true(has_line(r.a, "commands", "127.0.0.1:21003  CONFIG SET replica-priority 1"));
	finish(&r);
}

static void ineligible_replica_blocks_the_switchover(void **state)
{
	struct run r = begin_with(21003, 0, 100);

	(void)state;
	assert_int_equal(r.a->sheet.state, SHEET_BLOCKED);
	assert_has(r.a->sheet.outcome, "127.0.0.1:21003 cannot be promoted: replica-priority 0");
	assert_false(has_line(r.a, "promoted", "21003"));
	action_free(r.a);
	/*
	 * A priority that the Sentinels have not read yet may be another switchover's temporary
	 * value.
	 */
	priority_at(&r.w, 21003, 1, false);
	blocked(&r.w, &action_failover, 21003,
		"replica-priority of 127.0.0.1:21003 has just changed");
	world_end(&r.w);
}

static void priority_is_restored_if_sentinel_never_reads_it(void **state)
{
	struct run r = begin_with(21003, 100, 100);

	(void)state;
	sent(r.a, &r.w);
	write_journal(&r);
	command_is(&r, 21003, "CONFIG SET replica-priority 1", ANSWER_OK, "OK");
	no_command(&r);
	r.w.now += 15100;
	command_is(&r, 21003, "CONFIG SET replica-priority 100", ANSWER_LOST, NULL);
	assert_int_equal(unrestored(&r), 1);
	r.w.now += 600;
	command_is(&r, 21003, "CONFIG SET replica-priority 100", ANSWER_OK, "OK");
	action_follow(r.a, r.w.m, r.w.now);
	r.w.now += 50;
	role_at(&r.w, 21003, ROLE_REPLICA, 7000);
	no_command(&r);
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "nothing was changed: the Sentinel has not read");
	assert_false(has_line(r.a, "settings", "replica-priority"));
	assert_int_equal(unrestored(&r), 0);
	finish(&r);
}

/* Another failover starts before the Sentinel has read the new priority. */
static void concurrent_failover_aborts_the_switchover(void **state)
{
	struct run r = begin_with(21003, 100, 100);

	(void)state;
	sent(r.a, &r.w);
	command_is(&r, 21003, "CONFIG SET replica-priority 1", ANSWER_OK, "OK");
	message(&r.w, 26002, "+try-failover", ABOUT_MASTER);
	command_is(&r, 21003, "CONFIG SET replica-priority 100", ANSWER_OK, "OK");
	r.w.now += 50;
	role_at(&r.w, 21003, ROLE_REPLICA, 7000);
	no_command(&r);
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "nothing was sent: another failover has started");
	finish(&r);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(switchover_sends_its_commands_in_order),
	    cmocka_unit_test(failover_back_to_old_master_fails_the_switchover),
	    cmocka_unit_test(dialog_lists_every_command),
	    cmocka_unit_test(pause_lasts_half_of_down_after_within_limits),
	    cmocka_unit_test(lagging_replica_aborts_the_switchover),
	    cmocka_unit_test(refused_command_aborts_the_switchover),
	    cmocka_unit_test(foreign_failover_during_the_pause_is_completed),
	    cmocka_unit_test(stop_before_sentinel_failover_rolls_back),
	    cmocka_unit_test(stop_after_sentinel_failover_completes_the_switchover),
	    cmocka_unit_test(each_step_is_recorded_once),
	    cmocka_unit_test(pause_is_timed_to_the_sentinel_poll),
	    cmocka_unit_test(wait_for_sentinel_poll_times_out),
	    cmocka_unit_test(queued_demotion_defers_replicaof_until_announcement),
	    cmocka_unit_test(rollback_cancels_the_queued_demotion_first),
	    cmocka_unit_test(old_master_is_made_read_only_without_queued_demotion),
	    cmocka_unit_test(demotion_succeeds_if_multi_is_denied),
	    cmocka_unit_test(aborted_transaction_falls_back_to_replicaof),
	    cmocka_unit_test(the_selected_replica_becomes_master),
	    cmocka_unit_test(file_with_temporary_priority_is_left_to_the_recovery),
	    cmocka_unit_test(operator_declines_the_rewrite),
	    cmocka_unit_test(only_necessary_priorities_are_changed),
	    cmocka_unit_test(never_promoted_replica_is_no_rival),
	    cmocka_unit_test(second_switchover_can_start_immediately),
	    cmocka_unit_test(ineligible_replica_blocks_the_switchover),
	    cmocka_unit_test(priority_is_restored_if_sentinel_never_reads_it),
	    cmocka_unit_test(concurrent_failover_aborts_the_switchover),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
