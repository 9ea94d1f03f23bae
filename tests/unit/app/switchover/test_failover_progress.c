/* The failover dialog after its confirmation: each step of each mode, with and without a fault. */
#include "tests/unit/helpers/failover_passages.h"
#include "tests/unit/helpers/outage_seams.h"

static const struct mode_case {
	enum deployment_kind kind;
	enum failover_mode_id mode;
	enum process_state master;
	int last_command; /* after which a fault is injected */
} cases[] = {
    {KIND_SENTINEL, FAILOVER_GRACEFUL, IS_RUNNING, 2},
    {KIND_SENTINEL, FAILOVER_COORDINATED, IS_RUNNING, 0},
    {KIND_SENTINEL, FAILOVER_IMMEDIATE, IS_RUNNING, 0},
    {KIND_SENTINEL, FAILOVER_DIRECT, IS_RUNNING, 2},
    {KIND_SENTINEL, FAILOVER_TAKEOVER, IS_STOPPED, 0},
    {KIND_CLUSTER, FAILOVER_GRACEFUL, IS_RUNNING, 2},
    {KIND_CLUSTER, FAILOVER_FORCE, IS_STOPPED, 0},
    {KIND_REPLICATION, FAILOVER_GRACEFUL, IS_RUNNING, 2},
    {KIND_REPLICATION, FAILOVER_FORCE, IS_RUNNING, 2},
    {KIND_REPLICATION, FAILOVER_ANY, IS_STOPPED, 1},
};

static struct rig_process *p;
static struct action *action;
static char scenario[80];

static void open_dialog(const struct mode_case *c, const char *event)
{
	static const char *const kinds[] = {[KIND_SENTINEL] = "Sentinel",
					    [KIND_CLUSTER] = "cluster",
					    [KIND_REPLICATION] = "standalone"};

	text_format(scenario, sizeof(scenario), "%s %s", kinds[c->kind], mode_names[c->mode]);
	rig_next(c->kind, "%s, %s", mode_names[c->mode], event);
	rig.has_terminal = true;
	rig.o.is_valkey_9 = c->mode == FAILOVER_COORDINATED;
	rig.o.has_clients = true;
	rig.latency_ms = 10;
	p = rig_dashboard("--no-keep-writes");
	rig_pass(1000);
	if (c->master != IS_RUNNING) {
		outage_fail(&rig.o, OLD, c->master);
		rig_pass(2000);
	}
	action = open_mode(p, NEW, c->mode);
	rig_hasten_sentinels();
	assert_int_equal(action->sheet.state, SHEET_CONFIRM);
	rig_drop_lines();
}

static void the_dialog_shows_each_step(void **state)
{
	(void)state;
	for (const struct mode_case *c = cases; c < cases + COUNT_OF(cases); c++) {
		open_dialog(c, "no fault");
		app_action_send(p->app, action);
		for (int step = 1; !action_is_over(action); step++) {
			size_t steps = action->step_count, lines = action->sheet.line_count;
			int changes = rig.changes;
			char name[24];

			passage_begin();
			note_whole_dialog(p, action);
			text_format(name, sizeof(name), "step %d", step);
			passage_end(scenario, name);
			RIG_UNTIL(action_is_over(action) || action->step_count != steps ||
				      action->sheet.line_count != lines || rig.changes != changes,
				  60000);
		}
		passage_begin();
		note_end(p, action);
		passage_end(scenario, "end");
	}
	passages_end("failover/progress");
}

/* --- faults ----------------------------------------------------------------------------------- */

/* test_switchover_faults has some of the faults for the graceful modes. */
static void after_each_round(void (*fault)(void), bool includes_graceful, const char *transcript)
{
	for (const struct mode_case *c = cases; c < cases + COUNT_OF(cases); c++) {
		if (c->mode == FAILOVER_GRACEFUL && !includes_graceful)
			continue;
		for (int count = 0; count <= c->last_command; count++) {
			char event[32];

			text_format(event, sizeof(event), "after command %d", count);
			open_dialog(c, event);
			app_action_send(p->app, action);
			RIG_UNTIL(rig.changes >= count || action_is_over(action), 60000);
			assert_false(action_is_over(action));
			rig_drop_lines();
			passage_begin();
			fault();
			note_end(p, action);
			passage_end(scenario, event);
		}
	}
	passages_end(transcript);
}

static void refuse_next_command(void)
{
	rig.refused_change = rig.changes + 1;
}

static void any_command_may_be_refused(void **state)
{
	(void)state;
	after_each_round(refuse_next_command, false, "failover/fault_refusal");
}

static void crash_candidate(void)
{
	outage_fail(&rig.o, NEW, IS_STOPPED);
}

static void the_candidate_may_crash(void **state)
{
	(void)state;
	after_each_round(crash_candidate, false, "failover/fault_candidate");
}

static void promote_other_replica(void)
{
	outage_promote(&rig.o, OTHER);
}

static void somebody_else_may_promote_another_replica(void **state)
{
	(void)state;
	after_each_round(promote_other_replica, true, "failover/fault_rival");
}

