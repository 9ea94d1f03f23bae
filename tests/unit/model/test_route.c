/* Tests routes through targets to members whose announced addresses are unreachable. */
#include "config.h"

#include "model/cluster/slots.h"
#include "model/route.h"
#include "tests/unit/helpers/observe.h"

/* Sentinel 26001 monitors 21001 and its replica 21002. The host "here" forwards ports to them. A
 * server's initial run id is its port number. */
static struct world container_world(void)
{
	struct world w = world_new();
	uint32_t seed = target_host(&w, "here", 26379);
	link_state(&w, seed, LINK_UP, NULL);
	info_sentinel(&w, seed, 26001);
	return w;
}

static void sentinel_lists(struct world *w, enum question q, int port, int run, int64_t info_age_ms)
{
	bool is_master = q == ASK_SENTINEL_MASTERS;
	struct sentinel_instance s =
	    instance(is_master ? "mymaster" : "a", port, is_master ? SFLAG_MASTER : SFLAG_SLAVE);
	snprintf(s.run_id, ID_BYTES, "%040d", run);
	s.info_refresh_ms = info_age_ms;
	listed(w, q, find_at(w, "here", 26379)->id, is_master ? NULL : "mymaster", &s, 1);
}

static void sentinel_lists_both(struct world *w)
{
	sentinel_lists(w, ASK_SENTINEL_MASTERS, 21001, 21001, 500);
	sentinel_lists(w, ASK_SENTINEL_REPLICAS, 21002, 21002, 500);
}

static const struct node *forwarded(const struct world *w, int port)
{
	return find_at(w, "here", port);
}

static void reply_as_master(struct world *w, int port, int run, int uptime_s)
{
	const struct node *n = forwarded(w, port);
	link_state(w, n->id, LINK_UP, NULL);
	infof(w, n->id, INFO_HEAD "uptime_in_seconds:%d\r\n# Replication\r\nrole:master\r\n",
	      "standalone", run, uptime_s);
}

static void assert_routed(const struct world *w, int port, int announced)
{
	const struct node *n = forwarded(w, port);
	assert_non_null(n);
	assert_int_equal(n->id, id_at(w, announced));
	assert_string_equal(n->addr.host, HOST);
	assert_int_equal(n->addr.port, announced);
	assert_string_equal(n->dial.host, "here");
	assert_int_equal(n->dial.port, port);
	assert_int_equal(n->link.state, LINK_UP);
}

static void targets_are_matched_to_members_in_any_order(void **state)
{
	(void)state;
	for (int order = 0; order < 4; order++) {
		struct world w = container_world();
		if (order & 1)
			sentinel_lists_both(&w);
		target_host(&w, "here", 1);
		target_host(&w, "here", 2);
		reply_as_master(&w, order & 2 ? 1 : 2, order & 2 ? 21001 : 21002, 100);
		if (!(order & 1))
			sentinel_lists_both(&w);
		reply_as_master(&w, order & 2 ? 2 : 1, order & 2 ? 21002 : 21001, 100);
		assert_routed(&w, 1, 21001);
		assert_routed(&w, 2, 21002);
		assert_int_equal(node_count(&w), 3);
		assert_int_equal(only_deployment(&w)->group_count, 1);
		assert_int_equal(events_of(&w, EVENT_LINK_LOST), 0);
		world_end(&w);
	}
}

/* The state that the master reported for the announced address applies to the matched target. */
static void matched_replica_keeps_its_full_resync_state(void **state)
{
	struct world w = container_world();
	struct verdict v;

	(void)state;
	target_host(&w, "here", 1);
	target_host(&w, "here", 2);
	sentinel_lists_both(&w);
	link_state(&w, forwarded(&w, 1)->id, LINK_UP, NULL);
	infof(&w, forwarded(&w, 1)->id,
	      INFO_HEAD "# Replication\r\nrole:master\r\n"
			"slave0:ip=127.0.0.1,port=21002,state=wait_bgsave,offset=0,lag=0\r\n",
	      "standalone", 21001);
	link_state(&w, forwarded(&w, 2)->id, LINK_UP, NULL);
	info_replica_as(&w, forwarded(&w, 2)->id, "standalone", 21002, HOST, 21001, 1,
			"master_link_status:down\r\nmaster_sync_in_progress:0\r\n"
			"master_link_down_since_seconds:-1\r\n");
	assert_routed(&w, 2, 21002);
	health_node(w.m, node_at(&w, 21002), w.now, &v);
	assert_has(v.text, "full resync");
	world_end(&w);
}

