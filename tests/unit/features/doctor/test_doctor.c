/* Tests what triggers the doctor's rules, and that a healthy deployment gets only "one-host". */
#include "config.h"

#include <regex.h>

#include "tests/unit/helpers/candidates.h"
#include "tests/unit/helpers/captured.h"
#include "tests/unit/helpers/findings.h"

/* --- Sentinels -------------------------------------------------------------------------------- */

/* Makes all three Sentinels report s as their master. */
static void all_sentinels_report(struct world *w, struct sentinel_instance s)
{
	s.num_other_sentinels = 2;
	for (int port = 26001; port <= 26003; port++)
		listed(w, ASK_SENTINEL_MASTERS, id_at(w, port), NULL, &s, 1);
}

static void healthy_group_gets_only_one_host_finding(void **state)
{
	struct world w = listed_world();
	const struct findings *all = run_doctor(&w, "memory-unlimited, min-replicas-unset");

	(void)state;
	assert_int_equal(all->count, 1);
	assert_string_equal(all->items[0].rule->id, "one-host");
	assert_int_equal(run_doctor(&w, "ONE-HOST memory-unlimited,min-replicas-unset")->count, 0);
	world_end(&w);
}

static void bad_quorum_and_timeouts_are_reported(void **state)
{
	struct sentinel_instance s = instance("mymaster", 21001, SFLAG_MASTER);
	struct world w = listed_world();

	(void)state;
	s.quorum = 4;
	all_sentinels_report(&w, s);
	assert_finding(&w, "quorum-out-of-reach", "quorum 4 of 3 Sentinels");
	assert_no_finding(&w, "quorum-no-majority");
	s.quorum = 1;
	all_sentinels_report(&w, s);
	assert_finding(&w, "quorum-no-majority", "quorum 1 of 3 Sentinels, a majority is 2");
	s.quorum = 2;
	s.down_after_ms = 60000;
	s.failover_timeout_ms = 180000;
	all_sentinels_report(&w, s);
	assert_finding(&w, "down-after-long", "after 1 m 0 s");
	s.down_after_ms = 200;
	s.failover_timeout_ms = 100;
	all_sentinels_report(&w, s);
	assert_finding(&w, "down-after-short", "200 ms");
	assert_finding(&w, "failover-timeout", "failover-timeout 0.1 s");
	assert_no_finding(&w, "parallel-syncs-all");
	world_end(&w);
}

/* Returns a world with one polled Sentinel, which lists `others` peers. */
static struct world sentinels(int others)
{
	struct world w = world_new();
	struct sentinel_instance s = instance("mymaster", 21001, SFLAG_MASTER), peers[8];

	s.num_other_sentinels = others;
	target(&w, 26001);
	link_up(&w, 26001);
	info_sentinel(&w, id_at(&w, 26001), 26001);
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26001), NULL, &s, 1);
	for (int i = 0; i < others; i++) {
		peers[i] = instance("peer", 26002 + i, SFLAG_SENTINEL);
		snprintf(peers[i].run_id, ID_BYTES, "%040d", 26002 + i);
	}
	listed(&w, ASK_SENTINEL_SENTINELS, id_at(&w, 26001), "mymaster", peers, (size_t)others);
	return w;
}

static void low_or_even_sentinel_count_is_reported(void **state)
{
	struct world w = sentinels(1);

	(void)state;
	assert_finding(&w, "sentinels-few", "2 Sentinels");
	assert_finding(&w, "no-candidate", "it has no replica");
	world_end(&w);
	w = sentinels(2);
	assert_no_finding(&w, "sentinels-few");
	assert_no_finding(&w, "sentinels-even");
	world_end(&w);
	w = sentinels(3);
	assert_finding(&w, "sentinels-even", "4 Sentinels tolerate no more failures than 3");
	world_end(&w);
}

