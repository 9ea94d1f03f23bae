/* The table below the slot map: uncovered and migrating slots, then a row per shard. */
#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "views/slots/slots_private.h"

#define TITLES_MIN_ROWS  4  /* smaller panes show titles only if all rows fit */
#define TITLES_MIN_WIDTH 60 /* narrower panes show "N slots" instead of titles */
#define STATE_MIN_WIDTH  10

enum {
	COL_LETTER,
	COL_NAME,
	COL_SLOTS,
	COL_SHARE,
	COL_STATE,
	COL_KEYS,
	COL_OPS,
	COL_MEMORY,
	COL_NET,
	COL_REPLICAS,
	COL_RANGES,
	COLUMNS
};

struct drawing {
	struct slots *slots;
	const struct view_context *context;
	struct table table;
	struct table_column columns[COLUMNS];
};

static const struct owner *owner_of(const struct drawing *d, size_t row)
{
	struct owner *o = &d->slots->owners[d->slots->rows[row].rank];

	slots_owner_fill(o, d->context);
	return o;
}

/* --- uncovered and migrating slots ----------------------------------------------------------- */

void slots_problem_row_draw(const struct short_names *names, const struct legend_row *row,
			    const struct pane *p)
{
	/* A running migration is normal. */
	enum style_role migration_style =
	    row->is_half_open || row->is_failing ? STYLE_WARNING : STYLE_NOTICE;
	char text[SENTENCE_BYTES];
	int x;

	text_format(text, sizeof(text), "%s", row->text);
	short_names_apply(names, text, sizeof(text));
	if (row->kind == LEGEND_UNCOVERED) {
		x = slots_mark_draw(p, 0, 0, MARK_UNCOVERED) + 1;
		sentence_draw(p, 0, x, -1, STYLE_CRITICAL, text);
	} else {
		x = slots_mark_draw(p, 0, 0, row->is_half_open ? MARK_HALF_OPEN : MARK_MIGRATING) +
		    1;
		if (row->is_failing && !row->is_half_open)
			pane_glyph(p, 0, 0, STYLE_WARNING, GLYPH_WARNING);
		sentence_draw(p, 0, x, -1, migration_style, text);
	}
}

static bool draw_line(void *owner, size_t row, const struct pane *p)
{
	const struct drawing *d = owner;
	const struct legend_row *r = &d->slots->rows[row];

	if (r->kind == LEGEND_OWNER)
		return false;
	slots_problem_row_draw(&d->slots->names, r, p);
	return true;
}

/* --- cells ----------------------------------------------------------------------------------- */

static void paint_letter(void *owner, size_t row, const struct pane *cell)
{
	const struct owner *o = owner_of(owner, row);
	char letter[2] = {owner_letter(o->letter), '\0'};

	pane_text(cell, 0, 0, 1, style_fill(o->colour), letter);
}

/* "FAILED  down 7 s" or "ok, hottest". Only healthy shards are marked hottest or largest. */
static void put_state(const struct owner *o, struct table_cell *out)
{
	bool ok = slots_owner_health(o) == HEALTH_OK;

	out->role = health_style(slots_owner_health(o));
	text_format(out->text, sizeof(out->text), "%s%s%s%s%s", slots_owner_state_text(o),
		    ok && o->hottest ? ", hottest" : "", ok && o->largest ? ", largest" : "",
		    o->trouble[0] ? "  " : "", o->trouble);
}

static void put_number(const struct owner *o, size_t column, struct table_cell *out)
{
	if (column == COL_KEYS)
		units_count(units_calm(o->keys), out->text);
	else if (column == COL_OPS)
		units_count(units_calm(o->ops), out->text);
	else if (column == COL_MEMORY)
		units_bytes(o->memory_bytes, out->text);
	else if (column == COL_NET && o->net_bytes != FACT_UNKNOWN)
		snprintf(out->text + strlen(units_bytes(units_calm(o->net_bytes), out->text)), 4,
			 "/s");
	else if (column == COL_NET)
		snprintf(out->text, sizeof(out->text), "?");
	else
		snprintf(out->text, sizeof(out->text), "%zu", o->replicas);
	if (column == COL_REPLICAS && o->replicas == 0)
		out->role = STYLE_WARNING;
}

