/* Tests that no cause, duration or percentage is stated without evidence. */
#include "tests/unit/helpers/told.h"

#include "analysis/health/outages.h"
#include "analysis/health/suspicion.h"
#include "analysis/replication/obsolete.h"
#include "base/text.h"
#include "model/failover/failovers.h"
#include "model/phase.h"
#include "tests/unit/helpers/config_said.h"

#define WAITING  "slave0:ip=" HOST ",port=21002,state=wait_bgsave,offset=0,lag=0\r\n"
#define SAVING   "current_save_keys_processed:25\r\ncurrent_save_keys_total:100\r\n"
#define TRANSFER "master_sync_in_progress:1\r\nmaster_sync_read_bytes:9\r\n"
#define LOADING  TRANSFER "loading:1\r\nloading_loaded_perc:29\r\nloading_eta_seconds:80\r\n"
#define FULL     "used_memory:9000\r\nmaxmemory:1000\r\nmaxmemory_policy:noeviction\r\n"

static void unlinked(struct world *w, int port, int down_s, const char *more)
{
	char lines[400];

	text_format(lines, sizeof(lines),
		    "master_link_status:down\r\nmaster_link_down_since_seconds:%d\r\n%s", down_s,
		    more);
	info_replica_as(w, id_at(w, port), "standalone", port, HOST, 21001, 5000, lines);
}

static void idle(struct world *w, int seconds)
{
	for (int i = 0; i < seconds; i++)
		tick(w, 1000);
}

static void resync_counts_only_its_own_measured_snapshot(void **state)
{
	static const struct {
		const char *master, *replica;
		int percent;
	} cases[] = {
	    {SAVING WAITING, "master_sync_in_progress:0\r\n", -1},
	    {SAVING WAITING, TRANSFER, 25},
	    {SAVING LISTED(0, 21002, 0), TRANSFER, -1},
	    {SAVING WAITING, LOADING "loading_total_bytes:0\r\n", -1},
	    {SAVING WAITING, LOADING "loading_total_bytes:7000\r\n", 29},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct world w = sentinel_world();

		master_info_with(&w, cases[i].master);
		unlinked(&w, 21002, -1, cases[i].replica);
		struct phase_progress p = node_phase_progress(w.m, node_at(&w, 21002));

		assert_int_equal(p.percent, cases[i].percent);
		assert_true(p.percent >= 0 || p.left_ms == FACT_UNKNOWN);
		world_end(&w);
	}
}

static void poll_resync_loop(struct world *w, int disconnections)
{
	char lines[300];

	text_format(lines, sizeof(lines),
		    "uptime_in_seconds:300\r\nsync_full:9\r\nclient_output_buffer_limit_"
		    "disconnections:%d\r\n" WAITING,
		    disconnections);
	info_master(w, 21001, 900000000, lines);
	apply_config_reply(w, 21001, "client-output-buffer-limit", "slave 268435456 0 0");
	unlinked(w, 21002, -1,
		 TRANSFER "uptime_in_seconds:200\r\nrepl_backlog_histlen:0\r\ntotal_net_repl_input_"
			  "bytes:800000000\r\n");
}

static void snapshot_waits_for_the_cause_of_a_resync_loop(void **state)
{
	(void)state;
	for (int disconnections = 0; disconnections < 2; disconnections++) {
		struct world w = world_new();

		link_state(&w, target(&w, 21001), LINK_UP, NULL);
		link_state(&w, target(&w, 21002), LINK_UP, NULL);
		poll_resync_loop(&w, disconnections);
		assert_true(suspicion_remains(w.m, only_deployment(&w), w.now));
		tick(&w, 1000);
		poll_resync_loop(&w, disconnections);
		assert_has(line_of(&w).todo,
			   disconnections ? "client-output-buffer-limit" : "read the log");
		world_end(&w);
	}
}

#define SENT        "slave0:ip=" HOST ",port=21002,state=online,offset=0,lag=0\r\n"
#define STILL_EMPTY "uptime_in_seconds:200\r\nmaster_sync_in_progress:0\r\n# Keyspace\r\n"

static void poll_empty_replica(struct world *w, int full_resyncs, const char *listed)
{
	char lines[300];

	text_format(lines, sizeof(lines),
		    "uptime_in_seconds:300\r\nsync_full:%d\r\nconnected_slaves:%d\r\n%s",
		    full_resyncs, listed[0] != '\0', listed);
	info_master(w, 21001, 5000, lines);
	unlinked(w, 21002, -1, STILL_EMPTY);
}

