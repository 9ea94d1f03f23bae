/* Places the panes of the dashboard, by the size of the screen and of the deployment:
 *
 *   tiny                       the topology alone
 *   wide and low               topology, slots and events side by side
 *   wide, large deployment     the topology on the left, the other panes stacked on the right
 *   otherwise                  stacked: topology, slots, details, events
 *
 * The details appear from 100x30 on: the graphs, and beside them the plan in an incident, else the
 * selected node. If the servers need those rows, the graphs or the plan stand beside the log.
 * The vital signs stand above all panes.
 * Sizes depend on the number of servers, never on their state or on events. */
#include <string.h>

#include "base/number.h"
#include "views/dashboard/vitals.h"
#include "views/topology/topology.h"

#define PANE_MIN        4 /* rows: the frame and two lines */
#define TOPOLOGY_FIRST 7 /* rows for a master and three replicas, before any other pane */
#define DETAILS_COLUMNS 100
#define DETAILS_ROWS    23 /* of the dashboard, from which the details appear */
#define DETAILS_MIN     6 /* rows for four graphs */
#define DETAILS_TALL    18 /* rows from which narrow details are stacked */
#define WIDE_COLUMNS    150 /* from which the last failover stands beside the log */
#define EVENTS_FIRST    6 /* rows for the four events of a failover */
#define FAILOVER_MIN    45 /* columns */
#define FAILOVER_MAX    62
#define LOG_COLUMNS     66 /* for an event with its master's name */
#define BESIDE_LOG_MIN  44
#define LOW_ROWS        14
#define SIDE_COLUMNS    144 /* from which a low screen has its panes side by side */
#define SPLIT_COLUMNS   180 /* from which a large deployment gets a column of its own */
#define ABSENT          SIZE_MAX

/* From top to bottom. The parts from STACKED on share the rows of others. */
enum part { TOPOLOGY, SLOTS, NODE, EVENTS, STACKED, FAILOVER = STACKED, TRENDS, PLAN, PARTS };

struct plan {
	struct view *const *views;
	const struct view_context *c;
	size_t view[PARTS]; /* index into views; ABSENT: not shown, or placed already */
	struct rect *out;
	size_t count, max;
};

static bool has(const struct plan *plan, enum part part)
{
	return plan->view[part] != ABSENT;
}

static void find_views(struct plan *plan, size_t view_count, enum deployment_kind kind)
{
	static const struct view_ops *const ops[PARTS] = {&topology_view, &slots_view, &node_view,
							  &events_view, &last_failover_view, &trends_view, &problems_view};

	for (enum part part = 0; part < PARTS; part++) {
		plan->view[part] = ABSENT;
		if (ops[part]->applies && !ops[part]->applies(kind))
			continue;
		for (size_t i = 0; i < view_count; i++)
			if (plan->views[i]->ops == ops[part])
				plan->view[part] = i;
	}
	if (!plan->c->judged || plan->c->judged->verdict.health < HEALTH_WARNING || plan->c->discovering)
		plan->view[PLAN] = ABSENT;
}

/* Gives the part the left `width` columns of the area, and returns the rest. */
static struct rect place(struct plan *plan, enum part part, struct rect area, int width)
{
	if (!has(plan, part))
		return area;
	if (plan->count < plan->max)
		plan->out[plan->count++] =
		    (struct rect){area.y, area.x, area.height, width, plan->view[part]};
	plan->view[part] = ABSENT;
	area.x += width;
	area.width -= width;
	return area;
}

static int wanted_rows(const struct plan *plan, enum part part, int width)
{
	const struct view *v = has(plan, part) ? plan->views[plan->view[part]] : NULL;

	return v ? v->ops->wanted_height(v, plan->c, width) : 0;
}

/* Satisfies the claims in order, as far as the height allows. */
static void share_rows(const struct plan *plan, struct rect area, int rows[STACKED])
{
	int left = area.height, slots = wanted_rows(plan, SLOTS, area.width), topology = wanted_rows(plan, TOPOLOGY, area.width);
	int servers = topology_pane_height(topology_least_rows(plan->c, area.width - 2));
	const struct {
		enum part part;
		int rows;
	} claims[] = {
	    {TOPOLOGY, clamp(topology, PANE_MIN, TOPOLOGY_FIRST)},
	    {EVENTS, PANE_MIN},
	    {SLOTS, PANE_MIN},
	    {EVENTS, EVENTS_FIRST},
	    {TOPOLOGY, servers},
	    {NODE, DETAILS_MIN},
	    {SLOTS, clamp(slots, 0, PANE_MIN + 1)},
	    {NODE, DETAILS_MIN + 1},
	    {TOPOLOGY, has(plan, NODE) ? servers + 1 : topology},
	    {EVENTS, area.height / 6},
	    {NODE, area.height / 3 + 1},
	    {EVENTS, EVENTS_FIRST + 1},
	    {TOPOLOGY, topology},
	    {SLOTS, clamp(slots, 0, area.height / 3)},
	    {EVENTS, area.height / 4},
	    {NODE, area.height},
	    {EVENTS, area.height},
	    {TOPOLOGY, area.height},
	};

	memset(rows, 0, STACKED * sizeof(*rows));
	for (size_t i = 0; i < sizeof(claims) / sizeof(claims[0]); i++) {
		enum part part = claims[i].part;
		int more = clamp(claims[i].rows - rows[part], 0, left);

		if (!has(plan, part) || (part != TOPOLOGY && rows[part] + more < (part == NODE ? DETAILS_MIN : PANE_MIN)))
			continue;
		rows[part] += more;
		left -= more;
	}
}

