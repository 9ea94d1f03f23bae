/* A server with a wrong address is neither down nor cut off, and the plan names that address. */
#include "config.h"

#include "analysis/health/health_checks.h"
#include "analysis/health/liveness.h"
#include "analysis/plan/plan_text.h"
#include "analysis/reach/cause.h"
#include "analysis/reach/edges.h"
#include "analysis/reach/misdirected.h"
#include "model/address.h"
#include "model/alias.h"
#include "model/announced.h"
#include "model/failover/group_failover.h"
#include "model/store.h"
#include "tests/unit/helpers/config_said.h"
#include "tests/unit/helpers/told.h"

#define WRONG     "127.0.0.9"
#define SERVER_MS 1700000000000LL

static bool has_problem(const struct world *w, enum problem_kind kind)
{
	struct problems list = {0};
	bool found = false;

	find_all_problems(w->m, only_deployment(w), w->now, &list);
	for (size_t i = 0; i < list.count; i++)
		found |= list.items[i].kind == kind;
	problems_free(&list);
	return found;
}

/* Returns the reason of the first step; valid until the next call. */
static const char *first_reason(const struct world *w)
{
	static struct plan_text text;

	assert_true(plan_in(w)->step_count > 0);
	plan_describe(&(struct format_ctx){.m = w->m, .now_ms = w->now}, plan_in(w)->steps, &text);
	return text.reason;
}

static void master_lists(struct world *w, int lag_s)
{
	char lines[200];

	snprintf(lines, sizeof(lines),
		 "slave0:ip=" HOST
		 ",port=21002,state=online,offset=5000,lag=%d\r\n" LISTED(1, 21003, 5000),
		 lag_s);
	info_master(w, 21001, 5000, lines);
}

static void replica_that_acknowledges_is_not_down(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	link_lost(&w, 21002);
	replicas(&w, 26001, 21002, SFLAG_S_DOWN, 21003, 0);
	master_lists(&w, 0);
	assert_true(node_is_down(w.m, node_at(&w, 21002))); /* that may be from before its end */
	w.now += 5000;
	replicas(&w, 26001, 21002, SFLAG_S_DOWN, 21003, 0);
	master_lists(&w, 2);
	assert_true(node_is_running(w.m, node_at(&w, 21002)));
	assert_true(has_problem(&w, PROBLEM_HIDDEN));
	assert_has(printed_plan(&w), "replica-announce-ip");
	master_lists(&w, 3);
	assert_true(node_is_down(w.m, node_at(&w, 21002)));
	world_end(&w);
}

static void sentinel_that_sends_hellos_is_not_down(void **state)
{
	struct sentinel_instance peer = instance("a", 26002, SFLAG_SENTINEL | SFLAG_S_DOWN);
	struct world w = sentinel_world();

	(void)state;
	snprintf(peer.run_id, sizeof(peer.run_id), "%040d", 26002);
	link_refused(&w, 26002);
	w.now += 9000;
	peer.last_ping_reply_ms = peer.last_ok_ping_reply_ms = 9000;
	peer.last_hello_message_ms = 9500;
	listed(&w, ASK_SENTINEL_SENTINELS, id_at(&w, 26001), "mymaster", &peer, 1);
	assert_true(node_is_down(w.m, node_at(&w, 26002)));
	peer.last_hello_message_ms = 1500;
	listed(&w, ASK_SENTINEL_SENTINELS, id_at(&w, 26001), "mymaster", &peer, 1);
	assert_true(node_is_running(w.m, node_at(&w, 26002)));
	assert_has(printed_plan(&w), "sentinel announce-ip");
	world_end(&w);
}

