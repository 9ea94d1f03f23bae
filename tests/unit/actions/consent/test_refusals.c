/* How an action ends when the consent refuses one of its commands. */
#include "tests/unit/actions/consent/staged_action.h"
#include "tests/unit/helpers/plan_steps.h"

static struct staged s;

/* The fault strikes after that many commands. */
static void switch_over(enum deployment_kind kind, enum failover_mode_id mode, int commands,
			enum staged_fault fault, int victim)
{
	staged_start(&s, kind, true);
	staged_open(&s, &action_failover, mode);
	s.fault_at = commands;
	s.fault = fault;
	s.victim = victim;
	assert_true(staged_confirm(&s));
	staged_run_action(&s);
	assert_int_equal(s.struck_at, commands);
	if (s.has_journal && journal_has_changes(&s.journal))
		staged_run_recovery(&s, RECOVERY_CHECK);
	assert_string_equal(s.violation, "");
}

static void has_all_writes(int index, int upstream)
{
	assert_int_equal(s.o.servers[index].upstream, upstream);
	assert_int_equal(s.o.servers[index].memory.writes & s.promised, s.promised);
}

static void is_parked(int index)
{
	has_all_writes(index, index);
}

static void a_stale_candidate_is_rolled_back(void **state)
{
	static const enum failover_mode_id modes[] = {FAILOVER_DIRECT, FAILOVER_GRACEFUL};

	(void)state;
	for (size_t i = 0; i < 2; i++) {
		switch_over(KIND_REPLICATION, modes[i], 2, RESTARTS_STALE, NEW);
		assert_has(s.outcome, "7002 has restarted without the latest writes");
		assert_has(s.outcome, "rolled back");
		assert_true(outage_accepts_writes(&s.o, OLD));
		has_all_writes(OLD, AS_MASTER);
		staged_end(&s);
	}
}

static void a_stranger_at_the_candidates_address_is_rolled_back(void **state)
{
	(void)state;
	switch_over(KIND_REPLICATION, FAILOVER_GRACEFUL, 2, FOREIGN_MASTER, NEW);
	assert_has(s.outcome, "rolled back");
	has_all_writes(OLD, AS_MASTER);
	staged_end(&s);
}

static void nothing_is_rolled_back_after_another_promotion(void **state)
{
	(void)state;
	switch_over(KIND_REPLICATION, FAILOVER_DIRECT, 2, IS_PROMOTED, OTHER);
	assert_has(s.outcome, "stopped: 127.0.0.1:7003 has become a master meanwhile");
	assert_has(s.outcome, "the best reachable copy is on 127.0.0.1:7003");
	is_parked(OLD);
	assert_int_equal(s.o.servers[NEW].upstream, OLD);
	staged_end(&s);
}

static void copies_are_detached_from_a_promoted_candidate_that_restarts(void **state)
{
	(void)state;
	switch_over(KIND_REPLICATION, FAILOVER_DIRECT, 6, RESTARTS_AS_MASTER, NEW);
	assert_int_equal(s.stage, ACTION_UNKNOWN);
	assert_has(s.outcome,
		   "the best reachable copy is on 127.0.0.1:7001; follow the recovery plan");
	is_parked(OLD);
	is_parked(OTHER);
	staged_end(&s);

	switch_over(KIND_REPLICATION, FAILOVER_GRACEFUL, 3, RESTARTS_AS_MASTER, NEW);
	assert_int_equal(s.stage, ACTION_UNKNOWN);
	assert_has(s.outcome,
		   "the best reachable copy is on 127.0.0.1:7001; follow the recovery plan");
	is_parked(OLD);
	staged_end(&s);
}

static void the_plan_promotes_the_parked_master(void **state)
{
	(void)state;
	staged_start(&s, KIND_REPLICATION, true);
	outage_fail(&s.o, NEW, IS_STOPPED);
	outage_replicaof(&s.o, OLD, OLD);
	outage_run(&s.o, 1);
	outage_wipe(&s.o, NEW);
	outage_start(&s.o, NEW, AS_MASTER);
	outage_run(&s.o, 8);
	assert_has(printed_plan(&s.o.w), "1. promote 127.0.0.1:7001");
	assert_has(printed_plan(&s.o.w), "make 127.0.0.1:7002 a replica of 127.0.0.1:7001");
	staged_end(&s);
}

