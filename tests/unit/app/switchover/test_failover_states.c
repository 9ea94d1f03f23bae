/* The failover dialog of each mode in many states of a group, and the result of the default mode. */
#include "tests/unit/helpers/failover_passages.h"
#include "tests/unit/helpers/outage_seams.h"

enum {
	SENTINEL = 1 << KIND_SENTINEL,
	CLUSTER = 1 << KIND_CLUSTER,
	STANDALONE = 1 << KIND_REPLICATION,
	ALL = SENTINEL | CLUSTER | STANDALONE,
};

/* --- changes to one server -------------------------------------------------------------------- */

static void crash(int server)
{
	outage_fail(&rig.o, server, IS_STOPPED);
}

static void hang(int server)
{
	outage_fail(&rig.o, server, IS_HUNG);
}

static void bar(int server)
{
	rig.o.servers[server].setup.priority = 0;
}

static void prefer(int server)
{
	rig.o.servers[server].setup.priority = 1;
}

static void unlink_replica(int server)
{
	rig.o.servers[server].is_blocked = true;
	rig_pass(200);
	outage_write(&rig.o, OLD, 50);
}

static void lag(int server)
{
	rig.o.servers[server].has_dead_link = true;
	unlink_replica(server);
}

static void load(int server)
{
	rig.o.servers[server].setup.load_s = 20;
	crash(server);
	outage_start(&rig.o, server, AS_CONFIGURED);
}

static void restart_empty(int server)
{
	rig.o.sync_ms = 8000;
	crash(server);
	outage_wipe(&rig.o, server);
	outage_start(&rig.o, server, AS_CONFIGURED);
}

static void detach(int server)
{
	outage_replicaof(&rig.o, server, AS_MASTER);
}

static void chain(int server)
{
	outage_replicaof(&rig.o, server, server == NEW ? OTHER : NEW);
}

static void fill_disk(int server)
{
	rig.o.servers[server].setup.has_full_disk = true;
	rig.o.servers[server].has_failed_save = true;
}

static void drop_config_file(int server)
{
	rig.servers[server].info = "config_file:\r\n";
	rig_refuse(server, "CONFIG REWRITE", "ERR The server is running without a config file");
}

static void downgrade(int server)
{
	rig.servers[server].info = "redis_version:6.0.16\r\n";
}

static void deny_config(int server)
{
	rig_refuse(server, "CONFIG *", RIG_NOPERM);
}

static void deny_client(int server)
{
	rig_refuse(server, "CLIENT [PUKL]*", RIG_NOPERM);
}

static void deny_role_changes(int server)
{
	rig_refuse(server, "REPLICAOF*", RIG_NOPERM);
	rig_refuse(server, "*FAILOVER*", RIG_NOPERM);
}

static void run_script(int server)
{
	rig_refuse(server, "*",
		   "BUSY Redis is busy running a script. You can only call SCRIPT KILL or "
		   "SHUTDOWN NOSAVE.");
}

static void lock_out(int server)
{
	rig_refuse(server, "*", "NOAUTH Authentication required.");
	rig_disconnect(server);
}

static void add_subscriber(int server)
{
	rig.servers[server].clients = "id=900 addr=10.1.1.1:5000 name=web age=90 idle=1 flags=P "
				      "db=0 sub=1 psub=0 cmd=subscribe user=default\n";
}

static void add_blocked_client(int server)
{
	rig.servers[server].clients = "id=900 addr=10.1.1.1:5000 name=worker age=90 idle=1 flags=b "
				      "db=0 sub=0 psub=0 cmd=blpop user=default\n";
	rig.servers[server].info = "blocked_clients:1\r\n";
}

static void exhaust_connections(int server)
{
	rig_refuse(server, "*", "ERR max number of clients reached");
	rig_disconnect(server);
}

static void crash_with_master(int server)
{
	crash(server);
	crash(OLD);
}

static void lag_and_crash_master(int server)
{
	unlink_replica(server);
	rig_pass(2000);
	crash(OLD);
}

static void crash_two(int server)
{
	crash(server);
	crash(server + 1);
}

static void crash_two_and_master(int server)
{
	crash_two(server);
	crash(OLD);
}

static void fail_over(int server)
{
	outage_promote(&rig.o, server);
}

/* --- the table -------------------------------------------------------------------------------- */

