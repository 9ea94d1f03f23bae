/*
 * The graph pane: the deployment's totals, or one master's figures, on one time axis, with the
 * present at the right edge. The frame has the times and the marks.
 */
#include "views/dashboard/trends.h"

#include <math.h>
#include <string.h>

#include "base/clock.h"
#include "base/number.h"
#include "base/text.h"
#include "model/peaks.h"
#include "model/series.h"
#include "model/short_names.h"
#include "views/graph_marks.h"
#include "views/lag_cells.h"
#include "views/parts.h"
#include "views/series_graph.h"
#include "views/totals.h"

#define TRENDS_COLUMNS_MAX 1000

/* Cells are counted from the oldest one that the pane holds. */
struct trends_axis {
	int columns, count;
	int64_t cell_ms;
	int64_t last_cell; /* the number of the newest one */
	/*
	 * Within ten minutes, a step of the axis has `cells` cells and `width` columns; one of the two
	 * is 1. Steps begin at multiples of their length, so old values move left but do not change.
	 */
	int cells, width;
	/* A long span spreads its cells over all columns. Each has its enum peak_mark bits here. */
	const uint8_t *peak_marks;
};

/* --- the time axis, and the outages and failovers on it --------------------------------------- */

#define WIDTH_MAX    4  /* columns for one cell, while there are few */
#define TICK_COLUMNS 12 /* at least, from one time label to the next */

/* Returns the finest axis that has room for the last `watched` of `count` cells of the series. */
static struct trends_axis trends_axis_for(int64_t last_cell, int count, int watched, int columns)
{
	return (struct trends_axis){.columns = columns,
				    .count = count,
				    .cell_ms = SERIES_STEP_MS,
				    .last_cell = last_cell,
				    .cells = max_int((watched + columns - 1) / columns, 1),
				    .width = clamp(columns / max_int(watched, 1), 1, WIDTH_MAX)};
}

/* Sets the cells of column x: from *first up to *end. */
static void trends_axis_cells(const struct trends_axis *axis, int x, int *first, int *end)
{
	if (axis->peak_marks) {
		*first = x * axis->count / axis->columns;
		*end = max_int((x + 1) * axis->count / axis->columns, *first + 1);
		return;
	}
	int64_t step = axis->last_cell / axis->cells - (axis->columns - 1 - x) / axis->width;
	int from = (int)(step * axis->cells - axis->last_cell) + axis->count - 1;

	*first = max_int(from, 0);
	*end = min_int(from + axis->cells, axis->count);
}

/* The columns of a moment, from `first` up to `end`. Left of the axis, `end` is 0. */
struct columns {
	int first, end;
};

static struct columns columns_of_peak(const struct trends_axis *axis, int cell)
{
	int first = (cell * axis->columns + axis->count - 1) / axis->count;
	int end = ((cell + 1) * axis->columns + axis->count - 1) / axis->count;

	return (struct columns){min_int(first, end - 1), end};
}

static struct columns columns_at(const struct trends_axis *axis, const struct model *m,
				 int64_t at_ms)
{
	if (axis->peak_marks) {
		int64_t age = max_i64(axis->last_cell - model_wall_ms(m, at_ms) / axis->cell_ms, 0);

		return age < axis->count ? columns_of_peak(axis, axis->count - 1 - (int)age)
					 : (struct columns){-1, 0};
	}
	int64_t steps = axis->last_cell / axis->cells - (at_ms / SERIES_STEP_MS + 1) / axis->cells;
	int end = steps > axis->columns ? 0 : axis->columns - (int)max_i64(steps, 0) * axis->width;

	return (struct columns){end - axis->width, end};
}

/* The upper or the lower frame. */
struct edge {
	struct pane row;
	enum { FREE, MARK, LABEL } use[TRENDS_COLUMNS_MAX];
};

struct drawing {
	const struct pane *p;
	const struct view_context *c;
	const struct trends_axis *axis;
	struct edge names, times;
	bool has_line[TRENDS_COLUMNS_MAX]; /* of a promotion */
};

/* Draws a label from column x on, with a blank on both sides. False: there is no room. */
static bool put_label(struct edge *e, int x, enum style_role style, const char *text)
{
	int end = x + text_width(text) + 2;

	if (x < 0 || end > e->row.width)
		return false;
	for (int i = x; i < end; i++)
		if (e->use[i] != FREE)
			return false;
	pane_textf(&e->row, 0, x, -1, style, " %s ", text);
	for (int i = x; i < end; i++)
		e->use[i] = LABEL;
	return true;
}

