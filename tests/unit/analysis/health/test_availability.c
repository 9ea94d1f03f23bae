/* Can clients write? What a master says of itself, and each thing that only looks like it. */
#include "config.h"

#include "analysis/health/availability.h"
#include "tests/unit/helpers/observe.h"
#include "io/redis/parse.h"
#include "io/redis/settings.h"

/* INFO of the master at 21001, whose replica is 21002. */
#define MASTER                                                                                     \
	"# Server\r\nredis_version:7.0.15\r\nredis_mode:standalone\r\nrun_id:%040d\r\n"            \
	"# Replication\r\nrole:master\r\n" LISTED(0, 21002, 10) "master_repl_offset:10\r\n%s"

static struct world plain_world(void)
{
	struct world w = world_new();
	target(&w, 21001);
	link_up(&w, 21001);
	infof(&w, id_at(&w, 21001), MASTER, 21001, "# Errorstats\r\n");
	link_up(&w, 21002);
	info_replica(&w, 21002, 21001, 10);
	return w;
}

static void says(struct world *w, const char *more)
{
	w->now += 1000;
	infof(w, id_at(w, 21001), MASTER, 21001, more);
}

static struct availability writes(const struct world *w)
{
	struct availability s;
	availability_of_writes(w->m, only_deployment(w)->groups[0], w->now, &s);
	return s;
}

static struct verdict health(const struct world *w)
{
	struct verdict v;
	health_deployment(w->m, only_deployment(w), w->now, &v);
	return v;
}

static void is_refused(const struct world *w, enum denial why, const char *text)
{
	struct availability s = writes(w);
	struct verdict v = health(w);
	assert_int_equal(s.state, AVAILABILITY_REFUSED);
	assert_int_equal(s.why, why);
	assert_has(v.text, text);
	assert_int_equal(v.health, HEALTH_CRITICAL);
}

static void is_served(const struct world *w)
{
	assert_int_equal(writes(w).state, AVAILABILITY_OK);
	assert_string_equal(health(w).text, "");
	assert_int_equal(health(w).health, HEALTH_OK);
}

static void ping(struct world *w, int port, enum server_error error)
{
	struct observation o = observe(w, ASK_PING, id_at(w, port));
	o.answer = error == ERROR_NONE ? ANSWER_OK : ANSWER_REFUSED;
	o.error = error;
	apply(w, &o);
}

static void config_says(struct world *w, int port, const char *name, int64_t value)
{
	struct observation o = observe(w, ASK_CONFIG, id_at(w, port));
	int64_t values[CONFIG_COUNT];
	settings_clear(values);
	for (unsigned c = 0; c < CONFIG_COUNT; c++)
		if (strcmp(server_config_name(c), name) == 0)
			values[c] = value;
	o.u.config = values;
	apply(w, &o);
}

static bool config_matters(const struct world *w)
{
	return server_config_matters(w->m, node_at(w, 21001), CONFIG_MIN_REPLICAS);
}

static void refuses_question(struct world *w, int port, enum question q, enum server_error error,
			     const char *words)
{
	struct observation o = observe(w, q, id_at(w, port));
	o.answer = ANSWER_REFUSED;
	o.error = error;
	o.text = words;
	apply(w, &o);
}

/* --- memory -------------------------------------------------------------------------------------
 */

#define FULL(used, apart, policy, more)                                                            \
	"used_memory:" #used "\r\nmem_not_counted_for_evict:" #apart "\r\nmaxmemory:1000000\r\n"   \
	"maxmemory_policy:" policy "\r\n" more

