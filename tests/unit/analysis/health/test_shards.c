/* Faults of a cluster in which each node runs, and says cluster_state:ok. */
#include "analysis/replication/data_loss.h"
#include "analysis/failover/manual_failover.h"
#include "tests/unit/helpers/plan_steps.h"
#include "tests/unit/helpers/told.h"

#define SHARDS_A_AND_B                                                                             \
	LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460")                                       \
	LINE_MASTER(CID2, 7002, "", "", 2, " 5461-10922")                                          \
	LINE_SLAVE(CID4, 7004, "", "", CID1, 1) LINE_SLAVE(CID5, 7005, "", "", CID2, 2)
#define MASTER_C(port)   LINE_MASTER(CID3, port, "", "", 3, " 10923-16383")
#define REPLICA_C(flags) LINE_SLAVE(CID6, 7006, "", flags, CID3, 3)
#define LOST_C(flags)    CID3 " :0@0 master,noaddr" flags " - 0 0 3 disconnected 10923-16383\n"
#define CUT_OFF                                                                                    \
	"master_link_status:down\r\nmaster_sync_in_progress:0\r\n"                                 \
	"master_link_down_since_seconds:5\r\n"

static void shard_with_only_nofailover_replica_is_reported(void **state)
{
	struct world w = cluster_world();

	(void)state;
	cluster_nodes(&w, 7001, SHARDS_A_AND_B MASTER_C(7003) REPLICA_C(",nofailover"));
	assert_warning(
	    &w, "7003: no automatic failover: its only replica has cluster-replica-no-failover",
	    "CONFIG SET cluster-replica-no-failover no at 7006");
	cluster_nodes(&w, 7001, SHARDS_A_AND_B MASTER_C(7003) REPLICA_C(""));
	assert_healthy(&w);
	world_end(&w);
}

/* The replica would be elected at once, and erase the writes that only the master has. */
static void replica_stays_barred_while_its_running_master_is_flagged(void **state)
{
	const char *flagged = SHARDS_A_AND_B LINE_MASTER(CID3, 7003, "", ",fail", 3, " 10923-16383")
	    REPLICA_C(",nofailover");
	struct world w = cluster_world();

	(void)state;
	cluster_nodes(&w, 7001, flagged);
	info_master_as(&w, id_at(&w, 7003), "cluster", 7003, 100, "");
	assert_null(strstr(printed_plan(&w), "cluster-replica-no-failover no"));
	cluster_nodes(&w, 7001, SHARDS_A_AND_B MASTER_C(7003) REPLICA_C(",nofailover"));
	assert_has(printed_plan(&w), "cluster-replica-no-failover no");
	world_end(&w);
}

static void shard_with_one_promotable_replica_is_healthy(void **state)
{
	struct world w = cluster_world();

	(void)state;
	cluster_nodes(&w, 7001,
		      SHARDS_A_AND_B MASTER_C(7003) REPLICA_C(",nofailover")
			  LINE_SLAVE(CID("7777"), 7007, "", "", CID3, 3));
	link_up(&w, 7007);
	info_replica_as(&w, id_at(&w, 7007), "cluster", 7007, HOST, 7003, 100, INFO_LINKED);
	cluster_info(&w, 7007, true, 3);
	assert_healthy(&w);
	world_end(&w);
}

