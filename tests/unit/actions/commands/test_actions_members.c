/* Tests the cluster actions replicate and meet: their commands, preconditions and verification. */
#include "config.h"

#include "tests/unit/helpers/config_said.h"
#include "tests/unit/helpers/members.h"

/* --- replicate --------------------------------------------------------------------------------- */

/* 7004 now replicates from 7002, so 7001 has no replica and 7002 has two. */
static struct world master_without_replica(void)
{
	struct world w = cluster_world();

	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7002, 100, INFO_LINKED);
	cluster_nodes(&w, 7004, LINE_SLAVE(CID4, 7004, "myself,", "", CID2, 2) MASTERS);
	tick(&w, 1000);
	return w;
}

static void replicate_assigns_a_spare_replica(void **state)
{
	struct world w = master_without_replica();
	struct action *a = open_on(&w, &action_replicate, 7001);

	(void)state;
	assert_string_equal(a->sheet.command, "CLUSTER REPLICATE " CID1);
	assert_string_equal(a->sheet.target, "127.0.0.1:7004  (replica)");
	assert_string_equal(a->sheet.confirm, "127.0.0.1:7004");
	assert_true(has_line(a, "purpose", "127.0.0.1:7001 has no replica"));
	assert_true(has_line(a, "taken from", "127.0.0.1:7002, which keeps 1 replica"));
	assert_true(has_line(a, "full resync", "it drops its data"));
	sent(a, &w);
	action_replied(a, w.m, 0, ANSWER_OK, "OK", w.now);
	w.now += 400;
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 0,
			"master_link_status:down\r\n");
	assert_false(action_follow(a, w.m, w.now));
	w.now += 400;
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 100, INFO_LINKED);
	assert_true(action_follow(a, w.m, w.now));
	assert_int_equal(a->stage, ACTION_VERIFIED);
	assert_has(a->outcome, "127.0.0.1:7004 replicates from 127.0.0.1:7001");
	action_free(a);
	world_end(&w);
}

/* A new, empty server has the address of a former replica, and is still in that replica's group. */
static void replicate_reuses_new_server_at_old_replica_address(void **state)
{
	struct world w = cluster_world();

	(void)state;
	info_master_as(&w, id_at(&w, 7006), "cluster", 7006, 0, "# Keyspace\r\n# Replication\r\n");
	cluster_nodes(&w, 7006, LINE_MASTER(CID6, 7006, "myself,", "", 9, "") MASTERS);
	tick(&w, 1000);
	assert_ptr_equal(group_of(&w, 7006), group_of(&w, 7003));
	for (int port = 7003; port <= 7006; port += 3) {
		struct action *a = open_on(&w, &action_replicate, port);

		assert_string_equal(a->sheet.command, "CLUSTER REPLICATE " CID3);
		assert_string_equal(a->sheet.confirm, "127.0.0.1:7006");
		assert_false(has_line(a, "or else", ""));
		action_free(a);
	}
	world_end(&w);
}

/* The operator's selection overrides the automatic choice. */
static void replicate_moves_selected_replica_only_if_spare(void **state)
{
	struct world w = master_without_replica();
	struct action *a = open_on(&w, &action_replicate, 7005);

	(void)state;
	assert_string_equal(a->sheet.command, "CLUSTER REPLICATE " CID1);
	assert_string_equal(a->sheet.confirm, "127.0.0.1:7005");
	assert_true(action_recheck(a, w.m, w.now));
	link_lost(&w, 7004);
	not_sent(a, &w, "only replica");
	blocked(&w, &action_replicate, 7001, "no other shard has a replica to spare");
	blocked(&w, &action_replicate, 7006, "only replica");
	world_end(&w);
	w = cluster_world();
	blocked(&w, &action_replicate, 7004, "every master has a replica");
	const struct action_context on = {.deployment_id = node_at(&w, 7001)->deployment_id,
					  .group_id = 0,
					  .node_id = id_at(&w, 7001)};
	assert_false(action_applies(&action_replicate, &on, w.m, w.now));
	world_end(&w);
}

/* While a master is down, each of its replicas may be needed there. */
static void replicate_takes_no_replica_from_a_failing_shard(void **state)
{
	struct world w = master_without_replica();
	struct action *a = open_on(&w, &action_replicate, 7001);

	(void)state;
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	link_lost(&w, 7002);
	not_sent(a, &w, "no other shard has a replica to spare");
	world_end(&w);
}

