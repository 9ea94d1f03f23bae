#include "views/dashboard/vitals.h"

#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "views/meter.h"
#include "views/parts.h"
#include "views/totals.h"

#define OWN_ROW_FROM   14 /* rows of the dashboard */
#define COUNT_COLUMNS  4  /* "1.4k": a figure that changes moves nothing beside it */
#define WIDE_COLUMNS   110
#define MEMORY_NOTABLE 50 /* percent of maxmemory, from which the fullest master is named */

struct row {
	const struct pane *p;
	const struct view_context *c;
	struct totals totals;
	int x, gap;
	bool is_wide;
};

int vitals_rows(int height)
{
	return height >= OWN_ROW_FROM;
}

static bool has_room(const struct row *r, int columns)
{
	return r->x + columns <= r->p->width;
}

static void put(struct row *r, enum style_role style, const char *text)
{
	r->x = pane_text(r->p, 0, r->x, -1, style, text);
}

/* Returns the next `columns` of the row. */
static struct pane take(struct row *r, int columns)
{
	r->x += columns;
	return pane_sub(r->p, 0, r->x - columns, 1, columns);
}

/* Draws a figure and its unit, if both fit. */
static void put_figure(struct row *r, const char *bound, const char *figure, const char *unit)
{
	char text[UNITS_BYTES + 1];

	text_format(text, sizeof(text), "%s%s", bound, figure);
	int start =
	    r->x + max_int(COUNT_COLUMNS + (r->x > 0 ? r->gap : 1) - text_width(text), r->x > 0);

	if (start + text_width(text) + 1 + text_width(unit) > r->p->width) {
		r->x = r->p->width;
		return;
	}
	r->x = pane_text(r->p, 0, start, -1, STYLE_STRONG, text) + 1;
	put(r, STYLE_DIM, unit);
}

static void put_count(struct row *r, int64_t count, const char *one, const char *many)
{
	char text[UNITS_BYTES];

	put_figure(r, totals_bound(&r->totals), units_count(count, text), count == 1 ? one : many);
}

static void put_traffic(struct row *r)
{
	int count = r->p->width < 60 ? 0 : r->is_wide ? min_int(r->p->width / 10, 20) : 8;
	float values[SPARKLINE_MAX];

	put_count(r, units_calm(r->totals.ops), "ops/s", "ops/s");
	if (count == 0)
		return;
	totals_read_traffic(r->c, values, count);
	r->x++;
	const struct pane cell = take(r, count);
	double peak = (double)graph_max(values, (size_t)count);

	sparkline_draw(&cell, values, totals_round_scale(larger(peak, TRAFFIC_SCALE_MIN)));
}

static void put_memory(struct row *r)
{
	const struct node *n = r->totals.fullest;
	int meter = r->p->width < 50 ? 0 : r->is_wide ? min_int(r->p->width / 12, 20) : 6;
	char text[UNITS_BYTES];

	if (!has_room(r, r->gap + meter + text_width("memory 100 %")))
		return;
	r->x += r->gap;
	put(r, STYLE_DIM, "memory ");
	if (!n) {
		r->x = pane_textf(r->p, 0, r->x, -1, STYLE_STRONG, "%s%s", totals_bound(&r->totals),
				  units_bytes(r->totals.memory_bytes, text));
		return;
	}
	double percent = totals_memory_percent(n);
	const struct pane cell = take(r, meter);

	meter_draw(&cell, percent / 100, totals_is_memory_short(n) ? STYLE_WARNING : STYLE_BAR);
	r->x = pane_textf(r->p, 0, r->x + (meter > 0), -1, STYLE_STRONG, "%4s",
			  totals_percent_text(percent, text));
	if (r->is_wide)
		r->x = pane_textf(r->p, 0, r->x, -1, STYLE_DIM, " of %s",
				  units_bytes(n->info.maxmemory_bytes, text));
}

static void put_hit_rate(struct row *r)
{
	double percent = totals_hit_percent(r->c);
	char text[UNITS_BYTES] = "?";

	if (percent >= 0)
		text_format(text, sizeof(text), "%.0f %%", percent);
	if (percent >= 0 || r->totals.reporting == 0)
		put_figure(r, "", text, "hits");
}

static const char *master_name(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	return g && g->view_count > 0 ? g->name : node_short_name(m, n);
}

/* Names a master in the row, or else on the frame. */
static void put_remark(struct row *r, struct row *frame, const char *label, const struct node *n)
{
	const char *name = master_name(r->c->model, n);
	int columns = text_width(label) + 1 + text_width(name);

	if (has_room(r, r->gap + columns)) {
		r->x += r->gap;
		put(r, STYLE_DIM, label);
		r->x++;
		put(r, STYLE_TEXT, name);
	} else if (has_room(frame, columns + 2)) {
		frame->x = pane_textf(frame->p, 0, frame->x, -1, STYLE_DIM, " %s ", label);
		frame->x = pane_textf(frame->p, 0, frame->x, -1, STYLE_TEXT, "%s ", name);
	}
}

/* Among many masters, the row of the one that a figure is about may be out of sight. */
static void put_remarks(struct row *r, const struct pane *spare)
{
	const struct totals *t = &r->totals;
	struct row frame = {.p = spare};

	if (t->busiest && totals_stands_out(t, t->busiest->info.ops_per_sec))
		put_remark(r, &frame, "busiest", t->busiest);
	if (t->masters > 1 && totals_memory_percent(t->fullest) >= MEMORY_NOTABLE)
		put_remark(r, &frame, "fullest", t->fullest);
}

void vitals_draw(const struct pane *body, const struct view_context *c, const struct rect *first)
{
	bool has_own_row = vitals_rows(body->height) > 0;
	const struct pane frame =
	    pane_sub(body, first->y + first->height - 1, first->x + 1, 1,
		     view_is_framed(first->height, first->width) ? first->width - 2 : 0);
	const struct pane p = has_own_row ? pane_sub(body, 0, 0, 1, body->width) : frame;
	const struct pane spare = has_own_row ? frame : pane_sub(body, 0, 0, 1, 0);
	struct row r = {
	    .p = &p, .c = c, .totals = totals_now(c), .is_wide = p.width >= WIDE_COLUMNS};

	if (r.totals.masters == 0 || p.width == 0)
		return;
	r.gap = r.is_wide ? 3 : 2;
	pane_fill(&p, STYLE_TEXT);
	put_traffic(&r);
	put_memory(&r);
	put_count(&r, r.totals.clients, "client ", "clients");
	put_count(&r, r.totals.keys, "key ", "keys");
	put_hit_rate(&r);
	put_remarks(&r, &spare);
}
