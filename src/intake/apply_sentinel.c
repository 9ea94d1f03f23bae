/* SENTINEL MASTERS, REPLICAS and SENTINELS: each Sentinel's word, kept apart from the others'. */
#include <stdlib.h>
#include <string.h>

#include "model/sentinel/agreement_fields.h"
#include "intake/departures.h"
#include "model/sentinel/sides.h"
#include "model/store.h"
#include "model/route.h"
#include "model/address.h"
#include "model/alias.h"

static void bound_instance(struct sentinel_instance *f)
{
#define X(kind, member, name) bound_number(&f->member);
	INSTANCE_NUMBERS(X)
#undef X
}

/* A merged node may leave two views of one Sentinel behind. */
static void views_compact(struct model *m, struct group *g, uint32_t sentinel_id)
{
	size_t kept = 0;
	for (size_t i = 0; i < g->view_count; i++) {
		uint32_t id = model_node_resolve(m, g->views[i].sentinel_id);
		if (id == 0 || (id == sentinel_id && g->views[i].sentinel_id != id)) {
			view_release(&g->views[i]);
			continue;
		}
		g->views[kept++] = g->views[i];
	}
	g->view_count = kept;
}

void group_judge_master_down(struct model *m, struct group *g)
{
	const struct sentinel_view *best = group_best_view(g);
	const struct node *named = best != NULL ? group_named(m, g, best) : NULL;
	struct node *n = named != NULL ? node_get(m, named->id) : NULL;
	if (n == NULL)
		return;
	bool down = false;
	for (size_t i = 0; i < g->view_count && !down; i++) {
		const struct sentinel_view *v = &g->views[i];
		const struct node *sentinel = node_get(m, v->sentinel_id);
		down = (v->facts.flags & SFLAG_S_DOWN) && v->switched_ms == 0 &&
		       sentinel != NULL && sentinel->link.state == LINK_UP &&
		       model_same_node(m, g->deployment_id, &v->facts.addr, &best->facts.addr);
	}
	node_set_said_down(m, n, down, 0);
}

/* In what agreement is about. */
static bool says_otherwise(const struct sentinel_instance *a, const struct sentinel_instance *b)
{
	return !endpoint_equal(&a->addr, &b->addr) || a->config_epoch != b->config_epoch ||
	       a->flags != b->flags || a->quorum != b->quorum ||
	       a->num_other_sentinels != b->num_other_sentinels || a->num_slaves != b->num_slaves ||
	       a->down_after_ms != b->down_after_ms ||
	       a->failover_timeout_ms != b->failover_timeout_ms ||
	       a->parallel_syncs != b->parallel_syncs;
}

static void apply_master(struct model *m, struct node *sentinel, const struct sentinel_instance *f)
{
	/* First: a master at a known address may draw two deployments together, and the groups of one
	 * of them go. */
	if (endpoint_is_set(&f->addr)) {
		struct node *n = node_obtain(m, sentinel->deployment_id, &f->addr, false);
		route_report_conflict(m, sentinel, n, f, ASK_SENTINEL_MASTERS);
		way_listed(m, route_follow_name(m, sentinel, n, f), f);
	}
	struct deployment *d = deployment_get(m, sentinel->deployment_id);
	if (d == NULL)
		return;
	struct group *g = group_obtain(m, d, f->name);
	views_compact(m, g, sentinel->id);
	struct sentinel_view *v = group_view_obtain(m, g, sentinel);
	bool first = v->at_ms == 0;
	if (first || !endpoint_equal(&v->facts.addr, &f->addr) || v->switched_ms != 0 ||
	    v->facts.config_epoch != f->config_epoch)
		d->regroup = true;
	/* disconnected alone comes and goes for 100 ms at every reconnect: no news. */
	uint32_t quiet = SFLAG_DISCONNECTED;
	if (first || (v->facts.flags & ~quiet) != (f->flags & ~quiet) ||
	    v->facts.quorum != f->quorum || strcmp(v->facts.failover_state, f->failover_state) != 0)
		m->changed |= TOPIC_HEALTH;
	struct sentinel_instance facts = *f;
	bound_instance(&facts);
	/* Valkey 9 flags a responding master for one tick when a failover is requested. */
	if (f->flags & SFLAG_FORCE_FAILOVER && !(v->facts.flags & SFLAG_S_DOWN) && f->last_ok_ping_reply_ms < f->down_after_ms)
		facts.flags &= ~(uint32_t)SFLAG_S_DOWN;
	/* sentinel.c:sentinelResetMasterAndChangeAddress, of which the message did not come. */
	if (!first && !endpoint_equal(&v->facts.addr, &f->addr))
		v->freed_ms = m->now_ms;
	if (!first && v->facts.quorum != facts.quorum)
		v->ckquorum_at_ms = 0; /* that reply was about the old quorum */
	bool news = first || v->switched_ms != 0 || says_otherwise(&v->facts, &facts);
	v->facts = facts;
	v->at_ms = m->now_ms;
	v->switched_ms = 0;
	d->regroup |= v->is_outvoted;
	v->is_outvoted = false;
	group_claim_master(m, g);
	if (news)
		group_judge_agreement(m, g);
	group_say_agreement(m, g);
	if (!v->is_foreign)
		failovers_leader_state(m, g, sentinel, f);
	group_judge_master_down(m, g);
}