static void snapshot_waits_for_a_replica_that_takes_no_snapshot(void **state)
{
	static const struct {
		int full_resyncs;
		const char *listed;
		bool waits_at_first, waits_later;
	} cases[] = {
	    {9, SENT, true, true},      /* it has not read what its master has sent */
	    {9, "", true, false},       /* it may be between two attempts */
	    {0, "", false, false},      /* its master has never served a resync */
	    {1, WAITING, false, false}, /* its master prepares its first snapshot */
	    {9, WAITING, true, true},   /* it has had the time for earlier attempts */
	    {9, WAITING "rdb_current_bgsave_time_sec:195\r\n", false, false}, /* it has not */
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct world w = world_new();

		link_state(&w, target(&w, 21001), LINK_UP, NULL);
		link_state(&w, target(&w, 21002), LINK_UP, NULL);
		for (int poll = 0; poll < 4; poll++) {
			tick(&w, 1000);
			poll_empty_replica(&w, cases[i].full_resyncs, cases[i].listed);
			if (poll == 1)
				assert_int_equal(suspicion_remains(w.m, only_deployment(&w), w.now),
						 cases[i].waits_at_first);
		}
		assert_int_equal(suspicion_remains(w.m, only_deployment(&w), w.now),
				 cases[i].waits_later);
		world_end(&w);
	}
}

static void snapshot_waits_for_a_replica_that_its_master_has_dropped(void **state)
{
	struct world w = world_new();

	(void)state;
	link_state(&w, target(&w, 21001), LINK_UP, NULL);
	link_state(&w, target(&w, 21002), LINK_UP, NULL);
	for (int poll = 0; poll < 6; poll++) {
		tick(&w, 1000);
		poll_empty_replica(&w, 9, poll < 3 ? WAITING : "");
	}
	assert_true(suspicion_remains(w.m, only_deployment(&w), w.now));
	world_end(&w);
}

static void replicas_that_joined_and_left_are_no_lost_links(void **state)
{
	struct world w = listed_world();

	(void)state;
	master_info_with(&w, "uptime_in_seconds:60\r\nsync_full:14\r\nsync_partial_ok:0\r\n");
	assert_healthy(&w);
	unlinked(&w, 21002, 50, TRANSFER "uptime_in_seconds:60\r\n");
	assert_has(line_of(&w).text, "lost its replicas");
	world_end(&w);
}

static void flag_master(struct world *w)
{
	message(w, 26001, "+sdown", ABOUT_MASTER);
	message(w, 26001, "+odown", ABOUT_MASTER " #quorum 2/2");
}

static const struct failover_record *begin_failover(struct world *w)
{
	message(w, 26001, "+try-failover", ABOUT_MASTER);
	assert_int_equal(model_failover_count(w->m), 1);
	return model_failover_at(w->m, 0);
}

static void master_that_became_a_replica_was_not_cut_off(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	for (int second = 1; second <= 30; second++) {
		tick(&w, 1000);
		if (second == 5) {
			link_lost(&w, 21001);
			link_up(&w, 21001);
		}
		if (second >= 5)
			info_replica_as(&w, id_at(&w, 21001), "standalone", 7, HOST, 21002, 5000,
					INFO_LINKED);
	}
	flag_master(&w);
	const struct failover_record *f = begin_failover(&w);

	assert_string_equal(failover_cause_words(f), "replica");
	assert_int_equal(w.now - failover_unwritable_from_ms(f), 25000);
	world_end(&w);
}

static void master_that_returns_too_late_was_not_cut_off(void **state)
{
	static const struct {
		enum link_state link;
		int run;
		const char *uptime, *cause;
	} cases[] = {{LINK_UP, 21001, "uptime_in_seconds:900\r\n", "partition"},
		     {LINK_SILENT, 21001, "uptime_in_seconds:900\r\n", "down"},
		     {LINK_LOST, 7, "uptime_in_seconds:0\r\n", "crash"}};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct world w = sentinel_world();

		link_state(&w, id_at(&w, 21001), cases[i].link, "");
		idle(&w, 5);
		flag_master(&w);
		link_up(&w, 21001);
		info_master_as(&w, id_at(&w, 21001), "standalone", cases[i].run, 5000,
			       cases[i].uptime);
		assert_string_equal(failover_cause_words(begin_failover(&w)), cases[i].cause);
		world_end(&w);
	}
}

static void late_start_knows_only_a_lower_bound(void **state)
{
	struct world w = world_new();

	(void)state;
	link_state(&w, target(&w, 21002), LINK_UP, NULL);
	link_state(&w, target(&w, 21003), LINK_UP, NULL);
	unlinked(&w, 21002, 34, "");
	unlinked(&w, 21003, 600, ""); /* an earlier fault of this replica */
	link_refused(&w, 21001);
	tick(&w, 100);
	assert_string_equal(line_of(&w).effect, "writes fail (at least 34 s)");
	world_end(&w);
}

static void refusal_has_a_length_only_if_its_start_was_watched(void **state)
{
	(void)state;
	for (int watched_s = 0; watched_s <= 10; watched_s += 10) {
		struct world w = world_new();
		const struct event *end = NULL;
		char text[OUTAGE_TEXT_BYTES];
		struct outages all;

		link_state(&w, target(&w, 21001), LINK_UP, NULL);
		for (int second = 0; second < watched_s + 20; second++) {
			master_info_with(&w, second < watched_s ? "" : FULL);
			tick(&w, 1000);
		}
		master_info_with(&w, "");
		assert_int_equal(count_events(&w, EVENT_WRITES_REFUSED_OVER, &end), 1);
		assert_has(end ? end->detail : "",
			   watched_s ? "after 20 s" : "after at least 20 s");
		outages_of(w.m, only_deployment(&w), 0, w.now, &all);
		assert_int_equal(all.count, 1);
		outage_describe(w.m, all.items, text);
		assert_has(text, watched_s ? "for 20 s" : "for at least 20 s");
		outages_free(&all);
		world_end(&w);
	}
}

