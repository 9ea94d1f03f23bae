/* Tests how the headline, events, alerts and recordings report the writes that an old master
 * accepted after it was replaced. */
#include "tests/unit/helpers/kept_world.h"
#include "tests/unit/helpers/plan_steps.h"

#include "analysis/alert/ack.h"
#include "analysis/alert/active_alert.h"
#include "analysis/lost_writes/advice.h"
#include "io/recording/keyframe.h"
#include "io/recording/recording_entry.h"
#include "analysis/status_line/headline.h"

static const char *status_line(const struct world *w, struct headline *h)
{
	static char out[3 * SENTENCE_BYTES];
	const struct deployment *d = only_deployment(w);
	struct verdict v;
	char todo[SENTENCE_BYTES];

	health_deployment(w->m, d, w->now, &v);
	headline_of_row(w->m, d, &v, w->now, h);
	headline_todo(h, "f", todo, sizeof(todo));
	snprintf(out, sizeof(out), "%s | %s | %s | %s", h->state, h->text, h->effect, todo);
	return out;
}

static void assert_status_line(const struct world *w, const char *expected)
{
	struct headline h;

	assert_string_equal(status_line(w, &h), expected);
}

static const struct event *latest(const struct world *w, enum event_kind kind)
{
	const struct event *e = NULL;

	assert_true(count_events(w, kind, &e) > 0);
	return e;
}

static void advance_one_hour(struct world *w)
{
	tick(w, 3600000);
	report_new_master(w);
}

/* --- status line ------------------------------------------------------------------------------ */

#define HEALTHY_LINE "OK | 21002 is master | clients can write | "

static void warning_stays_until_operator_decides(void **state)
{
	struct world w = replaced_world();
	struct headline h;
	struct verdict v;

	(void)state;
	assert_status_line(&w, HEALTHY_LINE);
	report_lost_writes(&w, LOST_WRITES_NONE, 0);
	assert_status_line(&w, HEALTHY_LINE);
	report_lost_writes(&w, LOST_WRITES_ALL_KEPT, 311);
	advance_one_hour(&w);
	assert_has(status_line(&w, &h), "WARNING | 21002 is master since ");
	assert_has(
	    status_line(&w, &h),
	    "; 311 writes of the old one are kept, but missing on the master | clients can write "
	    "| give back 311 missing writes to 21002 (:give-back)");
	assert_string_equal(h.least, "the new master lacks writes");
	health_deployment(w.m, only_deployment(&w), w.now, &v);
	assert_int_equal(v.health, HEALTH_WARNING);
	assert_string_equal(v.text, "mymaster: 311 writes of 127.0.0.1:21001 are kept");
	report_lost_writes(&w, LOST_WRITES_RESTORED, 311);
	assert_status_line(&w, HEALTHY_LINE);
	world_end(&w);
}

static void recovery_headline_mentions_stored_writes(void **state)
{
	struct world w = sentinel_world();
	struct headline h;

	(void)state;
	w.now += 1000;
	link_lost(&w, 21001);
	w.now += 5000;
	for (int port = 26001; port <= 26003; port++)
		message(&w, port, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
	info_master(&w, 21002, 6000, LISTED(0, 21003, 6000));
	info_replica(&w, 21003, 21002, 6000);
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, 21002, 1, 0);
	w.now += 1000;
	assert_has(status_line(&w, &h), "RECOVERED | ");
	report_lost_writes(&w, LOST_WRITES_ALL_KEPT, 1);
	assert_has(status_line(&w, &h), "RECOVERED | 21002 is master since ");
	assert_has(status_line(&w, &h), "; 1 write of the old one is kept, but missing on the "
					"master; 21001 does not answer | ");
	assert_has(status_line(&w, &h), "give back 1 missing write to 21002 (:give-back)");
	assert_has(printed_plan(&w), "2. start 127.0.0.1:21001");
	world_end(&w);
}

