/* Actions in a dashboard: their dialogs and results, and what closing, cancelling and quitting do. */
#include "actions/failover/mode_table.h"
#include "actions/membership/newcomer.h"
#include "actions/plan/step_commands.h"
#include "actions/setting/set_setting.h"
#include "app/action/app_demotion.h"
#include "tests/unit/helpers/outage_seams.h"

static struct rig_process *p;

static void start(enum deployment_kind kind, const char *heading, const char *arguments)
{
	rig_next(kind, "%s", heading);
	rig.has_terminal = true;
	p = rig_dashboard(arguments);
	rig_pass(1000);
}

static struct action *open_failover(enum failover_mode_id mode)
{
	struct action_context on = rig_selection(p, NEW);

	on.mode = mode;
	on.lists_all_modes = true;
	rig_hasten_sentinels();
	return rig_open(p, &action_failover, on);
}

/* Notes the whole dialog before the confirmation and the summary after it. */
static void run(struct action *a)
{
	if (a->sheet.state == SHEET_VALUE) {
		action_set_value(a, p->app->model, "3", rig.o.w.now);
		app_action_ask(p->app, a);
		rig_pass(100);
	}
	rig_note_summary(p, a);
	rig_note_dialog(&a->sheet);
	if (a->sheet.state == SHEET_CONFIRM) {
		rig_confirm(p, a);
		rig_note_summary(p, a);
	}
	app_action_close(p->app, a);
}

static void each_mode_shows_its_dialog_and_its_result(void **state)
{
	static const struct {
		enum deployment_kind kind;
		enum failover_mode_id mode;
		enum process_state master;
	} cases[] = {
	    {KIND_SENTINEL, FAILOVER_GRACEFUL, IS_RUNNING},
	    {KIND_SENTINEL, FAILOVER_COORDINATED, IS_RUNNING},
	    {KIND_SENTINEL, FAILOVER_IMMEDIATE, IS_RUNNING},
	    {KIND_SENTINEL, FAILOVER_DIRECT, IS_RUNNING},
	    {KIND_SENTINEL, FAILOVER_FORCE, IS_RUNNING},
	    {KIND_SENTINEL, FAILOVER_TAKEOVER, IS_HUNG},
	    {KIND_SENTINEL, FAILOVER_ANY, IS_STOPPED},
	    {KIND_CLUSTER, FAILOVER_GRACEFUL, IS_RUNNING},
	    {KIND_CLUSTER, FAILOVER_FORCE, IS_STOPPED},
	    {KIND_CLUSTER, FAILOVER_TAKEOVER, IS_HUNG},
	    {KIND_REPLICATION, FAILOVER_GRACEFUL, IS_RUNNING},
	    {KIND_REPLICATION, FAILOVER_DIRECT, IS_RUNNING},
	    {KIND_REPLICATION, FAILOVER_FORCE, IS_RUNNING},
	    {KIND_REPLICATION, FAILOVER_TAKEOVER, IS_HUNG},
	    {KIND_REPLICATION, FAILOVER_ANY, IS_STOPPED},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		start(cases[i].kind,
		      cases[i].master == IS_RUNNING ? "the master runs" : "the master has failed",
		      "--no-keep-writes");
		rig.o.is_valkey_9 = cases[i].mode == FAILOVER_COORDINATED;
		rig.o.has_clients = rig.o.servers[OLD].setup.has_own_clients = true;
		rig_pass(1000);
		outage_fail(&rig.o, OLD, cases[i].master);
		rig_pass(cases[i].master == IS_HUNG ? 12000 : 2000);
		run(open_failover(cases[i].mode));
		rig_note_servers();
	}
	rig_end("action/modes");
}

/* Tries all commands but the failover, on a master, a replica and a voter. */
static void run_each_command(void)
{
	for (size_t i = 0; i < action_kind_count; i++)
		for (int server = OLD; server <= VOTER; server++) {
			const struct action_kind *kind = action_kinds[i];

			if (kind == &action_failover || server == NEW ||
			    rig.o.servers[server].state == IS_ABSENT)
				continue;
			struct action_context on = rig_selection(p, server);

			if (!action_applies(kind, &on, p->app->model, rig.o.w.now))
				continue;
			rig_note(":%s on %s", kind->name, outage_name(&rig.o, server));
			run(rig_open(p, kind, on));
			break;
		}
}

