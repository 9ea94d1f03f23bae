/* Links draft steps into chains, each with the steps and gates that it waits for, and derives the
 * order of the plan from those. */
#include <stdlib.h>

#include "analysis/host/host.h"
#include "analysis/plan/plan_private.h"
#include "analysis/reach/cause.h"
#include "base/mem.h"
#include "model/failover/manager.h"
#include "model/store.h"

/* A server needs only one reason not to be started. */
static bool repeats_hold(struct planner *p, const struct form_row *row, const struct node *n)
{
	if (!row->is_hold || row->kind != PLAN_START)
		return false;
	bool *is_held = &p->members[deployment_member_place(p->d, n->id)].is_held;
	bool was_held = *is_held;

	*is_held = true;
	return was_held;
}

static void link_step(const struct chain *c, struct draft *step, const struct node *n)
{
	const struct form_row *row = form_row(step->server.form);
	bool returns_host = row->kind == PLAN_RECONNECT && step->server.form != STEP_RESTORE_NAME;

	step->phase = c->phase;
	step->waits = c->waits;
	step->is_first = chain_is_ready(c);
	step->is_urgent = c->phase <= PLAN_WRITES;
	step->isolated = step->server.form == STEP_BACK_UP_ISOLATED ? n : c->isolated;
	step->needs = c->needs | row->needs | (returns_host ? GATE_HOST : 0);
	step->provides = c->provides | row->provides | (step->isolated ? GATE_HOST : 0);
	if (row->kind == PLAN_START || row->kind == PLAN_RECONNECT)
		step->provides |= GATE_MEMBERS;
	if (!(c->needs & GATE_VIEW) && c->phase <= PLAN_WRITES && node_may_be_apart(c->p->m, n))
		step->provides |= GATE_VIEW;
	c->p->needed |= step->needs;
	c->p->provided |= step->provides;
}

/* Like chain_add, but without a check of the failover manager. */
static struct draft *chain_add_unchecked(const struct chain *c, enum plan_form form,
					 const struct node *n, const struct node *target)
{
	struct planner *p = c->p;
	struct draft *draft = arena_alloc(&p->arena, sizeof(*draft));

	*draft = (struct draft){.order = p->count,
				.is_first = true,
				.server = {.form = form,
					   .node_id = n ? n->id : 0,
					   .group_id = c->g ? c->g->id : 0,
					   .target_id = target ? target->id : 0}};
	draft->about = (struct problem){.deployment_id = p->d->id,
					.group_id = draft->server.group_id,
					.node_id = draft->server.node_id};
	if (!form_row(form)->is_hold)
		link_step(c, draft, n);
	if (n && repeats_hold(p, form_row(form), n))
		return draft;
	p->drafts = mem_grow(p->drafts, &p->cap, p->count + 1, sizeof(struct draft *));
	return p->drafts[p->count++] = draft;
}

/* --- a check of the failover manager precedes each step that could work against it ------------ */

/* Returns false for a step that no manager minds, such as a wait or a repair of the network. */
static bool find_check(enum plan_form form, enum plan_form *check)
{
	enum plan_kind kind = form_row(form)->kind;

	/* Both treat one of two masters as the wrong one. */
	if (form == STEP_BACK_UP_LAST || form == STEP_DEMOTE)
		*check = STEP_MANAGER_CHOOSES;
	else if (kind == PLAN_PROMOTE)
		*check = STEP_MANAGER_PROMOTES;
	else if (kind == PLAN_START)
		*check = STEP_MANAGER_STARTS;
	else if (kind == PLAN_STOP || kind == PLAN_REPLICATE || kind == PLAN_REPOINT)
		*check = STEP_MANAGER_CHANGES;
	else
		return false;
	return !form_row(form)->is_hold;
}

/* Returns the check of the failover manager that must precede that step, or NULL. A group has one. */
static struct draft *manager_check_before(const struct chain *c, enum plan_form form,
					  const struct node *n)
{
	const struct chain now = {.p = c->p, .g = c->g, .phase = c->phase};
	struct planner *p = c->p;
	enum plan_form check_form;
	struct draft *check;

	if (!deployment_manager(p->m, p->d) || !find_check(form, &check_form))
		return NULL;
	/* Sentinels start no server. */
	if (check_form == STEP_MANAGER_STARTS && !deployment_has_manager_tool(p->m, p->d))
		return NULL;
	for (size_t i = 0; i < p->count; i++)
		if (p->drafts[i]->checks_manager &&
		    p->drafts[i]->server.group_id == (c->g ? c->g->id : 0))
			return p->drafts[i];
	check = chain_add_unchecked(&now, check_form, n, NULL);
	check->checks_manager = true;
	return check;
}