/*
 * Using an empty node takes no replica from another shard. A master with keys would refuse CLUSTER
 * REPLICATE.
 */
static void replicate_prefers_an_empty_node(void **state)
{
	struct world w = master_without_replica();

	(void)state;
	info_master_as(&w, id_at(&w, 7006), "cluster", 7006, 0,
		       "# Keyspace\r\ndb0:keys=3,expires=0,avg_ttl=0\r\n# Replication\r\n");
	cluster_nodes(&w, 7006, LINE_MASTER(CID6, 7006, "myself,", "", 9, "") MASTERS);
	tick(&w, 1000);
	struct action *a = open_on(&w, &action_replicate, 7001);
	assert_string_equal(a->sheet.confirm, "127.0.0.1:7004");
	action_free(a);
	info_master_as(&w, id_at(&w, 7006), "cluster", 7006, 0, "# Keyspace\r\n# Replication\r\n");
	a = open_on(&w, &action_replicate, 7001);
	assert_string_equal(a->sheet.confirm, "127.0.0.1:7006");
	assert_true(has_line(a, "taken from", "no other master"));
	action_free(a);
	world_end(&w);
}

static void report_replica(struct world *w, const char *host, int port, const char *master_host)
{
	uint32_t id = find_at(w, host, port)->id;

	link_state(w, id, LINK_UP, NULL);
	info_replica_as(w, id, "cluster", port, master_host, 7001, 100, INFO_LINKED);
}

/* 10.0.0.1:7001 has no replica. 10.0.0.2:7001 has three, two of which run on 10.0.0.1. */
static struct world two_hosts(void)
{
	struct world w = world_new();
	uint32_t first = target_host(&w, "10.0.0.1", 7001), other;

	link_state(&w, first, LINK_UP, NULL);
	info_master_as(&w, first, "cluster", 1, 100, "");
	struct cluster_scratch scratch = {0};
	struct cluster_nodes_facts facts = {0};
	struct observation o = observe(&w, ASK_CLUSTER_NODES, first);
	const char *text = CID1 " 10.0.0.1:7001@17001 myself,master - 0 0 1 connected 0-8191\n" CID2
				" 10.0.0.2:7001@17001 master - 0 0 2 connected 8192-16383\n" CID3
				" 10.0.0.1:7002@17002 slave " CID2 " 0 0 2 connected\n" CID4
				" 10.0.0.1:7003@17003 slave " CID2 " 0 0 2 connected\n" CID5
				" 10.0.0.3:7004@17004 slave " CID2 " 0 0 2 connected\n";
	assert_true(cluster_nodes_parse(&facts, &scratch, text, strlen(text)));
	o.u.cluster_nodes = &facts;
	apply(&w, &o);
	cluster_scratch_done(&scratch);
	other = find_at(&w, "10.0.0.2", 7001)->id;
	link_state(&w, other, LINK_UP, NULL);
	info_master_as(&w, other, "cluster", 2, 100, "");
	report_replica(&w, "10.0.0.1", 7002, "10.0.0.2");
	report_replica(&w, "10.0.0.1", 7003, "10.0.0.2");
	report_replica(&w, "10.0.0.3", 7004, "10.0.0.2");
	tick(&w, 1000);
	return w;
}

/* A replica on the master's host would fail together with the master. */
static void replicate_prefers_a_replica_on_another_host(void **state)
{
	struct world w = two_hosts();
	const struct node *n = find_at(&w, "10.0.0.1", 7001);
	const struct action_context on = {
	    .deployment_id = n->deployment_id, .group_id = n->group_id, .node_id = n->id};
	struct action *a = action_open(&action_replicate, &on, w.m, NULL, w.now);

	(void)state;
	assert_string_equal(a->sheet.confirm, "10.0.0.3:7004");
	assert_false(has_line(a, "same host", ""));
	action_free(a);
	link_state(&w, find_at(&w, "10.0.0.3", 7004)->id, LINK_FAILED, "refused");
	a = action_open(&action_replicate, &on, w.m, NULL, w.now);
	assert_string_equal(a->sheet.confirm, "10.0.0.1:7002");
	assert_true(has_line(a, "same host", "both run on 10.0.0.1"));
	action_free(a);
	world_end(&w);
}

/* --- meet -------------------------------------------------------------------------------------- */

