/* Faults that only a comparison of two replies shows. */
#include "config.h"

#include "analysis/facts/server_facts.h"
#include "model/store.h"
#include "tests/unit/helpers/told.h"

static enum problem_kind lead_of(const struct world *w, int port)
{
	const struct problem lead = node_lead(w->m, node_at(w, port), w->now);

	return lead.health == HEALTH_OK ? PROBLEM_NONE : lead.kind;
}

static void replica_hears_nothing(struct world *w, int seconds)
{
	infof(w, id_at(w, 21002),
	      INFO_HEAD "role:slave\r\nmaster_host:" HOST "\r\nmaster_port:21001\r\n"
			"master_link_status:up\r\nmaster_last_io_seconds_ago:%d\r\n",
	      "standalone", 21002, seconds);
}

static void test_half_open_link(void **state)
{
	struct world w = listed_world();

	(void)state;
	tick(&w, 1000);
	master_info_with(&w, "connected_slaves:1\r\n" LISTED(0, 21003, 5000));
	replica_hears_nothing(&w, 9);
	assert_int_equal(lead_of(&w, 21002), PROBLEM_NONE);
	replica_hears_nothing(&w, 25);
	assert_int_equal(lead_of(&w, 21002), PROBLEM_HALF_OPEN);
	/* The master counts it, under an address that redoubt does not know. */
	master_info_with(&w, "connected_slaves:2\r\n" LISTED(0, 21003, 5000));
	assert_int_equal(lead_of(&w, 21002), PROBLEM_NONE);
	world_end(&w);
}

static void master_with_ids(struct world *w, int port, const char *replid, const char *replid2)
{
	target(w, port);
	link_up(w, port);
	infof(w, id_at(w, port),
	      INFO_HEAD "role:master\r\nconnected_slaves:0\r\nmaster_replid:%s\r\n"
			"master_replid2:%s\r\nsecond_repl_offset:%d\r\nmaster_repl_offset:100\r\n",
	      "standalone", port, replid, replid2, replid2[0] == '0' ? -1 : 101);
}

static void test_shared_history(void **state)
{
	struct world w = world_new();
	struct server_facts facts;

	(void)state;
	master_with_ids(&w, 21001, CID1, CID("0000"));
	master_with_ids(&w, 21002, CID2, CID1);
	master_with_ids(&w, 21003, CID3, CID4);
	for (int port = 21001; port <= 21003; port++) {
		server_facts_of(w.m, node_at(&w, port), w.now, &facts);
		assert_int_equal(server_facts_include(&facts, SERVER_FACT_SHARED_HISTORY),
				 port != 21003);
		assert_int_equal(lead_of(&w, port), PROBLEM_NONE);
	}
	deployment_merge(w.m, node_at(&w, 21001)->deployment_id, node_at(&w, 21002)->deployment_id);
	tick(&w, 1000);
	assert_int_equal(lead_of(&w, 21002), PROBLEM_NONE); /* not configured as one */
	deployment_get(w.m, node_at(&w, 21001)->deployment_id)->named = true;
	assert_int_equal(lead_of(&w, 21002), PROBLEM_SHARED_HISTORY);
	assert_int_equal(lead_of(&w, 21001), PROBLEM_NONE);
	world_end(&w);
}

static uint32_t named_master(struct world *w, const char *host, const char *name,
			     const char *replid)
{
	target_host(w, host, 6379);
	uint32_t id = find_at(w, host, 6379)->id;

	link_state(w, id, LINK_UP, NULL);
	infof(w, id,
	      INFO_HEAD "role:master\r\nmaster_replid:%s\r\nmaster_replid2:" CID1 "\r\n"
			"second_repl_offset:101\r\n",
	      "standalone", (int)id, replid);
	apply_local_facts(w, ASK_HOST_NAME, id, (union local_facts){.host_name = name});
	return id;
}

/* A copy in another deployment keeps its address only if both masters have one short name. */
static void test_shared_history_names_the_copy(void **state)
{
	static const char *const cases[][2] = {{"copy.staging", "with master copy"},
					       {"redis-1.staging", "with master 10.0.0.2:6379"}};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct world w = world_new();
		uint32_t id = named_master(&w, "10.0.0.1", "redis-1.prod", CID2);
		const struct format_ctx format = {.m = w.m, .now_ms = w.now};
		struct server_facts facts;
		char text[SENTENCE_BYTES];

		named_master(&w, "10.0.0.2", cases[i][0], CID3);
		server_facts_of(w.m, model_node(w.m, id), w.now, &facts);
		assert_int_equal(facts.count, 1);
		assert_has(server_fact_text(&format, facts.items, text), cases[i][1]);
		world_end(&w);
	}
}

static void test_sentinel_lists_master_as_replica(void **state)
{
	struct sentinel_instance items[] = {good(21002), good(21003), good(21001)};
	struct world w = listed_world();

	(void)state;
	/* An entry that is newer than the report on the master may come from a switch. */
	tick(&w, 500);
	items[2].role_reported_time_ms = 100;
	listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, 26003), "mymaster", items, 3);
	assert_healthy(&w);
	items[2].role_reported_time_ms = 3000;
	listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, 26003), "mymaster", items, 3);
	assert_has(line_of(&w).text, "is listed twice");
	/* Ending a failover before its leader has seen the promotion would abort it. */
	struct sentinel_instance leader =
	    instance("mymaster", 21001, SFLAG_MASTER | SFLAG_FAILOVER_IN_PROGRESS);

	strcpy(leader.failover_state, "wait_promotion");
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26001), NULL, &leader, 1);
	assert_lacks(printed_plan(&w), "end the failover");
	strcpy(leader.failover_state, "reconf_slaves");
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26001), NULL, &leader, 1);
	assert_has(printed_plan(&w), "end the failover");
	world_end(&w);
}

/* The master is 30 s old, and both replicas have reconnected every 7 s since. */
static void test_reconnections_stay_a_problem(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 21001);
	link_up(&w, 21001);
	for (int uptime_s = 30; uptime_s < 90; uptime_s++) {
		infof(&w, id_at(&w, 21001),
		      INFO_HEAD "uptime_in_seconds:%d\r\nrole:master\r\nsync_full:2\r\n"
				"sync_partial_ok:%d\r\n" LISTED(0, 21002, 5000)
				    LISTED(1, 21003, 5000),
		      "standalone", 21001, uptime_s, uptime_s / 7 * 2);
		for (int port = 21002; port <= 21003; port++) {
			link_up(&w, port);
			info_replica(&w, port, 21001, 5000);
		}
		assert_has(line_of(&w).text, "lost its replicas");
		tick(&w, 1000);
	}
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(test_half_open_link),
	    cmocka_unit_test(test_shared_history),
	    cmocka_unit_test(test_shared_history_names_the_copy),
	    cmocka_unit_test(test_sentinel_lists_master_as_replica),
	    cmocka_unit_test(test_reconnections_stay_a_problem),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
