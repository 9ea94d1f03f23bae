/* Warns of running actions before the program quits, and then finishes or abandons them. */
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <unistd.h>

#include "app/action/app_actions_private.h"
#include "app/action/app_demotion.h"
#include "app/app.h"
#include "app/switchover/supervisor.h"
#include "base/clock.h"
#include "base/text.h"
#include "features/lost_writes/lost_writes.h"
#include "features/maintenance/maintenance.h"

#define LEAVE_ASKED_MS 5000 /* as long as the question is on the screen */

static bool stop_all(struct app *app)
{
	bool goes_on = false;
	drain_stop(app);
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++)
		if (app_action_is_running(app->actions[i].action) &&
		    app->actions[i].action->kind->changes)
			goes_on |= app_action_stop(app, app->actions[i].action);
	app_actions_follow(app);
	return goes_on;
}

void app_actions_finish(struct app *app)
{
	struct pollfd err = {.fd = STDERR_FILENO, .events = POLLOUT};
	const struct wait w = wait_begin(0);
	app->is_finishing = true;
	while (app->stop_requests < 2 && stop_all(app))
		wait_turn(app, w, "waiting until each switchover is finished or rolled back");
	app->is_finishing = false;
	/* Only now, and only to a terminal that reads: the write must hold up neither a switchover nor the log. */
	if (app->last_outcomes.len > 0 && poll(&err, 1, 0) > 0)
		fputs(buf_str(&app->last_outcomes), stderr);
	buf_free(&app->last_outcomes);
}

/* Returns what quitting now would leave undone, or NULL. */
static const char *quit_warning(const struct app *app)
{
	bool is_running = false;
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++) {
		const struct action *a = app->actions[i].action;
		is_running |= app_action_is_running(a) && a->kind->changes;
	}
	is_running |= drain_is_moving(app);
	if (is_running)
		return "an action is running: q again quits; a switchover is then finished or "
		       "rolled back";
	if (write_store_count_undecided(keeper_store(app)) > 0)
		return "writes of an old master are kept only here: :give-back, or q again to lose "
		       "them";
	if (app_actions_paused_node(app) != NULL)
		return "a backup has paused writes: q again quits, and leaves them paused";
	return app_demotion_any_pending(app)
		   ? "an old master is not demoted yet: q again quits, and leaves that to you"
		   : NULL;
}

bool app_actions_hold(struct app *app)
{
	int64_t now_ms = clock_mono_ms();
	bool asked = app->leave_asked_ms != 0 && now_ms - app->leave_asked_ms < LEAVE_ASKED_MS;
	const char *warning = quit_warning(app);
	if (warning == NULL || asked)
		return false;
	app->leave_asked_ms = now_ms;
	/* A dialog may stand over the line for notices. */
	if (app->ui != NULL)
		app->screen->close_dialog(app->ui);
	app_notice(app, HEALTH_WARNING, "%s", warning);
	return true;
}

/* For who sits at the terminal: the log may be nobody's, and the screen is gone. */
static void say_left(const struct app *app, const struct action *a)
{
	bool by_signal = app->signal_number != 0 && app->signal_number != SIGINT;
	if (!a->kind->changes || app->options->mode != RUN_SCREEN ||
	    (by_signal && !isatty(STDERR_FILENO)))
		return;
	bool unknown = a->stage == ACTION_UNKNOWN;
	fprintf(stderr, "redoubt: %s %s: %s%s", a->kind->name, a->subject,
		unknown ? "outcome unknown: " : "", a->outcome);
	if (unknown && !a->by_commands && a->sent < a->target_count)
		fprintf(stderr, "; not sent to %zu of %zu", a->target_count - a->sent,
			a->target_count);
	fputc('\n', stderr);
}

/* This process will not see a pending command's outcome; the log must not end with "sent". */
void app_actions_leave(struct app *app)
{
	const struct node *paused = app->options->mode == RUN_SCREEN && app->model != NULL
					? app_actions_paused_node(app)
					: NULL;
	char addr[ENDPOINT_TEXT_BYTES];
	if (paused != NULL && isatty(STDERR_FILENO))
		fprintf(stderr,
			"redoubt: writes to %s stay paused for up to 10 minutes, or until CLIENT "
			"UNPAUSE\n",
			endpoint_format(&paused->addr, addr));
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++) {
		struct action *a = app->actions[i].action;
		if (!app_action_is_running(a))
			continue;
		char last[sizeof(a->sheet.outcome)];
		text_format(last, sizeof(last), "%s", a->sheet.outcome);
		if (action_is_held(a))
			action_stop(a, clock_mono_ms());
		else
			action_end(a, ACTION_UNKNOWN, "quit before the end was seen: %s%s", last,
				   supervisor_has_guard(app->actions[i].supervisor)
				       ? "; redoubt-guard goes on"
				       : "");
		app_action_report(app, a);
		say_left(app, a);
	}
}
