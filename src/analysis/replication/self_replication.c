#include "analysis/replication/self_replication.h"

#include "analysis/copies/overwrite.h"
#include "model/presence.h"
#include "model/switchover/unfinished_switchover.h"
#include "analysis/state/server_state.h"

/* With TLS, such a node blocks in the handshake with itself for seconds at a time. */
#define STALL_MS 10000

static bool is_replica_despite_stalls(const struct model *m, const struct node *n)
{
	return node_answers(n) ? node_says_replica(n)
			       : (node_hangs(n) || node_is_connected(n)) && n->info_at_ms != 0 &&
				     model_now_ms(m) - n->info_at_ms < STALL_MS;
}

/* A node cannot sync with itself. If its link is up, the address leads to another server. */
bool node_replicates_from_itself(const struct model *m, const struct node *n)
{
	if (!n || server_last_role(n) != ROLE_REPLICA || !is_replica_despite_stalls(m, n))
		return false;
	return !server_was_linked(n) && n->info.sync_in_progress != 1 &&
	       (node_is_at(m, n, &n->info.master) || info_is_parked(&n->info));
}

const struct node *group_self_replicating_node(const struct model *m, const struct group *g)
{
	FOR_EACH_MEMBER(n, m, g)
		if (node_replicates_from_itself(m, n))
			return n;
	return NULL;
}

const struct node *group_master_to_restore(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);

	if (!node_replicates_from_itself(m, master))
		return NULL;
	FOR_EACH_MEMBER(n, m, g)
		if (node_says_master(n))
			return NULL;
	return master;
}

bool group_needs_other_master(const struct model *m, const struct group *g)
{
	const struct node *master = group_master_to_restore(m, g);

	return master && !group_has_unfinished_switchover(m, g) &&
	       overwrite_group(m, g, master).reachable;
}
