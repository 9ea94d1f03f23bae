/*
 * Tests the doctor's rules on failover candidates, roles after a restart, certificates and
 * versions.
 */
#include "config.h"

#include "analysis/remedy/cli_name.h"
#include "tests/unit/helpers/candidates.h"
#include "tests/unit/helpers/config_said.h"
#include "tests/unit/helpers/findings.h"
#include "analysis/failover/successor.h"
#include "model/certificate.h"
#include "io/redis/settings.h"
#include "analysis/status_line/headline.h"

#define REDIS(version)  "redis_version:" version "\r\n"
#define VALKEY(version) "valkey_version:" version "\r\n"
#define MEMORY(used, most, policy)                                                                 \
	"used_memory:" #used "\r\nmaxmemory:" #most "\r\nmaxmemory_policy:" policy "\r\n"
#define NO_FILE "config_file:\r\n"
#define A_FILE  "config_file:/etc/redis.conf\r\n"

/* Lines in `more` override those of INFO_HEAD. */
static void apply_master_info(struct world *w, int64_t offset, const char *more)
{
	infof(w, id_at(w, 21001),
	      INFO_HEAD "role:master\r\nconnected_slaves:1\r\n" LISTED(
		  0, 21002, 5000) "master_repl_offset:%lld\r\n%s",
	      "standalone", 21001, (long long)offset, more);
}

static void apply_replica_info(struct world *w, const char *more)
{
	infof(w, id_at(w, 21002),
	      INFO_HEAD "role:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:21001\r\n" INFO_LINKED
			"slave_repl_offset:5000\r\nslave_priority:100\r\n%s",
	      "standalone", 21002, more);
}

static struct world pair(const char *master, const char *replica)
{
	struct world w = world_new();

	target(&w, 21001);
	link_up(&w, 21001);
	apply_master_info(&w, 5000, master);
	link_up(&w, 21002);
	apply_replica_info(&w, replica);
	return w;
}

/* --- the next master -------------------------------------------------------------------------- */

static void unfit_candidate_is_reported(void **state)
{
	struct world w = pair(MEMORY(34000000, 60000000, "noeviction"),
			      MEMORY(34000000, 60000000, "noeviction"));

	(void)state;
	assert_no_finding(&w, "successor-worse");
	assert_no_finding(&w, "maxmemory-smaller");
	apply_replica_info(&w, MEMORY(34000000, 50000000, "noeviction"));
	assert_finding(&w, "maxmemory-smaller", "its maxmemory is 48 MB, its master's 57 MB");
	apply_replica_info(&w, MEMORY(34000000, 20000000, "noeviction"));
	assert_finding(&w, "successor-worse", "would refuse every write: its maxmemory is 19 MB");
	assert_no_finding(&w, "maxmemory-smaller");
	assert_no_finding(&w, "memory-short");
	apply_replica_info(&w, MEMORY(34000000, 20000000, "noeviction") "slave_priority:0\r\n");
	assert_no_finding(&w, "successor-worse");
	apply_replica_info(&w, "min_slaves_good_slaves:0\r\n");
	assert_finding(&w, "successor-worse",
		       "min-replicas-to-write is set, and no replica is left");
	apply_replica_info(&w, "loading:1\r\n");
	assert_finding(&w, "successor-worse", "still loads its data");
	apply_replica_info(&w, MEMORY(1000000, 60000000, "allkeys-lru"));
	assert_no_finding(&w, "replica-evicts");
	apply_config_reply(&w, 21002, "replica-ignore-maxmemory", "no");
	assert_finding(&w, "replica-evicts", "above 57 MB");
	world_end(&w);
}

static void forecast_lists_undersized_candidate(void **state)
{
	struct world w = listed_world();
	struct successor s;
	struct forecast f;
	size_t cursor = 0;

	(void)state;
	f = of_all(&w, FORECAST_CRASH, NULL);
	assert_null(successor_next_drawback(w.m, group_of(&w, 21001), &f, &cursor, &s));
	apply_replica_info(&w, MEMORY(34000000, 20000000, "noeviction"));
	f = of_all(&w, FORECAST_CRASH, NULL);
	cursor = 0;
	assert_ptr_equal(successor_next_drawback(w.m, group_of(&w, 21001), &f, &cursor, &s),
			 node_at(&w, 21002));
	assert_int_equal(s.state, SUCCESSOR_WORSE);
	assert_null(successor_next_drawback(w.m, group_of(&w, 21001), &f, &cursor, &s));
	world_end(&w);
}

