#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "model/history/history_import_private.h"
#include "model/store.h"

struct import_nodes {
	struct import_node *items;
	size_t count, cap;
};

static int by_address(const void *a, const void *b)
{
	const struct import_node *x = a, *y = b;
	int order = endpoint_compare(&x->addr, &y->addr);

	if (order != 0)
		return order;
	return (x->deployment_id > y->deployment_id) - (x->deployment_id < y->deployment_id);
}

static void add_node(struct import_nodes *a, const struct node *n, uint32_t deployment_id)
{
	struct import_node *to;

	to = MEM_APPEND(a->items, a->count, a->cap);
	*to = (struct import_node){
	    .deployment_id = deployment_id, .group_id = n->group_id, .addr = n->addr};
	memcpy(to->run_id, n->run_id, sizeof(to->run_id));
	to->answer = n->answer;
}

struct import_nodes *import_nodes_extract(const struct model *old, const uint32_t *deployment_map)
{
	struct import_nodes *a = mem_alloc(sizeof(*a));

	FOR_EACH_MODEL_NODE(n, old)
		if (deployment_map[n->deployment_id] != 0)
			add_node(a, n, deployment_map[n->deployment_id]);
	mem_sort(a->items, a->count, sizeof(*a->items), by_address);
	return a;
}

void import_nodes_free(struct import_nodes *a)
{
	if (a)
		free(a->items);
	free(a);
}

/* Does not sort again, because slot ranges point to the items. The order holds unless both
 * deployments share an address. */
void import_nodes_move(struct import_nodes *a, uint32_t from, uint32_t to)
{
	for (size_t i = 0; a && from != to && i < a->count; i++)
		if (a->items[i].deployment_id == from)
			a->items[i].deployment_id = to;
}

const struct import_node *import_node_at(const struct import_nodes *a, uint32_t deployment_id,
					 const struct endpoint *addr)
{
	const struct import_node key = {.deployment_id = deployment_id, .addr = *addr};

	return a->count > 0 ? bsearch(&key, a->items, a->count, sizeof(key), by_address) : NULL;
}
