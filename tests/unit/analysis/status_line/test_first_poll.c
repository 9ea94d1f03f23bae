/* Tests what redoubt detects when it is started in the middle of an incident. */
#include "tests/unit/helpers/told.h"
#include "analysis/events/event_format.h"

#define EMPTY "# Keyspace\r\n"

static void settle(struct world *w)
{
	for (int second = 0; second < 4; second++)
		tick(w, 1000);
}

static void assert_logged(struct world *w, const char *phrase)
{
	const struct event *e = NULL;

	settle(w);
	assert_int_equal(count_events(w, EVENT_PROBLEM, &e), 1);
	assert_has(e ? e->detail : "", phrase);
}

/* --- an empty master -------------------------------------------------------------------------- */

/*
 * A standalone master that has run for master_uptime_s, and a replica for a minute. Both are empty.
 */
static struct world emptied(int master_uptime_s, int master_offset, int changes,
			    int replicated_bytes)
{
	struct world w = world_new();
	char lines[300];

	target(&w, 21001);
	link_up(&w, 21001);
	snprintf(lines, sizeof(lines),
		 LISTED(0, 21002, 0) "uptime_in_seconds:%d\r\nrdb_changes_since_last_save:0\r\n"
				     "master_repl_offset:%d\r\n" EMPTY,
		 master_uptime_s, master_offset);
	master_info_with(&w, lines);
	link_up(&w, 21002);
	snprintf(lines, sizeof(lines),
		 "uptime_in_seconds:60\r\nrdb_changes_since_last_save:%d\r\n"
		 "total_commands_processed:120\r\ntotal_net_repl_input_bytes:%d\r\n" EMPTY,
		 changes, replicated_bytes);
	replica_info_with(&w, lines);
	return w;
}

static void replicated_bytes_reveal_earlier_data_loss(void **state)
{
	struct world w = emptied(20, 1400, 0, 58000);

	(void)state;
	assert_has(line_of(&w).text,
		   "the master has been empty since its start 20 s ago, and its older replica had");
	assert_string_equal(line_of(&w).least, "21001 may have lost data");
	assert_logged(&w, "its older replica had data");
	world_end(&w);
}

#define FORMER_ID "master_replid2:0000000000000000000000000000000000000007\r\n"

static void a_save_before_a_switchover_does_not_imply_data_loss(void **state)
{
	(void)state;
	for (int has_continued = 0; has_continued < 2; has_continued++) {
		struct world w = world_new();
		char lines[300];

		target(&w, 21001);
		link_up(&w, 21001);
		master_info_with(
		    &w, LISTED(0, 21002, 0) "uptime_in_seconds:20\r\n"
					    "rdb_changes_since_last_save:0\r\n" FORMER_ID EMPTY);
		link_up(&w, 21002);
		snprintf(lines, sizeof(lines),
			 "uptime_in_seconds:60\r\nrdb_changes_since_last_save:0\r\n"
			 "rdb_saves:1\r\n%s" EMPTY,
			 has_continued ? FORMER_ID : "");
		replica_info_with(&w, lines);
		assert_int_equal(group_of(&w, 21001)->loss.since_ms == 0, has_continued);
		world_end(&w);
	}
}

static void pings_and_messages_do_not_imply_data_loss(void **state)
{
	struct world w = emptied(20, 0, 0, 9000);

	(void)state;
	assert_healthy(&w);
	world_end(&w);
	w = emptied(20, 20000, 0, 58000);
	assert_healthy(&w);
	world_end(&w);
}

