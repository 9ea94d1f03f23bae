/* The basic modes: --once, --events, --dump and the screen. */
#include <errno.h>
#include <stdio.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "app/action/app_actions.h"
#include "app/app.h"
#include "app/cli/run_commands.h"
#include "app/cli/snapshot_wait.h"
#include "features/serve/serve.h"
#include "app/recording/replay.h"
#include "features/server_logs/server_logs.h"
#include "app/hangup.h"

/* Writes out to standard output, the whole of it. Returns errno, 0 when all went out. */
static int print_all(const struct buf *out)
{
	errno = 0;
	if (fwrite(buf_str(out), 1, out->len, stdout) == out->len && fflush(stdout) == 0)
		return 0;
	return errno != 0 ? errno : EIO;
}

int terminal_columns(void)
{
	struct winsize size;
	if (!isatty(STDOUT_FILENO))
		return 0;
	return ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0 && size.ws_col > 0 ? size.ws_col : 80;
}

int run_once(struct app *app)
{
	static const int status[] = { [HEALTH_OK] = 0, [HEALTH_WARNING] = 1, [HEALTH_CRITICAL] = 2,
				      [HEALTH_UNKNOWN] = 3 };
	struct buf out = BUF_INIT;
	int64_t now_ms, wall_ms;
	snapshot_wait(app);
	/* Half a snapshot would look like a verdict. */
	if (app->signal_number != 0)
		return 128 + app->signal_number;
	/* By both clocks the moment with which a recording of it ends. */
	now_ms = app->replay != NULL ? app_now_ms(app) : model_now_ms(app->model);
	wall_ms = app->replay != NULL ? app_wall_ms(app) : model_wall_ms(app->model, now_ms);
	if (app->options->format == FORMAT_JSON)
		output_snapshot_json(app->model, now_ms, wall_ms, app->options->muted_findings, &out);
	else if (app->options->format == FORMAT_PROMETHEUS)
		output_metrics(app->model, now_ms, app->options->muted_findings, &out);
	else
		output_snapshot_text(app->model, now_ms, wall_ms, app->options->muted_findings, terminal_columns(), &out);
	replay_say_damage(app);
	int error = print_all(&out);
	buf_free(&out);
	return error != 0 ? output_failed("the snapshot", error)
			  : status[fleet_health(app->model, now_ms)];
}

int run_events(struct app *app)
{
	if (app->replay != NULL)
		return replay_print_events(app);
	app->events_out = logfile_open_fd(STDOUT_FILENO);
	if (app->events_out == NULL)
		return output_failed("the events", EAGAIN);
	ev_run(app->loop, 0);
	struct logfile_losses losses = { 0 };
	app_pump_events(app, true);
	logfile_close(app->events_out, 1000, &losses);
	app->events_out = NULL;
	bool lost = output_losses("--events", &losses);
	return !lost ? 0 : losses.error != 0 ? EXIT_OUTPUT : 1;
}

int run_dump(struct app *app)
{
	struct buf err = BUF_INIT, out = BUF_INIT;
	snapshot_wait(app);
	app_logs_wait(app->server_logs);
	if (app->signal_number != 0)
		return 128 + app->signal_number;
	app->ui = app->screen->open(app, &err);
	if (app->ui == NULL || !app->screen->dump(app->ui, &out, &err)) {
		fprintf(stderr, "redoubt: %s\n", buf_str(&err));
		app->exit_status = EXIT_USAGE;
	} else {
		replay_say_damage(app);
		int error = print_all(&out);
		if (error != 0)
			app->exit_status = output_failed("the frame", error);
	}
	app->screen->close(app->ui);
	app->ui = NULL;
	buf_free(&err);
	buf_free(&out);
	return app->exit_status;
}

int run_screen(struct app *app)
{
	struct buf err = BUF_INIT;
	app->ui = app->screen->open(app, &err);
	if (app->ui == NULL) {
		fprintf(stderr, "redoubt: %s\n", buf_str(&err));
		buf_free(&err);
		return EXIT_USAGE;
	}
	ev_run(app->loop, 0);
	app->screen->close(app->ui);
	app->ui = NULL;
	if (!app->has_left) {
		app_actions_finish(app);
		hangup_linger(app);
	}
	return app->exit_status;
}