static void memory_full(void **state)
{
	struct world w = plain_world();
	const struct event *e = NULL;
	(void)state;
	says(&w, FULL(800000, 0, "noeviction", "# Errorstats\r\n"));
	is_served(&w);
	says(&w, FULL(1000001, 0, "noeviction", "# Errorstats\r\nerrorstat_OOM:count=7\r\n"));
	is_refused(&w, DENIED_MEMORY,
		   "refuses writes 0 s: out of memory (maxmemory 1.0 MB, noeviction)");
	assert_true(writes(&w).refused_per_s > 6.9 && writes(&w).refused_per_s < 7.1);
	assert_int_equal(writes(&w).since_ms, w.now);
	assert_int_equal(count_events(&w, EVENT_WRITES_REFUSED, &e), 1);
	assert_has(e->detail,
		   "out of memory (maxmemory 1.0 MB, noeviction); 7 commands refused per second");
	assert_int_equal(e->severity, SEVERITY_CRITICAL);
	says(&w, FULL(1000001, 0, "noeviction", "# Errorstats\r\nerrorstat_OOM:count=7\r\n"));
	is_refused(&w, DENIED_MEMORY, "refuses writes 1 s");
	assert_true(writes(&w).refused_per_s == 0);
	assert_int_equal(events_of(&w, EVENT_WRITES_REFUSED), 1);
	says(&w, FULL(500000, 0, "noeviction", "# Errorstats\r\nerrorstat_OOM:count=7\r\n"));
	is_served(&w);
	assert_int_equal(count_events(&w, EVENT_WRITES_REFUSED_OVER, &e), 1);
	assert_string_equal(e->detail, "after 2.0 s");
	world_end(&w);
}

/* Before it refuses writes; a cache that evicts is always full. */
static void memory_nearly_full(void **state)
{
	struct world w = plain_world();
	struct verdict v;
	(void)state;
	says(&w, FULL(950000, 0, "noeviction", "# Errorstats\r\n"));
	health_group(w.m, only_deployment(&w)->groups[0], w.now, &v);
	assert_int_equal(v.health, HEALTH_WARNING);
	assert_has(v.text, "95 % of maxmemory used: writes are refused when it is full");
	says(&w, FULL(950000, 0, "allkeys-lru", "# Errorstats\r\n"));
	health_group(w.m, only_deployment(&w)->groups[0], w.now, &v);
	assert_true(strstr(v.text, "maxmemory") == NULL);
	world_end(&w);
}

/* evict.c:getMaxmemoryState: replicas' buffers are not counted; keys that may go make room. */
static void memory_not_full(void **state)
{
	static const char *const fine[] = {
	    FULL(1200000, 400000, "noeviction", "# Errorstats\r\n"),
	    FULL(1000001, 0, "allkeys-lru", "# Errorstats\r\n"),
	    FULL(1000001, 0, "volatile-lru",
		 "# Errorstats\r\n# Keyspace\r\ndb0:keys=9,expires=3,avg_ttl=0\r\n"),
	    "used_memory:1000001\r\nmaxmemory:0\r\nmaxmemory_policy:noeviction\r\n",
	    /* an error of a script's own making */
	    FULL(300000, 0, "noeviction", "# Errorstats\r\nerrorstat_OOM:count=9\r\n"),
	};
	(void)state;
	for (size_t i = 0; i < sizeof(fine) / sizeof(fine[0]); i++) {
		struct world w = plain_world();
		says(&w, fine[i]);
		is_served(&w);
		assert_int_equal(events_of(&w, EVENT_WRITES_REFUSED), 0);
		world_end(&w);
	}
}

static void memory_without_keys_that_expire(void **state)
{
	struct world w = plain_world();
	(void)state;
	says(&w,
	     FULL(1000001, 0, "volatile-lru", "# Keyspace\r\ndb0:keys=9,expires=0,avg_ttl=0\r\n"));
	is_refused(&w, DENIED_MEMORY, "volatile-lru, no key expires");
	world_end(&w);
}

/* The client that was refused has gone, and took some bytes with it. */
static void memory_at_the_brim(void **state)
{
	struct world w = plain_world();
	(void)state;
	says(&w, FULL(990000, 0, "noeviction", "# Errorstats\r\nerrorstat_OOM:count=1\r\n"));
	is_refused(&w, DENIED_MEMORY, "out of memory");
	says(&w, FULL(990000, 0, "noeviction", "# Errorstats\r\nerrorstat_OOM:count=1\r\n"));
	is_refused(&w, DENIED_MEMORY,
		   "out of memory"); /* one try a second is in every other INFO */
	says(&w, FULL(990000, 0, "noeviction", "# Errorstats\r\nerrorstat_OOM:count=1\r\n"));
	assert_int_equal(writes(&w).state, AVAILABILITY_OK);
	world_end(&w);
}

/* --- disk ---------------------------------------------------------------------------------------
 */

/* server.c:writeCommandsDeniedByDiskError: only with save points and stop-writes-on-bgsave-error.
 */
