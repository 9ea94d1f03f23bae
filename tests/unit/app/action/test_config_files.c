/* Without rewrite-config, a file is rewritten only on request, where a Sentinel would do it, or
 * after a promotion in an outage. */
#include <sys/stat.h>

#include "actions/membership/newcomer.h"
#include "actions/plan/step_commands.h"
#include "actions/setting/set_setting.h"
#include "analysis/restart/restart_config.h"
#include "base/state_dir.h"
#include "tests/unit/helpers/outage_seams.h"

#define BIT(server)   (1 << (server))
#define ALL_MEMBERS   (BIT(OLD) | BIT(NEW) | BIT(OTHER))
#define DRAIN         "--drain 10.0.0.1 --yes"
#define NO_CONFIG     "ERR unknown command 'CONFIG', with args beginning with: "
#define NO_PERMISSION "NOPERM this user has no permissions"

enum { REFUSED = 5 };

static struct rig_process *p;
static int rewritten; /* a bit for each server to which redoubt has sent CONFIG REWRITE */

static void note_rewrite(const struct rig_command *c)
{
	rewritten |= strcmp(c->line, "CONFIG REWRITE") == 0 ? BIT(c->server) : 0;
}

static void start(enum deployment_kind kind)
{
	rig_start(kind);
	rig.rewrite_config = NULL;
	rig.on_change = note_rewrite;
	rewritten = 0;
}

static void watch(void)
{
	rig.has_terminal = true;
	p = rig_dashboard("--no-keep-writes");
	rig_pass(2000);
}

static struct action *open_on(const struct action_kind *kind, int server)
{
	return rig_open(p, kind, rig_selection(p, server));
}

/* Presses Ctrl-F so many times, and confirms. */
static void confirm(struct action *a, int presses)
{
	while (presses-- > 0)
		assert_true(action_toggle_rewrite(a, p->app->model, rig.o.w.now));
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	assert_false(a->sheet.needs_files_choice);
	rig_confirm(p, a);
	app_action_close(p->app, a);
	rig_pass(3000);
}

/* Returns a bit for each server whose role the plan wants to have saved. */
static int reminded(void)
{
	const struct model *m = p->app->model;
	const struct recovery_plan *plan =
	    recovery_plan_of(m, model_deployment(m, rig_node(p, NEW)->deployment_id), rig.o.w.now);
	int servers = 0;

	for (const struct plan_step *s = plan->steps; s < plan->steps + plan->step_count; s++)
		for (size_t i = 0; s->form == STEP_SAVE_ROLE && i < s->server_count; i++)
			servers |=
			    BIT(model_node(m, s->servers[i].node_id)->addr.port - OUTAGE_PORT);
	return servers;
}

/* --- scripts ---------------------------------------------------------------------------------- */

static void a_standalone_script_is_told_both_ways(void **state)
{
	(void)state;
	for (int variant = 0; variant < 4; variant++) {
		bool is_drain = variant & 1;

		start(KIND_REPLICATION);
		if (variant & 2)
			rig_refuse(ANY_SERVER, "CONFIG GET*", NO_PERMISSION);
		if (is_drain)
			rig_use_hosts();
		assert_int_equal(rig_run(is_drain ? DRAIN : RIG_SWITCHOVER), REFUSED);
		assert_has(buf_str(&rig.transcript), "--rewrite-config never");
		assert_has(buf_str(&rig.transcript), "--rewrite-config try");
		assert_int_equal(rig.changes, 0);
		rig_end(NULL);
	}
}

static void expect_switchover(const char *arguments, int servers)
{
	assert_int_equal(rig_run(arguments), 0);
	assert_int_equal(rewritten, servers);
	rig_end(NULL);
}

static void other_scripts_need_no_choice(void **state)
{
	(void)state;
	start(KIND_SENTINEL);
	expect_switchover(RIG_SWITCHOVER, ALL_MEMBERS);
	start(KIND_SENTINEL);
	rig_refuse(ANY_SERVER, "CONFIG GET*", NO_PERMISSION);
	expect_switchover(RIG_SWITCHOVER, ALL_MEMBERS);
	start(KIND_CLUSTER);
	expect_switchover(RIG_SWITCHOVER, 0);
	start(KIND_REPLICATION);
	expect_switchover(RIG_SWITCHOVER " --failover-manager keepalived", 0);
	start(KIND_REPLICATION);
	for (int server = OLD; server <= OTHER; server++)
		rig.servers[server].info = "config_file:\r\n";
	expect_switchover(RIG_SWITCHOVER, 0);
	start(KIND_REPLICATION);
	rig_refuse(ANY_SERVER, "CONFIG *", NO_CONFIG);
	expect_switchover(RIG_SWITCHOVER, 0);
}

