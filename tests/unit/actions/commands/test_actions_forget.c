/* Tests the forget action: its recipients, preconditions and verification. */
#include "config.h"

#include "tests/unit/helpers/members.h"

/* Returns a cluster in which all nodes have marked the replica 7006 as failed. */
static struct world dead_replica(void)
{
	struct world w = cluster_world();

	all_report_nodes(&w, "");
	link_lost(&w, 7006);
	w.now += 90000;
	all_report_nodes(&w, ",fail");
	return w;
}

static size_t send_all(struct world *w, struct action *a)
{
	struct action_command c;
	size_t count = 0;

	while (action_next(a, w->m, w->now, &c)) {
		assert_string_equal(c.argv[1], "FORGET");
		assert_string_equal(c.argv[2], CID6);
		assert_int_not_equal(c.node_id, id_at(w, 7006));
		count++;
	}
	return count;
}

static void recent_failure_says_how_long_to_wait(void **state)
{
	struct world w = cluster_world();

	(void)state;
	all_report_nodes(&w, "");
	link_lost(&w, 7006);
	w.now += 20000;
	all_report_nodes(&w, ",fail");
	struct action *a = open_on(&w, &action_forget, 7006);

	assert_true(has_line(a, "down", "wait up to 40 s more"));
	action_free(a);
	world_end(&w);
}

static void forget_is_sent_to_all_nodes_and_verified(void **state)
{
	struct world w = dead_replica();
	struct action *a = open_on(&w, &action_forget, 7006);

	(void)state;
	assert_string_equal(a->sheet.command, "CLUSTER FORGET " CID6);
	assert_string_equal(a->sheet.target, "5 nodes: every one that lists it");
	assert_string_equal(a->sheet.confirm, "127.0.0.1:7006");
	assert_true(has_line(a, "down", "for 1 m"));
	assert_true(has_line(a, "all at once", "after 60 s would bring it back"));
	sent(a, &w);
	assert_int_equal(send_all(&w, a), 5);
	for (size_t i = 0; i < 5; i++) /* one node has already forgotten 7006 through gossip */
		action_replied(a, w.m, i, i == 3 ? ANSWER_REFUSED : ANSWER_OK,
			       i == 3 ? "ERR Unknown node " CID6 : "OK", w.now);
	w.now += 500;
	for (int port = 7001; port <= 7004; port++)
		report_nodes(&w, port, NULL);
	assert_false(action_follow(a, w.m, w.now));
	assert_string_equal(a->sheet.outcome, "4 of 5 nodes have forgotten it");
	report_nodes(&w, 7005, NULL);
	assert_true(action_follow(a, w.m, w.now));
	assert_int_equal(a->stage, ACTION_VERIFIED);
	assert_string_equal(a->outcome, "5 of 5 nodes no longer list it after 0.5 s");
	action_free(a);
	world_end(&w);
}

/* The retry must happen while the other nodes still blacklist the dead node. */
static void forget_is_retried_after_a_timeout(void **state)
{
	struct world w = dead_replica();
	struct action *a = open_on(&w, &action_forget, 7006);

	(void)state;
	sent(a, &w);
	assert_int_equal(send_all(&w, a), 5);
	for (size_t i = 0; i < 5; i++)
		action_replied(a, w.m, i, i == 1 ? ANSWER_TIMEOUT : ANSWER_OK, "", w.now);
	assert_int_equal(send_all(&w, a), 0);
	w.now += 2000;
	assert_int_equal(send_all(&w, a), 1);
	action_replied(a, w.m, 5, ANSWER_REFUSED, "NOPERM no permissions", w.now);
	all_report_nodes(&w, NULL);
	report_nodes(&w, 7002, ",fail");
	assert_false(action_follow(a, w.m, w.now));
	w.now += 24000;
	assert_true(action_follow(a, w.m, w.now));
	assert_int_equal(a->stage, ACTION_FAILED);
	assert_has(a->outcome, "4 of 5 nodes forgot it; not 127.0.0.1:7002: NOPERM");
	action_free(a);
	world_end(&w);
}