/* Draws a label right of column x, or else left of the marks that end there. */
static void put_label_beside(struct edge *e, int x, enum style_role style, const char *text)
{
	if (put_label(e, x + 1, style, text))
		return;
	while (x > 0 && e->use[x - 1] == MARK)
		x--;
	put_label(e, x - text_width(text) - 2, style, text);
}

static void put_mark(struct edge *e, int x, enum style_role style, enum glyph glyph)
{
	if (e->use[x] == LABEL)
		return;
	pane_glyph(&e->row, 0, x, style, glyph);
	e->use[x] = MARK;
}

static struct columns columns_of(const struct drawing *d, int64_t at_ms)
{
	return columns_at(d->axis, d->c->model, at_ms);
}

static void draw_outage(struct drawing *d, int first, int end)
{
	for (int x = max_int(first, 0); x < end; x++) {
		put_mark(&d->names, x, STYLE_CRITICAL, GLYPH_PLAYED);
		put_mark(&d->times, x, STYLE_CRITICAL, GLYPH_PLAYED);
	}
}

/* In a long span, the mark often covers the whole outage, and so takes its colour. */
static void draw_promotion(struct drawing *d, int x)
{
	if (x < 0 || d->has_line[x])
		return;
	enum style_role style =
	    d->axis->peak_marks && d->times.use[x] == MARK ? STYLE_CRITICAL : STYLE_STRONG;

	d->has_line[x] = true;
	for (int y = 1; y < d->p->height - 1; y++)
		pane_glyph(d->p, y, x, STYLE_DIM, GLYPH_TREE_LINE);
	put_mark(&d->names, x, style, GLYPH_MORE_DOWN);
	put_mark(&d->times, x, style, GLYPH_MORE_UP);
}

static bool has_mark(const struct drawing *d, int cell, unsigned marks)
{
	return d->axis->peak_marks && (d->axis->peak_marks[cell] & marks) != 0;
}

static void draw_marks(struct drawing *d, const struct graph_marks *marks)
{
	for (size_t i = 0; i < marks->outages.count; i++)
		draw_outage(d, columns_of(d, marks->outages.items[i].from_ms).first,
			    columns_of(d, marks->outages.items[i].to_ms).end);
	for (int cell = 0; cell < d->axis->count; cell++)
		if (has_mark(d, cell, MARK_OUTAGE))
			draw_outage(d, columns_of_peak(d->axis, cell).first,
				    columns_of_peak(d->axis, cell).end);
	for (size_t i = 0; i < marks->promotion_count; i++)
		draw_promotion(d, columns_of(d, marks->promotions[i].at_ms).end - 1);
	for (int cell = 0; cell < d->axis->count; cell++)
		if (has_mark(d, cell, MARK_FAILOVER | MARK_SWITCHOVER))
			draw_promotion(d, columns_of_peak(d->axis, cell).end - 1);
}

/* Each column gets one name, that of its newest promotion. False: it has one already. */
static bool name_promotion(struct drawing *d, int x, bool is_switchover)
{
	if (x < 0 || !d->has_line[x])
		return false;
	d->has_line[x] = false;
	put_label_beside(&d->names, x, STYLE_STRONG, is_switchover ? "switchover" : "failover");
	return true;
}

static void label_promotion(struct drawing *d, const struct promotion_mark *mark)
{
	int x = columns_of(d, mark->at_ms).end - 1;
	char time[CLOCK_ISO_BYTES];

	if (!name_promotion(d, x, mark->is_switchover))
		return;
	clock_format_hms(view_logged_wall_ms(d->c, mark->at_ms), time);
	put_label_beside(&d->times, x, STYLE_STRONG, time);
}

static void label_outage(struct drawing *d, int first)
{
	put_label(&d->names, first - text_width(" outage "), STYLE_CRITICAL, "outage");
}

