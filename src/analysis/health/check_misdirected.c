/*
 * Finds writes that succeed but never reach the master: at a writable replica, at a second master,
 * or by PUBLISH at a replica.
 *
 * PUBLISH counts only for a while after a failover, if the master has subscribers; not in a
 * cluster, nor from unnamed clients that could be Sentinels.
 */
#include "analysis/health/health_checks.h"

#include "analysis/health/liveness.h"
#include "model/clients/client_errors.h"
#include "analysis/clients/client_recovery.h"
#include "model/replication/second_master.h"

/* Grace period after a demotion: CLIENT LIST still shows the last write of idle connections. */
#define DEMOTED_MS 35000
/* A split into two masters that lasts this long is assumed to be intentional. */
#define SPLIT_MS 900000

uint32_t master_for_clients(const struct model *m, const struct group *g, const struct node *n)
{
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	return master && master != n && !node_is_confirmed_down(m, master) ? master->id : 0;
}

void find_writes_at_replica(const struct model *m, const struct group *g, const struct node *n,
			    int64_t now_ms, struct problems *list)
{
	struct problem *p;

	if (!g || node_is_master_of(m, n, g) || !client_writes_to_writable_replica(n) ||
	    (node_said_since(n, n->role_ms) != 0 && now_ms - n->role_ms < DEMOTED_MS))
		return;
	p = problem_add(list, PROBLEM_REPLICA_WRITTEN, n, 0);
	p->what = FAULT_WRITES_TO_REPLICA;
	p->other_id = master_for_clients(m, g, n);
}

bool may_keep_publishers(const struct model *m, const struct node *n, int64_t now_ms)
{
	const struct group *g = model_group(m, n->group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	bool is_old_master = master && master != n && model_node(m, g->comeback.left_id) == n;

	if (!is_old_master || !server_is_replica(n))
		return false;
	if (n->info.mode == MODE_CLUSTER || client_list_is_long(n))
		return false;
	return client_recovery_had_outage(g, now_ms) && server_has_subscribers(master, g);
}

void find_messages_at_replica(const struct model *m, const struct group *g, const struct node *n,
			      int64_t now_ms, struct problems *list)
{
	const struct culprit *c = culprit_of(n, FAULT_PUBLISHES);
	struct problem *p;

	/* The client's last PUBLISH must be from after the demotion. */
	if (!g || !c || n->culprits_ms - (c->idle_s + 1) * 1000 < n->role_ms ||
	    !may_keep_publishers(m, n, now_ms))
		return;
	p = problem_add(list, PROBLEM_REPLICA_PUBLISHED, n, 0);
	p->what = FAULT_PUBLISHES;
	p->other_id = model_node_resolve(m, g->master_id);
}

/* Returns the group's master if clients write to it, and have done so after since_ms. */
static const struct node *written_master(const struct model *m, const struct group *g,
					 int64_t since_ms, int64_t now_ms)
{
	const struct node *n = model_node(m, g->master_id);

	return n && node_says_master(n) && client_recovery_has_writes(g, since_ms, now_ms) ? n
											   : NULL;
}

void find_split_group(const struct model *m, const struct group *g, int64_t now_ms,
		      struct problems *list)
{
	const struct deployment *d = model_deployment(m, g->deployment_id);
	const struct node *n =
	    d && d->kind == KIND_REPLICATION ? written_master(m, g, 0, now_ms) : NULL;

	for (size_t i = 0; n && now_ms - n->role_ms <= SPLIT_MS && i < d->group_count; i++) {
		const struct node *old = written_master(m, d->groups[i], n->role_ms, now_ms);

		if (old && old->role_ms < n->role_ms && stray_bytes(old, n) > 0) {
			problem_add(list, PROBLEM_SET_SPLIT, n, node_said_since(n, n->role_ms))
			    ->other_id = old->id;
			return;
		}
	}
}
