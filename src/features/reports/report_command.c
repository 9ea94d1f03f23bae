/* w and :write: the report of the deployment shown, into a file. */
#include <errno.h>
#include <string.h>

#include "base/text.h"
#include "features/reports/reports.h"
#include "ui/ui_private.h"

#define STEM_NAME_BYTES 25 /* of the deployment in a file name, so that the number still fits */
/* What is told: an incident and what led to it. */
#define REPORT_SPAN_MS 3600000

static void report_done(const char *path, int error, void *owner)
{
	struct app *app = owner;
	char name[160];
	app->file_save = NULL;
	text_clean(name, sizeof(name), path, strlen(path));
	if (error == 0)
		app_notice(app, HEALTH_OK, "report written: %s", name);
	else
		app_notice(app, HEALTH_WARNING, "no report, %s: %s", name, strerror(error));
}

/* On the screen of failovers the selected one alone; 0: the incident. */
static uint32_t failover_wanted(struct ui *ui, const struct view_context *c)
{
	struct view *v = ui_focused_view(ui);
	if (v == NULL || v->ops != &failovers_view)
		return 0;
	ui_refresh_view(ui, v, c);
	return failovers_view_selected(v);
}

void report_command(struct ui *ui, const char *path)
{
	struct app *app = ui->app;
	const struct app *shown = ui_shown_app(ui);
	const struct view_context c = ui_context(ui);
	const struct deployment *d = model_deployment(c.model, c.deployment_id);
	char name[SAVE_PATH_BYTES], called[64], where[SAVE_PATH_BYTES] = "";
	struct buf text = BUF_INIT;
	if (d == NULL || app->file_save != NULL) {
		app_notice(app, HEALTH_WARNING, d == NULL ? "nothing to report yet"
							  : "a report is already being written");
		return;
	}
	if (path != NULL && !file_save_expand_home(path, where, sizeof(where))) {
		app_notice(app, HEALTH_WARNING, "no report: %s", strerror(ENAMETOOLONG));
		return;
	}
	/* What is on screen: frozen, that is the model as it was then. */
	struct report_options o = { .deployment_id = d->id,
				    .from_ms = c.now_ms - REPORT_SPAN_MS,
				    .now_ms = c.now_ms,
				    .wall_ms = c.shown_wall_ms,
				    .operator_name = app->operator_name,
				    .version = PACKAGE_VERSION,
				    .recording = shown->replay != NULL ? shown->options->replay_file : NULL,
				    .frozen = ui->frozen };
	uint32_t failover_id = failover_wanted(ui, &c);
	if (failover_id == 0 || !report_write_failover(c.model, &o, failover_id, &text)) {
		report_write(c.model, &o, &text);
		text_format(called, sizeof(called), "%s", d->name);
	} else {
		text_format(called, sizeof(called), "%.*s-failover-%u", STEM_NAME_BYTES, d->name, failover_id);
	}
	file_save_name(called, o.wall_ms, "md", name, sizeof(name));
	app->file_save = file_save_start(app->loop, &text, where, name, report_done, app);
}
