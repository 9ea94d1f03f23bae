#include "analysis/replication/redundancy.h"

#include "analysis/copies/copies.h"
#include "analysis/health/liveness.h"
#include "analysis/health/peer_report.h"
#include "analysis/host/spare_replicas.h"
#include "analysis/membership/voters.h"
#include "analysis/replication/obsolete.h"
#include "base/number.h"
#include "model/majority.h"
#include "model/store.h"
#include "model/server_timing.h"
#include "model/phase.h"
#include "analysis/state/group_state.h"
#include "analysis/state/server_state.h"
#include "analysis/state/transition.h"

#define FIRST_MS   60000
#define SETTLED_MS 10000
/* A replacement often runs beside the old replica for a while. */
#define RAISE_MS 600000

static bool is_healthy(const struct model *m, const struct node *n)
{
	struct peer_report report;

	if (node_answers(n))
		return server_last_role(n) == ROLE_REPLICA && server_was_linked(n);
	peer_report_of(m, n, &report);
	if (server_is_joining(m, n) || (n->info_at_ms != 0 && server_is_starting(m, n)))
		return false;
	return node_is_running(m, n) && !node_is_busy(m, n) && !report.link_down &&
	       (report.is_replicating || report.state == PEER_REPORT_UP);
}

static bool is_current(const struct model *m, const struct node *n)
{
	return obsolete_of(m, n) == OBSOLETE_NO;
}

/* A member that was down from the start may be a stale entry. */
static bool was_seen_running(const struct model *m, const struct node *n)
{
	return is_healthy(m, n) || (n->info_at_ms != 0 && is_current(m, n));
}

static int64_t count_replicas(const struct model *m, const struct group *g,
			      bool (*counts)(const struct model *, const struct node *))
{
	int64_t count = 0;

	FOR_EACH_MEMBER(n, m, g)
		count += !node_is_master_of(m, n, g) && counts(m, n);
	return count;
}

int64_t redundancy_wanted(const struct group *g)
{
	if (g->redundancy.has_no_slots)
		return 0;
	return g->redundancy.is_known ? g->redundancy.wanted : FACT_UNKNOWN;
}

int64_t redundancy_healthy(const struct model *m, const struct group *g)
{
	return count_replicas(m, g, is_healthy);
}

bool redundancy_awaits_first(const struct model *m, const struct group *g)
{
	if (redundancy_healthy(m, g) > 0)
		return false;
	FOR_EACH_MEMBER(n, m, g) {
		if (node_is_master_of(m, n, g))
			continue;
		if (node_is_busy(m, n) || server_returns_to_cluster(m, n))
			return true;
	}
	return false;
}

bool redundancy_is_met(const struct model *m, const struct group *g)
{
	return g && g->redundancy.is_known && redundancy_healthy(m, g) >= redundancy_wanted(g);
}

static bool is_dead_replica(const struct model *m, const struct group *g, const struct node *n)
{
	return g && !node_is_master_of(m, n, g) && node_is_down(m, n);
}

/*
 * True if n gave way to a newer replica, or was itself an addition. Nobody retires a server by
 * freezing it, or while it is master, so only a replica that joins afterwards replaces those.
 * The same holds for a new or demoted replica that ended without a link, such as in a resync.
 */
static bool is_retired(const struct model *m, const struct group *g, const struct node *n)
{
	bool is_new_replica = !n->has_served || n->role_ms - n->joined_ms > SETTLED_MS;
	bool has_failed =
	    n->info_at_ms != 0 && (node_hangs(n) || server_last_role(n) == ROLE_MASTER ||
				   (is_new_replica && server_was_unlinked(n)));
	int64_t after_ms = has_failed ? n->info_at_ms : n->joined_ms;

	if (n->info_at_ms != 0 && !has_failed && n->joined_ms > g->redundancy.known_ms)
		return true;
	FOR_EACH_MEMBER(other, m, g)
		if (other->joined_ms > after_ms && other->joined_ms > g->redundancy.known_ms &&
		    node_is_running(m, other))
			return true;
	return false;
}

/* A learned number alone is no proof: the replica may have died before it was counted. */
bool redundancy_is_surplus(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	return is_dead_replica(m, g, n) && redundancy_is_met(m, g) &&
	       (g->redundancy.is_configured || is_retired(m, g, n) ||
		g->redundancy.accepted_ms > (n->info_at_ms != 0 ? n->info_at_ms : n->joined_ms));
}

bool redundancy_awaits(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	return is_dead_replica(m, g, n) && n->info_at_ms != 0 && is_current(m, n) &&
	       !redundancy_is_surplus(m, n);
}

static bool has_no_slots(const struct node *master)
{
	return master->member && master->member->slot_count == 0;
}

bool redundancy_can_count(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);

	if (!master)
		return false;
	if (node_says_master(master))
		return true;
	/* Its Sentinels notice a failure later than redoubt does. */
	if (node_is_unresponsive(master) && node_lost_since(master) != 0)
		return false;
	return sentinels_authority(m, g) != AUTHORITY_NONE &&
	       sentinels_latest_list_ms(g, master) != 0;
}

