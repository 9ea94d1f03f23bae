/* Saves a screenshot as an SVG file, in the same directory as reports. */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/text.h"
#include "ui/ui_private.h"

/* Makes the path absolute, because the operator may not know the working directory. */
static void full_path(const char *path, char *out, size_t size)
{
	char directory[SAVE_PATH_BYTES], absolute[2 * SAVE_PATH_BYTES + 2];
	bool relative = path[0] != '/' && getcwd(directory, sizeof(directory));

	snprintf(absolute, sizeof(absolute), "%s%s%s", relative ? directory : "",
		 relative ? "/" : "", path);
	text_clean(out, size, absolute, strlen(absolute));
}

static void on_screenshot_saved(const char *path, int error, void *owner)
{
	struct app *app = owner;
	char name[160];

	app->file_save = NULL;
	full_path(path, name, sizeof(name));
	if (error == 0)
		app_notice(app, HEALTH_OK, "screenshot saved: %s", name);
	else
		app_notice(app, HEALTH_WARNING, "no screenshot, %s: %s", name, strerror(error));
}

/* Defers the screenshot to the next frame, which no longer shows the `:` prompt. */
void ui_want_picture(struct ui *ui, const char *path)
{
	if (ui->app->file_save) {
		app_notice(ui->app, HEALTH_WARNING, "a file is being written already");
	} else if (!file_save_expand_home(path, ui->picture_path, sizeof(ui->picture_path))) {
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
	char name[SAVE_PATH_BYTES];

	screen_svg(ui->screen, &svg);
	file_save_name(d ? d->name : "screen", c.shown_wall_ms, "svg", name, sizeof(name));
	ui->app->file_save = file_save_start(ui->app->loop, &svg, ui->picture_path, name,
					     on_screenshot_saved, ui->app);
}
