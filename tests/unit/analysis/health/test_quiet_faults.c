/* Tests faults that show only in the counters, while all servers respond and accept writes. */
#include "tests/unit/helpers/config_said.h"
#include "tests/unit/helpers/findings.h"
#include "tests/unit/helpers/told.h"
#include "tests/unit/helpers/worlds.h"

#include "model/failover/failovers.h"
#include "analysis/events/event_format.h"
#include "analysis/failover/readiness.h"

/* --- memory and disk -------------------------------------------------------------------------- */

static void failed_aof_rewrite_is_reported(void **state)
{
	struct world w = listed_world();

	(void)state;
	master_info_with(
	    &w, "aof_enabled:1\r\naof_last_bgrewrite_status:ok\r\naof_current_size:5000000\r\n");
	assert_healthy(&w);
	/* With AOF off, a failed rewrite does not matter. */
	master_info_with(&w, "aof_enabled:0\r\naof_last_bgrewrite_status:err\r\n");
	assert_healthy(&w);
	master_info_with(
	    &w, "aof_enabled:1\r\naof_last_bgrewrite_status:err\r\naof_current_size:5000000\r\n");
	assert_warning(&w,
		       "master 21001 cannot rewrite its append-only file, which grows: 4.8 MB now",
		       "21001: BGREWRITEAOF once it can write to its disk again");
	world_end(&w);
}

static void rewrites_end_with(struct world *w, const char *status)
{
	char lines[80];

	snprintf(lines, sizeof(lines), "aof_enabled:1\r\naof_last_bgrewrite_status:%s\r\n", status);
	master_info_with(w, lines);
	tick(w, 1000);
}

static void a_lasting_problem_is_in_the_log(void **state)
{
	struct world w = listed_world();
	const struct event *e = NULL;

	(void)state;
	rewrites_end_with(&w, "err");
	rewrites_end_with(&w, "ok");
	assert_int_equal(count_events(&w, EVENT_PROBLEM, &e), 0);
	for (int i = 0; i < 6; i++)
		rewrites_end_with(&w, "err");
	assert_int_equal(count_events(&w, EVENT_PROBLEM, &e), 1);
	assert_has(e->detail, "master 127.0.0.1:21001 cannot rewrite its append-only file");
	/* The problem does not end just because the server stops responding. */
	link_state(&w, id_at(&w, 21001), LINK_SILENT, "no reply");
	tick(&w, 5000);
	link_up(&w, 21001);
	rewrites_end_with(&w, "err");
	assert_int_equal(count_events(&w, EVENT_PROBLEM_OVER, &e), 0);
	for (int i = 0; i < 3; i++)
		rewrites_end_with(&w, "ok");
	assert_int_equal(count_events(&w, EVENT_PROBLEM_OVER, &e), 1);
	assert_string_equal(e->detail,
			    "cannot rewrite its append-only file (resolved after at least 11 s)");
	char sentence[EVENT_DESCRIPTION_BYTES];

	event_describe(w.m, e, sentence);
	assert_has(sentence, "resolved: 127.0.0.1:");
	assert_int_equal(count_events(&w, EVENT_PROBLEM, &e), 1);
	world_end(&w);
}

static void full_disk_is_named_as_failover_blocker(void **state)
{
	struct world w = listed_world();

	(void)state;
	replica_info_with(&w, "rdb_last_bgsave_status:err\r\n");
	for (int port = 26001; port <= 26003; port++)
		replicas(&w, port, 21002, SFLAG_S_DOWN, 21003, SFLAG_S_DOWN);
	assert_has(line_of(&w).text, "no automatic failover: 21002 cannot write to its disk");
	assert_string_equal(line_of(&w).todo, "let 21002 write to its disk again");
	assert_string_equal(line_of(&w).todo_brief, "let 21002 write to its disk again");
	world_end(&w);
}

static void assert_drawn(const struct world *w, int width, const char *phrase)
{
	struct view_context c = context(w);
	char *text = draw_dashboard(&c, 24, width, false, "no master");

	assert_has(text, phrase);
	free(text);
}

static void narrow_status_line_keeps_no_failover_warning(void **state)
{
	struct world w = listed_world();

	(void)state;
	replica_info_with(&w, "rdb_last_bgsave_status:err\r\n");
	link_refused(&w, 21001);
	tick(&w, 15000);
	for (int port = 26001; port <= 26003; port++) {
		masters(&w, port, 21001, 0, SFLAG_S_DOWN | SFLAG_O_DOWN);
		replicas(&w, port, 21002, SFLAG_S_DOWN, 21003, SFLAG_S_DOWN);
	}
	assert_drawn(&w, 80,
		     "21001 down; won't fail over.\n              to do: let 21002 write to its "
		     "disk again");
	assert_drawn(&w, 66,
		     "21001 down; won't fail over.\n to do: let 21002 write to its disk again");
	world_end(&w);
}

