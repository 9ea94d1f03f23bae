/* Rules on a single server: memory, clients, saving. */
#include "features/doctor/rules.h"

#include <inttypes.h>
#include <string.h>

#include "analysis/copies/copies.h"
#include "analysis/drift/differences.h"
#include "base/text.h"
#include "base/units.h"
#include "model/clients/client_errors.h"
#include "analysis/health/availability.h"
#include "model/server_kind.h"
#include "model/replication/rdb_version.h"
#include "analysis/state/server_state.h"

#define HIT_RATE_LEAST  80 /* percent */
#define READS_LEAST     10000
#define CLIENTS_MOST    90 /* percent of maxclients */
#define UNSAVED_LEAST_S 3600
#define CLOCKS_APART_MS 1000

static bool memory_short(const struct doctor_ctx *e, const struct node *n, char *text)
{
	int percent = doctor_is_data_node(n) ? maxmemory_warning_percent(n) : 0;

	(void)e;
	/* A replica ignores maxmemory; the rule successor-worse reports usage above 100 %. */
	if (percent <= 0 || (server_last_role(n) == ROLE_REPLICA && percent > 100))
		return false;
	text_format(text, FINDING_TEXT_BYTES, "%d %% of maxmemory is used, and nothing is evicted",
		    percent);
	return true;
}

static bool memory_unlimited(const struct doctor_ctx *e, const struct node *n, char *text)
{
	char used[UNITS_BYTES];

	(void)e;
	if (!doctor_is_data_node(n) || n->info.maxmemory_bytes != 0)
		return false;
	text_format(text, FINDING_TEXT_BYTES, "no maxmemory, %s used",
		    units_bytes(n->info.used_memory_bytes, used));
	return true;
}

static bool hit_rate_low(const struct doctor_ctx *e, const struct node *n, char *text)
{
	double hits = (double)n->info.keyspace_hits, reads = hits + (double)n->info.keyspace_misses,
	       percent;

	(void)e;
	if (!doctor_is_data_node(n) || hits < 0 || n->info.keyspace_misses < 0 ||
	    reads < READS_LEAST || 100 * hits >= HIT_RATE_LEAST * reads)
		return false;
	percent = units_percent(hits, reads);
	/* Do not round 79.6 up to 80: the rule is about rates below 80 %. */
	text_format(text, FINDING_TEXT_BYTES, "%.0f %% of reads find their key",
		    percent > HIT_RATE_LEAST - 1 ? HIT_RATE_LEAST - 1 : percent);
	return true;
}

static bool rejected_connections(const struct doctor_ctx *e, const struct node *n, char *text)
{
	(void)e;
	if (!doctor_is_data_node(n) || n->info.rejected_connections <= 0)
		return false;
	text_format(text, FINDING_TEXT_BYTES,
		    "%" PRId64 " connections were refused since it started: %smaxclients %" PRId64,
		    n->info.rejected_connections,
		    clients_refused_by_protected_mode(n) ? "by protected mode, or " : "",
		    n->info.maxclients);
	return true;
}

static bool near_maxclients(const struct doctor_ctx *e, const struct node *n, char *text)
{
	(void)e;
	if (!doctor_is_data_node(n) || n->info.maxclients <= 0 ||
	    (double)n->info.connected_clients * 100 <= (double)n->info.maxclients * CLIENTS_MOST)
		return false;
	text_format(text, FINDING_TEXT_BYTES,
		    "%" PRId64 " of %" PRId64 " clients, %" PRId64 " of them blocked",
		    n->info.connected_clients, n->info.maxclients,
		    n->info.blocked_clients > 0 ? n->info.blocked_clients : 0);
	return true;
}

static bool failed(const char *status)
{
	return status[0] && strcmp(status, "ok") != 0;
}

static bool cannot_save(const struct doctor_ctx *e, const struct node *n, char *text)
{
	bool rdb = failed(n->info.rdb_last_bgsave_status),
	     aof = failed(n->info.aof_last_write_status);

	(void)e;
	if (!doctor_is_data_node(n) || (!rdb && !aof))
		return false;
	text_format(text, FINDING_TEXT_BYTES, "the last %s failed",
		    rdb ? "save (RDB)" : "write to its append-only file");
	return true;
}

/*
 * True if both AOF and RDB saves are off. If the save setting is unreadable, an hour of uptime with
 * changes but no save counts as off.
 */
static bool never_saves(const struct node *n)
{
	bool is_known, saves = server_config_of(n, CONFIG_SAVES, &is_known) != 0;

	if (n->info.aof_enabled != 0 || is_known)
		return n->info.aof_enabled == 0 && !saves;
	return n->info.rdb_saves == 0 && n->info.uptime_s >= UNSAVED_LEAST_S &&
	       n->info.rdb_changes_since_last_save > 0;
}

