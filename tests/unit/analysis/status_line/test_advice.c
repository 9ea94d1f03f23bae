/* Tests the status line in situations where the obvious advice would be harmful or useless. */
#include "tests/unit/helpers/kept_world.h"
#include "analysis/replication/data_loss.h"
#include "tests/unit/helpers/told.h"

#include "tests/unit/helpers/config_said.h"
#include "analysis/events/event_format.h"
#include "model/failover/failovers.h"
#include "analysis/failover/readiness.h"

#define KEYS(count) "# Keyspace\r\ndb0:keys=" #count ",expires=0\r\n"

static struct readiness ready_of(const struct world *w)
{
	struct readiness r;

	readiness_of(w->m, only_deployment(w)->groups[0], w->now, &r);
	return r;
}

/* --- consequences of a failover --------------------------------------------------------------- */

static void undersized_candidate_is_reported(void **state)
{
	struct world w = one_candidate();

	(void)state;
	replica_info_with(&w, "used_memory:34000000\r\nmaxmemory:21000000\r\n"
			      "maxmemory_policy:noeviction\r\n");
	assert_warning(
	    &w,
	    "if 21001 fails, 21002 is promoted, but would refuse every write: its maxmemory "
	    "is 20 MB (noeviction), but the data takes 32 MB",
	    "at 21002: raise its maxmemory first");
	assert_int_equal(ready_of(&w).verdict, READY_DOUBTFUL);
	world_end(&w);
}

#define SOME_KEYS_HELD "# Keyspace\r\ndb0:keys=300,expires=0,avg_ttl=0\r\n"

static void master_dies_without_aof(struct world *w)
{
	master_info_with(w, "aof_enabled:0\r\n" SOME_KEYS_HELD);
	link_refused(w, 21001);
	tick(w, 4000);
	for (int port = 26001; port <= 26003; port++)
		masters(w, port, 21001, 0, SFLAG_S_DOWN | SFLAG_O_DOWN);
}

static void start_is_not_advised_if_it_would_wipe_replicas(void **state)
{
	struct sentinel_instance first = good(21002), second = good(21003);
	struct world w = one_candidate();

	(void)state;
	replica_info_with(&w, SOME_KEYS_HELD);
	master_dies_without_aof(&w);
	first.flags |= SFLAG_DISCONNECTED;
	second.flags |= SFLAG_DISCONNECTED;
	for (int port = 26001; port <= 26003; port++)
		lists(&w, port, first, second);
	assert_critical(&w, "NO MASTER", "cannot be promoted", "");
	assert_lacks(line_of(&w).todo, "start");

	link_state(&w, id_at(&w, 21002), LINK_SILENT, "no reply within 2 s");
	link_refused(&w, 21003);
	first.flags |= SFLAG_S_DOWN;
	second.flags |= SFLAG_S_DOWN;
	tick(&w, 4000);
	for (int port = 26001; port <= 26003; port++)
		lists(&w, port, first, second);
	assert_string_equal(line_of(&w).todo, "unblock 21002, which may have the best data");
	link_refused(&w, 21002);
	assert_has(printed_plan(&w), "start 127.0.0.1:21002");
	assert_string_equal(line_of(&w).hold, "do not start 21001 yet");
	world_end(&w);
}

static void start_is_not_advised_while_unseen_replica_hangs(void **state)
{
	struct world w = world_new();

	(void)state;
	target(&w, 26001);
	link_up(&w, 26001);
	info_sentinel(&w, id_at(&w, 26001), 26001);
	masters(&w, 26001, 21001, 0, SFLAG_S_DOWN | SFLAG_O_DOWN);
	replicas(&w, 26001, 21002, SFLAG_S_DOWN, 21003, SFLAG_S_DOWN);
	link_refused(&w, 21001);
	link_refused(&w, 21003);
	link_state(&w, id_at(&w, 21002), LINK_SILENT, "no reply within 2 s");
	tick(&w, 3000);
	assert_has(printed_plan(&w), "unblock 127.0.0.1:21002");
	assert_has(printed_plan(&w), "do not start 127.0.0.1:21001 yet");
	world_end(&w);
}

static void loading_candidate_blocks_failover(void **state)
{
	struct world w = one_candidate();

	(void)state;
	replica_info_with(&w, "loading:1\r\nloading_loaded_perc:1\r\n");
	w.now += 100;
	replica_info_with(&w, "loading:1\r\nloading_loaded_perc:2\r\nloading_eta_seconds:30\r\n");
	assert_warning(&w, "21002 is loading: 2 %, 30 s left; no automatic failover",
		       "wait about 30 s for 21002 to load");
	world_end(&w);
}

