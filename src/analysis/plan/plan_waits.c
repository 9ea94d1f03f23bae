/* Gives each wait its end, from the servers' own timers. A check replaces a wait that is overdue. */
#include "analysis/plan/plan_private.h"

#include <string.h>
#include <sys/param.h>

#include "analysis/failover/latest_failover.h"
#include "analysis/sentinel/tilt.h"
#include "analysis/state/transition.h"

struct draft *await_failover(const struct chain *c, const struct failover_state *s)
{
	struct draft *step;

	/* TILT suspends a running election too. */
	if (s->blocker && s->blocker->problem.kind == PROBLEM_SENTINELS_TILT)
		return await_sentinels(c);
	if (s->is_overdue || (s->outlook == FAILOVER_IMPOSSIBLE && chain_is_ready(c)))
		return chain_add(c, STEP_CHECK_ELECTION, chain_master(c), NULL);
	step = chain_add(c, STEP_AWAIT_FAILOVER, chain_master(c), NULL);
	step->server.until_ms = s->expected.deadline_ms;
	return step;
}

void await_cluster(struct planner *p)
{
	const struct chain c = {.p = p, .phase = PLAN_WRITES};
	const struct expectation expected = expect_cluster_up(p->m, p->d);

	if (!expectation_holds(expected, p->now_ms))
		return;
	const struct failover_record *f = deployment_last_failover(p->m, p->d);
	const struct group *g = f ? model_group(p->m, f->group_id) : NULL;

	if (g)
		chain_add(&c, STEP_AWAIT_CLUSTER, model_node(p->m, g->master_id), NULL)
		    ->server.until_ms = expected.deadline_ms;
}

struct draft *await_sentinels(const struct chain *c)
{
	int64_t ends_ms = group_tilt_ends_ms(c->p->m, c->g);
	struct draft *step =
	    chain_add(c, ends_ms != 0 ? STEP_AWAIT_SENTINELS : STEP_CHECK_TILT, c->future, NULL);

	step->server.until_ms = ends_ms;
	return step;
}

int64_t last_return_ms(const struct model *m, const struct node *n)
{
	if (node_started_ms(n) == 0)
		return n->link.resumed_ms;

	int64_t loaded_ms = node_free_since(m, n, node_started_ms(n));

	return n->link.resumed_ms != 0 ? MAX(loaded_ms, n->link.resumed_ms) : loaded_ms;
}

int64_t sentinel_poll_due_ms(const struct chain *c, const struct node *n)
{
	const struct member_view *v = group_replica_answering(c->p->m, c->g, n->id);

	if (!v || v->facts.info_refresh_ms <= 0 || v->facts.run_id[0] == '\0' ||
	    strcmp(v->facts.run_id, n->run_id) == 0)
		return 0;

	int64_t due_ms = v->at_ms - v->facts.info_refresh_ms + SENTINEL_INFO_SEEN_MS;

	return c->p->now_ms < due_ms ? due_ms : 0;
}

struct draft *await_peers(const struct chain *c, const struct node *n)
{
	struct draft *step = chain_add(c, STEP_AWAIT_PEERS, n, NULL);
	int64_t returned_ms = n ? last_return_ms(c->p->m, n) : 0;

	FOR_EACH_NODE(peer, c->p->m, c->p->d->id)
		returned_ms = MAX(returned_ms, peer->link.resumed_ms);
	step->server.until_ms =
	    MAX(returned_ms + PEERS_CONNECT_MS, n ? sentinel_poll_due_ms(c, n) : 0);
	return step;
}

struct draft *await_demotion(const struct chain *c, const struct node *n)
{
	struct draft *step = chain_add(c, STEP_AWAIT_DEMOTION, n, NULL);
	int64_t since_ms = MAX(server_returned_ms(n), second_master_of(c->p->m, c->g, n).since_ms);

	step->server.until_ms = since_ms + SENTINEL_DEMOTION_MS + PEERS_CONNECT_MS;
	return step;
}

struct draft *await_phase(const struct chain *c, enum plan_form form, const struct node *n,
			  const struct node *target)
{
	struct phase_progress progress = node_phase_progress(c->p->m, n);
	struct draft *step;

	if (progress.stalled_ms != 0)
		return chain_add(c, STEP_CHECK_STALLED, n, target);
	step = chain_add(c, form, n, target);
	if (form == STEP_AWAIT_EXIT)
		step->server.until_ms = n->info_at_ms + node_shutdown_time_ms(n);
	else if (progress.left_ms != FACT_UNKNOWN)
		step->server.until_ms = c->p->now_ms + progress.left_ms / 1000 * 1000;
	return step;
}
