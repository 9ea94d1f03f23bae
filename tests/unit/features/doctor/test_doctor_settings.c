/* Tests the doctor's rules on authentication and on settings from CONFIG GET. */
#include "config.h"

#include "tests/unit/helpers/candidates.h"
#include "tests/unit/helpers/config_said.h"
#include "tests/unit/helpers/findings.h"

/* --- passwords -------------------------------------------------------------------------------- */

/* Reports a working connection; open: the server required no password. */
static void comes_up(struct world *w, int port, bool open)
{
	const struct link_facts facts = {.state = LINK_UP, .open = open};
	struct observation o = observe(w, ASK_LINK, id_at(w, port));

	o.u.link = &facts;
	apply(w, &o);
}

#define ERRORS(word, count) "# Errorstats\r\nerrorstat_" word ":count=" count "\r\n"

static void master_counts(struct world *w, const char *errors)
{
	w->now += 1000;
	infof(w, id_at(w, 21001),
	      INFO_HEAD
	      "%s# Replication\r\nrole:master\r\nconnected_slaves:1\r\nmaster_replid:%040d\r\n"
	      "master_repl_offset:5000\r\n",
	      "standalone", 21001, errors, 1);
}

static void missing_masterauth_is_reported(void **state)
{
	struct world w = listed_world();

	(void)state;
	for (int polls = 0; polls < 2; polls++)
		master_counts(&w, ERRORS("NOAUTH", "5"));
	assert_no_finding(&w, "masterauth");
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 100, INFO_UNLINKED);
	assert_no_finding(&w, "masterauth"); /* NOAUTH is not growing, so the cause is different */
	master_counts(&w, ERRORS("NOAUTH", "6"));
	assert_finding(&w, "masterauth", "127.0.0.1:21001, which refuses logins");
	assert_string_equal(find_finding(&w, "masterauth")->subject, "127.0.0.1:21002");
	master_counts(&w, "loading:1\r\n" ERRORS("NOAUTH", "7"));
	assert_no_finding(&w, "masterauth");
	w.now += 20000;
	master_counts(&w, ERRORS("NOAUTH", "7"));
	assert_no_finding(&w, "masterauth");
	master_counts(&w, ERRORS("WRONGPASS", "1"));
	assert_finding(&w, "masterauth", "missing or wrong");
	info_replica(&w, 21002, 21001, 5000);
	assert_no_finding(&w, "masterauth");
	world_end(&w);
}

/* At the first poll, fewer NOAUTH errors than seconds of downtime may come from old logins. */
static void old_login_errors_do_not_imply_missing_masterauth(void **state)
{
	struct world w = listed_world();

	(void)state;
	w.now += 1000;
	infof(&w, id_at(&w, 21001),
	      INFO_HEAD
	      "uptime_in_seconds:5000\r\n" ERRORS("NOAUTH", "7") "# Replication\r\nrole:master\r\n",
	      "standalone", 21001);
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 100,
			"master_link_status:down\r\nmaster_link_down_since_seconds:9\r\n");
	assert_no_finding(&w, "masterauth");
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 100,
			"master_link_status:down\r\nmaster_link_down_since_seconds:6\r\n");
	assert_finding(&w, "masterauth", "missing or wrong");
	world_end(&w);
}

/* A replica's first PING also counts as NOAUTH. A replica that the master lists has logged in. */
static void replica_awaiting_bgsave_is_not_a_login_failure(void **state)
{
	struct world w = listed_world();

	(void)state;
	master_counts(&w, ERRORS("NOAUTH", "1"));
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 100, INFO_UNLINKED);
	assert_finding(&w, "masterauth", "missing or wrong");
	infof(&w, id_at(&w, 21001),
	      INFO_HEAD ERRORS(
		  "NOAUTH",
		  "1") "# Replication\r\nrole:master\r\nconnected_slaves:1\r\n"
		       "slave0:ip=127.0.0.1,port=21002,state=wait_bgsave,offset=0,lag=0\r\n",
	      "standalone", 21001);
	assert_no_finding(&w, "masterauth");
	world_end(&w);
}

static void missing_sentinel_auth_pass_is_reported(void **state)
{
	struct sentinel_instance s = instance("mymaster", 21001, SFLAG_MASTER | SFLAG_S_DOWN);
	struct world w = listed_world();

	(void)state;
	master_counts(&w, ERRORS("NOAUTH", "5"));
	master_counts(&w, ERRORS("NOAUTH", "6"));
	assert_no_finding(&w, "auth-pass");
	for (int port = 26001; port <= 26003; port++)
		listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, port), NULL, &s, 1);
	assert_finding(&w, "auth-pass", "auth-pass is missing or wrong");
	world_end(&w);
}

