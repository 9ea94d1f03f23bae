/* Tests peer reports on members that redoubt cannot reach, as through a forwarded port. */
#include "config.h"

#include "analysis/failover/readiness.h"
#include "analysis/health/down_since.h"
#include "analysis/health/peer_report.h"
#include "tests/unit/helpers/observe.h"
#include "analysis/state/server_state.h"

static void refused(struct world *w, int port)
{
	link_state(w, id_at(w, port), LINK_FAILED, "Connection refused");
}

/* One Sentinel answers; master, replicas and the other Sentinels are out of reach. */
static struct world one_sentinel(void)
{
	struct world w = world_new();
	target(&w, 26001);
	link_up(&w, 26001);
	info_sentinel(&w, id_at(&w, 26001), 26001);
	masters(&w, 26001, 21001, 0, 0);
	struct sentinel_instance items[2] = {instance("a", 21002, SFLAG_SLAVE),
					     instance("b", 21003, SFLAG_SLAVE)};
	items[0].info_refresh_ms = items[1].info_refresh_ms = 1000;
	listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, 26001), "mymaster", items, 2);
	peers(&w, 26001, 26002, 26003);
	for (int port = 21001; port <= 21003; port++)
		refused(&w, port);
	refused(&w, 26002);
	refused(&w, 26003);
	return w;
}

#define OF_THREE                                                                                   \
	LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460")                                       \
	LINE_MASTER(CID2, 7002, "", "", 2, " 5461-10922")                                          \
	LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16383") LINE_SLAVE(CID4, 7004, "", "", CID1, 1)

static struct world one_cluster_node(const char *nodes)
{
	struct world w = world_new();
	target(&w, 7001);
	link_up(&w, 7001);
	infof(&w, id_at(&w, 7001),
	      "# Server\r\nredis_version:7.0.15\r\nredis_mode:cluster\r\nrun_id:%040d\r\n"
	      "server_time_usec:1700000100000000\r\n# Replication\r\nrole:master\r\n",
	      7001);
	cluster_nodes(&w, 7001, nodes);
	cluster_info(&w, 7001, true, 3);
	for (int port = 7002; port <= 7004; port++)
		refused(&w, port);
	return w;
}

static struct verdict deployment_verdict(const struct world *w)
{
	struct verdict v;
	health_deployment(w->m, only_deployment(w), w->now, &v);
	return v;
}

static struct verdict node_verdict(const struct world *w, int port)
{
	struct verdict v;
	health_node(w->m, node_at(w, port), w->now, &v);
	return v;
}

static struct readiness ready(const struct world *w, int port)
{
	struct readiness r;
	readiness_of(w->m, group_of(w, port), w->now, &r);
	return r;
}

static void nodes_reported_up_by_sentinel_are_healthy(void **state)
{
	struct world w = one_sentinel();
	(void)state;
	assert_has(deployment_verdict(&w).text, "1 of 6 members report that all is well");
	assert_has(deployment_verdict(&w).text, "--map");
	assert_int_equal(node_verdict(&w, 21001).health, HEALTH_OK);
	assert_has(node_verdict(&w, 21001).text, "not reachable from here: Connection refused");
	assert_int_equal(ready(&w, 21001).verdict, READY_YES);
	assert_has(ready(&w, 21001).text, "failover ok: 3 of 3 Sentinels up, 2 needed");
	assert_string_equal(group_status(w.m, group_of(&w, 21001)), "ok");
	/* A Sentinel whose last reply to its peer is old does not count as a vote. */
	struct sentinel_instance items[2] = {instance("a", 26002, SFLAG_SENTINEL),
					     instance("b", 26003, SFLAG_SENTINEL)};
	items[0].last_ok_ping_reply_ms = 8000;
	items[1].flags |= SFLAG_S_DOWN;
	listed(&w, ASK_SENTINEL_SENTINELS, id_at(&w, 26001), "mymaster", items, 2);
	assert_int_equal(ready(&w, 21001).verdict, READY_DOUBTFUL);
	assert_int_equal(deployment_verdict(&w).health, HEALTH_WARNING);
	world_end(&w);
}

