/* A server with a wrong address is neither down nor cut off, and the plan names that address. */
#include "config.h"

#include "analysis/health/health_checks.h"
#include "analysis/health/liveness.h"
#include "analysis/plan/plan_text.h"
#include "analysis/reach/cause.h"
#include "analysis/reach/misdirected.h"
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

/* --- clusters --------------------------------------------------------------------------------- */

/* The reply of a node that lists the third master at `host`, and has waited that long for its pong. */
static void report(struct world *w, int port, const char *host, int64_t waited_ms)
{
	char text[600];

	snprintf(text, sizeof(text),
		 CID1 " " HOST ":7001@17001 %smaster - 0 %lld 1 connected 0-5460\n" CID2 " " HOST
		      ":7002@17002 master - 0 %lld 2 connected 5461-10922\n" CID3
		      " %s:7003@17003 %smaster - %lld 0 3 %sconnected 10923-16383\n",
		 port == 7001 ? "myself," : "", SERVER_MS, SERVER_MS, host,
		 port == 7003 ? "myself," : "", waited_ms > 0 ? SERVER_MS - waited_ms : 0,
		 waited_ms > 0 ? "dis" : "");
	cluster_nodes(w, port, text);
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
	    cmocka_unit_test(master_announces_an_unreachable_host),
	    cmocka_unit_test(unflagged_master_is_not_down),
	    cmocka_unit_test(replica_dials_the_former_address),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
