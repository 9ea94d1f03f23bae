/* The Memory screen: a summary, the table of prefixes, and the largest keys. */
#include <stdlib.h>

#include "base/number.h"
#include "base/text.h"
#include "features/memkeys/memkeys_private.h"
#include "features/memkeys/prefix_rows.h"
#include "tui/table.h"
#include "views/meter.h"
#include "views/parts.h"

#define LARGEST_FROM_HEIGHT 8 /* below the summary */

struct memory_view {
	struct view view;
	struct memkeys *mk;
	struct {
		uint64_t prefix_id, row_id; /* what Enter opened, and on which row */
	} path[SEGMENTS_MAX];
	size_t depth;
	uint64_t return_to; /* the row to select after Esc; 0: none */
	char open_name[PREFIX_NAME_BYTES];
	struct prefix_rows rows;
	double total_bytes; /* of all keys */
};

enum column { NAME, DB, BYTES, SHARE, BAR, KEYS, NO_TTL, GROWTH, COLUMNS };

static struct memory_view *memory_of(struct view *v)
{
	return (struct memory_view *)v;
}

void memkeys_view_reset(struct view *v, struct memkeys *mk)
{
	memory_of(v)->mk = mk;
	memory_of(v)->depth = 0;
	v->stale = true;
	list_forget(&v->list);
}

static void memory_done(struct view *v)
{
	free(memory_of(v)->rows.items);
}

/* --- rows ------------------------------------------------------------------------------------- */

static void build_rows(struct memory_view *mv)
{
	const struct census *census = mv->mk->latest.census;
	const struct prefix *open =
	    mv->depth > 0 ? prefix_tree_find(&census->tree, mv->path[mv->depth - 1].prefix_id)
			  : NULL;

	mv->total_bytes = census_explain(census).total_bytes;
	if (open)
		prefix_name(open, mv->open_name);
	/* A repeated scan may not have reached the open prefix yet. */
	if (open || mv->depth == 0)
		prefix_rows_build(&mv->rows, census, mv->mk->earlier.census, open);
}

static void memory_rebuild(struct view *v, const struct view_context *c)
{
	struct memory_view *mv = memory_of(v);

	mv->rows.count = 0;
	if (mv->mk && !c->past)
		build_rows(mv);
	list_begin(&v->list);
	for (size_t i = 0; i < mv->rows.count; i++)
		list_add(&v->list, mv->rows.items[i].id);
	list_end(&v->list);
	if (mv->return_to != 0)
		list_select_id(&v->list, mv->return_to);
	mv->return_to = 0;
}

/* --- the table of prefixes -------------------------------------------------------------------- */

static double share_of(const struct memory_view *mv, double bytes)
{
	return mv->total_bytes > bytes ? bytes / mv->total_bytes : 1;
}

static void format_percent(double share, bool is_exact, struct table_cell *out)
{
	if (share > 0 && share < 0.005)
		text_format(out->text, sizeof(out->text), "<1 %%");
	else
		text_format(out->text, sizeof(out->text), "%s%.0f %%", is_exact ? "" : "~",
			    units_percent(share, 1));
}

static void format_growth(const struct prefix_row *r, struct table_cell *out)
{
	double bytes = r->growth_bytes;
	char number[UNITS_BYTES];

	out->role = bytes > 0 ? STYLE_STRONG : STYLE_DIM;
	if (bytes != 0)
		text_format(out->text, sizeof(out->text), "%s%c%s", r->is_growth_exact ? "" : "~",
			    bytes > 0 ? '+' : '-',
			    units_bytes((int64_t)(bytes > 0 ? bytes : -bytes), number));
	else if (r->is_growth_exact)
		text_format(out->text, sizeof(out->text), "0");
}

/* The server estimates a collection from a few elements. */
static bool is_sampled(const struct large_key *k)
{
	return strcmp(k->type, "string") != 0;
}

static bool has_exact_bytes(const struct census *c, const struct prefix_row *r)
{
	for (const struct large_key *k = c->largest; k < c->largest + c->largest_count; k++)
		if (r->size.keys == 1 && r->size.bytes == (double)k->bytes && is_sampled(k))
			return false;
	return r->size.is_exact;
}

static void prefix_cell(void *owner, size_t row, size_t column, struct table_cell *out)
{
	const struct memory_view *mv = owner;
	const struct prefix_row *r = &mv->rows.items[row];
	char number[UNITS_BYTES + 1];

	if (column == NAME)
		text_format(out->text, sizeof(out->text), "%s", r->name);
	else if (column == DB)
		text_format(out->text, sizeof(out->text), "%d", r->db);
	else if (column == BYTES)
		text_format(out->text, sizeof(out->text), "%s",
			    summary_bytes(r->size.bytes, has_exact_bytes(mv->mk->latest.census, r),
					  number));
	else if (column == SHARE)
		format_percent(share_of(mv, r->size.bytes), true, out);
	else if (column == KEYS)
		text_format(out->text, sizeof(out->text), "%s%s", r->size.is_exact ? "" : "~",
			    units_count((int64_t)(r->size.keys + 0.5), number));
	else if (column == NO_TTL && r->without_ttl < 0)
		text_format(out->text, sizeof(out->text), "?");
	else if (column == NO_TTL)
		format_percent(r->without_ttl, r->is_ttl_exact, out);
	else if (column == GROWTH)
		format_growth(r, out);
}

