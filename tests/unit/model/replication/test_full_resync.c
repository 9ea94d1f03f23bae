/* Tests the counting of full resyncs, their attribution to replicas, and resync loops. */
#include "config.h"

#include "tests/unit/helpers/findings.h"
#include "tests/unit/helpers/observe.h"

#include "model/replication/full_resync.h"

#define MASTER_COUNTS                                                                              \
	"# Stats\r\nsync_full:%d\r\n# Replication\r\nrole:master\r\n%smaster_replid:%040d\r\n"

#define REPLICA(n, port, state)                                                                    \
	"slave" #n ":ip=127.0.0.1,port=" #port ",state=" state ",offset=5,lag=0\r\n"
#define ALL_ONLINE REPLICA(0, 21002, "online") REPLICA(1, 21003, "online")

static void report_master(struct world *w, int run, int uptime_s, int full, const char *list)
{
	infof(w, id_at(w, 21001), INFO_HEAD "uptime_in_seconds:%d\r\n" MASTER_COUNTS, "standalone",
	      run, uptime_s, full, list, run);
}

static void report_replica(struct world *w, int port, const char *link)
{
	info_replica_as(w, id_at(w, port), "standalone", port, HOST, 21001, 5, link);
}

static const char *last_event_addr(const struct world *w, enum event_kind kind)
{
	const struct event *e = NULL;
	count_events(w, kind, &e);
	return e != NULL ? e->addr : "";
}

static struct verdict replica_verdict(const struct world *w, int port)
{
	struct verdict v;
	health_node(w->m, node_at(w, port), w->now, &v);
	return v;
}

/* Resyncs that the master counted before redoubt started log no event. */
static void only_new_resync_is_logged_and_only_once(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	report_master(&w, 21001, 100, 7, ALL_ONLINE);
	assert_int_equal(events_of(&w, EVENT_RESYNC), 0);
	w.now += 1000;
	report_master(&w, 21001, 101, 8,
		      REPLICA(0, 21002, "online") REPLICA(1, 21003, "send_bulk"));
	assert_int_equal(events_of(&w, EVENT_RESYNC), 1);
	assert_string_equal(last_event_addr(&w, EVENT_RESYNC), "127.0.0.1:21003");
	for (int i = 0; i < 5; i++) { /* the same resync continues */
		w.now += 1000;
		report_master(&w, 21001, 102 + i, 8,
			      REPLICA(0, 21002, "online") REPLICA(1, 21003, "send_bulk"));
	}
	assert_int_equal(events_of(&w, EVENT_RESYNC), 1);
	/* CONFIG RESETSTAT */
	w.now += 1000;
	report_master(&w, 21001, 108, 0, ALL_ONLINE);
	assert_int_equal(events_of(&w, EVENT_RESYNC), 1);
	world_end(&w);
}

#define HISTORY                                                                                    \
	"master_link_status:up\r\nsecond_repl_offset:-1\r\nrepl_backlog_size:1000\r\n"             \
	"repl_backlog_first_byte_offset:%d\r\nrepl_backlog_histlen:%d\r\n"

/* The resync starts and ends between two polls, so only the new backlog identifies the replica. */
static void resync_is_attributed_to_replica_with_new_backlog(void **state)
{
	for (int replica_first = 0; replica_first < 2; replica_first++) {
		struct world w = sentinel_world();
		char before[300], after[300];
		(void)state;
		snprintf(before, sizeof(before), HISTORY, 1, 900);
		snprintf(after, sizeof(after), HISTORY, 901, 0);
		report_master(&w, 21001, 100, 7, ALL_ONLINE);
		report_replica(&w, 21002, before);
		report_replica(&w, 21003, before);
		w.now += 1000;
		if (replica_first)
			report_replica(&w, 21003, after);
		report_master(&w, 21001, 101, 8, ALL_ONLINE);
		assert_int_equal(events_of(&w, EVENT_RESYNC), replica_first);
		report_replica(&w, 21002, before);
		report_replica(&w, 21003, after);
		assert_int_equal(events_of(&w, EVENT_RESYNC), 1);
		assert_string_equal(last_event_addr(&w, EVENT_RESYNC), "127.0.0.1:21003");
		w.now += 5000;
		report_master(&w, 21001, 106, 8, ALL_ONLINE);
		assert_int_equal(events_of(&w, EVENT_RESYNC), 1);
		/* If no replica shows the resync, it is logged for the master. */
		report_master(&w, 21001, 106, 9, ALL_ONLINE);
		w.now += 4000;
		report_master(&w, 21001, 110, 9, ALL_ONLINE);
		assert_int_equal(events_of(&w, EVENT_RESYNC), 2);
		assert_string_equal(last_event_addr(&w, EVENT_RESYNC), "127.0.0.1:21001");
		world_end(&w);
	}
}

