/* The lag of replicas over time, below the table. */
#include "analysis/health/liveness.h"
#include "base/number.h"
#include "views/replication/replication_private.h"
#include "views/series_graph.h"

#define GRAPH_ROWS_MIN 3    /* the title, and two rows of the graph */
#define NOTABLE_MS     1000 /* a lower peak is not named */
#define GRAPHS_MAX     20

/* --- which replicas get a graph --------------------------------------------------------------- */

struct choice {
	const struct node *nodes[GRAPHS_MAX];
	int64_t ranks[GRAPHS_MAX]; /* descending */
	int count, most;
};

static const struct node *replica_at(const struct replication *r, const struct model *m, size_t row)
{
	return row < r->count && !r->rows[row].heading ? model_node(m, r->rows[row].node_id) : NULL;
}

static bool is_chosen(const struct choice *choice, const struct node *n)
{
	for (int i = 0; i < choice->count; i++)
		if (choice->nodes[i] == n)
			return true;
	return false;
}

/* If there is no room, it displaces a replica of a lower rank. */
static void choose(struct choice *choice, const struct node *n, int64_t rank)
{
	int at = choice->count;

	if (is_chosen(choice, n))
		return;
	for (; at > 0 && choice->ranks[at - 1] < rank; at--)
		if (at < choice->most) {
			choice->nodes[at] = choice->nodes[at - 1];
			choice->ranks[at] = choice->ranks[at - 1];
		}
	if (at == choice->most)
		return;
	choice->nodes[at] = n;
	choice->ranks[at] = rank;
	choice->count = min_int(choice->count + 1, choice->most);
}

static bool has_nothing_to_draw(const struct node *n, const struct time_axis *axis)
{
	const struct series_graph graph = {.axis = axis, .series = n->series, .id = SERIES_DELAY};

	return !node_answers(n) && series_graph_is_empty(&graph);
}

/*
 * A running replica ranks by the binary magnitude of its lag, so that similar lags do not keep changing places.
 * Then come the dead, the healthy with 0, and with -1 those that have no graph.
 */
static int64_t rank_of(const struct view_context *c, const struct node *n)
{
	struct time_axis axis = {0};
	struct lag lag;
	int64_t rank = 1;

	if (!node_answers(n)) {
		time_axis_include(&axis, c, n);
		if (has_nothing_to_draw(n, &axis))
			return -1;
	}
	lag_shown_without_trend(c->model, n, &lag);
	if (lag.delay_ms < NOTABLE_MS)
		return 0;
	for (int64_t ms = lag.delay_ms; ms >= NOTABLE_MS && !node_is_down(c->model, n); ms /= 2)
		rank++;
	return rank;
}

/* The first row of the selection's page, if the replicas are divided into pages of `most`. */
static size_t page_start(const struct replication *r, const struct model *m, int most)
{
	size_t start = 0;
	int count = 0;

	for (size_t i = 0; i < r->count; i++) {
		if (!replica_at(r, m, i) || r->rows[i].note)
			continue;
		if (count++ % most == 0)
			start = i;
		if (i >= r->view.list.selected)
			break;
	}
	return start;
}

static void choose_replicas(struct choice *choice, const struct view_context *c,
			    const struct replication *r)
{
	const struct node *selected = replica_at(r, c->model, r->view.list.selected);
	size_t start = page_start(r, c->model, choice->most);

	for (size_t i = 0; i < r->count; i++) {
		const struct node *n = replica_at(r, c->model, (start + i) % r->count);

		if (n)
			choose(choice, n, rank_of(c, n));
	}
	if (selected && !is_chosen(choice, selected))
		choice->nodes[choice->count - 1] = selected;
}

/* --- drawing ---------------------------------------------------------------------------------- */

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

void lag_graphs_draw(const struct pane *p, const struct view_context *c,
		     const struct replication *r)
{
	/* The graphs share the time axis. */
	struct choice choice = {.most = min_int((p->height - 1) / GRAPH_ROWS_MIN, GRAPHS_MAX)};
	const struct node **nodes = choice.nodes;
	struct time_axis axis = {0};
	int drawn = 0, y = 0;

	if (choice.most <= 0)
		return;
	choose_replicas(&choice, c, r);
	for (int i = 0; i < choice.count; i++)
		time_axis_include(&axis, c, nodes[i]);
	for (int i = 0; i < choice.count; i++) {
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