static void failed_save(void **state)
{
	struct world w = plain_world();
	(void)state;
	says(&w, "rdb_last_bgsave_status:err\r\naof_enabled:0\r\naof_last_write_status:ok\r\n");
	assert_true(availability_needs_ping(node_at(&w, 21001)));
	assert_int_equal(writes(&w).state, AVAILABILITY_UNKNOWN);
	assert_int_equal(health(&w).health, HEALTH_OK);
	ping(&w, 21001, ERROR_MISCONF);
	is_refused(&w, DENIED_DISK,
		   "refuses writes 0 s: its last save to disk failed: make room on its disk, then "
		   "BGSAVE");
	assert_int_equal(node_at(&w, 21001)->refused, ASK_NONE);
	ping(&w, 21001, ERROR_NONE);
	assert_int_equal(writes(&w).state, AVAILABILITY_OK);
	assert_int_equal(health(&w).health, HEALTH_WARNING);
	assert_has(health(&w).text, "last save to disk failed; it accepts writes");
	says(&w, "rdb_last_bgsave_status:ok\r\n");
	is_served(&w);
	assert_false(availability_needs_ping(node_at(&w, 21001)));
	/* the answer from before says nothing of the next time */
	says(&w, "rdb_last_bgsave_status:err\r\n");
	assert_int_equal(writes(&w).state, AVAILABILITY_UNKNOWN);
	world_end(&w);
}

static void append_only_file(void **state)
{
	struct world w = plain_world();
	(void)state;
	says(&w, "aof_enabled:0\r\naof_last_write_status:err\r\n");
	is_served(&w);
	says(&w, "aof_enabled:1\r\naof_last_write_status:err\r\n");
	is_refused(&w, DENIED_DISK, "it cannot write its append-only file: make room on its disk");
	world_end(&w);
}

/* --- replicas -----------------------------------------------------------------------------------
 */

static void too_few_replicas(void **state)
{
	struct world w = plain_world();
	(void)state;
	assert_false(config_matters(&w));
	says(&w, "min_slaves_good_slaves:0\r\n");
	is_refused(&w, DENIED_REPLICAS,
		   "too few replicas: 0 in time, min-replicas-to-write needs more");
	says(&w, "min_slaves_good_slaves:1\r\n");
	assert_true(config_matters(&w));
	config_says(&w, 21001, "min-replicas-to-write", 1);
	is_served(&w);
	config_says(&w, 21001, "min-replicas-to-write", 2);
	is_refused(&w, DENIED_REPLICAS, "too few replicas: 1 in time, min-replicas-to-write is 2");
	world_end(&w);
}

static void each_cause_of_an_outage_is_told_once(void **state)
{
	static const char disk[] = "aof_enabled:1\r\naof_last_write_status:err\r\n";
	struct world w = plain_world();
	int64_t began_ms;
	(void)state;
	says(&w, disk);
	began_ms = group_of(&w, 21001)->writes.said_ms;
	for (int i = 0; i < 2; i++) {
		says(&w, "min_slaves_good_slaves:0\r\n");
		says(&w, disk);
	}
	assert_int_equal(events_of(&w, EVENT_WRITES_REFUSED), 2);
	assert_int_equal(events_of(&w, EVENT_WRITES_REFUSED_OVER), 0);
	assert_int_equal(group_of(&w, 21001)->writes.said_ms, began_ms);
	world_end(&w);
}

/* Without the permission the count of errors proves it, and nothing is taken for granted. */
static void bound_not_known(void **state)
{
	struct world w = plain_world();
	(void)state;
	says(&w, "min_slaves_good_slaves:1\r\n# Errorstats\r\nerrorstat_NOREPLICAS:count=5\r\n");
	refuses_question(&w, 21001, ASK_CONFIG, ERROR_NOPERM, "NOPERM no");
	says(&w, "min_slaves_good_slaves:1\r\n# Errorstats\r\nerrorstat_NOREPLICAS:count=5\r\n");
	says(&w, "min_slaves_good_slaves:1\r\n# Errorstats\r\nerrorstat_NOREPLICAS:count=5\r\n");
	assert_int_equal(writes(&w).state, AVAILABILITY_UNKNOWN);
	assert_has(writes(&w).reason, "1 replicas in time; unknown");
	assert_int_equal(health(&w).health, HEALTH_OK);
	assert_int_equal(events_of(&w, EVENT_REFUSED), 0);
	says(&w, "min_slaves_good_slaves:1\r\n# Errorstats\r\nerrorstat_NOREPLICAS:count=6\r\n");
	is_refused(&w, DENIED_REPLICAS, "1 in time, min-replicas-to-write needs more");
	world_end(&w);
}

