/* The order of the table's rows, and the keys that change it or move through it. */
#include <string.h>

#include "base/port.h"
#include "views/nodes/node_cells.h"
#include "views/topology/server_table.h"

#define SHARES_FROM 1e15 /* a share of maxmemory sorts above any size */

/* In the order of the key that sorts. The rates come last, since a narrow table lacks them. */
static const enum node_column orders[] = {COLUMN_STATE,  COLUMN_DELAY,   COLUMN_OPS,
					  COLUMN_MEMORY, COLUMN_CLIENTS, COLUMN_ADDRESS,
					  COLUMN_CPU,    COLUMN_ERRORS,  COLUMN_EVICTIONS};

static enum node_column order_of(const struct topology *t)
{
	return t->view.is_sorted ? t->order : COLUMN_STATE;
}

bool table_order_descends(const struct topology *t)
{
	return node_columns[order_of(t)].falls != t->is_reversed;
}

static double value_of(const struct topology *t, const struct view_context *c, const struct node *n)
{
	enum node_column order = order_of(t);

	if (!node_columns[order].has_value)
		return 0;
	if (!n || (node_column_gets_outdated(order) && !node_answers(n)))
		return -1;
	if (order == COLUMN_MEMORY && !t->more.are_alone && totals_memory_percent(n) >= 0)
		return SHARES_FROM + (double)node_column_value(COLUMN_SHARE, c, n);
	return (double)node_column_value(order, c, n);
}

struct order_entry table_order_of_node(struct topology *t, const struct view_context *c,
				       const struct node *n)
{
	const struct node_column_info *column = &node_columns[order_of(t)];
	struct order_entry entry = {
	    .value = value_of(t, c, n), .name = node_short_name(c->model, n), .item = n};
	char text[NODE_CELL_BYTES];

	if (column->text && !column->has_value) {
		entry.text = arena_copy(&t->view.texts, node_cell_text(order_of(t), c, n, text));
		entry.value = text[0] ? 0 : -1;
	}
	return entry;
}

/* A master's row has its own figures, and the lag of its slowest replica. */
struct order_entry table_order_of_group(const struct topology *t, const struct view_context *c,
					const struct group *g)
{
	struct order_entry entry = {.name = g->name, .item = g};
	struct lag_cells worst = LAG_CELLS_NONE;
	enum node_column order = order_of(t);

	if (order == COLUMN_DELAY || order == COLUMN_DELAY_BAR || order == COLUMN_LAG) {
		lag_cells_find_worst(c, g, &worst);
		entry.value = (double)lag_cells_rank(&worst);
	} else {
		entry.value = value_of(t, c, model_node(c->model, g->master_id));
	}
	return entry;
}

static int compare(const void *left, const void *right, void *topology)
{
	const struct order_entry *a = left, *b = right;
	const struct topology *t = topology;
	int sign = table_order_descends(t) ? -1 : 1;
	int order =
	    a->text ? strverscmp(a->text, b->text) : (a->value > b->value) - (a->value < b->value);

	if ((a->value < 0) != (b->value < 0))
		return a->value < 0 ? 1 : -1;
	if (a->value >= 0 && order != 0)
		return order * sign;
	if (a->place != b->place)
		return a->place < b->place ? -1 : 1;
	order = strverscmp(a->name, b->name) * (order_of(t) == COLUMN_ADDRESS ? sign : 1);
	return order != 0 ? order : (a->item > b->item) - (a->item < b->item);
}

void table_order_sort(const struct topology *t, struct order_entry *entries, size_t count)
{
	if (count > 0)
		port_sort(entries, count, sizeof(*entries), compare, (void *)(uintptr_t)t);
}

static void set_order(struct view *v, enum node_column order, bool is_reversed)
{
	struct topology *t = topology_of(v);

	t->order = order;
	t->is_reversed = is_reversed;
	view_order_changed(v, order != COLUMN_STATE || is_reversed);
}

bool table_order_choose(struct view *v, const char *name)
{
	const struct topology *t = topology_of(v);
	enum node_column order =
	    strcmp(name, "name") == 0 ? COLUMN_ADDRESS : node_column_find(name, strlen(name));

	if (order != COLUMN_COUNT)
		set_order(v, order,
			  order == t->order && (v->is_sorted || order == COLUMN_STATE) &&
			      !t->is_reversed);
	return order != COLUMN_COUNT;
}

static enum node_column next_order(const struct topology *t)
{
	bool has_own = t->more.are_alone && t->more.count > 0;
	const enum node_column *ids = has_own ? t->more.ids : orders;
	size_t count = has_own ? t->more.count : sizeof(orders) / sizeof(orders[0]);

	if (!has_own && t->width < TABLE_RATES_FROM)
		count -= RATE_COUNT;
	for (size_t i = 0; i + 1 < count; i++)
		if (ids[i] == order_of(t))
			return ids[i + 1];
	return ids[0];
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
		set_order(v, next_order(t), false);
	else if (cmd == CMD_SORT_REVERSE)
		set_order(v, order_of(t), !t->is_reversed);
	else if (cmd == CMD_BACK)
		return view_drop_filter(v) ? EFFECT_REDRAW : EFFECT_NONE;
	else
		return move(t, cmd);
	return EFFECT_REDRAW;
}