/* The peaks also have the marks whose records are gone, as after a reboot. */
static void label_marks(struct drawing *d, const struct graph_marks *marks)
{
	for (size_t i = 0; i < marks->promotion_count; i++)
		label_promotion(d, &marks->promotions[i]);
	for (int cell = d->axis->count; cell-- > 0;)
		if (has_mark(d, cell, MARK_FAILOVER | MARK_SWITCHOVER))
			name_promotion(d, columns_of_peak(d->axis, cell).end - 1,
				       !has_mark(d, cell, MARK_FAILOVER));
	for (size_t i = marks->outages.count; i-- > 0;)
		label_outage(d, columns_of(d, marks->outages.items[i].from_ms).first);
	for (int cell = d->axis->count; cell-- > 0;)
		if (has_mark(d, cell, MARK_OUTAGE))
			label_outage(d, columns_of_peak(d->axis, cell).first);
}

static void format_age(int s, char out[static CLOCK_ISO_BYTES])
{
	if (s % 3600 == 0)
		text_format(out, CLOCK_ISO_BYTES, "-%d h", s / 3600);
	else if (s % 60 == 0)
		text_format(out, CLOCK_ISO_BYTES, "-%d min", s / 60);
	else
		text_format(out, CLOCK_ISO_BYTES, "-%d s", s);
}

/* The labels count back from the right edge, so they stand still while the graphs move. */
static void draw_times(struct drawing *d)
{
	static const int ticks_s[] = {10,  30,   60,   120,   300,   600,
				      900, 1800, 7200, 10800, 21600, 43200};
	const struct trends_axis *axis = d->axis;
	int columns = axis->columns;
	double cells =
	    axis->peak_marks ? (double)axis->count / columns : (double)axis->cells / axis->width;
	double column_s = (double)axis->cell_ms / 1000 * cells;
	/* A long span has a label at its left edge. */
	double oldest_s = columns * column_s + (axis->peak_marks ? 0.5 : -0.5);
	int64_t longest_s = graph_span_ms(d->c->span) / 2000;
	char text[CLOCK_ISO_BYTES] = "now";
	size_t tick = 0;

	if (d->c->frozen || d->c->replay)
		clock_format_hms(model_wall_ms(d->c->model, d->c->now_ms), text);
	put_label(&d->times, columns - text_width(text) - 2, STYLE_DIM, text);
	while (ticks_s[tick] < longest_s && ticks_s[tick] < TICK_COLUMNS * column_s)
		tick++;
	for (int s = ticks_s[tick]; s < oldest_s; s += ticks_s[tick]) {
		format_age(s, text);
		int x = columns - (int)(s / column_s) - text_width(text) / 2 - 1;

		put_label(&d->times, max_int(x, 0), STYLE_DIM, text);
	}
}

/*
 * The first and the last row of p are the frame, and the pane's title covers the first
 * title_columns. The graphs are drawn later, over the marks.
 */
static void trends_axis_draw(const struct pane *p, const struct view_context *c,
			     const struct trends_axis *axis, const struct graph_marks *marks,
			     int title_columns)
{
	struct drawing d = {.p = p,
			    .c = c,
			    .axis = axis,
			    .names.row = pane_sub(p, 0, 0, 1, axis->columns),
			    .times.row = pane_sub(p, p->height - 1, 0, 1, axis->columns)};

	for (int x = 0; x < title_columns && x < axis->columns; x++)
		d.names.use[x] = LABEL;
	draw_marks(&d, marks);
	label_marks(&d, marks);
	draw_times(&d);
}

/* --- the graphs ------------------------------------------------------------------------------- */

#define CELLS         (SERIES_CELLS - 1) /* the complete ones */
#define RECENT_CELLS  3                  /* a late reply can still change them */
#define REREAD_MS     20                 /* for each server, until all cells are read again */
#define LABEL_COLUMNS 15                 /* "memory  <0.1 s " */
#define NEAR_SHARE    0.8
#define SPACED_ROWS   16 /* from which a blank row separates the graphs */
#define SPANS_COLUMNS 76 /* from which the title lists all spans */

enum graph { OPS, REPLY, LAG, MEMORY, CLIENTS, GRAPHS };

static const struct {
	const char *label;
	enum total_line line;
	enum series_unit unit;
	double least_top; /* so that noise stays flat */
	bool shows_peaks; /* a column has its highest value, not the average */
} graphs[GRAPHS] = {
    [OPS] = {"ops/s", TOTAL_OPS, UNIT_NUMBER, TRAFFIC_SCALE_MIN, false},
    [REPLY] = {"reply", TOTAL_REPLY, UNIT_MS, 50, true},
    [LAG] = {"lag", TOTAL_LAG, UNIT_SECONDS, 2, true},
    [MEMORY] = {"memory", TOTAL_MEMORY, UNIT_BYTES, 1, false},
    [CLIENTS] = {"clients", TOTAL_CLIENTS, UNIT_NUMBER, 20, false},
};

