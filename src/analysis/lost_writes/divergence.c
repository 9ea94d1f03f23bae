#include "analysis/lost_writes/divergence.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "base/mem.h"
#include "model/replication/second_master.h"
#include "model/sentinel/reconcile.h"
#include "model/sentinel/unlisted.h"
#include "analysis/state/server_state.h"

/* A promoted cluster node is seen to claim its slots within this time. */
#define CLAIM_DELAY_MS 5000

struct search {
	const struct model *m;
	void (*found)(const struct divergence *p, void *owner);
	void *owner;
};

/* FNV-1a, truncated to 52 bits so that every JSON parser reads the number exactly. */
int64_t divergence_id(const struct divergence *p)
{
	char text[ID_BYTES + 24];

	snprintf(text, sizeof(text), "%s:%" PRId64, p->replid, p->offset);
	return (int64_t)(hash_text(HASH_INIT, text) >> 12) | 1;
}

int64_t divergence_last_offset(const struct node *old)
{
	int64_t offset = old->info.master_repl_offset;

	if (old->role_fast_at_ms > old->info_at_ms && old->role_fast.role == ROLE_MASTER &&
	    old->role_fast.offset > offset)
		offset = old->role_fast.offset;
	return offset;
}

bool divergence_master_is_unreachable(const struct node *old, const char *replid)
{
	bool is_away = node_hangs(old) ||
		       (old->link.state == LINK_FAILED && old->link.cause != LINK_CAUSE_REFUSED);

	return is_away && server_last_role(old) == ROLE_MASTER &&
	       strcmp(old->info.replid, replid) == 0;
}

/* Returns the offset at which `promoted` branched off the replication stream of `other`, or 0 if it
 * did not. A promotion stores the previous replication id and this offset
 * (replication.c:shiftReplicationId). */
static int64_t first_own_byte(const struct node *promoted, const struct node *other)
{
	const struct info_facts *a = &promoted->info;

	return replid_is_set(a->replid2) && strcmp(a->replid2, other->info.replid) == 0 &&
		       a->second_repl_offset > 0
		   ? a->second_repl_offset
		   : 0;
}

static void check_pair(const struct search *f, const struct group *g, const struct node *old,
		       const struct node *new)
{
	int64_t offset = first_own_byte(new, old);
	struct divergence p = {g->deployment_id, g->id, old->id, new->id, .offset = offset};

	/* Try the reverse, too: `old` may have been promoted while the Sentinels kept `new` as
	 * master. */
	if (offset == 0)
		p.offset = first_own_byte(old, new);
	if (p.offset == 0)
		return;
	/* Ignore a graceful switchover, where only an outdated INFO still shows `old` as a
	 * master. */
	if (divergence_last_offset(old) < p.offset && old->info_at_ms <= new->role_ms &&
	    !divergence_master_is_unreachable(old, old->info.replid))
		return;
	snprintf(p.replid, sizeof(p.replid), "%s", old->info.replid);
	snprintf(p.new_replid, sizeof(p.new_replid), "%s", new->info.replid);
	f->found(&p, f->owner);
}

/* --- Sentinel and standalone replication ------------------------------------------------------ */

/* Returns a replica that was promoted, but that the Sentinels do not report as master yet.
 * stray_master_of does not detect the two masters in this phase. */
static const struct node *promoted_in(const struct model *m, const struct group *g)
{
	FOR_EACH_MEMBER(n, m, g)
		if (n->id != g->master_id && node_says_master(n) && group_promotes(m, g, n))
			return n;
	return NULL;
}

/* True if n has replaced `old` as master. A standalone replica that was detached while `old` still
 * responded does not count. */
static bool has_replaced(const struct model *m, const struct node *n, const struct node *old)
{
	const struct group *g = model_group(m, n->group_id);

	if (!g || n == old || !node_says_master(n))
		return false;
	if (g->view_count > 0)
		return g->master_id == n->id || group_promotes(m, g, n);
	if (n->member)
		return node_has_slots(n) && !divergence_has_left_shard(n, old);
	return n->role_ms >= old->info_at_ms || old->upstream_id == n->id;
}

static const struct node *successor_of_master(const struct model *m, const struct node *old,
					      const char *replid)
{
	if (!replid_is_set(replid))
		return NULL;
	FOR_EACH_NODE(n, m, old->deployment_id)
		if (strcmp(n->info.replid2, replid) == 0 && n->info.second_repl_offset > 0 &&
		    has_replaced(m, n, old))
			return n;
	return NULL;
}

