/* Where the panes of the dashboard go, by kind and size:
 *
 *   tiny             the first pane alone
 *   narrow           one below the other
 *   wide and low     side by side
 *   otherwise        two columns, and below them the events
 *   from 100x30 on   between them the last failover, if there was one, and the selected node
 *
 * Each pane gets the rows that it wants. What is left goes to the selected node, which has graphs for it,
 * or else to the events. */
#include "config.h"

#include "views/view.h"

#include <string.h>

#define PANES_MAX      8
#define TWO_COLUMNS    76 /* columns from which two panes stand side by side */
#define PANE_MIN       4  /* rows: frame and two lines */
#define EVENTS_GOOD    5  /* rows that the events keep when the screen is not too low */
#define EVENTS_MANY    8  /* those of a failover that matter */
#define MIDDLE_COLUMNS 100
#define MIDDLE_FROM    23 /* rows of the screen from which on there is one */
#define MIDDLE_LEAST   6
#define MIDDLE_MOST    22 /* all steps of a failover */
#define FAILOVER_LEAST 45 /* columns, beside the selected node */
#define FAILOVER_MOST  62
#define LOW            14 /* rows; below, a wide screen has its panes side by side */
#define SIDE_COLUMNS   48 /* of each of them */
#define ALL_IT_CAN     10000

enum place { PLACE_TREE, PLACE_COLUMN, PLACE_EVENTS, PLACE_FAILOVER, PLACE_NODE };

struct plan {
	struct view *const *views;
	const struct view_context *c;
	const struct deployment *d;
	size_t left[PANES_MAX], right[PANES_MAX]; /* indices of views */
	size_t left_count, right_count;
	size_t all[PANES_MAX], count;   /* without the middle, in the order of their worth */
	size_t events, failover, node; /* PANES_MAX: none */
};

static int at_least(int a, int b)
{
	return a > b ? a : b;
}
static int at_most(int a, int b)
{
	return a < b ? a : b;
}

static enum place place_of(const struct view_ops *ops)
{
	if (ops == &topology_view)
		return PLACE_TREE;
	if (ops == &events_view)
		return PLACE_EVENTS;
	if (ops == &last_failover_view)
		return PLACE_FAILOVER;
	return ops == &node_view ? PLACE_NODE : PLACE_COLUMN;
}

static void plan_add(size_t *list, size_t *count, size_t view)
{
	if (*count < PANES_MAX)
		list[(*count)++] = view;
}

static void plan_make(struct plan *plan, size_t view_count)
{
	enum deployment_kind kind = plan->d ? plan->d->kind : KIND_UNKNOWN;

	for (size_t i = 0; i < view_count && i < PANES_MAX; i++) {
		const struct view_ops *ops = plan->views[i]->ops;
		enum place place = place_of(ops);

		if (ops->applies && !ops->applies(kind))
			continue;
		if (place == PLACE_NODE) {
			plan->node = i;
			continue;
		}
		if (place == PLACE_EVENTS) {
			plan->events = i;
			continue;
		}
		if (place == PLACE_FAILOVER) {
			plan->failover = last_failover_is_known(plan->c) ? i : PANES_MAX;
			continue;
		}
		plan_add(plan->all, &plan->count, i);
		if (place == PLACE_TREE || plan->left_count == 0)
			plan_add(plan->left, &plan->left_count, i);
		else
			plan_add(plan->right, &plan->right_count, i);
	}
	if (plan->events < PANES_MAX)
		plan_add(plan->all, &plan->count, plan->events);
}

static int wanted(const struct plan *plan, size_t view, int width)
{
	const struct view *v = plan->views[view];
	int rows = v->ops->wanted_height ? v->ops->wanted_height(v, plan->c, width) : 0;

	if (rows <= 0)
		return ALL_IT_CAN;
	return at_least(rows, PANE_MIN);
}

static int column_wants(const struct plan *plan, const size_t *list, size_t count, int width)
{
	int sum = 0;

	for (size_t i = 0; i < count; i++)
		sum += wanted(plan, list[i], width);
	return sum;
}

/* Each gets its minimum, the last one `keep` rows as far as there are any; then row by row what the
 * others want, and the last one what is left. */
static void share(const int *want, size_t count, int height, int keep, int *out)
{
	int left = height - (int)count * PANE_MIN, first;

	for (size_t i = 0; i < count; i++)
		out[i] = PANE_MIN;
	first = at_most(at_least(keep - PANE_MIN, 0), left / 2);
	out[count - 1] += first;
	left -= first;
	for (bool gave = true; left > 0 && gave;) {
		gave = false;
		for (size_t i = 0; i < count && left > 0; i++) {
			if (out[i] >= want[i] || want[i] == ALL_IT_CAN)
				continue;
			out[i]++;
			left--;
			gave = true;
		}
	}
	out[count - 1] += left;
}

static size_t place_column(const struct plan *plan, const size_t *list, size_t count, int keep,
			   struct rect area, struct rect *out)
{
	int want[PANES_MAX], rows[PANES_MAX], y = area.y;

	if (count == 0)
		return 0;
	for (size_t i = 0; i < count; i++)
		want[i] = wanted(plan, list[i], area.width);
	share(want, count, area.height, keep, rows);
	for (size_t i = 0; i < count; i++) {
		out[i] = (struct rect){y, area.x, rows[i], area.width, list[i]};
		y += rows[i];
	}
	return count;
}

