/* Tests upgrade paths, redaction of the cluster bus secret, and the cost of a restart. */
#include "config.h"

#include "tests/unit/helpers/config_said.h"
#include "tests/unit/helpers/findings.h"
#include "tests/unit/helpers/told.h"

#include "analysis/restart/node_settings_compare.h"
#include "features/maintenance/restart_cost.h"
#include "features/maintenance/upgrade_path.h"
#include "io/redis/bus_secret.h"
#include "model/replication/full_resync.h"
#include "model/store.h"

static struct version parse_version(const char *text)
{
	struct version v;

	assert_true(version_parse(text, &v));
	return v;
}

/* Applies an INFO reply with this version. `master` is the master's port, or 0. `run` varies the
 * run id. */
static void reply_info(struct world *w, int port, int run, const char *version, int master,
		       const char *more)
{
	const struct version v = parse_version(version);
	char role[160] = "role:master\r\n";

	if (master)
		text_format(role, sizeof(role),
			    "role:slave\r\nmaster_host:" HOST "\r\nmaster_port:%d\r\n" INFO_LINKED,
			    master);
	infof(w, id_at(w, port),
	      "%s_version:%d.%d.%d\r\nredis_mode:%s\r\nrun_id:%040d\r\nmaster_replid:%040d\r\n%s%s",
	      v.product == PRODUCT_VALKEY ? "valkey" : "redis", v.major, v.minor, v.patch,
	      port < 21000 ? "cluster" : "standalone", port + run * 100000, 1, role, more);
}

static void set_version(struct world *w, int port, const char *version, int master)
{
	reply_info(w, port, 0, version, master, "");
}

/* Returns the names of the findings for one node's restart or, with port 0, for the whole
 * upgrade. */
static const char *finding_names(const struct world *w, int port, const char *wanted)
{
	static const char *const labels[UPGRADE_FINDING_KINDS] = {
	    [UPGRADE_CLUSTER_CLASH] = "redis-with-valkey",
	    [UPGRADE_CANNOT_SYNC] = "cannot-copy",
	    [UPGRADE_STRANDS_REPLICA] = "strands-replica",
	    [UPGRADE_SKIPS_7_0] = "needs-7.0-first",
	    [UPGRADE_CANNOT_READ_FILES] = "cannot-read-files",
	    [UPGRADE_ENDS_ROLLBACK] = "ends-way-back",
	    [UPGRADE_SYNCS_ONE_WAY] = "copies-one-way",
	    [UPGRADE_SYNCS_BOTH_WAYS] = "copies-both-ways",
	    [UPGRADE_PROTECTS_BUS] = "protects-bus",
	    [UPGRADE_VERIFIES_NAMES] = "verifies-names",
	    [UPGRADE_FORMAT_UNKNOWN] = "unknown-format",
	    [UPGRADE_MAY_SYNC_ONE_WAY] = "may-copy-one-way",
	    [UPGRADE_NO_RESHARDING] = "no-resharding",
	};
	static char names[200];
	const struct version v = wanted ? parse_version(wanted) : (struct version){0};
	struct upgrade_path path;

	if (port)
		upgrade_step_of(w->m, node_at(w, port), &v, &path);
	else
		upgrade_path_of(w->m, only_deployment(w)->id, &v, &path);
	names[0] = '\0';
	for (size_t i = 0; i < path.count; i++)
		text_format(names + strlen(names), sizeof(names) - strlen(names), "%s%s",
			    i ? " " : "", labels[path.items[i].kind]);
	return names;
}

static void version_strings_are_parsed_and_resolved(void **state)
{
	static const char *const cases[][2] = {
	    {"8.0.6", "Redis 8.0.6"},     {"9.1", "Valkey 9.1"},  {"8.1", "Valkey 8.1"},
	    {"valkey 8.0", "Valkey 8.0"}, {"Redis-8", "Redis 8"}, {" v7.2 ", "Redis 7.2"}};
	static const char *const wrong[] = {"",        "valkey", "8.",  "8.x", "0.1",
					    "8.0.6.1", "-8",     "8 0", "9999"};
	struct world w = sentinel_world();
	char text[VERSION_TEXT_BYTES];
	struct version v;

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		v = parse_version(cases[i][0]);
		v = version_resolve_product(w.m, only_deployment(&w)->id, &v);
		assert_string_equal(version_text(&v, text), cases[i][1]);
	}
	for (size_t i = 0; i < sizeof(wrong) / sizeof(wrong[0]); i++)
		assert_false(version_parse(wrong[i], &v));
	set_version(&w, 21002, "valkey 8.0.1", 21001);
	v = parse_version("8.0");
	assert_true(version_is_run_by(&v, node_at(&w, 21002)));
	v = parse_version("redis 8.0");
	assert_false(version_is_run_by(&v, node_at(&w, 21002)));
	world_end(&w);
}

