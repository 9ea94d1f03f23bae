/*
 * A replica sends its request to each master that it knows. A master ignores a node that it does not
 * know, and sends its vote on its own connection, so the bus must work in both directions
 * (cluster_legacy.c: clusterProcessPacket, clusterSendFailoverAuthIfNeeded). A node's last
 * CLUSTER NODES counts until a newer one contradicts it.
 */
#include "analysis/failover/cluster_votes.h"

#include "analysis/cluster/node_listing.h"
#include "analysis/health/peer_report.h"
#include "analysis/reach/edges.h"
#include "analysis/state/transition.h"
#include "model/change.h"
#include "model/cluster/bus_reports.h"
#include "model/cluster/cluster_state.h"
#include "model/majority.h"
#include "model/store.h"

static const struct fail_claim *claim_by(const struct node *by, const struct node *n)
{
	for (size_t i = 0; n->member && i < n->member->claim_count; i++)
		if (n->member->claims[i].by == by->id)
			return &n->member->claims[i];
	return NULL;
}

static bool flags_as_down(const struct node *by, const struct node *n)
{
	const struct fail_claim *c = claim_by(by, n);

	return c && c->how == CLAIM_DOWN;
}

/* True if `by` has no entry for n, or one without an address. */
static bool lacks_entry(const struct node *by, const struct node *n)
{
	const struct fail_claim *c = claim_by(by, n);

	return c && c->how != CLAIM_DOWN;
}

/* A master that has forgotten the failed one denies its replica the vote. */
static bool has_forgotten(const struct model *m, const struct node *voter,
			  const struct node *replica)
{
	const struct node *master = model_node(m, replica->upstream_id);

	if (!node_has_slots(master) || master == voter)
		return false;
	/* CLUSTER INFO shows it before the voter's CLUSTER NODES has been polled. */
	return node_listing_of(m, voter, master) == LISTED_MISSING ||
	       (master->said_down && voter->cluster_info_at_ms != 0 &&
		voter->cluster_info.known_nodes < replica->cluster_info.known_nodes &&
		voter->cluster_info.slots_assigned < replica->cluster_info.slots_assigned);
}

static bool is_cut_off(const struct model *m, const struct node *voter, const struct node *replica)
{
	return reach_bus_is_lost(m, voter, replica) || reach_bus_is_lost(m, replica, voter);
}

const struct node *cluster_voter_of(const struct model *m, const struct group *g)
{
	const struct node *n = model_node(m, g->master_id);

	if (!node_has_slots(n))
		return NULL;
	const struct deployment *d = model_deployment(m, g->deployment_id);

	/* A master that has lost its nodes.conf claims the slots of its keys, but no peer knows it. */
	return d->cluster && d->cluster->lost_owner_slots > 0 && cluster_node_is_alone(d, n) ? NULL
											     : n;
}

/* An owner without an address is no node of the model, but it still counts toward the majority. */
static size_t count_voters(const struct model *m, const struct deployment *d, size_t known)
{
	const struct cluster *c = d->cluster;
	int64_t count = (int64_t)known;

	if (!c || (c->lost_owner_slots == 0 && c->owner_failed_ms == 0))
		return known;
	FOR_EACH_NODE(n, m, d->id)
		if (node_answers(n) && n->cluster_info_at_ms != 0 && n->cluster_info.size > count)
			count = n->cluster_info.size;
	return (size_t)count;
}

/* True if n waits for a reply on the bus, or a peer waits for n. It spares a scan of all voters. */
static bool has_late_ping(const struct cluster *c, const struct node *n)
{
	for (size_t i = 0; c && i < c->report_count; i++)
		if (c->reports[i].by == n->id ? c->reports[i].ping_count > 0
					      : bus_report_ping(&c->reports[i], n->id) != NULL)
			return true;
	return false;
}

void cluster_votes_of(const struct model *m, const struct deployment *d, const struct node *replica,
		      struct cluster_votes *out)
{
	/* A stopped replica answers no ping, but the masters can vote once it has started. */
	bool may_be_cut_off =
	    replica && node_is_connected(replica) && has_late_ping(d->cluster, replica);

	*out = (struct cluster_votes){.voting = 0};
	for (size_t i = 0; i < d->group_count; i++) {
		const struct node *n = cluster_voter_of(m, d->groups[i]);

		if (!n)
			continue;
		out->voting++;
		if (!node_counts_for_failover(m, n))
			continue;
		out->disputed += n->member->claim_count > 0;
		out->up +=
		    !(replica && (flags_as_down(replica, n) || has_forgotten(m, n, replica))) &&
		    !(may_be_cut_off && is_cut_off(m, n, replica));
	}
	out->voting = count_voters(m, d, out->voting);
	out->needed = majority_of(out->voting);
}