static void failover_retry_is_not_announced_without_replica(void **state)
{
	struct world w = listed_world();
	struct readiness r;

	(void)state;
	tick(&w, 1000);
	link_lost(&w, 21001);
	for (int port = 26001; port <= 26003; port++) {
		masters(&w, port, 21001, 0, SFLAG_S_DOWN | SFLAG_O_DOWN);
		replicas(&w, port, 21002, SFLAG_S_DOWN, 21003, SFLAG_S_DOWN);
	}
	message(&w, 26001, "+try-failover", ABOUT_MASTER);
	for (int port = 26001; port <= 26003; port++)
		message(&w, port, "+vote-for-leader", "0000000000000000000000000000000000026001 1");
	message(&w, 26001, "-failover-abort-no-good-slave", ABOUT_MASTER);
	readiness_of(w.m, group_of(&w, 21001), w.now, &r);
	assert_int_equal(r.verdict, READY_NO);
	assert_null(readiness_reason(&r, PROBLEM_LAST_FAILED));
	world_end(&w);
}

static void large_client_buffers_are_reported(void **state)
{
	struct world w = listed_world();

	(void)state;
	master_info_with(&w, "maxmemory:60000000\r\nmaxmemory_policy:allkeys-lru\r\n"
			     "mem_clients_normal:900000\r\n");
	assert_healthy(&w);
	master_info_with(&w, "maxmemory:60000000\r\nmaxmemory_policy:allkeys-lru\r\n"
			     "mem_clients_normal:54000000\r\n");
	assert_warning(
	    &w,
	    "master 21001 spends 90 % of its memory (51 MB) on replies that clients do not read",
	    "21001: close the client with the highest omem");
	master_info_with(
	    &w, "maxmemory:256000000\r\nconnected_clients:4000\r\nmem_clients_normal:90000000\r\n");
	assert_healthy(&w);
	master_info_with(&w,
			 "maxmemory:0\r\nused_memory:9000000\r\nmem_clients_normal:8000000\r\n");
	assert_healthy(&w);
	master_info_with(
	    &w, "maxmemory:0\r\nused_memory:4000000000\r\nmem_clients_normal:3000000000\r\n");
	assert_has(line_of(&w).text, "spends 75 % of its memory");
	world_end(&w);
}

/* The replica's client buffers hold 54 MB. */
static int buffers_percent_at_lag(int lag_bytes)
{
	struct world w = listed_world();
	char lines[200];
	int percent;

	tick(&w, 1000);
	replica_info_with(&w, "maxmemory:60000000\r\nmem_clients_normal:54000000\r\n");
	snprintf(lines, sizeof(lines),
		 "master_repl_offset:%d\r\nconnected_slaves:1\r\n"
		 "slave0:ip=127.0.0.1,port=21002,state=online,offset=5000,lag=0\r\n",
		 5000 + lag_bytes);
	master_info_with(&w, lines);
	percent = node_buffers_percent(model_node(w.m, id_at(&w, 21002)));
	world_end(&w);
	return percent;
}

static void unapplied_stream_is_not_blamed_on_clients(void **state)
{
	(void)state;
	assert_int_equal(buffers_percent_at_lag(50000000), 0);
	assert_int_equal(buffers_percent_at_lag(1000000), 90);
}

static void keys_evicted_by_replica_are_reported(void **state)
{
	struct world w = listed_world();

	(void)state;
	master_info_with(&w,
			 "master_repl_offset:5000\r\n# Keyspace\r\ndb0:keys=30000,expires=0\r\n");
	replica_info_with(&w, "# Keyspace\r\ndb0:keys=29990,expires=0\r\n");
	assert_healthy(&w);
	replica_info_with(&w, "evicted_keys:18909\r\n# Keyspace\r\ndb0:keys=11091,expires=0\r\n");
	assert_warning(
	    &w, "replica 21002 has only 11k of 30k keys: it evicted 19k for its own maxmemory",
	    "21002: raise its maxmemory, and force a full resync");
	world_end(&w);
}

/* --- repeated failures ------------------------------------------------------------------------ */

static void restart(struct world *w, int port, int run)
{
	infof(w, id_at(w, port),
	      INFO_HEAD
	      "uptime_in_seconds:1\r\n# Replication\r\nrole:slave\r\nmaster_host:127.0.0.1\r\n"
	      "master_port:21001\r\n" INFO_LINKED "slave_repl_offset:5000\r\n",
	      "standalone", run);
}