static struct world routed_world(void)
{
	struct world w = container_world();
	sentinel_lists_both(&w);
	target_host(&w, "here", 1);
	reply_as_master(&w, 1, 21001, 100);
	assert_routed(&w, 1, 21001);
	return w;
}

/* Covers both orders: redoubt or the Sentinel sees the new run id first. */
static void route_survives_server_restart(void **state)
{
	struct world w = routed_world();
	(void)state;
	w.now += 5000;
	reply_as_master(&w, 1, 5, 1);
	assert_routed(&w, 1, 21001);
	assert_int_equal(events_of(&w, EVENT_RESTARTED), 1);
	sentinel_lists(&w, ASK_SENTINEL_MASTERS, 21001, 21001, 4000);
	sentinel_lists(&w, ASK_SENTINEL_MASTERS, 21001, 5, 100);
	w.now += 5000;
	sentinel_lists(&w, ASK_SENTINEL_MASTERS, 21001, 6, 10);
	reply_as_master(&w, 1, 6, 0);
	assert_routed(&w, 1, 21001);
	assert_int_equal(node_count(&w), 3);
	assert_int_equal(events_of(&w, EVENT_LINK_LOST), 0);
	world_end(&w);
}

static void assert_route_lost(const struct world *w)
{
	const struct node *member = node_at(w, 21001), *other_server = forwarded(w, 1);
	assert_non_null(other_server);
	assert_int_not_equal(other_server->id, member->id);
	assert_true(other_server->is_target);
	assert_false(member->is_target);
	assert_false(endpoint_is_set(&member->dial));
	assert_int_equal(member->info_at_ms, 0);
	assert_string_equal(member->link.reason, "here:1 leads to another server now");
	assert_int_equal(events_of(w, EVENT_LINK_LOST), 1);
}

static void former_address_of_a_name_is_down_not_out_of_reach(void **state)
{
	struct world w = container_world();

	(void)state;
	sentinel_lists_both(&w);
	target_host(&w, "here", 21001);
	reply_as_master(&w, 21001, 21001, 100);
	assert_routed(&w, 21001, 21001);
	target_host(&w, "10.0.0.9", 21001);

	struct observation resolved = observe(&w, ASK_RESOLVED, id_at(&w, 21001));

	resolved.u.addrs = "10.0.0.9";
	apply(&w, &resolved);
	reply_as_master(&w, 21001, 21002, 0);
	assert_false(node_at(&w, 21001)->is_target);
	assert_int_not_equal(node_lost_since(node_at(&w, 21001)), 0);
	world_end(&w);
}

/* A long uptime, or the run id of another member, rules out a restart. */
static void route_is_dropped_when_tunnel_reaches_another_server(void **state)
{
	struct world w = routed_world();
	(void)state;
	w.now += 5000;
	reply_as_master(&w, 1, 5, 1000);
	assert_route_lost(&w);
	reply_as_master(&w, 1, 5, 1000);
	assert_int_not_equal(forwarded(&w, 1)->deployment_id, node_at(&w, 21001)->deployment_id);
	world_end(&w);

	w = routed_world();
	w.now += 5000;
	reply_as_master(&w, 1, 21002, 0);
	assert_route_lost(&w);
	reply_as_master(&w, 1, 21002, 0);
	assert_routed(&w, 1, 21002);
	world_end(&w);
}

/* The tunnel reaches a newly started server, but the Sentinel still sees the old run id. */
static void route_is_dropped_when_sentinel_disproves_restart(void **state)
{
	struct world w = routed_world();
	(void)state;
	w.now += 5000;
	reply_as_master(&w, 1, 5, 1);
	sentinel_lists(&w, ASK_SENTINEL_MASTERS, 21001, 21001, 6000);
	assert_routed(&w, 1, 21001);
	w.now += 20000;
	reply_as_master(&w, 1, 5, 21);
	sentinel_lists(&w, ASK_SENTINEL_MASTERS, 21001, 21001, 9000);
	assert_route_lost(&w);
	world_end(&w);
}

/* Two tunnels lead to networks that use the same addresses. The first deployment keeps the
 * addresses, and the route does not flap. */
