/* Checks for problems of a cluster shard whose nodes are all running. */
#include "analysis/health/health_checks.h"

#include "model/server_kind.h"
#include "analysis/cluster/open_slots.h"
#include "analysis/failover/ranking.h"

static void find_barred_replicas(const struct model *m, const struct group *g,
				 const struct node *master, struct problems *list)
{
	const struct node *first = NULL;
	int64_t count = 0;

	FOR_EACH_MEMBER(n, m, g) {
		if (n == master)
			continue;
		if (!n->member || !(n->member->flags & CFLAG_NOFAILOVER))
			return;
		first = count++ == 0 ? n : first;
	}
	if (!first || !node_answers(master))
		return;
	const struct node *best = ranking_candidate(m, g, RANK_FOR_SWITCHOVER);

	problem_add(list, PROBLEM_REPLICAS_BARRED, best ? best : first, 0)->count = count;
}

static void find_stalled_migration(const struct node *master, struct problems *list)
{
	const struct open_slot *o = open_slot_stalled(master);
	struct problem *p;

	if (!o)
		return;
	p = problem_add(list, PROBLEM_MIGRATION_STALLED, master, 0);
	p->count = o->slot;
	p->other_id = o->peer_id;
}

void find_shard_problems(const struct model *m, const struct group *g, struct problems *list)
{
	const struct node *master = model_node(m, g->master_id);

	if (!node_has_slots(master) ||
	    deployment_failover_owner(m, model_deployment(m, g->deployment_id)))
		return;
	find_barred_replicas(m, g, master, list);
	find_stalled_migration(master, list);
}