static void partial_give_back_reports_remaining_writes(void **state)
{
	struct world w = replaced_world();
	struct kept_facts f = facts_of(&w, LOST_WRITES_RESTORED, 311);
	struct headline h;

	(void)state;
	f.left = 4;
	apply_lost_writes_facts(&w, &f);
	assert_has(status_line(&w, &h),
		   "4 writes of the old one are still kept: left for the operator");
	assert_has(status_line(&w, &h), "decide about 4 missing writes of 21002 (:give-back)");
	assert_string_equal(latest(&w, EVENT_WRITES_GIVEN_BACK)->detail,
			    "307 writes of 127.0.0.1:21001 were given back to the new master; "
			    "4 left for the operator");
	f.state = LOST_WRITES_DISMISSED;
	apply_lost_writes_facts(&w, &f);
	assert_status_line(&w, HEALTHY_LINE);
	assert_has(latest(&w, EVENT_WRITES_DISMISSED)->detail, "thrown away");
	world_end(&w);
}

static void outage_hides_stored_writes_in_headline(void **state)
{
	struct world w = replaced_world();
	struct headline h;

	(void)state;
	report_lost_writes(&w, LOST_WRITES_ALL_KEPT, 311);
	w.now += 1000;
	link_lost(&w, 21002);
	for (int port = 26001; port <= 26003; port++)
		masters(&w, port, 21002, 1, SFLAG_S_DOWN | SFLAG_O_DOWN);
	w.now += 3000;
	status_line(&w, &h);
	assert_int_equal(h.health, HEALTH_CRITICAL);
	assert_has(h.text, "21002 is down");
	assert_null(strstr(h.text, "kept"));
	world_end(&w);
}

static void stored_writes_are_shown_before_minor_warnings(void **state)
{
	struct world w = replaced_world();
	struct headline h;

	(void)state;
	report_lost_writes(&w, LOST_WRITES_ALL_KEPT, 311);
	w.now += 1000;
	link_lost(&w, 21003);
	w.now += 9000;
	assert_has(status_line(&w, &h), "WARNING | replica 21003 is down (9 s)");
	assert_has(h.text, "; 311 writes of 21001 are kept");
	assert_has(h.todo, "give back 311 missing writes to 21002 (:give-back)");
	assert_has(printed_plan(&w), "2. start 127.0.0.1:21003");
	world_end(&w);
}

/* Without automatic failover the next failure is an outage, so that warning has priority. */
static void failover_warning_is_shown_before_stored_writes(void **state)
{
	struct world w = replaced_world();
	struct headline h;

	(void)state;
	report_lost_writes(&w, LOST_WRITES_ALL_KEPT, 311);
	link_lost(&w, 26002);
	link_lost(&w, 26003);
	w.now += 9000;
	assert_has(status_line(&w, &h), "WARNING | no automatic failover: ");
	assert_has(h.text, "; 311 writes of 21001 are kept");
	assert_has(h.todo, ":give-back");
	world_end(&w);
}

/* --- lost writes ------------------------------------------------------------------------------ */

static void old_master_info(struct world *w, const char *role, const char *more)
{
	infof(w, id_at(w, 21001),
	      INFO_HEAD "# Persistence\r\naof_enabled:1\r\naof_last_write_status:ok\r\n"
			"# Replication\r\nrole:%s\r\n%smaster_replid:%040d\r\n",
	      "standalone", 21001, role, more, 7);
}

static void headline_reports_permanently_lost_writes(void **state)
{
	struct world w = replaced_world();
	struct kept_facts f = facts_of(&w, LOST_WRITES_GONE, 0);
	struct headline h;

	(void)state;
	f.lost_bytes = 192000;
	snprintf(f.why, sizeof(f.why), "its backlog was too small");
	apply_lost_writes_facts(&w, &f);
	assert_has(status_line(&w, &h), "WRITES LOST | 21002 is master since ");
	assert_has(
	    h.text,
	    "188 kB of writes are permanently lost on the old one: its backlog was too small");
	assert_has(h.todo, "dismiss");
	assert_int_equal(latest(&w, EVENT_WRITES_LOST)->severity, SEVERITY_CRITICAL);
	f.state = LOST_WRITES_PARTLY_GONE;
	f.writes = 20;
	apply_lost_writes_facts(&w, &f);
	assert_has(status_line(&w, &h), "its backlog was too small; 20 are kept");
	assert_has(h.todo, "save the kept writes of 21001 to a file (:give-back)");
	world_end(&w);
}

