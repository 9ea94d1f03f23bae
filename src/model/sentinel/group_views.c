/*
 * Keeps each Sentinel's view of a group, and picks the one to believe. The best view has announced
 * a switch, else has the highest epoch, else leads no failover: a leader holds the new epoch, but
 * names the old master until the end.
 */
#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "base/mem.h"
#include "base/port.h"
#include "base/text.h"
#include "model/majority.h"
#include "model/model.h"
#include "model/sentinel/agreement_fields.h"
#include "model/sentinel/sides.h"
#include "model/store.h"

void view_release(struct sentinel_view *v)
{
	free(v->replicas);
	free(v->peers);
	free(v->duplicates);
	*v = (struct sentinel_view){0};
}

struct sentinel_view *group_view(const struct group *g, uint32_t sentinel_id)
{
	for (size_t i = 0; i < g->view_count; i++)
		if (g->views[i].sentinel_id == sentinel_id)
			return &g->views[i];
	return NULL;
}

const struct sentinel_view *group_view_of(const struct model *m, const struct group *g,
					  uint32_t sentinel_id)
{
	uint32_t id = model_node_resolve(m, sentinel_id);
	for (size_t i = 0; i < g->view_count; i++)
		if (model_node_resolve(m, g->views[i].sentinel_id) == id)
			return &g->views[i];
	return NULL;
}

/* The leader of a failover holds the new epoch but names the old master until the very end
 * (sentinel.c:sentinelFailoverSwitchToPromotedSlave); a Sentinel that has switched is ahead. */
static bool view_is_better(const struct sentinel_view *a, const struct sentinel_view *b)
{
	if (a->is_foreign != b->is_foreign)
		return b->is_foreign;
	if (a->is_outvoted != b->is_outvoted)
		return b->is_outvoted;
	if ((a->switched_ms != 0) != (b->switched_ms != 0))
		return a->switched_ms > b->switched_ms;
	if (a->facts.config_epoch != b->facts.config_epoch)
		return a->facts.config_epoch > b->facts.config_epoch;
	if (endpoint_is_set(&a->facts.addr) != endpoint_is_set(&b->facts.addr))
		return endpoint_is_set(&a->facts.addr);
	bool a_running = a->facts.flags & SFLAG_FAILOVER_IN_PROGRESS;
	bool b_running = b->facts.flags & SFLAG_FAILOVER_IN_PROGRESS;
	if (a_running != b_running)
		return b_running;
	/*
	 * A manually re-pointed Sentinel can have the same epoch; prefer one that does not dissent.
	 */
	if ((a->dissent_ms[AGREE_MASTER] != 0) != (b->dissent_ms[AGREE_MASTER] != 0))
		return b->dissent_ms[AGREE_MASTER] != 0;
	return a->at_ms > b->at_ms;
}

const struct sentinel_view *group_best_view(const struct group *g)
{
	const struct sentinel_view *best = NULL;
	for (size_t i = 0; i < g->view_count; i++)
		if (best == NULL || view_is_better(&g->views[i], best))
			best = &g->views[i];
	return best;
}

bool group_view_answers(const struct model *m, const struct sentinel_view *v)
{
	const struct node *n = model_node(m, v->sentinel_id);
	return n != NULL && n->link.state == LINK_UP && v->at_ms != 0;
}

const struct sentinel_view *group_best_answering(const struct model *m, const struct group *g)
{
	const struct sentinel_view *best = NULL;
	FOR_EACH_ANSWERING_VIEW(v, m, g)
		if (best == NULL || view_is_better(v, best))
			best = v;
	return best;
}

const struct sentinel_view *group_ckquorum_view(const struct model *m, const struct group *g)
{
	const struct sentinel_view *latest[2] = {NULL, NULL};
	size_t count[2] = {0, 0};
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		bool ok = v->ckquorum.ok;
		if (!group_view_answers(m, v) || v->ckquorum_at_ms == 0)
			continue;
		count[ok]++;
		if (latest[ok] == NULL || v->ckquorum_at_ms > latest[ok]->ckquorum_at_ms)
			latest[ok] = v;
	}
	return latest[count[true] > count[false]];
}