static void replica_announces_its_neighbour(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	info_master(&w, 21001, 5000, LISTED(0, 21003, 5000) LISTED(1, 21003, 5000));
	w.now += 1000;
	info_master(&w, 21001, 5000, LISTED(0, 21003, 5000) LISTED(1, 21003, 5000));
	assert_true(server_config_matters(w.m, node_at(&w, 21002), CONFIG_REPLICA_ANNOUNCE_PORT));
	assert_false(server_config_matters(w.m, node_at(&w, 21003), CONFIG_REPLICA_ANNOUNCE_PORT));
	apply_config_reply(&w, 21002, "replica-announce-port", "0"); /* as behind NAT */
	assert_false(has_problem(&w, PROBLEM_HIDDEN));
	apply_config_reply(&w, 21002, "replica-announce-port", "21003");
	assert_true(has_problem(&w, PROBLEM_HIDDEN));
	assert_has(first_reason(&w), "127.0.0.1:21002 announces 127.0.0.1:21003");
	world_end(&w);
}

/* The Sentinels still reach the replica by its former name, and list it under both. */
static void replica_announces_a_second_name(void **state)
{
	struct world w = sentinel_world();
	struct node *n = node_get(w.m, id_at(&w, 21002));
	struct sentinel_view *v = &group_get(w.m, n->group_id)->views[0];
	const struct endpoint second = at_host("db8", 21002);

	(void)state;
	n->addr = at_host("db2", 21002);
	alias_add(w.m, n, &second);
	w.now += 1000;
	info_master(
	    &w, 21001, 5000,
	    "slave0:ip=db8,port=21002,state=online,offset=5000,lag=0\r\n" LISTED(1, 21003, 5000));
	n->config[CONFIG_REPLICA_ANNOUNCE_IP] = 1;
	v->facts.num_slaves = 2;
	assert_false(has_problem(&w, PROBLEM_HIDDEN));
	v->facts.num_slaves = 3;
	assert_true(has_problem(&w, PROBLEM_HIDDEN));
	assert_has(first_reason(&w), "db2:21002 announces db8:21002");
	world_end(&w);
}

static void sentinels_that_monitor_a_replica_run_no_failover(void **state)
{
	struct sentinel_instance f = instance("mymaster", 21002, SFLAG_MASTER | SFLAG_S_DOWN);
	struct world w = sentinel_world();
	static const char *const events[] = {"+try-failover", "+elected-leader",
					     "+failover-state-select-slave",
					     "-failover-abort-no-good-slave"};

	(void)state;
	f.role_reported = ROLE_REPLICA;
	f.num_slaves = 0;
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26002), NULL, &f, 1);
	f.flags |= SFLAG_O_DOWN | SFLAG_FAILOVER_IN_PROGRESS;
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26003), NULL, &f, 1);
	for (size_t i = 0; i < sizeof(events) / sizeof(events[0]); i++) {
		message(&w, 26003, events[i], "master mymaster " HOST " 21002");
		tick(&w, 100);
		assert_false(group_failover_running(w.m, group_of(&w, 21001), w.now));
		assert_critical(&w, "SPLIT BRAIN", "replica", ":repoint");
	}
	world_end(&w);
}

static void finish_probe(struct world *w, uint32_t id, enum answer answer)
{
	struct observation o = observe(w, ASK_KNOCK, id);

	o.arg = PROBE_ANNOUNCED;
	o.answer = answer;
	apply(w, &o);
}

static void published_port_of_a_standalone_replica_is_no_fault(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 21001);
	link_up(&w, 21001);
	info_master(&w, 21001, 5000, LISTED(0, 21009, 5000));
	link_up(&w, 21009);
	info_replica_as(&w, id_at(&w, 21009), "standalone", 21002, HOST, 21001, 5000, INFO_LINKED);
	uint32_t id = id_at(&w, 21009);

	endpoint_set(&node_get(w.m, id)->dial, HOST, strlen(HOST), 21002);
	w.now += 1000;
	info_master(&w, 21001, 5000, LISTED(0, 21009, 5000));
	apply_config_reply(&w, 21009, "replica-announce-port", "21009");
	assert_true(address_needs_probe(w.m, model_node(w.m, id)));
	assert_false(has_problem(&w, PROBLEM_HIDDEN));
	finish_probe(&w, id, ANSWER_LOST);
	assert_true(has_problem(&w, PROBLEM_HIDDEN));
	finish_probe(&w, id, ANSWER_OK);
	assert_false(has_problem(&w, PROBLEM_HIDDEN));
	world_end(&w);
}