/* Replica 7003 sent its last pong 30 s ago. Replica 7002 then started, and exchanged a MEET. */
static struct world shard_after_meet(const char *master_uptime)
{
	struct cluster_info_facts met = {.state_ok = true, .size = 1, .meets_received = 1};
	struct world w = world_new();
	char text[600];

	link_state(&w, target(&w, 7001), LINK_UP, NULL);
	text_format(text, sizeof(text), "server_time_usec:%lld\r\n%s", WALL * 1000, master_uptime);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, text);
	text_format(text, sizeof(text),
		    "%s%s" CID3 " " HOST ":7003@17003 slave,fail " CID1
		    " %lld %lld 1 disconnected\n",
		    LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-16383"),
		    LINE_SLAVE(CID2, 7002, "", "", CID1, 1), WALL - 30000, WALL - 30000);
	cluster_nodes(&w, 7001, text);
	link_refused(&w, 7003);
	link_up(&w, 7002);
	info_replica_as(&w, id_at(&w, 7002), "cluster", 7002, HOST, 7001, 100,
			INFO_LINKED "uptime_in_seconds:25\r\n");
	struct observation o = observe(&w, ASK_CLUSTER_INFO, id_at(&w, 7002));

	o.u.cluster_info = &met;
	apply(&w, &o);
	return w;
}

static void restart_of_a_cluster_replaces_no_replica(void **state)
{
	struct world w = shard_after_meet("uptime_in_seconds:30\r\n");

	(void)state;
	assert_int_equal(obsolete_of(w.m, node_at(&w, 7003)), OBSOLETE_NO);
	world_end(&w);
	w = shard_after_meet("uptime_in_seconds:900\r\n");
	assert_int_equal(obsolete_of(w.m, node_at(&w, 7003)), OBSOLETE_REPLACED);
	world_end(&w);
}

static void newcomer_does_not_erase_the_last_pong(void **state)
{
	struct world w = shard_after_meet("uptime_in_seconds:900\r\n");
	char text[600];

	(void)state;
	text_format(text, sizeof(text),
		    "%s%s" CID3 " " HOST ":7003@17003 slave,fail " CID1 " %lld 0 1 disconnected\n",
		    LINE_MASTER(CID1, 7001, "", "", 1, " 0-16383"),
		    LINE_SLAVE(CID2, 7002, "myself,", "", CID1, 1), WALL - 5000);
	cluster_nodes(&w, 7002, text);
	assert_int_equal(obsolete_of(w.m, node_at(&w, 7003)), OBSOLETE_REPLACED);
	world_end(&w);
}

/* The master counts the resync of 7002 before the cluster lists that node as its replica. */
static void dead_replica_gets_no_resync_of_a_newcomer(void **state)
{
	struct world w = world_new();
	const struct event *e = NULL;

	(void)state;
	link_state(&w, target(&w, 7001), LINK_UP, NULL);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, "sync_full:1\r\n");
	cluster_nodes(&w, 7001,
		      LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-16383")
			  LINE_SLAVE(CID3, 7003, "", ",fail", CID1, 1));
	link_refused(&w, 7003);
	for (int second = 0; second < 5; second++) {
		tick(&w, 1000);
		info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100,
			       "sync_full:2\r\nslave0:ip=" HOST
			       ",port=7002,state=online,offset=100,lag=0\r\n");
	}
	assert_int_equal(count_events(&w, EVENT_RESYNC, &e), 1);
	assert_string_not_equal(e->addr, HOST ":7003");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(resync_counts_only_its_own_measured_snapshot),
	    cmocka_unit_test(snapshot_waits_for_the_cause_of_a_resync_loop),
	    cmocka_unit_test(snapshot_waits_for_a_replica_that_takes_no_snapshot),
	    cmocka_unit_test(snapshot_waits_for_a_replica_that_its_master_has_dropped),
	    cmocka_unit_test(replicas_that_joined_and_left_are_no_lost_links),
	    cmocka_unit_test(master_that_became_a_replica_was_not_cut_off),
	    cmocka_unit_test(master_that_returns_too_late_was_not_cut_off),
	    cmocka_unit_test(late_start_knows_only_a_lower_bound),
	    cmocka_unit_test(refusal_has_a_length_only_if_its_start_was_watched),
	    cmocka_unit_test(restart_of_a_cluster_replaces_no_replica),
	    cmocka_unit_test(newcomer_does_not_erase_the_last_pong),
	    cmocka_unit_test(dead_replica_gets_no_resync_of_a_newcomer),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