static void cancel(void)
{
	app_action_cancel(p->app, action);
}

static void the_operator_may_cancel(void **state)
{
	(void)state;
	after_each_round(cancel, true, "failover/fault_cancel");
}

/* --- servers that do not cooperate ------------------------------------------------------------ */

static unsigned deaf_sentinels; /* a bit for each server */

static bool ignore_hello(struct rig_command *c)
{
	if (!(deaf_sentinels & (1U << c->server)) || !text_starts_with(c->line, "PUBLISH ") ||
	    strstr(c->line, "redoubt-asks"))
		return false;
	buf_addstr(&c->from->out, ":1\r\n");
	return true;
}

static void confirm_and_note(const char *event)
{
	passage_begin();
	app_action_send(p->app, action);
	note_end(p, action);
	passage_end(scenario, event);
}

static void a_direct_switchover_reports_what_the_servers_did_not_do(void **state)
{
	static const struct mode_case direct = {KIND_SENTINEL, FAILOVER_DIRECT, IS_RUNNING, 0};
	static const struct mode_case standalone = {KIND_REPLICATION, FAILOVER_DIRECT, IS_RUNNING,
						    0};
	static const struct {
		const char *name;
		unsigned deaf_sentinels;
		int server;
		const char *refused[2];
	} faults[] = {
	    {"one Sentinel ignores the hello", 1U << VOTER, OLD, {NULL}},
	    {"all Sentinels ignore the hello", 7U << VOTER, OLD, {NULL}},
	    {"no Sentinel accepts the probe", 0, ANY_SERVER, {"PUBLISH *"}},
	    {"the other replica refuses", 0, OTHER, {"REPLICAOF 127.*"}},
	    {"the old master refuses to rejoin", 0, OLD, {"REPLICAOF * 7002"}},
	    {"the old master keeps its clients", 0, OLD, {"CLIENT KILL *", "CLIENT UNPAUSE"}},
	    {"the demotion and the rollback fail", 0, OLD, {"REPLICAOF * 0", "CLIENT UNPAUSE"}},
	    {"the promotion and the rollback fail", 0, ANY_SERVER, {"REPLICAOF NO ONE"}},
	};

	(void)state;
	for (size_t i = 0; i < COUNT_OF(faults); i++) {
		open_dialog(&direct, faults[i].name);
		deaf_sentinels = faults[i].deaf_sentinels;
		rig.serve = ignore_hello;
		for (size_t k = 0; k < 2 && faults[i].refused[k]; k++)
			rig_refuse(faults[i].server, faults[i].refused[k], "ERR not now");
		confirm_and_note(faults[i].name);
	}
	/* Above, the Sentinels reconfigure the old master. Here nobody does. */
	open_dialog(&standalone, "the old master refuses to rejoin");
	rig_refuse(OLD, "REPLICAOF * 7002", "ERR not now");
	confirm_and_note("the old master refuses to rejoin");
	passages_end("failover/fault_direct");
}

static void the_sentinel_with_the_fewest_clients_leads(void **state)
{
	static const struct mode_case graceful = {KIND_SENTINEL, FAILOVER_GRACEFUL, IS_RUNNING, 0};
	static const char subscriber[] = "id=900 addr=10.1.1.1:5000 name=web age=90 idle=1 flags=P "
					 "db=0 sub=1 psub=0 cmd=subscribe user=default\n";

	(void)state;
	for (int busy = 1; busy <= 3; busy++) {
		char event[48];

		text_format(event, sizeof(event), "Sentinels with a subscriber: %d", busy);
		open_dialog(&graceful, event);
		for (int i = 0; i < busy; i++)
			rig.servers[VOTER + i].clients = subscriber;
		app_action_close(p->app, action);
		action = open_mode(p, OLD, FAILOVER_GRACEFUL);
		confirm_and_note(event);
	}
	passages_end("failover/leader");
}

/* --- before the confirmation ------------------------------------------------------------------ */

static void an_open_dialog_follows_a_failover_by_others(void **state)
{
	(void)state;
	for (const struct mode_case *c = cases; c < cases + COUNT_OF(cases); c++) {
		open_dialog(c, "somebody else is faster");
		promote_other_replica();
		rig_pass(2000);
		passage_begin();
		note_whole_dialog(p, action);
		app_action_send(p->app, action);
		rig_pass(1000);
		passage_end(scenario, "overtaken");
		assert_int_equal(rig.changes, 0);
	}
	passages_end("failover/overtaken");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    RIG_TEST(the_dialog_shows_each_step),
	    RIG_TEST(any_command_may_be_refused),
	    RIG_TEST(the_candidate_may_crash),
	    RIG_TEST(somebody_else_may_promote_another_replica),
	    RIG_TEST(the_operator_may_cancel),
	    RIG_TEST(a_direct_switchover_reports_what_the_servers_did_not_do),
	    RIG_TEST(the_sentinel_with_the_fewest_clients_leads),
	    RIG_TEST(an_open_dialog_follows_a_failover_by_others),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