static const char *rollback_advice(const struct world *w, const char *wanted)
{
	static char text[UPGRADE_TEXT_BYTES];
	const struct version v = parse_version(wanted), from = parse_version("redis 7.0.15");
	struct rollback rollback;

	rollback_of(w->m, only_deployment(w)->id, &v, &from, &rollback);
	return rollback_text(w->m, &rollback, text);
}

static void group_upgrade_reports_sync_and_rollback_limits(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	assert_string_equal(finding_names(&w, 0, "8.0"), "copies-one-way");
	assert_string_equal(finding_names(&w, 0, "7.0.16"), "copies-both-ways");
	assert_string_equal(finding_names(&w, 0, "6.2"), "cannot-copy");
	assert_string_equal(finding_names(&w, 21002, "8.0"), "");
	assert_string_equal(finding_names(&w, 21001, "8.0"), "strands-replica");
	assert_has(rollback_advice(&w, "7.0.16"), "also afterwards");
	assert_has(rollback_advice(&w, "8.0"), "to Redis 7.0.15 while");
	set_version(&w, 21002, "8.0.6", 21001);
	set_version(&w, 21003, "8.0.6", 21001);
	assert_string_equal(finding_names(&w, 21001, "8.0"), "ends-way-back");
	assert_has(rollback_advice(&w, "8.0"), "until 127.0.0.1:21001 is upgraded");
	assert_string_equal(finding_names(&w, 0, "7.0"), "cannot-read-files");
	set_version(&w, 21001, "8.0.6", 0);
	assert_has(rollback_advice(&w, "8.0"), "none to Redis 7.0.15");
	assert_string_equal(finding_names(&w, 0, "9.1"), "cannot-copy");
	set_version(&w, 21003, "7.0.15", 21001);
	assert_string_equal(finding_names(&w, 21003, NULL), "cannot-copy");
	world_end(&w);
}

static void set_group_version(struct world *w, const char *version)
{
	for (int port = 21001; port <= 21003; port++)
		set_version(w, port, version, port == 21001 ? 0 : 21001);
}

static void only_going_back_from_an_unknown_release_warns(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	set_group_version(&w, "8.10.1");
	assert_string_equal(finding_names(&w, 21002, "8.8"), "cannot-copy cannot-read-files");
	assert_string_equal(finding_names(&w, 0, "8.12"), "copies-one-way");
	set_group_version(&w, "8.12.2");
	assert_string_equal(finding_names(&w, 21002, "8.10"), "cannot-copy cannot-read-files");
	assert_string_equal(finding_names(&w, 0, "8.14"), "may-copy-one-way");
	assert_string_equal(finding_names(&w, 21001, "8.14"), "");
	assert_has(rollback_advice(&w, "8.14"), "unknown");
	set_group_version(&w, "8.14.1");
	assert_string_equal(finding_names(&w, 21001, "8.12"), "unknown-format");
	assert_string_equal(finding_names(&w, 0, "8.12"), "unknown-format");
	assert_string_equal(finding_names(&w, 21002, NULL), "");
	assert_string_equal(finding_names(&w, 21002, "8.14.0"), "");
	assert_string_equal(finding_names(&w, 21002, "8.16"), "");
	set_group_version(&w, "valkey 9.3.0");
	assert_string_equal(finding_names(&w, 21002, "9.2"), "unknown-format");
	world_end(&w);
}

static void cluster_without_tls_is_warned_of_the_protected_bus(void **state)
{
	struct world w = cluster_world();

	(void)state;
	assert_string_equal(finding_names(&w, 7004, "8.10"), "");
	assert_string_equal(finding_names(&w, 7004, "8.12"), "protects-bus");
	assert_has(finding_names(&w, 0, "8.12"), "protects-bus");
	apply_array_reply(&w, 7004, ASK_SETTINGS, "tls-cluster,yes");
	assert_string_equal(finding_names(&w, 7004, "8.12"), "");
	set_version(&w, 7005, "8.12.0", 7002);
	assert_string_equal(finding_names(&w, 7005, "8.14"), "");
	world_end(&w);
}

