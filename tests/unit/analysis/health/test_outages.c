/* What is told of outages afterwards: why the master was replaced, which writes were lost, how many there were, and that it
 * stays on the screen. */
#include "config.h"

#include "tests/unit/helpers/failover_records.h"
#include "analysis/health/outages.h"
#include "output/report.h"
#include "analysis/status_line/headline.h"
#include "tests/unit/helpers/worlds.h"

#define OLD 21001

static int heir(const struct world *w)
{
	return model_node(w->m, record(w, 0)->new_master_id)->addr.port;
}

/* The old master's history is number 1; the promoted one left it at 5000. */
static void old_says(struct world *w, int uptime_s, int offset, int changes)
{
	infof(w, id_at(w, OLD),
	      INFO_HEAD "uptime_in_seconds:%d\r\nrdb_changes_since_last_save:%d\r\nrole:master\r\n"
			"master_replid:%040d\r\nmaster_repl_offset:%d\r\n",
	      "standalone", OLD, uptime_s, changes, 1, offset);
}

static void heir_says(struct world *w)
{
	infof(w, id_at(w, heir(w)),
	      INFO_HEAD "role:master\r\nmaster_replid:%040d\r\nmaster_replid2:%040d\r\n"
			"master_repl_offset:5100\r\nsecond_repl_offset:5001\r\n",
	      "standalone", heir(w), 2, 1);
}

static void fails_over(struct play *p)
{
	play_to(p, 0, "+promoted-slave");
	heir_says(&p->w);
	play_out(p);
	for (int port = 26001; port <= 26003; port++) {
		masters(&p->w, port, heir(&p->w), 1, 0);
		replicas(&p->w, port, OLD, 0, heir(&p->w) == 21002 ? 21003 : 21002, 0);
	}
}

static void comes_back(struct world *w, int uptime_s)
{
	tick(w, 200000);
	link_up(w, OLD);
	old_says(w, uptime_s, 5000, 0);
}

static void cause_is(const struct world *w, const char *word)
{
	assert_string_equal(failover_cause_words(record(w, 0)), word);
}

/* --- why ----------------------------------------------------------------------------------------- */

/* Also when it is back long after the failover. */
static void a_silent_master_is_judged_when_it_is_back(void **state)
{
	(void)state;
	for (int lived = 0; lived < 2; lived++) {
		struct play p = PLAY(kill9);

		link_state(&p.w, id_at(&p.w, OLD), LINK_SILENT, "no reply");
		fails_over(&p);
		cause_is(&p.w, "down");
		comes_back(&p.w, lived ? 9000 : 3);
		cause_is(&p.w, lived ? "hang" : "crash");
		world_end(&p.w);
	}
}

/* With a short down-after its last answer is still fresh when the Sentinels begin. */
static void a_short_hang_is_no_partition(void **state)
{
	struct play p = PLAY(kill9);

	(void)state;
	model_set_interval(p.w.m, 5000);
	old_says(&p.w, 9000, 5000, 0);
	fails_over(&p);
	link_state(&p.w, id_at(&p.w, OLD), LINK_SILENT, "no reply");
	comes_back(&p.w, 9000);
	cause_is(&p.w, "hang");
	world_end(&p.w);
}

static void a_closed_port_is_a_crash_unless_the_process_ran_on(void **state)
{
	struct play p = PLAY(kill9);

	(void)state;
	link_refused(&p.w, OLD);
	fails_over(&p);
	cause_is(&p.w, "crash");
	comes_back(&p.w, 9000);
	cause_is(&p.w, "partition");
	world_end(&p.w);
}

static void a_changed_password_is_no_hang(void **state)
{
	struct play p = PLAY(kill9);

	(void)state;
	link_state(&p.w, id_at(&p.w, OLD), LINK_AUTH_ERROR, "wrong password");
	fails_over(&p);
	comes_back(&p.w, 9000);
	cause_is(&p.w, "password");
	world_end(&p.w);
}

static void a_lost_election_is_no_failover(void **state)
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
	assert_has(text, "lost the election: Sentinel 127.0.0.1:26001");
	free(text);
	world_end(&p.w);
}

