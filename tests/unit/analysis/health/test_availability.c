/* Tests the detection of refused writes and reads, and similar states that are harmless. */
#include "config.h"

#include "analysis/health/availability.h"
#include "analysis/status_line/headline.h"
#include "model/store.h"
#include "model/node_settings.h"
#include "tests/unit/helpers/config_said.h"
#include "tests/unit/helpers/observe.h"
#include "io/redis/parse.h"
#include "io/redis/settings.h"

/* INFO of the master at 21001, whose replica is 21002. */
#define MASTER                                                                                     \
	"# Server\r\nredis_version:7.0.15\r\nredis_mode:standalone\r\nrun_id:%040d\r\n"            \
	"# Replication\r\nrole:master\r\n" LISTED(0, 21002, 10) "master_repl_offset:10\r\n%s"

static struct world standalone_world(void)
{
	struct world w = world_new();
	target(&w, 21001);
	link_up(&w, 21001);
	infof(&w, id_at(&w, 21001), MASTER, 21001, "# Errorstats\r\n");
	link_up(&w, 21002);
	info_replica(&w, 21002, 21001, 10);
	return w;
}

static void apply_master_info(struct world *w, const char *more)
{
	w->now += 1000;
	infof(w, id_at(w, 21001), MASTER, 21001, more);
}

static struct availability writes(const struct world *w)
{
	struct availability s;
	availability_of_writes(w->m, only_deployment(w)->groups[0], &s);
	return s;
}

static struct verdict health(const struct world *w)
{
	struct verdict v;
	health_deployment(w->m, only_deployment(w), w->now, &v);
	return v;
}

static void assert_refused(const struct world *w, enum denial why, const char *text)
{
	struct availability s = writes(w);
	struct verdict v = health(w);
	assert_int_equal(s.state, AVAILABILITY_REFUSED);
	assert_int_equal(s.why, why);
	assert_has(v.text, text);
	assert_int_equal(v.health, HEALTH_CRITICAL);
}

static void assert_served(const struct world *w)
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

static void apply_config(struct world *w, int port, const char *name, int64_t value)
{
	struct observation o = observe(w, ASK_CONFIG, id_at(w, port));
	struct settings_facts facts = {.count = 0};
	settings_clear(&facts);
	for (unsigned c = 0; c < CONFIG_COUNT; c++)
		if (strcmp(server_config_name(c), name) == 0)
			facts.numbers[c] = value;
	o.u.settings = &facts;
	apply(w, &o);
}

static bool config_matters(const struct world *w)
{
	return server_config_matters(w->m, node_at(w, 21001), CONFIG_MIN_REPLICAS);
}

static void refuse_request(struct world *w, int port, enum question q, enum server_error error,
			   const char *phrase)
{
	struct observation o = observe(w, q, id_at(w, port));
	o.answer = ANSWER_REFUSED;
	o.error = error;
	o.text = phrase;
	apply(w, &o);
}

/* --- memory -------------------------------------------------------------------------------------
 */

#define FULL(used, apart, policy, more)                                                            \
	"used_memory:" #used "\r\nmem_not_counted_for_evict:" #apart "\r\nmaxmemory:1000000\r\n"   \
	"maxmemory_policy:" policy "\r\n" more

static void full_memory_refuses_writes(void **state)
{
	struct world w = standalone_world();
	const struct event *e = NULL;
	(void)state;
	apply_master_info(&w, FULL(800000, 0, "noeviction", "# Errorstats\r\n"));
	assert_served(&w);
	apply_master_info(
	    &w, FULL(1000001, 0, "noeviction", "# Errorstats\r\nerrorstat_OOM:count=7\r\n"));
	assert_refused(&w, DENIED_MEMORY,
		       "refuses writes for 0 s: out of memory (maxmemory 977 kB, noeviction)");
	assert_true(writes(&w).refused_per_s > 6.9 && writes(&w).refused_per_s < 7.1);
	assert_int_equal(writes(&w).since_ms, w.now);
	assert_int_equal(count_events(&w, EVENT_WRITES_REFUSED, &e), 1);
	assert_has(e->detail,
		   "out of memory (maxmemory 977 kB, noeviction); 7 commands refused per second");
	assert_int_equal(e->severity, SEVERITY_CRITICAL);
	apply_master_info(
	    &w, FULL(1000001, 0, "noeviction", "# Errorstats\r\nerrorstat_OOM:count=7\r\n"));
	assert_refused(&w, DENIED_MEMORY, "refuses writes for 1 s");
	assert_true(writes(&w).refused_per_s == 0);
	assert_int_equal(events_of(&w, EVENT_WRITES_REFUSED), 1);
	apply_master_info(
	    &w, FULL(500000, 0, "noeviction", "# Errorstats\r\nerrorstat_OOM:count=7\r\n"));
	assert_served(&w);
	assert_int_equal(count_events(&w, EVENT_WRITES_REFUSED_OVER, &e), 1);
	assert_string_equal(e->detail, "after at least 2.0 s"); /* found in the first polls */
	world_end(&w);
}

