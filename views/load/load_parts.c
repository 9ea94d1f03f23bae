/* The parts that the panes of the Load screen are made of: numbers, lines of text, and tables. */
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/clock.h"
#include "base/hash.h"
#include "base/mem.h"
#include "views/labelled_lines.h"
#include "views/load/load_private.h"

/* --- numbers and names ------------------------------------------------------------------------ */

char *load_format_percent(double percent, char out[static UNITS_BYTES])
{
	if (percent < 0)
		text_format(out, UNITS_BYTES, "?");
	else if (percent < 0.1)
		text_format(out, UNITS_BYTES, "<0.1 %%");
	else
		text_format(out, UNITS_BYTES, "%.*f %%", percent < 0.95, percent);
	return out;
}

char *load_format_time(double us, char out[static UNITS_BYTES])
{
	if (us < 0.5)
		text_format(out, UNITS_BYTES, "<1 us");
	else if (us < 999.5)
		text_format(out, UNITS_BYTES, "%.0f us", us);
	else if (us < 999500)
		text_format(out, UNITS_BYTES, "%.*f ms", us < 9950, us / 1000);
	else
		units_duration((int64_t)(us / 1000 + 0.5), out);
	return out;
}

char *load_format_latency(int64_t ms, char out[static UNITS_BYTES])
{
	if (ms >= 1000)
		return units_duration(ms, out);
	text_format(out, UNITS_BYTES, "%s%d ms", ms < 1 ? "<" : "", ms < 1 ? 1 : (int)ms);
	return out;
}

char *load_format_rate(double per_s, char out[static UNITS_BYTES])
{
	if (per_s > 0 && per_s < 9.95)
		text_format(out, UNITS_BYTES, "%.1f", per_s < 0.1 ? 0.1 : per_s);
	else
		units_count(per_s >= 0 && per_s < 1e15 ? (int64_t)(per_s + 0.5) : UNITS_UNKNOWN,
			    out);
	return out;
}

char *load_format_clock(const struct view_context *c, int64_t at_ms, char out[static UNITS_BYTES])
{
	char text[CLOCK_ISO_BYTES];

	text_format(out, UNITS_BYTES, "%s",
		    clock_format_dated(model_wall_ms(c->model, at_ms), c->wall_ms, text));
	return out;
}

const char *load_no_data_reason(const struct view_context *c, const struct node *n)
{
	if (!node_answers(n))
		return "unknown: the master does not answer";
	return c->replay ? "not in the recording at this moment" : "being queried";
}

struct format_ctx load_format_ctx(const struct view_context *c, struct short_names *names)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);

	*names = (struct short_names){0};
	if (d)
		short_names_of(c->model, d, names);
	return (struct format_ctx){.m = c->model, .now_ms = c->now_ms, .names = names};
}

struct selection load_selection(const struct view_context *c)
{
	const struct node *n = model_node(c->model, c->node_id);

	return (struct selection){.deployment_id = c->deployment_id,
				  .group_id = n ? n->group_id : 0,
				  .node_id = n ? n->id : 0};
}

/* --- lines, wrapped and shortened to fit a pane ----------------------------------------------- */

#define INDENT        2 /* room for the health symbol */
#define WRAP_MAX_ROWS 8

struct load_line *load_line_add(struct load_lines *lines, const char *label, enum style_role role,
				const char *fmt, ...)
{
	struct load_line *line;
	va_list ap;

	line = MEM_APPEND(lines->items, lines->count, lines->cap);
	*line = (struct load_line){.label = label, .role = role};
	va_start(ap, fmt);
	text_vformat(line->text, sizeof(line->text), fmt, ap);
	va_end(ap);
	return line;
}

void load_lines_done(struct load_lines *lines)
{
	free(lines->items);
	*lines = (struct load_lines){0};
}

static int text_column(const struct load_lines *lines, const struct load_line *line)
{
	int widest = 0;

	for (size_t i = 0; line->label && i < lines->count; i++)
		if (lines->items[i].label && text_width(lines->items[i].label) + 2 > widest)
			widest = text_width(lines->items[i].label) + 2;
	return INDENT + widest;
}