/* --- chains ----------------------------------------------------------------------------------- */

struct draft *chain_add(const struct chain *c, enum plan_form form, const struct node *n,
			const struct node *target)
{
	struct draft *check = manager_check_before(c, form, n);
	struct chain checked = *c;

	if (check)
		chain_wait(&checked, check);
	return chain_add_unchecked(&checked, form, n, target);
}

void chain_wait(struct chain *c, struct draft *step)
{
	struct wait *wait = arena_alloc(&c->p->arena, sizeof(*wait));

	*wait = (struct wait){step, c->waits};
	c->waits = wait;
}

void draft_wait(struct planner *p, struct draft *step, struct draft *awaited)
{
	struct chain c = {.p = p, .waits = step->waits};

	chain_wait(&c, awaited);
	step->waits = c.waits;
	step->is_first = false;
}

struct draft *chain_then(struct chain *c, enum plan_form form, const struct node *n,
			 const struct node *target)
{
	chain_wait(c, chain_add(c, form, n, target));
	return c->waits->draft;
}

struct draft *chain_first(struct chain *c, enum plan_form form, const struct node *n,
			  const struct node *target)
{
	struct chain now = *c;

	now.waits = NULL;
	now.needs = 0;
	chain_wait(c, chain_add(&now, form, n, target));
	return c->waits->draft;
}

void chain_join(struct chain *c, size_t mark)
{
	for (size_t i = mark; i < c->p->count; i++)
		if (!form_row(c->p->drafts[i]->server.form)->is_hold)
			chain_wait(c, c->p->drafts[i]);
}

bool chain_is_ready(const struct chain *c)
{
	/* The other gates are open unless a step provides them. */
	return !c->waits && !(c->needs & (GATE_VIEW | GATE_SENTINEL | GATE_CANDIDATE));
}

const struct node *chain_master(const struct chain *c)
{
	return model_node(c->p->m, c->g->master_id);
}

const struct problem *chain_problem(const struct chain *c, enum problem_kind kind,
				    const struct node *n)
{
	for (size_t i = 0; c->p->has_kind[kind] && i < c->p->problems.count; i++) {
		const struct problem *p = &c->p->problems.items[i];

		if (p->kind == kind && (n ? p->node_id == n->id : c->g && p->group_id == c->g->id))
			return p;
	}
	return NULL;
}

bool planner_claim(struct planner *p, const struct node *n)
{
	bool *is_handled = &p->members[deployment_member_place(p->d, n->id)].is_handled;
	bool was_handled = *is_handled;

	*is_handled = true;
	return !was_handled;
}

static bool is_listed(const struct wait *list, const struct draft *step)
{
	for (; list; list = list->next)
		if (list->draft == step)
			return true;
	return false;
}

static bool waits_for_any(const struct draft *step, const struct wait *list)
{
	for (; list; list = list->next)
		if (is_listed(step->waits, list->draft))
			return true;
	return false;
}

bool plan_withhold(struct planner *p, uint32_t group_id, draft_test *matches)
{
	struct chain withheld = {.p = p};
	size_t kept = 0;

	for (size_t i = 0; i < p->count; i++) {
		struct draft *step = p->drafts[i];

		if ((step->server.group_id == group_id && matches(step)) ||
		    waits_for_any(step, withheld.waits))
			chain_wait(&withheld, step);
		else
			p->drafts[kept++] = step;
	}
	p->count = kept;
	return withheld.waits != NULL;
}

/* --- the order -------------------------------------------------------------------------------- */

/* Puts each draft after those that it waits for, and folds equal drafts into steps. */

/* More steps than this that differ only in their target or problem's server are folded too. */
#define SEPARATE_MOST 3
#define COMPARE(a, b) (((a) > (b)) - ((a) < (b)))

static const struct form_row *row_of(const struct draft *draft)
{
	return form_row(draft->server.form);
}

