/* A failover of a shard, from the sheet to the verified end. */
#include "config.h"

#include "tests/unit/helpers/actions.h"
#include "tests/unit/helpers/config_said.h"

/* --- cluster ----------------------------------------------------------------------------------- */

#define PROMOTED                                                                                   \
	LINE_MASTER(CID4, 7004, "myself,", "", 7, " 0-5460")                                       \
	LINE_SLAVE(CID1, 7001, "", "", CID4, 7)

static void cluster_verified(void **state)
{
	struct world w = cluster_world();
	struct action *a = open_on(&w, &action_failover, 7001);
	(void)state;
	assert_string_equal(a->sheet.command, "CLUSTER FAILOVER");
	assert_string_equal(a->sheet.confirm, "127.0.0.1:7004");
	assert_has(a->sheet.target, "127.0.0.1:7004  (replica)");
	assert_true(has_line(a, "promoted", "(with 5461 slots)"));
	assert_true(has_line(a, "cluster", "2 votes needed"));
	assert_true(action_recheck(a, w.m, w.now));
	action_sent(a, w.now);
	w.now += 100;
	action_replied(a, w.m, 0, ANSWER_OK, "OK", w.now);
	assert_false(action_follow(a, w.m, w.now));
	info_master_as(&w, id_at(&w, 7004), "cluster", 7004, 200, "");
	cluster_nodes(&w, 7004, PROMOTED);
	/* not everybody is at its epoch */
	for (int port = 7001; port <= 7005; port++)
		cluster_info(&w, port, true, 7);
	assert_false(action_follow(a, w.m, w.now));
	w.now += 400;
	cluster_info(&w, 7006, true, 7);
	/* the epoch is known to all, but nobody else has said a word on the slots */
	assert_false(action_follow(a, w.m, w.now));
	cluster_nodes(&w, 7002, LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922")
					LINE_MASTER(CID4, 7004, "", "", 7, " 0-5460"));
	assert_true(action_follow(a, w.m, w.now));
	assert_int_equal(a->stage, ACTION_VERIFIED);
	assert_string_equal(a->outcome, "127.0.0.1:7004 is master of 5461 slots after 0.1 s; 6 of 6 nodes "
					"agree after 0.5 s");
	action_free(a);
	world_end(&w);
}

/* The master hung, and the cluster failed over by itself: nobody consented to anything. */
static void cluster_without_consent(void **state)
{
	struct world w = cluster_world();
	(void)state;
	struct action *a = open_on(&w, &action_failover, 7004);
	assert_string_equal(a->sheet.confirm_what, "the new master");
	assert_true(has_line(a, "at risk", "nothing: the master pauses writes"));
	w.now += 100;
	link_lost(&w, 7001);
	action_watch(a, w.m, w.now);
	assert_false(has_line(a, "at risk", "nothing: "));
	assert_true(has_line(a, "at risk", "the master does not answer, so writes cannot be paused"));
	action_sent(a, w.now);
	w.now += 100;
	action_replied(a, w.m, 0, ANSWER_OK, "OK", w.now);
	w.now += 5000;
	cluster_nodes(&w, 7002, LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922")
					LINE_MASTER(CID1, 7001, "", ",fail", 1, " 0-5460"));
	w.now += 500;
	info_master_as(&w, id_at(&w, 7004), "cluster", 7004, 200, "");
	cluster_nodes(&w, 7004, LINE_MASTER(CID4, 7004, "myself,", "", 7, " 0-5460")
					LINE_MASTER(CID1, 7001, "", ",fail", 1, ""));
	for (int port = 7002; port <= 7006; port++)
		cluster_info(&w, port, true, 7);
	assert_false(action_follow(a, w.m, w.now));
	assert_true(has_line(a, "consent", "missing: the old master was down"));
	for (size_t i = 0; i < a->sheet.line_count; i++)
		assert_false(a->sheet.lines[i].before);
	assert_true(has_line(a, "consent", "Writes that were not replicated are LOST"));
	w.now += 400;
	cluster_nodes(&w, 7002, LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922")
					LINE_MASTER(CID4, 7004, "", "", 7, " 0-5460"));
	assert_true(action_follow(a, w.m, w.now));
	assert_int_equal(a->stage, ACTION_FAILED);
	assert_has(a->outcome, "not by the switchover but by the cluster itself: 127.0.0.1:7004");
	action_free(a);
	world_end(&w);
}