#define ALONE CID6 " 127.0.0.1:7006@%d myself,master - 0 0 0 connected%s\n"

static void report_isolated(struct world *w, int bus_port, const char *slots)
{
	char text[200];

	snprintf(text, sizeof(text), ALONE, bus_port, slots);
	cluster_nodes(w, 7006, text);
}

static struct world lost_node(int bus_port)
{
	struct world w = cluster_world();

	all_report_nodes(&w, "");
	info_master_as(&w, id_at(&w, 7006), "cluster", 7006, 0, "# Keyspace\r\n# Replication\r\n");
	report_isolated(&w, bus_port, "");
	return w;
}

/* Makes the node report all other nodes as unreachable. */
static void lists_only_itself(struct world *w, int port)
{
	struct buf text = BUF_INIT;

	for (int other = 7001; other <= 7006; other++)
		buf_addf(&text, "%.40s 127.0.0.1:%d@1%d %s - 0 0 %d disconnected\n",
			 node_at(w, other)->cluster_id, other, other,
			 other == port ? "myself,master" : "master,fail?", other - 7000);
	cluster_nodes(w, port, buf_str(&text));
	buf_free(&text);
}

static void meet_succeeds_only_when_the_node_has_rejoined(void **state)
{
	struct world w = lost_node(17006);
	struct action *a = open_on(&w, &action_meet, 7006);

	(void)state;
	assert_string_equal(a->sheet.command, "CLUSTER MEET 127.0.0.1 7006");
	assert_string_equal(a->sheet.target, "127.0.0.1:7001  (master)");
	assert_string_equal(a->sheet.confirm, "127.0.0.1:7006");
	assert_true(has_line(a, "lost", "it and 5 of 5 other nodes do not"));
	assert_true(has_line(a, "address", "127.0.0.1, port 7006, cluster bus 17006"));
	sent(a, &w);
	action_replied(a, w.m, 0, ANSWER_OK, "OK", w.now);
	assert_false(action_follow(a, w.m, w.now));
	w.now += 700;
	report_nodes(&w, 7006, "");
	assert_true(action_follow(a, w.m, w.now));
	assert_int_equal(a->stage, ACTION_VERIFIED);
	assert_has(a->outcome, "it and 5 of 5 others know each other after 0.7 s");
	action_free(a);
	blocked(&w, &action_meet, 7006, "most others know it");
	world_end(&w);
	w = lost_node(27006);
	a = open_on(&w, &action_meet, 7006);
	assert_string_equal(a->sheet.command, "CLUSTER MEET 127.0.0.1 7006 27006");
	sent(a, &w);
	action_replied(a, w.m, 0, ANSWER_OK, "OK", w.now);
	w.now += 60000;
	assert_true(action_follow(a, w.m, w.now));
	assert_int_equal(a->stage, ACTION_FAILED);
	assert_has(a->outcome, "do they reach its cluster bus port?");
	action_free(a);
	world_end(&w);
}

/* A master without its nodes.conf claims the slots of its keys, and loses both when it rejoins. */
static void meet_is_blocked_if_keys_would_be_lost(void **state)
{
	struct world w = lost_node(17006);

	(void)state;
	report_isolated(&w, 17006, " 0-100");
	struct action *a = open_on(&w, &action_meet, 7006);
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	action_free(a);
	info_master_as(&w, id_at(&w, 7006), "cluster", 7006, 0,
		       "# Keyspace\r\ndb0:keys=3,expires=0,avg_ttl=0\r\n# Replication\r\n");
	blocked(&w, &action_meet, 7006, "it has slots and keys of its own");
	world_end(&w);
}

/* All nodes have new addresses, so each must meet the same member. */
static void meet_rejoins_isolated_nodes_one_by_one(void **state)
{
	struct world w = cluster_world();

	(void)state;
	for (int port = 7001; port <= 7006; port++)
		lists_only_itself(&w, port);
	struct action *a = open_on(&w, &action_meet, 7002);
	assert_string_equal(a->sheet.target, "127.0.0.1:7001  (master)");
	assert_true(has_line(a, "also lost", "4 more: repeat this for each of them"));
	sent(a, &w);
	action_replied(a, w.m, 0, ANSWER_OK, "OK", w.now);
	w.now += 100;
	report_nodes(&w, 7001, "");
	assert_false(action_follow(a, w.m, w.now));
	report_nodes(&w, 7002, "");
	for (int port = 7003; port <= 7006; port++)
		lists_only_itself(&w, port);
	assert_true(action_follow(a, w.m, w.now));
	assert_int_equal(a->stage, ACTION_VERIFIED);
	assert_has(a->outcome, "it and 1 of 1 other know each other after 0.1 s. 4 more are lost");
	action_free(a);
	blocked(&w, &action_meet, 7002, "most others know it");
	world_end(&w);
}

