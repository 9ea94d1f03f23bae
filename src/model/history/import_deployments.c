#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "model/history/history_import.h"
#include "model/history/history_import_private.h"
#include "model/store.h"

/* Where a node of then was announced or reached. */
struct place {
	const struct endpoint *addr;
	uint32_t deployment_id;
};

struct places {
	struct place *items;
	size_t count, cap;
};

static int by_addr(const void *a, const void *b)
{
	const struct place *x = a, *y = b;

	return endpoint_compare(x->addr, y->addr);
}

static void add_place(struct places *p, const struct endpoint *addr, uint32_t deployment_id)
{
	if (!endpoint_is_set(addr))
		return;
	p->items = mem_grow(p->items, &p->cap, p->count + 1, sizeof(*p->items));
	p->items[p->count++] = (struct place){addr, deployment_id};
}

static struct places places_of(const struct model *old)
{
	struct places p = {0};

	for (size_t i = 0; i < old->node_count; i++) {
		const struct node *n = old->nodes[i];

		if (!n)
			continue;
		add_place(&p, &n->addr, n->deployment_id);
		add_place(&p, &n->dial, n->deployment_id);
	}
	if (p.count > 0)
		qsort(p.items, p.count, sizeof(*p.items), by_addr);
	return p;
}

static void match_addr(const struct places *p, const struct endpoint *addr, uint32_t now_id,
		       uint32_t *here)
{
	const struct place key = {.addr = addr};
	const struct place *found =
	    p->count > 0 ? bsearch(&key, p->items, p->count, sizeof(key), by_addr) : NULL;

	if (found && here[found->deployment_id] == 0)
		here[found->deployment_id] = now_id;
}

static bool match_name(const struct deployment *d, const struct model *old, uint32_t *here)
{
	const struct deployment *then;
	size_t cursor = 0;

	while (d->named && (then = model_next_deployment(old, &cursor)))
		if (then->named && here[then->id] == 0 && strcmp(then->name, d->name) == 0) {
			here[then->id] = d->id;
			return true;
		}
	return false;
}

static void match(const struct model *m, const struct deployment *d, const struct model *old,
		  const struct places *p, uint32_t *here)
{
	if (!match_name(d, old, here))
		for (size_t i = 0; i < d->member_count; i++)
			match_addr(p, &member_at(m, d, i)->addr, d->id, here);
}

static uint32_t *nothing_here(const struct model *old)
{
	return mem_alloc((old->deployment_count + 1) * sizeof(uint32_t));
}

static bool has_any(const struct model *old, const uint32_t *here)
{
	for (size_t i = 0; i <= old->deployment_count; i++)
		if (here[i] != 0)
			return true;
	return false;
}

uint32_t *import_map_deployments(const struct model *m, const struct model *old)
{
	uint32_t *here = nothing_here(old);
	struct places p = places_of(old);
	const struct deployment *d;
	size_t cursor = 0;

	while ((d = model_next_deployment(m, &cursor)))
		match(m, d, old, &p, here);
	free(p.items);
	if (has_any(old, here))
		return here;
	free(here);
	return NULL;
}

uint32_t model_deployment_in(const struct model *other, const struct model *m,
			     uint32_t deployment_id)
{
	uint32_t *here = deployment_id != 0 ? import_map_deployments(m, other) : NULL, found = 0;

	for (uint32_t id = 1; here && found == 0 && id <= other->deployment_count; id++)
		found = here[id] == deployment_id ? id : 0;
	free(here);
	return found;
}

uint32_t model_node_in(const struct model *other, uint32_t deployment_id, const struct model *m,
		       uint32_t node_id)
{
	const struct node *n = model_node(m, node_id);
	const struct node *there = n ? model_find_node(other, deployment_id, &n->addr) : NULL;

	return there ? there->id : 0;
}

bool model_shares_deployment(const struct model *other, const struct model *m)
{
	uint32_t *here = import_map_deployments(m, other);

	free(here);
	return here != NULL;
}

/* Two targets of m may be one deployment there. */
bool model_has_all_deployments(const struct model *other, const struct model *m)
{
	struct places p = places_of(other);
	const struct deployment *d;
	size_t cursor = 0;
	bool ok = true;

	while (ok && (d = model_next_deployment(m, &cursor))) {
		uint32_t *here = nothing_here(other);

		match(m, d, other, &p, here);
		ok = has_any(other, here);
		free(here);
	}
	free(p.items);
	return ok;
}
