/* Lets one thing go wrong after each round of a graceful switchover's commands. */
#include "tests/unit/helpers/outage_seams.h"

static struct rig_process *redoubt;

static int last_change[KIND_REPLICATION + 1];

static int count_changes(void **state)
{
	(void)state;
	FOR_EACH_RIG_KIND(kind)
	{
		rig_start(kind);
		rig_run(RIG_SWITCHOVER);
		last_change[kind] = rig.changes;
		rig_end(NULL);
	}
	return 0;
}

/* Each scenario's transcript starts at the fault. */
static void after_each_round(void (*fault)(void), const char *name)
{
	FOR_EACH_RIG_KIND(kind)
	for (int count = 1; count <= last_change[kind]; count++) {
		rig_next(kind, "after command %d", count);
		rig.o.has_clients = true;
		redoubt = rig_spawn(RIG_SWITCHOVER);
		assert_true(rig_until_change(count, redoubt));
		count = rig.changes;
		rig_drop_lines();
		fault();
		rig_wait(redoubt);
		rig_wait_for_guards();
		rig_note_servers();
	}
	rig_end(name);
}

static void assert_no_write_is_lost(void)
{
	rig_wait(redoubt);
	rig_wait_for_guards();
	rig_pass(1000); /* a cluster's write pause is left to expire */
	assert_true(rig_master_has_all_writes());
	assert_true(outage_accepts_writes(&rig.o, rig.o.master));
}

static void terminate(void)
{
	rig_signal(redoubt, SIGTERM);
	assert_no_write_is_lost();
}

static void a_signal_finishes_it_or_rolls_it_back(void **state)
{
	(void)state;
	after_each_round(terminate, "switchover/fault_signal");
}

static void kill_redoubt(void)
{
	rig_signal(redoubt, SIGKILL);
	assert_no_write_is_lost();
	rig_note_file("redoubt/switchovers/guard.log");
}

static void the_guard_takes_over_if_redoubt_dies(void **state)
{
	(void)state;
	after_each_round(kill_redoubt, "switchover/fault_kill");
}

static void kill_both_and_repair(void)
{
	rig_signal(rig_guard(), SIGKILL);
	rig_signal(redoubt, SIGKILL);
	rig_pass(1500);
	rig_run("--repair 127.0.0.1:7001 --yes");
}

static void a_repair_finishes_it_if_the_guard_dies_too(void **state)
{
	(void)state;
	after_each_round(kill_both_and_repair, "switchover/fault_repair");
}

static void lose_network(void)
{
	rig.is_offline = true;
	rig_pass(4000);
	rig_note("the network is back");
	rig.is_offline = false;
	assert_no_write_is_lost();
}

static void it_rereads_the_servers_after_a_loss_of_contact(void **state)
{
	(void)state;
	after_each_round(lose_network, "switchover/fault_network");
}

static void crash_candidate(void)
{
	rig.o.fails_over = true;
	outage_fail(&rig.o, NEW, IS_STOPPED);
}

static void the_candidate_may_crash(void **state)
{
	(void)state;
	after_each_round(crash_candidate, "switchover/fault_candidate");
}

static void stall_old_master(void)
{
	outage_fail(&rig.o, OLD, IS_HUNG);
	rig_pass(3000);
	rig_note("db1 resumes");
	outage_reconnect(&rig.o, OLD);
}

static void the_old_master_may_stall(void **state)
{
	(void)state;
	after_each_round(stall_old_master, "switchover/fault_stall");
}

static void refuse_next_command(void)
{
	rig.refused_change = rig.changes + 1;
}

static void any_command_may_be_refused(void **state)
{
	(void)state;
	after_each_round(refuse_next_command, "switchover/fault_refusal");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    RIG_TEST(a_signal_finishes_it_or_rolls_it_back),
	    RIG_TEST(the_guard_takes_over_if_redoubt_dies),
	    RIG_TEST(a_repair_finishes_it_if_the_guard_dies_too),
	    RIG_TEST(it_rereads_the_servers_after_a_loss_of_contact),
	    RIG_TEST(the_candidate_may_crash),
	    RIG_TEST(the_old_master_may_stall),
	    RIG_TEST(any_command_may_be_refused),
	};

	return cmocka_run_group_tests(tests, count_changes, NULL);
}