/* The node lists the others at their old ports, with a ping that is unanswered for 3 s. */
static void lists_old_addresses(struct world *w, int port, const char *flags)
{
	long long ping_ms = model_wall_ms(w->m, w->now) - 3000;
	struct buf text = BUF_INIT;

	for (int other = 7001; other <= 7006; other++) {
		const char *id = node_at(w, other)->cluster_id;
		int first = (other - 7001) * 100;

		if (other == port)
			buf_addf(&text, "%s 127.0.0.1:%d@1%d myself,master - 0 0 %d connected", id,
				 port, port, other);
		else
			buf_addf(&text, "%s 127.0.0.1:%d@1%d %s - %lld 0 %d disconnected", id,
				 other - 100, other - 100, flags, ping_ms, other);
		buf_addf(&text, " %d-%d\n", first, first + 99);
	}
	cluster_nodes(w, port, buf_str(&text));
	buf_free(&text);
}

static struct world moved_cluster(const char *flags)
{
	struct world w = cluster_world();
	char clock[80];

	/* Without a node's clock, its pings have no age. */
	snprintf(clock, sizeof(clock), "# Server\r\nserver_time_usec:%lld000\r\n# Replication\r\n",
		 (long long)model_wall_ms(w.m, w.now));
	for (int port = 7001; port <= 7006; port++) {
		info_master_as(&w, id_at(&w, port), "cluster", port, 100, clock);
		lists_old_addresses(&w, port, flags);
	}
	return w;
}

static void meet_does_not_wait_for_the_node_timeout(void **state)
{
	struct world w = moved_cluster("master");
	struct action *a = open_on(&w, &action_meet, 7002);

	(void)state;
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	sent(a, &w);
	action_replied(a, w.m, 0, ANSWER_OK, "OK", w.now);
	assert_false(action_follow(a, w.m, w.now));
	action_free(a);
	world_end(&w);
}

/* Only the seed knows the node again. The others can take a node timeout longer. */
static void meet_allows_for_a_long_node_timeout(void **state)
{
	struct world w = moved_cluster("master");

	(void)state;
	assert_true(server_config_matters(w.m, node_at(&w, 7002), CONFIG_NODE_TIMEOUT));
	world_end(&w);
	w = lost_node(17006);
	apply_config_reply(&w, 7006, "cluster-node-timeout", "60000");
	struct action *a = open_on(&w, &action_meet, 7006);
	struct buf text = BUF_INIT;

	sent(a, &w);
	action_replied(a, w.m, 0, ANSWER_OK, "OK", w.now);
	w.now += 60000;
	buf_addf(&text, "%s 127.0.0.1:7006@17006 myself,master - 0 0 0 connected\n",
		 node_at(&w, 7006)->cluster_id);
	buf_addf(&text, "%s 127.0.0.1:7001@17001 master - 0 0 1 connected\n",
		 node_at(&w, 7001)->cluster_id);
	cluster_nodes(&w, 7006, buf_str(&text));
	assert_false(action_follow(a, w.m, w.now));
	w.now += 30000;
	assert_true(action_follow(a, w.m, w.now));
	assert_has(a->outcome, "it and 1 of 5 others");
	buf_free(&text);
	action_free(a);
	world_end(&w);
}

static void meet_keeps_the_seed_that_its_dialog_shows(void **state)
{
	struct world w = moved_cluster("master,fail?");
	struct action *a = open_on(&w, &action_meet, 7002);

	(void)state;
	assert_string_equal(a->sheet.target, "127.0.0.1:7001  (master)");
	cluster_info(&w, 7001, false, 3);
	cluster_info(&w, 7003, true, 3);
	assert_true(action_recheck(a, w.m, w.now));
	action_free(a);
	world_end(&w);
}