/* The old master's own word does as well. */
static void cluster_seconded_by_the_old_master(void **state)
{
	struct world w = cluster_world();
	struct action *a = open_on(&w, &action_failover, 7004);
	(void)state;
	action_sent(a, w.now);
	w.now += 100;
	info_master_as(&w, id_at(&w, 7004), "cluster", 7004, 200, "");
	cluster_nodes(&w, 7004, PROMOTED);
	for (int port = 7001; port <= 7006; port++)
		cluster_info(&w, port, true, 7);
	assert_false(action_follow(a, w.m, w.now));
	info_replica_as(&w, id_at(&w, 7001), "cluster", 7001, HOST, 7005, 100, INFO_LINKED);
	assert_false(action_follow(a, w.m, w.now));
	info_replica_as(&w, id_at(&w, 7001), "cluster", 7001, HOST, 7004, 100, INFO_LINKED);
	assert_true(action_follow(a, w.m, w.now));
	assert_int_equal(a->stage, ACTION_VERIFIED);
	action_free(a);
	world_end(&w);
}

static void cluster_runs_out(void **state)
{
	struct world w = cluster_world();
	struct action *a = open_on(&w, &action_failover, 7004);
	(void)state;
	action_sent(a, w.now);
	action_replied(a, w.m, 0, ANSWER_OK, "OK", w.now);
	w.now += 14000;
	for (int port = 7001; port <= 7003; port++)
		info_master_as(&w, id_at(&w, port), "cluster", port, 100, "");
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 100, INFO_LINKED);
	w.now += 1000;
	assert_true(action_follow(a, w.m, w.now));
	assert_int_equal(a->stage, ACTION_FAILED);
	assert_has(a->outcome, "1 of 1 others still have the same master");
	action_free(a);
	a = open_on(&w, &action_failover, 7004);
	action_sent(a, w.now);
	action_replied(a, w.m, 0, ANSWER_OK, "OK", w.now);
	w.now += 15000;
	assert_true(action_follow(a, w.m, w.now));
	assert_int_equal(a->stage, ACTION_UNKNOWN);
	action_free(a);
	world_end(&w);
}

/* A replica that needs longer than usual for what it lacks. */
static void cluster_waits_as_long_as_the_servers(void **state)
{
	struct world w = cluster_world();
	(void)state;
	apply_config_reply(&w, 7004, "cluster-manual-failover-timeout", "20000");
	struct action *a = open_on(&w, &action_failover, 7004);
	action_sent(a, w.now);
	action_replied(a, w.m, 0, ANSWER_OK, "OK", w.now);
	w.now += 29000;
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, "");
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 100, INFO_LINKED);
	assert_false(action_follow(a, w.m, w.now));
	w.now += 1000;
	assert_true(action_follow(a, w.m, w.now));
	assert_int_equal(a->stage, ACTION_FAILED);
	action_free(a);
	world_end(&w);
}

/* Promoted, and one node never hears of it: neither verified nor failed. */
static void cluster_half(void **state)
{
	struct world w = cluster_world();
	struct action *a = open_on(&w, &action_failover, 7004);
	(void)state;
	action_sent(a, w.now);
	w.now += 100;
	info_master_as(&w, id_at(&w, 7004), "cluster", 7004, 200, "");
	cluster_nodes(&w, 7004, PROMOTED);
	assert_false(action_follow(a, w.m, w.now));
	w.now += 15000;
	assert_true(action_follow(a, w.m, w.now));
	assert_int_equal(a->stage, ACTION_UNKNOWN);
	assert_has(a->outcome, "promoted, but after ");
	action_free(a);
	world_end(&w);
}

static void lists_as_failed(struct world *w)
{
	cluster_nodes(w, 7002, LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922")
				       LINE_MASTER(CID1, 7001, "", ",fail", 1, " 0-5460"));
}

