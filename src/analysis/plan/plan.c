/* Runs the parts of the planner, and caches the result. */
#include "analysis/plan/plan_private.h"

#include <stdlib.h>

#include "base/mem.h"
#include "analysis/health/health_checks.h"
#include "analysis/health/restart_advice.h"
#include "analysis/reach/own_link.h"
#include "analysis/sentinel/tilt.h"
#include "model/contact.h"
#include "model/known_server.h"
#include "model/server_kind.h"
#include "model/sentinel/sides.h"
#include "model/store.h"

#define SAME_MOMENT_MS 200
/* Every connection has been tried again this long after a loss of contact. */
#define REFUSAL_CURRENT_MS 15000
/* Above this size, the plan is reused although the model has changed. */
#define LARGE_MEMBERS   64
#define LARGE_REUSE_MS  500
#define SENTINELS_LEAST 3

const struct form_row *form_row(enum plan_form form)
{
	static const struct form_row rows[] = {
#define FORM(id, of_kind, precondition, ...)                                                       \
	[id] = {.kind = (of_kind), .when = (precondition), __VA_ARGS__},
#include "analysis/plan/plan_forms.h"
#undef FORM
	};

	return &rows[form];
}

const char *plan_kind_name(enum plan_kind kind)
{
	static const char *const names[] = {
#define X(id, name) name,
	    PLAN_KINDS(X)
#undef X
	};

	return names[kind];
}

const char *plan_phase_name(enum plan_phase phase)
{
	static const char *const names[] = {"protect", "writes", "redundancy", "cleanup"};

	return names[phase];
}

/* --- drafts ----------------------------------------------------------------------------------- */

static size_t count_remaining_sentinels(const struct planner *p)
{
	size_t count = 0;

	FOR_EACH_NODE(n, p->m, p->d->id)
		count += n->is_sentinel && answer_of(n) != ANSWER_GONE;
	return count;
}

/* Without any Sentinel, clients cannot find the master. New ones must monitor the promoted one. */
static void replace_sentinel(struct chain c, const struct node *n)
{
	c.phase = PLAN_CLEANUP;
	if (sentinels_are_gone(&c)) {
		c.phase = PLAN_WRITES;
		c.needs = GATE_VOTE;
	}
	chain_add(&c, STEP_ADD_SENTINEL, n, NULL);
}

static void plan_ungrouped(struct planner *p, const struct node *n)
{
	const struct node *master = restart_needs_replicaof(p->m, n);
	struct chain c = {.p = p, .future = master, .phase = PLAN_REDUNDANCY};

	/* A Sentinel that has never recovered may hang for another reason, so it keeps its step. */
	if (n->tilt_seen_ms != 0 && sentinel_stalls_on_lookup(p->m, n))
		return;
	if (n->is_sentinel && answer_of(n) == ANSWER_GONE &&
	    count_remaining_sentinels(p) < SENTINELS_LEAST)
		replace_sentinel(c, n);
	if (n->is_sentinel && (p->needed & GATE_SENTINEL) && answer_of(n) != ANSWER_GONE) {
		c.phase = PLAN_WRITES;
		c.provides = GATE_SENTINEL;
	}
	c.needs = n->is_sentinel ? GATE_VOTE : 0;
	c.g = master ? model_group(p->m, master->group_id) : NULL;
	if (master || n->is_sentinel || n->member)
		plan_rejoin(c, n);
	else if (server_last_role(n) == ROLE_MASTER && node_is_unresponsive(n) &&
		 answer_of(n) != ANSWER_GONE)
		chain_add(&c, HOLD_START, n, NULL); /* its successor is not up either */
	else
		plan_stranger(p, n);
}

static void plan_servers(struct planner *p)
{
	struct verdict v;

	for (size_t i = 0; i < p->d->group_count; i++) {
		health_group(p->m, p->d->groups[i], p->now_ms, &v);
		if (v.health >= HEALTH_WARNING || contact_is_lost(p->d))
			plan_recovery(p, p->d->groups[i]);
	}
	FOR_EACH_NODE(n, p->m, p->d->id)
		if (n->group_id == 0 && !node_may_be_foreign(p->m, n) &&
		    !node_is_stray_address(p->m, n))
			plan_ungrouped(p, n);
}

/* An operator's answer, or a host that has come back without its server, clears redoubt's network. */
static bool is_real_outage(const struct planner *p)
{
	FOR_EACH_NODE(n, p->m, p->d->id)
		if (answer_is_off(n) || (node_presence(n) == PRESENCE_REFUSED &&
					 p->now_ms - p->d->contact.since_ms > REFUSAL_CURRENT_MS))
			return true;
	return false;
}

/* Contact is lost before a master's link times out. Until then, only its replicas seem to be gone. */
static bool is_backup_for_overdue_master(const struct planner *p, const struct draft *draft)
{
	const struct node *master = model_node(p->m, draft->server.target_id);

	return draft->server.form == STEP_BACK_UP_ISOLATED && master && node_answers(master);
}

/* The servers are probably fine. In case they are not, the best copies should return first. */
static void keep_first_contacts(struct planner *p)
{
	size_t kept = 0;

	for (size_t i = 0; p->d->contact.back_ms == 0 && i < p->count; i++) {
		struct draft *draft = p->drafts[i];

		if (draft->server.form != HOLD_START && draft->server.form != HOLD_REBOOT &&
		    draft->server.form != HOLD_CRASHED &&
		    (!draft->is_first || !draft->server.has_own_data))
			continue;
		if (is_backup_for_overdue_master(p, draft))
			continue;
		draft->phase = PLAN_CLEANUP;
		p->drafts[kept++] = draft;
	}
	p->count = kept;
}