static void paint_share(void *owner, size_t row, const struct pane *cell)
{
	const struct memory_view *mv = owner;

	meter_draw(cell, share_of(mv, mv->rows.items[row].size.bytes), STYLE_BAR);
}

/* A key that is worth deleting must be readable too. */
static int widest_name(const struct memory_view *mv)
{
	const struct census *census = mv->mk->latest.census;
	int width = 0;

	for (size_t i = 0; i < mv->rows.count; i++)
		widen_to(&width, mv->rows.items[i].name, 0);
	for (size_t i = 0; i < census->largest_count; i++) {
		const struct large_key *k = &census->largest[i];

		if (share_of(mv, (double)k->bytes) >= NOTABLE_SHARE)
			width = max_int(width, (int)(k->len + 1 + strlen(k->type)));
	}
	return width;
}

static void set_columns(const struct memory_view *mv, struct table_column out[static COLUMNS])
{
	static const struct table_column columns[COLUMNS] = {
	    [NAME] = {"prefix", 24, 80, .rank = 0},
	    [DB] = {"db", 3, .rank = 1, .right = true},
	    [BYTES] = {"bytes", 8, .right = true},
	    [SHARE] = {"share", 6, .right = true},
	    [BAR] = {"", 10, .rank = 5, .paint = paint_share},
	    [KEYS] = {"keys", 6, .rank = 3, .right = true},
	    [NO_TTL] = {"no TTL", 7, .rank = 4, .right = true},
	    [GROWTH] = {"growth", 9, .rank = 2, .right = true}};
	const struct census *census = mv->mk->latest.census;

	memcpy(out, columns, sizeof(columns));
	if (census->database_count == 1 && census->databases[0].size.db == 0)
		out[DB].min_width = 0;
	if (!mv->mk->earlier.census)
		out[GROWTH].min_width = 0;
}

/* --- the largest keys, in the same columns ---------------------------------------------------- */

static void draw_cell(const struct table *t, const struct pane *p, int y, enum column column,
		      const char *text)
{
	if (t->width[column] > 0)
		pane_text_right(p, y, t->x[column], t->width[column], STYLE_TEXT, text);
}

static void draw_large_key(const struct memory_view *mv, const struct table *t,
			   const struct pane *p, size_t index)
{
	static const char *const no_ttl[] = {
	    [TTL_UNREAD] = "?", [TTL_NONE] = "yes", [TTL_SET] = "no"};
	const struct census *census = mv->mk->latest.census;
	const struct large_key *k = &census->largest[index];
	char name[4 * LARGE_KEY_BYTES + 1], number[UNITS_BYTES + 1];
	struct table_cell share;
	int y = (int)index + 1;
	int type_x = t->x[NAME] + t->width[NAME] - text_width(k->type) - 1;

	text_clean(name, sizeof(name), k->name, k->len);
	int x = pane_text(p, y, t->x[NAME], type_x - t->x[NAME], STYLE_TEXT, name);

	pane_text(p, y, x + 1, -1, STYLE_DIM, k->type);
	draw_cell(t, p, y, DB, units_exact(census->databases[k->database].size.db, number));
	draw_cell(t, p, y, BYTES, summary_bytes((double)k->bytes, !is_sampled(k), number));
	format_percent(share_of(mv, (double)k->bytes), true, &share);
	draw_cell(t, p, y, SHARE, share.text);
	draw_cell(t, p, y, NO_TTL, no_ttl[k->ttl]);
}

/* They get a third of the room, and more if the prefixes leave some. */
static int largest_height(const struct memory_view *mv, int height)
{
	int count = (int)mv->mk->latest.census->largest_count;
	int spare = height - (int)mv->rows.count - 1;

	if (count == 0 || height < LARGEST_FROM_HEIGHT)
		return 0;
	return min_int(count + 2, max_int(height / 3 + 1, spare));
}

