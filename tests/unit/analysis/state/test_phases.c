/* Tests the phases that take minutes on a large server, and what the status line makes of them. */
#include "tests/unit/helpers/told.h"

#include "analysis/failover/successor.h"
#include "analysis/health/suspicion.h"
#include "features/maintenance/rejoin.h"
#include "analysis/state/server_state.h"
#include "model/restart/roll_goal.h"
#include "base/text.h"
#include "tests/unit/helpers/config_said.h"
#include "tests/unit/helpers/plan_steps.h"

#define LARGE      "used_memory:2000000000\r\n# Keyspace\r\ndb0:keys=9000000,expires=0\r\n"
#define SHUTS_DOWN "shutdown_in_milliseconds:9000\r\n" LARGE
#define SENDING    "slave0:ip=" HOST ",port=21002,state=wait_bgsave,offset=0,lag=0\r\n"

static struct server_state state_of(const struct world *w, int port)
{
	return server_state_of(w->m, node_at(w, port));
}

static void loads(struct world *w, int port, int percent, int left_s)
{
	infof(w, id_at(w, port),
	      INFO_HEAD
	      "role:master\r\nloading:1\r\nloading_loaded_perc:%d\r\nloading_eta_seconds:%d\r\n",
	      port < 8000 ? "cluster" : "standalone", port, percent, left_s);
}

static void sends(struct world *w, const char *listed, int attempts, int offset)
{
	infof(w, id_at(w, 21001),
	      INFO_HEAD
	      "role:master\r\nuptime_in_seconds:300\r\nsync_full:%d\r\nmaster_repl_offset:%d\r\n"
	      "rdb_current_bgsave_time_sec:10\r\ncurrent_save_keys_processed:25\r\ncurrent_save_"
	      "keys_total:100\r\n%s" LISTED(1, 21003, 5000),
	      "standalone", 21001, attempts, offset, listed);
}

static void receives(struct world *w, int bytes, const char *more)
{
	infof(w, id_at(w, 21002),
	      INFO_HEAD "role:slave\r\nmaster_host:" HOST
			"\r\nmaster_port:21001\r\nmaster_link_status:down\r\n"
			"master_link_down_since_seconds:-1\r\nmaster_sync_in_progress:1\r\nmaster_"
			"sync_read_bytes:%d\r\n%s",
	      "standalone", 21002, bytes, more);
}

static struct world resyncing_world(void)
{
	struct world w = sentinel_world();

	sends(&w, LISTED(0, 21002, 5000), 2, 5000);
	tick(&w, 5000);
	sends(&w, SENDING, 3, 5000);
	receives(&w, 1000, LARGE);
	return w;
}

static void loading_cluster_replica_stays_a_replica(void **state)
{
	struct world w = cluster_world();

	(void)state;
	for (int percent = 2; percent <= 58; percent += 8) {
		w.now += 10000;
		loads(&w, 7004, percent, 40);
		assert_int_equal(line_of(&w).health, HEALTH_WARNING);
	}
	assert_int_equal(state_of(&w, 7004).role, ROLE_REPLICA);
	assert_int_equal(events_of(&w, EVENT_OWN_ROLE_CHANGED) + events_of(&w, EVENT_REPLICA_STUCK),
			 0);
	assert_string_equal(line_of(&w).text,
			    "7004 is loading: 58 %, 40 s left; no automatic failover of 7001");
	assert_true(line_of(&w).waits);

	w.now += 30000;
	loads(&w, 7004, 58, 70);
	assert_has(line_of(&w).text, "58 %, stalled for 30 s");
	assert_has(line_of(&w).todo, "makes no progress");

	/* The role changes a moment after the load. If it does not, the reply is believed. */
	for (int poll = 0; poll < 2; poll++) {
		infof(&w, id_at(&w, 7004), INFO_HEAD "role:master\r\nloading:0\r\n", "cluster",
		      7004);
		assert_int_equal(state_of(&w, 7004).role, poll == 0 ? ROLE_REPLICA : ROLE_MASTER);
	}
	world_end(&w);
}

static void a_server_that_dies_is_no_longer_loading(void **state)
{
	struct world w = cluster_world();

	(void)state;
	loads(&w, 7004, 10, 40);
	assert_true(server_is_loading(node_at(&w, 7004)));
	link_lost(&w, 7004);
	assert_false(server_is_loading(node_at(&w, 7004)));
	world_end(&w);
}

