/*
 * Finds addresses that mislead clients, peers or the next failover: see model/address.h.
 *
 * Rules that rest on indirect evidence:
 * - listed-twice: two entries of one Sentinel have the same run id, and both replied recently.
 * - nodes-moved: a peer has no address for a running node, or gets no pong at another address than
 *   the real one. That is where a peer has reached the node since its start; else where redoubt
 *   reaches it, unless that is a tunnel or the announced address works too.
 * - announces-old-address: a node names another host for itself than its peers do, and a test
 *   connection to that host fails, or another member answers there.
 */
#include "analysis/health/health_checks.h"

#include <string.h>

#include "base/loopback.h"
#include "analysis/health/peer_report.h"
#include "analysis/reach/misdirected.h"
#include "model/address.h"
#include "model/announced.h"
#include "model/server_kind.h"
#include "model/route.h"

/* Time that a replica may need to connect to a new master. */
#define UNLINKED_S   2
#define FIRST_LINK_S 15
/* A replica with a wrong password tries once a second. */
#define LOGIN_GAP_MS 3000

/* True if redoubt reaches `source` at an address that other hosts can use too. */
static bool is_reached_remotely(const struct node *source, const struct node *announced)
{
	const struct endpoint *at = node_dial(source);
	struct endpoint resolved;

	if (endpoint_is_loopback(at) || endpoint_is_unix(at) || !node_answers(source))
		return false;
	if (endpoint_is_numeric(at))
		return true;
	if (endpoint_set(&resolved, source->host_addrs, strcspn(source->host_addrs, " "), at->port))
		return !endpoint_is_loopback(&resolved);
	return node_is_out_of_reach(announced);
}

static bool is_announced_remotely(const struct model *m, const struct group *g,
				  const struct node *n, bool is_master)
{
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		const struct node *sentinel = model_node(m, v->sentinel_id);

		if (!sentinel || !is_reached_remotely(sentinel, n))
			continue;
		if (is_master && endpoint_is_loopback(&v->facts.addr))
			return true;
		for (size_t k = 0; !is_master && k < v->replica_count; k++)
			if (v->replicas[k].facts.addr_digest == listed_digest(&n->addr) &&
			    v->replicas[k].facts.priority != 0)
				return true;
	}
	return false;
}

static void find_loopback(const struct model *m, const struct group *g, struct problems *list)
{
	FOR_EACH_MEMBER(n, m, g) {
		bool is_master = node_is_master_of(m, n, g);

		if (!endpoint_is_loopback(&n->addr))
			continue;
		if (n->member && !n->member->hostname[0] && is_reached_remotely(n, n)) {
			problem_add(list, PROBLEM_LOOPBACK_CLUSTER, n, 0);
			return;
		}
		if (is_announced_remotely(m, g, n, is_master)) {
			problem_add(list,
				    is_master ? PROBLEM_LOOPBACK_MASTER : PROBLEM_LOOPBACK_REPLICA,
				    n, 0);
			return;
		}
	}
}

/*
 * True if the replica may still be connecting. Before its first link it reports no downtime, and
 * waits for repl-diskless-sync-delay.
 */
static bool may_be_connecting(const struct model *m, const struct node *replica)
{
	int64_t role_ms = node_said_since(replica, replica->role_ms);

	if (replica->info.master_link_down_s >= 0)
		return replica->info.master_link_down_s < UNLINKED_S;
	return replica->info.uptime_s < FIRST_LINK_S ||
	       (role_ms != 0 && model_now_ms(m) - role_ms < FIRST_LINK_S * INT64_C(1000));
}

/* True if some replica answers us, and none of those has a link to the master. */
static bool replicas_are_cut_off(const struct model *m, const struct group *g)
{
	bool found = false;

	FOR_EACH_MEMBER(n, m, g) {
		if (!server_is_replica(n))
			continue;
		if (!server_was_unlinked(n) || n->info.sync_in_progress == 1 ||
		    server_was_loading(n) || may_be_connecting(m, n))
			return false;
		found = true;
	}
	return found;
}

/* True if the master responds at another port than it announces, and no replica connects to it. */
static bool responds_at_other_port(const struct node *master)
{
	int64_t no_login_ms = master->denials.no_login_ms;
	bool rejects_logins = no_login_ms != 0 && master->info_at_ms - no_login_ms <= LOGIN_GAP_MS;
	bool has_other_port =
	    endpoint_is_set(&master->dial) && master->dial.port != master->addr.port;

	return has_other_port && node_answers(master) && master->info.connected_slaves == 0 &&
	       !rejects_logins;
}