static void restarts_are_counted(void **state)
{
	struct world w = listed_world();

	(void)state;
	for (int run = 1; run <= 2; run++) {
		restart(&w, 21002, run);
		tick(&w, 8000);
	}
	assert_healthy(&w);
	restart(&w, 21002, 3);
	tick(&w, 1000);
	assert_warning(&w, "replica 21002 restarted 3 times in 17 s", "read the log of 21002");
	/* The warning ends once the replica has stayed up. */
	tick(&w, RESTARTS_GAP_MS);
	restart(&w, 21002, 3);
	assert_healthy(&w);
	world_end(&w);
}

static void restarts_have_their_likely_cause(void **state)
{
	struct world w = listed_world();

	(void)state;
	for (int run = 1; run <= 3; run++) {
		tick(&w, 8000);
		info_replica_as(&w, id_at(&w, 21002), "standalone", run, HOST, 21001, 5000,
				INFO_LINKED "aof_last_write_status:err\r\n");
	}
	assert_warning(&w, "replica 21002 restarted 3 times in 16 s: it cannot write to its disk",
		       "21002: BGSAVE once it can write to its disk again");
	/* A server can fail to save and exit between two polls. */
	for (int run = 4; run <= 5; run++) {
		tick(&w, 8000);
		restart(&w, 21002, run);
	}
	assert_has(line_of(&w).text, "5 times in 32 s: it cannot write to its disk");
	world_end(&w);
}

static void restarts_during_a_load_have_a_short_step(void **state)
{
	struct world w = listed_world();

	(void)state;
	for (int run = 1; run <= 3; run++) {
		tick(&w, 8000);
		info_replica_as(&w, id_at(&w, 21002), "standalone", run, HOST, 21001, 5000,
				"loading:1\r\n");
	}
	assert_string_equal(line_of(&w).todo, "read the log of 21002");
	world_end(&w);
}

static void a_save_that_fails_later_explains_the_restarts(void **state)
{
	struct world w = listed_world();

	(void)state;
	for (int run = 1; run <= 3; run++) {
		tick(&w, 4000);
		info_replica_as(&w, id_at(&w, 21002), "standalone", run, HOST, 21001, 5000,
				INFO_LINKED "rdb_saves:0\r\nrdb_last_bgsave_status:ok\r\n");
	}
	tick(&w, 3000);
	info_replica_as(&w, id_at(&w, 21002), "standalone", 3, HOST, 21001, 5000,
			INFO_LINKED "rdb_saves:1\r\nrdb_last_bgsave_status:err\r\n");
	assert_warning(&w, "replica 21002 restarted 3 times in 11 s: it cannot write to its disk",
		       "21002: BGSAVE once it can write to its disk again");
	world_end(&w);
}

static void failed_saves_are_counted(void **state)
{
	struct world w = listed_world();
	char lines[100];

	(void)state;
	for (int saves = 0; saves <= 6; saves++) {
		tick(&w, 10000);
		snprintf(lines, sizeof(lines), "rdb_saves:%d\r\nrdb_last_bgsave_status:%s\r\n",
			 saves, saves % 2 ? "err" : "ok");
		replica_info_with(&w, lines);
		if (saves == 4)
			assert_healthy(&w);
	}
	assert_warning(&w, "replica 21002 failed to save 3 times in 50 s", "");
	assert_int_equal(events_of(&w, EVENT_SAVE_FAILED), 3);
	world_end(&w);
}

static void lost_links_are_counted(void **state)
{
	struct world w = listed_world();
	char lines[80];

	(void)state;
	for (int count = 0; count <= 4; count++) {
		snprintf(lines, sizeof(lines), "sync_partial_ok:%d\r\n", count);
		if (count == 4)
			assert_healthy(&w);
		master_info_with(&w, lines);
		tick(&w, 4000);
	}
	assert_warning(&w, "master 21001 lost its replicas 4 times in 16 s", "");
	assert_int_equal(events_of(&w, EVENT_LINK_FLAPS), 1);
	world_end(&w);
}

