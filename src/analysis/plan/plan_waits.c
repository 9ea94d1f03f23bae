/*
 * Adds every wait of the plan. A wait needs an expectation that holds (state/expectation.h); else a
 * step says that waiting is in vain, and holds the later ones back.
 */
#include "analysis/plan/plan_private.h"

#include <string.h>
#include <sys/param.h>

#include "analysis/failover/latest_failover.h"
#include "analysis/reach/cause.h"
#include "analysis/sentinel/tilt.h"
#include "analysis/state/transition.h"

struct draft *chain_await(const struct chain *c, enum plan_form form, const struct node *n,
			  const struct node *target, struct expectation expected)
{
	/* The time of a later step starts only when it is ready. */
	bool is_later = expected.actor != ACTOR_NONE && expected.deadline_ms == 0;
	struct draft *step;

	if (!is_later && !expectation_holds(expected, c->p->now_ms))
		return chain_add(c, form_row(form)->overdue, n, target);
	step = chain_add(c, form, n, target);
	step->server.expected = expected;
	return step;
}

/* Of several servers, one without an estimate decides, or else the last one. */
static struct expectation slower(struct expectation a, struct expectation b)
{
	struct expectation e = expectation_later(a, b);

	e.estimate_ms =
	    a.estimate_ms != 0 && b.estimate_ms != 0 ? MAX(a.estimate_ms, b.estimate_ms) : 0;
	return e;
}

struct expectation plan_step_expectation(const struct model *m, const struct plan_step *step,
					 int64_t now_ms)
{
	const struct group *g = model_group(m, step->about.group_id);
	struct expectation e = step->servers[0].expected;
	struct availability writes;

	for (size_t i = 1; i < step->server_count; i++)
		e = slower(e, step->servers[i].expected);
	if (!g || problem_advice(m, &step->about) != problem_row(PROBLEM_PAUSED))
		return e;
	availability_of_writes_undated(m, g, &writes);
	return expectation_if(writes.why == DENIED_PAUSE && writes.ends_within_ms != 0,
			      expectation_after(ACTOR_CLUSTER, now_ms, writes.ends_within_ms));
}

struct draft *await_failover(const struct chain *c, const struct failover_state *s)
{
	struct expectation expected = s->expected;

	/* TILT suspends a running election too. */
	if (s->blocker && s->blocker->problem.kind == PROBLEM_SENTINELS_TILT)
		return await_sentinels(c);
	if (s->outlook == FAILOVER_IMPOSSIBLE && !chain_is_ready(c))
		expected = (struct expectation){.actor = group_failover_actor(c->p->m, c->g)};
	return chain_await(c, STEP_AWAIT_FAILOVER, chain_master(c), NULL, expected);
}

/* True if a step restores g's writes, or removes what is most likely in a failover's way. */
static bool has_urgent_step(const struct planner *p, const struct group *g)
{
	for (size_t i = 0; i < p->count; i++) {
		const struct draft *draft = p->drafts[i];

		if (draft->server.group_id == g->id &&
		    (draft->phase <= PLAN_WRITES || draft->server.form == STEP_FIX_FIRST))
			return true;
	}
	return false;
}

void check_overdue_failovers(struct planner *p)
{
	for (size_t i = 0; i < p->problems.count; i++) {
		const struct problem *about = &p->problems.items[i];
		const struct chain c = {
		    .p = p, .g = model_group(p->m, about->group_id), .phase = PLAN_WRITES};

		if (about->kind != PROBLEM_FAILOVER_RUNS && about->kind != PROBLEM_FAILOVER_ENDS)
			continue;
		if (chain_master(&c) && !has_urgent_step(p, c.g) &&
		    expectation_is_overdue(expect_change_end(p->m, c.g, p->now_ms), p->now_ms))
			chain_add(&c, STEP_CHECK_ELECTION, chain_master(&c), NULL);
	}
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
		chain_await(&c, STEP_AWAIT_CLUSTER, model_node(p->m, g->master_id), NULL, expected);
}

struct draft *await_sentinels(const struct chain *c)
{
	int64_t ends_ms = group_tilt_ends_ms(c->p->m, c->g);
	struct expectation expected =
	    expectation_after(ACTOR_SENTINELS, ends_ms, model_late_after(c->p->m));

	expected.estimate_ms = ends_ms;
	return chain_await(c, STEP_AWAIT_SENTINELS, c->future, NULL, expected);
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

static struct expectation expect_peers(const struct chain *c, int64_t returned_ms, int64_t due_ms)
{
	FOR_EACH_NODE(peer, c->p->m, c->p->d->id)
		returned_ms = MAX(returned_ms, peer->link.resumed_ms);
	return expectation_after(ACTOR_PEERS, MAX(returned_ms + PEERS_CONNECT_MS, due_ms), 0);
}

struct draft *await_peers(const struct chain *c, const struct node *n)
{
	return chain_await(c, STEP_AWAIT_PEERS, n, NULL,
			   expect_peers(c, last_return_ms(c->p->m, n), sentinel_poll_due_ms(c, n)));
}

bool await_healing(const struct chain *c)
{
	struct expectation expected = expect_peers(c, 0, 0);

	/* The servers may reach each other before redoubt has reconnected to any of them. */
	if (!expectation_holds(expected, c->p->now_ms))
		expected = expect_peers(c, 0, lost_hosts_forgotten_ms(c->p->d));
	return root_causes_of(c->p->m, c->p->d)->is_healing &&
	       expectation_holds(expected, c->p->now_ms) &&
	       chain_await(c, STEP_AWAIT_PEERS, NULL, NULL, expected);
}

struct draft *await_demotion(const struct chain *c, const struct node *n)
{
	return chain_await(c, STEP_AWAIT_DEMOTION, n, NULL,
			   second_master_of(c->p->m, c->g, n).demotion);
}

struct draft *await_phase(const struct chain *c, enum plan_form form, const struct node *n,
			  const struct node *target)
{
	return chain_await(c, form, n, target, expect_phase_end(c->p->m, n));
}