/* A dead master gets no NAT hint, and its downtime comes from the Sentinel. */
static void master_reported_down_by_sentinel_is_critical(void **state)
{
	struct world w = one_sentinel();
	struct sentinel_instance item =
	    instance("mymaster", 21001, SFLAG_MASTER | SFLAG_S_DOWN | SFLAG_O_DOWN);
	(void)state;
	item.s_down_time_ms = 40000;
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26001), NULL, &item, 1);
	assert_int_equal(deployment_verdict(&w).health, HEALTH_CRITICAL);
	assert_has(deployment_verdict(&w).text,
		   "the master is down for at least 40 s, 1 of 1 Sentinels agree");
	assert_string_equal(node_verdict(&w, 21001).text,
			    "down at least 40 s: its peers get no reply");
	assert_string_equal(group_status(w.m, group_of(&w, 21001)), "odown");
	/* The outage began with the first unanswered ping, not down-after later. */
	item.last_ping_reply_ms = item.last_ok_ping_reply_ms = 71000;
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26001), NULL, &item, 1);
	assert_string_equal(node_verdict(&w, 21001).text,
			    "down at least 1 m 10 s: its peers get no reply");
	world_end(&w);
}

/* The switch gives the old master a new entry, whose timers start at zero. */
static void old_master_keeps_its_downtime_after_the_switch(void **state)
{
	struct world w = one_sentinel();
	struct sentinel_instance item =
	    instance("mymaster", 21001, SFLAG_MASTER | SFLAG_S_DOWN | SFLAG_O_DOWN);
	struct sentinel_instance old = instance("old", 21001, SFLAG_SLAVE | SFLAG_S_DOWN);
	(void)state;
	item.s_down_time_ms = 40000;
	item.last_ping_reply_ms = item.last_ok_ping_reply_ms = 46000;
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26001), NULL, &item, 1);
	message(&w, 26001, "+try-failover", "master mymaster 127.0.0.1 21001");
	message(&w, 26001, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
	w.now += 9000;
	masters(&w, 26001, 21002, 1, 0);
	old.run_id[0] = '\0';
	old.s_down_time_ms = 4000;
	old.last_ping_reply_ms = old.last_ok_ping_reply_ms = 9000;
	listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, 26001), "mymaster", &old, 1);
	assert_has(node_verdict(&w, 21001).text, "down at least 54 s");
	/* It has returned meanwhile, and failed again. */
	w.now += 60000;
	text_format(old.run_id, sizeof(old.run_id), "%040d", 21001);
	listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, 26001), "mymaster", &old, 1);
	assert_true(node_down_since(w.m, node_at(&w, 21001)) > w.now - 70000);
	world_end(&w);
}

/* If other discovered nodes respond, redoubt's location does not explain an unreachable node. */
static void unreachable_node_warns_if_others_are_reachable(void **state)
{
	struct world w = one_sentinel();
	(void)state;
	link_up(&w, 21002);
	info_replica(&w, 21002, 21001, 10);
	assert_int_equal(node_verdict(&w, 21001).health, HEALTH_WARNING);
	assert_has(node_verdict(&w, 21001).text, "not reachable from here");
	assert_int_equal(deployment_verdict(&w).health, HEALTH_WARNING);
	world_end(&w);
}

static void hidden_replica_that_leaves_its_masters_list_says_so(void **state)
{
	struct world w = world_new();
	(void)state;
	target(&w, 21001);
	link_up(&w, 21001);
	info_master(&w, 21001, 10,
		    "connected_slaves:1\r\nslave0:ip=" HOST
		    ",port=21002,state=online,offset=10,lag=0\r\n");
	link_state(&w, id_at(&w, 21002), LINK_FAILED, "no connection within 2 s");
	assert_lacks(node_verdict(&w, 21002).text, "has lost it");
	w.now += 1000;
	info_master(&w, 21001, 10, "connected_slaves:0\r\n");
	assert_has(node_verdict(&w, 21002).text, "its master has lost it; not reachable from here");
	world_end(&w);
}

static void nodes_reported_up_by_cluster_peer_are_healthy(void **state)
{
	struct world w = one_cluster_node(OF_THREE);
	(void)state;
	assert_int_equal(deployment_verdict(&w).health, HEALTH_OK);
	assert_has(deployment_verdict(&w).text, "1 of 4 members report that all is well");
	for (int port = 7001; port <= 7003; port++)
		assert_string_equal(group_status(w.m, group_of(&w, port)), "ok");
	assert_string_equal(ready(&w, 7001).text,
			    "failover ok: 2 of 2 other masters up, candidate 127.0.0.1:7004; ACLs "
			    "and masterauth not checked");
	world_end(&w);
}

/* A CLUSTER NODES line with the times of the last ping and pong. */
#define LINE_TIMED(id, port, flags, times, rest)                                                   \
	id " 127.0.0.1:" #port "@1" #port " " flags " - " times " " rest "\n"