bool group_noquorum_may_be_over(const struct model *m, const struct sentinel_view *v)
{
	if (v->ckquorum_at_ms == 0 || v->ckquorum.ok || v->facts.num_other_sentinels < 0)
		return false;
	size_t known = (size_t)v->facts.num_other_sentinels + 1, usable = known;

	/* A peer that has returned may not be in its list as such yet. */
	for (size_t i = 0; i < v->peer_count && usable > 0; i++) {
		const struct node *peer = model_node(m, v->peers[i].node_id);
		bool has_returned = node_replies(peer) && peer->returned_ms > v->peers_at_ms;

		usable -= (v->peers[i].facts.flags & SFLAG_S_DOWN) && !has_returned;
	}
	return usable >= sentinel_votes_needed(known, v->facts.quorum);
}

bool group_sentinels_reject_us(const struct model *m, const struct group *g)
{
	bool rejects = false;
	for (size_t i = 0; i < g->view_count; i++) {
		if (group_view_answers(m, &g->views[i]))
			return false;
		rejects |= node_rejects_us(model_node(m, g->views[i].sentinel_id));
	}
	for (size_t i = 0; i < g->peer_count; i++)
		rejects |= node_rejects_us(model_node(m, g->peers[i].node_id));
	return rejects;
}

bool group_name_was_cleaned(const struct group *g)
{
	for (size_t i = 0; i < g->view_count; i++)
		if (g->views[i].facts.name_cleaned)
			return true;
	return false;
}

size_t member_view_place(const struct member_view *list, size_t count, uint32_t node_id)
{
	size_t low = 0, high = count;
	while (low < high) {
		size_t middle = low + (high - low) / 2;
		if (list[middle].node_id < node_id)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

struct member_view *member_view_obtain(struct member_view **list, size_t *count, size_t *cap,
				       uint32_t node_id)
{
	size_t at = member_view_place(*list, *count, node_id);
	if (at < *count && (*list)[at].node_id == node_id)
		return &(*list)[at];
	if (*count == *cap) {
		*cap +=
		    1 + *cap / 8; /* short lists get no spare room: there are thousands of them */
		*list = mem_realloc(*list, *cap * sizeof(**list));
	}
	struct member_view *v = &(*list)[at];
	memmove(v + 1, v, (*count - at) * sizeof(*v));
	(*count)++;
	memset(v, 0, sizeof(*v));
	v->node_id = node_id;
	return v;
}

struct member_view *member_view_find(struct member_view *list, size_t count, uint32_t node_id)
{
	size_t at = member_view_place(list, count, node_id);
	return at < count && list[at].node_id == node_id ? &list[at] : NULL;
}

const struct member_view *group_replica_view(const struct group *g, uint32_t node_id)
{
	return member_view_find(g->replicas, g->replica_count, node_id);
}

const struct member_view *group_replica_answering(const struct model *m, const struct group *g,
						  uint32_t node_id)
{
	const struct member_view *latest = NULL;
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		const struct member_view *listed =
		    member_view_find(v->replicas, v->replica_count, node_id);
		if (group_view_answers(m, v) && listed != NULL &&
		    (latest == NULL || listed->at_ms > latest->at_ms))
			latest = listed;
	}
	return latest;
}

/* Keeps only the first sentence of the CKQUORUM reply; the rest is long boilerplate. */
const char *ckquorum_words(const struct ckquorum_facts *f, char out[static CKQUORUM_WORDS_BYTES])
{
	const char *end = strstr(f->message, ". ");
	size_t len = end != NULL ? (size_t)(end - f->message) : strlen(f->message);
	text_format(out, CKQUORUM_WORDS_BYTES, "%.*s", (int)len, f->message);
	return out;
}

const struct group *group_namesake(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);
	const struct group *other = master != NULL && g->view_count > 0 && master->group_id != g->id
					? model_group(m, master->group_id)
					: NULL;
	return other != NULL && other->deployment_id == g->deployment_id && other->view_count > 0 &&
		       other->master_id == g->master_id
		   ? other
		   : NULL;
}