/* Drops items from the end of a list until it fits into `rows`. */
static void shorten_list(char *list, int columns, int rows)
{
	while (text_wrap_draw(NULL, 0, 0, columns, rows + 1, STYLE_TEXT, list) > rows &&
	       strrchr(list, ','))
		*strrchr(list, ',') = '\0';
}

static int rows_of(const struct load_lines *lines, const struct load_line *line, int width)
{
	struct labelled_lines count = {.width = width, .max_rows = WRAP_MAX_ROWS};

	labelled_text(&count, text_column(lines, line), line->role, line->text);
	return count.y;
}

int load_lines_height(const struct load_lines *lines, int width)
{
	int rows = 0;

	for (size_t i = 0; i < lines->count; i++)
		rows += rows_of(lines, &lines->items[i], width);
	return rows;
}

static void draw_values(const struct load_line *line, const struct pane *p, int y, int x)
{
	double max = 0;

	for (int i = 0; i < line->value_count; i++)
		max = line->values[i] > max ? line->values[i] : max;
	pane_spark(p, y, x, line->value_count, line->values, line->value_count, max);
}

static void draw_line(const struct load_lines *lines, const struct load_line *line,
		      const struct pane *p, int y, int rows)
{
	struct labelled_lines out = labelled_lines_in(p, y, text_column(lines, line));
	char text[LOAD_LINE_BYTES];

	out.label_x = INDENT;
	out.max_rows = rows;
	text_format(text, sizeof(text), "%s", line->text);
	if (line->is_list)
		shorten_list(text, p->width - out.text_x, rows);
	if (line->has_glyph)
		pane_glyph(p, y, 0, health_style(line->health), health_glyph(line->health));
	labelled_line(&out, line->label, line->role, text);
	if (line->value_count > 0)
		draw_values(line, p, y, out.text_x);
}

void load_lines_draw(const struct load_lines *lines, const struct pane *p, int top)
{
	int y = -top;

	for (size_t i = 0; i < lines->count && y < p->height; i++) {
		int rows = rows_of(lines, &lines->items[i], p->width);

		draw_line(lines, &lines->items[i], p, y, rows);
		y += rows;
	}
}

/* Returns the last line of the highest rank among those with more than `more_than` rows, or
 * lines->count if there is none. */
static size_t least_important(const struct load_lines *lines, const int *rows, int more_than)
{
	size_t found = lines->count;

	for (size_t i = 0; i < lines->count; i++)
		if (rows[i] > more_than &&
		    (found == lines->count || lines->items[i].rank >= lines->items[found].rank))
			found = i;
	return found;
}

/* Returns the line that loses a row: a wrapped line, unless another line is at least three ranks
 * less important. */
static size_t next_to_cut(const struct load_lines *lines, const int *rows)
{
	size_t wrapped = least_important(lines, rows, 1), any = least_important(lines, rows, 0);

	return wrapped < lines->count && lines->items[wrapped].rank + 3 > lines->items[any].rank
		   ? wrapped
		   : any;
}

void load_lines_fit(const struct load_lines *lines, const struct pane *p)
{
	int *rows = mem_alloc((lines->count + 1) * sizeof(*rows)), all = 0, y = 0;

	for (size_t i = 0; i < lines->count; i++)
		all += rows[i] = rows_of(lines, &lines->items[i], p->width);
	for (; all > p->height && all > 0; all--)
		rows[next_to_cut(lines, rows)]--;
	for (size_t i = 0; i < lines->count; y += rows[i++])
		if (rows[i] > 0)
			draw_line(lines, &lines->items[i], p, y, rows[i]);
	free(rows);
}

/* --- tables ----------------------------------------------------------------------------------- */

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

/* --- tables: rows ----------------------------------------------------------------------------- */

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

/* --- tables: drawing -------------------------------------------------------------------------- */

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

/* --- tables: keys ----------------------------------------------------------------------------- */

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
