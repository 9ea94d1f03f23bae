/* Groups: a master and its replicas. Works out who follows whom and who belongs where, from what
 * the nodes say of themselves first, and from what their deployment says where they are silent. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "model/cluster/reset.h"
#include "model/alias.h"
#include "model/store.h"
#include "model/cluster/slots.h"
#include "model/sentinel/unlisted.h"
#include "model/change.h"
#include "model/phase.h"
#include "model/failover/manager.h"
#include "model/replication/stale_replica.h"

/* Longer chains of replicas than this are cycles. */
#define CHAIN_MAX 16
/* A second master in a plain set that nobody follows is a set of its own after this; or after the
 * second, shorter one, when the first master is well. */
#define ALONE_AFTER_MS   60000
#define ALONE_CONFIRM_MS 1000

/* Returns the link of the index that points to the group, or the NULL at the end of its chain. */
static struct group **index_link(const struct model *m, uint32_t id)
{
	struct group **link = &m->groups[id % GROUP_BUCKETS];
	while (*link != NULL && (*link)->id != id)
		link = &(*link)->next_in_bucket;
	return link;
}

struct group *group_get(const struct model *m, uint32_t id)
{
	return *index_link(m, id);
}

void group_index(struct model *m, struct group *g)
{
	g->next_in_bucket = NULL;
	*index_link(m, g->id) = g;
}

void group_free(struct model *m, struct group *g)
{
	struct group **link = index_link(m, g->id);
	if (*link == g)
		*link = g->next_in_bucket;
	free(g->member_ids);
	for (size_t i = 0; i < g->view_count; i++)
		view_release(&g->views[i]);
	free(g->views);
	free(g->replicas);
	free(g->peers);
	free(g->probe);
	free(g->peaks);
	free(g->kept);
	free(g->judged);
	free(g->problem_log.items);
	free(g);
}

/* --- the groups of a deployment, by name ------------------------------------------------------ */

static size_t group_position(const struct deployment *d, const char *name, bool *found)
{
	size_t low = 0, high = d->group_count;
	while (low < high) {
		size_t middle = low + (high - low) / 2;
		int order = strcmp(d->groups[middle]->name, name);
		if (order == 0) {
			*found = true;
			return middle;
		}
		if (order < 0)
			low = middle + 1;
		else
			high = middle;
	}
	*found = false;
	return low;
}

struct group *group_find(struct deployment *d, const char *name)
{
	bool found;
	size_t at = group_position(d, name, &found);
	return found ? d->groups[at] : NULL;
}

static struct group *group_insert(struct model *m, struct deployment *d, size_t at)
{
	d->groups = mem_grow(d->groups, &d->group_cap, d->group_count + 1, sizeof(*d->groups));
	memmove(&d->groups[at + 1], &d->groups[at], (d->group_count - at) * sizeof(*d->groups));
	struct group *g = mem_alloc(sizeof(*g));
	d->groups[at] = g;
	d->group_count++;
	g->id = ++m->next_group_id;
	g->deployment_id = d->id;
	group_index(m, g);
	return g;
}

struct group *group_obtain(struct model *m, struct deployment *d, const char *name)
{
	bool found;
	size_t at = group_position(d, name, &found);
	if (found)
		return d->groups[at];
	struct group *g = group_insert(m, d, at);
	text_format(g->name, sizeof(g->name), "%s", name);
	m->changed |= TOPIC_TOPOLOGY;
	d->regroup = true;
	return g;
}

const struct group *model_group(const struct model *m, uint32_t id)
{
	return group_get(m, id);
}

const struct group *model_monitored_group(const struct model *m, uint32_t deployment_id, const char *name)
{
	struct deployment *d = deployment_get(m, deployment_id);
	return d != NULL && d->kind == KIND_SENTINEL ? group_find(d, name) : NULL;
}

uint64_t group_revision(const struct model *m, const struct group *g)
{
	return 1 + (g->member_change > m->state_change ? g->member_change : m->state_change);
}

