/* Wraps and shortens the text lines of the Load screen to fit a pane. */
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "views/labelled_lines.h"
#include "views/load/load_private.h"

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
