/* The actions of a dashboard in damaged groups, and when a server fails one of their commands. */
#include <fnmatch.h>

#include "tests/unit/helpers/outage_seams.h"

enum fault { IS_REFUSED = 1, IS_DROPPED = 2, IS_IGNORED = 4, IS_LAST_FOR_MASTER = 8 };
enum { ALL_FAULTS = IS_REFUSED | IS_DROPPED | IS_IGNORED };

struct failure_case {
	enum deployment_kind kind;
	void (*stage)(void);
	const struct action_kind *action;
	int selected;
	const char *pattern; /* of the command that fails */
	int server;          /* where it fails */
	unsigned faults;
};

static const struct failure_case *current;
static enum fault fault;

static bool fail_command(struct rig_command *c)
{
	if (fnmatch(current->pattern, c->line, 0) != 0 ||
	    (current->server != ANY_SERVER && c->server != current->server))
		return false;
	if (fault == IS_LAST_FOR_MASTER) {
		outage_fail(&rig.o, current->stage ? NEW : OLD, IS_STOPPED);
		return false;
	}
	if (fault == IS_DROPPED)
		c->from->is_closing = true;
	else if (fault == IS_REFUSED)
		buf_addstr(&c->from->out, "-ERR not now\r\n");
	else
		buf_addstr(&c->from->out, current->action == &action_reset ? ":0\r\n" : "+OK\r\n");
	return true;
}

static void second_master(void)
{
	outage_elect(&rig.o, NEW);
	outage_write(&rig.o, OLD, 10);
	rig_pass(2000);
}

static void manual_promotion(void)
{
	outage_fail(&rig.o, OLD, IS_STOPPED);
	rig_pass(3000);
	outage_replicaof(&rig.o, NEW, AS_MASTER);
	rig_pass(3000);
}

static void dead_replica(void)
{
	outage_fail(&rig.o, OTHER, IS_STOPPED);
	rig_pass(8000);
}

static void run_case(void)
{
	static const char *const faults[] = {[IS_REFUSED] = "is refused",
					     [IS_DROPPED] = "is dropped",
					     [IS_IGNORED] = "is ignored",
					     [IS_LAST_FOR_MASTER] =
						 "coincides with the master's crash"};
	static const char *const servers[] = {"every server", "db1", "db2", "db3", "s1", "s2"};
	const struct failure_case *c = current;

	rig_next(c->kind, ":%s at %s, %s %s", c->action->name, servers[c->server - ANY_SERVER],
		 c->pattern, faults[fault]);
	rig.has_terminal = true;
	struct rig_process *p = rig_dashboard("--no-keep-writes");

	rig_pass(1000);
	if (c->stage)
		c->stage();
	struct action *a = rig_open(p, c->action, rig_selection(p, c->selected));

	assert_non_null(a);
	if (a->sheet.state != SHEET_CONFIRM)
		fail_msg(":%s: %s", c->action->name, a->sheet.outcome);
	rig_drop_lines();
	rig.serve = fail_command;
	rig_confirm(p, a);
	rig.serve = NULL;
	if (c->action->in_turn)
		rig_note_dialog(&a->sheet);
	app_action_close(p->app, a);
}

static void each_failed_command_has_its_closing_line(void **state)
{
	static const struct failure_case cases[] = {
	    {KIND_SENTINEL, manual_promotion, &action_repoint, NEW, "PUBLISH *", ANY_SERVER,
	     IS_REFUSED},
	    {KIND_SENTINEL, manual_promotion, &action_repoint, NEW, "PUBLISH *mymaster*",
	     ANY_SERVER, IS_IGNORED | IS_LAST_FOR_MASTER},
	    {KIND_SENTINEL, manual_promotion, &action_repoint, NEW, "REPLICAOF 127*", OTHER,
	     IS_REFUSED},
	    {KIND_SENTINEL, manual_promotion, &action_repoint, NEW, "CONFIG REWRITE", OTHER,
	     IS_REFUSED | IS_DROPPED},
	    {KIND_SENTINEL, second_master, &action_demote, OLD, "REPLICAOF 127*", OLD,
	     IS_DROPPED | IS_LAST_FOR_MASTER},
	    {KIND_SENTINEL, second_master, &action_demote, OLD, "CONFIG REWRITE", OLD, IS_REFUSED},
	    {KIND_SENTINEL, NULL, &action_reset, OLD, "SENTINEL RESET mymaster", VOTER,
	     IS_REFUSED | IS_LAST_FOR_MASTER},
	    {KIND_SENTINEL, NULL, &action_reset, OLD, "SENTINEL RESET mymaster", VOTER + 1,
	     ALL_FAULTS},
	    {KIND_SENTINEL, NULL, &action_flushconfig, OLD, "SENTINEL FLUSHCONFIG", VOTER,
	     IS_REFUSED | IS_DROPPED},
	    {KIND_SENTINEL, NULL, &action_flushconfig, OLD, "SENTINEL FLUSHCONFIG", ANY_SERVER,
	     IS_DROPPED},
	    {KIND_SENTINEL, NULL, &action_ckquorum, OLD, "SENTINEL CKQUORUM *", VOTER, IS_DROPPED},
	    {KIND_CLUSTER, NULL, &action_replicate, OTHER, "CLUSTER REPLICATE 0*", OTHER,
	     IS_DROPPED},
	    {KIND_CLUSTER, dead_replica, &action_forget, OTHER, "CLUSTER FORGET 0*", NEW,
	     ALL_FAULTS},
	    {KIND_CLUSTER, dead_replica, &action_forget, OTHER, "CLUSTER FORGET 0*", ANY_SERVER,
	     IS_REFUSED},
	    {KIND_REPLICATION, NULL, &action_rewrite, NEW, "CONFIG REWRITE", NEW,
	     IS_REFUSED | IS_DROPPED},
	    {KIND_REPLICATION, NULL, &action_bgsave, NEW, "BGSAVE*", NEW, ALL_FAULTS},
	};

	(void)state;
	for (current = cases; current < cases + sizeof(cases) / sizeof(cases[0]); current++)
		for (fault = IS_REFUSED; fault <= IS_LAST_FOR_MASTER; fault *= 2)
			if (current->faults & fault)
				run_case();
	rig_end("action/failures");
}

