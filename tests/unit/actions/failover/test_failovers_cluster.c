/* Failover records of clusters. */
#include "config.h"

#include "tests/unit/helpers/failover_records.h"

#define REST                                                                                       \
	LINE_MASTER(CID2, 7002, "", "", 2, " 5461-10922")                                          \
	LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16383")                                         \
	LINE_SLAVE(CID5, 7005, "", "", CID2, 2) LINE_SLAVE(CID6, 7006, "", "", CID3, 3)
#define BEFORE(flags) LINE_MASTER(CID1, 7001, "", flags, 1, " 0-5460") LINE_SLAVE(CID4, 7004, "", "", CID1, 1) REST
#define AFTER(flags) LINE_MASTER(CID1, 7001, "", flags, 1, "") LINE_MASTER(CID4, 7004, "", "", 7, " 0-5460") REST

static void cluster_new_master(struct world *w)
{
	info_master_as(w, id_at(w, 7004), "cluster", 7004, 120, "");
}

static void cluster_crash(void **state)
{
	struct world w = cluster_world();
	(void)state;
	w.now += 1000;
	link_lost(&w, 7001);
	w.now += 4000;
	cluster_nodes(&w, 7002, BEFORE(",fail?"));
	assert_int_equal(records(&w), 0);
	w.now += 500;
	cluster_nodes(&w, 7003, BEFORE(",fail"));
	assert_int_equal(records(&w), 1);
	w.now += 700;
	cluster_new_master(&w);
	w.now += 100;
	cluster_nodes(&w, 7002, AFTER(",fail"));
	for (int port = 7003; port <= 7006; port++) {
		assert_false(record(&w, 0)->over);
		w.now += 100;
		if (port != 7004)
			cluster_nodes(&w, port, AFTER(",fail"));
	}
	assert_int_equal(records(&w), 1);
	const struct failover_record *f = record(&w, 0);
	assert_true(f->over);
	assert_int_equal(f->cause, CAUSE_CRASH);
	assert_int_equal(f->kind, KIND_CLUSTER);
	assert_string_equal(f->name, HOST ":7001");
	assert_string_equal(f->new_master, HOST ":7004");
	step_is(f, T0, STEP_LAST_REPLY, 0, 0, 1);
	step_is(f, T0, STEP_LOST, 1000, 0, 1);
	step_is(f, T0, STEP_SDOWN, 5000, 0, 1);
	step_is(f, T0, STEP_ODOWN, 5500, 0, 1);
	step_is(f, T0, STEP_ROLE_MASTER, 6200, 0, 1);
	step_is(f, T0, STEP_PROMOTED, 6300, 0, 1);
	step_is(f, T0, STEP_SWITCHED, 6300, 400, 4);
	step_is(f, T0, STEP_SWITCHED_ALL, 6700, 0, 4);
	step_is(f, T0, STEP_ENDED, 6700, 0, 1);
	assert_int_equal(failover_unwritable_ms(f), 6200);
	/* groups of clusters run no failover of Sentinels */
	assert_int_equal(group_of(&w, 7004)->failover.phase, PHASE_NONE);
	world_end(&w);
}

/* CLUSTER FAILOVER by somebody else: the old master steps down, nobody was lost. */
static void cluster_by_hand(void **state)
{
	struct world w = cluster_world();
	(void)state;
	w.now += 1000;
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 110, "");
	w.now += 1000;
	info_replica_as(&w, id_at(&w, 7001), "cluster", 7001, HOST, 7004, 110, INFO_LINKED);
	w.now += 50;
	cluster_new_master(&w);
	for (int port = 7001; port <= 7006; port++)
		if (port != 7004)
			cluster_nodes(&w, port,
				      LINE_SLAVE(CID1, 7001, "", "", CID4, 7)
					  LINE_MASTER(CID4, 7004, "", "", 7, " 0-5460") REST);
	info_replica_as(&w, id_at(&w, 7001), "cluster", 7001, HOST, 7004, 120, INFO_LINKED);
	assert_int_equal(records(&w), 1);
	const struct failover_record *f = record(&w, 0);
	assert_int_equal(f->cause, CAUSE_MANUAL);
	assert_true(f->over);
	assert_string_equal(f->new_master, HOST ":7004");
	assert_int_equal(f->step_ms[STEP_LOST], 0);
	step_is(f, T0, STEP_LAST_REPLY, 1000, 0, 1);
	step_is(f, T0, STEP_ROLE_MASTER, 2050, 0, 1);
	assert_int_equal(failover_unwritable_ms(f), 1050);
	assert_int_equal(f->epoch, 7);
	world_end(&w);
}