static void sentinel_is_warned_of_certificates_without_the_address(void **state)
{
	struct world w = sentinel_world();
	struct node *replica = node_get(w.m, id_at(&w, 21002));

	(void)state;
	assert_string_equal(finding_names(&w, 26001, "8.12"), "");
	replica->certificate.lacks_host = true;
	assert_string_equal(finding_names(&w, 26001, "8.12"), "verifies-names");
	assert_has(finding_names(&w, 0, "8.12"), "verifies-names");
	assert_string_equal(finding_names(&w, 26001, "8.10"), "");
	assert_string_equal(finding_names(&w, 26001, "valkey 9.2"), "");
	assert_string_equal(finding_names(&w, 26001, NULL), "");
	assert_string_equal(finding_names(&w, 21003, "8.12"), "");
	/* redoubt reaches a target by its name, but the Sentinels dial its address. */
	replica->dial = (struct endpoint){.host = "db2", .port = 21002};
	assert_string_equal(finding_names(&w, 26001, "8.12"), "");
	replica->certificate = (struct certificate_facts){.has_no_address = true};
	assert_string_equal(finding_names(&w, 26001, "8.12"), "verifies-names");
	replica->dial = (struct endpoint){0};
	world_end(&w);
}

static void cluster_upgrade_reports_incompatible_versions(void **state)
{
	struct world w = cluster_world();

	(void)state;
	assert_string_equal(finding_names(&w, 0, "9.1"), "copies-one-way no-resharding");
	set_version(&w, 7006, "6.2.6", 7003);
	assert_string_equal(finding_names(&w, 7004, "7.2"), "needs-7.0-first");
	assert_string_equal(finding_names(&w, 7006, "7.0"), "");
	assert_no_finding(&w, "versions-far-apart");
	set_version(&w, 7005, "7.2.4", 7002);
	assert_finding(&w, "versions-far-apart", "Redis 6.2.6 and Redis 7.2.4 share this cluster");
	set_version(&w, 7006, "8.0.6", 7003);
	assert_string_equal(finding_names(&w, 7004, "9.1"), "redis-with-valkey");
	assert_string_equal(finding_names(&w, 7004, "valkey 7.2"), "");
	assert_int_not_equal(line_of(&w).health, HEALTH_CRITICAL);
	set_version(&w, 7004, "valkey 9.1.2", 7001);
	assert_int_equal(line_of(&w).health, HEALTH_CRITICAL);
	assert_has(line_of(&w).text, "Valkey 9.1.2 and Redis 8.0.6 share this cluster");
	world_end(&w);
}

#define NO_LINK "master_link_status:down\r\nmaster_link_down_since_seconds:-1\r\n"

static void replica_with_incompatible_rdb_is_reported_stuck(void **state)
{
	struct world w = sentinel_world();
	const struct event *e = NULL;
	char more[200];

	(void)state;
	reply_info(&w, 21001, 0, "valkey 9.1.2", 0, "sync_full:0\r\n");
	reply_info(&w, 21002, 0, "7.0.15", 21001, NO_LINK);
	assert_null(full_resync_incompatible_master(
	    w.m, node_at(&w, 21002))); /* a partial resync will do */
	for (int i = 1; i < 6; i++) {
		w.now += 5000;
		text_format(more, sizeof(more),
			    "sync_full:%d\r\nslave0:ip=" HOST
			    ",port=21002,state=wait_bgsave,offset=0,lag=0\r\n",
			    i);
		reply_info(&w, 21001, 0, "valkey 9.1.2", 0, more);
		reply_info(&w, 21002, 0, "7.0.15", 21001, NO_LINK);
		assert_false(full_resync_is_running(w.m, node_at(&w, 21002)));
		assert_has(line_of(&w).text, "Redis 7.0.15 cannot load the data of Valkey 9.1.2");
	}
	assert_int_equal(events_of(&w, EVENT_RESYNC), 0);
	assert_int_equal(count_events(&w, EVENT_REPLICA_STUCK, &e), 1);
	assert_has(e->detail, "cannot load the data of Valkey 9.1.2");
	reply_info(&w, 21001, 0, "valkey 9.1.2", 0, "sync_full:5\r\n" LISTED(0, 21002, 5));
	reply_info(&w, 21002, 1, "valkey 9.1.2", 21001, "");
	assert_int_equal(events_of(&w, EVENT_REPLICA_STUCK_OVER), 1);
	world_end(&w);
}