struct trends {
	struct view view;
	uint32_t group_id;              /* 0: all masters */
	struct total_cell cells[CELLS]; /* oldest first */
	uint8_t peak_marks[PEAKS_DAY_CELLS];
	/* What the cells were read from. */
	enum graph_span span;
	const struct model *model;
	uint32_t deployment_id;
	int64_t last_cell, read_all_ms;
	struct totals totals; /* its nodes are valid only during the rebuild */
	bool has_limit;       /* memory is a share of maxmemory */
	char figures[GRAPHS][UNITS_BYTES];
	double current[GRAPHS]; /* those figures in their graph's unit; negative: unknown */
	struct graph_marks marks;
	char name[NAME_BYTES]; /* of the group */
};

static struct trends *trends_of(struct view *v)
{
	return (struct trends *)(void *)v;
}

void trends_view_set_group(struct view *v, uint32_t group_id)
{
	trends_of(v)->group_id = group_id;
}

const struct group *trends_group_of(const struct model *m, uint32_t node_id)
{
	const struct node *n = model_node(m, node_id);
	const struct group *g = n ? model_group(m, n->group_id) : NULL;

	return g && model_node(m, g->master_id) == n && !node_is_former_master(n) ? g : NULL;
}

static enum peak_span peak_span_of(enum graph_span span)
{
	return span == SPAN_HOUR ? PEAKS_HOUR : PEAKS_DAY;
}

static int cell_count(const struct trends *t)
{
	return t->span == SPAN_MINUTES ? CELLS : peaks_cell_count(peak_span_of(t->span));
}

/* --- rebuild --------------------------------------------------------------------------------- */

/* Complete cells rarely change, and reading those of 1,000 servers in each frame is too slow. */
static void read_cells(struct trends *t, const struct view_context *c, const struct deployment *d)
{
	int64_t passed = totals_last_cell(c) - t->last_cell, age_ms = c->now_ms - t->read_all_ms;

	if (t->span == SPAN_MINUTES && t->model == c->model && t->deployment_id == d->id &&
	    passed >= 0 && passed < CELLS - RECENT_CELLS && age_ms >= 0 &&
	    age_ms < (int64_t)d->member_count * REREAD_MS) {
		if (passed == 0)
			return;
		int count = (int)passed + RECENT_CELLS;

		memmove(t->cells, t->cells + passed, (size_t)(CELLS - passed) * sizeof(*t->cells));
		totals_read(c, t->cells + CELLS - count, count);
	} else {
		totals_read(c, t->cells, CELLS);
		t->read_all_ms = c->now_ms;
	}
	t->last_cell = totals_last_cell(c);
}

static void read_peaks(struct trends *t, const struct view_context *c, const struct peaks *peaks)
{
	static const enum total_line lines[PEAK_LINES] = {
	    [PEAK_OPS] = TOTAL_OPS,       [PEAK_REPLY] = TOTAL_REPLY,
	    [PEAK_LAG] = TOTAL_LAG,       [PEAK_SHARE] = TOTAL_SHARE,
	    [PEAK_MEMORY] = TOTAL_MEMORY, [PEAK_CLIENTS] = TOTAL_CLIENTS};
	enum peak_span span = peak_span_of(c->span);
	int64_t wall_ms = model_wall_ms(c->model, c->now_ms);
	struct peak_cell cells[PEAKS_DAY_CELLS];

	peaks_read(peaks, span, wall_ms, cells);
	for (int i = 0; i < peaks_cell_count(span); i++) {
		for (enum peak_line line = 0; line < PEAK_LINES; line++)
			t->cells[i].values[lines[line]] = cells[i].values[line];
		t->cells[i].reporting =
		    cells[i].marks & MARK_COMPLETE ? (uint32_t)t->totals.masters : 0;
		t->peak_marks[i] = (uint8_t)cells[i].marks;
	}
	t->last_cell = wall_ms / peaks_cell_ms(span);
}

