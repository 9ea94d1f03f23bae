/* Each change in CLUSTER NODES is logged once, whichever node reports it first. */
#include "config.h"

#include "model/cluster/nodes_digest.h"
#include "tests/unit/helpers/observe.h"

#define CID7 "7777777777777777777777777777777777777777"
#define MASTERS(my1, my2)                                                                          \
	LINE_MASTER(CID1, 7001, my1, "", 1, " 0-5460")                                             \
	LINE_MASTER(CID2, 7002, my2, "", 2, " 5461-10922")                                         \
	LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16383")

static const struct event *only_event(const struct world *w, enum event_kind kind)
{
	const struct event_log *log = model_events(w->m);

	assert_int_equal(events_of(w, kind), 1);
	for (size_t i = 0; i < event_log_count(log); i++)
		if (event_log_at(log, i)->kind == kind)
			return event_log_at(log, i);
	return NULL;
}

/* Asserts the ports of the event's sources, in order. */
static void assert_sources(const struct world *w, enum event_kind kind, const char *ports)
{
	const struct event *e = only_event(w, kind);
	struct buf text = BUF_INIT;

	for (unsigned i = 0; i < e->source_count; i++) {
		const char *port = strrchr(e->sources[i].addr, ':');

		buf_addf(&text, "%s%s", i > 0 ? " " : "", port ? port + 1 : e->sources[i].addr);
	}
	assert_string_equal(buf_str(&text), ports);
	assert_int_equal(e->source_total, e->source_count);
	buf_free(&text);
}

static void replica_moving_to_another_shard_is_logged_once(void **state)
{
	struct world w = cluster_world();

	(void)state;
	tick(&w, 5000);
	cluster_nodes(&w, 7001,
		      MASTERS("myself,", "") LINE_SLAVE(CID4, 7004, "", "", CID1, 1)
			  LINE_SLAVE(CID5, 7005, "", "", CID2, 2)
			      LINE_SLAVE(CID6, 7006, "", "", CID1, 1));
	cluster_nodes(&w, 7002,
		      MASTERS("", "myself,") LINE_SLAVE(CID4, 7004, "", "", CID1, 1)
			  LINE_SLAVE(CID5, 7005, "", "", CID2, 2)
			      LINE_SLAVE(CID6, 7006, "", "", CID1, 1));
	assert_string_equal(only_event(&w, EVENT_REPLICA_MOVED)->detail,
			    "127.0.0.1:7001; its master was 127.0.0.1:7003");
	assert_sources(&w, EVENT_REPLICA_MOVED, "7001 7002");
	assert_string_equal(only_event(&w, EVENT_REPLICA_MOVED)->addr, "127.0.0.1:7006");
	world_end(&w);
}

static void failover_is_not_logged_as_replica_move(void **state)
{
	struct world w = cluster_world();

	(void)state;
	tick(&w, 5000);
	cluster_nodes(&w, 7002,
		      LINE_SLAVE(CID1, 7001, "", "", CID4, 4)
			  LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922")
			      LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16383")
				  LINE_MASTER(CID4, 7004, "", "", 4, " 0-5460")
				      LINE_SLAVE(CID5, 7005, "", "", CID2, 2)
					  LINE_SLAVE(CID6, 7006, "", "", CID3, 3));
	assert_int_equal(events_of(&w, EVENT_REPLICA_MOVED), 0);
	world_end(&w);
}

static void address_change_is_logged_once(void **state)
{
	static const char *const lines[] = {
	    MASTERS("myself,", "") LINE_SLAVE(CID4, 7014, "", "", CID1, 1),
	    MASTERS("", "myself,") LINE_SLAVE(CID4, 7014, "", "", CID1, 1),
	};
	struct world w = cluster_world();

	(void)state;
	link_lost(&w, 7004);
	tick(&w, 5000);
	for (int i = 0; i < 2; i++)
		cluster_nodes(&w, 7001 + i, lines[i]);
	assert_string_equal(only_event(&w, EVENT_ADDRESS_CHANGED)->addr, "127.0.0.1:7014");
	assert_string_equal(only_event(&w, EVENT_ADDRESS_CHANGED)->detail, "127.0.0.1:7004");
	assert_sources(&w, EVENT_ADDRESS_CHANGED, "7001 7002");
	world_end(&w);
}