/* --- roles after a restart -------------------------------------------------------------------- */

static enum successor_state verdict(const struct world *w)
{
	struct successor s;

	successor_of(w->m, group_of(w, 21001), node_at(w, 21002), true, &s);
	return s.state;
}

static void missing_config_file_is_reported(void **state)
{
	struct world w = pair(A_FILE, A_FILE);

	(void)state;
	assert_no_finding(&w, "role-not-kept");
	assert_int_equal(verdict(&w), SUCCESSOR_FINE);
	apply_replica_info(&w, NO_FILE);
	assert_finding(&w, "role-not-kept", "it has no configuration file");
	assert_int_equal(verdict(&w), SUCCESSOR_ROLE_NOT_PERSISTED);
	/* A switchover still waits for the value of min-replicas-to-write, which may block it. */
	apply_replica_info(&w, NO_FILE "min_slaves_good_slaves:0\r\n");
	assert_int_equal(verdict(&w), SUCCESSOR_PENDING);
	/* A master that was restarted with its RDB file has a second id, too. */
	apply_master_info(&w, 5000,
			  NO_FILE "master_replid2:" CID1
				  "\r\nsecond_repl_offset:15\r\ntotal_net_repl_input_bytes:0\r\n");
	assert_no_finding(&w, "promotion-not-kept");
	apply_master_info(&w, 5000,
			  NO_FILE
			  "master_replid2:" CID1
			  "\r\nsecond_repl_offset:15\r\ntotal_net_repl_input_bytes:200\r\n");
	assert_finding(&w, "promotion-not-kept", "replicate from its old master again");
	apply_master_info(&w, 5000,
			  NO_FILE REDIS("6.2.14") "master_replid2:" CID1
						  "\r\nsecond_repl_offset:15\r\n");
	assert_finding(&w, "promotion-not-kept", "it has no configuration file");
	world_end(&w);
}

static bool rewrites_fail(const char *text)
{
	return settings_rewrites_fail(text, strlen(text));
}

#define REWRITES(calls, failed)                                                                    \
	"# Commandstats\r\ncmdstat_config|rewrite:calls=" #calls                                   \
	",usec=9,rejected_calls=0,failed_calls=" #failed "\r\n"

static void unwritable_config_file_is_reported(void **state)
{
	struct world w = pair(A_FILE, A_FILE "errorstat_ERR:count=1\r\n");
	struct observation o = observe(&w, ASK_REWRITES, id_at(&w, 21002));

	(void)state;
	assert_true(rewrites_fail(REWRITES(2, 2)));
	assert_false(rewrites_fail(REWRITES(3, 2)));
	assert_false(rewrites_fail(REWRITES(0, 0)));
	assert_false(rewrites_fail("cmdstat_config|get:calls=1,failed_calls=1\r\n"));
	assert_false(server_config_needs_rewrite_check(node_at(&w, 21001), 0));
	assert_false(server_config_needs_rewrite_check(node_at(&w, 21002), 1));
	assert_true(server_config_needs_rewrite_check(node_at(&w, 21002), 0));
	o.u.rewrites.all_fail = true;
	apply(&w, &o);
	assert_finding(&w, "role-not-kept", "it cannot write its configuration file");
	world_end(&w);
}

/* --- certificates ----------------------------------------------------------------------------- */

#define DAY_S INT64_C(86400)

static struct certificate_facts certificate_lasting(int64_t life_s, int64_t left_s)
{
	int64_t until_s = WALL / 1000 + left_s;

	return (struct certificate_facts){.server = {until_s - life_s, until_s}, .verified = true};
}

static void apply_certificate(struct world *w, int port, struct certificate_facts facts)
{
	struct observation o = observe(w, ASK_CERTIFICATE, id_at(w, port));

	o.u.certificate = &facts;
	apply(w, &o);
}

static struct verdict health_at(const struct world *w, int port)
{
	struct verdict v;

	health_node(w->m, node_at(w, port), w->now, &v);
	return v;
}

