/* Tests that old replies, and time that redoubt did not watch, lead to no false statement. */
#include "tests/unit/helpers/told.h"

#include "model/failover/failovers.h"
#include "model/replication/second_master.h"
#include "analysis/state/group_state.h"
#include "tests/unit/helpers/config_said.h"

#define SWITCH "mymaster " HOST " 21001 " HOST " 21002"

static void reply_from_before_a_promotion_does_not_tell_the_role(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	tick(&w, 5000);
	info_replica(&w, 21002, 21001, 5000);
	w.now += 100;
	info_replica(&w, 21001, 21002, 5000);
	for (int port = 26001; port <= 26003; port++)
		message(&w, port, "+switch-master", SWITCH);
	tick(&w, 1000);
	assert_lacks(line_of(&w).text, "should be master");
	assert_int_equal(line_of(&w).health, HEALTH_WARNING);
	assert_int_equal(deployment_state_of(w.m, only_deployment(&w)).undecided, 1);
	info_replica(&w, 21002, 21001, 5000);
	tick(&w, 1000);
	assert_has(line_of(&w).text, "should be master");
	assert_int_equal(deployment_state_of(w.m, only_deployment(&w)).without_writes, 1);
	world_end(&w);
}

#define LIST(my1, my2, my4, flags)                                                                 \
	LINE_MASTER(CID1, 7001, my1, flags, 1, " 0-5460")                                          \
	LINE_MASTER(CID2, 7002, my2, "", 2, " 5461-10922")                                         \
	LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16383")                                         \
	LINE_SLAVE(CID4, 7004, my4, "", CID1, 1)                                                   \
	LINE_SLAVE(CID5, 7005, "", "", CID2, 2) LINE_SLAVE(CID6, 7006, "", "", CID3, 3)

static void one_replicas_old_fail_flag_loses_no_slots(void **state)
{
	struct world w = cluster_world();
	struct cluster_info_facts facts = {
	    .state_ok = true, .size = 3, .current_epoch = 3, .slots_fail = 5461};
	struct observation o;

	(void)state;
	w.now += 60000;
	cluster_nodes(&w, 7001, LIST("myself,", "", "", ""));
	cluster_nodes(&w, 7004, LIST("", "", "myself,", ",fail"));
	w.now += 1000;
	cluster_nodes(&w, 7002, LIST("", "myself,", "", ""));
	cluster_nodes(&w, 7004, LIST("", "", "myself,", ",fail"));
	o = observe(&w, ASK_CLUSTER_INFO, id_at(&w, 7004));
	o.u.cluster_info = &facts;
	apply(&w, &o);
	assert_true(line_of(&w).health < HEALTH_CRITICAL);
	world_end(&w);
}

static void outdated_peer_does_not_move_a_node_back(void **state)
{
	struct world w = cluster_world();
	uint32_t id = id_at(&w, 7004);

	(void)state;
	link_lost(&w, 7004);
	tick(&w, 5000);
	cluster_nodes(&w, 7001,
		      LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460")
			  LINE_SLAVE(CID4, 7014, "", "", CID1, 1));
	cluster_nodes(&w, 7005,
		      LINE_SLAVE(CID5, 7005, "myself,", "", CID2, 2) CID4
		      " " HOST ":7004@17004 slave " CID1 " 0 0 1 disconnected\n");
	assert_int_equal(model_node(w.m, id)->addr.port, 7014);
	cluster_nodes(&w, 7001,
		      LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460")
			  LINE_SLAVE(CID4, 7004, "", "", CID1, 1));
	assert_int_equal(model_node(w.m, id)->addr.port, 7004);
	world_end(&w);
}

static struct world late_start(int master, uint32_t flags)
{
	struct world w = world_new();

	target(&w, 26001);
	link_up(&w, 26001);
	info_sentinel(&w, id_at(&w, 26001), 26001);
	masters(&w, 26001, master, 0, flags);
	return w;
}

static void hang_before_the_start_is_no_time_with_two_masters(void **state)
{
	struct world w = late_start(21001, SFLAG_S_DOWN | SFLAG_O_DOWN);

	(void)state;
	replicas(&w, 26001, 21002, 0, 21003, 0);
	link_up(&w, 21002);
	info_replica(&w, 21002, 21001, 5000);
	message(&w, 26001, "+odown", ABOUT_MASTER " #quorum 2/2");
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	message(&w, 26001, "+selected-slave", ABOUT_REPLICA);
	info_master(&w, 21002, 5000, "");
	message(&w, 26001, "+switch-master", SWITCH);
	tick(&w, 14000);
	link_up(&w, 21001);
	info_master(&w, 21001, 9000, "");
	tick(&w, 9000);
	info_replica(&w, 21001, 21002, 5000);
	assert_true(failover_two_masters_ms(model_failover_at(w.m, 0), w.now) == FACT_UNKNOWN);
	world_end(&w);
}