static void under_sentinel_the_old_master_stays_parked_for_the_plan(void **state)
{
	char reason[SENTENCE_BYTES];

	(void)state;
	switch_over(KIND_SENTINEL, FAILOVER_GRACEFUL, 4, RESTARTS_AS_MASTER, NEW);
	assert_has(s.outcome, "stopped: 127.0.0.1:7002 has restarted without the latest writes");
	is_parked(OLD);
	assert_true(s.o.servers[OLD].pause_ends_ms == 0);

	journal_assume_all_sent(&s.journal);
	const struct group *g = journal_bind(&s.journal, s.o.w.m);

	assert_true(recovery_would_hand_over(&s.journal, s.o.w.m, g, reason));
	assert_has(reason, "the best reachable copy is on 127.0.0.1:7001");
	outage_promote(&s.o, OLD);
	outage_run(&s.o, 2);
	assert_false(recovery_would_hand_over(&s.journal, s.o.w.m, g, reason));
	staged_end(&s);
}

static void a_bystander_is_skipped_and_named(void **state)
{
	(void)state;
	switch_over(KIND_REPLICATION, FAILOVER_GRACEFUL, 2, FOREIGN_REPLICA, OTHER);
	assert_has(s.outcome, "127.0.0.1:7002 is master");
	assert_has(s.outcome, "7003 has restarted, or is another server, and was skipped");
	assert_lacks(s.outcome, "REPLICAOF");
	has_all_writes(NEW, AS_MASTER);
	has_all_writes(OLD, NEW);
	staged_end(&s);
}

static void a_restarted_bystander_with_our_data_is_repointed(void **state)
{
	(void)state;
	switch_over(KIND_REPLICATION, FAILOVER_DIRECT, 2, RESTARTS_STALE, OTHER);
	assert_int_equal(s.stage, ACTION_VERIFIED);
	assert_has(s.outcome, "no write was lost");
	assert_int_equal(s.o.servers[OTHER].upstream, NEW);
	staged_end(&s);
}

static void run_with_ignored_hello(const struct action_kind *kind, enum failover_mode_id mode)
{
	int64_t started_ms = s.o.w.now;

	staged_open(&s, kind, mode);
	s.ignores_hello = true;
	assert_true(staged_confirm(&s));
	staged_run_action(&s);
	assert_has(s.outcome, "no Sentinel adopted the hello message within 5 s");
	assert_has(s.outcome, "follow the recovery plan");
	assert_in_range(s.o.w.now - started_ms, 5000, 9000);
	has_all_writes(NEW, AS_MASTER);
}

static void direct_stops_if_no_sentinel_adopts_the_hello(void **state)
{
	(void)state;
	staged_start(&s, KIND_SENTINEL, true);
	run_with_ignored_hello(&action_failover, FAILOVER_DIRECT);
	is_parked(OLD);
	staged_end(&s);
}

/* The other replica has received the promoted one's heartbeats by then. */
static void repair_restores_the_old_master_after_an_ignored_hello(void **state)
{
	(void)state;
	staged_start(&s, KIND_SENTINEL, true);
	run_with_ignored_hello(&action_failover, FAILOVER_DIRECT);
	outage_run(&s.o, 3);
	assert_int_equal(s.o.servers[OTHER].upstream, NEW);
	action_free(s.a);
	s.stage = ACTION_NONE;
	staged_open(&s, &action_repair, FAILOVER_ANY);
	assert_true(repair_journal(s.a, s.o.w.m, &s.journal));
	staged_run_recovery(&s, RECOVERY_REPAIR);
	assert_string_equal(s.violation, "");
	has_all_writes(OLD, AS_MASTER);
	staged_end(&s);
}

static void repoint_stops_if_no_sentinel_adopts_the_hello(void **state)
{
	(void)state;
	staged_start(&s, KIND_SENTINEL, true);
	outage_fail(&s.o, OLD, IS_STOPPED);
	outage_run(&s.o, 3);
	outage_replicaof(&s.o, NEW, AS_MASTER);
	outage_run(&s.o, 3);
	run_with_ignored_hello(&action_repoint, FAILOVER_ANY);
	assert_int_equal(s.o.servers[OTHER].upstream, OLD);
	staged_end(&s);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_stale_candidate_is_rolled_back),
	    cmocka_unit_test(a_stranger_at_the_candidates_address_is_rolled_back),
	    cmocka_unit_test(nothing_is_rolled_back_after_another_promotion),
	    cmocka_unit_test(copies_are_detached_from_a_promoted_candidate_that_restarts),
	    cmocka_unit_test(the_plan_promotes_the_parked_master),
	    cmocka_unit_test(under_sentinel_the_old_master_stays_parked_for_the_plan),
	    cmocka_unit_test(a_bystander_is_skipped_and_named),
	    cmocka_unit_test(a_restarted_bystander_with_our_data_is_repointed),
	    cmocka_unit_test(direct_stops_if_no_sentinel_adopts_the_hello),
	    cmocka_unit_test(repair_restores_the_old_master_after_an_ignored_hello),
	    cmocka_unit_test(repoint_stops_if_no_sentinel_adopts_the_hello),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
