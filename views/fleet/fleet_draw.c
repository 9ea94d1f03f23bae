/* The fleet on the screen: a row each, or two where there is room for what is the matter. */
#include <stdio.h>
#include <string.h>

#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "tui/table.h"
#include "views/fleet/fleet_private.h"

#define BADGE_MOST 11
#define NAME_MOST  32
#define DETAILS    3 /* rows for the whole verdict of the selected one */

static const char *const sort_titles[SORT_COUNT] = {
    [SORT_WORST] = "worst first", [SORT_NAME] = "by name", [SORT_KIND] = "by kind",
    [SORT_NODES] = "by nodes",	  [SORT_LAG] = "by lag",   [SORT_EVENT] = "by last event",
};

static void put_health(const struct fleet_row *row, int64_t now_ms, char *out)
{
	static const char *const words[] = {
	    [HEALTH_OK] = "OK",
	    [HEALTH_UNKNOWN] = "UNKNOWN",
	    [HEALTH_WARNING] = "WARNING",
	    [HEALTH_CRITICAL] = "CRITICAL",
	};

	(void)now_ms;
	snprintf(out, UNITS_BYTES, "%s", words[row->health]);
}

/* Short, and no seconds that tick in every row of a fleet that is well. */
static void put_age(char *out, int64_t age_ms)
{
	if (age_ms < 0)
		age_ms = 0;
	if (age_ms < 60000)
		snprintf(out, UNITS_BYTES, "%lld s", (long long)(age_ms / 1000));
	else if (age_ms < 3600000)
		snprintf(out, UNITS_BYTES, "%lld m", (long long)(age_ms / 60000));
	else if (age_ms < 2 * 86400000LL)
		snprintf(out, UNITS_BYTES, "%lld h", (long long)(age_ms / 3600000));
	else
		snprintf(out, UNITS_BYTES, "%lld d", (long long)(age_ms / 86400000));
}

static void put_since(const struct fleet_row *row, int64_t now_ms, char *out)
{
	if (row->since_ms != 0 && row->health != HEALTH_OK)
		put_age(out, now_ms - row->since_ms);
}

static void put_kind(const struct fleet_row *row, int64_t now_ms, char *out)
{
	(void)now_ms;
	snprintf(out, UNITS_BYTES, "%s", row->kind == KIND_UNKNOWN ? "?"
					 : row->kind == KIND_REPLICATION
					     ? "plain"
					     : deployment_kind_name(row->kind));
}

static void put_of(char *out, size_t ok, size_t all)
{
	if (all == 0)
		snprintf(out, UNITS_BYTES, "?");
	else
		snprintf(out, UNITS_BYTES, "%zu/%zu", ok, all);
}

static void put_groups(const struct fleet_row *row, int64_t now_ms, char *out)
{
	(void)now_ms;
	put_of(out, row->groups_ok, row->groups);
}

static void put_nodes(const struct fleet_row *row, int64_t now_ms, char *out)
{
	(void)now_ms;
	put_of(out, row->nodes_up, row->nodes);
}

static void put_watch(const struct fleet_row *row, int64_t now_ms, char *out)
{
	(void)now_ms;
	if (row->kind == KIND_SENTINEL)
		snprintf(out, UNITS_BYTES, "%zu/%zu Sentinels", row->sentinels_up,
			 row->sentinels);
	else if (row->kind != KIND_CLUSTER)
		snprintf(out, UNITS_BYTES, "-");
	else if (!row->slots_known)
		snprintf(out, UNITS_BYTES, "?");
	else if (row->slots == SLOT_COUNT)
		snprintf(out, UNITS_BYTES, "all slots");
	else
		snprintf(out, UNITS_BYTES, "%zu slots", row->slots);
}

static void put_lag(const struct fleet_row *row, int64_t now_ms, char *out)
{
	char text[UNITS_BYTES];

	(void)now_ms;
	if (row->has_replicas && row->lag.bytes == FACT_UNKNOWN)
		units_count(row->lag_records, out);
	else if (row->has_replicas)
		text_format(out, UNITS_BYTES, "%s", lag_delay_text(&row->lag, text));
	else
		snprintf(out, UNITS_BYTES, "-");
}

static void put_event(const struct fleet_row *row, int64_t now_ms, char *out)
{
	if (row->event_ms == 0)
		snprintf(out, UNITS_BYTES, "-");
	else if (now_ms - row->event_ms < 60000)
		snprintf(out, UNITS_BYTES, "<1 m");
	else
		put_age(out, now_ms - row->event_ms);
}

static bool bad_groups(const struct fleet_row *row)
{
	return row->groups_ok < row->groups;
}
static bool bad_nodes(const struct fleet_row *row)
{
	return row->nodes_up < row->nodes;
}
static bool bad_watch(const struct fleet_row *row)
{
	return row->sentinels_up < row->sentinels || (row->slots_known && row->slots < SLOT_COUNT);
}

enum { COL_GLYPH, COL_HEALTH, COL_NAME, COL_BADGE, COL_KIND, COL_GROUPS, COL_NODES, COL_WATCH,
       COL_LAG, COL_EVENT, COL_SINCE, COL_VERDICT, COLUMNS };