/* --- a script, a pause, no room -----------------------------------------------------------------
 */

static void script_blocks(void **state)
{
	struct world w = plain_world();
	(void)state;
	w.now += 1000;
	refuses_question(&w, 21001, ASK_INFO, ERROR_BUSY, "BUSY Redis is busy running a script.");
	is_refused(&w, DENIED_BUSY, "serves no client 1 s: a script blocks it");
	assert_int_equal(events_of(&w, EVENT_WRITES_REFUSED), 1);
	says(&w, "# Errorstats\r\nerrorstat_BUSY:count=1\r\n"); /* that was our own question */
	is_served(&w);
	assert_true(writes(&w).refused_per_s == 0);
	/* of a replica it takes nothing from who writes */
	refuses_question(&w, 21002, ASK_INFO, ERROR_BUSY, "BUSY Redis is busy running a script.");
	assert_int_equal(writes(&w).state, AVAILABILITY_OK);
	assert_int_equal(health(&w).health, HEALTH_WARNING);
	world_end(&w);
}

/* The stop has one clock, also if writes counted as refused for another reason just before BUSY. */
static void a_script_counts_from_the_last_answer(void **state)
{
	struct world w = plain_world();
	(void)state;
	for (int i = 0; i < 3; i++)
		says(&w, "paused_reason:client_pause\r\npaused_actions:write\r\n");
	assert_int_equal(writes(&w).state, AVAILABILITY_REFUSED);
	w.now += 1000;
	refuses_question(&w, 21001, ASK_INFO, ERROR_BUSY, "BUSY Redis is busy running a script.");
	is_refused(&w, DENIED_BUSY, "serves no client 1 s: a script blocks it");
	world_end(&w);
}

static void paused(void **state)
{
	static const char client[] = "paused_reason:client_pause\r\npaused_actions:write\r\n";
	struct world w = plain_world();
	(void)state;
	says(&w, client);
	assert_int_equal(health(&w).health, HEALTH_WARNING);
	says(&w, "paused_reason:none\r\npaused_actions:none\r\n");
	is_served(&w);
	assert_int_equal(events_of(&w, EVENT_WRITES_REFUSED), 0); /* a failover's moment */
	says(&w, client);
	says(&w, client);
	is_refused(&w, DENIED_PAUSE, "writes paused 1 s: end it by CLIENT UNPAUSE");
	says(&w, "master_failover_state:waiting-for-sync\r\n");
	is_refused(&w, DENIED_PAUSE, "writes paused 2 s: end it by FAILOVER ABORT");
	world_end(&w);
}

/* CLIENT PAUSE ALL: not even INFO is answered, nor CLIENT UNPAUSE. */
static void all_commands_are_paused(void **state)
{
	struct world w = plain_world();
	struct link_facts silent = {.state = LINK_SILENT};
	struct observation o;
	(void)state;
	says(&w, "");
	w.now += 3000;
	link_state(&w, id_at(&w, 21001), LINK_SILENT, "no reply within 2 s");
	assert_has(health(&w).text, "no reply for 3 s");
	w.now += 1000;
	o = observe(&w, ASK_LINK, id_at(&w, 21001));
	o.error = ERROR_PAUSED;
	o.text = "no reply to any command: CLIENT PAUSE ALL";
	o.u.link = &silent;
	apply(&w, &o);
	is_refused(&w, DENIED_PAUSE, "reads and writes paused 4 s: wait");
	world_end(&w);
}

