#include "analysis/reach/edges.h"

#include "analysis/cluster/node_listing.h"
#include "analysis/reach/misdirected.h"
#include "base/number.h"
#include "model/cluster/bus_reports.h"
#include "model/server_config.h"
#include "model/store.h"
#include "model/address.h"
#include "model/route.h"
#include "model/server_timing.h"
#include "model/alias.h"
#include "analysis/state/server_state.h"
#include "model/phase.h"
#include "model/replication/lag_meter.h"
#include "analysis/health/peer_report.h"

/* Sentinels ping, and replicas acknowledge, once a second. */
#define PERIOD_MS    SENTINEL_PING_MS
#define OVERDUE_MS   3000
#define PONG_LATE_MS 2000
#define STARTUP_MS   5000
/* After a failover, the age of a broken replication link still refers to the old master. */
#define OLD_LINK_AGE_MS REPL_RELINK_MS

struct visitor {
	const struct model *m;
	const struct node *to;
	reach_visit *visit;
	void *owner;
	bool finds_excuses;
	bool announces_wrong; /* of `to` */
};

static bool is_misdirected(const struct visitor *v, const struct node *from,
			   enum reach_source source)
{
	if (address_has_moved(v->m, v->to) || address_has_moved(v->m, from))
		return true;
	if (source == REACH_UPSTREAM && replica_dials_former_address(v->m, from, v->to))
		return true;
	return (v->announces_wrong && source != REACH_ACK) ||
	       (from && route_is_former(v->to, &from->info.master));
}

static struct reach_edge edge_from(const struct visitor *v, const struct node *from,
				   enum reach_source source, int64_t at_ms)
{
	return (struct reach_edge){.from = from,
				   .to = v->to,
				   .source = source,
				   .port = v->to->addr.port,
				   .at_ms = at_ms,
				   .is_misdirected =
				       v->finds_excuses && is_misdirected(v, from, source)};
}

/* --- Sentinels -------------------------------------------------------------------------------- */

static enum reach_state state_of_entry(const struct listed_facts *f, int64_t silent_ms)
{
	/* A new entry looks as if it had just replied (sentinel.c:createSentinelRedisInstance). */
	bool has_replied = f->info_refresh_ms > 0 || f->flags & SFLAG_SENTINEL ||
			   f->last_ok_ping_reply_ms > silent_ms + PERIOD_MS;

	if (silent_ms > OVERDUE_MS + (has_replied ? PERIOD_MS : 0) ||
	    (f->flags & SFLAG_S_DOWN && silent_ms > PONG_LATE_MS))
		return REACH_LOST;
	return has_replied && !(f->flags & SFLAG_DISCONNECTED) ? REACH_OK : REACH_WAITING;
}

static bool entry_is_misdirected(const struct visitor *v, const struct sentinel_view *view,
				 const struct listed_facts *f)
{
	const struct node *master = model_find_node(v->m, v->to->deployment_id, &view->facts.addr);
	const struct group *g =
	    master && v->to->is_sentinel ? model_group(v->m, master->group_id) : NULL;
	const struct sentinel_view *own = g ? group_view(g, v->to->id) : NULL;

	/* Sentinels learn all other addresses through the master. */
	bool found = (f->addr_digest == 0 && node_replies(v->to)) ||
		     route_is_former(master, &view->facts.addr) ||
		     (own && route_is_former(master, &own->facts.addr));
	found |= v->to->is_sentinel && route_is_former(v->to, NULL) &&
		 f->addr_digest != listed_digest(&v->to->addr);
	for (size_t i = 0; i < view->duplicate_count; i++)
		found |= route_is_former(v->to, &view->duplicates[i].second) &&
			 f->addr_digest != listed_digest(&v->to->addr);
	return found;
}

static void visit_entry(const struct visitor *v, const struct sentinel_view *view,
			const struct listed_facts *f, int64_t at_ms)
{
	struct reach_edge e =
	    edge_from(v, model_node(v->m, view->sentinel_id), REACH_SENTINEL, at_ms);
	int64_t silent_ms = max_i64(
	    f->last_ping_reply_ms >= 0 ? f->last_ping_reply_ms : f->last_ok_ping_reply_ms, 0);

	e.is_misdirected =
	    v->announces_wrong || (v->finds_excuses && entry_is_misdirected(v, view, f));
	e.entry = f;
	e.state = state_of_entry(f, silent_ms);
	e.since_ms = at_ms - silent_ms + (e.state == REACH_LOST ? PERIOD_MS : 0);
	e.is_flagged = f->flags & (SFLAG_S_DOWN | SFLAG_O_DOWN | SFLAG_DISCONNECTED);
	if (f->flags & SFLAG_S_DOWN && f->s_down_time_ms >= 0)
		e.flagged_ms = at_ms - f->s_down_time_ms;
	v->visit(v->owner, &e);
}

