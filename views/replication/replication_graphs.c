/* Below the table: a wide lag bar and the lag over time, for the replicas around the selection. */
#include "config.h"

#include "views/replication/replication_private.h"
#include "views/series_graph.h"

#define GRAPHS_MAX     8
#define GRAPH_ROWS_MIN 3  /* the bar, and two rows of the graph */
#define FRAME_ROWS     2  /* the title and the time axis */
#define PEAK_WIDTH     14 /* "peak 1.2 MB" with its gaps */
#define WIDTH_MIN      50
#define SHARED_FROM    26 /* rows from which a table that scrolls leaves a third to the graphs */

int replication_graph_rows(const struct replication *r, const struct pane *p)
{
	int spare = p->height - 1 - (int)r->count;

	if (p->height >= SHARED_FROM && spare < p->height / 3)
		spare = p->height / 3;
	return r->replicas > 0 && p->width >= WIDTH_MIN && spare >= GRAPH_ROWS_MIN + FRAME_ROWS
		   ? spare
		   : 0;
}

/* Divides the replicas into pages of `most`, and returns the page of the selection. */
static int page_of_selection(struct replication *r, const struct model *m, int most,
			     struct repl_row **out)
{
	int count = 0;

	for (size_t i = 0; i < r->count; i++) {
		struct repl_row *row = &r->rows[i];

		if (row->heading || row->note || !model_node(m, row->node_id))
			continue;
		if (count == most && (size_t)(out[count - 1] - r->rows) >= r->view.list.selected)
			break;
		count %= most;
		out[count++] = row;
	}
	return count;
}

static void draw_replica(const struct pane *p, const struct repl_row *row, int name_width,
			 const struct series_graph *graph)
{
	float peak = series_graph_draw(p, 1, p->height - 1, graph);
	struct pane bar = pane_sub(p, 0, name_width + PEAK_WIDTH, 1, p->width);
	char text[UNITS_BYTES];

	addr_draw(p, 0, 0, name_width, STYLE_STRONG, row->name);
	if (peak >= 0)
		pane_textf(
		    p, 0, name_width + 2, -1, STYLE_DIM, "peak %s",
		    units_bytes((int64_t)peak > row->cells.bytes ? (int64_t)peak : row->cells.bytes,
				text));
	lag_draw_bar(&bar, &row->cells);
}

void replication_draw_graphs(struct replication *r, const struct view_context *c,
			     const struct pane *p)
{
	struct repl_row *shown[GRAPHS_MAX];
	struct time_axis axis = {0};
	int room = p->height - FRAME_ROWS, most = room / GRAPH_ROWS_MIN, count;

	if (most < 1)
		return;
	count = page_of_selection(r, c->model, most < GRAPHS_MAX ? most : GRAPHS_MAX, shown);
	for (int x = 0; x < p->width; x++)
		pane_glyph(p, 0, x, STYLE_BORDER, GLYPH_TREE_DASH);
	pane_text(p, 0, 1, -1, STYLE_DIM, " lag: share of the backlog now, bytes over time ");
	for (int i = 0; i < count; i++) {
		replication_fill_row(shown[i], c);
		time_axis_include(&axis, c, model_node(c->model, shown[i]->node_id));
	}
	for (int i = 0; i < count; i++) {
		const struct series_graph graph = {
		    .axis = &axis,
		    .series = model_node(c->model, shown[i]->node_id)->series,
		    .id = SERIES_LAG,
		    .style = c->graph,
		    .is_stale = shown[i]->cells.stale,
		    .shows_axis = i == count - 1};
		int top = i * room / count,
		    height = (i + 1) * room / count - top + graph.shows_axis;
		struct pane block = pane_sub(p, 1 + top, 0, height, p->width - 1);

		draw_replica(&block, shown[i],
			     r->name_width < p->width / 2 ? r->name_width : p->width / 2, &graph);
	}
}
