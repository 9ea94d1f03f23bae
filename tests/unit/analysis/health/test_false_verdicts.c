/* Situations that look like a different one: the verdict and its advice must tell them apart. */
#include "config.h"

#include "tests/unit/helpers/told.h"
#include "analysis/health/availability.h"
#include "analysis/health/health_checks.h"
#include "model/cluster/cluster_state.h"

static void add_empty_cluster_node(struct world *w)
{
	struct cluster_info_facts facts = {.known_nodes = 1};
	struct observation o = observe(w, ASK_CLUSTER_INFO, target(w, 7001));

	link_up(w, 7001);
	info_master_as(w, id_at(w, 7001), "cluster", 7001, 0, "");
	cluster_nodes(w, 7001, LINE_MASTER(CID1, 7001, "myself,", "", 0, ""));
	o.u.cluster_info = &facts;
	apply(w, &o);
}

static void uncreated_cluster_is_not_to_be_fixed(void **state)
{
	struct world w = world_new();

	(void)state;
	add_empty_cluster_node(&w);
	assert_critical(&w, "CLUSTER DOWN", "joined no cluster", "--cluster create");
	assert_int_equal(count_events(&w, EVENT_CLUSTER_DOWN, NULL), 1);
	world_end(&w);
}

static void empty_node_beside_a_cluster_logs_no_outage(void **state)
{
	(void)state;
	for (int replies_first = 0; replies_first < 2; replies_first++) {
		struct world w = world_new();

		target(&w, 7002);
		if (replies_first)
			add_empty_cluster_node(&w);
		link_up(&w, 7002);
		info_master_as(&w, id_at(&w, 7002), "cluster", 7002, 0, "");
		cluster_nodes(&w, 7002, LINE_MASTER(CID2, 7002, "myself,", "", 1, " 0-16383"));
		if (!replies_first)
			add_empty_cluster_node(&w);
		tick(&w, 1000);
		assert_int_equal(count_events(&w, EVENT_CLUSTER_DOWN, NULL), 0);
		const struct deployment *d =
		    model_deployment(w.m, node_at(&w, 7001)->deployment_id);

		assert_false(d->cluster->down);
		assert_true(cluster_reports_fail(w.m, d));
		struct availability writes;
		struct problems list = {0};

		availability_of_writes(w.m, group_of(&w, 7001), &writes);
		assert_int_equal(writes.state, AVAILABILITY_REFUSED);
		find_cluster_refusal(w.m, node_at(&w, 7001), true, &list);
		assert_int_equal(list.count, 0);
		world_end(&w);
	}
}

static void dead_target_does_not_hide_an_uncreated_cluster(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 7002);
	link_refused(&w, 7002);
	add_empty_cluster_node(&w);
	tick(&w, 3000);
	assert_int_equal(count_events(&w, EVENT_CLUSTER_DOWN, NULL), 1);
	world_end(&w);
}

static void master_with_data_and_no_replica_is_a_warning(void **state)
{
	struct world w = world_new();
	struct sentinel_instance item = instance("mymaster", 21001, SFLAG_MASTER);

	(void)state;
	item.num_slaves = item.num_other_sentinels = 0;
	item.quorum = 1;
	target(&w, 26001);
	link_up(&w, 26001);
	info_sentinel(&w, id_at(&w, 26001), 26001);
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26001), NULL, &item, 1);
	link_up(&w, 21001);
	info_master(&w, 21001, 0, "connected_slaves:0\r\ndb0:keys=500,expires=0\r\n");
	assert_int_equal(line_of(&w).health, HEALTH_WARNING);
	assert_has(line_of(&w).text, "no replica");
	world_end(&w);
}

static void poll_in_history(struct world *w, int history, int offset)
{
	tick(w, 1000);
	infof(w, id_at(w, 21001),
	      INFO_HEAD "role:master\r\nmaster_replid:%040d\r\nmaster_repl_offset:%d\r\n" LISTED(
		  0, 21002, 10),
	      "standalone", 21001, history, offset);
	infof(w, id_at(w, 21002),
	      INFO_HEAD "role:slave\r\nmaster_host:" HOST "\r\nmaster_port:21001\r\n" INFO_LINKED
			"master_replid:%040d\r\nslave_repl_offset:%d\r\n",
	      "standalone", 21002, history, offset);
}

