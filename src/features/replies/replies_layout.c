/* Breaks the table's rows into lines. No value is cut: one that is too wide for its column gets a
 * line of its own, and wraps if necessary. */
#include "base/hash.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "base/wrap.h"
#include "features/replies/replies_private.h"

#define MARGIN     2 /* for the marks */
#define INDENT     4
#define GAP        2
#define COLUMN_MIN 15
#define COLUMN_MAX 44
#define STRIP_MIN  59 /* fits "master_replid2:" and an id */

struct layout {
	struct replies *r;
	const struct reply_row *row;
	size_t row_lines;
	int width;
	int values_x, column_width; /* of a comparison */
	int source_width;           /* the longest name of a column */
};

static struct reply_line *add_line(struct layout *l)
{
	struct replies *r = l->r;

	list_add(&r->view.list, hash_add(l->row->id, l->row_lines++ << 1) | 1);
	*MEM_APPEND(r->lines, r->line_count, r->line_cap) = (struct reply_line){.row = l->row};
	return &r->lines[r->line_count - 1];
}

/* Adds to the last line. Returns the column after the text. */
static int put(struct layout *l, int x, enum style_role style, const char *text)
{
	struct reply_line *line = &l->r->lines[l->r->line_count - 1];
	struct reply_piece *piece = arena_alloc(&l->r->pieces, sizeof(*piece));

	*piece = (struct reply_piece){line->pieces, x, style, text};
	line->pieces = piece;
	return x + text_width(text);
}

/* True if the text has a word, or an item of a list, that fits after column x. */
static bool can_start_at(const struct layout *l, int x, const char *text)
{
	return wrap_words(text, l->width - x) > 0 ||
	       memchr(text, ',', text_fit(text, l->width - x));
}

static int put_wrapped(struct layout *l, int x, enum style_role style, const char *text)
{
	while (text[text_fit(text, l->width - x)]) {
		if (x <= INDENT || can_start_at(l, x, text)) {
			struct span row = wrap_next(&text, l->width - x, WRAP_SPLIT);

			put(l, x, style, arena_format(&l->r->pieces, "%.*s", (int)row.len, row.at));
		}
		add_line(l);
		x = INDENT;
	}
	return put(l, x, style, text);
}

static enum style_role cell_style(const struct layout *l, size_t column)
{
	if (l->row->cells[column].has_changed)
		return STYLE_NOTICE;
	return l->r->columns[column].has_failed && l->r->column_count > 1 ? STYLE_STALE
									  : STYLE_TEXT;
}

static int column_x(const struct layout *l, size_t visible)
{
	return l->values_x + (int)visible * l->column_width;
}

/* --- rows ------------------------------------------------------------------------------------- */

static enum style_role age_style(const struct reply_column *column)
{
	return column->has_failed ? STYLE_WARNING : STYLE_DIM;
}

static void put_sources(struct layout *l)
{
	const struct replies *r = l->r;
	const struct reply_column *columns = r->columns + r->first_column;
	int x = put(l, MARGIN, STYLE_DIM, "reply of ");

	if (r->column_count == 1) {
		x = put(l, x, STYLE_STRONG, columns->name);
		put(l, x + GAP, age_style(columns), columns->age);
		return;
	}
	for (size_t i = 0; i < r->visible_columns; i++)
		put(l, column_x(l, i), STYLE_STRONG, columns[i].name);
	add_line(l);
	for (size_t i = 0; i < r->visible_columns; i++)
		put(l, column_x(l, i), age_style(&columns[i]), columns[i].age);
}

static bool fits_columns(const struct layout *l)
{
	for (size_t i = 0; i < l->r->visible_columns; i++) {
		const char *text = l->row->cells[l->r->first_column + i].text;

		if (text && text_width(text) >= l->column_width)
			return false;
	}
	return true;
}

/* A long name pushes the first value to x, or all values to the next line. */
static void put_in_columns(struct layout *l, int x)
{
	const char *first = l->row->cells[l->r->first_column].text;

	if (x + (first ? text_width(first) : 0) >= column_x(l, 1)) {
		add_line(l);
		x = l->values_x;
	}
	for (size_t i = 0; i < l->r->visible_columns; i++) {
		size_t column = l->r->first_column + i;

		if (l->row->cells[column].text)
			put(l, i == 0 ? x : column_x(l, i), cell_style(l, column),
			    l->row->cells[column].text);
	}
}

static void put_stacked(struct layout *l)
{
	bool is_line_used = l->row->kind == REPLY_FIELD;

	for (size_t i = 0; i < l->r->column_count; i++) {
		if (!l->row->cells[i].text)
			continue;
		if (is_line_used)
			add_line(l);
		is_line_used = true;
		put(l, put(l, INDENT, STYLE_DIM, l->r->columns[i].name), STYLE_DIM, ":");
		put_wrapped(l, INDENT + l->source_width + GAP, cell_style(l, i),
			    l->row->cells[i].text);
	}
}

