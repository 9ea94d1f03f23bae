/* Takes the headline's advice from the recovery plan, and words it with its key. */
#include "analysis/status_line/headline_private.h"

#include <string.h>

#include "analysis/plan/plan_text.h"

static void offer_action(const struct format_ctx *s, const struct plan_step *step,
			 const struct plan_text *text, struct headline *h)
{
	const char *action = plan_action(s->m, step, s->now_ms);
	const char *does = problem_row(step->about.kind)->action_does;
	const struct advice_query q = {
	    .m = s->m, .action = action, .about = &step->about, .step = step, .now_ms = s->now_ms};
	bool is_direct = step->form == STEP_RESCUE_DIRECTLY; /* the key opens this step */

	if (!action || !(is_direct ? advice_check_query(&q) == ADVICE_ACCEPTED
				   : advice_is_accepted(s->m, action, &step->about, s->now_ms)))
		return;
	if (is_direct || strcmp(action, "failover") == 0)
		h->key = HEADLINE_FAILOVER;
	else if (strcmp(action, ADVICE_MENU) == 0 || strcmp(action, "demote") == 0)
		h->key = HEADLINE_ACTIONS;
	if (does)
		problem_expand_template(s, &step->about, does, h->key_does, sizeof(h->key_does));
	else
		PUT(h->key_does, "%s", text->brief);
}

static void add_hold(const struct format_ctx *s, const struct recovery_plan *plan,
		     struct headline *h)
{
	struct plan_text text;

	for (const struct plan_step *hold = plan->holds; hold < plan->holds + plan->hold_count;
	     hold++)
		for (size_t i = 0; i < hold->server_count; i++)
			if (h->about.group_id == 0 ||
			    hold->servers[i].group_id == h->about.group_id) {
				plan_outline(s, hold, &text);
				PUT(h->hold, "%s", text.brief);
				return;
			}
}

void headline_advise(const struct format_ctx *s, const struct deployment *d,
		     const struct problem *p, struct headline *h)
{
	const struct recovery_plan *plan = recovery_plan_of(s->m, d, s->now_ms);
	struct plan_text text;

	if (plan->step_count == 0 || (s->names && plan->steps[0].about.is_access))
		return;
	struct plan_step step = plan->steps[0];
	if (p && !plan_step_for(plan, p, &step))
		return;
	plan_outline(s, &step, &text);
	PUT(h->todo, "%s", text.text);
	PUT(h->todo_brief, "%s", text.brief);
	h->step_count = 0;
	for (size_t i = 0; i < plan->step_count; i++)
		h->step_count += plan->steps[i].kind != PLAN_WAIT;
	h->waits = plan_step_waits(s->m, &step);
	h->promotes = step.kind == PLAN_PROMOTE;
	h->names_dead = step.kind == PLAN_START ||
			(step.kind == PLAN_RECONNECT && step.form != STEP_CHECK_HIDDEN);
	h->about = step.about;
	offer_action(s, &step, &text, h);
	add_hold(s, plan, h);
}

static void write_advice(const struct headline *h, const char *key_name, const char *todo,
			 bool with_hold, char *out, size_t size)
{
	if (key_name && h->key != HEADLINE_NO_KEY)
		text_format(out, size, "press %s to %s", key_name, h->key_does);
	else
		text_format(out, size, "%s", todo);
	if (with_hold && h->hold[0])
		text_append(out, size, "; %s", h->hold);
}

void headline_todo(const struct headline *h, const char *key_name, char *out, size_t size)
{
	write_advice(h, key_name, h->todo, true, out, size);
}

size_t headline_todo_forms(const struct headline *h, const char *key_name,
			   char out[static HEADLINE_FORMS][HEADLINE_TODO_BYTES])
{
	const char *brief = h->todo_brief[0] ? h->todo_brief : h->todo;
	size_t count = 0;

	write_advice(h, key_name, h->todo, true, out[count++], HEADLINE_TODO_BYTES);
	write_advice(h, key_name, brief, true, out[count++], HEADLINE_TODO_BYTES);
	if (h->hold[0])
		write_advice(h, key_name, brief, false, out[count++], HEADLINE_TODO_BYTES);
	if (key_name && h->key != HEADLINE_NO_KEY)
		text_format(out[count++], HEADLINE_TODO_BYTES, "press %s", key_name);
	return count;
}