static void loses_its_master(struct world *w, int port)
{
	info_replica_as(w, id_at(w, port), "cluster", port, HOST, port - 3, 100,
			"master_link_status:down\r\nmaster_link_down_since_seconds:3\r\n");
}

/* The only one that works is the first; and typed differently. */
static void cluster_forced(void **state)
{
	struct world w = cluster_world();
	(void)state;
	/* that we do not reach it says nothing of the cluster: the server refuses if it must */
	link_lost(&w, 7001);
	struct action *a = open_on(&w, &action_failover, 7004);
	assert_string_equal(a->sheet.command, "CLUSTER FAILOVER");
	assert_false(a->failover.loses_writes);
	assert_true(failover_select_mode(a, w.m, 1, w.now));
	assert_string_equal(a->sheet.command, "CLUSTER FAILOVER FORCE");
	assert_true(a->failover.loses_writes);
	action_free(a);
	lists_as_failed(&w);
	a = open_on(&w, &action_failover, 7004);
	assert_string_equal(a->sheet.command, "CLUSTER FAILOVER FORCE");
	assert_int_equal(a->failover.offered_count, 1);
	assert_false(failover_select_mode(a, w.m, 1, w.now));
	assert_false(action_confirmed(a, "127.0.0.1:7004"));
	assert_true(action_confirmed(a, "FORCE 127.0.0.1:7004"));
	assert_true(has_line(a, "FORCE", "unreplicated writes are lost"));
	/* the master is back: FORCE is what was read, it stays, and no other one is marked as chosen */
	cluster_nodes(&w, 7002, LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922")
					LINE_MASTER(CID1, 7001, "", "", 1, " 0-5460"));
	link_up(&w, 7001);
	assert_true(action_recheck(a, w.m, w.now));
	assert_int_equal(a->failover.offered_count, 2);
	assert_string_equal(a->failover.mode->name, "FORCE");
	action_free(a);
	/* and the other way round */
	a = open_on(&w, &action_failover, 7004);
	assert_string_equal(a->sheet.command, "CLUSTER FAILOVER");
	assert_false(failover_select_mode(a, w.m, 2, w.now));
	loses_its_master(&w, 7004);
	not_sent(a, &w, "only FORCE can do it");
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 100, INFO_LINKED);
	link_lost(&w, 7004);
	blocked(&w, &action_failover, 7004, "127.0.0.1:7004 does not answer");
	blocked(&w, &action_failover, 7001, "no replica of this shard answers: start one");
	link_lost(&w, 7001);
	blocked(&w, &action_failover, 7001, "start one, or the master 127.0.0.1:7001");
	world_end(&w);
}

/* Its connections stand, and a request to hand over would wait in one. */
static void cluster_hangs(void **state)
{
	struct world w = cluster_world();
	char clock[60], nodes[400];
	long long wall;
	(void)state;
	struct action *a = open_on(&w, &action_failover, 7004);
	w.now += 1000;
	link_lost(&w, 7001);
	w.now += 3000;
	wall = WALL + w.now - T0;
	snprintf(clock, sizeof(clock), "server_time_usec:%lld\r\n", wall * 1000);
	info_master_as(&w, id_at(&w, 7002), "cluster", 7002, 100, clock);
	snprintf(nodes, sizeof(nodes), CID1 " 127.0.0.1:7001@17001 master - %lld 0 1 connected 0-5460\n%s",
		 wall - 3000, LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922"));
	cluster_nodes(&w, 7002, nodes);
	/* writes come in: it is we who do not reach it */
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 100,
			"master_link_status:up\r\nmaster_last_io_seconds_ago:0\r\n");
	assert_true(action_recheck(a, w.m, w.now));
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 100,
			"master_link_status:up\r\nmaster_last_io_seconds_ago:3\r\n");
	not_sent(a, &w, "only FORCE can do it");
	a = open_on(&w, &action_failover, 7004);
	assert_string_equal(a->sheet.command, "CLUSTER FAILOVER FORCE");
	assert_true(has_line(a, "data", "Its master is silent"));
	action_free(a);
	world_end(&w);
}

