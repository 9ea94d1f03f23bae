/* A row for each shard or watched master, the worst on top. The other panes are about the selected
 * one. */
#include <stdlib.h>

#include "analysis/load/stalls.h"
#include "views/load/load_private.h"
#include "views/totals.h"

#define BUSY_STEP 10 /* percent; sorting by steps keeps the row order stable */

enum { GLYPH, NAME, BUSY, BAR, RATE, LATE, CLIENTS, STALL, STATE, COLUMNS };

static void paint_bar(void *owner, size_t row, const struct pane *cell)
{
	const struct load_table *t = owner;

	pane_bar(cell, 0, 0, cell->width, t->rows[row].cells[BUSY].value, 100);
}

static const struct table_column columns[COLUMNS] = {
    [GLYPH] = LOAD_GLYPH_COLUMN,
    [NAME] =
	{.title = "master", .min_width = 8, .max_width = 40, .fits_content = true, .claims = true},
    [BUSY] = {.title = "busy", .min_width = 5, .right = true},
    [BAR] = {.title = "", .min_width = 8, .max_width = 16, .rank = 4, .paint = paint_bar},
    [RATE] = {.title = "ops/s", .min_width = 6, .rank = 2, .right = true},
    [LATE] = {.title = "delay", .min_width = 7, .rank = 3, .right = true},
    [CLIENTS] = {.title = "clients", .min_width = 8, .rank = 6, .right = true},
    [STALL] = {.title = "longest stall", .min_width = 13, .rank = 5, .right = true},
    [STATE] = {.title = "", .min_width = 20, .max_width = TABLE_REST, .rank = 1},
};
static const char *const column_names[] = {"master",  "busy", "bar",   "ops", "late",
					   "clients", "stop", "state", NULL};

static void put_metrics(struct load_row *row, const struct node *n)
{
	char text[UNITS_BYTES];
	struct load_point now;

	load_cell_number(row, BUSY, -1, "?");
	if (!n || !node_answers(n))
		return;
	load_cell_number(row, RATE, (double)n->info.ops_per_sec,
			 units_count(units_calm(n->info.ops_per_sec), text));
	load_cell_number(row, CLIENTS, (double)n->info.connected_clients,
			 units_count(n->info.connected_clients, text));
	if (!load_history_current(n, &now))
		return;
	load_cell_number(row, LATE, now.late_ms, load_format_latency(now.late_ms, text));
	if (load_point_busy(&now) < 0)
		return;
	text_format(text, sizeof(text), "%d %%", load_point_busy(&now));
	load_cell_number(row, BUSY, load_point_busy(&now), text);
	load_cell_number(row, BAR, load_point_busy(&now), " ");
}

static void put_state(struct load_row *row, const struct view_context *c, struct format_ctx format,
		      const struct node *n)
{
	char text[PROBLEM_TEXT_BYTES];
	struct slow_causes causes;
	struct problem lead = {.kind = PROBLEM_NONE};

	slow_causes_of(c->model, n, c->now_ms, &causes);
	if (!node_answers(n))
		lead = node_lead(c->model, n, c->now_ms);
	else if (causes.count > 0 && causes.items[0].health != HEALTH_OK)
		lead = causes.items[0];
	if (lead.kind == PROBLEM_NONE)
		return;
	row->health = lead.health;
	row->selection.aim = action_target_of_problem(c->model, &lead);
	format.without_ages = format.briefly = true;
	if (load_explains(lead.kind))
		slow_cause_name(&format, &lead, text, sizeof(text));
	else
		problem_format(&format, &lead, SCOPE_ROW, NULL, text, sizeof(text));
	load_cell_text(row, STATE, "%s", text);
}

static void add_master(struct load_table *t, const struct view_context *c,
		       const struct format_ctx *format, const struct deployment *d, size_t index)
{
	const struct group *g = d->groups[index];
	const struct node *n = model_node(c->model, g->master_id), *stalled_node;
	const struct past_stop *stall = stalls_longest_in_group(c->model, g, &stalled_node);
	struct load_row *row = load_row_add(t, g->id, index);
	char name[PROBLEM_NAME_BYTES], text[UNITS_BYTES];

	row->selection =
	    (struct selection){.deployment_id = d->id, .group_id = g->id, .node_id = n ? n->id : 0};
	problem_node_name(format, n, name);
	if (d->kind == KIND_SENTINEL)
		load_cell_text(row, NAME, "%s %s", g->name, name);
	else if (g->letter != 0 && owner_has_letter(g->letter - 1))
		load_cell_text(row, NAME, "%c %s", owner_letter(g->letter - 1), name);
	else
		load_cell_text(row, NAME, "%s", name);
	put_metrics(row, n);
	if (stall)
		load_cell_number(row, STALL, (double)stall->ms, units_duration(stall->ms, text));
	if (n)
		put_state(row, c, *format, n);
}

static int worst_first(const void *a, const void *b)
{
	const struct load_row *x = a, *y = b;
	int order = (int)y->health - (int)x->health;

	if (order == 0)
		order =
		    (int)y->cells[BUSY].value / BUSY_STEP - (int)x->cells[BUSY].value / BUSY_STEP;
	if (order == 0)
		order = (int)y->stands_out - (int)x->stands_out;
	if (order == 0 && x->stands_out)
		order = (y->cells[RATE].value > x->cells[RATE].value) -
			(y->cells[RATE].value < x->cells[RATE].value);
	return order != 0 ? order : (x->item > y->item) - (x->item < y->item);
}

static void fill(struct load_table *t, const struct view_context *c, const struct node *shown)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);
	struct short_names names;
	const struct format_ctx format = load_format_ctx(c, &names);

	(void)shown;
	if (!d || d->group_count == 0)
		return;
	for (size_t i = 0; i < d->group_count; i++)
		add_master(t, c, &format, d, i);
	const struct totals totals = totals_now(c);

	for (size_t i = 0; i < t->count; i++)
		t->rows[i].stands_out =
		    totals_stands_out(&totals, (int64_t)t->rows[i].cells[RATE].value);
	qsort(t->rows, t->count, sizeof(*t->rows), worst_first);
	for (size_t i = 0; i < t->count; i++)
		t->rows[i].order = i;
	text_format(t->extra, sizeof(t->extra), "%zu%s", t->count,
		    t->sorted == 0 ? ", worst first" : "");
}

static const struct load_kind kind = {.columns = columns, .count = COLUMNS, .fill = fill};

static void masters_init(struct view *v)
{
	struct load_table *t = (struct load_table *)(void *)v;

	t->kind = &kind;
	t->always_highlights = true;
}

/* The other panes are the details of a row, so Enter goes on to the node. */
static unsigned masters_act(struct view *v, const struct view_context *c, enum command cmd)
{
	return cmd == CMD_ENTER ? EFFECT_NONE : load_table_act(v, c, cmd);
}

const struct view_ops load_masters_view = {
    .name = "masters",
    .title = "Masters",
    .state_size = sizeof(struct load_table),
    .columns = column_names,
    .init = masters_init,
    .act = masters_act,
    LOAD_TABLE_OPS,
};
