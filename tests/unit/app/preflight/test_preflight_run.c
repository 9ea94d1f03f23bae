/* What a confirmed switchover waits for, and how two operators keep out of each other's way. */
#include "model/clients/client_list.h"
#include "tests/unit/helpers/outage_seams.h"

#define SAVES                                                                                      \
	"rdb_bgsave_in_progress:1\r\ncurrent_save_keys_total:1000\r\nrdb_current_bgsave_time_sec:" \
	"5\r\n"

static void pause_writes(int server, const char *ms)
{
	assert_null(outage_command(&rig.o, server,
				   (const char *const[]){"CLIENT", "PAUSE", ms, "WRITE", NULL}));
}

/* The rest of the switchover is in other transcripts. */
static void run_until_it_starts(const char *arguments)
{
	struct rig_process *p = rig_spawn(arguments);

	rig_until_change(1, p);
}

static void a_script_waits_for_a_busy_server(void **state)
{
	(void)state;
	FOR_EACH_RIG_KIND(kind)
	for (int server = OLD; server <= OTHER; server++) {
		rig_next(kind, "db%d saves for 3 s", server + 1);
		rig.o.servers[server].setup.save_s = 3;
		outage_begin_save(&rig.o, server);
		run_until_it_starts(RIG_SWITCHOVER);
		rig_next(kind, "db%d saves for longer than --within", server + 1);
		rig.servers[server].info = SAVES "current_save_keys_processed:250\r\n";
		run_until_it_starts(RIG_SWITCHOVER " --within 2");
	}
	rig_next(KIND_REPLICATION, "somebody has paused writes for 2 s");
	pause_writes(OLD, "2000");
	run_until_it_starts(RIG_SWITCHOVER);
	rig_next(KIND_REPLICATION, "the same without the permission for PUBLISH");
	rig_refuse(OLD, "PUBLISH *", RIG_NOPERM);
	rig.servers[OLD].info = "blocked_clients:1\r\n";
	rig.servers[OLD].clients = "id=900 addr=10.1.1.1:5000 name= age=9 idle=1 flags=b cmd=set\n";
	run_until_it_starts(RIG_SWITCHOVER " --within 2");
	rig_next(KIND_REPLICATION, "INFO reports the pause");
	rig.servers[OLD].info = "paused_reason:client_pause\r\npaused_actions:write\r\n";
	run_until_it_starts(RIG_SWITCHOVER " --within 2");
	rig_next(KIND_REPLICATION, "INFO reports no pause");
	rig.servers[OLD].info = "paused_reason:none\r\n";
	run_until_it_starts(RIG_SWITCHOVER);
	rig_next(KIND_REPLICATION, "somebody else's FAILOVER");
	rig.servers[OTHER].info = "master_failover_state:waiting-for-sync\r\n";
	run_until_it_starts(RIG_SWITCHOVER " --within 2");
	rig_end("preflight/busy");
}

/* Shows an open slot, but only to the connections that hold the lock. */
static bool show_open_slot(struct rig_command *c)
{
	static const char nodes[] =
	    "7001 127.0.0.1:7001@17001 myself,master - 0 0 10 connected 0-5460 [9->-7004]\n";

	if (c->from->name[0] == '\0' || strcmp(c->line, "CLUSTER NODES") != 0)
		return false;
	buf_addf(&c->from->out, "$%zu\r\n%s\r\n", strlen(nodes), nodes);
	return true;
}

static struct rig_process *spawn_until_confirmed(void)
{
	struct rig_process *p = rig_spawn(RIG_SWITCHOVER);

	rig.servers[OLD].info = SAVES;
	RIG_UNTIL(strstr(buf_str(&p->output), "waiting"), 5000);
	return p;
}