struct cluster_votes cluster_votes_shared(const struct model *m, const struct deployment *d)
{
	struct cluster *c = d->cluster;
	struct cluster_votes votes;

	if (c && c->votes_change == m->change + 1)
		return c->votes;
	cluster_votes_of(m, d, NULL, &votes);
	if (c) {
		c->votes = votes;
		c->votes_change = m->change + 1;
	}
	return votes;
}

static bool may_lack_votes(const struct model *m, const struct deployment *d,
			   const struct node *replica)
{
	const struct cluster_votes votes = cluster_votes_shared(m, d);
	/* The replica may have no address for a disputed voter, and its own master has no vote. */
	bool needs_disputed = votes.disputed > 0 && votes.up <= votes.needed + votes.disputed;

	return needs_disputed || replica->member->claim_count > 0 ||
	       has_late_ping(d->cluster, replica) ||
	       (replica->cluster_info_at_ms != 0 &&
		replica->cluster_info.known_nodes < (int64_t)d->member_count);
}

enum vote_obstacle cluster_vote_obstacle(const struct model *m, const struct node *replica)
{
	const struct deployment *d = model_deployment(m, replica->deployment_id);
	size_t running = 0, acquainted = 0, reached = 0;
	struct cluster_votes votes;

	/* Gossip introduces a new node within seconds. */
	if (!d || !replica->member || !may_lack_votes(m, d, replica) ||
	    (deployment_saw_since(d, replica->joined_ms) != 0 &&
	     model_now_ms(m) - replica->joined_ms < PEERS_CONNECT_MS))
		return VOTES_AVAILABLE;
	for (size_t i = 0; i < d->group_count; i++) {
		const struct node *n = cluster_voter_of(m, d->groups[i]);

		if (!n || d->groups[i]->id == replica->group_id || !node_counts_for_failover(m, n))
			continue;
		running++;
		if (lacks_entry(n, replica) || lacks_entry(replica, n))
			continue;
		acquainted++;
		reached += !is_cut_off(m, n, replica);
	}
	cluster_votes_of(m, d, NULL, &votes);
	if (running < votes.needed || reached >= votes.needed)
		return VOTES_AVAILABLE;
	return acquainted < votes.needed ? VOTES_STRANGERS : VOTES_UNREACHED;
}

/* A replica learns that epoch only from its master, within moments if it hears from it. */
static bool misses_its_master(const struct model *m, const struct node *replica,
			      const struct node *master)
{
	const struct cluster_info_facts *f = &replica->cluster_info;

	return f->slots_pfail > 0 || f->slots_fail > 0 || flags_as_down(replica, master) ||
	       reach_bus_is_lost(m, replica, master);
}

/* A master that failed right after it raised its epoch may have told nobody. */
static bool voters_know_epoch(const struct model *m, const struct node *master)
{
	const struct deployment *d = model_deployment(m, master->deployment_id);

	for (size_t i = 0; i < d->group_count; i++) {
		const struct node *n = cluster_voter_of(m, d->groups[i]);

		if (n && n != master &&
		    n->cluster_info.current_epoch >= master->member->config_epoch)
			return true;
	}
	return master->member->claimed_by != master->id;
}

bool cluster_has_old_epoch(const struct model *m, const struct node *replica)
{
	const struct node *master = replica ? model_node(m, replica->upstream_id) : NULL;

	if (!master || !node_has_slots(master) || !server_is_replica(replica) ||
	    replica->cluster_info_at_ms <= replica->repointed_ms ||
	    !report_is_current(replica, replica->cluster_info_at_ms))
		return false;
	return replica->cluster_info.my_epoch >= 0 &&
	       replica->cluster_info.my_epoch < master->member->config_epoch &&
	       misses_its_master(m, replica, master) && voters_know_epoch(m, master);
}

/* Counts the other voters that do not know or reach this one. */
static size_t count_doubters(const struct model *m, const struct node *voter,
			     const struct node *master)
{
	size_t count = 0;

	for (size_t i = 0; i < voter->member->claim_count; i++) {
		const struct node *by = model_node(m, voter->member->claims[i].by);

		count += by != master && node_has_slots(by) && node_counts_for_failover(m, by);
	}
	return count > 0 && server_awaits_peers(m, voter) ? 0 : count;
}

size_t cluster_count_witnesses(const struct model *m, const struct deployment *d,
			       const struct node *master)
{
	const struct cluster_votes votes = cluster_votes_shared(m, d);
	size_t running = votes.up - 1, witnesses = 0;

	if (votes.disputed == 0)
		return running >= votes.needed ? running : 0;
	for (size_t i = 0; i < d->group_count; i++) {
		const struct node *n = cluster_voter_of(m, d->groups[i]);

		witnesses += n && n != master && node_counts_for_failover(m, n) &&
			     !lacks_entry(n, master) &&
			     running >= votes.needed + count_doubters(m, n, master);
	}
	return witnesses;
}
