#include "config.h"

#include "app/parting.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "episodes/second_master.h"

struct finding {
	const struct model *m;
	void (*found)(const struct parting *p, void *owner);
	void *owner;
};

/* FNV-1a, in as many bits as a number in JSON has for everybody. */
int64_t parting_name(const struct parting *p)
{
	uint64_t hash = 14695981039346656037u;
	char text[ID_BYTES + 24];

	snprintf(text, sizeof(text), "%s:%" PRId64, p->replid, p->offset);
	for (const char *c = text; *c; c++)
		hash = (hash ^ (unsigned char)*c) * 1099511628211u;
	return (int64_t)(hash >> 12) | 1;
}

int64_t parting_reached(const struct node *old)
{
	int64_t offset = old->info.master_repl_offset;

	if (old->role_fast_at_ms > old->info_at_ms && old->role_fast.role == ROLE_MASTER &&
	    old->role_fast.offset > offset)
		offset = old->role_fast.offset;
	return offset;
}

bool parting_hangs(const struct node *old, const char *replid)
{
	return old->link.state == LINK_SILENT && old->info_at_ms != 0 &&
	       old->info.role == ROLE_MASTER && strcmp(old->info.replid, replid) == 0;
}

static bool is_history(const char *replid)
{
	return replid[strspn(replid, "0")] != '\0';
}

/* Returns the first byte that a promoted server wrote itself, if it continued the other one's history; else 0. A promotion
 * keeps the id of the history before it, with that offset: replication.c:shiftReplicationId. */
static int64_t first_own_byte(const struct node *promoted, const struct node *other)
{
	const struct info_facts *a = &promoted->info;

	return is_history(a->replid2) && strcmp(a->replid2, other->info.replid) == 0 &&
		       a->second_repl_offset > 0
		   ? a->second_repl_offset
		   : 0;
}

static void look_at(const struct finding *f, const struct group *g, const struct node *old,
		    const struct node *new)
{
	int64_t offset = first_own_byte(new, old);
	struct parting p = {g->deployment_id, g->id, old->id, new->id, .offset = offset};

	/* The master that the Sentinels name may be the older one of the two. */
	if (offset == 0)
		p.offset = first_own_byte(old, new);
	if (p.offset == 0 ||
	    (parting_reached(old) < p.offset && !parting_hangs(old, old->info.replid)))
		return;
	snprintf(p.replid, sizeof(p.replid), "%s", old->info.replid);
	snprintf(p.new_replid, sizeof(p.new_replid), "%s", new->info.replid);
	f->found(&p, f->owner);
}

/* --- sets that Sentinels watch, and plain ones ---------------------------------------------------- */

/* Returns a replica that was promoted, but that the Sentinels do not name as master yet. Until they do, the old master
 * does not count as a second one. */
static const struct node *promoted_in(const struct model *m, const struct group *g)
{
	for (size_t i = 0; i < g->member_count; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);

		if (n && n->id != g->master_id && node_says_master(n) && group_promotes(m, g, n))
			return n;
	}
	return NULL;
}

static void look_at_set(const struct finding *f, const struct group *g)
{
	const struct node *master = model_node(f->m, g->master_id), *promoted;
	struct stray_master stray;

	if (stray_master_of(f->m, g, &stray)) {
		look_at(f, g, model_node(f->m, stray.node_id), model_node(f->m, stray.master_id));
		return;
	}
	promoted = master && node_says_master(master) ? promoted_in(f->m, g) : NULL;
	if (promoted && first_own_byte(promoted, master) > 0)
		look_at(f, g, master, promoted);
}

/* --- clusters ------------------------------------------------------------------------------------- */

static int compare(const void *a, const void *b)
{
	const struct node *const *one = a, *const *other = b;

	return strcmp((*one)->info.replid2, (*other)->info.replid2);
}

static int compare_with(const void *replid, const void *item)
{
	const struct node *const *n = item;

	return strcmp(replid, (*n)->info.replid2);
}

/* CLUSTER RESET makes a replica an empty master that continues the history, too. Later it may get slots of its own. */
static bool has_only_left(const struct node *heir, const struct node *old)
{
	if (!node_has_slots(heir))
		return heir->was_reset || heir->info.keys == 0;
	return node_has_slots(old) && !member_has_slot(heir->member, old->member->slots[0].first) &&
	       !member_has_slot(old->member, heir->member->slots[0].first);
}

/* Apart from a reset, a cluster's replica becomes a master only by taking the slots of its own master. So whichever master continued another
 * one's history has replaced it, even if the nodes see the two in different shards by now. */
static void look_at_cluster(const struct finding *f, const struct deployment *d)
{
	const struct node **heirs = mem_alloc((d->member_count + 1) * sizeof(const struct node *));
	const struct node *n;
	size_t cursor = 0, count = 0;

	while ((n = model_next_member(f->m, d->id, &cursor)))
		if (node_says_master(n) && is_history(n->info.replid2))
			heirs[count++] = n;
	qsort(heirs, count, sizeof(const struct node *), compare);
	for (cursor = 0; count > 0 && (n = model_next_member(f->m, d->id, &cursor));) {
		const struct node *const *heir;
		const struct group *g;

		if (!node_says_master(n) && !parting_hangs(n, n->info.replid))
			continue;
		heir = bsearch(n->info.replid, heirs, count, sizeof(const struct node *),
			       compare_with);
		g = heir && !has_only_left(*heir, n) ? model_group(f->m, (*heir)->group_id) : NULL;
		if (g)
			look_at(f, g, n, *heir);
	}
	free(heirs);
}

void parting_find(const struct model *m, void (*found)(const struct parting *p, void *owner),
		  void *owner)
{
	const struct finding f = {m, found, owner};
	const struct deployment *d;
	size_t cursor = 0;

	while ((d = model_next_deployment(m, &cursor))) {
		if (d->kind == KIND_CLUSTER)
			look_at_cluster(&f, d);
		for (size_t i = 0; d->kind != KIND_CLUSTER && i < d->group_count; i++)
			look_at_set(&f, d->groups[i]);
	}
}