/* The only node that redoubt reaches may have been cut off together with the old master. */
static void replacement_of_a_hidden_master_has_no_known_cause(void **state)
{
	struct world w = world_new();
	(void)state;
	target(&w, 7002);
	link_up(&w, 7002);
	info_master_as(&w, id_at(&w, 7002), "cluster", 7002, 100, "");
	cluster_nodes(&w, 7002, BEFORE(""));
	for (int port = 7001; port <= 7006; port++)
		if (port != 7002)
			link_state(&w, id_at(&w, port), LINK_FAILED, "no connection");
	tick(&w, 9000);
	cluster_nodes(&w, 7002, BEFORE(""));
	tick(&w, 1000);
	assert_true(node_at(&w, 7001)->is_hidden);
	cluster_nodes(&w, 7002, AFTER(""));
	assert_int_equal(records(&w), 1);
	assert_int_equal(record(&w, 0)->cause, CAUSE_UNKNOWN);
	world_end(&w);
}

/* redoubt reaches only the old master, which learns of its successor after its restart. */
static void replacement_of_a_restarted_master_is_not_manual(void **state)
{
	struct world w = world_new();
	(void)state;
	target(&w, 7001);
	link_up(&w, 7001);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, "");
	cluster_nodes(&w, 7001, BEFORE(""));
	for (int port = 7002; port <= 7006; port++)
		link_state(&w, id_at(&w, port), LINK_FAILED, "no connection");
	tick(&w, 9000);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, "");
	cluster_nodes(&w, 7001, BEFORE(""));
	link_lost(&w, 7001);
	for (int second = 0; second < 40; second++)
		tick(&w, 1000);
	link_up(&w, 7001);
	info_master_as(&w, id_at(&w, 7001), "cluster", 8001, 0, "uptime_in_seconds:1\r\n");
	cluster_nodes(&w, 7001, AFTER(""));
	assert_int_equal(records(&w), 1);
	assert_int_equal(record(&w, 0)->cause, CAUSE_UNKNOWN);
	world_end(&w);
}

/* The peers' replies can overtake one that the new master sent just before its promotion. */
static void an_old_reply_of_the_new_master_is_no_refusal(void **state)
{
	struct world w = cluster_world();
	(void)state;
	w.now += 1000;
	link_lost(&w, 7001);
	for (int second = 0; second < 5; second++) {
		tick(&w, 1000);
		cluster_nodes(&w, 7002, BEFORE(",fail"));
		info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 100, "");
	}
	for (int port = 7002; port <= 7006; port++) {
		if (port != 7004)
			cluster_nodes(&w, port, AFTER(",fail"));
		tick(&w, 100);
	}
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 100, "");
	cluster_info(&w, 7004, true, 3);
	tick(&w, 100);
	assert_int_equal(events_of(&w, EVENT_WRITES_REFUSED), 0);
	world_end(&w);
}

#define SWAPPED                                                                                    \
	LINE_SLAVE(CID1, 7001, "", "", CID4, 7) LINE_MASTER(CID4, 7004, "", "", 7, " 0-5460") REST

/* All others name the new master before it says so itself, which opens the record. */
static void cluster_named_first(void **state)
{
	struct world w = cluster_world();
	(void)state;
	w.now += 1000;
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 110, "");
	for (int port = 7001; port <= 7006; port++) {
		w.now += 100;
		if (port == 7004)
			continue;
		cluster_nodes(&w, port, SWAPPED);
		cluster_nodes(&w, port, SWAPPED); /* the first time counts */
	}
	assert_int_equal(records(&w), 0);
	w.now += 200;
	cluster_new_master(&w);
	w.now += 100;
	info_replica_as(&w, id_at(&w, 7001), "cluster", 7001, HOST, 7004, 120, INFO_LINKED);
	assert_int_equal(records(&w), 1);
	const struct failover_record *f = record(&w, 0);
	assert_true(f->over);
	step_is(f, T0, STEP_SWITCHED, 1100, 500, 5);
	step_is(f, T0, STEP_SWITCHED_ALL, 1600, 0, 5);
	step_is(f, T0, STEP_ROLE_MASTER, 1800, 0, 1);
	step_is(f, T0, STEP_ENDED, 1900, 0, 1);
	assert_int_equal(f->epoch, 7);
	world_end(&w);
}