static void loading_master_gets_advice_to_wait_or_stop(void **state)
{
	struct world w = one_candidate();
	struct verdict v;

	(void)state;
	master_info_with(&w, "loading:1\r\nloading_loaded_perc:1\r\n");
	tick(&w, 100);
	master_info_with(&w, "loading:1\r\nloading_loaded_perc:2\r\nloading_eta_seconds:50\r\n");
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 5000,
			"master_link_status:down\r\nmaster_link_down_since_seconds:20\r\n");
	assert_critical(&w, "NO SERVICE",
			"21001 is loading its data: 2 %, 50 s left, which triggers no failover",
			"wait about 50 s for 21001 to load, or stop it and promote 21002");
	assert_has(line_of(&w).brief, "21001 is loading");
	assert_string_equal(line_of(&w).least, "21001 is loading");
	health_node(w.m, node_at(&w, 21002), w.now, &v);
	assert_string_equal(v.text, "waits for its master, which loads its data");
	world_end(&w);
}

static void no_failover_warning_is_appended_to_other_problem(void **state)
{
	struct world w = listed_world();

	(void)state;
	link_lost(&w, 26002);
	link_lost(&w, 26003);
	tick(&w, 3000);
	for (int second = 0; second < 4; second++) {
		char lines[60];

		tick(&w, 1000);
		snprintf(lines, sizeof(lines), "# Errorstats\r\nerrorstat_NOAUTH:count=%d\r\n",
			 second * 10);
		master_info_with(&w, lines);
	}
	assert_has(line_of(&w).text, "a client has no password");
	assert_has(line_with_facts(&w).text, "; no automatic failover: 2 of 3 Sentinels are down");
	assert_lacks(line_of(&w).text, "no automatic failover");
	world_end(&w);
}

static void no_failover_warning_names_the_shard(void **state)
{
	struct world w = cluster_world();

	(void)state;
	link_lost(&w, 7004);
	tick(&w, 3000);
	assert_has(line_of(&w).text, "; no automatic failover of 7001: no replica is up");
	world_end(&w);
}

static void replicas_start_before_a_master_with_unknown_files(void **state)
{
	struct world w = listed_world();

	(void)state;
	for (int port = 21001; port <= 21003; port++)
		link_refused(&w, port);
	tick(&w, 6000);
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, 21001, 0, SFLAG_S_DOWN | SFLAG_DISCONNECTED);
	assert_has(line_of(&w).text, "no automatic failover: no replica is up");
	assert_has(printed_plan(&w), "start 127.0.0.1:21002 and 127.0.0.1:21003");
	assert_string_equal(line_of(&w).hold, "do not start 21001 yet");
	world_end(&w);
}

static void foreign_sentinels_are_reported_but_not_contacted(void **state)
{
	struct world w = listed_world();
	struct sentinel_hello hello = {.sentinel = at_host(HOST, 26009),
				       .master = at_host(HOST, 21001),
				       .master_name = "mymaster"};
	struct observation o = observe(&w, ASK_SENTINEL_HELLO, id_at(&w, 21001));

	(void)state;
	o.u.hello = &hello;
	apply(&w, &o);
	assert_healthy(&w);
	strcpy(hello.master_name, "old");
	apply(&w, &o);
	assert_has(line_of(&w).text, "other Sentinels watch 21001 too, as old instead of mymaster");
	assert_has(line_of(&w).todo, "retire the other name (old is at 127.0.0.1:26009)");
	/* redoubt does not connect to foreign Sentinels, which must not get its password. */
	assert_null(find_at(&w, HOST, 26009));
	world_end(&w);
}

