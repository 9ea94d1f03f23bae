/* --ok-to-stop, --wait-ready and --roll, and the plan that a dashboard keeps for :roll. */
#include "features/maintenance/roll_session.h"
#include "tests/unit/helpers/outage_seams.h"

#define ROLL_FILES "redoubt/*roll*"

static void next(enum deployment_kind kind, const char *heading)
{
	rig_next(kind, "%s", heading);
	rig_use_hosts();
}

static void run_all(const char *const *requests)
{
	for (; *requests; requests++)
		rig_run(*requests);
}

#define RUN_ALL(...) run_all((const char *const[]){__VA_ARGS__, NULL})

static void restart(int server)
{
	rig_note("%s restarts", outage_name(&rig.o, server));
	outage_stop(&rig.o, server);
	rig_pass(1500);
	outage_start(&rig.o, server, AS_CONFIGURED);
}

static void ok_to_stop_answers_for_nodes_and_hosts(void **state)
{
	struct rig_process *p;

	(void)state;
	FOR_EACH_RIG_KIND(kind)
	{
		next(kind, "all is well");
		RUN_ALL("--ok-to-stop 10.0.0.1:7001",
			"--ok-to-stop 10.0.0.2:7002,10.0.0.2:7002 --format json",
			"--ok-to-stop 10.0.0.2,10.0.0.3", "--ok-to-stop host3",
			"--ok-to-stop host3.example:7003 --to 6.2", "--ok-to-stop 7003",
			"--ok-to-stop 10.0.0.3:7009,", "--ok-to-stop nowhere");
		next(kind, "the other replica resyncs");
		outage_fail(&rig.o, OTHER, IS_STOPPED);
		outage_wipe(&rig.o, OTHER);
		outage_start(&rig.o, OTHER, AS_CONFIGURED);
		rig.o.sync_ms = 4000;
		rig.has_terminal = true;
		RUN_ALL("--ok-to-stop 10.0.0.2:7002", "--ok-to-stop 10.0.0.2:7002 --within 1",
			"--ok-to-stop 10.0.0.2:7002 --within 30");
	}
	next(KIND_REPLICATION, "wrong arguments, no access, and a signal");
	RUN_ALL("--ok-to-stop 7002 --to soon", "--wait-ready 7002 --since then",
		"--roll --to soon");
	p = rig_spawn("--ok-to-stop 7002");
	rig_pass(50);
	rig_signal(p, SIGTERM);
	rig_wait(p);
	rig.password = "secret";
	RUN_ALL("--ok-to-stop 10.0.0.2:7002", "--wait-ready 10.0.0.2:7002", "--roll");
	rig.is_offline = true;
	RUN_ALL("--ok-to-stop 10.0.0.2:7002", "--wait-ready 10.0.0.2:7002 --within 5");
	rig_end("maintenance/ok_to_stop");
}

static void a_name_may_belong_to_an_unreachable_deployment(void **state)
{
	(void)state;
	next(KIND_SENTINEL, "a second deployment is down");
	rig.targets = "";
	rig_write_file(
	    "redoubt.conf",
	    "[deployment shop]\ntargets = 10.0.0.2:7005\nnode = 10.0.0.3:7003 name=cache-2\n"
	    "[deployment mail]\ntargets = 10.0.0.9:7009\n");
	RUN_ALL("--ok-to-stop cache-2", "--ok-to-stop 10.0.0.3:7003", "--ok-to-stop 10.0.0.3",
		"--ok-to-stop cache-2 --deployment shop", "--wait-ready cache-2 --within 3",
		"--wait-ready 10.0.0.3 --within 3", "--switchover mymaster --yes",
		"--drain 10.0.0.1 --yes", "--roll");
	rig_end("maintenance/ambiguous");
}

static void wait_ready_follows_a_restart(void **state)
{
	struct rig_process *p;

	(void)state;
	FOR_EACH_RIG_KIND(kind)
	{
		next(kind, "a replica restarts, loads and rejoins");
		rig_run("--wait-ready 10.0.0.3:7003 --format json");
		rig.o.servers[OTHER].setup.load_s = 3;
		p = rig_spawn("--wait-ready 10.0.0.3:7003 --since 1s");
		rig_pass(1000);
		restart(OTHER);
		rig_wait(p);
		rig_run("--wait-ready 10.0.0.3 --to 8.0 --within 3");
		p = rig_spawn("--wait-ready 10.0.0.3:7003 --to 8.0");
		rig_pass(1000);
		restart(OTHER);
		rig_wait(p);
	}
	next(KIND_REPLICATION, "a replica stays down");
	p = rig_spawn("--wait-ready 10.0.0.3 --since 1s --within 25");
	rig_pass(1000);
	outage_stop(&rig.o, OTHER);
	rig_wait(p);
	p = rig_spawn("--wait-ready 10.0.0.3:7003");
	rig_pass(1000);
	rig_signal(p, SIGINT);
	rig_wait(p);
	rig_end("maintenance/wait_ready");
}

