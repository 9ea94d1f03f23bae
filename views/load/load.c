/* Where the panes of the screen Load go:
 *
 *   tiny     the focused pane alone
 *   narrow   the masters, the causes, and below them as many others as have room: first what shows the leading cause
 *   wide     masters and causes over the whole width, the others in two columns */
#include "config.h"

#include "views/load/load_private.h"

#define PANE_LEAST   4 /* rows: the frame and two lines */
#define TABLE_GOOD   5 /* the frame, titles and two rows */
#define MASTERS_GOOD 6
#define TWO_COLUMNS  110
#define THREAD_GOOD  14

struct plan {
	struct view *const *views;
	const struct view_context *c;
	struct rect *out;
	size_t count;
	int y, height, width;
};

static int at_least(int a, int b)
{
	return a > b ? a : b;
}

static int at_most(int a, int b)
{
	return a < b ? a : b;
}

bool load_pane_applies(enum load_pane pane, const struct view_context *c)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);

	return pane != LOAD_MASTERS || (d && d->group_count > 1);
}

static int wanted(const struct plan *plan, enum load_pane pane, int width)
{
	const struct view *v = plan->views[pane];

	return at_least(v->ops->wanted_height(v, plan->c, width), PANE_LEAST);
}

static int left_of(const struct plan *plan)
{
	return plan->height - plan->y;
}

static void place_wide(struct plan *plan, enum load_pane pane, int rows)
{
	plan->out[plan->count++] = (struct rect){plan->y, 0, rows, plan->width, pane};
	plan->y += rows;
}

static void place_pair(struct plan *plan, enum load_pane left, enum load_pane right, int rows)
{
	int half = plan->width / 2;

	plan->out[plan->count++] = (struct rect){plan->y, 0, rows, half, left};
	plan->out[plan->count++] = (struct rect){plan->y, half, rows, plan->width - half, right};
	plan->y += rows;
}

/* Leaves at least `keep` rows below them, where that is possible. */
static void place_head(struct plan *plan, enum load_pane focus, int keep)
{
	int causes = wanted(plan, LOAD_CAUSES, plan->width), room = plan->height - keep;

	if (load_pane_applies(LOAD_MASTERS, plan->c) &&
	    (focus == LOAD_MASTERS || room >= 2 * PANE_LEAST)) {
		int most = at_least(at_most(room - causes, plan->height / 3), MASTERS_GOOD);

		most = at_most(most, at_least(room - PANE_LEAST, PANE_LEAST));
		place_wide(plan, LOAD_MASTERS,
			   at_most(wanted(plan, LOAD_MASTERS, plan->width), most));
	}
	place_wide(plan, LOAD_CAUSES, at_most(causes, at_least(room - plan->y, PANE_LEAST)));
}

static void place_columns(struct plan *plan)
{
	int half = plan->width / 2;
	int top = at_least(wanted(plan, LOAD_COMMAND_LIST, half), wanted(plan, LOAD_CLIENTS, half));

	top = at_most(top, at_least(left_of(plan) - THREAD_GOOD, left_of(plan) * 2 / 5));
	top = at_least(at_most(top, left_of(plan) / 2), at_least(left_of(plan) / 3, TABLE_GOOD));
	place_pair(plan, LOAD_COMMAND_LIST, LOAD_CLIENTS, top);
	place_pair(plan, LOAD_SLOW_LOG, LOAD_THREAD, left_of(plan));
}

/* Chooses so many of the lower panes: the focused one, the evidence, then others that have something to show. */
static size_t choose(const struct plan *plan, enum load_pane focus, size_t most,
		     bool is_chosen[static LOAD_PANES])
{
	enum load_pane evidence = load_causes_evidence(plan->views[LOAD_CAUSES]);
	const enum load_pane order[] = {focus,
					evidence,
					LOAD_COMMAND_LIST,
					evidence == LOAD_COMMAND_LIST ? LOAD_SLOW_LOG : LOAD_THREAD,
					LOAD_CLIENTS,
					LOAD_THREAD,
					LOAD_SLOW_LOG};
	size_t count = 0;

	for (size_t i = 0; i < sizeof(order) / sizeof(order[0]) && count < most; i++) {
		bool is_empty = order[i] == LOAD_SLOW_LOG && plan->views[order[i]]->list.count == 0;

		if (order[i] <= LOAD_CAUSES || is_chosen[order[i]] || (i > 0 && i < 6 && is_empty))
			continue;
		is_chosen[order[i]] = true;
		count++;
	}
	return count;
}

static void place_stacked(struct plan *plan, enum load_pane focus)
{
	bool is_chosen[LOAD_PANES] = {false};
	size_t count =
	    choose(plan, focus, (size_t)at_least(left_of(plan) / TABLE_GOOD, 1), is_chosen);

	for (enum load_pane pane = 0; pane < LOAD_PANES; pane++) {
		int fair;

		if (!is_chosen[pane])
			continue;
		fair = left_of(plan) / (int)count;
		place_wide(plan, pane,
			   --count > 0 ? at_most(fair, wanted(plan, pane, plan->width)) : fair);
	}
}

size_t load_layout(struct view *const views[static LOAD_PANES], const struct view_context *c,
		   enum load_pane focus, int height, int width, struct rect out[static LOAD_PANES])
{
	struct plan plan = {.views = views, .c = c, .out = out, .height = height, .width = width};
	bool is_wide = width >= TWO_COLUMNS && height >= 6 * PANE_LEAST;
	bool has_two = height >= (load_pane_applies(LOAD_MASTERS, c) ? 5 : 4) * TABLE_GOOD;
	int keep = is_wide ? 2 * TABLE_GOOD + 2 : has_two ? 2 * TABLE_GOOD : TABLE_GOOD;

	if (height < 2 * PANE_LEAST + 1) {
		place_wide(&plan, focus, height);
		return plan.count;
	}
	place_head(&plan, focus, keep);
	if (left_of(&plan) < PANE_LEAST)
		out[plan.count - 1].height += left_of(&plan);
	else if (is_wide)
		place_columns(&plan);
	else
		place_stacked(&plan, focus);
	return plan.count;
}
