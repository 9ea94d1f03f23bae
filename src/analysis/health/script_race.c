/*
 * Decides whether it is too late to kill the script that blocks a master. Sentinels complete a
 * failover once they have begun it. If the script is killed after that point, the old master
 * accepts writes beside the new one, and those writes are lost.
 */
#include "analysis/health/health_checks.h"

#include "model/failover/group_failover.h"
#include "analysis/health/restart_advice.h"
#include "analysis/sentinel/faults.h"
#include "model/majority.h"
#include "analysis/state/server_state.h"
#include "analysis/clients/client_checks.h"

/* A Sentinel notices the recovery at its next PING: within a second plus one timer tick. */
#define NEXT_PING_MS 1200
/* If no failover has started this long after down-after, killing the script is advised again. */
#define BEGUN_MS 6000

/*
 * BUSY is no valid reply, so last-ping-sent counts from the script's begin
 * (sentinel.c:sentinelPingReplyCallback).
 */
static bool is_due(const struct sentinel_view *v, int64_t now_ms)
{
	int64_t over_ms;

	if (v->facts.last_ping_sent_ms <= 0 || v->facts.down_after_ms <= 0)
		return false;
	over_ms = v->facts.last_ping_sent_ms + (now_ms - v->at_ms) - v->facts.down_after_ms;
	return over_ms > -NEXT_PING_MS && over_ms < BEGUN_MS;
}

bool script_kill_is_too_late(const struct model *m, const struct node *n, int64_t now_ms)
{
	const struct group *g = model_group(m, n->group_id);
	const struct sentinel_view *best = g ? group_best_answering(m, g) : NULL;
	int64_t answering = 0;
	bool due = false, has_candidate = false;

	if (!best || model_node_resolve(m, g->master_id) != n->id)
		return false;
	for (size_t i = 0; i < g->view_count; i++) {
		if (!group_view_answers(m, &g->views[i]))
			continue;
		answering++;
		due |= is_due(&g->views[i], now_ms);
		has_candidate |= sentinel_has_candidate(&g->views[i]);
	}
	return has_candidate && (group_failover_running(m, g, now_ms) ||
				 (due && (size_t)answering >= group_votes_needed(m, g)));
}

/*
 * If n never returned INFO, it counts as the old master if the Sentinels list it without a run id.
 */
static bool was_master(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	const struct member_view *v = g ? group_replica_view(g, n->id) : NULL;

	return n->info_at_ms != 0 ? server_last_role(n) == ROLE_MASTER : v && !v->facts.run_id[0];
}

struct problem *add_script_problem(const struct model *m, const struct node *n, int64_t since_ms,
				   int64_t now_ms, struct problems *list)
{
	if (script_problem(n) == PROBLEM_BLOCKED)
		return problem_add(list, PROBLEM_BLOCKED, n, since_ms);
	const struct node *successor = was_master(m, n) ? restart_needs_replicaof(m, n) : NULL;
	enum problem_kind kind = script_problem(n);
	struct problem *p;

	if (successor)
		kind = PROBLEM_SCRIPT_REPLACED;
	else if (script_kill_is_too_late(m, n, now_ms))
		kind = PROBLEM_SCRIPT_OVERTAKEN;
	p = problem_add(list, kind, n, since_ms);
	p->other_id = successor ? successor->id : 0;
	return p;
}
