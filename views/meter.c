#include "views/meter.h"

#include "tui/graph.h"

void meter_draw_marks(const struct pane *cell, double share, enum style_role style,
		      const char *mark)
{
	for (int x = 0; x < cell->width; x++) {
		if (share * cell->width > (x == 0 ? 0 : x + 0.5))
			pane_text(cell, 0, x, 1, style, mark);
		else
			pane_glyph(cell, 0, x, STYLE_BAR_BACK, GLYPH_MARK);
	}
}

void meter_draw(const struct pane *cell, double share, enum style_role style)
{
	meter_draw_marks(cell, share, style, screen_is_ascii(cell->screen) ? "#" : "■");
}

/* An ASCII graph has only three levels in a row. */
static void draw_ascii(const struct pane *cell, const float *values, double top)
{
	double wide[SPARKLINE_MAX];

	for (int i = 0; i < cell->width; i++)
		wide[i] = (double)values[i];
	pane_spark(cell, 0, 0, cell->width, wide, cell->width, top);
}

/* The highest block is left out, so that the sparklines of adjacent rows do not merge. */
void sparkline_draw(const struct pane *cell, const float *values, double top)
{
	double most = (double)graph_max(values, (size_t)cell->width);

	top = most > top ? most : top;
	if (screen_is_ascii(cell->screen))
		draw_ascii(cell, values, top);
	else
		pane_graph_part(cell, GRAPH_BLOCK, STYLE_SPARK, values, (size_t)cell->width,
				(float)(top * 8 / 7), 0, 1, 0);
}
