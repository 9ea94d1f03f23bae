/* Advice names no action that would be refused. These rules read the text, and open real
 * dialogs. */
#include "features/doctor/doctor.h"
#include "config.h"

#include <stdio.h>
#include <string.h>

#include "actions/action/dry_run.h"
#include "analysis/plan/plan_text.h"
#include "analysis/remedy/leads.h"
#include "contradictions.h"
#include "output_rules.h"
#include "analysis/status_line/headline.h"

static bool dialog_accepts(const struct moment *m, const struct action_kind *kind,
			   const struct action_context *on)
{
	struct action *a = action_open(kind, on, m->model, NULL, m->now_ms);
	bool accepts = a->sheet.state != SHEET_BLOCKED;

	for (size_t i = 0; i < a->sheet.line_count; i++)
		accepts &= !strstr(a->sheet.lines[i].text, "NOGOODSLAVE");
	action_free(a);
	return accepts;
}

static bool some_selection_accepts(const struct moment *m, const struct action_kind *kind)
{
	const struct node *n;
	size_t cursor = 0;

	while ((n = model_next_member(m->model, m->deployment_id, &cursor))) {
		const struct action_context on = {
		    .deployment_id = m->deployment_id, .group_id = n->group_id, .node_id = n->id};

		if (dialog_accepts(m, kind, &on))
			return true;
	}
	return false;
}

static bool key_works(const struct moment *m, enum headline_key key)
{
	const struct deployment *d = model_deployment(m->model, m->deployment_id);
	struct action_context on = {.deployment_id = d->id}, targeted;
	const struct action_kind *kind;
	const struct group *g;
	struct verdict v;

	health_deployment(m->model, d, m->now_ms, &v);
	g = dry_run_group(m->model, d, &v.lead, m->now_ms);
	on.group_id = g ? g->id : 0;
	if (key == HEADLINE_FAILOVER)
		return dialog_accepts(m, &action_failover, &on);
	targeted = on;
	targeted.node_id = v.lead.node_id;
	targeted.aim = action_target_of_problem(m->model, &v.lead);
	kind = action_for_aim(m->model, &targeted);
	return kind ? dialog_accepts(m, kind, &targeted) : dialog_accepts(m, &action_demote, &on);
}

/* Returns the action whose command the text names first; NULL: none. */
static const struct action_kind *command_in(const char *text)
{
	const char *at = strstr(text, " :");
	char typed[64];

	if (!at)
		return strstr(text, "(f)") ? &action_failover : NULL;
	if (strncmp(at, " :set ", strlen(" :set ")) == 0)
		snprintf(typed, sizeof(typed), "set-%s", at + strlen(" :set "));
	else
		snprintf(typed, sizeof(typed), "%s", at + strlen(" :"));
	for (size_t i = 0; i < action_kind_count; i++)
		if (strncmp(typed, action_kinds[i]->name, strlen(action_kinds[i]->name)) == 0)
			return action_kinds[i];
	return NULL;
}

static void named_actions_are_accepted(const struct moment *m)
{
	for (const struct statement *s = m->statements; s < m->statements + m->count; s++) {
		const struct action_kind *kind = command_in(s->text);

		if ((strstr(s->text, "press f") && !key_works(m, HEADLINE_FAILOVER)) ||
		    (strstr(s->text, "press a") && !key_works(m, HEADLINE_ACTIONS)) ||
		    (kind && !some_selection_accepts(m, kind)))
			contradict(m, s->output, s->text, "dialog", "refuses");
	}
}

static void read_only_advises_no_action(const struct moment *m)
{
	const struct deployment *d = model_deployment(m->model, m->deployment_id);
	struct dry_run_session session = {.is_read_only = true};
	char forms[HEADLINE_FORMS][HEADLINE_TODO_BYTES];
	struct headline h;
	struct verdict v;

	advice_set_checker(dry_run_advice, &session);
	health_deployment(m->model, d, m->now_ms, &v);
	headline_of_screen(m->model, d, &v, NULL, m->now_ms, &h);
	advice_set_checker(dry_run_advice, NULL);
	for (size_t i = headline_todo_forms(&h, "KEY", forms); i-- > 0;)
		if (strstr(forms[i], "press KEY") || command_in(forms[i]))
			contradict(m, "status line", forms[i], "session", "read-only");
	if (command_in(v.text))
		contradict(m, "verdict", v.text, "session", "read-only");
}

/* A row of lead_tables.h is not enough: one of its remedies must apply to the real servers. */
static void steps_and_findings_lead_on(const struct moment *m)
{
	static struct findings findings;
	const struct deployment *d = model_deployment(m->model, m->deployment_id);
	const struct recovery_plan *plan = recovery_plan_of(m->model, d, m->now_ms);
	struct plan_text text;
	struct leads leads;
	const char *action;

	for (size_t i = 0; i < plan->step_count; i++) {
		leads.count = 0;
		leads_of_step(m->model, &plan->steps[i], m->now_ms, &leads);
		if (leads.count > 0 ||
		    step_lead_of(m->model, &plan->steps[i], m->now_ms, &action) != LEAD_TO_REMEDIES)
			continue;
		plan_outline(&(struct format_ctx){.m = m->model, .now_ms = m->now_ms},
			     &plan->steps[i], &text);
		contradict(m, "plan", text.text, "remedies", "none");
	}
	doctor_examine(m->model, d, m->now_ms, NULL, &findings);
	for (size_t i = 0; i < findings.count; i++) {
		leads.count = 0;
		leads_of_finding(m->model, d->id, &findings.items[i], &leads);
		if (leads.count == 0)
			contradict(m, "doctor", findings.items[i].rule->id, "remedies", "none");
	}
}

static void waits_have_an_actor_and_a_deadline(const struct moment *m)
{
	const struct deployment *d = model_deployment(m->model, m->deployment_id);
	const struct recovery_plan *plan = recovery_plan_of(m->model, d, m->now_ms);
	struct plan_text text;

	for (const struct plan_step *s = plan->steps; s < plan->steps + plan->step_count; s++) {
		struct expectation e = plan_step_expectation(m->model, s, plan->at_ms);

		if (s->kind != PLAN_WAIT ||
		    (s->is_ready ? expectation_holds(e, plan->at_ms) : e.actor != ACTOR_NONE))
			continue;
		plan_outline(&(struct format_ctx){.m = m->model, .now_ms = m->now_ms}, s, &text);
		contradict(m, "plan", text.text, "expectation", "none, or overdue");
	}
}

const struct output_rule rules_of_advice[] = {
    {"every wait has an actor and a deadline", waits_have_an_actor_and_a_deadline},
    {"every step and finding leads on", steps_and_findings_lead_on},
    {"advice names only actions whose dialogs accept", named_actions_are_accepted},
    {"a read-only session is offered no action", read_only_advises_no_action},
    {NULL, NULL},
};