/* --- rolling restarts ------------------------------------------------------------------------- */

static struct roll_request request;

/* As :roll does. The argument "end" ends the plan. */
static void roll_command(struct app *app, uint32_t deployment_id, const char *argument)
{
	struct buf err = BUF_INIT;

	if (app_roll_defer(app, deployment_id, roll_command, argument))
		return;
	if (strcmp(argument, "end") == 0)
		rig_note(app_roll_end(app, deployment_id) ? "the plan has ended"
							  : "there is no plan");
	else if (app_roll_begin(app, deployment_id, &request, &err))
		rig_note("the plan is %s",
			 app_roll_is_stored(app, deployment_id) ? "stored" : "not stored");
	else
		rig_note("refused: %s", buf_str(&err));
	buf_free(&err);
}

static void roll(struct rig_process *p, struct roll_request wanted, const char *argument)
{
	request = wanted;
	roll_command(p->app, rig_node(p, NEW)->deployment_id, argument);
	rig_pass(1500);
}

static void note_goal(const struct rig_process *p)
{
	const struct roll_goal *g =
	    model_deployment(p->app->model, rig_node(p, NEW)->deployment_id)->roll;

	if (g)
		rig_note("%s has a plan by %s with %zu marks%s%s; others: '%s'", p->name, g->by,
			 g->mark_count, g->by_hosts ? ", by hosts" : "",
			 g->over_wall_ms ? ", finished" : "", g->others);
	else
		rig_note("%s has no plan", p->name);
}

static void quit(struct rig_process *p)
{
	rig_signal(p, SIGTERM);
	rig_wait(p);
}

static void a_plan_outlasts_its_dashboard(void **state)
{
	struct rig_process *first, *second;

	(void)state;
	FOR_EACH_RIG_KIND(kind)
	{
		next(kind, "two operators");
		rig.keeps_history = true;
		RUN_ALL("--roll", "--roll=hosts --to 7.0 --format json");
		first = rig_dashboard("");
		roll(first, (struct roll_request){0}, "end");
		roll(first, (struct roll_request){.to = "soon"}, "");
		roll(first, (struct roll_request){0}, "");
		restart(OTHER);
		rig_pass(12000);
		rig_note_file(ROLL_FILES);
		setenv("USER", "bert", 1);
		second = rig_dashboard("");
		roll(second, (struct roll_request){.to = "8.0"}, "");
		roll(second, (struct roll_request){0}, "");
		rig_pass(5000);
		note_goal(first);
		note_goal(second);
		rig_run("--roll");
		roll(second, (struct roll_request){.by_hosts = true, .is_new = true}, "");
		note_goal(first);
		quit(first);
		rig_note_file(ROLL_FILES);
		roll(second, (struct roll_request){0}, "end");
		note_goal(second);
		assert_int_equal(rig_count_files(ROLL_FILES), 0);
	}
	rig_end("maintenance/roll");
}

static void a_plan_records_each_step_until_it_is_finished(void **state)
{
	struct rig_process *p;
	struct buf line = BUF_INIT;

	(void)state;
	next(KIND_REPLICATION, "a whole plan");
	rig.keeps_history = true;
	p = rig_dashboard("--log ~/audit.log");
	roll(p, (struct roll_request){0}, "");
	roll_line_hold(true, &line);
	app_roll_change(p->app, rig_node(p, NEW)->deployment_id, buf_str(&line));
	buf_free(&line);
	for (int server = OTHER; server >= OLD; server--) {
		if (server == OLD)
			outage_promote(&rig.o, NEW);
		rig_pass(2000);
		restart(server);
		rig_pass(8000);
	}
	note_goal(p);
	quit(p);
	rig_note_file(ROLL_FILES);
	rig_note_file("audit.log");
	rig_run("--roll");
	rig_pass(3700 * 1000);
	rig_run("--roll");
	next(KIND_REPLICATION, "without a history");
	p = rig_dashboard("");
	roll(p, (struct roll_request){0}, "");
	assert_int_equal(rig_count_files(ROLL_FILES), 0);
	rig_end("maintenance/roll_steps");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    RIG_TEST(ok_to_stop_answers_for_nodes_and_hosts),
	    RIG_TEST(a_name_may_belong_to_an_unreachable_deployment),
	    RIG_TEST(wait_ready_follows_a_restart),
	    RIG_TEST(a_plan_outlasts_its_dashboard),
	    RIG_TEST(a_plan_records_each_step_until_it_is_finished),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