static void hung_master(void)
{
	outage_fail(&rig.o, OLD, IS_HUNG);
	rig_pass(1500);
}

static void dead_sentinel(void)
{
	outage_fail(&rig.o, VOTER + 2, IS_STOPPED);
	rig_pass(8000);
}

static void long_dead_replica(void)
{
	dead_replica();
	rig_pass(60000);
}

static void detached_replica(void)
{
	outage_replicaof(&rig.o, OTHER, AS_MASTER);
	outage_write(&rig.o, OTHER, 10);
	rig_pass(2000);
}

/* The Sentinels' hello messages advance the old master's offset. */
static void idle_second_master(void)
{
	outage_elect(&rig.o, NEW);
	rig_pass(4000);
}

static void dead_master(void)
{
	outage_fail(&rig.o, OLD, IS_STOPPED);
	rig_pass(8000);
}

static void note_dialog(struct rig_process *p, const struct action_kind *kind, int server)
{
	struct action_context on = rig_selection(p, server);
	bool applies = action_applies(kind, &on, p->app->model, rig.o.w.now);
	struct action *a = rig_open(p, kind, on);

	rig_note(":%s on %s %s", kind->name, outage_name(&rig.o, server),
		 applies ? "applies" : "does not apply");
	if (!a)
		return;
	rig_note_dialog(&a->sheet);
	app_action_close(p->app, a);
}

static const struct {
	enum deployment_kind kind;
	const char *name;
	void (*stage)(void);
	int selected;
	const struct action_kind *actions[6];
} damages[] = {
    {KIND_SENTINEL,
     "the master hangs",
     hung_master,
     OLD,
     {&action_reset, &action_bgsave, &action_rewrite, &action_ping}},
    {KIND_SENTINEL,
     "a Sentinel is down",
     dead_sentinel,
     OLD,
     {&action_reset, &action_ckquorum, &action_flushconfig, &action_unmonitor}},
    {KIND_SENTINEL,
     "a replica has just stopped",
     dead_replica,
     OTHER,
     {&action_reset, &action_demote}},
    {KIND_SENTINEL,
     "a replica is long gone",
     long_dead_replica,
     OTHER,
     {&action_reset, &action_clear_ghost}},
    {KIND_SENTINEL, "the new master is selected", second_master, NEW, {&action_demote}},
    {KIND_SENTINEL, "nobody writes to the old master", idle_second_master, OLD, {&action_demote}},
    {KIND_REPLICATION,
     "a replica was detached",
     detached_replica,
     OTHER,
     {&action_demote, &action_repoint, &action_rewrite, &action_bgsave}},
    {KIND_REPLICATION,
     "a manual promotion",
     manual_promotion,
     NEW,
     {&action_repoint, &action_reset, &action_forget}},
    {KIND_CLUSTER,
     "the master is down",
     dead_master,
     OLD,
     {&action_forget, &action_meet, &action_replicate}},
    {KIND_CLUSTER,
     "a running replica is selected",
     dead_replica,
     NEW,
     {&action_forget, &action_meet, &action_replicate, &action_demote}},
};

static void dialogs_describe_a_damaged_group(void **state)
{
	(void)state;
	for (size_t i = 0; i < sizeof(damages) / sizeof(damages[0]); i++) {
		rig_next(damages[i].kind, "%s", damages[i].name);
		struct rig_process *p = rig_dashboard("--no-keep-writes");

		rig_pass(1000);
		damages[i].stage();
		rig_drop_lines();
		for (size_t k = 0; damages[i].actions[k]; k++)
			note_dialog(p, damages[i].actions[k], damages[i].selected);
	}
	rig_end("action/damaged_groups");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    RIG_TEST(each_failed_command_has_its_closing_line),
	    RIG_TEST(dialogs_describe_a_damaged_group),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