/* The master hangs beyond down-after, resumes, and is demoted. Two Sentinels compete for leader. */
static void master_hangs(struct world *w, int old, int new, int epoch)
{
	char about[60], switched[80];

	snprintf(about, sizeof(about), "master mymaster 127.0.0.1 %d", old);
	link_state(w, id_at(w, old), LINK_SILENT, "no reply within 2 s");
	tick(w, 3000);
	message(w, 26001, "+odown", about);
	message(w, 26001, "+try-failover", about);
	message(w, 26002, "+try-failover", about);
	message(w, 26001, "+elected-leader", about);
	for (int port = 26001; port <= 26003; port++) {
		snprintf(switched, sizeof(switched), "mymaster 127.0.0.1 %d 127.0.0.1 %d", old,
			 new);
		message(w, port, "+switch-master", switched);
		masters(w, port, new, epoch, 0);
	}
	infof(w, id_at(w, new),
	      INFO_HEAD "uptime_in_seconds:9000\r\n# Replication\r\nrole:master\r\n", "standalone",
	      new);
	tick(w, 1000);
	link_up(w, old);
	infof(w, id_at(w, old),
	      INFO_HEAD "uptime_in_seconds:9000\r\n# Replication\r\nrole:slave\r\n"
			"master_host:127.0.0.1\r\nmaster_port:%d\r\n" INFO_LINKED,
	      "standalone", old, new);
	tick(w, 10000);
}

static void repeated_failovers_without_crash_are_reported(void **state)
{
	struct world w = listed_world();

	(void)state;
	tick(&w, 1000);
	master_hangs(&w, 21001, 21002, 1);
	assert_string_equal(failover_cause_words(model_failover_at(w.m, 0)), "hang");
	assert_no_finding(&w, "failovers-needless");
	master_hangs(&w, 21002, 21001, 2);
	assert_null(strstr(line_of(&w).text, "failovers in"));
	assert_finding(&w, "failovers-needless",
		       "without a crash: down-after-milliseconds is 5000");
	master_hangs(&w, 21001, 21002, 3);
	assert_has(line_of(&w).text, "3 failovers in 43 s, and no master had crashed");
	assert_has(line_of(&w).todo, "raise down-after");
	world_end(&w);
}

static void unloaded_dump_is_reported_at_first_poll(void **state)
{
	static const char started[] =
	    "connected_slaves:0\r\nuptime_in_seconds:20\r\naof_enabled:1\r\n"
	    "aof_base_size:0\r\naof_rewrite_in_progress:0\r\nrdb_saves:%d\r\n";
	struct world w = world_new();
	char lines[sizeof(started)];

	(void)state;
	target(&w, 21001);
	link_up(&w, 21001);
	snprintf(lines, sizeof(lines), started, 0);
	master_info_with(&w, lines);
	apply_config_reply(&w, 21001, "dir", "0");
	assert_healthy(&w);
	apply_config_reply(&w, 21001, "dir", "54000");
	assert_critical(&w, "DATA LOSS", "did not load its dump.rdb (53 kB)", "back up dump.rdb");
	snprintf(lines, sizeof(lines), started, 1);
	master_info_with(&w, lines);
	assert_healthy(&w);
	world_end(&w);
}

static void raised_replica_priority_applies_immediately(void **state)
{
	struct world w = listed_world();
	struct sentinel_instance a = good(21002), b = good(21003);

	(void)state;
	tick(&w, 1000);
	a.priority = b.priority = 0;
	for (int port = 26001; port <= 26003; port++)
		lists(&w, port, a, b);
	assert_has(line_of(&w).todo, "replica-priority 100");
	tick(&w, 100);
	replica_info_with(&w, "");
	assert_has(line_of(&w).note, "if it fails, 21002 is promoted");
	world_end(&w);
}

static void prior_link_failures_are_inferred_from_counters(void **state)
{
	struct world w = listed_world();

	(void)state;
	master_info_with(&w, "uptime_in_seconds:40\r\nsync_full:2\r\nsync_partial_ok:16\r\n");
	assert_warning(&w, "master 21001 lost its replicas 8 times since its start 40 s ago", "");
	replica_info_with(&w, "uptime_in_seconds:3\r\n");
	assert_has(line_of(&w).text, "21002 was just restarted");
	tick(&w, 15000);
	master_info_with(&w, "uptime_in_seconds:55\r\nsync_full:2\r\nsync_partial_ok:16\r\n");
	assert_healthy(&w);
	world_end(&w);
}

static void replica_login_errors_are_not_client_errors(void **state)
{
	struct world w = listed_world();
	char lines[80];

	(void)state;
	for (int second = 0; second < 4; second++) {
		tick(&w, 1000);
		info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 5000,
				INFO_UNLINKED);
		snprintf(lines, sizeof(lines),
			 "connected_slaves:1\r\nerrorstat_NOAUTH:count=%d\r\n", 50 * second);
		master_info_with(&w, lines);
	}
	assert_int_equal(events_of(&w, EVENT_CLIENT_ERRORS), 0);
	world_end(&w);
}

