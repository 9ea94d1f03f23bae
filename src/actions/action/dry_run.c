#include "actions/action/dry_run.h"

#include <stdlib.h>
#include <string.h>

#include "actions/preflight/preflight.h"
#include "base/mem.h"
#include "base/text.h"
#include "analysis/failover/manual_failover.h"
#include "analysis/host/host_switchovers.h"
#include "actions/plan/step_commands.h"
#include "analysis/state/server_state.h"

const struct group *dry_run_group(const struct model *m, const struct deployment *d,
				  const struct problem *p, int64_t now_ms)
{
	const struct group *failed_shard = NULL;

	/*
	 * Prefer a shard that needs a manual failover. The reported master may have no replica, or
	 * may be replaced automatically.
	 */
	if (d->kind == KIND_CLUSTER &&
	    (p->kind == PROBLEM_CLUSTER_DOWN || p->is_master_unresponsive))
		failed_shard = manual_failover_first_shard(m, d, now_ms);
	return failed_shard ? failed_shard : model_group(m, p->group_id);
}

/* Uses earlier replies only: a new permission check would add an entry to the ACL LOG. */
static bool lacks_permission(const struct action *a, const struct model *m)
{
	char command[SENTENCE_BYTES], permission[PERMISSION_BYTES];

	permission_name(action_command_text(a, command, sizeof(command)), "", permission);
	for (size_t i = 0; i < a->target_count; i++) {
		const struct node *n = model_node(m, a->target_ids[i]);

		if (n && node_action_refusal(n, permission))
			return true;
	}
	return false;
}

static bool must_wait(const struct action *a, const struct dry_run_session *s)
{
	for (size_t i = 0; a->kind->changes && i < s->action_count; i++)
		if (action_conflicts(s->actions[i], &a->on) &&
		    !action_goes_beside(a->kind, s->actions[i]))
			return true;
	return false;
}

static enum advice_result try_action(const struct advice_query *q, const struct dry_run_session *s,
				     const struct action_kind *kind,
				     const struct action_context *on)
{
	enum advice_result result = ADVICE_ACCEPTED;
	struct action *a = mem_alloc(sizeof(*a));

	a->kind = kind;
	a->on = *on;
	if (must_wait(a, s) || !action_would_work(a, q->m, q->now_ms))
		result = ADVICE_REFUSED;
	else if ((kind->changes && s->is_read_only) || lacks_permission(a, q->m))
		result = ADVICE_NOT_HERE;
	action_free(a);
	return result;
}

/* A drain starts if at least one of its switchovers can. */
static enum advice_result try_drain(const struct advice_query *q, const struct dry_run_session *s)
{
	const struct node *n = model_node(q->m, q->about->node_id);
	enum advice_result result = ADVICE_REFUSED;
	struct host_switchover *switchovers = NULL;
	struct host h = {0};
	size_t count = 0;

	if (n && host_of(q->m, n, &h))
		count = host_plan_switchovers(q->m, &h, q->now_ms, &switchovers);
	for (size_t i = 0; i < count && result == ADVICE_REFUSED; i++) {
		const struct action_context on = {.deployment_id = switchovers[i].deployment_id,
						  .group_id = switchovers[i].group_id,
						  .node_id = switchovers[i].to_id};

		if (on.node_id != 0)
			result = try_action(q, s, &action_failover, &on);
	}
	free(switchovers);
	host_free(&h);
	return result;
}

static const struct action_kind *find_kind(const struct advice_query *q, struct action_context *on)
{
	if (strcmp(q->action, ADVICE_MENU) == 0) {
		const struct action_kind *kind;

		on->aim = action_target_of_problem(q->m, q->about);
		kind = action_for_aim(q->m, on);
		return kind ? kind : &action_demote;
	}
	return action_kind_named(q->action);
}

/* For a problem of a whole cluster, the operator selects the node with an open slot or no role. */
static void select_member(const struct advice_query *q, const struct action_kind *kind,
			  struct action_context *on)
{
	if (action_applies(kind, on, q->m, q->now_ms))
		return;
	FOR_EACH_NODE(n, q->m, on->deployment_id) {
		const struct action_context at = {
		    .deployment_id = on->deployment_id, .group_id = n->group_id, .node_id = n->id};

		if (n->member &&
		    (n->member->open_count > 0 ||
		     (n->member->slot_count == 0 && server_last_role(n) == ROLE_MASTER)) &&
		    action_applies(kind, &at, q->m, q->now_ms)) {
			*on = at;
			return;
		}
	}
}

static enum advice_result try_preflight(const struct advice_query *q,
					const struct action_context *on)
{
	struct preflight_result result = {.verdict = PREFLIGHT_CLEAR};
	struct action *a = mem_alloc(sizeof(*a));

	a->kind = &action_failover;
	a->on = *on;
	if (a->kind->prepare(a, q->m, q->now_ms))
		preflight_check_model(a, q->m, &result);
	action_free(a);
	text_format(q->reason, SENTENCE_BYTES, "%s", result.reason);
	return result.verdict == PREFLIGHT_REFUSE ? ADVICE_REFUSED : ADVICE_ACCEPTED;
}

const struct action_kind *dry_run_target(const struct advice_query *q, struct action_context *on)
{
	const struct problem *p = q->about;
	const struct deployment *d = model_deployment(q->m, p->deployment_id);
	const struct group *g = d ? dry_run_group(q->m, d, p, q->now_ms) : NULL;

	*on = (struct action_context){
	    .deployment_id = p->deployment_id, .group_id = g ? g->id : 0, .node_id = p->node_id};
	const struct action_kind *kind = find_kind(q, on);

	if (!d || !kind || q->reason)
		return NULL;
	if (q->step)
		*on = step_context(q->step);
	else if (takes_fix_context(kind) && problem_row(p->kind)->action)
		*on = fix_context(p);
	else if (kind->picks_server && p->kind != PROBLEM_NONE)
		on->node_id = 0;
	else if (!g)
		select_member(q, kind, on);
	return kind;
}

enum advice_result dry_run_advice(const struct advice_query *q, void *session)
{
	static const struct dry_run_session unlimited;
	const struct dry_run_session *s = session ? session : &unlimited;
	struct action_context on;
	const struct action_kind *kind = dry_run_target(q, &on);

	if (q->reason)
		return try_preflight(q, &on);
	if (strcmp(q->action, ADVICE_DRAIN) == 0)
		return try_drain(q, s);
	if (strcmp(q->action, ADVICE_GIVE_BACK) == 0)
		return s->is_read_only ? ADVICE_NOT_HERE : ADVICE_ACCEPTED;
	on.is_attended = true;
	return kind ? try_action(q, s, kind, &on) : ADVICE_REFUSED;
}
