/* The rows of one group, in the order of who follows whom. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/number.h"
#include "model/replication/second_master.h"
#include "views/topology/server_table.h"
#include "views/health_order.h"

#define DEPTH_MAX 12 /* deeper chains are drawn at this depth */

struct topo_row *topology_row_add(struct topology *t, uint64_t id, enum row_kind kind)
{
	struct topo_row *row;

	row = MEM_APPEND(t->rows, t->count, t->cap);
	memset(row, 0, sizeof(*row));
	row->id = id;
	row->kind = kind;
	row->owner = NONE;
	row->texts = &t->view.texts;
	row->name = row->state = row->more = row->role_text = row->server = row->failover = "";
	return row;
}

void topology_row_add_node(struct topology *t, const struct model *m, const struct node *n, uint32_t group_id,
			   unsigned depth, bool last, uint16_t lines)
{
	struct topo_row *row = topology_row_add(t, n->id, ROW_NODE);

	row->node_id = n->id;
	row->group_id = group_id;
	row->depth = (uint8_t)depth;
	row->last = last;
	row->lines = lines;
	row->name = arena_copy(row->texts, node_short_name(m, n));
	widen_to(&t->name_width, row->name, (int)depth * 2 + 2);
}

struct tree_node {
	uint32_t id;
	const struct node *node;
	uint32_t first_child, next_sibling, last_child;
	bool visited, hung;
};

void topology_index_sort(struct index_entry *index, size_t count)
{
	qsort(index, count, sizeof(*index), id_compare);
}

uint32_t topology_index_find(const struct index_entry *index, size_t count, uint32_t id)
{
	struct index_entry key = {id, 0};
	const struct index_entry *found;

	if (id == 0 || count == 0)
		return NONE;
	found = bsearch(&key, index, count, sizeof(*index), id_compare);
	return found ? found->at : NONE;
}

static void tree_hang(struct tree_node *nodes, uint32_t parent, uint32_t child)
{
	if (nodes[parent].first_child == NONE)
		nodes[parent].first_child = child;
	else
		nodes[nodes[parent].last_child].next_sibling = child;
	nodes[parent].last_child = child;
	nodes[child].hung = true;
}

struct tree_step {
	uint32_t at;
	uint8_t depth;
	uint16_t lines;
};

/* One root and all below it, without recursion: chains are as long as the servers say. */
static void tree_emit(struct topology *t, const struct model *m, struct tree_node *nodes, struct tree_step *stack,
		      uint32_t root, uint32_t group_id, unsigned depth, bool last)
{
	size_t top = 0;

	stack[top++] = (struct tree_step){root, (uint8_t)depth, 0};
	while (top > 0) {
		struct tree_step step = stack[--top];
		struct tree_node *n = &nodes[step.at];
		size_t first = top;
		uint16_t lines = step.lines;
		bool is_last = step.at == root ? last : n->next_sibling == NONE;

		if (n->visited) /* a cycle */
			continue;
		n->visited = true;
		topology_row_add_node(t, m, n->node, group_id, step.depth, is_last, lines);
		if (!is_last)
			lines |= (uint16_t)(1u << step.depth);
		for (uint32_t child = n->first_child; child != NONE;
		     child = nodes[child].next_sibling) {
			if (nodes[child].visited)
				continue;
			stack[top++] = (struct tree_step){
			    child, step.depth < DEPTH_MAX ? (uint8_t)(step.depth + 1) : DEPTH_MAX,
			    lines};
		}
		/* Popped in reverse: turn them round so that the first child comes first. */
		for (size_t i = first, j = top; i + 1 < j; i++) {
			struct tree_step swap = stack[i];

			j--;
			stack[i] = stack[j];
			stack[j] = swap;
		}
	}
}

static void tree_link(const struct model *m, const struct group *g, struct tree_node *nodes,
		      size_t count, const struct index_entry *index)
{
	uint32_t master = topology_index_find(index, count, model_node_resolve(m, g->master_id));

	for (uint32_t i = 0; i < count; i++) {
		uint32_t up = topology_index_find(
		    index, count, model_node_resolve(m, nodes[i].node->upstream_id));

		if (i == master)
			continue;
		/* Whom it follows is unknown or not of this group: it still belongs to the master.
		 */
		if (up == NONE || up == i)
			up = master;
		if (up != NONE && up != i)
			tree_hang(nodes, up, i);
	}
}

static void sort_members(struct topology *t, const struct view_context *c, const struct node **members, size_t count)
{
	struct order_entry *entries = mem_alloc((count + 1) * sizeof(*entries));

	for (size_t i = 0; i < count; i++)
		entries[i] = table_order_of_node(t, c, members[i]);
	table_order_sort(t, entries, count);
	for (size_t i = 0; i < count; i++)
		members[i] = entries[i].item;
	free(entries);
}

static size_t members_of(struct topology *t, const struct view_context *c, const struct group *g, bool worst_first,
			 const struct node **out)
{
	size_t count = 0;

	FOR_EACH_MEMBER(n, c->model, g)
		out[count++] = n;
	if (t->view.is_sorted)
		sort_members(t, c, out, count);
	if (worst_first)
		health_order_members(c, out, count);
	return count;
}

static void tree_add(struct topology *t, const struct view_context *c, const struct group *g, bool worst_first)
{
	const struct model *m = c->model;
	size_t want = g->member_count, count;
	const struct node **members;
	struct tree_node *nodes;
	struct index_entry *index;
	struct tree_step *stack;
	uint32_t master;

	if (want == 0)
		return;
	nodes = mem_alloc(want * sizeof(*nodes));
	index = mem_alloc(want * sizeof(*index));
	stack = mem_alloc((want + 1) * sizeof(*stack));
	members = mem_alloc(want * sizeof(const struct node *));
	count = members_of(t, c, g, worst_first, members);
	for (size_t i = 0; i < count; i++) {
		nodes[i] = (struct tree_node){members[i]->id, members[i], NONE, NONE, NONE, false, false};
		index[i] = (struct index_entry){members[i]->id, (uint32_t)i};
	}
	free(members);
	topology_index_sort(index, count);
	tree_link(m, g, nodes, count, index);
	master = topology_index_find(index, count, model_node_resolve(m, g->master_id));
	if (master != NONE)
		tree_emit(t, m, nodes, stack, master, g->id, 0, true);
	/* Without a master each loose replica is a root; a ring of replicas has none, so any will
	 * do. */
	for (uint32_t i = 0; i < count; i++)
		if (!nodes[i].visited && !nodes[i].hung)
			tree_emit(t, m, nodes, stack, i, g->id, 0, true);
	for (uint32_t i = 0; i < count; i++)
		if (!nodes[i].visited)
			tree_emit(t, m, nodes, stack, i, g->id, 0, true);
	free(stack);
	free(index);
	free(nodes);
}

void topology_members_add(struct topology *t, const struct view_context *c, const struct group *g, bool worst_first)
{
	const struct node *old = group_left_behind(c->model, g);

	tree_add(t, c, g, worst_first);
	if (!old)
		return;
	topology_row_add_node(t, c->model, old, g->id, 0, true, 0);
	t->rows[t->count - 1].old_master = true;
}
