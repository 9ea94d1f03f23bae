#include "tui/table.h"

#include "base/text.h"

#define WIDTH_STEP 8 /* widths grow in steps, so that columns rarely shift */

/* --- layout -------------------------------------------------------------------------------- */

/* Left-aligned text after a right-aligned number needs a wider gap. */
static int gap_between(const struct table_column *left, const struct table_column *right)
{
	return left->right && !right->right ? 2 : 1;
}

/* Sets each column's x. Returns the end of the last column. */
static int place_columns(struct table *t)
{
	const struct table_column *before = NULL;
	int end = 0;

	for (size_t i = 0; i < t->count; i++) {
		if (t->width[i] <= 0)
			continue;
		end += before ? gap_between(before, &t->columns[i]) : 0;
		t->x[i] = end;
		end += t->width[i];
		before = &t->columns[i];
	}
	return end;
}

/* Sorts the column indexes by ascending rank; the sort is stable. */
static void order_by_rank(const struct table *t, size_t *order)
{
	for (size_t i = 0; i < t->count; i++) {
		size_t at = i;

		for (; at > 0 && t->columns[order[at - 1]].rank > t->columns[i].rank; at--)
			order[at] = order[at - 1];
		order[at] = i;
	}
}

struct fit {
	struct table *table;
	int width;
	size_t first, end;           /* visible rows */
	int need[TABLE_COLUMNS_MAX]; /* cached needed_width; 0: not computed yet */
};

/* Clears only the first byte of the text, because this runs for every cell. */
static void get_cell(const struct table *t, size_t row, size_t column, struct table_cell *out)
{
	out->role = STYLE_TEXT;
	out->text[0] = '\0';
	t->cell(t->owner, row, column, out);
}

static int content_width(const struct fit *f, size_t i)
{
	int min = f->table->columns[i].min_width, need = min;

	for (size_t row = f->first; row < f->end; row++) {
		struct table_cell cell;
		int width;

		get_cell(f->table, row, i, &cell);
		width = text_width(cell.text) + 1; /* space before a following number */
		need = width > need ? width : need;
	}
	return min + (need - min + WIDTH_STEP - 1) / WIDTH_STEP * WIDTH_STEP;
}

static int needed_width(struct fit *f, size_t i)
{
	const struct table_column *column = &f->table->columns[i];
	int need = column->max_width;

	if (f->need[i] != 0)
		return f->need[i];
	if (column->fits_content)
		need = content_width(f, i);
	return f->need[i] = need < column->max_width ? need : column->max_width;
}

/* Widens a text column before less important columns are placed, up to 3/8 of the table. */
static int claim_width(struct fit *f, size_t i, int room)
{
	int min = f->table->columns[i].min_width, max = f->width * 3 / 8,
	    wanted = needed_width(f, i);

	wanted = wanted < max ? wanted : max;
	if (wanted <= min || min <= 0)
		return min;
	return wanted - min < room ? wanted : min + room;
}

static void choose_columns(struct fit *f, const size_t *order)
{
	struct table *t = f->table;

	for (size_t i = 0; i < t->count; i++) {
		const struct table_column *column = &t->columns[order[i]];
		int *width = &t->width[order[i]], room;

		*width = column->min_width;
		room = f->width - place_columns(t);
		if (room >= 0) {
			*width =
			    column->claims ? claim_width(f, order[i], room) : column->min_width;
			continue;
		}
		/* A column that does not fit is truncated if its rank is 0, and else hidden. */
		*width = column->rank == 0 && column->min_width + room > 0
			     ? column->min_width + room
			     : 0;
		return;
	}
}

static void widen(struct fit *f, size_t i)
{
	struct table *t = f->table;
	int room, wanted;

	if (t->width[i] <= 0 || t->width[i] >= t->columns[i].max_width)
		return;
	room = f->width - place_columns(t);
	wanted = room > 0 ? needed_width(f, i) - t->width[i] : 0;
	if (wanted > 0)
		t->width[i] += wanted < room ? wanted : room;
}

static void lay_out(struct fit *f)
{
	struct table *t = f->table;
	size_t order[TABLE_COLUMNS_MAX] = {0};

	order_by_rank(t, order);
	choose_columns(f, order);
	for (int rest = 0; rest < 2; rest++)
		for (size_t i = t->count; i-- > 0;)
			if ((t->columns[order[i]].max_width == TABLE_REST) == (rest == 1))
				widen(f, order[i]);
	place_columns(t);
}

/* Lets a final TABLE_REST column use the space of the scroll marks. */
static void use_edge(struct table *t)
{
	size_t last = t->count;

	while (last > 0 && t->width[last - 1] <= 0)
		last--;
	if (last > 0 && t->columns[last - 1].max_width == TABLE_REST)
		t->width[last - 1]++;
}

static int lines_of(const struct table *t)
{
	return t->lines > 0 ? t->lines : 1;
}