/* Returns the label of a value that is shown once for all replies, or NULL if one lacks it. */
static const char *shared_label(const struct layout *l)
{
	size_t count = 0;

	for (size_t i = 0; i < l->r->column_count; i++) {
		if (l->r->columns[i].has_reply && !l->row->cells[i].text)
			return NULL;
		count += l->r->columns[i].has_reply;
	}
	if (count == l->r->column_count)
		return "(all)";
	return count > 1 ? "(all replies)" : "";
}

static void put_compared(struct layout *l, struct reply_line *first)
{
	const char *common = replies_common_value(l->r, l->row);
	enum style_role style = first->has_changed ? STYLE_NOTICE : STYLE_TEXT;
	bool has_name = l->row->kind == REPLY_FIELD;
	int x = MARGIN;

	first->differs = replies_row_differs(l->r, l->row);
	if (has_name)
		x = put_wrapped(l, x, first->differs ? STYLE_STRONG : STYLE_DIM, l->row->name) + 1;
	if (has_name && x < l->values_x)
		x = l->values_x;
	if (has_name && fits_columns(l))
		put_in_columns(l, x);
	else if (common && shared_label(l))
		put_wrapped(l, put_wrapped(l, x, style, common) + 1, STYLE_DIM, shared_label(l));
	else
		put_stacked(l);
}

static void put_values(struct layout *l, struct reply_line *first)
{
	int x = MARGIN;

	for (size_t i = 0; i < l->r->column_count; i++)
		first->has_changed |= l->row->cells[i].has_changed;
	if (l->r->column_count > 1 && l->row->kind != REPLY_VERBATIM) {
		put_compared(l, first);
		return;
	}
	if (l->row->kind == REPLY_FIELD)
		x = put(l, put_wrapped(l, x, STYLE_DIM, l->row->name), STYLE_DIM, ":");
	put_wrapped(l, x, cell_style(l, 0), l->row->cells[0].text);
}

static void put_row(struct layout *l)
{
	struct reply_line *first = add_line(l);

	switch (l->row->kind) {
	case REPLY_SOURCES:
		put_sources(l);
		break;
	case REPLY_NOTE:
		put_wrapped(l, MARGIN, STYLE_DIM, l->row->name);
		break;
	case REPLY_FAILURE:
		put_wrapped(l, MARGIN, STYLE_WARNING, l->row->name);
		break;
	case REPLY_HEADING:
		put_wrapped(l, put(l, MARGIN, STYLE_TITLE, "# "), STYLE_TITLE, l->row->name);
		break;
	default:
		put_values(l, first);
	}
}

/* --- widths ----------------------------------------------------------------------------------- */

static void choose_columns(struct layout *l)
{
	struct replies *r = l->r;
	int names = COLUMN_MIN, least = COLUMN_MIN, room;

	for (const struct reply_row *row = r->rows; row; row = row->next)
		if (row->is_shown && row->kind == REPLY_FIELD)
			widen_to(&names, row->name, MARGIN + GAP);
	for (size_t i = 0; i < r->column_count; i++) {
		widen_to(&l->source_width, r->columns[i].name, 0);
		widen_to(&least, r->columns[i].name, 1);
		widen_to(&least, r->columns[i].age, 1);
	}
	l->values_x = min_int(names, l->width * 2 / 5 + 1);
	room = l->width - l->values_x;
	r->visible_columns = (size_t)min_int(room > least ? room / least : 1, (int)r->column_count);
	if (r->first_column + r->visible_columns > r->column_count)
		r->first_column = r->column_count - r->visible_columns;
	l->column_width =
	    min_int(room / (int)r->visible_columns, least > COLUMN_MAX ? least : COLUMN_MAX);
}

static int choose_strips(const struct replies *r)
{
	int rows = 0;

	if (r->column_count != 1 || r->width < 2 * STRIP_MIN || r->height < 1 ||
	    r->question == ASK_CLUSTER_NODES)
		return 1;
	for (const struct reply_row *row = r->rows; row; row = row->next)
		rows += row->is_shown;
	return min_int(r->width / STRIP_MIN, 1 + rows / r->height);
}

void replies_layout(struct replies *r)
{
	struct layout l = {.r = r};
	struct list *list = &r->view.list;

	arena_clear(&r->pieces);
	r->line_count = 0;
	r->strips = choose_strips(r);
	l.width = r->width / r->strips - 1; /* leaves room for the scroll marks */
	list_begin(list);
	list->pinned = 0;
	if (r->column_count > 0)
		choose_columns(&l);
	for (l.row = r->rows; l.row && r->column_count > 0; l.row = l.row->next) {
		l.row_lines = 0;
		if (l.row->is_shown)
			put_row(&l);
		if (l.row->kind == REPLY_SOURCES && (int)r->line_count < r->height)
			list->pinned = r->line_count;
	}
	list_end(list);
}