/* The group by an id of before; NULL when it was another deployment's. */
static struct group *group_by_id(const struct model *m, const struct deployment *d, uint32_t id)
{
	struct group *g = group_get(m, id);
	return g != NULL && g->deployment_id == d->id ? g : NULL;
}

void group_member_add(struct model *m, struct group *g, struct node *n)
{
	(void)m;
	*MEM_APPEND(g->member_ids, g->member_count, g->member_cap) = n->id;
	n->group_id = g->id;
}

/* --- regrouping -------------------------------------------------------------------------------- */

/* Whom a node follows, by its own last word. */
static uint32_t own_upstream(const struct model *m, const struct node *n)
{
	/* Not polled yet, or its master's name is ambiguous: use the master that lists it. */
	if (n->info_at_ms == 0 || alias_is_taken(m, n, &n->info))
		return model_node_resolve(m, n->listed_by);
	if (n->info.role != ROLE_REPLICA)
		return 0;
	const struct node *up = node_by_addr(m, &n->info.master);
	return up != NULL && up != n ? up->id : 0;
}

static int compare_addr(const struct endpoint *a, const struct endpoint *b)
{
	int order = strcmp(a->host, b->host);
	return order != 0 ? order : (int)a->port - (int)b->port;
}

struct sort_entry {
	struct endpoint addr;
	uint32_t id;
};

static int compare_entries(const void *a, const void *b)
{
	return compare_addr(&((const struct sort_entry *)a)->addr,
			    &((const struct sort_entry *)b)->addr);
}

/* Master first, then by address, so that rows keep their place. */
static void sort_members(const struct model *m, struct group *g)
{
	size_t first = 0;
	for (size_t i = 0; i < g->member_count; i++) {
		if (g->member_ids[i] != g->master_id)
			continue;
		g->member_ids[i] = g->member_ids[0];
		g->member_ids[0] = g->master_id;
		first = 1;
		break;
	}
	size_t rest = g->member_count - first;
	if (rest < 2)
		return;
	struct sort_entry *entries = mem_alloc(rest * sizeof(*entries));
	for (size_t i = 0; i < rest; i++) {
		const struct node *n = node_get(m, g->member_ids[first + i]);
		entries[i].id = g->member_ids[first + i];
		if (n != NULL)
			entries[i].addr = n->addr;
	}
	qsort(entries, rest, sizeof(*entries), compare_entries);
	for (size_t i = 0; i < rest; i++)
		g->member_ids[first + i] = entries[i].id;
	free(entries);
}

/* Puts the nodes without a group into that of whom they follow, over any chain. */
static void adopt_followers(struct model *m, struct deployment *d)
{
	for (size_t i = 0; i < d->member_count; i++) {
		struct node *n = member_at(m, d, i);
		if (n->is_sentinel || n->group_id != 0)
			continue;
		const struct node *up = n;
		for (int step = 0; step < CHAIN_MAX && up != NULL && up->group_id == 0; step++)
			up = node_get(m, up->upstream_id);
		struct group *g = up != NULL ? group_by_id(m, d, up->group_id) : NULL;
		if (g != NULL)
			group_member_add(m, g, n);
	}
}

static void clear_groups(struct model *m, struct deployment *d)
{
	for (size_t i = 0; i < d->group_count; i++)
		d->groups[i]->member_count = 0;
	for (size_t i = 0; i < d->member_count; i++) {
		struct node *n = member_at(m, d, i);
		n->group_id = n->also_listed_in = 0;
		n->upstream_id = n->is_sentinel ? 0 : own_upstream(m, n);
	}
}

static void drop_group(struct model *m, struct deployment *d, size_t at)
{
	m->listener->group_goes(m, d->groups[at], NULL);
	/* What a Sentinel no longer watches is in no group, but still there. */
	for (size_t i = 0; i < d->groups[at]->member_count; i++) {
		struct node *n = node_get(m, d->groups[at]->member_ids[i]);
		if (n != NULL)
			n->group_id = 0;
	}
	group_free(m, d->groups[at]);
	memmove(&d->groups[at], &d->groups[at + 1],
		(d->group_count - at - 1) * sizeof(*d->groups));
	d->group_count--;
}