/*
 * INFO does not show whether a dump.rdb exists, so a new server gets this finding too. For masters
 * with replicas, data_loss.c has better evidence.
 */
static bool started_with_new_aof(const struct doctor_ctx *e, const struct node *n, char *text)
{
	const struct info_facts *f = &n->info;
	char age[UNITS_BYTES];

	(void)e;
	if (!doctor_is_data_node(n) || !server_started_with_empty_aof(n))
		return false;
	text_format(
	    text, FINDING_TEXT_BYTES,
	    "started empty %s ago with a new append-only file; a dump.rdb is not loaded then",
	    units_age(f->uptime_s * 1000, age));
	return true;
}

static bool preloads_backup(const struct doctor_ctx *e, const struct node *n, char *text)
{
	(void)e;
	if (!doctor_is_data_node(n) || !copy_preload_hides_files(n))
		return false;
	text_format(text, FINDING_TEXT_BYTES,
		    "preload-file is set: a restart loads that backup, not the current data");
	return true;
}

/* A master without persistence loses its data in a restart, and its replicas copy that loss. */
static bool saves_nothing(const struct doctor_ctx *e, const struct group *g, char *text)
{
	const struct node *n = doctor_master_of(e, g);
	char keys[UNITS_BYTES];

	if (!n || n->info.keys <= 0 || !doctor_master_has_replicas(g, n) || !never_saves(n))
		return false;
	text_format(text, FINDING_TEXT_BYTES,
		    "%s key%s, and nothing is saved: a restart loses %s, on its replicas too",
		    units_count((double)n->info.keys, keys), n->info.keys == 1 ? "" : "s",
		    n->info.keys == 1 ? "it" : "them");
	return true;
}

static void advise_save_points(const struct doctor_ctx *e, const struct group *g, char *advice)
{
	char points[SETTING_VALUE_BYTES];

	if (group_replica_save_points(e->m, g, points))
		text_format(advice, FINDING_ADVICE_BYTES,
			    "CONFIG SET save '%s' as on its replicas, then <rewrite>", points);
}

static bool versions_apart(const struct doctor_ctx *e, const struct group *g, char *text)
{
	const struct node *master = doctor_master_of(e, g);

	FOR_EACH_MEMBER(n, e->m, g) {
		if (!master || !doctor_is_data_node(n) || !rdb_can_load(n, master) ||
		    (strcmp(server_release(n), server_release(master)) == 0 &&
		     n->info.valkey == master->info.valkey))
			continue;
		text_format(text, FINDING_TEXT_BYTES, "the master runs %s, a replica %s",
			    server_release(master), server_release(n));
		return true;
	}
	return false;
}

/* Returns the offset of n's clock from redoubt's; only differences between nodes are meaningful. */
static int64_t clock_offset_ms(const struct node *n)
{
	return n->info.server_time_us / 1000 - n->info_at_ms;
}

static bool clocks_apart(const struct doctor_ctx *e, char *text)
{
	const struct node *least = NULL, *most = NULL;
	char apart[UNITS_BYTES], a[ENDPOINT_TEXT_BYTES], b[ENDPOINT_TEXT_BYTES];

	FOR_EACH_NODE(n, e->m, e->d->id) {
		if (!node_answers(n) || n->info.server_time_us <= 0)
			continue;
		if (!least || clock_offset_ms(n) < clock_offset_ms(least))
			least = n;
		if (!most || clock_offset_ms(n) > clock_offset_ms(most))
			most = n;
	}
	if (!most || clock_offset_ms(most) - clock_offset_ms(least) <= CLOCKS_APART_MS)
		return false;
	text_format(text, FINDING_TEXT_BYTES, "the clock of %s is %s ahead of that of %s",
		    endpoint_format(&most->addr, a),
		    units_duration(clock_offset_ms(most) - clock_offset_ms(least), apart),
		    endpoint_format(&least->addr, b));
	return true;
}

