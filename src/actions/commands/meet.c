/*
 * meet: sends CLUSTER MEET for a reachable node that is disconnected from most of the cluster. That
 * happens after a reset, a lost nodes.conf, or when all containers get new addresses. One member,
 * the seed, gets the command. The others learn the node or its new address by gossip
 * (cluster.c:clusterProcessGossipSection).
 */
#include "actions/action/acl_probe.h"
#include "actions/commands/cluster_common.h"

#include <stdio.h>
#include <stdlib.h>

#include "base/units.h"
#include "analysis/cluster/node_listing.h"
#include "actions/failover/failover.h"
#include "analysis/host/spare_replicas.h"
#include "model/majority.h"
#include "base/loopback.h"
#include "model/address.h"

/* Default distance between the client port and the bus port (cluster.h:CLUSTER_PORT_INCR). */
#define BUS_PORT_OFFSET 10000
/*
 * The verification timeout grows with the cluster, because nodes are polled for CLUSTER NODES in
 * turn.
 */
#define VERIFY_MS      20000
#define VERIFY_NODE_MS 1500

/* --- connectivity between the nodes ----------------------------------------------------------- */

/* A node with slots would lose its keys in another cluster. */
static const struct deployment *cluster_to_join(const struct model *m, const struct node *n)
{
	return node_has_slots(n) ? model_deployment(m, n->deployment_id) : cluster_home_of(m, n);
}

/* Counts of the reachable nodes other than the isolated node. */
struct connectivity {
	size_t others, seed_peers; /* seed_peers counts the seed and the nodes connected to it */
	size_t connected; /* number of seed_peers that are connected to the isolated node */
	bool is_sought;   /* the seed has no valid address for it */
};

/* True if `by` has no working address for n. It suspects n only after the node timeout. */
static bool lacks_address(const struct model *m, const struct node *by, const struct node *n)
{
	if (!n->member)
		return false;
	if (address_is_reached(n))
		return address_has_moved(m, n) && n->member->sought_by == by->id;
	return address_has_moved(m, n) || !endpoint_is_set(&n->member->peer_addr);
}

/* `listings` holds each member's view of n. */
static bool reach_each_other(const struct model *m, const struct deployment *d,
			     const struct node *n, const enum node_listing *listings,
			     const struct node *other)
{
	if (lacks_address(m, other, n) || lacks_address(m, n, other))
		return false;
	return n->deployment_id == d->id &&
	       node_listing_at(d, listings, other->id) == LISTED_REACHED &&
	       node_listing_of(m, n, other) == LISTED_REACHED;
}

static struct connectivity connectivity_of(const struct model *m, const struct node *n,
					   const struct node *seed)
{
	const struct deployment *d = n && seed ? model_deployment(m, seed->deployment_id) : NULL;
	struct connectivity c = {0};

	if (!d)
		return c;
	enum node_listing *node_listings = node_listing_by_all(m, d, n),
			  *seed_listings = node_listing_by_all(m, d, seed);
	FOR_EACH_NODE(other, m, d->id) {
		if (other == n || !cluster_node_responds(other))
			continue;
		c.others++;
		if (other != seed && !reach_each_other(m, d, seed, seed_listings, other))
			continue;
		c.seed_peers++;
		c.connected += reach_each_other(m, d, n, node_listings, other);
	}
	c.is_sought = address_has_moved(m, n) && !reach_each_other(m, d, n, node_listings, seed);
	free(node_listings);
	free(seed_listings);
	return c;
}

/* True if both nodes respond, and have been polled on their current connections. */
static bool lists_are_known(const struct model *m, const struct node *n, const struct node *seed)
{
	return n && seed && node_listing_of(m, n, seed) != LISTED_UNKNOWN &&
	       node_listing_of(m, seed, n) != LISTED_UNKNOWN;
}

static bool has_joined(const struct connectivity *c)
{
	return !c->is_sought && is_majority(c->connected, c->seed_peers);
}

