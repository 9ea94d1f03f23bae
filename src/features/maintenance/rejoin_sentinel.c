/* Checks that the Sentinels confirm a restarted server or Sentinel. */
#include "features/maintenance/rejoin_private.h"

#include <string.h>

#include "analysis/health/peer_report.h"
#include "model/known_server.h"

/* Sentinels ping each other every second. */
#define ANSWER_FRESH_MS 2000
#define DOWN_FLAGS      ((uint32_t)SFLAG_S_DOWN | SFLAG_O_DOWN | SFLAG_DISCONNECTED)

/* True if a reply at at_ms is no older than redoubt's connections to both nodes. An older reply may
 * describe an earlier process. */
static bool is_current(int64_t at_ms, const struct node *by, const struct node *about)
{
	return at_ms != 0 && at_ms >= by->link.since_ms && at_ms >= about->link.since_ms;
}

/* A Sentinel that is up but never replied to redoubt leaves readiness unproved. Sentinels that are
 * down are ignored. */
static void check_unqueried_sentinels(const struct model *m, const struct group *g,
				      enum rejoin_wait wait, struct rejoin *r)
{
	for (size_t i = 0; i < g->peer_count; i++) {
		const struct node *peer = model_node(m, g->peers[i].node_id);
		if (peer && peer->info_at_ms == 0 && peer_report_is_up(m, peer))
			rejoin_record_wait(r, REJOIN_UNPROVED, wait, peer);
	}
}

/* --- a server --------------------------------------------------------------------------------- */

static bool knows_process(const struct listed_facts *f, const struct node *n)
{
	return !(f->flags & DOWN_FLAGS) && strcmp(f->run_id, n->run_id) == 0;
}

static enum rejoin_state listing_state(const struct model *m, const struct group *g,
				       const struct sentinel_view *v, const struct node *by,
				       const struct node *n)
{
	bool is_master = node_is_master_of(m, n, g);
	const struct member_view *listed = member_view_find(v->replicas, v->replica_count, n->id);
	const struct listed_facts master = listed_facts_of(&v->facts);
	const struct listed_facts *f = is_master ? &master : listed ? &listed->facts : NULL;
	/* Sentinels leave a replica with replica-announced no out of their answers. */
	if (!is_master && n->info.replica_announced == 0)
		return REJOIN_READY;
	if (f && knows_process(f, n))
		return REJOIN_READY;
	return is_current(is_master ? v->at_ms : v->replicas_at_ms, by, n) ? REJOIN_WAITS
									   : REJOIN_UNPROVED;
}

void rejoin_check_listed(const struct model *m, const struct group *g, const struct node *n,
			 struct rejoin *r)
{
	size_t answering = 0;
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		const struct node *by = model_node(m, v->sentinel_id);
		if (!by || !group_view_answers(m, v))
			continue;
		answering++;
		rejoin_record_wait(r, listing_state(m, g, v, by, n), WAIT_SENTINELS, by);
	}
	if (answering == 0)
		rejoin_record_wait(r, REJOIN_WAITS, WAIT_SENTINELS, NULL);
	check_unqueried_sentinels(m, g, WAIT_SENTINELS, r);
}

/* --- a Sentinel ------------------------------------------------------------------------------- */

/* Equal ping and reply times do not prove a reply: every new link starts that way
 * (sentinel.c:createInstanceLink). */
static bool has_answered(const struct listed_facts *f)
{
	return !(f->flags & DOWN_FLAGS) && f->last_ok_ping_reply_ms >= 0 &&
	       f->last_ok_ping_reply_ms <= ANSWER_FRESH_MS &&
	       (f->last_ping_sent_ms <= 0 || f->last_ping_sent_ms < f->last_ok_ping_reply_ms);
}

static enum rejoin_state peer_link_state(const struct sentinel_view *v, const struct node *by,
					 const struct node *about)
{
	const struct member_view *listed = member_view_find(v->peers, v->peer_count, about->id);
	if (!is_current(v->peers_at_ms, by, about))
		return REJOIN_UNPROVED;
	bool same_id = listed && (about->sentinel_id[0] == '\0' ||
				  strcmp(listed->facts.run_id, about->sentinel_id) == 0);
	return same_id && has_answered(&listed->facts) ? REJOIN_READY : REJOIN_WAITS;
}

/* Checks that Sentinel n knows every member that a peer lists. Sentinels discover only running
 * members, so after losing its file n never learns of a dead member. */
static void check_known_members(const struct model *m, const struct node *n,
				struct member_view *own, size_t own_count,
				const struct member_view *theirs, size_t count, struct rejoin *r)
{
	for (size_t i = 0; i < count; i++) {
		const struct node *member = model_node(m, theirs[i].node_id);
		if (!member || member == n || member_view_find(own, own_count, member->id))
			continue;
		bool dead = theirs[i].facts.flags & SFLAG_S_DOWN && !node_answers(member);
		rejoin_record_wait(r, dead ? REJOIN_STUCK : REJOIN_WAITS, WAIT_MEMBERS, member);
	}
}

static void check_pair(const struct model *m, const struct group *g, const struct node *n,
		       const struct sentinel_view *own, const struct sentinel_view *v,
		       struct rejoin *r)
{
	const struct node *peer = model_node(m, v->sentinel_id);
	if (own->facts.config_epoch < v->facts.config_epoch ||
	    (own->facts.config_epoch == v->facts.config_epoch &&
	     group_named(m, g, own) != group_named(m, g, v))) {
		rejoin_record_wait(r, REJOIN_WAITS, WAIT_AGREEMENT, peer);
		return;
	}
	if (!is_current(own->replicas_at_ms, n, n) || !is_current(own->peers_at_ms, n, n) ||
	    !is_current(v->replicas_at_ms, peer, peer)) {
		rejoin_record_wait(r, REJOIN_UNPROVED, WAIT_PEERS, peer);
		return;
	}
	/* A peer with an older epoch lists the replicas of an earlier master. */
	if (own->facts.config_epoch == v->facts.config_epoch)
		check_known_members(m, n, own->replicas, own->replica_count, v->replicas,
				    v->replica_count, r);
	check_known_members(m, n, own->peers, own->peer_count, v->peers, v->peer_count, r);
	rejoin_record_wait(r, peer_link_state(own, n, peer), WAIT_PEERS, peer);
	rejoin_record_wait(r, peer_link_state(v, peer, n), WAIT_PEERS, peer);
}

static bool is_listed_by_peers(const struct model *m, const struct group *g, const struct node *n)
{
	for (size_t i = 0; i < g->peer_count; i++)
		if (model_node_resolve(m, g->peers[i].node_id) == n->id)
			return true;
	return false;
}

void rejoin_check_sentinel(const struct model *m, const struct group *g, const struct node *n,
			   struct rejoin *r)
{
	const struct sentinel_view *own = group_view_of(m, g, n->id);
	if (!own || own->at_ms < n->link.since_ms) {
		if (is_listed_by_peers(m, g, n))
			rejoin_record_wait(
			    r, is_current(n->masters_at_ms, n, n) ? REJOIN_STUCK : REJOIN_UNPROVED,
			    WAIT_SETS, NULL);
		return;
	}
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		if (v != own && group_view_answers(m, v) &&
		    !node_is_stray_address(m, group_named(m, g, v)))
			check_pair(m, g, n, own, v, r);
	}
	if (own->facts.flags & DOWN_FLAGS)
		rejoin_record_wait(r, REJOIN_WAITS, WAIT_MASTER, group_named(m, g, own));
	check_unqueried_sentinels(m, g, WAIT_PEERS, r);
}