static void master_without_nodes_conf_needs_forced_failover(void **state)
{
	struct world w = cluster_world();

	(void)state;
	info_replica_as(&w, id_at(&w, 7006), "cluster", 7006, HOST, 7003, 100,
			INFO_LINKED "# Keyspace\r\ndb0:keys=40,expires=0\r\n");
	cluster_nodes(&w, 7003, LINE_MASTER(CID3, 7003, "myself,", "", 3, " 10923-16383"));
	cluster_nodes(&w, 7001, SHARDS_A_AND_B LOST_C("") REPLICA_C(""));
	assert_lacks(line_of(&w).todo, "promote"); /* that master still answers us */
	cluster_nodes(&w, 7003, LINE_MASTER(CID("7777"), 7003, "myself,", "", 0, ""));
	cluster_nodes(&w, 7001, SHARDS_A_AND_B LOST_C("") REPLICA_C(""));
	assert_critical(&w, "NO MASTER",
			"the master of 5461 slots was reset or lost its nodes.conf",
			"promote 7006");
	assert_has(line_of(&w).text, "7006 has 40 keys");
	/* The new node's own list changes nothing. */
	cluster_nodes(&w, 7003, LINE_MASTER(CID("7777"), 7003, "myself,", "", 0, ""));
	assert_has(line_of(&w).todo, "promote 7006");
	assert_lacks(line_of(&w).text, "; no automatic failover");
	/* Valkey flags such a master as failed, so its replica is elected automatically. */
	cluster_nodes(&w, 7001, SHARDS_A_AND_B LOST_C(",fail") REPLICA_C(""));
	assert_lacks(line_of(&w).todo, "promote");
	/* Redis does not gossip about a node without an address, so a suspicion stays one. */
	cluster_nodes(&w, 7001, SHARDS_A_AND_B LOST_C(",fail?") REPLICA_C(""));
	assert_has(line_of(&w).todo, "promote 7006");
	/* The cluster tolerates the failed shard, and no election follows. */
	w.now += 6000;
	cluster_nodes(&w, 7001, SHARDS_A_AND_B LOST_C(",fail") REPLICA_C(""));
	assert_has(line_of(&w).todo, "promote 7006");
	world_end(&w);
}

static void failed_owner_without_an_address_is_reported_and_counted(void **state)
{
	struct world w = world_new();
	struct cluster_votes votes;
	struct observation o;

	(void)state;
	link_state(&w, target(&w, 7001), LINK_UP, NULL);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, "");
	o = observe(&w, ASK_CLUSTER_INFO, id_at(&w, 7001));
	o.u.cluster_info = &(struct cluster_info_facts){.state_ok = true,
							.slots_assigned = SLOT_COUNT,
							.slots_fail = 5461,
							.known_nodes = 6,
							.size = 3};
	apply(&w, &o);
	cluster_nodes(&w, 7001,
		      SHARDS_A_AND_B LOST_C(",fail") CID6 " :0@0 slave,fail,noaddr " CID3
							  " 0 0 3 disconnected\n");
	assert_has(line_of(&w).text, "lost its nodes.conf");
	cluster_votes_of(w.m, only_deployment(&w), NULL, &votes);
	assert_int_equal(votes.voting, 3);
	assert_has(printed_plan(&w), "restore the old nodes.conf");
	assert_null(strstr(printed_plan(&w), "owner back"));
	world_end(&w);
}

/* It has loaded its keys, and claims their slot. Only its replica's link leads to it. */
static void target_without_nodes_conf_joins_its_cluster_without_a_vote(void **state)
{
	struct world w = world_new();
	struct cluster_votes votes;
	struct observation o;

	(void)state;
	link_state(&w, target(&w, 7003), LINK_UP, NULL);
	info_master_as(&w, id_at(&w, 7003), "cluster", 7003, 100, "");
	cluster_nodes(&w, 7003, LINE_MASTER(CID("7777"), 7003, "myself,", "", 0, " 12000"));
	o = observe(&w, ASK_CLUSTER_INFO, id_at(&w, 7003));
	o.u.cluster_info = &(struct cluster_info_facts){.known_nodes = 1, .size = 1};
	apply(&w, &o);
	link_state(&w, target(&w, 7001), LINK_UP, NULL);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, "");
	cluster_nodes(&w, 7001, SHARDS_A_AND_B LOST_C("") REPLICA_C(""));
	cluster_info(&w, 7001, true, 3);
	link_up(&w, 7002);
	link_up(&w, 7006);
	info_replica_as(&w, id_at(&w, 7006), "cluster", 7006, HOST, 7003, 100, CUT_OFF);
	tick(&w, 1000);
	assert_int_not_equal(node_at(&w, 7003)->deployment_id, node_at(&w, 7001)->deployment_id);
	info_replica_as(&w, id_at(&w, 7006), "cluster", 7006, HOST, 7003, 100, INFO_LINKED);
	tick(&w, 1000);
	assert_int_equal(node_at(&w, 7003)->deployment_id, node_at(&w, 7001)->deployment_id);
	assert_has(line_of(&w).todo, "promote 7006");
	cluster_votes_of(w.m, only_deployment(&w), NULL, &votes);
	assert_int_equal(votes.up, 2);
	world_end(&w);
}

