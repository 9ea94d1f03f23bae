#include "analysis/cluster/bus.h"

#include "model/server_kind.h"

#define PONG_OVERDUE_MS      5000
#define HANDSHAKE_OVERDUE_MS 2000
#define RECENT_MS            3000
#define EXPIRES_MS           60000

/* True if neither a restart nor a stall of n explains a ping that is overdue at at_ms. */
static bool was_responsive(const struct node *n, int64_t at_ms)
{
	return n && node_answers(n) && n->info.loading != 1 &&
	       n->info.uptime_s > PONG_OVERDUE_MS / 1000 && n->info_at_ms > at_ms - RECENT_MS &&
	       (n->link.since_ms < at_ms - PONG_OVERDUE_MS ||
		n->link.since_ms - n->joined_ms < 1000);
}

/* Ping timestamps in CLUSTER NODES use the server's clock. */
static int64_t server_now_ms(const struct model *m, const struct node *n)
{
	if (n->info.server_time_us > 0)
		return n->info.server_time_us / 1000;
	return model_wall_ms(m, model_now_ms(m));
}

static bool is_unanswered(const struct model *m, const struct node *by,
			  const struct cluster_node_line *line)
{
	const struct node *peer;

	if (line->flags & (CFLAG_MYSELF | CFLAG_NOADDR) || line->bus_port == 0)
		return false;
	if (line->flags & CFLAG_HANDSHAKE)
		return true;
	if (line->ping_sent_ms <= 0 ||
	    line->ping_sent_ms > server_now_ms(m, by) - PONG_OVERDUE_MS ||
	    !was_responsive(by, model_now_ms(m)))
		return false;
	/* If the server's time is unknown, only a failure flag proves that the ping is overdue. */
	if (by->info.server_time_us <= 0 && !(line->flags & (CFLAG_PFAIL | CFLAG_FAIL)))
		return false;
	peer = model_find_node(m, by->deployment_id, &line->addr);
	return peer && peer->link.lost_ms == 0 &&
	       (peer->info_at_ms == 0 || was_responsive(peer, model_now_ms(m)));
}

static bool is_current(const struct model *m, const struct bus_wait *w)
{
	const struct node *n = model_node(m, w->node_id), *peer;

	if (!n || !node_answers(n) || model_now_ms(m) - w->last_ms > EXPIRES_MS)
		return false;
	peer = model_find_node(m, n->deployment_id, &w->peer);
	if (w->is_handshake) /* CLUSTER INFO shows a handshake timeout before CLUSTER NODES does */
		return !(peer && peer->link.lost_ms != 0) &&
		       (n->cluster_info_at_ms <= w->last_ms || n->cluster_info.known_nodes != 1);
	return was_responsive(peer, w->last_ms) && endpoint_equal(&peer->addr, &w->peer);
}

void bus_observe(const struct model *m, struct cluster *c, const struct node *by,
		 const struct cluster_nodes_facts *f)
{
	const struct bus_wait old = c->bus_wait;
	bool is_same_node = model_node(m, old.node_id) == by;

	if (!is_same_node && is_current(m, &old))
		return;
	/* A peer that was just discovered may still answer redoubt. */
	if (is_same_node || model_now_ms(m) - old.last_ms > RECENT_MS)
		c->bus_wait = (struct bus_wait){0};
	for (size_t i = 0; i < f->count; i++) {
		const struct cluster_node_line *line = &f->lines[i];

		if (!is_unanswered(m, by, line))
			continue;
		c->bus_wait =
		    (struct bus_wait){.node_id = by->id,
				      .peer = line->addr,
				      .bus_port = line->bus_port,
				      .is_handshake = (line->flags & CFLAG_HANDSHAKE) != 0,
				      .first_ms = model_now_ms(m),
				      .last_ms = model_now_ms(m)};
		if (is_same_node && endpoint_equal(&old.peer, &line->addr)) {
			c->bus_wait.first_ms = old.first_ms;
			return;
		}
	}
}

bool bus_fault_of(const struct model *m, const struct deployment *d, struct bus_fault *out)
{
	const struct cluster *c = d->cluster;
	const struct bus_wait *w = c ? &c->bus_wait : NULL;
	const struct node *n = d->member_count == 1 ? model_node(m, d->member_ids[0]) : NULL;

	if (!c || deployment_failover_owner(m, d))
		return false;
	if (is_current(m, w)) {
		*out = (struct bus_fault){w->is_handshake ? BUS_NO_HANDSHAKE : BUS_NO_PONG,
					  model_node(m, w->node_id), w->bus_port};
		/* Each node that joins a working cluster is in a handshake for a moment. */
		return !w->is_handshake || c->assigned < SLOT_COUNT ||
		       w->last_ms - w->first_ms >= HANDSHAKE_OVERDUE_MS;
	}
	/* A node with more than half of the slots is probably meant to be alone. */
	if (!n || !node_answers(n) || !node_has_slots(n) || n->cluster_info.known_nodes != 1 ||
	    c->assigned > SLOT_COUNT / 2 || n->member->bus_port == 0)
		return false;
	*out = (struct bus_fault){BUS_NO_PEERS, n, n->member->bus_port};
	return true;
}