static const char *health_text_of(const struct world *w, int port)
{
	static struct verdict v;

	health_node(w->m, node_at(w, port), w->now, &v);
	return v.text;
}

static void skipped_commands_are_reported_until_full_resync(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	reply_info(&w, 21001, 0, "8.0.6", 0, "sync_full:0\r\n");
	reply_info(&w, 21002, 0, "7.0.15", 21001, "unexpected_error_replies:2\r\n");
	assert_has(health_text_of(&w, 21002), "Redis 7.0.15 skipped 2 commands of Redis 8.0.6");
	reply_info(&w, 21002, 1, "8.0.6", 21001, "unexpected_error_replies:0\r\n");
	assert_has(health_text_of(&w, 21002), "skipped 2 commands of its master");
	reply_info(&w, 21001, 0, "8.0.6", 0,
		   "sync_full:1\r\nslave0:ip=" HOST
		   ",port=21002,state=wait_bgsave,offset=0,lag=0\r\n");
	assert_null(strstr(health_text_of(&w, 21002), "skipped"));
	world_end(&w);
}

/* --- the cluster bus secret ------------------------------------------------------------------- */

#define SECRET          "2b5f7c1ec21fadc2995ea6f4cc0d3a1365388b8f"
#define OWN_LINE        LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-8000")
#define LISTED_AT(host) CID2 " " host ":7002@17002 master - 0 0 2 connected 8001-16383\n"

static const char *redact(enum question q, enum reply_type type, const char *text)
{
	static char copy[1000];
	struct reply r = {.type = type, .str = copy, .len = strlen(text)};

	memcpy(copy, text, r.len + 1);
	bus_secret_hide(q, &r);
	assert_int_equal(r.len, strlen(copy));
	return copy;
}

static const char *redact_nodes(const char *text)
{
	return redact(ASK_CLUSTER_NODES, REPLY_STRING, text);
}

static void cluster_bus_secret_is_redacted(void **state)
{
	struct world w = world_new();

	(void)state;
	assert_string_equal(redact(ASK_ACTION, REPLY_ERROR, "MOVED 3300 " SECRET "ng:0"),
			    "MOVED 3300 (hidden)");
	assert_string_equal(redact(ASK_ACTION, REPLY_ERROR, "ASK 1 " SECRET ":7"),
			    "ASK 1 (hidden)");
	assert_string_equal(redact(ASK_ACTION, REPLY_ERROR, "MOVED 1 db:7"), "MOVED 1 db:7");
	assert_string_equal(redact(ASK_ACTION, REPLY_STRING, CID1 " " CID2), CID1 " " CID2);
	assert_string_equal(redact_nodes(OWN_LINE LISTED_AT("::1")), OWN_LINE LISTED_AT("::1"));
	assert_string_equal(redact_nodes(LISTED_AT(SECRET) OWN_LINE),
			    LISTED_AT("(hidden)") OWN_LINE);
	assert_string_equal(redact_nodes(OWN_LINE LISTED_AT(SECRET "ng:0\r\n\r\na value:1\r\n")),
			    OWN_LINE LISTED_AT("(hidden)"));
	assert_string_equal(redact_nodes(OWN_LINE LISTED_AT(SECRET "a:1@2 value")), "(hidden)");
	assert_string_equal(redact_nodes(OWN_LINE LISTED_AT(SECRET "a:1@2\nvalue")), "(hidden)");
	assert_string_equal(redact_nodes(CID2 " " SECRET), "(hidden)");

	link_state(&w, target(&w, 7001), LINK_UP, NULL);
	set_version(&w, 7001, "valkey 9.1.2", 0);
	cluster_nodes(&w, 7001, redact_nodes(OWN_LINE LISTED_AT(SECRET)));
	assert_int_equal(node_count(&w), 1);
	assert_has(line_of(&w).text, "Redis 8 and Valkey 9.1.2 share this cluster");
	world_end(&w);
}

