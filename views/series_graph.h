/* Draws the last minutes of one of a node's series, with a scale and a time axis. */
#ifndef VIEWS_SERIES_GRAPH_H
#define VIEWS_SERIES_GRAPH_H

#include "base/units.h"
#include "model/series.h"
#include "views/graph_marks.h"

/* The time axis ends with the present, as that of the Trends pane does. It grows in steps. */
struct time_axis {
	int64_t now_ms, hold_ms;
	int age, span;                   /* cells since the first value, and on the axis */
	const struct graph_marks *marks; /* or NULL */
};

struct series_graph {
	const struct time_axis *axis;
	const struct series *series; /* NULL: no values yet */
	enum series_id id;
	enum graph_style style;
	bool is_stale, shows_axis;
};

/* Extends an axis, which starts zeroed, to the first value of the node. */
void time_axis_include(struct time_axis *axis, const struct view_context *c, const struct node *n);
/* True if the graph would have no value. */
bool series_graph_is_empty(const struct series_graph *g);
/* Draws `height` rows from y on, which may be above the pane. Returns the peak; negative: none. */
float series_graph_draw(const struct pane *p, int y, int height, const struct series_graph *g);
char *series_value_text(enum series_unit unit, double value, char out[UNITS_BYTES]);

#endif
