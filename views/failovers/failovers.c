/* Every failover seen, newest first, and the selected one as a time line. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/port.h"
#include "base/text.h"
#include "base/units.h"
#include "tui/table.h"
#include "views/failovers/failovers_private.h"
#include "views/failovers/failovers_text.h"

/* --- drawing: totals, the list, and the selected one's time line ------------------------------ */

#define DETAIL_LEAST 6  /* rows; below there is only the list */
#define LIST_LEAST   3
#define ADDRESS_MOST 21
#define SHARD_LEAST  11 /* columns of an address that say which shard it is */

enum { COL_GLYPH, COL_WHEN, COL_DEPLOYMENT, COL_NAME, COL_CAUSE, COL_CHANGE, COL_LEADER, COL_TOTAL,
       COL_OUTAGE, COL_OUTCOME, COLUMNS };

#define CHANGE_FROM  56 /* widths: below, a row has no room for both masters */
#define CHANGE_GOOD  31 /* two IPv4 addresses */
#define DATE_FROM    120
#define BY_WHOM_FROM 150
#define OUTCOME_FROM 140
#define CAUSE_WITH_USER 24 /* columns */

struct drawing {
	struct failovers *f;
	int64_t now_ms, wall_ms;
	struct table table;
	struct table_column columns[COLUMNS];
};

static const struct failover_row *row_of(const struct drawing *d, size_t row)
{
	return &d->f->rows[row];
}

static enum health failover_row_health(const struct failover_row *row)
{
	if (!row->over || (row->doubtful && !row->aborted))
		return HEALTH_WARNING;
	return row->aborted ? HEALTH_CRITICAL : HEALTH_OK;
}

static void running_text(const struct failover_row *row, int64_t now_ms, char *out, size_t size)
{
	char age[UNITS_BYTES];

	snprintf(out, size, "runs: %s %s", row->last_step,
		 units_duration(now_ms > row->last_step_ms ? now_ms - row->last_step_ms : 0, age));
}

static void paint_glyph(void *owner, size_t row, const struct pane *cell)
{
	enum health health = failover_row_health(row_of(owner, row));

	pane_glyph(cell, 0, 0, health_style(health), health_glyph(health));
}

/* One that failed, or that runs. */
static enum style_role tint(void *owner, size_t row)
{
	return health_tint(failover_row_health(row_of(owner, row)));
}

/* Omits the host or the port that both masters share. False: they share neither. */
static bool short_change(const struct failover_row *row, const char *arrow, char *out, size_t size)
{
	const char *from = row->old_master, *to = row->new_master;
	const char *from_port = strrchr(from, ':'), *to_port = strrchr(to, ':');

	if (!from_port || !to_port)
		return false;
	if (strcmp(from_port, to_port) == 0)
		text_format(out, size, "%.*s %s %.*s", (int)(from_port - from), from, arrow, (int)(to_port - to), to);
	else if (strncmp(from, to, (size_t)(from_port - from) + 1) == 0)
		text_format(out, size, "%s %s %s", from, arrow, to_port + 1);
	else
		return false;
	return true;
}

/* "old > new", or what came of it where nobody became master. */
static void paint_change(void *owner, size_t number, const struct pane *cell)
{
	const struct drawing *d = owner;
	const struct failover_row *row = row_of(d, number);
	enum style_role state = health_style(failover_row_health(row));
	char text[FAILOVER_OUTCOME_BYTES];
	const char *old_name = row->old_master[0] ? row->old_master : "(unknown)";
	int used, half = (cell->width - 3) / 2, old = text_width(old_name);
	bool promoted = row->over && !row->aborted && !row->unknown && row->new_master[0],
	     whole;

	if (promoted && old + 3 + text_width(row->new_master) > cell->width &&
	    short_change(row, glyph_text(cell->screen, GLYPH_ARROW), text, sizeof(text)) &&
	    text_width(text) <= cell->width) {
		pane_text(cell, 0, 0, -1, STYLE_TEXT, text);
		return;
	}
	if (!row->over)
		running_text(row, d->now_ms, text, sizeof(text));
	else
		text_format(text, sizeof(text), "%s", row->outcome);
	whole = old + 3 + text_width(text) <= cell->width;
	/* What came of it goes before whom it was about, if that has a name in its row. */
	if (!promoted && !whole && row->named) {
		sentence_draw(cell, 0, 0, -1, state, text);
		return;
	}
	if (!promoted && !whole)
		old = old < SHARD_LEAST ? old : SHARD_LEAST;
	else if (promoted && old > half)
		old = half;
	addr_draw(cell, 0, 0, old, STYLE_TEXT, old_name);
	used = old + 1;
	pane_glyph(cell, 0, used, state, GLYPH_ARROW);
	used += 2;
	if (promoted)
		addr_draw(cell, 0, used, -1, STYLE_TEXT, row->new_master);
	else
		pane_text(cell, 0, used, -1, state, text);
}