#define VERDICT_LEAST 17 /* words before numbers */
#define VERDICT_GOOD  60 /* with less than this the words have a line of their own, if there are any */

struct drawing {
	struct fleet *fleet;
	const struct view_context *context;
	struct table table;
	struct table_column columns[COLUMNS];
	int verdict; /* width of the words, wherever they stand */
};

static void paint_glyph(void *owner, size_t row, const struct pane *cell)
{
	enum health health = ((const struct drawing *)owner)->fleet->rows[row].health;

	pane_glyph(cell, 0, 0, health_style(health), health_glyph(health));
}

/* What may be done comes before what it is called. */
static void paint_badges(void *owner, size_t row, const struct pane *cell)
{
	const struct fleet_row *r = &((const struct drawing *)owner)->fleet->rows[row];
	int x = 0, room = cell->width - (r->read_only ? 3 : 0);

	if (r->badge[0] && room > 2)
		x = pane_text(cell, 0, 0, room, STYLE_BADGE, r->badge) + 1;
	if (r->read_only)
		pane_text(cell, 0, x, -1, STYLE_BADGE, "RO");
}

static const struct table_column all_columns[COLUMNS] = {
    [COL_GLYPH] = {.title = "", .min_width = 1, .paint = paint_glyph},
    [COL_HEALTH] = {.title = "health", .min_width = 8, .rank = 1, .sort = SORT_WORST + 1},
    [COL_NAME] = {.title = "deployment", .sort = SORT_NAME + 1},
    [COL_BADGE] = {.title = "", .paint = paint_badges},
    [COL_KIND] = {.title = "kind", .min_width = 8, .rank = 7, .sort = SORT_KIND + 1},
    [COL_GROUPS] = {.title = "masters ok", .min_width = 10, .rank = 2, .right = true},
    [COL_NODES] = {.title = "nodes up", .min_width = 9, .rank = 3, .right = true, .sort = SORT_NODES + 1},
    [COL_WATCH] = {.title = "up or served", .min_width = 13, .rank = 5, .right = true},
    [COL_LAG] = {.title = "lag", .min_width = 7, .rank = 6, .right = true, .sort = SORT_LAG + 1},
    [COL_EVENT] = {.title = "last event", .min_width = 11, .rank = 8, .right = true, .sort = SORT_EVENT + 1},
    [COL_SINCE] = {.title = "since", .min_width = 5, .rank = 4, .right = true},
    [COL_VERDICT] = {.title = "what",
		     .min_width = VERDICT_LEAST,
		     .max_width = TABLE_REST,
		     .text = sentence_draw},
};

static const struct {
	void (*put)(const struct fleet_row *row, int64_t now_ms, char *out);
	bool (*bad)(const struct fleet_row *row);
} numbers[COLUMNS] = {
    [COL_KIND] = {put_kind, NULL},	      [COL_GROUPS] = {put_groups, bad_groups},
    [COL_NODES] = {put_nodes, bad_nodes}, [COL_WATCH] = {put_watch, bad_watch},
    [COL_LAG] = {put_lag, NULL},	      [COL_EVENT] = {put_event, NULL},
    [COL_SINCE] = {put_since, NULL},
};

static const char *verdict_of(const struct fleet_row *row, enum style_role *role)
{
	*role = row->health == HEALTH_OK ? STYLE_DIM : health_style(row->health);
	return row->verdict[0] ? row->verdict : "all well";
}

static enum style_role tint(void *owner, size_t row)
{
	return health_tint(((const struct drawing *)owner)->fleet->rows[row].health);
}

static void put_cell(void *owner, size_t row, size_t column, struct table_cell *out)
{
	const struct drawing *d = owner;
	const struct fleet_row *r = &d->fleet->rows[row];

	if (column == COL_HEALTH) {
		out->role = health_style(r->health);
		put_health(r, d->context->now_ms, out->text);
	} else if (column == COL_NAME) {
		out->role = r->id == d->context->deployment_id ? STYLE_TITLE : STYLE_STRONG;
		text_format(out->text, sizeof(out->text), "%s", r->name);
	} else if (column == COL_VERDICT) {
		text_format(out->text, sizeof(out->text), "%s", verdict_of(r, &out->role));
	} else {
		numbers[column].put(r, d->context->now_ms, out->text);
		if (numbers[column].bad && numbers[column].bad(r))
			out->role = STYLE_WARNING;
	}
}

static bool draw_verdict_below(void *owner, size_t row, const struct pane *p)
{
	const struct drawing *d = owner;
	enum style_role role;
	const char *text = verdict_of(&d->fleet->rows[row], &role);

	if (d->table.lines == 2)
		sentence_draw(p, 1, d->table.x[COL_NAME], d->verdict, role, text);
	return false;
}

static int badge_width(const struct fleet_row *row)
{
	int width = text_width(row->badge);

	if (width > BADGE_MOST)
		width = BADGE_MOST;
	return width + (row->read_only ? 2 + (width > 0) : 0);
}

