#include "analysis/membership/retention.h"

#include <string.h>

#include "analysis/copies/copies.h"
#include "analysis/replication/obsolete.h"
#include "analysis/replication/redundancy.h"
#include "analysis/state/server_state.h"
#include "model/inventory/node_labels.h"

static bool shares_history(const struct node *n, const struct node *master)
{
	return master && copy_gap_of(&n->copy.held, &master->copy.held).is_related;
}

const struct group *retention_group(const struct model *m, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);

	for (size_t i = 0; n->group_id == 0 && i < d->group_count; i++)
		if (shares_history(n, model_node(m, d->groups[i]->master_id)))
			return d->groups[i];
	return model_group(m, n->group_id);
}

/* A cluster node whose slots were moved away still reports that role, but has no keys. */
static bool was_serving(const struct node *n)
{
	return node_was_master(n) && !(n->member && n->info.keys == 0);
}

/* A returning cluster node demotes itself. Under Sentinels, only redoubt's polls would show it. */
static bool may_return_as_master(const struct model *m, const struct node *n)
{
	if (!was_serving(n) || node_was_replaced(n))
		return false;
	if (n->is_target && !n->member)
		return true;
	return obsolete_of(m, n) == OBSOLETE_NO && !redundancy_is_surplus(m, n);
}

/* After a move to other data, the old master's replicas have no copy of this group's data. */
static bool replicated_other_data(const struct model *m, const struct node *n,
				  const struct node *master)
{
	if (server_last_role(n) != ROLE_REPLICA || shares_history(n, master))
		return false;
	const struct node *source = model_find_node(m, n->deployment_id, &n->info.master);

	return !source || source->group_id != master->group_id;
}

static bool may_have_better_copy(const struct model *m, const struct node *n,
				 const struct node *master)
{
	if (n->copy.held.kind != DATA_KEYS || answer_allows_resync(n) ||
	    replicated_other_data(m, n, master))
		return false;
	const struct copy ours = copy_of(m, n), served = copy_of(m, master);

	if (copy_covers(&served.survives, &ours.held))
		return false;
	enum copy_order order = copy_compare(&ours.survives, &served.survives);

	if (order == COPY_UNKNOWN)
		return copy_rank(m, &ours, &served) > 0;
	return order == COPY_NEWER || order == COPY_DIVERGED;
}

/* The Sentinels listed n in order to demote it, and were reset before they did. */
static bool awaits_demotion(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	if (!master || !group_replica_view(g, n->id) || !node_was_master(n))
		return false;
	if (n->replaced_by != 0)
		return true;
	return deployment_saw_since(model_deployment(m, n->deployment_id), master->role_ms) >
	       n->role_ms;
}

/* True if n still runs as master, and the Sentinels were set up anew for its promoted replica. */
static bool was_left_behind(const struct model *m, const struct node *n)
{
	if (n->group_id != 0 || n->member || server_last_role(n) != ROLE_MASTER)
		return false;
	const struct group *g = retention_group(m, n);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	return master && strcmp(master->info.replid2, n->info.replid) == 0;
}

bool retention_keeps(const struct model *m, const struct node *n)
{
	if (n->is_sentinel || n->was_reset || answer_of(n) == ANSWER_GONE)
		return false;
	if (!node_is_unresponsive(n))
		return awaits_demotion(m, n) || was_left_behind(m, n);
	if (node_has_slots(n))
		return true;
	if (n->group_id == 0 && model_now_ms(m) - n->claimed_ms > UNLISTED_WAIT_MS)
		return false;
	const struct group *g = retention_group(m, n);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	if (master && master != n)
		return may_return_as_master(m, n) || may_have_better_copy(m, n, master);
	/* Its slots were reassigned without their keys, so it has the only copy. */
	return n->member && was_serving(n);
}