/* "cluster 127.0.0.1:7000": which one it is, its port says. */
static int draw_name(const struct pane *p, int y, int x, int width, enum style_role style,
		     const char *text)
{
	if (text_width(text) > width)
		text = deployment_name_without_kind(text);
	return addr_draw(p, y, x, width, style, text);
}

/* COL_CHANGE and COL_OUTCOME share what is left. */
static const struct table_column all_columns[COLUMNS] = {
    [COL_GLYPH] = {.title = "", .min_width = 1, .paint = paint_glyph},
    [COL_WHEN] = {.title = "when", .min_width = 8, .sort = BY_TIME + 1},
    [COL_DEPLOYMENT] = {.title = "deployment", .min_width = 12, .rank = 4, .text = draw_name},
    [COL_NAME] = {.title = "master", .text = draw_name},
    [COL_CAUSE] = {.title = "cause", .min_width = 7, .rank = 2, .sort = BY_CAUSE + 1},
    [COL_CHANGE] = {.title = "change", .max_width = TABLE_REST, .rank = 1, .sort = BY_WORST + 1,
		    .paint = paint_change},
    [COL_LEADER] = {.title = "led by", .min_width = ADDRESS_MOST, .rank = 5, .text = addr_draw},
    [COL_TOTAL] = {.title = "took", .min_width = 8, .right = true, .sort = BY_DURATION + 1},
    [COL_OUTAGE] = {.title = "outage", .min_width = 9, .rank = 3, .right = true,
		    .sort = BY_OUTAGE + 1},
    [COL_OUTCOME] = {.title = "outcome", .max_width = TABLE_REST, .rank = 6, .sort = BY_WORST + 1},
};

static void put_outage(const struct failover_row *row, char *out)
{
	char text[UNITS_BYTES];

	if (row->unwritable_ms == 0)
		snprintf(out, UNITS_BYTES, "none");
	else if (row->unwritable_ms != FACT_UNKNOWN)
		text_format(out, UNITS_BYTES, "%s%s", row->unwritable_is_limit ? "<" : "",
			    units_duration(row->unwritable_ms, text));
	else
		snprintf(out, UNITS_BYTES, "?");
}

static void put_name(const struct drawing *d, const struct failover_row *row, struct table_cell *out)
{
	/* No room for the change: which of the shards it was. */
	if (!row->named && d->table.width[COL_CHANGE] == 0 && row->old_master[0])
		text_format(out->text, sizeof(out->text), "%s", row->old_master);
	/* One master, called as its deployment, stands beside it. */
	else if (d->table.width[COL_DEPLOYMENT] == 0 || strcmp(row->name, row->deployment) != 0)
		text_format(out->text, sizeof(out->text), "%s", row->name);
}

static void put_cell(void *owner, size_t number, size_t column, struct table_cell *out)
{
	const struct drawing *d = owner;
	const struct failover_row *row = row_of(d, number);
	bool wide = d->table.width[column] > 8 + CLOCK_DAY_COLUMNS;
	char wall[CLOCK_ISO_BYTES];

	switch (column) {
	case COL_WHEN:
		snprintf(out->text, sizeof(out->text), "%s",
			 wide ? clock_format_day_hms(row->wall_ms, wall)
			      : clock_format_dated(row->wall_ms, d->wall_ms, wall));
		break;
	case COL_DEPLOYMENT:
		text_format(out->text, sizeof(out->text), "%s", row->deployment);
		break;
	case COL_NAME:
		put_name(d, row, out);
		break;
	case COL_CAUSE:
		wide = d->table.width[column] >= CAUSE_WITH_USER;
		text_format(out->text, sizeof(out->text), row->operator_name[0] && wide ? "%s by %s" : "%s",
			    row->cause_words, row->operator_name);
		break;
	case COL_LEADER:
		text_format(out->text, sizeof(out->text), "%s", row->leader);
		break;
	case COL_TOTAL:
		units_duration(row->over ? row->total_ms : d->now_ms - row->begin_ms, out->text);
		break;
	case COL_OUTAGE:
		put_outage(row, out->text);
		break;
	default:
		out->role = health_style(failover_row_health(row));
		if (row->over)
			text_format(out->text, sizeof(out->text), "%s", row->outcome);
		else
			running_text(row, d->now_ms, out->text, sizeof(out->text));
	}
}

