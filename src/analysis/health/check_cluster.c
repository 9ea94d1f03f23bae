/* Checks a cluster: its slots, its state, what its nodes report about each other, and its
 * shards. */
#include "analysis/cluster/dissent.h"
#include "analysis/cluster/node_listing.h"
#include "analysis/cluster/open_slots.h"
#include "analysis/copies/copies.h"
#include "analysis/failover/manual_failover.h"
#include "analysis/failover/ranking.h"
#include "analysis/health/health_checks.h"
#include "analysis/state/transition.h"
#include "model/address.h"
#include "model/change.h"
#include "model/cluster/cluster_state.h"
#include "model/cluster/masterless.h"
#include "model/cluster/migrations.h"
#include "model/cluster/reset.h"
#include "model/cluster/slots.h"
#include "model/server_config.h"
#include "model/server_kind.h"

#define SLOT_STEP_MS 3000

/*
 * Detects CLUSTER DELSLOTS, which is not gossiped, so peers keep redirecting clients to n. Returns
 * the number of unowned slots if n reports the same number; else 0.
 */
static int64_t dropped_slots(const struct deployment *d, const struct node *n)
{
	int64_t unowned = (int64_t)(SLOT_COUNT - d->cluster->assigned);

	return n->cluster_info.slots_assigned == SLOT_COUNT - unowned ? unowned : 0;
}

/* Reports individual nodes with cluster_state:fail while the rest of the cluster is up. */
static void find_refusing_nodes(const struct model *m, const struct deployment *d,
				struct problems *list)
{
	struct cluster_state_counts counts;
	struct problem *p;

	cluster_state_count(m, d, &counts);
	if (counts.refusing == 0 || !node_refuses_clients(counts.witness) ||
	    (counts.owners_refusing == 0 && server_is_joining(m, counts.witness)))
		return;
	if (counts.refusing == 1 && counts.owners_refusing == 1 &&
	    dropped_slots(d, counts.witness) > 0) {
		problem_add(list, PROBLEM_SLOTS_DROPPED, counts.witness, 0)->count =
		    dropped_slots(d, counts.witness);
		return;
	}
	p = problem_add(list, PROBLEM_NODES_REFUSE, counts.witness, 0);
	p->count = (int64_t)counts.refusing;
	p->of = (int64_t)counts.nodes;
	p->health = counts.owners_refusing > 0 ? HEALTH_CRITICAL : HEALTH_WARNING;
	problem_expect(
	    m, p, expectation_if(counts.owners_refusing == 0, expect_start(m, counts.witness)));
}

/*
 * With cluster-require-full-coverage no, only a failed master's slots are unavailable. Its peers go
 * on redirecting clients to it, so its slots are served as soon as it is back.
 */
static void find_lost_slots(const struct model *m, const struct deployment *d,
			    struct problems *list)
{
	int64_t failed = 0, served = 0;

	FOR_EACH_NODE(n, m, d->id) {
		if (failed <= 0 && node_is_connected(n) && n->cluster_info.state_ok)
			failed = n->cluster_info.slots_fail;
		if (node_has_slots(n) &&
		    (n->said_down || newest_failure_report(n) || server_awaits_peers(m, n)) &&
		    server_state_of(m, n).writes == WRITES_YES)
			served += slot_count_of(d, n->id);
	}
	if (failed > served)
		problem_add(list, PROBLEM_SLOTS_LOST, NULL, 0)->count = failed - served;
}

/*
 * Checks the masters with slots. A master that prefers host names but has none redirects clients to
 * "?" (cluster_legacy.c:getPreferredEndpoint). Fewer than three masters have no majority after a
 * failure (clusterHandleSlaveFailover).
 */
static void find_master_problems(const struct model *m, const struct deployment *d,
				 struct problems *list)
{
	const struct node *first = NULL;
	int64_t nameless = 0, replicas = 0;
	struct cluster_votes votes;

	for (size_t i = 0; i < d->group_count; i++) {
		const struct node *n = model_node(m, d->groups[i]->master_id);

		if (!node_has_slots(n))
			continue;
		replicas += (int64_t)d->groups[i]->member_count - 1;
		if (!n->member->hostname[0] && server_config_of(n, CONFIG_ENDPOINTS, NULL) == 1 &&
		    nameless++ == 0)
			first = n;
	}
	if (first)
		problem_add(list, PROBLEM_REDIRECTS_NOWHERE, first, 0)->count = nameless;
	cluster_votes_of(m, d, NULL, &votes);
	if (votes.voting < 3 && replicas > 0 && !deployment_failover_owner(m, d))
		problem_add(list, PROBLEM_NO_ELECTION, NULL, 0)->count = (int64_t)votes.voting;
}

/*
 * Finds Redis 8 and Valkey in one cluster. Valkey lists Redis 8 nodes without an address, so they
 * may be missing from the model.
 */
static void find_version_clash(const struct model *m, const struct deployment *d,
			       struct problems *list)
{
	const struct node *of[2] = {NULL, NULL};
	size_t counts[2] = {0, 0};

