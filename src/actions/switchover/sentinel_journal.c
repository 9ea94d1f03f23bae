/*
 * Fills the journal of a Sentinel switchover with the settings that may change, and with the
 * progress.
 */
#include <string.h>

#include "base/number.h"
#include "actions/switchover/sentinel_switchover_private.h"

/*
 * Records the failover-timeout of every reachable Sentinel, because the leader is chosen only just
 * before the pause.
 */
static void add_timeouts(struct journal *j, const struct model *m, const struct group *g)
{
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		const struct node *n = model_node(m, v->sentinel_id);

		if (n && node_is_connected(n) && v->facts.failover_timeout_ms > 0)
			journal_add_setting(j, n->id, SETTING_TIMEOUT, v->facts.failover_timeout_ms,
					    JOURNAL_TIMEOUT_END_MS);
	}
}

void sentinel_switchover_journal(struct action *a, const struct model *m, const struct group *g,
				 int64_t now_ms, struct journal *j)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	sentinel_switchover_begin(a, m, g, now_ms);
	sentinel_fence_plan(a, m);
	if (s->fence == FENCE_PLANNED)
		journal_add_setting(j, a->master_id, SETTING_FENCE, a->switchover->fence.before,
				    a->switchover->fence.replicas);
	for (size_t i = 0; i < s->target.count; i++) {
		const struct priority_change *c = &s->target.changes[i];

		journal_add_setting(j, c->node_id, SETTING_PRIORITY, c->before, c->during);
	}
	add_timeouts(j, m, g);
}

static void record_settings(const struct action *a, struct journal *j)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	/* Sentinels rewrite the old master's file only if they demote it themselves. */
	bool is_untouched = s->run.step >= SWITCH_CLEANUP && s->run.done_ms[SWITCH_UNPAUSE] != 0;

	for (size_t i = 0; i < s->target.count; i++) {
		const struct priority_change *c = &s->target.changes[i];

		if (c->state != PRIORITY_PLANNED)
			journal_record_setting(j, c->node_id, SETTING_PRIORITY,
					       c->state == PRIORITY_DONE);
	}
	if (s->timeout.during != 0)
		journal_record_setting(j, s->timeout.sentinel_id, SETTING_TIMEOUT,
				       !s->timeout.changed);
	if (s->fence >= FENCE_RAISING)
		journal_record_setting(
		    j, a->master_id, SETTING_FENCE,
		    s->fence == FENCE_LOWERED &&
			(j->progress.has_saved_demotion || j->progress.asked == 0 || is_untouched));
}

void sentinel_switchover_progress(const struct action *a, struct journal *j)
{
	const struct sentinel_switchover *s = a->switchover->sentinel;
	struct journal_progress *p = &j->progress;
	size_t leader = journal_find_node(j, s->sentinel_id);

	bool is_requesting = s->run.step == SWITCH_FAILOVER || s->run.step == SWITCH_REASSIGN;

	if ((is_requesting ? s->run.sent : s->requested_ms != 0) && leader != JOURNAL_NONE)
		p->asked |= UINT64_C(1) << leader;
	for (size_t i = 0; i < s->other_count; i++) {
		size_t node = journal_find_node(j, s->others[i].id);

		if (s->others[i].sent_master_id != 0 && node != JOURNAL_NONE)
			p->repointed |= UINT64_C(1) << node;
	}
	steps_progress(&s->run, p);
	p->has_saved_demotion = s->run.done_ms[SWITCH_REWRITE] != 0;
	p->saw_two_promoted = s->saw_two_promoted;
	p->roles |= a->switchover->demotion.was_sent || p->asked != 0;
	if (!a->suspended && a->switchover->demotion.state != SAFEGUARD_TRIGGERED)
		p->demotion_queued = a->switchover->demotion.state == SAFEGUARD_PLACED;
	/* The queued demotion can also run during a recovery, when no step records it. */
	p->held |= p->demotion_queued && a->switchover->demotion.state == SAFEGUARD_TRIGGERED &&
		   s->run.why[0] == '\0';
	if (a->switchover->demotion.was_sent)
		number_parse(a->switchover->demotion.client_id,
			     strlen(a->switchover->demotion.client_id), 1, INT64_MAX,
			     &p->demotion_client_id);
	record_settings(a, j);
}
