/* Collects draft steps, each with the steps and gates that it waits for. */
#include "analysis/plan/plan_private.h"

#include "base/mem.h"
#include "analysis/reach/cause.h"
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

struct draft *chain_add_unchecked(const struct chain *c, enum plan_form form, const struct node *n,
				  const struct node *target)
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
