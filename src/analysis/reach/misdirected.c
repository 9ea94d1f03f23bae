#include "analysis/reach/misdirected.h"

#include <string.h>

#include "analysis/state/server_state.h"
#include "model/address.h"
#include "model/announced.h"
#include "model/cluster/bus_reports.h"
#include "model/replication/lag_meter.h"
#include "model/route.h"
#include "model/server_timing.h"
#include "model/store.h"

#define OVERDUE_MS 3000
#define ACK_AGE_S  2
/* Covers the delay of a reply, and ages in whole seconds. */
#define SLACK_MS 2000
/* Stands in for a cluster-node-timeout that no node has reported. */
#define LONG_NODE_TIMEOUT_MS 120000

/* --- the cluster bus -------------------------------------------------------------------------- */

/* Returns for how long a responding peer has waited for n's pong without flagging n; or 0. */
static int64_t unflagged_wait_ms(const struct model *m, const struct node *n)
{
	const struct cluster *c = model_deployment(m, n->deployment_id)->cluster;
	int64_t longest_ms = 0;

	for (size_t i = 0; c && i < c->report_count; i++) {
		const struct bus_report *r = &c->reports[i];
		const struct bus_ping *ping = bus_report_ping(r, n->id);
		const struct node *by = ping ? model_node(m, r->by) : NULL;

		if (by && node_answers(by) && !server_was_loading(by) && !ping->is_flagged &&
		    r->at_ms - ping->sent_ms > longest_ms)
			longest_ms = r->at_ms - ping->sent_ms;
	}
	return longest_ms;
}

static bool reaches_all_peers(const struct model *m, const struct node *n)
{
	const struct bus_report *r = bus_report_of(m, n);

	return r && r->ping_count == 0;
}

static int64_t longest_node_timeout_ms(const struct model *m, const struct node *n)
{
	int64_t longest_ms = 0;

	FOR_EACH_NODE(peer, m, n->deployment_id)
		if (peer->config[CONFIG_NODE_TIMEOUT] > longest_ms)
			longest_ms = peer->config[CONFIG_NODE_TIMEOUT];
	return longest_ms > 0 ? longest_ms : LONG_NODE_TIMEOUT_MS;
}

/*
 * A node flags a peer only if that has sent it nothing at all (cluster.c:clusterCron). Only a pong
 * clears the flag, so a single node may keep one after a pause between two pings.
 */
static bool still_pings(const struct model *m, const struct node *n)
{
	int64_t waited_ms = n->member->fail_since_ms != 0 ? 0 : unflagged_wait_ms(m, n);

	return waited_ms > OVERDUE_MS && waited_ms - SLACK_MS > longest_node_timeout_ms(m, n);
}

/* --- Sentinels -------------------------------------------------------------------------------- */

/* Iterates over the entries that the responding Sentinels of n's first group have for n. */
static const struct member_view *next_entry(const struct model *m, const struct node *n,
					    size_t *cursor, const struct sentinel_view **view)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	const struct group *g =
	    n->is_sentinel && d->group_count > 0 ? d->groups[0] : model_group(m, n->group_id);

	while (g && *cursor < g->view_count) {
		const struct sentinel_view *v = *view = &g->views[(*cursor)++];
		const struct member_view *entry =
		    n->is_sentinel ? member_view_find(v->peers, v->peer_count, n->id)
				   : member_view_find(v->replicas, v->replica_count, n->id);

		if (entry && group_view_answers(m, v))
			return entry;
	}
	return NULL;
}

/* Hello messages pass through the data nodes, so they need no connection to their sender. */
static bool gets_only_hellos(const struct listed_facts *f)
{
	return f->last_hello_message_ms >= 0 &&
	       f->last_hello_message_ms <= SENTINEL_HELLO_MS + SLACK_MS &&
	       f->last_ping_reply_ms > f->last_hello_message_ms + OVERDUE_MS;
}

static bool peers_get_only_hellos(const struct model *m, const struct node *n)
{
	const struct sentinel_view *v;
	const struct member_view *entry;
	bool found = false;

	for (size_t cursor = 0; (entry = next_entry(m, n, &cursor, &v)); found = true)
		if (!gets_only_hellos(&entry->facts))
			return false;
	return found;
}