/* Returns NULL for a Sentinel that has left, or that only a separate side knows. */
static const struct node *voter_of(const struct model *m, const struct group *g, uint32_t id,
				   bool has_sides)
{
	const struct node *n = model_node(m, id);
	return has_sides && node_is_on_separate_side(m, g, n) ? NULL : n;
}

size_t group_sentinels_known(const struct model *m, const struct group *g)
{
	bool has_sides = group_has_sides(m, g);
	size_t known = 0;
	for (size_t i = 0; i < g->view_count; i++)
		known += voter_of(m, g, g->views[i].sentinel_id, has_sides) != NULL;
	for (size_t i = 0; i < g->peer_count; i++) {
		const struct node *n = voter_of(m, g, g->peers[i].node_id, has_sides);
		/* Skip a merged node: it is, or will be, listed under its surviving id. */
		bool viewed = n == NULL || n->id != g->peers[i].node_id;
		for (size_t k = 0; !viewed && k < g->view_count; k++)
			viewed = model_node_resolve(m, g->views[k].sentinel_id) == n->id;
		known += !viewed;
	}
	return known;
}

size_t group_sentinels_reachable(const struct model *m, const struct group *g)
{
	bool has_sides = group_has_sides(m, g);
	size_t reachable = 0;
	for (size_t i = 0; i < g->view_count; i++) {
		const struct node *n = voter_of(m, g, g->views[i].sentinel_id, has_sides);
		reachable += n != NULL && n->link.state == LINK_UP;
	}
	return reachable;
}

bool group_may_reach_quorum(const struct model *m, const struct group *g)
{
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_instance *f = &g->views[i].facts;
		if (group_view_answers(m, &g->views[i]) && f->quorum != FACT_UNKNOWN &&
		    fact_add(f->num_other_sentinels, 1) >= f->quorum)
			return true;
	}
	return false;
}

bool sentinels_sought(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	return node_is_watched_master(m, n) && !group_may_reach_quorum(m, g) &&
	       (n->watchers <= 0 || (uint64_t)n->watchers > group_sentinels_known(m, g));
}

bool node_is_watched_master(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	return g != NULL && g->view_count > 0 && model_node_resolve(m, g->master_id) == n->id;
}

bool sentinels_may_have_rivals(const struct model *m, const struct node *n, int64_t own)
{
	if (!node_is_watched_master(m, n) || n->watchers <= own)
		return false;
	const struct group *g = model_group(m, n->group_id);
	return (uint64_t)(n->watchers - own) > group_sentinels_known(m, g) &&
	       n->watchers - own > fact_add(g->views[0].facts.num_other_sentinels, 1);
}

/*
 * True if the master replies to the Sentinel's PING only with errors, such as NOAUTH or NOPERM
 * (sentinel.c:sentinelPingReplyCallback).
 */
bool group_view_is_refused(const struct sentinel_view *v)
{
	int64_t any_ms = v->facts.last_ping_reply_ms, good_ms = v->facts.last_ok_ping_reply_ms;
	return any_ms != FACT_UNKNOWN && any_ms <= SENTINEL_REPLIES_MS && good_ms > any_ms + 1000;
}

/* Views are sorted by their Sentinels' addresses. True if v belongs after `sentinel`. */
static bool sorts_after(const struct model *m, const struct sentinel_view *v,
			const struct node *sentinel)
{
	const struct node *n = model_node(m, v->sentinel_id);
	char ours[ENDPOINT_TEXT_BYTES], other[ENDPOINT_TEXT_BYTES];
	return n == NULL || strverscmp(endpoint_format(&n->addr, other),
				       endpoint_format(&sentinel->addr, ours)) > 0;
}

struct sentinel_view *group_view_obtain(const struct model *m, struct group *g,
					const struct node *sentinel)
{
	struct sentinel_view *known = group_view(g, sentinel->id);
	size_t at = 0;
	if (known != NULL)
		return known;
	while (at < g->view_count && !sorts_after(m, &g->views[at], sentinel))
		at++;
	g->views = mem_grow(g->views, &g->view_cap, g->view_count + 1, sizeof(*g->views));
	struct sentinel_view *v = &g->views[at];
	memmove(v + 1, v, (g->view_count - at) * sizeof(*v));
	g->view_count++;
	memset(v, 0, sizeof(*v));
	v->sentinel_id = sentinel->id;
	return v;
}