static void old_master_with_changed_password_is_critical(void **state)
{
	struct link_facts facts = {.state = LINK_AUTH_ERROR, .cause = LINK_CAUSE_OTHER};
	struct world w = listed_world();
	struct observation o = observe(&w, ASK_LINK, id_at(&w, 21001));
	struct sentinel_instance old = good(21001);

	(void)state;
	o.u.link = &facts;
	o.error = ERROR_WRONGPASS;
	apply(&w, &o);
	tick(&w, 5000);
	message(&w, 26001, "+odown", ABOUT_MASTER);
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	old.flags |= SFLAG_S_DOWN;
	for (int port = 26001; port <= 26003; port++) {
		message(&w, port, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
		masters(&w, port, 21002, 1, 0);
		lists(&w, port, old, good(21003));
	}
	info_master(&w, 21002, 5000, LISTED(0, 21003, 5000));
	assert_critical(&w, "CRITICAL",
			"old master 21001 refuses our password, and may still accept writes",
			"stop the old master 21001");
	world_end(&w);
}

static void backup_is_advised_if_only_old_master_has_keys(void **state)
{
	struct world w = listed_world();

	(void)state;
	info_master(&w, 21001, 90000, KEYS(500));
	tick(&w, 6000);
	for (int port = 26001; port <= 26003; port++) {
		message(&w, port, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
		masters(&w, port, 21002, 1, 0);
		lists(&w, port, good(21001), good(21003));
	}
	infof(&w, id_at(&w, 21002),
	      INFO_HEAD "role:master\r\nmaster_replid:%040d\r\n# Keyspace\r\n", "standalone", 21002,
	      2);
	assert_critical(&w, "DATA LOSS", "old master 21001 still has them",
			"stop writes to 21001, and back it up NOW");
	assert_int_equal(line_of(&w).key, HEADLINE_NO_KEY);
	world_end(&w);
}

static void only_a_replica_that_loads_its_own_files_is_backed_up(void **state)
{
	(void)state;
	for (int is_resync = 0; is_resync <= 1; is_resync++) {
		struct world w = listed_world();
		char load[200];

		info_master(&w, 21001, 90000, KEYS(500));
		info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 90000,
				INFO_LINKED "aof_enabled:1\r\n" KEYS(500));
		tick(&w, 1000);
		infof(&w, id_at(&w, 21001),
		      INFO_HEAD "role:master\r\nmaster_replid:%040d\r\n" KEYS(0), "standalone", 7,
		      2);
		snprintf(load, sizeof(load),
			 "master_link_status:down\r\nloading:1\r\nmaster_sync_in_progress:%d\r\n",
			 is_resync);
		info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 90000,
				load);
		infof(&w, id_at(&w, 21003),
		      INFO_HEAD "role:slave\r\nmaster_host:" HOST
				"\r\nmaster_port:21001\r\n" INFO_LINKED
				"master_replid:%040d\r\n" KEYS(0),
		      "standalone", 21003, 2);
		assert_int_equal(strstr(line_of(&w).todo, "back up") != NULL, !is_resync);
		world_end(&w);
	}
}

static void failback_to_resyncing_old_master_is_not_offered(void **state)
{
	struct world w = listed_world();

	(void)state;
	info_master(&w, 21001, 90000, KEYS(500));
	tick(&w, 6000);
	for (int port = 26001; port <= 26003; port++) {
		message(&w, port, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
		masters(&w, port, 21002, 1, 0);
		lists(&w, port, good(21001), good(21003));
	}
	infof(&w, id_at(&w, 21002),
	      INFO_HEAD "role:master\r\nmaster_replid2:%040d\r\nmaster_replid:%040d\r\nsecond_repl_"
			"offset:5001\r\n" KEYS(100),
	      "standalone", 21002, 1, 2);
	infof(&w, id_at(&w, 21001),
	      INFO_HEAD
	      "role:slave\r\nmaster_host:127.0.0.1\r\nmaster_port:21002\r\n"
	      "master_link_status:down\r\nmaster_replid:%040d\r\nslave_repl_offset:90000\r\n" KEYS(
		  500),
	      "standalone", 21001, 1);
	assert_int_not_equal(line_of(&w).key, HEADLINE_FAILOVER);

	tick(&w, 2000);
	info_replica(&w, 21003, 21002, 5000);
	/* No backup is needed while redoubt has all of the missing writes. */
	const struct group *g = model_group(w.m, model_node(w.m, id_at(&w, 21002))->group_id);
	struct data_loss loss;

	assert_true(data_loss_of(w.m, g, w.now, &loss));
	report_lost_writes(&w, LOST_WRITES_ALL_KEPT, 400);
	assert_false(data_loss_of(w.m, g, w.now, &loss));
	report_lost_writes(&w, LOST_WRITES_DISMISSED, 400);
	assert_int_equal(data_loss_verdict(w.m, g, (char[SENTENCE_BYTES]){0}), VERDICT_LOST);
	world_end(&w);
}

/* --- standalone replication ------------------------------------------------------------------- */

static struct world lone_master(const char *lines)
{
	struct world w = world_new();

	target(&w, 21001);
	link_up(&w, 21001);
	master_info_with(&w, lines);
	tick(&w, 6000);
	return w;
}

static struct world with_replica(void)
{
	struct world w = lone_master(LISTED(0, 21002, 5000));

	link_up(&w, 21002);
	replica_info_with(&w, "");
	return w;
}

static void promotion_is_not_offered_while_master_hangs(void **state)
{
	struct world w = with_replica();

	(void)state;
	apply_config_reply(&w, 21001, "repl-ping-replica-period", "10");
	link_state(&w, id_at(&w, 21001), LINK_SILENT, "no reply within 2 s");
	tick(&w, 14000);
	replica_info_with(&w, "master_last_io_seconds_ago:14\r\n");
	assert_critical(&w, "NO ANSWER", "21001 hangs for 14 s",
			"unblock 21001, or stop it before you promote");
	assert_int_equal(line_of(&w).key, HEADLINE_NO_KEY);
	link_refused(&w, 21001);
	tick(&w, 1000);
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 5000,
			INFO_UNLINKED);
	assert_int_equal(line_of(&w).key, HEADLINE_FAILOVER);
	world_end(&w);
}

