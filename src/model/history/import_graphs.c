#include <stdlib.h>

#include "base/mem.h"
#include "model/history/history_import_private.h"
#include "model/series.h"
#include "model/store.h"

struct graph {
	struct endpoint addr;
	uint32_t deployment_id; /* id in the current session */
	struct series *series;
};

struct import_graphs {
	struct graph *items; /* sorted by address */
	size_t count, cap;
};

static int by_addr(const void *a, const void *b)
{
	const struct graph *x = a, *y = b;

	return endpoint_compare(&x->addr, &y->addr);
}

static void move_graph(struct import_graphs *a, struct node *n, uint32_t deployment_id)
{
	*MEM_APPEND(a->items, a->count, a->cap) =
	    (struct graph){.addr = n->addr, .deployment_id = deployment_id, .series = n->series};
	n->series = NULL;
}

struct import_graphs *import_graphs_extract(struct model *old, const uint32_t *deployment_map,
					    int64_t now_ms)
{
	struct import_graphs *a = mem_alloc(sizeof(*a));

	for (size_t i = 0; i < old->node_count; i++) {
		struct node *n = old->nodes[i];

		if (!n || !n->series || deployment_map[n->deployment_id] == 0 ||
		    !series_is_recent(n->series, now_ms))
			continue;
		series_fill(n->series, old->late_after_ms);
		move_graph(a, n, deployment_map[n->deployment_id]);
	}
	mem_sort(a->items, a->count, sizeof(*a->items), by_addr);
	return a;
}

void import_graphs_apply(struct import_graphs *a, struct node *n, int64_t until_ms)
{
	struct graph key, *found;

	if (!n || a->count == 0)
		return;
	key.addr = n->addr;
	found = bsearch(&key, a->items, a->count, sizeof(*a->items), by_addr);
	if (!found || !found->series || found->deployment_id != n->deployment_id)
		return;
	series_cut(found->series, until_ms);
	series_merge(&n->series, &found->series);
	series_free(found->series);
	found->series = NULL;
}

void import_graphs_free(struct import_graphs *a)
{
	for (size_t i = 0; a && i < a->count; i++)
		series_free(a->items[i].series);
	if (a)
		free(a->items);
	free(a);
}
