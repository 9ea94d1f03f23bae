/*
 * Caches the slot count and ranges (the share) of each owner. All shares are computed together, on
 * first use after the slot map has changed.
 */
#include <stdlib.h>

#include "base/mem.h"
#include "model/cluster/cluster_state.h"
#include "model/cluster/slots.h"

struct share {
	uint32_t node_id; /* 0: slots without an owner */
	size_t slots, range_count;
	size_t first; /* index of its first range in slot_shares.ranges */
};

struct slot_shares {
	size_t count;
	struct slot_range *ranges; /* grouped by share; allocated directly after items[] */
	struct share items[];
};

/* Returns the last slot of the range that starts at `slot` and has a single owner. */
static unsigned run_end(const struct cluster *c, unsigned slot)
{
	uint16_t owner = c->owner[slot];

	while (slot + 1 < SLOT_COUNT && c->owner[slot + 1] == owner)
		slot++;
	return slot;
}

static struct share *share_at(struct slot_shares *s, const struct cluster *c, unsigned slot)
{
	return &s->items[c->owner[slot] == OWNER_NONE ? 0 : c->owner[slot] + 1u];
}

static struct slot_shares *shares_count(const struct cluster *c)
{
	size_t runs = 0, head = sizeof(struct slot_shares);
	struct slot_shares *s;

	for (unsigned slot = 0; slot < SLOT_COUNT; slot = run_end(c, slot) + 1)
		runs++;
	head += (c->owner_count + 1) * sizeof(s->items[0]);
	s = mem_alloc(head + runs * sizeof(*s->ranges));
	s->ranges = (struct slot_range *)(void *)((char *)s + head);
	s->count = c->owner_count + 1;
	for (size_t i = 0; i < c->owner_count; i++)
		s->items[i + 1].node_id = c->owners[i];
	for (unsigned slot = 0; slot < SLOT_COUNT; slot = run_end(c, slot) + 1)
		share_at(s, c, slot)->range_count++;
	return s;
}

static void shares_fill(struct slot_shares *s, const struct cluster *c)
{
	size_t next = 0;

	for (size_t i = 0; i < s->count; i++) {
		s->items[i].first = next;
		next += s->items[i].range_count;
		s->items[i].range_count = 0;
	}
	for (unsigned slot = 0, last; slot < SLOT_COUNT; slot = last + 1) {
		struct share *share = share_at(s, c, slot);

		last = run_end(c, slot);
		share->slots += last - slot + 1;
		s->ranges[share->first + share->range_count++] =
		    (struct slot_range){(uint16_t)slot, (uint16_t)last};
	}
}

static int by_node(const void *a, const void *b)
{
	const struct share *x = a, *y = b;

	return (x->node_id > y->node_id) - (x->node_id < y->node_id);
}

static const struct share *share_of(const struct deployment *d, uint32_t node_id)
{
	const struct share wanted = {.node_id = node_id};
	struct cluster *c = d->cluster;

	if (!c)
		return NULL;
	if (!c->shares) {
		c->shares = shares_count(c);
		shares_fill(c->shares, c);
		qsort(c->shares->items, c->shares->count, sizeof(wanted), by_node);
	}
	return bsearch(&wanted, c->shares->items, c->shares->count, sizeof(wanted), by_node);
}

static size_t copy_ranges(const struct deployment *d, uint32_t node_id, struct slot_range *out,
			  size_t max)
{
	const struct share *share = share_of(d, node_id);

	for (size_t i = 0; share && i < share->range_count && i < max; i++)
		out[i] = d->cluster->shares->ranges[share->first + i];
	return share ? share->range_count : 0;
}

size_t slot_ranges(const struct deployment *d, uint32_t node_id, struct slot_range *out, size_t max)
{
	return node_id == 0 ? 0 : copy_ranges(d, node_id, out, max);
}

size_t slot_uncovered(const struct deployment *d, struct slot_range *out, size_t max)
{
	return copy_ranges(d, 0, out, max);
}

size_t slot_count_of(const struct deployment *d, uint32_t node_id)
{
	const struct share *share = node_id == 0 ? NULL : share_of(d, node_id);

	return share ? share->slots : 0;
}

bool master_has_no_clients(const struct model *m, const struct node *n)
{
	const struct deployment *d = n ? model_deployment(m, n->deployment_id) : NULL;
	if (!d || !d->cluster || !d->cluster->mapped || cluster_reports_fail(m, d))
		return false;
	return slot_count_of(d, n->id) == 0 && (node_is_former_master(n) || node_is_connected(n));
}
