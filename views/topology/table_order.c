/* The order of the table's rows, and the keys that change it or move through it. */
#include <string.h>

#include "base/port.h"
#include "views/topology/server_table.h"

#define SHARES_FROM 1e15 /* a share of maxmemory sorts above any size */

const char *const table_order_names[ORDER_COUNT + 1] = {
    [ORDER_WORST] = "worst", [ORDER_NAME] = "name",     [ORDER_LAG] = "lag",
    [ORDER_OPS] = "ops",     [ORDER_MEMORY] = "memory", [ORDER_CLIENTS] = "clients"};

/* Figures are rounded as they are shown, so that rows that look the same stay in place. */
static double value_of(const struct view_context *c, enum table_order order, const struct node *n)
{
	struct lag lag;

	if (order == ORDER_NAME)
		return 0;
	if (order == ORDER_LAG && n && node_role(c->model, n) == ROLE_REPLICA) {
		lag_shown(c->model, n, c->now_ms, &lag);
		const struct lag_cells cells = lag_cells_of(c, n, &lag);

		return (double)lag_cells_rank(&cells);
	}
	if (order == ORDER_LAG || !n || !node_answers(n))
		return -1;
	if (order != ORDER_MEMORY)
		return (double)units_calm(order == ORDER_OPS ? n->info.ops_per_sec
							     : n->info.connected_clients);
	if (totals_memory_percent(n) >= 0)
		return SHARES_FROM + (double)(int64_t)(totals_memory_percent(n) + 0.5);
	return (double)units_calm(n->info.used_memory_bytes);
}

struct order_entry table_order_of_node(const struct topology *t, const struct view_context *c,
				       const struct node *n)
{
	return (struct order_entry){value_of(c, t->order, n), node_short_name(c->model, n), n};
}

struct order_entry table_order_of_group(const struct topology *t, const struct view_context *c,
					const struct group *g)
{
	struct lag_cells worst = LAG_CELLS_NONE;

	if (t->order != ORDER_LAG)
		return (struct order_entry){
		    value_of(c, t->order, model_node(c->model, g->master_id)), g->name, g};
	lag_cells_find_worst(c, g, &worst);
	return (struct order_entry){(double)lag_cells_rank(&worst), g->name, g};
}

static int compare(const void *left, const void *right, void *topology)
{
	const struct order_entry *a = left, *b = right;
	const struct topology *t = topology;
	int sign = t->is_reversed ? -1 : 1;

	if ((a->value < 0) != (b->value < 0))
		return a->value < 0 ? 1 : -1;
	if (a->value >= 0 && (a->value > b->value || a->value < b->value))
		return a->value > b->value ? -sign : sign;
	int order = strverscmp(a->name, b->name) * (t->order == ORDER_NAME ? sign : 1);

	return order != 0 ? order : (a->item > b->item) - (a->item < b->item);
}

void table_order_sort(const struct topology *t, struct order_entry *entries, size_t count)
{
	if (count > 0)
		port_sort(entries, count, sizeof(*entries), compare, (void *)(uintptr_t)t);
}

static void set_order(struct view *v, enum table_order order, bool is_reversed)
{
	struct topology *t = topology_of(v);

	t->order = order;
	t->is_reversed = is_reversed;
	view_order_changed(v, order != ORDER_WORST);
}

bool table_order_choose(struct view *v, const char *name)
{
	const struct topology *t = topology_of(v);

	for (enum table_order order = 0; order < ORDER_COUNT; order++) {
		if (strcmp(table_order_names[order], name) != 0)
			continue;
		set_order(v, order, order == t->order && order != ORDER_WORST && !t->is_reversed);
		return true;
	}
	return false;
}

/* A row of words belongs to the row above, so the cursor passes it. */
static unsigned move(struct topology *t, enum command cmd)
{
	struct list *l = &t->view.list;
	unsigned effect = view_list_act(&t->view, cmd);

	if (effect == EFFECT_REDRAW && t->rows[l->selected].kind == ROW_WORDS)
		list_move(l, cmd == CMD_DOWN && l->selected + 1 < l->count ? LIST_DOWN : LIST_UP);
	return effect;
}

unsigned table_act(struct view *v, enum command cmd)
{
	struct topology *t = topology_of(v);

	if (cmd == CMD_SORT_NEXT)
		set_order(v, (t->order + 1) % ORDER_COUNT, false);
	else if (cmd == CMD_SORT_REVERSE)
		set_order(v, t->order == ORDER_WORST ? ORDER_NAME : t->order, !t->is_reversed);
	else if (cmd == CMD_BACK)
		return view_drop_filter(v) ? EFFECT_REDRAW : EFFECT_NONE;
	else
		return move(t, cmd);
	return EFFECT_REDRAW;
}
