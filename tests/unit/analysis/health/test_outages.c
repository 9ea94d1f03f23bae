/* Tests the reports after an outage: its cause, the lost writes, and the summary on the screen. */
#include "config.h"

#include "tests/unit/helpers/failover_records.h"
#include "analysis/health/outages.h"
#include "features/reports/reports.h"
#include "analysis/status_line/headline.h"
#include "tests/unit/helpers/worlds.h"

#define OLD 21001

static int new_master_port(const struct world *w)
{
	return model_node(w->m, record(w, 0)->new_master_id)->addr.port;
}

/* The old master has replication id 1; the new master diverged from it at offset 5000. */
static void apply_old_master_info(struct world *w, int uptime_s, int offset, int changes)
{
	infof(w, id_at(w, OLD),
	      INFO_HEAD "uptime_in_seconds:%d\r\nrdb_changes_since_last_save:%d\r\nrole:master\r\n"
			"master_replid:%040d\r\nmaster_repl_offset:%d\r\n",
	      "standalone", OLD, uptime_s, changes, 1, offset);
}

static void apply_new_master_info(struct world *w)
{
	infof(w, id_at(w, new_master_port(w)),
	      INFO_HEAD "role:master\r\nmaster_replid:%040d\r\nmaster_replid2:%040d\r\n"
			"master_repl_offset:5100\r\nsecond_repl_offset:5001\r\n",
	      "standalone", new_master_port(w), 2, 1);
}

static void fails_over(struct play *p)
{
	play_to(p, 0, "+promoted-slave");
	apply_new_master_info(&p->w);
	play_out(p);
	for (int port = 26001; port <= 26003; port++) {
		masters(&p->w, port, new_master_port(&p->w), 1, 0);
		replicas(&p->w, port, OLD, 0, new_master_port(&p->w) == 21002 ? 21003 : 21002, 0);
	}
}

static void comes_back(struct world *w, int uptime_s)
{
	tick(w, 200000);
	link_up(w, OLD);
	apply_old_master_info(w, uptime_s, 5000, 0);
}

static void assert_cause(const struct world *w, const char *word)
{
	assert_string_equal(failover_cause_words(record(w, 0)), word);
}

/* --- the cause of a failover ------------------------------------------------------------------ */

/* The cause is corrected even if the master returns long after the failover. */
static void uptime_on_return_distinguishes_hang_from_crash(void **state)
{
	(void)state;
	for (int lived = 0; lived < 2; lived++) {
		struct play p = PLAY(kill9);

		link_state(&p.w, id_at(&p.w, OLD), LINK_SILENT, "no reply");
		fails_over(&p);
		assert_cause(&p.w, "down");
		comes_back(&p.w, lived ? 9000 : 3);
		assert_cause(&p.w, lived ? "hang" : "crash");
		world_end(&p.w);
	}
}

/* With a short down-after, the master's last reply is still recent when the failover starts. */
static void short_hang_is_not_reported_as_partition(void **state)
{
	struct play p = PLAY(kill9);

	(void)state;
	model_set_interval(p.w.m, 5000);
	apply_old_master_info(&p.w, 9000, 5000, 0);
	fails_over(&p);
	link_state(&p.w, id_at(&p.w, OLD), LINK_SILENT, "no reply");
	comes_back(&p.w, 9000);
	assert_cause(&p.w, "hang");
	world_end(&p.w);
}

static void closed_port_is_a_crash_unless_process_survived(void **state)
{
	struct play p = PLAY(kill9);

	(void)state;
	link_refused(&p.w, OLD);
	fails_over(&p);
	assert_cause(&p.w, "crash");
	comes_back(&p.w, 9000);
	assert_cause(&p.w, "partition");
	world_end(&p.w);
}

static void changed_password_is_not_reported_as_hang(void **state)
{
	struct play p = PLAY(kill9);

	(void)state;
	link_state(&p.w, id_at(&p.w, OLD), LINK_AUTH_ERROR, "wrong password");
	fails_over(&p);
	comes_back(&p.w, 9000);
	assert_cause(&p.w, "password");
	world_end(&p.w);
}

static void lost_election_is_not_counted_as_failover(void **state)
{
	struct play p = PLAY(kill9);
	char *text;

	(void)state;
	message(&p.w, 26001, "+try-failover", ABOUT_MASTER);
	message(&p.w, 26002, "+try-failover", ABOUT_MASTER);
	message(&p.w, 26002, "+elected-leader", ABOUT_MASTER);
	assert_int_equal(records(&p.w), 2);
	text = draw_fresh(&failovers_view, &p.w, "", 24, 80);
	assert_has(text, "1 failover:");
	assert_has(text, "lost the election: Sentinel 26001");
	free(text);
	world_end(&p.w);
}

/* --- a partition ------------------------------------------------------------------------------ */

/* The old master answers redoubt all the time, and is made a replica after ten minutes. */
static struct world after_partition(int changes)
{
	struct play p = PLAY(kill9);

	play_to(&p, 0, "+odown");
	apply_old_master_info(&p.w, 9000, 5000, 10);
	fails_over(&p);
	tick(&p.w, 600000);
	apply_old_master_info(&p.w, 9600, 10600, 10 + changes);
	tick(&p.w, 1000);
	info_replica(&p.w, OLD, new_master_port(&p.w), 5100);
	tick(&p.w, 3000);
	tick(&p.w, 3000);
	return p.w;
}

