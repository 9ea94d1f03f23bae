/* Who can be elected in a cluster, by the servers' own rule and their own settings. */
#include "tests/unit/helpers/candidates.h"
#include "tests/unit/helpers/config_said.h"
#include "analysis/failover/readiness.h"

static void lost_its_master(struct world *w, int port, int master, const char *more)
{
	info_replica_as(w, id_at(w, port), "cluster", port, HOST, master, 100, more);
}

/* --- settings ----------------------------------------------------------------------------------
 */

static void settings_are_the_nodes_own(void **state)
{
	struct world w = cluster_world();
	bool told = true;
	(void)state;
	assert_int_equal(server_config_of(node_at(&w, 7004), CONFIG_NODE_TIMEOUT, &told), 15000);
	assert_false(told);
	config_said(&w, 7004, "cluster-node-timeout", "2000");
	config_said(&w, 7004, "cluster-replica-validity-factor", NULL);
	config_said(&w, 7004, "requirepass", "7");
	assert_int_equal(server_config_of(node_at(&w, 7004), CONFIG_NODE_TIMEOUT, &told), 2000);
	assert_true(told);
	assert_int_equal(server_config_of(node_at(&w, 7004), CONFIG_VALIDITY_FACTOR, &told), 10);
	assert_false(told);
	assert_int_equal(server_config_of(node_at(&w, 7005), CONFIG_NODE_TIMEOUT, NULL), 15000);
	world_end(&w);
}

/* The doctor's stand behind these in the table. */
static void settings_matter_only_in_trouble(void **state)
{
	struct world w = cluster_world();
	(void)state;
	for (int port = 7001; port <= 7006; port++)
		for (unsigned c = 0; c < CONFIG_BUFFER_HARD; c++)
			assert_false(server_config_matters(w.m, node_at(&w, port), c));
	lost_its_master(&w, 7004, 7001, INFO_UNLINKED);
	assert_true(server_config_matters(w.m, node_at(&w, 7004), CONFIG_NODE_TIMEOUT));
	world_end(&w);
}

/* --- the age of the data -------------------------------------------------------------------------
 */

#define DOWN_FOR(seconds)                                                                          \
	"master_link_status:down\r\nmaster_sync_in_progress:0\r\n"                                 \
	"master_link_down_since_seconds:" #seconds "\r\n"

static struct forecast of_7001(const struct world *w, enum forecast_case which)
{
	struct forecast f;
	forecast_group(w->m, group_of(w, 7001), which, w->now, &f, NULL);
	assert_true(f.known);
	assert_int_equal(f.count, 1);
	return f;
}

static unsigned passed_over(const struct world *w, enum forecast_case which)
{
	return of_7001(w, which).replicas[0].passed_over;
}

static struct readiness ready_7001(const struct world *w)
{
	struct readiness r;
	readiness_of(w->m, group_of(w, 7001), w->now, &r);
	return r;
}

/* 10 s and ten times 15 s by default. */
static void age_by_default(void **state)
{
	struct world w = cluster_world();
	char words[FORECAST_REASONS_BYTES];
	(void)state;
	lost_its_master(&w, 7004, 7001, DOWN_FOR(160));
	assert_int_equal(passed_over(&w, FORECAST_CRASH), 0);
	assert_int_equal(ready_7001(&w).verdict, READY_YES);
	lost_its_master(&w, 7004, 7001, DOWN_FOR(161));
	struct forecast f = of_7001(&w, FORECAST_CRASH);
	assert_int_equal(f.eligible, 0);
	assert_int_equal(f.replicas[0].passed_over, PASS_LINK_DOWN);
	assert_string_equal(forecast_reasons(&f.replicas[0], words),
			    "no link to the master for 2 m 41 s (2 m 40 s allowed by default)");
	assert_string_equal(f.text, "none automatically; 127.0.0.1:7004 manually, with FORCE");
	/* An operator's command does not ask for it. */
	assert_int_equal(passed_over(&w, FORECAST_MANUAL), 0);
	struct readiness r = ready_7001(&w);
	assert_int_equal(r.verdict, READY_DOUBTFUL);
	assert_string_equal(ready_words(&r), "NO automatic failover");
	assert_has(r.text, "127.0.0.1:7004 needs FORCE: no link to the master for 2 m 41 s");
	world_end(&w);
}

