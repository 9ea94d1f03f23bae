/* Lays out the Slots view, and draws what surrounds the map: its summary, its legend and its
 * table. */
#include <stdio.h>
#include <string.h>

#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "views/slots/slots_private.h"

#define NOTE_MIN_ROWS   5 /* for a line below the map */
#define TABLE_MIN_ROWS  7
#define LEGEND_MIN_ROWS 12 /* for separate legend and cursor lines */

int slots_append_text(const struct pane *p, int x, enum style_role role, const char *text)
{
	int at = x > 0 ? x + 2 : 0;

	if (at + text_width(text) > p->width && x > 0)
		return x;
	return pane_text(p, 0, at, -1, role, text);
}

/* With cluster-require-full-coverage, one lost slot makes all masters refuse commands. */
static int draw_none_served(const struct slots *s, const struct pane *p, int x)
{
	size_t lost = s->uncovered + s->failing;
	char text[80] = "no key is served";

	if (lost > 0 && lost < SLOT_COUNT)
		snprintf(text, sizeof(text), "no key is served: %zu slot%s no master", lost,
			 lost == 1 ? " has" : "s have");
	/* Drop the reason if it does not fit. */
	if (x + 2 + text_width(text) > p->width)
		text[strlen("no key is served")] = '\0';
	return slots_append_text(p, x, STYLE_CRITICAL, text);
}

static int draw_unserved(const struct slots *s, const struct pane *p, int x, size_t served)
{
	char text[64];

	if (served == 0)
		return draw_none_served(s, p, x);
	if (s->uncovered) {
		snprintf(text, sizeof(text), "! %zu without a master", s->uncovered);
		x = slots_append_text(p, x, STYLE_CRITICAL, text);
	}
	if (s->failing) {
		snprintf(text, sizeof(text), "%s %zu failed", glyph_text(p->screen, GLYPH_DOWN),
			 s->failing);
		x = slots_append_text(p, x, STYLE_CRITICAL, text);
	}
	if (s->refused) {
		snprintf(text, sizeof(text), "%s %zu refused", glyph_text(p->screen, GLYPH_DOWN),
			 s->refused);
		x = slots_append_text(p, x, STYLE_CRITICAL, text);
	}
	snprintf(text, sizeof(text), "%zu of %d slots served", served, SLOT_COUNT);
	return slots_append_text(p, x, STYLE_CRITICAL, text);
}

static void draw_heat_legend(const struct slots *s, const struct pane *p, int x)
{
	char items[SLOTS_LEGEND_MAX][SLOTS_LEGEND_BYTES];
	size_t count = slots_heat_legend(s, p, items);

	for (size_t i = 0; i < count; i++)
		x = slots_append_text(p, x, i == 0 && count > 1 ? STYLE_TEXT : STYLE_DIM, items[i]);
}

static void draw_summary(struct slots *s, const struct view_context *c, const struct pane *p)
{
	unsigned per = s->cell_slots;
	size_t lost = s->uncovered + s->failing + s->refused;
	/* In an outage, a suspected or silent master does not count as serving its slots. */
	size_t served = lost > 0 ? SLOT_COUNT - lost - s->suspected - s->silent : SLOT_COUNT;
	char text[64];
	int x = 0;

	if (s->found != FOUND_NOTHING) {
		slots_found_draw(s, c, p);
		return;
	}
	if (s->down) {
		/* The status line shows the duration. */
		x = pane_text(p, 0, x, -1, STYLE_ALERT_CRITICAL,
			      p->width < 50 ? " DOWN " : " CLUSTER DOWN ") -
		    1;
	}
	/* redoubt sees a broken connection immediately; the cluster only after its node timeout. */
	snprintf(text, sizeof(text), "%zu slots: owner does not answer", s->silent);
	if (s->lacks_contact)
		x = slots_append_text(p, x, STYLE_DIM, "no contact: last known map");
	else if (served < SLOT_COUNT)
		x = draw_unserved(s, p, x, served);
	else if (!s->silent && !s->suspected)
		x = slots_append_text(p, x, STYLE_OK, "all slots served");
	if (s->silent && served > 0)
		x = slots_append_text(p, x, STYLE_CRITICAL, text);
	snprintf(text, sizeof(text), "? %zu slots suspected", s->suspected);
	if (s->suspected)
		x = slots_append_text(p, x, STYLE_WARNING, text);
	if (s->by != SLOTS_BY_OWNER) {
		draw_heat_legend(s, p, x);
		return;
	}
	snprintf(text, sizeof(text), "1 cell = %u slot%s", per, per > 1 ? "s" : "");
	if (per > 0)
		slots_append_text(p, x, STYLE_DIM, text);
}

static bool is_unserved(enum slot_state state)
{
	return state == SLOT_FAIL || state == SLOT_REFUSED;
}

/* "ok", "FAILED", ... */
static const char *slots_owner_state_text(const struct owner *o)
{
	if (o->state == SLOT_FAIL)
		return "FAILED";
	if (o->state == SLOT_REFUSED)
		return "refused";
	if (o->state == SLOT_PFAIL)
		return "suspected";
	return o->silent ? "no answer" : "ok";
}

