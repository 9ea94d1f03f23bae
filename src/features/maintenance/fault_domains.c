#include "features/maintenance/fault_domains.h"

#include <stdlib.h>
#include <string.h>

#include "analysis/host/zone.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "features/maintenance/stop_check.h"
#include "model/inventory/node_labels.h"
#include "model/server_kind.h"

/* --- impact of losing a fault domain ---------------------------------------------------------- */

_Static_assert(STOP_REASONS_MAX <= FAULT_DOMAIN_EFFECTS_MAX, "each reason becomes an effect");

struct domains {
	const struct model *m;
	const struct deployment *d;
	int64_t now_ms;
	struct fault_domain *items;
	size_t count, cap;
};

static void add_domain(struct domains *all, const char *name, bool is_zone, const struct host *h)
{
	struct stop_verdict crash;
	struct fault_domain *domain;

	if (h->count == 0)
		return;
	domain = MEM_APPEND(all->items, all->count, all->cap);
	*domain = (struct fault_domain){.is_zone = is_zone, .node_id = h->ids[0]};
	text_format(domain->name, sizeof(domain->name), "%s", name);
	host_count(all->m, h, all->now_ms, &domain->counts);
	stop_check_crash(all->m, h->ids, h->count, all->now_ms, &crash);
	for (size_t i = 0; i < crash.count; i++) {
		node_names_apply(all->m, all->d->id, crash.reasons[i].text,
				 sizeof(crash.reasons[i].text));
		domain->effects[i] = mem_strdup(crash.reasons[i].text);
	}
	domain->loss = stop_answer_health(crash.answer);
}

static void add_node(struct host *h, uint32_t id)
{
	*MEM_APPEND(h->ids, h->count, h->cap) = id;
}

/* --- listing zones and hosts ------------------------------------------------------------------ */

static bool is_listed(const struct domains *all, const char *name)
{
	for (size_t i = 0; i < all->count; i++)
		if (strcmp(all->items[i].name, name) == 0)
			return true;
	return false;
}

static void add_zone(struct domains *all, const char *name)
{
	struct host h = {.count = 0};

	if (!name || is_listed(all, name))
		return;
	FOR_EACH_NODE(n, all->m, all->d->id) {
		const char *z = zone_of(all->m, n);

		if (z && strcmp(z, name) == 0)
			add_node(&h, n->id);
	}
	add_domain(all, name, true, &h);
	host_free(&h);
}

static void add_zones(struct domains *all)
{
	size_t count;
	const struct zone *zones = model_zones(all->m, &count);

	for (size_t i = 0; i < count; i++)
		if (zones[i].profile == all->d->profile)
			add_zone(all, zones[i].name);
	FOR_EACH_NODE(n, all->m, all->d->id)
		add_zone(all, zone_of(all->m, n));
}

/* Removes the nodes of other deployments from h, and adds the remaining nodes to `seen`. */
static void keep_members(const struct domains *all, struct host *h, struct host *seen)
{
	size_t kept = 0;

	for (size_t i = 0; i < h->count; i++) {
		const struct node *n = model_node(all->m, h->ids[i]);

		if (!n || n->deployment_id != all->d->id)
			continue;
		h->ids[kept++] = n->id;
		add_node(seen, n->id);
	}
	h->count = kept;
}

static int by_loss(const void *a, const void *b)
{
	const struct fault_domain *x = a, *y = b;

	if (x->loss != y->loss)
		return (int)y->loss - (int)x->loss;
	return strcmp(x->name, y->name);
}

static void add_hosts(struct domains *all)
{
	struct host seen = {.count = 0};
	size_t first = all->count;

	FOR_EACH_NODE(n, all->m, all->d->id) {
		struct host h;

		if (ids_contain(seen.ids, seen.count, n->id))
			continue;
		host_of(all->m, n, &h);
		keep_members(all, &h, &seen);
		add_domain(all, h.name, false, &h);
		host_free(&h);
	}
	host_free(&seen);
	if (all->count > first)
		qsort(all->items + first, all->count - first, sizeof(*all->items), by_loss);
}

size_t fault_domains_of(const struct model *m, const struct deployment *d, int64_t now_ms,
			struct fault_domain **out)
{
	struct domains all = {.m = m, .d = d, .now_ms = now_ms};

	if (!deployment_failover_owner(m, d)) {
		add_zones(&all);
		add_hosts(&all);
	}
	*out = all.items;
	return all.count;
}