/* Returns true if a Sentinel lists the node as a replica or a peer in this group. */
static bool visit_sentinels(const struct visitor *v, const struct group *g)
{
	const struct node *n = v->to;
	bool is_listed = false;

	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *view = &g->views[i];
		const struct member_view *listed;

		if (!group_view_answers(v->m, view))
			continue;
		/* After +switch-master, the stored ping times are still those of the old master. */
		if (view->switched_ms == 0 &&
		    (endpoint_equal(&view->facts.addr, &n->addr) ||
		     (!model_deployment(v->m, g->deployment_id)->has_plain_names &&
		      alias_is_of(n, &view->facts.addr)))) {
			const struct listed_facts master = listed_facts_of(&view->facts);

			visit_entry(v, view, &master, view->at_ms);
		}
		listed = n->is_sentinel
			     ? member_view_find(view->peers, view->peer_count, n->id)
			     : member_view_find(view->replicas, view->replica_count, n->id);
		if (listed)
			visit_entry(v, view, &listed->facts, listed->at_ms);
		is_listed |= listed != NULL;
	}
	return is_listed;
}

/* --- the cluster bus -------------------------------------------------------------------------- */

static bool is_responding_peer(const struct visitor *v, const struct node *by)
{
	/* While it loads, a node lists its peers as they were before it stopped. */
	return by && by != v->to && node_is_connected(by) &&
	       !(v->to->is_hidden && info_loads_files(&by->info));
}

static void visit_bus_report(const struct visitor *v, const struct bus_report *r)
{
	const struct cluster_member *cm = v->to->member;
	const struct bus_ping *ping = bus_report_ping(r, v->to->id);
	struct reach_edge e = edge_from(v, model_node(v->m, r->by), REACH_BUS, r->at_ms);

	/* A node does not ping a member that it has forgotten, and starts without pending pings. */
	if (!is_responding_peer(v, e.from) ||
	    (!ping && (node_listing_of(v->m, e.from, v->to) == LISTED_MISSING ||
		       r->at_ms < node_started_ms(e.from) + PERIOD_MS)))
		return;
	e.port = ping ? ping->port : cm->bus_port;
	e.since_ms = ping ? ping->sent_ms : r->oldest_pong_ms;
	e.is_flagged = ping && ping->is_flagged;
	if (ping)
		e.state =
		    e.is_flagged || e.at_ms - e.since_ms > OVERDUE_MS ? REACH_LOST : REACH_WAITING;
	else if (cm->claimed_by == r->by && cm->pong_ms > e.since_ms && cm->pong_ms <= e.at_ms)
		e.since_ms = cm->pong_ms;
	v->visit(v->owner, &e);
}

static void visit_newest_listing(const struct visitor *v, const struct cluster_member *cm)
{
	struct reach_edge e = edge_from(v, model_node(v->m, cm->claimed_by), REACH_BUS, cm->at_ms);
	int64_t waited_ms = cm->ping_ms != 0 ? cm->at_ms - cm->ping_ms : 0;

	if (!is_responding_peer(v, e.from) ||
	    (v->to->is_hidden && e.from->link.since_ms - e.at_ms > PEERS_NOTICE_MS))
		return;
	e.port = cm->bus_port;
	/* Peers reconnect to a stalled node after half of cluster-node-timeout. */
	e.is_flagged =
	    (!cm->link_connected && !node_hangs(v->to)) || cm->flags & (CFLAG_PFAIL | CFLAG_FAIL);
	e.since_ms = cm->pong_ms;
	e.flagged_ms =
	    max_i64(cm->pong_ms, cm->ping_ms); /* it may have run long after its last pong */
	int64_t noticed_ms = v->to->hidden_lost_ms != 0 ? v->to->hidden_lost_ms : e.at_ms;

	if (v->to->is_hidden &&
	    deployment_saw_since(model_deployment(v->m, v->to->deployment_id), noticed_ms) != 0)
		e.flagged_ms = noticed_ms;
	if (waited_ms > PONG_LATE_MS)
		e.state = waited_ms > OVERDUE_MS ? REACH_LOST : REACH_WAITING;
	v->visit(v->owner, &e);
}

/* --- replication links ------------------------------------------------------------------------ */

