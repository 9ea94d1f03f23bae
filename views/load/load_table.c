/* Filters, sorts and draws the tables of the Load screen. */
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/hash.h"
#include "base/mem.h"
#include "views/load/load_private.h"

#define LIST_MIN_ROWS    4 /* rows above the details */
#define DETAILS_MIN_ROWS 3

const enum command load_table_commands[] = {CMD_ENTER, CMD_ACTIONS, CMD_SORT_NEXT, CMD_SORT_REVERSE,
					    CMD_NONE};

static struct load_table *table_of(const struct view *v)
{
	return (struct load_table *)(void *)v;
}

void load_table_done(struct view *v)
{
	free(table_of(v)->rows);
}

/* --- rows ------------------------------------------------------------------------------------ */

struct load_row *load_row_add(struct load_table *t, uint64_t id, size_t item)
{
	t->rows = mem_grow(t->rows, &t->cap, t->count + 1, sizeof(*t->rows));
	t->rows[t->count] =
	    (struct load_row){.id = id, .item = item, .order = t->count, .selection = t->master};
	return &t->rows[t->count++];
}

void load_cell_text(struct load_row *row, size_t column, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	text_vformat(row->cells[column].text, LOAD_CELL_BYTES, fmt, ap);
	va_end(ap);
}

void load_cell_number(struct load_row *row, size_t column, double value, const char *text)
{
	row->cells[column].value = value;
	load_cell_text(row, column, "%s", text);
}

uint64_t load_row_id(uint64_t before, const char *text)
{
	return hash_field(before ^ HASH_INIT, text) | 1;
}

const struct load_row *load_table_selected(const struct load_table *t)
{
	return t->view.list.selected < t->count ? &t->rows[t->view.list.selected] : NULL;
}

static bool matches_filter(struct load_table *t, const struct view_context *c,
			   const struct load_row *row)
{
	char text[LOAD_COLUMNS_MAX * LOAD_CELL_BYTES] = "";

	for (size_t i = 1; t->view.filter[0] && i < t->kind->count; i++)
		text_format(text + strlen(text), sizeof(text) - strlen(text), "%s ",
			    row->cells[i].text);
	return view_matches_servers(&t->view, c, c->deployment_id, text);
}

struct sort_key {
	const struct load_row *row;
	const struct load_table *table;
};

static int by_column(const void *a, const void *b)
{
	const struct sort_key *x = a, *y = b;
	const struct load_table *t = x->table;
	const struct load_cell *one = &x->row->cells[t->sorted], *other = &y->row->cells[t->sorted];
	int order = (one->value > other->value) - (one->value < other->value);

	if (order == 0 && !t->kind->columns[t->sorted].right)
		order = strcasecmp(one->text, other->text);
	if (order != 0)
		return (order > 0) != t->descending ? 1 : -1;
	return (x->row->order > y->row->order) - (x->row->order < y->row->order);
}

static void filter_and_sort(struct load_table *t, const struct view_context *c)
{
	struct sort_key *keys = mem_alloc((t->count + 1) * sizeof(*keys));
	struct load_row *rows = mem_alloc((t->count + 1) * sizeof(*rows));
	size_t count = 0;

	for (size_t i = 0; i < t->count; i++)
		if (matches_filter(t, c, &t->rows[i]))
			keys[count++] = (struct sort_key){&t->rows[i], t};
	qsort(keys, count, sizeof(*keys), by_column);
	for (size_t i = 0; i < count; i++)
		rows[i] = *keys[i].row;
	if (count < t->count)
		text_format(t->empty, sizeof(t->empty), "nothing matches the filter");
	free(keys);
	free(t->rows);
	t->rows = rows;
	t->cap = t->count + 1;
	t->count = count;
}

void load_table_rebuild(struct view *v, const struct view_context *c)
{
	struct load_table *t = table_of(v);
	const struct node *n = model_node(c->model, c->node_id);

	if (!t->always_highlights && t->node_id != c->node_id)
		list_forget(&v->list);
	t->count = 0;
	t->extra[0] = t->empty[0] = '\0';
	t->master = load_selection(c);
	t->is_stale = !t->always_highlights && n && !node_answers(n);
	if (n || t->always_highlights)
		t->kind->fill(t, c, n);
	if (t->is_stale && t->count > 0)
		text_format(t->extra, sizeof(t->extra), "from before it stopped answering");
	t->node_id = c->node_id;
	filter_and_sort(t, c);
	list_begin(&v->list);
	for (size_t i = 0; i < t->count; i++)
		list_add(&v->list, t->rows[i].id);
	list_end(&v->list);
}

/* --- drawing --------------------------------------------------------------------------------- */

void load_table_paint_glyph(void *owner, size_t row, const struct pane *cell)
{
	const struct load_table *t = owner;
	enum health health = t->rows[row].health;

	if (t->always_highlights && row == t->view.list.selected)
		pane_glyph(cell, 0, 0, health == HEALTH_OK ? STYLE_STRONG : health_style(health),
			   GLYPH_ARROW);
	else if (health != HEALTH_OK)
		pane_glyph(cell, 0, 0, health_style(health), health_glyph(health));
}

