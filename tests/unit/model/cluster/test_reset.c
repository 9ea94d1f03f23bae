/* Tells a cluster's failovers from resets, and follows its shards through both. */
#include "config.h"

#include "analysis/replication/redundancy.h"
#include "model/store.h"
#include "model/failover/failovers.h"
#include "tests/unit/helpers/observe.h"

#define OTHER_SHARDS                                                                               \
	LINE_MASTER(CID2, 7002, "", "", 2, " 5461-10922")                                          \
	LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16383")

static void report_meet(struct world *w, int port)
{
	struct cluster_info_facts facts = {.state_ok = true, .size = 3, .meets_sent = 1};
	struct observation o = observe(w, ASK_CLUSTER_INFO, id_at(w, port));

	o.u.cluster_info = &facts;
	apply(w, &o);
}

static void become_master(struct world *w, int port)
{
	info_master_as(w, id_at(w, port), "cluster", port, 100, "");
}

/* 7004 has the slots of its former master, which now replicates from it. */
static void swap_roles(struct world *w)
{
	become_master(w, 7004);
	cluster_nodes(w, 7004,
		      LINE_MASTER(CID4, 7004, "myself,", "", 7, " 0-5460")
			  LINE_SLAVE(CID1, 7001, "", "", CID4, 7) OTHER_SHARDS);
	info_replica_as(w, id_at(w, 7001), "cluster", 7001, HOST, 7004, 100, INFO_LINKED);
}

static void rebuild_between_two_polls_is_no_failover(void **state)
{
	struct world w = cluster_world();

	(void)state;
	swap_roles(&w);
	assert_int_equal(model_failover_count(w.m), 1);
	report_meet(&w, 7004);
	assert_int_equal(model_failover_count(w.m), 0);
	world_end(&w);
}

static void rebuild_of_a_cluster_that_is_down_is_no_failover(void **state)
{
	struct world w = cluster_world();
	struct observation o = observe(&w, ASK_CLUSTER_INFO, id_at(&w, 7001));

	(void)state;
	o.u.cluster_info = &(struct cluster_info_facts){.state_ok = false, .size = 3};
	apply(&w, &o);
	swap_roles(&w);
	report_meet(&w, 7004);
	assert_int_equal(model_failover_count(w.m), 0);
	world_end(&w);
}

static void later_meet_withdraws_no_failover(void **state)
{
	struct world w = cluster_world();

	(void)state;
	swap_roles(&w);
	tick(&w, 2000);
	report_meet(&w, 7004);
	assert_int_equal(model_failover_count(w.m), 1);
	world_end(&w);
}

static void replica_that_was_seen_alone_is_not_promoted(void **state)
{
	struct world w = cluster_world();

	(void)state;
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 100,
			INFO_LINKED "cluster_connections:10\r\n");
	info_master_as(&w, id_at(&w, 7004), "cluster", 7004, 0, "cluster_connections:0\r\n");
	swap_roles(&w);
	assert_int_equal(master_port(&w, group_of(&w, 7001)), 7004);
	assert_int_equal(model_failover_count(w.m), 0);
	world_end(&w);
}

static void shard_survives_a_moment_without_a_master_flag(void **state)
{
	struct world w = cluster_world();

	(void)state;
	cluster_nodes(&w, 7002,
		      LINE_SLAVE(CID1, 7001, "", "", CID4, 7)
			  LINE_SLAVE(CID4, 7004, "", "", CID1, 1) OTHER_SHARDS);
	swap_roles(&w);
	assert_int_equal(model_failover_count(w.m), 1);
	world_end(&w);
}

static void dead_master_and_its_dead_replica_are_no_shard(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 7004);
	link_up(&w, 7004);
	become_master(&w, 7004);
	cluster_nodes(&w, 7004,
		      LINE_MASTER(CID4, 7004, "myself,", "", 7, " 0-5460")
			  LINE_MASTER(CID1, 7001, "", ",fail", 1, "")
			      LINE_SLAVE(CID5, 7005, "", ",fail", CID1, 1) OTHER_SHARDS);
	link_refused(&w, 7001);
	link_refused(&w, 7005);
	assert_int_equal(only_deployment(&w)->group_count, 3);
	world_end(&w);
}

static void replica_that_forgot_several_peers_is_not_promoted(void **state)
{
	(void)state;
	for (int is_reset = 0; is_reset < 2; is_reset++) {
		struct world w = cluster_world();

		info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 100,
				INFO_LINKED "cluster_connections:10\r\n");
		info_master_as(&w, id_at(&w, 7004), "cluster", 7004, 0,
			       is_reset ? "cluster_connections:2\r\n"
					: "cluster_connections:8\r\n");
		swap_roles(&w);
		assert_int_equal(model_failover_count(w.m), !is_reset);
		world_end(&w);
	}
}