/* True if the guard only backs up a server on a lost host, whose group has a master again. */
static bool guards_lost_host(const struct model *m, const struct draft *guard)
{
	const struct node *master = model_node(m, guard->server.target_id);
	const struct root_cause *cause = root_cause_of_node(m, guard->isolated);

	return guard->server.form == STEP_BACK_UP_ISOLATED && master && node_answers(master) &&
	       node_says_master(master) && cause && cause->kind <= ROOT_HOST_DOWN;
}

/* A host returns with all of its servers. An urgent step waits only for what can be done now. */
static bool ends_isolation(const struct model *m, const struct draft *step,
			   const struct draft *guard)
{
	const struct node *n = model_node(m, step->server.node_id);
	bool is_possible = guard->is_first && (row_of(guard)->kind == PLAN_BACKUP ||
					       row_of(guard)->kind == PLAN_STOP ||
					       row_of(guard)->kind == PLAN_CONFIRM);

	if (step->opens_sentinel_port && guards_lost_host(m, guard))
		return false;
	if (step->server.form == STEP_REPAIR_NETWORK && is_possible)
		return true;
	return (is_possible || !step->is_urgent) && n && nodes_share_host(n, guard->isolated) &&
	       standing_of(m, guard->isolated) == STANDING_SILENT;
}

static bool opens_gate(const struct model *m, const struct draft *provider,
		       const struct draft *step)
{
	unsigned gates = provider != step ? provider->provides & step->needs : 0;

	if (step->server.group_id != 0 && provider->server.group_id != 0 &&
	    step->server.group_id != provider->server.group_id)
		gates &= ~(unsigned)(GATE_RESYNC | GATE_CANDIDATE | GATE_TWIN);
	return gates == GATE_HOST ? ends_isolation(m, step, provider) : gates != 0;
}

struct wait_cursor {
	const struct wait *wait;
	size_t index;
};

static struct draft *next_awaited(const struct planner *p, const struct draft *step,
				  struct wait_cursor *at)
{
	const struct wait *wait = at->wait;

	if (wait) {
		at->wait = wait->next;
		return wait->draft;
	}
	while ((step->needs & p->provided) && at->index < p->count)
		if (opens_gate(p->m, p->drafts[at->index++], step))
			return p->drafts[at->index - 1];
	return NULL;
}

/* Sets the depth. A step is as urgent as the first, and most urgent, one that waits for it. */
// NOLINTNEXTLINE(misc-no-recursion): as deep as the plan
static void visit(const struct planner *p, struct draft *step, enum plan_phase phase)
{
	struct draft *awaited;

	if (step->is_visited)
		return;
	step->is_visited = true;
	step->phase = phase;
	step->depth = !step->is_first;
	for (struct wait_cursor at = {step->waits, 0}; (awaited = next_awaited(p, step, &at));) {
		visit(p, awaited, phase);
		if (step->depth <= awaited->depth)
			step->depth = awaited->depth + 1;
	}
}

static bool is_due_backup(const struct draft *draft)
{
	return draft->is_first && row_of(draft)->kind == PLAN_BACKUP;
}

/* All backups that are due form one step, in the phase of the most urgent one. */
static void visit_phase(const struct planner *p, enum plan_phase phase)
{
	bool has_backup = false;

	for (size_t i = 0; i < p->count; i++)
		if (p->drafts[i]->phase == phase)
			visit(p, p->drafts[i], phase);
	for (size_t i = 0; i < p->count; i++)
		has_backup |= p->drafts[i]->is_visited && is_due_backup(p->drafts[i]);
	for (size_t i = 0; has_backup && i < p->count; i++)
		if (is_due_backup(p->drafts[i]))
			visit(p, p->drafts[i], phase);
}

/* A lost host may not be back for days, but the automatic failover can be restored now. */
static bool restores_failover(const struct draft *draft)
{
	return draft->opens_sentinel_port && draft->phase == PLAN_REDUNDANCY;
}

static enum plan_form folded_form(const struct draft *draft)
{
	return row_of(draft)->kind == PLAN_BACKUP ? STEP_BACK_UP_ALL : draft->server.form;
}