/* The users of a managed service can neither reach its hosts nor change its topology. */
static void leave_to_provider(struct planner *p)
{
	size_t kept = 0, count = p->count;

	for (size_t i = 0; i < count; i++)
		if (p->drafts[i]->about.kind != PROBLEM_NONE &&
		    !problem_needs_provider(&p->drafts[i]->about))
			p->drafts[kept++] = p->drafts[i];
	p->count = kept;
	if (kept < count)
		chain_add(&(struct chain){.p = p, .phase = PLAN_WRITES}, STEP_ASK_PROVIDER, NULL,
			  NULL);
}

/* Waits if only redoubt may have lost the silent servers, since any step could then harm them. */
static bool await_reports(struct planner *p)
{
	int64_t until_ms = own_link_suspected_until_ms(p->m, p->d, p->now_ms);
	const struct chain c = {.p = p, .phase = PLAN_WRITES};

	/* A rescue has only seconds. */
	if (until_ms == 0 || p->has_kind[PROBLEM_DATA_AT_STAKE])
		return false;
	chain_await(&c, STEP_AWAIT_REPORTS, NULL, NULL,
		    expectation_after(ACTOR_PEERS, until_ms, 0));
	return true;
}

/* The servers may have stopped as well, so their steps still follow this one. */
static void check_forwards(struct planner *p)
{
	const struct chain c = {.p = p, .phase = PLAN_PROTECT};

	if (own_link_lost_forwards(p->m, p->d))
		chain_add(&c, STEP_CHECK_FORWARDS, NULL, NULL);
}

static void add_steps(struct planner *p)
{
	if (p->problems.count > 0) {
		if (await_reports(p))
			return;
		check_forwards(p);
		plan_servers(p);
		await_cluster(p);
	}
	if (contact_is_lost(p->d) && (p->d->contact.back_ms != 0 || !is_real_outage(p)))
		keep_first_contacts(p);
	plan_problems(p);
	check_overdue_failovers(p);
	plan_follow_ups(p);
	plan_require_reasons(p);
	plan_relatives(p);
	plan_lookalikes(p);
	plan_additions(p);
}

static struct recovery_plan *derive(const struct model *m, const struct deployment *d,
				    int64_t now_ms)
{
	struct planner p = {.m = m,
			    .d = d,
			    .now_ms = now_ms,
			    .members = mem_alloc((d->member_count + 1) * sizeof(*p.members))};
	struct recovery_plan *plan;

	find_all_problems(m, d, now_ms, &p.problems);
	for (size_t i = 0; i < p.problems.count; i++)
		p.has_kind[p.problems.items[i].kind] = true;
	add_steps(&p);
	state_shared_losses(&p);
	keep_files_before_starts(&p);
	if (p.count > 0 && deployment_provider(m, d))
		leave_to_provider(&p);
	plan = plan_order(&p);
	plan->change = m->change;
	plan->at_ms = now_ms;
	problems_rank(&p.problems);
	plan->problem_count = p.problems.count;
	problems_free(&p.problems);
	free(p.drafts);
	free(p.members);
	arena_clear(&p.arena);
	return plan;
}

/* --- queries ---------------------------------------------------------------------------------- */

static bool is_current(const struct model *m, const struct deployment *d, int64_t now_ms)
{
	if (!d->plan)
		return false;
	if (d->member_count > LARGE_MEMBERS && d->plan->step_count > 0)
		return llabs(now_ms - d->plan->at_ms) < LARGE_REUSE_MS;
	return d->plan->change == m->change && llabs(now_ms - d->plan->at_ms) <= SAME_MOMENT_MS;
}

const struct recovery_plan *recovery_plan_of(const struct model *m, const struct deployment *d,
					     int64_t now_ms)
{
	static const struct recovery_plan none;
	struct deployment *owner = d ? deployment_get(m, d->id) : NULL;
	struct recovery_plan *plan;

	if (!owner)
		return &none;
	if (is_current(m, owner, now_ms))
		return owner->plan;
	plan = derive(m, owner, now_ms);
	free(owner->plan);
	owner->plan = plan;
	return plan;
}

struct plan_step plan_step_at(const struct plan_step *step, size_t index)
{
	struct plan_step one = *step;

	one.servers += index;
	one.server_count = 1;
	one.form = one.servers->form;
	one.about.node_id = one.servers->node_id;
	one.about.group_id = one.servers->group_id;
	return one;
}

/* Returns how closely a step for one server concerns p; 0: not at all. */
static int relevance(const struct plan_step *step, const struct problem *p)
{
	bool has_node = step->about.node_id == p->node_id;
	bool has_group = p->group_id != 0 && step->about.group_id == p->group_id;

	/* That question solves no problem. It only stands in for the steps that wait for it. */
	if (step->form == STEP_CONFIRM_SAME)
		return step->servers->withholds_steps;
	if (step->about.kind == p->kind && has_node && step->about.group_id == p->group_id)
		return 4;
	if (has_group && (step->kind != PLAN_FIX || step->form == STEP_REDIRECT) &&
	    step->phase <= PLAN_WRITES)
		return 3;
	if (has_node && p->node_id != 0)
		return 2;
	return has_group || p->group_id == 0 || step->about.group_id == 0;
}

bool plan_step_for(const struct recovery_plan *plan, const struct problem *p, struct plan_step *out)
{
	int best = 0;

	for (const struct plan_step *step = plan->steps; step < plan->steps + plan->step_count;
	     step++)
		for (size_t i = 0; step->is_ready && i < step->server_count; i++) {
			struct plan_step one = plan_step_at(step, i);
			int score = relevance(&one, p);

			if (score <= best)
				continue;
			best = score;
			*out = score > 1 ? one : *step;
			if (score == 4)
				out->about = *p;
		}
	return best > 0;
}