/* The old master's files have the writes only until it becomes a replica, which copies the new
 * master's data. */
static void aof_has_lost_writes_until_master_is_demoted(void **state)
{
	struct world w = replaced_world();
	struct kept_facts f = facts_of(&w, LOST_WRITES_GONE, 0);
	const struct group *g = group_of(&w, 21002);

	(void)state;
	f.lost_bytes = 192000;
	apply_lost_writes_facts(&w, &f);
	assert_int_equal(lost_writes_in_aof(w.m, &g->kept[0]), LOST_WRITES_NOT_IN_AOF);
	old_master_info(&w, "master", "connected_slaves:0\r\n");
	assert_int_equal(lost_writes_in_aof(w.m, &g->kept[0]), LOST_WRITES_IN_AOF);
	link_lost(&w, 21001);
	assert_int_equal(lost_writes_in_aof(w.m, &g->kept[0]), LOST_WRITES_MAYBE_IN_AOF);
	char advice[SENTENCE_BYTES];
	lost_writes_advice(&(struct format_ctx){.m = w.m, .now_ms = w.now, .briefly = true}, g,
			   advice, sizeof(advice));
	assert_string_equal(advice, "first copy the AOF of 127.0.0.1:21001");
	link_up(&w, 21001);
	old_master_info(&w, "slave", "master_host:127.0.0.1\r\nmaster_port:21002\r\n" INFO_LINKED);
	assert_int_equal(lost_writes_in_aof(w.m, &g->kept[0]), LOST_WRITES_NOT_IN_AOF);
	world_end(&w);
}

static void stored_writes_of_second_master_are_not_called_lost(void **state)
{
	struct world w = replaced_world();
	struct headline h;

	(void)state;
	old_master_info(&w, "master", "connected_slaves:0\r\n");
	assert_has(status_line(&w, &h), "DATA LOSS | 21001");
	assert_has(status_line(&w, &h), "WILL BE LOST");
	report_lost_writes(&w, LOST_WRITES_GROWING, 12);
	assert_has(status_line(&w, &h), "TWO MASTERS | 21001");
	assert_has(status_line(&w, &h), "is master; redoubt copies its writes");
	assert_int_equal(h.health, HEALTH_CRITICAL);
	world_end(&w);
}

/* --- the log ---------------------------------------------------------------------------------- */

static void only_significant_changes_are_logged(void **state)
{
	struct world w = replaced_world();

	(void)state;
	for (int i = 0; i < 60; i++) {
		w.now += 1000;
		report_lost_writes(&w, LOST_WRITES_GROWING, 10 * i);
	}
	assert_in_range(events_of(&w, EVENT_WRITES_KEPT), 2, 5);
	assert_has(latest(&w, EVENT_WRITES_KEPT)->detail, "kept already");
	for (int i = 0; i < 20; i++)
		report_lost_writes(&w, i % 2 ? LOST_WRITES_GROWING : LOST_WRITES_ALL_KEPT, 600);
	assert_string_equal(latest(&w, EVENT_WRITES_KEPT)->detail,
			    "600 writes of 127.0.0.1:21001 are kept");
	assert_string_equal(latest(&w, EVENT_WRITES_KEPT)->addr, "127.0.0.1:21001");
	assert_in_range(events_of(&w, EVENT_WRITES_KEPT), 3, 6);
	report_lost_writes(&w, LOST_WRITES_SAVED, 600);
	report_lost_writes(&w, LOST_WRITES_SAVED, 600);
	assert_int_equal(events_of(&w, EVENT_WRITES_SAVED), 1);
	world_end(&w);
}

/* --- a group's lost-writes entries ------------------------------------------------------------ */

