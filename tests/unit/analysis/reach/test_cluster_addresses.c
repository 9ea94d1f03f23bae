/* Wrong and outdated addresses in a cluster: what they do to votes, node ids and the plan. */
#include "config.h"

#include "analysis/cluster/node_listing.h"
#include "analysis/failover/cluster_votes.h"
#include "analysis/failover/readiness.h"
#include "analysis/health/liveness.h"
#include "tests/unit/helpers/config_said.h"
#include "tests/unit/helpers/told.h"

#define WRONG       "127.0.0.9"
#define SERVER_MS   1700000000000LL
#define REACHED     " 0 1700000000000 1 connected"
#define MISSED      " 1699999970000 1699999969000 1 disconnected"
#define ONLY_MASTER LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-16383")
#define NO_ADDRESS  CID4 " :0@0 slave,fail,noaddr " CID1 MISSED "\n"

static void master_info(struct world *w, int port, int uptime_s, const char *replicas)
{
	infof(w, id_at(w, port),
	      INFO_HEAD "server_time_usec:%lld\r\nuptime_in_seconds:%d\r\n"
			"# Replication\r\nrole:master\r\n%s",
	      "cluster", port, SERVER_MS * 1000, uptime_s, replicas);
}

static struct world one_master(void)
{
	struct world w = world_new();

	target(&w, 7001);
	link_up(&w, 7001);
	master_info(&w, 7001, 900, "");
	return w;
}

static void id_of_a_responding_node_is_not_stale(void **state)
{
	struct world w = one_master();

	(void)state;
	cluster_nodes(&w, 7001, ONLY_MASTER NO_ADDRESS);
	assert_string_equal(cluster_dead_id(w.m, only_deployment(&w)), CID4);
	target(&w, 7004);
	link_up(&w, 7004);
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 100, INFO_LINKED);
	cluster_nodes(&w, 7004,
		      LINE_MASTER(CID1, 7001, "", "", 1, " 0-16383")
			  LINE_SLAVE(CID4, 7004, "myself,", "", CID1, 1));
	tick(&w, 100);
	assert_string_equal(cluster_dead_id(w.m, only_deployment(&w)), "");
	assert_lacks(printed_plan(&w), "forget");
	world_end(&w);
}

static void id_is_not_stale_while_an_unknown_replica_acknowledges(void **state)
{
	struct world w = one_master();

	(void)state;
	cluster_nodes(&w, 7001, ONLY_MASTER NO_ADDRESS);
	master_info(&w, 7001, 900, LISTED(0, 7004, 100));
	assert_string_equal(cluster_dead_id(w.m, only_deployment(&w)), "");
	master_info(&w, 7001, 900, "slave0:ip=" HOST ",port=7004,state=online,offset=1,lag=9\r\n");
	assert_string_equal(cluster_dead_id(w.m, only_deployment(&w)), CID4);
	world_end(&w);
}

static void replica_without_address_is_found_through_its_master(void **state)
{
	struct world w = one_master();

	(void)state;
	master_info(&w, 7001, 900, "slave0:ip=" HOST ",port=7004,state=online,offset=1,lag=9\r\n");
	cluster_nodes(&w, 7001, ONLY_MASTER NO_ADDRESS);
	assert_int_equal(model_node_count(w.m), 1);
	master_info(&w, 7001, 900, LISTED(0, 7004, 100));
	cluster_nodes(&w, 7001, ONLY_MASTER NO_ADDRESS);
	assert_non_null(node_at(&w, 7004));
	world_end(&w);
}

/* The reply of 7003 about itself, and of 7004, which has waited 30 s for its pong. */
static void third_master_is_missed_at(struct world *w, const char *address)
{
	char text[800];

	snprintf(text, sizeof(text),
		 LINE_MASTER(CID2, 7002, "", "", 2, " 5461-10922")
		     LINE_SLAVE(CID4, 7004, "", "", CID1, 1) CID1
		 " " HOST ":7001@17001 master -" REACHED " 0-5460\n" CID3
		 " %s myself,master - 0 0 3 connected 10923-16383\n",
		 address);
	cluster_nodes(w, 7003, text);
	snprintf(text, sizeof(text),
		 LINE_SLAVE(CID4, 7004, "myself,", "", CID1, 1) CID1
		 " " HOST ":7001@17001 master -" REACHED " 0-5460\n" CID2 " " HOST
		 ":7002@17002 master - 0 1700000000000 2 connected 5461-10922\n" CID3
		 " %s master - 1699999970000 1699999969000 3 disconnected 10923-16383\n",
		 address);
	cluster_nodes(w, 7004, text);
}

static void voter_at_a_wrong_address_gives_no_vote(void **state)
{
	struct world w = cluster_world();

	(void)state;
	assert_int_equal(cluster_vote_obstacle(w.m, node_at(&w, 7004)), VOTES_AVAILABLE);
	third_master_is_missed_at(&w, WRONG ":7003@17003");
	apply_config_reply(&w, 7003, "cluster-announce-ip", WRONG);
	assert_has(printed_plan(&w), "cluster-announce-ip");
	assert_int_equal(cluster_vote_obstacle(w.m, node_at(&w, 7004)), VOTES_UNREACHED);
	world_end(&w);
}

static void voter_without_an_address_gives_no_vote(void **state)
{
	struct world w = cluster_world();

	(void)state;
	cluster_nodes(&w, 7004,
		      LINE_SLAVE(CID4, 7004, "myself,", "", CID1, 1)
			  LINE_MASTER(CID1, 7001, "", "", 1, " 0-5460")
			      LINE_MASTER(CID2, 7002, "", "", 2, " 5461-10922") CID3
		      " :0@0 master,noaddr - 0 0 3 disconnected 10923-16383\n");
	assert_int_equal(cluster_vote_obstacle(w.m, node_at(&w, 7004)), VOTES_STRANGERS);
	assert_int_equal(cluster_vote_obstacle(w.m, node_at(&w, 7005)), VOTES_AVAILABLE);
	world_end(&w);
}