/* A Sentinel with an old password repeats INFO and PUBLISH ten times a second. */
static void sentinel_login_errors_are_not_client_errors(void **state)
{
	struct world w = listed_world();
	struct sentinel_instance master = instance("mymaster", 21001, SFLAG_MASTER);
	char lines[80];

	(void)state;
	for (int second = 0; second < 6; second++) {
		tick(&w, 1000);
		master.last_ok_ping_reply_ms = 2000 + 1000 * second;
		listed(&w, ASK_SENTINEL_MASTERS, id_at(&w, 26002), NULL, &master, 1);
		snprintf(lines, sizeof(lines), "errorstat_NOAUTH:count=%d\r\n", 25 * second);
		master_info_with(&w, lines);
	}
	assert_int_equal(events_of(&w, EVENT_CLIENT_ERRORS), 0);
	world_end(&w);
}

static void tilt_is_logged_from_info_alone(void **state)
{
	struct world w = listed_world();

	(void)state;
	tick(&w, 1000);
	infof(&w, id_at(&w, 26002), INFO_HEAD "sentinel_tilt:1\r\n", "sentinel", 26002);
	assert_int_equal(events_of(&w, EVENT_TILT), 1);
	world_end(&w);
}

static void single_wrongpass_does_not_hide_noauth_errors(void **state)
{
	struct world w = listed_world();
	char lines[80];

	(void)state;
	for (int second = 0; second < 4; second++) {
		tick(&w, 1000);
		snprintf(lines, sizeof(lines),
			 "errorstat_WRONGPASS:count=%d\r\nerrorstat_NOAUTH:count=%d\r\n",
			 second > 0, 10 * second);
		master_info_with(&w, lines);
	}
	assert_has(line_of(&w).text, "a client has no password");
	world_end(&w);
}

static void memory_is_at(struct world *w, int used)
{
	char lines[100];

	snprintf(lines, sizeof(lines),
		 "used_memory:%d\r\nmaxmemory:1000\r\nmaxmemory_policy:noeviction\r\n", used);
	for (int i = 0; i < 6; i++) {
		master_info_with(w, lines);
		tick(w, 1000);
	}
}

static void a_problem_that_gets_worse_has_not_ended(void **state)
{
	struct world w = listed_world();
	const struct event *e = NULL;

	(void)state;
	memory_is_at(&w, 950);
	assert_int_equal(count_events(&w, EVENT_PROBLEM, &e), 1);
	memory_is_at(&w, 1010);
	assert_int_equal(count_events(&w, EVENT_WRITES_REFUSED, &e), 1);
	assert_int_equal(count_events(&w, EVENT_PROBLEM_OVER, &e), 0);
	memory_is_at(&w, 500);
	assert_int_equal(count_events(&w, EVENT_PROBLEM_OVER, &e), 1);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_problem_that_gets_worse_has_not_ended),
	    cmocka_unit_test(failed_aof_rewrite_is_reported),
	    cmocka_unit_test(a_lasting_problem_is_in_the_log),
	    cmocka_unit_test(full_disk_is_named_as_failover_blocker),
	    cmocka_unit_test(narrow_status_line_keeps_no_failover_warning),
	    cmocka_unit_test(failover_retry_is_not_announced_without_replica),
	    cmocka_unit_test(large_client_buffers_are_reported),
	    cmocka_unit_test(unapplied_stream_is_not_blamed_on_clients),
	    cmocka_unit_test(keys_evicted_by_replica_are_reported),
	    cmocka_unit_test(restarts_are_counted),
	    cmocka_unit_test(restarts_have_their_likely_cause),
	    cmocka_unit_test(restarts_during_a_load_have_a_short_step),
	    cmocka_unit_test(a_save_that_fails_later_explains_the_restarts),
	    cmocka_unit_test(failed_saves_are_counted),
	    cmocka_unit_test(lost_links_are_counted),
	    cmocka_unit_test(repeated_failovers_without_crash_are_reported),
	    cmocka_unit_test(single_wrongpass_does_not_hide_noauth_errors),
	    cmocka_unit_test(prior_link_failures_are_inferred_from_counters),
	    cmocka_unit_test(replica_login_errors_are_not_client_errors),
	    cmocka_unit_test(sentinel_login_errors_are_not_client_errors),
	    cmocka_unit_test(tilt_is_logged_from_info_alone),
	    cmocka_unit_test(unloaded_dump_is_reported_at_first_poll),
	    cmocka_unit_test(raised_replica_priority_applies_immediately),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
