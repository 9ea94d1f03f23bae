/* Tests what is logged about a six-hour gap between two sessions. */
#include "config.h"

#include "base/clock.h"
#include "analysis/events/event_format.h"
#include "model/history/history_import.h"
#include "tests/unit/helpers/observe.h"

#define HOUR_MS 3600000
#define GAP_MS  (6 * HOUR_MS)

/* The uptime of all servers at the end of the previous session. */
#define STARTED_S 3600

static void reply_info(struct world *w, int port, int run, int64_t uptime_s)
{
	bool is_master = port == 21001;

	infof(w, id_at(w, port),
	      INFO_HEAD "uptime_in_seconds:%lld\r\n# Replication\r\nrole:%s\r\n%s"
			"master_repl_offset:5000\r\nslave_repl_offset:5000\r\n",
	      "standalone", run, (long long)uptime_s, is_master ? "master" : "slave",
	      is_master ? LISTED(0, 21002, 5000) LISTED(1, 21003, 5000)
			: "master_host:127.0.0.1\r\nmaster_port:21001\r\n" INFO_LINKED);
}

static struct world next_session(struct world *old, int target_port)
{
	struct world w = {.m = model_new(1000), .now = old->now + GAP_MS};

	target(&w, target_port);
	assert_true(
	    history_import(w.m, old->m, old->now, WALL + old->now - T0, w.now, WALL + w.now - T0));
	return w;
}

static void settle(struct world *w)
{
	for (int i = 0; i < 4; i++)
		tick(w, 1000);
}

/* Asserts that the log has one gap, and the expected changes in this order. */
static void assert_changes(const struct world *w, const char *expected)
{
	const struct event_log *log = model_events(w->m);
	struct buf all = BUF_INIT;
	char text[EVENT_DESCRIPTION_BYTES];
	size_t gaps = 0;

	for (size_t i = 0; i < event_log_count(log); i++) {
		const struct event *e = event_log_at(log, i);

		if (e->kind != EVENT_UNWATCHED)
			continue;
		event_describe(w->m, e, text);
		if (strncmp(text, "not watched from ", 17) == 0)
			gaps++;
		else
			buf_addf(&all, "%s\n", text);
	}
	assert_int_equal(gaps, 1);
	assert_string_equal(buf_str(&all), expected);
	buf_free(&all);
}

#define MEANWHILE "meanwhile "

/* Asserts that the n-th logged restart is that of `port`, ago_s seconds ago. */
static void assert_restart_logged(const struct world *w, size_t n, int port, int64_t ago_s)
{
	const struct event_log *log = model_events(w->m);
	char addr[40], wall[CLOCK_ISO_BYTES];

	for (size_t i = 0; i < event_log_count(log); i++) {
		const struct event *e = event_log_at(log, i);

		if (e->kind != EVENT_BEFORE || n-- > 0)
			continue;
		snprintf(addr, sizeof(addr), "127.0.0.1:%d", port);
		assert_string_equal(e->addr, addr);
		assert_has(e->detail, "was started at");
		assert_has(e->detail,
			   clock_format_hms(WALL + w->now - 4000 - T0 - ago_s * 1000, wall));
		return;
	}
	fail_msg("%d is not told", port);
}

/* 21003 restarted five hours ago, the master two hours ago, and 21002 not at all. */
static void restarts_during_gap_are_logged_in_order(void **state)
{
	struct world old = sentinel_world(), w;

	(void)state;
	for (int port = 21001; port <= 21003; port++)
		reply_info(&old, port, port, STARTED_S);
	w = sentinel_world_in(next_session(&old, 26001));
	reply_info(&w, 21001, 31001, 2 * HOUR_MS / 1000);
	reply_info(&w, 21002, 21002, STARTED_S + GAP_MS / 1000);
	reply_info(&w, 21003, 31003, 5 * HOUR_MS / 1000);
	settle(&w);
	assert_int_equal(count_events(&w, EVENT_BEFORE, NULL), 2);
	assert_restart_logged(&w, 0, 21003, 5 * HOUR_MS / 1000);
	assert_restart_logged(&w, 1, 21001, 2 * HOUR_MS / 1000);
	world_end(&old);
	world_end(&w);
}

