/* Takes the headline's advice from the recovery plan, and words it with its key. */
#include "analysis/status_line/headline_private.h"

#include <string.h>

#include "analysis/plan/plan_text.h"

/* True if the dialog that the key opens would accept the action. */
static bool dialog_accepts(const struct format_ctx *s, const struct plan_step *step,
			   const char *action)
{
	const struct advice_query query = {
	    .m = s->m, .action = action, .about = &step->about, .step = step, .now_ms = s->now_ms};

	/* For a direct rescue, the key opens the step itself. */
	if (step->form == STEP_RESCUE_DIRECTLY)
		return advice_check_query(&query) == ADVICE_ACCEPTED;
	return advice_is_accepted(s->m, action, &step->about, s->now_ms);
}

/* Sets the key that carries out the step, if there is one. */
static void offer_action(const struct format_ctx *s, const struct plan_step *step,
			 const struct plan_text *text, struct headline *h)
{
	const char *action = plan_action(s->m, step, s->now_ms);
	const char *does = problem_row(step->about.kind)->action_does;

	if (!action || !dialog_accepts(s, step, action))
		return;
	if (step->form == STEP_RESCUE_DIRECTLY || strcmp(action, "failover") == 0)
		h->key = HEADLINE_FAILOVER;
	else if (strcmp(action, ADVICE_MENU) == 0 || strcmp(action, "demote") == 0)
		h->key = HEADLINE_ACTIONS;
	if (does)
		problem_expand_template(s, &step->about, does, h->key_does, sizeof(h->key_does));
	else
		PUT(h->key_does, "%s", text->brief);
}

/* True if the step has a server of that group, or with 0 of any group. */
static bool concerns_group(const struct plan_step *step, uint32_t group_id)
{
	for (size_t i = 0; i < step->server_count; i++)
		if (group_id == 0 || step->servers[i].group_id == group_id)
			return true;
	return false;
}

/* Adds the first thing that must not be done yet in the group of the advised step. */
static void add_hold(const struct format_ctx *s, const struct recovery_plan *plan,
		     struct headline *h)
{
	struct plan_text text;

	for (size_t i = 0; i < plan->hold_count; i++) {
		if (!concerns_group(&plan->holds[i], h->about.group_id))
			continue;
		plan_outline(s, &plan->holds[i], &text);
		const char *explained = s->names ? text.line : text.text;

		PUT(h->hold, "%s", text.line[0] ? explained : text.brief);
		PUT(h->hold_brief, "%s", text.brief);
		return;
	}
}

static void set_step(const struct format_ctx *s, const struct recovery_plan *plan,
		     const struct plan_step *step, struct headline *h)
{
	struct plan_text text;

	plan_outline(s, step, &text);
	PUT(h->todo, "%s", s->names && text.line[0] ? text.line : text.text);
	h->keeps_files = plan_step_keeps_files(step);
	PUT(h->todo_brief, "%s%s", h->keeps_files ? "back up files, then " : "", text.brief);
	h->todo_alternative = text.alternative;
	h->waits = plan_step_waits(s->m, step);
	h->promotes = step->kind == PLAN_PROMOTE;
	h->names_dead = step->kind == PLAN_START ||
			(step->kind == PLAN_RECONNECT && step->form != STEP_CHECK_HIDDEN);
	h->about = step->about;
	offer_action(s, step, &text, h);
	add_hold(s, plan, h);
}

/* On the screen, limited access is a note instead of a step. */
static bool has_advice(const struct format_ctx *s, const struct recovery_plan *plan)
{
	return plan->step_count > 0 && !(s->names && plan->steps[0].about.is_access);
}

void headline_advise(const struct format_ctx *s, const struct deployment *d,
		     const struct problem *p, struct headline *h)
{
	const struct recovery_plan *plan = recovery_plan_of(s->m, d, s->now_ms);
	struct plan_step step;

	if (has_advice(s, plan) && plan_step_for(plan, p, &step))
		set_step(s, plan, &step, h);
}

/* True if `step` may be advised instead of the plan's first step. */
static bool is_as_urgent(const struct model *m, const struct plan_step *step,
			 const struct plan_step *first)
{
	if (!step->is_ready || step->phase != first->phase || step->about.is_access)
		return false;
	/* A copy that is about to be overwritten cannot wait. */
	if (first->phase == PLAN_PROTECT || first->kind == PLAN_BACKUP)
		return false;
	return !plan_step_waits(m, step) || plan_step_waits(m, first);
}

/* True if the step is about the statement's group, or repairs the network that causes a refusal. */
static bool fits_statement(const struct headline_ctx *t, const struct plan_step *step)
{
	bool is_refusal = problem_row(t->about.kind)->alert == ALERT_NO_WRITES;

	if (is_refusal && t->cause && root_kind_is_network(t->cause->kind))
		return step->form == STEP_REPAIR_NETWORK;
	return concerns_group(step, t->about.group_id);
}

