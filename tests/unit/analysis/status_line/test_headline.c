/* Tests the headline of a healthy deployment, of a failover, and of its aftermath. */
#include "tests/unit/helpers/headlines.h"

#define SMALL "used_memory:34000000\r\nmaxmemory:20000000\r\nmaxmemory_policy:noeviction\r\n"

/* Applies the INFO of a replica whose data exceeds its maxmemory. */
static void undersized_replica(struct world *w, uint32_t id, int run, const char *master, int port)
{
	infof(w, id,
	      INFO_HEAD
	      "# Replication\r\nrole:slave\r\nmaster_host:%s\r\nmaster_port:%d\r\n" INFO_LINKED
	      "slave_repl_offset:5000\r\nslave_priority:100\r\n" SMALL,
	      "standalone", run, master, port);
}

/* The candidate would refuse writes after its promotion. */
static void only_undersized_candidate_causes_warning(void **state)
{
	struct world w = listed_world();

	(void)state;
	undersized_replica(&w, id_at(&w, 21002), 21002, HOST, 21001);
	assert_has(rendered(&w, true),
		   "WARNING | if 21001 fails, 21002 is promoted, but would refuse every write");
	assert_brief(&w, true, "next master 21002 would refuse writes");
	/* 21003 is not the candidate, so its memory does not matter. */
	info_replica(&w, 21002, 21001, 5000);
	undersized_replica(&w, id_at(&w, 21003), 21003, HOST, 21001);
	assert_headline(
	    &w, "OK | 21001 is master; if it fails, 21002 is promoted | clients can write | ");
	world_end(&w);
}

static void healthy_headline_names_master_and_candidate(void **state)
{
	struct world w = listed_world();

	(void)state;
	assert_headline(
	    &w, "OK | 21001 is master; if it fails, 21002 is promoted | clients can write | ");
	assert_has(rendered(&w, false), "127.0.0.1:21001 is master");
	world_end(&w);
	/* If all nodes share a port, they are named by their hosts. */
	w = shown_set();
	data_nodes_say(&w, 5880000, 0);
	assert_has(rendered(&w, true), "OK | 10.0.0.1 is master");
	model_free(w.m);
}

static void running_failover_names_promoted_replica(void **state)
{
	struct world w = shown_set();

	(void)state;
	kill_master(&w);
	assert_headline(
	    &w,
	    "FAILOVER | 10.0.0.1 is down; the Sentinels are promoting 10.0.0.2; wait about 1 s | "
	    "writes fail (6 s) | wait about 1 s for the failover of 10.0.0.1; do "
	    "not start 10.0.0.1 yet");
	model_free(w.m);
}

/* With min-replicas-to-write, the new master refuses writes until replicas connect. */
static void outage_continues_while_new_master_lacks_replicas(void **state)
{
	struct world w = shown_set();

	(void)state;
	kill_master(&w);
	shown_master(&w, id_of(&w, "10.0.0.2", 6379), "standalone", 2, 5880000,
		     "min_slaves_good_slaves:0\r\n");
	shown_message(&w, 0, "+promoted-slave");
	w.now += 1000;
	shown_master(&w, id_of(&w, "10.0.0.2", 6379), "standalone", 2, 5880000,
		     "min_slaves_good_slaves:0\r\n");
	assert_has(rendered(&w, true),
		   "NO WRITES | 10.0.0.2 refuses writes for 7 s: too few replicas");
	model_free(w.m);
}