/* --- a restart ------------------------------------------------------------------------------------ */

#define DATA                                                                                       \
	"used_memory:6000000000\r\nrepl_backlog_size:1000000\r\nnumber_of_functions:2\r\ndb0:"     \
	"keys=5000\r\n"

/* Returns the restart's cost and data loss as "COST|LOSS.". */
static const char *restart_of(const struct world *w, int port, bool after_switchover)
{
	static char text[2 * RESTART_TEXT_BYTES + 1];
	char cost[RESTART_TEXT_BYTES], loss[RESTART_TEXT_BYTES];
	struct restart_cost c;

	restart_cost_of(w->m, node_at(w, port), after_switchover, &c);
	text_format(text, sizeof(text), "%s|%s.", restart_cost_text(&c, cost),
		    restart_loss_text(&c, loss));
	return text;
}

static void restart_cost_depends_on_persistence_and_backlog(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	reply_info(&w, 21001, 0, "7.0.15", 0, DATA "aof_enabled:0\r\nmaster_repl_offset:5000\r\n");
	assert_has(restart_of(&w, 21001, false), "|it may save nothing");
	assert_has(restart_of(&w, 21002, false), "at worst a full resync of 5.6 GB");
	apply_config_reply(&w, 21001, "save", "");
	assert_has(restart_of(&w, 21001, false), "5.0k keys and 2 functions, and comes back empty "
						 "or with an old file, which its replicas copy");
	assert_has(restart_of(&w, 21001, true), "it has no persistence|.");
	reply_info(&w, 21002, 0, "7.0.15", 21001, "aof_enabled:1\r\n");
	assert_string_equal(restart_of(&w, 21002, false),
			    "a full resync of 5.6 GB, about 1 m 6 s: it has an append-only file|.");
	apply_config_reply(&w, 21003, "save", "3600 1");
	w.now += 1000;
	reply_info(&w, 21001, 0, "7.0.15", 0, DATA "master_repl_offset:15000\r\n");
	assert_has(restart_of(&w, 21003, false), "a partial resync if it is back within ");
	w.now += 1000;
	reply_info(&w, 21001, 0, "7.0.15", 0, DATA "master_repl_offset:9000000\r\n");
	assert_has(restart_of(&w, 21003, false), "the backlog is too small");
	world_end(&w);
}

static void a_restart_with_preload_file_loses_the_aof(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	reply_info(&w, 21001, 0, "8.12.2", 0, DATA "aof_enabled:1\r\n");
	assert_has(restart_of(&w, 21001, false), "|.");
	apply_array_reply(&w, 21001, ASK_SETTINGS, "preload-file,rdb:/backup/dump.rdb");
	assert_has(restart_of(&w, 21001, false),
		   "|a start with preload-file replaces its 5.0k keys");
	assert_has(restart_of(&w, 21001, true), "it loads the backup in preload-file|.");
	world_end(&w);
}

static void reply_settings(struct world *w, int port, const char *settings, const char *users)
{
	apply_array_reply(w, port, ASK_SETTINGS, settings);
	apply_array_reply(w, port, ASK_USERS, users);
}

static void settings_lost_in_restart_are_reported(void **state)
{
	struct world w = sentinel_world();
	char line[SETTINGS_LINE_BYTES], text[SETTING_TEXT_BYTES];
	const struct node *n = node_at(&w, 21002);
	struct setting_changes c;

	(void)state;
	assert_false(settings_serialize(n, line));
	reply_settings(&w, 21001, "maxmemory,0,hz,10", "default");
	reply_settings(&w, 21002, "maxmemory,12000000000,hz,10,requirepass,hush,timeout,5",
		       "a;pp,default");
	assert_true(settings_serialize(n, line));
	assert_null(strstr(line, "hush"));
	settings_unique_to_node(w.m, n, &c);
	assert_int_equal(c.count, 2);
	assert_has(setting_change_text(&c.items[1], text),
		   "own maxmemory (11 GB, elsewhere no limit)");

	reply_info(&w, 21002, 1, "8.0.6", 21001, "config_file:\r\n");
	settings_compare(line, n, &c);
	assert_int_equal(c.count, 0); /* the new process's settings are not read yet */
	reply_settings(&w, 21002, "maxmemory,0,hz,10,loglevel,notice", "default");
	settings_compare(line, n, &c);
	assert_int_equal(c.count, 2);
	assert_string_equal(setting_change_text(&c.items[0], text),
			    "had the user a,pp before the restart, but not now");
	assert_string_equal(setting_change_text(&c.items[1], text),
			    "changed its maxmemory in the restart, from 11 GB to no limit");
	assert_has(settings_limit_text(n, text), "no configuration file");

	reply_settings(&w, 21002, NULL, NULL);
	settings_compare(line, n, &c);
	assert_int_equal(c.count, 0);
	assert_has(settings_limit_text(n, text), "refuses CONFIG GET");
	assert_int_equal(events_of(&w, EVENT_REFUSED), 0);
	world_end(&w);
}