/* All rows count: what is scrolled into sight must not move the columns. */
static int name_width(const struct failovers *f, int width)
{
	int most = width >= 100 ? 21 : width >= 64 ? 12 : 16, used = 6;

	for (size_t i = 0; i < f->count; i++) {
		const struct failover_row *row = &f->rows[i];
		bool shard = !row->named && width < CHANGE_FROM;

		if (text_width(shard ? row->old_master : row->name) > used)
			used = text_width(shard ? row->old_master : row->name);
	}
	return used < most ? used : most;
}

/* Where nobody has a name and there is one deployment, the addresses need the room. */
static bool is_nameless(const struct failovers *f)
{
	for (size_t i = 0; i < f->count; i++)
		if (f->rows[i].named)
			return false;
	return !f->several;
}

static void choose_widths(struct table_column *columns, const struct failovers *f, int width)
{
	bool nameless = width >= CHANGE_FROM && is_nameless(f);
	int change = nameless ? width / 2 : width / 3;

	columns[COL_NAME].min_width = nameless ? 0 : name_width(f, width);
	if (!f->several)
		columns[COL_DEPLOYMENT].min_width = 0;
	if (width >= CHANGE_FROM)
		columns[COL_CHANGE].min_width = change < CHANGE_GOOD ? change : CHANGE_GOOD;
	if (width >= DATE_FROM) {
		columns[COL_WHEN].min_width = 19;
		columns[COL_DEPLOYMENT].min_width = f->several ? 22 : 0;
	}
	if (width >= OUTCOME_FROM) {
		columns[COL_CHANGE].max_width = 2 * ADDRESS_MOST + 3;
		columns[COL_OUTCOME].min_width = 10;
	}
	for (size_t i = 0; i < f->count; i++)
		if (text_width(f->rows[i].cause_words) > columns[COL_CAUSE].min_width)
			columns[COL_CAUSE].min_width = text_width(f->rows[i].cause_words);
	if (width >= BY_WHOM_FROM)
		columns[COL_CAUSE].min_width = CAUSE_WITH_USER;
}

static void draw_list(struct failovers *f, const struct pane *p, const struct view_context *c,
		      bool focused)
{
	struct drawing d = {.f = f, .now_ms = c->now_ms, .wall_ms = c->wall_ms};

	memcpy(d.columns, all_columns, sizeof(d.columns));
	for (size_t i = 0; i < f->count; i++)
		if (!clock_is_same_day(f->rows[i].wall_ms, c->wall_ms))
			d.columns[COL_WHEN].min_width = 8 + CLOCK_DAY_COLUMNS;
	choose_widths(d.columns, f, p->width);
	d.table = (struct table){
	    .columns = d.columns, .count = COLUMNS, .owner = &d, .cell = put_cell, .tint = tint};
	table_layout(&d.table, &f->view.list, p->height, p->width);
	table_draw(&d.table, &f->view.list, p, focused);
}

/* --- drawing: the time line ------------------------------------------------------------------- */

struct clock {
	int label, at, took; /* columns; at and took: 0 where there is no room */
	int x, width;        /* of the bars */
	int64_t span_ms;
};

static struct clock clock_for(const struct failovers *f, int width)
{
	struct clock k = {.span_ms = f->span_ms};

	k.label = width >= 100 ? 28 : width >= 60 ? 24 : 16;
	k.at = width >= 30 ? 7 : 0;
	k.took = width >= 50 ? 8 : 0;
	k.x = k.label + k.at + k.took + 1;
	k.width = width - k.x - 1;
	return k;
}

static int cell_of(const struct clock *k, int64_t at_ms)
{
	int64_t cell = k->width > 1 ? at_ms * (k->width - 1) / k->span_ms : 0;

	return k->x + (int)(cell < 0 ? 0 : cell < k->width ? cell : k->width - 1);
}

/* A round number of milliseconds that leaves room for its words. */
static int64_t tick_ms(const struct clock *k)
{
	static const int64_t round[] = {10, 20, 50, 100, 200, 500, 1000, 2000, 5000, 10000, 20000, 30000,
					60000, 120000, 300000, 600000, 1800000, 3600000};
	const size_t count = sizeof(round) / sizeof(round[0]);

	for (size_t i = 0; i < count; i++)
		if (round[i] * k->width / k->span_ms >= 9)
			return round[i];
	return k->span_ms;
}

