/* Lays out and draws a list as a table with column titles, for any width.
 *
 * * The caller defines the columns and supplies the text of each cell; the rows are those of a list
 * (tui/list.h). Each visible column gets at least its minimum width. If not all columns fit, those
 * with the highest `rank` are hidden first. Columns of rank 0 are truncated instead. Spare width
 * goes to the columns that can use it, highest rank first. Only the cells of visible rows are
 * requested.
 *
 * * For special layouts, a screen can change its own copy of the columns before the layout, paint
 * cells that are not text, and draw lines that are not rows of cells. */
#ifndef TUI_TABLE_H
#define TUI_TABLE_H

#include <stdbool.h>
#include <stddef.h>

#include "tui/list.h"
#include "tui/pane.h"

#define TABLE_COLUMNS_MAX 56
#define TABLE_CELL_BYTES  512
/* A value for table_column.max_width: the column takes all the width that the other columns
 * leave. */
#define TABLE_REST 10000

struct table_column {
	const char *title;
	/* The column's minimum and maximum width, without the gap between columns. If min_width is
	 * 0, the column is hidden. If max_width is 0, the width is fixed at min_width. */
	int min_width, max_width;
	/* If space is short, the column with the highest rank is hidden first; rank 0 is never
	 * hidden. */
	int rank;
	bool right;        /* right-aligned */
	bool fits_content; /* the column is only as wide as its visible cells need, rounded up */
	/* With fits_content, the column gets the width it needs before columns of higher rank get
	 * any. */
	bool claims;
	/* sort key that a mouse click on the title reports (as HOT_TITLE); 0: not sortable. */
	int sort;
	/* Optional. Draws a cell's text, truncated to a width of `columns`. The default is
	 * pane_text. */
	int (*text)(const struct pane *p, int y, int x, int columns, enum style_role role,
		    const char *text);
	/* Optional. Draws the cell itself, for example as a bar; the cell's text is not requested
	 * then. */
	void (*paint)(void *owner, size_t row, const struct pane *cell);
	/* Optional. Draws the title, for example as a scale. */
	void (*paint_title)(const struct pane *cell);
};

struct table_cell {
	enum style_role role; /* style of the cell's text; defaults to STYLE_TEXT */
	char text[TABLE_CELL_BYTES];
};

struct table {
	const struct table_column *columns;
	size_t count; /* number of columns; at most TABLE_COLUMNS_MAX */
	void *owner;
	void (*cell)(void *owner, size_t row, size_t column, struct table_cell *out);
	/* Optional; called before a row's cells are drawn. The callback can draw the row's
	 * additional lines and return false. Or it can draw the whole row and return true, which
	 * skips the cells. */
	bool (*line)(void *owner, size_t row, const struct pane *p);
	/* Optional. Returns the style for the plain text of a whole row; STYLE_TEXT leaves it
	 * unchanged. */
	enum style_role (*tint)(void *owner, size_t row);
	int lines;                         /* screen lines per table row; 0 means 1 */
	bool untitled;                     /* no title line */
	const struct table_column *sorted; /* the sort column, marked in the titles, or NULL */
	bool descending;                   /* the sort order is descending */
	/* Whether the title line is shown. table_layout sets this, and `x` and `width`. */
	bool titled;
	/* Position and width of each column; width 0: hidden. */
	int x[TABLE_COLUMNS_MAX], width[TABLE_COLUMNS_MAX];
};

/* Computes the layout for a pane of that size. The pane's last column is reserved for scroll marks;
 * a TABLE_REST column may use it while all rows are visible. */
void table_layout(struct table *t, struct list *l, int height, int width);
/* Draws only the titles, for an untitled table. With `from` above 0 they stand on a frame, to the right
 * of that column. */
void table_draw_titles(const struct table *t, const struct list *l, const struct pane *p, int from);
/* Draws the titles, the rows, the selection bar if focused, and the scroll marks. Call table_layout
 * first. */
void table_draw(const struct table *t, const struct list *l, const struct pane *p, bool focused);

#endif