static void each_command_runs_where_it_applies(void **state)
{
	(void)state;
	FOR_EACH_RIG_KIND(kind)
	{
		start(kind, "all is well", "");
		run_each_command();
	}
	rig_end("action/commands");
}

static void run_on(const struct action_kind *kind, int server)
{
	run(rig_open(p, kind, rig_selection(p, server)));
	rig_note_servers();
}

static void run_setting(const char *name, int64_t value, enum setting_scope scope)
{
	struct action_context on = rig_selection(p, NEW);

	on.setting = (struct setting_request){name, scope, true, {{value}}};
	run(rig_open(p, &action_set_setting, on));
}

static void add_replica(void)
{
	struct action_context on = rig_selection(p, OLD);

	on.newcomer.addr = at_host(HOST, OUTAGE_PORT + OTHER);
	run(rig_open(p, &action_add_replica, on));
	if (!rig.password)
		return;
	on.newcomer.may_log_in = true;
	run(rig_open(p, &action_add_replica, on));
}

static void commands_repair_a_group(void **state)
{
	(void)state;
	start(KIND_SENTINEL, "a second master", "--no-keep-writes");
	outage_elect(&rig.o, NEW);
	outage_write(&rig.o, OLD, 10);
	rig_pass(2000);
	run_on(&action_demote, OLD);
	start(KIND_SENTINEL, "a manual promotion", "--no-keep-writes");
	outage_fail(&rig.o, OLD, IS_STOPPED);
	rig_pass(3000);
	outage_replicaof(&rig.o, NEW, AS_MASTER);
	rig_pass(3000);
	run_on(&action_repoint, NEW);
	start(KIND_CLUSTER, "a dead replica", "");
	outage_fail(&rig.o, OTHER, IS_STOPPED);
	rig_pass(8000);
	run_on(&action_forget, OTHER);
	start(KIND_SENTINEL, "settings", "");
	for (int server = OLD; server <= OTHER; server++)
		rig.servers[server].info =
		    "used_memory:50000000\r\nmaxmemory:0\r\nmaxmemory_policy:noeviction\r\n";
	rig_pass(1000);
	run_setting("maxmemory", 1 << 20, SETTING_SCOPE_DEFAULT);
	run_setting("maxmemory", 1 << 30, SETTING_SCOPE_DEFAULT);
	run_setting("replica-priority", 0, SETTING_SCOPE_DEFAULT);
	run_setting("repl-timeout", 120, SETTING_SCOPE_GROUP);
	rig_refuse(OTHER, "CONFIG SET repl-*", "ERR not now");
	run_setting("repl-backlog-size", 64 << 20, SETTING_SCOPE_GROUP);
	for (int has_password = 0; has_password <= 1; has_password++) {
		rig_next(KIND_REPLICATION, "a new server%s",
			 has_password ? " with a password" : "");
		outage_fail(&rig.o, OTHER, IS_STOPPED);
		outage_wipe(&rig.o, OTHER);
		outage_start(&rig.o, OTHER, AS_MASTER);
		rig.password = has_password ? "secret" : NULL;
		rig_write_file("password", "secret\n");
		p = rig_dashboard(has_password ? "--pass-file ~/password" : "");
		rig_pass(1000);
		add_replica();
		rig_note_servers();
	}
	rig_end("action/repairs");
}

