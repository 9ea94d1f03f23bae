#include "model/cluster/reset.h"

#include <string.h>

#include "model/cluster/cluster_state.h"
#include "model/failover/failovers_store.h"

/* A new cluster's roles and slots are known within this time of its last MEET. */
#define REJOINING_MS 30000

bool node_has_rejoined(const struct model *m, const struct node *n)
{
	return n->rejoined_ms != 0 && m->now_ms - n->rejoined_ms < REJOINING_MS;
}

bool node_is_detached_target(const struct model *m, const struct node *n)
{
	if (m->rules < RULES_1_6 || !n->is_target || !n->was_reset || node_has_slots(n))
		return false;
	const struct cluster *c = deployment_get(m, n->deployment_id)->cluster;

	return c && c->assigned > 0 && cluster_node_is_forgotten(m, n);
}

static void mark(struct model *m, struct node *n)
{
	n->rejoined_ms = m->now_ms;
	failover_members_rejoined(m, n);
}

/* During a real failover, the dead master may be forgotten, and its replacement introduced. */
static bool has_lost_master(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	return g && node_is_unresponsive(model_node(m, g->master_id));
}

/* A poll may fall between CLUSTER MEET and its first message. Each peer has two connections. */
static bool has_forgotten_peers(const struct model *m, const struct node *n,
				const struct info_facts *f)
{
	return n->info.role == ROLE_REPLICA && f->role == ROLE_MASTER &&
	       f->cluster_connections > 0 && n->info.cluster_connections > 0 &&
	       n->info.cluster_connections - f->cluster_connections > 2 && !has_lost_master(m, n);
}

/* A master with keys refuses CLUSTER RESET (cluster.c:clusterCommand), so it used CLUSTER FORGET. */
static bool has_kept_keys(const struct model *m, const struct node *n, const struct info_facts *f)
{
	return m->rules >= RULES_1_6 && node_has_slots(n) && f->keys > 0;
}

void cluster_reset_observe_info(struct model *m, struct node *n, const struct info_facts *f)
{
	deployment_get(m, n->deployment_id)->regroup |= n->was_reset && f->cluster_connections > 0;
	/* A new process that knows no other node is a replacement, not a removed member. */
	if (f->cluster_connections != 0)
		n->was_reset = false;
	else if (n->info.cluster_connections > 0 && strcmp(f->run_id, n->info.run_id) == 0)
		n->was_reset = !has_kept_keys(m, n, f);
	if (n->was_reset || has_forgotten_peers(m, n, f))
		mark(m, n);
	else if (f->role == ROLE_REPLICA)
		n->rejoined_ms = 0;
}

void cluster_reset_observe_state(struct model *m, struct node *n,
				 const struct cluster_info_facts *f)
{
	/* A reset would have released its slots: it has only forgotten its last peer. */
	if (m->rules >= RULES_1_6 && n->was_reset && node_has_slots(n) && f->slots_assigned > 0) {
		n->was_reset = false;
		cluster_state_received(m, deployment_get(m, n->deployment_id));
	}
	if (n->info.role != ROLE_MASTER || has_lost_master(m, n))
		return;
	if (f->meets_sent > n->cluster_info.meets_sent ||
	    f->meets_received > n->cluster_info.meets_received)
		mark(m, n);
}

void cluster_reset_observe_new_id(struct model *m, struct node *n)
{
	struct cluster *c = deployment_get(m, n->deployment_id)->cluster;

	/* Epochs start again at 0, so the old ones would outrank every new report. */
	if (n->member)
		n->member->config_epoch = 0;
	if (c)
		c->epoch = 0;
	mark(m, n);
}
