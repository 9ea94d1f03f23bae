#include "model/sentinel/sides.h"

#include <string.h>

#include "model/plan/relation.h"
#include "model/server_timing.h"
#include "model/store.h"

/* Limits the pairwise comparison of views; real deployments have far fewer. */
#define VIEWS_COMPARED_MAX 32

static bool is_same_side(const struct model *m, const struct group *g,
			 const struct sentinel_view *a, const struct sentinel_view *b)
{
	/* A name that does not resolve contradicts no address. */
	if (!endpoint_is_set(&a->facts.addr) || !endpoint_is_set(&b->facts.addr))
		return true;
	return model_same_node(m, g->deployment_id, &a->facts.addr, &b->facts.addr);
}

bool group_has_sides(const struct model *m, const struct group *g)
{
	if (m->rules < RULES_1_6 || g->view_count > VIEWS_COMPARED_MAX)
		return false;
	const struct sentinel_view *best = group_best_view(g);

	for (size_t i = 0; i < g->view_count; i++)
		if (&g->views[i] != best && !is_same_side(m, g, best, &g->views[i]))
			return true;
	return false;
}

/* --- shared data nodes ------------------------------------------------------------------------ */

static bool view_lists(const struct model *m, const struct group *g, const struct sentinel_view *v,
		       const struct node *n)
{
	if (n->is_sentinel)
		return model_node_resolve(m, v->sentinel_id) == n->id ||
		       member_view_find(v->peers, v->peer_count, n->id);
	return member_view_find(v->replicas, v->replica_count, n->id) || group_named(m, g, v) == n;
}

/* Sentinels are polled for their replicas in turn, so any list counts for the whole side. */
static bool side_lists(const struct model *m, const struct group *g,
		       const struct sentinel_view *side, const struct node *n)
{
	for (size_t i = 0; n && i < g->view_count; i++)
		if (view_lists(m, g, &g->views[i], n) && is_same_side(m, g, side, &g->views[i]))
			return true;
	return false;
}

static bool sides_share_server(const struct model *m, const struct group *g,
			       const struct sentinel_view *a, const struct sentinel_view *b)
{
	if (is_same_side(m, g, a, b) || side_lists(m, g, a, group_named(m, g, b)) ||
	    side_lists(m, g, b, group_named(m, g, a)))
		return true;
	for (size_t i = 0; i < g->replica_count; i++) {
		const struct node *n = model_node(m, g->replicas[i].node_id);

		if (side_lists(m, g, a, n) && side_lists(m, g, b, n))
			return true;
	}
	return false;
}

/* --- a master that has moved with its Sentinel ------------------------------------------------ */

/* Returns the entry of v's Sentinel at a peer that has lost it, and monitors other servers. */
static const struct member_view *abandoned_entry(const struct model *m, const struct group *g,
						 const struct sentinel_view *v)
{
	uint32_t id = model_node_resolve(m, v->sentinel_id);

	FOR_EACH_ANSWERING_VIEW(peer, m, g)
		for (size_t i = 0; peer->replicas_at_ms != 0 && i < peer->peer_count; i++) {
			const struct member_view *entry = &peer->peers[i];

			if ((entry->facts.flags & SFLAG_S_DOWN) &&
			    model_node_resolve(m, entry->node_id) == id &&
			    !sides_share_server(m, g, peer, v))
				return entry;
		}
	return NULL;
}

bool side_has_left_address(const struct model *m, const struct group *g,
			   const struct sentinel_view *v, const struct endpoint *addr)
{
	const struct member_view *entry = abandoned_entry(m, g, v);

	return entry && entry->facts.addr_digest == listed_digest(addr);
}

/* A failover lists the old master anew, so its entry has no run id until it answers. */
static bool misses_old_master(const struct model *m, const struct group *g)
{
	for (size_t i = 0; i < g->replica_count; i++) {
		const struct node *n = model_node(m, g->replicas[i].node_id);

		if (n && !g->replicas[i].facts.run_id[0] && !node_replies(n))
			return true;
	}
	return false;
}

static bool side_has_returned(const struct model *m, const struct group *g,
			      const struct sentinel_view *v)
{
	const struct node *sentinel = model_node(m, v->sentinel_id), *master = group_named(m, g, v);
	bool was_replaced = v->facts.config_epoch < group_best_view(g)->facts.config_epoch;
	/* A Sentinel with peers or replicas of its own may belong to another deployment. */
	bool is_alone = v->facts.num_other_sentinels == 0 && v->facts.num_slaves == 0;

	if (v->is_foreign || !sentinel || !master)
		return false;
	if (!was_replaced || !is_alone || !misses_old_master(m, g))
		return false;
	const struct member_view *entry = abandoned_entry(m, g, v);

	if (!entry || entry->facts.last_ok_ping_reply_ms < 0)
		return false;
	/* A copy runs beside its original, but servers that have moved started after their loss. */
	int64_t lost_ms = entry->at_ms - entry->facts.last_ok_ping_reply_ms;

	return node_may_have_started_since(sentinel, lost_ms) &&
	       node_may_have_started_since(master, lost_ms);
}

