#include "analysis/failover/latest_failover.h"
#include "analysis/state/server_state.h"

const struct failover_record *failover_latest(const struct model *m, const struct group *g)
{
	for (size_t i = model_failover_count(m); g && i-- > 0;) {
		const struct failover_record *f = model_failover_at(m, i);

		if (f->group_id == g->id && (!f->over || f->step_ms[STEP_ROLE_MASTER] != 0) &&
		    !failover_lost_race(m, f))
			return f;
	}
	return NULL;
}

bool node_was_lost_as_master(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	if ((node_is_connected(n) && !server_is_loading(n)) || node_is_master_of(m, n, g))
		return false;
	if (!g)
		return node_is_former_master(n);
	if (n->info_at_ms != 0)
		return server_last_role(n) == ROLE_MASTER;
	const struct failover_record *f = failover_latest(m, g);

	return n->said_down && f && model_node_resolve(m, f->old_master_id) == n->id;
}
