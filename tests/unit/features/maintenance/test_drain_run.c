/* --drain, and the dashboard's :drain and :home. */
#include "analysis/restart/planned_stop.h"
#include "analysis/plan/plan.h"
#include "analysis/status_line/headline.h"
#include "app/cli/run.h"
#include "features/maintenance/drain.h"
#include "features/maintenance/roll_session.h"
#include "base/clock.h"
#include "tests/unit/helpers/outage_seams.h"

#define DRAIN "--drain 10.0.0.1 --yes"

static void next(enum deployment_kind kind, const char *heading)
{
	rig_next(kind, "%s", heading);
	rig_use_hosts();
}

static void drain(const char *arguments)
{
	rig_run(arguments);
	rig_note_servers();
}

static void a_script_learns_whether_it_can_reboot(void **state)
{
	(void)state;
	FOR_EACH_RIG_KIND(kind)
	{
		next(kind, "hosts without a master, then the master's");
		rig_run("--drain 10.0.0.9 --yes");
		rig_run("--drain host2.example --yes --format json");
		drain(DRAIN);
		next(kind, "no replica has a link");
		rig.targets = "10.0.0.1:7001 10.0.0.2:7002 10.0.0.3:7003";
		rig.o.servers[NEW].is_blocked = rig.o.servers[OTHER].is_blocked = true;
		rig_pass(3000);
		drain(DRAIN);
	}
	next(KIND_REPLICATION, "a replica shares the master's host");
	strcpy(rig.o.servers[NEW].setup.ip, "10.0.0.1");
	rig.targets = "10.0.0.1:7001";
	drain(DRAIN " --format json --rewrite-config never");
	next(KIND_REPLICATION, "the replicas would evict keys");
	rig.servers[OLD].info = "used_memory:900000000\r\nmaxmemory:0\r\n";
	rig.servers[NEW].info = rig.servers[OTHER].info =
	    "used_memory:900000000\r\nmaxmemory:100000000\r\nmaxmemory_policy:allkeys-lru\r\n";
	drain(DRAIN);
	rig_run("--switchover 10.0.0.1:7001 --yes");
	drain("--switchover 10.0.0.1:7001 --yes --anyway");
	next(KIND_REPLICATION, "an endpoint does not follow");
	drain(DRAIN " --endpoint 10.0.0.1:7001");
	rig_end("maintenance/drain");
}

static void a_failed_switchover_ends_the_drain(void **state)
{
	struct rig_process *p;

	(void)state;
	next(KIND_REPLICATION, "the pause is refused");
	rig.refused_change = 1;
	drain(DRAIN);
	next(KIND_SENTINEL, "only a mode that loses writes is permitted");
	rig_refuse(OLD, "CLIENT PAUSE*", RIG_NOPERM);
	drain(DRAIN);
	next(KIND_REPLICATION, "a file cannot be rewritten");
	rig.o.servers[OTHER].setup.has_full_disk = true;
	drain(DRAIN " --rewrite-config require");
	for (int count = 1; count <= 3; count += 2) {
		next(KIND_REPLICATION, "SIGTERM");
		p = rig_spawn(DRAIN);
		rig_until_change(count, p);
		rig_signal(p, SIGTERM);
		rig_wait(p);
	}
	next(KIND_SENTINEL, "two signals");
	p = rig_spawn(DRAIN);
	rig_until_command("SENTINEL FAILOVER mymaster");
	rig_drop_lines();
	rig_signal(p, SIGTERM);
	rig_pass(10);
	rig_signal(p, SIGTERM);
	rig_wait(p);
	next(KIND_CLUSTER, "the new master crashes");
	p = rig_spawn(DRAIN);
	rig_until_command("CLIENT UNPAUSE");
	outage_fail(&rig.o, rig.o.master, IS_STOPPED);
	rig_wait(p);
	rig_end("maintenance/drain_failures");
}