static void lost_writes_are_logged_once(void **state)
{
	struct world w = after_partition(311);
	const struct verdict well = {.health = HEALTH_OK};
	const struct event *e = NULL;
	struct headline h;

	(void)state;
	assert_cause(&w, "partition");
	assert_int_equal(count_events(&w, EVENT_WRITES_LOST, &e), 1);
	assert_has(e->detail, "at least 5.5 kB of writes to 127.0.0.1:21001 are lost");
	headline_of_screen(w.m, only_deployment(&w), &well, NULL, w.now, &h);
	assert_has(h.text, "; at least 5.5 kB of writes were lost");
	world_end(&w);
}

static void sentinel_messages_are_not_lost_writes(void **state)
{
	struct world w = after_partition(0);

	(void)state;
	assert_int_equal(events_of(&w, EVENT_WRITES_LOST), 0);
	world_end(&w);
}

/* --- the summary of unseen outages ------------------------------------------------------------ */

/* Disconnects the master for `ms` without a failover; for_all: a Sentinel also reports it down. */
static void disconnect_master(struct world *w, int64_t ms, bool for_all)
{
	tick(w, 60000);
	link_lost(w, OLD);
	if (for_all) {
		message(w, 26001, "+sdown", ABOUT_MASTER);
		message(w, 26001, "+odown", ABOUT_MASTER " #quorum 2/2");
	}
	w->now += ms;
	link_up(w, OLD);
	if (for_all)
		message(w, 26001, "-sdown", ABOUT_MASTER);
}

/* Stages two outages, a disconnect that affects only redoubt, and many minor events. */
static struct world after_two_outages(void)
{
	struct world w = sentinel_world();

	disconnect_master(&w, 6000, true);
	disconnect_master(&w, 9000, true);
	disconnect_master(&w, 20000, false);
	for (int i = 0; i < 20; i++) {
		link_lost(&w, 21003);
		tick(&w, 2000);
		link_up(&w, 21003);
	}
	return w;
}

static void report_separates_distant_outages(void **state)
{
	struct world w = after_two_outages();
	const struct report_options o = {.deployment_id = only_deployment(&w)->id,
					 .now_ms = w.now,
					 .wall_ms = WALL,
					 .operator_name = "op",
					 .version = "1"};
	struct buf text = BUF_INIT;

	(void)state;
	report_write(w.m, &o, &text);
	assert_has(buf_str(&text), "**Action:** none seen");
	assert_has(buf_str(&text), "2 incidents");
	assert_has(buf_str(&text), "**Outage:** no master for 9.0 s");
	assert_has(buf_str(&text), "**Outage:** no master for 6.0 s");
	buf_free(&text);
	world_end(&w);
}

static void assert_shown(struct view *v, const struct world *w, int height, const char *part,
			 bool is_there)
{
	struct view_context c = context(w);
	char *text;

	v->stale = true;
	text = draw_view(v, &c, height, 80, false);
	if (is_there)
		assert_has(text, part);
	else
		assert_lacks(text, part);
	free(text);
}

static void outages_stay_on_screen_until_seen(void **state)
{
	struct world w = after_two_outages();
	struct view *v = view_new(&events_view);

	(void)state;
	assert_shown(v, &w, 6, "new: 2 outages, 15 s; 2 critical (press 5)", true);
	assert_shown(v, &w, 6, "+odown", true);
	assert_shown(v, &w, 20, "outage: no master for 6.0 s", true);
	assert_shown(v, &w, 20, "outage: no master for 9.0 s", true);
	events_view_seen(v);
	assert_shown(v, &w, 6, "+odown", false);
	assert_shown(v, &w, 20, "outage", false);
	disconnect_master(&w, 7000, true);
	assert_shown(v, &w, 6, "1 outage of 7.0 s", true);
	view_free(v);
	world_end(&w);
}

static void cluster_is_down_only_after_the_node_timeout(void **state)
{
	struct world w = shown_cluster("master", " 5461-10922", true);
	struct outages all;
	char text[OUTAGE_TEXT_BYTES];

	(void)state;
	link_refused(&w, 7002);
	tick(&w, 15000);
	shown_cluster_nodes(&w, 0, "master,fail", " 5461-10922");
	cluster_infos(&w, false);
	tick(&w, 2000);
	outages_of(w.m, only_deployment(&w), 0, w.now, &all);
	assert_int_equal(all.count, 1);
	outage_describe(w.m, all.items, text);
	assert_has(text, "a shard had no master for 15 s, then cluster down for 2.0 s");
	outages_free(&all);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(uptime_on_return_distinguishes_hang_from_crash),
	    cmocka_unit_test(short_hang_is_not_reported_as_partition),
	    cmocka_unit_test(closed_port_is_a_crash_unless_process_survived),
	    cmocka_unit_test(changed_password_is_not_reported_as_hang),
	    cmocka_unit_test(lost_election_is_not_counted_as_failover),
	    cmocka_unit_test(lost_writes_are_logged_once),
	    cmocka_unit_test(sentinel_messages_are_not_lost_writes),
	    cmocka_unit_test(report_separates_distant_outages),
	    cmocka_unit_test(outages_stay_on_screen_until_seen),
	    cmocka_unit_test(cluster_is_down_only_after_the_node_timeout),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
