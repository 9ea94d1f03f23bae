/* Tests that the previous session's events, failovers and graphs are imported, but not its live
 * values. */
#include "config.h"

#include <math.h>

#include "model/failover/failovers.h"
#include "model/history/history_import.h"
#include "model/lost_writes/lost_writes.h"
#include "model/series.h"
#include "model/store.h"
#include "tests/unit/helpers/observe.h"
#include "io/recording/keyframe.h"

#define GAP_MS 3600000

static const struct event *last_of(const struct world *w, enum event_kind kind)
{
	const struct event *e = NULL;

	assert_int_equal(count_events(w, kind, &e), 1);
	return e;
}

/* Returns a session that ends after a failover. */
static struct world previous_session(void)
{
	struct world w = sentinel_world();

	for (int port = 26001; port <= 26003; port++)
		message(&w, port, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
	tick(&w, 10000);
	return w;
}

/* Returns a session that starts an hour later, imports `old` and polls all nodes. other_clock_ms is
 * how far the old monotonic clock was ahead. */
static struct world next_session(struct world *old, int64_t other_clock_ms)
{
	struct world w = {.m = model_new(1000), .now = old->now + GAP_MS};
	int64_t previous = WALL + old->now - T0 - other_clock_ms;

	target(&w, 26001);
	assert_true(history_import(w.m, old->m, old->now, previous, w.now, WALL + w.now - T0));
	assert_int_equal(event_log_count(model_events(w.m)), event_log_count(model_events(old->m)));
	assert_int_equal(node_count(&w), 1);
	w = sentinel_world_in(w);
	for (int i = 0; i < 5; i++)
		tick(&w, 1000);
	return w;
}

static void events_and_failovers_are_imported(void **state)
{
	struct world old = previous_session(), w = next_session(&old, 0);
	const struct event *e = NULL;

	(void)state;
	assert_int_equal(count_events(&w, EVENT_UNWATCHED, &e), 2);
	assert_int_equal(e->deployment_id, only_deployment(&w)->id);
	assert_has(e->detail, "the master moved from 127.0.0.1:21002 to 127.0.0.1:21001");
	e = last_of(&w, EVENT_SWITCH_MASTER);
	assert_int_equal(e->deployment_id, only_deployment(&w)->id);
	assert_int_equal(e->source_count, 3);
	assert_int_equal(e->group_id, only_deployment(&w)->groups[0]->id);
	assert_int_equal(model_failover_count(w.m), model_failover_count(old.m));
	assert_true(model_failover_count(w.m) > 0);
	assert_int_equal(model_failover_at(w.m, 0)->group_id, only_deployment(&w)->groups[0]->id);
	world_end(&old);
	world_end(&w);
}

static void keys_in_events_of_earlier_releases_are_dropped(void **state)
{
	struct world old = previous_session(), w;

	(void)state;
	model_node_event(old.m, EVENT_SLOW, node_at(&old, 21002),
			 "HGETALL of a jane:* key by shop blocks it");
	model_node_event(old.m, EVENT_SLOW_OVER, node_at(&old, 21002),
			 "after 9 s: DEL of a part of a jane:* key");
	w = next_session(&old, 0);
	assert_string_equal(last_of(&w, EVENT_SLOW)->detail,
			    "HGETALL of one key by shop blocks it");
	assert_string_equal(last_of(&w, EVENT_SLOW_OVER)->detail, "after 9 s: DEL of one key");
	world_end(&old);
	world_end(&w);
}

/* The first frame uses a quick partial import, which the full replay then replaces. */
static void second_import_replaces_first(void **state)
{
	struct world early = sentinel_world(), old = previous_session(),
		     w = {.m = model_new(1000), .now = old.now + GAP_MS};
	int64_t previous = WALL + old.now - T0;
	size_t early_events = event_log_count(model_events(early.m));

	(void)state;
	target(&w, 26001);
	assert_true(history_import(w.m, early.m, old.now, previous, w.now, WALL + w.now - T0));
	assert_int_equal(event_log_count(model_events(w.m)), early_events);
	assert_int_equal(model_failover_count(w.m), 0);
	for (int i = 0; i < 2; i++) {
		assert_true(
		    history_import(w.m, old.m, old.now, previous, w.now, WALL + w.now - T0));
		assert_true(event_log_count(model_events(old.m)) > early_events);
		assert_int_equal(event_log_count(model_events(w.m)),
				 event_log_count(model_events(old.m)));
		assert_int_equal(event_log_last_seq(model_events(w.m)),
				 event_log_count(model_events(w.m)));
		assert_int_equal(model_failover_count(w.m), model_failover_count(old.m));
	}
	world_end(&early);
	world_end(&old);
	world_end(&w);
}

/* Slow first replies cause no gap in the history while a service is recording. */
static void no_gap_is_logged_if_imported_session_still_runs(void **state)
{
	(void)state;
	for (int is_running = 0; is_running <= 1; is_running++) {
		struct world old = sentinel_world(),
			     w = {.m = model_new(1000), .now = old.now + 10000};

		target(&w, 26001);
		assert_true(history_import(w.m, old.m, old.now, WALL, w.now, WALL + 10000));
		if (is_running)
			history_import_set_running(w.m);
		w = sentinel_world_in(w);
		for (int i = 0; i < 5; i++)
			tick(&w, 1000);
		assert_int_equal(count_events(&w, EVENT_UNWATCHED, NULL), !is_running);
		world_end(&old);
		world_end(&w);
	}
}

/* --- another deployment behind the same port ------------------------------------------------------- */

/* Makes port 26001 lead to another deployment with the same master name. */
static void discover_other_deployment(struct world *w)
{
	link_up(w, 26001);
	info_sentinel(w, id_at(w, 26001), 27001);
	masters(w, 26001, 22001, 0, 0);
	replicas(w, 26001, 22002, 0, 22003, 0);
	peers(w, 26001, 27002, 27003);
	for (int i = 0; i < 5; i++)
		tick(w, 1000);
}

static void restore_log(struct event_log *reader, struct buf *bytes)
{
	assert_true(event_log_restore(reader, bytes->data, bytes->len));
	buf_free(bytes);
}

static void history_of_unrelated_deployment_is_dropped(void **state)
{
	struct world old = previous_session(), w = {.m = model_new(1000), .now = old.now + GAP_MS};
	struct event_log *reader = event_log_new(1000);
	struct buf bytes = BUF_INIT;
	unsigned cuts = 0;

	(void)state;
	target(&w, 26001);
	assert_true(
	    history_import(w.m, old.m, old.now, WALL + old.now - T0, w.now, WALL + w.now - T0));
	assert_int_equal(events_of(&w, EVENT_SWITCH_MASTER), 1);
	assert_false(event_log_save_cut(model_events(w.m), &cuts, &bytes));
	event_log_save(model_events(w.m), 0, &bytes);
	restore_log(reader, &bytes);
	discover_other_deployment(&w);
	assert_int_equal(events_of(&w, EVENT_SWITCH_MASTER), 0);
	assert_int_equal(events_of(&w, EVENT_UNWATCHED), 0);
	assert_int_equal(model_failover_count(w.m), 0);
	/* This session's events remain, with consecutive sequence numbers. */
	message(&w, 26001, "+sdown", "master mymaster 127.0.0.1 22001");
	assert_int_equal(events_of(&w, EVENT_SDOWN), 1);
	assert_int_equal(event_log_at(model_events(w.m), 0)->seq,
			 event_log_last_seq(model_events(w.m)) -
			     event_log_count(model_events(w.m)) + 1);
	/* A reader of the recording gets the same event log. */
	assert_true(event_log_save_cut(model_events(w.m), &cuts, &bytes));
	restore_log(reader, &bytes);
	event_log_save(model_events(w.m), 0, &bytes);
	restore_log(reader, &bytes);
	assert_int_equal(event_log_count(reader), event_log_count(model_events(w.m)));
	assert_int_equal(event_log_last_seq(reader), event_log_last_seq(model_events(w.m)));
	event_log_free(reader);
	world_end(&old);
	world_end(&w);
}

/* All addresses differ, and the Sentinels' ids do not: the servers have moved, or are clones. */
static void sentinel_ids_identify_history_unless_they_are_copies(void **state)
{
	(void)state;
	for (int is_clone = 0; is_clone <= 1; is_clone++) {
		struct world old = previous_session(),
			     w = {.m = model_new(1000), .now = old.now + GAP_MS};
		struct sentinel_instance peer = instance("a", 27002, SFLAG_SENTINEL);
		uint32_t id = target(&w, 26001);
		struct observation myid = observe(&old, ASK_SENTINEL_MYID, id_at(&old, 26001));

		myid.u.myid = CID1;
		apply(&old, &myid);
		assert_true(history_import(w.m, old.m, old.now, WALL + old.now - T0, w.now,
					   WALL + w.now - T0));
		link_up(&w, 26001);
		infof(&w, id, INFO_HEAD "uptime_in_seconds:%d\r\n", "sentinel", 27001,
		      GAP_MS / 1000 + (is_clone ? 600 : -600));
		myid = observe(&w, ASK_SENTINEL_MYID, id);
		myid.u.myid = CID1;
		apply(&w, &myid);
		masters(&w, 26001, 22001, 0, 0);
		replicas(&w, 26001, 22002, 0, 22003, 0);
		snprintf(peer.run_id, ID_BYTES, "%040d", 26002);
		listed(&w, ASK_SENTINEL_SENTINELS, id, "mymaster", &peer, 1);
		for (int i = 0; i < 5; i++)
			tick(&w, 1000);
		assert_int_equal(events_of(&w, EVENT_SWITCH_MASTER), !is_clone);
		world_end(&old);
		world_end(&w);
	}
}

/* Node ids follow the order of discovery, so the previous session's ids are invalid. */
static void failover_observers_get_current_node_ids(void **state)
{
	struct world old = previous_session(), w = {.m = model_new(1000), .now = old.now + GAP_MS};
	const struct failover_record *previous = model_failover_at(old.m, 0), *f;

	(void)state;
	target_host(&w, "elsewhere", 1);
	target(&w, 26001);
	history_import(w.m, old.m, old.now, WALL + old.now - T0, w.now, WALL + w.now - T0);
	f = model_failover_at(w.m, 0);
	assert_int_equal(f->observer_count, previous->observer_count);
	assert_true(f->observer_count > 0);
	for (size_t i = 0; i < f->observer_count; i++)
		assert_int_equal(f->observers[i].node_id, 0);
	for (size_t i = 0; i < f->replica_count; i++)
		assert_int_equal(f->replicas[i].node_id, 0);
	w = sentinel_world_in(w);
	for (int i = 0; i < 5; i++)
		tick(&w, 1000);
	f = model_failover_at(w.m, 0);
	for (size_t i = 0; i < f->observer_count; i++)
		assert_string_equal(model_node(w.m, f->observers[i].node_id)->sentinel_id,
				    model_node(old.m, previous->observers[i].node_id)->sentinel_id);
	world_end(&old);
	world_end(&w);
}

static void failover_spanning_two_sessions_is_merged(void **state)
{
	struct world old = sentinel_world(), w;
	const struct failover_record *f;

	(void)state;
	message(&old, 26001, "+try-failover", "master mymaster 127.0.0.1 21001");
	message(&old, 26001, "+elected-leader", "master mymaster 127.0.0.1 21001");
	assert_int_equal(model_failover_count(old.m), 1);
	w = (struct world){.m = model_new(1000), .now = old.now + 1000};
	target(&w, 26001);
	assert_true(
	    history_import(w.m, old.m, old.now, WALL + old.now - T0, w.now, WALL + w.now - T0));
	w = sentinel_world_in(w);
	tick(&w, 500);
	for (int port = 26001; port <= 26003; port++)
		message(&w, port, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
	for (int i = 0; i < 5; i++)
		tick(&w, 1000);
	assert_int_equal(model_failover_count(w.m), 1);
	f = model_failover_at(w.m, 0);
	assert_int_equal(f->step_ms[STEP_TRY], old.now);
	assert_true(f->step_ms[STEP_SWITCHED] > old.now);
	assert_string_equal(f->new_master, "127.0.0.1:21002");
	world_end(&old);
	world_end(&w);
}

/* The first failover's end was never observed. */
static void failovers_an_hour_apart_are_not_merged(void **state)
{
	struct world old = sentinel_world(), w;

	(void)state;
	message(&old, 26001, "+try-failover", "master mymaster 127.0.0.1 21001");
	w = next_session(&old, 0);
	message(&w, 26001, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
	tick(&w, 1000);
	assert_int_equal(model_failover_count(w.m), 2);
	assert_true(model_failover_at(w.m, 0)->over);
	assert_int_equal(model_failover_at(w.m, 0)->step_ms[STEP_SWITCHED], 0);
	world_end(&old);
	world_end(&w);
}

/* A reboot resets the monotonic clock, so old times are converted through the wall clock. */
static void reboot_shifts_events_and_drops_failovers(void **state)
{
	struct world old = previous_session(), w = next_session(&old, 600000);
	const struct event *e = last_of(&w, EVENT_SWITCH_MASTER);

	(void)state;
	assert_int_equal(e->mono_ms, last_of(&old, EVENT_SWITCH_MASTER)->mono_ms - 600000);
	assert_int_equal(model_failover_count(w.m), 0);
	assert_int_equal(count_events(&w, EVENT_UNWATCHED, NULL), 2);
	world_end(&old);
	world_end(&w);
}

/* --- graphs -------------------------------------------------------------------------------------- */

static float value_at(const struct world *w, const struct node *n, int64_t at_ms)
{
	float value;

	(void)w;
	series_read(n->series, SERIES_OPS, at_ms, 0, 1, &value, 1);
	return value;
}

/* Makes the master report `ops` commands per second for this many seconds. */
static void busy_seconds(struct world *w, int seconds, int ops)
{
	char more[100];

	snprintf(more, sizeof(more), "instantaneous_ops_per_sec:%d\r\n", ops);
	for (int i = 0; i < seconds; i++) {
		tick(w, 1000);
		info_master_as(w, id_at(w, 21001), "standalone", 21001, 5000 + i, more);
	}
}

static void imported_graphs_continue_after_gap(void **state)
{
	struct world old = sentinel_world(), w;
	const struct node *n;
	int64_t ended;

	(void)state;
	busy_seconds(&old, 60, 700);
	ended = old.now;
	w = (struct world){.m = model_new(1000), .now = old.now + 60000};
	target(&w, 26001);
	assert_true(
	    history_import(w.m, old.m, old.now, WALL + old.now - T0, w.now, WALL + w.now - T0));
	w = sentinel_world_in(w);
	n = model_node(w.m, id_at(&w, 21001));
	assert_true(value_at(&w, n, ended - 30000) == 700);
	assert_true(isnan(value_at(&w, n, ended + 30000)));
	assert_true(value_at(&w, n, w.now) != 700);
	busy_seconds(&w, 4, 20);
	assert_true(value_at(&w, n, w.now - 2000) == 20);
	assert_true(value_at(&w, n, ended - 30000) == 700);
	world_end(&old);
	world_end(&w);
}

/* Even after an immediate restart of redoubt, a graph has no current value until one is polled. */
static void imported_graph_values_do_not_appear_current(void **state)
{
	struct world old = sentinel_world(), w;
	const struct node *n;
	float lag;

	(void)state;
	for (int i = 0; i < 60; i++) {
		tick(&old, 1000);
		info_master(&old, 21001, 9000, LISTED(0, 21002, 5000) LISTED(1, 21003, 4000));
	}
	n = model_node(old.m, id_at(&old, 21002));
	series_read(n->series, SERIES_LAG, old.now, 4000, 1, &lag, 1);
	assert_true(lag == 4000);
	w = (struct world){.m = model_new(1000), .now = old.now + 500};
	target(&w, 26001);
	assert_true(
	    history_import(w.m, old.m, old.now, WALL + old.now - T0, w.now, WALL + w.now - T0));
	masters(&w, 26001, 21001, 0, 0);
	replicas(&w, 26001, 21002, 0, 21003, 0);
	link_up(&w, 21002);
	info_replica(&w, 21002, 21001, 9000);
	n = model_node(w.m, id_at(&w, 21002));
	series_read(n->series, SERIES_LAG, w.now, 4000, 1, &lag, 1);
	assert_true(isnan(lag));
	series_read(n->series, SERIES_LAG, w.now - 30000, 4000, 1, &lag, 1);
	assert_true(lag == 4000);
	world_end(&old);
	world_end(&w);
}

/* --- several deployments ---------------------------------------------------------------------- */

static void unmonitored_deployments_are_not_imported(void **state)
{
	struct world old = previous_session(), w = {.m = model_new(1000), .now = old.now + GAP_MS};

	(void)state;
	target(&w, 7001);
	assert_false(
	    history_import(w.m, old.m, old.now, WALL + old.now - T0, w.now, WALL + w.now - T0));
	assert_int_equal(event_log_count(model_events(w.m)), 0);
	world_end(&old);
	world_end(&w);
}

/* The old session covers both Sentinels of its deployment, but not the added target. */
static void history_lacking_a_deployment_is_detected(void **state)
{
	struct world old = previous_session(), w = {.m = model_new(1000), .now = old.now + GAP_MS};

	(void)state;
	target(&w, 26001);
	target(&w, 26002);
	assert_true(model_has_all_deployments(old.m, w.m));
	target(&w, 7001);
	assert_true(model_shares_deployment(old.m, w.m));
	assert_false(model_has_all_deployments(old.m, w.m));
	world_end(&old);
	world_end(&w);
}

static void report_lost_writes(struct world *w, enum lost_writes_state state, int64_t since_ms)
{
	const struct kept_facts facts = {.state = state,
					 .divergence_id = since_ms,
					 .old_master_id = id_at(w, 21001),
					 .new_master_id = id_at(w, 21002),
					 .writes = 311,
					 .since_ms = since_ms};
	struct observation o = observe(w, ASK_KEPT, 0);

	o.sent_ms = 0;
	o.u.kept = &facts;
	apply(w, &o);
}

/* The next session shows the unresolved lost writes without logging a second event. */
static void unresolved_lost_writes_are_imported(void **state)
{
	struct world old = previous_session(), w;
	const struct group *g;
	const struct event *e = NULL;

	(void)state;
	report_lost_writes(&old, LOST_WRITES_SAVED, old.now - 300000);
	report_lost_writes(&old, LOST_WRITES_ALL_KEPT, old.now - 5000);
	w = next_session(&old, 0);
	g = only_deployment(&w)->groups[0];
	assert_int_equal(g->kept_count, 2);
	assert_int_equal(g->kept[0].facts.state, LOST_WRITES_SAVED);
	assert_int_equal(g->kept[1].facts.state, LOST_WRITES_ALL_KEPT);
	assert_int_equal(g->kept[1].facts.writes, 311);
	assert_int_equal(g->kept[1].facts.since_ms, old.now - 5000);
	assert_int_equal(g->kept[1].facts.old_master_id, id_at(&w, 21001));
	assert_int_equal(count_events(&w, EVENT_WRITES_KEPT, &e), 1);
	report_lost_writes(&w, LOST_WRITES_DISMISSED, old.now - 5000);
	assert_int_equal(g->kept_count, 2);
	assert_int_equal(g->kept[1].facts.state, LOST_WRITES_DISMISSED);
	world_end(&old);
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(events_and_failovers_are_imported),
	    cmocka_unit_test(keys_in_events_of_earlier_releases_are_dropped),
	    cmocka_unit_test(second_import_replaces_first),
	    cmocka_unit_test(no_gap_is_logged_if_imported_session_still_runs),
	    cmocka_unit_test(history_of_unrelated_deployment_is_dropped),
	    cmocka_unit_test(sentinel_ids_identify_history_unless_they_are_copies),
	    cmocka_unit_test(failover_observers_get_current_node_ids),
	    cmocka_unit_test(failover_spanning_two_sessions_is_merged),
	    cmocka_unit_test(failovers_an_hour_apart_are_not_merged),
	    cmocka_unit_test(reboot_shifts_events_and_drops_failovers),
	    cmocka_unit_test(imported_graphs_continue_after_gap),
	    cmocka_unit_test(imported_graph_values_do_not_appear_current),
	    cmocka_unit_test(unmonitored_deployments_are_not_imported),
	    cmocka_unit_test(history_lacking_a_deployment_is_detected),
	    cmocka_unit_test(unresolved_lost_writes_are_imported),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