static void only_a_node_that_was_lost_during_the_drain_is_waited_for(void **state)
{
	(void)state;
	FOR_EACH_RIG_KIND(kind)
	{
		next(kind, "a replica hangs before the drain");
		outage_fail(&rig.o, OTHER, IS_HUNG);
		struct rig_process *p = rig_spawn(DRAIN);

		assert_int_equal(rig_wait(p), EXIT_PARTLY);
		assert_null(strstr(buf_str(&p->output), "rebooted: 10.0.0.3:7003 does not answer"));
		assert_non_null(strstr(buf_str(&p->output), "NO (10.0.0.3:7003 does not answer)"));

		next(kind, "a replica restarts during the drain");
		p = rig_spawn(DRAIN);
		RIG_UNTIL(rig.o.master != OLD, 30000);
		int other = rig.o.master == NEW ? OTHER : NEW;

		outage_stop(&rig.o, other);
		RIG_UNTIL(strstr(buf_str(&p->output), "until the host can be rebooted"), 30000);
		outage_start(&rig.o, other, rig.o.master);
		assert_int_equal(rig_wait(p), 0);
	}
	rig_end(NULL);
}

static void the_plan_may_be_outdated_at_the_confirmation(void **state)
{
	(void)state;
	for (int change = 0; change < 3; change++) {
		struct rig_process *p;

		next(KIND_REPLICATION, (const char *[]){"a wrong name", "the master has moved",
							"the candidate has died"}[change]);
		rig.has_terminal = true;
		rig.targets = "10.0.0.1:7001";
		p = rig_spawn("--drain 10.0.0.1");
		rig_pass(1500);
		if (change > 0)
			rig_drop_lines();
		if (change == 1)
			outage_promote(&rig.o, OTHER);
		if (change == 2)
			outage_fail(&rig.o, NEW, IS_STOPPED);
		rig_pass(4000);
		rig_type(p, change == 0 ? "10.0.0.2" : "10.0.0.1");
		rig_wait(p);
	}
	rig_end("maintenance/drain_prompt");
}

/* --- the dashboard ---------------------------------------------------------------------------- */

static void note_drain(const struct app *app)
{
	static struct sheet dialog;

	dialog = (struct sheet){0};
	drain_fill_dialog(app, &dialog);
	rig_note_dialog(&dialog);
	rig_note("state %d, confirmation '%s', keys '%s'", dialog.state, dialog.confirm,
		 dialog.keys ? dialog.keys : "");
}

static void move(struct app *app, struct drain *(*open)(struct app *, const char *, char *, size_t))
{
	char why[SENTENCE_BYTES];

	if (!open(app, "10.0.0.1", why, sizeof(why))) {
		rig_note("%s", why);
		return;
	}
	note_drain(app);
	if (!drain_start(app))
		return;
	rig_pass(50);
	note_drain(app);
	assert_null(open(app, "10.0.0.1", why, sizeof(why)));
	app->leave_asked_ms = 0;
	assert_true(app_actions_hold(app));
	RIG_UNTIL(!drain_is_moving(app), 60000);
	rig_pass(2000);
	note_drain(app);
}

static void reboot(struct app *app, int upstream)
{
	rig_note("10.0.0.1 reboots");
	for (int i = 0; i < OUTAGE_SERVERS; i++)
		if (rig.o.servers[i].state != IS_ABSENT && rig.o.servers[i].setup.host == 0)
			outage_stop(&rig.o, i);
	rig_pass(7000);
	note_drain(app);
	outage_start(&rig.o, OLD, upstream);
	if (rig.o.kind == KIND_SENTINEL)
		outage_start(&rig.o, VOTER, AS_MASTER);
	rig_pass(12000);
	note_drain(app);
}

static void a_dashboard_follows_the_host_until_its_masters_are_home(void **state)
{
	struct rig_process *p;

	(void)state;
	FOR_EACH_RIG_KIND(kind)
	{
		next(kind, "drain, reboot and home");
		p = rig_dashboard("");
		rig_pass(2000);
		move(p->app, drain_open_return);
		move(p->app, drain_open);
		move(p->app, drain_open_return);
		move(p->app, drain_open);
		reboot(p->app, AS_CONFIGURED);
		assert_int_equal(drain_count_moved(p->app, "10.0.0.1"), 1);
		assert_int_equal(drain_count_moved(p->app, "10.0.0.2"), 0);
	}
	next(KIND_REPLICATION, "the old master returns as a master");
	p = rig_dashboard("");
	rig_pass(2000);
	move(p->app, drain_open);
	rig_drop_lines();
	reboot(p->app, AS_MASTER);
	move(p->app, drain_open_return);
	rig_end("maintenance/drain_dashboard");
}