/* CLIENT UNPAUSE ends one's own pauses only. */
static void who_pauses_ends_it(void **state)
{
	static const struct {
		const char *info, *words;
	} cases[] = {
	    {"paused_reason:shutdown_in_progress\r\n",
	     "writes paused 1 s: end it by SHUTDOWN ABORT"},
	    /* Redis has no reason there. */
	    {"shutdown_in_milliseconds:7400\r\n", "writes paused 1 s: end it by SHUTDOWN ABORT"},
	    {"paused_reason:slot_migration_in_progress\r\n",
	     "writes paused 1 s: wait, it ends by itself"},
	    {"paused_reason:failover_in_progress\r\n",
	     "writes paused 1 s: wait, it ends by itself"},
	};
	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct world w = plain_world();
		char info[120];
		snprintf(info, sizeof(info), "%spaused_actions:write\r\n", cases[i].info);
		says(&w, info);
		says(&w, info);
		is_refused(&w, DENIED_PAUSE, cases[i].words);
		says(&w, "");
		is_served(&w);
		world_end(&w);
	}
}

/* CLIENT LIST of a server whose INFO has no word on pauses, through the real parser. */
static void client_list(struct world *w, const char *text)
{
	struct parser *parser = parser_new();
	struct reply reply = {.type = REPLY_STRING, .str = text, .len = strlen(text)};
	struct observation o = observe(w, ASK_CLIENTS, id_at(w, 21001));
	parse_reply(parser, &reply, &o);
	assert_int_equal(o.answer, ANSWER_OK);
	apply(w, &o);
	parser_free(parser);
}

#define CLIENT(flags, command)                                                                     \
	"id=3 addr=127.0.0.1:5 name= db=0 flags=" flags " cmd=" command " user=default\n"
#define BLOCKED(blocked, changes)                                                                  \
	"blocked_clients:" #blocked "\r\nrdb_changes_since_last_save:" #changes "\r\n"

static bool asks_for_clients(const struct world *w)
{
	return availability_needs_client_list(node_at(w, 21001), w->now);
}

static void paused_and_info_does_not_say(void **state)
{
	struct world w = plain_world();
	(void)state;
	says(&w, BLOCKED(0, 10));
	assert_false(asks_for_clients(&w));
	says(&w, BLOCKED(1, 10));
	assert_true(asks_for_clients(&w));
	client_list(&w, CLIENT("N", "client|list") CLIENT("b", "set"));
	assert_int_equal(health(&w).health, HEALTH_WARNING);
	says(&w, BLOCKED(1, 10));
	client_list(&w, CLIENT("N", "client|list") CLIENT("b", "set"));
	is_refused(&w, DENIED_PAUSE, "writes paused 1 s: end it by CLIENT UNPAUSE");
	says(&w, BLOCKED(0, 10)); /* it gave up, and tries again */
	is_refused(&w, DENIED_PAUSE, "writes paused 2 s");
	says(&w, BLOCKED(1, 11));
	is_served(&w);
	world_end(&w);
}

/* Workers wait for jobs all day: that is looked at once, and again when writes stand still. */
static void clients_that_wait_by_themselves(void **state)
{
	struct world w = plain_world();
	(void)state;
	says(&w, BLOCKED(3, 10));
	assert_true(asks_for_clients(&w));
	client_list(&w, CLIENT("b", "blpop") CLIENT("b", "xreadgroup") CLIENT("b", "ft.search"));
	assert_int_equal(writes(&w).state, AVAILABILITY_OK);
	/* Valkey 8.0: until its replicas have it */
	client_list(&w,
		    CLIENT("b", "blpop") CLIENT("b", "ft.search") CLIENT("b", "cluster|setslot"));
	says(&w, BLOCKED(3, 10));
	assert_false(asks_for_clients(&w));
	says(&w, BLOCKED(3, 15));
	assert_false(asks_for_clients(&w));
	says(&w, BLOCKED(3, 15));
	assert_true(asks_for_clients(&w));
	is_served(&w);
	refuses_question(&w, 21001, ASK_CLIENTS, ERROR_NOPERM, "NOPERM no");
	says(&w, BLOCKED(9, 15));
	assert_false(asks_for_clients(&w));
	is_served(&w);
	world_end(&w);
}

#define CLIENTS(clients, rejected)                                                                 \
	"connected_clients:" #clients "\r\nconnected_slaves:1\r\nmaxclients:100\r\n"               \
	"rejected_connections:" #rejected "\r\n"