static void count_misdirected(void *owner, const struct reach_edge *e)
{
	*(int *)owner += e->source == REACH_SENTINEL && e->is_misdirected;
}

static void replica_that_nobody_has_reached_is_no_fault_of_the_network(void **state)
{
	struct world w = sentinel_world();
	int of_unreached = 0, of_lost = 0;

	(void)state;
	link_lost(&w, 21002);
	replicas(&w, 26001, 21002, SFLAG_S_DOWN, 21009, SFLAG_S_DOWN);
	link_refused(&w, 21009);
	w.now += 5000;
	replicas(&w, 26001, 21002, SFLAG_S_DOWN, 21009, SFLAG_S_DOWN);
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000) LISTED(1, 21009, 5000));
	reach_edges_to(w.m, node_at(&w, 21009), count_misdirected, &of_unreached);
	reach_edges_to(w.m, node_at(&w, 21002), count_misdirected, &of_lost);
	assert_int_equal(of_unreached, 1);
	assert_int_equal(of_lost, 0);
	world_end(&w);
}

/* --- clusters --------------------------------------------------------------------------------- */

/* The reply of a node that lists the third master at `host`, and has waited that long for its pong. */
static void report_flags(struct world *w, int port, const char *host, int64_t waited_ms,
			 const char *flags)
{
	char text[600];

	snprintf(text, sizeof(text),
		 CID1 " " HOST ":7001@17001 %smaster - 0 %lld 1 connected 0-5460\n" CID2 " " HOST
		      ":7002@17002 %smaster - 0 %lld 2 connected 5461-10922\n" CID3
		      " %s:7003@17003 %smaster%s - %lld 0 3 %sconnected 10923-16383\n",
		 port == 7001 ? "myself," : "", SERVER_MS, port == 7002 ? "myself," : "", SERVER_MS,
		 host, port == 7003 ? "myself," : "", flags,
		 waited_ms > 0 ? SERVER_MS - waited_ms : 0, waited_ms > 0 ? "dis" : "");
	cluster_nodes(w, port, text);
}

static void report(struct world *w, int port, const char *host, int64_t waited_ms)
{
	report_flags(w, port, host, waited_ms, "");
}

static void master_announces_an_unreachable_host(void **state)
{
	struct world w = cluster_world();

	(void)state;
	report(&w, 7003, WRONG, 0);
	apply_config_reply(&w, 7003, "cluster-announce-ip", WRONG);
	assert_false(has_problem(&w, PROBLEM_ANNOUNCES_WRONG)); /* its peers may reach it there */
	report(&w, 7001, WRONG, 8000);
	assert_true(has_problem(&w, PROBLEM_ANNOUNCES_WRONG));
	assert_null(root_cause_in_network(w.m, only_deployment(&w)));
	assert_has(printed_plan(&w), "correct cluster-announce-ip");
	assert_has(first_reason(&w), "127.0.0.1:7003 announces " WRONG ":7003");
	assert_lacks(printed_plan(&w), "bus port");
	world_end(&w);
}

static void redirections_to_a_borrowed_address_blame_no_client(void **state)
{
	struct world w = cluster_world();
	struct node *n = node_get(w.m, id_at(&w, 7003));

	(void)state;
	report(&w, 7003, HOST, 0);
	n->member->own_addr = node_at(&w, 7002)->addr;
	n->config[CONFIG_CLUSTER_ANNOUNCE_PORT] = 7002;
	for (int second = 1; second <= 12; second++) {
		tick(&w, 1000);
		infof(&w, id_at(&w, 7002),
		      INFO_HEAD "total_connections_received:5\r\n# Replication\r\nrole:master\r\n"
				"# Errorstats\r\nerrorstat_MOVED:count=%d\r\n",
		      "cluster", 7002, second * 500);
	}
	assert_true(has_problem(&w, PROBLEM_ANNOUNCES_WRONG));
	assert_false(has_problem(&w, PROBLEM_WRONG_SHARD));
	n->member->own_addr = n->addr;
	assert_true(has_problem(&w, PROBLEM_WRONG_SHARD));
	world_end(&w);
}

