/* Columns and bars of the replication screen. */
#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "views/replication/replication_private.h"

/* 0 and 1 s both say that the replica acknowledges as it should: one word for them, so that the
 * screen does not flicker between them. */
static void silence_text(int64_t seconds, char *out)
{
	if (seconds == FACT_UNKNOWN)
		snprintf(out, UNITS_BYTES, "?");
	else if (seconds < 2)
		snprintf(out, UNITS_BYTES, "<2 s");
	else
		units_age(seconds * 1000, out);
}

static struct repl_row *row_of(const struct repl_drawing *d, size_t row)
{
	return &d->r->rows[row];
}

/* --- cells --------------------------------------------------------------------------------- */

/* Where the words have no column, they stand in place of numbers that mean nothing now. */
static bool words_replace_numbers(const struct repl_drawing *d, const struct repl_row *row)
{
	return replication_lacks_lag(row) && !replication_has_words(d);
}

static void paint_glyph(void *owner, size_t row, const struct pane *cell)
{
	enum health health = row_of(owner, row)->health;

	pane_glyph(cell, 0, 0, health_style(health), health_glyph(health));
}

static void paint_delay(void *owner, size_t number, const struct pane *cell)
{
	lag_draw_delay(cell, &row_of(owner, number)->cells);
}

static void paint_bytes(void *owner, size_t number, const struct pane *cell)
{
	if (!words_replace_numbers(owner, row_of(owner, number)))
		lag_draw_bytes(cell, &row_of(owner, number)->cells);
}

static void paint_bar(void *owner, size_t number, const struct pane *cell)
{
	lag_draw_bar(cell, &row_of(owner, number)->cells);
}

static void put_offset(const struct repl_row *row, char *out)
{
	if (row->lag.offset != FACT_UNKNOWN && (row->heading || row->lag.bytes != FACT_UNKNOWN))
		snprintf(out, UNITS_BYTES, "%lld", (long long)row->lag.offset);
}

static void put_priority(const struct repl_row *row, char *out)
{
	if (row->priority == FACT_UNKNOWN)
		snprintf(out, UNITS_BYTES, "?");
	else if (row->priority == 0)
		snprintf(out, UNITS_BYTES, "never");
	else
		snprintf(out, UNITS_BYTES, "%lld", (long long)row->priority);
}

static void put_backlog_share(double share, char *out)
{
	if (share >= 0)
		snprintf(out, UNITS_BYTES, "%s%.0f %%", share > 1 ? ">" : "", share > 1 ? 100 : share * 100);
}

static void put_words(const struct repl_row *row, struct table_cell *out)
{
	out->role = health_style(row->health);
	replication_row_words(row, out->text, sizeof(out->text));
	if (!out->text[0] && row->lag.link_up)
		snprintf(out->text, sizeof(out->text), "up");
}

static void put_number(const struct repl_row *row, size_t column, struct table_cell *out)
{
	out->role = row->stale ? STYLE_STALE : STYLE_TEXT;
	if (column == REPL_SILENCE) {
		silence_text(row->lag.seconds, out->text);
	} else if (column == REPL_BACKLOG) {
		put_backlog_share(lag_backlog_share(&row->cells), out->text);
	} else if (column == REPL_TREND) {
		snprintf(out->text, sizeof(out->text), "%s", row->trend);
	} else if (column == REPL_OFFSET) {
		put_offset(row, out->text);
	} else if (column == REPL_PRIORITY) {
		put_priority(row, out->text);
	} else if (row->lag.off_backlog) {
		snprintf(out->text, sizeof(out->text), "none");
	} else {
		units_bytes(row->lag.backlog_headroom_bytes, out->text);
	}
}

static enum style_role tint(void *owner, size_t number)
{
	const struct repl_row *row = row_of(owner, number);

	return row->heading ? STYLE_TEXT : health_tint(row->health);
}

static void put_cell(void *owner, size_t number, size_t column, struct table_cell *out)
{
	struct repl_row *row = row_of(owner, number);

	replication_fill_row(row, ((const struct repl_drawing *)owner)->context);
	if (column == REPL_NAME) {
		out->role = row->stale && row->health < HEALTH_WARNING ? STYLE_STALE : STYLE_STRONG;
		text_format(out->text, sizeof(out->text), "%s", row->name);
	} else if (column == REPL_WORDS) {
		put_words(row, out);
	} else if (!words_replace_numbers(owner, row)) {
		put_number(row, column, out);
	}
	view_use_names(((const struct repl_drawing *)owner)->context, out->text, sizeof(out->text));
}

/* --- lines that are no cells --------------------------------------------------------------- */