/* Two of three masters are gone: FORCE would be accepted, and nothing would happen. */
static void cluster_takes_over(void **state)
{
	struct world w = cluster_world();
	(void)state;
	struct action *a = open_on(&w, &action_failover, 7004);
	link_lost(&w, 7001);
	link_lost(&w, 7002);
	loses_its_master(&w, 7004);
	loses_its_master(&w, 7005);
	not_sent(a, &w, "only TAKEOVER can do it");
	a = open_on(&w, &action_failover, 7001);
	assert_string_equal(a->sheet.command, "CLUSTER FAILOVER TAKEOVER");
	assert_int_equal(a->failover.offered_count, 1);
	assert_false(action_confirmed(a, "FORCE 127.0.0.1:7004"));
	assert_true(action_confirmed(a, "TAKEOVER 127.0.0.1:7004"));
	assert_true(has_line(a, "TAKEOVER", "127.0.0.1:7004 takes the slots without a vote"));
	assert_true(has_line(a, "TAKEOVER", "If 127.0.0.1:7001 still runs"));
	assert_true(has_line(a, "next", "127.0.0.1:7002 is down, too. After this one the cluster can replace it"));
	assert_false(has_line(a, "not needed", ""));
	assert_true(action_recheck(a, w.m, w.now));
	/* One has been started meanwhile. */
	link_up(&w, 7002);
	not_sent(a, &w, "no need for TAKEOVER");
	a = open_on(&w, &action_failover, 7001);
	assert_string_equal(a->sheet.command, "CLUSTER FAILOVER FORCE");
	action_free(a);
	/* A master that works needs none. */
	link_lost(&w, 7002);
	blocked(&w, &action_failover, 7003, "its master works, and too few masters can vote: help the shard of 127.0.0.1:7001");
	a = open_form(&w, 7003, "TAKEOVER");
	assert_int_equal(a->sheet.state, SHEET_CONFIRM);
	assert_true(action_recheck(a, w.m, w.now));
	assert_string_equal(a->sheet.command, "CLUSTER FAILOVER TAKEOVER");
	assert_true(has_line(a, "not needed", "its master works"));
	action_free(a);
	world_end(&w);
}

/* redoubt reaches all masters, the replica does not: nor does what it asks them. */
static void cluster_cut_in_two(void **state)
{
	struct world w = cluster_world();
	(void)state;
	loses_its_master(&w, 7004);
	struct action *a = open_on(&w, &action_failover, 7004);
	assert_string_equal(a->sheet.command, "CLUSTER FAILOVER FORCE");
	action_free(a);
	cluster_nodes(&w, 7004, LINE_SLAVE(CID4, 7004, "myself,", "", CID1, 1)
					LINE_MASTER(CID1, 7001, "", ",fail?", 1, " 0-5460")
						LINE_MASTER(CID2, 7002, "", ",fail?", 2, " 5461-10922")
							LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16383"));
	a = open_form(&w, 7004, "TAKEOVER");
	assert_string_equal(a->sheet.command, "CLUSTER FAILOVER TAKEOVER");
	action_free(a);
	world_end(&w);
}

#define EMPTY "master_link_status:down\r\nmaster_link_down_since_seconds:-1\r\n# Keyspace\r\n"

/* One that came back without data is taken only where it is asked for. */
static void cluster_prefers_data(void **state)
{
	struct world w = cluster_world();
	(void)state;
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, "# Keyspace\r\ndb0:keys=12,expires=0,avg_ttl=0\r\n");
	cluster_nodes(&w, 7001, LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460")
					LINE_SLAVE(CID5, 7005, "", "", CID1, 1));
	cluster_nodes(&w, 7005, LINE_SLAVE(CID5, 7005, "myself,", "", CID1, 1));
	link_lost(&w, 7001);
	lists_as_failed(&w);
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 500, EMPTY);
	info_replica_as(&w, id_at(&w, 7005), "cluster", 7005, HOST, 7001, 90,
			"master_link_status:down\r\nmaster_link_down_since_seconds:60\r\n"
			"# Keyspace\r\ndb0:keys=11,expires=0,avg_ttl=0\r\n");
	struct action *a = open_on(&w, &action_failover, 7001);
	assert_string_equal(a->sheet.confirm, "FORCE 127.0.0.1:7005");
	assert_true(has_line(a, "data", "the candidate has 11 keys, its master had 12. It lost its master 1 m"));
	assert_false(has_line(a, "EMPTY", ""));
	action_free(a);
	a = open_on(&w, &action_failover, 7004);
	assert_string_equal(a->sheet.confirm, "FORCE 127.0.0.1:7004");
	assert_true(has_line(a, "data", "the candidate has 0 keys, its master had 12"));
	assert_true(has_line(a, "EMPTY", "127.0.0.1:7005 has 11 keys: select that one instead"));
	action_free(a);
	link_lost(&w, 7005);
	a = open_on(&w, &action_failover, 7001);
	assert_string_equal(a->sheet.confirm, "FORCE 127.0.0.1:7004");
	assert_true(has_line(a, "EMPTY", "ALL KEYS of this shard will be gone"));
	action_free(a);
	world_end(&w);
}

