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

struct consent_answer sentinel_replicas_check(const struct action *a, const struct model *m,
					      enum role_change change)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	struct consent_answer best = {CONSENT_AWAITS_REPLY, CONSENT_NONE};

	for (size_t i = 0; i < s->synced_count; i++) {
		struct consent_answer answer = action_may_change(a, m, change, 0, s->synced_ids[i]);
		bool may_be_chosen =
		    s->target.id == 0 || model_node_resolve(m, s->target.id) == s->synced_ids[i];
		bool has_reconnected = answer.verdict == CONSENT_AWAITS_REPLY &&
				       node_is_connected(model_node(m, s->synced_ids[i]));

		if (may_be_chosen && (consent_is_refusal(answer) || has_reconnected))
			return answer;
		if (best.verdict != CONSENT_GIVEN)
			best = answer;
	}
	return best;
}

bool sentinel_replicas_next(struct action *a, const struct model *m, int64_t now_ms,
			    struct action_command *out)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	if (s->run.rollback.phase != ROLLBACK_NONE || s->run.step < SWITCH_ANNOUNCE)
		return false;
	for (size_t i = 0; i < s->other_count; i++) {
		struct other_replica *o = &s->others[i];
		const struct node *to = model_node(m, s->run.new_id);

		if (to == NULL || to->id == o->sent_master_id || to->id == o->id ||
		    !steps_may_repoint(a, m, o->id, now_ms))
			continue;
		o->sent_master_id = to->id;
		steps_replicaof_command(out, o->id, &to->addr);
		return true;
	}
	return false;
}