static const struct doctor_rule rules[] = {
    {.id = "save-fails",
     .severity = FINDING_CRITICAL,
     .topic = FINDING_PRESENT,
     .what = "a server cannot save its data",
     .why = "A crash loses the unsaved data. By default, a master that cannot save also refuses "
	    "writes.",
     .advice = "check its disk (df -h) and its log, then BGSAVE. If the log shows \"Cannot "
	       "allocate memory\", run sysctl vm.overcommit_memory=1 first",
     .source = "rdb.c:backgroundSaveDoneHandler",
     .of_node = cannot_save},
    {.id = "memory-short",
     .severity = FINDING_WARNING,
     .topic = FINDING_PRESENT,
     .what = "memory is nearly full, and the server evicts nothing",
     .why = "At maxmemory, the server refuses writes.",
     .advice = "CONFIG SET maxmemory <bytes>, or UNLINK keys",
     .when = WHEN_KEYS_FILL_MEMORY,
     .other_advice = "buffers fill it, not keys: the recovery plan (!) says how to free them",
     .source = "https://redis.io/docs/latest/develop/reference/eviction/",
     .of_node = memory_short},
    {.id = "clients-refused",
     .severity = FINDING_WARNING,
     .topic = FINDING_PAST,
     .what = "connections were refused because of maxclients",
     .why = "Some or all applications get connection errors.",
     .advice = "CONFIG SET maxclients <more>, and look for clients that never close (CLIENT LIST)",
     .source = "networking.c:acceptCommonHandler",
     .of_node = rejected_connections},
    {.id = "clients-many",
     .severity = FINDING_WARNING,
     .topic = FINDING_PRESENT,
     .what = "more than 90 % of maxclients are connected",
     .why = "At maxclients, the server refuses new clients, Sentinels and replicas.",
     .advice = "CONFIG SET maxclients <more>, and look for clients that never close (CLIENT LIST)",
     .source = "networking.c:acceptCommonHandler",
     .of_node = near_maxclients},
    {.id = "nothing-saved",
     .severity = FINDING_WARNING,
     .what = "a master saves nothing",
     .why = "If the master restarts before it is detected as down, it returns empty or with an old "
	    "file. Its replicas then copy the empty or old data.",
     .advice = "CONFIG SET appendonly yes, then <rewrite> to keep the setting. Without AOF, "
	       "disable automatic restarts of the server, and stop it only with SHUTDOWN SAVE",
     .simpler_advice = advise_save_points,
     .source = "https://redis.io/docs/latest/operate/oss_and_stack/management/replication/",
     .of_group = saves_nothing},
    {.id = "preload-file",
     .severity = FINDING_WARNING,
     .what = "a server was started from a backup with preload-file",
     .why = "Each start with that setting loads the backup again, and discards the append-only "
	    "file. If the server is a master, its replicas revert to the backup too.",
     .advice = "remove preload-file from its configuration file and command line; this finding "
	       "stays until the server restarts",
     .source = "server.c:loadDataFromDisk",
     .of_node = preloads_backup},
    {.id = "aof-new",
     .severity = FINDING_INFO,
     .topic = FINDING_PAST,
     .what = "a master without replicas started empty in the last 15 minutes, with a new "
	     "append-only file",
     .why = "If appendonly was off before the restart, the old keys are only in dump.rdb. The next "
	    "save "
	    "overwrites that file.",
     .advice = "if the server had keys before, back up dump.rdb now. Start the server from that "
	       "file with appendonly no, then CONFIG SET appendonly yes",
     .source = "server.c:loadDataFromDisk",
     .of_node = started_with_new_aof},
    {.id = "clocks-apart",
     .severity = FINDING_WARNING,
     .what = "the clocks of two servers are more than 1 s apart",
     .why = "Keys expire at different times, and log timestamps do not match.",
     .advice = "start chrony or another time service on each host",
     .source = "https://redis.io/docs/latest/commands/expire/",
     .of_all = clocks_apart},
    {.id = "memory-unlimited",
     .severity = FINDING_INFO,
     .what = "maxmemory is not set",
     .why = "Without a limit, the server can fill the host's memory, and the kernel then kills it.",
     .advice = "CONFIG SET maxmemory <bytes>: above its current use, but leave RAM free for saving",
     .source = "https://redis.io/docs/latest/develop/reference/eviction/",
     .of_node = memory_unlimited},
    {.id = "hit-rate-low",
     .severity = FINDING_INFO,
     .topic = FINDING_PRESENT,
     .what = "fewer than 80 % of reads find their key",
     .why = "A cache that misses often costs more than it saves.",
     .advice = "check how long keys live and whether they are evicted (INFO stats: evicted_keys)",
     .source = "https://redis.io/docs/latest/commands/info/",
     .of_node = hit_rate_low},
    {.id = "versions-apart",
     .severity = FINDING_INFO,
     .what = "a master and its replicas run different versions",
     .why = "After a failover, an older server may be unable to replicate from a newer master.",
     .advice = "upgrade replicas first, then the master",
     .source = "rdb.c:rdbLoadRio",
     .of_group = versions_apart},
};

const struct rule_file node_rules = {
    .subject = "Servers", .rules = rules, .count = sizeof(rules) / sizeof(rules[0])};