static struct totals totals_of_master(const struct view_context *c, const struct node *n)
{
	if (!n || !node_answers(n) || node_is_stale(n, c->now_ms, c->interval_ms))
		return (struct totals){.masters = 1,
				       .ops = FACT_UNKNOWN,
				       .clients = FACT_UNKNOWN,
				       .memory_bytes = FACT_UNKNOWN};
	return (struct totals){.masters = 1,
			       .reporting = 1,
			       .ops = n->info.ops_per_sec,
			       .clients = n->info.connected_clients,
			       .memory_bytes = n->info.used_memory_bytes,
			       .fullest = totals_memory_percent(n) >= 0 ? n : NULL,
			       .slowest = n->link.rtt_us >= 0 ? n : NULL};
}

static bool is_sum(const struct trends *t, enum graph graph)
{
	return graph == OPS || graph == CLIENTS || (graph == MEMORY && !t->has_limit);
}

static void set_figure(struct trends *t, enum graph graph, double value, const char *text)
{
	t->current[graph] = value;
	text_format(t->figures[graph], UNITS_BYTES, "%s%s",
		    is_sum(t, graph) ? totals_bound(&t->totals) : "", text);
}

static void set_count(struct trends *t, enum graph graph, int64_t count)
{
	char text[UNITS_BYTES];

	set_figure(t, graph, (double)count, units_count(count, text));
}

static void set_worst_lag(struct trends *t, const struct view_context *c,
			  const struct deployment *d)
{
	struct lag_cells worst = LAG_CELLS_NONE;
	bool has_replica = false;
	char text[UNITS_BYTES];

	for (size_t i = 0; i < d->group_count; i++) {
		if (t->group_id != 0 && d->groups[i]->id != t->group_id)
			continue;
		has_replica |= d->groups[i]->member_count > 1;
		lag_cells_find_worst(c, d->groups[i], &worst);
	}
	if (worst.syncing)
		set_figure(t, LAG, -1, "resync");
	else if (worst.delay_ms != FACT_UNKNOWN)
		set_figure(t, LAG, (double)worst.delay_ms / 1000, lag_delay_text(&worst, text));
	else
		set_figure(t, LAG, -1, has_replica ? "?" : "-");
}

static void set_reply(struct trends *t)
{
	const struct node *slowest = t->totals.slowest;
	int64_t ms = slowest ? slowest->link.rtt_us / 1000 : -1;
	char text[UNITS_BYTES];

	if (ms < 1) {
		set_figure(t, REPLY, (double)ms, slowest ? "<1 ms" : "?");
	} else if (ms >= 1000) {
		set_figure(t, REPLY, (double)ms, units_duration(ms, text));
	} else {
		text_format(text, sizeof(text), "%d ms", (int)units_calm(ms));
		set_figure(t, REPLY, (double)units_calm(ms), text);
	}
}

static void set_memory(struct trends *t)
{
	double percent = totals_memory_percent(t->totals.fullest);
	int64_t bytes = t->totals.memory_bytes;
	char text[UNITS_BYTES];

	if (t->totals.fullest)
		set_figure(t, MEMORY, percent, totals_percent_text(percent, text));
	else
		set_figure(t, MEMORY, (double)bytes, units_bytes(bytes, text));
}

static bool has_limit(const struct trends *t)
{
	if (t->totals.reporting > 0)
		return t->totals.fullest != NULL;
	for (int i = 0; i < cell_count(t); i++)
		if (!isnan(t->cells[i].values[TOTAL_SHARE]))
			return true;
	return false;
}

static void name_group(struct trends *t, const struct model *m, const struct deployment *d,
		       const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);

	text_format(t->name, sizeof(t->name), "%s",
		    d->kind != KIND_SENTINEL && master ? node_short_name(m, master) : g->name);
}

static void trends_rebuild(struct view *v, const struct view_context *c)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);
	struct trends *t = trends_of(v);
	const struct group *g = model_group(c->model, t->group_id);

	if (!d) {
		t->deployment_id = 0;
		return;
	}
	t->totals = g ? totals_of_master(c, model_node(c->model, g->master_id)) : totals_now(c);
	if (c->span == SPAN_MINUTES)
		read_cells(t, c, d);
	else
		read_peaks(t, c, g ? g->peaks : d->peaks);
	if (g)
		name_group(t, c->model, d, g);
	t->span = c->span;
	t->model = c->model;
	t->deployment_id = d->id;
	t->has_limit = has_limit(t);
	set_count(t, OPS, units_calm(t->totals.ops));
	set_reply(t);
	set_worst_lag(t, c, d);
	set_memory(t);
	set_count(t, CLIENTS, t->totals.clients);
	graph_marks_read(&t->marks, c, t->group_id);
}

