/* The time axis of the graph pane, and the outages and failovers on it. */
#ifndef VIEWS_DASHBOARD_TRENDS_AXIS_H
#define VIEWS_DASHBOARD_TRENDS_AXIS_H

#include "views/graph_marks.h"

#define TRENDS_COLUMNS_MAX 1000

/* Cells are counted from the oldest one that the pane holds. */
struct trends_axis {
	int columns, count;
	int64_t cell_ms;
	int64_t last_cell; /* the number of the newest one */
	/*
	 * Within ten minutes, a step of the axis has `cells` cells and `width` columns; one of the two
	 * is 1. Steps begin at multiples of their length, so old values move left but do not change.
	 */
	int cells, width;
	/* A long span spreads its cells over all columns. Each has its enum peak_mark bits here. */
	const uint8_t *peak_marks;
};

/* Returns the finest axis that has room for the last `watched` of `count` cells of the series. */
struct trends_axis trends_axis_for(int64_t last_cell, int count, int watched, int columns);
/* Sets the cells of column x: from *first up to *end. */
void trends_axis_cells(const struct trends_axis *axis, int x, int *first, int *end);
/*
 * The first and the last row of p are the frame, and the pane's title covers the first
 * title_columns. The graphs are drawn later, over the marks.
 */
void trends_axis_draw(const struct pane *p, const struct view_context *c,
		      const struct trends_axis *axis, const struct graph_marks *marks,
		      int title_columns);

#endif