	FOR_EACH_NODE(n, m, d->id)
		if (node_version_from(n, 8, 0) && node_answers(n) && counts[n->info.valkey]++ == 0)
			of[n->info.valkey] = n;
	if (of[0] && of[1]) {
		bool fewer = counts[1] <= counts[0];

		problem_add(list, PROBLEM_VERSIONS_CLASH, of[fewer], 0)->other_id = of[!fewer]->id;
	} else if (of[1] && d->cluster->hides_members) {
		problem_add(list, PROBLEM_MEMBERS_HIDDEN, of[1], 0);
	}
}

static bool has_moved_master(const struct model *m, const struct deployment *d)
{
	for (size_t i = 0; i < d->group_count; i++)
		if (address_has_moved(m, model_node(m, d->groups[i]->master_id)))
			return true;
	return false;
}

/* Assigning the free slots before the parts have met would erase the other parts' keys. */
static bool find_other_part(const struct model *m, const struct deployment *d,
			    struct problems *list)
{
	bool overlaps;
	const struct node *other = cluster_other_part(m, d, &overlaps);

	if (other)
		problem_add(list, overlaps ? PROBLEM_PARTS_OVERLAP : PROBLEM_PARTS_APART,
			    model_node(m, d->cluster->owners[0]), 0)
		    ->other_id = other->id;
	return other != NULL;
}

/* Finds a replica that was replaced by a new node; peers list its old id without an address. */
static void find_replaced_replica(const struct model *m, const struct deployment *d,
				  struct problems *list)
{
	const struct node *master = model_node(m, d->cluster->dead_id_master);
	const struct group *g = master ? model_group(m, master->group_id) : NULL;

	if (g && g->member_count == 1 && cluster_dead_id(m, d)[0] &&
	    !deployment_failover_owner(m, d))
		problem_add(list, PROBLEM_REPLICA_REPLACED, master, 0);
}

/* A replica that cannot name its master's address is in no group, so only the copies compare. */
static const struct node *better_heir(const struct model *m, const struct node *a,
				      const struct node *b)
{
	const struct group *g = model_group(m, b->group_id);

	if (g && a->group_id != 0)
		return ranking_better(m, g, RANK_FOR_RECOVERY, a, b);
	const struct copy ours = copy_of(m, a), theirs = copy_of(m, b);

	return copy_rank(m, &ours, &theirs) >= 0 ? a : b;
}

/*
 * Finds slots whose master was replaced by a new node. Names the replica with the best copy,
 * because other replicas may have synced from the new, empty node.
 */
static void find_replaced_owner(const struct model *m, const struct deployment *d,
				struct problems *list)
{
	const struct node *n, *best = NULL;
	struct problem *p;

	if (d->cluster->lost_owner_slots == 0 || deployment_failover_owner(m, d))
		return;
	/* A master that still answers us has only moved. */
	n = cluster_member_of_id(m, d, d->cluster->lost_owner);
	if (n && node_answers(n) && n->member && n->member->self_ms >= n->link.since_ms)
		return;
	for (size_t at = 0; (n = model_next_member(m, d->id, &at));)
		if (node_replicates_lost_owner(m, n) && node_says_replica(n))
			best = best ? better_heir(m, best, n) : n;
	p = problem_add(list, PROBLEM_OWNER_REPLACED, NULL, 0);
	p->count = d->cluster->lost_owner_slots;
	p->other_id = best ? best->id : 0;
	p->of = best ? best->info.keys : FACT_UNKNOWN;
}

/*
 * Reports the first node that disagrees with its peers. Skips nodes that refuse their clients,
 * which are reported separately.
 */
static void find_dissent(const struct model *m, const struct deployment *d, int64_t now_ms,
			 struct problems *list)
{
	struct cluster_dissent found[DISSENTS_CHECKED_MAX];
	size_t count = cluster_find_dissents(m, d, now_ms, found, DISSENTS_CHECKED_MAX);

	for (size_t i = 0; i < count && i < DISSENTS_CHECKED_MAX; i++)
		if (!node_refuses_clients(found[i].by) && !node_is_busy(m, found[i].by) &&
		    !node_is_busy(m, found[i].about)) {
			struct problem *p = problem_add(list, PROBLEM_NODE_DOUBTED, found[i].by,
							found[i].claim->since_ms);

			p->other_id = found[i].about->id;
			problem_expect(m, p,
				       expectation_later(expect_flags_cleared(found[i].about),
							 expect_start(m, found[i].by)));
			return;
		}
}

#define MIGRATION_RETRY_MS 10000

/* A single failure, or a retry that succeeds soon, is only shown in the slot map. */
static void find_migration_problems(const struct model *m, const struct deployment *d,
				    struct problems *list)
{
	for (size_t i = 0; i < d->cluster->migration_count; i++) {
		const struct slot_migration *g = &d->cluster->migrations[i];
		size_t failures = migration_failures(m, d->cluster, g);
		int64_t stuck_ms = migration_stuck_since(m, d, g);
		bool is_failing = failures > 1 || (migration_is_retrying(g) &&
						   g->heard_ms - g->since_ms > MIGRATION_RETRY_MS);

		if (!is_failing && stuck_ms == 0)
			continue;
		struct problem *p = problem_add(
		    list, is_failing ? PROBLEM_MIGRATION_FAILING : PROBLEM_MIGRATION_STUCK,
		    model_node(m, g->from), stuck_ms);

		p->other_id = g->to;
		p->count = g->slots;
		p->of = failures > 0 ? (int64_t)failures : FACT_UNKNOWN;
		p->needed = (int64_t)i;
	}
}

