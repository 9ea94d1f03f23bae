/* A graph of values over time in a pane: braille dots (2 x 4 a cell), eighth blocks, or ASCII. */
#ifndef TUI_GRAPH_H
#define TUI_GRAPH_H

#include <stdbool.h>
#include <stddef.h>

#include "tui/pane.h"

/* AUTO: braille where there is UTF-8. Without it, ASCII whatever was asked for. */
enum graph_style { GRAPH_AUTO, GRAPH_BRAILLE, GRAPH_BLOCK, GRAPH_ASCII };

/* Resolves AUTO for a graph of that height. In a single row, blocks have twice the levels of braille dots. */
enum graph_style graph_style_for_rows(const struct screen *s, enum graph_style style, int rows);
/* Values that one column of a screen shows side by side. */
size_t graph_values_per_column(const struct screen *s, enum graph_style style);

/* Values oldest first, newest at the right edge; NAN is a gap, never a zero; a known zero is a line
 * at the bottom. Scaled 0..max, max <= 0: the largest. Fewer values than columns are drawn at the
 * right; more are averaged. It is `rows` high, and the pane shows those from `first` on: for what scrolls.
 * Values from `warning` on have the warning colour; 0: none has. Empty cells keep what was drawn before. */
void pane_graph_part(const struct pane *p, enum graph_style style, enum style_role role,
		     const float *values, size_t count, float max, float warning, int rows, int first);
/* The largest known value; 0 when there is none. */
float graph_max(const float *values, size_t count);

#endif
