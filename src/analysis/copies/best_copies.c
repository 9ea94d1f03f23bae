#include "analysis/copies/best_copies.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

struct copy best_copies_get(struct best_copies *b, const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	size_t old_cap = b->cap;

	if (!g || g->member_count == 0)
		return copy_best(m, n);
	b->node_ids = mem_grow(b->node_ids, &b->cap, (size_t)g->id + 1, sizeof(*b->node_ids));
	memset(b->node_ids + old_cap, 0, (b->cap - old_cap) * sizeof(*b->node_ids));
	if (b->node_ids[g->id] == 0)
		b->node_ids[g->id] = copy_best(m, n).node->id;
	return copy_of(m, model_node(m, b->node_ids[g->id]));
}

void best_copies_free(struct best_copies *b)
{
	free(b->node_ids);
}