bool divergence_of_gone_master(const struct model *m, uint32_t old_id, const char *replid,
			       struct divergence *out)
{
	const struct node *old = model_node(m, old_id), *new;

	if (!old || (old->link.cause != LINK_CAUSE_REFUSED &&
		     server_last_role(old) == ROLE_MASTER && strcmp(old->info.replid, replid) == 0))
		return false;
	new = successor_of_master(m, old, replid);
	if (!new)
		return false;
	*out = (struct divergence){old->deployment_id, new->group_id, old->id, new->id,
				   .offset = new->info.second_repl_offset};
	snprintf(out->replid, sizeof(out->replid), "%s", replid);
	snprintf(out->new_replid, sizeof(out->new_replid), "%s", new->info.replid);
	return true;
}

static void check_unreachable_masters(const struct search *f, const struct deployment *d)
{
	const struct node *successor;

	FOR_EACH_NODE(n, f->m, d->id)
		if (divergence_master_is_unreachable(n, n->info.replid) &&
		    (successor = successor_of_master(f->m, n, n->info.replid)))
			check_pair(f, model_group(f->m, successor->group_id), n, successor);
}

bool divergence_settle(const struct model *m, struct divergence *p)
{
	const struct group *g = model_group(m, p->group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	if (!master || !server_acts_as_master(master))
		return true;
	if (master == model_node(m, p->old_id) || strcmp(master->info.replid2, p->replid) == 0)
		return false;
	p->is_tentative = false;
	p->new_id = master->id;
	/* Conflicts can be tracked only if the new master shares the replication history up to
	 * p->offset. */
	if (strcmp(master->info.replid, p->shared_replid) == 0 ||
	    (strcmp(master->info.replid2, p->shared_replid) == 0 &&
	     master->info.second_repl_offset >= p->offset))
		memcpy(p->new_replid, master->info.replid, sizeof(p->new_replid));
	return true;
}

/* Returns a node that was promoted manually, bypassing the Sentinels, while its master was down. */
static const struct node *manually_promoted(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id), *n;
	struct stray_master stray;

	if (g->view_count == 0 || !stray_master_of(m, g, &stray))
		return reconcile_promoted(m, g);
	n = model_node(m, stray.node_id);
	return node_promoted_before_restart(g, n, master) ||
		       (n->info.replicated_bytes > 0 &&
			strcmp(n->info.replid2, master->info.replid2) == 0)
		   ? n
		   : NULL;
}

/* Reports a manually promoted node early, so that its writes are read in time. Sentinels may demote
 * the node within a second of the original master's return. */
static void check_manual_promotion(const struct search *f, const struct group *g)
{
	const struct node *n = manually_promoted(f->m, g);
	struct divergence p = {g->deployment_id, g->id, .new_id = g->master_id,
			       .is_tentative = true};

	if (!n || !replid_is_set(n->info.replid2) || n->info.second_repl_offset <= 0)
		return;
	p.old_id = n->id;
	p.offset = n->info.second_repl_offset;
	memcpy(p.replid, n->info.replid, sizeof(p.replid));
	memcpy(p.shared_replid, n->info.replid2, sizeof(p.shared_replid));
	f->found(&p, f->owner);
}

static void check_group(const struct search *f, const struct group *g)
{
	const struct node *master = model_node(f->m, g->master_id), *promoted;
	struct stray_master stray;

	check_manual_promotion(f, g);
	if (stray_master_of(f->m, g, &stray)) {
		check_pair(f, g, model_node(f->m, stray.node_id),
			   model_node(f->m, stray.master_id));
		return;
	}
	promoted = master && node_says_master(master) ? promoted_in(f->m, g) : NULL;
	if (promoted && first_own_byte(promoted, master) > 0)
		check_pair(f, g, master, promoted);
}

/* --- clusters --------------------------------------------------------------------------------- */

static int compare_by_replid2(const void *a, const void *b)
{
	const struct node *const *one = a, *const *other = b;

	return strcmp((*one)->info.replid2, (*other)->info.replid2);
}

static int compare_with_replid2(const void *replid, const void *item)
{
	const struct node *const *n = item;

	return strcmp(replid, (*n)->info.replid2);
}

static int common_slots(const struct cluster_member *a, const struct cluster_member *b)
{
	int count = 0;

	for (size_t i = 0, k = 0; i < a->slot_count && k < b->slot_count;) {
		struct slot_range x = a->slots[i], y = b->slots[k];
		int first = x.first > y.first ? x.first : y.first,
		    last = x.last < y.last ? x.last : y.last;

		count += last >= first ? last - first + 1 : 0;
		i += x.last == last;
		k += y.last == last;
	}
	return count;
}

