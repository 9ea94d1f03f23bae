#include "config.h"

#include "app/alert/app_alerts.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/alert/alert_env.h"
#include "app/alert/alert_runner.h"
#include "app/app.h"
#include "base/clock.h"
#include "base/mem.h"

#define LOOK_MS    1000
#define PATH_BYTES 4096

struct app_alerts {
	struct app *app;
	struct alert_state *book;
	struct alert_runner *runner;
	int64_t looked_ms;
	bool fails; /* that was said */
};

/* Once, until it works again. why NULL: it does. */
static void say_state(struct app_alerts *a, const char *why)
{
	struct app *app = a->app;

	if (a->fails == (why != NULL))
		return;
	a->fails = why != NULL;
	app_tell_alert(app, why);
	if (!app->ui)
		fprintf(stderr, "redoubt: on-alert %s%s\n", why ? "failed: " : "works again",
			why ? why : "");
	else if (why)
		app_notice(app, HEALTH_WARNING, "on-alert failed: %s", why);
}

static void on_ended(void *owner, uint32_t number, const char *failure)
{
	struct app_alerts *a = owner;

	alert_state_message_done(a->book, number, !failure, clock_mono_ms());
	say_state(a, failure);
}

/* Looked for each time: it may be there by now, or no longer. */
static bool find(const struct app_alerts *a, char path[static PATH_BYTES], struct buf *err)
{
	return options_find_command(a->app->options, path, PATH_BYTES, err);
}

static void run(struct app_alerts *a, const struct alert_message *message, int64_t now_ms)
{
	const struct options *o = a->app->options;
	int64_t since_ms = message->since_ms ? clock_wall_ms() - now_ms + message->since_ms : 0;
	char **env = alert_env_new(message, since_ms, o), path[PATH_BYTES];
	struct buf err = BUF_INIT;

	if (find(a, path, &err) &&
	    !alert_runner_start(a->runner, message->number, path, o->config.command.argv, env))
		buf_addstr(&err, strerror(errno));
	if (err.len > 0)
		on_ended(a, message->number, buf_str(&err));
	alert_env_free(env);
	buf_free(&err);
}

void app_alerts_tick(struct app_alerts *a)
{
	int64_t now_ms = clock_mono_ms();
	struct alert_message message;

	if (!a || now_ms - a->looked_ms < LOOK_MS)
		return;
	a->looked_ms = now_ms;
	alert_state_update(a->book, a->app->model, now_ms);
	while (alert_runner_has_room(a->runner) &&
	       alert_state_next_message(a->book, a->app->model, now_ms, &message))
		run(a, &message, now_ms);
}

/* Better now than when it is needed. */
static void try_to_find(struct app_alerts *a)
{
	struct buf err = BUF_INIT;
	char path[PATH_BYTES];

	if (!find(a, path, &err))
		say_state(a, buf_str(&err));
	buf_free(&err);
}

struct app_alerts *app_alerts_new(struct app *app)
{
	const struct options *o = app->options;
	struct app_alerts *a;

	if (!o->config.on_alert || (o->mode != RUN_SCREEN && o->mode != RUN_SERVE))
		return NULL;
	a = mem_alloc(sizeof(*a));
	a->app = app;
	a->book = alert_state_new(&o->config.alerts);
	a->runner = alert_runner_new(app->loop, o->config.alerts.timeout_s, on_ended, a);
	try_to_find(a);
	return a;
}

void app_alerts_free(struct app_alerts *a)
{
	if (!a)
		return;
	alert_runner_free(a->runner);
	alert_state_free(a->book);
	free(a);
}