enum health slots_owner_health(const struct owner *o)
{
	if (is_unserved(o->state))
		return HEALTH_CRITICAL;
	if (o->state == SLOT_PFAIL)
		return health_worse(o->health, HEALTH_WARNING);
	return o->health == HEALTH_UNKNOWN ? HEALTH_OK : o->health;
}

/* Only symbols that are on the map have their colour: a healthy cluster shows no red. */
static int draw_symbols(const struct pane *p, int x, unsigned marks, bool on_map)
{
	for (enum slot_mark mark = MARK_UNCOVERED; mark > MARK_SERVED; mark--) {
		const char *name = slot_symbols[mark].name;

		if (!(marks >> mark & 1) || x + 2 + text_width(name) > p->width)
			continue;
		slots_mark_draw(p, 0, x, mark);
		if (!on_map)
			pane_restyle(p, 0, x, 1, STYLE_DIM);
		x = pane_text(p, 0, x + 2, -1, on_map ? STYLE_TEXT : STYLE_DIM, name) + 2;
	}
	return x;
}

static void draw_legend(const struct pane *p, unsigned marks)
{
	const unsigned always = 1u << MARK_UNCOVERED | 1u << MARK_FAILED | 1u << MARK_MIGRATING;
	int x = pane_text(p, 0, 0, -1, STYLE_DIM, "legend: ");

	x = draw_symbols(p, x, marks, true);
	draw_symbols(p, x, always & ~marks, false);
}

/* --- the table: uncovered and migrating slots, then a row per shard --------------------------- */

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

/* Draws a row of uncovered or migrating slots. */
static void slots_problem_row_draw(const struct short_names *names, const struct legend_row *row,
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

static void slots_table_draw(struct slots *s, const struct view_context *c, const struct pane *p,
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

/* --- layout ----------------------------------------------------------------------------------- */

/* Removes rows from the bottom of p, and returns them. */
static struct pane take_rows(struct pane *p, int rows)
{
	struct pane taken = pane_sub(p, p->height - rows, 0, rows, p->width);

	p->height -= taken.height;
	return taken;
}

/* Beside the topology, which lists the shards, only uncovered and migrating slots get rows. */
static void draw_compact(struct slots *s, const struct view_context *c, const struct pane *in,
			 bool focused)
{
	struct pane map = pane_sub(in, 1, 0, in->height - 1, in->width);
	/* While all slots are served, the first migration replaces the summary: the map stays put. */
	bool leads = s->troubles > 0 && !s->down && s->found == FOUND_NOTHING &&
		     s->by == SLOTS_BY_OWNER &&
		     s->uncovered + s->failing + s->refused + s->suspected + s->silent == 0;
	struct pane problems =
	    take_rows(&map, (int)min_i64((int64_t)(s->troubles - leads), in->height / 3));
	struct pane note = take_rows(&map, in->height - problems.height >= NOTE_MIN_ROWS);
	bool cursor = focused && (note.height > 0 || s->view.list.chosen);
	unsigned marks = slots_map_draw(s, &map, cursor);

	for (int y = 0; y < problems.height; y++) {
		struct pane line = pane_sub(&problems, y, 0, 1, in->width);

		slots_problem_row_draw(&s->names, &s->rows[y + leads], &line);
	}
	if (cursor && note.height == 0 && s->found == FOUND_NOTHING)
		slots_cursor_draw(s, in);
	else if (leads)
		slots_problem_row_draw(&s->names, &s->rows[0], in);
	else
		draw_summary(s, c, in);
	if (cursor)
		slots_cursor_draw(s, &note);
	else
		draw_legend(&note, marks);
}

static void draw_with_table(struct slots *s, const struct view_context *c, const struct pane *in,
			    bool focused)
{
	struct pane map = pane_sub(in, 1, 0, in->height - 1, in->width);
	/* A spare row keeps the map in place while a reshard opens and closes one slot at a
	 * time. */
	size_t rows = 1 + s->owner_count + (s->troubles > 0 ? s->troubles : 1);
	struct pane table = take_rows(&map, (int)min_i64((int64_t)rows, in->height * 2 / 5));
	struct pane legend = take_rows(&map, in->height >= LEGEND_MIN_ROWS);
	struct pane cursor = take_rows(&map, 1);

	draw_legend(&legend, slots_map_draw(s, &map, true));
	draw_summary(s, c, in);
	slots_cursor_draw(s, &cursor);
	slots_table_draw(s, c, &table, focused);
}

void slots_draw(struct view *v, const struct view_context *c, const struct pane *p, bool focused)
{
	struct slots *s = (struct slots *)(void *)v;
	struct pane in = view_frame(v, p, slots_title(s), focused);

	if (!s->known) {
		view_say(&in, STYLE_DIM, "no cluster node has reported its slots yet");
		return;
	}
	s->names = (struct short_names){c->model, c->deployment_id};
	slots_cursor_follow(s);
	if ((c->dashboard && !c->zoomed) || in.height < TABLE_MIN_ROWS) {
		pane_hot_part(&in, HOT_LIST, (uintptr_t)&v->list, 1); /* a click only focuses */
		draw_compact(s, c, &in, focused);
	} else {
		draw_with_table(s, c, &in, focused);
	}
}
