/*
 * Points the replicas that are not promoted at the new master. The Sentinels do that too, but
 * later: until then a ping of the old master would put them ahead of the new one's history, and
 * they would need a full resync.
 */
#include "actions/switchover/sentinel_switchover_private.h"

void sentinel_replicas_list(struct sentinel_switchover *s, const struct model *m,
			    const struct group *g)
{
	s->other_count = 0;
	for (size_t i = 0; i < g->member_count && s->other_count < FORECAST_REPLICAS_MAX; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);

		if (n != NULL && n->id != s->run.new_id && n->id != s->run.old_id &&
		    n->upstream_id == s->run.old_id && node_is_connected(n))
			s->others[s->other_count++] = (struct other_replica){.id = n->id};
	}
}

bool sentinel_replicas_next(struct sentinel_switchover *s, const struct model *m,
			    struct action_command *out)
{
	if (s->run.rollback.phase != ROLLBACK_NONE || s->run.step < SWITCH_ANNOUNCE)
		return false;
	for (size_t i = 0; i < s->other_count; i++) {
		struct other_replica *o = &s->others[i];
		const struct node *to = model_node(m, s->run.new_id);

		if (to == NULL || to->id == o->sent_master_id || to->id == o->id)
			continue;
		o->sent_master_id = to->id;
		steps_replicaof_command(out, o->id, &to->addr);
		return true;
	}
	return false;
}