static bool watches_any(const struct deployment *d, uint32_t sentinel_id)
{
	for (size_t i = 0; i < d->group_count; i++)
		if (group_view(d->groups[i], sentinel_id))
			return true;
	return false;
}

static void release_claim(struct model *m, struct node *n, uint32_t sentinel_id)
{
	if (n != NULL && model_node_resolve(m, n->said_down_by) == sentinel_id)
		node_set_said_down(m, n, false, sentinel_id);
}

/* Who no longer watches a group takes back nothing of what it said of its nodes: that goes too. */
static void release_claims(struct model *m, struct deployment *d, struct group *g,
			   uint32_t sentinel_id)
{
	for (size_t i = 0; i < g->member_count; i++)
		release_claim(m, node_get(m, g->member_ids[i]), sentinel_id);
	for (size_t i = 0; i < g->replica_count; i++)
		release_claim(m, node_get(m, g->replicas[i].node_id), sentinel_id);
	/* Its peers it may know from other groups as well. */
	for (size_t i = 0; i < g->peer_count && !watches_any(d, sentinel_id); i++)
		release_claim(m, node_get(m, g->peers[i].node_id), sentinel_id);
	struct node *master = node_get(m, g->master_id);
	if (g->view_count > 0)
		group_judge_master_down(m, g);
	else if (master != NULL && master->said_down_by == 0)
		node_set_said_down(m, master, false, 0);
}

/* What this Sentinel no longer watches. */
static void drop_unlisted_views(struct model *m, struct deployment *d, uint32_t sentinel_id)
{
	for (size_t i = 0; i < d->group_count; i++) {
		struct group *g = d->groups[i];
		size_t kept = 0;
		for (size_t k = 0; k < g->view_count; k++) {
			if (g->views[k].sentinel_id == sentinel_id && g->views[k].at_ms != m->now_ms) {
				view_release(&g->views[k]);
				continue;
			}
			g->views[kept++] = g->views[k];
		}
		if (kept == g->view_count)
			continue;
		g->view_count = kept;
		release_claims(m, d, g, sentinel_id);
		d->regroup = true;
		m->changed |= TOPIC_HEALTH;
	}
}

static struct deployment *listing(struct model *m, struct node *sentinel)
{
	struct deployment *d = deployment_get(m, sentinel->deployment_id);
	if (d == NULL)
		return NULL;
	deployment_set_kind(m, d, KIND_SENTINEL);
	d->listed_ms = m->now_ms;
	return d;
}

static bool is_in_dispute(const struct model *m, const struct deployment *d)
{
	for (size_t i = 0; i < d->group_count; i++)
		if (group_has_sides(m, d->groups[i]))
			return true;
	return false;
}

void apply_sentinel_masters(struct model *m, const struct observation *obs, struct node *n)
{
	struct deployment *d = listing(m, n);
	m->changed |= TOPIC_VALUES;
	for (size_t i = 0; d != NULL && i < obs->u.list->count; i++)
		apply_master(m, n, &obs->u.list->items[i]);
	d = deployment_get(m, n->deployment_id);
	if (d == NULL)
		return;
	bool is_first = n->masters_at_ms == 0;
	n->claimed_ms = n->masters_at_ms = m->now_ms;
	n->masters_listed = (int64_t)obs->u.list->count;
	drop_unlisted_views(m, d, n->id);
	/* A common server may have joined two deployments that each had a node for this Sentinel. */
	bool may_have_twin = m->rules >= RULES_1_7 && node_by_key(m, "sentinel:", n->sentinel_id) != n;
	if (is_first || may_have_twin || is_in_dispute(m, d))
		sentinel_match_id(m, n);
}

/* A switch shows in everybody's next reply; a Sentinel that fell silent after its +switch-master must
 * not stand before the others for ever. */
#define SWITCH_STANDS_MS 10000