static void node_is_followed_although_it_lists_its_first_address(void **state)
{
	struct world w = cluster_world();
	const struct node *n = node_at(&w, 7004);

	(void)state;
	link_lost(&w, 7004);
	tick(&w, 5000);
	cluster_nodes(&w, 7001, MASTERS("myself,", "") LINE_SLAVE(CID4, 7014, "", "", CID1, 1));
	link_state(&w, n->id, LINK_UP, NULL);
	cluster_nodes(&w, 7014, MASTERS("", "") LINE_SLAVE(CID4, 7004, "myself,", "", CID1, 1));
	assert_int_equal(n->addr.port, 7014);
	link_lost(&w, 7014);
	tick(&w, 5000);
	cluster_nodes(&w, 7001, MASTERS("myself,", "") LINE_SLAVE(CID4, 7024, "", "", CID1, 1));
	assert_int_equal(node_dial(n)->port, 7024);
	world_end(&w);
}

static void new_epoch_is_logged_once_with_all_sources(void **state)
{
	struct world w = cluster_world();

	(void)state;
	assert_int_equal(events_of(&w, EVENT_CLUSTER_EPOCH), 0);
	for (int port = 7001; port <= 7003; port++)
		cluster_info(&w, port, true, 4);
	assert_string_equal(only_event(&w, EVENT_CLUSTER_EPOCH)->detail, "4");
	assert_sources(&w, EVENT_CLUSTER_EPOCH, "7001 7002 7003");
	assert_false(event_is_notable(only_event(&w, EVENT_CLUSTER_EPOCH)));
	world_end(&w);
}

/*
 * Applies the reporter's CLUSTER NODES: three masters and three replicas, with flags4 on node 7004.
 */
static void reply_nodes(struct world *w, int reporter, const char *flags4)
{
	static const char *const ids[] = {CID1, CID2, CID3};
	struct buf text = BUF_INIT;

	for (int i = 0; i < 3; i++)
		buf_addf(&text, "%s 127.0.0.1:%d@1 %smaster - 0 0 %d connected %d-%d\n", ids[i],
			 7001 + i, reporter == 7001 + i ? "myself," : "", i + 1,
			 (int[]){0, 5461, 10923}[i], (int[]){5460, 10922, 16383}[i]);
	buf_addf(&text, "%s 127.0.0.1:7004@1 slave%s %s 0 0 1 connected\n", CID4, flags4, CID1);
	buf_addstr(&text, LINE_SLAVE(CID5, 7005, "", "", CID2, 2));
	buf_addstr(&text, LINE_SLAVE(CID6, 7006, "", "", CID3, 3));
	cluster_nodes(w, reporter, buf_str(&text));
	buf_free(&text);
}

/* A node that confirms an event later is added as a source, once. A node that disagrees is not. */
static void failure_and_recovery_events_list_reporting_nodes(void **state)
{
	struct world w = cluster_world();

	(void)state;
	tick(&w, 5000);
	link_lost(&w, 7004);
	reply_nodes(&w, 7001, ",fail?");
	tick(&w, 400);
	reply_nodes(&w, 7002, "");
	reply_nodes(&w, 7003, ",fail?");
	assert_sources(&w, EVENT_NODE_PFAIL, "7001 7003");
	tick(&w, 400);
	reply_nodes(&w, 7001, ",fail");
	assert_sources(&w, EVENT_NODE_FAIL, "7001 7003");
	tick(&w, 400);
	reply_nodes(&w, 7002, ",fail");
	reply_nodes(&w, 7002, ",fail");
	assert_sources(&w, EVENT_NODE_FAIL, "7001 7003 7002");
	for (int port = 7001; port <= 7003; port++)
		reply_nodes(&w, port, "");
	/* 7003 still reported fail? when 7002 withdrew the last fail flag. */
	assert_sources(&w, EVENT_NODE_FAIL_OVER, "7002 7003");
	assert_sources(&w, EVENT_NODE_PFAIL_OVER, "7003");
	tick(&w, 1000);
	reply_nodes(&w, 7001, "");
	assert_sources(&w, EVENT_NODE_FAIL_OVER, "7002 7003 7001");
	tick(&w, EVENT_SECONDED_MS);
	reply_nodes(&w, 7002, "");
	assert_sources(&w, EVENT_NODE_PFAIL_OVER, "7003 7001");
	assert_sources(&w, EVENT_NODE_FAIL, "7001 7003 7002");
	world_end(&w);
}