/* It replicates from nobody, so its INFO says role:master. */
static void restarted_replica_of_master_without_address_is_promoted(void **state)
{
	struct world w = world_new();

	(void)state;
	link_state(&w, target(&w, 7006), LINK_UP, NULL);
	infof(&w, id_at(&w, 7006),
	      INFO_HEAD "role:master\r\n# Keyspace\r\ndb0:keys=40,expires=0\r\n", "cluster", 7006);
	cluster_nodes(&w, 7006,
		      LINE_MASTER(CID1, 7001, "", "", 1, " 0-10922") LOST_C("")
			  LINE_SLAVE(CID6, 7006, "myself,", "", CID3, 3));
	assert_true(node_says_replica(node_at(&w, 7006)));
	assert_has(line_of(&w).todo, "promote 7006");
	cluster_nodes(&w, 7006,
		      LINE_MASTER(CID1, 7001, "", "", 1, " 0-10922")
			  LINE_MASTER(CID6, 7006, "myself,", "", 4, " 10923-16383"));
	info_master_as(&w, id_at(&w, 7006), "cluster", 7006, 0, "");
	assert_true(node_says_master(node_at(&w, 7006)));
	world_end(&w);
}

static void restarted_replica_with_data_is_preferred_to_an_empty_one(void **state)
{
	(void)state;
	for (int holder = 7005; holder <= 7006; holder++) {
		struct world w = world_new();
		char advice[32];

		link_state(&w, target(&w, 7006), LINK_UP, NULL);
		infof(&w, id_at(&w, 7006), INFO_HEAD "role:master\r\n# Keyspace\r\n%s", "cluster",
		      7006, holder == 7006 ? "db0:keys=40,expires=0\r\n" : "");
		cluster_nodes(&w, 7006,
			      LINE_MASTER(CID1, 7001, "", "", 1, " 0-10922") LOST_C("")
				  LINE_SLAVE(CID5, 7005, "", "", CID3, 3)
				      LINE_SLAVE(CID6, 7006, "myself,", "", CID3, 3));
		link_up(&w, 7005);
		infof(&w, id_at(&w, 7005), INFO_HEAD "role:master\r\n# Keyspace\r\n%s", "cluster",
		      7005, holder == 7005 ? "db0:keys=40,expires=0\r\n" : "");
		snprintf(advice, sizeof(advice), "promote %d", holder);
		assert_has(line_of(&w).todo, advice);
		world_end(&w);
	}
}

static void new_node_does_not_take_the_slots_of_a_dead_master(void **state)
{
	struct world w = world_new();

	(void)state;
	link_state(&w, target(&w, 7004), LINK_UP, NULL);
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 100, CUT_OFF);
	cluster_nodes(&w, 7004,
		      LINE_MASTER(CID1, 7001, "", ",fail?", 0, " 0-16383")
			  LINE_SLAVE(CID4, 7004, "myself,", "", CID1, 1)
			      LINE_MASTER(CID2, 7002, "", "", 2, ""));
	link_refused(&w, 7001);
	link_up(&w, 7002);
	cluster_nodes(&w, 7002,
		      LINE_MASTER(CID1, 7001, "", ",fail?", 0, "")
			  LINE_SLAVE(CID4, 7004, "", "", CID1, 1)
			      LINE_MASTER(CID2, 7002, "myself,", "", 2, ""));
	assert_int_equal(node_slot_count(node_at(&w, 7001)), SLOT_COUNT);
	world_end(&w);
}

static void data_loss_does_not_hide_slots_without_an_owner(void **state)
{
	struct world w = cluster_world();

	(void)state;
	infof(&w, id_at(&w, 7003),
	      INFO_HEAD "role:master\r\n# Keyspace\r\ndb0:keys=40,expires=0\r\n", "cluster", 7003);
	tick(&w, 1000);
	infof(&w, id_at(&w, 7003), INFO_HEAD "uptime_in_seconds:0\r\nrole:master\r\n# Keyspace\r\n",
	      "cluster", 77);
	tick(&w, 1000);
	cluster_nodes(&w, 7003, LINE_MASTER(CID("7777"), 7003, "myself,", "", 0, ""));
	cluster_nodes(&w, 7001, SHARDS_A_AND_B LOST_C(",fail") REPLICA_C(""));
	assert_has(line_of(&w).text, "lost at least 40 keys");
	assert_string_equal(line_of(&w).effect, "writes may fail");
	world_end(&w);
}

