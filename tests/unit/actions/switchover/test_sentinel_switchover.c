/* The safe switchover under Sentinels: which command goes where, when, and what becomes of it when a
 * step fails. */
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>

#include <cmocka.h>

#include "tests/unit/helpers/switchovers.h"

static void goes_step_by_step(void **state)
{
	struct run r = begin();

	(void)state;
	frozen(&r);
	r.w.now += 300;
	promoted_at(&r, 21003);
	no_command(&r); /* clients would be told of the old master again */
	named_at(&r, 21003);
	steps_down(&r, 21003, ANSWER_OK, "OK 4 1");
	assert_true(r.a->unwritten);
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	command_is(&r, MASTER, "CONFIG REWRITE", ANSWER_OK, "OK");
	assert_false(r.a->unwritten); /* or it would be sent once more */
	assert_true(sentinel_switchover_is_done(r.a));
	no_command(&r);
	finish(&r);
}

/* A second failover restores the old master before the last step is done. Waiting for the Sentinels to name the
 * promoted replica would take twice their failover-timeout. */
static void a_failover_back_ends_it(void **state)
{
	struct run r = begin();

	(void)state;
	frozen(&r);
	r.w.now += 300;
	promoted_at(&r, 21003);
	named_at(&r, 21003);
	steps_down(&r, 21003, ANSWER_OK, "OK 4 1");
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

/* Each command with its node before anything is sent. */
static void says_every_command(void **state)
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

static void a_replica_that_lags_changes_nothing(void **state)
{
	struct run r = begin();

	(void)state;
	command_is(&r, MASTER, "CLIENT PAUSE 2500 WRITE", ANSWER_OK, "OK");
	for (int i = 0; i < 24; i++) {
		r.w.now += 50;
		all_at(&r.w, 7000, 6000, 6000);
		no_command(&r);
	}
	r.w.now += 100;
	command_is(&r, MASTER, "CLIENT PAUSE 2500 WRITE", ANSWER_OK,
		   "OK"); /* renewed at half of it */
	r.w.now += 1000;
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "nothing was changed: no replica had every write in time");
	finish(&r);
}

static void a_refusal_changes_nothing(void **state)
{
	struct run r = begin();

	(void)state;
	command_is(&r, MASTER, "CLIENT PAUSE 2500 WRITE", ANSWER_REFUSED, "NOPERM no permission");
	no_command(&r); /* nor is a pause ended that somebody else may have made */
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "nothing was changed: the master does not pause writes");
	finish(&r);
	r = begin();
	drained(&r);
	command_is(&r, SENTINEL, "SENTINEL FAILOVER mymaster", ANSWER_REFUSED,
		   "INPROG Failover already in progress");
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "nothing was changed: the Sentinel refused: INPROG");
	finish(&r);
}

/* Who wants to leave may, as soon as nobody waits for a command any more. */
static void stopped_before_the_sentinel_is_asked(void **state)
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

static void stopped_later_it_is_finished(void **state)
{
	struct run r = begin();

	(void)state;
	frozen(&r);
	assert_true(action_stop(r.a, r.w.now));
	no_command(&r);
	r.w.now += 300;
	promoted_at(&r, 21003);
	assert_true(action_stop(r.a, r.w.now));
	named_at(&r, 21003);
	steps_down(&r, 21003, ANSWER_OK, "OK 4 1");
	assert_true(action_stop(r.a, r.w.now));
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_false(action_stop(r.a, r.w.now));
	finish(&r);
}

/* In order and once, however often the sheet is written. */
static void notes_each_step_once(void **state)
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

/* Its next look at the replicas would come just before the promotion, and the one after it a second later. */
static void waits_for_the_right_moment(void **state)
{
	struct run r = {.w = listed_world()};

	(void)state;
	looked(&r.w, 900);
	r.a = open_on(&r.w, &action_failover, MASTER);
	r.a->order.state = ORDER_IMPOSSIBLE;
	sent(r.a, &r.w);
	no_command(&r);
	r.w.now += 5000;
	looked(&r.w, 5900);
	no_command(&r);
	assert_has(r.a->sheet.outcome, "writes continue until then");
	r.w.now += 4900;
	looked(&r.w, RIGHT_MOMENT);
	command_is(&r, MASTER, "CLIENT PAUSE 2500 WRITE", ANSWER_OK, "OK");
	finish(&r);
}