static void a_verification_yields_to_the_next_action(void **state)
{
	struct action *a;

	(void)state;
	start(KIND_REPLICATION, "a replica cannot log in to the new master", "--no-keep-writes");
	a = open_failover(FAILOVER_DIRECT);
	app_action_send(p->app, a);
	rig_until_command("REPLICAOF NO ONE");
	rig.o.servers[OTHER].is_blocked = true;
	RIG_UNTIL(a->awaits_replicas, 30000);
	rig_drop_lines();
	struct action *next = rig_open(p, &action_failover, rig_selection(p, OLD));

	assert_ptr_not_equal(next, a);
	rig_pass(1000);
	app_action_send(p->app, next);
	assert_true(action_is_over(a));
	rig_await(a);
	start(KIND_REPLICATION, "REPLICAOF is denied after the dialog has opened", "");
	a = open_failover(FAILOVER_DIRECT);
	rig_refuse(ANY_SERVER, "REPLICAOF *", RIG_NOPERM);
	rig_confirm(p, a);
	rig_note_servers();
	rig_end("action/verification");
}

static void a_client_is_listed_again_before_it_is_disconnected(void **state)
{
	(void)state;
	for (int change = 0; change < 3; change++) {
		struct action_context on;
		struct action *a;

		start(KIND_REPLICATION,
		      (const char *[]){"it stays", "another client has its address",
				       "CLIENT LIST is denied"}[change],
		      "");
		rig.servers[OLD].clients = "id=900 addr=10.1.1.1:5000 name=worker age=9 idle=1 "
					   "flags=N db=0 cmd=keys user=default\n";
		on = rig_selection(p, OLD);
		on.aim = (struct action_target){.kind = ACTION_TARGET_CONNECTION,
						.name = "worker",
						.host = "10.1.1.1",
						.port = 5000,
						.client_id = 900};
		a = rig_open(p, &action_disconnect, on);
		if (change == 1)
			rig.servers[OLD].clients = "id=901 addr=10.1.1.1:5000 name=other age=0 "
						   "idle=0 flags=N db=0 cmd=get user=default\n";
		if (change == 2)
			rig_refuse(OLD, "CLIENT LIST*", RIG_NOPERM);
		run(a);
	}
	rig_end("action/disconnect");
}

/* --- leaving ---------------------------------------------------------------------------------- */

static struct action *start_switchover(const char *heading, const char *command)
{
	struct action *a;

	start(KIND_SENTINEL, heading, "--log ~/audit.log");
	a = open_failover(FAILOVER_GRACEFUL);
	app_action_send(p->app, a);
	rig_until_command(command);
	rig_drop_lines();
	rig_note("keys: %s", a->sheet.keys ? a->sheet.keys : "");
	return a;
}

static void finish(void)
{
	rig_wait(p);
	rig_wait_for_guards();
	rig_note_servers();
}

static void an_action_outlasts_its_dialog(void **state)
{
	struct action *a;

	(void)state;
	a = start_switchover("the dialog is closed, and opened again",
			     "CONFIG SET replica-priority 1");
	app_action_close(p->app, a);
	assert_null(rig_open(p, &action_flushconfig, rig_selection(p, OLD)));
	assert_ptr_equal(rig_open(p, &action_failover, rig_selection(p, NEW)), a);
	app_action_close(p->app, a);
	RIG_UNTIL(!p->app->actions[0].action, 30000);
	for (int i = 0; i <= APP_ACTIONS_MAX; i++)
		assert_int_equal(rig_open(p, &action_ping, rig_selection(p, OLD)) != NULL,
				 i < APP_ACTIONS_MAX);
	a = start_switchover("x in time", "CONFIG SET replica-priority 1");
	app_action_cancel(p->app, a);
	rig_await(a);
	rig_note_summary(p, a);
	a = start_switchover("x too late", "SENTINEL FAILOVER mymaster");
	app_action_cancel(p->app, a);
	rig_await(a);
	start(KIND_SENTINEL, "read-only", "--read-only");
	run(open_failover(FAILOVER_GRACEFUL));
	assert_int_equal(rig.changes, 0);
	rig_end("action/closing");
}

static void quitting_finishes_a_switchover_or_leaves_it_to_the_guard(void **state)
{
	(void)state;
	start_switchover("SIGTERM before the pause", "CONFIG SET replica-priority 1");
	rig_signal(p, SIGTERM);
	finish();
	start_switchover("SIGHUP during the pause", "SENTINEL FAILOVER mymaster");
	rig_signal(p, SIGHUP);
	finish();
	start_switchover("Ctrl-C twice", "SENTINEL FAILOVER mymaster");
	rig_signal(p, SIGINT);
	rig_pass(20);
	rig_signal(p, SIGINT);
	finish();
	rig_note_file("audit.log");
	rig_end("action/quitting");
}