/* A cache that evicts keys is always full, so it gets no warning. */
static void nearly_full_memory_warns_only_without_eviction(void **state)
{
	struct world w = standalone_world();
	struct verdict v;
	(void)state;
	apply_master_info(&w, FULL(950000, 0, "noeviction", "# Errorstats\r\n"));
	health_group(w.m, only_deployment(&w)->groups[0], w.now, &v);
	assert_int_equal(v.health, HEALTH_WARNING);
	assert_has(v.text, "95 % of maxmemory used: writes are refused when it is full");
	apply_master_info(&w, FULL(950000, 0, "allkeys-lru", "# Errorstats\r\n"));
	health_group(w.m, only_deployment(&w)->groups[0], w.now, &v);
	assert_true(strstr(v.text, "maxmemory") == NULL);
	world_end(&w);
}

/* Replica buffers do not count (evict.c:getMaxmemoryState), and eviction frees memory. */
static void evictable_or_uncounted_memory_allows_writes(void **state)
{
	static const char *const fine[] = {
	    FULL(1200000, 400000, "noeviction", "# Errorstats\r\n"),
	    FULL(1000001, 0, "allkeys-lru", "# Errorstats\r\n"),
	    FULL(1000001, 0, "volatile-lru",
		 "# Errorstats\r\n# Keyspace\r\ndb0:keys=9,expires=3,avg_ttl=0\r\n"),
	    "used_memory:1000001\r\nmaxmemory:0\r\nmaxmemory_policy:noeviction\r\n",
	    /* an OOM error that a script returned by itself */
	    FULL(300000, 0, "noeviction", "# Errorstats\r\nerrorstat_OOM:count=9\r\n"),
	};
	(void)state;
	for (size_t i = 0; i < sizeof(fine) / sizeof(fine[0]); i++) {
		struct world w = standalone_world();
		apply_master_info(&w, fine[i]);
		assert_served(&w);
		assert_int_equal(events_of(&w, EVENT_WRITES_REFUSED), 0);
		world_end(&w);
	}
}

static void volatile_policy_without_ttl_keys_refuses_writes(void **state)
{
	struct world w = standalone_world();
	(void)state;
	apply_master_info(&w, FULL(1000001, 0, "volatile-lru",
				   "# Keyspace\r\ndb0:keys=9,expires=0,avg_ttl=0\r\n"));
	assert_refused(&w, DENIED_MEMORY, "volatile-lru, no key expires");
	world_end(&w);
}

/* The refused client has disconnected, which brings usage just below maxmemory. */
static void oom_errors_near_maxmemory_mean_refused_writes(void **state)
{
	struct world w = standalone_world();
	(void)state;
	apply_master_info(
	    &w, FULL(990000, 0, "noeviction", "# Errorstats\r\nerrorstat_OOM:count=1\r\n"));
	assert_refused(&w, DENIED_MEMORY, "out of memory");
	apply_master_info(
	    &w, FULL(990000, 0, "noeviction", "# Errorstats\r\nerrorstat_OOM:count=1\r\n"));
	assert_refused(&w, DENIED_MEMORY, "out of memory"); /* still reported for one more poll */
	apply_master_info(
	    &w, FULL(990000, 0, "noeviction", "# Errorstats\r\nerrorstat_OOM:count=1\r\n"));
	assert_int_equal(writes(&w).state, AVAILABILITY_OK);
	world_end(&w);
}

/* --- disk ---------------------------------------------------------------------------------------
 */

