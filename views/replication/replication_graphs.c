/* The lag of replicas over time, below the table. */
#include "views/replication/replication_private.h"
#include "views/series_graph.h"

#define GRAPH_ROWS_MIN 3    /* the title, and two rows of the graph */
#define NOTABLE_MS     1000 /* a lower peak is not named */

int lag_graphs_fitting(int height)
{
	int count = (height - 1) / GRAPH_ROWS_MIN; /* they share the time axis */

	return count < LAG_GRAPHS_MAX ? count : LAG_GRAPHS_MAX;
}

static void draw_replica(const struct pane *p, const struct view_context *c, const struct node *n,
			 const struct time_axis *axis, bool shows_axis)
{
	char text[UNITS_BYTES];
	struct lag lag;

	lag_shown(c->model, n, c->now_ms, &lag);
	const struct lag_cells cells = lag_cells_of(c, n, &lag);
	const struct series_graph graph = {axis,     n->series,   SERIES_DELAY,
					   c->graph, cells.stale, shows_axis};
	const struct pane plot = pane_sub(p, 1, 0, p->height - 1, p->width);
	double peak = (double)series_graph_draw(&plot, 0, plot.height, &graph);
	int x = addr_draw(p, 0, 0, p->width * 3 / 5, STYLE_STRONG, node_short_name(c->model, n));

	if (lag.delay_ms != FACT_UNKNOWN && !lag.syncing)
		x = pane_textf(p, 0, x + 2, -1,
			       lag.delay_ms >= LAG_WARNING_MS ? STYLE_WARNING : STYLE_TEXT,
			       "now %-6s", lag_delay_text(&cells, text));
	if (peak * 1000 >= NOTABLE_MS && peak * 1000 > (double)lag.delay_ms)
		pane_textf(p, 0, x + 2, -1, STYLE_DIM, "peak %s",
			   series_value_text(UNIT_SECONDS, peak, text));
}

static void draw_replicas(const struct pane *p, const struct view_context *c,
			  const struct node *const *nodes, int count, const struct time_axis *axis)
{
	int room = p->height - 1; /* the last row is the axis */

	for (int i = 0; i < count; i++) {
		bool shows_axis = i == count - 1;
		int top = i * room / count;
		struct pane block =
		    pane_sub(p, top, 0, (i + 1) * room / count - top + shows_axis, p->width - 1);

		draw_replica(&block, c, nodes[i], axis, shows_axis);
	}
}

static bool has_nothing_to_draw(const struct node *n, const struct time_axis *axis)
{
	const struct series_graph graph = {.axis = axis, .series = n->series, .id = SERIES_DELAY};

	return !node_answers(n) && series_graph_is_empty(&graph);
}

void lag_graphs_draw(const struct pane *p, const struct view_context *c, const uint32_t *node_ids,
		     int count)
{
	const struct node *nodes[LAG_GRAPHS_MAX];
	struct time_axis axis = {0};
	int found = 0, drawn = 0, y = 0;

	for (int i = 0; i < count; i++) {
		nodes[found] = model_node(c->model, node_ids[i]);
		if (nodes[found])
			time_axis_include(&axis, c, nodes[found++]);
	}
	for (int i = 0; i < found; i++) {
		if (!has_nothing_to_draw(nodes[i], &axis)) {
			nodes[drawn++] = nodes[i];
			continue;
		}
		int x = addr_draw(p, y, 0, p->width * 3 / 5, STYLE_STRONG,
				  node_short_name(c->model, nodes[i]));

		pane_text(p, y++, x + 2, -1, STYLE_DIM, "no data");
	}
	const struct pane rest = pane_sub(p, y, 0, p->height - y, p->width);

	draw_replicas(&rest, c, nodes, drawn, &axis);
}