static void forget_is_blocked_unless_node_is_dead_and_slotless(void **state)
{
	struct world w = dead_replica();

	(void)state;
	report_nodes(&w, 7003, "");
	blocked(&w, &action_forget, 7006, "127.0.0.1:7003 still reaches it");
	report_nodes(&w, 7003, ",fail?");
	blocked(&w, &action_forget, 7006, "127.0.0.1:7003 has not marked it as failed yet");
	report_nodes(&w, 7003, ",fail");
	/* 7005 is up, but redoubt cannot reach it to send CLUSTER FORGET. */
	link_lost(&w, 7005);
	blocked(&w, &action_forget, 7006, "127.0.0.1:7005 is up, but does not answer here");
	link_up(&w, 7005);
	report_nodes(&w, 7005, ",fail");
	struct action *a = open_on(&w, &action_forget, 7006);
	link_up(&w, 7006);
	not_sent(a, &w, "it answers: only a node that is gone can be forgotten");
	blocked(&w, &action_forget, 7001, "it answers");
	link_lost(&w, 7003);
	blocked(&w, &action_forget, 7003, "it owns slots");
	world_end(&w);
}

/* The dead master 7001 was replaced, but 7005 still replicates from it. */
static void forget_is_blocked_while_node_has_a_replica(void **state)
{
	struct world w = cluster_world();
	const char *text = LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-16383")
	    LINE_MASTER(CID1, 7001, "", ",fail", 1, "")
		LINE_MASTER(CID4, 7004, "", "", 7, " 0-5460");

	(void)state;
	link_lost(&w, 7001);
	cluster_nodes(&w, 7002, text);
	cluster_nodes(&w, 7005,
		      LINE_SLAVE(CID5, 7005, "myself,", "", CID1, 1)
			  LINE_MASTER(CID1, 7001, "", ",fail", 1, ""));
	const struct action_context on = {.deployment_id = node_at(&w, 7001)->deployment_id,
					  .group_id = 0,
					  .node_id = id_at(&w, 7001)};
	assert_true(action_applies(&action_forget, &on, w.m, w.now));
	blocked(&w, &action_forget, 7001, "127.0.0.1:7005 is still its replica");
	world_end(&w);
}

/* 7005 is down too, so it cannot forget 7006. */
static void forget_warns_about_another_dead_node(void **state)
{
	struct world w = dead_replica();

	(void)state;
	link_lost(&w, 7005);
	for (int port = 7001; port <= 7004; port++)
		cluster_nodes(&w, port,
			      MASTERS LINE_SLAVE(CID4, 7004, "", "", CID1, 1)
				  LINE_SLAVE(CID5, 7005, "", ",fail", CID2, 2)
				      LINE_SLAVE(CID6, 7006, "", ",fail", CID3, 3));
	struct action *a = open_on(&w, &action_forget, 7006);
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	assert_string_equal(a->sheet.target, "4 nodes: every one that lists it");
	assert_true(has_line(a, "missed", "127.0.0.1:7005 is down and still lists it"));
	action_free(a);
	world_end(&w);
}

#define NEW_NODE(my) LINE_MASTER(CID("7777"), 7006, my, "", 0, "")

/* Adds the lines `old` to the CLUSTER NODES reply of every node but the new server 7006. */
static void all_list_id(struct world *w, const char *old)
{
	for (int port = 7001; port <= 7005; port++) {
		w->now += 10;
		report_nodes_with(w, port, NULL, old);
	}
	w->now += 10;
	cluster_nodes(w, 7006, NEW_NODE("myself,") MASTERS);
}

/* A new server has the address of a dead node, whose id is still listed. */
static void forget_removes_stale_id_of_replaced_server(void **state)
{
	struct world w = dead_replica();
	struct action_command c;
	size_t sent_count = 0;

	(void)state;
	link_up(&w, 7006);
	info_master_as(&w, id_at(&w, 7006), "cluster", 77, 0, "# Keyspace\r\n# Replication\r\n");
	cluster_nodes(&w, 7006, NEW_NODE("myself,") MASTERS);
	all_list_id(&w, NEW_NODE("") CID6 " :0@0 slave,fail,noaddr " CID3 " 0 0 3 disconnected\n");
	struct action *a = open_on(&w, &action_forget, 7001);
	assert_string_equal(a->sheet.command, "CLUSTER FORGET " CID6);
	assert_string_equal(a->sheet.confirm, "66666666");
	assert_string_equal(a->sheet.target, "6 nodes: every one that answers");
	assert_true(has_line(a, "which", "a dead member whose address is gone"));
	sent(a, &w);
	for (; action_next(a, w.m, w.now, &c); sent_count++)
		assert_string_equal(c.argv[2], CID6);
	assert_int_equal(sent_count, 6);
	for (size_t i = 0; i < sent_count; i++)
		action_replied(a, w.m, i, i == 5 ? ANSWER_REFUSED : ANSWER_OK,
			       i == 5 ? "ERR Unknown node " CID6 : "OK", w.now);
	assert_false(action_follow(a, w.m, w.now));
	all_list_id(&w, NEW_NODE(""));
	assert_true(action_follow(a, w.m, w.now));
	assert_int_equal(a->stage, ACTION_VERIFIED);
	action_free(a);
	blocked(&w, &action_forget, 7001, "it answers: only a node that is gone");
	world_end(&w);
}