static void high_parallel_syncs_is_reported(void **state)
{
	struct sentinel_instance s = instance("mymaster", 21001, SFLAG_MASTER),
				 three[3] = {good(21002), good(21003), good(21004)};
	struct world w = listed_world();

	(void)state;
	for (int port = 26001; port <= 26003; port++)
		listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, port), "mymaster", three, 3);
	assert_no_finding(&w, "parallel-syncs-all");
	s.parallel_syncs = 5;
	all_sentinels_report(&w, s);
	assert_finding(&w, "parallel-syncs-all", "parallel-syncs 5");
	world_end(&w);
}

static void differing_sentinel_quorums_are_reported(void **state)
{
	struct sentinel_instance s = instance("mymaster", 21001, SFLAG_MASTER);
	struct world w = listed_world();

	(void)state;
	assert_no_finding(&w, "settings-differ");
	s.num_other_sentinels = 2;
	s.quorum = 3;
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26003), NULL, &s, 1);
	assert_finding(&w, "settings-differ", "quorum");
	world_end(&w);
}

static void zero_priorities_leave_no_candidate(void **state)
{
	struct world w = listed_world();
	struct sentinel_instance a = good(21002), b = good(21003);

	(void)state;
	assert_no_finding(&w, "no-candidate");
	a.priority = b.priority = 0;
	for (int port = 26001; port <= 26003; port++)
		lists(&w, port, a, b);
	assert_finding(&w, "no-candidate", "none of its 2 replicas");
	world_end(&w);
}

/* Two Sentinels run on the master's host, and one elsewhere. */
static void sentinel_majority_on_master_host_is_reported(void **state)
{
	struct world w = world_new();
	struct sentinel_instance s = instance("mymaster", 21001, SFLAG_MASTER), others[2];

	(void)state;
	s.num_other_sentinels = 2;
	target(&w, 26001);
	link_up(&w, 26001);
	info_sentinel(&w, id_at(&w, 26001), 26001);
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26001), NULL, &s, 1);
	replicas(&w, 26001, 21002, 0, 21003, 0);
	others[0] = instance("a", 26002, SFLAG_SENTINEL);
	others[1] = instance("b", 26003, SFLAG_SENTINEL);
	others[1].addr = at_host("10.0.0.9", 26003);
	snprintf(others[0].run_id, ID_BYTES, "%040d", 26002);
	snprintf(others[1].run_id, ID_BYTES, "%040d", 26003);
	listed(&w, ASK_SENTINEL_SENTINELS, id_at(&w, 26001), "mymaster", others, 2);
	link_up(&w, 26002);
	info_sentinel(&w, id_at(&w, 26002), 26002);
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26002), NULL, &s, 1);
	assert_finding(&w, "sentinels-with-master", "2 of 3 Sentinels run on the master's host");
	assert_no_finding(&w, "one-host");
	assert_finding(&w, "replicas-with-master", "master and replicas");
	world_end(&w);
}

/* --- replication and servers ------------------------------------------------------------------ */

#define MASTER_INFO                                                                                \
	INFO_HEAD                                                                                  \
	"%s# Replication\r\nrole:master\r\nconnected_slaves:2\r\nmaster_replid:%040d\r\n"          \
	"master_repl_offset:%lld\r\n" INFO_BACKLOG

/* Applies the master's INFO, with the extra lines `more`. */
static void apply_master_info(struct world *w, int64_t offset, const char *more)
{
	infof(w, id_at(w, 21001), MASTER_INFO, "standalone", 21001, more, 1, (long long)offset,
	      (long long)offset - 1048575);
}