static void refused_logins_do_not_imply_data_loss(void **state)
{
	static const char young[] =
	    LISTED(0, 21002, 0) "uptime_in_seconds:20\r\nmaster_repl_offset:0\r\n"
				"rdb_changes_since_last_save:0\r\n" EMPTY;
	static const char refused_replica[] =
	    "uptime_in_seconds:60\r\nrdb_changes_since_last_save:0\r\n"
	    "total_commands_processed:20\r\ntotal_net_repl_input_bytes:58000\r\n" EMPTY;
	char lines[400];

	(void)state;
	for (int is_linked = 0; is_linked <= 1; is_linked++) {
		struct world w = world_new();

		target(&w, 21001);
		link_up(&w, 21001);
		snprintf(lines, sizeof(lines), "%s# Errorstats\r\nerrorstat_NOAUTH:count=%d\r\n",
			 young, is_linked * 1700);
		master_info_with(&w, lines);
		link_up(&w, 21002);
		snprintf(lines, sizeof(lines), "master_link_status:%s\r\n%s",
			 is_linked ? "up" : "down", refused_replica);
		info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 0, lines);
		assert_int_equal(group_of(&w, 21001)->loss.since_ms, 0);
		world_end(&w);
	}
}

static void former_master_replicating_empty_node_is_data_loss(void **state)
{
	struct world w = emptied(20, 14, 500, 273);

	(void)state;
	assert_critical(&w, "DATA LOSS",
			"21002 accepted 500 writes as master, and replicates from 21001 now",
			"make 21002 a master again");
	assert_logged(&w, "accepted 500 writes as master");
	assert_int_equal(group_of(&w, 21001)->loss.since_ms, 0);
	world_end(&w);
	w = emptied(90000, 14, 500, 273);
	assert_has(line_of(&w).text, "accepted 500 writes as master");
	world_end(&w);
	/* The node has been a replica for hours. */
	w = emptied(90000, 20000, 50000, 20259);
	assert_healthy(&w);
	world_end(&w);
	/* These writes arrived through replication. */
	w = emptied(20, 14, 500, 17000);
	assert_has(line_of(&w).text, "its older replica had data");
	world_end(&w);
}

/* --- a master that is out of reach ------------------------------------------------------------ */

static void the_sentinels_promoted_21002(struct world *w)
{
	struct sentinel_instance master = instance("mymaster", 21002, SFLAG_MASTER);
	struct sentinel_instance old = instance("old", 21001, SFLAG_SLAVE | SFLAG_S_DOWN);

	master.config_epoch = 1;
	master.role_reported_time_ms = old.role_reported_time_ms = 9000;
	old.s_down_time_ms = 4000;
	old.last_ok_ping_reply_ms = 9000;
	old.info_refresh_ms = 0;
	target(w, 26001);
	link_up(w, 26001);
	infof(w, id_at(w, 26001), INFO_HEAD "uptime_in_seconds:900\r\n", "sentinel", 26001);
	listed(w, ASK_SENTINEL_MASTERS, id_at(w, 26001), NULL, &master, 1);
	listed(w, ASK_SENTINEL_REPLICAS, id_at(w, 26001), "mymaster", &old, 1);
	link_up(w, 21002);
	infof(w, id_at(w, 21002),
	      INFO_HEAD "uptime_in_seconds:900\r\nrole:master\r\nconnected_slaves:0\r\n"
			"second_repl_offset:700\r\nmaster_replid2:" CID5 "\r\n",
	      "standalone", 21002);
}

static void old_master_refusing_password_is_critical(void **state)
{
	struct link_facts facts = {.state = LINK_AUTH_ERROR, .cause = LINK_CAUSE_OTHER};
	struct world w = world_new();
	struct observation o;

	(void)state;
	the_sentinels_promoted_21002(&w);
	o = observe(&w, ASK_LINK, id_at(&w, 21001));
	o.u.link = &facts;
	o.error = ERROR_WRONGPASS;
	apply(&w, &o);
	assert_critical(&w, "CRITICAL",
			"old master 21001 refuses our password, and may still accept writes",
			"stop the old master 21001");
	world_end(&w);
}

static struct world two_masters_dead(const char *replica_lines)
{
	struct world w = world_new();