static void no_room(void **state)
{
	struct world w = plain_world();
	(void)state;
	says(&w, CLIENTS(98, 3));
	is_served(&w);
	says(&w, CLIENTS(99, 3));
	assert_int_equal(health(&w).health, HEALTH_WARNING);
	says(&w, CLIENTS(99, 4));
	is_refused(&w, DENIED_FULL, "refuses new clients 0 s: full");
	says(&w, CLIENTS(40, 4));
	is_served(&w);
	says(&w, CLIENTS(40, 9)); /* protected mode turns clients away, too */
	is_served(&w);
	world_end(&w);
}

static void no_room_for_us(void **state)
{
	struct link_facts facts = {.state = LINK_FAILED};
	struct world w = plain_world();
	struct observation o = observe(&w, ASK_LINK, id_at(&w, 21001));
	(void)state;
	o.u.link = &facts;
	o.error = ERROR_MAXCLIENTS;
	o.text = "ERR max number of clients reached";
	apply(&w, &o);
	is_refused(&w, DENIED_FULL, "refuses new clients 0 s: full: maxclients reached");
	world_end(&w);
}

/* --- no refusal at all --------------------------------------------------------------------------
 */

/* Clients with wrong commands, and a replica that does what replicas do. */
static void errors_of_others(void **state)
{
	struct world w = plain_world();
	(void)state;
	says(&w, "# Errorstats\r\nerrorstat_ERR:count=900\r\nerrorstat_WRONGTYPE:count=10\r\n"
		 "errorstat_READONLY:count=3\r\nerrorstat_NOREPLICAS:count=3\r\n");
	is_served(&w);
	infof(&w, id_at(&w, 21002),
	      INFO_HEAD "# "
			"Replication\r\nrole:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:"
			"21001\r\n" INFO_LINKED "# Errorstats\r\nerrorstat_READONLY:count=70\r\n",
	      "standalone", 21002);
	is_served(&w);
	world_end(&w);
}

static void first_look(void **state)
{
	struct world w = world_new();
	(void)state;
	target(&w, 21001);
	link_up(&w, 21001);
	infof(&w, id_at(&w, 21001), MASTER, 21001, FULL(1000001, 0, "noeviction", ""));
	/* nobody knows since when */
	is_refused(&w, DENIED_MEMORY, "refuses writes: out of memory");
	assert_int_equal(writes(&w).since_ms, 0);
	assert_true(writes(&w).refused_per_s < 0);
	world_end(&w);
}

/* Nothing is known of it but that. */
static void first_look_at_a_blocked_one(void **state)
{
	struct world w = world_new();
	struct availability s;
	(void)state;
	target(&w, 21001);
	link_up(&w, 21001);
	refuses_question(&w, 21001, ASK_INFO, ERROR_BUSY, "BUSY Redis is busy running a script.");
	assert_int_equal(health(&w).health, HEALTH_CRITICAL);
	assert_has(health(&w).text, "serves no client: a script blocks it");
	assert_true(node_refuses_all_clients(node_at(&w, 21001)));
	availability_of_all_writes(w.m, only_deployment(&w), w.now, &s);
	assert_int_equal(s.why, DENIED_BUSY);
	world_end(&w);
}

/* --- reads --------------------------------------------------------------------------------------
 */

static void stale_replica(void **state)
{
	struct world w = plain_world();
	struct availability s;
	(void)state;
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 10,
			"master_link_status:down\r\nmaster_link_down_since_seconds:3\r\n");
	assert_true(availability_needs_ping(node_at(&w, 21002)));
	ping(&w, 21002, ERROR_NONE);
	availability_of_replica_reads(node_at(&w, 21002), &s);
	assert_int_equal(s.state, AVAILABILITY_OK);
	ping(&w, 21002, ERROR_MASTERDOWN);
	availability_of_replica_reads(node_at(&w, 21002), &s);
	assert_int_equal(s.why, DENIED_STALE);
	assert_has(health(&w).text, "refuses reads");
	assert_int_equal(health(&w).health, HEALTH_WARNING);
	world_end(&w);
}