static void a_load_that_has_read_nothing_has_no_estimate(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	loads(&w, 21001, 0, 7000);
	assert_critical(&w, "NO SERVICE", "21001 is loading its data, which triggers", "wait");
	world_end(&w);
}

static void demotion_is_due_from_the_end_of_the_load(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	for (int percent = 10; percent < 100; percent += 10) {
		w.now += 10000;
		loads(&w, 21003, percent, 10);
		assert_int_equal(state_of(&w, 21003).writes, WRITES_NO);
		assert_int_equal(line_of(&w).health, HEALTH_WARNING);
	}
	for (int seconds = 0; seconds <= 30; seconds += 10) {
		w.now += 10000;
		info_master(&w, 21003, 0, "");
		info_master(&w, 21001, 5000, LISTED(0, 21002, 5000));
		assert_int_equal(line_of(&w).health,
				 seconds < 30 ? HEALTH_WARNING : HEALTH_CRITICAL);
	}
	world_end(&w);
}

static void transfer_shows_its_time_left(void **state)
{
	struct world w = resyncing_world();
	char text[REJOIN_TEXT_BYTES];
	struct rejoin r;

	(void)state;
	assert_has(line_of(&w).text, "21002 is in a full resync: 25 %, 30 s left");
	rejoin_of(w.m, node_at(&w, 21002), NULL, &r);
	assert_has(rejoin_text(w.m, node_at(&w, 21002), NULL, &r, text), "25 %, 30 s left");
	world_end(&w);
}

static void silence_is_a_flush_only_after_the_whole_transfer(void **state)
{
	struct world w = resyncing_world();

	(void)state;
	w.now += 3000;
	link_state(&w, id_at(&w, 21002), LINK_SILENT, "no reply");
	sends(&w, SENDING, 3, 5000);
	assert_int_equal(state_of(&w, 21002).phase, SERVER_SILENT);

	w.now += 35000;
	sends(&w, LISTED(0, 21002, 0), 3, 5000);
	assert_int_equal(state_of(&w, 21002).source, SOURCE_MEMORY);
	assert_has(line_of(&w).text, "flushing its old data");
	assert_true(line_of(&w).waits);

	w.now += 70000;
	sends(&w, LISTED(0, 21002, 0), 3, 5000);
	assert_has(line_of(&w).text, "21002 does not answer");
	world_end(&w);
}

static void load_explains_silence_until_it_stalls(void **state)
{
	struct world w = cluster_world();

	(void)state;
	loads(&w, 7004, 5, 300);
	w.now += 3000;
	link_state(&w, id_at(&w, 7004), LINK_SILENT, "no reply");
	assert_string_equal(
	    line_of(&w).text,
	    "7004 is loading: 5 %, no reply for 3 s; no automatic failover of 7001");
	assert_true(line_of(&w).waits);
	tick(&w, 20000);
	assert_int_not_equal(state_of(&w, 7004).phase, SERVER_LOADING);
	assert_false(line_of(&w).waits);
	world_end(&w);
}

static void roll_explains_the_last_save_of_a_replica(void **state)
{
	struct world w = sentinel_world();
	struct roll_goal **roll =
	    (struct roll_goal **)&model_deployment(w.m, node_at(&w, 21002)->deployment_id)->roll;
	const struct roll_mark *mark;
	char line[ROLL_LINE_BYTES];

	(void)state;
	infof(&w, id_at(&w, 21002),
	      INFO_HEAD "role:slave\r\nmaster_host:" HOST
			"\r\nmaster_port:21001\r\nmaster_link_status:up\r\n" LARGE,
	      "standalone", 21002);
	w.now += 5000;
	link_state(&w, id_at(&w, 21002), LINK_SILENT, "no reply");
	assert_int_equal(node_phase(w.m, node_at(&w, 21002)), SERVER_SILENT);

	roll_line_apply(roll, "goal 1 1 0 - - operator", &mark);
	text_format(line, sizeof(line), "was " HOST ":21002 %s -", node_at(&w, 21002)->run_id);
	roll_line_apply(roll, line, &mark);
	assert_string_equal(line_of(&w).text, "21002 is shutting down");
	assert_int_equal(line_of(&w).health, HEALTH_WARNING);
	tick(&w, 200000);
	assert_int_equal(node_phase(w.m, node_at(&w, 21002)), SERVER_SILENT);
	world_end(&w);
}