/* The replica on the sheet stays the one, though another has a little more of the data by now. */
static void cluster_keeps_the_candidate(void **state)
{
	struct world w = cluster_world();
	(void)state;
	cluster_nodes(&w, 7001, LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460")
					LINE_SLAVE(CID5, 7005, "", "", CID1, 1));
	cluster_nodes(&w, 7005, LINE_SLAVE(CID5, 7005, "myself,", "", CID1, 1));
	info_replica_as(&w, id_at(&w, 7005), "cluster", 7005, HOST, 7001, 100, INFO_LINKED);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100,
		       LISTED(0, 7004, 100) LISTED(1, 7005, 90));
	struct action *a = open_on(&w, &action_failover, 7001);
	assert_string_equal(a->sheet.confirm, "127.0.0.1:7004");
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 200,
		       LISTED(0, 7004, 190) LISTED(1, 7005, 200));
	assert_true(action_recheck(a, w.m, w.now));
	/* but not when it is no replica any more */
	info_master_as(&w, id_at(&w, 7004), "cluster", 7004, 200, "");
	assert_false(action_recheck(a, w.m, w.now));
	action_free(a);
	world_end(&w);
}

static void cluster_recheck_epoch(void **state)
{
	struct world w = cluster_world();
	struct action *a = open_on(&w, &action_failover, 7004);
	(void)state;
	cluster_nodes(&w, 7001, LINE_MASTER(CID1, 7001, "myself,", "", 8, " 0-5460"));
	not_sent(a, &w, "the epoch has changed");
	world_end(&w);
}

static void takeover_promises_no_election_to_an_outdated_replica(void **state)
{
	struct world w = cluster_world();
	(void)state;
	link_lost(&w, 7001);
	link_lost(&w, 7002);
	loses_its_master(&w, 7004);
	info_replica_as(&w, id_at(&w, 7005), "cluster", 7005, HOST, 7002, 100,
			"master_link_status:down\r\nmaster_link_down_since_seconds:900\r\n");
	struct action *a = open_on(&w, &action_failover, 7001);
	assert_true(has_line(a, "next", "Select it after this one"));
	action_free(a);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(takeover_promises_no_election_to_an_outdated_replica),
	    cmocka_unit_test(cluster_seconded_by_the_old_master),
		cmocka_unit_test(cluster_verified),
		cmocka_unit_test(cluster_without_consent),
		cmocka_unit_test(cluster_runs_out),
		cmocka_unit_test(cluster_waits_as_long_as_the_servers),
		cmocka_unit_test(cluster_half),
		cmocka_unit_test(cluster_forced),
		cmocka_unit_test(cluster_hangs),
		cmocka_unit_test(cluster_takes_over),
		cmocka_unit_test(cluster_cut_in_two),
		cmocka_unit_test(cluster_prefers_data),
		cmocka_unit_test(cluster_keeps_the_candidate),
		cmocka_unit_test(cluster_recheck_epoch),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