static void cluster_reads(void **state)
{
	struct world w = cluster_world();
	struct availability s;
	(void)state;
	availability_of_all_writes(w.m, only_deployment(&w), w.now, &s);
	assert_int_equal(s.state, AVAILABILITY_OK);
	cluster_info(&w, 7002, false, 3);
	availability_of_writes(w.m, group_of(&w, 7002), w.now, &s);
	assert_int_equal(s.why, DENIED_CLUSTER);
	availability_of_reads(w.m, group_of(&w, 7002), w.now, &s);
	assert_int_equal(s.state, AVAILABILITY_UNKNOWN);
	config_says(&w, 7002, "cluster-allow-reads-when-down", 0);
	availability_of_reads(w.m, group_of(&w, 7002), w.now, &s);
	assert_int_equal(s.state, AVAILABILITY_REFUSED);
	config_says(&w, 7002, "cluster-allow-reads-when-down", 1);
	availability_of_reads(w.m, group_of(&w, 7002), w.now, &s);
	assert_int_equal(s.state, AVAILABILITY_OK);
	availability_of_writes(w.m, group_of(&w, 7001), w.now, &s);
	assert_int_equal(s.state, AVAILABILITY_OK);
	availability_of_all_writes(w.m, only_deployment(&w), w.now, &s);
	assert_int_equal(s.state, AVAILABILITY_REFUSED);
	assert_string_equal(s.reason, "1 of 3 masters: the cluster is down");
	world_end(&w);
}

/* What it refuses concerns nobody: its keys are another one's, and it has not heard of that yet. */
static void a_master_that_lost_its_slots(void **state)
{
	struct world w = cluster_world();
	(void)state;
	infof(&w, id_at(&w, 7001),
	      INFO_HEAD FULL(1000001, 0, "noeviction", "# Replication\r\nrole:master\r\n"),
	      "cluster", 7001);
	assert_int_equal(health(&w).health, HEALTH_CRITICAL);
	assert_has(health(&w).text, "out of memory");
	cluster_nodes(&w, 7002,
		      LINE_MASTER(CID1, 7001, "", "", 1, "")
			  LINE_MASTER(CID2, 7002, "myself,", "", 4, " 0-10922")
			      LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16383")
				  LINE_SLAVE(CID4, 7004, "", "", CID1, 1)
				      LINE_SLAVE(CID5, 7005, "", "", CID2, 2)
					  LINE_SLAVE(CID6, 7006, "", "", CID3, 3));
	assert_true(health(&w).health < HEALTH_CRITICAL);
	world_end(&w);
}

/* cluster-require-full-coverage no: a node says ok, and counts slots of a failed master. */
static void lost_slots(void **state)
{
	struct world w = cluster_world();
	struct cluster_info_facts facts = {
	    .state_ok = true, .size = 3, .current_epoch = 3, .slots_fail = 5461};
	struct observation o = observe(&w, ASK_CLUSTER_INFO, id_at(&w, 7001));
	(void)state;
	assert_int_equal(health(&w).health, HEALTH_OK);
	o.u.cluster_info = &facts;
	apply(&w, &o);
	assert_has(health(&w).text, "keys of 5461 slots are refused; the others are served");
	assert_int_equal(health(&w).health, HEALTH_CRITICAL);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(memory_full),
	    cmocka_unit_test(memory_nearly_full),
	    cmocka_unit_test(memory_not_full),
	    cmocka_unit_test(memory_without_keys_that_expire),
	    cmocka_unit_test(memory_at_the_brim),
	    cmocka_unit_test(failed_save),
	    cmocka_unit_test(append_only_file),
	    cmocka_unit_test(too_few_replicas),
	    cmocka_unit_test(each_cause_of_an_outage_is_told_once),
	    cmocka_unit_test(bound_not_known),
	    cmocka_unit_test(script_blocks),
	    cmocka_unit_test(a_script_counts_from_the_last_answer),
	    cmocka_unit_test(paused),
	    cmocka_unit_test(who_pauses_ends_it),
	    cmocka_unit_test(all_commands_are_paused),
	    cmocka_unit_test(no_room),
	    cmocka_unit_test(no_room_for_us),
	    cmocka_unit_test(errors_of_others),
	    cmocka_unit_test(first_look),
	    cmocka_unit_test(stale_replica),
	    cmocka_unit_test(cluster_reads),
	    cmocka_unit_test(a_master_that_lost_its_slots),
	    cmocka_unit_test(lost_slots),
	    cmocka_unit_test(paused_and_info_does_not_say),
	    cmocka_unit_test(clients_that_wait_by_themselves),
	    cmocka_unit_test(first_look_at_a_blocked_one),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