/* Asserts that the rule's advice contains the steps in this order. */
static void assert_advice_order(const struct world *w, const char *id, const char *const *steps)
{
	char advice[FINDING_ADVICE_BYTES];
	const char *at = doctor_general_advice(find_finding(w, id)->rule, advice);

	for (size_t i = 0; steps[i]; i++) {
		at = strstr(at, steps[i]);
		if (!at) {
			fail_msg("%s: \"%s\" is not where it belongs in: %s", id, steps[i], advice);
			return;
		}
	}
}

static void exposed_server_without_password_is_reported(void **state)
{
	struct world w = listed_world();

	(void)state;
	apply_config_reply(&w, 21001, "protected-mode", "no");
	apply_config_reply(&w, 21001, "bind", "* -::*");
	assert_no_finding(&w, "no-password"); /* the server required a password */
	comes_up(&w, 21001, true);
	assert_finding(&w, "no-password", "anyone who reaches it can do everything");
	/* Any other order locks out clients, Sentinels or replicas (tested on real servers). */
	assert_advice_order(&w, "no-password",
			    (const char *const[]){"clients", "auth-pass", "masteruser default",
						  "masterauth", "requirepass", "CONFIG REWRITE",
						  NULL});
	apply_config_reply(&w, 21001, "bind", "127.0.0.1 -::1");
	assert_no_finding(&w, "no-password");
	apply_config_reply(&w, 21001, "bind", "127.0.0.1 10.0.0.1");
	assert_finding(&w, "no-password", "protected mode is off");
	apply_config_reply(&w, 21001, "protected-mode", "yes");
	assert_no_finding(&w, "no-password");
	/* Before 7.0, protected mode applies only if bind is not set. */
	infof(&w, id_at(&w, 21001),
	      "redis_version:6.2.14\r\nredis_mode:standalone\r\nrun_id:%040d\r\nrole:master\r\n",
	      21001);
	assert_finding(&w, "no-password", "does not count before 7.0 where bind is set");
	apply_config_reply(&w, 21001, "bind", "");
	assert_no_finding(&w, "no-password");
	comes_up(&w, 26001, true);
	assert_no_finding(&w, "sentinel-no-password"); /* loopback is unreachable for other hosts */
	world_end(&w);
}

static void exposed_sentinel_without_password_is_reported(void **state)
{
	const struct link_facts facts = {.state = LINK_UP, .open = true};
	struct world w = world_new();
	struct observation o;

	(void)state;
	target_host(&w, "10.0.0.1", 26379);
	o = observe(&w, ASK_LINK, find_at(&w, "10.0.0.1", 26379)->id);
	o.u.link = &facts;
	apply(&w, &o);
	info_sentinel(&w, o.node_id, 26379);
	assert_finding(&w, "sentinel-no-password", "neither a password nor TLS");
	/*
	 * requirepass has no effect, because a Sentinel writes "user default on nopass" to its
	 * file.
	 */
	assert_advice_order(&w, "sentinel-no-password",
			    (const char *const[]){"clients", "sentinel-pass", "ACL SETUSER default",
						  "FLUSHCONFIG", NULL});
	world_end(&w);
}

static void refuses_config(struct world *w, int port, enum server_error error)
{
	struct observation o = observe(w, ASK_CONFIG, id_at(w, port));

	o.answer = ANSWER_REFUSED;
	o.error = error;
	o.text = "no";
	apply(w, &o);
}

/* A refused CONFIG GET yields one informational finding for all servers. */
static void unreadable_settings_are_reported_once(void **state)
{
	struct world w = listed_world();
	size_t before = run_doctor(&w, NULL)->count;

	(void)state;
	refuses_config(&w, 21001, ERROR_LOADING);
	assert_no_finding(&w, "settings-hidden");
	refuses_config(&w, 21001, ERROR_NOPERM);
	refuses_config(&w, 21002, ERROR_UNKNOWN_COMMAND);
	assert_finding(&w, "settings-hidden", "the user lacks +config|get");
	assert_int_equal(find_finding(&w, "settings-hidden")->rule->severity, FINDING_INFO);
	assert_int_equal(find_finding(&w, "settings-hidden")->more, 1);
	assert_int_equal(run_doctor(&w, "config-renamed")->count, before + 1);
	apply_config_reply(&w, 21001, "save", "");
	assert_finding(&w, "settings-hidden", "it has no command CONFIG");
	world_end(&w);
}