/* Returns the first step, unless an equally urgent one fits the statement better. */
static const struct plan_step *step_for_statement(const struct headline_ctx *t,
						  const struct recovery_plan *plan)
{
	const struct plan_step *first = &plan->steps[0];

	if (first->about.group_id == 0 || fits_statement(t, first))
		return first;
	for (const struct plan_step *step = first + 1; step < first + plan->step_count; step++)
		if (fits_statement(t, step) && is_as_urgent(t->m, step, first))
			return step;
	return first;
}

/* Adds the later step for the statement's server to a wait for another server. */
static void add_step_after_wait(const struct headline_ctx *t, const struct recovery_plan *plan)
{
	uint32_t node_id = t->about.node_id;
	struct plan_text text;

	if (node_id == 0 || node_id == t->h->about.node_id)
		return;
	for (const struct plan_step *step = plan->steps; step < plan->steps + plan->step_count;
	     step++)
		for (size_t i = 0; step->kind != PLAN_WAIT && i < step->server_count; i++) {
			struct plan_step one = plan_step_at(step, i);

			if (one.about.node_id != node_id)
				continue;
			one.is_ready = false; /* so that it offers no command yet */
			plan_outline(&t->format, &one, &text);
			ADD(t->h->todo, "; then %s",
			    plan_step_keeps_files(&one) ? text.text : text.brief);
			return;
		}
}

/* redoubt cannot see what these answers say, so the plan does not advance without them. */
static const char *ask_for(const struct plan_step *step)
{
	switch (plan_form_answer(step->form)) {
	case ANSWER_NONE:
		return NULL;
	case ANSWER_GONE:
		return "if gone, ";
	case ANSWER_OFF:
		return "if off, ";
	case ANSWER_SAVED:
		return step->kind == PLAN_BACKUP ? "when done, " : "";
	default:
		return "";
	}
}

void headline_advise_next(const struct headline_ctx *t)
{
	const struct recovery_plan *plan = recovery_plan_of(t->m, t->d, t->now_ms);

	if (!has_advice(&t->format, plan))
		return;
	/* Outputs without panes have all facts, so the first step needs no introduction. */
	if (!t->has_panes) {
		set_step(&t->format, plan, &plan->steps[0], t->h);
		return;
	}
	const struct plan_step *step = step_for_statement(t, plan);

	set_step(&t->format, plan, step, t->h);
	if (t->writes.impact >= IMPACT_MAY_WAIT || step->phase == PLAN_WRITES)
		t->h->ask = ask_for(step);
	if (t->h->waits && t->h->quotes_lead)
		add_step_after_wait(t, plan);
}

static void write_advice(const struct headline *h, const char *key_name, const char *todo,
			 const char *hold, char *out, size_t size)
{
	if (key_name && h->key != HEADLINE_NO_KEY)
		text_format(out, size, "press %s to %s", key_name, h->key_does);
	else
		text_format(out, size, "%s", todo);
	if (hold[0])
		text_append(out, size, "; %s", hold);
}

void headline_todo(const struct headline *h, const char *key_name, char *out, size_t size)
{
	write_advice(h, key_name, h->todo, h->hold, out, size);
}

/* Writes a form that asks for the step's answer. Returns the number of forms written. */
static size_t write_asking(const struct headline *h, const char *todo, const char *how,
			   const char *hold, char out[static HEADLINE_TODO_BYTES])
{
	if (!h->ask)
		return 0;
	text_format(out, HEADLINE_TODO_BYTES, "%s (%s%s)%s%s", todo, h->ask, how,
		    hold[0] ? "; " : "", hold);
	return 1;
}

size_t headline_todo_forms(const struct headline *h, const char *key_name,
			   char out[static HEADLINE_FORMS][HEADLINE_TODO_BYTES])
{
	const char *brief = h->todo_brief[0] ? h->todo_brief : h->todo;
	size_t count = write_asking(h, h->todo, "press ! to continue", h->hold, out[0]);

	if (count == 0)
		write_advice(h, key_name, h->todo, h->hold, out[count++], HEADLINE_TODO_BYTES);
	count += write_asking(h, brief, "press !", h->hold_brief, out[count]);
	if (h->todo_alternative) {
		char both[SENTENCE_BYTES];

		PUT(both, "%s%s", brief, h->todo_alternative);
		write_advice(h, key_name, both, h->hold_brief, out[count++], HEADLINE_TODO_BYTES);
	}
	write_advice(h, key_name, brief, h->hold_brief, out[count++], HEADLINE_TODO_BYTES);
	if (h->hold[0])
		write_advice(h, key_name, brief, "", out[count++], HEADLINE_TODO_BYTES);
	if (key_name && h->key != HEADLINE_NO_KEY)
		text_format(out[count++], HEADLINE_TODO_BYTES, "press %s", key_name);
	else if (h->keeps_files) /* a cut would leave the start without its condition */
		text_format(out[count++], HEADLINE_TODO_BYTES, "back up, then start (press !)");
	return count;
}