static void each_failover_has_its_own_entry(void **state)
{
	struct world w = replaced_world();
	struct kept_facts f = facts_of(&w, LOST_WRITES_ALL_KEPT, 311);
	const struct group *g = group_of(&w, 21002);
	size_t more;

	(void)state;
	apply_lost_writes_facts(&w, &f);
	f.since_ms = w.now;
	f.writes = 5;
	apply_lost_writes_facts(&w, &f);
	assert_int_equal(g->kept_count, 2);
	assert_int_equal(lost_writes_latest_open(g, &more)->facts.writes, 5);
	assert_int_equal(more, 1);
	f.state = LOST_WRITES_DISMISSED;
	apply_lost_writes_facts(&w, &f);
	assert_int_equal(lost_writes_latest_open(g, &more)->facts.writes, 311);
	assert_int_equal(more, 0);
	for (int i = 0; i < 2 * LOST_WRITES_ENTRIES_MAX; i++) {
		f.since_ms = w.now + i;
		apply_lost_writes_facts(&w, &f);
	}
	assert_int_equal(g->kept_count, LOST_WRITES_ENTRIES_MAX);
	assert_int_equal(lost_writes_latest_open(g, &more)->facts.writes, 311);
	world_end(&w);
}

static void remove_old_master(struct world *w)
{
	struct endpoint old = at_host(HOST, 21001);

	for (int hour = 0; hour < 3; hour++) {
		tick(w, 3600000);
		for (int port = 26001; port <= 26003; port++) {
			struct sentinel_instance r = instance("b", 21003, SFLAG_SLAVE);

			masters(w, port, 21002, 1, 0);
			listed(w, ASK_SENTINEL_REPLICAS, id_at(w, port), "mymaster", &r, 1);
		}
		info_master(w, 21002, 6000, LISTED(0, 21003, 6000));
		info_replica(w, 21003, 21002, 6000);
	}
	assert_null(model_find_node(w->m, 0, &old));
}

static void first_report_names_an_old_master_that_has_left(void **state)
{
	struct world w = replaced_world();
	const struct kept_facts facts = facts_of(&w, LOST_WRITES_GONE, 0);

	(void)state;
	remove_old_master(&w);
	apply_lost_writes_facts(&w, &facts);
	assert_string_equal(only_deployment(&w)->groups[0]->kept[0].old_master, HOST ":21001");
	world_end(&w);
}

static void entry_survives_removal_of_old_master(void **state)
{
	struct world w = replaced_world();
	struct headline h;

	(void)state;
	report_lost_writes(&w, LOST_WRITES_ALL_KEPT, 311);
	remove_old_master(&w);
	apply_local_facts(&w, ASK_REPLICAS, id_at(&w, 21002),
			  (union local_facts){.replicas = {1, false}});
	assert_has(status_line(&w, &h), "311 writes of the old one are kept");
	assert_string_equal(h.least, "the new master lacks writes");
	world_end(&w);
}

/* --- alerts ----------------------------------------------------------------------------------- */

struct collected_alerts {
	size_t count;
	struct active_alert of[ALERT_COUNT];
};

static void collect_alert(void *owner, const struct active_alert *t)
{
	struct collected_alerts *alerts = owner;

	if (active_alert_is_real(t))
		alerts->of[alerts->count++] = *t;
}

static struct collected_alerts alerts_of(const struct world *w)
{
	struct collected_alerts alerts = {0};

	active_alerts_each(w->m, only_deployment(w), w->now, collect_alert, &alerts);
	return alerts;
}

static void lost_writes_have_separate_alert(void **state)
{
	struct world w = replaced_world();
	union local_facts a = {.ack = {3600, "ada"}};
	struct observation o = observe(&w, ASK_ACK, id_at(&w, 21002));
	struct collected_alerts alerts;

	(void)state;
	report_lost_writes(&w, LOST_WRITES_ALL_KEPT, 311);
	alerts = alerts_of(&w);
	assert_int_equal(alerts.count, 1);
	assert_string_equal(alert_kind_name(alerts.of[0].kind), "lost-writes");
	assert_int_equal(alerts.of[0].health, HEALTH_WARNING);
	assert_has(alerts.of[0].headline.text, "311 writes");
	o.u.local = &a;
	apply(&w, &o);
	assert_true(ack_covers(ack_of(w.m, &alerts.of[0]), &alerts.of[0]));
	/* The new alert does not hide the first one, and is not acknowledged with it. */
	link_lost(&w, 21003);
	w.now += 9000;
	alerts = alerts_of(&w);
	assert_int_equal(alerts.count, 2);
	assert_string_equal(alert_kind_name(alerts.of[0].kind), "replica");
	assert_false(ack_covers(ack_of(w.m, &alerts.of[0]), &alerts.of[0]));
	assert_true(ack_covers(ack_of(w.m, &alerts.of[1]), &alerts.of[1]));
	assert_false(active_alert_hides(&alerts.of[1], &alerts.of[0].subject, ALERT_REPLICA,
					HEALTH_WARNING));
	world_end(&w);
}