/* Without a replica the next crash has no failover, which outranks the recovery. */
static void recovery_without_replica_warns_of_no_failover(void **state)
{
	struct world w = listed_world();

	(void)state;
	tick(&w, 5000);
	link_lost(&w, 21001);
	tick(&w, 5000);
	for (int port = 26001; port <= 26003; port++) {
		message(&w, port, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
		masters(&w, port, 21002, 1, 0);
		replicas(&w, port, 21001, SFLAG_S_DOWN, 21003, 0);
	}
	info_master(&w, 21002, 5100, "");
	tick(&w, 1000);
	assert_has(rendered(&w, true), "RECOVERED | 21002 replaced 21001 as master after 10 s");
	link_lost(&w, 21003);
	tick(&w, 3000);
	assert_has(
	    rendered(&w, true),
	    "WARNING | no automatic failover: no replica is up; 21003 and 1 more do not answer; "
	    "21002 replaced 21001 as master | ");
	world_end(&w);
}

static void clients_may_hang_on_the_replaced_master(void **state)
{
	struct world w = listed_world();

	(void)state;
	tick(&w, 5000);
	link_state(&w, id_at(&w, 21001), LINK_SILENT, "no reply within 2 s");
	tick(&w, 5000);
	for (int port = 26001; port <= 26003; port++) {
		message(&w, port, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
		masters(&w, port, 21002, 1, 0);
		replicas(&w, port, 21001, SFLAG_S_DOWN, 21003, 0);
	}
	info_master(&w, 21002, 5100, "");
	tick(&w, 1000);
	assert_has(rendered(&w, true), "RECOVERING | ");
	assert_has(rendered(&w, true), "| unblock 21001: clients may hang on it");
	world_end(&w);
}

static void late_master_reply_outranks_other_warnings(void **state)
{
	struct world w = listed_world();

	(void)state;
	model_set_interval(w.m, 1000);
	link_lost(&w, 21003);
	assert_has(rendered(&w, true), "clients can write");
	w.now += 2001;
	assert_has(rendered(&w, true), "master 21001 does not answer (2 s)");
	assert_lacks(rendered(&w, true), "clients can write");
	world_end(&w);
}

static void dead_new_master_is_not_its_own_successor(void **state)
{
	struct world w = shown_set();
	struct sentinel_instance down;
	uint32_t id;

	(void)state;
	kill_master(&w);
	id = id_of(&w, "10.0.0.2", 6379);
	shown_master(&w, id, "standalone", 2, 5880000, "");
	shown_message(&w, 0, "+promoted-slave");
	w.now += 100;
	link_state(&w, id, LINK_LOST, "connection closed by the server");
	link_state(&w, id, LINK_FAILED, "Connection refused");
	w.now += 3000;
	/* The leading Sentinel has not finished the failover yet. */
	down = shown_instance("mymaster", "10.0.0.2", 6379, SFLAG_MASTER | SFLAG_S_DOWN);
	listed(&w, ASK_SENTINEL_MASTERS, id_of(&w, "10.0.0.9", 26380), "mymaster", &down, 1);
	assert_has(rendered(&w, true), "10.0.0.2 is down");
	assert_has(rendered(&w, true), "the Sentinels are promoting a replica");
	assert_lacks(rendered(&w, true), "promoting 10.0.0.2");
	model_free(w.m);
}

/* The old master returns without replicas. `good` is its min_slaves_good_slaves line, or "". */
static void comes_back(struct world *w, const char *good)
{
	infof(w, id_at(w, 21001),
	      INFO_HEAD
	      "# Replication\r\nrole:master\r\nconnected_slaves:0\r\n%smaster_replid:%040d\r\n",
	      "standalone", 9, good, 9);
}

static void returning_old_master_is_reported_as_second_master(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	w.now += 5000;
	for (int port = 26001; port <= 26003; port++)
		message(&w, port, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
	info_master(&w, 21002, 5100, "");
	w.now += 5000;
	comes_back(&w, "");
	assert_has(rendered(&w, true), "21001 is back, and rejoins as a replica");
	comes_back(&w, "min_slaves_good_slaves:0\r\n");
	assert_has(rendered(&w, true), "FAILOVER | 21002 replaced 21001 as master at ");
	assert_has(rendered(&w, true),
		   "; 21001 is back, and "
		   "rejoins as a replica; wait up to 25 s for the Sentinels | clients can write | "
		   "wait up to 25 s for the demotion of 21001");
	/* The Sentinels cannot reach the old master, but redoubt and some clients can. */
	w.now += 60000;
	comes_back(&w, "");
	assert_has(
	    rendered(&w, true),
	    "beside 21002; writes to it would be lost (the Sentinels have not demoted it) |");
	for (int port = 26001; port <= 26003; port++)
		replicas(&w, port, 21001, SFLAG_S_DOWN | SFLAG_DISCONNECTED, 21003, 0);
	assert_has(rendered(&w, true),
		   "writes to it would be lost (the Sentinels do not reach it) |");
	assert_has(rendered(&w, true), "| press f to make 21001 a replica");
	comes_back(&w, "min_slaves_good_slaves:0\r\n");
	assert_has(rendered(&w, true), "21002 is master (the Sentinels do not reach it) |");
	comes_back(&w, "");
	for (int port = 26001; port <= 26003; port++)
		link_lost(&w, port);
	assert_has(rendered(&w, true),
		   "would be lost (no Sentinel is up to stop it); no automatic failover");
	world_end(&w);
}

/* The headline gives the count, because one name would suggest that only one server is down. */
static void headline_counts_several_down_servers(void **state)
{
	struct world w = cluster_world();

	(void)state;
	link_lost(&w, 7005);
	link_lost(&w, 7006);
	tick(&w, 3000);
	assert_headline(
	    &w,
	    "WARNING | 2 servers are down (3 s); no automatic failover of several "
	    "masters | clients can write | start 7005 and 7006; back up their data files first");
	link_lost(&w, 7004);
	tick(&w, 3000);
	assert_has(rendered(&w, true), "| start 7004, 7005 and 7006");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(healthy_headline_names_master_and_candidate),
	    cmocka_unit_test(only_undersized_candidate_causes_warning),
	    cmocka_unit_test(running_failover_names_promoted_replica),
	    cmocka_unit_test(outage_continues_while_new_master_lacks_replicas),
	    cmocka_unit_test(recovery_without_replica_warns_of_no_failover),
	    cmocka_unit_test(late_master_reply_outranks_other_warnings),
	    cmocka_unit_test(clients_may_hang_on_the_replaced_master),
	    cmocka_unit_test(dead_new_master_is_not_its_own_successor),
	    cmocka_unit_test(returning_old_master_is_reported_as_second_master),
	    cmocka_unit_test(headline_counts_several_down_servers),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
