#include "model/sentinel/reconcile.h"

#include <string.h>

#include "model/copies/change_counter.h"
#include "model/store.h"
#include "model/replication/second_master.h"
#include "model/sentinel/unlisted.h"

/* A promoted replica may report its role before the Sentinels' events arrive. */
#define EVENTS_WITHIN_MS 2000

static bool is_down(const struct node *n)
{
	return node_is_unresponsive(n) && (n->said_down || (node_presence(n) == PRESENCE_REFUSED &&
							    n->link.last_reply_ms != 0));
}

static bool is_live(const struct node *n, enum role role)
{
	return n && node_answers(n) && n->info.role == role;
}

static bool same_history(const char *a, const char *b)
{
	return replid_is_set(a) && strcmp(a, b) == 0;
}

bool reconcile_sentinels_promote(const struct model *m, const struct group *g)
{
	for (size_t i = 0; i < g->view_count; i++) {
		const char *state = g->views[i].facts.failover_state;

		if (group_view_answers(m, &g->views[i]) && state[0] && strcmp(state, "none") != 0 &&
		    strcmp(state, "wait_start") != 0 && strcmp(state, "select_slave") != 0)
			return true;
	}
	FOR_EACH_MEMBER(n, m, g)
		if (n->id != g->master_id && group_promotes(m, g, n))
			return true;
	return false;
}

/* --- a master that the Sentinels do not monitor ----------------------------------------------- */

/*
 * Distinguishes a successor from a former master that has come back. A promotion keeps the previous
 * replication id as the second one (replication.c:shiftReplicationId).
 */
static bool succeeds(const struct model *m, const struct group *g, const struct node *n,
		     const struct node *monitored)
{
	bool continues = monitored->info_at_ms == 0 && replid_is_set(n->info.replid2) &&
			 (n->info.replicated_bytes > 0 || node_said_since(n, n->role_ms) != 0);

	FOR_EACH_MEMBER(other, m, g) {
		if (other == n)
			continue;
		if (same_history(other->info.replid2, n->info.replid))
			return false;
		if (other == monitored || (monitored->info_at_ms == 0 && node_answers(other)))
			continues |= same_history(n->info.replid2, other->info.replid);
		continues |= is_live(other, ROLE_REPLICA) && other->upstream_id == n->id &&
			     other->info.master_link_up == 1;
	}
	return continues;
}

/* True if a Sentinel still names n as master at an older epoch: the others have replaced n. */
static bool was_replaced(const struct model *m, const struct group *g, const struct node *n)
{
	FOR_EACH_ANSWERING_VIEW(v, m, g)
		if (group_named(m, g, v) == n &&
		    v->facts.config_epoch < group_best_view(g)->facts.config_epoch)
			return true;
	return false;
}

const struct node *reconcile_promoted(const struct model *m, const struct group *g)
{
	const struct node *monitored = g && g->view_count > 0 ? model_node(m, g->master_id) : NULL;
	bool is_lost = monitored && (is_down(monitored) || (node_is_unresponsive(monitored) &&
							    group_sentinels_reject_us(m, g)));

	FOR_EACH_MEMBER(n, m, g)
		if (is_lost && is_live(n, ROLE_MASTER) && succeeds(m, g, n, monitored) &&
		    !was_replaced(m, g, n) &&
		    model_now_ms(m) - node_said_since(n, n->role_ms) >= EVENTS_WITHIN_MS)
			return reconcile_sentinels_promote(m, g) ? NULL : n;
	return NULL;
}

static const struct node *promoted_before_restart(const struct model *m, const struct group *g)
{
	const struct node *monitored = model_node(m, g->master_id);

	FOR_EACH_MEMBER(n, m, g)
		if (is_live(monitored, ROLE_MASTER) && is_live(n, ROLE_MASTER) &&
		    node_promoted_before_restart(g, n, monitored) && !group_promotes(m, g, n))
			return n;
	return NULL;
}

const struct node *reconcile_sole_writer(const struct model *m, const struct group *g)
{
	const struct node *monitored = model_node(m, g->master_id);

	if (g->view_count > 0 && is_live(monitored, ROLE_MASTER) &&
	    change_counter_is_clean(&monitored->info) && monitored->info.rdb_saves <= 0)
		return promoted_before_restart(m, g);
	return reconcile_promoted(m, g);
}

/* --- replicas that the Sentinels do not list -------------------------------------------------- */