/* A Sentinel that no longer answers cannot withdraw its report that a server is down. */
static void drop_orphaned_reports(struct model *m, const struct group *g)
{
	for (size_t i = 0; i < g->member_count; i++) {
		struct node *n = node_get(m, g->member_ids[i]);
		if (node_replies(n))
			node_set_said_down(m, n, false, 0);
	}
	for (size_t i = 0; i < g->peer_count; i++) {
		struct node *n = node_get(m, g->peers[i].node_id);
		if (node_rejects_us(n))
			node_set_said_down(m, n, false, 0);
	}
}

void group_expire(struct model *m, struct group *g)
{
	if (g->view_count > 0 && group_sentinels_reachable(m, g) == 0)
		drop_orphaned_reports(m, g);
	for (size_t i = 0; i < g->view_count; i++) {
		if (g->views[i].switched_ms == 0 ||
		    m->now_ms - g->views[i].switched_ms <= SWITCH_STANDS_MS)
			continue;
		g->views[i].switched_ms = 0;
		deployment_get(m, g->deployment_id)->regroup = true;
	}
}

/* Which of two entries for one node tells how it is: one that is well, since a name that leads nowhere
 * does not make the server down; else the later. */
static bool tells_more(const struct member_view *a, const struct member_view *b)
{
	const uint32_t bad = SFLAG_S_DOWN | SFLAG_O_DOWN | SFLAG_DISCONNECTED;
	if (a->at_ms != b->at_ms)
		return a->at_ms > b->at_ms;
	return !(a->facts.flags & bad) && (b->facts.flags & bad);
}

static struct member_view *member_note(const struct model *m, struct member_view **list,
				       size_t *count, size_t *cap, uint32_t node_id,
				       uint32_t sentinel_id, const struct sentinel_instance *f)
{
	struct member_view *v = member_view_obtain(list, count, cap, node_id);
	struct member_view said = { .node_id = node_id, .sentinel_id = sentinel_id,
				    .at_ms = m->now_ms, .facts = listed_facts_of(f) };
#define X(kind, member, name) bound_number(&said.facts.member);
	LISTED_NUMBERS(X)
#undef X
	/* Twice in one list: by its name and by its address. */
	if (v->sentinel_id != sentinel_id || v->facts.addr_digest == said.facts.addr_digest ||
	    !tells_more(v, &said))
		*v = said;
	return v;
}

/* A Sentinel's own list is what it said last, whole. */
static void members_trim(const struct model *m, struct member_view *list, size_t *count)
{
	size_t kept = 0;
	for (size_t i = 0; i < *count; i++)
		if (list[i].at_ms == m->now_ms)
			list[kept++] = list[i];
	*count = kept;
}

/* Drops the entries of nodes that have left or were merged. */
static bool members_expire(struct model *m, struct member_view *list, size_t *count)
{
	size_t kept = 0;
	for (size_t i = 0; i < *count; i++) {
		const struct node *n = model_node(m, list[i].node_id);
		if (!n || n->id != list[i].node_id || (m->rules < RULES_1_6 && legacy_entry_has_ended(m, n, list[i].at_ms)))
			continue;
		list[kept++] = list[i];
	}
	bool dropped = kept != *count;
	*count = kept;
	return dropped;
}

static int by_node(const void *a, const void *b)
{
	const struct member_view *x = a, *y = b;
	if (x->node_id != y->node_id)
		return x->node_id < y->node_id ? -1 : 1;
	return tells_more(x, y) ? -1 : tells_more(y, x);
}

/* A list in which a node was under two ids has it once. Looked for first: merges come one by one, and
 * most lists have nothing to do with them. */
static void members_settle(const struct model *m, struct member_view *list, size_t *count)
{
	size_t kept = 0;
	bool merged = false;
	for (size_t i = 0; i < *count; i++) {
		uint32_t id = model_node_resolve(m, list[i].node_id);
		merged |= id != 0 && id != list[i].node_id;
		list[i].node_id = id != 0 ? id : list[i].node_id;
	}
	if (!merged)
		return;
	qsort(list, *count, sizeof(*list), by_node);
	for (size_t i = 0; i < *count; i++)
		if (kept == 0 || list[kept - 1].node_id != list[i].node_id)
			list[kept++] = list[i];
	*count = kept;
}

void deployment_settle_merges(struct model *m, struct deployment *d)
{
	for (size_t i = 0; i < d->group_count; i++) {
		struct group *g = d->groups[i];
		members_settle(m, g->replicas, &g->replica_count);
		members_settle(m, g->peers, &g->peer_count);
		bool dissent = false;
		for (size_t k = 0; k < g->view_count; k++) {
			dissent |= g->views[k].dissent_ms[AGREE_MASTER] != 0;
			members_settle(m, g->views[k].replicas, &g->views[k].replica_count);
			members_settle(m, g->views[k].peers, &g->views[k].peer_count);
		}
		if (dissent)
			group_judge_agreement(m, g);
	}
}

