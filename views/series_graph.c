#include "views/series_graph.h"

#include <limits.h>
#include <math.h>
#include <stdio.h>

#include "base/number.h"
#include "model/replication/lag_meter.h"

#define PLOT_MAX    2000 /* values across the widest screen */
#define SCALE_WIDTH 9

void time_axis_include(struct time_axis *axis, const struct view_context *c, const struct node *n)
{
	static const int spans[] = {15, 30, 60, 150, SERIES_CELLS};
	size_t step = 0;

	axis->now_ms = c->now_ms;
	axis->hold_ms = 2 * c->interval_ms + SERIES_STEP_MS;
	if (axis->age == 0)
		axis->age = 1;
	axis->age = series_age(n->series, axis->now_ms, axis->age);
	/* With a long interval the oldest cells of a full series may lie between two polls. */
	if ((int64_t)(SERIES_CELLS - axis->age) * SERIES_STEP_MS <= axis->hold_ms)
		axis->age = SERIES_CELLS;
	while (spans[step] < axis->age)
		step++;
	axis->span = spans[step];
}

char *series_value_text(enum series_unit unit, double value, char out[UNITS_BYTES])
{
	switch (unit) {
	case UNIT_BYTES:
		return units_bytes((int64_t)value, out);
	case UNIT_BYTES_A_SECOND:
		return units_speed(value, out);
	case UNIT_PERCENT:
		snprintf(out, UNITS_BYTES, "%.0f %%", units_percent(value, 100));
		return out;
	case UNIT_MS:
		snprintf(out, UNITS_BYTES, value < 10 ? "%.1f ms" : "%.0f ms", value);
		return out;
	case UNIT_SECONDS:
		snprintf(out, UNITS_BYTES, value < 10 ? "%.1f s" : "%.0f s", value);
		return out;
	case UNIT_NUMBER:
		break;
	}
	return units_count((int64_t)(value + 0.5), out);
}

/* The end of the scale: 1, 2 or 5 of a power of ten, so that it stays the same while values move. */
static double scale_of(enum series_unit unit, double most)
{
	bool is_size = unit == UNIT_BYTES || unit == UNIT_BYTES_A_SECOND;
	double step = unit == UNIT_MS ? 0.1 : is_size ? 1024 : 1;

	if (unit == UNIT_PERCENT)
		return 100;
	for (int digits = 1; step < 1e18 && most > step * 5; digits++)
		step *= is_size && digits % 3 == 0 ? 10.24 : 10; /* 1 MB follows 100 kB */
	return most <= step ? step : most <= 2 * step ? 2 * step : 5 * step;
}

struct plot {
	float values[PLOT_MAX];
	size_t count;
	float most; /* the peak, before averaging; negative: no value */
};

/* A full graph moves by whole columns, so that old values stay as they are. Returns their number. */
static size_t read_scrolling(const struct series_graph *g, size_t fit, size_t a_column,
			     float out[SERIES_CELLS])
{
	size_t step = (SERIES_CELLS + fit - 1) / fit, cells = step * a_column;
	size_t count = SERIES_CELLS / cells * a_column;
	int64_t column = (g->axis->now_ms / SERIES_STEP_MS + 1) / (int64_t)cells;
	int64_t end_ms = ((column + 1) * (int64_t)cells - 1) * SERIES_STEP_MS - 1;

	series_read(g->series, g->id, end_ms, g->axis->hold_ms, step, out, count);
	return count;
}

static void read_plot(const struct series_graph *g, int room, size_t a_column, struct plot *out)
{
	size_t fit = (size_t)room * a_column, count = (size_t)g->axis->span,
	       known = (size_t)g->axis->age;
	float cells[SERIES_CELLS];

	out->most = -1;
	out->count = 0;
	if (!g->series)
		return;
	int64_t silent = g->axis->now_ms / SERIES_STEP_MS + 1 - g->series->newest; /* cells */

	series_read(g->series, g->id, g->axis->now_ms, g->axis->hold_ms, 1, cells, known);
	for (size_t i = 0; i < known; i++)
		if (cells[i] > out->most)
			out->most = cells[i];
	if (g->axis->age == SERIES_CELLS)
		count = known = read_scrolling(g, fit, a_column, cells);
	else if (known > 1) /* the newest cell is still changing */
		known--;
	size_t first = count - known; /* the present is at the right edge */

	if (g->axis->age < SERIES_CELLS && g->is_stale && silent > 1 && silent < g->axis->age)
		known = (size_t)(g->axis->age - silent); /* the graph ends with the last reply */
	out->count = fit < count ? count : fit < PLOT_MAX ? fit : PLOT_MAX;
	for (size_t i = 0; i < out->count; i++) {
		size_t cell = i * count / out->count;

		out->values[i] = cell >= first && cell - first < known ? cells[cell - first] : NAN;
	}
}