bool node_is_returned_master(const struct model *m, const struct group *g, const struct node *n)
{
	if (!group_has_sides(m, g))
		return false;
	for (size_t i = 0; i < g->view_count; i++)
		if (group_named(m, g, &g->views[i]) == n && side_has_returned(m, g, &g->views[i]))
			return true;
	return false;
}

/* Returns v's entry of a Sentinel that is down and has that id, or NULL. */
static const struct member_view *lost_entry(const struct sentinel_view *v, const char *id)
{
	for (size_t i = 0; id[0] && i < v->peer_count; i++)
		if ((v->peers[i].facts.flags & SFLAG_S_DOWN) &&
		    strcmp(v->peers[i].facts.run_id, id) == 0)
			return &v->peers[i];
	return NULL;
}

/* False if the Sentinel or its master already ran while the lister still reached the original. */
static bool may_have_moved(const struct node *sentinel, const struct node *master,
			   const struct node *lister, const struct member_view *entry)
{
	int64_t lost_ms = entry->at_ms - entry->facts.last_ok_ping_reply_ms;

	/* A lister that never reached the original counts from its own start. */
	if (node_may_have_started_since(lister, lost_ms - SENTINEL_PING_MS))
		return true;
	return node_may_have_started_since(sentinel, lost_ms) &&
	       node_may_have_started_since(master, lost_ms);
}

/* True if a Sentinel of `other` has the id of one that runs in d, as in two clones of one image. */
static bool has_running_copy(const struct model *m, const struct deployment *d,
			     const struct deployment *other)
{
	FOR_EACH_NODE(n, m, other->id) {
		const struct node *original = sentinel_by_id(m, d->id, n->sentinel_id);

		if (original && !n->said_down && (!original->said_down || node_replies(original)))
			return true;
	}
	return false;
}

/* True if g has lost a master and a Sentinel, and those of the view v can be the same two. */
static bool has_returned_to(const struct model *m, const struct group *g, const struct group *own,
			    const struct sentinel_view *v)
{
	const struct node *sentinel = model_node(m, v->sentinel_id),
			  *master = group_named(m, own, v);
	const struct node *ours = model_node(m, g->master_id);
	bool misses_master =
	    misses_old_master(m, g) || (ours && ours->said_down && !node_replies(ours));
	bool has_all_peers = v->facts.num_other_sentinels == 0 || v->peers_at_ms != 0;

	if (!master || !misses_master || !has_all_peers)
		return false;
	FOR_EACH_ANSWERING_VIEW(peer, m, g) {
		const struct member_view *entry = lost_entry(peer, sentinel->sentinel_id);

		if (entry &&
		    may_have_moved(sentinel, master, model_node(m, peer->sentinel_id), entry))
			return true;
	}
	return false;
}

/* Returns a Sentinel of `other` that has left d together with a master, or NULL. */
static const struct node *returned_sentinel(const struct model *m, struct deployment *d,
					    const struct deployment *other)
{
	for (size_t i = 0; i < other->group_count; i++) {
		const struct group *own = other->groups[i], *g = group_find(d, own->name);

		if (!g)
			continue;
		FOR_EACH_ANSWERING_VIEW(v, m, own)
			if (has_returned_to(m, g, own, v))
				return model_node(m, v->sentinel_id);
	}
	return NULL;
}

static bool join_if_returned(struct model *m, struct deployment *d, const struct deployment *other)
{
	if (other == d || other->kind != KIND_SENTINEL || other->profile != d->profile)
		return false;
	const struct node *sentinel = returned_sentinel(m, d, other);

	if (!sentinel || has_running_copy(m, d, other))
		return false;
	m->scope = d->profile;
	deployment_merge(m, d->id, other->id);
	sentinel_match_id(m, node_get(m, sentinel->id));
	return true;
}

bool deployments_merge_returned(struct model *m)
{
	if (m->rules < RULES_1_7)
		return false;
	FOR_EACH_DEPLOYMENT(d, m) {
		/* A configured deployment has a profile of its own. */
		if (d->kind != KIND_SENTINEL || d->named)
			continue;
		FOR_EACH_DEPLOYMENT(other, m)
			if (join_if_returned(m, deployment_get(m, d->id), other))
				return true;
	}
	return false;
}

/* --- separate sides --------------------------------------------------------------------------- */

/* True if nothing relates the data nodes of v's side to the group's master. */
static bool side_is_separate(const struct model *m, const struct group *g,
			     const struct sentinel_view *v)
{
	/* The last view of a silent Sentinel may only be outdated. */
	if (!v->is_foreign && !group_view_answers(m, v))
		return false;
	return group_has_sides(m, g) && !sides_share_server(m, g, group_best_view(g), v) &&
	       !side_has_returned(m, g, v);
}

bool node_is_on_separate_side(const struct model *m, const struct group *g, const struct node *n)
{
	bool is_listed = false;

	if (!n || !group_has_sides(m, g))
		return false;
	for (size_t i = 0; i < g->view_count; i++) {
		if (!view_lists(m, g, &g->views[i], n))
			continue;
		if (!side_is_separate(m, g, &g->views[i]))
			return false;
		is_listed = true;
	}
	return is_listed;
}