static void address_belongs_to_the_node_that_answers_there(void **state)
{
	struct world w = cluster_world();
	struct node *n = node_get(w.m, id_at(&w, 7003)), *owner = node_get(w.m, id_at(&w, 7002));

	(void)state;
	report(&w, 7003, HOST, 0);
	n->dial = at_host(HOST, 7009);
	assert_null(announced_address_owner(w.m, n));
	owner->dial = n->addr;
	assert_ptr_equal(announced_address_owner(w.m, n), owner);
	world_end(&w);
}

static void report_replica_at_7009(struct world *w, const char *pings_and_link)
{
	char text[600];

	snprintf(text, sizeof(text),
		 LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-16383")
		     LINE_SLAVE(CID5, 7005, "", "", CID1, 1) CID4 " " HOST ":7009@17004 slave%s\n",
		 pings_and_link);
	cluster_nodes(w, 7001, text);
}

static void replica_on_the_bus_needs_no_start(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 7001);
	link_up(&w, 7001);
	for (int second = 0; second < 4; second++) {
		infof(&w, id_at(&w, 7001),
		      INFO_HEAD "server_time_usec:%lld\r\nuptime_in_seconds:900\r\n"
				"# Replication\r\nrole:master\r\n" LISTED(0, 7004, 100),
		      "cluster", 7001, (SERVER_MS + (3 + second) * 1000LL) * 1000);
		report_replica_at_7009(&w, " " CID1 " 0 1700000000000 1 connected");
		link_up(&w, 7005);
		info_replica_as(&w, id_at(&w, 7005), "cluster", 7005, HOST, 7001, 100, INFO_LINKED);
		link_refused(&w, 7009);
		tick(&w, 1000);
	}
	assert_false(node_is_down(w.m, node_at(&w, 7009)));
	assert_lacks(printed_plan(&w), "start");
	report_replica_at_7009(&w, ",fail " CID1 " 1700000000000 1700000000000 1 disconnected");
	assert_true(node_is_down(w.m, node_at(&w, 7009)));
	assert_has(printed_plan(&w), "start");
	world_end(&w);
}

static void no_replica_moves_to_a_wrong_address(void **state)
{
	struct world w = cluster_world();

	(void)state;
	cluster_nodes(&w, 7006,
		      LINE_MASTER(CID1, 7001, "", "", 1, " 0-5460")
			  LINE_SLAVE(CID6, 7006, "myself,", "", CID1, 1));
	info_replica_as(&w, id_at(&w, 7006), "cluster", 7006, HOST, 7001, 100, INFO_LINKED);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100,
		       LISTED(0, 7004, 100) LISTED(1, 7006, 100));
	tick(&w, 1000);
	assert_has(printed_plan(&w), "a replica of");
	report(&w, 7003, WRONG, 0);
	apply_config_reply(&w, 7003, "cluster-announce-ip", WRONG);
	report(&w, 7001, WRONG, 8000);
	assert_true(has_problem(&w, PROBLEM_ANNOUNCES_WRONG));
	assert_lacks(printed_plan(&w), "a replica of");
	world_end(&w);
}

static void unflagged_master_is_not_down(void **state)
{
	struct world w = cluster_world();

	(void)state;
	apply_config_reply(&w, 7001, "cluster-node-timeout", "15000");
	link_refused(&w, 7003);
	w.now += 14000;
	report(&w, 7001, HOST, 14000);
	assert_true(node_is_down(w.m, node_at(&w, 7003)));
	w.now += 4000;
	report(&w, 7001, HOST, 18000);
	assert_true(node_is_running(w.m, node_at(&w, 7003)));
	assert_true(has_problem(&w, PROBLEM_ANNOUNCES_WRONG));
	assert_lacks(printed_plan(&w), "wait");
	report_flags(&w, 7002, HOST, 18000, ",fail?");
	assert_true(node_is_running(w.m, node_at(&w, 7003)));
	assert_lacks(printed_plan(&w), "wait");
	report_flags(&w, 7002, HOST, 18000, ",fail");
	assert_true(node_is_down(w.m, node_at(&w, 7003)));
	world_end(&w);
}

