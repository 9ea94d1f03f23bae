/*
 * The graph pane: the deployment's totals, or one master's figures, on one time axis, with the
 * present at the right edge. The frame has the times and the marks.
 */
#include "views/dashboard/trends.h"

#include <math.h>
#include <string.h>

#include "base/number.h"
#include "base/text.h"
#include "model/peaks.h"
#include "model/short_names.h"
#include "views/dashboard/trends_axis.h"
#include "views/lag_cells.h"
#include "views/parts.h"
#include "views/series_graph.h"
#include "views/totals.h"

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
