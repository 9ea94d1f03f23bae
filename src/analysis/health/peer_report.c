#include "analysis/health/peer_report.h"

#include "analysis/reach/access.h"
#include "analysis/reach/edges.h"
#include "model/change.h"
#include "model/contact.h"
#include "model/replication/full_resync.h"
#include "model/server_timing.h"
#include "model/failover/manager.h"

/* Sentinels ping once a second; an older valid reply does not prove that a node is up. */
#define PING_FRESH_MS 3000
/* A report counts only if it is at least this much newer than redoubt's loss of the connection. */
#define REPORT_AFTER_MS 1000

/* True if a report from that time is newer than what redoubt's own connection has shown of n. */
static bool is_current(const struct node *n, int64_t report_ms)
{
	const struct node_link *link = &n->link;

	if (report_ms == 0)
		return false;
	/* A refused login does not contradict the peers' last report. */
	if (link->lost_ms == 0 || node_rejects_login(n))
		return true;
	if (link->last_reply_ms != 0)
		return report_ms > link->lost_ms + REPORT_AFTER_MS;
	/* It has never replied, but fails differently now, as when a hung server exits. */
	bool failure_has_changed = !n->is_hidden && link->since_ms > link->lost_ms;

	return !failure_has_changed || report_ms >= link->since_ms;
}

/* One down report overrides all up reports. The earliest time is kept. */
static void mark_down(struct peer_report *report, int64_t since_ms)
{
	if (since_ms != 0 && (report->since_ms == 0 || since_ms < report->since_ms))
		report->since_ms = since_ms;
	report->state = PEER_REPORT_DOWN;
}

static void mark_up(struct peer_report *report)
{
	if (report->state == PEER_REPORT_NONE)
		report->state = PEER_REPORT_UP;
}

static void read_sentinel_entry(struct peer_report *report, const struct reach_edge *e)
{
	const struct listed_facts *f = e->entry;

	if (f->last_ok_ping_reply_ms > PING_FRESH_MS + e->to->is_hidden * REPORT_AFTER_MS)
		return;
	/* That reply may be the last one before the hang. */
	if (node_hangs(e->to) && e->to->link.last_reply_ms != 0 &&
	    e->since_ms < e->to->link.lost_ms)
		return;
	mark_up(report);
	report->answers_sentinel |= is_current(e->to, e->since_ms);
	if (f->info_refresh_ms <= 0 || e->at_ms - f->info_refresh_ms < report->info_ms)
		return;
	report->info_ms = e->at_ms - f->info_refresh_ms;
	report->role = f->role_reported;
	report->role_ms = f->role_reported_time_ms >= 0 ? e->at_ms - f->role_reported_time_ms : 0;
	report->link_down =
	    f->flags & SFLAG_SLAVE ? f->master_link_ok == 0 : !(f->flags & SFLAG_SENTINEL);
	report->link_since_ms =
	    f->master_link_down_time_ms > 0 ? e->at_ms - f->master_link_down_time_ms : 0;
}

/* A bus link breaks when the process ends. During a stall or a reconnection, it counts as up. */
static bool has_recent_reply(const struct reach_edge *e)
{
	if (e->source == REACH_BUS && e->to->hidden_lost_ms != 0 && !node_replies(e->to))
		return e->since_ms > e->to->hidden_lost_ms + REPORT_AFTER_MS;
	return (e->source == REACH_BUS && !node_hangs(e->to) && !node_has_vanished(e->to)) ||
	       is_current(e->to, e->since_ms);
}

/* True if a peer is probably just reconnecting to a hidden server, as after each failover. */
static bool only_reconnects(const struct reach_edge *e)
{
	const struct node *n = e->to;

	if (!n->is_hidden || n->hidden_lost_ms != 0 || e->state != REACH_WAITING)
		return false;
	bool has_always_failed = n->link.since_ms == n->link.lost_ms && node_is_out_of_reach(n);

	if (node_presence(n) == PRESENCE_REFUSED && !has_always_failed)
		return false;
	return e->entry ? e->at_ms - e->since_ms < PING_FRESH_MS : !e->is_flagged;
}

/* True if a hidden cluster node has answered a peer since the time of that edge. */
static bool has_newer_pong(const struct reach_edge *e)
{
	const struct cluster_member *member = e->to->member;

	if (!e->to->is_hidden || !member || e->since_ms == 0)
		return false;
	return member->link_connected && member->pong_ms > e->since_ms + REPORT_AFTER_MS;
}

/* Returns until when the peer of that edge had contact with a server that it has lost; 0: unknown. */
static int64_t contact_until(const struct reach_edge *e)
{
	if (!e->is_flagged || e->since_ms == 0)
		return 0;
	/* An entry without a run id counts from its creation. */
	if (e->entry)
		return e->entry->run_id[0] && e->entry->last_ok_ping_reply_ms >= 0
			   ? e->at_ms - e->entry->last_ok_ping_reply_ms
			   : 0;
	if (e->source != REACH_UPSTREAM)
		return 0;
	bool may_have_timed_out =
	    e->state == REACH_BROKEN && node_presence(e->to) != PRESENCE_REFUSED;

	return may_have_timed_out ? e->since_ms - REPL_TIMEOUT_MS : e->since_ms;
}

static void note_contact(struct peer_report *report, int64_t until_ms)
{
	if (until_ms != 0 && (report->served_ms == 0 || until_ms > report->served_ms))
		report->served_ms = until_ms;
}