static bool blames_bus_setting(const char *address, const char *announced, const char *listens)
{
	struct world w = cluster_world();

	third_master_is_missed_at(&w, address);
	apply_config_reply(&w, 7003, "cluster-announce-bus-port", announced);
	apply_config_reply(&w, 7003, "cluster-port", listens);
	bool blames = strstr(printed_plan(&w), "cluster-announce-bus-port") != NULL;

	assert_int_equal(strstr(printed_plan(&w), "bus port") == NULL, blames);
	assert_int_equal(cluster_vote_obstacle(w.m, node_at(&w, 7004)), VOTES_UNREACHED);
	world_end(&w);
	return blames;
}

static void wrong_bus_port_differs_from_a_firewall(void **state)
{
	(void)state;
	assert_true(blames_bus_setting(HOST ":7003@17019", "17019", "0"));
	assert_true(blames_bus_setting(HOST ":7003@17019", "17019", NULL));
	assert_false(blames_bus_setting(HOST ":7003@17019", "17019", "17019"));
	assert_false(blames_bus_setting(HOST ":7003@17019", "0", "17019"));
	assert_false(blames_bus_setting(HOST ":7003@17003", "17003", "0"));
}

static void replica_with_a_wrong_address_needs_no_takeover(void **state)
{
	struct world w = cluster_world();
	struct readiness r;
	char text[800];

	(void)state;
	for (int port = 7001; port <= 7004; port++) {
		snprintf(text, sizeof(text),
			 LINE_MASTER(CID1, 7001, "%s", "", 1, " 0-5460")
			     LINE_MASTER(CID2, 7002, "%s", "", 2, " 5461-10922")
				 LINE_MASTER(CID3, 7003, "%s", "", 3, " 10923-16383") CID4
			 " " HOST ":7004@17019 %sslave " CID1 "%s\n",
			 port == 7001 ? "myself," : "", port == 7002 ? "myself," : "",
			 port == 7003 ? "myself," : "", port == 7004 ? "myself," : "",
			 port == 7004 ? REACHED : MISSED);
		master_info(&w, port < 7004 ? port : 7001, 900, "");
		cluster_nodes(&w, port, text);
	}
	for (int is_set = 0; is_set < 2; is_set++) {
		apply_config_reply(&w, 7004, "cluster-announce-bus-port", is_set ? "17019" : "0");
		readiness_of(w.m, group_of(&w, 7001), w.now, &r);
		assert_false(readiness_elects(&r));
		assert_int_equal(readiness_reason(&r, PROBLEM_NEEDS_FORCE) == NULL, is_set);
	}
	world_end(&w);
}

/* The master lists its replica as `listed`, and the bus has it at port 7009, which is closed. */
static struct world replica_at_closed_port(const char *listed)
{
	struct world w = one_master();

	for (int second = 0; second < 4; second++) {
		cluster_nodes(&w, 7001,
			      ONLY_MASTER LINE_SLAVE(CID5, 7005, "", "", CID1, 1) CID4
			      " " HOST ":7009@17004 slave " CID1 REACHED "\n");
		link_up(&w, 7005);
		info_replica_as(&w, id_at(&w, 7005), "cluster", 7005, HOST, 7001, 100, INFO_LINKED);
		link_refused(&w, 7009);
		tick(&w, 1000);
		master_info(&w, 7001, 900, listed);
	}
	return w;
}

static void masters_info_has_the_real_address(void **state)
{
	struct world w = replica_at_closed_port(LISTED(0, 7005, 100) LISTED(1, 7004, 100));

	(void)state;
	assert_has(printed_plan(&w), "cluster-announce-port on " HOST ":7004");
	assert_lacks(printed_plan(&w), "--map");
	world_end(&w);
	w = replica_at_closed_port(LISTED(0, 7005, 100) LISTED(1, 7009, 100));
	assert_lacks(printed_plan(&w), "cluster-announce");
	world_end(&w);
}

static void old_nodes_conf_does_not_move_a_reached_node(void **state)
{
	struct world w = one_master();

	(void)state;
	cluster_nodes(&w, 7001,
		      ONLY_MASTER LINE_SLAVE(CID5, 7005, "", "", CID1, 1) CID4
		      " " HOST ":7004@17004 slave " CID1 REACHED "\n");
	const struct node *n = node_at(&w, 7004);

	link_up(&w, 7005);
	for (int uptime_s = 31; uptime_s < 1000; uptime_s += 900) {
		master_info(&w, 7005, uptime_s, "");
		cluster_nodes(&w, 7005,
			      LINE_MASTER(CID5, 7005, "myself,", "", 0, "") CID4
			      " " WRONG ":7004@17004 slave,fail? " CID1 MISSED "\n");
		assert_string_equal(n->addr.host, uptime_s == 31 ? HOST : WRONG);
	}
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(id_of_a_responding_node_is_not_stale),
	    cmocka_unit_test(id_is_not_stale_while_an_unknown_replica_acknowledges),
	    cmocka_unit_test(replica_without_address_is_found_through_its_master),
	    cmocka_unit_test(voter_at_a_wrong_address_gives_no_vote),
	    cmocka_unit_test(voter_without_an_address_gives_no_vote),
	    cmocka_unit_test(wrong_bus_port_differs_from_a_firewall),
	    cmocka_unit_test(replica_with_a_wrong_address_needs_no_takeover),
	    cmocka_unit_test(masters_info_has_the_real_address),
	    cmocka_unit_test(old_nodes_conf_does_not_move_a_reached_node),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