#define PROMOTION RIG_SWITCHOVER " --may-lose-writes"

static void start_outage(enum persistence persistence)
{
	start(KIND_REPLICATION);
	rig.o.servers[NEW].persistence = persistence;
	outage_fail(&rig.o, OLD, IS_STOPPED);
	rig_pass(3000);
	rig.targets = "127.0.0.1:7001 127.0.0.1:7002 127.0.0.1:7003";
}

static void an_outage_saves_the_promotion_of_a_server_that_persists(void **state)
{
	(void)state;
	start_outage(PERSISTS_AOF);
	expect_switchover(PROMOTION, BIT(NEW));
	start_outage(PERSISTS_SNAPSHOTS);
	expect_switchover(PROMOTION, BIT(NEW));
	start_outage(PERSISTS_NOTHING);
	expect_switchover(PROMOTION, 0);
}

static void without_config_get_a_snapshot_shows_persistence(void **state)
{
	(void)state;
	for (int saves = 0; saves <= 1; saves++) {
		start_outage(PERSISTS_SNAPSHOTS);
		rig.o.servers[NEW].saves = saves;
		rig_refuse(ANY_SERVER, "CONFIG GET*", NO_PERMISSION);
		expect_switchover(PROMOTION, saves ? BIT(NEW) : 0);
	}
	/* This cache was a master, and saved only for a replica's resync. */
	start_outage(PERSISTS_NOTHING);
	rig.servers[NEW].info = "rdb_saves:1\r\nsync_full:1\r\n";
	rig_refuse(ANY_SERVER, "CONFIG GET*", NO_PERMISSION);
	expect_switchover(PROMOTION, 0);
}

static void an_outage_leaves_foreign_files_alone(void **state)
{
	(void)state;
	start_outage(PERSISTS_AOF);
	expect_switchover(PROMOTION " --rewrite-config never", 0);
	start_outage(PERSISTS_AOF);
	expect_switchover(PROMOTION " --failover-manager keepalived", 0);
	start_outage(PERSISTS_AOF);
	rig.servers[NEW].info = "config_file:\r\n";
	expect_switchover(PROMOTION, 0);
	start_outage(PERSISTS_AOF);
	rig_refuse(ANY_SERVER, "CONFIG *", NO_CONFIG);
	expect_switchover(PROMOTION, 0);
}

static void a_refused_rewrite_is_reported(void **state)
{
	(void)state;
	start_outage(PERSISTS_AOF);
	rig_refuse(ANY_SERVER, "CONFIG *", NO_PERMISSION);
	assert_int_equal(rig_run(PROMOTION), 0);
	assert_has(buf_str(&rig.transcript), "CONFIG REWRITE: NOPERM");
	rig_end(NULL);
}

/* The Sentinel rewrites the candidate's file before its priority is restored. */
static void switch_over_with_a_priority(const char *options, int status, const char *text)
{
	char arguments[200];

	start(KIND_SENTINEL);
	rig_refuse(ANY_SERVER, "CONFIG GET*", NO_PERMISSION);
	rig_refuse(ANY_SERVER, "CONFIG REWRITE", NO_PERMISSION);
	int delay = rig_refuse(OTHER, "CONFIG SET replica-priority 100", "BUSY running a script");

	text_format(arguments, sizeof(arguments),
		    "--switchover mymaster --to 127.0.0.1:7003 --yes %s", options);
	p = rig_spawn(arguments);
	rig_until_command("CLIENT UNPAUSE");
	rig_allow(delay);
	assert_int_equal(rig_wait(p), status);
	assert_has(buf_str(&rig.transcript), text);
	rig_end(NULL);
}

static void a_priority_that_stays_in_a_file_is_a_warning(void **state)
{
	(void)state;
	switch_over_with_a_priority("", 0, "set \"replica-priority 100\" for");
	switch_over_with_a_priority("--rewrite-config require", 8, "needs CONFIG REWRITE");
}

