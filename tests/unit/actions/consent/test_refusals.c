/* How an action ends when the consent refuses one of its commands. */
#include "app/switchover/journal_scan.h"
#include "tests/unit/actions/consent/judged_action.h"
#include "tests/unit/helpers/outage_seams.h"
#include "tests/unit/helpers/plan_steps.h"

#define DEMOTION "REPLICAOF 127.0.0.1 *"

static void start(enum deployment_kind kind)
{
	judged_start(kind);
	judged_watch();
}

/* The fault strikes after the first command that matches the pattern. */
static void switch_over(enum deployment_kind kind, enum failover_mode_id mode, const char *command,
			enum member_fault fault, int victim)
{
	start(kind);
	judged_open(&action_failover, mode);
	judged_confirm();
	judged_until_command(command);
	judged_strike(fault, victim);
	judged_finish();
}

static void has_all_writes(int index, int upstream)
{
	assert_int_equal(rig.o.servers[index].upstream, upstream);
	assert_int_equal(rig.o.servers[index].memory.writes & judged.promised, judged.promised);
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
		switch_over(KIND_REPLICATION, modes[i], DEMOTION, RESTARTS_STALE, NEW);
		assert_has(judged.a->outcome, "7002 has restarted without the latest writes");
		assert_has(judged.a->outcome, "rolled back");
		assert_true(outage_accepts_writes(&rig.o, OLD));
		has_all_writes(OLD, AS_MASTER);
		rig_end(NULL);
	}
}

static void a_stranger_at_the_candidates_address_is_rolled_back(void **state)
{
	(void)state;
	switch_over(KIND_REPLICATION, FAILOVER_GRACEFUL, DEMOTION, FOREIGN_MASTER, NEW);
	assert_has(judged.a->outcome, "rolled back");
	has_all_writes(OLD, AS_MASTER);
	rig_end(NULL);
}

static void nothing_is_rolled_back_after_another_promotion(void **state)
{
	(void)state;
	switch_over(KIND_REPLICATION, FAILOVER_DIRECT, DEMOTION, IS_PROMOTED, OTHER);
	assert_has(judged.a->outcome, "stopped: 127.0.0.1:7003 has become a master meanwhile");
	assert_has(judged.a->outcome, "the best reachable copy is on 127.0.0.1:7003");
	is_parked(OLD);
	assert_int_equal(rig.o.servers[NEW].upstream, OLD);
	rig_end(NULL);
}

/* The confirmation follows a poll, so that INFO and the demotion are answered in one millisecond. */
static void a_parked_master_that_somebody_promotes_keeps_its_writes(void **state)
{
	(void)state;
	start(KIND_REPLICATION);
	rig.o.servers[NEW].is_blocked = rig.o.servers[OTHER].is_blocked = true;
	outage_write(&rig.o, OLD, 10);
	rig_pass(2000);
	rig.o.servers[NEW].is_blocked = rig.o.servers[OTHER].is_blocked = false;
	judged_open(&action_failover, FAILOVER_FORCE);
	judged_confirm();
	judged_until_command("REPLICAOF NO ONE");
	judged_strike(IS_PROMOTED, OLD);
	judged_finish();
	assert_int_equal(rig.o.servers[OLD].upstream, AS_MASTER);
	assert_has(judged.a->outcome, "7001 has become a master meanwhile");
	rig_end(NULL);
}

static void copies_are_detached_from_a_promoted_candidate_that_restarts(void **state)
{
	(void)state;
	switch_over(KIND_REPLICATION, FAILOVER_DIRECT, "CLIENT UNPAUSE", RESTARTS_AS_MASTER, NEW);
	assert_int_equal(judged.a->stage, ACTION_UNKNOWN);
	assert_has(judged.a->outcome,
		   "the best reachable copy is on 127.0.0.1:7001; follow the recovery plan");
	is_parked(OLD);
	is_parked(OTHER);
	rig_end(NULL);

	switch_over(KIND_REPLICATION, FAILOVER_GRACEFUL, "REPLICAOF NO ONE", RESTARTS_AS_MASTER,
		    NEW);
	assert_int_equal(judged.a->stage, ACTION_UNKNOWN);
	assert_has(judged.a->outcome,
		   "the best reachable copy is on 127.0.0.1:7001; follow the recovery plan");
	is_parked(OLD);
	rig_end(NULL);
}

static void the_plan_promotes_the_parked_master(void **state)
{
	(void)state;
	start(KIND_REPLICATION);
	outage_fail(&rig.o, NEW, IS_STOPPED);
	outage_replicaof(&rig.o, OLD, OLD);
	rig_pass(1000);
	outage_wipe(&rig.o, NEW);
	outage_start(&rig.o, NEW, AS_MASTER);
	rig_pass(8000);
	assert_has(printed_plan(judged_world()), "1. promote 127.0.0.1:7001");
	assert_has(printed_plan(judged_world()), "make 127.0.0.1:7002 a replica of 127.0.0.1:7001");
	rig_end(NULL);
}