/* --- the old master of a TAKEOVER ------------------------------------------------------------- */

static void note_pending(void)
{
	const struct endpoint *old = app_demotion_shown(p->app, rig_node(p, NEW)->deployment_id);

	rig_note("%s shows %s pending demotion", p->name, old ? "a" : "no");
}

static void take_over(const char *heading, const char *arguments)
{
	struct action *a;

	start(KIND_REPLICATION, heading, arguments);
	outage_fail(&rig.o, OLD, IS_HUNG);
	rig_pass(12000);
	a = open_failover(FAILOVER_TAKEOVER);
	rig_confirm(p, a);
	app_action_close(p->app, a);
	rig_pass(1000);
	rig_drop_lines();
	note_pending();
}

static void resume_old_master(int64_t ms)
{
	rig_note("db1 resumes");
	outage_reconnect(&rig.o, OLD);
	rig_pass(ms);
	rig_note_servers();
}

static void cancel_pending(void)
{
	app_demotion_cancel_shown(p->app, rig_node(p, NEW)->deployment_id);
	rig_pass(3000);
	note_pending();
}

static void a_pending_demotion_runs_when_the_old_master_answers(void **state)
{
	struct rig_process *detached;

	(void)state;
	take_over("the old master resumes", "--no-keep-writes");
	assert_true(app_actions_hold(p->app));
	resume_old_master(8000);
	note_pending();
	take_over("its writes are requested first", "--keep-writes");
	outage_write(&rig.o, OLD, 10);
	resume_old_master(8000);
	take_over("it refuses", "--no-keep-writes");
	rig_refuse(OLD, "REPLICAOF 127.*", "ERR not now");
	resume_old_master(25000);
	note_pending();
	take_over("the operator cancels", "--no-keep-writes");
	cancel_pending();
	resume_old_master(3000);

	take_over("the terminal hangs up", "--no-keep-writes --log ~/audit.log");
	rig_signal(p, SIGHUP);
	rig_pass(20000);
	resume_old_master(3000);
	rig_wait(p);
	rig_note_file("audit.log");
	take_over("the next dashboard cancels it", "--no-keep-writes");
	detached = p;
	rig_signal(detached, SIGHUP);
	rig.targets = "127.0.0.1:7002";
	p = rig_dashboard("--no-keep-writes");
	rig_pass(3000);
	note_pending();
	cancel_pending();
	rig_wait(detached);
	take_over("SIGTERM ends it", "--no-keep-writes");
	rig_signal(p, SIGTERM);
	rig_wait(p);
	rig_end("action/pending_demotion");
}

static void hang_up_after(const char *command, enum failover_mode_id mode)
{
	app_action_send(p->app, open_failover(mode));
	rig_until_command(command);
	rig_signal(p, SIGHUP);
}

static void a_hangup_before_the_promotion_keeps_the_demotion(void **state)
{
	(void)state;
	FOR_EACH_RIG_KIND(kind)
	{
		if (kind == KIND_CLUSTER)
			continue;
		start(kind, "the master hangs", "--no-keep-writes");
		rig.o.down_after_ms = 600000;
		outage_fail(&rig.o, OLD, IS_HUNG);
		rig_pass(12000);
		if (kind == KIND_SENTINEL)
			hang_up_after("SENTINEL FAILOVER *", FAILOVER_IMMEDIATE);
		else
			hang_up_after("REPLICAOF NO ONE", FAILOVER_TAKEOVER);
		rig_pass(20000);
		assert_false(p->has_exited);
		assert_int_equal(rig_count_files("redoubt/demotion-*"), 1);
		outage_reconnect(&rig.o, OLD);
		RIG_UNTIL(rig.o.servers[OLD].upstream != AS_MASTER, 3000);
		rig_wait(p);
	}
	start(KIND_SENTINEL, "the master restarts empty", "--no-keep-writes");
	rig.o.sync_ms = 20000;
	outage_fail(&rig.o, OLD, IS_STOPPED);
	outage_wipe(&rig.o, OLD);
	outage_start(&rig.o, OLD, AS_MASTER);
	rig_pass(1500);
	rig.o.sync_ms = 1000;
	hang_up_after("SENTINEL FAILOVER *", FAILOVER_ANY);
	RIG_UNTIL(rig.o.servers[OLD].upstream != AS_MASTER, 3000);
	rig_wait(p);
	rig_end(NULL);
}

