#include "views/dashboard/trends_axis.h"

#include "base/clock.h"
#include "base/number.h"
#include "base/text.h"
#include "model/failover/failovers.h"
#include "model/series.h"
#include "views/parts.h"

#define WIDTH_MAX    4  /* columns for one cell, while there are few */
#define TICK_COLUMNS 12 /* at least, from one time label to the next */

struct trends_axis trends_axis_for(int64_t last_cell, int watched, int columns)
{
	return (struct trends_axis){.last_cell = last_cell,
				    .columns = columns,
				    .cells = max_int((watched + columns - 1) / columns, 1),
				    .width = clamp(columns / max_int(watched, 1), 1, WIDTH_MAX)};
}

int64_t trends_axis_cell(const struct trends_axis *axis, int x)
{
	return (axis->last_cell / axis->cells - (axis->columns - 1 - x) / axis->width) *
	       axis->cells;
}

/* Returns the first column of the step that contains at_ms; negative: it is left of the axis. */
static int column_at(const struct trends_axis *axis, int64_t at_ms)
{
	int64_t steps = axis->last_cell / axis->cells - (at_ms / SERIES_STEP_MS + 1) / axis->cells;

	if (steps > axis->columns)
		return -axis->width;
	return axis->columns - (steps < 0 ? 1 : (int)steps + 1) * axis->width;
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
	pane_glyph(&e->row, 0, x, style, glyph);
	e->use[x] = MARK;
}

static void draw_outage(struct drawing *d, const struct outage *o)
{
	int end = column_at(d->axis, o->to_ms) + d->axis->width;

	for (int x = max_int(column_at(d->axis, o->from_ms), 0); x < end; x++) {
		put_mark(&d->names, x, STYLE_CRITICAL, GLYPH_PLAYED);
		put_mark(&d->times, x, STYLE_CRITICAL, GLYPH_PLAYED);
	}
}

static void draw_promotion(struct drawing *d, const struct failover_record *f, int x)
{
	(void)f;
	for (int y = 1; y < d->p->height - 1; y++)
		pane_glyph(d->p, y, x, STYLE_DIM, GLYPH_TREE_LINE);
	put_mark(&d->names, x, STYLE_STRONG, GLYPH_MORE_DOWN);
	put_mark(&d->times, x, STYLE_STRONG, GLYPH_MORE_UP);
}

static void label_promotion(struct drawing *d, const struct failover_record *f, int x)
{
	char time[CLOCK_ISO_BYTES];

	clock_format_hms(view_logged_wall_ms(d->c, failover_replaced_ms(f)), time);
	put_label_beside(&d->names, x, STYLE_STRONG,
			 failover_is_switchover(f) ? "switchover" : "failover");
	put_label_beside(&d->times, x, STYLE_STRONG, time);
}

/* Visits the promotions on the axis whose time is known, newest first. */
static void each_promotion(struct drawing *d,
			   void (*visit)(struct drawing *, const struct failover_record *, int x))
{
	for (size_t i = model_failover_count(d->c->model); i-- > 0;) {
		const struct failover_record *f = model_failover_at(d->c->model, i);
		int64_t at_ms = failover_replaced_ms(f);
		int x = column_at(d->axis, at_ms) + d->axis->width - 1;

		if (x >= 0 && f->deployment_id == d->c->deployment_id &&
		    failover_time_is_known(f, at_ms) && !failover_lost_race(d->c->model, f))
			visit(d, f, x);
	}
}

/* The labels count back from the right edge, so they stand still while the graphs move. */
static void draw_times(struct drawing *d)
{
	static const int ticks_s[] = {10, 30, 60, 120, 300};
	double column_s = SERIES_STEP_MS / 1000.0 * d->axis->cells / d->axis->width;
	int columns = d->axis->columns;
	char text[CLOCK_ISO_BYTES] = "now";
	size_t tick = 0;

	if (d->c->frozen || d->c->replay)
		clock_format_hms(model_wall_ms(d->c->model, d->c->now_ms), text);
	put_label(&d->times, columns - text_width(text) - 2, STYLE_DIM, text);
	while (tick + 1 < sizeof(ticks_s) / sizeof(ticks_s[0]) &&
	       ticks_s[tick] < TICK_COLUMNS * column_s)
		tick++;
	for (int s = ticks_s[tick]; s < columns * column_s; s += ticks_s[tick]) {
		text_format(text, sizeof(text), s % 60 ? "-%d s" : "-%d min", s % 60 ? s : s / 60);
		int x = columns - (int)(s / column_s) - text_width(text) / 2 - 1;

		put_label(&d->times, max_int(x, 0), STYLE_DIM, text);
	}
}

void trends_axis_draw(const struct pane *p, const struct view_context *c,
		      const struct trends_axis *axis, const struct outages *outages)
{
	struct drawing d = {.p = p,
			    .c = c,
			    .axis = axis,
			    .names.row = pane_sub(p, 0, 0, 1, axis->columns),
			    .times.row = pane_sub(p, p->height - 1, 0, 1, axis->columns)};

	for (size_t i = 0; i < outages->count; i++)
		draw_outage(&d, &outages->items[i]);
	each_promotion(&d, draw_promotion);
	each_promotion(&d, label_promotion);
	for (size_t i = outages->count; i-- > 0;)
		put_label(&d.names,
			  column_at(axis, outages->items[i].from_ms) - text_width(" outage "),
			  STYLE_CRITICAL, "outage");
	draw_times(&d);
}