static void read_edge(void *owner, const struct reach_edge *e)
{
	struct peer_report *report = owner;

	/* Only a report that the server is up can be from before its exit. */
	bool confirms_exit = e->is_flagged && node_presence(e->to) == PRESENCE_REFUSED &&
			     e->at_ms >= e->to->link.lost_ms;

	if (!is_current(e->to, e->at_ms) && !confirms_exit)
		return;
	/* A replica's link also breaks for other reasons. A newer reply to a peer overrides it. */
	if (e->source == REACH_UPSTREAM && (report->answers_sentinel || has_newer_pong(e)))
		return;
	/* A new password also locks out the replica. The cluster bus needs none. */
	if (e->source == REACH_UPSTREAM && e->is_flagged && e->to->member &&
	    node_rejects_login(e->to))
		return;
	bool sentinel_lost_it =
	    e->entry && e->state == REACH_LOST && (e->is_flagged || e->to->is_hidden);

	if (sentinel_lost_it && (report->silent_ms == 0 || e->since_ms > report->silent_ms))
		report->silent_ms = e->since_ms;
	note_contact(report, contact_until(e));
	if (e->since_ms > report->reply_ms && e->source != REACH_ACK)
		report->reply_ms = e->since_ms;
	if (e->source == REACH_ACK)
		report->is_replicating = e->state == REACH_OK;
	else if (only_reconnects(e))
		mark_up(report);
	else if (e->is_flagged)
		mark_down(report, e->flagged_ms);
	/* A server that still accepts connections may only be stalled. */
	else if (e->state == REACH_LOST && node_connect_fails(e->to))
		mark_down(report, e->since_ms);
	else if (e->state == REACH_OK && e->entry)
		read_sentinel_entry(report, e);
	else if (e->state == REACH_OK && has_recent_reply(e))
		mark_up(report);
}

/* Settles conflicting or missing reports on a server that redoubt cannot check itself. */
static void judge_hidden(const struct model *m, const struct deployment *d, const struct node *n,
			 struct peer_report *report)
{
	/* It is up if it replied to one Sentinel after the others had lost it. */
	bool replied_later =
	    report->silent_ms != 0 && report->reply_ms > report->silent_ms + REPORT_AFTER_MS;

	if (replied_later && report->answers_sentinel && report->info_ms != 0)
		report->state = PEER_REPORT_UP;
	if (report->state == PEER_REPORT_UP)
		return;
	/* Without a report, an earlier outage goes on, as long as some peer would see its end. */
	if (report->state == PEER_REPORT_NONE) {
		if (n->hidden_lost_ms == 0 || node_replies(n))
			return;
		if (d->kind == KIND_REPLICATION || contact_is_lost(d) || access_hides_votes(m, d))
			return;
	}
	mark_down(report, deployment_saw_since(d, n->hidden_lost_ms));
}

/* A replica that Pacemaker has taken from its master no longer reports on that master. */
static bool has_lost_replica_to_manager(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	if (!node_connect_fails(n) || !node_is_master_of(m, n, g) || !group_manager(m, g))
		return false;
	FOR_EACH_MEMBER(replica, m, g)
		if (node_awaits_manager(m, replica) && replica->repointed_ms > n->link.lost_ms)
			return true;
	return false;
}

void peer_report_of(const struct model *m, const struct node *n, struct peer_report *out)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);

	*out = (struct peer_report){.state = PEER_REPORT_NONE};
	if (!d)
		return;
	reach_newest_edges_to(m, n, read_edge, out);
	if (d->kind == KIND_REPLICATION && out->is_replicating)
		mark_up(out);
	if (out->state == PEER_REPORT_UP && refusal_may_be_outdated(m, n))
		out->state = PEER_REPORT_NONE;
	if (out->state == PEER_REPORT_NONE && has_lost_replica_to_manager(m, n))
		mark_down(out, 0);
	/* A replica reports its link to a host without power as up until repl-timeout. */
	if (d->kind == KIND_REPLICATION && answer_is_off(n) && !out->is_replicating)
		mark_down(out, 0);
	/* Sentinel events and cluster failure reports are newer than the polled lists. */
	if (n->said_down && !(n->is_hidden && access_hides_votes(m, d)))
		mark_down(out, deployment_saw_since(d, n->said_down_ms));
	if (full_resync_retries_silently(m, n))
		out->state = PEER_REPORT_UP;
	if (n->is_hidden)
		judge_hidden(m, d, n, out);
	if (access_is_unsynced(m, n))
		out->link_down = true;
}

bool peer_report_is_up(const struct model *m, const struct node *n)
{
	struct peer_report report;
	if (node_is_connected(n))
		return !n->said_down;
	peer_report_of(m, n, &report);
	return report.state == PEER_REPORT_UP;
}

bool node_counts_for_failover(const struct model *m, const struct node *n)
{
	struct peer_report report;

	if (!node_rejects_login(n))
		return peer_report_is_up(m, n);
	peer_report_of(m, n, &report);
	return report.state != PEER_REPORT_DOWN;
}

bool node_is_out_of_reach(const struct node *n)
{
	return node_connect_fails(n) && n->link.last_reply_ms == 0 && n->info_at_ms == 0;
}

bool node_is_up_but_out_of_reach(const struct model *m, const struct node *n)
{
	return !n->is_target && node_is_out_of_reach(n) &&
	       model_is_seen_from_outside(m, n->deployment_id) && peer_report_is_up(m, n);
}