/* Rows that stay for the events: a share of a high screen, enough to read on a low one. */
static int events_keep(int height, int share_of)
{
	return at_least(at_least(PANE_MIN, at_most(EVENTS_GOOD, height / 3)), height / share_of);
}

/* Rows that stay between the columns and the events; 0: nothing stands there. */
static int middle_keep(const struct plan *plan, int height, int width)
{
	if (plan->node == PANES_MAX || width < MIDDLE_COLUMNS || height < MIDDLE_FROM)
		return 0;
	return at_least(MIDDLE_LEAST, height / 6);
}

static int columns_height(const struct plan *plan, int height, int left_width, int right_width)
{
	int left, right, top;

	if (plan->events == PANES_MAX)
		return height;
	left = column_wants(plan, plan->left, plan->left_count, left_width);
	right = column_wants(plan, plan->right, plan->right_count, right_width);
	top = at_most(at_least(left, right), height - events_keep(height, 4));
	/* Who is down in a tree that does not fit is worth more than what was long ago. */
	top = at_least(top, at_most(left, height - events_keep(height, 6)));
	return at_least(top,
			PANE_MIN * at_least((int)plan->left_count, (int)plan->right_count));
}

static size_t place_middle(const struct plan *plan, struct rect area, struct rect *out)
{
	int width = at_most(at_least(area.width * 3 / 8, FAILOVER_LEAST), FAILOVER_MOST);
	size_t n = 0;

	if (plan->failover < PANES_MAX) {
		out[n++] = (struct rect){area.y, area.x, area.height, width, plan->failover};
		area.x += width;
		area.width -= width;
	}
	area.view = plan->node;
	out[n++] = area;
	return n;
}

static size_t place_two_columns(struct plan *plan, int height, int width, struct rect *out)
{
	int left_width = width < 120 ? width * 11 / 20 : width / 2,
	    right_width = width - left_width, keep = middle_keep(plan, height, width), top, events;
	size_t n;

	top = columns_height(plan, height - keep, left_width, right_width);
	n = place_column(plan, plan->left, plan->left_count, 0,
			 (struct rect){0, 0, top, left_width, 0}, out);
	n += place_column(plan, plan->right, plan->right_count, 0,
			  (struct rect){0, left_width, top, right_width, 0}, out + n);
	if (plan->events == PANES_MAX)
		return n;
	events = height - top;
	if (keep > 0)
		events = at_least(at_most(events - keep, at_least(events_keep(height, 4), EVENTS_MANY)),
				  events - MIDDLE_MOST);
	if (keep > 0)
		n += place_middle(plan, (struct rect){top, 0, height - top - events, width, 0}, out + n);
	out[n++] = (struct rect){height - events, 0, events, width, plan->events};
	return n;
}

/* What comes first and the events stay when there is no room for all. */
static size_t choose(const struct plan *plan, size_t room, size_t *list)
{
	bool events = plan->events < PANES_MAX;
	size_t count = 0;

	for (size_t i = 0; i < plan->count - events && count + events < room; i++)
		list[count++] = plan->all[i];
	if (events && count < room)
		list[count++] = plan->events;
	return count;
}

static size_t place_stacked(const struct plan *plan, int height, int width, struct rect *out)
{
	size_t list[PANES_MAX], count = choose(plan, (size_t)(height / PANE_MIN), list);
	int keep = plan->events < PANES_MAX ? events_keep(height, 6) : 0;

	return place_column(plan, list, count, keep, (struct rect){0, 0, height, width, 0}, out);
}

static size_t place_side_by_side(const struct plan *plan, int height, int width, struct rect *out)
{
	size_t list[PANES_MAX], count = choose(plan, (size_t)(width / SIDE_COLUMNS), list);
	int each = width / (int)count, x = 0;

	for (size_t i = 0; i < count; i++) {
		int columns = i + 1 < count ? each : width - x;

		out[i] = (struct rect){0, x, height, columns, list[i]};
		x += columns;
	}
	return count;
}

size_t dashboard_layout(struct view *const *views, size_t view_count, const struct view_context *c,
			int height, int width, struct rect *out, size_t max)
{
	struct plan plan = {.views = views,
			    .c = c,
			    .d = model_deployment(c->model, c->deployment_id),
			    .events = PANES_MAX,
			    .failover = PANES_MAX,
			    .node = PANES_MAX};
	struct rect rects[PANES_MAX + 2];
	size_t n;
	int sides;

	if (height < 1 || width < 1 || max == 0)
		return 0;
	plan_make(&plan, view_count);
	if (plan.count == 0)
		return 0;
	sides = at_least((int)plan.left_count, (int)plan.right_count);
	if (width >= 3 * SIDE_COLUMNS && height >= PANE_MIN && height < LOW)
		n = place_side_by_side(&plan, height, width, rects);
	else if (plan.count == 1 || height < 2 * PANE_MIN)
		rects[0] = (struct rect){0, 0, height, width, plan.all[0]}, n = 1;
	else if (width >= TWO_COLUMNS && plan.right_count > 0 &&
		 height >= (sides + (plan.events < PANES_MAX)) * PANE_MIN)
		n = place_two_columns(&plan, height, width, rects);
	else
		n = place_stacked(&plan, height, width, rects);
	if (n > max)
		n = max;
	for (size_t i = 0; i < n; i++)
		out[i] = rects[i];
	return n;
}
