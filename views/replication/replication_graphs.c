/* The delay of replicas over time: below the table, and as a pane of the dashboard. */
#include "base/number.h"
#include "base/text.h"
#include "views/replication/replication_private.h"
#include "views/series_graph.h"

#define GRAPH_ROWS_MIN 3    /* the title, and two rows of the graph */
#define NOW_COLUMNS    12   /* "  now 0.5 s " */
#define NOTABLE_MS     1000 /* shorter delays do not reorder the graphs */

int lag_graphs_fitting(int height)
{
	int count = (height - 1) / GRAPH_ROWS_MIN; /* they share the time axis */

	return count < LAG_GRAPHS_MAX ? count : LAG_GRAPHS_MAX;
}

/* The graph starts at column `left` beside its title, or with 0 below it. */
static void draw_replica(const struct pane *p, const struct view_context *c, const struct node *n,
			 const struct time_axis *axis, bool shows_axis, int left)
{
	bool is_beside = left > 0;
	char text[UNITS_BYTES];
	struct lag lag;

	lag_shown(c->model, n, c->now_ms, &lag);
	const struct lag_cells cells = lag_cells_of(c, n, &lag);
	const struct series_graph graph = {axis,     n->series,   SERIES_DELAY,
					   c->graph, cells.stale, shows_axis};
	int top = is_beside ? 0 : 1;
	const struct pane plot = pane_sub(p, top, left, p->height - top, p->width - left);
	double peak = (double)series_graph_draw(&plot, 0, plot.height, &graph);
	int x = addr_draw(p, 0, 0, is_beside ? left - NOW_COLUMNS : p->width * 3 / 5, STYLE_STRONG,
			  node_short_name(c->model, n));

	if (lag.delay_ms != FACT_UNKNOWN && !lag.syncing)
		x = pane_textf(p, 0, x + 2, -1,
			       lag.delay_ms >= LAG_WARNING_MS ? STYLE_WARNING : STYLE_TEXT,
			       "now %-6s", lag_delay_text(&cells, text));
	if (!is_beside && peak * 1000 >= NOTABLE_MS && peak * 1000 > (double)lag.delay_ms)
		pane_textf(p, 0, x + 2, -1, STYLE_DIM, "peak %s",
			   series_value_text(UNIT_SECONDS, peak, text));
}

/* Returns the width of the longest title, up to three quarters of the pane. */
static int title_columns(const struct pane *p, const struct view_context *c,
			 const struct node *const *nodes, int count)
{
	int widest = 0;

	for (int i = 0; i < count; i++)
		widest = max_int(widest, text_width(node_short_name(c->model, nodes[i])));
	return min_int(widest + NOW_COLUMNS + 1, (p->width - 1) * 3 / 4);
}

static void draw_replicas(const struct pane *p, const struct view_context *c,
			  const struct node *const *nodes, int count, const struct time_axis *axis)
{
	/* Without two rows for each replica, the graphs stand beside their titles. */
	bool is_beside = p->height < 2 * count;
	bool has_axis = p->height > (is_beside ? count : 2 * count);
	int room = is_beside ? count : p->height - has_axis;
	int left = is_beside ? title_columns(p, c, nodes, count) : 0;

	for (int i = 0; i < count; i++) {
		bool shows_axis = has_axis && i == count - 1;
		int top = i * room / count;
		struct pane block =
		    pane_sub(p, top, 0, (i + 1) * room / count - top + shows_axis, p->width - 1);

		draw_replica(&block, c, nodes[i], axis, shows_axis, left);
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

/* --- the pane of the dashboard ---------------------------------------------------------------- */

struct lag_pane {
	struct view view;
	uint32_t ids[LAG_GRAPHS_MAX + 1]; /* the longest delay first; the last entry is spare */
	int64_t ranks[LAG_GRAPHS_MAX + 1];
	int count, total;
};

static void rank_replica(struct lag_pane *s, const struct node *n, bool is_selected)
{
	const struct lag_meter *meter = &n->lag_meter;
	int64_t rank =
	    meter->known && meter->delay_ms >= NOTABLE_MS ? meter->delay_ms : is_selected;
	int at = s->count;

	for (; at > 0 && s->ranks[at - 1] < rank; at--) {
		s->ids[at] = s->ids[at - 1];
		s->ranks[at] = s->ranks[at - 1];
	}
	s->ids[at] = n->id;
	s->ranks[at] = rank;
	s->count += s->count < LAG_GRAPHS_MAX;
	s->total++;
}

static void lag_pane_rebuild(struct view *v, const struct view_context *c)
{
	struct lag_pane *s = (struct lag_pane *)(void *)v;
	const struct deployment *d = model_deployment(c->model, c->deployment_id);

	s->count = s->total = 0;
	for (size_t i = 0; d && i < d->group_count; i++)
		for (size_t k = 0; k < d->groups[i]->member_count; k++) {
			const struct node *n = model_node(c->model, d->groups[i]->member_ids[k]);

			if (n && node_says_replica(n))
				rank_replica(s, n,
					     n->id == c->node_id || n->upstream_id == c->node_id);
		}
}

/* Smaller graphs are better than a missing replica, down to one row each. */
static int lag_pane_fitting(int height, int total)
{
	if (total <= min_int(height, LAG_GRAPHS_MAX))
		return total;
	return min_int(height / 2, LAG_GRAPHS_MAX);
}

static void lag_pane_draw(struct view *v, const struct view_context *c, const struct pane *p,
			  bool focused)
{
	const struct lag_pane *s = (const struct lag_pane *)(void *)v;
	int most = lag_pane_fitting(p->height - 2, s->total);
	char extra[64] = "";

	if (most < s->total)
		text_format(extra, sizeof(extra), "%d of %d replicas", most, s->total);
	struct pane in = view_frame(v, p, extra, focused);

	if (s->count == 0)
		view_say(&in, STYLE_DIM, "no replica answers");
	lag_graphs_draw(&in, c, s->ids, s->count < most ? s->count : most);
}

const struct view_ops lag_view = {
    .name = "lag",
    .title = "Lag",
    .topics = TOPIC_NODES | TOPIC_TOPOLOGY | TOPIC_VALUES,
    .state_size = sizeof(struct lag_pane),
    .rebuild = lag_pane_rebuild,
    .draw = lag_pane_draw,
    .act = view_zoom_on_enter,
};