static bool runs_as_master(const struct model *m, const struct group *g, const struct node *n)
{
	if (!node_rejects_login(n))
		return node_says_master(n);
	return server_last_role(n) == ROLE_MASTER || redundancy_can_count(m, g);
}

/*
 * True if a shard needs a replica although redoubt has never seen one: an empty node could replace
 * it, or the master was promoted and no failed master is left to return.
 */
static bool was_left_alone(const struct model *m, const struct group *g, const struct node *master)
{
	struct spare_replica spare;

	if (!shard_has_lost_replica(m, g))
		return false;
	if (spare_replica_find(m, g, &spare) && !spare.master)
		return true;
	if (data_stream_of(master->info.replid2) == 0 || master->info.replicated_bytes == 0)
		return false;
	bool is_member_missing = g->member_count > 1;

	FOR_EACH_NODE(n, m, g->deployment_id) {
		if (!node_is_former_master(n) || node_answers(n))
			continue;
		if (answer_of(n) != ANSWER_GONE)
			return false;
		is_member_missing = true;
	}
	/* Otherwise the cluster has no replicas by design, and only a host was replaced. */
	return is_member_missing || shard_is_lone(m, model_deployment(m, g->deployment_id), g);
}

void find_missing_replicas(const struct model *m, const struct group *g, int64_t now_ms,
			   struct problems *list)
{
	const struct node *master = model_node(m, g->master_id);
	int64_t wanted = redundancy_wanted(g);
	struct problem *p;

	if (wanted <= 0 && was_left_alone(m, g, master))
		wanted = 1;
	if (wanted <= 0 || !master || !runs_as_master(m, g, master) || has_no_slots(master))
		return;
	if (count_replicas(m, g, is_current) >= wanted ||
	    (now_ms - master->joined_ms < SENTINEL_INFO_SEEN_MS &&
	     master->info.connected_slaves >= wanted))
		return;
	p = problem_add(list, PROBLEM_REPLICAS_MISSING, master, 0);
	p->count = redundancy_healthy(m, g);
	p->of = wanted;
}

/* A cluster moves a spare replica to another shard by itself (cluster-migration-barrier). */
static void follow_migration(struct model *m, struct group *to)
{
	const struct deployment *d = model_deployment(m, to->deployment_id);

	for (size_t i = 0; d->kind == KIND_CLUSTER && i < d->group_count; i++) {
		struct redundancy *from = &d->groups[i]->redundancy;

		if (from->wanted > 1 && (int64_t)d->groups[i]->member_count <= from->wanted &&
		    !from->is_configured) {
			from->wanted--;
			to->redundancy.wanted++;
			m->changed |= TOPIC_HEALTH;
			return;
		}
	}
}

static bool has_only_old_replicas(const struct model *m, const struct group *g)
{
	FOR_EACH_MEMBER(n, m, g)
		if (!node_is_master_of(m, n, g) && m->now_ms - n->joined_ms < FIRST_MS)
			return false;
	return true;
}

/* True if a former member was promoted while redoubt watched, and now has a group of its own. */
static bool has_detached_replica(const struct model *m, const struct group *g)
{
	const struct node *n;

	for (size_t cursor = g->member_count; (n = copies_next(m, g, &cursor));)
		if (node_says_master(n) && n->info.replica_count == 0 &&
		    n->role_ms > g->redundancy.seen_ms)
			return true;
	return false;
}

/* True if `other` ran when n failed, and was not added shortly before to replace a server. */
static bool was_established(const struct model *m, const struct node *other, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	int64_t failed_ms = n->link.lost_ms != 0 ? n->link.lost_ms : m->now_ms;
	bool is_addition = deployment_saw_since(d, other->joined_ms) != 0 &&
			   failed_ms - other->joined_ms < RAISE_MS;

	if (is_addition)
		return false;
	return node_is_running(m, other) || node_lost_since(other) >= failed_ms;
}

static int64_t count_established_replicas(const struct model *m, const struct group *g,
					  const struct node *n)
{
	int64_t count = -1; /* the master, which may have been another member then */

	FOR_EACH_MEMBER(other, m, g)
		count += was_established(m, other, n);
	return count;
}

/* Ends the first count with the number from before the failure of n. */
static void settle_before(const struct model *m, struct group *g, const struct node *n)
{
	struct redundancy *r = &g->redundancy;

	r->is_known = true;
	r->wanted = max_i64(count_established_replicas(m, g, n),
			    redundancy_healthy(m, g) - is_healthy(m, n));
	r->known_ms = n->joined_ms;
	FOR_EACH_MEMBER(other, m, g)
		if (was_established(m, other, n))
			r->known_ms = max_i64(r->known_ms, other->joined_ms);
}