static void draw_tables(struct memory_view *mv, const struct pane *p, bool focused)
{
	struct table_column columns[COLUMNS];
	struct table t = {.columns = columns, .count = COLUMNS, .owner = mv, .cell = prefix_cell};
	int below = largest_height(mv, p->height);
	int above = min_int(p->height - below, (int)mv->rows.count + 1);
	const struct pane prefixes = pane_sub(p, 0, 0, above, p->width);
	const struct pane largest = pane_sub(p, above + 1, 0, below - 1, p->width);

	set_columns(mv, columns);
	table_layout(&t, &mv->view.list, prefixes.height, prefixes.width);
	if (t.width[NAME] < min_int(widest_name(mv), columns[NAME].max_width)) {
		columns[BAR].min_width = 0;
		table_layout(&t, &mv->view.list, prefixes.height, prefixes.width);
	}
	table_draw(&t, &mv->view.list, &prefixes, focused);
	pane_text(&largest, 0, t.x[NAME], -1, STYLE_DIM,
		  mv->depth > 0 ? "largest keys of any prefix" : "largest keys");
	for (int i = 0; i + 1 < largest.height; i++)
		draw_large_key(mv, &t, &largest, (size_t)i);
}

static void memory_draw(struct view *v, const struct view_context *c, const struct pane *p,
			bool focused)
{
	struct memory_view *mv = memory_of(v);
	char title[SENTENCE_BYTES] = "";

	if (mv->mk && !c->past)
		summary_title(mv->mk, c, title);
	if (mv->depth > 0 && !c->past)
		text_append(title, sizeof(title), "  in %s", mv->open_name);
	const struct pane in = view_frame(v, p, title, focused);

	if (!mv->mk || c->past) {
		view_say(&in, STYLE_DIM, "the history has no keys");
		return;
	}
	int top = summary_draw(mv->mk, c, &in) + 1;
	const struct pane body = pane_sub(&in, top, 0, in.height - top, in.width);

	if (mv->mk->latest.census->largest_count > 0)
		draw_tables(mv, &body, focused);
	else if (mv->mk->latest.stage == SCAN_COMPLETE)
		view_say(&body, STYLE_DIM, "no keys");
}

/* --- keys ------------------------------------------------------------------------------------- */

static uint64_t prefix_to_open(const struct memory_view *mv)
{
	const struct list *l = &mv->view.list;
	uint64_t id = l->count > 0 ? mv->rows.items[l->selected].prefix_id : 0;

	if (mv->depth > 0 && (mv->depth == SEGMENTS_MAX || id == mv->path[mv->depth - 1].prefix_id))
		return 0;
	return id;
}

static unsigned go_down(struct memory_view *mv)
{
	uint64_t id = prefix_to_open(mv);

	if (id == 0)
		return EFFECT_DONE;
	mv->path[mv->depth].prefix_id = id;
	mv->path[mv->depth++].row_id = mv->view.list.selected_id;
	mv->view.stale = true;
	list_forget(&mv->view.list);
	return EFFECT_REDRAW;
}

static unsigned go_up(struct memory_view *mv)
{
	if (mv->depth == 0)
		return EFFECT_NONE;
	mv->return_to = mv->path[--mv->depth].row_id;
	mv->view.stale = true;
	return EFFECT_REDRAW;
}

static unsigned memory_act(struct view *v, const struct view_context *c, enum command cmd)
{
	struct memory_view *mv = memory_of(v);

	(void)c;
	if (cmd == CMD_ENTER)
		return go_down(mv);
	if (cmd == CMD_BACK)
		return go_up(mv);
	if (cmd != CMD_REFRESH || !mv->mk)
		return view_list_act(v, cmd);
	memkeys_repeat(mv->mk);
	return EFFECT_REDRAW;
}

/* Actions and redis-cli apply to the master, where keys can be deleted. */
static void memory_selection(const struct view *v, struct selection *out)
{
	const struct memkeys *mk = ((const struct memory_view *)v)->mk;

	if (mk)
		out->group_id = mk->latest.source.group_id;
}

void memkeys_footer_draw(const struct view *v, const struct view_context *c, const struct pane *p)
{
	const struct memory_view *mv = (const struct memory_view *)v;
	int x = 1;

	pane_fill(p, STYLE_KEY_LABEL);
	x = view_command_hint(p, x, c, CMD_BACK, mv->depth > 0 ? "up" : "back");
	if (prefix_to_open(mv) != 0)
		x = view_command_hint(p, x, c, CMD_ENTER, "open");
	x = view_command_hint(p, x, c, CMD_REFRESH, "scan again");
	x = view_command_hint(p, x, c, CMD_FREEZE, c->frozen ? "continue" : "pause");
	x = view_command_hint(p, x, c, CMD_HELP, "help");
	view_command_hint(p, x, c, CMD_QUIT, "quit");
}

const struct view_ops memkeys_view = {
    .name = "memory",
    .title = "Memory",
    .topics = ~0u, /* the keys are not in the model, so any redraw may bring new ones */
    .state_size = sizeof(struct memory_view),
    .done = memory_done,
    .rebuild = memory_rebuild,
    .draw = memory_draw,
    .act = memory_act,
    .selection = memory_selection,
};