/* --- replication ------------------------------------------------------------------------------ */

static void apply_master_info(struct world *w, int64_t offset, const char *more)
{
	infof(w, id_at(w, 21001),
	      INFO_HEAD
	      "%s# Replication\r\nrole:master\r\nconnected_slaves:2\r\nmaster_replid:%040d\r\n"
	      "master_repl_offset:%lld\r\n" INFO_BACKLOG,
	      "standalone", 21001, more, 1, (long long)offset, (long long)offset - 1048575);
}

static void small_replica_output_buffer_is_reported(void **state)
{
	struct world w = listed_world();

	(void)state;
	apply_master_info(&w, 5000, "");
	w.now += 1000;
	apply_master_info(&w, 2005000, "");    /* 2 MB/s */
	assert_no_finding(&w, "buffer-short"); /* the limit is not known yet */
	apply_config_reply(&w, 21001, "client-output-buffer-limit",
			   "normal 0 0 0 slave 268435456 67108864 60 pubsub 33554432 8388608 60");
	assert_no_finding(&w, "buffer-short");
	apply_config_reply(&w, 21001, "client-output-buffer-limit",
			   "normal 0 0 0 replica 40000000 0 0 pubsub 33554432 8388608 60");
	assert_finding(&w, "buffer-short", "for more than 20 s is cut off");
	apply_config_reply(&w, 21001, "client-output-buffer-limit", "slave 0 20000000 10");
	assert_finding(&w, "buffer-short", "for more than 20 s is cut off");
	apply_config_reply(&w, 21001, "client-output-buffer-limit", "slave 0 0 0");
	assert_no_finding(&w, "buffer-short");
	world_end(&w);
}

static void writable_replica_is_reported(void **state)
{
	struct world w = listed_world();

	(void)state;
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 100,
			INFO_LINKED "slave_read_only:1\r\n");
	assert_no_finding(&w, "replica-writable");
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 100,
			INFO_LINKED "slave_read_only:0\r\n");
	assert_finding(&w, "replica-writable", "accepts writes");
	world_end(&w);
}

static void too_high_min_replicas_is_reported(void **state)
{
	struct world w = listed_world();

	(void)state;
	assert_no_finding(&w, "min-replicas-many");
	apply_master_info(&w, 5000, "# Replication\r\nmin_slaves_good_slaves:2\r\n");
	apply_config_reply(&w, 21001, "min-replicas-to-write", "1");
	assert_no_finding(&w, "min-replicas-many");
	apply_config_reply(&w, 21001, "min-replicas-to-write", "2");
	assert_finding(&w, "min-replicas-many",
		       "2 with 2 replicas: it refuses writes when one of them is down");
	apply_config_reply(&w, 21001, "min-replicas-to-write", "3");
	assert_finding(&w, "min-replicas-many", "3 with 2 replicas: it refuses writes");
	world_end(&w);
}

/* --- servers ---------------------------------------------------------------------------------- */

#define KEYS(keys, expire) "# Keyspace\r\ndb0:keys=" keys ",expires=" expire ",avg_ttl=0\r\n"

static void master_without_persistence_is_reported(void **state)
{
	struct world w = listed_world();

	(void)state;
	apply_master_info(&w, 5000, "aof_enabled:0\r\n" KEYS("12", "0"));
	assert_no_finding(&w, "nothing-saved");
	apply_config_reply(&w, 21001, "save", "3600 1");
	assert_no_finding(&w, "nothing-saved");
	apply_config_reply(&w, 21001, "save", "");
	assert_finding(&w, "nothing-saved", "12 keys, and nothing is saved");
	apply_master_info(&w, 5000, "aof_enabled:0\r\n" KEYS("1", "0"));
	assert_finding(&w, "nothing-saved", "1 key, and nothing is saved: a restart loses it,");
	apply_master_info(&w, 5000, "aof_enabled:1\r\n" KEYS("12", "0"));
	assert_no_finding(&w, "nothing-saved");
	world_end(&w);
}

