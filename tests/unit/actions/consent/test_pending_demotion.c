/* When the old master of a TAKEOVER is demoted, and when it is left alone. */
#include "actions/failover/pending_demotion.h"
#include "tests/unit/actions/consent/staged_action.h"

static struct staged s;
static struct pending_demotion pending;

static enum demotion_verdict judge_after(int seconds)
{
	enum demotion_verdict verdict = DEMOTION_WAITS;

	while (seconds-- > 0 && verdict == DEMOTION_WAITS) {
		outage_run(&s.o, 1);
		verdict = pending_demotion_judge(&pending, s.a, s.o.w.m, s.o.w.now);
	}
	return verdict;
}

static void open_takeover(bool has_seen_master)
{
	pending = (struct pending_demotion){0};
	outage_fail(&s.o, OLD, IS_HUNG);
	if (!has_seen_master)
		outage_watch(&s.o);
	outage_run(&s.o, 12);
	staged_open(&s, &action_failover, FAILOVER_TAKEOVER);
	assert_true(staged_confirm(&s));
}

static void take_over(bool has_seen_master)
{
	staged_start(&s, KIND_REPLICATION, has_seen_master);
	open_takeover(has_seen_master);
	staged_run_action(&s);
	assert_int_equal(s.a->stage, ACTION_VERIFIED);
	assert_int_equal(judge_after(3), DEMOTION_WAITS);
}

static void ends_because(const char *reason)
{
	assert_int_equal(judge_after(3), DEMOTION_IS_UNSAFE);
	assert_has(pending.why, reason);
	staged_end(&s);
}

static void is_due(void)
{
	assert_int_equal(judge_after(1), DEMOTION_IS_DUE);
	staged_end(&s);
}

static void a_master_that_resumes_is_demoted_at_its_first_reply(void **state)
{
	(void)state;
	for (int has_seen_master = 0; has_seen_master < 2; has_seen_master++) {
		take_over(has_seen_master);
		outage_reconnect(&s.o, OLD);
		outage_write(&s.o, OLD, 10);
		is_due();
	}
}

static void another_process_at_its_address_is_left_alone(void **state)
{
	(void)state;
	for (int has_seen_master = 0; has_seen_master < 2; has_seen_master++) {
		take_over(has_seen_master);
		staged_fault(&s, FOREIGN_MASTER, OLD);
		ends_because("7001 has restarted, or is another server");
		take_over(has_seen_master);
		staged_fault(&s, RESTARTS_AS_MASTER, OLD);
		ends_because("7001 has become a master meanwhile");
	}
}

static void it_ends_if_the_new_master_restarts(void **state)
{
	(void)state;
	take_over(true);
	outage_save(&s.o, NEW); /* it keeps all its data */
	staged_fault(&s, RESTARTS_AS_MASTER, NEW);
	ends_because("7002 has restarted");
}

static void it_ends_if_the_new_master_is_replaced(void **state)
{
	(void)state;
	take_over(true);
	outage_promote(&s.o, OTHER);
	ends_because("7002 has restarted, or is no longer master");
	take_over(true);
	outage_replicaof(&s.o, NEW, OTHER);
	ends_because("7002 has restarted, or is no longer master");
	take_over(true);
	outage_fail(&s.o, NEW, IS_STOPPED);
	assert_int_equal(judge_after(3), DEMOTION_WAITS);
	outage_promote(&s.o, OTHER);
	ends_because("7002 has restarted, or is no longer master");
}

static void it_ends_if_the_new_master_is_flushed(void **state)
{
	(void)state;
	take_over(true);
	outage_write(&s.o, NEW, -s.o.servers[NEW].memory.keys);
	outage_reconnect(&s.o, OLD);
	ends_because("7002 has lost most of its keys");

	/* The number of keys does not tell this: the old master has not answered since its failure. */
	take_over(false);
	outage_write(&s.o, NEW, 5000);
	assert_int_equal(judge_after(3), DEMOTION_WAITS);
	outage_write(&s.o, NEW, -s.o.servers[NEW].memory.keys);
	outage_run(&s.o, 12);
	ends_because("7002 has lost most of its keys");
}