bool node_may_be_foreign(const struct model *m, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);

	for (size_t i = 0; !n->is_sentinel && i < d->group_count; i++)
		if (node_is_on_separate_side(m, d->groups[i], n))
			return true;
	return false;
}

bool side_needs_consent(const struct model *m, const struct group *g, const struct sentinel_view *v)
{
	const struct node *named = group_named(m, g, v);

	if (!side_is_separate(m, g, v) || answer_allows_resync(named) ||
	    answer_of(named) == ANSWER_GONE)
		return false;
	/* One of the group's own Sentinels may just have kept the address of a dead master. */
	return !(v->facts.flags & SFLAG_S_DOWN) ||
	       node_is_on_separate_side(m, g, model_node(m, v->sentinel_id));
}

/* Returns the Sentinel's own view, or that of a peer which reaches it; or NULL. */
static const struct sentinel_view *side_of(const struct model *m, const struct group *g,
					   const struct node *sentinel)
{
	const struct sentinel_view *own = group_view_of(m, g, sentinel->id);

	if (own && group_view_answers(m, own))
		return own;
	/* Its peers notice a loss later than redoubt does. */
	if (node_lost_since(sentinel) != 0)
		return NULL;
	FOR_EACH_ANSWERING_VIEW(v, m, g) {
		const struct member_view *entry =
		    member_view_find(v->peers, v->peer_count, sentinel->id);

		if (entry && !(entry->facts.flags & (SFLAG_S_DOWN | SFLAG_DISCONNECTED)) &&
		    entry->facts.last_ok_ping_reply_ms <= SENTINEL_REPLIES_MS)
			return v;
	}
	return NULL;
}

static bool id_runs_on_other_side(const struct model *m, const struct group *g,
				  const struct sentinel_view *side, const char *id)
{
	FOR_EACH_NODE(n, m, g->deployment_id) {
		if (!n->sentinel_id[0] || strcmp(n->sentinel_id, id) != 0)
			continue;
		const struct sentinel_view *theirs = side_of(m, g, n);

		if (theirs && !is_same_side(m, g, side, theirs))
			return true;
	}
	return false;
}

const struct node *side_copied_id(const struct model *m, const struct group *g,
				  const struct sentinel_view *v)
{
	FOR_EACH_NODE(n, m, g->deployment_id) {
		const struct sentinel_view *own = n->is_sentinel ? side_of(m, g, n) : NULL;

		if (own && is_same_side(m, g, v, own) &&
		    id_runs_on_other_side(m, g, v, n->sentinel_id))
			return n;
	}
	return NULL;
}

void sides_mark_foreign(const struct model *m, struct group *g)
{
	const struct sentinel_view *first = g->views;
	bool has_sides = group_has_sides(m, g);

	for (size_t i = 1; i < g->view_count; i++)
		if (g->views[i].sentinel_id < first->sentinel_id)
			first = &g->views[i];
	for (size_t i = 0; i < g->view_count; i++) {
		struct sentinel_view *v = &g->views[i];

		if (!has_sides || sides_share_server(m, g, first, v))
			v->is_foreign = false;
		else if (side_copied_id(m, g, v))
			v->is_foreign = true;
		else /* a quick move looks like a copy at first */
			v->is_foreign &= !abandoned_entry(m, g, v) && !abandoned_entry(m, g, first);
	}
}

bool sentinel_has_side(const struct model *m, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);

	for (size_t i = 0; i < d->group_count; i++)
		if (side_of(m, d->groups[i], n))
			return true;
	return false;
}

bool sentinels_monitor_different_servers(const struct model *m, const struct node *a,
					 const struct node *b)
{
	const struct deployment *d = model_deployment(m, a->deployment_id);

	for (size_t i = 0; i < d->group_count; i++) {
		const struct group *g = d->groups[i];
		const struct sentinel_view *ours = side_of(m, g, a), *theirs = side_of(m, g, b);

		if (ours && theirs && sides_share_server(m, g, ours, theirs))
			return false;
	}
	return sentinel_has_side(m, a) && sentinel_has_side(m, b);
}

/* --- deployments that share only a name ------------------------------------------------------- */

/* A configured deployment is the operator's statement. Any other may yet merge during discovery. */
static bool is_discovered(const struct deployment *d)
{
	return !d->gone && d->kind == KIND_SENTINEL && !d->named && d->complete_ms != 0;
}

const struct group *group_with_same_name(const struct model *m, const struct group *g)
{
	const struct deployment *own = model_deployment(m, g->deployment_id);

	if (!is_discovered(own))
		return NULL;
	for (size_t i = 0; i < m->deployment_count; i++) {
		struct deployment *d = m->deployments[i];

		if (d != own && is_discovered(d) && group_find(d, g->name) &&
		    relation_between(m, own, d) != ANSWER_SEPARATE)
			return group_find(d, g->name);
	}
	return NULL;
}