/* A cluster's shard or a plain set keeps its group over a failover: whoever leads now is the one
 * that was a member of it. */
static struct group *group_for_master(struct model *m, struct deployment *d, struct node *master,
				      uint32_t old_group_id)
{
	char name[ENDPOINT_TEXT_BYTES];
	endpoint_format(&master->addr, name);
	struct group *g = group_by_id(m, d, old_group_id);
	if (g == NULL || g->member_count > 0)
		g = group_insert(m, d, d->group_count);
	g->master_id = master->id;
	text_format(g->name, sizeof(g->name), "%s", name);
	master->upstream_id = 0;
	group_member_add(m, g, master);
	return g;
}

static int group_order(const void *a, const void *b)
{
	const struct group *x = *(struct group *const *)a, *y = *(struct group *const *)b;
	if (x->first_slot != y->first_slot)
		return x->first_slot < y->first_slot ? -1 : 1;
	return strcmp(x->name, y->name);
}

static unsigned first_slot(const struct model *m, const struct group *g)
{
	const struct node *n = node_get(m, g->master_id);
	bool has_slots = n != NULL && n->member != NULL && n->member->slot_count > 0;
	return has_slots ? n->member->slots[0].first : SLOT_COUNT;
}

/* Nodes that own a slot by the map, by their place in the deployment. A claim alone is not enough: for
 * a moment the old and the new master both make it, and the higher epoch wins. Owned by the caller. */
static bool *slot_owners(const struct model *m, const struct deployment *d)
{
	bool *owns = mem_alloc((d->member_count + 1) * sizeof(*owns));
	for (unsigned slot = 0; d->cluster != NULL && slot < SLOT_COUNT; slot++) {
		if (slot > 0 && d->cluster->owner[slot] == d->cluster->owner[slot - 1])
			continue;
		uint32_t owner = model_node_resolve(m, slot_owner(d, slot));
		size_t at = deployment_member_place(d, owner);
		if (at < d->member_count && d->member_ids[at] == owner)
			owns[at] = true;
	}
	return owns;
}

static bool is_followed(const struct model *m, const struct deployment *d, const struct node *n)
{
	for (size_t i = 0; i < d->member_count; i++)
		if (member_at(m, d, i)->upstream_id == n->id)
			return true;
	return false;
}

static void take_upstreams_of_members(struct model *m, struct deployment *d)
{
	for (size_t i = 0; i < d->member_count; i++) {
		struct node *n = member_at(m, d, i);
		if (n->member == NULL || n->member->master_id[0] == '\0')
			continue;
		const struct node *up = node_by_key(m, "cluster:", n->member->master_id);
		/* A replica stays in the shard of a master that announces another node's address. */
		bool dials_announced = up != NULL && up->member != NULL && n->info.role == ROLE_REPLICA &&
				       endpoint_equal(&up->member->own_addr, &n->info.master);
		if (n->upstream_id == 0 || dials_announced)
			n->upstream_id = up != NULL && up != n ? up->id : 0;
	}
}

static bool has_failed(const struct node *n)
{
	return n->said_down && !node_replies(n);
}

/* Whether a member has replicas that have not failed, by its place in the deployment. Owned by the caller. */
static bool *followed_members(const struct model *m, const struct deployment *d)
{
	bool *followed = mem_alloc((d->member_count + 1) * sizeof(*followed));
	for (size_t i = 0; i < d->member_count; i++) {
		uint32_t up = has_failed(member_at(m, d, i)) ? 0 : member_at(m, d, i)->upstream_id;
		size_t at = up != 0 ? deployment_member_place(d, up) : d->member_count;
		if (at < d->member_count && d->member_ids[at] == up)
			followed[at] = true;
	}
	return followed;
}

/* CLUSTER NODES keeps calling it master until it is back: its slots went to the replica that was
 * promoted, and whose group it was in nobody says any more. */
static bool is_dead_ex_master(const struct node *n)
{
	return node_is_former_master(n) && has_failed(n);
}