static void replicate_from_foreign(struct world *w, const char *lines)
{
	for (int second = 0; second < 3; second++) {
		tick(w, 1000);
		info_replica_as(w, id_at(w, 21001), "standalone", 21001, HOST, 21009, 0, lines);
	}
}

static void replication_from_foreign_master_is_data_loss(void **state)
{
	struct world w = lone_master(KEYS(500));

	(void)state;
	replicate_from_foreign(&w, KEYS(3));
	assert_critical(&w, "DATA LOSS",
			"21001 was master with 500 keys, and replicates from 21009",
			"make 21001 a master again");
	assert_int_equal(events_of(&w, EVENT_CAPTURED), 1);
	world_end(&w);
	/* An empty master that becomes a replica is just a new server joining a group. */
	w = lone_master("# Keyspace\r\n");
	replicate_from_foreign(&w, "");
	assert_int_equal(events_of(&w, EVENT_CAPTURED), 0);
	world_end(&w);
	/* The new master is the former replica, under an address that redoubt does not know. */
	w = lone_master("master_replid:" CID5 "\r\n" KEYS(500));
	replicate_from_foreign(&w, "master_replid2:" CID5 "\r\n");
	assert_int_equal(events_of(&w, EVENT_CAPTURED), 0);
	world_end(&w);
}

static void replicate_with_replid(struct world *w, const char *replid)
{
	for (int second = 0; second < 3; second++) {
		tick(w, 1000);
		infof(w, id_at(w, 21001),
		      INFO_HEAD "role:slave\r\nmaster_host:" HOST
				"\r\nmaster_port:21009\r\n" INFO_UNLINKED
				"master_replid:%s\r\n" KEYS(500),
		      "standalone", 21001, replid);
	}
}

static void unreachable_foreign_master_is_not_yet_data_loss(void **state)
{
	struct world w = lone_master("master_replid:" CID5 "\r\n" KEYS(500));

	(void)state;
	replicate_with_replid(&w, CID5);
	assert_critical(&w, "NO WRITES", "its 500 keys are lost once that works",
			"make 21001 a master again");
	replicate_with_replid(&w, CID4);
	assert_critical(&w, "CRITICAL", "may lack its 500 keys", "make 21001 a master again");
	link_refused(&w, 21009);
	for (int second = 0; second < 5; second++) {
		tick(&w, 1000);
		master_info_with(&w, KEYS(500));
	}
	assert_null(find_at(&w, HOST, 21009));
	world_end(&w);
}

static void master_restarted_as_empty_replica_reports_lost_keys(void **state)
{
	struct world w = listed_world();

	(void)state;
	master_info_with(&w, KEYS(329));
	info_replica_as(&w, id_at(&w, 21001), "standalone", 999, HOST, 21002, 1,
			INFO_UNLINKED "uptime_in_seconds:0\r\n# Keyspace\r\n");
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 5000,
			"master_link_status:down\r\nmaster_link_down_since_seconds:1\r\nuptime_in_"
			"seconds:90\r\n" KEYS(339));
	assert_has(line_of(&w).text, "lost at least 339 keys");
	world_end(&w);
}

static void replication_loop_advises_promotion_only_if_safe(void **state)
{
	struct world w = listed_world();

	(void)state;
	tick(&w, 5000);
	info_replica(&w, 21001, 21002, 5000);
	assert_string_equal(line_of(&w).todo, "");
	tick(&w, 2000);
	assert_critical(&w, "NO WRITES", "replicates from its own replica 21002",
			"promote 21001 without the Sentinels");
	info_replica(&w, 21001, 21002, 100); /* restarted from an old dump */
	assert_lacks(line_of(&w).todo, "REPLICAOF NO ONE");
	info_replica(&w, 21001, 21002, 5000);
	info_master(&w, 21003, 5000, "");
	assert_lacks(line_of(&w).todo, "REPLICAOF NO ONE");
	world_end(&w);
}

/* 21003 dies, and some seconds later a master runs at its address. */
static struct world with_another_server(bool is_dropped)
{
	struct sentinel_instance stays = good(21002);
	struct world w = listed_world();

