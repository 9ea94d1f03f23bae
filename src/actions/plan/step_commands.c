#include "actions/plan/step_commands.h"

#include <string.h>

#include "actions/commands/nodes.h"
#include "analysis/restart/restart_config.h"
#include "base/text.h"
#include "model/replication/stale_replica.h"

static enum step_intent intent_of(const struct plan_step *step)
{
	switch (step->form) {
	case STEP_PROMOTE_DIRECTLY:
		return INTENT_PROMOTE_ONLY;
	case STEP_DETACH:
		return INTENT_DETACH;
	case STEP_BACK_UP_LAST:
		return INTENT_LAST_BACKUP;
	default:
		return step->kind == PLAN_REPLICATE ? INTENT_ATTACH : INTENT_STEP;
	}
}

struct action_context fix_context(const struct problem *p)
{
	int64_t value = p->kind == PROBLEM_QUORUM_TOO_HIGH ? p->of
			: p->kind == PROBLEM_TIMEOUT_SHORT ? p->needed
							   : 0;

	return (struct action_context){
	    .deployment_id = p->deployment_id,
	    .group_id = p->group_id,
	    .node_id = p->node_id,
	    .step = {INTENT_STEP, PLAN_FIX, p->node_id, p->other_id, p->kind,
		     value > 0 && value <= UINT32_MAX ? (uint32_t)value : 0}};
}

bool takes_fix_context(const struct action_kind *kind)
{
	return kind && (kind->fixes_problem || kind->param);
}

struct action_context step_context(const struct plan_step *step)
{
	const struct plan_step one = plan_step_at(step, 0);
	const struct plan_server *s = one.servers;

	if (one.kind == PLAN_FIX)
		return fix_context(&one.about);
	return (struct action_context){.deployment_id = one.about.deployment_id,
				       .group_id = s->group_id,
				       .node_id = s->node_id,
				       .step = {intent_of(&one), one.kind, s->node_id,
						one.kind == PLAN_PROMOTE ? 0 : s->target_id,
						PROBLEM_NONE, 0}};
}

bool step_is_due(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	const struct deployment *d = model_deployment(m, on->deployment_id);
	const struct recovery_plan *plan = d ? recovery_plan_of(m, d, now_ms) : NULL;

	/* The plan never advises this promotion, but the operator may want it. */
	if (on->step.intent == INTENT_DETACH &&
	    node_is_stale_replica(model_node(m, on->step.node_id)))
		return true;
	for (size_t i = 0; plan && i < plan->step_count; i++)
		for (size_t k = 0; plan->steps[i].is_ready && k < plan->steps[i].server_count;
		     k++) {
			const struct plan_step one = plan_step_at(&plan->steps[i], k);
			const struct action_context due = step_context(&one);

			if ((on->step.kind != PLAN_FIX || due.group_id == on->group_id) &&
			    memcmp(&due.step, &on->step, sizeof(due.step)) == 0)
				return true;
		}
	return false;
}

/* Returns the first of the step's actions that is possible, or NULL. */
static struct action *prepare_action(const struct model *m, const struct plan_step *step)
{
	const char *name;

	for (size_t i = 0; (name = plan_action_at(m, step, i)); i++) {
		struct action *a = mem_alloc(sizeof(*a));

		a->kind = action_kind_named(name);
		a->on = step_context(step);
		if ((step->kind != PLAN_FIX || takes_fix_context(a->kind)) &&
		    action_would_work(a, m, model_now_ms(m)))
			return a;
		action_free(a);
	}
	return NULL;
}

/* A dialog tolerates a missing file, and warns of the risks; a list of commands cannot. */
static bool is_doubtful_rewrite(const struct model *m, const struct action *a,
				const struct action_command *c, const struct node *n)
{
	bool is_unasked = a->kind == &action_rewrite &&
			  !rewrite_is_configured(model_rewrite_policy(m, n->deployment_id));
	char warning[SENTENCE_BYTES];

	return strcmp(c->argv[1], "REWRITE") == 0 &&
	       (is_unasked || n->info.has_config_file != 1 || restart_module_warning(n, warning));
}

static void list_action(const struct model *m, const struct plan_step *step,
			step_command_visitor *visit, void *owner)
{
	struct action *a = prepare_action(m, step);
	const char *argv[ACTION_ARGV_MAX];
	struct action_command c;

	for (size_t i = 0; i < ACTION_ARGV_MAX; i++)
		argv[i] = c.argv[i];
	for (size_t i = 0; a && !a->needs_dialog && action_command_at(a, m, i, &c); i++) {
		const struct node *n = model_node(m, c.node_id);

		if (n && !is_doubtful_rewrite(m, a, &c, n))
			visit(owner, &(struct step_command){n, (size_t)c.argc, argv});
		/* Ends the pause of its backup, as the dashboard does at a demotion. */
		if (answer_of(n) == ANSWER_SAVED && node_says_master(n) &&
		    node_version_from(n, 6, 2) && strcmp(c.argv[0], "REPLICAOF") == 0)
			visit(owner, &(struct step_command){
					 n, 2, (const char *const[]){"CLIENT", "UNPAUSE"}});
	}
	action_free(a);
}

static void list_start_options(const struct model *m, const struct plan_server *s,
			       step_command_visitor *visit, void *owner)
{
	const struct node *n = model_node(m, s->node_id), *master = model_node(m, s->target_id);
	char port[8];

	if (!n || !master)
		return;
	/* Even with a placeholder, the server does not start as a second master. */
	const char *host =
	    address_is_valid_at(m, master, n) ? master->addr.host : "MASTER-ADDRESS.invalid";

	text_format(port, sizeof(port), "%u", master->addr.port);
	visit(owner,
	      &(struct step_command){n, 3, (const char *const[]){"--replicaof", host, port}});
}

void step_commands_each(const struct model *m, const struct plan_step *step,
			step_command_visitor *visit, void *owner)
{
	/* A removal addresses all members, so the commands of many would grow quadratically. */
	size_t count =
	    step->kind == PLAN_FORGET || step->kind == PLAN_ASSIGN_SLOTS ? 1 : step->server_count;

	for (size_t i = 0; step->form < HOLD_START && i < count; i++) {
		const struct plan_step one = plan_step_at(step, i);

		if (one.kind == PLAN_START)
			list_start_options(m, one.servers, visit, owner);
		else if (one.is_ready && (i == 0 || one.kind != PLAN_FIX)) /* values may differ */
			list_action(m, &one, visit, owner);
	}
}