static void a_node_that_refuses_its_clients_is_not_called_writable(void **state)
{
	struct world w = cluster_world();

	(void)state;
	cluster_info(&w, 7006, false, 3);
	assert_has(line_of(&w).text, "reports cluster_state:fail");
	assert_string_equal(line_of(&w).effect, "requests may fail");
	world_end(&w);
}

static void change_to_wrong_announced_port_is_reported(void **state)
{
	struct world w = cluster_world();
	uint32_t master = id_at(&w, 7001);

	(void)state;
	cluster_nodes(&w, 7001, LINE_MASTER(CID1, 7009, "myself,", "", 1, " 0-5460"));
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7009, 100, CUT_OFF);
	infof(&w, master, INFO_HEAD "role:master\r\nconnected_slaves:0\r\n", "cluster", 7001);
	assert_has(line_of(&w).text, "answers at 127.0.0.1:7001, but announces 127.0.0.1:7009");
	assert_has(line_of(&w).todo, "cluster-announce-port");
	assert_string_equal(line_of(&w).effect, "requests may fail");
	world_end(&w);
}

static void wrong_announced_port_at_discovery_is_critical(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 7001);
	link_up(&w, 7001);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, "");
	cluster_nodes(&w, 7001, SHARDS_A_AND_B MASTER_C(7009) REPLICA_C(""));
	link_refused(&w, 7009);
	link_up(&w, 7006);
	info_replica_as(&w, id_at(&w, 7006), "cluster", 7006, HOST, 7009, 100, CUT_OFF);
	assert_critical(&w, "CRITICAL",
			"master 7009 runs, but is not reachable at the address that it announces",
			"correct cluster-announce-ip or -port, or make 127.0.0.1:7009 reachable");
	world_end(&w);
}

static void poll_only_node(struct world *w, int run, int uptime_s, int keys)
{
	tick(w, 1000);
	infof(w, id_at(w, 7001),
	      INFO_HEAD "uptime_in_seconds:%d\r\nrole:master\r\nmaster_replid:%040d\r\n"
			"master_repl_offset:100\r\n# Keyspace\r\ndb0:keys=%d,expires=0\r\n",
	      "cluster", run, uptime_s, run, keys);
	cluster_nodes(w, 7001, SHARDS_A_AND_B MASTER_C(7003) REPLICA_C(""));
	cluster_info(w, 7001, true, 3);
}

static void a_restart_is_judged_late_if_no_peer_is_in_reach(void **state)
{
	struct world w = world_new();
	char text[SENTENCE_BYTES];

	(void)state;
	target(&w, 7001);
	link_up(&w, 7001);
	poll_only_node(&w, 1, 600, 3000);
	for (int port = 7002; port <= 7006; port++)
		link_state(&w, id_at(&w, port), LINK_FAILED, "no connection within 2 s");
	poll_only_node(&w, 1, 601, 3000);
	poll_only_node(&w, 2, 1, 0);
	assert_int_equal(data_loss_verdict(w.m, group_of(&w, 7001), text), VERDICT_NOT_KNOWN);
	for (int uptime_s = 2; uptime_s < 40; uptime_s++)
		poll_only_node(&w, 2, uptime_s, 0);
	assert_int_equal(data_loss_verdict(w.m, group_of(&w, 7001), text), VERDICT_LOST);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(shard_with_only_nofailover_replica_is_reported),
	    cmocka_unit_test(replica_stays_barred_while_its_running_master_is_flagged),
	    cmocka_unit_test(shard_with_one_promotable_replica_is_healthy),
	    cmocka_unit_test(master_without_nodes_conf_needs_forced_failover),
	    cmocka_unit_test(failed_owner_without_an_address_is_reported_and_counted),
	    cmocka_unit_test(target_without_nodes_conf_joins_its_cluster_without_a_vote),
	    cmocka_unit_test(restarted_replica_of_master_without_address_is_promoted),
	    cmocka_unit_test(restarted_replica_with_data_is_preferred_to_an_empty_one),
	    cmocka_unit_test(new_node_does_not_take_the_slots_of_a_dead_master),
	    cmocka_unit_test(data_loss_does_not_hide_slots_without_an_owner),
	    cmocka_unit_test(a_node_that_refuses_its_clients_is_not_called_writable),
	    cmocka_unit_test(change_to_wrong_announced_port_is_reported),
	    cmocka_unit_test(wrong_announced_port_at_discovery_is_critical),
	    cmocka_unit_test(a_restart_is_judged_late_if_no_peer_is_in_reach),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