static void expiring_certificate_is_reported(void **state)
{
	struct world w = pair("", "");
	struct certificate_facts own = certificate_lasting(365 * DAY_S, 100 * DAY_S);

	(void)state;
	apply_certificate(&w, 21001, certificate_lasting(365 * DAY_S, 15 * DAY_S));
	assert_no_finding(&w, "certificate-ends");
	assert_false(certificate_is_due(w.m, node_at(&w, 21001), w.now, w.now + 400000));
	assert_true(certificate_is_due(w.m, node_at(&w, 21001), w.now, w.now + 600000));
	apply_certificate(&w, 21001, certificate_lasting(DAY_S, DAY_S / 3));
	assert_no_finding(&w, "certificate-ends");
	apply_certificate(&w, 21001, certificate_lasting(365 * DAY_S, 13 * DAY_S));
	assert_finding(&w, "certificate-ends", "its certificate expires in 13 d");
	assert_true(certificate_is_due(w.m, node_at(&w, 21001), w.now, w.now + 60000));
	assert_no_finding(&w, "own-certificate-ends");
	own.own = certificate_lasting(365 * DAY_S, DAY_S).server;
	apply_certificate(&w, 21001, own);
	assert_finding(&w, "own-certificate-ends", "client certificate expires in");
	world_end(&w);
}

static void expired_master_certificate_is_critical(void **state)
{
	struct world w = pair("", "");
	struct certificate_facts old = certificate_lasting(365 * DAY_S, 2);

	(void)state;
	apply_certificate(&w, 21001, old);
	tick(&w, 3000);
	/* The certificate may have been renewed; only a new handshake shows that. */
	assert_int_equal(health_at(&w, 21001).health, HEALTH_OK);
	assert_true(certificate_is_due(w.m, node_at(&w, 21001), T0, w.now));
	apply_certificate(&w, 21001, old);
	apply_certificate(&w, 21002, old);
	assert_int_equal(health_at(&w, 21001).lead.kind, PROBLEM_CERTIFICATE_EXPIRED);
	struct verdict whole;
	struct headline h;
	health_deployment(w.m, only_deployment(&w), w.now, &whole);
	headline_of_screen(w.m, only_deployment(&w), &whole, NULL, w.now, &h);
	assert_string_equal(h.effect, "new connections fail");
	assert_int_equal(health_at(&w, 21001).health, HEALTH_CRITICAL);
	assert_int_equal(health_at(&w, 21002).health, HEALTH_WARNING);
	old.verified = false;
	apply_certificate(&w, 21001, old);
	assert_int_equal(health_at(&w, 21001).health, HEALTH_OK);
	assert_finding(&w, "certificate-ends", "expired 1 s ago");
	link_refused(&w, 21002);
	assert_int_not_equal(health_at(&w, 21002).lead.kind, PROBLEM_CERTIFICATE_EXPIRED);
	world_end(&w);
}

static void expiry_of_all_sentinel_certificates_is_critical(void **state)
{
	struct world w = listed_world();
	struct verdict v;

	(void)state;
	for (int port = 26001; port <= 26003; port++) {
		apply_certificate(&w, port, certificate_lasting(365 * DAY_S, -5));
		health_deployment(w.m, only_deployment(&w), w.now, &v);
		assert_int_equal(v.health, port < 26003 ? HEALTH_WARNING : HEALTH_CRITICAL);
	}
	world_end(&w);
}

/* --- versions --------------------------------------------------------------------------------- */

static void incompatible_versions_suppress_related_findings(void **state)
{
	struct world w = pair(REDIS("8.0.6"), VALKEY("9.1.2") "master_link_status:down\r\n");

	(void)state;
	for (int i = 1; i < 8; i++) {
		char more[200];

		w.now += 5000;
		snprintf(more, sizeof(more), REDIS("8.0.6") "sync_full:%d\r\n", i);
		apply_master_info(&w, 5000, more);
		apply_replica_info(
		    &w, VALKEY("9.1.2") "master_link_status:down\r\nmaster_sync_in_progress:1\r\n");
	}
	assert_finding(&w, "versions-clash", "Valkey 9.1.2 cannot load the data of Redis 8.0.6");
	assert_no_finding(&w, "resync-loop");
	assert_no_finding(&w, "versions-apart");
	assert_no_finding(&w, "successor-worse");
	world_end(&w);
}

/* The master gets 1 MB/s of writes, and its replica output buffer holds 5 MB. */
static struct world pair_under_load(const char *version)
{
	struct world w = pair(version, version);

	apply_config_reply(&w, 21001, "client-output-buffer-limit", "slave 5000000 0 0");
	w.now += 1000;
	apply_master_info(&w, 1005000, version);
	return w;
}