/* --- recordings ------------------------------------------------------------------------------- */

static void lost_writes_observation_survives_recording(void **state)
{
	struct world w = replaced_world();
	struct entry_writer *out = entry_writer_new();
	struct entry_reader *in = entry_reader_new();
	struct kept_facts f = facts_of(&w, LOST_WRITES_PARTLY_GONE, 311);
	struct observation o = observe(&w, ASK_KEPT, 0);
	struct buf bytes = BUF_INIT;
	struct entry e;
	const char *at;

	(void)state;
	f.lost_bytes = FACT_UNKNOWN;
	f.left = 3;
	snprintf(f.why, sizeof(f.why), "more than 64 MB");
	o.sent_ms = 0;
	o.u.kept = &f;
	assert_true(entry_put_observation(out, &o, NULL, &bytes));
	at = bytes.data;
	assert_true(entry_get(in, &at, bytes.data + bytes.len, &e));
	assert_int_equal(e.obs.question, ASK_KEPT);
	assert_memory_equal(e.obs.u.kept, &f, sizeof(f));
	for (size_t cut = 0; cut < bytes.len; cut++) {
		entry_reader_restart(in);
		at = bytes.data;
		assert_false(entry_get(in, &at, bytes.data + cut, &e));
	}
	buf_free(&bytes);
	entry_writer_free(out);
	entry_reader_free(in);
	world_end(&w);
}

static void lost_writes_entry_survives_key_frame(void **state)
{
	struct world w = replaced_world(), copy = w;
	struct buf bytes = BUF_INIT, err = BUF_INIT;
	struct headline h;

	(void)state;
	report_lost_writes(&w, LOST_WRITES_ALL_KEPT, 311);
	model_save(w.m, &bytes);
	copy.m = model_load(bytes.data, bytes.len, &err);
	copy.now = w.now;
	assert_non_null(copy.m);
	assert_has(status_line(&copy, &h), "311 writes of the old one are kept");
	/* The loaded model does not log the same event again. */
	report_lost_writes(&copy, LOST_WRITES_ALL_KEPT, 311);
	assert_int_equal(events_of(&copy, EVENT_WRITES_KEPT), 0);
	buf_free(&bytes);
	buf_free(&err);
	world_end(&copy);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(warning_stays_until_operator_decides),
	    cmocka_unit_test(recovery_headline_mentions_stored_writes),
	    cmocka_unit_test(partial_give_back_reports_remaining_writes),
	    cmocka_unit_test(outage_hides_stored_writes_in_headline),
	    cmocka_unit_test(stored_writes_are_shown_before_minor_warnings),
	    cmocka_unit_test(failover_warning_is_shown_before_stored_writes),
	    cmocka_unit_test(headline_reports_permanently_lost_writes),
	    cmocka_unit_test(aof_has_lost_writes_until_master_is_demoted),
	    cmocka_unit_test(stored_writes_of_second_master_are_not_called_lost),
	    cmocka_unit_test(only_significant_changes_are_logged),
	    cmocka_unit_test(each_failover_has_its_own_entry),
	    cmocka_unit_test(first_report_names_an_old_master_that_has_left),
	    cmocka_unit_test(entry_survives_removal_of_old_master),
	    cmocka_unit_test(lost_writes_have_separate_alert),
	    cmocka_unit_test(lost_writes_observation_survives_recording),
	    cmocka_unit_test(lost_writes_entry_survives_key_frame),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
