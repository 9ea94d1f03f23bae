/* Puts a check of the failover manager before each step that could work against that manager. */
#include "analysis/plan/plan_private.h"

#include "model/failover/manager.h"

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

struct draft *manager_check_before(const struct chain *c, enum plan_form form, const struct node *n)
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
