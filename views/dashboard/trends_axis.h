/* The time axis of the graph pane, and the outages and failovers on it. */
#ifndef VIEWS_DASHBOARD_TRENDS_AXIS_H
#define VIEWS_DASHBOARD_TRENDS_AXIS_H

#include "analysis/health/outages.h"
#include "views/view.h"

#define TRENDS_COLUMNS_MAX 1000

/*
 * A step of the axis has `cells` cells of the series and `width` columns; one of the two is 1.
 * Steps begin at multiples of their length, so old values move left but do not change.
 */
struct trends_axis {
	int64_t last_cell;
	int columns, cells, width;
};

/* Returns the finest axis that has room for the last `watched` cells. */
struct trends_axis trends_axis_for(int64_t last_cell, int watched, int columns);
/* Returns the number of the first cell of column x. */
int64_t trends_axis_cell(const struct trends_axis *axis, int x);
/* The first and the last row of p are the frame. The graphs are drawn later, over the marks. */
void trends_axis_draw(const struct pane *p, const struct view_context *c,
		      const struct trends_axis *axis, const struct outages *outages);

#endif