/* --- a partition --------------------------------------------------------------------------------- */

/* The old master answers redoubt all the time, and is made a replica after ten minutes. */
static struct world after_partition(int changes)
{
	struct play p = PLAY(kill9);

	play_to(&p, 0, "+odown");
	old_says(&p.w, 9000, 5000, 10);
	fails_over(&p);
	tick(&p.w, 600000);
	old_says(&p.w, 9600, 10600, 10 + changes);
	tick(&p.w, 1000);
	info_replica(&p.w, OLD, heir(&p.w), 5100);
	tick(&p.w, 3000);
	tick(&p.w, 3000);
	return p.w;
}

static void lost_writes_are_told_once(void **state)
{
	struct world w = after_partition(311);
	const struct verdict well = {.health = HEALTH_OK};
	const struct event *e;
	struct headline h;

	(void)state;
	cause_is(&w, "partition");
	assert_int_equal(count_events(&w, EVENT_WRITES_LOST, &e), 1);
	assert_has(e->detail, "up to 5.6 kB of writes to 127.0.0.1:21001 are lost");
	headline_of(w.m, only_deployment(&w), &well, w.now, true, &h);
	assert_string_equal(h.outage, "up to 5.6 kB of writes lost");
	world_end(&w);
}

static void messages_of_sentinels_are_no_writes(void **state)
{
	struct world w = after_partition(0);

	(void)state;
	assert_int_equal(events_of(&w, EVENT_WRITES_LOST), 0);
	world_end(&w);
}

/* --- since somebody looked ----------------------------------------------------------------------- */

/* The master is back before anybody replaces it. */
static void is_away(struct world *w, int64_t ms, bool for_all)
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

/* Two outages; the third time only redoubt had lost the master. Many small events follow. */
static struct world after_a_night(void)
{
	struct world w = sentinel_world();

	is_away(&w, 6000, true);
	is_away(&w, 9000, true);
	is_away(&w, 20000, false);
	for (int i = 0; i < 20; i++) {
		link_lost(&w, 21003);
		tick(&w, 2000);
		link_up(&w, 21003);
	}
	return w;
}

static void the_report_adds_them_up(void **state)
{
	struct world w = after_a_night();
	const struct report_options o = {.deployment_id = only_deployment(&w)->id,
					 .now_ms = w.now,
					 .wall_ms = WALL,
					 .operator_name = "op",
					 .version = "1"};
	struct buf text = BUF_INIT;

	(void)state;
	report_write(w.m, &o, &text);
	assert_has(buf_str(&text), "| 0 | 15 s |");
	assert_has(buf_str(&text), "**2 outages, 15 s in all**");
	assert_has(buf_str(&text), "no master for 6.0 s");
	buf_free(&text);
	world_end(&w);
}

static void shows(struct view *v, const struct world *w, int height, const char *part,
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

static void they_stay_until_they_are_seen(void **state)
{
	struct world w = after_a_night();
	struct view *v = view_new(&events_view);

	(void)state;
	shows(v, &w, 6, "since you last looked: 2 outages, 15 s; 2 critical (press 5)", true);
	shows(v, &w, 6, "+odown", true);
	shows(v, &w, 20, "outage: no master for 6.0 s", true);
	shows(v, &w, 20, "outage: no master for 9.0 s", true);
	events_view_seen(v);
	shows(v, &w, 6, "+odown", false);
	shows(v, &w, 20, "outage", false);
	is_away(&w, 7000, true);
	shows(v, &w, 6, "1 outage of 7.0 s", true);
	view_free(v);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_silent_master_is_judged_when_it_is_back),
	    cmocka_unit_test(a_short_hang_is_no_partition),
	    cmocka_unit_test(a_closed_port_is_a_crash_unless_the_process_ran_on),
	    cmocka_unit_test(a_changed_password_is_no_hang),
	    cmocka_unit_test(a_lost_election_is_no_failover),
	    cmocka_unit_test(lost_writes_are_told_once),
	    cmocka_unit_test(messages_of_sentinels_are_no_writes),
	    cmocka_unit_test(the_report_adds_them_up),
	    cmocka_unit_test(they_stay_until_they_are_seen),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