static void deployments_with_same_addresses_report_conflict(void **state)
{
	struct world w = routed_world();
	struct verdict v;
	(void)state;
	uint32_t other = target_host(&w, "there", 26379), data = target_host(&w, "there", 1);
	link_state(&w, other, LINK_UP, NULL);
	info_sentinel(&w, other, 26009);
	link_state(&w, data, LINK_UP, NULL);
	infof(&w, data, INFO_HEAD "uptime_in_seconds:100\r\n# Replication\r\nrole:master\r\n",
	      "standalone", 9);
	for (int i = 0; i < 5; i++) {
		w.now += 4000;
		reply_as_master(&w, 1, 21001, 100 + 4 * i);
		sentinel_lists(&w, ASK_SENTINEL_MASTERS, 21001, 21001, 500);
		struct sentinel_instance s = instance("other", 21001, SFLAG_MASTER);
		snprintf(s.run_id, ID_BYTES, "%040d", 9);
		s.info_refresh_ms = 3000;
		listed(&w, ASK_SENTINEL_MASTERS, other, NULL, &s, 1);
	}
	assert_routed(&w, 1, 21001);
	assert_int_equal(events_of(&w, EVENT_LINK_LOST), 0);
	health_node(w.m, model_node(w.m, other), w.now, &v);
	assert_non_null(strstr(v.text, "deployments with the same addresses need a section each"));
	world_end(&w);
}

/* Two ports lead to one server, which the Sentinel lists before or after they reply. */
static void two_targets_for_one_server_are_merged(void **state)
{
	(void)state;
	for (int late = 0; late < 2; late++) {
		struct world w = container_world();
		target_host(&w, "here", 1);
		target_host(&w, "here", 3);
		if (!late)
			sentinel_lists_both(&w);
		reply_as_master(&w, 3, 21001, 100);
		reply_as_master(&w, 1, 21001, 100);
		if (late)
			sentinel_lists_both(&w);
		assert_int_equal(forwarded(&w, 1)->id, forwarded(&w, 3)->id);
		assert_int_equal(forwarded(&w, 1)->id, id_at(&w, 21001));
		assert_int_equal(forwarded(&w, 1)->addr.port, 21001);
		assert_int_equal(node_count(&w), 3);
		world_end(&w);
	}
}

/* An unrelated local server listens at the member's announced address. */
static void target_replaces_unrelated_server_at_announced_address(void **state)
{
	struct world w = container_world();
	(void)state;
	sentinel_lists_both(&w);
	link_up(&w, 21001);
	info_master(&w, 21001, 10, "");
	sentinel_lists(&w, ASK_SENTINEL_MASTERS, 21001, 7, 100);
	target_host(&w, "here", 1);
	reply_as_master(&w, 1, 7, 100);
	assert_int_equal(forwarded(&w, 1)->id, id_at(&w, 21001));
	assert_string_equal(forwarded(&w, 1)->dial.host, "here");
	assert_string_equal(forwarded(&w, 1)->run_id + 39, "7");
	world_end(&w);
}

/* --- standalone replication: no Sentinel lists run ids ---------------------------------------- */

static void report_own_address(struct world *w, int port, const char *addr)
{
	struct observation o = observe(w, ASK_RESOLVED, forwarded(w, port)->id);
	o.arg = ROUTE_OWN_ADDRESS;
	o.u.addrs = addr;
	apply(w, &o);
}

static void standalone_targets_are_matched_by_reported_address(void **state)
{
	struct world w = world_new();
	(void)state;
	for (int port = 1; port <= 3; port++) {
		uint32_t id = target_host(&w, "here", port);
		link_state(&w, id, LINK_UP, NULL);
		if (port == 1)
			info_master_as(&w, id, "standalone", 1, 10,
				       LISTED(0, 21002, 10) LISTED(1, 21003, 10));
		else
			info_replica_as(&w, id, "standalone", port, HOST, 21001, 10, INFO_LINKED);
		/* The announced addresses may still turn out to be reachable. */
		assert_false(route_needs_own_address(w.m, forwarded(&w, port)));
	}
	for (int port = 21001; port <= 21003; port++)
		link_state(&w, id_at(&w, port), LINK_FAILED, "no route to host");
	assert_true(route_needs_own_address(w.m, forwarded(&w, 3)));
	report_own_address(&w, 3, "127.0.0.1:21003");
	assert_true(route_needs_own_address(w.m, forwarded(&w, 1)));
	report_own_address(&w, 1, "127.0.0.1:21001");
	assert_true(route_needs_own_address(w.m, forwarded(&w, 2)));
	report_own_address(&w, 2, "127.0.0.1:21002");
	for (int port = 1; port <= 3; port++) {
		assert_routed(&w, port, 21000 + port);
		assert_false(route_needs_own_address(w.m, forwarded(&w, port)));
	}
	assert_int_equal(node_count(&w), 3);
	assert_int_equal(only_deployment(&w)->group_count, 1);
	assert_int_equal(only_deployment(&w)->groups[0]->member_count, 3);
	world_end(&w);
}