/* A failed save blocks writes only with save points and stop-writes-on-bgsave-error. */
static void ping_shows_whether_failed_save_blocks_writes(void **state)
{
	struct world w = standalone_world();
	(void)state;
	apply_master_info(
	    &w, "rdb_last_bgsave_status:err\r\naof_enabled:0\r\naof_last_write_status:ok\r\n");
	assert_true(availability_needs_ping(node_at(&w, 21001)));
	assert_int_equal(writes(&w).state, AVAILABILITY_UNKNOWN);
	assert_int_equal(health(&w).health, HEALTH_OK);
	ping(&w, 21001, ERROR_MISCONF);
	assert_refused(
	    &w, DENIED_DISK,
	    "refuses writes for 0 s: its last save to disk failed: BGSAVE once it can write "
	    "to its disk again");
	assert_int_equal(node_at(&w, 21001)->refused, ASK_NONE);
	ping(&w, 21001, ERROR_NONE);
	assert_int_equal(writes(&w).state, AVAILABILITY_OK);
	assert_int_equal(health(&w).health, HEALTH_WARNING);
	assert_has(health(&w).text, "last save to disk failed; it accepts writes");
	apply_master_info(&w, "rdb_last_bgsave_status:ok\r\n");
	assert_served(&w);
	assert_false(availability_needs_ping(node_at(&w, 21001)));
	/* The earlier PING reply does not apply to a new failure. */
	apply_master_info(&w, "rdb_last_bgsave_status:err\r\n");
	assert_int_equal(writes(&w).state, AVAILABILITY_UNKNOWN);
	world_end(&w);
}

static void aof_write_error_refuses_writes(void **state)
{
	struct world w = standalone_world();
	(void)state;
	apply_master_info(&w, "aof_enabled:0\r\naof_last_write_status:err\r\n");
	assert_served(&w);
	apply_master_info(&w, "aof_enabled:1\r\naof_last_write_status:err\r\n");
	assert_refused(&w, DENIED_DISK,
		       "it cannot write its append-only file: let it write to its disk again");
	world_end(&w);
}

/* --- replicas -----------------------------------------------------------------------------------
 */

static void unmet_min_replicas_refuses_writes(void **state)
{
	struct world w = standalone_world();
	(void)state;
	assert_false(config_matters(&w));
	apply_master_info(&w, "min_slaves_good_slaves:0\r\n");
	assert_refused(&w, DENIED_REPLICAS,
		       "too few replicas: 0 in sync, min-replicas-to-write needs more");
	apply_master_info(&w, "min_slaves_good_slaves:1\r\n");
	assert_true(config_matters(&w));
	apply_config(&w, 21001, "min-replicas-to-write", 1);
	assert_served(&w);
	apply_config(&w, 21001, "min-replicas-to-write", 2);
	assert_refused(&w, DENIED_REPLICAS,
		       "too few replicas: 1 in sync, min-replicas-to-write is 2");
	world_end(&w);
}

static void each_outage_cause_is_logged_once(void **state)
{
	static const char disk[] = "aof_enabled:1\r\naof_last_write_status:err\r\n";
	struct world w = standalone_world();
	int64_t began_ms;
	(void)state;
	apply_master_info(&w, disk);
	began_ms = group_of(&w, 21001)->writes.said_ms;
	for (int i = 0; i < 2; i++) {
		apply_master_info(&w, "min_slaves_good_slaves:0\r\n");
		apply_master_info(&w, disk);
	}
	assert_int_equal(events_of(&w, EVENT_WRITES_REFUSED), 2);
	assert_int_equal(events_of(&w, EVENT_WRITES_REFUSED_OVER), 0);
	assert_int_equal(group_of(&w, 21001)->writes.said_ms, began_ms);
	world_end(&w);
}