/* Counts the nodes besides n that have not joined the seed's part of the cluster either. */
static size_t count_other_lost(const struct model *m, const struct node *n, const struct node *seed)
{
	const struct deployment *d = model_deployment(m, seed->deployment_id);
	enum node_listing *seed_listings = node_listing_by_all(m, d, seed);
	size_t lost = 0;

	FOR_EACH_NODE(other, m, d->id) {
		if (other == n || other == seed || !lists_are_known(m, other, seed) ||
		    reach_each_other(m, d, seed, seed_listings, other))
			continue;
		struct connectivity c = connectivity_of(m, other, seed);

		lost += !has_joined(&c);
	}
	free(seed_listings);
	return lost;
}

static bool applies(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	const struct node *n = cluster_selected_member(m, on);
	const struct node *seed =
	    n && cluster_node_responds(n) ? cluster_meet_seed(m, cluster_to_join(m, n), n) : NULL;
	struct connectivity c = connectivity_of(m, n, seed);

	(void)now_ms;
	return seed && !has_joined(&c);
}

/* --- preconditions ---------------------------------------------------------------------------- */

/* CLUSTER MEET needs an IP address. */
static bool check_address(struct action *a, const struct node *seed, const struct endpoint *at)
{
	if (!endpoint_is_numeric(at))
		return action_block(a, "its IP address is not known yet");
	if (endpoint_is_loopback(at) && !endpoint_is_loopback(&seed->addr))
		return action_block(
		    a,
		    "it is reached as %s here, and the others are not on this host: "
		    "start redoubt with its own address",
		    at->host);
	return true;
}

static void set_command(struct action *a, const struct node *n, const struct endpoint *at)
{
	uint16_t bus = n->member->bus_port;
	char port[8], bus_port[8];

	snprintf(port, sizeof(port), "%u", at->port);
	snprintf(bus_port, sizeof(bus_port), "%u", bus);
	const char *const argv[] = {"CLUSTER", "MEET", at->host, port, bus_port};
	action_set_argv(a, bus == 0 || bus == at->port + BUS_PORT_OFFSET ? 4 : 5, argv);
}

/*
 * True for a lone node with slots and keys. It would delete the keys on learning that other nodes
 * own those slots.
 */
static bool would_lose_keys(const struct model *m, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);

	FOR_EACH_NODE(other, m, d->id)
		if (other != n && other->member && node_listing_of(m, n, other) != LISTED_MISSING)
			return false;
	return n->member->slot_count > 0 && n->info.keys != 0;
}

/* The ranking can change while the dialog is open. True if the seed that it shows can stay. */
static bool seed_still_serves(const struct model *m, const struct node *n, const struct node *shown,
			      const struct node *best)
{
	struct connectivity c;

	if (!shown || !cluster_node_responds(shown) || shown->deployment_id != best->deployment_id)
		return false;
	if (!address_has_moved(m, n))
		return node_has_slots(shown);
	/* A replica that no peer reaches must meet its master first. */
	if (best->id == n->upstream_id && !address_is_reached(n))
		return false;
	c = connectivity_of(m, n, shown);
	return c.is_sought;
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = cluster_selected_member(m, &a->on), *seed;
	struct connectivity c;
	struct endpoint at;

	(void)now_ms;
	a->sheet.confirm_what = "the lost node";
	if (!n)
		return action_block(a, "select a node of a cluster first");
	/* Remember the node by id, because joining may move it to another deployment. */
	a->on.node_id = n->id;
	cluster_set_subject(a, n);
	if (!cluster_node_responds(n))
		return action_block(a, "it does not answer");
	seed = cluster_meet_seed(m, cluster_to_join(m, n), n);
	if (!seed)
		return action_block(a, "no other node of the cluster answers");
	const struct node *shown = model_node(m, a->target_ids[0]);

	if (seed_still_serves(m, n, shown, seed))
		seed = shown;
	a->target_ids[a->target_count++] = seed->id;
	at = address_for_peers(m, n);
	if (!check_address(a, seed, &at))
		return false;
	set_command(a, n, &at);
	c = connectivity_of(m, n, seed);
	if (has_joined(&c))
		return action_block(a, "most others know it, and it knows them");
	return seed->deployment_id != n->deployment_id || !would_lose_keys(m, n) ||
	       action_block(
		   a, "it has slots and keys of its own, and would drop them: save them first");
}