static void slot_move_and_join_events_list_reporting_nodes(void **state)
{
	static const char moved[] = LINE_MASTER(CID1, 7001, "", "", 1, " 100-5460")
	    LINE_MASTER(CID2, 7002, "", "", 4, " 0-99 5461-10922")
		LINE_MASTER(CID3, 7003, "myself,", "", 3, " 10923-16383")
		    LINE_MASTER(CID7, 7007, "", "", 0, "");
	static const char moved_too[] = LINE_MASTER(CID1, 7001, "myself,", "", 1, " 100-5460")
	    LINE_MASTER(CID2, 7002, "", "", 4, " 0-99 5461-10922")
		LINE_MASTER(CID7, 7007, "", "", 0, "");
	struct world w = cluster_world();

	(void)state;
	tick(&w, 60000);
	cluster_nodes(&w, 7003, moved);
	tick(&w, 500);
	cluster_nodes(&w, 7001, moved_too);
	assert_sources(&w, EVENT_SLOTS_MOVED, "7003 7001");
	assert_sources(&w, EVENT_NODE_JOINED, "7003 7001");
	world_end(&w);
}

#define MANY 100

/* MANY masters, which have the same number of slots each, listed by the first of them. */
static struct world many_masters(void)
{
	struct world w = world_new();
	struct buf text = BUF_INIT;

	for (int i = 0; i < MANY; i++)
		buf_addf(&text, "%040x 127.0.0.1:%d@1 %smaster - 0 0 %d connected %d-%d\n", i + 1,
			 8001 + i, i == 0 ? "myself," : "", i + 10, i * 160, i * 160 + 159);
	target(&w, 8001);
	link_up(&w, 8001);
	info_master_as(&w, id_at(&w, 8001), "cluster", 8001, 100, "");
	cluster_nodes(&w, 8001, buf_str(&text));
	buf_free(&text);
	for (int port = 8001; port < 8001 + MANY; port++) {
		link_up(&w, port);
		cluster_info(&w, port, true, MANY);
	}
	tick(&w, 200);
	return w;
}

/* In a large cluster, the nodes' states are evaluated at the next tick, not after each reply. */
static void large_cluster_outage_is_logged_once(void **state)
{
	struct world w = many_masters();

	(void)state;
	for (int port = 8001; port < 8001 + MANY / 2 + 1; port++)
		cluster_info(&w, port, false, MANY);
	tick(&w, 200);
	assert_string_equal(only_event(&w, EVENT_CLUSTER_DOWN)->detail,
			    "51 of 100 masters report cluster_state:fail");
	cluster_info(&w, 8001, true, MANY);
	tick(&w, 200);
	assert_int_equal(events_of(&w, EVENT_CLUSTER_UP), 1);
	assert_int_equal(events_of(&w, EVENT_CLUSTER_DOWN), 1);
	world_end(&w);
}

/* --- identical replies ------------------------------------------------------------------------ */

#define DIGEST 77

/*
 * Applies a CLUSTER NODES reply. With `again`, it repeats the last one, and text is only the
 * sender's line.
 */
static void reply_with_digest(struct world *w, int port, const char *text, bool again)
{
	struct cluster_scratch scratch = {0};
	struct cluster_nodes_facts facts = {0};
	struct observation o = observe(w, ASK_CLUSTER_NODES, id_at(w, port));

	assert_true(cluster_nodes_parse(&facts, &scratch, text, strlen(text)));
	o.u.cluster_nodes = &facts;
	o.digest = DIGEST;
	o.again = again;
	apply(w, &o);
	cluster_scratch_done(&scratch);
}

#define REPLICAS(flags4)                                                                           \
	LINE_SLAVE(CID4, 7004, "", flags4, CID1, 1)                                                \
	LINE_SLAVE(CID5, 7005, "", "", CID2, 2) LINE_SLAVE(CID6, 7006, "", "", CID3, 3)

