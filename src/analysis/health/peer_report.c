#include "analysis/health/peer_report.h"

#include "model/server_config.h"
#include "model/store.h"
#include "analysis/replication/lag.h"

/* Sentinels ping each second (SENTINEL_PING_PERIOD): who missed some may be gone, long before down-after. */
#define PING_FRESH_MS 3000
/* Cluster nodes ping one another once a second or more seldom, and the answer takes no time. */
#define PONG_LATE_MS 2000
/* A replica acknowledges once a second. */
#define ACK_LATE_S 3
/* What was said before we lost it says nothing of now. */
#define WORD_AFTER_MS 1000

static bool is_of_now(const struct node *n, int64_t said_ms)
{
	if (said_ms == 0)
		return false;
	return n->link.last_reply_ms == 0 || n->link.lost_ms == 0 ||
	       said_ms > n->link.lost_ms + WORD_AFTER_MS;
}

/* One that lost it counts more than all who did not; of several the first. */
static void hear_down(struct peer_report *h, int64_t since_ms)
{
	if (since_ms != 0 && (h->since_ms == 0 || since_ms < h->since_ms))
		h->since_ms = since_ms;
	h->word = PEER_REPORT_DOWN;
}

static void hear_well(struct peer_report *h)
{
	if (h->word == PEER_REPORT_NONE)
		h->word = PEER_REPORT_UP;
}

/* --- Sentinels ---------------------------------------------------------------------------------- */

static void hear_sentinel(struct peer_report *h, const struct node *n, const struct listed_facts *f,
			  int64_t said_ms)
{
	if (!is_of_now(n, said_ms))
		return;
	if (f->flags & (SFLAG_S_DOWN | SFLAG_O_DOWN | SFLAG_DISCONNECTED)) {
		hear_down(h, f->s_down_time_ms >= 0 && f->flags & SFLAG_S_DOWN
				 ? said_ms - f->s_down_time_ms
				 : 0);
		return;
	}
	/* sentinel.c:createSentinelRedisInstance takes a new one for one that has just answered, as the old
	 * master after a failover. */
	bool answered = f->info_refresh_ms > 0 || f->flags & SFLAG_SENTINEL;
	if (f->last_ok_ping_reply_ms > PING_FRESH_MS || !answered)
		return;
	hear_well(h);
	if (!(f->flags & SFLAG_SLAVE) || f->master_link_ok != 0)
		return;
	h->link_down = true;
	if (f->master_link_down_time_ms > 0)
		h->link_since_ms = said_ms - f->master_link_down_time_ms;
}

static void hear_group(const struct model *m, const struct group *g, const struct node *n,
		       struct peer_report *h)
{
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		if (!group_view_answers(m, v))
			continue;
		if (endpoint_equal(&v->facts.addr, &n->addr)) {
			const struct listed_facts master = listed_facts_of(&v->facts);
			hear_sentinel(h, n, &master, v->at_ms);
		}
		const struct member_view *listed =
		    n->is_sentinel ? member_view_find(v->peers, v->peer_count, n->id)
				   : member_view_find(v->replicas, v->replica_count, n->id);
		if (listed)
			hear_sentinel(h, n, &listed->facts, listed->at_ms);
	}
}

/* --- cluster ------------------------------------------------------------------------------------ */

static void hear_cluster(const struct model *m, const struct node *n, struct peer_report *h)
{
	const struct cluster_member *cm = n->member;
	const struct node *by = cm ? model_node(m, cm->claimed_by) : NULL;
	if (!by || by == n || by->link.state != LINK_UP || !is_of_now(n, cm->at_ms))
		return;
	if (!cm->link_connected || cm->flags & (CFLAG_PFAIL | CFLAG_FAIL))
		hear_down(h, cm->pong_ms);
	else if (cm->ping_ms == 0 || cm->at_ms - cm->ping_ms <= PONG_LATE_MS)
		hear_well(h);
}

/* --- whom it replicates with -------------------------------------------------------------------- */

/* The link of a master that hangs stays up for longer than it is silent when it is well. */
static void hear_link(struct peer_report *h, const struct node *n, const struct node *r)
{
	int64_t silence_s = server_config_silence_s(n);
	int64_t silent_s = r->info.master_last_io_s > 0 ? r->info.master_last_io_s : 0;
	int64_t heard_ms = r->info_at_ms - silent_s * 1000;

	if (silence_s != FACT_UNKNOWN && silent_s > silence_s)
		hear_down(h, heard_ms);
	else if (is_of_now(n, heard_ms))
		hear_well(h);
}

static void hear_replicas(const struct model *m, const struct group *g, const struct node *n,
			  struct peer_report *h)
{
	for (size_t i = 0; i < g->member_count; i++) {
		const struct node *r = model_node(m, g->member_ids[i]);
		if (!r || r->upstream_id != n->id || !node_answers(r) ||
		    !is_of_now(n, r->info_at_ms))
			continue;
		if (r->info.master_link_up == 1)
			hear_link(h, n, r);
		else if (r->info.master_link_up == 0)
			hear_down(h, r->info.master_link_down_s > 0
					 ? r->info_at_ms - r->info.master_link_down_s * 1000
					 : 0);
	}
}

static void hear_upstream(const struct model *m, const struct node *n, struct peer_report *h)
{
	const struct node *upstream = model_node(m, n->upstream_id);
	if (upstream && node_answers(upstream) && n->lag_at_ms == upstream->info_at_ms &&
	    n->lag_now_s <= ACK_LATE_S && is_of_now(n, n->lag_at_ms))
		h->is_fed = true;
}

void peer_report_of(const struct model *m, const struct node *n, struct peer_report *out)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	const struct group *g = model_group(m, n->group_id);
	*out = (struct peer_report){.word = PEER_REPORT_NONE};
	if (!d)
		return;
	for (size_t i = 0; n->is_sentinel && i < d->group_count && out->word == PEER_REPORT_NONE;
	     i++)
		hear_group(m, d->groups[i], n, out);
	if (g)
		hear_group(m, g, n, out);
	hear_cluster(m, n, out);
	if (g && model_node_resolve(m, g->master_id) == n->id)
		hear_replicas(m, g, n, out);
	else
		hear_upstream(m, n, out);
	if (d->kind == KIND_REPLICATION && out->is_fed)
		hear_well(out);
	/* Messages and claims are newer than any list. */
	if (n->said_down)
		hear_down(out, out->since_ms == 0 ? deployment_saw_since(d, n->said_down_ms) : 0);
}

bool peer_report_is_up(const struct model *m, const struct node *n)
{
	struct peer_report h;
	if (n->link.state == LINK_UP)
		return !n->said_down;
	peer_report_of(m, n, &h);
	return h.word == PEER_REPORT_UP;
}

bool node_is_out_of_reach(const struct node *n)
{
	return n->link.state == LINK_FAILED && n->link.last_reply_ms == 0 && n->info_at_ms == 0 &&
	       (n->link.error == ERROR_NONE || n->link.error == ERROR_OTHER);
}

bool node_is_up_but_out_of_reach(const struct model *m, const struct node *n)
{
	struct peer_report h;
	if (n->is_target || !node_is_out_of_reach(n) ||
	    !model_is_seen_from_outside(m, n->deployment_id))
		return false;
	peer_report_of(m, n, &h);
	return h.word == PEER_REPORT_UP;
}