static void a_drain_waits_for_a_save_and_for_the_endpoint(void **state)
{
	struct rig_process *p;

	(void)state;
	next(KIND_REPLICATION, "the master saves, and an endpoint stays with it");
	for (int server = NEW; server <= OTHER; server++) {
		outage_stop(&rig.o, server);
		outage_start(&rig.o, server, AS_CONFIGURED);
	}
	rig.o.servers[OLD].setup.save_s = 10;
	outage_begin_save(&rig.o, OLD);
	rig_pass(3000);
	rig_run("--roll --since 30s");
	p = rig_dashboard("--endpoint 10.0.0.1:7001");
	rig_pass(2000);
	move(p->app, drain_open);
	assert_int_equal(rig_run("--ok-to-stop 10.0.0.1 --endpoint 10.0.0.1:7001"), 2);
	rig_run("--ok-to-stop 10.0.0.1");
	rig_end("maintenance/drain_waits");
}

static struct rig_process *plan_drain(enum deployment_kind kind, const char *heading)
{
	char why[SENTENCE_BYTES];
	struct rig_process *p;

	next(kind, heading);
	p = rig_dashboard("");
	rig_pass(2000);
	assert_non_null(drain_open(p->app, "10.0.0.1", why, sizeof(why)));
	return p;
}

static void run_plan(struct app *app)
{
	assert_true(drain_start(app));
	RIG_UNTIL(!drain_is_moving(app), 60000);
	note_drain(app);
}

static void each_switchover_starts_from_a_current_poll(void **state)
{
	struct rig_process *p;

	(void)state;
	p = plan_drain(KIND_REPLICATION, "the master has died");
	outage_fail(&rig.o, OLD, IS_STOPPED);
	rig_pass(1000);
	run_plan(p->app);
	p = plan_drain(KIND_REPLICATION, "redoubt was suspended while the master moved");
	p->is_frozen = true;
	rig_pass(30000);
	outage_promote(&rig.o, OTHER);
	p->is_frozen = false;
	rig_pass(0);
	run_plan(p->app);
	move(p->app, drain_open_return);
	p = plan_drain(KIND_SENTINEL, "both replicas have died");
	outage_fail(&rig.o, NEW, IS_STOPPED);
	outage_fail(&rig.o, OTHER, IS_STOPPED);
	rig_pass(1000);
	run_plan(p->app);
	p = plan_drain(KIND_REPLICATION, "the operator quits");
	assert_true(drain_start(p->app));
	rig_until_change(2, p);
	rig_signal(p, SIGINT);
	rig_pass(1);
	rig_signal(p, SIGINT);
	rig_wait(p);
	rig_end("maintenance/drain_outdated");
}

/* After a switchover, a shard seems to have no replica for seconds, so another gives one away. */
static void the_planned_replica_may_migrate_to_another_shard(void **state)
{
	(void)state;
	for (int has_other = 1; has_other >= 0; has_other--) {
		struct app *app = plan_drain(KIND_CLUSTER, "the candidate has migrated")->app;
		const struct drain_switchover *planned = drain_of(app)->moves;
		int gone = planned->to.port == 7002 ? NEW : OTHER, left = gone == NEW ? OTHER : NEW;

		outage_replicaof(&rig.o, gone, VOTER);
		if (!has_other)
			outage_fail(&rig.o, left, IS_STOPPED);
		rig_pass(8000);
		run_plan(app);
		assert_int_equal(rig.o.master, has_other ? left : OLD);
		if (!has_other)
			assert_non_null(strstr(planned->text, "now has another master"));
	}
	rig_end(NULL);
}