/* If CONFIG GET is forbidden, only a growing NOREPLICAS counter proves that writes are refused. */
static void error_counter_decides_if_min_replicas_is_unknown(void **state)
{
	struct world w = standalone_world();
	(void)state;
	apply_master_info(
	    &w, "min_slaves_good_slaves:1\r\n# Errorstats\r\nerrorstat_NOREPLICAS:count=5\r\n");
	refuse_request(&w, 21001, ASK_CONFIG, ERROR_NOPERM, "NOPERM no");
	apply_master_info(
	    &w, "min_slaves_good_slaves:1\r\n# Errorstats\r\nerrorstat_NOREPLICAS:count=5\r\n");
	apply_master_info(
	    &w, "min_slaves_good_slaves:1\r\n# Errorstats\r\nerrorstat_NOREPLICAS:count=5\r\n");
	assert_int_equal(writes(&w).state, AVAILABILITY_UNKNOWN);
	assert_has(writes(&w).reason, "1 replicas in sync; unknown");
	assert_int_equal(health(&w).health, HEALTH_OK);
	assert_int_equal(events_of(&w, EVENT_REFUSED), 0);
	apply_master_info(
	    &w, "min_slaves_good_slaves:1\r\n# Errorstats\r\nerrorstat_NOREPLICAS:count=6\r\n");
	assert_refused(&w, DENIED_REPLICAS, "1 in sync, min-replicas-to-write needs more");
	world_end(&w);
}

/* --- scripts, pauses and maxclients ----------------------------------------------------------- */

static void busy_script_on_master_refuses_writes(void **state)
{
	struct world w = standalone_world();
	(void)state;
	w.now += 1000;
	refuse_request(&w, 21001, ASK_INFO, ERROR_BUSY, "BUSY Redis is busy running a script.");
	assert_refused(&w, DENIED_BUSY, "serves no client for 1 s: a script blocks it");
	assert_int_equal(events_of(&w, EVENT_WRITES_REFUSED), 1);
	apply_master_info(
	    &w, "# Errorstats\r\nerrorstat_BUSY:count=1\r\n"); /* caused by redoubt's own INFO */
	assert_served(&w);
	assert_true(writes(&w).refused_per_s == 0);
	/* A blocked replica does not affect writes. */
	refuse_request(&w, 21002, ASK_INFO, ERROR_BUSY, "BUSY Redis is busy running a script.");
	assert_int_equal(writes(&w).state, AVAILABILITY_OK);
	assert_int_equal(health(&w).health, HEALTH_WARNING);
	world_end(&w);
}

/* The stall is dated from the last reply, even if writes were already paused before BUSY. */
static void script_outage_starts_at_last_reply(void **state)
{
	struct world w = standalone_world();
	(void)state;
	for (int i = 0; i < 3; i++)
		apply_master_info(&w, "paused_reason:client_pause\r\npaused_actions:write\r\n");
	assert_int_equal(writes(&w).state, AVAILABILITY_REFUSED);
	w.now += 1000;
	refuse_request(&w, 21001, ASK_INFO, ERROR_BUSY, "BUSY Redis is busy running a script.");
	assert_refused(&w, DENIED_BUSY, "serves no client for 1 s: a script blocks it");
	world_end(&w);
}

static void only_lasting_pause_is_an_outage(void **state)
{
	static const char client[] = "paused_reason:client_pause\r\npaused_actions:write\r\n";
	struct world w = standalone_world();
	(void)state;
	apply_master_info(&w, client);
	assert_int_equal(health(&w).health, HEALTH_WARNING);
	apply_master_info(&w, "paused_reason:none\r\npaused_actions:none\r\n");
	assert_served(&w);
	assert_int_equal(events_of(&w, EVENT_WRITES_REFUSED), 0); /* too short to be logged */
	apply_master_info(&w, client);
	apply_master_info(&w, client);
	assert_refused(&w, DENIED_PAUSE, "writes paused 1 s: end the pause with CLIENT UNPAUSE");
	apply_master_info(&w, "master_failover_state:waiting-for-sync\r\n");
	assert_refused(&w, DENIED_PAUSE, "writes paused 2 s: end the pause with FAILOVER ABORT");
	world_end(&w);
}

/* CLIENT PAUSE ALL: not even INFO is answered, nor CLIENT UNPAUSE. */
static void pause_all_blocks_reads_and_writes(void **state)
{
	struct world w = standalone_world();
	struct link_facts silent = {.state = LINK_SILENT};
	struct observation o;
	(void)state;
	apply_master_info(&w, "");
	w.now += 3000;
	link_state(&w, id_at(&w, 21001), LINK_SILENT, "no reply within 2 s");
	assert_has(health(&w).text, "no reply for 3 s");
	w.now += 1000;
	o = observe(&w, ASK_LINK, id_at(&w, 21001));
	o.error = ERROR_PAUSED;
	o.text = "no reply to any command: CLIENT PAUSE ALL";
	o.u.link = &silent;
	apply(&w, &o);
	assert_refused(&w, DENIED_PAUSE, "reads and writes paused 4 s: do not restart it");
	world_end(&w);
}