/* Who has not named it yet is waited for, and asked; who named it as the master of before has not. */
static void cluster_some_named_first(void **state)
{
	struct world w = cluster_world();
	(void)state;
	cluster_nodes(&w, 7002, SWAPPED);
	cluster_nodes(&w, 7005, SWAPPED);
	assert_false(failover_waits_for(w.m, node_at(&w, 7003)));
	cluster_new_master(&w);
	assert_int_equal(record(&w, 0)->step_sources[STEP_SWITCHED], 2);
	for (int port = 7001; port <= 7006; port++)
		assert_int_equal(failover_waits_for(w.m, node_at(&w, port)),
				 port == 7001 || port == 7003 || port == 7006);
	w.now += 100;
	cluster_nodes(&w, 7003,
		      LINE_SLAVE(CID1, 7001, "", "", CID4, 1)
			  LINE_MASTER(CID4, 7004, "", "", 1, " 0-5460") REST);
	assert_true(failover_waits_for(w.m, node_at(&w, 7003)));
	cluster_nodes(&w, 7003, SWAPPED);
	assert_false(failover_waits_for(w.m, node_at(&w, 7003)));
	cluster_nodes(&w, 7006, SWAPPED);
	assert_false(record(&w, 0)->over);
	cluster_nodes(&w, 7001, SWAPPED);
	for (int port = 7001; port <= 7006; port++)
		assert_false(failover_waits_for(w.m, node_at(&w, port)));
	step_is(record(&w, 0), T0, STEP_SWITCHED_ALL, 100, 0, 5);
	world_end(&w);
}

/* At a seventh one's address the sixth answers: nothing is its own word, so it is neither asked nor
 * waited for. */
static void cluster_one_leads_elsewhere(void **state)
{
	struct world w = cluster_world();
	(void)state;
	cluster_nodes(&w, 7002, LINE_SLAVE(CID("7777"), 7007, "", "", CID3, 3) LINE_SLAVE(CID1, 7001, "", "", CID4, 7)
		      LINE_MASTER(CID4, 7004, "", "", 7, " 0-5460") REST);
	link_up(&w, 7007);
	info_replica_as(&w, id_at(&w, 7007), "cluster", 7006, HOST, 7003, 110, INFO_LINKED);
	assert_int_equal(node_at(&w, 7007)->leads_to, id_at(&w, 7006));
	cluster_new_master(&w);
	w.now += 100;
	/* Nor is what the sixth says there. */
	cluster_nodes(&w, 7007, SWAPPED);
	assert_false(failover_waits_for(w.m, node_at(&w, 7007)));
	for (int port = 7001; port <= 7006; port++) {
		assert_int_equal(record(&w, 0)->step_ms[STEP_SWITCHED_ALL], 0);
		if (port != 7004)
			cluster_nodes(&w, port, SWAPPED);
	}
	step_is(record(&w, 0), T0, STEP_SWITCHED_ALL, 100, 0, 5);
	world_end(&w);
}

/* There, back and there again within a minute: three failovers, and what was said of one is no word on
 * the next. */
static void cluster_there_and_back(void **state)
{
	struct world w = cluster_world();
	(void)state;
	for (int port = 7001; port <= 7006; port++)
		if (port != 7004)
			cluster_nodes(&w, port, SWAPPED);
	cluster_new_master(&w);
	info_replica_as(&w, id_at(&w, 7001), "cluster", 7001, HOST, 7004, 120, INFO_LINKED);
	assert_true(record(&w, 0)->over);
	w.now += 5000;
	cluster_nodes(&w, 7002,
		      LINE_MASTER(CID1, 7001, "", "", 8, " 0-5460")
			  LINE_SLAVE(CID4, 7004, "", "", CID1, 8) REST);
	assert_int_equal(node_at(&w, 7004)->member->echo_count, 0);
	w.now += 100;
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 130, INFO_LINKED);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 130, "");
	assert_int_equal(records(&w), 2);
	assert_string_equal(record(&w, 1)->new_master, HOST ":7001");
	step_is(record(&w, 1), T0, STEP_SWITCHED, 5000, 0, 1);
	for (int port = 7002; port <= 7006; port++)
		cluster_nodes(&w, port,
			      LINE_MASTER(CID1, 7001, "", "", 8, " 0-5460")
				  LINE_SLAVE(CID4, 7004, "", "", CID1, 8) REST);
	info_replica_as(&w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 130, INFO_LINKED);
	assert_true(record(&w, 1)->over);
	w.now += 5000;
	cluster_nodes(&w, 7002,
		      LINE_SLAVE(CID1, 7001, "", "", CID4, 9)
			  LINE_MASTER(CID4, 7004, "", "", 9, " 0-5460") REST);
	info_replica_as(&w, id_at(&w, 7001), "cluster", 7001, HOST, 7004, 140, INFO_LINKED);
	cluster_new_master(&w);
	assert_int_equal(records(&w), 3);
	assert_string_equal(record(&w, 2)->new_master, HOST ":7004");
	step_is(record(&w, 2), T0, STEP_SWITCHED, 10100, 0, 1);
	world_end(&w);
}