/* --- planned stops ---------------------------------------------------------------------------- */

static void next_with_history(enum deployment_kind kind, const char *heading)
{
	next(kind, heading);
	rig.keeps_history = true;
}

static struct headline status_line(const struct rig_process *p)
{
	const struct model *m = p->app->model;
	const struct deployment *d = model_deployment(m, rig_node(p, OTHER)->deployment_id);
	struct verdict v;
	struct headline h;

	health_deployment(m, d, app_now_ms(p->app), &v);
	headline_of_screen(m, d, &v, NULL, app_now_ms(p->app), &h);
	rig_note("%s | %s | %s | %s", h.state, h.text, h.note, h.todo);
	return h;
}

static bool has_step_for(const struct rig_process *p, int server)
{
	const struct model *m = p->app->model;
	const struct node *n = rig_node(p, server);
	const struct recovery_plan *plan =
	    recovery_plan_of(m, model_deployment(m, n->deployment_id), app_now_ms(p->app));

	for (const struct plan_step *step = plan->steps; step < plan->steps + plan->step_count;
	     step++)
		for (size_t i = 0; i < step->server_count; i++)
			if (step->servers[i].node_id == n->id)
				return true;
	return false;
}

static void assert_no_order(const struct rig_process *p)
{
	const struct headline h = status_line(p);

	assert_int_equal(h.health, HEALTH_WARNING);
	assert_string_equal(h.todo, "");
	assert_true(strstr(h.text, "anna drained") || strstr(h.note, "anna drained"));
	assert_true(node_is_down_as_planned(p->app->model, rig_node(p, OLD)));
	assert_false(has_step_for(p, OLD));
}

static void stop_first_host(void)
{
	outage_stop(&rig.o, OLD);
	if (rig.o.kind == KIND_SENTINEL)
		outage_stop(&rig.o, VOTER);
	rig_pass(8000);
}

static void a_drained_host_may_stop_once(void **state)
{
	(void)state;
	FOR_EACH_RIG_KIND(kind)
	{
		next_with_history(kind, "a script drains beside a dashboard");
		struct rig_process *p = rig_dashboard("");

		assert_int_equal(rig_run(DRAIN), 0);
		rig_pass(3000);
		stop_first_host();
		assert_no_order(p);
		struct rig_process *late = rig_dashboard("");

		rig_pass(3000);
		if (kind != KIND_REPLICATION) /* there, nobody lists a stopped replica */
			assert_no_order(late);
		rig_signal(late, SIGKILL);
		assert_int_equal(rig_run("--once"), kind == KIND_REPLICATION ? 0 : 1);
		outage_start(&rig.o, OLD, AS_CONFIGURED);
		rig_pass(4000);
		rig_note("10.0.0.1:7001 was back, and crashes");
		outage_fail(&rig.o, OLD, IS_STOPPED);
		rig_pass(4000);
		status_line(p);
		assert_true(has_step_for(p, OLD));
		assert_int_equal(rig_node(p, OLD)->planned_stop.reason, PLANNED_NONE);
	}
	rig_end(NULL);
}

static void other_faults_beside_a_drained_host_keep_their_steps(void **state)
{
	(void)state;
	FOR_EACH_RIG_KIND(kind)
	{
		next_with_history(kind, "the other replica crashes, and then the master");
		struct rig_process *p = rig_dashboard("");

		assert_int_equal(rig_run(DRAIN), 0);
		rig_pass(3000);
		stop_first_host();
		int master = rig.o.master, replica = master == NEW ? OTHER : NEW;

		outage_fail(&rig.o, replica, IS_STOPPED);
		rig_pass(8000);
		assert_true(has_step_for(p, replica));
		assert_false(has_step_for(p, OLD));
		assert_string_not_equal(status_line(p).todo, "");
		outage_fail(&rig.o, master, IS_STOPPED);
		rig_pass(20000);
		assert_true(has_step_for(p, OLD));
	}
	rig_end(NULL);
}

