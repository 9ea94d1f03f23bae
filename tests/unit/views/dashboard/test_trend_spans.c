/* The graphs of an hour and of a day: their peaks, gaps and marks, also after a restart. */
#include <math.h>

#include "config.h"

#include "tests/unit/helpers/worlds.h"

#include "analysis/health/outages.h"
#include "io/recording/keyframe.h"
#include "model/history/history_import.h"
#include "model/peaks.h"
#include "views/view.h"

#define MINUTE_MS INT64_C(60000)
#define HOUR_MS   (60 * MINUTE_MS)

static int64_t wall_of(const struct world *w)
{
	return WALL + w->now - T0;
}

static struct peak_cell summary_of(const struct peaks *p, enum peak_span span, int64_t wall_ms,
				   int *known)
{
	struct peak_cell cells[PEAKS_DAY_CELLS], all = {{0}, 0};

	peaks_read(p, span, wall_ms, cells);
	*known = 0;
	for (int i = 0; i < peaks_cell_count(span); i++) {
		*known += !isnan(cells[i].values[PEAK_OPS]);
		for (enum peak_line line = 0; line < PEAK_LINES; line++)
			if (cells[i].values[line] > all.values[line])
				all.values[line] = cells[i].values[line];
		all.marks |= cells[i].marks;
	}
	return all;
}

static struct peak_cell day_of(const struct world *w, const struct peaks *p)
{
	int known;

	return summary_of(p, PEAKS_DAY, wall_of(w), &known);
}

static void add_ops(struct peaks **p, int64_t wall_ms, float ops)
{
	peaks_add(p, wall_ms, &(struct peak_cell){{ops, NAN, NAN, NAN, NAN, NAN}, 0});
}

/* --- the cells -------------------------------------------------------------------------------- */

static void a_peak_lasts_as_long_as_its_span(void **state)
{
	struct peaks *p = NULL;
	int known;

	(void)state;
	add_ops(&p, 0, 90000);
	for (int64_t at_ms = 2000; at_ms < 25 * HOUR_MS; at_ms += 58000) {
		add_ops(&p, at_ms, 100);
		assert_float_equal(summary_of(p, PEAKS_HOUR, at_ms, &known).values[PEAK_OPS],
				   (at_ms < HOUR_MS ? 90000 : 100), (at_ms < HOUR_MS ? 900 : 0));
		assert_float_equal(summary_of(p, PEAKS_DAY, at_ms, &known).values[PEAK_OPS],
				   (at_ms < 24 * HOUR_MS ? 90000 : 100),
				   (at_ms < 24 * HOUR_MS ? 900 : 0));
	}
	assert_int_equal(known, PEAKS_DAY_CELLS);
	assert_false(peaks_are_outdated(p, 48 * HOUR_MS));
	assert_true(peaks_are_outdated(p, 49 * HOUR_MS));
	free(p);
}

static void zero_is_no_gap_and_a_clock_step_loses_nothing(void **state)
{
	struct peaks *p = NULL;
	int known;

	(void)state;
	add_ops(&p, 10 * HOUR_MS, 70);
	add_ops(&p, 10 * HOUR_MS + 20 * MINUTE_MS, 0);
	add_ops(&p, 5 * HOUR_MS, 0);
	assert_float_equal(summary_of(p, PEAKS_HOUR, 5 * HOUR_MS, &known).values[PEAK_OPS], 70, 0);
	assert_int_equal(known, 2);
	add_ops(&p, INT64_C(1) << 60, 1e30f);
	assert_true(summary_of(p, PEAKS_DAY, INT64_C(1) << 60, &known).values[PEAK_OPS] > 1e15f);
	assert_int_equal(known, 1);
	free(p);
}

/* --- from the servers to the screen ----------------------------------------------------------- */

static void shards_say(struct world *w, int seconds, int first_ops, int other_ops)
{
	for (int i = 0; i < seconds; i++) {
		tick(w, 1000);
		for (int shard = 0; shard < 3; shard++) {
			char more[80];

			snprintf(more, sizeof(more), "instantaneous_ops_per_sec:%d\r\n",
				 shard == 0 ? first_ops : other_ops);
			info_master_as(w, id_at(w, 20000 + shard), "cluster", 20000 + shard, 100,
				       more);
		}
	}
}

static char *draw_span(const struct view_ops *ops, struct world *w, enum graph_span span,
		       uint32_t node_id, int height, int width)
{
	struct view_context c = context(w);
	struct view *v = view_new(ops);

	c.span = span;
	c.node_id = node_id;
	c.dashboard = false;
	char *text = draw_view(v, &c, height, width, false);

	view_free(v);
	return text;
}

/* The masters peak at different times, so the sum of their peaks would be too high. */
static void the_totals_and_each_master_keep_their_own_peak(void **state)
{
	struct world w = many_shards(3, "");

	(void)state;
	shards_say(&w, 5, 6000, 100);
	shards_say(&w, 5, 100, 2000);
	w.now += 2 * HOUR_MS;
	shards_say(&w, 5, 10, 10);
	char *text = draw_span(&trends_view, &w, SPAN_DAY, 0, 30, 120);

	assert_has(text, "10 min  1 h  [24 h]");
	assert_has(text, " peak     6.2k");
	assert_has(text, " -12 h ");
	free(text);
	text = draw_span(&trends_view, &w, SPAN_HOUR, 0, 30, 120);
	assert_lacks(text, "6.2k");
	assert_has(text, " -30 min ");
	free(text);
	text = draw_span(&node_view, &w, SPAN_DAY, id_at(&w, 20001), 30, 120);
	assert_has(text, "Trends  20001  24 h");
	assert_has(text, " peak     2.0k");
	free(text);
	world_end(&w);
}