/*
 * 7002 is flagged as failed, and 7003 has owed a pong for 5 s. The downtime comes from the peer's unanswered ping.
 */
static void master_reported_failed_by_cluster_peer_is_critical(void **state)
{
	struct world w = one_cluster_node(
	    LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460") LINE_TIMED(
		CID2, 7002, "master,fail", "1700000041000 1700000040000", "2 connected 5461-10922")
		LINE_TIMED(CID3, 7003, "master", "1700000095000 1700000094000",
			   "3 connected 10923-16383") LINE_SLAVE(CID4, 7004, "", "", CID1, 1));
	(void)state;
	assert_string_equal(node_verdict(&w, 7002).text,
			    "down at least 59 s: its peers get no reply");
	assert_int_equal(node_verdict(&w, 7002).health, HEALTH_CRITICAL);
	assert_int_equal(node_verdict(&w, 7003).health, HEALTH_CRITICAL);
	assert_int_equal(ready(&w, 7001).verdict, READY_NO);
	world_end(&w);
}

/* Only a report from after the loss of the connection counts. */
static void report_from_before_disconnect_is_ignored(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	link_lost(&w, 26003);
	assert_false(peer_report_is_up(w.m, node_at(&w, 26003)));
	w.now += 2000;
	peers(&w, 26001, 26002, 26003);
	assert_true(peer_report_is_up(w.m, node_at(&w, 26003)));
	world_end(&w);
}

/* After a failover, a Sentinel lists the dead master as a replica that has just replied. */
static void new_sentinel_entry_does_not_prove_node_is_up(void **state)
{
	struct sentinel_instance s = instance("a", 21002, SFLAG_SLAVE);
	struct world w = sentinel_world();
	(void)state;
	link_lost(&w, 21002);
	w.now += 2000;
	s.info_refresh_ms = 0;
	listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, 26001), "mymaster", &s, 1);
	assert_false(peer_report_is_up(w.m, node_at(&w, 21002)));
	s.info_refresh_ms = 100;
	listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, 26001), "mymaster", &s, 1);
	assert_true(peer_report_is_up(w.m, node_at(&w, 21002)));
	world_end(&w);
}

/* Behind NAT, the master lists both replicas at one unreachable address. */
static void unreachable_announced_address_is_reported(void **state)
{
	struct world w = one_sentinel();
	(void)state;
	link_up(&w, 21001);
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000) LISTED(1, 21002, 5000));
	replicas(&w, 26001, 21002, SFLAG_S_DOWN, 21003, 0);
	assert_int_equal(node_verdict(&w, 21002).health, HEALTH_WARNING);
	assert_has(node_verdict(&w, 21002).text,
		   "not reachable at this address, which 2 replicas announce");
	assert_has(node_verdict(&w, 21002).text, "replica-announce-ip");
	for (int second = 0; second < 4; second++)
		tick(&w, 1000);
	assert_int_equal(events_of(&w, EVENT_PROBLEM), 1);
	world_end(&w);
}

static void relayed_load_yields_to_a_direct_reply(void **state)
{
	struct world w = one_sentinel();
	struct sentinel_instance item = instance("mymaster", 21001, SFLAG_MASTER);
	struct relayed_facts facts = {.id = CID1, .age_ms = 500, .is_loading = true};
	const struct relayed_list list = {.items = &facts, .count = 1};
	(void)state;
	memcpy(item.run_id, CID1, sizeof(item.run_id));
	item.info_refresh_ms = 500;
	listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26001), NULL, &item, 1);
	model_apply(w.m, &(struct observation){.question = ASK_INFO_CACHE,
					       .node_id = id_at(&w, 26001),
					       .arg = "mymaster",
					       .recv_ms = w.now,
					       .u.relayed = &list});
	struct server_state s = server_state_of(w.m, node_at(&w, 21001));
	assert_int_equal(s.phase, SERVER_LOADING);
	assert_int_equal(s.source, SOURCE_PEERS);
	assert_int_equal(s.reported_ms, w.now - 500);
	assert_int_equal(deployment_verdict(&w).lead.kind, PROBLEM_LOADING);
	link_up(&w, 21001);
	info_master(&w, 21001, 5000, "");
	assert_int_equal(server_state_of(w.m, node_at(&w, 21001)).writes, WRITES_YES);
	world_end(&w);
}

/* Sentinels reconnect to every server after a failover. */
static void reconnecting_sentinel_is_no_outage(void **state)
{
	struct world w = one_sentinel();
	(void)state;
	masters(&w, 26001, 21001, 0, SFLAG_DISCONNECTED);
	assert_int_equal(deployment_verdict(&w).health, HEALTH_OK);
	world_end(&w);
}

