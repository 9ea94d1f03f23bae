/* p and :picture: the screen as it is, as an SVG file beside the reports. */
#include "config.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/text.h"
#include "ui/ui_private.h"

/* Whoever looks for it may not know where redoubt was started. */
static void full_path(const char *path, char *out, size_t size)
{
	char folder[REPORT_PATH_BYTES], whole[2 * REPORT_PATH_BYTES + 2];
	bool relative = path[0] != '/' && getcwd(folder, sizeof(folder));

	snprintf(whole, sizeof(whole), "%s%s%s", relative ? folder : "", relative ? "/" : "", path);
	text_clean(out, size, whole, strlen(whole));
}

static void picture_done(const char *path, int error, void *owner)
{
	struct app *app = owner;
	char name[160];

	app->report_save = NULL;
	full_path(path, name, sizeof(name));
	if (error == 0)
		app_notice(app, HEALTH_OK, "screenshot saved: %s", name);
	else
		app_notice(app, HEALTH_WARNING, "no screenshot, %s: %s", name, strerror(error));
}

/* A `:` line that asks for it is still on the screen: the next frame is without. */
void ui_want_picture(struct ui *ui, const char *path)
{
	if (ui->app->report_save) {
		app_notice(ui->app, HEALTH_WARNING, "a file is being written already");
	} else if (!ui_expand_home(path, ui->picture_path, sizeof(ui->picture_path))) {
		app_notice(ui->app, HEALTH_WARNING, "no screenshot: %s", strerror(ENAMETOOLONG));
	} else {
		ui->picture_due = true;
	}
}

void ui_take_picture(struct ui *ui)
{
	if (!ui->picture_due)
		return;
	ui->picture_due = false;

	const struct view_context c = ui_context(ui);
	const struct deployment *d = model_deployment(c.model, c.deployment_id);
	struct buf svg = BUF_INIT;
	char name[REPORT_PATH_BYTES];

	screen_svg(ui->screen, &svg);
	report_name(d ? d->name : "screen", c.shown_wall_ms, "svg", name, sizeof(name));
	ui->app->report_save =
	    report_save_start(ui->app->loop, &svg, ui->picture_path, name, picture_done, ui->app);
}