/* --- dialog and result ------------------------------------------------------------------------ */

static void describe(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = cluster_selected_member(m, &a->on);
	const struct node *seed = model_node(m, a->target_ids[0]);
	struct connectivity c = connectivity_of(m, n, seed);

	if (!n || !seed || a->argc < 4 || !cluster_node_responds(n) || has_joined(&c))
		return;
	size_t lost = count_other_lost(m, n, seed);

	sheet_line_add(&a->sheet, HEALTH_WARNING, "lost",
		       "it answers, but it and %zu of %zu other node%s do not know each other",
		       c.seed_peers - c.connected, c.seed_peers, c.seed_peers == 1 ? "" : "s");
	if (lost > 0)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "also lost",
			       "%zu more: repeat this for each of them", lost);
	sheet_line_add(
	    &a->sheet, HEALTH_OK, "address", "%s, port %s, cluster bus %u", a->argv[2], a->argv[3],
	    n->member->bus_port != 0 ? n->member->bus_port : n->addr.port + BUS_PORT_OFFSET);
	sheet_line_add(&a->sheet, HEALTH_OK, "the others",
		       "learn of it within the node timeout, if they reach its bus port");
	failover_brief_permission(a, m, now_ms);
}

/* Suggests :replicate if the rejoined node is empty and a master lacks a replica. */
static const char *follow_up_advice(const struct model *m, const struct node *n)
{
	bool idle = node_is_former_master(n) && n->info.keys == 0;

	return idle && largest_shard_without_replica(m, model_deployment(m, n->deployment_id))
		   ? ". A master lacks a replica: :replicate makes it one"
		   : "";
}

/* Peers take a new address from gossip only once they suspect the node, after the node timeout. */
static int64_t verify_timeout_ms(const struct node *n, const struct connectivity *c)
{
	int64_t gossip_ms = VERIFY_MS + VERIFY_NODE_MS * (int64_t)c->others;

	if (c->connected == 0)
		return gossip_ms;
	return fact_add(gossip_ms, server_config_of(n, CONFIG_NODE_TIMEOUT, NULL));
}

static void report_joined(struct action *a, const struct model *m, const char *progress,
			  const char *took)
{
	const struct node *n = model_node(m, a->on.node_id);
	size_t lost = count_other_lost(m, n, model_node(m, a->target_ids[0]));
	char rest[60] = "";

	if (lost > 0)
		snprintf(rest, sizeof(rest), ". %zu more %s lost: repeat this there", lost,
			 lost == 1 ? "is" : "are");
	action_end(a, ACTION_VERIFIED, "%s after %s%s%s", progress, took, rest,
		   follow_up_advice(m, n));
}

static void check_progress(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = model_node(m, a->on.node_id);
	const struct node *seed = model_node(m, a->target_ids[0]);
	struct connectivity c = connectivity_of(m, n, seed);
	char took[UNITS_BYTES], progress[100];

	units_duration(now_ms - a->sent_ms, took);
	snprintf(progress, sizeof(progress), "it and %zu of %zu other%s know each other",
		 c.connected, c.seed_peers, c.seed_peers == 1 ? "" : "s");
	if (n && seed && has_joined(&c))
		report_joined(a, m, progress, took);
	else if (now_ms - a->sent_ms <= verify_timeout_ms(n, &c))
		snprintf(a->sheet.outcome, sizeof(a->sheet.outcome), "%s", progress);
	else if (lists_are_known(m, n, seed))
		action_end(a, ACTION_FAILED, "%s after %s: do they reach its cluster bus port?",
			   progress, took);
	else
		action_end(a, ACTION_UNKNOWN, "not known after %s: %s does not answer", took,
			   n && cluster_node_responds(n) ? "the node that got CLUSTER MEET" : "it");
}

const struct action_kind action_meet = {
    .name = "meet",
    .label = "Take it back into the cluster",
    .help = "rejoin an isolated node to the cluster",
    .needs_confirm = true,
    .changes = true,
    .urgency = URGENCY_PLANNED,
    .applies = applies,
    .prepare = prepare,
    .ask = acl_probe_listed_commands,
    .brief = describe,
    .follow = check_progress,
};