static void trends_done(struct view *v)
{
	graph_marks_free(&trends_of(v)->marks);
}

/* --- draw ------------------------------------------------------------------------------------ */

struct plot {
	float values[TRENDS_COLUMNS_MAX];
	bool is_partial[TRENDS_COLUMNS_MAX]; /* the sum lacks a master */
	double least, peak, low, last;       /* of the cells; negative: there is none */
};

static void plot_column(const struct trends *t, enum graph graph, const struct trends_axis *axis,
			int x, struct plot *out)
{
	enum total_line line = graph == MEMORY && t->has_limit ? TOTAL_SHARE : graphs[graph].line;
	bool shows_peaks = graphs[graph].shows_peaks || t->span != SPAN_MINUTES;
	double sum = 0, most = 0;
	int known = 0, first, end;

	trends_axis_cells(axis, x, &first, &end);
	out->is_partial[x] = false;
	for (int i = first; i < end; i++) {
		double value = (double)t->cells[i].values[line];
		bool is_partial = is_sum(t, graph) && t->cells[i].reporting < t->totals.masters;

		if (isnan(value))
			continue;
		known++;
		sum += value;
		/* A partial sum is no low, or the discovery would look like a rise. */
		if (!is_partial && (out->low < 0 || value < out->low))
			out->low = value;
		out->last = value;
		most = larger(most, value);
		if (out->least < 0 || value < out->least)
			out->least = value;
		out->is_partial[x] |= is_partial;
	}
	if (known > 0)
		out->peak = larger(out->peak, most);
	out->values[x] = known == 0 ? NAN : (float)(shows_peaks ? most : sum / known);
}

/* A steady figure stays at half height, so only a share of maxmemory can look full. */
static double top_of(enum graph graph, enum series_unit unit, const struct plot *plot)
{
	if (unit == UNIT_PERCENT)
		return 100;
	return totals_round_scale(
	    larger(larger(plot->peak, 2 * plot->least), graphs[graph].least_top));
}

static void draw_plot(const struct pane *p, const struct view_context *c, enum graph graph,
		      const struct plot *plot, double top)
{
	enum graph_style style = graph_style_for_rows(p->screen, c->graph, p->height);
	double headroom =
	    style == GRAPH_BLOCK && p->height == 1 ? 8.0 / 7 : 1; /* or graphs merge */
	float warning = graph == LAG ? (float)LAG_WARNING_MS / 1000 : 0;

	for (int x = 0; x < p->width; x++) {
		const struct pane column = pane_sub(p, 0, x, p->height, 1);
		const float values[] = {plot->values[x], plot->values[x]};
		enum style_role role = graph == MEMORY ? STYLE_BAR : STYLE_SPARK;

		pane_graph_part(&column, style, plot->is_partial[x] ? STYLE_DIM : role, values, 2,
				(float)(top * headroom), warning, p->height, 0);
	}
}

/*
 * Below the current figure: the peak, or the low of a level that is near its peak. The current
 * figure is newer than the cells and is no average, so it may be the peak itself.
 */
static void draw_range(const struct trends *t, const struct pane *p, enum graph graph,
		       enum series_unit unit, const struct plot *plot)
{
	double current = t->current[graph], peak = larger(plot->peak, current);
	bool is_level = graph == MEMORY || graph == CLIENTS;
	bool is_high = is_level && t->span == SPAN_MINUTES && plot->low >= 0 &&
		       larger(plot->last, current) >= NEAR_SHARE * peak;
	char text[UNITS_BYTES];

	if (plot->peak < 0 || peak < graphs[graph].least_top / 2 ||
	    (is_high && plot->low >= NEAR_SHARE * peak))
		return;
	series_value_text(unit, is_high ? plot->low : peak, text);
	pane_text(p, 1, 1, -1, STYLE_DIM, is_high ? "low" : "peak");
	pane_text_right(p, 1, 6, LABEL_COLUMNS - 7, STYLE_DIM,
			is_high || peak > current ? text : t->figures[graph]);
}