static void regroup_cluster(struct model *m, struct deployment *d, const uint32_t *old_groups)
{
	bool *owns = slot_owners(m, d);
	take_upstreams_of_members(m, d);
	bool *followed = NULL;
	/* A master that still has slots was not replaced, also where one of its replicas has some now. */
	for (size_t i = 0; i < d->member_count; i++) {
		struct node *n = member_at(m, d, i);
		const struct group *g = owns[i] ? group_by_id(m, d, old_groups[i]) : NULL;
		if (g != NULL && g->master_id == n->id && n->member != NULL && (n->member->flags & CFLAG_MASTER))
			group_for_master(m, d, n, old_groups[i]);
	}
	/* Masters with slots first: they lead the group that they were in. Its flags may lag behind the map. */
	for (int with_slots = 1; with_slots >= 0; with_slots--) {
		if (with_slots == 0)
			followed = followed_members(m, d);
		for (size_t i = 0; i < d->member_count; i++) {
			struct node *n = member_at(m, d, i);
			if (n->group_id != 0 || node_is_detached_target(m, n) ||
			    n->member == NULL || (!owns[i] && !(n->member->flags & CFLAG_MASTER)) ||
			    owns[i] != (with_slots == 1))
				continue;
			struct group *g = group_by_id(m, d, old_groups[i]);
			/* A deposed master stays where it was. */
			if (with_slots == 0 && g != NULL && g->member_count > 0 &&
			    (n->was_reset || !node_says_master(n) || !node_has_rejoined(m, n))) {
				group_member_add(m, g, n);
				continue;
			}
			if (with_slots == 1 || !is_dead_ex_master(n) || followed[i])
				group_for_master(m, d, n, old_groups[i]);
		}
	}
	free(owns);
	free(followed);
	adopt_followers(m, d);
}

/* REPLICAOF NO ONE on purpose: a former replica that says master, feeds nobody, and that nobody names.
 * It is then simply another master, with a group of its own, and no danger to this one. But the same
 * shows for a moment in the middle of a failover: it must have stood so for a while, or the group's
 * master be well and know of no failover. Two masters with replicas each, or under Sentinels, are a
 * split and stay together. */
static bool stands_alone(const struct model *m, const struct deployment *d, const struct group *g,
			 const struct node *n)
{
	const struct node *master = node_get(m, g->master_id);
	const struct node *successor;
	if (!node_says_master(n) || n->info.replica_count > 0 || master == n || is_followed(m, d, n) ||
	    (n->id == g->led_by && info_loads_files(&n->info)) || m->listener->was_replaced_by(m, n, &successor))
		return false;
	/* A failover manager allows one master. */
	if (deployment_has_manager_tool(m, d))
		return false;
	if (m->now_ms - n->role_ms >= ALONE_AFTER_MS)
		return true;
	/* replication.c:failoverCommand: the master steps down before the replica is told to lead. */
	return master != NULL && node_says_master(master) &&
	       master->info_at_ms - n->role_ms >= ALONE_CONFIRM_MS &&
	       (master->info.failover_state[0] == '\0' ||
		strcmp(master->info.failover_state, "no-failover") == 0);
}

void deployment_look_for_loners(struct model *m, struct deployment *d)
{
	if (d->kind == KIND_SENTINEL)
		groups_look_for_masters(m, d);
	for (size_t i = 0; d->kind == KIND_REPLICATION && i < d->group_count; i++) {
		const struct group *g = d->groups[i];
		for (size_t k = 0; k < g->member_count && !d->regroup; k++) {
			const struct node *n = node_get(m, g->member_ids[k]);
			d->regroup = n != NULL && n->id != g->master_id && stands_alone(m, d, g, n);
		}
	}
}

enum lead_rank { LEADS_OTHERS, LED_BEFORE, LEADS_ITSELF, LEADS_NO_MORE, LEAD_RANKS };

/* Returns since when the master serves no client and cannot be demoted, or 0. */
static int64_t out_of_service_ms(const struct node *n)
{
	if (n->link.lost_ms != 0)
		return n->link.lost_ms;
	if (node_refusal(n, ASK_INFO) != NULL && node_refusal(n, ASK_INFO)->error == ERROR_BUSY)
		return n->info_at_ms != 0 ? n->info_at_ms : n->link.since_ms;
	return info_loads_files(&n->info) ? n->link.since_ms : 0;
}

