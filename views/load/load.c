/* Lays out the Load screen. A tiny screen shows only the focused pane. Otherwise the masters and
 * causes span the top. The other panes follow in two columns or, on a narrow screen, stacked as far
 * as they fit. */
#include "analysis/state/server_state.h"
#include "base/number.h"
#include "views/load/load_private.h"

#define PANE_MIN_ROWS 4 /* rows: the frame and two lines */
#define TABLE_ROWS    5 /* the frame, titles and two rows */
#define MASTERS_ROWS  6
#define TWO_COLUMNS   110
#define THREAD_ROWS   14

struct layout {
	struct view *const *views;
	const struct view_context *c;
	struct rect *out;
	size_t count;
	int y, height, width;
};

bool load_shows_replica(const struct model *m, const struct node *n)
{
	const struct group *g = n ? model_group(m, n->group_id) : NULL;

	return g && !node_is_master_of(m, n, g) && server_last_role(n) == ROLE_REPLICA;
}

bool load_pane_applies(enum load_pane pane, const struct view_context *c)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);

	if (load_shows_replica(c->model, model_node(c->model, c->node_id)))
		return pane == LOAD_CAUSES || pane == LOAD_CLIENTS;
	return pane != LOAD_MASTERS || (d && d->group_count > 1);
}

static int wanted_rows(const struct layout *layout, enum load_pane pane, int width)
{
	const struct view *v = layout->views[pane];

	return max_int(v->ops->wanted_height(v, layout->c, width), PANE_MIN_ROWS);
}

static int rows_left(const struct layout *layout)
{
	return layout->height - layout->y;
}

static void place_wide(struct layout *layout, enum load_pane pane, int rows)
{
	layout->out[layout->count++] = (struct rect){layout->y, 0, rows, layout->width, pane};
	layout->y += rows;
}

static void place_pair(struct layout *layout, enum load_pane left, enum load_pane right, int rows)
{
	int half = layout->width / 2;

	layout->out[layout->count++] = (struct rect){layout->y, 0, rows, half, left};
	layout->out[layout->count++] =
	    (struct rect){layout->y, half, rows, layout->width - half, right};
	layout->y += rows;
}

/* Places the masters and causes, leaving `reserved` rows below them if possible. */
static void place_head(struct layout *layout, enum load_pane focus, int reserved)
{
	int causes = wanted_rows(layout, LOAD_CAUSES, layout->width),
	    room = layout->height - reserved;

	if (load_pane_applies(LOAD_MASTERS, layout->c) &&
	    (focus == LOAD_MASTERS || room >= 2 * PANE_MIN_ROWS)) {
		int limit = max_int(min_int(room - causes, layout->height / 3), MASTERS_ROWS);

		limit = min_int(limit, max_int(room - PANE_MIN_ROWS, PANE_MIN_ROWS));
		place_wide(layout, LOAD_MASTERS,
			   min_int(wanted_rows(layout, LOAD_MASTERS, layout->width), limit));
	}
	place_wide(layout, LOAD_CAUSES, min_int(causes, max_int(room - layout->y, PANE_MIN_ROWS)));
}

static void place_columns(struct layout *layout)
{
	int half = layout->width / 2;
	int top = max_int(wanted_rows(layout, LOAD_COMMAND_LIST, half),
			  wanted_rows(layout, LOAD_CLIENTS, half));

	top = min_int(top, max_int(rows_left(layout) - THREAD_ROWS, rows_left(layout) * 2 / 5));
	top = max_int(min_int(top, rows_left(layout) / 2),
		      max_int(rows_left(layout) / 3, TABLE_ROWS));
	place_pair(layout, LOAD_COMMAND_LIST, LOAD_CLIENTS, top);
	place_pair(layout, LOAD_SLOW_LOG, LOAD_THREAD, rows_left(layout));
}

/* Chooses up to `limit` lower panes: the focused pane, the pane with the evidence for the main
 * cause, then the others. An empty slow log comes last. */
static size_t choose_panes(const struct layout *layout, enum load_pane focus, size_t limit,
			   bool is_chosen[static LOAD_PANES])
{
	enum load_pane evidence = load_causes_evidence(layout->views[LOAD_CAUSES]);
	const enum load_pane order[] = {focus,
					evidence,
					LOAD_COMMAND_LIST,
					evidence == LOAD_COMMAND_LIST ? LOAD_SLOW_LOG : LOAD_THREAD,
					LOAD_CLIENTS,
					LOAD_THREAD,
					LOAD_SLOW_LOG};
	size_t count = 0;

	for (size_t i = 0; i < sizeof(order) / sizeof(order[0]) && count < limit; i++) {
		bool is_empty =
		    order[i] == LOAD_SLOW_LOG && layout->views[order[i]]->list.count == 0;

		if (order[i] <= LOAD_CAUSES || is_chosen[order[i]] || (i > 0 && i < 6 && is_empty))
			continue;
		is_chosen[order[i]] = true;
		count++;
	}
	return count;
}

static void place_stacked(struct layout *layout, enum load_pane focus)
{
	bool is_chosen[LOAD_PANES] = {false};
	size_t count = choose_panes(layout, focus,
				    (size_t)max_int(rows_left(layout) / TABLE_ROWS, 1), is_chosen);

	for (enum load_pane pane = 0; pane < LOAD_PANES; pane++) {
		int equal_share;

		if (!is_chosen[pane])
			continue;
		equal_share = rows_left(layout) / (int)count;
		place_wide(layout, pane,
			   --count > 0
			       ? min_int(equal_share, wanted_rows(layout, pane, layout->width))
			       : equal_share);
	}
}

size_t load_layout(struct view *const views[static LOAD_PANES], const struct view_context *c,
		   enum load_pane focus, int height, int width, struct rect out[static LOAD_PANES])
{
	struct layout layout = {
	    .views = views, .c = c, .out = out, .height = height, .width = width};
	bool is_wide = width >= TWO_COLUMNS && height >= 6 * PANE_MIN_ROWS;
	bool has_two = height >= (load_pane_applies(LOAD_MASTERS, c) ? 5 : 4) * TABLE_ROWS;
	int reserved = is_wide ? 2 * TABLE_ROWS + 2 : has_two ? 2 * TABLE_ROWS : TABLE_ROWS;

	if (height < 2 * PANE_MIN_ROWS + 1) {
		place_wide(&layout, focus, height);
		return layout.count;
	}
	place_head(&layout, focus, reserved);
	if (rows_left(&layout) < PANE_MIN_ROWS)
		out[layout.count - 1].height += rows_left(&layout);
	else if (!load_pane_applies(LOAD_THREAD, c))
		place_wide(&layout, LOAD_CLIENTS, rows_left(&layout));
	else if (is_wide)
		place_columns(&layout);
	else
		place_stacked(&layout, focus);
	return layout.count;
}
