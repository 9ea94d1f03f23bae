#include "views/dashboard/trends_axis.h"

#include "base/clock.h"
#include "base/number.h"
#include "base/text.h"
#include "model/peaks.h"
#include "model/series.h"
#include "views/parts.h"

#define WIDTH_MAX    4  /* columns for one cell, while there are few */
#define TICK_COLUMNS 12 /* at least, from one time label to the next */

struct trends_axis trends_axis_for(int64_t last_cell, int count, int watched, int columns)
{
	return (struct trends_axis){.columns = columns,
				    .count = count,
				    .cell_ms = SERIES_STEP_MS,
				    .last_cell = last_cell,
				    .cells = max_int((watched + columns - 1) / columns, 1),
				    .width = clamp(columns / max_int(watched, 1), 1, WIDTH_MAX)};
}

void trends_axis_cells(const struct trends_axis *axis, int x, int *first, int *end)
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

void trends_axis_draw(const struct pane *p, const struct view_context *c,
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
