#include "analysis/failover/ranking.h"

#include <string.h>
#include <strings.h>

#include "analysis/copies/copies.h"
#include "analysis/failover/successor.h"
#include "analysis/health/liveness.h"
#include "analysis/host/nearby.h"
#include "analysis/replication/data_loss.h"
#include "model/replication/rdb_version.h"
#include "analysis/state/server_state.h"
#include "analysis/failover/master_contact.h"

static const enum ranking_key key_order[][RANK_TIE + 1] = {
    [RANK_FOR_SWITCHOVER] = {RANK_READY, RANK_DATA, RANK_HARM, RANK_PRIORITY, RANK_DRAWBACK,
			     RANK_LAG, RANK_VERSION, RANK_DISTANCE, RANK_SAVING, RANK_TIE},
    [RANK_FOR_RECOVERY] = {RANK_DATA, RANK_HARM, RANK_PRIORITY, RANK_DRAWBACK, RANK_VERSION,
			   RANK_READY, RANK_TIE},
};

struct contest {
	const struct model *m;
	const struct group *g;
	enum ranking_purpose purpose;
};

struct candidate {
	const struct node *n;
	enum successor_state state;
};

/* Offsets move, and a link that is up proves something, only while the master runs. */
static bool is_connected(const struct contest *c, const struct node *n)
{
	return c->purpose == RANK_FOR_SWITCHOVER && server_is_linked(n);
}

static uint64_t unreadiness(const struct contest *c, const struct node *n)
{
	return (!is_connected(c, n) || replica_is_cut_off(c->m, n)) + !node_answers(n) +
	       n->said_down + node_is_sub_replica(c->m, c->g, n);
}

/* Returns a member other than the master whose copy is known to be newer, or NULL. */
static const struct node *find_newer(const struct contest *c, const struct data_set *set,
				     bool must_answer)
{
	const struct node *found = NULL;
	struct data_set newest = *set;

	FOR_EACH_MEMBER(n, c->m, c->g) {
		if (node_is_master_of(c->m, n, c->g) || (must_answer && !node_answers(n)))
			continue;
		const struct copy copy = copy_of(c->m, n);

		if (copy.survives.kind == DATA_KEYS &&
		    copy_compare(&copy.survives, &newest) == COPY_NEWER) {
			found = n;
			newest = copy.survives;
		}
	}
	return found;
}

static bool is_stopped_candidate(const struct node *n)
{
	return node_answers(n) && server_was_unlinked(n) && n->info.keys > 0 &&
	       n->info.priority != 0;
}

/* Two replicas that lost the same stream know exactly where they stopped; a copy is only sampled. */
static bool final_offsets_differ(const struct node *n, const struct node *rival)
{
	const struct info_facts *own = &n->info, *other = &rival->info;

	return is_stopped_candidate(n) && is_stopped_candidate(rival) &&
	       strcmp(own->replid, other->replid) == 0 &&
	       own->slave_repl_offset != other->slave_repl_offset;
}

/*
 * Key counts decide between incomparable copies. A stale copy must not win by them, or three copies
 * could beat each other in a circle. Servers without offsets count the records that they applied.
 */
static uint64_t data_penalty(const struct contest *c, const struct node *n,
			     const struct node *rival)
{
	const struct data_set own = copy_of(c->m, n).survives,
			      other = copy_of(c->m, rival).survives;
	bool is_comparable = copy_covers(&own, &other) || copy_covers(&other, &own);

	if (n->info.applied_records > 0 && rival->info.applied_records > 0)
		return n->info.applied_records < rival->info.applied_records;
	if (own.kind == DATA_EMPTY && other.kind != DATA_EMPTY && n->info.master_link_down_s == -1)
		return UINT64_MAX; /* it has never synced, so no client has deleted its keys */
	if (final_offsets_differ(n, rival))
		return n->info.slave_repl_offset < rival->info.slave_repl_offset;
	/* The offset also counts the commands that a replica could not execute. */
	if (copy_compare(&own, &other) == COPY_EQUAL)
		return n->sync.skipped > rival->sync.skipped;
	return (!is_comparable && find_newer(c, &own, true) ? 2U : 0U) +
	       (copy_prefer(&own, &other) < 0);
}

/* Sentinels act on the priority that they have last read. */
bool ranking_is_barred(const struct node *n)
{
	return n->member ? n->member->flags & CFLAG_NOFAILOVER
			 : n->info_at_ms != 0 && n->info.priority == 0;
}

static uint64_t priority_of(const struct contest *c, const struct node *n)
{
	const struct member_view *listed =
	    c->purpose == RANK_FOR_SWITCHOVER ? group_replica_view(c->g, n->id) : NULL;
	int64_t priority = listed ? listed->facts.priority : n->info.priority;
	int64_t in_cluster = n->member ? server_config_of(n, CONFIG_CLUSTER_PRIORITY, NULL) : 0;

	if (n->member && ranking_is_barred(n))
		return UINT64_MAX;
	if (priority <= 0 || n->info.priority == 0)
		return UINT64_MAX - 1;
	return (uint64_t)(uint32_t)in_cluster << 32 | (uint32_t)priority;
}

static bool loses_tie(const struct contest *c, const struct node *n, const struct node *rival)
{
	int order = c->g->view_count > 0 ? strcasecmp(n->run_id, rival->run_id) : 0;

	return (order != 0 ? order : endpoint_compare(&n->addr, &rival->addr)) > 0;
}