static const struct group_case {
	const char *name;
	unsigned kinds, confirmed_kinds;
	void (*change)(int server);
	int server, age_s;
} cases[] = {
    {"healthy", ALL, 0, NULL, OLD, 1},
    {"candidate crashed", ALL, 0, crash, NEW, 2},
    {"candidate lags", ALL, SENTINEL, lag, NEW, 3},
    {"candidate unlinked", ALL, CLUSTER, unlink_replica, NEW, 3},
    {"candidate loads", ALL, CLUSTER, load, NEW, 2},
    {"candidate has priority 0", SENTINEL | STANDALONE, 0, bar, NEW, 2},
    {"candidate is chained", SENTINEL | STANDALONE, 0, chain, NEW, 2},
    {"candidate cannot save", ALL, STANDALONE, fill_disk, NEW, 2},
    {"candidate denies role changes", ALL, STANDALONE, deny_role_changes, NEW, 1},
    {"other crashed", ALL, ALL, crash, OTHER, 2},
    {"other lags", ALL, 0, lag, OTHER, 3},
    {"other loads", SENTINEL | STANDALONE, 0, load, OTHER, 2},
    {"other has priority 1", SENTINEL, 0, prefer, OTHER, 2},
    {"other is a master", SENTINEL | STANDALONE, STANDALONE, detach, OTHER, 2},
    {"other has no config file", STANDALONE, STANDALONE, drop_config_file, OTHER, 2},
    {"master crashed just now", ALL, 0, crash, OLD, 2},
    {"master hangs", ALL, ALL, hang, OLD, 8},
    {"master loads", ALL, ALL, load, OLD, 2},
    {"master restarted empty", ALL, CLUSTER, restart_empty, OLD, 2},
    {"master runs a script", ALL, 0, run_script, OLD, 3},
    {"master rejects the login", ALL, CLUSTER, lock_out, OLD, 3},
    {"master has no config file", SENTINEL, SENTINEL, drop_config_file, OLD, 2},
    {"master is Redis 6.0", ALL, 0, downgrade, OLD, 2},
    {"master and other crashed", ALL, STANDALONE, crash_with_master, OTHER, 7},
    {"master crashed, candidate behind", ALL, CLUSTER | STANDALONE, lag_and_crash_master, NEW, 7},
    {"CONFIG denied", ALL, STANDALONE, deny_config, ANY_SERVER, 1},
    {"CLIENT denied", ALL, 0, deny_client, ANY_SERVER, 1},
    {"role changes denied", ALL, 0, deny_role_changes, ANY_SERVER, 1},
    {"two voters crashed", SENTINEL | CLUSTER, SENTINEL, crash_two, VOTER, 7},
    {"master and two voters crashed", SENTINEL | CLUSTER, SENTINEL | CLUSTER, crash_two_and_master,
     VOTER, 7},
    {"a Sentinel has a subscriber", SENTINEL, SENTINEL, add_subscriber, VOTER, 1},
    {"master has a blocked client", ALL, CLUSTER | STANDALONE, add_blocked_client, OLD, 1},
    {"master has reached maxclients", SENTINEL | STANDALONE, 0, exhaust_connections, OLD, 3},
    {"master follows the candidate", STANDALONE, STANDALONE, chain, OLD, 2},
    {"after a failover", ALL, 0, fail_over, OTHER, 3},
};

static void note_dialog(struct rig_process *p, const struct group_case *c, int server,
			enum failover_mode_id mode)
{
	passage_begin();
	struct action *a = open_mode(p, server, mode);

	assert_non_null(a);
	note_whole_dialog(p, a);
	app_action_close(p->app, a);
	passage_end(c->name, server == OLD ? "on the master" : mode_names[mode]);
}

static void note_run(struct rig_process *p, const struct group_case *c)
{
	struct action *a = open_mode(p, NEW, FAILOVER_ANY);

	if (a->sheet.state != SHEET_CONFIRM)
		return;
	rig_hasten_sentinels();
	passage_begin();
	app_action_send(p->app, a);
	note_end(p, a);
	passage_end(c->name, "confirmed");
}

/* `modes` ends with FAILOVER_ANY. */
static void check_cases(enum deployment_kind kind, const enum failover_mode_id *modes,
			const char *transcript)
{
	for (const struct group_case *c = cases; c < cases + COUNT_OF(cases); c++) {
		if (!(c->kinds & (1U << kind)))
			continue;
		rig_next(kind, "%s", c->name);
		rig.has_terminal = true;
		struct rig_process *p = rig_dashboard("--no-keep-writes");

		if (c->change)
			c->change(c->server);
		rig_pass(c->age_s * INT64_C(1000));
		rig_drop_lines();
		note_dialog(p, c, NEW, FAILOVER_ANY);
		note_dialog(p, c, OLD, FAILOVER_ANY);
		for (const enum failover_mode_id *mode = modes; *mode != FAILOVER_ANY; mode++)
			if (*mode != FAILOVER_TAKEOVER || c->server != NEW)
				note_dialog(p, c, NEW, *mode);
		assert_int_equal(rig.changes, 0);
		if (c->confirmed_kinds & (1U << kind))
			note_run(p, c);
	}
	passages_end(transcript);
}

static void the_dialog_describes_each_state_under_sentinels(void **state)
{
	static const enum failover_mode_id modes[] = {FAILOVER_IMMEDIATE, FAILOVER_DIRECT,
						      FAILOVER_TAKEOVER, FAILOVER_ANY};

	(void)state;
	check_cases(KIND_SENTINEL, modes, "failover/states_sentinel");
}

static void the_dialog_describes_each_state_of_a_shard(void **state)
{
	static const enum failover_mode_id modes[] = {FAILOVER_FORCE, FAILOVER_TAKEOVER,
						      FAILOVER_ANY};

	(void)state;
	check_cases(KIND_CLUSTER, modes, "failover/states_cluster");
}

static void the_dialog_describes_each_state_of_standalone_replication(void **state)
{
	static const enum failover_mode_id modes[] = {FAILOVER_FORCE, FAILOVER_TAKEOVER,
						      FAILOVER_ANY};

	(void)state;
	check_cases(KIND_REPLICATION, modes, "failover/states_standalone");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    RIG_TEST(the_dialog_describes_each_state_under_sentinels),
	    RIG_TEST(the_dialog_describes_each_state_of_a_shard),
	    RIG_TEST(the_dialog_describes_each_state_of_standalone_replication),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