static void draw_heading(const struct repl_drawing *d, const struct repl_row *row, const struct pane *p)
{
	const struct table *t = &d->table;
	enum style_role style = row->stale ? STYLE_STALE : STYLE_TEXT;
	int offset = t->width[REPL_OFFSET], end = offset ? t->x[REPL_OFFSET] - 1 : p->width, x;
	char text[NAME_BYTES] = "";

	put_offset(row, text);
	pane_text_right(p, 0, t->x[REPL_OFFSET], offset, style, text);
	x = pane_text(p, 0, 0, end, STYLE_TITLE, row->name);
	for (size_t i = 0; i < REPL_FACTS; i++) {
		bool fits;

		text_format(text, sizeof(text), "%s", row->facts[i]);
		view_use_names(d->context, text, sizeof(text));
		fits = x + 2 + text_width(text) <= end;
		if (!fits && i > 0)
			break;
		if (fits && text[0])
			x = pane_text(p, 0, x + 2, -1,
				      i == 0 ? STYLE_WARNING : row->stale ? STYLE_STALE : STYLE_DIM, text);
	}
}

static void draw_note(const struct repl_row *row, const struct pane *p)
{
	pane_glyph(p, 0, 2, STYLE_DIM, GLYPH_TREE_END);
	sentence_draw(p, 0, 4, -1, health_style(row->health), row->message);
}

static bool draw_line(void *owner, size_t number, const struct pane *p)
{
	const struct repl_drawing *d = owner;
	struct repl_row brief, *row = row_of(d, number);
	struct arena shortened = {0};

	replication_fill_row(row, d->context);
	brief = *row;
	brief.name = view_copy_with_names(d->context, &shortened, brief.name);
	brief.message = view_copy_with_names(d->context, &shortened, brief.message);
	row = &brief;
	if (row->heading)
		draw_heading(d, row, p);
	else if (row->note)
		draw_note(row, p);
	else if (words_replace_numbers(d, row))
		sentence_draw(p, 0, d->table.x[REPL_NAME] + d->table.width[REPL_NAME] + 1, -1,
			      health_style(row->health), row->message);
	arena_clear(&shortened);
	return row->heading || row->note;
}

/* --- columns ------------------------------------------------------------------------------- */

#define WORDS_LEAST  29 /* "full resync if the link drops" */
#define NUMBERS_FROM 140 /* width: offset, headroom and priority come last, and all three */

static const struct table_column all_columns[REPL_COLUMNS] = {
    [REPL_GLYPH] = {.title = "", .min_width = 1, .paint = paint_glyph},
    [REPL_NAME] = {.title = "replica", .text = addr_draw},
    [REPL_DELAY] = {.title = "lag", .min_width = 6, .right = true, .paint = paint_delay},
    [REPL_BYTES] = {.title = "bytes ", .min_width = 7, .rank = 2, .right = true, .paint = paint_bytes},
    [REPL_WORDS] = {.title = "link",
		    .min_width = WORDS_LEAST,
		    .max_width = 72,
		    .rank = 3,
		    .fits_content = true,
		    .claims = true,
		    .text = sentence_draw},
    [REPL_BAR] = {.title = "", .min_width = LAG_BAR_COLUMNS, .max_width = 48, .rank = 1, .paint = paint_bar,
		  .right = true, .paint_title = lag_draw_scale},
    [REPL_BACKLOG] = {.title = "backlog", .min_width = 8, .rank = 4, .right = true},
    [REPL_SILENCE] = {.title = "ack", .min_width = 5, .rank = 5, .right = true},
    [REPL_TREND] = {.title = "change", .min_width = 10, .rank = 5, .right = true},
    [REPL_OFFSET] = {.title = "offset", .min_width = 16, .rank = 6, .right = true},
    [REPL_HEADROOM] = {.title = "headroom", .min_width = 9, .rank = 6, .right = true},
    [REPL_PRIORITY] = {.title = "prio", .min_width = 5, .rank = 6, .right = true},
};

bool replication_has_words(const struct repl_drawing *d)
{
	return d->table.width[REPL_WORDS] > 0;
}

void replication_lay_out(struct repl_drawing *d, struct list *l, int height, int width)
{
	int name = d->r->name_width;

	memcpy(d->columns, all_columns, sizeof(d->columns));
	d->columns[REPL_NAME].min_width = name + 2 < width / 2 ? name : width / 2 - 2;
	for (int i = REPL_OFFSET; i < REPL_COLUMNS && width < NUMBERS_FROM; i++)
		d->columns[i].min_width = 0;
	d->table = (struct table){.columns = d->columns,
				  .count = REPL_COLUMNS,
				  .owner = d,
				  .cell = put_cell,
				  .tint = tint,
				  .line = draw_line,
				  .untitled = height < 5 && l->count >= (size_t)height};
	table_layout(&d->table, l, height, width);
	if (replication_has_words(d) && d->table.width[REPL_BAR] > 0)
		return;
	/* Words have rows of their own then, and the bar says most. */
	d->columns[REPL_WORDS].min_width = d->columns[REPL_WORDS].max_width = 0;
	table_layout(&d->table, l, height, width);
}