/* Negative: left of the axis. */
static int column_at(const struct time_axis *axis, int columns, int64_t at_ms)
{
	int64_t span_ms = (int64_t)axis->span * SERIES_STEP_MS;
	int64_t age_ms = min_i64(max_i64(axis->now_ms - at_ms, 0), span_ms);

	return columns - 1 - (int)(age_ms * columns / span_ms);
}

/* Draws the marks, and returns in *first and *last the columns that they span. */
static void draw_marks(const struct pane *row, const struct time_axis *axis, int *first, int *last)
{
	const struct graph_marks *marks = axis->marks;

	for (size_t i = 0; i < marks->outages.count; i++) {
		int from = max_int(column_at(axis, row->width, marks->outages.items[i].from_ms), 0);
		int to = column_at(axis, row->width, marks->outages.items[i].to_ms);

		for (int x = from; x <= to; x++) {
			pane_glyph(row, 0, x, STYLE_CRITICAL, GLYPH_PLAYED);
			*first = min_int(*first, x);
			*last = max_int(*last, x);
		}
	}
	for (size_t i = 0; i < marks->promotion_count; i++) {
		int x = column_at(axis, row->width, marks->promotions[i].at_ms);

		if (x < 0)
			continue;
		pane_glyph(row, 0, x, STYLE_STRONG, GLYPH_MORE_UP);
		*first = min_int(*first, x);
		*last = max_int(*last, x);
	}
}

/* A label gives way to a mark. */
static void draw_axis(const struct pane *p, int y, int x, int columns, const struct time_axis *axis)
{
	int seconds = axis->span * SERIES_STEP_MS / 1000, first = INT_MAX, last = -1;
	char age[UNITS_BYTES];

	if (axis->marks && y >= 0 && y < p->height) {
		const struct pane row = pane_sub(p, y, x, 1, columns);

		draw_marks(&row, axis, &first, &last);
	}
	int width = snprintf(age, sizeof(age), seconds < 60 ? "-%d s" : "-%d min",
			     seconds < 60 ? seconds : seconds / 60);

	if (first > width)
		pane_text(p, y, x, columns, STYLE_DIM, age);
	else if (x > width)
		pane_text_right(p, y, 0, x - 1, STYLE_DIM, age);
	if (columns >= 14 && last < columns - 4)
		pane_text_right(p, y, x, columns, STYLE_DIM, "now");
}

static void draw_scale(const struct pane *p, int y, int rows, enum series_unit unit, double end)
{
	/* In a single row, "1.0 s" alone would read as the delay. */
	bool is_range = rows == 1 && unit == UNIT_SECONDS;
	char value[UNITS_BYTES], label[UNITS_BYTES + 2];

	snprintf(label, sizeof(label), "%s%s", is_range ? "0-" : "",
		 series_value_text(unit, end, value));
	pane_text_right(p, y, 0, SCALE_WIDTH - 1, STYLE_DIM, label);
	if (rows > 1)
		pane_text_right(p, y + rows - 1, 0, SCALE_WIDTH - 1, STYLE_DIM, "0");
}

static float warning_level(const struct series_graph *g)
{
	return g->id == SERIES_DELAY && !g->is_stale ? (float)LAG_WARNING_MS / 1000 : 0;
}

bool series_graph_is_empty(const struct series_graph *g)
{
	struct plot plot;

	read_plot(g, g->axis->span, 1, &plot);
	return plot.most < 0;
}

float series_graph_draw(const struct pane *p, int y, int height, const struct series_graph *g)
{
	int rows = height - g->shows_axis, scale = p->width >= 30 ? SCALE_WIDTH : 0,
	    hidden = y < 0 ? -y : 0;
	struct pane in = pane_sub(p, y + hidden, scale, rows - hidden, p->width - scale);
	enum series_unit unit = series_unit_of(g->id);
	struct plot plot;
	double end;

	read_plot(g, p->width - scale, graph_values_per_column(p->screen, g->style), &plot);
	if (g->shows_axis)
		draw_axis(p, y + rows, scale, p->width - scale, g->axis);
	if (plot.most < 0) {
		pane_text(p, y, scale, -1, STYLE_DIM,
			  g->id == SERIES_HIT_RATE ? "no reads seen" : "no data yet");
		return plot.most;
	}
	end = scale_of(unit, (double)plot.most);
	if (scale > 0)
		draw_scale(p, y, rows, unit, end);
	if (hidden < rows)
		pane_graph_part(&in, g->style, g->is_stale ? STYLE_DIM : STYLE_SPARK, plot.values,
				plot.count, (float)end, warning_level(g), rows, hidden);
	return plot.most;
}