static void forget_is_blocked_if_one_node_denies_permission(void **state)
{
	struct world w = dead_replica();
	struct action *a = open_on(&w, &action_forget, 7006);
	char argv[ACTION_ASK_ARGV][NAME_BYTES];
	struct action_facts facts;

	(void)state;
	for (int i = 0; i < 5; i++) {
		assert_int_equal(action_ask(a, w.m, argv, w.now), 3);
		/* Servers read a full node id from this argument, so it must have that length. */
		assert_int_equal(strlen(argv[2]), ID_BYTES - 1);
		action_asked(a, ANSWER_REFUSED,
			     i == 4 ? "NOPERM no permissions" : "ERR Unknown node", w.now, &facts);
	}
	assert_int_equal(a->sheet.state, SHEET_BLOCKED);
	assert_has(a->sheet.outcome, "the user lacks +cluster|forget there");
	action_free(a);
	world_end(&w);
}

/* Replicas 8001 to 8069 and their master report this node count in CLUSTER INFO. */
static void report_known_nodes(struct world *w, int64_t nodes)
{
	struct cluster_info_facts info = {.state_ok = true, .size = 3, .known_nodes = nodes};

	for (int port = 8000; port <= 8069; port++) {
		int at = port == 8000 ? 7001 : port;
		struct observation o = observe(w, ASK_CLUSTER_INFO, id_at(w, at));

		o.u.cluster_info = &info;
		apply(w, &o);
	}
}

/* In a large cluster, CLUSTER INFO shows the result long before every CLUSTER NODES is polled. */
static void large_cluster_verifies_forget_by_node_count(void **state)
{
	struct world w = world_new();
	struct buf text = BUF_INIT;
	struct action_command c;
	size_t sent_count = 0;

	(void)state;
	target(&w, 8001);
	link_up(&w, 8001);
	buf_addf(&text, "%s", LINE_MASTER(CID1, 7001, "", "", 1, " 0-16383"));
	for (int port = 8001; port <= 8070; port++)
		buf_addf(&text, "%040d 127.0.0.1:%d@1%d %sslave%s %s 0 0 1 connected\n", port, port,
			 port, port == 8001 ? "myself," : "", port == 8070 ? ",fail" : "", CID1);
	cluster_nodes(&w, 8001, buf_str(&text));
	buf_free(&text);
	for (int port = 8001; port <= 8069; port++) {
		if (port > 8001)
			link_up(&w, port);
		info_replica_as(&w, id_at(&w, port), "cluster", port, HOST, 7001, 1, INFO_LINKED);
	}
	link_up(&w, 7001);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 1, "");
	report_known_nodes(&w, 71);
	struct action *a = open_on(&w, &action_forget, 8070);
	assert_string_equal(a->sheet.target, "70 nodes: every one that lists it");
	sent(a, &w);
	for (; action_next(a, w.m, w.now, &c); sent_count++)
		;
	assert_int_equal(sent_count, 70);
	for (size_t i = 0; i < sent_count; i++)
		action_replied(a, w.m, i, ANSWER_OK, "OK", w.now);
	w.now += 500;
	report_known_nodes(&w, 71);
	assert_false(action_follow(a, w.m, w.now));
	report_known_nodes(&w, 70);
	assert_true(action_follow(a, w.m, w.now));
	assert_int_equal(a->stage, ACTION_VERIFIED);
	action_free(a);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(recent_failure_says_how_long_to_wait),
	    cmocka_unit_test(forget_is_sent_to_all_nodes_and_verified),
	    cmocka_unit_test(forget_is_retried_after_a_timeout),
	    cmocka_unit_test(forget_is_blocked_unless_node_is_dead_and_slotless),
	    cmocka_unit_test(forget_is_blocked_while_node_has_a_replica),
	    cmocka_unit_test(forget_warns_about_another_dead_node),
	    cmocka_unit_test(forget_removes_stale_id_of_replaced_server),
	    cmocka_unit_test(forget_is_blocked_if_one_node_denies_permission),
	    cmocka_unit_test(large_cluster_verifies_forget_by_node_count),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
