/* Logs the changes of masters, slot owners and epochs since the previous session. */
#include <stdio.h>
#include <stdlib.h>

#include "base/buf.h"
#include "base/mem.h"
#include "base/text.h"
#include "model/cluster/slots.h"
#include "model/history/history_import_private.h"
#include "model/store.h"

/* --- slot owners: a failover within a shard does not count as moved slots --------------------- */

#define SHOWN_RANGES_MAX 4

struct range {
	const struct import_node *owner;
	unsigned first, last;
};

struct import_slots {
	const struct import_nodes *nodes;
	struct range *items;
	size_t count, cap;
};

struct promotion {
	const struct import_node *from;
	const struct node *to;
};

struct slot_changes {
	struct promotion *promotions;
	size_t count, cap;
	struct slot_range *moved;
	size_t moved_count, moved_cap;
	unsigned slots; /* total number of slots in `moved` */
};

/* Returns the first slot after `slot` that has a different owner, or `end`. */
static unsigned next_owner(const struct deployment *d, unsigned slot, unsigned end)
{
	uint32_t owner = slot_owner(d, slot);

	while (slot < end && slot_owner(d, slot) == owner)
		slot++;
	return slot;
}

static void copy_slot_ranges(struct import_slots *a, const struct model *old,
			     const struct deployment *d, uint32_t deployment_id)
{
	for (unsigned slot = 0, next; slot < SLOT_COUNT; slot = next) {
		const struct node *n = model_node(old, slot_owner(d, slot));
		const struct import_node *owner =
		    n ? import_node_at(a->nodes, deployment_id, &n->addr) : NULL;

		next = next_owner(d, slot, SLOT_COUNT);
		if (!owner)
			continue;
		*MEM_APPEND(a->items, a->count, a->cap) =
		    (struct range){.owner = owner, .first = slot, .last = next - 1};
	}
}

struct import_slots *import_slots_extract(const struct model *old, const uint32_t *deployment_map,
					  const struct import_nodes *nodes)
{
	struct import_slots *a = mem_alloc(sizeof(*a));

	a->nodes = nodes;
	FOR_EACH_DEPLOYMENT(d, old)
		if (deployment_map[d->id] != 0 && d->cluster)
			copy_slot_ranges(a, old, d, deployment_map[d->id]);
	return a;
}

void import_slots_free(struct import_slots *a)
{
	if (a)
		free(a->items);
	free(a);
}

/* --- slot owners: finding changes ------------------------------------------------------------- */

static bool was_promoted(const struct import_slots *a, const struct model *m,
			 const struct import_node *from, const struct node *to)
{
	const struct import_node *previous = import_node_at(a->nodes, to->deployment_id, &to->addr);
	const struct node *old_master;

	if (previous)
		return previous->group_id == from->group_id;
	old_master = model_find_node(m, to->deployment_id, &from->addr);
	return !old_master || old_master->group_id == to->group_id;
}

static void record_promotion(struct slot_changes *c, const struct import_node *from,
			     const struct node *to)
{
	for (size_t i = 0; i < c->count; i++)
		if (c->promotions[i].from == from && c->promotions[i].to == to)
			return;
	*MEM_APPEND(c->promotions, c->count, c->cap) = (struct promotion){.from = from, .to = to};
}

static void record_moved_slots(struct slot_changes *c, unsigned first, unsigned last)
{
	c->slots += last - first + 1;
	if (c->moved_count > 0 && c->moved[c->moved_count - 1].last + 1u == first) {
		c->moved[c->moved_count - 1].last = (uint16_t)last;
		return;
	}
	*MEM_APPEND(c->moved, c->moved_count, c->moved_cap) =
	    (struct slot_range){.first = (uint16_t)first, .last = (uint16_t)last};
}

static void compare_owners(const struct import_slots *a, const struct model *m,
			   const struct deployment *d, const struct range *previous,
			   struct slot_changes *c)
{
	for (unsigned slot = previous->first, next; slot <= previous->last; slot = next) {
		const struct node *to = model_node(m, slot_owner(d, slot));

		next = next_owner(d, slot, previous->last + 1);
		if (!to || node_is_at(m, to, &previous->owner->addr))
			continue;
		if (was_promoted(a, m, previous->owner, to))
			record_promotion(c, previous->owner, to);
		else
			record_moved_slots(c, slot, next - 1);
	}
}

