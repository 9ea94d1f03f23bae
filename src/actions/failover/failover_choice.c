/* The operator's choices in the failover dialog: the candidate, the mode, and to go on despite a warning. */
#include "actions/failover/failover.h"

/* Only a graceful switchover can make a Sentinel promote a given replica. If a missing permission
 * for that choice has forced the immediate mode, the operator can still undo the choice. */
static bool sentinel_accepts_choice(const struct action *a, uint32_t selected)
{
	return !failover_mode_has(a->failover.mode, MODE_SENTINEL_CHOOSES) ||
	       (a->failover.lacks_permission && selected != 0);
}

static uint32_t selected_replica(const struct action *a, const struct model *m)
{
	const struct node *n = model_node(m, a->on.node_id);

	return n && !n->is_sentinel && n->id != a->master_id ? n->id : 0;
}

bool failover_next_candidate(const struct action *a, const struct model *m, bool backwards,
			     uint32_t *node_id)
{
	const struct group *g = model_group(m, a->on.group_id);
	uint32_t ids[FORECAST_REPLICAS_MAX + 1], current = selected_replica(a, m);
	size_t count = 0, at = 0;

	if (!g || g->member_count < 3 || model_node_resolve(m, g->master_id) != a->master_id)
		return false;
	bool sentinel_chooses = g->view_count > 0 && !switchover_is_direct(a);

	if (sentinel_chooses && !sentinel_accepts_choice(a, current))
		return false;
	if (sentinel_chooses)
		ids[count++] = 0; /* the Sentinel chooses */
	else if (current == 0)
		current = a->candidate_id;
	for (size_t i = 0; i < g->member_count && count <= FORECAST_REPLICAS_MAX; i++) {
		uint32_t id = model_node_resolve(m, g->member_ids[i]);

		if (id == a->master_id)
			continue;
		if (id == current)
			at = count;
		ids[count++] = id;
	}
	if (count < 2)
		return false;
	*node_id = ids[(at + (backwards ? count - 1 : 1)) % count];
	return true;
}

bool failover_select_mode(struct action *a, const struct model *m, size_t index, int64_t now_ms)
{
	bool open = action_accepts_choice(a, m, now_ms);
	if (a->stage != ACTION_NONE || index >= a->failover.offered_count ||
	    a->failover.offered[index]->id == a->failover.mode->id || !open)
		return false;
	a->on.mode = a->failover.offered[index]->id;
	action_reopen(a, m, now_ms);
	return true;
}

void failover_insist(struct action *a, const struct model *m, int64_t now_ms)
{
	a->failover.anyway = true;
	action_reopen(a, m, now_ms); /* a fallback mode is chosen again, with its warning */
}