/* Nodes communicate over the cluster bus port, so they do not notice a wrong client port. */
static void find_wrong_port(const struct model *m, const struct group *g, const struct node *master,
			    struct problems *list)
{
	bool is_unreachable =
	    node_is_out_of_reach(master) && !model_is_seen_from_outside(m, g->deployment_id);

	if (!is_unreachable && !responds_at_other_port(master))
		return;
	bool is_up_on_bus =
	    master->member->link_connected && !(master->member->flags & (CFLAG_PFAIL | CFLAG_FAIL));

	if (is_up_on_bus && replicas_are_cut_off(m, g))
		problem_add(list, PROBLEM_ANNOUNCES_WRONG, master, 0)->health =
		    is_unreachable ? HEALTH_CRITICAL : HEALTH_WARNING;
}

/* Ending a failover at this stage would abort it, and the leader would demote the promoted server. */
static bool leader_awaits_promotion(const struct model *m, const struct group *g)
{
	FOR_EACH_ANSWERING_VIEW(v, m, g)
		if (strcmp(v->facts.failover_state, "send_slaveof_noone") == 0 ||
		    strcmp(v->facts.failover_state, "wait_promotion") == 0)
			return true;
	return false;
}

/*
 * Sentinels promote one entry, and make all others its replicas
 * (sentinel.c:sentinelFailoverReconfNextSlave).
 */
static void find_duplicate(const struct model *m, const struct group *g, const struct node *n,
			   struct problems *list)
{
	bool is_master = node_is_master_of(m, n, g);

	if (node_answers(n) && !n->said_down && address_duplicate_of(m, g, n, true))
		problem_add(list, PROBLEM_LISTED_TWICE, n, 0)->ready = READY_YES;
	if ((!is_master && n->info.priority == 0) || !address_duplicate_of(m, g, n, false) ||
	    (is_master && leader_awaits_promotion(m, g)))
		return;

	struct problem *p =
	    problem_add(list, is_master ? PROBLEM_MASTER_LISTED_TWICE : PROBLEM_LISTED_TWICE, n, 0);

	/* A leader that is reset during its failover would keep the old master for ever. */
	for (size_t i = 0; is_master && i < g->view_count; i++)
		if (group_view_answers(m, &g->views[i]) &&
		    g->views[i].facts.flags & SFLAG_FAILOVER_IN_PROGRESS)
			p->other_id = g->views[i].sentinel_id;
}

static bool uses_old_upstream(const struct model *m, const struct node *n,
			      const struct node *master)
{
	return replica_dials_former_address(m, n, master) &&
	       !(master->member && may_be_connecting(m, n));
}

static void add_wrong_announcement(const struct model *m, const struct node *n,
				   struct problems *list)
{
	struct problem *p =
	    problem_add(list, node_has_slots(n) ? PROBLEM_ANNOUNCES_WRONG : PROBLEM_HIDDEN, n, 0);

	/* Its replicas copy the server at that address. A promoted node would send its clients there. */
	if (n->member && (!node_has_slots(n) || announced_address_owner(m, n)))
		p->ready = READY_DOUBTFUL;
}

static void find_wrong_sentinels(const struct model *m, const struct group *g,
				 struct problems *list)
{
	if (g != model_deployment(m, g->deployment_id)->groups[0])
		return;
	FOR_EACH_ANSWERING_VIEW(v, m, g)
		if (node_announces_wrong_address(m, model_node(m, v->sentinel_id)))
			problem_add(list, PROBLEM_HIDDEN, model_node(m, v->sentinel_id), 0)
			    ->group_id = 0;
}

void find_address_problems(const struct model *m, const struct group *g, struct problems *list)
{
	const struct node *master = model_node(m, g->master_id);

	find_loopback(m, g, list);
	if (deployment_failover_owner(m, model_deployment(m, g->deployment_id)))
		return;
	find_wrong_sentinels(m, g, list);
	if (node_has_slots(master) && !node_announces_wrong_address(m, master))
		find_wrong_port(m, g, master, list);
	FOR_EACH_MEMBER(n, m, g) {
		if (g->view_count > 0)
			find_duplicate(m, g, n, list);
		if (node_announces_wrong_address(m, n))
			add_wrong_announcement(m, n, list);
		else if (node_announces_wrong_bus_port(m, n))
			problem_add(list, PROBLEM_HIDDEN, n, 0);
		else if (address_has_moved(m, n))
			problem_add_pair(list, PROBLEM_NODE_MOVED, n, n->member->sought_by);
		else if (uses_old_upstream(m, n, master))
			problem_add(list, PROBLEM_UPSTREAM_MOVED, n, 0)->other_id = master->id;
		else if (address_announced_is_dead(m, n))
			problem_add(list, PROBLEM_ANNOUNCES_OLD, n, 0)->ready =
			    n == master ? READY_YES : READY_DOUBTFUL;
	}
}