/* The replica reports the source address of its link before a Sentinel lists its run id. */
static void a_sentinel_corrects_a_source_address(void **state)
{
	static const char *const sources[] = {"127.0.0.1:6379", "10.9.9.9:6379"};

	(void)state;
	for (size_t i = 0; i < 2; i++) {
		struct world w = container_world();
		uint32_t id = target_host(&w, "here", 2);

		link_state(&w, id, LINK_UP, NULL);
		info_replica_as(&w, id, "standalone", 21002, HOST, 21001, 10, INFO_LINKED);
		report_own_address(&w, 2, sources[i]);
		sentinel_lists_both(&w);
		assert_routed(&w, 2, 21002);
		assert_int_equal(node_count(&w), 3);
		world_end(&w);
	}
}

static void invalid_reported_address_is_ignored(void **state)
{
	struct world w = world_new();
	uint32_t id = target_host(&w, "here", 1);
	(void)state;
	reply_as_master(&w, 1, 1, 1);
	report_own_address(&w, 1, "nonsense");
	report_own_address(&w, 1, "/tmp/socket");
	report_own_address(&w, 1, "here:1");
	assert_int_equal(forwarded(&w, 1)->id, id);
	assert_false(endpoint_is_set(&forwarded(&w, 1)->dial));
	assert_int_equal(node_count(&w), 1);
	world_end(&w);
}

/* CLUSTER NODES of node 1 or 2, which have half of the slots each. */
static void nodes_of(struct world *w, int port)
{
	struct cluster_scratch scratch = {0};
	struct cluster_nodes_facts facts = {0};
	struct observation o = observe(w, ASK_CLUSTER_NODES, forwarded(w, port)->id);
	const char *text = port == 1 ? LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-8191")
					   LINE_MASTER(CID2, 7002, "", "", 2, " 8192-16383")
				     : LINE_MASTER(CID1, 7001, "", "", 1, " 0-8191")
					   LINE_MASTER(CID2, 7002, "myself,", "", 2, " 8192-16383");

	assert_true(cluster_nodes_parse(&facts, &scratch, text, strlen(text)));
	o.u.cluster_nodes = &facts;
	apply(w, &o);
	cluster_scratch_done(&scratch);
}

/* The first node lists the second at an unreachable address. */
static void forwarded_cluster_nodes_keep_their_slots(void **state)
{
	struct world w = world_new();

	(void)state;
	target_host(&w, "here", 1);
	target_host(&w, "here", 2);
	for (int port = 1; port <= 2; port++) {
		link_state(&w, forwarded(&w, port)->id, LINK_UP, NULL);
		infof(&w, forwarded(&w, port)->id, INFO_HEAD "# Replication\r\nrole:master\r\n",
		      "cluster", 7000 + port);
		nodes_of(&w, port);
	}
	assert_int_equal(node_count(&w), 2);
	for (int port = 7001; port <= 7002; port++)
		assert_int_equal(slot_count_of(only_deployment(&w), id_at(&w, port)), 8192);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(targets_are_matched_to_members_in_any_order),
	    cmocka_unit_test(matched_replica_keeps_its_full_resync_state),
	    cmocka_unit_test(forwarded_cluster_nodes_keep_their_slots),
	    cmocka_unit_test(route_survives_server_restart),
	    cmocka_unit_test(route_is_dropped_when_tunnel_reaches_another_server),
	    cmocka_unit_test(former_address_of_a_name_is_down_not_out_of_reach),
	    cmocka_unit_test(route_is_dropped_when_sentinel_disproves_restart),
	    cmocka_unit_test(deployments_with_same_addresses_report_conflict),
	    cmocka_unit_test(two_targets_for_one_server_are_merged),
	    cmocka_unit_test(target_replaces_unrelated_server_at_announced_address),
	    cmocka_unit_test(standalone_targets_are_matched_by_reported_address),
	    cmocka_unit_test(a_sentinel_corrects_a_source_address),
	    cmocka_unit_test(invalid_reported_address_is_ignored),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