static void preload_file_is_reported_unless_it_names_the_current_file(void **state)
{
	struct world w = listed_world();

	(void)state;
	apply_master_info(&w, 5000, "aof_enabled:1\r\naof_current_size:900\r\n");
	apply_array_reply(&w, 21001, ASK_COMPARED_SETTINGS,
			  "dir,/d,appenddirname,a,appendfilename,b,preload-file,");
	assert_no_finding(&w, "preload-file");
	apply_array_reply(&w, 21001, ASK_COMPARED_SETTINGS, "preload-file,aof:/old/a/b.manifest");
	assert_finding(&w, "preload-file", "a restart loads that backup");
	apply_array_reply(&w, 21001, ASK_COMPARED_SETTINGS, "preload-file,aof:/d/a/b.manifest");
	assert_no_finding(&w, "preload-file");
	world_end(&w);
}

static void a_rule_states_its_threshold_as_its_finding_does(void **state)
{
	struct world w = listed_world();
	const struct doctor_rule *rule;
	const char *subject;

	(void)state;
	apply_master_info(&w, 5000,
			  "mem_fragmentation_ratio:1.9\r\nmem_fragmentation_bytes:100000000\r\n");
	assert_finding(&w, "fragmentation", "95 MB more");
	for (size_t i = 0; (rule = doctor_rule_at(i, &subject)) != NULL; i++)
		if (strcmp(rule->id, "fragmentation") == 0)
			assert_non_null(strstr(rule->what, "95 MB more"));
	world_end(&w);
}

static void wrong_eviction_policy_and_fragmentation_are_reported(void **state)
{
	static const struct {
		const char *id, *quiet, *info, *text;
	} rows[] = {
	    {"queue-evicted",
	     "maxmemory:100\r\nmaxmemory_policy:allkeys-lru\r\ntotal_blocking_keys:0\r\n",
	     "maxmemory:100\r\nmaxmemory_policy:allkeys-lru\r\ntotal_blocking_keys:1\r\n",
	     "allkeys-lru deletes any key"},
	    {"queue-evicted",
	     "maxmemory:100\r\nmaxmemory_policy:noeviction\r\nblocked_clients:3\r\n",
	     "maxmemory:100\r\nmaxmemory_policy:allkeys-lfu\r\nblocked_clients:3\r\n",
	     "clients wait for entries"},
	    {"cache-refuses",
	     "maxmemory:100\r\nmaxmemory_policy:noeviction\r\n" KEYS("2000", "100"),
	     "maxmemory:100\r\nmaxmemory_policy:noeviction\r\n" KEYS("2000", "1960"),
	     "98 % of its keys"},
	    {"cache-refuses",
	     "maxmemory:100\r\nmaxmemory_policy:noeviction\r\n" KEYS("100000", "89999"),
	     "maxmemory:100\r\nmaxmemory_policy:noeviction\r\n" KEYS("100000", "99600"),
	     "99 % of its keys"},
	    {"fragmentation",
	     "mem_fragmentation_ratio:13.4\r\nmem_fragmentation_bytes:12000000\r\n",
	     "mem_fragmentation_ratio:1.9\r\nmem_fragmentation_bytes:250000000\r\n",
	     "1.9 times the memory of its data: 238 MB more"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		struct world w = listed_world();

		apply_master_info(&w, 5000, rows[i].quiet);
		assert_no_finding(&w, rows[i].id);
		apply_master_info(&w, 5000, rows[i].info);
		assert_finding(&w, rows[i].id, rows[i].text);
		world_end(&w);
	}
}

static void enabled_huge_pages_are_reported(void **state)
{
	struct world w = listed_world();

	(void)state;
	apply_config_reply(&w, 21001, "disable-thp", "yes");
	assert_no_finding(&w, "huge-pages");
	apply_config_reply(&w, 21001, "disable-thp", "no");
	assert_finding(&w, "huge-pages", "disable-thp is no");
	world_end(&w);
}

static void zero_parallel_syncs_is_reported(void **state)
{
	struct sentinel_instance s = instance("mymaster", 21001, SFLAG_MASTER);
	struct world w = listed_world();

	(void)state;
	assert_no_finding(&w, "parallel-syncs-none");
	s.parallel_syncs = 0;
	for (int port = 26001; port <= 26003; port++)
		listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, port), NULL, &s, 1);
	assert_finding(&w, "parallel-syncs-none", "parallel-syncs 0");
	world_end(&w);
}

/* --- clusters --------------------------------------------------------------------------------- */

#define SLAVE_OF(id, port, master)                                                                 \
	id " 127.0.0.1:" #port "@1" #port " slave " master " 0 0 1 connected\n"

