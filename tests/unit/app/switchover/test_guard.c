/* The guard's start, its locks and its journal, and what the next redoubt makes of that journal. */
#include "app/switchover/journal_scan.h"
#include "tests/unit/helpers/outage_seams.h"

#define REPAIR    "--repair 127.0.0.1:7001 --yes"
#define GUARD_LOG "redoubt/switchovers/guard.log"

static struct rig_process *start_until(enum deployment_kind kind, const char *heading,
				       const char *arguments, const char *command)
{
	struct rig_process *p;

	rig_next(kind, "%s", heading);
	rig.o.has_clients = true;
	p = rig_spawn(arguments);
	rig_until_command(command);
	rig_drop_lines();
	return p;
}

static void finish(struct rig_process *p)
{
	rig_wait(p);
	rig_wait_for_guards();
	rig_note_servers();
	rig_note_file(GUARD_LOG);
}

static void a_switchover_continues_without_its_guard(void **state)
{
	struct rig_process *p;

	(void)state;
	rig_next(KIND_REPLICATION, "no process can be started");
	rig.refuses_processes = true;
	rig_run(RIG_SWITCHOVER);
	rig_next(KIND_REPLICATION, "the state directory is a file");
	rig_write_file("redoubt", "");
	rig_run(RIG_SWITCHOVER);
	p = start_until(KIND_SENTINEL, "the guard is killed", RIG_SWITCHOVER,
			"CONFIG SET replica-priority 1");
	rig_signal(rig_guard(), SIGKILL);
	finish(p);
	rig_end("switchover/guard_missing");
}

static void the_guard_takes_over_from_a_redoubt_that_hangs_or_leaves(void **state)
{
	struct rig_process *p;

	(void)state;
	p = start_until(KIND_SENTINEL, "redoubt is suspended", RIG_SWITCHOVER " --log ~/audit.log",
			"SENTINEL FAILOVER mymaster");
	p->is_frozen = true;
	rig_wait_for_guards();
	assert_true(rig_master_has_all_writes());
	rig_note("redoubt resumes");
	p->is_frozen = false;
	finish(p);
	rig_note_file("audit.log");
	p = start_until(KIND_REPLICATION, "redoubt is suspended", RIG_SWITCHOVER, "EXEC");
	p->is_frozen = true;
	rig_wait_for_guards();
	rig_signal(p, SIGKILL);
	finish(p);
	p = start_until(KIND_SENTINEL, "a second signal", RIG_SWITCHOVER,
			"SENTINEL FAILOVER mymaster");
	rig_signal(p, SIGINT);
	rig_pass(20);
	rig_signal(p, SIGHUP);
	rig_pass(20);
	rig_signal(p, SIGINT);
	finish(p);
	p = start_until(KIND_SENTINEL, "a server with a temporary setting stays down",
			RIG_SWITCHOVER, "CONFIG SET replica-priority 1");
	outage_fail(&rig.o, NEW, IS_OFF);
	rig_wait(p);
	rig_note("a second operator tries");
	rig_wait(rig_spawn(REPAIR));
	rig_wait(rig_spawn("--switchover mymaster --yes"));
	finish(p);
	rig_end("switchover/guard_takeover");
}

static void interrupt(enum deployment_kind kind, const char *heading, const char *command)
{
	struct rig_process *p = start_until(kind, heading, RIG_SWITCHOVER, command);

	rig_signal(rig_guard(), SIGKILL);
	rig_signal(p, SIGKILL);
	rig_pass(500);
	assert_int_equal(rig_count_files("redoubt/switchovers/*.json"), 1);
}

static void the_next_redoubt_finds_the_journal(void **state)
{
	struct rig_process *p;
	struct action *a;

	(void)state;
	interrupt(KIND_SENTINEL, "--once, and :repair", "CONFIG SET replica-priority 1");
	rig_run("--once");
	rig_run("--switchover mymaster --yes");
	p = rig_dashboard("");
	rig_pass(1000);
	a = rig_open(p, &action_repair, rig_selection(p, OLD));
	rig_note_dialog(&a->sheet);
	rig_confirm(p, a);
	rig_note_dialog(&a->sheet);
	assert_null(journal_scan_find(p->app->journals, a->on.group_id, false));
	rig_pass(1000);
	rig_run("--once");

	interrupt(KIND_REPLICATION, "a repair with a prompt", "EXEC");
	rig.has_terminal = true;
	p = rig_spawn("--repair 127.0.0.1:7001");
	rig_pass(1000);
	rig_type(p, "no");
	rig_wait(p);
	rig_note("it is interrupted twice");
	p = rig_spawn(REPAIR);
	rig_until_command("REPLICAOF [N1]*");
	rig_signal(p, SIGTERM);
	rig_pass(1);
	rig_signal(p, SIGTERM);
	finish(p);

	interrupt(KIND_SENTINEL, "the repair is refused", "CONFIG SET replica-priority 1");
	rig_refuse(NEW, "CONFIG SET replica-priority *", "ERR not now");
	rig_run(REPAIR);
	rig_write_file("redoubt/switchovers/broken.json", "{");
	rig_allow(0);
	rig_run(REPAIR);
	rig_run(REPAIR);
	rig_end("switchover/journal");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    RIG_TEST(a_switchover_continues_without_its_guard),
	    RIG_TEST(the_guard_takes_over_from_a_redoubt_that_hangs_or_leaves),
	    RIG_TEST(the_next_redoubt_finds_the_journal),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