static void draw_scale(const struct pane *p, int y, const struct clock *k)
{
	int64_t step = tick_ms(k);
	char text[UNITS_BYTES];

	pane_text(p, y, 0, k->label, STYLE_DIM, "step");
	if (k->at > 0)
		pane_text_right(p, y, k->label, k->at, STYLE_DIM, "at ms");
	if (k->took > 0)
		pane_text_right(p, y, k->label + k->at, k->took, STYLE_DIM, "took");
	for (int64_t at = 0; at <= k->span_ms; at += step) {
		int x = cell_of(k, at);

		if (step < 1000)
			snprintf(text, sizeof(text), "%lld ms", (long long)at);
		else
			snprintf(text, sizeof(text), "%lld s", (long long)(at / 1000));
		if (x + 1 + text_width(text) > k->x + k->width)
			break;
		pane_glyph(p, y, x, STYLE_DIM, GLYPH_TREE_LINE);
		pane_text(p, y, x + 1, -1, STYLE_DIM, text);
	}
}

static void draw_number(const struct pane *p, int y, int x, int columns_wide, int64_t ms)
{
	char text[UNITS_BYTES];

	if (columns_wide == 0 || ms < 0)
		return;
	snprintf(text, sizeof(text), "%lld", (long long)ms);
	pane_text_right(p, y, x, columns_wide, STYLE_TEXT, text);
}

static void draw_bar(const struct pane *p, int y, const struct clock *k, const struct failover_line *l)
{
	int from, to;

	if (l->to_ms < 0 || k->width < 2)
		return;
	if (l->from_ms > k->span_ms) { /* much later: its number tells when */
		pane_glyph(p, y, k->x + k->width - 1, l->style, GLYPH_ARROW);
		return;
	}
	from = cell_of(k, l->from_ms);
	to = cell_of(k, l->to_ms);
	if (l->tail_ms > l->to_ms)
		for (int x = to + 1; x <= cell_of(k, l->tail_ms); x++)
			pane_glyph(p, y, x, l->style, GLYPH_MARK);
	for (int x = from; x < to; x++)
		pane_glyph(p, y, x, l->style, GLYPH_PLAYED);
	pane_glyph(p, y, to, l->style, GLYPH_PLAYHEAD);
}

/* What falls into one cell is told side by side, in its order. */
static void draw_marks(const struct pane *p, int y, const struct clock *k, const struct failover_line *l)
{
	int next = k->x;

	for (int x = k->x; k->width > 1 && x < k->x + k->width; x++)
		pane_glyph(p, y, x, STYLE_DIM, GLYPH_MARK);
	for (size_t done = 0; done < l->mark_count; done++) {
		int x = cell_of(k, l->marks[done].at_ms);
		char letter[2] = {l->marks[done].letter, '\0'};

		if (x < next)
			x = next;
		if (x >= k->x + k->width)
			break;
		pane_text(p, y, x, 1, STYLE_STRONG, letter);
		next = x + 1;
	}
}

static void draw_line(const struct pane *p, int y, const struct clock *k, const struct failover_line *l)
{
	if (l->kind == LINE_TEXT) {
		pane_text(p, y, 0, p->width - 1, l->style, l->label);
		return;
	}
	if (l->kind == LINE_SCALE) {
		draw_scale(p, y, k);
		return;
	}
	if (l->style == STYLE_SENTINEL_NODE || l->style == STYLE_REPLICA_NODE ||
	    l->style == STYLE_MASTER_NODE || l->kind == LINE_MARKS)
		addr_draw(p, y, 0, k->label, l->style, l->label);
	else
		pane_text(p, y, 0, k->label, STYLE_TEXT, l->label);
	draw_number(p, y, k->label, k->at, l->at_ms);
	draw_number(p, y, k->label + k->at, k->took, l->took_ms);
	if (l->kind == LINE_BAR)
		draw_bar(p, y, k, l);
	else
		draw_marks(p, y, k, l);
}

static void draw_lines(const struct failovers *f, const struct pane *p, int first)
{
	struct clock k = clock_for(f, p->width);

	for (int y = 0; y < p->height && first + y < (int)f->line_count; y++)
		draw_line(p, y, &k, &f->lines[first + y]);
	if (first > 0)
		pane_glyph(p, 0, p->width - 1, STYLE_DIM, GLYPH_MORE_UP);
	if (first + p->height < (int)f->line_count)
		pane_glyph(p, p->height - 1, p->width - 1, STYLE_DIM, GLYPH_MORE_DOWN);
}

static void draw_full(struct failovers *f, const struct pane *p)
{
	int last;

	f->page = p->height;
	last = (int)f->line_count - f->page;
	if (f->scroll > last)
		f->scroll = last;
	if (f->scroll < 0)
		f->scroll = 0;
	draw_lines(f, p, f->scroll);
}

/* --- drawing: both ---------------------------------------------------------------------------- */