static void age_by_its_settings(void **state)
{
	struct world w = cluster_world();
	(void)state;
	lost_its_master(&w, 7004, 7001, DOWN_FOR(6));
	config_said(&w, 7004, "cluster-node-timeout", "1000");
	config_said(&w, 7004, "cluster-replica-validity-factor", "4");
	assert_int_equal(passed_over(&w, FORECAST_CRASH), 0);
	config_said(&w, 7004, "repl-ping-replica-period", "1");
	assert_int_equal(passed_over(&w, FORECAST_CRASH), PASS_LINK_DOWN);
	assert_false(of_7001(&w, FORECAST_CRASH).replicas[0].by_default);
	config_said(&w, 7004, "cluster-replica-validity-factor", "0");
	assert_int_equal(passed_over(&w, FORECAST_CRASH), 0);
	/* Nor does it matter then that there is no age. */
	lost_its_master(&w, 7004, 7001, DOWN_FOR(-1));
	assert_int_equal(passed_over(&w, FORECAST_CRASH), 0);
	world_end(&w);
}

/* The node-timeout after which it is held for failed does not count. */
static void age_of_a_failed_master(void **state)
{
	struct world w = cluster_world();
	(void)state;
	link_lost(&w, 7001); /* who answers is not failed by one node's word */
	cluster_nodes(&w, 7002,
		      LINE_MASTER(CID1, 7001, "", ",fail", 1, " 0-5460")
			  LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922")
			      LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16383")
				  LINE_SLAVE(CID4, 7004, "", "", CID1, 1));
	lost_its_master(&w, 7004, 7001, DOWN_FOR(175));
	assert_int_equal(passed_over(&w, FORECAST_CRASH), 0);
	lost_its_master(&w, 7004, 7001, DOWN_FOR(176));
	assert_int_equal(passed_over(&w, FORECAST_CRASH), PASS_LINK_DOWN);
	world_end(&w);
}

static void never_linked(void **state)
{
	struct world w = cluster_world();
	(void)state;
	lost_its_master(&w, 7004, 7001, DOWN_FOR(-1));
	assert_int_equal(passed_over(&w, FORECAST_CRASH), PASS_NEVER_LINKED);
	assert_has(ready_7001(&w).text,
		   "127.0.0.1:7004 needs FORCE: never in sync with its master");
	world_end(&w);
}

/* --- whom it follows
 * ------------------------------------------------------------------------------ */

/* 7004 and 7005 follow 7001; the latter by way of `up`. */
static struct world with_two(int up, const char *version)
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
		       up == 7001 ? LISTED(0, 7004, 100) LISTED(1, 7005, 100)
				  : LISTED(0, 7004, 100));
	for (int port = 7004; port <= 7005; port++) {
		buf_reset(&text);
		buf_addf(&text, "%s%s", INFO_LINKED, version);
		info_replica_as(&w, id_at(&w, port), "cluster", port, HOST,
				port == 7005 ? up : 7001, 100, buf_str(&text));
	}
	buf_free(&text);
	return w;
}

static void replica_of_a_replica(void **state)
{
	struct world w = with_two(7004, "");
	struct forecast f;
	(void)state;
	forecast_group(w.m, group_of(&w, 7001), FORECAST_CRASH, w.now, &f, NULL);
	assert_int_equal(f.eligible, 1);
	assert_int_equal(port_of(&w, f.candidate_id), 7004);
	assert_int_equal(replica_in(&w, &f, 7005)->passed_over, PASS_SUB_REPLICA);
	/* No command helps it either. */
	lost_its_master(&w, 7004, 7001, DOWN_FOR(900));
	link_lost(&w, 7004);
	struct readiness r = ready_7001(&w);
	assert_int_equal(r.verdict, READY_NO);
	assert_has(r.text, "127.0.0.1:700");
	world_end(&w);
}

static void equal_data(void **state)
{
	struct world w = with_two(7001, "valkey_version:9.1.2\r\n");
	struct forecast f;
	(void)state;
	forecast_group(w.m, group_of(&w, 7001), FORECAST_CRASH, w.now, &f, NULL);
	assert_int_equal(port_of(&w, f.candidate_id), 7004);
	assert_string_equal(f.text, "a tie, the lowest node id wins");
	world_end(&w);
	w = with_two(7001, "");
	forecast_group(w.m, group_of(&w, 7001), FORECAST_CRASH, w.now, &f, NULL);
	assert_int_equal(f.candidate_id, 0);
	assert_has(f.text, "any of them");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(settings_are_the_nodes_own),
	    cmocka_unit_test(settings_matter_only_in_trouble),
	    cmocka_unit_test(age_by_default),
	    cmocka_unit_test(age_by_its_settings),
	    cmocka_unit_test(age_of_a_failed_master),
	    cmocka_unit_test(never_linked),
	    cmocka_unit_test(replica_of_a_replica),
	    cmocka_unit_test(equal_data),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
