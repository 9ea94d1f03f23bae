/* Small figures that fit into one row: a meter, and a sparkline of a series. */
#ifndef VIEWS_METER_H
#define VIEWS_METER_H

#include "tui/pane.h"

#define SPARKLINE_MAX 40 /* columns */

/* Fills `share` of the cell, from 0 to 1, with `mark`, and the rest with a dotted track. */
void meter_draw_marks(const struct pane *cell, double share, enum style_role style,
		      const char *mark);
/* The same with squares, which leave a gap between rows, so that adjacent meters do not merge. */
void meter_draw(const struct pane *cell, double share, enum style_role style);
/* Draws one value in each column, on a scale up to `top` or the highest value. NAN is a gap. */
void sparkline_draw(const struct pane *cell, const float *values, double top);

#endif