static void changes_during_the_wait_end_it(void **state)
{
	struct rig_process *p;

	(void)state;
	rig_next(KIND_CLUSTER, "a reshard has begun");
	rig.serve = show_open_slot;
	run_until_it_starts(RIG_SWITCHOVER);
	FOR_EACH_RIG_KIND(kind)
	{
		rig_next(kind, "another failover");
		p = spawn_until_confirmed();
		outage_promote(&rig.o, OTHER);
		rig_until_change(1, p);
		rig_next(kind, "the candidate's password changes");
		p = spawn_until_confirmed();
		rig_refuse(NEW, "*", "NOAUTH Authentication required.");
		rig_disconnect(NEW);
		rig.servers[OLD].info = NULL;
		rig_until_change(1, p);
	}
	rig_next(KIND_REPLICATION, "SIGTERM");
	p = spawn_until_confirmed();
	rig_signal(p, SIGTERM);
	rig_until_change(1, p);
	rig_next(KIND_SENTINEL, "a save begins after the first command");
	p = rig_spawn(RIG_SWITCHOVER);
	rig_until_change(1, p);
	rig.servers[OLD].info = SAVES;
	rig_pass(3000);
	rig.servers[OLD].info = NULL;
	rig_hasten_sentinels();
	rig_until_change(2, p);
	rig_next(KIND_SENTINEL, "that save outlasts --within");
	p = rig_spawn(RIG_SWITCHOVER " --within 2");
	rig_until_change(1, p);
	rig.servers[OLD].info = SAVES;
	rig_wait(p);
	rig_next(KIND_SENTINEL, "the candidate restarts during that save");
	p = rig_spawn(RIG_SWITCHOVER);
	rig_until_change(1, p);
	rig.servers[OLD].info = SAVES;
	rig_pass(1000);
	outage_stop(&rig.o, NEW);
	outage_start(&rig.o, NEW, AS_CONFIGURED);
	rig_pass(2000);
	rig.servers[OLD].info = NULL;
	rig_wait(p);
	rig_end("preflight/changes");
}

/* --- the lock --------------------------------------------------------------------------------- */

static void note_lock(struct rig_connection *c)
{
	if (c->name[0] != '\0')
		rig_note("%s lists %s", outage_name(&rig.o, c->server), c->name);
}

static void add_rival(int server, const char *lock, int idle_s)
{
	static char line[256];

	snprintf(line, sizeof(line),
		 "id=900 addr=10.1.1.1:5000 name=redoubt-lock:%s:0:bert@jump age=%d idle=%d "
		 "flags=N cmd=hello\n",
		 lock, idle_s, idle_s);
	rig.servers[server].clients = line;
}

static void an_operator_yields_to_another(void **state)
{
	static const char *const locks[] = {"1:holds:1", "1:wants:1", "1:wants:ffffffffffffffff",
					    "0:holds:0", "2:holds:1"};
	struct rig_process *p;

	(void)state;
	for (size_t i = 0; i < sizeof(locks) / sizeof(locks[0]); i++) {
		rig_next(KIND_REPLICATION, "a planned switchover meets %s", locks[i]);
		add_rival(OTHER, locks[i], 0);
		run_until_it_starts(RIG_SWITCHOVER);
		rig_next(KIND_REPLICATION, "an emergency meets %s", locks[i]);
		add_rival(OTHER, locks[i], 0);
		outage_fail(&rig.o, OLD, IS_STOPPED);
		rig.targets = "127.0.0.1:7002 127.0.0.1:7003";
		rig_pass(2000);
		p = rig_spawn(RIG_SWITCHOVER " --may-lose-writes");
		RIG_UNTIL(strstr(buf_str(&p->output), "warning: master"), 5000);
		rig_until_change(1, p);
	}
	rig_next(KIND_REPLICATION, "the lock has expired");
	add_rival(OLD, locks[0], 600);
	run_until_it_starts(RIG_SWITCHOVER);
	rig_next(KIND_REPLICATION, "the lock is on a server with too many clients to list");
	add_rival(OLD, locks[0], 0);
	rig.servers[OLD].info = "connected_clients:5001\r\n";
	run_until_it_starts(RIG_SWITCHOVER);
	rig_next(KIND_REPLICATION, "a refused dialog names the rival");
	for (int server = OLD; server <= OTHER; server++) {
		add_rival(server, locks[0], 0);
		rig.o.servers[server].is_blocked = true;
	}
	rig.targets = "127.0.0.1:7001 127.0.0.1:7002";
	rig_pass(2000);
	run_until_it_starts(RIG_SWITCHOVER);

	rig_next(KIND_SENTINEL, "the lock is lost with its connection, and a rival takes it");
	p = spawn_until_confirmed();
	rig_each_connection(note_lock);
	add_rival(NEW, locks[0], 0);
	rig_pass(1000);
	rig_note("db3 closes its connections");
	rig_disconnect(OTHER);
	rig_until_change(1, p);
	rig_next(KIND_REPLICATION, "redoubt is suspended, and a rival takes the lock");
	p = spawn_until_confirmed();
	p->is_frozen = true;
	rig_pass(40000);
	add_rival(NEW, locks[0], 0);
	rig.servers[OLD].info = NULL;
	p->is_frozen = false;
	rig_until_change(1, p);
	rig_end("preflight/lock");
}

