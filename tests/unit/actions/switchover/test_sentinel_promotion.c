/*
 * Tests that the switchover identifies the promoted replica correctly. Pointing the old master at
 * the wrong node would lose data.
 */
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <setjmp.h>

#include <cmocka.h>

#include "tests/unit/helpers/switchovers.h"

/* Sentinel 26003 has missed the last failover, and still reports 21002 as master. */
static struct run begin_with_stale_sentinel(void)
{
	struct run r = {.w = listed_world()};

	masters(&r.w, 26003, 21002, 0, 0);
	masters(&r.w, 26001, MASTER, 1, 0);
	masters(&r.w, 26002, MASTER, 1, 0);
	tick(&r.w, 100);
	assert_int_equal(master_port(&r.w, group_of(&r.w, MASTER)), MASTER);
	return r;
}

static void send_failover(struct run *r)
{
	set_info_refresh(&r->w, RIGHT_MOMENT);
	r->a = open_on(&r->w, &action_failover, MASTER);
	r->a->switchover->demotion.state = SAFEGUARD_IMPOSSIBLE;
	sent(r->a, &r->w);
}

/* Sentinel 26003 died together with the previous master, but its peers still list it. */
static void dead_sentinel_report_is_not_a_promotion(void **state)
{
	struct run r = begin_with_stale_sentinel();

	(void)state;
	link_refused(&r.w, 26003);
	send_failover(&r);
	frozen(&r);
	masters(&r.w, 26001, 21003, 2, 0);
	command_is_first(&r, SENTINEL, "SENTINEL SET mymaster failover-timeout 1");
	command_is(&r, 21002, "REPLICAOF 127.0.0.1 21003", ANSWER_OK, "OK");
	finish(&r);
}

static void stale_sentinel_report_is_not_a_promotion(void **state)
{
	struct run r = begin_with_stale_sentinel();

	(void)state;
	send_failover(&r);
	frozen(&r);
	masters(&r.w, 26003, 21002, 0, 0); /* the same stale report again */
	no_command(&r);
	message(&r.w, 26002, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21003");
	command_is_first(&r, SENTINEL, "SENTINEL SET mymaster failover-timeout 1");
	command_is(&r, 21002, "REPLICAOF 127.0.0.1 21003", ANSWER_OK, "OK");
	finish(&r);
}

/* The stale Sentinel would fail over a different master. */
static void stale_sentinel_gets_no_failover_command(void **state)
{
	struct run r = begin_with_stale_sentinel();

	(void)state;
	send_failover(&r);
	frozen(&r);
	link_refused(&r.w, SENTINEL);
	link_refused(&r.w, 26002);
	expect_only_pauses(&r, 1000);
	r.w.now += 100;
	command_is(&r, MASTER, "CLIENT UNPAUSE", ANSWER_OK, "OK");
	finish(&r);
}

/*
 * "certificate refused" is not a refused connection: the Sentinel runs, and may still promote a
 * replica.
 */
static void a_sentinel_with_a_wrong_certificate_is_waited_for(void **state)
{
	struct run r = begin_with_stale_sentinel();

	(void)state;
	send_failover(&r);
	frozen(&r);
	link_state(&r.w, id_at(&r.w, SENTINEL), LINK_FAILED, "certificate refused: has expired");
	link_refused(&r.w, 26002);
	expect_only_pauses(&r, 1000);
	r.w.now += 100;
	no_command(&r);
	finish(&r);
}

/* 26002 would fail over the new master, whose writes are not paused. It informs 26003 by itself. */
static void switched_sentinel_gets_no_failover_command(void **state)
{
	struct run r = begin();

	(void)state;
	frozen(&r);
	promoted_at(&r, 21003);
	link_refused(&r.w, SENTINEL);
	masters(&r.w, 26002, 21003, 1, 0);
	expect_only_pauses(&r, 500);
	no_command(&r);
	masters(&r.w, 26003, 21003, 1, 0);
	command_is_first(&r, MASTER, "MULTI");
	finish(&r);
}

/* A former master has returned after a crash, and no Sentinel has demoted it yet. */
static void second_master_is_not_mistaken_for_promoted_replica(void **state)
{
	struct run r = begin_with(21003, 1, 100);

	(void)state;
	info_master(&r.w, 21002, 9000, "");
	failover_insist(r.a, r.w.m, r.w.now); /* the new dialog shows the second master */
	r.a->switchover->demotion.state = SAFEGUARD_IMPOSSIBLE;
	sent(r.a, &r.w);
	command_is(&r, MASTER, "CLIENT PAUSE 2500 WRITE", ANSWER_OK, "OK");
	r.w.now += 50;
	role_at(&r.w, MASTER, ROLE_MASTER, 7000);
	role_at(&r.w, 21002, ROLE_MASTER, 9000);
	role_at(&r.w, 21003, ROLE_REPLICA, 7000);
	command_is(&r, SENTINEL, "SENTINEL FAILOVER mymaster", ANSWER_OK, "OK");
	command_is(&r, MASTER, "REPLICAOF 127.0.0.1 0", ANSWER_OK, "OK");
	r.w.now += 50;
	role_at(&r.w, 21002, ROLE_MASTER, 9000);
	no_command(&r);
	role_at(&r.w, 21003, ROLE_MASTER, 7000);
	no_command(&r);
	sentinels_report_master(&r, 21003);
	command_is_first(&r, MASTER, "MULTI");
	command_is_first(&r, MASTER, "REPLICAOF 127.0.0.1 21003");
	finish(&r);
}

/* A replica without a configuration file restarts as an empty master. */
static void restarted_replica_is_not_mistaken_for_promoted_replica(void **state)
{
	struct run r = begin();

	(void)state;
	frozen(&r);
	r.w.now += 50;
	role_at(&r.w, 21002, ROLE_MASTER, 0);
	no_command(&r);
	role_at(&r.w, 21003, ROLE_MASTER, 7000);
	no_command(&r); /* clients may be writing to 21002, so it is skipped */
	sentinels_report_master(&r, 21003);
	expect_demotion(&r, 21003, ANSWER_OK, "OK 4 1");
	finish(&r);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(dead_sentinel_report_is_not_a_promotion),
	    cmocka_unit_test(stale_sentinel_report_is_not_a_promotion),
	    cmocka_unit_test(stale_sentinel_gets_no_failover_command),
	    cmocka_unit_test(a_sentinel_with_a_wrong_certificate_is_waited_for),
	    cmocka_unit_test(switched_sentinel_gets_no_failover_command),
	    cmocka_unit_test(second_master_is_not_mistaken_for_promoted_replica),
	    cmocka_unit_test(restarted_replica_is_not_mistaken_for_promoted_replica),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