void group_view_remove(struct model *m, struct group *g, size_t index)
{
	view_release(&g->views[index]);
	g->view_count--;
	memmove(&g->views[index], &g->views[index + 1],
		(g->view_count - index) * sizeof(*g->views));
	deployment_get(m, g->deployment_id)->regroup = true;
}

/* --- merging two deployments ------------------------------------------------------------------ */

/*
 * Moves a member list if the destination is empty. Merging is unnecessary: the next poll fills it.
 */
static void move_list(struct member_view **to, size_t *to_count, size_t *to_cap,
		      struct member_view **from, size_t *from_count, size_t *from_cap)
{
	if (*to_count > 0 || *from_count == 0)
		return;
	free(*to);
	*to = *from;
	*to_count = *from_count;
	*to_cap = *from_cap;
	*from = NULL;
	*from_count = *from_cap = 0;
}

static void move_views(struct model *m, struct group *to, struct group *from)
{
	for (size_t i = 0; i < from->view_count; i++) {
		const struct node *sentinel = node_get(m, from->views[i].sentinel_id);
		if (sentinel == NULL || group_view(to, sentinel->id) != NULL)
			continue;
		struct sentinel_view *v = group_view_obtain(m, to, sentinel);
		*v = from->views[i];
		v->sentinel_id = sentinel->id;
		from->views[i] = (struct sentinel_view){.sentinel_id = sentinel->id};
	}
}

void deployment_take_groups(struct model *m, struct deployment *keep, struct deployment *drop)
{
	if (keep->kind != KIND_SENTINEL || drop->kind != KIND_SENTINEL)
		return;
	for (size_t i = 0; i < drop->group_count; i++) {
		struct group *from = drop->groups[i], *to = group_obtain(m, keep, from->name);
		move_views(m, to, from);
		move_list(&to->replicas, &to->replica_count, &to->replica_cap, &from->replicas,
			  &from->replica_count, &from->replica_cap);
		move_list(&to->peers, &to->peer_count, &to->peer_cap, &from->peers,
			  &from->peer_count, &from->peer_cap);
		m->listener->group_goes(m, from, to);
		if (to->ckquorum_at_ms < from->ckquorum_at_ms) {
			to->ckquorum = from->ckquorum;
			to->ckquorum_from = from->ckquorum_from;
			to->ckquorum_at_ms = from->ckquorum_at_ms;
		}
	}
	keep->judge = true;
}

size_t group_votes_needed(const struct model *m, const struct group *g)
{
	const struct sentinel_view *best = group_best_view(g);

	return sentinel_votes_needed(group_sentinels_known(m, g),
				     best ? best->facts.quorum : FACT_UNKNOWN);
}

const struct sentinel_view *group_next_answering(const struct model *m, const struct group *g,
						 size_t *cursor)
{
	while (g != NULL && *cursor < g->view_count) {
		const struct sentinel_view *v = &g->views[(*cursor)++];
		if (group_view_answers(m, v))
			return v;
	}
	return NULL;
}

/* --- the stored fields of a Sentinel's report on a replica or peer ---------------------------- */

/* A 63-bit FNV-1a hash. Key frames store it, so it must not change. */
int64_t listed_digest(const struct endpoint *addr)
{
	uint64_t hash = hash_text(hash_add(HASH_INIT, addr->port), addr->host);

	if (!endpoint_is_set(addr))
		return 0;
	return (int64_t)(hash >> 1 | 1);
}

struct listed_facts listed_facts_of(const struct sentinel_instance *f)
{
	struct listed_facts out = {.addr_digest = listed_digest(&f->addr),
				   .flags = f->flags,
				   .role_reported = f->role_reported,
				   .master_link_ok = f->master_link_ok};

#define X(kind, member, name) out.member = f->member;
	LISTED_NUMBERS(X)
#undef X
	memcpy(out.run_id, f->run_id, sizeof(out.run_id));
	memcpy(out.voted_leader, f->voted_leader, sizeof(out.voted_leader));
	return out;
}