static void info_fields_trigger_their_rules(void **state)
{
	static const struct {
		const char *id, *info, *text;
	} rows[] = {
	    {"save-fails", "rdb_last_bgsave_status:err\r\n", "last save (RDB) failed"},
	    {"save-fails", "aof_last_write_status:err\r\n", "append-only file failed"},
	    {"memory-unlimited", "used_memory:2000000\r\nmaxmemory:0\r\n", "1.9 MB used"},
	    {"memory-short", "used_memory:950\r\nmaxmemory:1000\r\nmaxmemory_policy:noeviction\r\n",
	     "95 % of maxmemory"},
	    {"clients-refused", "rejected_connections:7\r\nmaxclients:100\r\n", "7 connections"},
	    {"clients-many", "connected_clients:95\r\nmaxclients:100\r\n", "95 of 100 clients"},
	    {"hit-rate-low", "keyspace_hits:30000\r\nkeyspace_misses:70000\r\n", "30 % of reads"},
	    {"hit-rate-low", "keyspace_hits:79600\r\nkeyspace_misses:20400\r\n", "79 % of reads"},
	    {"hit-rate-low", "keyspace_hits:40\r\nkeyspace_misses:99960\r\n", "1 % of reads"},
	    {"hit-rate-low", "keyspace_hits:0\r\nkeyspace_misses:100000\r\n", "0 % of reads"},
	    {"nothing-saved",
	     "uptime_in_seconds:9000\r\naof_enabled:0\r\nrdb_saves:0\r\n"
	     "rdb_changes_since_last_save:5\r\n# Keyspace\r\ndb0:keys=12,expires=0,avg_ttl=0\r\n",
	     "12 keys"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(rows) / sizeof(rows[0]); i++) {
		struct world w = listed_world();

		if (strcmp(rows[i].id, "memory-unlimited") != 0)
			assert_no_finding(&w, rows[i].id);
		apply_master_info(&w, 5000, rows[i].info);
		assert_finding(&w, rows[i].id, rows[i].text);
		world_end(&w);
	}
}

/* Exactly 90 % is not "more than 90 %". */
static void value_exactly_at_threshold_is_not_reported(void **state)
{
	struct world w = listed_world();

	(void)state;
	apply_master_info(&w, 5000, "connected_clients:90\r\nmaxclients:100\r\n");
	assert_no_finding(&w, "clients-many");
	apply_master_info(&w, 5000, "connected_clients:91\r\nmaxclients:100\r\n");
	assert_finding(&w, "clients-many", "91 of 100 clients");
	apply_master_info(&w, 5000, "keyspace_hits:80000\r\nkeyspace_misses:20000\r\n");
	assert_no_finding(&w, "hit-rate-low");
	world_end(&w);
}

static void high_replica_lag_is_reported(void **state)
{
	struct world w = listed_world();

	(void)state;
	assert_no_finding(&w, "lag-high");
	info_master(&w, 21001, 20005000, LISTED(0, 21002, 20005000) LISTED(1, 21003, 5000));
	info_replica(&w, 21003, 21001, 5000);
	assert_finding(&w, "lag-high", "lags its master by 19 MB");
	assert_string_equal(find_finding(&w, "lag-high")->subject, "127.0.0.1:21003");
	world_end(&w);
}

static void small_backlog_is_reported(void **state)
{
	struct world w = listed_world();

	(void)state;
	apply_master_info(&w, 5000, "");
	w.now += 1000;
	apply_master_info(&w, 105000, "");
	assert_finding(&w, "backlog-short", "1.0 MB holds only 10 s of writes");
	world_end(&w);
}

static void version_mismatch_is_reported(void **state)
{
	struct world w = listed_world();

	(void)state;
	assert_no_finding(&w, "versions-apart");
	infof(&w, id_at(&w, 21003),
	      "# Server\r\nredis_version:7.2.1\r\nredis_mode:standalone\r\nrun_id:%040d\r\n"
	      "# "
	      "Replication\r\nrole:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:"
	      "21001\r\n" INFO_LINKED,
	      21003);
	assert_finding(&w, "versions-apart", "the master runs 7.0.15, a replica 7.2.1");
	world_end(&w);
}

static void clock_skew_is_reported(void **state)
{
	struct world w = listed_world();

	(void)state;
	apply_master_info(&w, 5000, "server_time_usec:1795170667120000\r\n");
	assert_no_finding(&w, "clocks-apart");
	infof(&w, id_at(&w, 21002), INFO_HEAD "server_time_usec:1795170672120000\r\n", "standalone",
	      21002);
	assert_finding(&w, "clocks-apart",
		       "127.0.0.1:21002 is 5.0 s ahead of that of 127.0.0.1:21001");
	world_end(&w);
}

/* --- clusters --------------------------------------------------------------------------------- */

static void advice_for_a_cluster_names_no_sentinels(void **state)
{
	struct world w = cluster_world();
	const struct finding *f = find_finding(&w, "one-host");

	(void)state;
	assert_non_null(f);
	assert_null(strstr(f->advice, "Sentinel"));
	assert_null(strstr(f->rule->why, "Sentinel"));
	assert_null(strstr(f->rule->source, "sentinel"));
	world_end(&w);
}

static void uncovered_and_uneven_slots_are_reported(void **state)
{
	struct world w = cluster_world();

	(void)state;
	assert_no_finding(&w, "slots-uncovered");
	assert_no_finding(&w, "slots-uneven");
	cluster_nodes(&w, 7001, LINE_MASTER(CID1, 7001, "myself,", "", 4, " 0-1000"));
	assert_finding(&w, "slots-uncovered", "4460 of 16384 slots");
	assert_finding(&w, "slots-uneven", "5462 slots, another 1001");
	/* The advised command names a responding node. */
	assert_string_equal(find_finding(&w, "slots-uneven")->advice,
			    "redis-cli --cluster rebalance " HOST ":7001");
	link_lost(&w, 7001);
	assert_string_equal(find_finding(&w, "slots-uneven")->advice,
			    "redis-cli --cluster rebalance " HOST ":7002");
	world_end(&w);
}

static void long_open_slot_is_reported(void **state)
{
	struct world w = cluster_world();

	(void)state;
	cluster_nodes(&w, 7001,
		      LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460 [42->-" CID2 "]"));
	assert_no_finding(&w, "slots-open");
	w.now += 700000;
	assert_finding(&w, "slots-open", "slot 42 has been open for 11 m");
	world_end(&w);
}

#define LINE_AT(id, host, port, my, slots)                                                         \
	id " " host ":" #port "@1" #port " " my "master - 0 0 1 connected" slots "\n"

static void master_majority_on_one_host_is_reported(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 7001);
	link_up(&w, 7001);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, "");
	cluster_nodes(&w, 7001,
		      LINE_AT(CID1, "127.0.0.1", 7001, "myself,", " 0-5460")
			  LINE_AT(CID2, "127.0.0.1", 7002, "", " 5461-10922")
			      LINE_AT(CID3, "10.0.0.3", 7003, "", " 10923-16383"));
	assert_finding(&w, "masters-together", "2 of 3 masters run on 127.0.0.1");
	assert_finding(&w, "master-alone", "5461 slots, and no replica");
	assert_int_equal(find_finding(&w, "master-alone")->more, 2);
	world_end(&w);
}

