/* Runs the parts of the planner, and orders and folds their drafts into steps. */
#include "analysis/plan/plan_private.h"

#include <stdlib.h>

#include "base/mem.h"
#include "analysis/health/health_checks.h"
#include "analysis/health/restart_advice.h"
#include "analysis/maintenance/host.h"
#include "model/contact.h"
#include "model/server_kind.h"
#include "model/store.h"

#define SAME_MOMENT_MS 200
/* Every connection has been tried again this long after a loss of contact. */
#define REFUSAL_CURRENT_MS 15000
/* Above this size, the plan is reused although the model has changed. */
#define LARGE_MEMBERS  64
#define LARGE_REUSE_MS 500
/* More steps than this that differ only in their target or problem's server are folded too. */
#define SEPARATE_MOST   3
#define SENTINELS_LEAST 3

const struct form_row *form_row(enum plan_form form)
{
	static const struct form_row rows[] = {
#define FORM(id, ...) [id] = {.kind = __VA_ARGS__},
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

static bool is_hold(const struct draft *draft)
{
	return draft->form >= HOLD_START;
}

struct draft *chain_add(const struct chain *c, enum plan_form form, const struct node *n,
			const struct node *target)
{
	struct planner *p = c->p;
	struct draft *draft;

	p->drafts = mem_grow(p->drafts, &p->cap, p->count + 1, sizeof(*p->drafts));
	draft = &p->drafts[p->count];
	*draft = (struct draft){.form = form,
				.order = p->count++,
				.server = {.node_id = n ? n->id : 0,
					   .group_id = c->g ? c->g->id : 0,
					   .target_id = target ? target->id : 0}};
	draft->phase = is_hold(draft) ? PLAN_PROTECT : c->phase;
	draft->depth = is_hold(draft) ? 0 : c->depth;
	draft->about = (struct problem){.deployment_id = p->d->id,
					.group_id = draft->server.group_id,
					.node_id = draft->server.node_id};
	return draft;
}

struct draft *chain_then(struct chain *c, enum plan_form form, const struct node *n,
			 const struct node *target)
{
	struct draft *draft = chain_add(c, form, n, target);

	c->depth++;
	return draft;
}

const struct problem *chain_problem(const struct chain *c, enum problem_kind kind,
				    const struct node *n)
{
	for (size_t i = 0; i < c->p->problems.count; i++) {
		const struct problem *p = &c->p->problems.items[i];

		if (p->kind == kind && (n ? p->node_id == n->id : c->g && p->group_id == c->g->id))
			return p;
	}
	return NULL;
}

bool planner_claim(struct planner *p, const struct node *n)
{
	bool *is_handled = &p->is_handled[deployment_member_place(p->d, n->id)];
	bool was_handled = *is_handled;

	*is_handled = true;
	return !was_handled;
}

static size_t count_remaining_sentinels(const struct planner *p)
{
	const struct node *n;
	size_t count = 0;

	for (size_t cursor = 0; (n = model_next_member(p->m, p->d->id, &cursor));)
		count += n->is_sentinel && answer_of(n) != ANSWER_GONE;
	return count;
}

static void plan_ungrouped(struct planner *p, const struct node *n)
{
	const struct node *master = restart_needs_replicaof(p->m, n);
	struct chain c = {.p = p, .phase = PLAN_REDUNDANCY};

	if (n->is_sentinel && answer_of(n) == ANSWER_GONE &&
	    count_remaining_sentinels(p) < SENTINELS_LEAST)
		chain_add(&c, STEP_ADD_SENTINEL, n, NULL)->phase = PLAN_CLEANUP;
	if (n->is_sentinel && p->needs_sentinels && !p->holds_sentinels)
		c.phase = PLAN_WRITES;
	c.depth = n->is_sentinel && p->holds_sentinels;
	c.g = master ? model_group(p->m, master->group_id) : NULL;
	if (master || n->is_sentinel || n->member)
		plan_rejoin(c, n, master);
	else if (n->info.role == ROLE_MASTER && node_is_unresponsive(n) &&
		 answer_of(n) != ANSWER_GONE)
		chain_add(&c, HOLD_START, n, NULL); /* its successor is not up either */
	else
		plan_stranger(p, n);
}

static void plan_servers(struct planner *p)
{
	const struct node *n;
	struct verdict v;

	for (size_t i = 0; i < p->d->group_count; i++) {
		health_group(p->m, p->d->groups[i], p->now_ms, &v);
		if (v.health >= HEALTH_WARNING || contact_is_lost(p->d))
			plan_recovery(p, p->d->groups[i]);
	}
	for (size_t cursor = 0; (n = model_next_member(p->m, p->d->id, &cursor));)
		if (n->group_id == 0)
			plan_ungrouped(p, n);
}

/* An operator's answer, or a host that has come back without its server, clears redoubt's network. */
static bool is_real_outage(const struct planner *p)
{
	const struct node *n;

	for (size_t cursor = 0; (n = model_next_member(p->m, p->d->id, &cursor));)
		if (answer_is_off(n) || (node_presence(n) == PRESENCE_REFUSED &&
					 p->now_ms - p->d->contact.since_ms > REFUSAL_CURRENT_MS))
			return true;
	return false;
}

/* The servers are probably fine. In case they are not, the best copies should return first. */
static void keep_first_contacts(struct planner *p)
{
	size_t kept = 0;

	for (size_t i = 0; p->d->contact.back_ms == 0 && i < p->count; i++) {
		struct draft draft = p->drafts[i];

		if (draft.form != HOLD_START && draft.form != HOLD_REBOOT &&
		    (draft.depth > 0 || !draft.server.has_own_data))
			continue;
		draft.phase = PLAN_CLEANUP;
		p->drafts[kept++] = draft;
	}
	p->count = kept;
}

/* True if the step also ends the isolation of the server that `other` is about. */
static bool reconnects(const struct planner *p, const struct draft *step, const struct draft *other)
{
	const struct node *a = model_node(p->m, step->server.node_id);
	const struct node *b = model_node(p->m, other->server.node_id);

	return !is_hold(step) && step->depth == 0 && form_row(step->form)->kind == PLAN_RECONNECT &&
	       a && b && (a != b || step->form == STEP_REPAIR_NETWORK) && nodes_share_host(a, b) &&
	       standing_of(p->m, b) == STANDING_SILENT;
}

/* A majority that has just formed may be replacing the masters on the hosts that are still silent. */
static void await_elections(struct planner *p)
{
	bool is_healing = false;

	for (size_t i = 0; i < p->count; i++)
		is_healing |= p->drafts[i].form == STEP_AWAIT_PEERS && p->drafts[i].depth == 0;
	for (size_t i = 0; is_healing && i < p->count; i++)
		if (p->drafts[i].form == STEP_RECONNECT && p->drafts[i].depth == 0)
			p->drafts[i].depth = 1;
}

/* A host returns with all of its servers, whichever of them a step names. */
static void order_reconnections(struct planner *p)
{
	for (struct draft *guard = p->drafts; guard && guard < p->drafts + p->count; guard++) {
		if (guard->form != HOLD_RECONNECT && guard->form != STEP_BACK_UP_ISOLATED)
			continue;
		for (struct draft *step = p->drafts; step < p->drafts + p->count; step++) {
			/* After the repair, nothing shows any more why the backup was needed. */
			if (step->form == STEP_REPAIR_NETWORK && !is_hold(guard) &&
			    guard->depth == 0)
				guard->phase = PLAN_PROTECT;
			if (!reconnects(p, step, guard))
				continue;
			if (step->phase == PLAN_REDUNDANCY) {
				step->depth = 1;
			} else if (!is_hold(guard)) {
				guard->phase = PLAN_PROTECT;
				guard->depth = 0;
				step->depth = 1;
			}
		}
	}
}

/* A server needs only one reason not to be started. The first one is about its group's master. */
static void drop_repeated_holds(struct planner *p)
{
	bool *is_held = mem_alloc(p->d->member_count + 1);
	size_t kept = 0;

	for (size_t i = 0; i < p->count; i++) {
		const struct draft *draft = &p->drafts[i];
		size_t place = deployment_member_place(p->d, draft->server.node_id);
		bool holds_start = is_hold(draft) && form_row(draft->form)->kind == PLAN_START;

		if (!holds_start || !is_held[place])
			p->drafts[kept++] = *draft;
		is_held[place] |= holds_start;
	}
	p->count = kept;
	free(is_held);
}

/* The users of a managed service can neither reach its hosts nor change its topology. */
static void leave_to_provider(struct planner *p)
{
	size_t kept = 0, count = p->count;

	for (size_t i = 0; i < count; i++)
		if (p->drafts[i].about.kind != PROBLEM_NONE &&
		    !problem_needs_provider(&p->drafts[i].about))
			p->drafts[kept++] = p->drafts[i];
	p->count = kept;
	if (kept < count)
		chain_add(&(struct chain){.p = p, .phase = PLAN_WRITES}, STEP_ASK_PROVIDER, NULL,
			  NULL);
}

/* --- ordering and folding --------------------------------------------------------------------- */

#define COMPARE(a, b) (((a) > (b)) - ((a) < (b)))

/* Returns 0 for drafts that may be folded into one step. */
static int by_step(const struct draft *a, const struct draft *b)
{
	const int keys[] = {COMPARE(is_hold(a), is_hold(b)), COMPARE(a->phase, b->phase),
			    COMPARE(a->depth, b->depth), COMPARE(a->form, b->form),
			    problem_outranks(&b->about, &a->about) -
				problem_outranks(&a->about, &b->about)};

	for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++)
		if (keys[i] != 0)
			return keys[i];
	return 0;
}

static int by_priority(const void *x, const void *y)
{
	const struct draft *a = x, *b = y;
	int order = by_step(a, b);

	return order != 0 ? order : COMPARE(a->order, b->order);
}

/* True if one sentence describes both drafts exactly. */
static bool reads_the_same(const struct draft *a, const struct draft *b)
{
	return a->about.kind == PROBLEM_NONE &&
	       (is_hold(a) || a->server.target_id == b->server.target_id);
}

static size_t count_variants(const struct draft *first, const struct draft *end)
{
	size_t count = 1;

	for (const struct draft *at = first + 1; at < end && by_step(first, at) == 0; at++)
		count += !reads_the_same(at - 1, at);
	return count;
}

static struct recovery_plan *fold(const struct planner *p)
{
	struct recovery_plan *plan = mem_alloc(
	    sizeof(*plan) + p->count * (sizeof(struct plan_step) + sizeof(struct plan_server)));
	struct plan_server *servers = (struct plan_server *)(plan->steps + p->count);
	size_t count = 0, variants = 0;

	for (size_t i = 0; i < p->count; i++) {
		const struct draft *at = &p->drafts[i];
		bool is_new = i == 0 || by_step(at - 1, at) != 0;

		if (is_new)
			variants = count_variants(at, p->drafts + p->count);
		if (is_new || (variants <= SEPARATE_MOST && !reads_the_same(at - 1, at))) {
			plan->hold_count += is_hold(at);
			plan->steps[count++] = (struct plan_step){.kind = form_row(at->form)->kind,
								  .form = at->form,
								  .phase = at->phase,
								  .is_ready = at->depth == 0,
								  .about = at->about,
								  .servers = &servers[i]};
		}
		servers[i] = at->server;
		plan->steps[count - 1].server_count++;
	}
	plan->step_count = count - plan->hold_count;
	plan->holds = plan->steps + plan->step_count;
	return plan;
}

static struct recovery_plan *derive(const struct model *m, const struct deployment *d,
				    int64_t now_ms)
{
	struct planner p = {
	    .m = m, .d = d, .now_ms = now_ms, .is_handled = mem_alloc(d->member_count + 1)};
	struct recovery_plan *plan;

	find_all_problems(m, d, now_ms, &p.problems);
	if (p.problems.count > 0)
		plan_servers(&p);
	if (contact_is_lost(d) && (d->contact.back_ms != 0 || !is_real_outage(&p)))
		keep_first_contacts(&p);
	plan_problems(&p);
	await_elections(&p);
	order_reconnections(&p);
	drop_repeated_holds(&p);
	if (p.count > 0 && deployment_provider(m, d))
		leave_to_provider(&p);
	if (p.count > 0)
		qsort(p.drafts, p.count, sizeof(*p.drafts), by_priority);
	plan = fold(&p);
	plan->change = m->change;
	plan->at_ms = now_ms;
	problems_free(&p.problems);
	free(p.drafts);
	free(p.is_handled);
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
	return owner->plan = plan;
}

struct plan_step plan_step_at(const struct plan_step *step, size_t index)
{
	struct plan_step one = *step;

	one.servers += index;
	one.server_count = 1;
	one.about.node_id = one.servers->node_id;
	one.about.group_id = one.servers->group_id;
	return one;
}

/* Returns how closely a step for one server concerns p; 0: not at all. */
static int relevance(const struct plan_step *step, const struct problem *p)
{
	bool has_node = step->about.node_id == p->node_id;
	bool has_group = p->group_id != 0 && step->about.group_id == p->group_id;

	if (step->about.kind == p->kind && has_node && step->about.group_id == p->group_id)
		return 4;
	if (has_group && step->kind != PLAN_FIX && step->phase <= PLAN_WRITES)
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