static struct group *listed_group(struct model *m, const struct observation *obs, struct node *n)
{
	struct deployment *d = deployment_get(m, n->deployment_id);
	return d != NULL && obs->arg != NULL ? group_find(d, obs->arg) : NULL;
}

static void finish_list(struct model *m, const struct group *g)
{
	struct deployment *d = deployment_get(m, g->deployment_id);
	/* Any list may show that two sides belong together. */
	d->regroup |= group_has_sides(m, g);
	if (d->complete_ms == 0)
		d->complete_ms = m->now_ms;
}

void apply_sentinel_replicas(struct model *m, const struct observation *obs, struct node *n)
{
	m->changed |= TOPIC_VALUES;
	listing(m, n);
	if (listed_group(m, obs, n) == NULL)
		return;
	for (size_t i = 0; i < obs->u.list->count; i++) {
		const struct sentinel_instance *f = &obs->u.list->items[i];
		if (address_began_nameless(f))
			alias_follow_entry(m, listed_group(m, obs, n), f);
		const struct group *of = endpoint_is_set(&f->addr) ? NULL : listed_group(m, obs, n);
		struct node *replica = of != NULL ? alias_of_nameless(m, of, obs->u.list, f) :
						    node_obtain(m, n->deployment_id, &f->addr, false);
		if (replica != NULL)
			replica->claimed_ms = m->now_ms;
		route_report_conflict(m, n, replica, f, ASK_SENTINEL_REPLICAS);
		replica = way_listed(m, route_follow_name(m, n, replica, f), f);
		/* Looked up each time: deployments that turn out to be one lose groups. */
		struct group *g = listed_group(m, obs, n);
		struct sentinel_view *own = g != NULL ? group_view(g, n->id) : NULL;
		if (own != NULL && replica != NULL)
			member_note(m, &own->replicas, &own->replica_count, &own->replica_cap,
				    replica->id, n->id, f);
		if (g == NULL || replica == NULL || replica->id == g->master_id)
			continue; /* in the middle of a switch the lists overlap */
		if (group_replica_view(g, replica->id) == NULL)
			deployment_get(m, g->deployment_id)->regroup = true;
		const struct member_view *v = member_note(m, &g->replicas, &g->replica_count,
							  &g->replica_cap, replica->id, n->id, f);
		node_set_said_down(m, replica, v->facts.flags & SFLAG_S_DOWN, n->id);
	}
	struct group *g = listed_group(m, obs, n);
	if (g == NULL)
		return;
	struct sentinel_view *own = group_view(g, n->id);
	if (own != NULL) {
		members_trim(m, own->replicas, &own->replica_count);
		address_observe_replicas(m, own, obs->u.list);
		own->replicas_at_ms = m->now_ms;
	}
	if (members_expire(m, g->replicas, &g->replica_count))
		deployment_get(m, g->deployment_id)->regroup = true;
	finish_list(m, g);
}

void apply_sentinel_sentinels(struct model *m, const struct observation *obs, struct node *n)
{
	m->changed |= TOPIC_VALUES;
	listing(m, n);
	if (listed_group(m, obs, n) == NULL)
		return;
	for (size_t i = 0; i < obs->u.list->count; i++) {
		const struct sentinel_instance *f = &obs->u.list->items[i];
		struct node *peer = sentinel_obtain(m, n, f);
		struct group *g = listed_group(m, obs, n);
		if (g == NULL || peer == NULL)
			continue;
		struct sentinel_view *own = group_view(g, n->id);
		if (own != NULL) {
			struct member_view *v = member_view_obtain(&own->peers, &own->peer_count,
								   &own->peer_cap, peer->id);
			/* Its vote is known from its peers only. */
			if (v->facts.voted_leader_epoch != f->voted_leader_epoch)
				deployment_get(m, g->deployment_id)->judge = true;
			member_note(m, &own->peers, &own->peer_count, &own->peer_cap, peer->id, n->id, f);
		}
		size_t before = g->peer_count;
		member_note(m, &g->peers, &g->peer_count, &g->peer_cap, peer->id, n->id, f);
		if (g->peer_count != before)
			m->changed |= TOPIC_TOPOLOGY;
		node_set_said_down(m, peer, f->flags & SFLAG_S_DOWN, n->id);
	}
	struct group *g = listed_group(m, obs, n);
	if (g == NULL)
		return;
	struct sentinel_view *own = group_view(g, n->id);
	if (own != NULL) {
		members_trim(m, own->peers, &own->peer_count);
		own->peers_at_ms = m->now_ms;
	}
	members_expire(m, g->peers, &g->peer_count);
	finish_list(m, g);
}