/* CLIENT UNPAUSE ends only a pause from CLIENT PAUSE. */
static void pause_advice_depends_on_pause_reason(void **state)
{
	static const struct {
		const char *info, *phrase;
	} cases[] = {
	    {"paused_reason:shutdown_in_progress\r\n",
	     "writes paused 3 s: end the pause with SHUTDOWN ABORT"},
	    /* Redis reports no paused_reason. */
	    {"shutdown_in_milliseconds:7400\r\n",
	     "writes paused 3 s: end the pause with SHUTDOWN ABORT"},
	    {"paused_reason:slot_migration_in_progress\r\n",
	     "writes paused 3 s: wait up to 7 s for the pause to end"},
	    {"paused_reason:failover_in_progress\r\n",
	     "writes paused 3 s: wait up to 7 s for the pause to end"},
	};
	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct world w = standalone_world();
		char info[120];
		snprintf(info, sizeof(info), "%spaused_actions:write\r\n", cases[i].info);
		for (int k = 0; k < 4; k++)
			apply_master_info(&w, info);
		assert_refused(&w, DENIED_PAUSE, cases[i].phrase);
		struct verdict v;
		struct headline h;
		health_deployment(w.m, only_deployment(&w), w.now, &v);
		headline_of_screen(w.m, only_deployment(&w), &v, NULL, w.now, &h);
		assert_int_equal(h.waits, strstr(cases[i].phrase, "wait up to") != NULL);
		apply_master_info(&w, "");
		assert_served(&w);
		world_end(&w);
	}
}

/* A snapshot polls only twice. A shutdown whose start was seen may take longer. */
static void earlier_shutdown_pause_takes_two_polls(void **state)
{
	static const char pause[] = "shutdown_in_milliseconds:7400\r\n";
	struct world w = world_new();
	(void)state;
	target(&w, 21001);
	link_up(&w, 21001);
	apply_master_info(&w, pause);
	apply_master_info(&w, pause);
	assert_int_equal(writes(&w).state, AVAILABILITY_REFUSED);
	apply_master_info(&w, "");
	apply_master_info(&w, pause);
	apply_master_info(&w, pause);
	assert_int_equal(writes(&w).state, AVAILABILITY_DEGRADED);
	world_end(&w);
}

/* Applies a CLIENT LIST reply through the real parser. */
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

static bool needs_client_list(const struct world *w)
{
	return availability_needs_client_list(node_at(w, 21001), w->now);
}

static void client_list_reveals_pause(void **state)
{
	struct world w = standalone_world();
	(void)state;
	apply_master_info(&w, BLOCKED(0, 10));
	assert_false(needs_client_list(&w));
	apply_master_info(&w, BLOCKED(1, 10));
	assert_true(needs_client_list(&w));
	client_list(&w, CLIENT("N", "client|list") CLIENT("b", "set"));
	assert_int_equal(health(&w).health, HEALTH_WARNING);
	apply_master_info(&w, BLOCKED(1, 10));
	client_list(&w, CLIENT("N", "client|list") CLIENT("b", "set"));
	assert_refused(&w, DENIED_PAUSE, "writes paused 1 s: end the pause with CLIENT UNPAUSE");
	apply_master_info(&w, BLOCKED(0, 10)); /* the client timed out, and will retry */
	assert_refused(&w, DENIED_PAUSE, "writes paused 2 s");
	apply_master_info(&w, BLOCKED(1, 11));
	assert_served(&w);
	world_end(&w);
}