static void identical_cluster_nodes_reply_is_parsed_once(void **state)
{
	struct world w = cluster_world();
	const struct node *first = node_at(&w, 7001), *second = node_at(&w, 7002);

	(void)state;
	reply_with_digest(&w, 7001, MASTERS("myself,", "") REPLICAS(""), false);
	assert_int_equal(nodes_digest_reusable(w.m, second, w.now), DIGEST);
	assert_int_equal(nodes_digest_reusable(w.m, second, w.now + 600), 0);
	assert_int_equal(nodes_digest_stable(w.m, second, w.now + 600), DIGEST);
	assert_int_equal(nodes_digest_stable(w.m, second, w.now + 11000), 0);
	tick(&w, 100);
	reply_with_digest(&w, 7002, LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922"), true);
	/* The omitted lines still count: no node is missing, and the first sender is confirmed. */
	assert_int_equal(first->member->claim_count, 0);
	assert_int_equal(first->member->seconded_by, second->id);
	assert_int_equal(first->claimed_ms, w.now);
	assert_int_equal(second->member->self_ms, w.now);
	assert_int_equal(only_deployment(&w)->cluster->assigned, SLOT_COUNT);
	world_end(&w);
}

static void failing_or_missing_node_disables_digest_reuse(void **state)
{
	struct world w = cluster_world();
	const struct node *n = node_at(&w, 7002);

	(void)state;
	reply_with_digest(&w, 7001, MASTERS("myself,", "") REPLICAS(",fail?"), false);
	assert_int_equal(nodes_digest_reusable(w.m, n, w.now), 0);
	reply_with_digest(&w, 7001, MASTERS("myself,", "") REPLICAS(""), false);
	assert_int_equal(nodes_digest_reusable(w.m, n, w.now), DIGEST);
	reply_with_digest(&w, 7001, MASTERS("myself,", ""), false);
	assert_int_equal(nodes_digest_reusable(w.m, n, w.now), 0);
	world_end(&w);
}

/* redis-cli --cluster del-node: the others forget a replica, and it is reset. */
static void deleted_replica_is_logged_and_removed(void **state)
{
	struct world w = cluster_world();
	uint32_t id = id_at(&w, 7004);

	(void)state;
	info_replica_as(&w, id, "cluster", 4, HOST, 7001, 100,
			INFO_LINKED "cluster_connections:10\r\n");
	info_master_as(&w, id, "cluster", 4, 100, "cluster_connections:0\r\n");
	assert_string_equal(only_event(&w, EVENT_OWN_ROLE_CHANGED)->detail,
			    "reset: replica -> master");
	for (int s = 0; s < 5; s++) {
		tick(&w, 1000);
		cluster_nodes(&w, 7001,
			      MASTERS("myself,", "") LINE_SLAVE(CID5, 7005, "", "", CID2, 2)
				  LINE_SLAVE(CID6, 7006, "", "", CID3, 3));
		if (model_node(w.m, id))
			cluster_nodes(&w, 7004, LINE_MASTER(CID4, 7004, "myself,", "", 1, ""));
	}
	assert_null(model_node(w.m, id));
	assert_string_equal(only_event(&w, EVENT_NODE_LEFT)->addr, "127.0.0.1:7004");
	assert_sources(&w, EVENT_NODE_LEFT, "7001");
	assert_sources(&w, EVENT_OWN_ROLE_CHANGED, "7004");
	world_end(&w);
}

static void deleted_target_leaves_once_it_is_shut_down(void **state)
{
	struct world w = cluster_world();
	uint32_t id = target(&w, 7004);

	(void)state;
	info_replica_as(&w, id, "cluster", 4, HOST, 7001, 100,
			INFO_LINKED "cluster_connections:10\r\n");
	info_master_as(&w, id, "cluster", 4, 100, "cluster_connections:0\r\n");
	for (int s = 0; s < 9; s++) {
		tick(&w, 1000);
		cluster_nodes(&w, 7001,
			      MASTERS("myself,", "") LINE_SLAVE(CID5, 7005, "", "", CID2, 2)
				  LINE_SLAVE(CID6, 7006, "", "", CID3, 3));
		if (s != 5)
			continue;
		assert_non_null(model_node(w.m, id));
		link_refused(&w, 7004);
	}
	assert_null(model_node(w.m, id));
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(replica_moving_to_another_shard_is_logged_once),
	    cmocka_unit_test(failover_is_not_logged_as_replica_move),
	    cmocka_unit_test(address_change_is_logged_once),
	    cmocka_unit_test(node_is_followed_although_it_lists_its_first_address),
	    cmocka_unit_test(new_epoch_is_logged_once_with_all_sources),
	    cmocka_unit_test(failure_and_recovery_events_list_reporting_nodes),
	    cmocka_unit_test(slot_move_and_join_events_list_reporting_nodes),
	    cmocka_unit_test(large_cluster_outage_is_logged_once),
	    cmocka_unit_test(identical_cluster_nodes_reply_is_parsed_once),
	    cmocka_unit_test(failing_or_missing_node_disables_digest_reuse),
	    cmocka_unit_test(deleted_replica_is_logged_and_removed),
	    cmocka_unit_test(deleted_target_leaves_once_it_is_shut_down),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