static void a_stored_plan_lasts_an_hour(void **state)
{
	char text[200];

	(void)state;
	next_with_history(KIND_REPLICATION, "a replica was drained almost an hour ago");
	rig.servers[OLD].info = "uptime_in_seconds:9000\r\n";
	struct rig_process *p = rig_dashboard("");

	assert_int_equal(rig_run(DRAIN), 0);
	rig_pass(10000);
	stop_first_host();
	snprintf(text, sizeof(text),
		 "redoubt planned stops 1\nstop 1x drain\nstop %lld drain anna 10.0.0.1:7001\n",
		 (long long)clock_wall_ms() - PLANNED_STOP_MS + 10000);
	rig_write_file("redoubt/planned-stops", text);
	rig_pass(3000);
	assert_no_order(p);
	rig_pass(8000);
	assert_true(has_step_for(p, OLD));
	rig_end(NULL);
}

static void a_promotion_ends_the_drain_of_the_whole_host(void **state)
{
	(void)state;
	FOR_EACH_RIG_KIND(kind)
	{
		next_with_history(kind, "the drained server becomes master again, and crashes");
		struct rig_process *p = rig_dashboard("");

		assert_int_equal(rig_run(DRAIN), 0);
		rig_pass(15000);
		assert_int_equal(rig_node(p, OLD)->planned_stop.reason, PLANNED_DRAIN);
		assert_int_equal(
		    rig_run(kind == KIND_SENTINEL
				? "--switchover mymaster --to 10.0.0.1:7001 --yes"
				: "--switchover 10.0.0.2:7002 --to 10.0.0.1:7001 --yes"),
		    0);
		rig_pass(3000);
		outage_fail(&rig.o, OLD, IS_STOPPED);
		rig_pass(30000);
		assert_int_equal(rig_node(p, OLD)->planned_stop.reason, PLANNED_NONE);
		assert_true(has_step_for(p, OLD));
		if (kind == KIND_SENTINEL)
			assert_int_equal(rig_node(p, VOTER)->planned_stop.reason, PLANNED_NONE);
	}
	rig_end(NULL);
}

static void a_return_that_only_a_script_saw_ends_the_drain(void **state)
{
	(void)state;
	next_with_history(KIND_SENTINEL, "a script drains, reboots and waits; then a crash");
	assert_int_equal(rig_run(DRAIN), 0);
	rig_pass(3000);
	stop_first_host();
	outage_start(&rig.o, OLD, AS_CONFIGURED);
	outage_start(&rig.o, VOTER, AS_CONFIGURED);
	assert_int_equal(rig_run("--wait-ready 10.0.0.1"), 0);
	outage_fail(&rig.o, OLD, IS_STOPPED);
	struct rig_process *p = rig_dashboard("");

	rig_pass(8000);
	assert_true(has_step_for(p, OLD));
	rig_end(NULL);
}

static void a_server_must_return_with_its_host(void **state)
{
	(void)state;
	next_with_history(KIND_SENTINEL, "after the reboot, only the Sentinel starts");
	struct rig_process *p = rig_dashboard("");

	assert_int_equal(rig_run(DRAIN), 0);
	rig_pass(3000);
	stop_first_host();
	outage_start(&rig.o, VOTER, AS_CONFIGURED);
	rig_pass(PLANNED_START_MS - 10000);
	assert_no_order(p);
	rig_pass(15000);
	assert_true(has_step_for(p, OLD));
	rig_end(NULL);
}

static void a_drain_that_forbids_the_reboot_plans_no_stop(void **state)
{
	(void)state;
	next_with_history(KIND_SENTINEL, "the host has one of the last two Sentinels");
	struct rig_process *p = rig_dashboard("");

	outage_stop(&rig.o, VOTER + 2);
	rig_pass(8000);
	assert_int_equal(rig_run(DRAIN), EXIT_PARTLY);
	assert_int_not_equal(rig.o.master, OLD);
	rig_pass(3000);
	stop_first_host();
	assert_true(has_step_for(p, OLD));
	assert_true(has_step_for(p, VOTER));
	rig_end(NULL);
}