/* The link to a silent master stays up until repl-timeout, so the time of the last I/O decides. */
static void visit_replica(const struct visitor *v, const struct node *replica)
{
	const struct info_facts *f = &replica->info;
	struct reach_edge e = edge_from(v, replica, REACH_UPSTREAM, replica->info_at_ms);
	int64_t limit_s = server_config_silence_s(v->to->is_hidden ? replica : v->to);

	if (server_was_linked(replica)) {
		e.since_ms = e.at_ms - max_i64(f->master_last_io_s, 0) * 1000;
		if (limit_s != FACT_UNKNOWN && f->master_last_io_s > limit_s)
			e.state = REACH_LOST;
	} else if (node_is_out_of_reach(v->to) && node_phase(v->m, replica) == SERVER_RECEIVING &&
		   f->sync_in_progress == 1) {
		e.since_ms = e.at_ms; /* its master has accepted the resync */
	} else if (v->to->is_hidden &&
		   (f->master_link_down_s < 0 || node_is_busy(v->m, replica) ||
		    replica->repointed_ms >
			e.at_ms - min_i64((f->master_link_down_s + 1) * 1000, PEERS_NOTICE_MS))) {
		return; /* its own start, resync or change of master explains the link */
	} else {
		e.state = REACH_BROKEN;
		e.since_ms = f->master_link_down_s > 0 ? e.at_ms - f->master_link_down_s * 1000 : 0;
	}
	e.is_flagged = e.state != REACH_OK;
	e.flagged_ms = e.since_ms;
	v->visit(v->owner, &e);
}

static void visit_master(const struct visitor *v, const struct node *master)
{
	const struct node *n = v->to;
	struct reach_edge e = edge_from(v, master, REACH_ACK, master->info_at_ms);
	int64_t silent_ms = max_i64(n->lag_now_s, 0) * 1000;
	bool is_online = lag_meter_was_online(n);
	/* An empty stream does not show whether the replica has acknowledged it. */
	bool awaits_ack = n->lag_now_bytes == FACT_UNKNOWN || master->info.master_repl_offset == 0;

	e.port = master->addr.port;
	if (n->lag_at_ms != master->info_at_ms) {
		e.state = REACH_BROKEN;
	} else if (node_hangs(n) && awaits_ack && silent_ms <= OVERDUE_MS) {
		e.state = REACH_WAITING; /* a replica acknowledges nothing during its resync */
	} else if (silent_ms <= OVERDUE_MS) {
		e.since_ms = is_online ? e.at_ms - silent_ms - PERIOD_MS : 0;
	} else {
		e.state = is_online ? REACH_LOST : REACH_BROKEN;
		e.since_ms = e.at_ms - silent_ms + PERIOD_MS;
	}
	v->visit(v->owner, &e);
}

static void visit_replication(const struct visitor *v, const struct group *g)
{
	const struct node *upstream = model_node(v->m, v->to->upstream_id);

	if (!g || model_node_resolve(v->m, g->master_id) != v->to->id) {
		if (upstream && node_answers(upstream))
			visit_master(v, upstream);
		return;
	}
	FOR_EACH_MEMBER(r, v->m, g)
		if (r->upstream_id == v->to->id && (server_is_linked(r) || server_is_unlinked(r)))
			visit_replica(v, r);
}

/* --- all sources ------------------------------------------------------------------------------ */

static void visit_all_but_bus(const struct visitor *v, const struct deployment *d)
{
	const struct group *g = model_group(v->m, v->to->group_id);

	/* Two Sentinels share one connection for all their masters. */
	for (size_t i = 0; v->to->is_sentinel && i < d->group_count; i++)
		if (visit_sentinels(v, d->groups[i]))
			break;
	if (g)
		visit_sentinels(v, g);
	visit_replication(v, g);
}

void reach_edges_to(const struct model *m, const struct node *n, reach_visit *visit, void *owner)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	const struct visitor v = {m,     n,    visit,
				  owner, true, d && node_is_listed_at_wrong_address(m, n)};

	if (!d)
		return;
	visit_all_but_bus(&v, d);
	for (size_t i = 0; n->member && d->cluster && i < d->cluster->report_count; i++)
		visit_bus_report(&v, &d->cluster->reports[i]);
}

void reach_newest_edges_to(const struct model *m, const struct node *n, reach_visit *visit,
			   void *owner)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	const struct visitor v = {m, n, visit, owner, false, false};

	if (!d)
		return;
	visit_all_but_bus(&v, d);
	if (n->member)
		visit_newest_listing(&v, n->member);
}

/*
 * A replica blocks while it opens or loads its first snapshot (replication.c:syncWithMaster). A
 * report from before redoubt's first reply may be about such a stall.
 */
static bool may_block_in_first_sync(const struct node *n, const struct reach_edge *e)
{
	return server_was_unlinked(n) && n->info.master_link_down_s < 0 &&
	       (n->lag_at_ms > e->since_ms || n->sync.told_ms > e->since_ms ||
		(n->info.keys == 0 && e->at_ms < n->role_ms + PERIOD_MS));
}

