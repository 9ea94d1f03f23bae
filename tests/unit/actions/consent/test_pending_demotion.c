/* When the old master of a TAKEOVER is demoted, and when it is left alone. */
#include "app/action/app_demotion.h"
#include "tests/unit/actions/consent/judged_action.h"
#include "tests/unit/helpers/outage_seams.h"

static struct app_action *slot(void)
{
	return app_action_slot(judged.dashboard->app, judged.a->id);
}

static void still_waits_after(int64_t ms)
{
	rig_pass(ms);
	assert_true(app_demotion_is_pending(slot()));
	assert_int_equal(slot()->demotion.attempts, 0);
}

static void finish_takeover(void)
{
	judged_finish();
	assert_int_equal(judged.a->stage, ACTION_VERIFIED);
	still_waits_after(3000);
}

static void confirm_takeover(void)
{
	outage_fail(&rig.o, OLD, IS_HUNG);
	if (!judged.dashboard)
		judged_watch();
	rig_pass(12000);
	judged_open(&action_failover, FAILOVER_TAKEOVER);
	judged_confirm();
}

static void take_over(bool has_seen_master)
{
	judged_start(KIND_REPLICATION);
	if (has_seen_master)
		judged_watch();
	confirm_takeover();
	finish_takeover();
}

static void ends_because(const char *reason)
{
	rig_pass(3000);
	assert_false(app_demotion_is_pending(slot()));
	assert_int_equal(slot()->demotion.attempts, 0);
	assert_has(buf_str(&rig.transcript), "7001 will not be demoted");
	assert_has(slot()->demotion.pending.why, reason);
	rig_end(NULL);
}

/* A hung server still has the poller's connection, and answers on it at once. */
static void is_due(void)
{
	RIG_UNTIL(rig.o.servers[OLD].upstream == NEW, 1000);
	rig_end(NULL);
}

static void a_master_that_resumes_is_demoted_at_its_first_reply(void **state)
{
	(void)state;
	for (int has_seen_master = 0; has_seen_master < 2; has_seen_master++) {
		take_over(has_seen_master);
		outage_reconnect(&rig.o, OLD);
		outage_write(&rig.o, OLD, 10);
		is_due();
	}
}

static void another_process_at_its_address_is_left_alone(void **state)
{
	(void)state;
	for (int has_seen_master = 0; has_seen_master < 2; has_seen_master++) {
		take_over(has_seen_master);
		judged_strike(FOREIGN_MASTER, OLD);
		ends_because("7001 has restarted, or is another server");
		take_over(has_seen_master);
		judged_strike(RESTARTS_AS_MASTER, OLD);
		ends_because("7001 has become a master meanwhile");
	}
}

static void it_ends_if_the_new_master_restarts(void **state)
{
	(void)state;
	take_over(true);
	outage_save(&rig.o, NEW); /* it keeps all its data */
	judged_strike(RESTARTS_AS_MASTER, NEW);
	ends_because("7002 has restarted");
}

static void it_ends_if_the_new_master_is_replaced(void **state)
{
	(void)state;
	take_over(true);
	outage_promote(&rig.o, OTHER);
	ends_because("7002 has restarted, or is no longer master");
	take_over(true);
	outage_replicaof(&rig.o, NEW, OTHER);
	ends_because("7002 has restarted, or is no longer master");
	take_over(true);
	outage_fail(&rig.o, NEW, IS_STOPPED);
	still_waits_after(3000);
	outage_promote(&rig.o, OTHER);
	ends_because("7002 has restarted, or is no longer master");
}

static void it_ends_if_the_new_master_is_flushed(void **state)
{
	(void)state;
	take_over(true);
	outage_write(&rig.o, NEW, -rig.o.servers[NEW].memory.keys);
	outage_reconnect(&rig.o, OLD);
	ends_because("7002 has lost most of its keys");

	/* The number of keys does not tell this: the old master has not answered since its failure. */
	take_over(false);
	outage_write(&rig.o, NEW, 5000);
	still_waits_after(3000);
	outage_write(&rig.o, NEW, -rig.o.servers[NEW].memory.keys);
	rig_pass(12000);
	ends_because("7002 has lost most of its keys");
}

static void it_ends_if_a_replica_is_pointed_at_the_old_master(void **state)
{
	(void)state;
	take_over(true);
	outage_replicaof(&rig.o, OTHER, OLD);
	ends_because("7003 was pointed at the old master");
}

static void after_a_minute_it_ends_only_if_the_old_master_has_writes(void **state)
{
	(void)state;
	for (int writes = 0; writes < 2; writes++) {
		take_over(true);
		still_waits_after(DEMOTION_UNSEEN_MS);
		outage_reconnect(&rig.o, OLD);
		if (writes) {
			outage_write(&rig.o, OLD, 10);
			ends_because("may be in use again");
		} else {
			is_due();
		}
	}
}

static void writes_from_before_the_dialog_do_not_end_it(void **state)
{
	(void)state;
	judged_start(KIND_REPLICATION);
	judged_watch();
	rig.o.servers[NEW].is_blocked = rig.o.servers[OTHER].is_blocked = true;
	outage_write(&rig.o, OLD, 10);
	rig_pass(2000);
	confirm_takeover();
	rig.o.servers[NEW].is_blocked = rig.o.servers[OTHER].is_blocked = false;
	judged_finish();
	still_waits_after(DEMOTION_UNSEEN_MS + 3000);
	outage_reconnect(&rig.o, OLD);
	is_due();
}

static void a_drained_queue_does_not_end_it(void **state)
{
	(void)state;
	judged_start(KIND_REPLICATION);
	outage_write(&rig.o, OLD, 1 - rig.o.servers[OLD].memory.keys);
	judged_watch();
	rig_pass(2000);
	confirm_takeover();
	judged_finish();
	still_waits_after(3000);
	outage_write(&rig.o, NEW, -1);
	outage_reconnect(&rig.o, OLD);
	is_due();
}

static void a_replica_needs_no_demotion(void **state)
{
	(void)state;
	take_over(true);
	outage_reconnect(&rig.o, OLD);
	outage_replicaof(&rig.o, OLD, NEW);
	RIG_UNTIL(!app_demotion_is_pending(slot()), 1000);
	assert_int_equal(slot()->demotion.attempts, 0);
	assert_string_equal(slot()->demotion.pending.why, "");
	rig_end(NULL);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    RIG_TEST(a_master_that_resumes_is_demoted_at_its_first_reply),
	    RIG_TEST(another_process_at_its_address_is_left_alone),
	    RIG_TEST(it_ends_if_the_new_master_restarts),
	    RIG_TEST(it_ends_if_the_new_master_is_replaced),
	    RIG_TEST(it_ends_if_the_new_master_is_flushed),
	    RIG_TEST(it_ends_if_a_replica_is_pointed_at_the_old_master),
	    RIG_TEST(after_a_minute_it_ends_only_if_the_old_master_has_writes),
	    RIG_TEST(writes_from_before_the_dialog_do_not_end_it),
	    RIG_TEST(a_drained_queue_does_not_end_it),
	    RIG_TEST(a_replica_needs_no_demotion),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