static void databases_setting_is_ignored_in_cluster(void **state)
{
	struct world w = cluster_world();
	const struct node *n = node_at(&w, 7004);
	char line[SETTINGS_LINE_BYTES];
	struct setting_changes c;

	(void)state;
	reply_settings(&w, 7001, "databases,1,hz,10", "default");
	reply_settings(&w, 7004, "databases,16,hz,20", "default");
	settings_unique_to_node(w.m, n, &c);
	assert_int_equal(c.count, 1);
	assert_true(settings_serialize(n, line));
	reply_settings(&w, 7004, "databases,1,hz,20", "default");
	settings_compare(line, n, &c);
	assert_int_equal(c.count, 0);
	world_end(&w);
}

#define STATS(command, calls, failed)                                                              \
	"cmdstat_" command ":calls=" #calls ",usec=9,failed_calls=" #failed "\r\n"

static size_t unwritten(struct world *w, const char *stats, struct setting_changes *c)
{
	const struct reply reply = {.type = REPLY_STRING, .str = stats, .len = strlen(stats)};
	struct observation o = observe(w, ASK_UNWRITTEN, id_at(w, 21001));
	struct parser *parser = parser_new();

	parse_reply(parser, &reply, &o);
	apply(w, &o);
	parser_free(parser);
	settings_unique_to_node(w->m, node_at(w, 21001), c);
	return c->count;
}

static void unsaved_config_and_acl_changes_are_reported(void **state)
{
	struct world w = sentinel_world();
	char text[SETTING_TEXT_BYTES];
	struct setting_changes c;

	(void)state;
	reply_settings(&w, 21001, "hz,20", "default");
	reply_settings(&w, 21002, "hz,20", "default");
	assert_int_equal(unwritten(&w, STATS("config|set", 1, 1), &c), 0);
	assert_int_equal(unwritten(&w, STATS("config|set", 3, 1) STATS("config|rewrite", 1, 1), &c),
			 1);
	assert_has(setting_change_text(&c.items[0], text),
		   "ran CONFIG SET 2 times and never wrote");
	assert_int_equal(unwritten(&w, STATS("config|set", 3, 1) STATS("config|rewrite", 1, 0), &c),
			 0);
	assert_int_equal(unwritten(&w, STATS("acl|setuser", 1, 0), &c), 1);
	assert_int_equal(unwritten(&w, STATS("acl|setuser", 1, 0) STATS("acl|save", 1, 0), &c), 0);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(version_strings_are_parsed_and_resolved),
	    cmocka_unit_test(group_upgrade_reports_sync_and_rollback_limits),
	    cmocka_unit_test(only_going_back_from_an_unknown_release_warns),
	    cmocka_unit_test(cluster_without_tls_is_warned_of_the_protected_bus),
	    cmocka_unit_test(sentinel_is_warned_of_certificates_without_the_address),
	    cmocka_unit_test(cluster_upgrade_reports_incompatible_versions),
	    cmocka_unit_test(replica_with_incompatible_rdb_is_reported_stuck),
	    cmocka_unit_test(skipped_commands_are_reported_until_full_resync),
	    cmocka_unit_test(cluster_bus_secret_is_redacted),
	    cmocka_unit_test(restart_cost_depends_on_persistence_and_backlog),
	    cmocka_unit_test(a_restart_with_preload_file_loses_the_aof),
	    cmocka_unit_test(settings_lost_in_restart_are_reported),
	    cmocka_unit_test(databases_setting_is_ignored_in_cluster),
	    cmocka_unit_test(unsaved_config_and_acl_changes_are_reported),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