static bool was_starting(const struct node *n, int64_t at_ms)
{
	return (n->phase.ended_ms != 0 && at_ms < n->phase.ended_ms + STARTUP_MS) ||
	       (n->info.uptime_s >= 0 &&
		n->info.uptime_s <= (n->info_at_ms - at_ms + STARTUP_MS) / 1000);
}

static bool excuses(const struct node *n, const struct reach_edge *e)
{
	int64_t resumed_ms = n->link.resumed_ms;

	if (resumed_ms != 0 && e->since_ms < resumed_ms + PERIOD_MS &&
	    e->at_ms <
		resumed_ms + (e->source == REACH_BUS ? PEERS_NOTICE_MS / 2 : PEERS_NOTICE_MS))
		return true;
	if ((e->source == REACH_UPSTREAM || e->source == REACH_ACK) && n->repointed_ms != 0 &&
	    e->at_ms < n->repointed_ms + OLD_LINK_AGE_MS)
		return true;
	/* A pause blocks a Sentinel's PUBLISH, and with it the PINGs on the same connection. */
	if (e->source == REACH_SENTINEL && n == e->to && node_is_connected(n) &&
	    n->denials.paused_seen_ms > e->since_ms &&
	    e->at_ms < n->denials.paused_seen_ms + OVERDUE_MS)
		return true;
	/* On a replica, blocked clients can be the only sign of such a pause. */
	if (e->source == REACH_SENTINEL && n == e->to && node_says_replica(n) &&
	    n->info.blocked_clients > 0)
		return true;
	if (e->source == REACH_SENTINEL && n == e->to && may_block_in_first_sync(n, e))
		return true;
	if (n->is_hidden && node_rejects_us(n) && e->at_ms < n->link.since_ms + PEERS_NOTICE_MS)
		return true;
	/* Protected mode, maxclients and TLS errors close the other servers' connections too. */
	if (!node_is_connected(n))
		return n == e->to && e->source != REACH_BUS && node_rejects_us(n) &&
		       !node_rejects_login(n);
	return !node_answers(n) || server_was_loading(n) || was_starting(n, e->at_ms) ||
	       n->link.last_reply_ms < e->since_ms + PERIOD_MS;
}

bool reach_edge_is_excused(const struct reach_edge *edge)
{
	return excuses(edge->from, edge) || excuses(edge->to, edge) || edge->is_misdirected;
}

static void note_unexcused_loss(void *owner, const struct reach_edge *e)
{
	bool *is_lost = owner;

	*is_lost = e->state == REACH_LOST && !reach_edge_is_excused(e);
}

bool reach_bus_is_lost(const struct model *m, const struct node *from, const struct node *to)
{
	const struct cluster *c = model_deployment(m, to->deployment_id)->cluster;
	bool is_lost = false;
	/* A wrong announcement is no fault of the network, but no vote passes it either. */
	const struct visitor v = {m, to, note_unexcused_loss, &is_lost, true, false};

	for (size_t i = 0; c && to->member && i < c->report_count; i++)
		if (c->reports[i].by == from->id && bus_report_ping(&c->reports[i], to->id))
			visit_bus_report(&v, &c->reports[i]);
	return is_lost;
}

enum reach_own reach_own_state(const struct model *m, const struct node *n)
{
	const struct node_link *l = &n->link;
	int64_t timeout_ms = l->lost_ms - l->last_reply_ms;

	if (node_replies(n) || l->woke)
		return OWN_ANSWERS;
	/* A process that is exiting may reset the next connection instead of refusing it. */
	if (node_has_vanished(n) && model_now_ms(m) - l->lost_ms < PERIOD_MS)
		return OWN_UNDECIDED;
	if (node_connect_fails(n))
		return node_presence(n) == PRESENCE_REFUSED ? OWN_REFUSED : OWN_TIMEOUT;
	/* redoubt reconnects after a second timeout. With a dead host, that fails after a third. */
	if (node_hangs(n) &&
	    (l->last_reply_ms == 0 || model_now_ms(m) - l->since_ms > 2 * timeout_ms + PERIOD_MS))
		return OWN_HUNG;
	return OWN_UNDECIDED;
}

static void note_lost_edge(void *owner, const struct reach_edge *e)
{
	bool *is_missed = owner;

	if (e->is_flagged || e->state == REACH_LOST)
		*is_missed = true;
}

bool reach_is_missed(const struct model *m, const struct node *n)
{
	bool is_missed = false;

	reach_newest_edges_to(m, n, note_lost_edge, &is_missed);
	return is_missed;
}