/* In contrast, the count of a long-running process that takes over the address is ignored. */
static void resyncs_are_counted_from_zero_after_master_restart(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	report_master(&w, 21001, 100, 7, ALL_ONLINE);
	w.now += 3000;
	report_master(&w, 555, 1, 2,
		      REPLICA(0, 21002, "wait_bgsave") REPLICA(1, 21003, "wait_bgsave"));
	assert_int_equal(events_of(&w, EVENT_RESYNC), 2);
	w.now += 3000;
	report_master(&w, 556, 9000, 40, ALL_ONLINE);
	assert_int_equal(events_of(&w, EVENT_RESYNC), 2);
	world_end(&w);
}

/*
 * uptime_in_seconds is the difference of two whole seconds, so it is 1 for a process that is 100 ms
 * old.
 */
static void resync_after_restart_between_polls_is_logged(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	report_master(&w, 21001, 100, 7, ALL_ONLINE);
	w.now += 400;
	report_master(&w, 555, 1, 1, REPLICA(0, 21002, "wait_bgsave"));
	assert_int_equal(events_of(&w, EVENT_RESYNC), 1);
	world_end(&w);
}

/* master_sync_in_progress is 1 for a moment of each try that a master refuses. */
static void refused_attempts_are_not_logged_as_resyncs(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	for (int i = 0; i < 30; i++) {
		w.now += 1000;
		report_master(&w, 21001, 100 + i, 7, REPLICA(0, 21003, "online"));
		report_replica(&w, 21002,
			       i % 2 ? "master_link_status:down\r\nmaster_sync_in_progress:1\r\n"
				       "master_sync_total_bytes:-1\r\nmaster_sync_read_bytes:0\r\n"
				       "master_link_down_since_seconds:-1\r\n"
				     : "master_link_status:down\r\nmaster_sync_in_progress:0\r\n"
				       "master_link_down_since_seconds:-1\r\n");
		assert_string_equal(replica_verdict(&w, 21002).text,
				    "no contact with its master yet");
	}
	assert_int_equal(events_of(&w, EVENT_RESYNC), 0);
	assert_int_equal(events_of(&w, EVENT_REPLICA_STUCK), 1);
	report_replica(&w, 21002, INFO_LINKED);
	assert_int_equal(events_of(&w, EVENT_REPLICA_STUCK_OVER), 1);
	assert_int_equal(replica_verdict(&w, 21002).health, HEALTH_OK);
	world_end(&w);
}

/* The replica cannot load the snapshot and retries at once. Its status text must stay stable. */
static void resync_loop_logs_one_stuck_event(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	report_master(&w, 21001, 100, 7, ALL_ONLINE);
	for (int i = 0; i < 13; i++) {
		w.now += 1000;
		report_master(&w, 21001, 101 + i, 8 + i,
			      i % 3 ? REPLICA(0, 21002, "wait_bgsave") REPLICA(1, 21003, "online")
				    : REPLICA(0, 21003, "online"));
		report_replica(
		    &w, 21002,
		    i % 2 ? "master_link_status:down\r\nmaster_sync_in_progress:1\r\n"
			    "master_sync_total_bytes:0\r\nmaster_link_down_since_seconds:-1\r\n"
			  : "master_link_status:down\r\nmaster_sync_in_progress:0\r\n"
			    "master_link_down_since_seconds:-1\r\n");
		if (i >= 5)
			assert_has(replica_verdict(&w, 21002).text, "full resync failed ");
	}
	assert_int_equal(events_of(&w, EVENT_REPLICA_STUCK), 1);
	assert_finding(&w, "resync-loop", "full resyncs in a row have failed");
	assert_true(events_of(&w, EVENT_RESYNC) <= 3);
	assert_int_equal(replica_verdict(&w, 21003).health, HEALTH_OK);
	/* The problem clears only after the link has stayed up for 10 s. */
	report_replica(&w, 21002, INFO_LINKED);
	assert_has(replica_verdict(&w, 21002).text, "in a row");
	w.now += 10000;
	report_replica(&w, 21002, INFO_LINKED);
	assert_int_equal(replica_verdict(&w, 21002).health, HEALTH_OK);
	assert_int_equal(events_of(&w, EVENT_REPLICA_STUCK_OVER), 1);
	world_end(&w);
}

/* Each resync ends with the replica online, and the next large write disconnects it again. */
static void resyncs_that_complete_are_not_called_failed(void **state)
{
	struct world w = sentinel_world();
	(void)state;
	report_master(&w, 21001, 100, 7, ALL_ONLINE);
	for (int s = 0; s < 24; s++) {
		bool is_linked = s % 6 != 0;

		w.now += 1000;
		report_master(&w, 21001, 101 + s, 8 + s / 6,
			      is_linked ? ALL_ONLINE
					: REPLICA(0, 21002, "send_bulk")
					      REPLICA(1, 21003, "online"));
		report_replica(&w, 21002,
			       is_linked
				   ? INFO_LINKED
				   : "master_link_status:down\r\nmaster_sync_in_progress:1\r\n");
		assert_lacks(replica_verdict(&w, 21002).text, "failed");
	}
	assert_has(replica_verdict(&w, 21002).text, "needed 4 full resyncs in a row");
	assert_finding(&w, "resync-loop", "it needed 4 full resyncs in a row");
	assert_int_equal(events_of(&w, EVENT_REPLICA_STUCK), 1);
	world_end(&w);
}