/* A master that is gone, to its replicas as well, and one of them was promoted: in a plain set only an operator
 * does that. */
static bool is_succeeded(const struct model *m, const struct deployment *d, const struct node *n,
			 uint32_t old_group_id, const uint32_t *old_groups)
{
	const struct node *successor;
	bool succeeded = false;
	/* Back again, its last word is of before. */
	if (m->listener->was_replaced_by(m, n, &successor) &&
	    (node_says_master(successor) ||
	     (successor->info.role != ROLE_REPLICA && (!node_answers(n) || answer_of(successor) != ANSWER_GONE))))
		return true;
	int64_t lost_ms = out_of_service_ms(n);
	if (lost_ms == 0 || old_group_id == 0)
		return false;
	for (size_t i = 0; i < d->member_count; i++) {
		const struct node *other = member_at(m, d, i);
		if (other->upstream_id == n->id && node_answers(other) && other->info.master_link_up == 1)
			return false;
		succeeded |= other != n && old_groups[i] == old_group_id && node_says_master(other) &&
			     other->role_ms > lost_ms;
	}
	return succeeded;
}

/* Who has followers goes first, then who led the group before: a replica that was made a master must
 * not take the group along. */
static enum lead_rank lead_rank(const struct model *m, const struct deployment *d,
				const struct node *n, uint32_t old_group_id, const uint32_t *old_groups)
{
	const struct group *g = group_by_id(m, d, old_group_id);
	if (is_succeeded(m, d, n, old_group_id, old_groups))
		return LEADS_NO_MORE;
	if (n->info_at_ms != 0 && n->info.replica_count > 0)
		return LEADS_OTHERS;
	return g != NULL && g->master_id == n->id && node_says_master(n) ? LED_BEFORE : LEADS_ITSELF;
}

/* It belongs to the one that took over, wherever it was before that was known. */
static struct group *successors_group(const struct model *m, const struct deployment *d, const struct node *n)
{
	const struct node *successor;
	return m->listener->was_replaced_by(m, n, &successor) ? group_by_id(m, d, successor->group_id) : NULL;
}

static size_t count_followers(const struct model *m, const struct deployment *d, const struct node *n)
{
	size_t count = 0;
	for (size_t i = 0; i < d->member_count; i++)
		count += member_at(m, d, i)->upstream_id == n->id;
	return count;
}

static bool has_stepped_down(const struct model *m, const struct node *n)
{
	return m->rules >= RULES_1_8 && strcmp(n->info.failover_state, "failover-in-progress") == 0;
}

/* FAILOVER accepts only a replica as its target. It counts as one until it reports, or another server follows it. */
static void infer_failover_targets(struct model *m, const struct deployment *d)
{
	for (size_t i = 0; i < d->member_count; i++) {
		const struct node *n = member_at(m, d, i);
		struct node *target = has_stepped_down(m, n) ? node_get(m, n->upstream_id) : NULL;
		if (target != NULL && target->info_at_ms == 0 && target->upstream_id == 0 &&
		    count_followers(m, d, target) == 1)
			target->upstream_id = n->id;
	}
}

/* Finds the former master in a ring of replicas above n: the one in a FAILOVER, else the most followed; of equal ones n. */
static struct node *ring_head(const struct model *m, const struct deployment *d, struct node *n)
{
	struct node *head = n, *up = n;
	size_t most = 0;
	for (int step = 0; step < 2 * CHAIN_MAX && up != NULL && up->group_id == 0; step++) {
		if (step >= CHAIN_MAX && has_stepped_down(m, up))
			return up;
		size_t count = step < CHAIN_MAX ? 0 : 2 * count_followers(m, d, up) + (up == n);
		if (count > most) {
			head = up;
			most = count;
		}
		up = node_get(m, up->upstream_id);
	}
	return head;
}

/* In the middle of a failover two nodes may each say that they follow the other, and for good where it was broken off:
 * who led goes on. */