/* Caps a partial share at 99.9 %, so that it is not rounded to 100 %. */
static double share_of(size_t slots)
{
	double percent = 100. * (double)slots / SLOT_COUNT;

	return slots < SLOT_COUNT && percent > 99.9 ? 99.9 : percent;
}

static void put_cell(void *owner, size_t row, size_t column, struct table_cell *out)
{
	const struct drawing *d = owner;
	const struct owner *o;
	double share;

	if (d->slots->rows[row].kind != LEGEND_OWNER)
		return;
	o = owner_of(d, row);
	if (column == COL_NAME) {
		out->role = STYLE_STRONG;
		text_format(out->text, sizeof(out->text), "%s", o->addr);
	} else if (column == COL_SLOTS) {
		snprintf(out->text, sizeof(out->text), "%zu%s", o->slots,
			 d->table.titled ? "" : " slots");
	} else if (column == COL_SHARE) {
		share = share_of(o->slots);
		snprintf(out->text, sizeof(out->text), "%.*g %%", share < 1 ? 2 : 3, share);
	} else if (column == COL_STATE) {
		put_state(o, out);
	} else if (column == COL_RANGES) {
		out->role = STYLE_DIM;
		snprintf(out->text, sizeof(out->text), "%s", o->ranges);
	} else {
		put_number(o, column, out);
	}
}

static enum style_role tint(void *owner, size_t row)
{
	const struct drawing *d = owner;

	return d->slots->rows[row].kind == LEGEND_OWNER
		   ? health_tint(slots_owner_health(owner_of(d, row)))
		   : STYLE_TEXT;
}

/* --- layout ---------------------------------------------------------------------------------- */

static const struct table_column all_columns[COLUMNS] = {
    [COL_LETTER] = {.title = "", .min_width = 1, .paint = paint_letter},
    [COL_NAME] = {.title = "shard", .text = addr_draw},
    [COL_SLOTS] = {.title = "slots", .min_width = 5, .right = true},
    [COL_SHARE] = {.title = "share", .min_width = 6, .rank = 2, .right = true},
    [COL_STATE] = {.title = "state",
		   .min_width = STATE_MIN_WIDTH,
		   .max_width = 72,
		   .rank = 1,
		   .fits_content = true,
		   .claims = true,
		   .text = sentence_draw},
    [COL_KEYS] = {.title = "keys", .min_width = 6, .rank = 2, .right = true},
    [COL_OPS] = {.title = "ops/s", .min_width = 6, .rank = 2, .right = true},
    [COL_MEMORY] = {.title = "memory", .min_width = 7, .rank = 3, .right = true},
    [COL_NET] = {.title = "bytes/s", .min_width = 9, .rank = 4, .right = true},
    [COL_REPLICAS] = {.title = "replicas", .min_width = 9, .rank = 3, .right = true},
    [COL_RANGES] = {.title = "ranges", .min_width = 12, .max_width = TABLE_REST, .rank = 5},
};

void slots_table_draw(struct slots *s, const struct view_context *c, const struct pane *p,
		      bool focused)
{
	struct drawing d = {.slots = s, .context = c};
	struct list *l = &s->view.list;
	bool titled = (p->height >= TITLES_MIN_ROWS || (size_t)p->height > l->count) &&
		      p->width >= TITLES_MIN_WIDTH;
	int name = s->name_width;

	memcpy(d.columns, all_columns, sizeof(d.columns));
	d.columns[COL_NAME].min_width = name < p->width / 2 ? name : p->width / 2;
	if (!titled)
		d.columns[COL_SLOTS].min_width = (int)strlen("16384 slots");
	for (size_t i = COL_KEYS; i < COLUMNS && !titled; i++)
		d.columns[i].min_width = 0;
	d.table = (struct table){.columns = d.columns,
				 .count = COLUMNS,
				 .owner = &d,
				 .cell = put_cell,
				 .line = draw_line,
				 .tint = tint,
				 .untitled = !titled,
				 .titled = titled};
	table_layout(&d.table, l, p->height, p->width);
	table_draw(&d.table, l, p, focused);
}
