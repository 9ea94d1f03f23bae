/*
 * Finds Sentinels and cluster nodes that are reachable from other hosts, but announce a loopback
 * address.
 */
#include <string.h>

#include "base/loopback.h"
#include "analysis/endpoint/checks.h"
#include "analysis/health/peer_report.h"

/* True if redoubt reaches `source` at an address that other hosts can use too. */
static bool is_reached_remotely(const struct node *source, const struct node *announced)
{
	const struct endpoint *at = endpoint_is_set(&source->dial) ? &source->dial : &source->addr;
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

void find_loopback_announcement(const struct model *m, const struct group *g, struct problems *list)
{
	for (size_t i = 0; i < g->member_count; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);
		bool is_master = n && n->id == model_node_resolve(m, g->master_id);

		if (!n || !endpoint_is_loopback(&n->addr))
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