static void place_without_root(struct model *m, struct deployment *d, struct node *n, uint32_t old_group_id)
{
	struct group *g = group_by_id(m, d, old_group_id);
	const struct node *peer = g == NULL || g->member_count == 0 ? manager_placed_peer(m, n) : NULL;
	if (peer != NULL)
		g = group_by_id(m, d, peer->group_id);
	struct node *lead = g == NULL ? n : g->member_count == 0 ? node_get(m, g->master_id) : NULL;
	/* The master has joined another group, and takes its silent members along. */
	if (lead != NULL && lead->group_id != 0 && node_is_unresponsive(n))
		g = group_by_id(m, d, lead->group_id);
	if (lead != NULL && lead->group_id == 0) {
		group_for_master(m, d, ring_head(m, d, lead), old_group_id);
		adopt_followers(m, d);
	}
	if (n->group_id == 0 && g != NULL)
		group_member_add(m, g, n);
	else if (n->group_id == 0)
		group_for_master(m, d, n, 0);
}

/* True for a member that only its report from before an outage makes a root: an old master, or the replica of a server that has left. */
static bool is_outdated_root(const struct model *m, const struct deployment *d, const struct node *n,
			     uint32_t old_group_id)
{
	const struct group *g = group_by_id(m, d, old_group_id);
	const struct node *master = g != NULL ? node_get(m, g->master_id) : NULL;
	if (master == NULL || master == n || n->info_at_ms == 0)
		return false;
	if (!node_is_unresponsive(n) && n->info_at_ms >= n->link.since_ms)
		return false;
	for (size_t i = 0; i < d->member_count; i++)
		if (member_at(m, d, i)->upstream_id == n->id && node_answers(member_at(m, d, i)))
			return false;
	/* A master that its replicas have just named has sent no report yet. */
	return n->info_at_ms < master->info_at_ms || n->info_at_ms < master->joined_ms;
}

/* Roots of the replication trees lead; a node whose master nobody can name leads itself. */
static void regroup_replication(struct model *m, struct deployment *d, const uint32_t *old_groups)
{
	infer_failover_targets(m, d);
	for (enum lead_rank rank = LEADS_OTHERS; rank < LEAD_RANKS; rank++) {
		for (size_t i = 0; i < d->member_count; i++) {
			struct node *n = member_at(m, d, i);
			if (n->group_id != 0 || n->is_sentinel || n->upstream_id != 0 || node_awaits_manager(m, n) ||
			    node_is_stale_replica(n) || is_outdated_root(m, d, n, old_groups[i]) ||
			    lead_rank(m, d, n, old_groups[i], old_groups) != rank)
				continue;
			struct group *g = rank == LEADS_NO_MORE ? successors_group(m, d, n) : NULL;
			if (g == NULL)
				g = group_by_id(m, d, old_groups[i]);
			/* No failover is recorded for a master that was never seen. */
			if (rank == LEADS_NO_MORE && g != NULL && g->member_count > 0 && n->info_at_ms == 0) {
				n->replaced_by = g->master_id;
				n->replaced_ms = m->now_ms;
			}
			/* Two of one set both say master with replicas: for one round of a failover,
			 * or for good in a split. It stays one set, seen whole. */
			if (g != NULL && g->member_count > 0 && !stands_alone(m, d, g, n)) {
				group_member_add(m, g, n);
				continue;
			}
			group_for_master(m, d, n, old_groups[i]);
		}
		stale_replicas_place(m, d);
		adopt_followers(m, d);
	}
	for (size_t i = 0; i < d->member_count; i++) {
		struct node *n = member_at(m, d, i);
		if (!n->is_sentinel && n->group_id == 0)
			place_without_root(m, d, n, old_groups[i]);
	}
}

#define CLUSTER_PREFIX "cluster "

const char *deployment_name_without_kind(const char *name)
{
	return text_starts_with(name, CLUSTER_PREFIX) ? name + strlen(CLUSTER_PREFIX) : name;
}

