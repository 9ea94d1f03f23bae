/* The guard's start, its locks and its journal, and what the next redoubt makes of that journal. */
#include <sys/stat.h>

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

static const char *fallback_name(void)
{
	static char name[64];

	text_format(name, sizeof(name), "redoubt-run-%lu", (unsigned long)geteuid());
	return name;
}

static void a_planned_switchover_needs_its_guard_and_its_journal(void **state)
{
	struct rig_process *p;

	(void)state;
	rig_next(KIND_REPLICATION, "no process can be started");
	rig.refuses_processes = true;
	assert_int_not_equal(rig_run(RIG_SWITCHOVER), 0);
	assert_int_equal(rig.changes, 0);
	rig_next(KIND_SENTINEL, "no directory can be written");
	rig_write_file("redoubt", "");
	rig_write_file(fallback_name(), "");
	assert_int_not_equal(rig_run(RIG_SWITCHOVER), 0);
	assert_int_equal(rig.changes, 0);
	rig_next(KIND_SENTINEL, "the guard is killed before the pause");
	p = rig_spawn(RIG_SWITCHOVER);
	rig_until_command("CONFIG SET replica-priority 1");
	rig_drop_lines();
	rig_signal(rig_guard(), SIGKILL);
	finish(p);
	assert_int_not_equal(p->status, 0);
	p = start_until(KIND_SENTINEL, "the guard is killed during the pause", RIG_SWITCHOVER,
			"SENTINEL FAILOVER mymaster");
	rig_signal(rig_guard(), SIGKILL);
	finish(p);
	assert_int_equal(p->status, 0);
	rig_end("switchover/guard_missing");
}

static void an_outage_or_a_cluster_needs_no_guard(void **state)
{
	(void)state;
	rig_start(KIND_CLUSTER);
	rig.refuses_processes = true;
	assert_int_equal(rig_run(RIG_SWITCHOVER), 0);
	rig_next(KIND_SENTINEL, "the master is out of memory");
	rig.refuses_processes = true;
	rig.servers[OLD].info =
	    "used_memory:9000000\r\nmaxmemory:1000000\r\nmaxmemory_policy:noeviction\r\n";
	assert_int_equal(rig_run(RIG_SWITCHOVER), 0);
	rig_end(NULL);
}

static void kill_both_at(const char *command)
{
	struct rig_process *p = rig_spawn(RIG_SWITCHOVER);

	rig_until_command(command);
	rig_signal(rig_guard(), SIGKILL);
	rig_signal(p, SIGKILL);
	rig_pass(500);
}

static bool once_reports(const char *text)
{
	struct rig_process *p = rig_spawn("--once --format json");

	rig_wait(p);
	return strstr(buf_str(&p->output), text) != NULL;
}

static void the_journal_survives_an_unusable_home(void **state)
{
	(void)state;
	rig_start(KIND_SENTINEL);
	rig_write_file("redoubt", "");
	kill_both_at("CONFIG SET replica-priority 1");
	assert_true(once_reports("switchover-unfinished"));
	assert_int_equal(rig_run(REPAIR), 0);
	assert_false(once_reports("switchover-"));
	assert_int_equal(rig_count_files("redoubt-run-*/switchovers/*.json"), 0);
	rig_pass(11000);
	assert_int_equal(rig_run(RIG_SWITCHOVER), 0);
	rig_end(NULL);
}

static void a_journal_that_others_could_have_written_is_ignored(void **state)
{
	char path[300];

	(void)state;
	rig_start(KIND_SENTINEL);
	rig_write_file("redoubt", "");
	kill_both_at("CONFIG SET replica-priority 1");
	text_format(path, sizeof(path), "%s/%s", rig.directory, fallback_name());
	assert_int_equal(chmod(path, 0777), 0);
	assert_false(once_reports("switchover-unfinished"));
	rig_end(NULL);
}

static void another_host_reports_a_leftover_priority(void **state)
{
	char other_home[300];

	(void)state;
	rig_start(KIND_SENTINEL);
	assert_false(once_reports("switchover-priority"));
	kill_both_at("CONFIG SET replica-priority 1");
	assert_false(once_reports("switchover-priority"));
	text_format(other_home, sizeof(other_home), "%s/other", rig.directory);
	setenv("XDG_STATE_HOME", other_home, 1);
	assert_true(once_reports("switchover-priority"));
	rig_end(NULL);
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
	    RIG_TEST(a_planned_switchover_needs_its_guard_and_its_journal),
	    RIG_TEST(an_outage_or_a_cluster_needs_no_guard),
	    RIG_TEST(the_journal_survives_an_unusable_home),
	    RIG_TEST(a_journal_that_others_could_have_written_is_ignored),
	    RIG_TEST(another_host_reports_a_leftover_priority),
	    RIG_TEST(the_guard_takes_over_from_a_redoubt_that_hangs_or_leaves),
	    RIG_TEST(the_next_redoubt_finds_the_journal),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