/* A Sentinel that never looks is asked all the same. */
static void waits_no_longer_than_for_one_look(void **state)
{
	struct run r = {.w = listed_world()};

	(void)state;
	looked(&r.w, 900);
	r.a = open_on(&r.w, &action_failover, MASTER);
	r.a->order.state = ORDER_IMPOSSIBLE;
	sent(r.a, &r.w);
	no_command(&r);
	r.w.now += 12100;
	command_is(&r, MASTER, "CLIENT PAUSE 2500 WRITE", ANSWER_OK, "OK");
	finish(&r);
}

/* --- the standing order --------------------------------------------------------------------------
 */

static enum order_wish wish_of(const struct run *r)
{
	uint32_t node_id = 0;
	enum order_wish wish = action_order_wish(r->a, &node_id);

	assert_true(wish == ORDER_UNWANTED || node_id == id_at(&r->w, MASTER));
	return wish;
}

static void order_becomes(struct run *r, enum order_state state)
{
	r->a->order.state = state;
	snprintf(r->a->order.client_id, sizeof(r->a->order.client_id), "77");
}

/* The Sentinel is asked once the old master has confirmed it. */
static struct run ordered(void)
{
	struct run r = begin();

	order_becomes(&r, ORDER_READY);
	drained(&r);
	assert_int_equal(wish_of(&r), ORDER_SOON);
	no_command(&r);
	assert_int_equal(wish_of(&r), ORDER_NOW);
	order_becomes(&r, ORDER_PLACED);
	command_is_first(&r, SENTINEL, "SENTINEL FAILOVER mymaster");
	return r;
}

static void clients_are_told_nothing_before_they_can_go(void **state)
{
	struct run r = ordered();

	(void)state;
	action_replied(r.a, r.w.m, r.a->command_count - 1, ANSWER_OK, "OK", r.w.now += 5);
	no_command(&r); /* it stays a master that holds writes */
	r.w.now += 200;
	promoted_at(&r, 21003);
	assert_int_equal(wish_of(&r), ORDER_NOW);
	named_at(&r, 21003);
	steps_down(&r, 21003, ANSWER_OK, "OK 4 1");
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_int_equal(wish_of(&r), ORDER_UNWANTED);
	finish(&r);
}

/* It would step down as soon as writes go on. */
static void the_order_is_taken_back_first(void **state)
{
	struct run r = ordered();

	(void)state;
	action_replied(r.a, r.w.m, r.a->command_count - 1, ANSWER_REFUSED, "INPROG", r.w.now += 5);
	command_is(&r, MASTER, "CLIENT KILL ID 77", ANSWER_LOST, NULL);
	no_command(&r);
	r.w.now += 600;
	command_is(&r, MASTER, "CLIENT KILL ID 77", ANSWER_OK, "1");
	command_is(&r, MASTER, "REPLICAOF NO ONE", ANSWER_OK, "OK");
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_has(r.a->outcome, "nothing was changed: the Sentinel refused: INPROG");
	finish(&r);
}

/* The server may not know the command, or our user may not send it: as before there were standing orders. */
static void without_an_order_the_old_master_is_made_read_only(void **state)
{
	struct run r = ordered();

	(void)state;
	order_becomes(&r, ORDER_IMPOSSIBLE);
	action_replied(r.a, r.w.m, r.a->command_count - 1, ANSWER_OK, "OK", r.w.now += 5);
	r.w.now += 250;
	command_is(&r, MASTER, "REPLICAOF 127.0.0.1 0", ANSWER_OK, "OK");
	finish(&r);
}