static void ping_shows_a_load_without_info(void **state)
{
	struct world w = one_sentinel();
	struct observation o = observe(&w, ASK_INFO, id_at(&w, 21001));
	(void)state;
	link_up(&w, 21001);
	o.answer = ANSWER_REFUSED;
	o.error = ERROR_NOPERM;
	o.text = "refused";
	apply(&w, &o);
	o.question = ASK_PING;
	o.error = ERROR_LOADING;
	apply(&w, &o);
	assert_int_equal(deployment_verdict(&w).lead.kind, PROBLEM_LOADING);
	o = observe(&w, ASK_PING, id_at(&w, 21001));
	apply(&w, &o);
	assert_int_not_equal(deployment_verdict(&w).lead.kind, PROBLEM_LOADING);
	world_end(&w);
}

static void requested_failover_does_not_make_the_master_down(void **state)
{
	struct world w = one_sentinel();
	(void)state;
	masters(&w, 26001, 21001, 0, SFLAG_S_DOWN | SFLAG_FORCE_FAILOVER);
	assert_false(node_at(&w, 21001)->said_down);
	world_end(&w);
}

static void relayed_info_tells_a_resync_from_a_broken_link(void **state)
{
	(void)state;
	for (int receives = 0; receives < 2; receives++) {
		struct world w = one_sentinel();
		struct sentinel_instance item = instance("a", 21002, SFLAG_SLAVE);
		struct relayed_facts facts = {.id = CID1, .age_ms = 500, .is_receiving = receives};
		const struct relayed_list list = {.items = &facts, .count = 1};
		struct observation o = observe(&w, ASK_INFO_CACHE, id_at(&w, 26001));

		memcpy(item.run_id, CID1, sizeof(item.run_id));
		item.info_refresh_ms = 500;
		item.role_reported = ROLE_REPLICA;
		item.master_link_ok = 0;
		item.master_link_down_time_ms = 5000;
		listed(&w, ASK_SENTINEL_REPLICAS, o.node_id, "mymaster", &item, 1);
		o.arg = "mymaster";
		o.u.relayed = &list;
		apply(&w, &o);
		assert_int_equal(server_state_of(w.m, node_at(&w, 21002)).phase,
				 receives ? SERVER_RECEIVING : SERVER_CONNECTING);
		world_end(&w);
	}
}

static void a_reply_from_before_a_hang_is_no_sign_of_life(void **state)
{
	struct sentinel_instance master = instance("mymaster", 21001, SFLAG_MASTER);
	struct world w = sentinel_world();

	(void)state;
	w.now += 3000;
	link_state(&w, id_at(&w, 21001), LINK_SILENT, "no reply");
	w.now += 1100;
	for (int is_newer = 0; is_newer <= 1; is_newer++) {
		master.last_ping_reply_ms = master.last_ok_ping_reply_ms = is_newer ? 500 : 2900;
		listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26001), NULL, &master, 1);
		assert_int_equal(peer_report_is_up(w.m, node_at(&w, 21001)), is_newer);
	}
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(relayed_info_tells_a_resync_from_a_broken_link),
	    cmocka_unit_test(nodes_reported_up_by_sentinel_are_healthy),
	    cmocka_unit_test(master_reported_down_by_sentinel_is_critical),
	    cmocka_unit_test(old_master_keeps_its_downtime_after_the_switch),
	    cmocka_unit_test(unreachable_node_warns_if_others_are_reachable),
	    cmocka_unit_test(hidden_replica_that_leaves_its_masters_list_says_so),
	    cmocka_unit_test(nodes_reported_up_by_cluster_peer_are_healthy),
	    cmocka_unit_test(master_reported_failed_by_cluster_peer_is_critical),
	    cmocka_unit_test(report_from_before_disconnect_is_ignored),
	    cmocka_unit_test(new_sentinel_entry_does_not_prove_node_is_up),
	    cmocka_unit_test(unreachable_announced_address_is_reported),
	    cmocka_unit_test(relayed_load_yields_to_a_direct_reply),
	    cmocka_unit_test(reconnecting_sentinel_is_no_outage),
	    cmocka_unit_test(ping_shows_a_load_without_info),
	    cmocka_unit_test(requested_failover_does_not_make_the_master_down),
	    cmocka_unit_test(a_reply_from_before_a_hang_is_no_sign_of_life),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