static void same_failover_after_a_rebuild_is_listed_again(void **state)
{
	struct world w = cluster_world();

	(void)state;
	swap_roles(&w);
	tick(&w, 5000);
	info_replica_as(&w, id_at(&w, 7001), "cluster", 7001, HOST, 7004, 100,
			INFO_LINKED "cluster_connections:10\r\n");
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 0, "cluster_connections:0\r\n");
	become_master(&w, 7001);
	cluster_nodes(&w, 7001,
		      LINE_MASTER(CID1, 7001, "myself,", "", 8, " 0-5460")
			  LINE_SLAVE(CID4, 7004, "", "", CID1, 8) OTHER_SHARDS);
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 100, INFO_LINKED);
	tick(&w, 5000);
	assert_int_equal(model_failover_count(w.m), 1);
	become_master(&w, 7004);
	cluster_nodes(&w, 7004,
		      LINE_MASTER(CID4, 7004, "myself,", "", 9, " 0-5460")
			  LINE_SLAVE(CID1, 7001, "", "", CID4, 9) OTHER_SHARDS);
	assert_int_equal(model_failover_count(w.m), 2);
	world_end(&w);
}

static void learn_replicas_for(struct world *w, int seconds)
{
	for (int i = 0; i < seconds; i++) {
		tick(w, 1000);
		redundancy_learn(w->m, group_get(w->m, group_of(w, 7001)->id));
	}
}

static void shard_that_gains_slots_wants_its_replica_even_if_that_dies(void **state)
{
#define SHARD(slots, flags)                                                                        \
	LINE_MASTER(CID1, 7001, "myself,", "", 1, slots)                                           \
	LINE_SLAVE(CID4, 7004, "", flags, CID1, 1) OTHER_SHARDS
	struct world w = cluster_world();

	(void)state;
	cluster_nodes(&w, 7001, SHARD("", ""));
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 100,
			"master_link_status:down\r\n");
	learn_replicas_for(&w, 70);
	assert_int_equal(redundancy_wanted(group_of(&w, 7001)), 0);
	cluster_nodes(&w, 7001, SHARD(" 0-5460", ""));
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 100, INFO_LINKED);
	learn_replicas_for(&w, 10);
	link_refused(&w, 7004);
	cluster_nodes(&w, 7001, SHARD(" 0-5460", ",fail"));
	learn_replicas_for(&w, 70);
	assert_int_equal(redundancy_wanted(group_of(&w, 7001)), 1);
	assert_true(redundancy_awaits(w.m, model_node(w.m, id_at(&w, 7004))));
	world_end(&w);
}

/* Counts the warnings for 7001, which was once promoted and has no replica. */
static size_t count_missing_replicas(const char *nodes)
{
	struct world w = world_new();
	struct problems found = {0};

	target(&w, 7001);
	link_up(&w, 7001);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100,
		       "connected_slaves:0\r\nmaster_replid2:" CID4 "\r\n");
	cluster_nodes(&w, 7001, nodes);
	find_missing_replicas(w.m, group_of(&w, 7001), w.now, &found);
	size_t count = found.count;

	problems_free(&found);
	world_end(&w);
	return count;
}

static void promoted_master_needs_a_replica_only_if_another_shard_has_one(void **state)
{
#define MASTERS LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460") OTHER_SHARDS
	(void)state;
	assert_int_equal(count_missing_replicas(MASTERS LINE_SLAVE(CID5, 7005, "", "", CID2, 2)),
			 1);
	assert_int_equal(count_missing_replicas(MASTERS), 0);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(rebuild_between_two_polls_is_no_failover),
	    cmocka_unit_test(rebuild_of_a_cluster_that_is_down_is_no_failover),
	    cmocka_unit_test(later_meet_withdraws_no_failover),
	    cmocka_unit_test(replica_that_was_seen_alone_is_not_promoted),
	    cmocka_unit_test(shard_survives_a_moment_without_a_master_flag),
	    cmocka_unit_test(dead_master_and_its_dead_replica_are_no_shard),
	    cmocka_unit_test(replica_that_forgot_several_peers_is_not_promoted),
	    cmocka_unit_test(same_failover_after_a_rebuild_is_listed_again),
	    cmocka_unit_test(shard_that_gains_slots_wants_its_replica_even_if_that_dies),
	    cmocka_unit_test(promoted_master_needs_a_replica_only_if_another_shard_has_one),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