/* --- slot owners: logging changes ------------------------------------------------------------- */

static void log_promotion(struct model *m, const struct deployment *d, const struct promotion *h)
{
	char from[ENDPOINT_TEXT_BYTES], to[ENDPOINT_TEXT_BYTES], what[2 * ENDPOINT_TEXT_BYTES + 40];

	text_format(what, sizeof(what), "the master moved from %s to %s",
		    endpoint_format(&h->from->addr, from), endpoint_format(&h->to->addr, to));
	import_log_change(m, d, model_group(m, h->to->group_id), what);
}

static void log_moved_slots(struct model *m, const struct deployment *d,
			    const struct slot_changes *c)
{
	struct buf what = BUF_INIT;

	buf_addf(&what, "%u slot%s got another owner", c->slots, c->slots == 1 ? "" : "s");
	for (size_t i = 0; i < c->moved_count && i < SHOWN_RANGES_MAX; i++) {
		buf_addf(&what, "%s%u", i == 0 ? ": " : ", ", c->moved[i].first);
		if (c->moved[i].last != c->moved[i].first)
			buf_addf(&what, "-%u", c->moved[i].last);
	}
	if (c->moved_count > SHOWN_RANGES_MAX)
		buf_addstr(&what, " and others");
	import_log_change(m, d, NULL, buf_str(&what));
	buf_free(&what);
}

/* Logs the changes of slot owners between the sessions. Returns the number of masters that were
 * replaced. */
static size_t import_slots_log_changes(const struct import_slots *a, struct model *m,
				       const struct deployment *d)
{
	struct slot_changes c = {0};

	for (size_t i = 0; i < a->count; i++)
		if (a->items[i].owner->deployment_id == d->id)
			compare_owners(a, m, d, &a->items[i], &c);
	for (size_t i = 0; i < c.count; i++)
		log_promotion(m, d, &c.promotions[i]);
	if (c.slots > 0)
		log_moved_slots(m, d, &c);
	free(c.promotions);
	free(c.moved);
	return c.count;
}

/* --- masters and epochs ----------------------------------------------------------------------- */

int64_t import_epoch(const struct deployment *d, const struct group *g)
{
	const struct sentinel_view *v = group_best_view(g);

	if (d->cluster)
		return d->cluster->epoch > 0 ? d->cluster->epoch : -1;
	return v && v->switched_ms == 0 ? v->facts.config_epoch : -1;
}

static int64_t epochs_since(const struct deployment *d, const struct import_group *old_group)
{
	int64_t epoch = old_group->now ? import_epoch(d, old_group->now) : -1;

	return old_group->epoch >= 0 && epoch > old_group->epoch ? epoch - old_group->epoch : 0;
}

void import_log_group_changes(struct model *m, const struct deployment *d,
			      const struct import_group *old_group)
{
	const struct group *g = old_group->now;
	const struct node *master = g ? model_node(m, g->master_id) : NULL;
	long long epochs = d->kind == KIND_SENTINEL ? epochs_since(d, old_group) : 0;
	char a[ENDPOINT_TEXT_BYTES], b[ENDPOINT_TEXT_BYTES];
	struct buf what = BUF_INIT;

	if (master && endpoint_is_set(&old_group->master) &&
	    !endpoint_equal(&master->addr, &old_group->master))
		buf_addf(&what, "the master moved from %s to %s",
			 endpoint_format(&old_group->master, a), endpoint_format(&master->addr, b));
	if (epochs > 0)
		buf_addf(&what, "%s%lld failover%s by the epoch",
			 what.len > 0  ? ", "
			 : epochs == 1 ? "there was "
				       : "there were ",
			 epochs, epochs == 1 ? "" : "s");
	if (what.len > 0)
		import_log_change(m, d, g, buf_str(&what));
	buf_free(&what);
}

void import_log_cluster_changes(struct model *m, const struct deployment *d,
				const struct import_group *old_group,
				const struct import_slots *slots)
{
	int64_t epochs = epochs_since(d, old_group);
	char what[SENTENCE_BYTES];

	/* Each replaced master accounts for one epoch. */
	if (epochs <= (int64_t)import_slots_log_changes(slots, m, d))
		return;
	snprintf(what, sizeof(what), "the epoch grew by %lld: elections, or moved slots",
		 (long long)epochs);
	import_log_change(m, d, NULL, what);
}