/* Applies a reply to COMMAND INFO with up to two flags. Without flags, the command is unknown. */
static void describe(struct world *w, const char *name, const char *flag, const char *other)
{
	struct parser *parser = parser_new();
	struct reply words[2] = {{.type = REPLY_STATUS, .str = flag, .len = strlen(flag)},
				 {.type = REPLY_STATUS, .str = other, .len = strlen(other)}};
	struct reply nil = {.type = REPLY_NIL};
	struct reply flags = {.type = REPLY_ARRAY,
			      .elements = (struct reply *[]){words, words + 1},
			      .element_count = 2};
	struct reply command = {.type = REPLY_ARRAY,
				.elements = (struct reply *[]){&nil, &nil, &flags},
				.element_count = 3};
	struct reply reply = {.type = REPLY_ARRAY,
			      .elements = (struct reply *[]){flag[0] ? &command : &nil},
			      .element_count = 1};
	struct observation o = observe(w, ASK_COMMAND_INFO, id_at(w, 21001));

	o.arg = name;
	parse_reply(parser, &reply, &o);
	apply(w, &o);
	parser_free(parser);
}

static void unlisted_command_proves_a_pause_only_by_the_servers_word(void **state)
{
	struct world w = standalone_world();
	(void)state;
	apply_master_info(&w, BLOCKED(4, 10));
	describe(&w, "newblock", "write", "blocking");
	describe(&w, "nobodyknows", "", "");
	describe(&w, "modulewrite", "write", "module");
	refuse_request(&w, 21001, ASK_COMMAND_INFO, ERROR_NOPERM, "NOPERM no");
	client_list(&w, CLIENT("b", "newblock") CLIENT("b", "nobodyknows")
			    CLIENT("b", "modulewrite") CLIENT("b", "newwrite"));
	assert_served(&w);
	assert_false(needs_client_list(&w));
	describe(&w, "newwrite", "write", "fast");
	assert_true(needs_client_list(&w));
	client_list(&w, CLIENT("b", "newblock") CLIENT("b", "newwrite"));
	assert_int_not_equal(node_at(&w, 21001)->denials.paused_ms, 0);
	world_end(&w);
}

/* Blocked workers are normal. CLIENT LIST is sent once, and again only when writes stop. */
static void blocking_commands_are_not_a_pause(void **state)
{
	struct world w = standalone_world();
	(void)state;
	apply_master_info(&w, BLOCKED(3, 10));
	assert_true(needs_client_list(&w));
	client_list(&w, CLIENT("b", "blpop") CLIENT("b", "xreadgroup") CLIENT("b", "ft.search"));
	assert_int_equal(writes(&w).state, AVAILABILITY_OK);
	/* In Valkey 8.0, CLUSTER SETSLOT blocks until it is replicated. */
	client_list(&w,
		    CLIENT("b", "blpop") CLIENT("b", "ft.search") CLIENT("b", "cluster|setslot"));
	apply_master_info(&w, BLOCKED(3, 10));
	assert_false(needs_client_list(&w));
	apply_master_info(&w, BLOCKED(3, 15));
	assert_false(needs_client_list(&w));
	apply_master_info(&w, BLOCKED(3, 15));
	assert_true(needs_client_list(&w));
	assert_served(&w);
	refuse_request(&w, 21001, ASK_CLIENTS, ERROR_NOPERM, "NOPERM no");
	apply_master_info(&w, BLOCKED(9, 15));
	assert_false(needs_client_list(&w));
	assert_served(&w);
	world_end(&w);
}

#define CLIENTS(clients, rejected)                                                                 \
	"connected_clients:" #clients "\r\nconnected_slaves:1\r\nmaxclients:100\r\n"               \
	"rejected_connections:" #rejected "\r\n"

static void maxclients_refuses_new_clients(void **state)
{
	struct world w = standalone_world();
	(void)state;
	apply_master_info(&w, CLIENTS(98, 3));
	assert_served(&w);
	apply_master_info(&w, CLIENTS(99, 3));
	assert_int_equal(health(&w).health, HEALTH_WARNING);
	apply_master_info(&w, CLIENTS(99, 4));
	assert_refused(&w, DENIED_FULL, "refuses new clients for 0 s: full");
	apply_master_info(&w, CLIENTS(40, 4));
	assert_served(&w);
	apply_master_info(&w, CLIENTS(40, 9)); /* protected mode turns clients away, too */
	assert_served(&w);
	world_end(&w);
}

#define WITH_PRIORITY(clients, rejected)                                                           \
	CLIENTS(clients, rejected) "connected_priority_clients:1\r\n"

