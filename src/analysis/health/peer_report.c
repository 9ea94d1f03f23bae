#include "analysis/health/peer_report.h"

#include "analysis/reach/edges.h"
#include "model/change.h"

/* Sentinels ping once a second; an older valid reply does not prove that a node is up. */
#define PING_FRESH_MS 3000
/* A report counts only if it is at least this much newer than redoubt's loss of the connection. */
#define REPORT_AFTER_MS 1000

static bool is_current(const struct node *n, int64_t report_ms)
{
	if (report_ms == 0)
		return false;
	return n->link.last_reply_ms == 0 || n->link.lost_ms == 0 ||
	       report_ms > n->link.lost_ms + REPORT_AFTER_MS;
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

	if (f->last_ok_ping_reply_ms > PING_FRESH_MS)
		return;
	mark_up(report);
	report->answers_sentinel |= is_current(e->to, e->since_ms);
	if (!(f->flags & SFLAG_SLAVE) || f->master_link_ok != 0)
		return;
	report->link_down = true;
	if (f->master_link_down_time_ms > 0)
		report->link_since_ms = e->at_ms - f->master_link_down_time_ms;
}

/* A bus link breaks when the process ends, but only the next ping reveals a stall. */
static bool has_recent_reply(const struct reach_edge *e)
{
	return (e->source == REACH_BUS && !node_hangs(e->to)) || is_current(e->to, e->since_ms);
}

static void read_edge(void *owner, const struct reach_edge *e)
{
	struct peer_report *report = owner;

	/* Only a report that the server is up can be from before its exit. */
	bool confirms_exit = e->is_flagged && node_presence(e->to) == PRESENCE_REFUSED &&
			     e->at_ms >= e->to->link.lost_ms;

	if (!is_current(e->to, e->at_ms) && !confirms_exit)
		return;
	/* A replica's link also breaks for other reasons. The Sentinels' edges come first. */
	if (e->source == REACH_UPSTREAM && report->answers_sentinel)
		return;
	if (e->entry && e->is_flagged && e->state == REACH_LOST &&
	    (report->silent_ms == 0 || e->since_ms > report->silent_ms))
		report->silent_ms = e->since_ms;
	if (e->source == REACH_ACK)
		report->is_replicating = e->state == REACH_OK;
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
	/* Sentinel events and cluster failure reports are newer than the polled lists. */
	if (n->said_down)
		mark_down(out, out->since_ms == 0 ? deployment_saw_since(d, n->said_down_ms) : 0);
}

bool peer_report_is_up(const struct model *m, const struct node *n)
{
	struct peer_report report;
	if (node_is_connected(n))
		return !n->said_down;
	peer_report_of(m, n, &report);
	return report.state == PEER_REPORT_UP;
}

bool node_is_out_of_reach(const struct node *n)
{
	return node_connect_fails(n) && n->link.last_reply_ms == 0 && n->info_at_ms == 0;
}

bool node_is_up_but_out_of_reach(const struct model *m, const struct node *n)
{
	struct peer_report report;
	if (n->is_target || !node_is_out_of_reach(n) ||
	    !model_is_seen_from_outside(m, n->deployment_id))
		return false;
	peer_report_of(m, n, &report);
	return report.state == PEER_REPORT_UP;
}