/* The lower penalty wins. */
static uint64_t penalty(const struct contest *c, enum ranking_key key, const struct candidate *own,
			const struct node *rival)
{
	const struct node *n = own->n;

	switch (key) {
	case RANK_READY:
		return unreadiness(c, n);
	case RANK_DATA:
		return is_connected(c, n) ? 0 : data_penalty(c, n, rival);
	case RANK_HARM:
		return own->state == SUCCESSOR_WORSE;
	case RANK_PRIORITY:
		return priority_of(c, n);
	case RANK_DRAWBACK:
		return own->state == SUCCESSOR_PENDING ? SUCCESSOR_FINE : own->state;
	case RANK_LAG:
		return n->in_step.behind;
	case RANK_VERSION:
		return !rdb_can_load(rival, n);
	case RANK_DISTANCE:
		return nearby_is_nearer(c->m, c->g, rival, n);
	case RANK_SAVING:
		return n->info.rdb_bgsave_in_progress == 1 || n->info.aof_rewrite_in_progress == 1;
	case RANK_TIE:
		break;
	}
	return loses_tie(c, n, rival);
}

static struct candidate candidate_of(const struct contest *c, const struct node *n)
{
	struct successor s;

	successor_of(c->m, c->g, n, c->purpose == RANK_FOR_SWITCHOVER, &s);
	return (struct candidate){n, s.state};
}

static const struct node *decide(const struct contest *c, const struct node *a,
				 const struct node *b, enum ranking_key *reason)
{
	const struct candidate first = candidate_of(c, a), second = candidate_of(c, b);

	for (const enum ranking_key *key = key_order[c->purpose];; key++) {
		uint64_t of_a = penalty(c, *key, &first, b), of_b = penalty(c, *key, &second, a);

		*reason = *key;
		if (of_a != of_b || *key == RANK_TIE)
			return of_a <= of_b ? a : b;
	}
}

enum ranking_purpose ranking_purpose_of(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);
	struct data_loss loss;

	return master && node_is_running(m, master) &&
		       !data_loss_is_imminent(m, g, model_now_ms(m), &loss)
		   ? RANK_FOR_SWITCHOVER
		   : RANK_FOR_RECOVERY;
}

const struct node *ranking_better(const struct model *m, const struct group *g,
				  enum ranking_purpose purpose, const struct node *a,
				  const struct node *b)
{
	enum ranking_key reason;

	if (!a || !b)
		return a ? a : b;
	return decide(&(struct contest){m, g, purpose}, a, b, &reason);
}

enum ranking_key ranking_reason(const struct model *m, const struct group *g,
				enum ranking_purpose purpose, const struct node *a,
				const struct node *b)
{
	enum ranking_key reason;

	decide(&(struct contest){m, g, purpose}, a, b, &reason);
	return reason;
}

/* In a cluster, the replica of a replica would get no slots. */
static const struct node *best_except(const struct contest *c, const struct node *except)
{
	const struct node *best = NULL;

	FOR_EACH_MEMBER(n, c->m, c->g)
		if (n != except && server_is_replica(n) && !node_is_master_of(c->m, n, c->g) &&
		    !(n->member && node_is_sub_replica(c->m, c->g, n)))
			best = ranking_better(c->m, c->g, c->purpose, best, n);
	return best;
}

const struct node *ranking_candidate(const struct model *m, const struct group *g,
				     enum ranking_purpose purpose)
{
	return best_except(&(struct contest){m, g, purpose}, NULL);
}

bool ranking_has_best_data(const struct model *m, const struct group *g, const struct node *n)
{
	const struct contest c = {m, g, RANK_FOR_RECOVERY};

	FOR_EACH_MEMBER(peer, m, g)
		if (peer != n && node_answers(peer) &&
		    data_penalty(&c, n, peer) > data_penalty(&c, peer, n))
			return false;
	return true;
}

const struct node *ranking_newer_copy(const struct model *m, const struct group *g,
				      const struct node *n)
{
	if (!n || !server_is_unlinked(n))
		return NULL;
	const struct copy own = copy_of(m, n);

	return find_newer(&(struct contest){m, g, RANK_FOR_RECOVERY}, &own.survives, false);
}

const struct node *ranking_farther(const struct model *m, const struct group *g,
				   const struct node *chosen)
{
	FOR_EACH_MEMBER(n, m, g)
		if (chosen && nearby_is_nearer(m, g, chosen, n) &&
		    ranking_reason(m, g, RANK_FOR_SWITCHOVER, chosen, n) == RANK_DISTANCE)
			return n;
	return NULL;
}

const char *ranking_explain(const struct model *m, const struct group *g, const struct node *chosen)
{
	static const char *const reasons[] = {
	    [RANK_READY] = "the others are not connected to the master",
	    [RANK_DATA] = "most data",
	    [RANK_HARM] = "others would be worse for clients",
	    [RANK_PRIORITY] = "preferred by its priority",
	    [RANK_DRAWBACK] = "others have a drawback as master",
	    [RANK_LAG] = "the others lag",
	    [RANK_VERSION] = "the others can load its data",
	    [RANK_DISTANCE] = "nearest to the master",
	    [RANK_SAVING] = "the others are saving their data",
	    [RANK_TIE] = "no other replica is better",
	};
	const struct contest c = {m, g, ranking_purpose_of(m, g)};
	const struct node *rival = best_except(&c, chosen);
	enum ranking_key reason = RANK_DISTANCE;

	if (!chosen || !rival)
		return "the only one that can be promoted";
	if (!ranking_farther(m, g, chosen) && decide(&c, chosen, rival, &reason) != chosen)
		return "the best one that can be promoted";
	return reasons[reason];
}