/* Names stand still whatever is scrolled into sight: all rows count. Returns what they need. */
static int measure_names(struct drawing *d, int width)
{
	int name = 0, badge = 0;

	for (size_t i = 0; i < d->fleet->count; i++) {
		const struct fleet_row *row = &d->fleet->rows[i];

		name = clamp(text_width(row->name), name, NAME_MOST);
		badge = clamp(badge_width(row), badge, BADGE_MOST + 3);
	}
	d->columns[COL_NAME].min_width = clamp(name, 10, clamp(width * 3 / 10, 12, NAME_MOST));
	d->columns[COL_BADGE].min_width = width < 60 ? clamp(badge, 0, 2) : badge;
	return name;
}

/* Judged by size and number alone: what is said must not turn the screen over. */
static bool has_two_lines(const struct drawing *d, int height)
{
	return d->verdict < VERDICT_GOOD && d->fleet->count * 2 + DETAILS + 2 <= (size_t)height;
}

static void lay_out(struct drawing *d, int height, int width)
{
	struct list *list = &d->fleet->view.list;

	int name;

	memcpy(d->columns, all_columns, sizeof(d->columns));
	name = measure_names(d, width);
	if (width < 48) /* its sign and colour say it as well */
		d->columns[COL_HEALTH].min_width = 0;
	d->table = (struct table){.columns = d->columns,
				  .count = COLUMNS,
				  .owner = d,
				  .cell = put_cell,
				  .tint = tint,
				  .line = draw_verdict_below,
				  .lines = 1,
				  .untitled = height < 4};
	table_layout(&d->table, list, height, width);
	d->verdict = d->table.width[COL_VERDICT];
	if (!has_two_lines(d, height))
		return;
	d->columns[COL_VERDICT].min_width = d->columns[COL_VERDICT].max_width = 0;
	d->columns[COL_NAME].max_width = name;
	d->table.lines = 2;
	table_layout(&d->table, list, height, width);
	d->verdict = width - 1 - d->table.x[COL_NAME];
}

/* The selected row in full, where its line has no room for it. */
static void draw_details(const struct pane *p, const struct fleet_row *row,
			 const struct view_context *c)
{
	char word[UNITS_BYTES], kind[UNITS_BYTES], groups[UNITS_BYTES], nodes[UNITS_BYTES];
	char watch[UNITS_BYTES] = "", text[SENTENCE_BYTES];
	int y = 0;

	for (int x = 0; p->height > 2 && x < p->width; x++) {
		pane_glyph(p, 0, x, STYLE_BORDER, GLYPH_TREE_DASH);
		y = 1;
	}
	put_health(row, c->now_ms, word);
	put_kind(row, c->now_ms, kind);
	put_groups(row, c->now_ms, groups);
	put_nodes(row, c->now_ms, nodes);
	if (row->kind == KIND_SENTINEL)
		snprintf(watch, sizeof(watch), ", %zu/%zu Sentinels up", row->sentinels_up,
			 row->sentinels);
	else if (row->slots_known)
		snprintf(watch, sizeof(watch), ", %zu slots served", row->slots);
	text_format(text, sizeof(text), "%s: %s; %s, %s masters ok, %s nodes up%s%s%s%s", word,
		    row->verdict[0] ? row->verdict : "all well", kind, groups, nodes, watch,
		    row->read_only ? "; read-only" : "", row->badge[0] ? "; " : "", row->badge);
	text_wrap_draw(p, y, 0, p->width, p->height - y, health_style(row->health), text);
}

static bool is_cut(const struct drawing *d)
{
	if (d->table.lines == 1 && d->verdict < VERDICT_GOOD)
		return true;
	for (size_t i = 0; i < d->fleet->count; i++)
		if (text_width(d->fleet->rows[i].verdict) > d->verdict)
			return true;
	return false;
}

void fleet_draw(struct view *v, const struct view_context *c, const struct pane *p, bool focused)
{
	struct fleet *f = (struct fleet *)(void *)v;
	struct drawing d = {.fleet = f, .context = c};
	char extra[64];
	struct pane in;

	snprintf(extra, sizeof(extra), "%s%s", sort_titles[f->sort],
		 f->reversed ? ", reversed" : "");
	in = view_frame(v, p, extra, focused);
	if (f->count == 0) {
		view_say(&in, STYLE_DIM,
			 v->filter[0] ? "nothing matches the filter" : "no answer yet");
		return;
	}
	lay_out(&d, in.height, in.width);
	if (in.height >= 4 && is_cut(&d)) {
		int height = in.height >= 9 ? DETAILS + 1 : in.height / 2;
		struct pane details = pane_sub(&in, in.height - height, 0, height, in.width);

		in = pane_sub(&in, 0, 0, in.height - height, in.width);
		draw_details(&details, &f->rows[v->list.selected], c);
		d.table.untitled = in.height < 4;
		table_layout(&d.table, &v->list, in.height, in.width);
	}
	table_draw(&d.table, &v->list, &in, focused);
}
