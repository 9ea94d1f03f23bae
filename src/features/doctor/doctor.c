/* Connects the doctor to the screens: its count and news, and Enter on a finding. */
#include "features/doctor/doctor.h"

#include <stdlib.h>
#include <string.h>

#include "analysis/remedy/leads.h"
#include "analysis/status_line/headline.h"
#include "base/mem.h"
#include "base/text.h"
#include "features/doctor/doctor_summary.h"
#include "ui/ui_private.h"
#include "ui/ui_remedies.h"

struct doctor {
	struct ui *ui;
	struct doctor_summary summary;
	struct headline_risk news;
};

struct doctor *doctor_new(struct ui *ui)
{
	struct doctor *doctor = mem_alloc(sizeof(*doctor));

	doctor->ui = ui;
	return doctor;
}

void doctor_free(struct doctor *doctor)
{
	free(doctor);
}

/* While the Doctor screen is open, its tab must agree with its list. */
void doctor_summarise(struct doctor *doctor, const struct view_context *c, struct risk_summary *out)
{
	const struct deployment *d = model_deployment(c->live_model, c->deployment_id);
	const struct view *shown = doctor->ui->views[doctor->ui->current];
	bool is_listed = shown && shown->ops == &doctor_view;
	struct doctor_summary *s = &doctor->summary;

	if (!d || c->discovering)
		*s = (struct doctor_summary){0};
	else if ((is_listed && shown->stale) || doctor_summary_is_due(s, d, c->live_now_ms))
		doctor_summary_update(s, c->live_model, d, c->live_now_ms, c->muted_findings);
	if (is_listed)
		s->steady_warnings = s->warnings;
	*out = (struct risk_summary){.warnings = s->steady_warnings,
				     .has_critical = s->has_critical,
				     .news = doctor_summary_news(s, &doctor->news)};
}

bool doctor_add_leads(struct ui *ui, uint32_t deployment_id, char *why, size_t size,
		      struct leads *out)
{
	const struct finding *f = doctor_view_finding(ui_focused_view(ui));

	if (!f)
		return false;
	text_format(why, size, "%s: %s", f->subject, f->text);
	leads_of_finding(ui->app->model, deployment_id, f, out);
	return true;
}

void doctor_open_finding(struct ui *ui)
{
	const struct finding *f = doctor_view_finding(ui_focused_view(ui));
	struct leads leads = {.count = 0};
	char what[FINDING_ADVICE_BYTES], why[SENTENCE_BYTES];

	text_clean(what, sizeof(what), f->advice, strlen(f->advice)); /* joins numbered steps */
	doctor_add_leads(ui, ui->deployment_id, why, sizeof(why), &leads);
	/* If its servers have just left, the finding has no remedy any more. */
	if (!ui_remedies_open(ui, what, why, leads.items, leads.count))
		ui_open_anything(ui, CMD_ENTER);
}