static void a_replica_that_refuses_does_not_prevent_the_rewrite(void **state)
{
	(void)state;
	start_outage(PERSISTS_AOF);
	rig_refuse(OTHER, "REPLICAOF 127*", NO_PERMISSION);
	rig_run(PROMOTION);
	assert_int_equal(rewritten, BIT(NEW));
	rig_end(NULL);
}

static void a_guard_keeps_the_choice(void **state)
{
	(void)state;
	for (int rewrites = 0; rewrites <= 1; rewrites++) {
		start(KIND_REPLICATION);
		watch();
		struct action *a = open_on(&action_failover, NEW);

		for (int presses = rewrites ? 1 : 2; presses > 0; presses--)
			action_toggle_rewrite(a, p->app->model, rig.o.w.now);
		app_action_send(p->app, a);
		rig_until_command("REPLICAOF NO ONE");
		rig_signal(p, SIGKILL);
		rig_wait_for_guards();
		assert_int_equal(rewritten, rewrites ? ALL_MEMBERS : 0);
		rig_end(NULL);
	}
}

/* --- standalone dialogs ----------------------------------------------------------------------- */

static void a_switchover_needs_a_choice(void **state)
{
	(void)state;
	for (int presses = 1; presses <= 2; presses++) {
		start(KIND_REPLICATION);
		watch();
		struct action *a = open_on(&action_failover, NEW);

		assert_true(a->sheet.needs_files_choice);
		confirm(a, presses);
		assert_int_equal(rewritten, presses == 1 ? ALL_MEMBERS : 0);
		assert_int_equal(reminded(), ALL_MEMBERS & ~rewritten);
		rig_end(NULL);
	}
}

static void an_outage_offers_the_rewrite_and_a_demotion_needs_a_choice(void **state)
{
	static const int saved[] = {BIT(NEW), 0, BIT(NEW) | BIT(OTHER)};

	(void)state;
	for (int presses = 0; presses <= 2; presses++) {
		start(KIND_REPLICATION);
		rig.o.servers[NEW].persistence = PERSISTS_AOF;
		watch();
		outage_fail(&rig.o, OLD, IS_STOPPED);
		rig_pass(5000);
		confirm(open_on(&action_failover, NEW), presses);
		assert_int_equal(rewritten, saved[presses]);
		assert_int_equal(reminded(), (BIT(NEW) | BIT(OTHER)) & ~rewritten);
		rewritten = 0;
		outage_start(&rig.o, OLD, AS_MASTER);
		rig_pass(8000);
		struct action *a = open_on(&action_demote, OLD);

		assert_true(a->sheet.needs_files_choice);
		confirm(a, 1);
		assert_int_equal(rewritten, BIT(OLD));
		rig_end(NULL);
	}
}

static void a_new_replica_needs_a_choice(void **state)
{
	(void)state;
	for (int presses = 1; presses <= 2; presses++) {
		start(KIND_REPLICATION);
		outage_fail(&rig.o, OTHER, IS_STOPPED);
		outage_wipe(&rig.o, OTHER);
		outage_start(&rig.o, OTHER, AS_MASTER);
		watch();
		struct action_context on = rig_selection(p, OLD);

		on.newcomer.addr = at_host(HOST, OUTAGE_PORT + OTHER);
		struct action *a = rig_open(p, &action_add_replica, on);

		assert_true(a->sheet.needs_files_choice);
		confirm(a, presses);
		assert_int_equal(rewritten, presses == 1 ? BIT(OTHER) : 0);
		assert_int_equal(reminded(), BIT(OTHER) & ~rewritten);
		rig_end(NULL);
	}
}

/* --- the plan's reminder ---------------------------------------------------------------------- */

static void switch_over_unsaved(void)
{
	watch();
	confirm(open_on(&action_failover, NEW), 2);
	assert_int_equal(reminded(), ALL_MEMBERS);
}