#define MASTER_WITH_KEYS                                                                           \
	INFO_HEAD "rdb_changes_since_last_save:100\r\nexpired_keys:9\r\nrole:master\r\n"           \
		  "master_replid:%040d\r\nmaster_replid2:%040d\r\n"                                \
		  "master_repl_offset:%d\r\nsecond_repl_offset:%d\r\n"                             \
		  "# Keyspace\r\ndb0:keys=%d,expires=0,avg_ttl=0\r\n"

/* redoubt starts 8 s after the old master's return; the new one has 100 keys. */
static bool seems_written(int bytes, int keys)
{
	struct world w = late_start(21002, 0);
	struct sentinel_instance old = instance("old", 21001, SFLAG_SLAVE);
	struct stray_master stray;

	old.role_reported = ROLE_MASTER;
	old.role_reported_time_ms = 8000;
	listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, 26001), "mymaster", &old, 1);
	link_up(&w, 21001);
	link_up(&w, 21002);
	infof(&w, id_at(&w, 21002), MASTER_WITH_KEYS, "standalone", 21002, 2, 1, 6000, 5001, 100);
	infof(&w, id_at(&w, 21001), MASTER_WITH_KEYS, "standalone", 21001, 1, 0, 5000 + bytes, -1,
	      keys);
	assert_true(stray_master_of(w.m, group_of(&w, 21002), &stray));
	world_end(&w);
	return stray.is_written;
}

static void queued_hellos_are_no_client_writes(void **state)
{
	(void)state;
	assert_false(seems_written(24000, 100));
	assert_true(seems_written(24000, 300));
	assert_true(seems_written(240000, 100));
}

static void link_without_pings_does_not_vouch_for_a_hidden_master(void **state)
{
	struct world w = world_new();
	uint32_t id = target(&w, 21002);

	(void)state;
	link_up(&w, 21002);
	info_replica(&w, 21002, 21001, 5000);
	link_state(&w, id_at(&w, 21001), LINK_FAILED, "no connection");
	tick(&w, 1000);
	info_replica_as(&w, id, "standalone", 21002, HOST, 21001, 5000,
			INFO_LINKED "master_last_io_seconds_ago:9\r\n");
	assert_true(server_config_matters(w.m, node_at(&w, 21002), CONFIG_REPL_PING_PERIOD));
	apply_config_reply(&w, 21002, "repl-ping-replica-period", "10");
	assert_int_equal(line_of(&w).health, HEALTH_OK);
	w.now += 9000;
	info_replica_as(&w, id, "standalone", 21002, HOST, 21001, 5000,
			INFO_LINKED "master_last_io_seconds_ago:18\r\n");
	assert_int_not_equal(line_of(&w).health, HEALTH_OK);
	world_end(&w);
}

static void election_on_an_old_fail_flag_is_not_called_manual(void **state)
{
	struct world w = cluster_world();

	(void)state;
	w.now += 60000;
	cluster_nodes(&w, 7001, LIST("myself,", "", "", ""));
	cluster_nodes(&w, 7002, LIST("", "myself,", "", ""));
	cluster_nodes(&w, 7004, LIST("", "", "myself,", ",fail"));
	assert_false(node_at(&w, 7001)->said_down);
	info_master_as(&w, id_at(&w, 7004), "cluster", 7004, 100, "");
	cluster_nodes(&w, 7004,
		      LINE_MASTER(CID4, 7004, "myself,", "", 7, " 0-5460")
			  LINE_MASTER(CID1, 7001, "", ",fail", 1, ""));
	assert_int_equal(model_failover_count(w.m), 1);
	assert_int_not_equal(model_failover_at(w.m, 0)->cause, CAUSE_MANUAL);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(link_without_pings_does_not_vouch_for_a_hidden_master),
	    cmocka_unit_test(election_on_an_old_fail_flag_is_not_called_manual),
	    cmocka_unit_test(reply_from_before_a_promotion_does_not_tell_the_role),
	    cmocka_unit_test(one_replicas_old_fail_flag_loses_no_slots),
	    cmocka_unit_test(outdated_peer_does_not_move_a_node_back),
	    cmocka_unit_test(hang_before_the_start_is_no_time_with_two_masters),
	    cmocka_unit_test(queued_hellos_are_no_client_writes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