	link_refused(&w, 21003);
	tick(&w, 1000);
	for (int port = 26001; is_dropped && port <= 26003; port++)
		listed(&w, ASK_SENTINEL_REPLICAS, id_at(&w, port), "mymaster", &stays, 1);
	tick(&w, 10000);
	link_up(&w, 21003);
	infof(&w, id_at(&w, 21003),
	      INFO_HEAD "uptime_in_seconds:1\r\n# Replication\r\nrole:master\r\n", "standalone",
	      999);
	return w;
}

static void a_server_at_the_port_of_a_dropped_replica_is_left_alone(void **state)
{
	struct world w = with_another_server(false);

	(void)state;
	info_master(&w, 21001, 5000, "");
	assert_has(line_of(&w).text, "21003 is back, and rejoins as a replica");
	world_end(&w);

	w = with_another_server(true);
	assert_int_equal(line_of(&w).key, HEADLINE_NO_KEY);
	tick(&w, 1000);
	assert_null(find_at(&w, HOST, 21003));
	world_end(&w);
}

static void deleted_slot_advises_assigning_it(void **state)
{
	struct cluster_info_facts facts = {
	    .slots_assigned = SLOT_COUNT - 1, .size = 3, .current_epoch = 3};
	struct world w = cluster_world();
	struct observation o;

	(void)state;
	tick(&w, 5000);
	cluster_nodes(&w, 7001,
		      LINE_MASTER(CID1, 7001, "myself,", "", 1, " 1-5460")
			  LINE_MASTER(CID2, 7002, "", "", 2, " 5461-10922")
			      LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16383"));
	o = observe(&w, ASK_CLUSTER_INFO, id_at(&w, 7001));
	o.u.cluster_info = &facts;
	apply(&w, &o);
	assert_critical(&w, "CRITICAL", "refuses its clients: it knows no owner of 1 slot",
			"if unintended, give the slot to the master");
	world_end(&w);
}

static void restarts_with(struct world *w, const char *lines)
{
	infof(w, id_at(w, 21001), INFO_HEAD "# Replication\r\nrole:master\r\n%s# Keyspace\r\n",
	      "standalone", 7, lines);
}

static void unloaded_dump_advises_backup(void **state)
{
	struct world w = lone_master("aof_enabled:0\r\nrdb_saves:1\r\n" KEYS(5000));

	(void)state;
	restarts_with(&w, "aof_enabled:1\r\nrdb_saves:0\r\n");
	assert_critical(&w, "DATA LOSS", "with appendonly yes, dump.rdb was not loaded",
			"back up dump.rdb NOW");
	restarts_with(&w, "aof_enabled:1\r\nrdb_saves:1\r\n");
	assert_critical(&w, "DATA LOSS", "a restart ", "restore a backup");
	world_end(&w);
}

static void incompatible_replica_gets_upgrade_advice(void **state)
{
	struct world w = with_replica();

	(void)state;
	info_text(&w, id_at(&w, 21001),
		  "redis_version:8.0.6\r\nredis_mode:standalone\r\nrole:master\r\n");
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 0, INFO_UNLINKED);
	assert_has(line_of(&w).text, "Redis 7.0.15 cannot load the data of Redis 8.0.6");
	assert_string_equal(line_of(&w).todo, "run Redis 8.0.6 at 21002");
	world_end(&w);
}

/* --- a cluster -------------------------------------------------------------------------------- */

#define MASTER_A(my) LINE_MASTER(CID1, 7001, my, "", 1, " 0-5460")
#define MASTER_B(my) LINE_MASTER(CID2, 7002, my, "", 2, " 5461-10922")
#define MASTER_C(my) LINE_MASTER(CID3, 7003, my, "", 3, " 10923-16383")

/* Nodes 7001 to 7001 + count - 1, all masters. */
static struct world cluster_of(int count, const char *lines)
{
	struct world w = world_new();

	target(&w, 7001);
	link_up(&w, 7001);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, "");
	cluster_nodes(&w, 7001, lines);
	for (int port = 7001; port < 7001 + count; port++) {
		link_up(&w, port);
		info_master_as(&w, id_at(&w, port), "cluster", port, 100, "");
		cluster_info(&w, port, true, 3);
	}
	return w;
}