static void under_sentinel_the_old_master_stays_parked_for_the_plan(void **state)
{
	char reason[SENTENCE_BYTES];

	(void)state;
	switch_over(KIND_SENTINEL, FAILOVER_GRACEFUL, "SENTINEL SET * failover-timeout 1",
		    RESTARTS_AS_MASTER, NEW);
	assert_has(judged.a->outcome,
		   "stopped: 127.0.0.1:7002 has restarted without the latest writes");
	is_parked(OLD);
	assert_true(rig.o.servers[OLD].pause_ends_ms == 0);

	rig_pass(3000);
	assert_true(journal_scan_is_handed_over(judged.dashboard->app->journals,
						judged.a->on.group_id, reason));
	assert_has(reason, "the best reachable copy is on 127.0.0.1:7001");
	outage_promote(&rig.o, OLD);
	rig_pass(2000);
	assert_false(journal_scan_is_handed_over(judged.dashboard->app->journals,
						 judged.a->on.group_id, reason));
	rig_end(NULL);
}

static void a_bystander_is_skipped_and_named(void **state)
{
	(void)state;
	switch_over(KIND_REPLICATION, FAILOVER_GRACEFUL, DEMOTION, FOREIGN_REPLICA, OTHER);
	assert_has(judged.a->outcome, "127.0.0.1:7002 is master");
	assert_has(judged.a->outcome, "7003 has restarted, or is another server, and was skipped");
	assert_lacks(judged.a->outcome, "REPLICAOF");
	has_all_writes(NEW, AS_MASTER);
	has_all_writes(OLD, NEW);
	rig_end(NULL);
}

static void a_restarted_bystander_with_our_data_is_repointed(void **state)
{
	(void)state;
	switch_over(KIND_REPLICATION, FAILOVER_DIRECT, DEMOTION, RESTARTS_STALE, OTHER);
	assert_int_equal(judged.a->stage, ACTION_VERIFIED);
	assert_has(judged.a->outcome, "no write was lost");
	assert_int_equal(rig.o.servers[OTHER].upstream, NEW);
	rig_end(NULL);
}

static void a_restart_during_the_verification_voids_the_result(void **state)
{
	static const struct {
		enum deployment_kind kind;
		enum failover_mode_id mode;
	} cases[] = {{KIND_REPLICATION, FAILOVER_DIRECT},
		     {KIND_SENTINEL, FAILOVER_DIRECT},
		     {KIND_SENTINEL, FAILOVER_IMMEDIATE}};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		switch_over(cases[i].kind, cases[i].mode, "CONFIG REWRITE", RESTARTS_EMPTY, NEW);
		assert_int_equal(judged.a->stage, ACTION_UNKNOWN);
		assert_has(judged.a->outcome, "7002 was master, but has restarted during the "
					      "verification; lost writes: unknown");
		rig_drop_lines();
		rig_note_summary(judged.dashboard, judged.a);
		assert_has(buf_str(&rig.transcript), "data loss: unknown");
		rig_end(NULL);
	}
}

static void the_guard_rewrites_no_file_of_a_server_that_has_taken_an_address(void **state)
{
	(void)state;
	start(KIND_SENTINEL);
	judged_open(&action_failover, FAILOVER_GRACEFUL);
	judged_confirm();
	judged_until_command("CONFIG SET min-replicas-to-write 2");
	rig_signal(judged.dashboard, SIGKILL);
	judged_until_command("CONFIG REWRITE");
	judged_strike(FOREIGN_MASTER, NEW);
	rig_wait_for_guards();
	assert_string_equal(judged.violation, "");
	rig_end(NULL);
}

/* The candidate has the temporary replica-priority when redoubt dies and the fault strikes. */
static void leave_to_guard(enum member_fault fault)
{
	start(KIND_SENTINEL);
	judged_open(&action_failover, FAILOVER_GRACEFUL);
	judged_confirm();
	judged_until_command("CONFIG SET min-replicas-to-write 2");
	rig_signal(judged.dashboard, SIGKILL);
	rig_drop_lines();
	judged_strike(fault, NEW);
	rig_wait_for_guards();
	rig_note_file("redoubt/switchovers/guard.log");
	assert_string_equal(judged.violation, "");
}

static void the_guard_changes_no_setting_of_a_foreign_replica(void **state)
{
	(void)state;
	leave_to_guard(FOREIGN_REPLICA);
	assert_null(strstr(buf_str(&rig.transcript), "> db2"));
	assert_has(buf_str(&rig.transcript), "7002 is an unknown process, and was not changed");
	rig_end(NULL);
}

/* The member would look the same after a restart from a file that a Sentinel has rewritten. */
static void an_unknown_master_loses_the_temporary_value_but_keeps_its_file(void **state)
{
	(void)state;
	leave_to_guard(FOREIGN_MASTER);
	assert_has(buf_str(&rig.transcript), "db2     CONFIG SET replica-priority 100");
	assert_int_equal(rig.servers[NEW].rewrites, 0);
	assert_has(buf_str(&rig.transcript), "set \"replica-priority 100\" for 127.0.0.1:7002");
	rig_end(NULL);
}