/* 7007 was already isolated when redoubt started, so the model shows it as a separate cluster. */
static void meet_joins_a_lone_node_to_the_other_cluster(void **state)
{
	struct world w = cluster_world();

	(void)state;
	target(&w, 7007);
	link_up(&w, 7007);
	info_master_as(&w, id_at(&w, 7007), "cluster", 7007, 0, "# Keyspace\r\n# Replication\r\n");
	cluster_nodes(&w, 7007,
		      CID("7777") " 127.0.0.1:7007@17007 myself,master - 0 0 0 connected\n");
	const struct node *n = node_at(&w, 7007);
	const struct action_context on = {
	    .deployment_id = n->deployment_id, .group_id = n->group_id, .node_id = n->id};
	assert_int_equal(model_deployment_count(w.m), 2);
	assert_true(action_applies(&action_meet, &on, w.m, w.now));
	struct action *a = action_open(&action_meet, &on, w.m, NULL, w.now);
	assert_string_equal(a->sheet.command, "CLUSTER MEET 127.0.0.1 7007");
	assert_string_equal(a->sheet.target, "127.0.0.1:7001  (master)");
	action_free(a);
	/* A lone node with slots really is a separate cluster. */
	cluster_nodes(
	    &w, 7007,
	    CID("7777") " 127.0.0.1:7007@17007 myself,master - 0 0 1 connected 0-16383\n");
	assert_false(action_applies(&action_meet, &on, w.m, w.now));
	world_end(&w);
}

static void replicate_names_a_better_copy(void **state)
{
	struct world w = master_without_replica();
	struct sheet_summary summary;

	(void)state;
	info_master_as(&w, id_at(&w, 7002), "cluster", 7002, 0, "# Keyspace\r\n");
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7002, 90000,
			"master_link_status:down\r\nmaster_replid:" CID4 "\r\n"
			"# Keyspace\r\ndb0:keys=900,expires=0\r\n");
	struct action *a = open_on(&w, &action_replicate, 7004);

	assert_string_equal(a->blocked, "");
	action_summarize(a, w.m, w.now, &summary);
	assert_has(summary.rows[SUMMARY_LOSS].text, "on 127.0.0.1:7004");
	assert_has(summary.rows[SUMMARY_ADVICE].text, "To keep it, run :bgsave");
	action_end(a, ACTION_VERIFIED, "it is a replica");
	assert_has(a->outcome, "LOST at the resync");
	action_free(a);
	world_end(&w);
}

static void link_timer_starts_when_the_load_ends(void **state)
{
	struct world w = master_without_replica();
	struct action *a = open_on(&w, &action_replicate, 7001);
	char load[100];

	(void)state;
	sent(a, &w);
	action_replied(a, w.m, 0, ANSWER_OK, "OK", w.now);
	for (int percent = 1; percent <= 100; percent++) {
		w.now += 1000;
		snprintf(load, sizeof(load),
			 "master_link_status:down\r\nloading:%d\r\nloading_loaded_perc:%d\r\n",
			 percent < 100, percent);
		info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 0, load);
		assert_false(action_follow(a, w.m, w.now));
	}
	tick(&w, 21000);
	assert_true(action_follow(a, w.m, w.now));
	assert_int_equal(a->stage, ACTION_FAILED);
	action_free(a);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(replicate_assigns_a_spare_replica),
	    cmocka_unit_test(replicate_reuses_new_server_at_old_replica_address),
	    cmocka_unit_test(replicate_moves_selected_replica_only_if_spare),
	    cmocka_unit_test(replicate_takes_no_replica_from_a_failing_shard),
	    cmocka_unit_test(replicate_prefers_an_empty_node),
	    cmocka_unit_test(replicate_prefers_a_replica_on_another_host),
	    cmocka_unit_test(meet_succeeds_only_when_the_node_has_rejoined),
	    cmocka_unit_test(meet_is_blocked_if_keys_would_be_lost),
	    cmocka_unit_test(meet_rejoins_isolated_nodes_one_by_one),
	    cmocka_unit_test(meet_does_not_wait_for_the_node_timeout),
	    cmocka_unit_test(meet_allows_for_a_long_node_timeout),
	    cmocka_unit_test(meet_keeps_the_seed_that_its_dialog_shows),
	    cmocka_unit_test(meet_joins_a_lone_node_to_the_other_cluster),
	    cmocka_unit_test(replicate_names_a_better_copy),
	    cmocka_unit_test(link_timer_starts_when_the_load_ends),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