/* --- all rules -------------------------------------------------------------------------------- */

static void rule_ids_are_unique_and_known(void **state)
{
	const struct doctor_rule *a, *b;
	const char *subject;

	(void)state;
	for (size_t i = 0; (a = doctor_rule_at(i, &subject)); i++) {
		assert_true(doctor_has_rule(a->id, strlen(a->id)));
		assert_int_equal((a->of_group != NULL) + (a->of_node != NULL) + (a->of_all != NULL),
				 1);
		for (size_t k = 0; k < i; k++) {
			b = doctor_rule_at(k, &subject);
			assert_string_not_equal(a->id, b->id);
		}
	}
	assert_false(doctor_has_rule("one", 3));
}

/*
 * True if the live test script checks rule `id`, with `found ID...` or "ID is found" (see
 * tests/live/doctor/findings.sh).
 */
static bool script_checks_rule(const char *script, const char *id)
{
	struct buf text = captured_load(script), pattern = BUF_INIT;
	regex_t regex;
	bool matches;

	buf_addf(&pattern, "((rule|names|found)( [a-z-]+)* %s|%s is found)([^a-z-]|$)", id, id);
	assert_int_equal(regcomp(&regex, buf_str(&pattern), REG_EXTENDED | REG_NOSUB), 0);
	matches = regexec(&regex, buf_str(&text), 0, NULL, 0) == 0;
	regfree(&regex);
	buf_free(&pattern);
	buf_free(&text);
	return matches;
}