/* The peer wrote its reply 14 s after the ping, before it could flag the master. */
static void late_reply_does_not_revive_a_dead_master(void **state)
{
	struct world w = cluster_world();
	struct cluster_scratch scratch = {0};
	struct cluster_nodes_facts facts = {0};
	char text[400];

	(void)state;
	apply_config_reply(&w, 7001, "cluster-node-timeout", "15000");
	link_refused(&w, 7003);
	w.now += 14000;
	infof(&w, id_at(&w, 7001),
	      INFO_HEAD "server_time_usec:%lld\r\n# Replication\r\nrole:master\r\n", "cluster",
	      7001, SERVER_MS * 1000);
	snprintf(text, sizeof(text),
		 LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460") CID3
		 " " HOST ":7003@17003 master - %lld 0 3 disconnected 10923-16383\n",
		 SERVER_MS - 14000);
	assert_true(cluster_nodes_parse(&facts, &scratch, text, strlen(text)));
	w.now += 4000;
	struct observation reply = observe(&w, ASK_CLUSTER_NODES, id_at(&w, 7001));

	reply.sent_ms -= 4000;
	reply.u.cluster_nodes = &facts;
	apply(&w, &reply);
	assert_false(has_problem(&w, PROBLEM_ANNOUNCES_WRONG));
	assert_true(node_is_down(w.m, node_at(&w, 7003)));
	cluster_scratch_done(&scratch);
	world_end(&w);
}

static void replica_dials_the_former_address(void **state)
{
	struct world w = cluster_world();
	const struct node *master = node_at(&w, 7003), *replica = node_at(&w, 7006);

	(void)state;
	infof(&w, id_at(&w, 7001),
	      INFO_HEAD
	      "server_time_usec:%lld\r\nuptime_in_seconds:900\r\n# Replication\r\nrole:master\r\n",
	      "cluster", 7001, SERVER_MS * 1000);
	cluster_nodes(&w, 7001,
		      LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460") CID3
		      " " HOST ":7003@17003 master - 0 1700000000000 3 connected 10923-16383\n");
	for (int moved = 0; moved < 2; moved++) {
		info_replica_as(&w, replica->id, "cluster", 7006, moved ? WRONG : HOST, 7003, 100,
				"master_link_status:down\r\nmaster_link_down_since_seconds:30\r\n");
		assert_int_equal(replica_dials_former_address(w.m, replica, master), moved);
	}
	assert_has(first_reason(&w), "former address, " WRONG ":7003");
	assert_lacks(printed_plan(&w), "restore the");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(replica_that_acknowledges_is_not_down),
	    cmocka_unit_test(sentinel_that_sends_hellos_is_not_down),
	    cmocka_unit_test(replica_announces_its_neighbour),
	    cmocka_unit_test(replica_announces_a_second_name),
	    cmocka_unit_test(sentinels_that_monitor_a_replica_run_no_failover),
	    cmocka_unit_test(published_port_of_a_standalone_replica_is_no_fault),
	    cmocka_unit_test(replica_that_nobody_has_reached_is_no_fault_of_the_network),
	    cmocka_unit_test(redirections_to_a_borrowed_address_blame_no_client),
	    cmocka_unit_test(address_belongs_to_the_node_that_answers_there),
	    cmocka_unit_test(replica_on_the_bus_needs_no_start),
	    cmocka_unit_test(no_replica_moves_to_a_wrong_address),
	    cmocka_unit_test(master_announces_an_unreachable_host),
	    cmocka_unit_test(unflagged_master_is_not_down),
	    cmocka_unit_test(late_reply_does_not_revive_a_dead_master),
	    cmocka_unit_test(replica_dials_the_former_address),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
