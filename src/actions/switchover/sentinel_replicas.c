/*
 * Points the replicas that are not promoted at the new master. The Sentinels do that too, but
 * later: until then a ping of the old master would put them ahead of the new one's history, and
 * they would need a full resync.
 */
#include "config.h"

#include "actions/switchover/sentinel_switchover_private.h"

void sentinel_replicas_list(struct sentinel_switchover *s, const struct model *m,
			    const struct group *g)
{
	s->other_count = 0;
	for (size_t i = 0; i < g->member_count && s->other_count < FORECAST_REPLICAS_MAX; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);

		if (n != NULL && n->id != s->run.new_id && n->id != s->run.old_id &&
		    n->upstream_id == s->run.old_id && n->link.state == LINK_UP)
			s->others[s->other_count++] = (struct other_replica){.id = n->id};
	}
}

/*
 * Returns the id of the master that the replica must replicate from: the new master, or the old one
 * after an abort. Returns 0 if no change is needed.
 */
static uint32_t upstream_of(const struct sentinel_switchover *s, const struct other_replica *o)
{
	if (s->run.why[0] != '\0')
		return o->sent_master_id != 0 ? s->run.old_id : 0;
	return s->run.step >= SWITCH_ANNOUNCE ? s->run.new_id : 0;
}

bool sentinel_replicas_next(struct sentinel_switchover *s, const struct model *m,
			    struct action_command *out)
{
	for (size_t i = 0; i < s->other_count; i++) {
		struct other_replica *o = &s->others[i];
		const struct node *to = model_node(m, upstream_of(s, o));

		if (to == NULL || to->id == o->sent_master_id || to->id == o->id)
			continue;
		o->sent_master_id = to->id;
		steps_replicaof_command(out, o->id, &to->addr);
		return true;
	}
	return false;
}