/* INFO has no resync count per replica. Neither replica may be reported as merely disconnected. */
static void resync_loops_of_two_replicas_are_both_reported(void **state)
{
	struct world w = sentinel_world();
	const char *down = "master_link_status:down\r\nmaster_sync_in_progress:0\r\n"
			   "master_link_down_since_seconds:-1\r\n";
	(void)state;
	report_master(&w, 21001, 100, 7, ALL_ONLINE);
	for (int i = 0; i < 20; i++) {
		w.now += 1000;
		report_master(&w, 21001, 101 + i, 10 + 3 * i,
			      REPLICA(0, 21002, "wait_bgsave") REPLICA(1, 21003, "wait_bgsave"));
		report_replica(&w, 21002, down);
		report_replica(&w, 21003, down);
	}
	for (int port = 21002; port <= 21003; port++)
		assert_has(replica_verdict(&w, port).text, "in a row");
	assert_int_equal(events_of(&w, EVENT_REPLICA_STUCK), 2);
	world_end(&w);
}

/* 7006 joins the shard with CLUSTER REPLICATE; 7004 is already its replica. */
static void resync_is_attributed_to_new_replica(void **state)
{
	struct world w = cluster_world();
	uint32_t master = id_at(&w, 7001);

	(void)state;
	infof(&w, master, INFO_HEAD MASTER_COUNTS, "cluster", 7001, 1, REPLICA(0, 7004, "online"),
	      1);
	tick(&w, 1000);
	infof(&w, master, INFO_HEAD MASTER_COUNTS, "cluster", 7001, 2,
	      REPLICA(0, 7004, "online") REPLICA(1, 7006, "send_bulk"), 1);
	info_replica_as(&w, id_at(&w, 7006), "cluster", 7006, HOST, 7001, 5, INFO_LINKED);
	tick(&w, 1000);
	infof(&w, master, INFO_HEAD MASTER_COUNTS, "cluster", 7001, 2,
	      REPLICA(0, 7004, "online") REPLICA(1, 7006, "send_bulk"), 1);
	assert_int_equal(events_of(&w, EVENT_RESYNC), 1);
	assert_string_equal(last_event_addr(&w, EVENT_RESYNC), "127.0.0.1:7006");
	world_end(&w);
}

/* After a failover, the old master completes a full resync between two polls. */
static void resync_is_attributed_to_demoted_master(void **state)
{
	for (int replica_first = 0; replica_first < 2; replica_first++) {
		struct world w = sentinel_world();
		(void)state;
		report_master(&w, 21001, 100, 7, REPLICA(0, 21002, "online"));
		infof(&w, id_at(&w, 21003), INFO_HEAD "role:master\r\nmaster_replid:%040d\r\n",
		      "standalone", 21003, 5);
		w.now += 1000;
		if (!replica_first)
			report_master(&w, 21001, 101, 8, ALL_ONLINE);
		report_replica(&w, 21003, "master_link_status:up\r\nsecond_repl_offset:-1\r\n");
		report_master(&w, 21001, 101, 8, ALL_ONLINE);
		w.now += 4000;
		report_master(&w, 21001, 105, 8, ALL_ONLINE);
		assert_int_equal(events_of(&w, EVENT_RESYNC), 1);
		assert_string_equal(last_event_addr(&w, EVENT_RESYNC), "127.0.0.1:21003");
		world_end(&w);
	}
}

static void masterauth_is_named_only_if_logins_fail(void **state)
{
	(void)state;
	for (int accepts = 0; accepts <= 1; accepts++) {
		struct world w = sentinel_world();

		for (int i = 1; i <= 8; i++) {
			w.now += 1000;
			infof(&w, id_at(&w, 21001),
			      INFO_HEAD "role:master\r\nsync_partial_ok:%d\r\n# "
					"Errorstats\r\nerrorstat_NOAUTH:count=%d\r\n",
			      "standalone", 21001, accepts * i, i);
			report_replica(
			    &w, 21002,
			    "master_link_status:down\r\nmaster_link_down_since_seconds:9\r\n");
		}
		assert_int_equal(strstr(replica_verdict(&w, 21002).text, "set masterauth") != NULL,
				 !accepts);
		world_end(&w);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(masterauth_is_named_only_if_logins_fail),
	    cmocka_unit_test(resync_is_attributed_to_new_replica),
	    cmocka_unit_test(only_new_resync_is_logged_and_only_once),
	    cmocka_unit_test(resync_is_attributed_to_replica_with_new_backlog),
	    cmocka_unit_test(resyncs_are_counted_from_zero_after_master_restart),
	    cmocka_unit_test(resync_after_restart_between_polls_is_logged),
	    cmocka_unit_test(refused_attempts_are_not_logged_as_resyncs),
	    cmocka_unit_test(resync_loop_logs_one_stuck_event),
	    cmocka_unit_test(resyncs_that_complete_are_not_called_failed),
	    cmocka_unit_test(resync_loops_of_two_replicas_are_both_reported),
	    cmocka_unit_test(resync_is_attributed_to_demoted_master),
	};
	return cmocka_run_group_tests(tests, NULL, NULL);
}