/* During a reshard, outdated reports overlap in a few slots. After a failover they do in most. */
static bool claim_same_slots(const struct node *a, const struct node *b)
{
	int common = a->member && b->member ? common_slots(a->member, b->member) : 0;

	return common > 0 && 2 * common > common_slots(a->member, a->member) &&
	       2 * common > common_slots(b->member, b->member);
}

/* CLUSTER RESET also turns a replica into a master, which may import keys and slots later. A
 * promotion sets the master flag and the slots together. A master that has lost its slots stays in
 * the group of the node that replaced it. */
bool divergence_has_left_shard(const struct node *successor, const struct node *old)
{
	const struct cluster_member *own = successor->member;

	if (!node_has_slots(successor))
		return successor->was_reset || successor->info.keys == 0 ||
		       (own && (own->flags & CFLAG_MASTER));
	if (!node_has_slots(old))
		return successor->group_id != old->group_id;
	return !claim_same_slots(successor, old);
}

/* True if `old` may have migrated its last slots to a node that has long been a master. */
static bool may_be_resharded(const struct node *successor, const struct node *old)
{
	const struct cluster_member *own = old->member;

	if (!own || !successor->member || !node_answers(old))
		return false;
	if (!node_has_slots(old))
		return own->self_claimed && (own->flags & CFLAG_MASTER);
	return own->self_ms < successor->member->claim_ms &&
	       successor->member->claim_ms - successor->role_ms > CLAIM_DELAY_MS;
}

bool divergence_is_false(const struct model *m, struct divergence *p, int64_t since_ms)
{
	const struct node *old = model_node(m, p->old_id), *next = model_node(m, p->new_id);

	if (!old || !next)
		return false;
	p->is_proven |= claim_same_slots(next, old);
	if (!node_says_master(old) || strcmp(old->info.replid, p->replid) != 0)
		return false;
	if (old->member && node_says_master(next))
		return !p->is_proven && divergence_has_left_shard(next, old);
	return node_says_replica(next) && server_was_linked(next) &&
	       strcmp(next->info.replid, p->replid) == 0 && next->info_at_ms > since_ms;
}

/* A former replica that was reset has the same replid2 as the one that replaced `old`. */
static void check_successors(const struct search *f, const struct node *old,
			     const struct node *const *successors, size_t count)
{
	for (size_t i = 0; i < count; i++) {
		const struct node *successor = successors[i];
		const struct group *g = model_group(f->m, successor->group_id);

		if (g && strcmp(successor->info.replid2, old->info.replid) == 0 &&
		    !divergence_has_left_shard(successor, old) && !may_be_resharded(successor, old))
			check_pair(f, g, old, successor);
	}
}

/* Finds replaced cluster masters by replication id, because the old and the new master may be
 * listed in different shards by now. Apart from CLUSTER RESET, a replica becomes a master only by
 * replacing its own master. */
static void check_cluster(const struct search *f, const struct deployment *d)
{
	const struct node **successors =
	    mem_alloc((d->member_count + 1) * sizeof(const struct node *));
	const struct node *n;
	size_t cursor = 0, count = 0;

	while ((n = model_next_member(f->m, d->id, &cursor)))
		if (node_says_master(n) && replid_is_set(n->info.replid2))
			successors[count++] = n;
	qsort(successors, count, sizeof(const struct node *), compare_by_replid2);
	for (cursor = 0; count > 0 && (n = model_next_member(f->m, d->id, &cursor));) {
		if (!node_says_master(n) && !divergence_master_is_unreachable(n, n->info.replid))
			continue;
		if (bsearch(n->info.replid, successors, count, sizeof(const struct node *),
			    compare_with_replid2))
			check_successors(f, n, successors, count);
	}
	free(successors);
}

void divergence_find(const struct model *m, void (*found)(const struct divergence *p, void *owner),
		     void *owner)
{
	const struct search f = {m, found, owner};

	FOR_EACH_DEPLOYMENT(d, m) {
		if (d->kind == KIND_CLUSTER)
			check_cluster(&f, d);
		else
			check_unreachable_masters(&f, d);
		for (size_t i = 0; d->kind != KIND_CLUSTER && i < d->group_count; i++)
			check_group(&f, d->groups[i]);
	}
}
