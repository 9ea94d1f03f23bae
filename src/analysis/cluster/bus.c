#include "analysis/cluster/bus.h"

#include "model/server_kind.h"
#include "analysis/reach/edges.h"
#include "analysis/reach/cause.h"

#define PONG_OVERDUE_MS      5000
#define HANDSHAKE_OVERDUE_MS 2000
#define RECENT_MS            3000
#define EXPIRES_MS           60000

static bool is_current(const struct model *m, const struct bus_wait *w)
{
	const struct node *n = model_node(m, w->node_id), *peer;

	if (!n || !node_answers(n) || model_now_ms(m) - w->last_ms > EXPIRES_MS)
		return false;
	peer = model_find_node(m, n->deployment_id, &w->peer);
	/* CLUSTER INFO shows a handshake timeout before CLUSTER NODES does. */
	return w->is_handshake && !(peer && peer->link.lost_ms != 0) &&
	       (n->cluster_info_at_ms <= w->last_ms || n->cluster_info.known_nodes != 1);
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

		if ((line->flags & (CFLAG_HANDSHAKE | CFLAG_NOADDR)) != CFLAG_HANDSHAKE ||
		    line->bus_port == 0)
			continue;
		c->bus_wait = (struct bus_wait){.node_id = by->id,
						.peer = line->addr,
						.bus_port = line->bus_port,
						.is_handshake = true,
						.first_ms = model_now_ms(m),
						.last_ms = model_now_ms(m)};
		if (is_same_node && endpoint_equal(&old.peer, &line->addr)) {
			c->bus_wait.first_ms = old.first_ms;
			return;
		}
	}
}

static void read_edge(void *owner, const struct reach_edge *e)
{
	struct bus_fault *fault = owner;

	if (!fault->node && e->source == REACH_BUS && e->state == REACH_LOST && e->port != 0 &&
	    e->at_ms - e->since_ms >= PONG_OVERDUE_MS && !reach_edge_is_excused(e))
		*fault = (struct bus_fault){BUS_NO_PONG, e->from, e->port, &e->to->addr};
}

/* Between several hosts, reach/cause.h decides whether the port or the network is at fault. */
static bool find_overdue_ping(const struct model *m, const struct deployment *d,
			      struct bus_fault *out)
{
	const struct root_cause *c = root_cause_in_network(m, d);
	const struct node *n;

	out->node = NULL;
	if (root_causes_of(m, d)->host_count != 1 &&
	    !(c && c->kind == ROOT_PORT_BLOCKED && c->is_bus))
		return false;
	for (size_t cursor = 0; !out->node && (n = model_next_member(m, d->id, &cursor));)
		if (node_answers(n))
			reach_edges_to(m, n, read_edge, out);
	return out->node != NULL;
}

bool bus_fault_of(const struct model *m, const struct deployment *d, struct bus_fault *out)
{
	const struct cluster *c = d->cluster;
	const struct bus_wait *w = c ? &c->bus_wait : NULL;
	const struct node *n = d->member_count == 1 ? model_node(m, d->member_ids[0]) : NULL;

	if (!c || deployment_failover_owner(m, d))
		return false;
	if (is_current(m, w)) {
		*out = (struct bus_fault){BUS_NO_HANDSHAKE, model_node(m, w->node_id), w->bus_port,
					  &w->peer};
		/* Each node that joins a working cluster is in a handshake for a moment. */
		return c->assigned < SLOT_COUNT || w->last_ms - w->first_ms >= HANDSHAKE_OVERDUE_MS;
	}
	if (find_overdue_ping(m, d, out))
		return true;
	/* A node with more than half of the slots is probably meant to be alone. */
	if (!n || !node_answers(n) || !node_has_slots(n) || n->cluster_info.known_nodes != 1 ||
	    c->assigned > SLOT_COUNT / 2 || n->member->bus_port == 0)
		return false;
	*out = (struct bus_fault){BUS_NO_PEERS, n, n->member->bus_port, NULL};
	return true;
}

const struct node *bus_outdated_node(const struct model *m, const struct deployment *d,
				     const struct node **newer)
{
	const struct node *old = NULL;

	*newer = NULL;
	FOR_EACH_NODE(n, m, d->id) {
		if (n->info.mode != MODE_CLUSTER || !node_version_from(n, 1, 0))
			continue;
		if (!node_version_from(n, 7, 0))
			old = n;
		else if (node_version_from(n, 7, 2))
			*newer = n;
	}
	return *newer ? old : NULL;
}