static void reserved_connections_are_not_free(void **state)
{
	struct world w = standalone_world();
	(void)state;
	apply_master_info(&w, WITH_PRIORITY(60, 0));
	apply_array_reply(&w, 21001, ASK_CONFIG, "maxclients-reserved,40");
	assert_int_equal(health(&w).health, HEALTH_OK); /* it needs priority-subnets too */
	apply_array_reply(&w, 21001, ASK_CONFIG, "priority-subnets,10.0.0.0/8");
	assert_int_equal(health(&w).health, HEALTH_WARNING);
	apply_master_info(&w, WITH_PRIORITY(60, 1));
	assert_refused(&w, DENIED_FULL, "taken or reserved");
	apply_master_info(&w, WITH_PRIORITY(20, 1));
	assert_served(&w);
	world_end(&w);
}

static void refusals_reveal_an_unread_reserve(void **state)
{
	struct world w = standalone_world();
	(void)state;
	apply_array_reply(&w, 21001, ASK_CONFIG, "protected-mode,no");
	apply_master_info(&w, WITH_PRIORITY(60, 0));
	assert_served(&w);
	apply_master_info(&w, WITH_PRIORITY(60, 5));
	assert_refused(&w, DENIED_FULL, "maxclients-reserved");
	world_end(&w);
}

static void own_rejected_connection_reveals_maxclients(void **state)
{
	struct link_facts facts = {.state = LINK_FAILED};
	struct world w = standalone_world();
	struct observation o = observe(&w, ASK_LINK, id_at(&w, 21001));
	(void)state;
	o.u.link = &facts;
	o.error = ERROR_MAXCLIENTS;
	o.text = "ERR max number of clients reached";
	apply(&w, &o);
	assert_refused(&w, DENIED_FULL, "refuses new clients for 0 s: full: maxclients reached");
	world_end(&w);
}

/* --- no refusal at all --------------------------------------------------------------------------
 */

/* Errors from bad commands, and READONLY at a replica, are not an outage. */
static void unrelated_errors_are_not_an_outage(void **state)
{
	struct world w = standalone_world();
	(void)state;
	apply_master_info(
	    &w, "# Errorstats\r\nerrorstat_ERR:count=900\r\nerrorstat_WRONGTYPE:count=10\r\n"
		"errorstat_READONLY:count=3\r\nerrorstat_NOREPLICAS:count=3\r\n");
	assert_served(&w);
	infof(&w, id_at(&w, 21002),
	      INFO_HEAD "# "
			"Replication\r\nrole:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:"
			"21001\r\n" INFO_LINKED "# Errorstats\r\nerrorstat_READONLY:count=70\r\n",
	      "standalone", 21002);
	assert_served(&w);
	world_end(&w);
}

static void outage_at_first_poll_has_no_start_time(void **state)
{
	struct world w = world_new();
	(void)state;
	target(&w, 21001);
	link_up(&w, 21001);
	infof(&w, id_at(&w, 21001), MASTER, 21001, FULL(1000001, 0, "noeviction", ""));
	/* The start of the outage is unknown. */
	assert_refused(&w, DENIED_MEMORY, "refuses writes: out of memory");
	assert_int_equal(writes(&w).since_ms, 0);
	assert_true(writes(&w).refused_per_s < 0);
	world_end(&w);
}

/* The BUSY error is all that is known about the server. */
static void busy_server_at_first_poll_is_critical(void **state)
{
	struct world w = world_new();
	struct availability s;
	(void)state;
	target(&w, 21001);
	link_up(&w, 21001);
	refuse_request(&w, 21001, ASK_INFO, ERROR_BUSY, "BUSY Redis is busy running a script.");
	assert_int_equal(health(&w).health, HEALTH_CRITICAL);
	assert_has(health(&w).text, "serves no client: a script blocks it");
	assert_true(node_refuses_all_clients(node_at(&w, 21001)));
	availability_of_all_writes(w.m, only_deployment(&w), NULL, &s);
	assert_int_equal(s.why, DENIED_BUSY);
	world_end(&w);
}

/* --- reads --------------------------------------------------------------------------------------
 */