static int list_height(const struct failovers *f, int height)
{
	int wanted = (int)(f->count < 500 ? f->count : 500) + 1, most = height - 1 - DETAIL_LEAST;

	if (most < LIST_LEAST)
		return height;
	/* The time line gets all it can use; the list at least a third. */
	if (height - 1 - (int)f->line_count > height / 3)
		most = height - 1 - (int)f->line_count;
	else if (most > height / 3)
		most = height / 3;
	if (most < LIST_LEAST)
		most = LIST_LEAST;
	return wanted < most ? wanted : most;
}

static void draw_rule(const struct pane *p, int y)
{
	for (int x = 0; x < p->width; x++)
		pane_glyph(p, y, x, STYLE_BORDER, GLYPH_TREE_DASH);
}

static const char *const sort_titles[BY_COUNT] = {
    [BY_TIME] = "newest first",		[BY_WORST] = "worst first", [BY_DURATION] = "longest first",
    [BY_OUTAGE] = "longest outage first", [BY_CAUSE] = "by cause",
};

static void failovers_draw(struct view *v, const struct view_context *c, const struct pane *p, bool focused)
{
	struct failovers *f = (struct failovers *)(void *)v;
	struct pane in, part;
	char extra[80] = "";
	int used = 0, rows;

	if (f->count != f->total)
		snprintf(extra, sizeof(extra), "%zu of %zu match", f->count, f->total);
	else if (f->full && f->count > 0)
		snprintf(extra, sizeof(extra), "failover %zu of %zu", v->list.selected + 1, f->count);
	else if (f->sort != BY_TIME || f->reversed)
		snprintf(extra, sizeof(extra), "%s%s", sort_titles[f->sort],
			 f->reversed ? ", reversed" : "");
	in = view_frame(v, p, extra, focused);
	if (f->count == 0) {
		view_say(&in, STYLE_DIM,
			 v->filter[0] ? "nothing matches the filter" : "no failover seen");
		return;
	}
	if (f->full) {
		draw_full(f, &in);
		return;
	}
	if (in.height >= 4)
		used = text_wrap_draw(&in, 0, 0, in.width, in.height >= 12 ? 2 : 1, STYLE_STRONG, f->totals);
	part = pane_sub(&in, used, 0, in.height - used, in.width);
	rows = list_height(f, part.height);
	in = pane_sub(&part, 0, 0, rows, part.width);
	draw_list(f, &in, c, focused);
	if (rows >= part.height)
		return;
	draw_rule(&part, rows);
	part = pane_sub(&part, rows + 1, 0, part.height - rows - 1, part.width);
	draw_lines(f, &part, 0);
}

/* --- the view --------------------------------------------------------------------------------- */

static struct failovers *failovers_of(const struct view *v)
{
	return (struct failovers *)(void *)v;
}

static void failovers_init(struct view *v)
{
	failovers_of(v)->lines = mem_alloc(FAILOVER_LINES_MAX * sizeof(struct failover_line));
}

static void failovers_done(struct view *v)
{
	free(failovers_of(v)->rows);
	free(failovers_of(v)->lines);
}

/* --- rows -------------------------------------------------------------------------------------- */

static void fill_running(struct failover_row *row, const struct failover_record *r)
{
	enum failover_step order[STEP_COUNT];
	size_t count = failover_steps_in_order(r, order);

	row->last_step = "begins";
	row->last_step_ms = row->begin_ms;
	if (count == 0)
		return;
	row->last_step = failover_step_words(r, order[count - 1]);
	row->last_step_ms = r->step_ms[order[count - 1]];
}