/* Sentinels would demote the emptied master only after 8 s. */
static void a_rescue_demotes_the_emptied_master(void **state)
{
	(void)state;
	FOR_EACH_RIG_KIND(kind)
	{
		if (kind == KIND_CLUSTER)
			continue;
		start(kind, "the master restarts empty", "--no-keep-writes");
		rig.o.sync_ms = 20000;
		outage_fail(&rig.o, OLD, IS_STOPPED);
		outage_wipe(&rig.o, OLD);
		outage_start(&rig.o, OLD, AS_MASTER);
		rig_pass(1500);
		rig.o.sync_ms = 1000;
		run(open_failover(FAILOVER_ANY));
		rig_pass(3000);
		rig_note_servers();
	}
	rig_end("action/rescue");
}

/* The first step of the plan for two masters with writes. */
static struct action *start_last_backup(const char *heading)
{
	const struct recovery_plan *plan;
	const struct model *m;

	start(KIND_REPLICATION, heading, "--no-keep-writes");
	outage_promote(&rig.o, NEW);
	outage_replicaof(&rig.o, OLD, AS_MASTER);
	outage_write(&rig.o, OLD, 10);
	outage_write(&rig.o, NEW, 500);
	rig.o.servers[OLD].setup.save_s = 2;
	rig_pass(8000);
	m = p->app->model;
	plan =
	    recovery_plan_of(m, model_deployment(m, rig_node(p, OLD)->deployment_id), rig.o.w.now);
	assert_true(plan->step_count > 0);
	assert_int_equal(plan->steps[0].form, STEP_BACK_UP_LAST);
	return rig_open(p, &action_bgsave, step_context(&plan->steps[0]));
}

static void the_pause_of_a_last_backup_ends_with_its_purpose(void **state)
{
	(void)state;
	run(start_last_backup("the server is demoted"));
	assert_true(app_actions_hold(p->app));
	outage_replicaof(&rig.o, OLD, NEW);
	rig_pass(2000);
	assert_null(app_actions_paused_node(p->app));
	run(start_last_backup("its rival is demoted"));
	rig_drop_lines();
	rig_pass(2000);
	outage_replicaof(&rig.o, NEW, OLD);
	rig_pass(6000);
	run(start_last_backup("the operator quits"));
	rig_drop_lines();
	rig_signal(p, SIGTERM);
	rig_wait(p);
	struct action *a = start_last_backup("the save fails");

	rig.o.servers[OLD].setup.has_full_disk = true;
	rig_confirm(p, a);
	rig_pass(1000);
	rig_end("action/backup");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    RIG_TEST(each_mode_shows_its_dialog_and_its_result),
	    RIG_TEST(each_command_runs_where_it_applies),
	    RIG_TEST(commands_repair_a_group),
	    RIG_TEST(an_action_outlasts_its_dialog),
	    RIG_TEST(quitting_finishes_a_switchover_or_leaves_it_to_the_guard),
	    RIG_TEST(a_pending_demotion_runs_when_the_old_master_answers),
	    RIG_TEST(a_hangup_before_the_promotion_keeps_the_demotion),
	    RIG_TEST(a_rescue_demotes_the_emptied_master),
	    RIG_TEST(the_pause_of_a_last_backup_ends_with_its_purpose),
	    RIG_TEST(a_verification_yields_to_the_next_action),
	    RIG_TEST(a_client_is_listed_again_before_it_is_disconnected),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