static void masterdown_reply_means_refused_reads(void **state)
{
	struct world w = standalone_world();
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

static void reads_in_down_cluster_depend_on_setting(void **state)
{
	struct world w = cluster_world();
	struct availability s;
	(void)state;
	availability_of_all_writes(w.m, only_deployment(&w), NULL, &s);
	assert_int_equal(s.state, AVAILABILITY_OK);
	cluster_info(&w, 7002, false, 3);
	availability_of_writes(w.m, group_of(&w, 7002), &s);
	assert_int_equal(s.why, DENIED_CLUSTER);
	availability_of_reads(w.m, group_of(&w, 7002), &s);
	assert_int_equal(s.state, AVAILABILITY_UNKNOWN);
	apply_config(&w, 7002, "cluster-allow-reads-when-down", 0);
	availability_of_reads(w.m, group_of(&w, 7002), &s);
	assert_int_equal(s.state, AVAILABILITY_REFUSED);
	apply_config(&w, 7002, "cluster-allow-reads-when-down", 1);
	availability_of_reads(w.m, group_of(&w, 7002), &s);
	assert_int_equal(s.state, AVAILABILITY_OK);
	availability_of_writes(w.m, group_of(&w, 7001), &s);
	assert_int_equal(s.state, AVAILABILITY_OK);
	availability_of_all_writes(w.m, only_deployment(&w), NULL, &s);
	assert_int_equal(s.state, AVAILABILITY_REFUSED);
	assert_string_equal(s.reason, "1 of 3 masters: the cluster is down");
	/* Masters that fail for another reason are counted apart. */
	link_lost(&w, 7001);
	node_get(w.m, id_at(&w, 7001))->said_down = true;
	availability_of_all_writes(w.m, only_deployment(&w), NULL, &s);
	assert_string_equal(s.reason, "1 of 3 masters is down; writes fail on 1 more");
	world_end(&w);
}

/* Another master owns the slots now, so no client is affected by this master's refusals. */
static void full_master_without_slots_is_not_critical(void **state)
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

/* With cluster-require-full-coverage no, a node reports both state ok and failed slots. */
static void failed_slots_are_critical_despite_state_ok(void **state)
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
	    cmocka_unit_test(full_memory_refuses_writes),
	    cmocka_unit_test(nearly_full_memory_warns_only_without_eviction),
	    cmocka_unit_test(evictable_or_uncounted_memory_allows_writes),
	    cmocka_unit_test(volatile_policy_without_ttl_keys_refuses_writes),
	    cmocka_unit_test(oom_errors_near_maxmemory_mean_refused_writes),
	    cmocka_unit_test(ping_shows_whether_failed_save_blocks_writes),
	    cmocka_unit_test(aof_write_error_refuses_writes),
	    cmocka_unit_test(unmet_min_replicas_refuses_writes),
	    cmocka_unit_test(each_outage_cause_is_logged_once),
	    cmocka_unit_test(error_counter_decides_if_min_replicas_is_unknown),
	    cmocka_unit_test(busy_script_on_master_refuses_writes),
	    cmocka_unit_test(script_outage_starts_at_last_reply),
	    cmocka_unit_test(only_lasting_pause_is_an_outage),
	    cmocka_unit_test(pause_advice_depends_on_pause_reason),
	    cmocka_unit_test(earlier_shutdown_pause_takes_two_polls),
	    cmocka_unit_test(pause_all_blocks_reads_and_writes),
	    cmocka_unit_test(maxclients_refuses_new_clients),
	    cmocka_unit_test(reserved_connections_are_not_free),
	    cmocka_unit_test(refusals_reveal_an_unread_reserve),
	    cmocka_unit_test(own_rejected_connection_reveals_maxclients),
	    cmocka_unit_test(unrelated_errors_are_not_an_outage),
	    cmocka_unit_test(outage_at_first_poll_has_no_start_time),
	    cmocka_unit_test(masterdown_reply_means_refused_reads),
	    cmocka_unit_test(reads_in_down_cluster_depend_on_setting),
	    cmocka_unit_test(full_master_without_slots_is_not_critical),
	    cmocka_unit_test(failed_slots_are_critical_despite_state_ok),
	    cmocka_unit_test(client_list_reveals_pause),
	    cmocka_unit_test(blocking_commands_are_not_a_pause),
	    cmocka_unit_test(unlisted_command_proves_a_pause_only_by_the_servers_word),
	    cmocka_unit_test(busy_server_at_first_poll_is_critical),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