/* SENTINEL REPLICAS omits a replica with replica-announced no, but num-slaves counts it. */
static bool is_unlisted(const struct model *m, const struct group *g, const struct node *n)
{
	bool is_known = false;

	FOR_EACH_ANSWERING_VIEW(v, m, g) {
		if (v->replicas_at_ms == 0)
			continue;
		if (v->facts.num_slaves > (int64_t)(v->replica_count + v->duplicate_count) ||
		    member_view_find(v->replicas, v->replica_count, n->id))
			return false;
		is_known = true;
	}
	return is_known;
}

bool reconcile_is_unlisted(const struct model *m, const struct group *g, const struct node *n)
{
	const struct node *master = model_node(m, g->master_id);

	return master && is_live(n, ROLE_REPLICA) && n->upstream_id == master->id &&
	       is_unlisted(m, g, n);
}

const struct node *reconcile_unlisted_replica(const struct model *m, const struct group *g)
{
	for (size_t i = 0; i < g->member_count; i++)
		if (reconcile_is_unlisted(m, g, model_node(m, g->member_ids[i])))
			return model_node(m, g->member_ids[i]);
	return NULL;
}

static bool lists_a_candidate(const struct model *m, const struct group *g)
{
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];

		for (size_t k = 0; group_view_answers(m, v) && k < v->replica_count; k++)
			if (!(v->replicas[k].facts.flags & SFLAG_S_DOWN) &&
			    v->replicas[k].facts.priority != 0)
				return true;
	}
	return false;
}

bool reconcile_lists_are_empty(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);

	/* A master that has had a replica keeps its backlog for repl-backlog-ttl. */
	if (!is_down(master) ||
	    (master->info_at_ms != 0 && master->info.backlog_active == 0 &&
	     master->info.replica_count == 0 && g->member_count == 1 && g->redundancy.wanted <= 0))
		return false;
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_instance *f = &g->views[i].facts;

		if (group_view_answers(m, &g->views[i]) &&
		    (f->num_slaves != 0 || f->num_other_sentinels != 0 || f->quorum < 2))
			return false;
	}
	return group_best_answering(m, g) != NULL;
}

bool reconcile_is_stranded(const struct model *m, const struct group *g, const struct node *n)
{
	const struct node *master, *upstream;

	if (!g || !is_live(n, ROLE_REPLICA) || n->info.master_link_up != 0)
		return false;
	master = model_node(m, g->master_id);
	upstream = model_node(m, n->upstream_id);
	return is_live(master, ROLE_MASTER) && is_down(upstream) &&
	       !same_history(n->info.replid, master->info.replid) && is_unlisted(m, g, n);
}

/* --- the result ------------------------------------------------------------------------------- */

static enum mismatch_kind find_stragglers(const struct model *m, const struct group *g)
{
	FOR_EACH_ANSWERING_VIEW(v, m, g)
		if (!node_is_master_of(m, group_named(m, g, v), g))
			return MISMATCH_OUTDATED;
	for (size_t i = 0; i < g->member_count; i++)
		if (reconcile_is_stranded(m, g, model_node(m, g->member_ids[i])))
			return MISMATCH_STRANDED;
	return MISMATCH_NONE;
}

struct mismatch reconcile_group(const struct model *m, const struct group *g)
{
	const struct sentinel_view *best = g ? group_best_view(g) : NULL;
	const struct node *monitored = best ? group_named(m, g, best) : NULL, *n;

	if (!monitored || group_sentinels_reject_us(m, g))
		return (struct mismatch){0};
	n = group_real_master(m, best, monitored);
	if (n != monitored && n->group_id == g->id)
		return (struct mismatch){MISMATCH_DEMOTED, monitored, n};
	if (!node_is_master_of(m, monitored, g))
		return (struct mismatch){0};
	if ((n = reconcile_promoted(m, g)))
		return (struct mismatch){MISMATCH_PROMOTED, monitored, n};
	if ((n = promoted_before_restart(m, g)))
		return (struct mismatch){MISMATCH_RETURNED, monitored, n};
	if (is_live(monitored, ROLE_MASTER))
		return (struct mismatch){find_stragglers(m, g), monitored, monitored};
	if (is_down(monitored) && monitored->said_down && !lists_a_candidate(m, g) &&
	    (n = reconcile_unlisted_replica(m, g)))
		return (struct mismatch){MISMATCH_FORGOTTEN, monitored, n};
	return (struct mismatch){0};
}