static void changed_addresses_advise_cluster_meet(void **state)
{
	struct world w = cluster_of(3, MASTER_A("myself,") MASTER_B("") MASTER_C(""));

	(void)state;
	cluster_nodes(&w, 7002, MASTER_A("") MASTER_B("myself,") MASTER_C(""));
	cluster_nodes(&w, 7003, MASTER_A("") MASTER_B("") MASTER_C("myself,"));
	cluster_nodes(&w, 7001,
		      MASTER_A("myself,") LINE_MASTER(CID2, 6002, "", ",fail?", 2, " 5461-10922")
			  LINE_MASTER(CID3, 6003, "", ",fail?", 3, " 10923-16383"));
	for (int port = 7001; port <= 7003; port++)
		cluster_info(&w, port, false, 3);
	assert_critical(&w, "CLUSTER DOWN", "masters have new addresses",
			"rejoin 7002 and 7003 with CLUSTER MEET");
	assert_has(printed_plan(&w), "-p 7001 CLUSTER MEET 127.0.0.1 7002 && cli -e -h 127.0.0.1 "
				     "-p 7001 CLUSTER MEET 127.0.0.1 7003");
	for (int second = 0; second < 4; second++)
		tick(&w, 1000);
	assert_int_equal(events_of(&w, EVENT_PROBLEM), 1);
	world_end(&w);
}

static struct world two_lone_nodes(const char *second_line)
{
	struct world w = cluster_of(1, MASTER_A("myself,"));

	target(&w, 7002);
	link_up(&w, 7002);
	info_master_as(&w, id_at(&w, 7002), "cluster", 7002, 100, "");
	cluster_nodes(&w, 7002, second_line);
	cluster_info(&w, 7001, false, 1);
	cluster_info(&w, 7002, false, 1);
	return w;
}

static const struct plan_step *only_step(const struct world *w, int port)
{
	const struct recovery_plan *plan =
	    recovery_plan_of(w->m, model_deployment(w->m, node_at(w, port)->deployment_id), w->now);

	assert_int_equal(plan->step_count, 1);
	return plan->steps;
}

static void lone_nodes_meet_unless_they_share_slots(void **state)
{
	struct world w = two_lone_nodes(MASTER_B("myself,"));

	(void)state;
	assert_int_equal(only_step(&w, 7001)->kind, PLAN_MEET);
	assert_int_equal(only_step(&w, 7002)->servers->target_id, id_at(&w, 7001));
	world_end(&w);
	w = two_lone_nodes(LINE_MASTER(CID2, 7002, "myself,", "", 0, " 5460-6000"));
	assert_int_equal(only_step(&w, 7001)->about.kind, PROBLEM_PARTS_OVERLAP);
	world_end(&w);
}

/* Each target reports its state before the targets are merged into one cluster. */
static void changed_addresses_are_found_in_any_reply_order(void **state)
{
#define AWAY(id, port, epoch, slots) LINE_MASTER(id, port, "", ",fail?", epoch, slots)
	static const char *const lines[] = {
	    MASTER_A("myself,") AWAY(CID2, 6002, 2, " 5461-10922")
		AWAY(CID3, 6003, 3, " 10923-16383"),
	    AWAY(CID1, 6001, 1, " 0-5460") MASTER_B("myself,") AWAY(CID3, 6003, 3, " 10923-16383"),
	    AWAY(CID1, 6001, 1, " 0-5460") AWAY(CID2, 6002, 2, " 5461-10922") MASTER_C("myself,")};
#undef AWAY

	(void)state;
	for (int first = 0; first < 3; first++) {
		struct world w = world_new();

		for (int port = 7001; port <= 7003; port++) {
			target(&w, port);
			link_up(&w, port);
			info_master_as(&w, id_at(&w, port), "cluster", port, 100, "");
			cluster_info(&w, port, false, 3);
		}
		for (int i = first; i < first + 3; i++)
			cluster_nodes(&w, 7001 + i % 3, lines[i % 3]);
		assert_critical(&w, "CLUSTER DOWN", "masters have new addresses", "CLUSTER MEET");
		world_end(&w);
	}
}

/*
 * After a reshard the emptied master becomes a replica; then a stale reply gives it a slot again.
 */
static void a_master_with_slots_keeps_its_shard(void **state)
{
	struct world w = cluster_of(2, LINE_SLAVE(CID1, 7001, "myself,", "", CID2, 2)
					   LINE_MASTER(CID2, 7002, "", "", 2, " 0-16383"));
	uint32_t shard = node_at(&w, 7002)->group_id;

	(void)state;
	assert_int_equal(node_at(&w, 7001)->group_id, shard);
	cluster_nodes(&w, 7001,
		      LINE_MASTER(CID1, 7001, "myself,", "", 3, " 0")
			  LINE_MASTER(CID2, 7002, "", "", 2, " 1-16383"));
	assert_int_equal(node_at(&w, 7002)->group_id, shard);
	assert_int_equal(model_failover_count(w.m), 0);
	world_end(&w);
}