/* 7001 has two replicas, 7002 none. */
static struct world lopsided_cluster(void)
{
	struct world w = world_new();

	target(&w, 7001);
	link_up(&w, 7001);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, "");
	cluster_nodes(&w, 7001,
		      LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-8000")
			  LINE_MASTER(CID2, 7002, "", "", 2, " 8001-16383")
			      SLAVE_OF(CID3, 7003, CID1) SLAVE_OF(CID4, 7004, CID1));
	for (int port = 7002; port <= 7004; port++)
		link_up(&w, port);
	info_master_as(&w, id_at(&w, 7002), "cluster", 7002, 100, "");
	for (int port = 7003; port <= 7004; port++)
		info_replica_as(&w, id_at(&w, port), "cluster", port, HOST, 7001, 100, INFO_LINKED);
	return w;
}

static void shard_without_replica_is_reported(void **state)
{
	struct world w = lopsided_cluster();

	(void)state;
	assert_finding(&w, "master-alone", "no replica");
	assert_no_finding(&w, "full-coverage");
	assert_no_finding(&w, "migration-barred");
	apply_config_reply(&w, 7001, "cluster-require-full-coverage", "yes");
	assert_finding(&w, "full-coverage", "when 127.0.0.1:7002 dies, all keys are refused");
	apply_config_reply(&w, 7001, "cluster-require-full-coverage", "no");
	assert_no_finding(&w, "full-coverage");
	for (int port = 7003; port <= 7004; port++) {
		apply_config_reply(&w, port, "cluster-allow-replica-migration", "yes");
		apply_config_reply(&w, port, "cluster-migration-barrier", "1");
	}
	assert_no_finding(&w, "migration-barred");
	for (int port = 7003; port <= 7004; port++)
		apply_config_reply(&w, port, "cluster-migration-barrier", "2");
	assert_finding(&w, "migration-barred",
		       "it has 2 replicas and keeps them, and 127.0.0.1:7002 has none");
	world_end(&w);
}

static void uneven_shard_load_is_reported(void **state)
{
	struct world w = cluster_world();

	(void)state;
	assert_no_finding(&w, "load-uneven");
	for (int port = 7001; port <= 7003; port++)
		infof(&w, id_at(&w, port),
		      INFO_HEAD "instantaneous_ops_per_sec:%d\r\n# Replication\r\nrole:master\r\n"
				"# Keyspace\r\ndb0:keys=%d,expires=0,avg_ttl=0\r\n",
		      "cluster", port, port == 7002 ? 9000 : 1000, 20000);
	assert_finding(&w, "load-uneven", "127.0.0.1:7002 has 9");
	world_end(&w);
}

static void paused_replica_is_no_queue(void **state)
{
	struct world w = listed_world();

	(void)state;
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 5000,
			"master_link_status:up\r\nmaxmemory:100\r\nmaxmemory_policy:allkeys-lru\r\n"
			"blocked_clients:3\r\n");
	assert_int_equal(node_at(&w, 21002)->info.blocked_clients, 3);
	assert_no_finding(&w, "queue-evicted");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(paused_replica_is_no_queue),
	    cmocka_unit_test(missing_masterauth_is_reported),
	    cmocka_unit_test(replica_awaiting_bgsave_is_not_a_login_failure),
	    cmocka_unit_test(old_login_errors_do_not_imply_missing_masterauth),
	    cmocka_unit_test(missing_sentinel_auth_pass_is_reported),
	    cmocka_unit_test(exposed_server_without_password_is_reported),
	    cmocka_unit_test(exposed_sentinel_without_password_is_reported),
	    cmocka_unit_test(unreadable_settings_are_reported_once),
	    cmocka_unit_test(small_replica_output_buffer_is_reported),
	    cmocka_unit_test(writable_replica_is_reported),
	    cmocka_unit_test(too_high_min_replicas_is_reported),
	    cmocka_unit_test(master_without_persistence_is_reported),
	    cmocka_unit_test(preload_file_is_reported_unless_it_names_the_current_file),
	    cmocka_unit_test(a_rule_states_its_threshold_as_its_finding_does),
	    cmocka_unit_test(wrong_eviction_policy_and_fragmentation_are_reported),
	    cmocka_unit_test(enabled_huge_pages_are_reported),
	    cmocka_unit_test(zero_parallel_syncs_is_reported),
	    cmocka_unit_test(shard_without_replica_is_reported),
	    cmocka_unit_test(uneven_shard_load_is_reported),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
