/* The failover dialog agrees with the status line, and its decision fits below it at 80x24. */
#include "actions/failover/failover.h"
#include "config.h"

#include <string.h>

#include "actions/action/action.h"
#include "contradictions.h"
#include "output_rules.h"
#include "analysis/status_line/headline.h"
#include "views/view.h"

struct dialog {
	const struct moment *m;
	const struct group *g;
	const struct action *a;
	const char *advice;
	struct verdict verdict;
	struct headline line;
};

static void expect(const struct dialog *d, bool holds, const char *text)
{
	if (!holds)
		contradict(d->m, "dialog", text, "status line", d->line.text);
}

static void check_advice(const struct dialog *d)
{
	const struct sheet_summary *s = &d->a->sheet.summary;
	bool waits = strstr(d->advice, "WAIT: a") != NULL;
	bool is_outage = strcmp(d->line.state, "NO MASTER") == 0;

	expect(d, d->advice[0] != '\0', "no advice");
	if (d->verdict.lead.group_id != d->g->id || d->verdict.bad_groups > 1)
		return;
	if (is_outage)
		expect(d, s->from_is_down && !strstr(d->advice, "master is up"), d->advice);
	if (is_outage &&
	    (d->line.key == HEADLINE_FAILOVER || strstr(d->line.text, "no automatic failover")))
		expect(d, !waits, d->advice);
	if (d->line.topic == HEADLINE_CHANGE || (is_outage && strstr(d->line.note, " replace")))
		expect(d, waits, d->advice);
}

static void check_facts(const struct dialog *d)
{
	const struct sheet *s = &d->a->sheet;

	if (strcmp(d->line.state, "CLUSTER DOWN") == 0 && s->summary.check_count > 0)
		expect(d, strcmp(s->summary.checks[0].text, "cluster down") == 0,
		       s->summary.checks[0].text);
	if (s->state == SHEET_CONFIRM && s->summary.from_is_down)
		expect(d, s->summary.rows[SUMMARY_LOSS].health != HEALTH_OK,
		       "promises no data loss");
	for (size_t i = 0; s->summary.from_is_down && i < s->line_count; i++)
		expect(d, !strstr(s->lines[i].text, "clients connected"), s->lines[i].text);
}

static void check_fit(const struct dialog *d)
{
	const struct view_context c = {.model = d->m->model};
	struct pane whole = pane_whole(d->m->screen), small = pane_sub(&whole, 0, 0, 24, 80);

	expect(d, sheet_draw(&small, &c, &d->a->sheet, NULL) == 0, "needs scrolling at 80x24");
}

static void dialogs_agree(const struct moment *m)
{
	const struct deployment *deployment = model_deployment(m->model, m->deployment_id);
	struct dialog d = {.m = m};

	health_deployment(m->model, deployment, m->now_ms, &d.verdict);
	headline_of(m->model, deployment, &d.verdict, m->now_ms, &d.line);
	for (size_t i = 0; i < deployment->group_count; i++) {
		const struct action_context on = {.deployment_id = deployment->id,
						  .group_id = deployment->groups[i]->id,
						  .is_attended = true};
		struct action *a = action_open(&action_failover, &on, m->model, NULL, m->now_ms);
		size_t mode = 0;

		d.g = deployment->groups[i];
		d.a = a;
		d.advice = a->sheet.summary.rows[SUMMARY_ADVICE].text;
		do {
			action_summarize(a, m->model, m->now_ms, &a->sheet.summary);
			check_advice(&d);
			check_facts(&d);
			check_fit(&d);
		} while (failover_select_mode(a, m->model, ++mode, m->now_ms));
		action_free(a);
	}
}

const struct output_rule rules_of_dialogs[] = {
    {"the failover dialog agrees with the status line, and fits below it", dialogs_agree},
    {NULL, NULL},
};