static void start_is_advised_for_pfail_masters(void **state)
{
	struct world w = cluster_of(3, MASTER_A("myself,") MASTER_B("") MASTER_C(""));

	(void)state;
	link_refused(&w, 7002);
	link_refused(&w, 7003);
	tick(&w, 5000);
	cluster_nodes(&w, 7001,
		      MASTER_A("myself,") LINE_MASTER(CID2, 7002, "", ",fail?", 2, " 5461-10922")
			  LINE_MASTER(CID3, 7003, "", ",fail?", 3, " 10923-16383"));
	cluster_info(&w, 7001, false, 3);
	assert_critical(&w, "CLUSTER DOWN", "all keys are refused", "start 7002 and 7003");
	world_end(&w);
}

static void restart_is_preferred_to_promoting_empty_replica(void **state)
{
	struct world w = cluster_world();

	(void)state;
	link_refused(&w, 7001);
	tick(&w, 5000);
	info_replica_as(
	    &w, id_at(&w, 7004), "cluster", 7004, HOST, 7001, 1,
	    "master_link_status:down\r\nmaster_link_down_since_seconds:-1\r\n# Keyspace\r\n");
	cluster_nodes(&w, 7002,
		      LINE_MASTER(CID1, 7001, "", ",fail", 1, " 0-5460") MASTER_B("myself,")
			  MASTER_C("") LINE_SLAVE(CID4, 7004, "", "", CID1, 1)
			      LINE_SLAVE(CID5, 7005, "", "", CID2, 2)
				  LINE_SLAVE(CID6, 7006, "", "", CID3, 3));
	for (int port = 7002; port <= 7003; port++)
		cluster_info(&w, port, false, 3);
	assert_critical(&w, "CLUSTER DOWN", "all keys are refused", "start 7001");
	assert_int_equal(line_of(&w).key, HEADLINE_NO_KEY);
	world_end(&w);
}

static void restart_is_preferred_to_promoting_old_master(void **state)
{
	struct sentinel_instance old = good(21002), other = good(21003);
	struct world w = one_candidate();

	(void)state;
	master_info_with(&w, "aof_enabled:1\r\n" SOME_KEYS_HELD);
	link_refused(&w, 21001);
	link_refused(&w, 21003);
	tick(&w, 4000);
	info_master(&w, 21002, 10, "");
	old.role_reported = ROLE_MASTER;
	other.flags |= SFLAG_S_DOWN;
	for (int port = 26001; port <= 26003; port++) {
		masters(&w, port, 21001, 0, SFLAG_S_DOWN | SFLAG_O_DOWN);
		lists(&w, port, old, other);
	}
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	for (int port = 26001; port <= 26003; port++)
		message(&w, port, "+vote-for-leader", "0000000000000000000000000000000000026001 1");
	message(&w, 26001, "-failover-abort-no-good-slave", ABOUT_MASTER);
	assert_critical(&w, "NO MASTER", "the last attempt failed", "stop the second master 21002");
	link_refused(&w, 21002);
	tick(&w, 3000);
	assert_lacks(line_of(&w).todo, "promote");
	assert_int_equal(line_of(&w).key, HEADLINE_NO_KEY);
	world_end(&w);
}

static void cluster_up_event_counts_unserved_slots(void **state)
{
	struct world w = cluster_of(3, MASTER_A("myself,") MASTER_B("") MASTER_C(""));
	const struct event *up = NULL;

	(void)state;
	link_refused(&w, 7003);
	cluster_nodes(&w, 7001,
		      MASTER_A("myself,") MASTER_B("")
			  LINE_MASTER(CID3, 7003, "", ",fail", 3, " 10923-16383"));
	for (int i = 0; i < 4; i++)
		cluster_info(&w, 7001 + i % 2, i >= 2, 3);
	assert_int_equal(count_events(&w, EVENT_CLUSTER_UP, &up), 1);
	assert_string_equal(up->detail, "but 5461 slots are still down");
	world_end(&w);
}

static void a_replaced_master_that_loads_is_no_outage(void **state)
{
	struct world w = cluster_of(4, MASTER_A("myself,") MASTER_B("") MASTER_C("")
					   LINE_MASTER(CID4, 7004, "", ",fail", 0, ""));

	(void)state;
	infof(&w, id_at(&w, 7004), INFO_HEAD "role:master\r\nloading:1\r\n", "cluster", 7004);
	assert_int_equal(line_of(&w).health, HEALTH_WARNING);
	assert_has(line_of(&w).text, "7004 is loading");
	world_end(&w);
}