/* A claim is news for a minute. In a settled cluster nothing is kept. */
static void cluster_echoes_go(void **state)
{
	struct world w = cluster_world();
	(void)state;
	cluster_nodes(&w, 7002, BEFORE(""));
	for (int port = 7001; port <= 7006; port++)
		assert_int_equal(node_at(&w, port)->member->echo_count, 0);
	cluster_nodes(&w, 7002, SWAPPED);
	cluster_nodes(&w, 7003, SWAPPED);
	assert_int_equal(node_at(&w, 7004)->member->echo_count, 2);
	w.now += 61000;
	cluster_nodes(&w, 7003, SWAPPED);
	assert_int_equal(node_at(&w, 7004)->member->echo_count, 0);
	assert_null(node_at(&w, 7004)->member->echoes);
	cluster_nodes(&w, 7005, SWAPPED);
	assert_int_equal(node_at(&w, 7004)->member->echo_count, 0);
	world_end(&w);
}

static void cluster_came_back(void **state)
{
	struct world w = cluster_world();
	(void)state;
	link_lost(&w, 7001);
	cluster_nodes(&w, 7002, BEFORE(",fail"));
	w.now += 3000;
	link_up(&w, 7001);
	cluster_nodes(&w, 7002, BEFORE(""));
	assert_int_equal(records(&w), 1);
	assert_true(record(&w, 0)->over);
	assert_string_equal(record(&w, 0)->abort_reason, "came-back");
	assert_int_equal(record(&w, 0)->new_master_id, 0);
	world_end(&w);
}

/* The shard's replica is told by redoubt to take over: that is the same failover. */
static void cluster_forced(void **state)
{
	struct world w = cluster_world();
	(void)state;
	link_lost(&w, 7001);
	cluster_nodes(&w, 7002, BEFORE(",fail"));
	w.now += 3000;
	act(&w, 7004, ACTION_SENT, HOST ":7004");
	assert_int_equal(records(&w), 1);
	assert_int_equal(record(&w, 0)->cause, CAUSE_REDOUBT);
	step_is(record(&w, 0), T0, STEP_TRY, 3000, 0, 1);
	act(&w, 7004, ACTION_FAILED, HOST ":7004");
	assert_string_equal(record(&w, 0)->abort_reason, "failed");
	world_end(&w);
}

/* It is asked for its role twenty times a second, and so the time without a master is known that well. */
static void cluster_by_redoubt(void **state)
{
	struct world w = cluster_world();
	(void)state;
	role(&w, 7004, ROLE_MASTER); /* of no failover that we know of: its INFO tells */
	assert_int_equal(records(&w), 0);
	w.now += 600;
	act(&w, 7004, ACTION_SENT, HOST ":7004");
	role(&w, 7001, ROLE_MASTER);
	role(&w, 7004, ROLE_REPLICA);
	assert_int_equal(record(&w, 0)->new_master_id, 0);
	/* paused, it answers as before */
	w.now += 20;
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 110, "");
	w.now += 20;
	role(&w, 7004, ROLE_MASTER);
	w.now += 700;
	cluster_new_master(&w);
	const struct failover_record *f = record(&w, 0);
	assert_string_equal(f->new_master, HOST ":7004");
	step_is(f, T0, STEP_ROLE_MASTER, 640, 0, 1);
	assert_true(failover_unwritable_is_limit(f));
	assert_int_equal(failover_unwritable_ms(f), 40);
	assert_int_equal(events_of(&w, EVENT_OWN_ROLE_CHANGED), 1);
	world_end(&w);
}

/* Who verifies the failover at its first word as master has the whole record. */
static void cluster_by_redoubt_named_first(void **state)
{
	struct world w = cluster_world();
	(void)state;
	act(&w, 7004, ACTION_SENT, HOST ":7004");
	w.now += 20;
	cluster_nodes(&w, 7002, SWAPPED);
	w.now += 20;
	role(&w, 7004, ROLE_MASTER);
	step_is(record(&w, 0), T0, STEP_ROLE_MASTER, 40, 0, 1);
	world_end(&w);
}

