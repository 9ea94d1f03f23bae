/* Checks what the Sentinels report about a master, and whether they can fail over. */
#include "analysis/health/health_checks.h"

#include "model/failover/group_failover.h"
#include "analysis/sentinel/agreement_verdict.h"
#include "analysis/sentinel/faults.h"
#include "analysis/reach/access.h"
#include "analysis/health/prior_failover.h"
#include "analysis/state/transition.h"
#include "analysis/health/peer_report.h"
#include "analysis/health/liveness.h"

/* Covers five hello messages, which are sent every 2 s (sentinel.c:SENTINEL_PUBLISH_PERIOD). */
#define RIVALS_SILENT_MS 10000

bool health_down_report_is_critical(const struct model *m, const struct group *g)
{
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	if (node_is_hidden(master) && !node_replies(master) && g->view_count > 0)
		return group_odown_count(m, g) > 0 || !peer_report_is_up(m, master);
	return !g || g->view_count == 0 || !sentinels_master_is_reachable(m, g) ||
	       sentinels_may_replace_master(m, g);
}

/* Reports a master that at least one Sentinel flags as s_down or o_down. */
static void find_reported_down(const struct model *m, const struct group *g, int64_t now_ms,
			       struct problems *list)
{
	size_t sdown = group_sdown_count(m, g), odown = group_odown_count(m, g);
	const struct node *master = model_node(m, g->master_id);
	enum problem_kind kind = PROBLEM_MASTER_CALLED_DOWN;

	if (!master || !group_master_is_named(m, g) || sdown + odown == 0)
		return;
	if (!health_down_report_is_critical(m, g))
		kind = PROBLEM_MASTER_DISPUTED;
	else if (sentinels_master_is_reachable(m, g))
		kind = PROBLEM_MASTER_DEPOSED;
	else if (odown > 0 && !node_replies(master))
		kind = PROBLEM_MASTER_DOWN;
	else if (sentinels_stuck(m, g, now_ms))
		kind = PROBLEM_MASTER_STUCK;
	struct problem *p = problem_add(list, kind, master, node_down_since(m, master));
	if (sentinels_hide_master(m, g))
		p->health = HEALTH_CRITICAL;
	p->is_master_unresponsive = !node_is_connected(master) && kind != PROBLEM_MASTER_DISPUTED;
	p->count = (int64_t)sdown;
	p->of = (int64_t)g->view_count;
}

/* Reports Sentinels that name different masters; one of the two will lose its writes. */
static void find_split_brain(const struct model *m, const struct group *g, int64_t since_ms,
			     struct problems *list)
{
	const struct node *master = model_node(m, g->master_id), *other = NULL;
	struct problem *p;
	int64_t count = 0;

	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		const struct node *n = model_find_node(m, g->deployment_id, &v->facts.addr);

		if (!group_view_answers(m, v) || !n || n == master || (other && n != other))
			continue;
		other = n;
		count++;
	}
	p = problem_add(list, PROBLEM_SPLIT_BRAIN, master, since_ms);
	if (other && !node_is_down(m, other) && server_state_of(m, other).phase != SERVER_LOADING)
		p->other_id = other->id;
	p->needed = server_is_replica(other) || access_is_replica(m, other) ? count : FACT_UNKNOWN;
	p->count = count;
	p->of = (int64_t)g->view_count;
}

/* Each master name fails over independently, so one failover demotes the other name's master. */
void find_duplicate_monitoring(const struct model *m, const struct group *g, int64_t now_ms,
			       struct problems *list)
{
	const struct group *other = group_namesake(m, g);

	if (other)
		problem_add(list, PROBLEM_TWO_NAMES, NULL, 0)->other_id = other->id;
	if (g->rival_ms != 0 && now_ms - g->rival_ms <= RIVALS_SILENT_MS)
		problem_add(list, PROBLEM_RIVALS, model_node(m, g->master_id), 0);
}

void find_sentinel_problems(const struct model *m, const struct group *g, int64_t now_ms,
			    struct problems *list)
{
	const struct sentinel_view *asked = group_ckquorum_view(m, g);
	struct agreement a;

	agreement_of(m, g, now_ms, &a);
	if (a.masters_differ)
		find_split_brain(m, g, a.split_since_ms, list);
	sentinels_find_faults(m, g, list);
	find_reported_down(m, g, now_ms, list);
	find_duplicate_monitoring(m, g, now_ms, list);
	if (asked && !asked->ckquorum.ok)
		problem_add(list, PROBLEM_CKQUORUM_FAILS, model_node(m, asked->sentinel_id), 0);
	if (g->view_count > 0 && group_sentinels_reachable(m, g) == 0 &&
	    !group_sentinels_reject_us(m, g))
		problem_add(list, PROBLEM_NO_SENTINEL, NULL, 0);
	/* A different timeout or quorum causes trouble at the next failover. */
	if (a.dissenting > 0 && !a.passing && !a.split_brain)
		problem_expect(m,
			       problem_add(list, PROBLEM_DISAGREEMENT, model_node(m, a.sentinel_id),
					   a.since_ms),
			       expect_start(m, model_node(m, a.sentinel_id)));
}

/*
 * True if transactions were aborted by an unknown or forbidden command, not by the server's state.
 */
static bool aborts_for_commands(const struct info_facts *f)
{
	if (f->errors_readonly < 0 || f->errors_oom < 0 || f->errors_loading < 0 ||
	    f->errors_busy < 0)
		return false;
	return (f->errors_err > 0 || f->errors_noperm > 0) &&
	       f->errors_execabort >
		   f->errors_readonly + f->errors_oom + f->errors_loading + f->errors_busy;
}

static bool aborted_promotion(const struct model *m, const struct group *g, const struct node *next,
			      int64_t now_ms)
{
	return aborts_for_commands(&next->info) &&
	       (g->failover.phase == PHASE_NONE ? prior_attempt_ms(m, g) != 0
						: group_promotion_was_aborted(g, next, now_ms));
}

/*
 * Sentinels promote a replica by one transaction, with CONFIG REWRITE and CLIENT KILL in it, and do
 * not read the answer (sentinel.c:sentinelSendSlaveOf).
 */
void find_promotion_obstacle(const struct model *m, const struct group *g, const struct node *next,
			     int64_t now_ms, struct problems *list)
{
	const struct node *master = model_node(m, g->master_id);
	/* A manual promotion is safe only if the master is down; else there would be two. */
	bool is_gone = master && !node_replies(master) && group_sdown_count(m, g) > 0;

	if (g->view_count == 0 || !next || !node_says_replica(next))
		return;
	if (aborted_promotion(m, g, next, now_ms) && group_master_is_named(m, g))
		problem_add(list,
			    is_gone ? PROBLEM_PROMOTION_REFUSED : PROBLEM_PROMOTION_WAS_REFUSED,
			    next, 0);
}