static void shutdown_explains_silence_for_as_long_as_a_save_takes(void **state)
{
	struct world w = one_candidate();

	(void)state;
	master_info_with(&w, SHUTS_DOWN);
	w.now += 3000;
	link_state(&w, id_at(&w, 21001), LINK_SILENT, "no reply");
	assert_string_equal(line_of(&w).text, "21001 is shutting down");
	assert_int_equal(line_of(&w).health, HEALTH_CRITICAL);
	for (int minute = 1; minute <= 3; minute++) {
		w.now += 60000;
		info_replica(&w, 21002, 21001, 5000);
		assert_int_equal(node_is_busy(w.m, node_at(&w, 21001)), minute < 3);
	}
	world_end(&w);
}

static void retry_names_the_buffer_only_if_the_writes_exceed_it(void **state)
{
	(void)state;
	for (int overflows = 0; overflows < 2; overflows++) {
		struct world w = resyncing_world();

		apply_config_reply(&w, 21001, "client-output-buffer-limit", "slave 268435456 0 0");
		for (int poll = 1; poll <= 3; poll++) {
			w.now += 4000;
			sends(&w, SENDING, poll == 1 ? 3 : 4, overflows ? 280000000 : 9000000);
			receives(&w, 2000 * poll, LARGE);
		}
		assert_has(line_of(&w).todo, overflows ? "client-output-buffer-limit" : "wait");
		apply_config_reply(&w, 21001, "client-output-buffer-limit", "slave 0 0 0");
		assert_has(line_of(&w).todo, "wait");
		world_end(&w);
	}
}

static void late_start_finds_earlier_attempts(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	for (int poll = 1; poll <= 2; poll++) {
		w.now += 1000;
		sends(&w, SENDING, 9, 900000000);
		receives(&w, 1000 * poll,
			 "uptime_in_seconds:200\r\ntotal_net_repl_input_bytes:800000000\r\n# "
			 "Keyspace\r\n");
	}
	assert_has(line_of(&w).text, "full resync failed; cause not known");
	apply_config_reply(&w, 21001, "client-output-buffer-limit", "slave 268435456 0 0");
	assert_has(line_of(&w).text, "the writes exceed the master's output buffer");
	world_end(&w);
}

static void older_refusal_neither_hides_nor_dates_a_crash(void **state)
{
	struct world w = cluster_world();

	(void)state;
	w.now += 5000;
	info_master_as(&w, id_at(&w, 7002), "cluster", 7002, 1,
		       "used_memory:9000\r\nmaxmemory:1000\r\nmaxmemory_policy:noeviction\r\n");
	w.now += 30000;
	link_refused(&w, 7001);
	assert_has(line_with_facts(&w).text, "7001");
	w.now += 7000;
	cluster_info(&w, 7002, false, 3);
	cluster_info(&w, 7003, false, 3);
	assert_string_equal(line_of(&w).effect, "writes fail (7 s)");
	world_end(&w);
}

static void outage_is_partial_until_the_last_master_is_down(void **state)
{
	struct world w = cluster_world();

	(void)state;
	w.now += 5000;
	link_refused(&w, 7001);
	link_refused(&w, 7002);
	assert_has(line_of(&w).text, "2 of 3 masters");
	link_refused(&w, 7003);
	assert_has(line_of(&w).text, "all 3 masters");
	assert_lacks(line_of(&w).effect, "some");
	world_end(&w);
}

/* The server's estimate comes from its average rate, and outlasts a stall. */
static void a_load_has_an_estimate_only_after_progress_was_seen(void **state)
{
	(void)state;
	for (int gained = 0; gained <= 1; gained++) {
		struct world w = world_new();

		link_state(&w, target(&w, 21001), LINK_UP, NULL);
		loads(&w, 21001, 40, 30);
		assert_lacks(printed_plan(&w), "30 s");
		assert_true(suspicion_remains(w.m, only_deployment(&w), w.now));
		tick(&w, 200);
		assert_true(suspicion_needs_poll(w.m, node_at(&w, 21001), w.now));
		loads(&w, 21001, 40 + gained, 30);
		assert_int_equal(suspicion_remains(w.m, only_deployment(&w), w.now), !gained);
		tick(&w, 700);
		assert_false(suspicion_remains(w.m, only_deployment(&w), w.now));
		assert_int_equal(strstr(printed_plan(&w), "wait about 30 s") != NULL, gained);
		assert_int_equal(strstr(line_of(&w).text, "30 s left") != NULL, gained);
		world_end(&w);
	}
}

