#include "features/probe/probe.h"

#include <string.h>

#include "features/probe/prober.h"
#include "ui/ui_private.h"

static void prober_sink(const struct observation *obs, void *owner)
{
	app_observe(owner, obs);
}

static bool prober_may_write(uint32_t deployment_id, void *owner)
{
	return !app_is_read_only(owner, deployment_id);
}

struct prober *prober_start(struct app *app)
{
	const struct prober_config config = {.loop = app->loop,
					     .model = app->model,
					     .profiles = app->network->profiles,
					     .profile_count = app->network->count,
					     .sink = prober_sink,
					     .may_write = prober_may_write,
					     .owner = app};
	struct prober *prober = prober_new(&config);

	if (app->options->probe)
		prober_set_all(prober);
	return prober;
}

static bool set_probe(struct app *app, uint32_t deployment_id, bool on, struct buf *err)
{
	if (app->replay != NULL)
		buf_addstr(err, "a replay: nothing can be written");
	else if (app_is_read_only(app, deployment_id) && on)
		buf_addstr(err, "read-only: nothing may be written");
	else if (app->options->mode == RUN_DUMP && on)
		buf_addstr(err, "--dump sends nothing");
	if (err->len > 0)
		return false;
	prober_set(app->prober, deployment_id, on);
	return true;
}

bool prober_command(struct ui *ui, const char *argument, struct buf *err)
{
	bool was_on = ui->app->prober && prober_is_on(ui->app->prober, ui->deployment_id);
	bool on = strcmp(argument, "on") == 0;

	if (argument[0] == '\0')
		on = !was_on;
	else if (!on && strcmp(argument, "off") != 0)
		buf_addstr(err, "must be on or off");
	if (err->len > 0 || !set_probe(ui->app, ui->deployment_id, on, err))
		return false;
	app_notice(ui->app, HEALTH_OK, "%s",
		   on ? "probe on: writes a key of its own to each master every 100 ms"
		      : "probe off: nothing is written");
	return true;
}
