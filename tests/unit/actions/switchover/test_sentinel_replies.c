/*
 * Tests the roles and the final message of a Sentinel switchover whose commands are refused or get
 * no reply.
 */
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>

#include <cmocka.h>

#include "tests/unit/helpers/switchovers.h"

/* An empty list of candidates must not count as "all candidates have every write". */
static void switchover_aborts_without_an_eligible_replica(void **state)
{
	struct run r = begin();
	struct sentinel_instance a = good(21002), b = good(21003);

	(void)state;
	command_is(&r, MASTER, "CLIENT PAUSE 2500 WRITE", ANSWER_OK, "OK");
	a.flags |= SFLAG_S_DOWN;
	b.flags |= SFLAG_S_DOWN;
	for (int port = 26001; port <= 26003; port++)
		lists(&r.w, port, a, b);
	r.w.now += 50;
	role_at(&r.w, MASTER, ROLE_MASTER, 7000);
	no_command(&r);
	r.w.now += 2100;
	command_is_first(&r, MASTER, "CLIENT UNPAUSE");
	finish(&r);
}

/* The Sentinels die after SENTINEL FAILOVER. The recovery restores the old master. */
static void switchover_aborts_if_all_sentinels_die(void **state)
{
	struct run r = begin();

	(void)state;
	frozen(&r);
	link_refused(&r.w, SENTINEL);
	expect_only_pauses(&r, 1000);
	r.w.now += 100;
	link_refused(&r.w, 26002);
	poll_sentinel(&r, 26003);
	command_is(&r, 26003, "SENTINEL FAILOVER mymaster", ANSWER_LOST, NULL);
	link_refused(&r.w, 26003);
	expect_only_pauses(&r, 1000);
	r.w.now += 100;
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_int_equal(r.a->stage, ACTION_FAILED);
	assert_has(r.a->outcome, "the Sentinel that got the command died before a replica was "
				 "promoted");
	finish(&r);
}

static bool has_step(struct run *r, const char *words)
{
	action_follow(r->a, r->w.m, r->w.now);
	for (size_t i = 0; i < r->a->step_count; i++)
		if (strcmp(r->a->steps[i].words, words) == 0)
			return true;
	return false;
}

/* The demotion gets no reply but may have run, so the steps claim nothing about writes. */
static void rollback_is_retried_until_confirmed(void **state)
{
	struct run r = begin();

	(void)state;
	drained(&r);
	command_is(&r, SENTINEL, "SENTINEL FAILOVER mymaster", ANSWER_OK, "OK");
	command_is(&r, MASTER, "REPLICAOF 127.0.0.1 0", ANSWER_TIMEOUT, NULL);
	message(&r.w, SENTINEL, "-failover-abort-no-good-slave", ABOUT_MASTER);
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_LOST, NULL);
	no_command(&r); /* the retry is delayed */
	assert_false(has_step(&r, "replica promoted"));
	assert_false(has_step(&r, "old master is read-only"));
	r.w.now += 600;
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	assert_string_equal(r.a->outcome, "the Sentinel gave up: no replica can be promoted");
	finish(&r);
}

/* redoubt cannot reconnect to the promoted replica, but the Sentinel has seen the promotion. */
static void promoted_slave_event_confirms_the_promotion(void **state)
{
	const char *replica = "slave 127.0.0.1:21003 127.0.0.1 21003 @ mymaster 127.0.0.1 21001";
	struct run r = begin();

	(void)state;
	frozen(&r);
	message(&r.w, SENTINEL, "+try-failover", ABOUT_MASTER);
	message(&r.w, SENTINEL, "+selected-slave", replica);
	no_command(&r);
	message(&r.w, SENTINEL, "+promoted-slave", replica);
	/*
	 * Without the short timeout, the Sentinel lists the old master until it has polled all
	 * replicas.
	 */
	command_is_first(&r, SENTINEL, "SENTINEL SET mymaster failover-timeout 1");
	command_is(&r, 21002, "REPLICAOF 127.0.0.1 21003", ANSWER_OK, "OK");
	action_replied(r.a, r.w.m, r.a->command_count - 2, ANSWER_OK, "OK", r.w.now);
	sentinels_report_master(&r, 21003);
	command_is_first(&r, MASTER, "MULTI");
	finish(&r);
}