static void replica_sync_buffer_adds_to_output_buffer(void **state)
{
	struct world w = pair_under_load(REDIS("8.0.6"));

	(void)state;
	assert_no_finding(&w, "buffer-short");
	apply_config_reply(&w, 21002, "replica-full-sync-buffer-limit", "7000000");
	assert_finding(&w, "buffer-short", "more than 12 s");
	apply_config_reply(&w, 21002, "repl-rdb-channel", "no");
	assert_finding(&w, "buffer-short", "more than 5 s");
	world_end(&w);
	w = pair_under_load(VALKEY("8.1.1"));
	assert_finding(&w, "buffer-short", "more than 5 s");
	apply_config_reply(&w, 21001, "dual-channel-replication-enabled", "yes");
	apply_config_reply(&w, 21002, "dual-channel-replication-enabled", "yes");
	assert_no_finding(&w, "buffer-short");
	apply_config_reply(&w, 21001, "repl-diskless-sync", "no");
	assert_finding(&w, "buffer-short", "more than 5 s");
	world_end(&w);
}

static void huge_pages_are_reported_only_before_linux_5_8(void **state)
{
	struct world w = pair("os:Linux 5.4.0-216-generic x86_64\r\n", "");

	(void)state;
	apply_config_reply(&w, 21001, "disable-thp", "no");
	assert_finding(&w, "huge-pages", "disable-thp is no");
	apply_master_info(&w, 5000, "os:Linux 5.8.0 x86_64\r\n");
	assert_no_finding(&w, "huge-pages");
	apply_master_info(&w, 5000, "os:Linux 5.15.0-1051-aws x86_64\r\n");
	assert_no_finding(&w, "huge-pages");
	apply_master_info(&w, 5000, "os:Darwin 23.1.0 arm64\r\n");
	assert_no_finding(&w, "huge-pages");
	world_end(&w);
}

static int64_t info_age(const char *run_id, const char *age)
{
	struct parser *p = parser_new();
	char text[300];
	int64_t ms;

	snprintf(text, sizeof(text),
		 "*1\r\n*6\r\n+name\r\n+r\r\n+runid\r\n+%s\r\n+info-refresh\r\n+%s\r\n", run_id,
		 age);
	ms = captured_parse_text(p, text, ASK_SENTINEL_REPLICAS).u.list->items[0].info_refresh_ms;
	parser_free(p);
	return ms;
}

static void info_refresh_is_zero_without_run_id(void **state)
{
	(void)state;
	assert_int_equal(info_age("", "1798223494490"), 0);
	assert_int_equal(info_age("", "0"), 0);
	assert_int_equal(info_age(CID1, "0"), 1);
	assert_int_equal(info_age(CID1, "4200"), 4200);
}

/* --- isolated Sentinels ----------------------------------------------------------------------- */

static void isolated_sentinel_suppresses_count_findings(void **state)
{
	struct sentinel_instance alone = instance("mymaster", 21001, SFLAG_MASTER);
	struct world w = world_new();

	(void)state;
	target(&w, 26001);
	link_up(&w, 26001);
	info_sentinel(&w, id_at(&w, 26001), 26001);
	alone.num_other_sentinels = 0;
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26001), NULL, &alone, 1);
	link_up(&w, 21001);
	apply_master_info(&w, 5000, "");
	assert_finding(&w, "quorum-out-of-reach", "quorum 2 of 1");
	assert_finding(&w, "sentinels-few", "1 Sentinel");
	apply_master_info(
	    &w, 5000,
	    "acl_access_denied_channel:9\r\n# Errorstats\r\nerrorstat_NOPERM:count=9\r\n");
	w.now += 1000;
	apply_master_info(
	    &w, 5000,
	    "acl_access_denied_channel:15\r\n# Errorstats\r\nerrorstat_NOPERM:count=15\r\n");
	assert_no_finding(&w, "quorum-out-of-reach");
	assert_no_finding(&w, "sentinels-few");
	masters(&w, 26001, 21001, 0, SFLAG_S_DOWN | SFLAG_DISCONNECTED);
	w.now += 1000;
	apply_master_info(&w, 5000, "");
	assert_no_finding(&w, "quorum-out-of-reach");
	assert_no_finding(&w, "sentinels-few");
	assert_no_finding(&w, "no-candidate");
	world_end(&w);
}

/* --- clusters --------------------------------------------------------------------------------- */

static struct world cluster_of(const char *nodes, int count)
{
	struct world w = world_new();

	target(&w, 7001);
	link_up(&w, 7001);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, "");
	cluster_nodes(&w, 7001, nodes);
	for (int port = 7002; port <= 7000 + count; port++) {
		link_up(&w, port);
		info_master_as(&w, id_at(&w, port), "cluster", port, 100, "");
	}
	return w;
}