/* Returns 0 for drafts that may be folded into one step. */
static int by_step(const struct draft *a, const struct draft *b)
{
	const int keys[] = {COMPARE(row_of(a)->is_hold, row_of(b)->is_hold),
			    COMPARE(a->phase, b->phase),
			    COMPARE(row_of(a)->is_last, row_of(b)->is_last),
			    COMPARE(a->depth, b->depth),
			    COMPARE(restores_failover(b), restores_failover(a)),
			    COMPARE(folded_form(a), folded_form(b)),
			    problem_outranks(&b->about, &a->about) -
				problem_outranks(&a->about, &b->about)};

	for (size_t i = 0; i < sizeof(keys) / sizeof(keys[0]); i++)
		if (keys[i] != 0)
			return keys[i];
	return 0;
}

static int by_priority(const void *x, const void *y)
{
	const struct draft *a = *(struct draft *const *)x, *b = *(struct draft *const *)y;
	int order = by_step(a, b);

	return order != 0 ? order : COMPARE(a->order, b->order);
}

/* True if one sentence describes both drafts. */
static bool reads_the_same(const struct draft *a, const struct draft *b)
{
	return a->about.kind == PROBLEM_NONE &&
	       (row_of(a)->is_hold || row_of(a)->kind == PLAN_BACKUP ||
		a->server.target_id == b->server.target_id);
}

static size_t count_variants(const struct planner *p, size_t first)
{
	size_t count = 1;

	for (size_t i = first + 1; i < p->count && by_step(p->drafts[first], p->drafts[i]) == 0;
	     i++)
		count += !reads_the_same(p->drafts[i - 1], p->drafts[i]);
	return count;
}

static struct recovery_plan *fold(const struct planner *p)
{
	struct recovery_plan *plan = mem_alloc(
	    sizeof(*plan) + p->count * (sizeof(struct plan_step) + sizeof(struct plan_server)));
	struct plan_server *servers = (struct plan_server *)(plan->steps + p->count);
	size_t count = 0, variants = 0;

	for (size_t i = 0; i < p->count; i++) {
		struct draft *at = p->drafts[i];
		bool is_new = i == 0 || by_step(p->drafts[i - 1], at) != 0;

		if (is_new)
			variants = count_variants(p, i);
		if (is_new ||
		    (variants <= SEPARATE_MOST && !reads_the_same(p->drafts[i - 1], at))) {
			plan->hold_count += row_of(at)->is_hold;
			plan->steps[count++] = (struct plan_step){.kind = row_of(at)->kind,
								  .form = at->server.form,
								  .phase = at->phase,
								  .is_ready = at->depth == 0,
								  .about = at->about,
								  .servers = &servers[i]};
		}
		servers[i] = at->server;
		at->step = count - 1;
		plan->steps[at->step].server_count++;
		if (plan->steps[at->step].form != at->server.form)
			plan->steps[at->step].form = folded_form(at);
	}
	plan->step_count = count - plan->hold_count;
	plan->holds = plan->steps + plan->step_count;
	return plan;
}

/* `follows` has a row for each step. A wait is left out if another one implies it. */
static void name_waits(struct recovery_plan *plan, bool *follows, size_t index)
{
	struct plan_step *step = &plan->steps[index];
	bool *row = follows + index * plan->step_count;

	for (size_t i = 0; i < index; i++) {
		bool is_implied = false;

		for (size_t k = i + 1; k < index; k++)
			is_implied |= row[k] && follows[k * plan->step_count + i];
		if (row[i] && !is_implied && step->wait_count < PLAN_WAITS_MAX)
			step->waits_for[step->wait_count++] = i;
		row[i] |= is_implied;
	}
}

struct recovery_plan *plan_order(struct planner *p)
{
	const struct draft *awaited;

	for (enum plan_phase phase = PLAN_PROTECT; phase <= PLAN_CLEANUP; phase++)
		visit_phase(p, phase);
	if (p->count > 0)
		qsort(p->drafts, p->count, sizeof(struct draft *), by_priority);

	struct recovery_plan *plan = fold(p);
	bool *follows = mem_alloc(plan->step_count * plan->step_count + 1);

	for (size_t i = 0; i < p->count; i++)
		for (struct wait_cursor at = {p->drafts[i]->waits, 0};
		     (awaited = next_awaited(p, p->drafts[i], &at));)
			follows[p->drafts[i]->step * plan->step_count + awaited->step] = true;
	for (size_t i = 0; i < plan->step_count; i++)
		name_waits(plan, follows, i);
	free(follows);
	return plan;
}