static void draw_graph(const struct trends *t, const struct view_context *c, const struct pane *p,
		       enum graph graph, const struct trends_axis *axis)
{
	const struct pane area = pane_sub(p, 0, LABEL_COLUMNS, p->height, axis->columns);
	enum series_unit unit = graph == MEMORY && t->has_limit ? UNIT_PERCENT : graphs[graph].unit;
	struct plot plot = {.least = -1, .peak = -1, .low = -1};

	for (int x = 0; x < axis->columns; x++)
		plot_column(t, graph, axis, x, &plot);
	pane_text(p, 0, 0, -1, STYLE_TEXT, graphs[graph].label);
	pane_text_right(p, 0, 7, LABEL_COLUMNS - 8, STYLE_STRONG, t->figures[graph]);
	if (p->height > 1)
		draw_range(t, p, graph, unit, &plot);
	draw_plot(&area, c, graph, &plot, top_of(graph, unit, &plot));
}

/* Each graph gets one row, as far as there are rows. Of the others, traffic gets the most. */
static void share_rows(int height, int rows[static GRAPHS])
{
	static const enum graph turns[] = {OPS, OPS, CLIENTS, MEMORY, OPS, LAG, REPLY};

	for (enum graph graph = 0; graph < GRAPHS; graph++)
		rows[graph] = (int)graph < height;
	for (int i = 0; i < height - GRAPHS; i++)
		rows[turns[(size_t)i % (sizeof(turns) / sizeof(turns[0]))]]++;
}

/* Returns the number of cells from the first value on. */
static int watched_cells(const struct trends *t)
{
	int first = 0;

	while (first < CELLS && t->cells[first].reporting == 0)
		first++;
	return CELLS - first;
}

static struct trends_axis axis_of(const struct trends *t, int columns)
{
	if (t->span == SPAN_MINUTES)
		return trends_axis_for(t->last_cell, CELLS, watched_cells(t), columns);
	return (struct trends_axis){.columns = columns,
				    .count = cell_count(t),
				    .cell_ms = peaks_cell_ms(peak_span_of(t->span)),
				    .last_cell = t->last_cell,
				    .peak_marks = t->peak_marks};
}

/* Writes what follows the pane's name: "10 min  [1 h]  24 h", "1 h" or "carts  1 h". */
static void format_title(const struct trends *t, int width, char *out, size_t size)
{
	if (t->group_id != 0 || width < SPANS_COLUMNS) {
		text_format(out, size, "%s%s%s", t->name, t->name[0] ? "  " : "",
			    graph_span_name(t->span));
		return;
	}
	out[0] = '\0';
	for (enum graph_span span = 0; span < GRAPH_SPANS; span++)
		text_append(out, size, span == t->span ? "%s[%s]" : "%s%s", span > 0 ? "  " : "",
			    graph_span_name(span));
}

static void trends_draw(struct view *v, const struct view_context *c, const struct pane *p,
			bool focused)
{
	const struct trends *t = trends_of(v);
	char title[NAME_BYTES + 20];

	format_title(t, p->width, title, sizeof(title));
	const struct pane in = view_frame(v, p, title, focused);
	int title_end = text_width("+ Trends   ") + text_width(title);
	int columns = min_int(in.width - LABEL_COLUMNS, TRENDS_COLUMNS_MAX);
	int gap = in.height >= SPACED_ROWS, rows[GRAPHS], y = 0;

	if (t->deployment_id == 0 || columns < 1 || in.y == p->y)
		return;
	const struct trends_axis axis = axis_of(t, columns);
	const struct pane marked = pane_sub(p, 0, 1 + LABEL_COLUMNS, p->height, columns);

	trends_axis_draw(&marked, c, &axis, &t->marks, title_end - 1 - LABEL_COLUMNS);
	share_rows(in.height - gap * (GRAPHS - 1), rows);
	for (enum graph graph = 0; graph < GRAPHS && rows[graph] > 0; graph++) {
		const struct pane band = pane_sub(&in, y, 0, rows[graph], in.width);

		draw_graph(t, c, &band, graph, &axis);
		y += rows[graph] + gap;
	}
}

const struct view_ops trends_view = {
    .name = "trends",
    .title = "Trends",
    .topics = TOPIC_TOPOLOGY | TOPIC_HEALTH | TOPIC_VALUES,
    .state_size = sizeof(struct trends),
    .first_hints = {CMD_SPAN},
    .done = trends_done,
    .rebuild = trends_rebuild,
    .draw = trends_draw,
    .act = view_zoom_on_enter,
};