static void epoch_reveals_failovers_when_master_is_unchanged(void **state)
{
	struct world old = sentinel_world(), w = sentinel_world_in(next_session(&old, 26001));

	(void)state;
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, 21001, 2, 0);
	settle(&w);
	assert_changes(&w, MEANWHILE "there were 2 failovers by the epoch\n");
	world_end(&old);
	world_end(&w);
}

/* --- clusters ------------------------------------------------------------------------------------ */

static struct world cluster_later(struct world *old, const char *nodes, int64_t epoch)
{
	struct world w = next_session(old, 7001);

	link_up(&w, 7001);
	info_master_as(&w, id_at(&w, 7001), "cluster", 7001, 100, "");
	cluster_nodes(&w, 7001, nodes);
	cluster_info(&w, 7001, true, epoch);
	settle(&w);
	return w;
}

/* 7005 has replaced its master, 7002; 7003 gave a hundred slots to 7001. */
static void promotion_and_moved_slots_during_gap_are_logged(void **state)
{
	struct world old = cluster_world(),
		     w = cluster_later(
			 &old,
			 LINE_MASTER(CID1, 7001, "myself,", "", 5, " 0-5460 10923-11022")
			     LINE_MASTER(CID5, 7005, "", "", 4, " 5461-10922")
				 LINE_MASTER(CID3, 7003, "", "", 3, " 11023-16383")
				     LINE_SLAVE(CID4, 7004, "", "", CID1, 5)
					 LINE_SLAVE(CID2, 7002, "", "", CID5, 4)
					     LINE_SLAVE(CID6, 7006, "", "", CID3, 3),
			 5);

	(void)state;
	assert_changes(&w, MEANWHILE
		       "the master moved from 127.0.0.1:7002 to 127.0.0.1:7005\n" MEANWHILE
		       "100 slots got another owner: 10923-11022\n" MEANWHILE
		       "the epoch grew by 2: elections, or moved slots\n");
	world_end(&old);
	world_end(&w);
}

/* 7002 gave all its slots to 7001 and became its replica, which is not a failover. */
static void emptied_shard_is_logged_as_moved_slots(void **state)
{
	struct world old = cluster_world(),
		     w = cluster_later(&old,
				       LINE_MASTER(CID1, 7001, "myself,", "", 4, " 0-10922")
					   LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16383")
					       LINE_SLAVE(CID2, 7002, "", "", CID1, 4)
						   LINE_SLAVE(CID4, 7004, "", "", CID1, 4)
						       LINE_SLAVE(CID5, 7005, "", "", CID1, 4)
							   LINE_SLAVE(CID6, 7006, "", "", CID3, 3),
				       3);

	(void)state;
	assert_changes(&w, MEANWHILE "5462 slots got another owner: 5461-10922\n");
	world_end(&old);
	world_end(&w);
}

static void unchanged_cluster_logs_only_the_gap(void **state)
{
	struct world old = cluster_world(),
		     w = cluster_later(&old,
				       LINE_MASTER(CID1, 7001, "myself,", "", 1, " 0-5460")
					   LINE_MASTER(CID2, 7002, "", "", 2, " 5461-10922")
					       LINE_MASTER(CID3, 7003, "", "", 3, " 10923-16383"),
				       3);

	(void)state;
	assert_changes(&w, "");
	world_end(&old);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(restarts_during_gap_are_logged_in_order),
	    cmocka_unit_test(epoch_reveals_failovers_when_master_is_unchanged),
	    cmocka_unit_test(promotion_and_moved_slots_during_gap_are_logged),
	    cmocka_unit_test(emptied_shard_is_logged_as_moved_slots),
	    cmocka_unit_test(unchanged_cluster_logs_only_the_gap),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