static void name_deployment(struct model *m, struct deployment *d)
{
	const struct group *first = d->group_count > 0 ? d->groups[0] : NULL;
	char name[sizeof(d->name)];
	text_format(name, sizeof(name), "%s", d->name);
	if (d->named || d->name_settled)
		return;
	if (d->kind == KIND_SENTINEL && d->group_count == 1)
		text_format(d->name, sizeof(d->name), "%s", first->name);
	else if (d->kind == KIND_SENTINEL && d->group_count > 1)
		text_format(d->name, sizeof(d->name), "%s and %zu more", first->name,
			 d->group_count - 1);
	else if (d->kind == KIND_CLUSTER && first != NULL)
		text_format(d->name, sizeof(d->name), CLUSTER_PREFIX "%s", deployment_name_without_kind(name));
	/* The master may change; what scripts and logs call the deployment does not, also not in the next
	 * run: it is called by the target that was given. */
	d->name_settled = d->complete_ms != 0 && first != NULL &&
			  (d->kind == KIND_CLUSTER || d->kind == KIND_REPLICATION);
	(void)m;
}

/* A renamed master keeps its wanted number of replicas. */
static void pass_on_redundancy(const struct deployment *d, const struct group *from)
{
	if (!from->redundancy.is_known || from->redundancy.is_configured)
		return;
	for (size_t i = 0; i < d->group_count; i++) {
		struct group *to = d->groups[i];
		if (to != from && to->master_id == from->master_id && !to->redundancy.is_configured)
			to->redundancy = from->redundancy;
	}
}

/* Runs before the members are placed, so that they are free to join another group. */
static void empty_unmonitored_groups(const struct deployment *d)
{
	for (size_t i = d->group_count; i-- > 0;) {
		if (d->groups[i]->view_count > 0)
			continue;
		pass_on_redundancy(d, d->groups[i]);
		d->groups[i]->replica_count = 0;
	}
}

void deployment_regroup(struct model *m, struct deployment *d)
{
	uint32_t *old_groups = mem_alloc((d->member_count + 1) * sizeof(*old_groups));
	m->scope = d->profile;
	for (size_t i = 0; i < d->member_count; i++)
		old_groups[i] = member_at(m, d, i)->group_id;
	clear_groups(m, d);
	if (d->kind == KIND_SENTINEL) {
		if (m->rules >= RULES_1_6)
			empty_unmonitored_groups(d);
		groups_place_listed(m, d);
		groups_place_unlisted(m, d, old_groups);
		stale_replicas_place(m, d);
		adopt_followers(m, d);
	} else if (d->kind == KIND_CLUSTER)
		regroup_cluster(m, d, old_groups);
	else if (d->kind == KIND_REPLICATION)
		regroup_replication(m, d, old_groups);
	free(old_groups);
	for (size_t i = d->group_count; i-- > 0;) {
		struct group *g = d->groups[i];
		bool empty = d->kind == KIND_SENTINEL ? g->view_count == 0 : g->member_count == 0;
		/* Its replicas stay when a master leaves that nobody lists any more. */
		const struct node *master = node_get(m, g->master_id);
		g->master_id = master != NULL ? master->id : 0;
		/* Sentinels' groups are found by name, so they must lie in that order. */
		g->first_slot = d->kind == KIND_CLUSTER ? first_slot(m, g) : SLOT_COUNT;
		if (empty)
			drop_group(m, d, i);
		else
			sort_members(m, g);
	}
	mem_sort(d->groups, d->group_count, sizeof(*d->groups), group_order);
	cluster_letter_shards(d);
	for (size_t i = 0; i < d->group_count; i++) {
		struct node *master = node_get(m, d->groups[i]->master_id);
		if (master != NULL && master != node_get(m, d->groups[i]->led_by))
			change_note(m, master);
		m->listener->master_changed(m, d->groups[i]);
	}
	name_deployment(m, d);
}

const struct node *group_next_member(const struct model *m, const struct group *g, size_t *cursor)
{
	const struct node *n = NULL;
	while (n == NULL && g != NULL && *cursor < g->member_count)
		n = node_get(m, g->member_ids[(*cursor)++]);
	return n;
}
