#include "features/alert_command/alert_command.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/client/child_env.h"
#include "features/alert_command/alert_runner.h"
#include "app/app.h"
#include "base/clock.h"
#include "base/mem.h"

#define UPDATE_INTERVAL_MS 1000
#define PATH_BYTES         4096

struct alert_command {
	struct app *app;
	struct alert_state *state;
	struct alert_runner *runner;
	int64_t updated_ms;
};

/* Reports when the command starts to fail or works again. `why` is NULL on success. */
static void report_command_status(struct alert_command *a, const char *why)
{
	struct app *app = a->app;

	if (app->errors.fails[SERVICE_ON_ALERT] == (why != NULL))
		return;
	app->errors.fails[SERVICE_ON_ALERT] = why != NULL;
	app_tell_alert(app, why);
	if (!app->ui)
		fprintf(stderr, "redoubt: on-alert %s%s\n", why ? "failed: " : "works again",
			why ? why : "");
	else if (why)
		app_notice(app, HEALTH_WARNING, "on-alert failed: %s", why);
}

static void on_ended(void *owner, uint32_t number, const char *failure)
{
	struct alert_command *a = owner;

	alert_state_message_done(a->state, number, !failure, clock_mono_ms());
	report_command_status(a, failure);
}

/* Searches before every run, because the command may have been installed or removed. */
static bool find_command(const struct alert_command *a, char path[static PATH_BYTES],
			 struct buf *err)
{
	return options_find_command(a->app->options, path, PATH_BYTES, err);
}

static void run_command(struct alert_command *a, const struct alert_message *message,
			int64_t now_ms)
{
	const struct options *o = a->app->options;
	int64_t since_ms = message->since_ms ? clock_wall_ms() - now_ms + message->since_ms : 0;
	char **env = alert_env_new(message, since_ms, o), path[PATH_BYTES];
	struct buf err = BUF_INIT;

	if (find_command(a, path, &err) &&
	    !alert_runner_start(a->runner, message->number, path, o->config.command.argv, env))
		buf_addstr(&err, strerror(errno));
	if (err.len > 0)
		on_ended(a, message->number, buf_str(&err));
	child_env_free(env);
	buf_free(&err);
}

void alert_command_tick(struct alert_command *a)
{
	int64_t now_ms = clock_mono_ms();
	struct alert_message message;

	if (!a || now_ms - a->updated_ms < UPDATE_INTERVAL_MS)
		return;
	a->updated_ms = now_ms;
	alert_state_update(a->state, a->app->model, now_ms);
	while (alert_runner_has_room(a->runner) &&
	       alert_state_next_message(a->state, a->app->model, now_ms, &message))
		run_command(a, &message, now_ms);
}

/* Reports a missing command at startup, not at the first alert. */
static void check_command_exists(struct alert_command *a)
{
	struct buf err = BUF_INIT;
	char path[PATH_BYTES];

	if (!find_command(a, path, &err))
		report_command_status(a, buf_str(&err));
	buf_free(&err);
}

struct alert_command *alert_command_new(struct app *app)
{
	const struct options *o = app->options;
	struct alert_command *a;

	if (!o->config.on_alert || (o->mode != RUN_SCREEN && o->mode != RUN_SERVE))
		return NULL;
	a = mem_alloc(sizeof(*a));
	a->app = app;
	a->state = alert_state_new(&o->config.alerts);
	a->runner = alert_runner_new(app->loop, o->config.alerts.timeout_s, on_ended, a);
	check_command_exists(a);
	return a;
}

void alert_command_free(struct alert_command *a)
{
	if (!a)
		return;
	alert_runner_free(a->runner);
	alert_state_free(a->state);
	free(a);
}
