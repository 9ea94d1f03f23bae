#include "analysis/health/peer_report.h"

#include "model/server_config.h"
#include "model/store.h"
#include "analysis/replication/lag.h"

/*
 * Sentinels ping once a second (SENTINEL_PING_PERIOD); an older reply does not prove a node is up.
 */
#define PING_FRESH_MS 3000
/* A cluster node whose ping has been unanswered for longer is not considered up. */
#define PONG_LATE_MS 2000
/* A replica acknowledges once a second. */
#define ACK_LATE_S 3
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

/* --- Sentinels -------------------------------------------------------------------------------- */

static void read_sentinel_entry(struct peer_report *report, const struct node *n,
				const struct listed_facts *f, int64_t report_ms)
{
	if (!is_current(n, report_ms))
		return;
	if (f->flags & (SFLAG_S_DOWN | SFLAG_O_DOWN | SFLAG_DISCONNECTED)) {
		mark_down(report, f->s_down_time_ms >= 0 && f->flags & SFLAG_S_DOWN
				      ? report_ms - f->s_down_time_ms
				      : 0);
		return;
	}
	/*
	 * A Sentinel initializes a new entry, such as the old master after a failover, as if the
	 * node had just replied (sentinel.c:createSentinelRedisInstance).
	 */
	bool answered = f->info_refresh_ms > 0 || f->flags & SFLAG_SENTINEL;
	if (f->last_ok_ping_reply_ms > PING_FRESH_MS || !answered)
		return;
	mark_up(report);
	if (!(f->flags & SFLAG_SLAVE) || f->master_link_ok != 0)
		return;
	report->link_down = true;
	if (f->master_link_down_time_ms > 0)
		report->link_since_ms = report_ms - f->master_link_down_time_ms;
}

static void read_sentinel_views(const struct model *m, const struct group *g, const struct node *n,
				struct peer_report *report)
{
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		if (!group_view_answers(m, v))
			continue;
		if (endpoint_equal(&v->facts.addr, &n->addr)) {
			const struct listed_facts master = listed_facts_of(&v->facts);
			read_sentinel_entry(report, n, &master, v->at_ms);
		}
		const struct member_view *listed =
		    n->is_sentinel ? member_view_find(v->peers, v->peer_count, n->id)
				   : member_view_find(v->replicas, v->replica_count, n->id);
		if (listed)
			read_sentinel_entry(report, n, &listed->facts, listed->at_ms);
	}
}

/* --- cluster ---------------------------------------------------------------------------------- */

static void read_cluster_entry(const struct model *m, const struct node *n,
			       struct peer_report *report)
{
	const struct cluster_member *cm = n->member;
	const struct node *reporter = cm ? model_node(m, cm->claimed_by) : NULL;
	if (!reporter || reporter == n || reporter->link.state != LINK_UP ||
	    !is_current(n, cm->at_ms))
		return;
	if (!cm->link_connected || cm->flags & (CFLAG_PFAIL | CFLAG_FAIL))
		mark_down(report, cm->pong_ms);
	else if (cm->ping_ms == 0 || cm->at_ms - cm->ping_ms <= PONG_LATE_MS)
		mark_up(report);
}

/* --- reports from the node's master and replicas ---------------------------------------------- */

/* A replica's link to a hung master stays up for a while, so check the time of the last I/O. */
static void read_replica_link(struct peer_report *report, const struct node *n,
			      const struct node *r)
{
	int64_t silence_s = server_config_silence_s(n);
	int64_t silent_s = r->info.master_last_io_s > 0 ? r->info.master_last_io_s : 0;
	int64_t last_io_ms = r->info_at_ms - silent_s * 1000;

	if (silence_s != FACT_UNKNOWN && silent_s > silence_s)
		mark_down(report, last_io_ms);
	else if (is_current(n, last_io_ms))
		mark_up(report);
}

static void read_replicas(const struct model *m, const struct group *g, const struct node *n,
			  struct peer_report *report)
{
	for (size_t i = 0; i < g->member_count; i++) {
		const struct node *r = model_node(m, g->member_ids[i]);
		if (!r || r->upstream_id != n->id || !node_answers(r) ||
		    !is_current(n, r->info_at_ms))
			continue;
		if (r->info.master_link_up == 1)
			read_replica_link(report, n, r);
		else if (r->info.master_link_up == 0)
			mark_down(report, r->info.master_link_down_s > 0
					      ? r->info_at_ms - r->info.master_link_down_s * 1000
					      : 0);
	}
}

static void read_upstream(const struct model *m, const struct node *n, struct peer_report *report)
{
	const struct node *upstream = model_node(m, n->upstream_id);
	if (upstream && node_answers(upstream) && n->lag_at_ms == upstream->info_at_ms &&
	    n->lag_now_s <= ACK_LATE_S && is_current(n, n->lag_at_ms))
		report->is_replicating = true;
}

void peer_report_of(const struct model *m, const struct node *n, struct peer_report *out)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	const struct group *g = model_group(m, n->group_id);
	*out = (struct peer_report){.state = PEER_REPORT_NONE};
	if (!d)
		return;
	for (size_t i = 0; n->is_sentinel && i < d->group_count && out->state == PEER_REPORT_NONE;
	     i++)
		read_sentinel_views(m, d->groups[i], n, out);
	if (g)
		read_sentinel_views(m, g, n, out);
	read_cluster_entry(m, n, out);
	if (g && model_node_resolve(m, g->master_id) == n->id)
		read_replicas(m, g, n, out);
	else
		read_upstream(m, n, out);
	if (d->kind == KIND_REPLICATION && out->is_replicating)
		mark_up(out);
	/* Sentinel events and cluster failure reports are newer than the polled lists. */
	if (n->said_down)
		mark_down(out, out->since_ms == 0 ? deployment_saw_since(d, n->said_down_ms) : 0);
}

bool peer_report_is_up(const struct model *m, const struct node *n)
{
	struct peer_report report;
	if (n->link.state == LINK_UP)
		return !n->said_down;
	peer_report_of(m, n, &report);
	return report.state == PEER_REPORT_UP;
}

bool node_is_out_of_reach(const struct node *n)
{
	return n->link.state == LINK_FAILED && n->link.last_reply_ms == 0 && n->info_at_ms == 0 &&
	       (n->link.error == ERROR_NONE || n->link.error == ERROR_OTHER);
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