static void the_reminder_ends_with_a_rewrite_or_an_answer(void **state)
{
	(void)state;
	for (int is_redis_6 = 0; is_redis_6 <= 1; is_redis_6++) {
		start(KIND_REPLICATION);
		rig.o.is_redis_6 = is_redis_6;
		rig.servers[OTHER].rewrites = 3;
		switch_over_unsaved();
		confirm(open_on(&action_rewrite, NEW), 0);
		assert_int_equal(reminded(), BIT(OLD) | BIT(OTHER));
		app_observe_local(p->app, ASK_ANSWER, rig_node(p, OLD)->id,
				  (union local_facts){.answer = {ANSWER_CONFIGURED, "root"}});
		rig_pass(1000);
		assert_int_equal(reminded(), BIT(OTHER));
		rig.servers[OTHER].rewrites++;
		rig_pass(10000);
		assert_int_equal(reminded(), is_redis_6 ? BIT(OTHER) : 0);
		rig_end(NULL);
	}
}

static void the_reminder_ends_with_the_old_roles(void **state)
{
	(void)state;
	start(KIND_REPLICATION);
	switch_over_unsaved();
	confirm(open_on(&action_failover, OLD), 2);
	assert_int_equal(reminded(), 0);
	rig_end(NULL);
}

static void the_reminder_outlasts_the_session(void **state)
{
	(void)state;
	start(KIND_REPLICATION);
	rig.keeps_history = true;
	switch_over_unsaved();
	rig_signal(p, SIGTERM);
	rig_wait(p);
	watch();
	rig_pass(3000);
	assert_int_equal(reminded(), ALL_MEMBERS);
	rig_end(NULL);
}

static void a_script_reminds_every_dashboard(void **state)
{
	(void)state;
	start(KIND_REPLICATION);
	rig.o.servers[NEW].persistence = PERSISTS_NOTHING;
	rig.keeps_history = true;
	rig.targets = "127.0.0.1:7001 127.0.0.1:7002 127.0.0.1:7003";
	watch();
	struct rig_process *first = p;

	outage_fail(&rig.o, OLD, IS_STOPPED);
	rig_pass(3000);
	assert_int_equal(rig_run(PROMOTION), 0);
	rig_pass(6000);
	assert_int_equal(reminded(), BIT(NEW) | BIT(OTHER));
	rig.targets = "127.0.0.1:7002 127.0.0.1:7003";
	watch();
	assert_int_equal(reminded(), BIT(NEW) | BIT(OTHER));
	app_observe_local(p->app, ASK_ANSWER, rig_node(p, NEW)->id,
			  (union local_facts){.answer = {ANSWER_CONFIGURED, "root"}});
	rig_pass(6000);
	p = first;
	assert_int_equal(reminded(), BIT(OTHER));
	rig_end(NULL);
}

static void a_file_of_format_1_is_read(void **state)
{
	char path[512];
	struct buf err = BUF_INIT;

	(void)state;
	start(KIND_REPLICATION);
	watch();
	assert_true(state_dir(path, sizeof(path), &err));
	text_append(path, sizeof(path), "/unsaved-roles");
	FILE *file = fopen(path, "w");

	assert_non_null(file);
	fprintf(file, "redoubt unsaved roles 1\n%s -1 127.0.0.1:7002\ndamaged\n%s 0 master\n",
		rig_node(p, OLD)->run_id, rig_node(p, NEW)->run_id);
	fprintf(file, "%s -1 current\n", rig_node(p, OTHER)->run_id);
	fclose(file);
	assert_int_equal(chmod(path, 0600), 0);
	rig.keeps_history = true;
	watch();
	assert_int_equal(reminded(), BIT(OLD) | BIT(NEW));
	rig_end(NULL);
}

static void the_dialog_of_a_rewrite_warns(void **state)
{
	(void)state;
	start(KIND_REPLICATION);
	switch_over_unsaved();
	const struct sheet *s = &open_on(&action_rewrite, NEW)->sheet;

	assert_has(s->lines[0].text, "prevents the start");
	assert_int_equal(s->lines[0].health, HEALTH_WARNING);
	rig_end(NULL);
}

static bool warns_of_empty_master(const struct action *a)
{
	for (size_t i = 0; i < a->sheet.line_count; i++)
		if (strcmp(a->sheet.lines[i].text, REWRITE_WITHOUT_DATA) == 0)
			return true;
	return false;
}

static void the_dialogs_warn_before_a_cache_is_saved_as_master(void **state)
{
	(void)state;
	start_outage(PERSISTS_NOTHING);
	watch();
	struct action *a = open_on(&action_failover, NEW);

	assert_true(warns_of_empty_master(a));
	confirm(a, 0);
	assert_int_equal(rewritten, 0);
	assert_true(warns_of_empty_master(open_on(&action_rewrite, NEW)));
	rig_end(NULL);
}