static void missing_announced_hostname_is_critical(void **state)
{
	struct world w = cluster_world();

	(void)state;
	assert_in_range(server_config_poll_interval_ms(w.m, node_at(&w, 7001), CONFIG_ENDPOINTS), 1,
			1000);
	apply_config_reply(&w, 7002, "cluster-preferred-endpoint-type", "hostname");
	assert_critical(&w, "CRITICAL", "clients are redirected to \"?\": 7002",
			"cluster-announce-hostname");
	/* The affected node's setting is polled every second, so that a fix shows quickly. */
	for (int i = 0; i < 3; i++) {
		tick(&w, 1000);
		assert_in_range(
		    server_config_poll_interval_ms(w.m, node_at(&w, 7002), CONFIG_ENDPOINTS), 1,
		    1000);
	}
	world_end(&w);
}

static void single_voting_master_has_no_automatic_failover(void **state)
{
	struct world w = cluster_of(2, LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-16383")
					   LINE_MASTER(CID2, 7002, "", "", 2, ""));

	(void)state;
	assert_string_equal(line_of(&w).text, "all keys are served by 1 master");
	cluster_nodes(&w, 7002,
		      LINE_MASTER(CID1, 7001, "", "", 1, " 0-16383")
			  LINE_SLAVE(CID2, 7002, "myself,", "", CID1, 1));
	info_replica_as(&w, id_at(&w, 7002), "cluster", 7002, HOST, 7001, 100, INFO_LINKED);
	assert_warning(&w, "no automatic failover: only 1 master has slots and a vote",
		       "spread the slots over 3 masters or more");
	world_end(&w);
}

static void replica_without_nodes_conf_is_reported(void **state)
{
	struct world w = cluster_of(3, MASTER_A("myself,") MASTER_B("") MASTER_C("") CID4
				    " :0@0 slave,noaddr " CID1 " 0 0 1 disconnected\n");

	(void)state;
	assert_has(line_of(&w).text, "7001 has lost its replica: a new node runs at that address");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(undersized_candidate_is_reported),
	    cmocka_unit_test(start_is_not_advised_if_it_would_wipe_replicas),
	    cmocka_unit_test(start_is_not_advised_while_unseen_replica_hangs),
	    cmocka_unit_test(loading_candidate_blocks_failover),
	    cmocka_unit_test(restart_is_preferred_to_promoting_empty_replica),
	    cmocka_unit_test(restart_is_preferred_to_promoting_old_master),
	    cmocka_unit_test(loading_master_gets_advice_to_wait_or_stop),
	    cmocka_unit_test(no_failover_warning_is_appended_to_other_problem),
	    cmocka_unit_test(no_failover_warning_names_the_shard),
	    cmocka_unit_test(replicas_start_before_a_master_with_unknown_files),
	    cmocka_unit_test(foreign_sentinels_are_reported_but_not_contacted),
	    cmocka_unit_test(old_master_with_changed_password_is_critical),
	    cmocka_unit_test(backup_is_advised_if_only_old_master_has_keys),
	    cmocka_unit_test(only_a_replica_that_loads_its_own_files_is_backed_up),
	    cmocka_unit_test(failback_to_resyncing_old_master_is_not_offered),
	    cmocka_unit_test(promotion_is_not_offered_while_master_hangs),
	    cmocka_unit_test(replication_from_foreign_master_is_data_loss),
	    cmocka_unit_test(unreachable_foreign_master_is_not_yet_data_loss),
	    cmocka_unit_test(master_restarted_as_empty_replica_reports_lost_keys),
	    cmocka_unit_test(replication_loop_advises_promotion_only_if_safe),
	    cmocka_unit_test(a_server_at_the_port_of_a_dropped_replica_is_left_alone),
	    cmocka_unit_test(deleted_slot_advises_assigning_it),
	    cmocka_unit_test(unloaded_dump_advises_backup),
	    cmocka_unit_test(incompatible_replica_gets_upgrade_advice),
	    cmocka_unit_test(changed_addresses_advise_cluster_meet),
	    cmocka_unit_test(lone_nodes_meet_unless_they_share_slots),
	    cmocka_unit_test(changed_addresses_are_found_in_any_reply_order),
	    cmocka_unit_test(a_master_with_slots_keeps_its_shard),
	    cmocka_unit_test(start_is_advised_for_pfail_masters),
	    cmocka_unit_test(cluster_up_event_counts_unserved_slots),
	    cmocka_unit_test(a_replaced_master_that_loads_is_no_outage),
	    cmocka_unit_test(missing_announced_hostname_is_critical),
	    cmocka_unit_test(single_voting_master_has_no_automatic_failover),
	    cmocka_unit_test(replica_without_nodes_conf_is_reported),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
