#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "model/history/history_import.h"
#include "model/history/history_import_private.h"
#include "model/retired_targets.h"
#include "model/store.h"

/* An announced or dialled address of a node in the previous session. */
struct address_entry {
	const struct endpoint *addr;
	uint32_t deployment_id;
};

struct address_index {
	struct address_entry *items;
	size_t count, cap;
};

static int by_addr(const void *a, const void *b)
{
	const struct address_entry *x = a, *y = b;

	return endpoint_compare(x->addr, y->addr);
}

static void add_address(struct address_index *p, const struct endpoint *addr,
			uint32_t deployment_id)
{
	if (!endpoint_is_set(addr))
		return;
	*MEM_APPEND(p->items, p->count, p->cap) = (struct address_entry){addr, deployment_id};
}

static struct address_index index_addresses(const struct model *old, bool with_silent)
{
	struct address_index p = {0};

	for (size_t i = 0; i < old->node_count; i++) {
		const struct node *n = old->nodes[i];

		if (!n || (!with_silent && node_is_unresponsive(n)))
			continue;
		add_address(&p, &n->addr, n->deployment_id);
		add_address(&p, &n->dial, n->deployment_id);
	}
	FOR_EACH_RETIRED_TARGET(t, old)
		if (with_silent)
			add_address(&p, &t->addr, t->deployment_id);
	mem_sort(p.items, p.count, sizeof(*p.items), by_addr);
	return p;
}

static void match_addr(const struct address_index *p, const struct endpoint *addr,
		       uint32_t current_id, uint32_t *deployment_map)
{
	const struct address_entry key = {.addr = addr};
	const struct address_entry *found =
	    p->count > 0 ? bsearch(&key, p->items, p->count, sizeof(key), by_addr) : NULL;

	if (found && deployment_map[found->deployment_id] == 0)
		deployment_map[found->deployment_id] = current_id;
}

static bool match_name(const struct deployment *d, const struct model *old,
		       uint32_t *deployment_map)
{
	const struct deployment *old_deployment;
	size_t cursor = 0;

	while (d->named && (old_deployment = model_next_deployment(old, &cursor)))
		if (old_deployment->named && deployment_map[old_deployment->id] == 0 &&
		    strcmp(old_deployment->name, d->name) == 0) {
			deployment_map[old_deployment->id] = d->id;
			return true;
		}
	return false;
}

static void match(const struct model *m, const struct deployment *d, const struct model *old,
		  const struct address_index *p, uint32_t *deployment_map)
{
	if (!match_name(d, old, deployment_map))
		for (size_t i = 0; i < d->member_count; i++)
			match_addr(p, &member_at(m, d, i)->addr, d->id, deployment_map);
}

static uint32_t *new_deployment_map(const struct model *old)
{
	return mem_alloc((old->deployment_count + 1) * sizeof(uint32_t));
}

static bool has_any(const struct model *old, const uint32_t *deployment_map)
{
	for (size_t i = 0; i <= old->deployment_count; i++)
		if (deployment_map[i] != 0)
			return true;
	return false;
}

uint32_t *import_map_deployments(const struct model *m, const struct model *old)
{
	uint32_t *deployment_map = new_deployment_map(old);
	struct address_index running = index_addresses(old, false),
			     all = index_addresses(old, true);

	/* A silent target may have been retired, and would then keep the history to itself. */
	FOR_EACH_DEPLOYMENT(d, m)
		match(m, d, old, d->named ? &all : &running, deployment_map);
	FOR_EACH_DEPLOYMENT(d, m)
		if (!d->named)
			match(m, d, old, &all, deployment_map);
	free(running.items);
	free(all.items);
	if (has_any(old, deployment_map))
		return deployment_map;
	free(deployment_map);
	return NULL;
}

uint32_t model_deployment_in(const struct model *other, const struct model *m,
			     uint32_t deployment_id)
{
	uint32_t *deployment_map = deployment_id != 0 ? import_map_deployments(m, other) : NULL,
		 found = 0;

	for (uint32_t id = 1; deployment_map && found == 0 && id <= other->deployment_count; id++)
		found = deployment_map[id] == deployment_id ? id : 0;
	free(deployment_map);
	return found;
}

uint32_t model_node_in(const struct model *other, uint32_t deployment_id, const struct model *m,
		       uint32_t node_id)
{
	const struct node *n = model_node(m, node_id);
	const struct node *found = n ? model_find_node(other, deployment_id, &n->addr) : NULL;

	return found ? found->id : 0;
}

bool model_shares_deployment(const struct model *other, const struct model *m)
{
	uint32_t *deployment_map = import_map_deployments(m, other);

	free(deployment_map);
	return deployment_map != NULL;
}

/* Matches each deployment separately, because two targets of m may be one deployment in `other`. */
bool model_has_all_deployments(const struct model *other, const struct model *m)
{
	struct address_index p = index_addresses(other, true);
	const struct deployment *d;
	size_t cursor = 0;
	bool ok = true;

	while (ok && (d = model_next_deployment(m, &cursor))) {
		uint32_t *deployment_map = new_deployment_map(other);

		match(m, d, other, &p, deployment_map);
		ok = has_any(other, deployment_map);
		free(deployment_map);
	}
	free(p.items);
	return ok;
}