static void a_denied_config_get_leaves_the_choice(void **state)
{
	(void)state;
	start(KIND_REPLICATION);
	rig_refuse(ANY_SERVER, "CONFIG GET*", NO_PERMISSION);
	watch();
	struct action *a = open_on(&action_failover, NEW);

	assert_true(a->sheet.needs_files_choice);
	confirm(a, 1);
	assert_int_equal(rewritten, ALL_MEMBERS);
	assert_int_equal(reminded(), 0);
	rig_end(NULL);
}

/* --- Sentinel and settings -------------------------------------------------------------------- */

static void a_demotion_saves_only_the_demoted_server(void **state)
{
	(void)state;
	start(KIND_SENTINEL);
	watch();
	outage_elect(&rig.o, NEW);
	rig_pass(2000);
	confirm(open_on(&action_demote, OLD), 0);
	assert_int_equal(rewritten, BIT(OLD));
	assert_int_equal(reminded(), 0);
	rig_end(NULL);
}

static void repoint_saves_only_what_it_has_changed(void **state)
{
	(void)state;
	for (int refuses = 0; refuses <= 1; refuses++) {
		start(KIND_SENTINEL);
		watch();
		outage_fail(&rig.o, OLD, IS_STOPPED);
		rig_pass(3000);
		outage_replicaof(&rig.o, NEW, AS_MASTER);
		rig_pass(3000);
		if (refuses)
			rig_refuse(OTHER, "REPLICAOF 127*", "ERR unknown command 'REPLICAOF'");
		struct action *a = open_on(&action_repoint, NEW);

		app_action_send(p->app, a);
		rig_pass(1500);
		assert_int_equal(rewritten, refuses ? 0 : BIT(OTHER));
		rig_end(NULL);
	}
}

static void a_setting_is_saved_only_on_request(void **state)
{
	(void)state;
	FOR_EACH_RIG_KIND(kind)
	{
		start(kind);
		watch();
		for (int presses = 0; presses <= 1; presses++) {
			struct action_context on = rig_selection(p, NEW);

			on.setting = (struct setting_request){
			    "repl-timeout", SETTING_SCOPE_GROUP, true, {{120 + presses}}};
			confirm(rig_open(p, &action_set_setting, on), presses);
			assert_int_equal(rewritten, presses ? ALL_MEMBERS : 0);
		}
		rig_end(NULL);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    RIG_TEST(a_standalone_script_is_told_both_ways),
	    RIG_TEST(other_scripts_need_no_choice),
	    RIG_TEST(an_outage_saves_the_promotion_of_a_server_that_persists),
	    RIG_TEST(without_config_get_a_snapshot_shows_persistence),
	    RIG_TEST(an_outage_leaves_foreign_files_alone),
	    RIG_TEST(a_refused_rewrite_is_reported),
	    RIG_TEST(a_priority_that_stays_in_a_file_is_a_warning),
	    RIG_TEST(a_replica_that_refuses_does_not_prevent_the_rewrite),
	    RIG_TEST(a_guard_keeps_the_choice),
	    RIG_TEST(a_switchover_needs_a_choice),
	    RIG_TEST(an_outage_offers_the_rewrite_and_a_demotion_needs_a_choice),
	    RIG_TEST(a_new_replica_needs_a_choice),
	    RIG_TEST(the_reminder_ends_with_a_rewrite_or_an_answer),
	    RIG_TEST(the_reminder_ends_with_the_old_roles),
	    RIG_TEST(the_reminder_outlasts_the_session),
	    RIG_TEST(a_script_reminds_every_dashboard),
	    RIG_TEST(a_file_of_format_1_is_read),
	    RIG_TEST(the_dialog_of_a_rewrite_warns),
	    RIG_TEST(the_dialogs_warn_before_a_cache_is_saved_as_master),
	    RIG_TEST(a_denied_config_get_leaves_the_choice),
	    RIG_TEST(a_demotion_saves_only_the_demoted_server),
	    RIG_TEST(repoint_saves_only_what_it_has_changed),
	    RIG_TEST(a_setting_is_saved_only_on_request),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