/* The promotion closes redoubt's connection to the new master. */
static struct run promoted_out_of_sight(const char *more_info)
{
	const char *replica = "slave 127.0.0.1:21003 127.0.0.1 21003 @ mymaster 127.0.0.1 21001";
	struct run r = begin();

	infof(&r.w, id_at(&r.w, 21003),
	      INFO_HEAD "# Replication\r\nrole:slave\r\nmaster_host:127.0.0.1\r\n"
			"master_port:21001\r\nmaster_link_status:up\r\n"
			"slave_repl_offset:5000\r\nmaster_replid:%040d\r\n%s",
	      "standalone", 21003, 1, more_info);
	frozen(&r);
	link_lost(&r.w, 21003);
	message(&r.w, SENTINEL, "+try-failover", ABOUT_MASTER);
	message(&r.w, SENTINEL, "+selected-slave", replica);
	message(&r.w, SENTINEL, "+promoted-slave", replica);
	command_is(&r, SENTINEL, "SENTINEL SET mymaster failover-timeout 1", ANSWER_OK, "OK");
	return r;
}

static void sentinels_switch(struct run *r)
{
	sentinels_report_master(r, 21003);
	command_is_first(r, MASTER, "MULTI");
	command_is_first(r, MASTER, "REPLICAOF 127.0.0.1 0");
	command_is_first(r, MASTER, "CLIENT KILL TYPE normal SKIPME yes");
	command_is_first(r, MASTER, "CLIENT KILL TYPE pubsub");
	command_is_first(r, MASTER, "EXEC");
	size_t exec = r->a->command_count - 1;

	command_is(r, SENTINEL, "SENTINEL SET mymaster failover-timeout 10000", ANSWER_OK, "OK");
	action_replied(r->a, r->w.m, exec, ANSWER_OK, "OK", r->w.now);
	command_is(r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	no_command(r);
}

static void new_master_reconnects(struct run *r, int offset)
{
	r->w.now += 300;
	link_up(&r->w, 21003);
	infof(&r->w, id_at(&r->w, 21003),
	      INFO_HEAD "# Replication\r\nrole:master\r\nmaster_replid:%040d\r\n"
			"master_replid2:%040d\r\nmaster_repl_offset:%d\r\n"
			"second_repl_offset:%d\r\n",
	      "standalone", 21003, 2, 1, offset, offset + 1);
}

static void writes_resume_before_the_new_master_is_identified(void **state)
{
	struct run r = promoted_out_of_sight("");

	(void)state;
	sentinels_switch(&r);
	new_master_reconnects(&r, 7000);
	command_is_first(&r, MASTER, "REPLICAOF 127.0.0.1 21003");
	size_t rejoin = r.a->command_count - 1;

	command_is(&r, 21002, "REPLICAOF 127.0.0.1 21003", ANSWER_OK, "OK");
	action_replied(r.a, r.w.m, rejoin, ANSWER_OK, "OK", r.w.now);
	command_is(&r, MASTER, "CONFIG REWRITE", ANSWER_OK, "OK");
	finish(&r);
}

static void parked_master_never_copies_a_stale_new_master(void **state)
{
	struct run r = promoted_out_of_sight("");

	(void)state;
	sentinels_switch(&r);
	new_master_reconnects(&r, 6000);
	no_command(&r);
	assert_int_equal(r.a->stage, ACTION_UNKNOWN);
	assert_has(r.a->outcome, "stopped: 127.0.0.1:21003");
	finish(&r);
}

static void clients_wait_if_the_new_master_needs_replicas(void **state)
{
	struct run r = promoted_out_of_sight("min_slaves_good_slaves:0\r\n");

	(void)state;
	sentinels_report_master(&r, 21003);
	command_is_first(&r, SENTINEL, "SENTINEL SET mymaster failover-timeout 10000");
	no_command(&r);
	new_master_reconnects(&r, 7000);
	command_is_first(&r, MASTER, "MULTI");
	command_is_first(&r, MASTER, "REPLICAOF 127.0.0.1 21003");
	finish(&r);
}

/* The old master refuses REPLICAOF, so any write that it accepted would be lost. */
static void writes_stay_paused_until_sentinels_demote_old_master(void **state)
{
	struct run r = begin();

	(void)state;
	drained(&r);
	command_is(&r, SENTINEL, "SENTINEL FAILOVER mymaster", ANSWER_OK, "OK");
	command_is(&r, MASTER, "REPLICAOF 127.0.0.1 0", ANSWER_REFUSED, "NOPERM replicaof");
	r.w.now += 100;
	promoted_at(&r, 21002);
	sentinels_report_master(&r, 21002);
	expect_demotion(&r, 21002, ANSWER_REFUSED, "EXECABORT Transaction discarded");
	command_is(&r, MASTER, "REPLICAOF 127.0.0.1 21002", ANSWER_REFUSED, "NOPERM replicaof");
	command_is(&r, MASTER, "CLIENT KILL TYPE normal SKIPME yes", ANSWER_OK, "4");
	r.w.now += 2000;
	command_is(&r, MASTER, "CLIENT PAUSE 2500 WRITE", ANSWER_OK, "OK");
	assert_false(sentinel_switchover_is_done(r.a));
	role_at(&r.w, MASTER, ROLE_REPLICA, 7000);
	no_command(&r);
	assert_true(sentinel_switchover_is_done(r.a));
	assert_true(has_step(&r, "old master demoted by the Sentinels"));
	assert_false(has_step(&r, "writes resumed"));
	finish(&r);
}

/*
 * Neither redoubt nor the Sentinels demote the old master, so it accepts writes when the pause
 * expires.
 */
static void never_demoted(int64_t deadline_ms)
{
	struct run r = begin();

	r.a->deadline_ms = deadline_ms;
	drained(&r);
	command_is(&r, SENTINEL, "SENTINEL FAILOVER mymaster", ANSWER_OK, "OK");
	command_is(&r, MASTER, "REPLICAOF 127.0.0.1 0", ANSWER_REFUSED, "ERR unknown command");
	r.w.now += 100;
	promoted_at(&r, 21002);
	sentinels_report_master(&r, 21002);
	expect_demotion(&r, 21002, ANSWER_REFUSED, "EXECABORT Transaction discarded");
	command_is(&r, MASTER, "REPLICAOF 127.0.0.1 21002", ANSWER_REFUSED, "ERR unknown command");
	command_is(&r, MASTER, "CLIENT KILL TYPE normal SKIPME yes", ANSWER_OK, "4");
	expect_only_pauses(&r, 31000);
	assert_true(sentinel_switchover_is_done(r.a));
	for (int i = 0; i < 62 && !action_is_over(r.a); i++)
		action_follow(r.a, r.w.m, r.w.now += 1000);
	assert_int_equal(r.a->stage, ACTION_UNKNOWN);
	assert_has(r.a->outcome, "the old master still accepts writes that WILL BE LOST");
	assert_null(strstr(r.a->outcome, "; no write was lost"));
	finish(&r);
}

/* The two deadlines correspond to a failover-timeout of 10 s and of 180 s. */
static void undemoted_old_master_is_reported_as_losing_writes(void **state)
{
	(void)state;
	never_demoted(25000);
	never_demoted(365000);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(switchover_aborts_without_an_eligible_replica),
	    cmocka_unit_test(switchover_aborts_if_all_sentinels_die),
	    cmocka_unit_test(rollback_is_retried_until_confirmed),
	    cmocka_unit_test(promoted_slave_event_confirms_the_promotion),
	    cmocka_unit_test(writes_resume_before_the_new_master_is_identified),
	    cmocka_unit_test(parked_master_never_copies_a_stale_new_master),
	    cmocka_unit_test(clients_wait_if_the_new_master_needs_replicas),
	    cmocka_unit_test(writes_stay_paused_until_sentinels_demote_old_master),
	    cmocka_unit_test(undemoted_old_master_is_reported_as_losing_writes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