/* Returns a stopped replica whose place a newer one has taken, or NULL. */
static const struct node *replaced_replica(const struct model *m, const struct group *g)
{
	FOR_EACH_MEMBER(n, m, g) {
		if (!node_connect_fails(n) || !is_dead_replica(m, g, n) ||
		    !was_established(m, n, n))
			continue;
		if (redundancy_healthy(m, g) >= count_established_replicas(m, g, n))
			return n;
	}
	return NULL;
}

static void note_sentinel_departure(struct model *m, const struct node *n)
{
	struct deployment *d = deployment_get(m, n->deployment_id);
	int64_t count = 0;

	FOR_EACH_NODE(other, m, d->id)
		count += other->is_sentinel && was_established(m, other, n);
	/* One that was down from the start may be a stale entry, but an even number is no design. */
	if (n->link.last_reply_ms == 0 && count % 2 == 0)
		count++;
	d->sentinels_wanted = max_i64(d->sentinels_wanted, count);
}

void redundancy_note_departure(struct model *m, const struct node *n)
{
	struct group *g = group_get(m, n->group_id);

	if (n->is_sentinel && n->monitored_ms != 0)
		note_sentinel_departure(m, n);
	else if (g && !g->redundancy.is_known && (n->was_reset || node_lost_since(n) != 0))
		settle_before(m, g, n);
}

static int64_t count_sentinels(const struct model *m, const struct deployment *d)
{
	int64_t count = 0;

	FOR_EACH_NODE(n, m, d->id)
		count += n->is_sentinel;
	return count;
}

static int64_t failures_tolerated(int64_t sentinels, int64_t quorum)
{
	return sentinels - (int64_t)sentinel_votes_needed((size_t)sentinels, quorum);
}

/* Three Sentinels tolerate as many failures as four, unless a quorum needs all three. */
static bool tolerates_fewer_failures(const struct deployment *d, int64_t count)
{
	int64_t quorum = FACT_UNKNOWN;

	for (size_t i = 0; i < d->group_count; i++)
		if (d->groups[i]->view_count > 0)
			quorum = max_i64(quorum, group_best_view(d->groups[i])->facts.quorum);
	return failures_tolerated(count, quorum) < failures_tolerated(d->sentinels_wanted, quorum);
}

void find_missing_sentinels(const struct model *m, const struct deployment *d,
			    struct problems *list)
{
	if (d->sentinels_wanted == 0 || !tolerates_fewer_failures(d, count_sentinels(m, d)))
		return;
	struct problem *p = problem_add(list, PROBLEM_SENTINELS_MISSING, NULL, 0);

	p->count = count_sentinels(m, d);
	p->of = d->sentinels_wanted;
}

void redundancy_learn(struct model *m, struct group *g)
{
	const struct node *master = model_node(m, g->master_id);
	struct redundancy *r = &g->redundancy;
	int64_t count;

	if (!master)
		return;
	/* A shard that gains slots is counted anew, like one that was just discovered. */
	if (r->has_no_slots && !has_no_slots(master) && !r->is_configured)
		*r = (struct redundancy){0};
	r->has_no_slots = has_no_slots(master);
	if (r->is_configured)
		return;
	if (r->has_no_slots)
		r->wanted = 0;
	if (!r->is_known && m->rules >= RULES_1_6 && replaced_replica(m, g))
		settle_before(m, g, replaced_replica(m, g));
	count = count_replicas(m, g, r->is_known ? is_healthy : was_seen_running);
	/* The first change ends the first count, so that a replacement is not taken for an addition. */
	if (!r->is_known && (count < r->seen ? has_detached_replica(m, g)
					     : count > r->seen && r->seen > 0 &&
						   m->now_ms - r->seen_ms >= SETTLED_MS))
		*r = (struct redundancy){.is_known = true,
					 .wanted = r->seen,
					 .known_ms = r->seen_ms,
					 .accepted_ms = r->accepted_ms};
	if (count != r->seen || r->seen_ms == 0) {
		if (count > r->wanted && r->is_known && has_only_old_replicas(m, g))
			follow_migration(m, g);
		r->seen = count;
		r->seen_ms = m->now_ms;
	}
	if (m->now_ms - r->seen_ms < (r->wanted == 0 ? FIRST_MS : RAISE_MS))
		return;
	if (!r->is_known)
		r->known_ms = r->seen_ms;
	r->is_known = true;
	r->wanted = count > r->wanted ? count : r->wanted;
}

void redundancy_set(struct model *m, const struct node *n, const union local_facts *f)
{
	struct group *g = n ? group_get(m, n->group_id) : NULL;

	if (!g)
		return;
	g->redundancy.wanted = f->replicas.count;
	g->redundancy.is_known = true;
	if (f->replicas.is_configured) {
		g->redundancy.is_configured = true;
	} else {
		g->redundancy.accepted_ms = m->now_ms;
		deployment_get(m, g->deployment_id)->sentinels_wanted = 0;
	}
	m->changed |= TOPIC_HEALTH;
}