static void offset_of_a_former_history_is_no_lag(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	poll_in_history(&w, 1, 500000);
	for (int i = 0; i < 30; i++)
		poll_in_history(&w, 2, 10);
	assert_int_equal(node_at(&w, 21002)->lag_meter.delay_ms, 0);
	world_end(&w);
}

static void isolated_old_master_does_not_report_a_replicas_lag(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	poll_in_history(&w, 1, 10);
	info_master(&w, 21003, 10,
		    "slave0:ip=" HOST ",port=21002,state=online,offset=1,lag=24\r\n");
	assert_int_equal(node_at(&w, 21002)->lag_now_s, 0);
	world_end(&w);
}

/* Master 21001 and replica 21002 have just begun to follow each other. All offsets are equal. */
static struct world replication_loop(void)
{
	struct world w = sentinel_world();

	tick(&w, 5000); /* a role seen right after connecting gets no grace period */
	info_replica(&w, 21001, 21002, 5000);
	info_replica(&w, 21002, 21001, 5000);
	info_replica(&w, 21003, 21001, 5000);
	return w;
}

static void assert_master_problem(const struct world *w, enum problem_kind kind)
{
	struct problems list = {0};

	find_wrong_role(w->m, group_of(w, 21001), node_at(w, 21001), w->now, &list);
	assert_true(list.count > 0);
	assert_string_equal(problem_row(list.items[0].kind)->words, problem_row(kind)->words);
	problems_free(&list);
}

static void master_in_a_loop_is_restored_only_with_all_the_data(void **state)
{
	(void)state;
	for (int port = 21002; port <= 21003; port++) {
		struct world w = replication_loop();

		tick(&w, 2000);
		assert_has(line_of(&w).text, "replicates from its own replica");
		assert_has(line_of(&w).todo, "promote 21001");
		info_replica(&w, port, 21001, 5001);
		assert_has(line_of(&w).todo, port == 21002 ? "promote 21002" : "promote 21003");
		/* A lower offset in another replication stream proves nothing. */
		infof(&w, id_at(&w, port),
		      INFO_HEAD "role:slave\r\nmaster_host:" HOST "\r\nmaster_port:21001\r\n"
				"slave_repl_offset:10\r\nmaster_replid:%040d\r\n",
		      "standalone", port, 2);
		assert_has(line_of(&w).todo, "back up");
		world_end(&w);
	}
}

static void master_in_a_loop_is_not_restored_while_roles_change(void **state)
{
	struct world w = replication_loop();

	(void)state;
	assert_master_problem(&w, PROBLEM_NOT_MASTER);
	tick(&w, 2000);
	assert_master_problem(&w, PROBLEM_FOLLOWS_ITS_REPLICA);
	info_master(&w, 21003, 5000, "");
	assert_master_problem(&w, PROBLEM_NOT_MASTER);
	info_replica(&w, 21003, 21001, 5000);
	assert_master_problem(&w, PROBLEM_FOLLOWS_ITS_REPLICA);
	masters(&w, 26001, 21001, 0, SFLAG_FAILOVER_IN_PROGRESS);
	assert_master_problem(&w, PROBLEM_NOT_MASTER);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(uncreated_cluster_is_not_to_be_fixed),
	    cmocka_unit_test(empty_node_beside_a_cluster_logs_no_outage),
	    cmocka_unit_test(dead_target_does_not_hide_an_uncreated_cluster),
	    cmocka_unit_test(master_with_data_and_no_replica_is_a_warning),
	    cmocka_unit_test(offset_of_a_former_history_is_no_lag),
	    cmocka_unit_test(isolated_old_master_does_not_report_a_replicas_lag),
	    cmocka_unit_test(master_in_a_loop_is_restored_only_with_all_the_data),
	    cmocka_unit_test(master_in_a_loop_is_not_restored_while_roles_change),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