static void every_rule_has_a_live_test(void **state)
{
	const struct doctor_rule *rule;
	const char *subject;

	(void)state;
	for (size_t i = 0; (rule = doctor_rule_at(i, &subject)); i++)
		if (!script_checks_rule("../live/doctor.sh", rule->id) &&
		    !script_checks_rule("../live/doctor_rules.sh", rule->id) &&
		    !script_checks_rule("../live/doctor_ahead.sh", rule->id) &&
		    !script_checks_rule("../live/load.sh", rule->id) &&
		    !script_checks_rule("../live/drift.sh", rule->id) &&
		    !script_checks_rule("../live/counters.sh", rule->id) &&
		    !script_checks_rule("../live/mistakes.sh", rule->id) &&
		    !script_checks_rule("../live/certificates.sh", rule->id) &&
		    !script_checks_rule("../live/watching.sh", rule->id) &&
		    !script_checks_rule("../live/service_names.sh", rule->id) &&
		    !script_checks_rule("../live/data.sh", rule->id))
			fail_msg("%s: no live test makes its condition", rule->id);
	assert_false(script_checks_rule("../live/doctor_rules.sh", "slots"));
}

static void reading_streams_is_reported_only_on_kubernetes(void **state)
{
	static const struct {
		const char *host;
		struct doctor_session session;
		bool is_reported;
	} cases[] = {
	    {"redis.shop.svc", {true, false}, true},
	    {"redis-0.redis.shop.svc.cluster.local", {true, false}, true},
	    {"10.0.0.1", {true, true}, true},
	    {"redis.svcs.example", {true, false}, false},
	    {"redis.shop.svc", {false, false}, false},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct world w = world_new();
		uint32_t id = target_host(&w, cases[i].host, 21001);

		link_state(&w, id, LINK_UP, NULL);
		info_master_as(&w, id, "standalone", 1, 50, LISTED(0, 21002, 50));
		doctor_set_session(cases[i].session);
		if (cases[i].is_reported)
			assert_finding(&w, "stream-on-kubernetes", "connected_slaves");
		else
			assert_no_finding(&w, "stream-on-kubernetes");
		world_end(&w);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(reading_streams_is_reported_only_on_kubernetes),
	    cmocka_unit_test(healthy_group_gets_only_one_host_finding),
	    cmocka_unit_test(bad_quorum_and_timeouts_are_reported),
	    cmocka_unit_test(low_or_even_sentinel_count_is_reported),
	    cmocka_unit_test(high_parallel_syncs_is_reported),
	    cmocka_unit_test(differing_sentinel_quorums_are_reported),
	    cmocka_unit_test(zero_priorities_leave_no_candidate),
	    cmocka_unit_test(sentinel_majority_on_master_host_is_reported),
	    cmocka_unit_test(info_fields_trigger_their_rules),
	    cmocka_unit_test(value_exactly_at_threshold_is_not_reported),
	    cmocka_unit_test(high_replica_lag_is_reported),
	    cmocka_unit_test(small_backlog_is_reported),
	    cmocka_unit_test(version_mismatch_is_reported),
	    cmocka_unit_test(clock_skew_is_reported),
	    cmocka_unit_test(advice_for_a_cluster_names_no_sentinels),
	    cmocka_unit_test(uncovered_and_uneven_slots_are_reported),
	    cmocka_unit_test(long_open_slot_is_reported),
	    cmocka_unit_test(master_majority_on_one_host_is_reported),
	    cmocka_unit_test(rule_ids_are_unique_and_known),
	    cmocka_unit_test(every_rule_has_a_live_test),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