/* `format` is the file's first line. The rest is the sample of format 1. */
static void write_planned_stops(const char *format, const char *more)
{
	long long now_ms = clock_wall_ms();
	char text[400];

	snprintf(text, sizeof(text),
		 "%s\n"
		 "stop %lld drain anna 10.0.0.2:7002\n"
		 "stop %lld roll anna 10.0.0.3:7003\n"
		 "stop %lld over ? [2001:db8::1]:7001\n"
		 "stop 1799525053689 drain anna /run/redis/redis server.sock\n"
		 "%s",
		 format, now_ms, now_ms, now_ms, more);
	rig_write_file("redoubt/planned-stops", text);
}

static void a_flawed_file_of_planned_stops_is_reported(void **state)
{
	static const struct {
		const char *format, *more;
		bool is_read, is_reported;
	} files[] = {
	    {"redoubt planned stops 1", "", true, false},
	    {"redoubt planned stops 1", "stop 17995", true, true},
	    {"redoubt planned stops 2", "", false, true},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(files) / sizeof(files[0]); i++) {
		next_with_history(KIND_REPLICATION, files[i].format);
		struct rig_process *p = rig_dashboard("");

		rig_pass(5000);
		write_planned_stops(files[i].format, files[i].more);
		rig_pass(3000);
		assert_int_equal(rig_node(p, NEW)->planned_stop.reason,
				 files[i].is_read ? PLANNED_DRAIN : PLANNED_NONE);
		assert_int_equal(rig_node(p, OTHER)->planned_stop.reason,
				 files[i].is_read ? PLANNED_ROLL : PLANNED_NONE);
		assert_int_equal(strstr(p->app->notice, "planned-stops") != NULL,
				 files[i].is_reported);
	}
	rig_end(NULL);
}

static void a_roll_expects_only_its_next_step_to_stop(void **state)
{
	(void)state;
	next_with_history(KIND_REPLICATION, "both replicas stop");
	struct rig_process *p = rig_dashboard("");
	struct buf err = BUF_INIT;

	rig_pass(3000);
	assert_true(app_roll_begin(p->app, rig_node(p, OLD)->deployment_id,
				   &(struct roll_request){0}, &err));
	rig_pass(3000);
	int due = rig_node(p, NEW)->planned_stop.reason == PLANNED_ROLL ? NEW : OTHER;
	int waiting = due == NEW ? OTHER : NEW;

	outage_stop(&rig.o, due);
	rig_pass(4000);
	assert_string_equal(status_line(p).todo, "");
	outage_stop(&rig.o, waiting);
	rig_pass(4000);
	assert_false(has_step_for(p, due));
	assert_true(has_step_for(p, waiting));
	rig_end(NULL);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    RIG_TEST(a_script_learns_whether_it_can_reboot),
	    RIG_TEST(a_failed_switchover_ends_the_drain),
	    RIG_TEST(only_a_node_that_was_lost_during_the_drain_is_waited_for),
	    RIG_TEST(the_plan_may_be_outdated_at_the_confirmation),
	    RIG_TEST(a_dashboard_follows_the_host_until_its_masters_are_home),
	    RIG_TEST(a_drain_waits_for_a_save_and_for_the_endpoint),
	    RIG_TEST(each_switchover_starts_from_a_current_poll),
	    RIG_TEST(the_planned_replica_may_migrate_to_another_shard),
	    RIG_TEST(a_drained_host_may_stop_once),
	    RIG_TEST(other_faults_beside_a_drained_host_keep_their_steps),
	    RIG_TEST(a_stored_plan_lasts_an_hour),
	    RIG_TEST(a_promotion_ends_the_drain_of_the_whole_host),
	    RIG_TEST(a_return_that_only_a_script_saw_ends_the_drain),
	    RIG_TEST(a_server_must_return_with_its_host),
	    RIG_TEST(a_drain_that_forbids_the_reboot_plans_no_stop),
	    RIG_TEST(a_flawed_file_of_planned_stops_is_reported),
	    RIG_TEST(a_roll_expects_only_its_next_step_to_stop),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
