/* Tests which cluster replicas can be elected, according to the servers' rules and settings. */
#include "tests/unit/helpers/candidates.h"
#include "tests/unit/helpers/config_said.h"
#include "analysis/failover/readiness.h"

static void replica_link_info(struct world *w, int port, int master, const char *more)
{
	info_replica_as(w, id_at(w, port), "cluster", port, HOST, master, 100, more);
}

/* --- settings ----------------------------------------------------------------------------------
 */

static void settings_are_per_node_with_defaults(void **state)
{
	struct world w = cluster_world();
	bool is_known = true;
	(void)state;
	assert_int_equal(server_config_of(node_at(&w, 7004), CONFIG_NODE_TIMEOUT, &is_known),
			 15000);
	assert_false(is_known);
	apply_config_reply(&w, 7004, "cluster-node-timeout", "2000");
	apply_config_reply(&w, 7004, "cluster-replica-validity-factor", NULL);
	apply_config_reply(&w, 7004, "requirepass", "7");
	assert_int_equal(server_config_of(node_at(&w, 7004), CONFIG_NODE_TIMEOUT, &is_known), 2000);
	assert_true(is_known);
	assert_int_equal(server_config_of(node_at(&w, 7004), CONFIG_VALIDITY_FACTOR, &is_known),
			 10);
	assert_false(is_known);
	assert_int_equal(server_config_of(node_at(&w, 7005), CONFIG_NODE_TIMEOUT, NULL), 15000);
	world_end(&w);
}

/* The loop skips the settings from CONFIG_BUFFER_HARD on, which the doctor uses. */
static void election_settings_are_needed_only_when_link_is_down(void **state)
{
	struct world w = cluster_world();
	(void)state;
	for (int port = 7001; port <= 7006; port++)
		for (unsigned c = 0; c < CONFIG_BUFFER_HARD; c++)
			assert_false(server_config_matters(w.m, node_at(&w, port), c));
	replica_link_info(&w, 7004, 7001, INFO_UNLINKED);
	assert_true(server_config_matters(w.m, node_at(&w, 7004), CONFIG_NODE_TIMEOUT));
	world_end(&w);
}

/* --- the age of the data -------------------------------------------------------------------------
 */

#define DOWN_FOR(seconds)                                                                          \
	"master_link_status:down\r\nmaster_sync_in_progress:0\r\n"                                 \
	"master_link_down_since_seconds:" #seconds "\r\n"

static struct forecast forecast_7001(const struct world *w, enum forecast_case which)
{
	struct forecast f;
	forecast_group(w->m, group_of(w, 7001), which, w->now, &f, NULL);
	assert_true(f.known);
	assert_int_equal(f.count, 1);
	return f;
}

static unsigned passed_over(const struct world *w, enum forecast_case which)
{
	return forecast_7001(w, which).replicas[0].passed_over;
}

static struct readiness ready_7001(const struct world *w)
{
	struct readiness r;
	readiness_of(w->m, group_of(w, 7001), w->now, &r);
	return r;
}

/* The default limit is the ping period (10 s) plus ten node timeouts (15 s each). */
static void default_data_age_limit_is_160_seconds(void **state)
{
	struct world w = cluster_world();
	char text[FORECAST_REASONS_BYTES];
	(void)state;
	replica_link_info(&w, 7004, 7001, DOWN_FOR(160));
	assert_int_equal(passed_over(&w, FORECAST_CRASH), 0);
	assert_int_equal(ready_7001(&w).conditions[CONDITION_CANDIDATE].state, READY_YES);
	assert_has(
	    ready_7001(&w).text,
	    "failover may fail: 127.0.0.1:7004 would be promoted, but has a lag of 2 m 40 s");
	replica_link_info(&w, 7004, 7001, DOWN_FOR(161));
	struct forecast f = forecast_7001(&w, FORECAST_CRASH);
	assert_int_equal(f.eligible, 0);
	assert_int_equal(f.replicas[0].passed_over, PASS_LINK_DOWN);
	assert_string_equal(forecast_reasons(&f.replicas[0], text),
			    "no link to the master for 2 m 41 s (2 m 40 s allowed by default)");
	assert_string_equal(f.text, "none automatically; 127.0.0.1:7004 manually, with FORCE");
	/* A manual failover ignores the data age. */
	assert_int_equal(passed_over(&w, FORECAST_MANUAL), 0);
	struct readiness r = ready_7001(&w);
	assert_int_equal(r.verdict, READY_DOUBTFUL);
	assert_string_equal(ready_words(&r), "NO automatic failover");
	assert_has(r.text, "127.0.0.1:7004 needs FORCE: no link to the master for 2 m 41 s");
	world_end(&w);
}

static void data_age_limit_uses_replica_settings(void **state)
{
	struct world w = cluster_world();
	(void)state;
	replica_link_info(&w, 7004, 7001, DOWN_FOR(6));
	apply_config_reply(&w, 7004, "cluster-node-timeout", "1000");
	apply_config_reply(&w, 7004, "cluster-replica-validity-factor", "4");
	assert_int_equal(passed_over(&w, FORECAST_CRASH), 0);
	apply_config_reply(&w, 7004, "repl-ping-replica-period", "1");
	assert_int_equal(passed_over(&w, FORECAST_CRASH), PASS_LINK_DOWN);
	assert_false(forecast_7001(&w, FORECAST_CRASH).replicas[0].by_default);
	apply_config_reply(&w, 7004, "cluster-replica-validity-factor", "0");
	assert_int_equal(passed_over(&w, FORECAST_CRASH), 0);
	/* With validity factor 0, even a replica that never synced is eligible. */
	replica_link_info(&w, 7004, 7001, DOWN_FOR(-1));
	assert_int_equal(passed_over(&w, FORECAST_CRASH), 0);
	world_end(&w);
}