static void row_fill(struct failover_row *row, const struct failover_record *r,
		     const struct view_context *c)
{
	const struct deployment *d = model_deployment(c->model, r->deployment_id);

	*row = (struct failover_row){.id = r->id,
				     .deployment_id = r->deployment_id,
				     .group_id = r->group_id,
				     .node_id = model_node_resolve(c->model, r->new_master_id),
				     .over = r->over,
				     .aborted = r->step_ms[STEP_ABORTED] != 0 &&
						!failover_end_is_unknown(r),
				     .unknown = failover_end_is_unknown(r),
				     .doubtful = r->abort_reason[0] != '\0' ||
						 (r->over && r->step_ms[STEP_ENDED] == 0 &&
						  (r->origin == FAILOVER_OBSERVED || failover_replaced_ms(r) == 0)),
				     .cause = r->cause,
				     .fate = failover_old_fate(r),
				     .lost_writes = failover_discarded(c->model, r),
				     .cause_words = failover_cause_words(r),
				     .is_switchover = failover_is_switchover(r),
				     .wall_ms = r->wall_ms,
				     .begin_ms = failover_begin_ms(r)};
	row->total_ms = failover_is_inferred(r) || r->gap_ms != 0 ? FACT_UNKNOWN : failover_end_ms(r) - row->begin_ms;
	row->unwritable_ms = failover_unwritable_ms(r);
	row->unwritable_is_limit = failover_unwritable_is_limit(r);
	fill_running(row, r);
	text_format(row->deployment, sizeof(row->deployment), "%s", d ? d->name : "?");
	assigned_names_apply(&(struct short_names){c->model, r->deployment_id}, row->deployment, sizeof(row->deployment));
	/* Without Sentinels it is called as its old master, which stands beside it. */
	row->named = r->kind == KIND_SENTINEL;
	text_format(row->name, sizeof(row->name), "%s", row->named ? r->name : row->deployment);
	failover_starter_name(r, row->operator_name, sizeof(row->operator_name));
	if (r->operator_name[0])
		text_format(row->operator_name, sizeof(row->operator_name), "%s", r->operator_name);
	text_format(row->old_master, sizeof(row->old_master), "%s", r->old_master);
	text_format(row->new_master, sizeof(row->new_master), "%s", r->new_master);
	text_format(row->leader, sizeof(row->leader), "%s", failover_was_only_tried(r) ? "" : r->leader);
	failover_outcome_text(r, row->outcome, sizeof(row->outcome));
	const struct short_names names = {c->model, r->deployment_id};

	short_names_apply(&names, row->old_master, sizeof(row->old_master));
	short_names_apply(&names, row->new_master, sizeof(row->new_master));
	short_names_apply(&names, row->leader, sizeof(row->leader));
	short_names_apply(&names, row->outcome, sizeof(row->outcome));
}

static bool row_matches(struct view *v, const struct view_context *c, const struct failover_row *row)
{
	char text[SENTENCE_BYTES];

	text_format(text, sizeof(text), "%s %s %s %s %s %s %s %s", row->deployment, row->name,
		    row->old_master, row->new_master, row->leader, row->cause_words,
		    row->operator_name, row->outcome);
	return view_matches_servers(v, c, row->deployment_id, text);
}

/* Names for the `:` line. */
static const char *const sort_columns[BY_COUNT + 1] = {
    [BY_TIME] = "when",	    [BY_WORST] = "worst", [BY_DURATION] = "took",
    [BY_OUTAGE] = "outage", [BY_CAUSE] = "cause",
};

/* Those that failed, then those with the longest outage. */
static int worse(const struct failover_row *a, const struct failover_row *b)
{
	int order = COMPARE(failover_row_health(b), failover_row_health(a));

	return order ? order : COMPARE(b->unwritable_ms, a->unwritable_ms);
}

static int row_compare(const void *left, const void *right, void *owner)
{
	const struct failover_row *a = left, *b = right;
	const struct failovers *f = owner;
	int order = 0;

	if (f->sort == BY_WORST)
		order = worse(a, b);
	else if (f->sort == BY_DURATION)
		order = COMPARE(b->total_ms, a->total_ms);
	else if (f->sort == BY_OUTAGE)
		order = COMPARE(b->unwritable_ms, a->unwritable_ms);
	else if (f->sort == BY_CAUSE)
		order = strcmp(a->cause_words, b->cause_words);
	if (order == 0)
		order = COMPARE(b->id, a->id);
	return f->reversed ? -order : order;
}

/* What runs comes first, then the newest. */
static void rows_fill(struct failovers *f, const struct view_context *c)
{
	f->count = f->total = 0;
	for (int over = 0; over < 2; over++)
		for (size_t i = model_failover_count(c->model); i-- > 0;) {
			const struct failover_record *r = model_failover_at(c->model, i);

			if (r->over != (over == 1) || failover_lost_race(c->model, r))
				continue;
			f->rows = mem_grow(f->rows, &f->cap, f->count + 1, sizeof(*f->rows));
			row_fill(&f->rows[f->count], r, c);
			f->total++;
			f->count += row_matches(&f->view, c, &f->rows[f->count]);
		}
	if (f->count > 0 && (f->sort != BY_TIME || f->reversed))
		port_sort(f->rows, f->count, sizeof(*f->rows), row_compare, f);
}

/* --- totals ------------------------------------------------------------------------------------ */

static int compare_ms(const void *a, const void *b)
{
	int64_t x = *(const int64_t *)a, y = *(const int64_t *)b;

	return (x > y) - (x < y);
}

