/* The slots of a cluster, then and now. Of a master that another member of its shard replaced, they did not move. */
#include <stdlib.h>

#include "base/buf.h"
#include "base/mem.h"
#include "base/text.h"
#include "model/cluster/slots.h"
#include "model/history/history_import_private.h"
#include "model/store.h"

#define SHOWN 4 /* ranges */

struct range {
	const struct import_node *owner;
	unsigned first, last;
};

struct import_slots {
	const struct import_nodes *nodes;
	struct range *items;
	size_t count, cap;
};

struct handover {
	const struct import_node *from;
	const struct node *to;
};

struct slot_changes {
	struct handover *handovers;
	size_t count, cap;
	struct slot_range *moved;
	size_t moved_count, moved_cap;
	unsigned slots; /* in these */
};

/* --- taking it ----------------------------------------------------------------------------------- */

/* The first slot from there on that has another owner, up to end. */
static unsigned next_owner(const struct deployment *d, unsigned slot, unsigned end)
{
	uint32_t owner = slot_owner(d, slot);

	while (slot < end && slot_owner(d, slot) == owner)
		slot++;
	return slot;
}

static void take(struct import_slots *a, const struct model *old, const struct deployment *d,
		 uint32_t deployment_id)
{
	for (unsigned slot = 0, next; slot < SLOT_COUNT; slot = next) {
		const struct node *n = model_node(old, slot_owner(d, slot));
		const struct import_node *owner =
		    n ? import_node_at(a->nodes, deployment_id, &n->addr) : NULL;

		next = next_owner(d, slot, SLOT_COUNT);
		if (!owner)
			continue;
		a->items = mem_grow(a->items, &a->cap, a->count + 1, sizeof(*a->items));
		a->items[a->count++] =
		    (struct range){.owner = owner, .first = slot, .last = next - 1};
	}
}

struct import_slots *import_slots_extract(const struct model *old, const uint32_t *here,
					  const struct import_nodes *nodes)
{
	struct import_slots *a = mem_alloc(sizeof(*a));
	const struct deployment *d;
	size_t cursor = 0;

	a->nodes = nodes;
	while ((d = model_next_deployment(old, &cursor)))
		if (here[d->id] != 0 && d->cluster)
			take(a, old, d, here[d->id]);
	return a;
}

void import_slots_free(struct import_slots *a)
{
	if (a)
		free(a->items);
	free(a);
}

/* --- what changed -------------------------------------------------------------------------------- */

static bool took_over(const struct import_slots *a, const struct model *m,
		      const struct import_node *from, const struct node *to)
{
	const struct import_node *then = import_node_at(a->nodes, to->deployment_id, &to->addr);
	const struct node *old_master;

	if (then)
		return then->group_id == from->group_id;
	old_master = model_find_node(m, to->deployment_id, &from->addr);
	return !old_master || old_master->group_id == to->group_id;
}

static void note_handover(struct slot_changes *c, const struct import_node *from,
			  const struct node *to)
{
	for (size_t i = 0; i < c->count; i++)
		if (c->handovers[i].from == from && c->handovers[i].to == to)
			return;
	c->handovers = mem_grow(c->handovers, &c->cap, c->count + 1, sizeof(*c->handovers));
	c->handovers[c->count++] = (struct handover){.from = from, .to = to};
}

static void note_moved(struct slot_changes *c, unsigned first, unsigned last)
{
	c->slots += last - first + 1;
	if (c->moved_count > 0 && c->moved[c->moved_count - 1].last + 1u == first) {
		c->moved[c->moved_count - 1].last = (uint16_t)last;
		return;
	}
	c->moved = mem_grow(c->moved, &c->moved_cap, c->moved_count + 1, sizeof(*c->moved));
	c->moved[c->moved_count++] =
	    (struct slot_range){.first = (uint16_t)first, .last = (uint16_t)last};
}

static void compare(const struct import_slots *a, const struct model *m, const struct deployment *d,
		    const struct range *then, struct slot_changes *c)
{
	for (unsigned slot = then->first, next; slot <= then->last; slot = next) {
		const struct node *to = model_node(m, slot_owner(d, slot));

		next = next_owner(d, slot, then->last + 1);
		if (!to || node_is_at(m, to, &then->owner->addr))
			continue;
		if (took_over(a, m, then->owner, to))
			note_handover(c, then->owner, to);
		else
			note_moved(c, slot, next - 1);
	}
}

/* --- telling it ---------------------------------------------------------------------------------- */

static void tell_handover(struct model *m, const struct deployment *d, const struct handover *h)
{
	char from[ENDPOINT_TEXT_BYTES], to[ENDPOINT_TEXT_BYTES], what[2 * ENDPOINT_TEXT_BYTES + 40];

	text_format(what, sizeof(what), "the master moved from %s to %s",
		    endpoint_format(&h->from->addr, from), endpoint_format(&h->to->addr, to));
	import_log_change(m, d, model_group(m, h->to->group_id), what);
}

static void tell_moved(struct model *m, const struct deployment *d, const struct slot_changes *c)
{
	struct buf what = BUF_INIT;

	buf_addf(&what, "%u slot%s got another owner", c->slots, c->slots == 1 ? "" : "s");
	for (size_t i = 0; i < c->moved_count && i < SHOWN; i++) {
		buf_addf(&what, "%s%u", i == 0 ? ": " : ", ", c->moved[i].first);
		if (c->moved[i].last != c->moved[i].first)
			buf_addf(&what, "-%u", c->moved[i].last);
	}
	if (c->moved_count > SHOWN)
		buf_addstr(&what, " and others");
	import_log_change(m, d, NULL, buf_str(&what));
	buf_free(&what);
}

size_t import_slots_log_changes(const struct import_slots *a, struct model *m,
				const struct deployment *d)
{
	struct slot_changes c = {0};

	for (size_t i = 0; i < a->count; i++)
		if (a->items[i].owner->deployment_id == d->id)
			compare(a, m, d, &a->items[i], &c);
	for (size_t i = 0; i < c.count; i++)
		tell_handover(m, d, &c.handovers[i]);
	if (c.slots > 0)
		tell_moved(m, d, &c);
	free(c.handovers);
	free(c.moved);
	return c.count;
}