/* --- with an operator ------------------------------------------------------------------------- */

static struct action *confirm_during_save(struct rig_process **p, const char *heading,
					  const char *arguments)
{
	struct action *a;

	rig_next(KIND_REPLICATION, "%s", heading);
	rig.servers[OLD].info = SAVES "current_save_keys_processed:250\r\n";
	*p = rig_dashboard(arguments);
	a = rig_open(*p, &action_failover, rig_selection(*p, NEW));
	app_action_send((*p)->app, a);
	rig_pass(1000);
	rig_note("%s [%s]", a->sheet.outcome, a->sheet.keys);
	return a;
}

static void an_operator_proceeds_or_cancels(void **state)
{
	struct rig_process *p;
	struct action *a;

	(void)state;
	a = confirm_during_save(&p, "p", "");
	a->accepted_cost = a->offered_cost;
	rig_await(a);
	a = confirm_during_save(&p, "x", "--log ~/audit.log");
	app_action_cancel(p->app, a);
	rig_await(a);
	rig_note_summary(p, a);
	rig_pass(2000);
	rig_note_file("audit.log");
	a = confirm_during_save(&p, "the time limit counts from the last progress", "");
	rig_pass(20000);
	rig.servers[OLD].info = SAVES "current_save_keys_processed:500\r\n";
	rig_await(a);
	rig_end("preflight/attended");
}

/* CLUSTER FAILOVER would now replace the master of another shard. */
static void a_candidate_that_has_migrated_is_not_promoted(void **state)
{
	(void)state;
	rig_start(KIND_CLUSTER);
	struct rig_process *p = spawn_until_confirmed();

	outage_replicaof(&rig.o, NEW, VOTER);
	rig.servers[OLD].info = NULL;
	assert_false(rig_until_change(1, p));
	rig_end(NULL);
}

static int named_probes, unnamed_probes;

static bool count_probes(struct rig_command *c)
{
	if (strcmp(c->argv[0], "PUBLISH") != 0)
		return false;
	if (strcmp(c->from->name, POLL_CLIENT_NAME) == 0)
		named_probes++;
	else
		unnamed_probes++;
	return false;
}

/* Without a name it would count as an application, whose return the switchover waits for. */
static void the_probe_for_a_pause_has_a_name(void **state)
{
	(void)state;
	rig_start(KIND_REPLICATION);
	rig.serve = count_probes;
	run_until_it_starts(RIG_SWITCHOVER);
	assert_int_equal(unnamed_probes, 0);
	assert_true(named_probes > 0);
	rig_end(NULL);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    RIG_TEST(a_script_waits_for_a_busy_server),
	    RIG_TEST(the_probe_for_a_pause_has_a_name),
	    RIG_TEST(a_candidate_that_has_migrated_is_not_promoted),
	    RIG_TEST(changes_during_the_wait_end_it),
	    RIG_TEST(an_operator_yields_to_another),
	    RIG_TEST(an_operator_proceeds_or_cancels),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