/* Of those in which nobody took writes for some time that is known: one by hand has none. */
static void say_outages(const struct failovers *f, char *out, size_t size)
{
	int64_t ms[FAILOVERS_MAX];
	char median[UNITS_BYTES], worst[UNITS_BYTES];
	size_t count = 0;

	for (size_t i = 0; i < f->count && count < FAILOVERS_MAX; i++)
		if (f->rows[i].unwritable_ms > 0 && !f->rows[i].unwritable_is_limit)
			ms[count++] = f->rows[i].unwritable_ms;
	if (count == 0)
		return;
	if (count == 1) {
		snprintf(out, size, "; outage %s", units_duration(ms[0], worst));
		return;
	}
	qsort(ms, count, sizeof(ms[0]), compare_ms);
	snprintf(out, size, "; median outage %s, worst %s",
		 units_duration(count % 2 ? ms[count / 2] : (ms[count / 2 - 1] + ms[count / 2]) / 2,
				median),
		 units_duration(ms[count - 1], worst));
}

static void append(char *out, size_t size, size_t *said, size_t count, const char *what)
{
	size_t len = strlen(out);

	if (count > 0)
		snprintf(out + len, size - len, "%s%zu %s", (*said)++ ? ", " : ": ", count, what);
}

static void totals_fill(struct failovers *f)
{
	size_t by[CAUSE_REDOUBT + 1] = {0}, fates[FATE_COUNT] = {0};
	size_t switchovers = 0, lossy = 0, aborted = 0, unknown = 0, running = 0, said = 0, len;
	char *out = f->totals;

	for (size_t i = 0; i < f->count; i++) {
		by[f->rows[i].cause] += !f->rows[i].is_switchover;
		switchovers += f->rows[i].is_switchover;
		fates[f->rows[i].fate]++;
		lossy += f->rows[i].lost_writes;
		aborted += f->rows[i].aborted;
		unknown += f->rows[i].unknown;
		running += !f->rows[i].over;
	}
	snprintf(out, sizeof(f->totals), "%zu failover%s", f->count, f->count == 1 ? "" : "s");
	append(out, sizeof(f->totals), &said, fates[FATE_CRASHED], "after a crash");
	append(out, sizeof(f->totals), &said, fates[FATE_HUNG], "after a hang");
	append(out, sizeof(f->totals), &said, fates[FATE_CUT_OFF] + fates[FATE_UNREACHABLE], "in a partition");
	append(out, sizeof(f->totals), &said, fates[FATE_LOCKED], "after a password error");
	append(out, sizeof(f->totals), &said, fates[FATE_REPLICA], "after the master became a replica");
	append(out, sizeof(f->totals), &said, fates[FATE_OPEN], "after the master fell silent");
	append(out, sizeof(f->totals), &said, by[CAUSE_MANUAL] + by[CAUSE_REDOUBT], "manual");
	append(out, sizeof(f->totals), &said, switchovers, switchovers == 1 ? "switchover" : "switchovers");
	append(out, sizeof(f->totals), &said, by[CAUSE_UNKNOWN], "of unknown cause");
	len = strlen(out);
	if (lossy > 0)
		snprintf(out + len, sizeof(f->totals) - len, "; writes lost in %zu", lossy);
	len = strlen(out);
	say_outages(f, out + len, sizeof(f->totals) - len);
	len = strlen(out);
	if (running > 0)
		snprintf(out + len, sizeof(f->totals) - len, "; %zu running", running);
	len = strlen(out);
	if (aborted > 0)
		snprintf(out + len, sizeof(f->totals) - len, "; %zu aborted", aborted);
	len = strlen(out);
	if (unknown > 0)
		snprintf(out + len, sizeof(f->totals) - len, "; %zu unknown", unknown);
}

/* --- rebuild ----------------------------------------------------------------------------------- */

static const struct failover_record *record_of(const struct model *m, uint64_t id)
{
	for (size_t i = model_failover_count(m); i-- > 0;)
		if (model_failover_at(m, i)->id == id)
			return model_failover_at(m, i);
	return NULL;
}

static void failovers_rebuild(struct view *v, const struct view_context *c)
{
	struct failovers *f = failovers_of(v);
	const struct failover_record *r;
	size_t cursor = 0, deployments = 0;

	while (model_next_deployment(c->model, &cursor))
		deployments++;
	f->several = deployments > 1;
	rows_fill(f, c);
	totals_fill(f);
	if (f->full)
		list_hold(&v->list);
	list_begin(&v->list);
	if (!f->full && !f->moved)
		v->list.selected_id = 0;
	for (size_t i = 0; i < f->count; i++)
		list_add(&v->list, f->rows[i].id);
	list_end(&v->list);
	r = record_of(c->model, v->list.selected_id);
	if (!r)
		f->line_count = 0;
	else
		failovers_fill_lines(f, r, c);
	if (f->shown_id != (r ? r->id : 0))
		f->scroll = 0;
	f->shown_id = r ? r->id : 0;
	v->stale = false;
}

/* --- the view ---------------------------------------------------------------------------------- */