void find_cluster_problems(const struct model *m, const struct deployment *d, int64_t now_ms,
			   struct problems *list)
{
	const struct cluster *c = d->cluster;
	struct half_open_slot open;

	if (!c || c->nodes_at_ms == 0)
		return;
	if (cluster_is_spare_node(m, d)) {
		problem_add(list, PROBLEM_NODE_UNJOINED, model_node(m, d->member_ids[0]), 0);
		return;
	}
	if (cluster_was_never_created(m, d)) {
		problem_add(list, PROBLEM_CLUSTER_UNCREATED, NULL, 0);
		return;
	}
	if (cluster_is_forming(d, now_ms)) {
		struct cluster_state_counts counts;

		cluster_state_count(m, d, &counts);
		if (c->down || counts.owners_refusing > 0 || c->assigned < SLOT_COUNT)
			problem_add(list, PROBLEM_CLUSTER_FORMS, NULL, 0);
		return;
	}
	if (c->bus_wait.node_id == 0 && find_other_part(m, d, list))
		return;
	if (c->down) {
		problem_add(list,
			    has_moved_master(m, d) ? PROBLEM_NODES_MOVED : PROBLEM_CLUSTER_DOWN,
			    NULL, cluster_down_since(m, d));
	} else {
		find_lost_slots(m, d, list);
		find_refusing_nodes(m, d, list);
	}
	if (c->assigned < SLOT_COUNT)
		problem_add(list, PROBLEM_SLOTS_UNCOVERED, NULL, 0)->count =
		    (int64_t)(SLOT_COUNT - c->assigned);
	find_version_clash(m, d, list);
	find_bus_fault(m, d, list);
	find_master_problems(m, d, list);
	find_replaced_replica(m, d, list);
	find_replaced_owner(m, d, list);
	/* A reshard opens and closes each slot at one node after the other. */
	if (half_open_slots(m, d, &open, 1) > 0 &&
	    (c->move_count == 0 || now_ms - open.slot->since_ms >= SLOT_STEP_MS))
		problem_add(list, PROBLEM_SLOT_HALF_OPEN, NULL, open.slot->since_ms)->count =
		    open.slot->slot;
	find_migration_problems(m, d, list);
	find_dissent(m, d, now_ms, list);
}

void find_cluster_refusal(const struct model *m, const struct node *n, bool is_master,
			  struct problems *list)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);

	/* If the whole cluster is down, that is reported once instead of for each node. */
	if (!d || !d->cluster || !node_refuses_clients(n) || cluster_reports_fail(m, d))
		return;
	if (node_is_detached_target(m, n)) {
		problem_add(list, PROBLEM_NODE_UNJOINED, n, 0);
		return;
	}
	bool is_alone = cluster_node_is_alone(d, n), has_keys = is_master && node_has_slots(n);
	struct problem *p = problem_add(list, is_alone ? PROBLEM_ALONE : PROBLEM_REFUSES_ALL, n, 0);

	p->health = has_keys && !is_alone ? HEALTH_CRITICAL : HEALTH_WARNING;
	problem_expect(m, p, expectation_if(!is_alone && !has_keys, expect_start(m, n)));
}

/* --- a shard whose nodes are all running ------------------------------------------------------ */

static void find_barred_replicas(const struct model *m, const struct group *g,
				 const struct node *master, struct problems *list)
{
	const struct node *first = NULL;
	int64_t count = 0;

	FOR_EACH_MEMBER(n, m, g) {
		if (n == master)
			continue;
		if (!n->member || !(n->member->flags & CFLAG_NOFAILOVER))
			return;
		first = count++ == 0 ? n : first;
	}
	if (!first || !node_answers(master))
		return;
	const struct node *best = ranking_candidate(m, g, RANK_FOR_SWITCHOVER);

	problem_add(list, PROBLEM_REPLICAS_BARRED, best ? best : first, 0)->count = count;
}

static void find_stalled_migration(const struct node *master, struct problems *list)
{
	const struct open_slot *o = open_slot_stalled(master);
	struct problem *p;

	if (!o)
		return;
	p = problem_add(list, PROBLEM_MIGRATION_STALLED, master, 0);
	p->count = o->slot;
	p->other_id = o->peer_id;
}

void find_shard_problems(const struct model *m, const struct group *g, struct problems *list)
{
	const struct node *master = model_node(m, g->master_id);

	if (!node_has_slots(master) ||
	    deployment_failover_owner(m, model_deployment(m, g->deployment_id)))
		return;
	find_barred_replicas(m, g, master, list);
	find_stalled_migration(master, list);
}