/* A user without MULTI is told of REPLICAOF at once, and of EXEC that there is no transaction. */
static void steps_down_without_a_transaction(void **state)
{
	struct run r = begin();
	size_t first;

	(void)state;
	frozen(&r);
	promoted_at(&r, 21003);
	named_at(&r, 21003);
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

/* The transaction is thrown away where one of its commands is refused. */
static void steps_down_by_replicaof_alone(void **state)
{
	struct run r = begin();

	(void)state;
	frozen(&r);
	promoted_at(&r, 21003);
	named_at(&r, 21003);
	steps_down(&r, 21003, ANSWER_REFUSED, "EXECABORT Transaction discarded");
	command_is(&r, MASTER, "REPLICAOF 127.0.0.1 21003", ANSWER_OK, "OK");
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	finish(&r);
}

/* --- the selected replica ------------------------------------------------------------------------
 */

/* The chosen one is 21003, the other one has every write as well. */
static void seen_and_asked(struct run *r)
{
	no_command(r); /* until the Sentinel has read it */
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
	seen_and_asked(&r);
	/* As soon as the Sentinel has chosen; it is a replica still, so its file never has the other value. */
	message(&r.w, SENTINEL, "+try-failover", ABOUT_MASTER);
	message(&r.w, SENTINEL, "+selected-slave",
		"slave 127.0.0.1:21003 127.0.0.1 21003 @ mymaster 127.0.0.1 21001");
	command_is(&r, 21003, "CONFIG SET replica-priority 100", ANSWER_OK, "OK");
	r.w.now += 50;
	role_at(&r.w, 21003, ROLE_REPLICA, 7000);
	no_command(&r);
	promoted_at(&r, 21003);
	named_at(&r, 21003);
	steps_down(&r, 21003, ANSWER_OK, "OK 4 1");
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_int_equal(unrestored(&r), 0);
	finish(&r);
}

/* The Sentinel had it write its file when it became master. */
static void a_file_that_was_written_is_written_again(void **state)
{
	struct run r = begin_with(21003, 100, 100);

	(void)state;
	sent(r.a, &r.w);
	command_is(&r, 21003, "CONFIG SET replica-priority 1", ANSWER_OK, "OK");
	seen_and_asked(&r);
	r.w.now += 300;
	role_at(&r.w, 21003, ROLE_MASTER, 7000);
	command_is_first(&r, 21002, "REPLICAOF 127.0.0.1 21003");
	command_is(&r, 21003, "CONFIG SET replica-priority 100", ANSWER_OK, "OK");
	r.w.now += 50;
	role_at(&r.w, 21003, ROLE_MASTER, 7000);
	command_is(&r, 21003, "CONFIG REWRITE", ANSWER_OK, "OK");
	no_command(&r);
	finish(&r);
}

/* Whatever touches fewest nodes. */
static void changes_no_more_than_it_must(void **state)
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

/* The Sentinels list the last master with the default priority for up to 10 s. */
static void a_move_can_follow_the_last_one_at_once(void **state)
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

static void refuses_whom_no_sentinel_would_take(void **state)
{
	struct run r = begin_with(21003, 0, 100);

	(void)state;
	assert_int_equal(r.a->sheet.state, SHEET_BLOCKED);
	assert_has(r.a->sheet.outcome, "127.0.0.1:21003 cannot be promoted: replica-priority 0");
	assert_false(has_line(r.a, "promoted", "21003"));
	action_free(r.a);
	/* The Sentinels do not know that value yet: it would be put back to what is there for a moment. */
	priority_at(&r.w, 21003, 1, false);
	blocked(&r.w, &action_failover, 21003,
		"replica-priority of 127.0.0.1:21003 has just changed");
	world_end(&r.w);
}

static void puts_back_what_a_refusal_leaves(void **state)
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
	r.w.now += 50;
	role_at(&r.w, 21003, ROLE_REPLICA, 7000);
	no_command(&r);
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "nothing was changed: the Sentinel has not read");
	assert_int_equal(unrestored(&r), 0);
	finish(&r);
}

/* A second operator, or a crash, while the Sentinel had not read it yet. */
static void another_failover_goes_first(void **state)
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
	    cmocka_unit_test(goes_step_by_step),
	    cmocka_unit_test(a_failover_back_ends_it),
	    cmocka_unit_test(says_every_command),
	    cmocka_unit_test(a_replica_that_lags_changes_nothing),
	    cmocka_unit_test(a_refusal_changes_nothing),
	    cmocka_unit_test(stopped_before_the_sentinel_is_asked),
	    cmocka_unit_test(stopped_later_it_is_finished),
	    cmocka_unit_test(notes_each_step_once),
	    cmocka_unit_test(waits_for_the_right_moment),
	    cmocka_unit_test(waits_no_longer_than_for_one_look),
	    cmocka_unit_test(clients_are_told_nothing_before_they_can_go),
	    cmocka_unit_test(the_order_is_taken_back_first),
	    cmocka_unit_test(without_an_order_the_old_master_is_made_read_only),
	    cmocka_unit_test(steps_down_without_a_transaction),
	    cmocka_unit_test(steps_down_by_replicaof_alone),
	    cmocka_unit_test(the_selected_replica_becomes_master),
	    cmocka_unit_test(a_file_that_was_written_is_written_again),
	    cmocka_unit_test(changes_no_more_than_it_must),
	    cmocka_unit_test(a_move_can_follow_the_last_one_at_once),
	    cmocka_unit_test(refuses_whom_no_sentinel_would_take),
	    cmocka_unit_test(puts_back_what_a_refusal_leaves),
	    cmocka_unit_test(another_failover_goes_first),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