static void put_cell(void *owner, size_t row, size_t column, struct table_cell *out)
{
	const struct load_table *t = owner;
	const struct load_cell *cell = &t->rows[row].cells[column];

	out->role = t->is_stale ? STYLE_STALE : cell->is_dim ? STYLE_DIM : STYLE_TEXT;
	text_format(out->text, sizeof(out->text), "%s", cell->text);
}

static enum style_role tint(void *owner, size_t row)
{
	return health_tint(((const struct load_table *)owner)->rows[row].health);
}

static bool is_blank(const struct load_table *t, size_t column)
{
	for (size_t i = 0; i < t->count; i++)
		if (t->rows[i].cells[column].text[0])
			return false;
	return true;
}

/* Columns that are empty in every row are hidden. */
static void draw_rows(struct load_table *t, const struct pane *p, bool focused)
{
	struct table_column columns[LOAD_COLUMNS_MAX];
	struct table table = {.columns = columns,
			      .count = t->kind->count,
			      .owner = t,
			      .cell = put_cell,
			      .tint = tint,
			      .sorted = t->sorted > 0 ? &columns[t->sorted] : NULL,
			      .descending = t->descending};

	for (size_t i = 0; i < t->kind->count; i++) {
		columns[i] = t->kind->columns[i];
		columns[i].sort = (int)i;
		if (i > 0 && i != t->sorted && is_blank(t, i))
			columns[i].min_width = 0;
	}
	table_layout(&table, &t->view.list, p->height, p->width);
	table_draw(&table, &t->view.list, p, focused);
}

/* Draws the selected row's details. Returns the height that remains for the table. */
static int draw_details(const struct load_table *t, const struct view_context *c,
			const struct pane *in)
{
	const struct node *n = model_node(c->model, c->node_id);
	int rows = (int)t->count + 1, wanted;
	struct load_lines lines = {0};
	struct pane room;

	if (!n || !t->kind->details || in->height < LIST_MIN_ROWS + DETAILS_MIN_ROWS)
		return in->height;
	t->kind->details(load_table_selected(t), c, n, &lines);
	wanted = load_lines_height(&lines, in->width) + 1;
	if (rows > in->height - wanted)
		rows = in->height - wanted;
	if (rows < in->height / 3)
		rows = in->height / 3 < (int)t->count + 1 ? in->height / 3 : (int)t->count + 1;
	room = pane_sub(in, rows + 1, 0, in->height - rows - 1, in->width);
	load_lines_fit(&lines, &room);
	load_lines_done(&lines);
	return rows;
}

void load_table_draw(struct view *v, const struct view_context *c, const struct pane *p,
		     bool focused)
{
	struct load_table *t = table_of(v);
	struct pane in = view_frame(v, p, t->extra, focused);

	pane_hot(&in, HOT_LIST, (uintptr_t)&v->list);
	if (!load_table_selected(t)) {
		text_wrap_draw(&in, 0, 2, in.width - 2, in.height, STYLE_DIM, t->empty);
		return;
	}
	if (c->zoomed)
		in = pane_sub(&in, 0, 0, draw_details(t, c, &in), in.width);
	draw_rows(t, &in, focused);
}

int load_table_height(const struct view *v, const struct view_context *c, int width)
{
	(void)c;
	(void)width;
	return LOAD_FRAME + 1 + (int)table_of(v)->count;
}

/* --- keys ------------------------------------------------------------------------------------ */

/* Numeric columns start in descending order. Choosing the same column again reverses it. */
static void sort_by(struct load_table *t, size_t column)
{
	t->descending = column == t->sorted ? !t->descending : t->kind->columns[column].right;
	t->sorted = column;
	t->view.stale = true;
}

bool load_table_sort(struct view *v, const char *column)
{
	for (size_t i = 0; v->ops->columns[i]; i++)
		if (strcmp(v->ops->columns[i], column) == 0) {
			sort_by(table_of(v), i + 1);
			return true;
		}
	return false;
}

/* After the last column comes the natural order again. */
static void sort_by_next(struct load_table *t)
{
	size_t next = t->sorted + 1;

	while (next < t->kind->count && is_blank(t, next))
		next++;
	sort_by(t, next < t->kind->count ? next : 0);
}

unsigned load_table_act(struct view *v, const struct view_context *c, enum command cmd)
{
	struct load_table *t = table_of(v);

	switch (cmd) {
	case CMD_ENTER:
		return c->zoomed || t->count == 0 ? EFFECT_NONE : EFFECT_ZOOM;
	case CMD_SORT_NEXT:
		sort_by_next(t);
		return EFFECT_REDRAW;
	case CMD_SORT_REVERSE:
		sort_by(t, t->sorted > 0 ? t->sorted : 1);
		return EFFECT_REDRAW;
	default:
		return view_list_act(v, cmd);
	}
}

void load_table_selection(const struct view *v, struct selection *out)
{
	const struct load_table *t = table_of(v);
	const struct load_row *row = load_table_selected(t);

	*out = row ? row->selection : t->master;
}