static unsigned scroll(struct failovers *f, enum command cmd)
{
	int page = f->page > 1 ? f->page - 1 : 1, last = (int)f->line_count - f->page;
	int was = f->scroll;

	switch (cmd) {
	case CMD_UP:
		f->scroll--;
		break;
	case CMD_DOWN:
		f->scroll++;
		break;
	case CMD_PAGE_UP:
		f->scroll -= page;
		break;
	case CMD_PAGE_DOWN:
		f->scroll += page;
		break;
	case CMD_HALF_UP:
		f->scroll -= (page + 1) / 2;
		break;
	case CMD_HALF_DOWN:
		f->scroll += (page + 1) / 2;
		break;
	case CMD_TOP:
		f->scroll = 0;
		break;
	case CMD_BOTTOM:
		f->scroll = last;
		break;
	default:
		return EFFECT_NONE;
	}
	if (f->scroll > last)
		f->scroll = last;
	if (f->scroll < 0)
		f->scroll = 0;
	return f->scroll != was ? EFFECT_REDRAW : EFFECT_DONE;
}

static bool failovers_sort_by(struct view *v, const char *column)
{
	struct failovers *f = failovers_of(v);

	for (size_t i = 0; i < BY_COUNT; i++) {
		if (strcmp(sort_columns[i], column) != 0)
			continue;
		f->reversed = f->sort == (enum failovers_sort)i && !f->reversed;
		f->sort = (enum failovers_sort)i;
		v->stale = true;
		return true;
	}
	return false;
}

static unsigned failovers_act(struct view *v, const struct view_context *c, enum command cmd)
{
	struct failovers *f = failovers_of(v);
	unsigned effect;

	(void)c;
	if (cmd == CMD_ENTER) {
		if (f->count == 0 || f->full) /* then the new master */
			return f->count > 0 ? EFFECT_OPEN_NODE : EFFECT_NONE;
		f->full = true;
		f->scroll = 0;
		return EFFECT_REDRAW;
	}
	if (cmd == CMD_BACK && f->full) {
		f->full = false;
		return EFFECT_REDRAW;
	}
	if (cmd == CMD_BACK)
		return view_drop_filter(v) ? EFFECT_REDRAW : EFFECT_NONE;
	if (f->full)
		return scroll(f, cmd);
	if (cmd == CMD_SORT_NEXT || cmd == CMD_SORT_REVERSE) {
		f->reversed = cmd == CMD_SORT_REVERSE && !f->reversed;
		if (cmd == CMD_SORT_NEXT)
			f->sort = (f->sort + 1) % BY_COUNT;
		v->stale = true;
		return EFFECT_REDRAW;
	}
	effect = view_list_act(v, cmd);
	/* Another one's time line. */
	v->stale |= effect == EFFECT_REDRAW;
	f->moved = v->list.selected > 0;
	return effect;
}

static int failovers_wanted_height(const struct view *v, const struct view_context *c, int width)
{
	(void)v, (void)c, (void)width;
	return 0;
}

static void failovers_selection(const struct view *v, struct selection *out)
{
	const struct failovers *f = failovers_of(v);

	if (v->list.selected >= f->count)
		return;
	out->deployment_id = f->rows[v->list.selected].deployment_id;
	out->group_id = f->rows[v->list.selected].group_id;
	out->node_id = f->rows[v->list.selected].node_id;
}

uint32_t failovers_view_selected(const struct view *v)
{
	return v->ops == &failovers_view ? (uint32_t)v->list.selected_id : 0;
}

static void failovers_copy(struct view *v, const struct view_context *c, struct buf *out)
{
	const struct failover_record *r = record_of(c->model, v->list.selected_id);

	if (r)
		failover_timeline_text(r, c, out);
}

static const enum command failovers_takes[] = {CMD_ENTER, CMD_SORT_NEXT, CMD_SORT_REVERSE,
						 CMD_WRITE, CMD_NONE};

const struct view_ops failovers_view = {
    .name = "failovers",
    .title = "Failovers",
    .topics = TOPIC_NODES | TOPIC_TOPOLOGY | TOPIC_HEALTH | TOPIC_EVENTS | TOPIC_VALUES,
    .state_size = sizeof(struct failovers),
    .uses_filter = true,
    .copy = failovers_copy,
    .first_hints = {CMD_COPY},
    .takes = failovers_takes,
    .columns = sort_columns,
    .sort = failovers_sort_by,
    .init = failovers_init,
    .done = failovers_done,
    .rebuild = failovers_rebuild,
    .draw = failovers_draw,
    .act = failovers_act,
    .wanted_height = failovers_wanted_height,
    .of_all = true,
    .selection = failovers_selection,
};