static int failover_width(int width)
{
	return clamp(width / 3, FAILOVER_MIN, FAILOVER_MAX);
}

/* Where the last failover and the node do not both fit, the node appears once it is selected. */
static void place_details(struct plan *plan, struct rect area)
{
	bool is_wide = area.width >= WIDE_COLUMNS;
	bool has_failover = !is_wide && has(plan, FAILOVER) && last_failover_is_known(plan->c);

	if (!is_wide && area.height >= DETAILS_TALL && has(plan, TRENDS)) {
		int rows = area.height / 2;

		place(plan, TRENDS, (struct rect){area.y, area.x, rows, area.width, 0}, area.width);
		area.y += rows;
		area.height -= rows;
	}
	area = place(plan, TRENDS, area, is_wide ? area.width / 2 : area.width * 2 / 5);
	if (has(plan, PLAN)) {
		place(plan, PLAN, area, area.width);
	} else if (has_failover && area.width >= 2 * FAILOVER_MIN) {
		area = place(plan, FAILOVER, area, failover_width(area.width));
		place(plan, NODE, area, area.width);
	} else {
		place(plan, has_failover && !plan->c->has_selection ? FAILOVER : NODE, area, area.width);
	}
}

/* The last failover has its pane before there is one, or the log would narrow in the middle of an incident. */
static void place_log(struct plan *plan, struct rect area, bool has_details)
{
	enum part beside = has_details ? FAILOVER : has(plan, PLAN) ? PLAN : TRENDS;
	int width = has_details ? failover_width(area.width) : clamp(area.width - LOG_COLUMNS, BESIDE_LOG_MIN, area.width / 2);
	bool has_room = has_details ? area.width >= WIDE_COLUMNS : has(plan, NODE);

	if (!has_room || !has(plan, beside)) {
		place(plan, EVENTS, area, area.width);
		return;
	}
	area = place(plan, EVENTS, area, area.width - width);
	place(plan, beside, area, area.width);
}

static void place_stacked(struct plan *plan, struct rect area)
{
	int rows[STACKED];

	share_rows(plan, area, rows);
	for (enum part part = 0; part < STACKED; part++) {
		struct rect band = {area.y, area.x, rows[part], area.width, 0};

		if (rows[part] == 0)
			continue;
		if (part == NODE)
			place_details(plan, band);
		else if (part == EVENTS)
			place_log(plan, band, rows[NODE] > 0);
		else
			place(plan, part, band, band.width);
		area.y += rows[part];
	}
}

static void place_side_by_side(struct plan *plan, struct rect area)
{
	area = place(plan, TOPOLOGY, area, has(plan, SLOTS) ? area.width * 2 / 5 : area.width / 2);
	area = place(plan, SLOTS, area, area.width * 2 / 5);
	place(plan, EVENTS, area, area.width);
}

size_t dashboard_layout(struct view *const *views, size_t view_count, const struct view_context *c,
			int height, int width, struct rect *out, size_t max)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);
	struct plan plan = {.views = views, .c = c, .out = out, .max = max};
	struct rect area = {vitals_rows(height), 0, height - vitals_rows(height), width, 0};
	/* Counts members, not rows: an incident adds rows, and must not rearrange the screen. */
	bool large = d && d->member_count + d->group_count > (size_t)height / 2;

	if (height < 1 || width < 1)
		return 0;
	find_views(&plan, view_count, d ? d->kind : KIND_UNKNOWN);
	if (width < DETAILS_COLUMNS || height < DETAILS_ROWS)
		plan.view[NODE] = ABSENT;
	if (width >= SIDE_COLUMNS && height >= PANE_MIN && height < LOW_ROWS)
		place_side_by_side(&plan, area);
	else if (width >= SPLIT_COLUMNS && height >= LOW_ROWS && large)
		place_stacked(&plan, place(&plan, TOPOLOGY, area, width * 3 / 5));
	else
		place_stacked(&plan, area);
	return plan.count;
}