/* A replica that dies, or a master without slots, is no failover. */
static void cluster_no_failover(void **state)
{
	struct world w = cluster_world();
	(void)state;
	link_lost(&w, 7005);
	cluster_nodes(&w, 7002,
		      LINE_MASTER(CID1, 7001, "", "", 1, " 0-5460")
			  LINE_MASTER(CID2, 7002, "myself,", "", 2, " 5461-10922")
			      LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16383")
				  LINE_SLAVE(CID4, 7004, "", "", CID1, 1)
				      LINE_SLAVE(CID5, 7005, "", ",fail", CID2, 2)
					  LINE_SLAVE(CID6, 7006, "", "", CID3, 3));
	assert_int_equal(events_of(&w, EVENT_NODE_FAIL), 1);
	assert_int_equal(records(&w), 0);
	world_end(&w);
}

static void master_replaced_while_it_loads_has_crashed(void **state)
{
	struct world w = cluster_world();
	(void)state;
	w.now += 5000;
	link_refused(&w, 7001);
	w.now += 1000;
	link_up(&w, 7001);
	info_master_as(&w, id_at(&w, 7001), "cluster", 1, 0, "loading:1\r\nuptime_in_seconds:0\r\n");
	w.now += 16000;
	cluster_nodes(&w, 7002, BEFORE(",fail"));
	cluster_nodes(&w, 7003, BEFORE(",fail"));
	w.now += 1000;
	cluster_new_master(&w);
	w.now += 20000;
	info_master_as(&w, id_at(&w, 7001), "cluster", 1, 0, "loading:1\r\nuptime_in_seconds:37\r\n");
	info_replica_as(&w, id_at(&w, 7001), "cluster", 1, HOST, 7004, 120, INFO_LINKED);
	assert_string_equal(failover_cause_words(record(&w, 0)), "crash");
	assert_int_equal(failover_unwritable_ms(record(&w, 0)), 18000);
	world_end(&w);
}

static void failover_ends_when_the_new_master_dies(void **state)
{
	struct world w = cluster_world();
	(void)state;
	link_lost(&w, 7001);
	cluster_nodes(&w, 7003, BEFORE(",fail"));
	cluster_new_master(&w);
	tick(&w, 1000);
	assert_false(record(&w, 0)->over);
	link_refused(&w, 7004);
	tick(&w, 1000);
	assert_true(record(&w, 0)->over);
	world_end(&w);
}

static void record_waits_for_a_load_until_it_stalls(void **state)
{
	struct world w = cluster_world();
	char load[80];
	(void)state;
	cluster_nodes(&w, 7002, BEFORE(",fail"));
	cluster_nodes(&w, 7003, BEFORE(",fail"));
	cluster_new_master(&w);
	for (int step = 1; step <= 90; step++) {
		snprintf(load, sizeof(load), "loading:1\r\nloading_loaded_perc:%d\r\n", step < 50 ? step : 50);
		info_master_as(&w, id_at(&w, 7001), "cluster", 1, 0, load);
		tick(&w, 5000);
		assert_true(step > 50 || !record(&w, 0)->over);
	}
	assert_int_equal(record(&w, 0)->abort_cause, ABORT_NOT_FOLLOWED);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(cluster_crash),
		cmocka_unit_test(cluster_by_hand),
		cmocka_unit_test(replacement_of_a_hidden_master_has_no_known_cause),
		cmocka_unit_test(replacement_of_a_restarted_master_is_not_manual),
		cmocka_unit_test(an_old_reply_of_the_new_master_is_no_refusal),
		cmocka_unit_test(cluster_named_first),
		cmocka_unit_test(cluster_some_named_first),
		cmocka_unit_test(cluster_one_leads_elsewhere),
		cmocka_unit_test(cluster_there_and_back),
		cmocka_unit_test(cluster_echoes_go),
		cmocka_unit_test(cluster_came_back),
		cmocka_unit_test(cluster_forced),
		cmocka_unit_test(cluster_by_redoubt),
		cmocka_unit_test(cluster_by_redoubt_named_first),
		cmocka_unit_test(cluster_no_failover),
		cmocka_unit_test(master_replaced_while_it_loads_has_crashed),
		cmocka_unit_test(failover_ends_when_the_new_master_dies),
		cmocka_unit_test(record_waits_for_a_load_until_it_stalls),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
