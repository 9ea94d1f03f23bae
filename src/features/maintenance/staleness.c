#include "features/maintenance/staleness.h"

/* Returns when the last INFO was sent. The reply may have waited in the socket while redoubt was
 * suspended. */
static int64_t node_polled_ms(const struct node *n)
{
	return n->info_at_ms - (n->link.rtt_us > 0 ? n->link.rtt_us / 1000 : 0);
}

/* Allows the model's lateness threshold plus twice the node's best round-trip time. */
static bool is_overdue(const struct model *m, const struct node *n, int64_t now_ms)
{
	int64_t late_ms = model_late_after(m);

	return late_ms != 0 && now_ms - node_polled_ms(n) > late_ms + n->link.least_rtt_us / 500;
}

/* A role change closes all connections: until the next attempt to connect has failed, the node is not known to be down. */
static bool is_reconnecting(const struct model *m, const struct node *n, int64_t now_ms)
{
	return node_presence(n) == PRESENCE_CLOSED &&
	       now_ms - n->link.lost_ms < model_late_after(m);
}

bool node_needs_poll(const struct model *m, const struct node *n, int64_t now_ms)
{
	if (n && is_reconnecting(m, n, now_ms))
		return true;
	if (!n || !node_is_connected(n) || node_refusal(n, ASK_INFO))
		return false;
	if (!node_answers(n) || is_overdue(m, n, now_ms))
		return true;
	return n->is_sentinel && n->masters_at_ms != 0 && n->masters_at_ms < n->link.since_ms;
}

static const struct node *stale_of(const struct model *m, const uint32_t *ids, size_t count,
				   bool sentinels_only, int64_t now_ms)
{
	for (size_t i = 0; i < count; i++) {
		const struct node *n = model_node(m, ids[i]);

		if (n && (n->is_sentinel || !sentinels_only) && node_needs_poll(m, n, now_ms))
			return n;
	}
	return NULL;
}

const struct node *stale_node_around(const struct model *m, const struct node *n, int64_t now_ms)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);
	const struct group *g = model_group(m, n->group_id);
	const struct node *stale = node_needs_poll(m, n, now_ms) ? n : NULL;

	if (!stale && g)
		stale = stale_of(m, g->member_ids, g->member_count, false, now_ms);
	if (!stale && d && d->kind == KIND_SENTINEL)
		stale = stale_of(m, d->member_ids, d->member_count, true, now_ms);
	return stale;
}