static void the_guard_restores_a_member_that_has_restarted(void **state)
{
	(void)state;
	for (enum member_fault fault = RESTARTS_EMPTY; fault <= RESTARTS_STALE; fault++) {
		leave_to_guard(fault);
		assert_has(buf_str(&rig.transcript), "db2     CONFIG SET replica-priority 100");
		assert_has(buf_str(&rig.transcript), "db2     CONFIG REWRITE");
		rig_end(NULL);
	}
}

static void repoint_notices_a_promotion_between_its_commands(void **state)
{
	(void)state;
	start(KIND_SENTINEL);
	outage_fail(&rig.o, OLD, IS_STOPPED);
	rig_pass(3000);
	outage_replicaof(&rig.o, NEW, AS_MASTER);
	rig_pass(3000);
	judged_open(&action_repoint, FAILOVER_ANY);
	judged_confirm();
	judged_until_round(1, judged_is_over);
	judged_strike(IS_PROMOTED, OTHER);
	judged_finish();
	assert_has(judged.a->outcome, "7003 has become a master meanwhile");
	rig_end(NULL);
}

static bool ignore_hello(struct rig_command *c)
{
	if (strncmp(c->line, "PUBLISH __sentinel__", strlen("PUBLISH __sentinel__")) != 0)
		return false;
	buf_addstr(&c->from->out, ":1\r\n");
	return true;
}

static void run_with_ignored_hello(const struct action_kind *kind, enum failover_mode_id mode)
{
	int64_t started_ms = rig.o.w.now;

	judged_open(kind, mode);
	rig.serve = ignore_hello;
	judged_confirm();
	judged_finish();
	assert_has(judged.a->outcome, "no Sentinel adopted the hello message within 5 s");
	assert_has(judged.a->outcome, "follow the recovery plan");
	assert_in_range(rig.o.w.now - started_ms, 5000, 9000);
	has_all_writes(NEW, AS_MASTER);
}

static void direct_stops_if_no_sentinel_adopts_the_hello(void **state)
{
	(void)state;
	start(KIND_SENTINEL);
	run_with_ignored_hello(&action_failover, FAILOVER_DIRECT);
	is_parked(OLD);
	rig_end(NULL);
}

/* The other replica has received the promoted one's heartbeats by then. */
static void repair_restores_the_old_master_after_an_ignored_hello(void **state)
{
	(void)state;
	start(KIND_SENTINEL);
	run_with_ignored_hello(&action_failover, FAILOVER_DIRECT);
	rig_pass(3000);
	assert_int_equal(rig.o.servers[OTHER].upstream, NEW);
	judged_open(&action_repair, FAILOVER_ANY);
	judged_confirm();
	judged_finish();
	has_all_writes(OLD, AS_MASTER);
	rig_end(NULL);
}

static void repoint_stops_if_no_sentinel_adopts_the_hello(void **state)
{
	(void)state;
	start(KIND_SENTINEL);
	outage_fail(&rig.o, OLD, IS_STOPPED);
	rig_pass(3000);
	outage_replicaof(&rig.o, NEW, AS_MASTER);
	rig_pass(3000);
	run_with_ignored_hello(&action_repoint, FAILOVER_ANY);
	assert_int_equal(rig.o.servers[OTHER].upstream, OLD);
	rig_end(NULL);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    RIG_TEST(a_stale_candidate_is_rolled_back),
	    RIG_TEST(a_stranger_at_the_candidates_address_is_rolled_back),
	    RIG_TEST(nothing_is_rolled_back_after_another_promotion),
	    RIG_TEST(a_parked_master_that_somebody_promotes_keeps_its_writes),
	    RIG_TEST(copies_are_detached_from_a_promoted_candidate_that_restarts),
	    RIG_TEST(the_plan_promotes_the_parked_master),
	    RIG_TEST(under_sentinel_the_old_master_stays_parked_for_the_plan),
	    RIG_TEST(a_bystander_is_skipped_and_named),
	    RIG_TEST(a_restarted_bystander_with_our_data_is_repointed),
	    RIG_TEST(a_restart_during_the_verification_voids_the_result),
	    RIG_TEST(the_guard_rewrites_no_file_of_a_server_that_has_taken_an_address),
	    RIG_TEST(the_guard_changes_no_setting_of_a_foreign_replica),
	    RIG_TEST(an_unknown_master_loses_the_temporary_value_but_keeps_its_file),
	    RIG_TEST(the_guard_restores_a_member_that_has_restarted),
	    RIG_TEST(repoint_notices_a_promotion_between_its_commands),
	    RIG_TEST(direct_stops_if_no_sentinel_adopts_the_hello),
	    RIG_TEST(repair_restores_the_old_master_after_an_ignored_hello),
	    RIG_TEST(repoint_stops_if_no_sentinel_adopts_the_hello),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