static void a_resync_that_keeps_failing_leads_to_the_log(void **state)
{
	struct world w = resyncing_world();
	struct successor next;

	(void)state;
	for (int served = 3; served <= 8; served++) {
		w.now += 4000;
		sends(&w, SENDING, served, 9000);
		receives(&w, 1000 * served, LARGE);
		if (served == 3)
			assert_has(printed_plan(&w), "wait");
	}
	assert_has(printed_plan(&w), "read the log of 127.0.0.1:21002");
	assert_lacks(printed_plan(&w), "wait");
	successor_of(w.m, group_of(&w, 21001), node_at(&w, 21002), false, &next);
	assert_string_equal(next.remedy, "");
	world_end(&w);
}

/* The replica has lost a small snapshot, and only the master's counter tells how often at most. */
static void late_start_waits_only_after_few_attempts(void **state)
{
	(void)state;
	for (int served = 3; served <= 9; served += 6) {
		struct world w = sentinel_world();

		for (int poll = 1; poll <= 2; poll++) {
			w.now += 1000;
			sends(&w, SENDING, served, 9000);
			receives(&w, 1000 * poll,
				 "uptime_in_seconds:200\r\ntotal_net_repl_input_bytes:90000\r\n"
				 "# Keyspace\r\n");
		}
		assert_has(printed_plan(&w), served == 3 ? "wait" : "read the log");
		world_end(&w);
	}
}

static void late_start_counts_old_attempts_beside_a_new_one(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	receives(&w, 1000,
		 "uptime_in_seconds:200\r\ntotal_net_repl_input_bytes:90000\r\n# Keyspace\r\n");
	for (int served = 9; served <= 10; served++) {
		w.now += 1000;
		sends(&w, SENDING, served, 9000);
	}
	assert_has(printed_plan(&w), "read the log");
	world_end(&w);
}

#define KEYS(count) "aof_enabled:1\r\n# Keyspace\r\ndb0:keys=" #count ",expires=0\r\n"

static void a_replica_with_an_old_aof_needs_no_backup_before_its_resync(void **state)
{
	struct world w = sentinel_world();

	(void)state;
	info_master(&w, 21001, 5000, LISTED(0, 21002, 5000) "sync_full:2\r\n" KEYS(2000));
	info_replica_as(&w, id_at(&w, 21002), "standalone", 21002, HOST, 21001, 5000,
			INFO_LINKED KEYS(2000));
	for (int poll = 1; poll <= 3; poll++) {
		tick(&w, 1000);
		info_master(&w, 21001, 5000, SENDING "sync_full:3\r\n" KEYS(2000));
		infof(&w, id_at(&w, 21002),
		      INFO_HEAD "role:slave\r\nmaster_host:" HOST "\r\nmaster_port:21001\r\n"
				"master_link_status:down\r\nmaster_link_down_since_seconds:-1\r\n"
				"master_replid:%040d\r\nslave_repl_offset:1\r\n" KEYS(100),
		      "standalone", 77, 77);
	}
	assert_true(node_at(&w, 21002)->copy.held.is_untraced);
	assert_has(printed_plan(&w), "to sync");
	assert_lacks(printed_plan(&w), "back up");
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(loading_cluster_replica_stays_a_replica),
	    cmocka_unit_test(a_server_that_dies_is_no_longer_loading),
	    cmocka_unit_test(a_load_that_has_read_nothing_has_no_estimate),
	    cmocka_unit_test(demotion_is_due_from_the_end_of_the_load),
	    cmocka_unit_test(transfer_shows_its_time_left),
	    cmocka_unit_test(silence_is_a_flush_only_after_the_whole_transfer),
	    cmocka_unit_test(load_explains_silence_until_it_stalls),
	    cmocka_unit_test(roll_explains_the_last_save_of_a_replica),
	    cmocka_unit_test(shutdown_explains_silence_for_as_long_as_a_save_takes),
	    cmocka_unit_test(retry_names_the_buffer_only_if_the_writes_exceed_it),
	    cmocka_unit_test(late_start_finds_earlier_attempts),
	    cmocka_unit_test(older_refusal_neither_hides_nor_dates_a_crash),
	    cmocka_unit_test(outage_is_partial_until_the_last_master_is_down),
	    cmocka_unit_test(a_load_has_an_estimate_only_after_progress_was_seen),
	    cmocka_unit_test(a_resync_that_keeps_failing_leads_to_the_log),
	    cmocka_unit_test(late_start_waits_only_after_few_attempts),
	    cmocka_unit_test(late_start_counts_old_attempts_beside_a_new_one),
	    cmocka_unit_test(a_replica_with_an_old_aof_needs_no_backup_before_its_resync),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