	target(&w, 7001);
	link_up(&w, 7001);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, "");
	cluster_nodes(&w, 7001,
		      LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460")
			  LINE_MASTER(CID2, 7002, "", ",fail?", 2, " 5461-10922")
			      LINE_MASTER(CID3, 7003, "", ",fail?", 3, " 10923-16383")
				  LINE_SLAVE(CID5, 7005, "", "", CID2, 2)
				      LINE_SLAVE(CID6, 7006, "", "", CID3, 3));
	for (int port = 7005; port <= 7006; port++) {
		link_refused(&w, port - 3);
		link_up(&w, port);
		info_replica_as(&w, id_at(&w, port), "cluster", port, HOST, port - 3, 100,
				replica_lines);
	}
	for (int port = 7005; port <= 7006; port++)
		cluster_info(&w, port, false, 3);
	tick(&w, 5000);
	cluster_info(&w, 7001, false, 3);
	return w;
}

static void replicas_are_promoted_before_unseen_masters_start(void **state)
{
	struct world w = two_masters_dead(INFO_UNLINKED "aof_enabled:1\r\n");

	(void)state;
	assert_critical(&w, "CLUSTER DOWN", "all keys are refused",
			"promote 7005 and 7006 with TAKEOVER");
	world_end(&w);
	w = two_masters_dead(INFO_UNLINKED "aof_enabled:0\r\n");
	assert_lacks(line_of(&w).todo, "start");
	world_end(&w);
}

/* --- lasting problems are logged -------------------------------------------------------------- */

static void links_that_were_lost_are_in_the_log(void **state)
{
	struct world w = listed_world();

	(void)state;
	master_info_with(&w, "uptime_in_seconds:40\r\nsync_full:2\r\nsync_partial_ok:16\r\n");
	assert_logged(&w, "lost its replicas 8 times");
	world_end(&w);
}

static void a_full_disk_is_in_the_log(void **state)
{
	struct world w = listed_world();

	(void)state;
	replica_info_with(&w, "rdb_last_bgsave_status:err\r\n");
	for (int port = 26001; port <= 26003; port++)
		replicas(&w, port, 21002, SFLAG_S_DOWN, 21003, 0);
	assert_logged(&w, "21002 cannot write to its disk");
	world_end(&w);
}

static void a_half_open_slot_is_in_the_log(void **state)
{
	struct world w = cluster_world();

	(void)state;
	for (int round = 0; round < 2; round++) {
		tick(&w, 1500);
		cluster_nodes(
		    &w, 7003,
		    LINE_MASTER(CID3, 7003, "myself,", "", 3, " 10923-16383 [12182->-" CID1 "]"));
		tick(&w, 1500);
		cluster_nodes(&w, 7001, LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460"));
	}
	assert_logged(&w, "slot 12182 is half-open");
	cluster_nodes(&w, 7003, LINE_MASTER(CID3, 7003, "myself,", "", 3, " 10923-16383"));
	for (int i = 0; i < 3; i++)
		tick(&w, 1000);
	char sentence[EVENT_DESCRIPTION_BYTES];
	const struct event_log *log = model_events(w.m);

	event_describe(w.m, event_log_at(log, event_log_count(log) - 1), sentence);
	assert_has(sentence, "resolved: slot 12182 is half-open");
	world_end(&w);
}

static void a_node_that_refuses_its_clients_is_in_the_log(void **state)
{
	struct world w = cluster_world();

	(void)state;
	cluster_info(&w, 7003, false, 3);
	assert_logged(&w, "(127.0.0.1:7003) reports cluster_state:fail");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(replicated_bytes_reveal_earlier_data_loss),
	    cmocka_unit_test(refused_logins_do_not_imply_data_loss),
	    cmocka_unit_test(a_save_before_a_switchover_does_not_imply_data_loss),
	    cmocka_unit_test(pings_and_messages_do_not_imply_data_loss),
	    cmocka_unit_test(former_master_replicating_empty_node_is_data_loss),
	    cmocka_unit_test(old_master_refusing_password_is_critical),
	    cmocka_unit_test(replicas_are_promoted_before_unseen_masters_start),
	    cmocka_unit_test(links_that_were_lost_are_in_the_log),
	    cmocka_unit_test(a_full_disk_is_in_the_log),
	    cmocka_unit_test(a_half_open_slot_is_in_the_log),
	    cmocka_unit_test(a_node_that_refuses_its_clients_is_in_the_log),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
