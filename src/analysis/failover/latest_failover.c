#include "analysis/failover/latest_failover.h"
#include "analysis/health/health.h"
#include "analysis/state/server_state.h"
#include "model/replication/second_master.h"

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
	if (n->info_at_ms != 0 || (g->view_count > 0 && n->replaced_by != 0))
		return node_was_master(n);
	const struct failover_record *f = failover_latest(m, g);
	bool is_absent = n->said_down || (g->view_count == 0 && !n->member && n->lag_at_ms == 0);

	return is_absent && f && model_node_resolve(m, f->old_master_id) == n->id;
}

const struct group *node_former_group(const struct model *m, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);

	for (size_t i = 0; d && n->group_id == 0 && !n->is_sentinel && i < d->group_count; i++)
		if (group_left_behind(m, d->groups[i]) == n)
			return d->groups[i];
	return NULL;
}

const char *node_role_label(const struct model *m, const struct node *n)
{
	bool is_away = !node_is_connected(n) || server_is_loading(n);

	if (node_was_lost_as_master(m, n) || (is_away && node_former_group(m, n)))
		return "old master";
	return role_name(node_role(m, n));
}

const struct failover_record *deployment_last_failover(const struct model *m,
						       const struct deployment *d)
{
	for (size_t i = model_failover_count(m); i-- > 0;) {
		const struct failover_record *f = model_failover_at(m, i);

		if (f->deployment_id == d->id && model_group(m, f->group_id))
			return f;
	}
	return NULL;
}