static void it_ends_if_a_replica_is_pointed_at_the_old_master(void **state)
{
	(void)state;
	take_over(true);
	outage_replicaof(&s.o, OTHER, OLD);
	ends_because("7003 was pointed at the old master");
}

static void after_a_minute_it_ends_only_if_the_old_master_has_writes(void **state)
{
	(void)state;
	for (int writes = 0; writes < 2; writes++) {
		take_over(true);
		assert_int_equal(judge_after(DEMOTION_UNSEEN_MS / 1000), DEMOTION_WAITS);
		outage_reconnect(&s.o, OLD);
		if (writes) {
			outage_write(&s.o, OLD, 10);
			ends_because("may be in use again");
		} else {
			is_due();
		}
	}
}

static void it_waits_for_the_first_report_after_the_promotion(void **state)
{
	(void)state;
	staged_start(&s, KIND_REPLICATION, true);
	open_takeover(true);
	s.a->new_master_id = s.a->candidate_id; /* as the reply to the promotion does */
	assert_int_equal(pending_demotion_judge(&pending, s.a, s.o.w.m, s.o.w.now), DEMOTION_WAITS);
	staged_end(&s);
}

static void writes_from_before_the_dialog_do_not_end_it(void **state)
{
	(void)state;
	staged_start(&s, KIND_REPLICATION, true);
	s.o.servers[NEW].is_blocked = s.o.servers[OTHER].is_blocked = true;
	outage_write(&s.o, OLD, 10);
	outage_run(&s.o, 2);
	open_takeover(true);
	s.o.servers[NEW].is_blocked = s.o.servers[OTHER].is_blocked = false;
	staged_run_action(&s);
	assert_int_equal(judge_after(DEMOTION_UNSEEN_MS / 1000 + 3), DEMOTION_WAITS);
	outage_reconnect(&s.o, OLD);
	is_due();
}

static void a_drained_queue_does_not_end_it(void **state)
{
	(void)state;
	staged_start(&s, KIND_REPLICATION, false);
	outage_write(&s.o, OLD, 1 - s.o.servers[OLD].memory.keys);
	outage_watch(&s.o);
	outage_run(&s.o, 2);
	open_takeover(true);
	staged_run_action(&s);
	assert_int_equal(judge_after(3), DEMOTION_WAITS);
	outage_write(&s.o, NEW, -1);
	outage_reconnect(&s.o, OLD);
	is_due();
}

static void a_replica_needs_no_demotion(void **state)
{
	(void)state;
	take_over(true);
	outage_reconnect(&s.o, OLD);
	outage_replicaof(&s.o, OLD, NEW);
	assert_int_equal(judge_after(1), DEMOTION_IS_NEEDLESS);
	staged_end(&s);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_master_that_resumes_is_demoted_at_its_first_reply),
	    cmocka_unit_test(another_process_at_its_address_is_left_alone),
	    cmocka_unit_test(it_ends_if_the_new_master_restarts),
	    cmocka_unit_test(it_ends_if_the_new_master_is_replaced),
	    cmocka_unit_test(it_ends_if_the_new_master_is_flushed),
	    cmocka_unit_test(it_ends_if_a_replica_is_pointed_at_the_old_master),
	    cmocka_unit_test(after_a_minute_it_ends_only_if_the_old_master_has_writes),
	    cmocka_unit_test(it_waits_for_the_first_report_after_the_promotion),
	    cmocka_unit_test(writes_from_before_the_dialog_do_not_end_it),
	    cmocka_unit_test(a_drained_queue_does_not_end_it),
	    cmocka_unit_test(a_replica_needs_no_demotion),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
