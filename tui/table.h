/* Lays out and draws a list as a table with column titles, for any width.
 *
 * The owner defines the columns and supplies the text of each cell; the rows are those of a list
 * (tui/list.h). Each visible column gets at least its minimum width. If not all columns fit, they
 * are hidden from the highest rank down, and only columns of rank 0 are truncated. Spare width goes
 * to the columns that can use it, highest rank first. Only the cells of visible rows are requested.
 *
 * For special layouts, a screen can change its own copy of the columns before the layout, paint
 * cells that are not text, and draw lines that are not rows of cells. */
#ifndef TUI_TABLE_H
#define TUI_TABLE_H

#include <stdbool.h>
#include <stddef.h>

#include "tui/list.h"
#include "tui/pane.h"

#define TABLE_COLUMNS_MAX 32
#define TABLE_CELL_BYTES  512
#define TABLE_REST        10000 /* as `most`: all the width that other columns leave */

struct table_column {
	const char *title;
	/* Minimum and maximum width, without the gap. least 0 hides the column; most 0 fixes it at
	 * `least`. */
	int least, most;
	int rank;     /* the highest is hidden first; 0 is never hidden */
	bool right;   /* right-aligned */
	bool by_rows; /* only as wide as the visible rows need, rounded up */
	bool claims;  /* with by_rows: widened before columns of higher rank are placed */
	int sort;     /* the HOT_TITLE part for a click on the title; 0: not sortable */
	/* Draws and truncates a cell's text to `columns`. NULL means pane_text. */
	int (*text)(const struct pane *p, int y, int x, int columns, enum style_role role,
		    const char *text);
	/* Optional. Draws the cell itself, for example as a bar; the cell's text is not requested
	 * then. */
	void (*paint)(void *owner, size_t row, const struct pane *cell);
};

struct table_cell {
	enum style_role role; /* defaults to STYLE_TEXT */
	char text[TABLE_CELL_BYTES];
};

struct table {
	const struct table_column *columns;
	size_t count; /* at most TABLE_COLUMNS_MAX */
	void *owner;
	void (*cell)(void *owner, size_t row, size_t column, struct table_cell *out);
	/* Optional; called before a row's cells are drawn. It draws the row's additional lines, or
	 * draws the whole row and returns true to skip the cells. */
	bool (*line)(void *owner, size_t row, const struct pane *p);
	/* Optional. Returns the style for the plain text of a whole row; STYLE_TEXT leaves it
	 * unchanged. */
	enum style_role (*tint)(void *owner, size_t row);
	int lines;     /* lines per row; 0 means 1 */
	bool untitled; /* no title line */
	/* For many columns of similar importance: if a wide column does not fit, later ones may use
	 * its space, and every gap is one space. */
	bool dense;
	const struct table_column *sorted; /* the sort column, marked in the titles, or NULL */
	bool falls;
	/* table_layout fills these in. */
	bool titled;
	int x[TABLE_COLUMNS_MAX], width[TABLE_COLUMNS_MAX]; /* width 0: hidden */
};

/* Computes the layout for a pane of that size. The pane's last column is reserved for scroll marks;
 * a TABLE_REST column may use it while all rows are visible. */
void table_layout(struct table *t, struct list *l, int height, int width);
/* Draws the titles, the rows, the selection bar if focused, and the scroll marks. Call table_layout
 * first. */
void table_draw(const struct table *t, const struct list *l, const struct pane *p, bool focused);

#endif