void table_layout(struct table *t, struct list *l, int height, int width)
{
	struct fit fit = {.table = t, .width = width - 1};
	int page;

	/* With only two lines, a second row takes precedence over the titles. */
	t->titled = !t->untitled && (height >= 3 || (height == 2 && l->count == 1));
	l->lines = lines_of(t);
	page = (height - t->titled) / l->lines;
	fit.first = list_layout(l, page);
	fit.end = page > 0 ? fit.first + (size_t)page : fit.first;
	if (fit.end > l->count)
		fit.end = l->count;
	for (size_t i = 0; i < t->count; i++)
		t->width[i] = 0;
	lay_out(&fit);
	if (page > 0 && l->count <= (size_t)page)
		use_edge(t);
}

/* --- drawing ------------------------------------------------------------------------------- */

/* True if only the gap lies between column i and the title on its left. */
static bool follows_title(const struct table *t, size_t i)
{
	while (i-- > 0)
		if (t->width[i] > 0)
			return t->columns[i].right && t->columns[i].title[0];
	return false;
}

/* True if the gap on the left of column i may hold the arrow of the sorted column. */
static bool follows_arrow(const struct table *t, size_t i)
{
	const struct table_column *column = &t->columns[i];
	size_t left = i;

	while (left > 0 && t->width[left - 1] <= 0)
		left--;
	return left > 0 && t->sorted == &t->columns[left - 1] && t->sorted->right &&
	       column->right && text_width(column->title) >= t->width[i];
}

/* The arrow of a right-aligned title may take the gap on its left, or else the one on its right. */
static void draw_title(const struct table *t, size_t i, const struct pane *p, int from)
{
	const struct table_column *column = &t->columns[i];
	bool sorted = t->sorted == column;
	int used = text_width(column->title), x = t->x[i], room = t->width[i] - sorted;

	if (column->right && used <= t->width[i]) {
		x += t->width[i] - used - sorted;
		if (x < t->x[i] && t->x[i] + used < p->width && follows_title(t, i))
			x++;
		room = used;
	}
	/* A part of a word names no column. */
	if ((used > room && !sorted) || (from > 0 && (x <= from || used == 0)))
		return;
	int gap = !follows_arrow(t, i);

	if (from > 0)
		pane_textf(p, 0, x - gap, -1, STYLE_DIM, "%*s", gap + used + sorted + 1, "");
	x = pane_text(p, 0, x, room, sorted ? STYLE_TITLE : STYLE_DIM, column->title);
	if (sorted)
		pane_glyph(p, 0, x, STYLE_TITLE, t->descending ? GLYPH_MORE_DOWN : GLYPH_MORE_UP);
}

static void draw_cell(const struct table *t, size_t row, size_t i, const struct pane *p)
{
	const struct table_column *column = &t->columns[i];
	struct table_cell cell;

	if (column->paint) {
		struct pane room = pane_sub(p, 0, t->x[i], 1, t->width[i]);

		column->paint(t->owner, row, &room);
		return;
	}
	get_cell(t, row, i, &cell);
	if (column->right)
		pane_text_right(p, 0, t->x[i], t->width[i], cell.role, cell.text);
	else
		(column->text ? column->text : pane_text)(p, 0, t->x[i], t->width[i], cell.role,
							  cell.text);
}

static void draw_row(const struct table *t, size_t row, const struct pane *p)
{
	if (t->line && t->line(t->owner, row, p))
		return;
	for (size_t i = 0; i < t->count; i++)
		if (t->width[i] > 0)
			draw_cell(t, row, i, p);
}

static void tint_row(const struct table *t, size_t row, const struct pane *p)
{
	enum style_role role = t->tint ? t->tint(t->owner, row) : STYLE_TEXT;

	for (int y = 0; role != STYLE_TEXT && y < p->height; y++)
		pane_tint(p, y, role);
}

void table_draw_titles(const struct table *t, const struct list *l, const struct pane *p, int from)
{
	struct pane line = pane_sub(p, 0, 0, 1, p->width);

	pane_hot(&line, HOT_TITLE, (uintptr_t)l);
	for (size_t i = 0; i < t->count; i++) {
		struct pane title = pane_sub(p, 0, t->x[i], 1, t->width[i]);

		if (t->width[i] <= 0)
			continue;
		if (t->columns[i].paint_title)
			t->columns[i].paint_title(&title);
		else
			draw_title(t, i, p, from);
		pane_hot_part(&title, HOT_TITLE, (uintptr_t)l, t->columns[i].sort);
	}
}

void table_draw(const struct table *t, const struct list *l, const struct pane *p, bool focused)
{
	struct pane rows = pane_sub(p, t->titled, 0, p->height - t->titled, p->width);
	int lines = lines_of(t);

	if (t->titled)
		table_draw_titles(t, l, p, 0);
	for (int i = 0; i < l->page && l->top + (size_t)i < l->count; i++) {
		size_t row = list_row_at(l, i * lines);
		struct pane room = pane_sub(&rows, i * lines, 0, lines, rows.width);

		draw_row(t, row, &room);
		tint_row(t, row, &room);
		if (focused && row == l->selected)
			pane_restyle(&rows, i * lines, 0, rows.width, STYLE_SELECTED);
	}
	list_draw_marks(l, &rows);
}