static void master_says(struct world *w, int port, int seconds, int ops)
{
	char more[80];

	snprintf(more, sizeof(more), "instantaneous_ops_per_sec:%d\r\n", ops);
	for (int i = 0; i < seconds; i++) {
		tick(w, 1000);
		info_master_as(w, id_at(w, port), "standalone", port, 5000 + i, more);
		for (int sentinel = 26001; sentinel <= 26003; sentinel++)
			masters(w, sentinel, port, 0, port - 21001);
	}
}

static struct world session_with_failover(void)
{
	struct world w = sentinel_world();

	master_says(&w, 21001, 6, 7000);
	link_state(&w, id_at(&w, 21001), LINK_LOST, "connection closed by the server");
	for (int i = 0; i < 5; i++)
		tick(&w, 1000);
	for (int port = 26001; port <= 26003; port++)
		message(&w, port, "+sdown", "master mymaster 127.0.0.1 21001");
	for (int port = 26001; port <= 26003; port++)
		message(&w, port, "+switch-master", "mymaster 127.0.0.1 21001 127.0.0.1 21002");
	master_says(&w, 21002, 25, 100);
	return w;
}

/* Ends a session, and starts the next one from its key frame. The host has rebooted since. */
static struct world next_session(struct world *old, int64_t pause_ms)
{
	struct world w = {.m = model_new(1000), .now = old->now + pause_ms};
	struct buf bytes = BUF_INIT, err = BUF_INIT;

	model_save(old->m, &bytes);
	struct model *saved = model_load(bytes.data, bytes.len, &err);

	assert_non_null(saved);
	target(&w, 26001);
	assert_true(
	    history_import(w.m, saved, old->now + 99 * HOUR_MS, wall_of(old), w.now, wall_of(&w)));
	model_free(saved);
	buf_free(&bytes);
	world_end(old);
	return w;
}

/* The session in the middle reaches no server. */
static void peaks_and_marks_survive_restarts(void **state)
{
	struct world first = session_with_failover(), second = next_session(&first, 3 * HOUR_MS);
	struct world w = sentinel_world_in(next_session(&second, 3 * HOUR_MS));
	int known;

	(void)state;
	master_says(&w, 21001, 8, 100);
	const struct deployment *d = only_deployment(&w);

	assert_int_equal(d->earlier_peak_count, 0);
	assert_float_equal(day_of(&w, d->peaks).values[PEAK_OPS], 7000, 70);
	assert_float_equal(day_of(&w, d->groups[0]->peaks).values[PEAK_OPS], 7000, 70);
	assert_true(day_of(&w, d->groups[0]->peaks).marks & MARK_OUTAGE);
	summary_of(d->peaks, PEAKS_DAY, wall_of(&w), &known);
	assert_int_equal(known, 2);
	char *text = draw_span(&trends_view, &w, SPAN_DAY, 0, 30, 120);

	assert_has(text, " failover ");
	assert_has(text, " outage ");
	free(text);
	for (int height = 1; height < 24; height += 2)
		for (int width = 1; width < 130; width += 8)
			free(draw_span(&node_view, &w, SPAN_DAY, id_at(&w, 21001), height, width));
	world_end(&w);
}

static void a_master_has_marks_at_each_span(void **state)
{
	struct world w = session_with_failover();

	(void)state;
	for (enum graph_span span = 0; span < GRAPH_SPANS; span++) {
		char *text = draw_span(&node_view, &w, span, id_at(&w, 21002), 40, 120);

		assert_has(text, "▲");
		free(text);
	}
	world_end(&w);
}

/* --- the cost of a frame ---------------------------------------------------------------------- */

static void assert_frame_has_all_outages(const struct world *w)
{
	struct outages all, shown;

	outages_of(w->m, only_deployment(w), 0, w->now, &all);
	outages_for_frame(w->m, only_deployment(w), 0, 0, w->now, &shown);
	assert_int_equal(shown.count, all.count);
	assert_int_equal(shown.total_ms, all.total_ms);
	outages_free(&all);
	outages_free(&shown);
}

static void remembered_outages_equal_fresh_ones(void **state)
{
	struct world w = session_with_failover();

	(void)state;
	for (int second = 0; second < 100; second++) {
		tick(&w, 1000);
		if (second == 5)
			link_state(&w, id_at(&w, 21002), LINK_LOST,
				   "connection closed by the server");
		if (second == 20)
			message(&w, 26001, "+sdown", "master mymaster 127.0.0.1 21002");
		if (second == 60)
			message(&w, 26001, "+switch-master",
				"mymaster 127.0.0.1 21002 127.0.0.1 21003");
		assert_frame_has_all_outages(&w);
	}
	world_end(&w);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(a_peak_lasts_as_long_as_its_span),
	    cmocka_unit_test(zero_is_no_gap_and_a_clock_step_loses_nothing),
	    cmocka_unit_test(the_totals_and_each_master_keep_their_own_peak),
	    cmocka_unit_test(peaks_and_marks_survive_restarts),
	    cmocka_unit_test(a_master_has_marks_at_each_span),
	    cmocka_unit_test(remembered_outages_equal_fresh_ones),
	};

	setlocale(LC_ALL, "C.UTF-8");
	return cmocka_run_group_tests(tests, NULL, NULL);
}