/* The node timeout needed to detect the failure does not count toward the data age. */
static void failed_master_extends_age_limit_by_node_timeout(void **state)
{
	struct world w = cluster_world();
	(void)state;
	/* One node's fail flag is ignored as long as the master responds to redoubt. */
	link_lost(&w, 7001);
	cluster_nodes(&w, 7002,
		      LINE_MASTER(CID1, 7001, "", ",fail", 1, " 0-5460")
			  LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922")
			      LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16383")
				  LINE_SLAVE(CID4, 7004, "", "", CID1, 1));
	replica_link_info(&w, 7004, 7001, DOWN_FOR(175));
	assert_int_equal(passed_over(&w, FORECAST_CRASH), 0);
	replica_link_info(&w, 7004, 7001, DOWN_FOR(176));
	assert_int_equal(passed_over(&w, FORECAST_CRASH), PASS_LINK_DOWN);
	world_end(&w);
}

static void never_synced_replica_needs_force(void **state)
{
	struct world w = cluster_world();
	(void)state;
	replica_link_info(&w, 7004, 7001, DOWN_FOR(-1));
	assert_int_equal(passed_over(&w, FORECAST_CRASH), PASS_NEVER_LINKED);
	assert_has(ready_7001(&w).text,
		   "127.0.0.1:7004 needs FORCE: never in sync with its master");
	world_end(&w);
}

/* --- sub-replicas and ties -------------------------------------------------------------------- */

/* Builds a shard with master 7001 and replicas 7004 and 7005. 7005 replicates from `upstream`. */
static struct world shard_with_two_replicas(int upstream, const char *version)
{
	struct world w = cluster_world();
	struct buf text = BUF_INIT;
	cluster_nodes(&w, 7001,
		      LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460")
			  LINE_MASTER(CID2, 7002, "", "", 2, " 5461-10922")
			      LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16383")
				  LINE_SLAVE(CID4, 7004, "", "", CID1, 1)
				      LINE_SLAVE(CID5, 7005, "", "", CID1, 1));
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100,
		       upstream == 7001 ? LISTED(0, 7004, 100) LISTED(1, 7005, 100)
					: LISTED(0, 7004, 100));
	for (int port = 7004; port <= 7005; port++) {
		buf_reset(&text);
		buf_addf(&text, "%s%s", INFO_LINKED, version);
		info_replica_as(&w, id_at(&w, port), "cluster", port, HOST,
				port == 7005 ? upstream : 7001, 100, buf_str(&text));
	}
	buf_free(&text);
	return w;
}

static void sub_replica_is_not_eligible(void **state)
{
	struct world w = shard_with_two_replicas(7004, "");
	struct forecast f;
	(void)state;
	forecast_group(w.m, group_of(&w, 7001), FORECAST_CRASH, w.now, &f, NULL);
	assert_int_equal(f.eligible, 1);
	assert_int_equal(port_of(&w, f.candidate_id), 7004);
	assert_int_equal(replica_in(&w, &f, 7005)->passed_over, PASS_SUB_REPLICA);
	/* The sub-replica cannot be promoted manually either. */
	replica_link_info(&w, 7004, 7001, DOWN_FOR(900));
	link_lost(&w, 7004);
	struct readiness r = ready_7001(&w);
	assert_int_equal(r.verdict, READY_NO);
	assert_has(r.text, "127.0.0.1:700");
	world_end(&w);
}

static void lowest_node_id_wins_tie_only_in_valkey(void **state)
{
	struct world w = shard_with_two_replicas(7001, "valkey_version:9.1.2\r\n");
	struct forecast f;
	(void)state;
	forecast_group(w.m, group_of(&w, 7001), FORECAST_CRASH, w.now, &f, NULL);
	assert_int_equal(port_of(&w, f.candidate_id), 7004);
	assert_string_equal(f.text, "a tie, the lowest node id wins");
	world_end(&w);
	w = shard_with_two_replicas(7001, "");
	forecast_group(w.m, group_of(&w, 7001), FORECAST_CRASH, w.now, &f, NULL);
	assert_int_equal(f.candidate_id, 0);
	assert_has(f.text, "any of them");
	world_end(&w);
}

static void tie_break_depends_on_product_and_version(void **state)
{
	static const struct {
		const char *version, *text;
		bool has_winner;
	} cases[] = {
	    {"redis_version:8.0.0\r\n", "any of them", false},
	    {"valkey_version:7.2.7\r\n", "any of them", false},
	    {"valkey_version:8.0.0\r\n", "the lowest node id wins", true},
	    {"valkey_version:9.2.0\r\n", "cluster-replica-priority can decide", false},
	};
	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct world w = shard_with_two_replicas(7001, cases[i].version);
		struct forecast f;
		forecast_group(w.m, group_of(&w, 7001), FORECAST_CRASH, w.now, &f, NULL);
		assert_has(f.text, cases[i].text);
		assert_int_equal(f.candidate_id, cases[i].has_winner ? id_at(&w, 7004) : 0);
		world_end(&w);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(settings_are_per_node_with_defaults),
	    cmocka_unit_test(election_settings_are_needed_only_when_link_is_down),
	    cmocka_unit_test(default_data_age_limit_is_160_seconds),
	    cmocka_unit_test(data_age_limit_uses_replica_settings),
	    cmocka_unit_test(failed_master_extends_age_limit_by_node_timeout),
	    cmocka_unit_test(never_synced_replica_needs_force),
	    cmocka_unit_test(sub_replica_is_not_eligible),
	    cmocka_unit_test(lowest_node_id_wins_tie_only_in_valkey),
	    cmocka_unit_test(tie_break_depends_on_product_and_version),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