/* A former entry at the real address may still work. The model keeps only that one of the two. */
static bool sentinels_miss_replica(const struct model *m, const struct node *n)
{
	int64_t digest = listed_digest(announced_address_of(m, n));
	const struct sentinel_view *v;
	const struct member_view *entry;
	bool found = false;

	for (size_t cursor = 0; (entry = next_entry(m, n, &cursor, &v)); found = true) {
		bool is_missed = entry->facts.addr_digest == digest
				     ? entry->facts.last_ping_reply_ms > OVERDUE_MS
				     : v->facts.num_slaves > (int64_t)v->replica_count &&
					   v->duplicate_count == 0;

		if (!is_missed)
			return false;
	}
	return found;
}

/* --- the decisions ---------------------------------------------------------------------------- */

static bool cluster_node_announces_wrong(const struct model *m, const struct node *n, bool is_set)
{
	/* The bus has a port of its own, so only a test connection shows a wrong port. */
	if (is_set && announced_difference_of(m, n) == ANNOUNCED_OTHER_PORT)
		return n->member->own_addr_fails;
	return (is_set || n->config_refused != ERROR_NONE) &&
	       unflagged_wait_ms(m, n) > OVERDUE_MS && reaches_all_peers(m, n);
}

bool node_announces_wrong_address(const struct model *m, const struct node *n)
{
	if (announced_difference_of(m, n) == ANNOUNCED_SAME)
		return false;
	if (n->is_sentinel)
		return announced_address_owner(m, n) || peers_get_only_hellos(m, n);
	bool is_set = n->config[announced_setting_of(m, n)] > 0;

	if (is_set && announced_address_owner(m, n))
		return true;
	if (n->member)
		return cluster_node_announces_wrong(m, n, is_set);
	return (n->announced_fails && announced_replica_needs_probe(m, n)) ||
	       ((is_set || n->config_refused != ERROR_NONE) && sentinels_miss_replica(m, n));
}

bool node_announces_wrong_bus_port(const struct model *m, const struct node *n)
{
	int64_t announced = n->config[CONFIG_ANNOUNCE_BUS_PORT];

	return announced > 0 && announced != n->config[CONFIG_CLUSTER_PORT] &&
	       bus_port_is_in_doubt(m, n) && announced_difference_of(m, n) == ANNOUNCED_SAME &&
	       unflagged_wait_ms(m, n) > OVERDUE_MS && reaches_all_peers(m, n);
}

/* The acknowledgement must be newer than redoubt's loss of the replica. */
static bool still_acknowledges(const struct model *m, const struct node *n)
{
	const struct node *master = model_node(m, n->upstream_id);

	if (!master || !node_answers(master) || n->lag_at_ms != master->info_at_ms ||
	    !lag_meter_was_online(n) || n->lag_now_s < 0 || n->lag_now_s > ACK_AGE_S)
		return false;
	return n->link.last_reply_ms == 0 ||
	       n->lag_at_ms - n->lag_now_s * 1000 - SLACK_MS > n->link.lost_ms;
}

bool node_is_only_heard(const struct model *m, const struct node *n)
{
	if (!node_is_unresponsive(n))
		return false;
	if (n->is_sentinel)
		return peers_get_only_hellos(m, n);
	return still_acknowledges(m, n) || (n->member && still_pings(m, n));
}

bool node_is_listed_at_wrong_address(const struct model *m, const struct node *n)
{
	/* A Sentinel learns a replica's run id from its first reply. */
	bool has_never_replied = !n->is_sentinel && !n->member && !n->run_id[0];

	return node_announces_wrong_address(m, n) || node_announces_wrong_bus_port(m, n) ||
	       (has_never_replied && node_is_only_heard(m, n));
}

bool replica_dials_former_address(const struct model *m, const struct node *replica,
				  const struct node *master)
{
	if (!master || !node_says_master(master) || !node_says_replica(replica))
		return false;
	const struct endpoint *dialled = &replica->info.master;

	if (model_deployment(m, replica->deployment_id)->kind == KIND_SENTINEL)
		return server_was_unlinked(replica) && route_is_former(master, dialled);
	/* A standalone master's name has followed it. The dead link is up until repl-timeout. */
	if (!master->member)
		return replica->upstream_id == master->id &&
		       replica->lag_at_ms < node_started_ms(master) &&
		       endpoint_is_numeric(dialled) &&
		       strcmp(master->host_addrs, master->addr.host) == 0 &&
		       strcmp(dialled->host, master->addr.host) != 0;
	/* An address that is learned by gossip does not reach the link (clusterProcessGossipSection). */
	if (!server_was_unlinked(replica) || !address_is_reached(master))
		return false;
	const struct node *there = model_find_node(m, replica->deployment_id, dialled);

	return (!there || there == master) &&
	       strcmp(dialled->host, master->member->peer_addr.host) != 0;
}