static void master_with_nearly_all_slots_is_reported(void **state)
{
	struct world w = cluster_world();

	(void)state;
	assert_no_finding(&w, "slots-on-one");
	assert_no_finding(&w, "master-empty");
	world_end(&w);
	w = cluster_of(LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-16383")
			   LINE_MASTER(CID2, 7002, "", "", 2, ""),
		       2);
	assert_finding(&w, "slots-on-one", "127.0.0.1:7001 has all slots");
	assert_has(find_finding(&w, "master-empty")->advice,
		   "rebalance 127.0.0.1:7002 --cluster-use-empty-masters");
	cli_name_set_installed(false, true);
	assert_has(find_finding(&w, "master-empty")->advice, "valkey-cli --cluster rebalance");
	assert_has(find_finding(&w, "master-empty")->advice, "valkey-cli --cluster del-node");
	cli_name_set_installed(false, false);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, "number_of_functions:1\r\n");
	info_master_as(&w, id_at(&w, 7002), "cluster", 7002, 100, "number_of_functions:0\r\n");
	assert_finding(&w, "master-empty", "functions before it gets slots");
	world_end(&w);
	w = cluster_of(LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-15999")
			   LINE_MASTER(CID2, 7002, "", "", 2, " 16000-16383"),
		       2);
	assert_finding(&w, "slots-on-one", "has 16000 of 16384 slots");
	assert_no_finding(&w, "slots-uneven");
	world_end(&w);
}

/* Both replicas of 7001 have the same data, and the smaller id is 7002's. */
static struct world two_replicas(const char *version)
{
	struct world w = cluster_of(LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-9999")
					LINE_SLAVE(CID2, 7002, "", "", CID1, 1)
					    LINE_SLAVE(CID3, 7003, "", "", CID1, 1)
						LINE_MASTER(CID4, 7004, "", "", 2, " 10000-16383"),
				    1);

	for (int port = 7002; port <= 7003; port++) {
		link_up(&w, port);
		info_replica_as(&w, id_at(&w, port), "cluster", port, HOST, 7001, 100, version);
	}
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100,
		       LISTED(0, 7002, 100) LISTED(1, 7003, 100));
	return w;
}

static int next_port(const struct world *w)
{
	struct forecast f;

	forecast_group(w->m, group_of(w, 7001), FORECAST_CRASH, w->now, &f, NULL);
	return port_of(w, f.candidate_id);
}

static void cluster_candidate_needs_known_equal_priorities(void **state)
{
	struct world w = two_replicas(INFO_LINKED VALKEY("9.2.0"));

	(void)state;
	assert_int_equal(next_port(&w), 0);
	apply_config_reply(&w, 7002, "cluster-replica-priority", "0");
	apply_config_reply(&w, 7003, "cluster-replica-priority", "0");
	assert_int_equal(next_port(&w), 7002);
	apply_config_reply(&w, 7002, "cluster-replica-priority", "5");
	assert_int_equal(next_port(&w), 0);
	world_end(&w);
}

static void migration_barrier_is_reported_before_6_2_2(void **state)
{
	struct world w = two_replicas(INFO_LINKED REDIS("6.0.20"));

	(void)state;
	assert_no_finding(&w, "migration-barred");
	for (int port = 7002; port <= 7003; port++) {
		apply_config_reply(&w, port, "cluster-allow-replica-migration", NULL);
		apply_config_reply(&w, port, "cluster-migration-barrier", "5");
	}
	assert_finding(&w, "migration-barred", "it has 2 replicas and keeps them");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(unfit_candidate_is_reported),
	    cmocka_unit_test(forecast_lists_undersized_candidate),
	    cmocka_unit_test(missing_config_file_is_reported),
	    cmocka_unit_test(unwritable_config_file_is_reported),
	    cmocka_unit_test(expiring_certificate_is_reported),
	    cmocka_unit_test(expired_master_certificate_is_critical),
	    cmocka_unit_test(expiry_of_all_sentinel_certificates_is_critical),
	    cmocka_unit_test(incompatible_versions_suppress_related_findings),
	    cmocka_unit_test(replica_sync_buffer_adds_to_output_buffer),
	    cmocka_unit_test(huge_pages_are_reported_only_before_linux_5_8),
	    cmocka_unit_test(info_refresh_is_zero_without_run_id),
	    cmocka_unit_test(isolated_sentinel_suppresses_count_findings),
	    cmocka_unit_test(master_with_nearly_all_slots_is_reported),
	    cmocka_unit_test(cluster_candidate_needs_known_equal_priorities),
	    cmocka_unit_test(migration_barrier_is_reported_before_6_2_2),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
