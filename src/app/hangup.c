#include "app/hangup.h"

#include <fcntl.h>
#include <unistd.h>

#include "app/action/app_actions.h"
#include "app/action/app_demotion.h"
#include "app/action/detached_demotions.h"
#include "app/app.h"
#include "app/history/app_recordings.h"
#include "base/clock.h"
#include "base/text.h"
#include "features/alert_command/alert_command.h"
#include "features/probe/probe.h"
#include "features/lost_writes/lost_writes.h"

#define LINGER_MS 3600000
/* Other redoubt processes poll for the operator's decision within this time. */
#define HANDOVER_MS 15000
/* After a hangup, a shell signals its stopped jobs within this time. */
#define SHELL_EXIT_MS 2000

/* Returns why the process must continue, or NULL. */
static const char *remaining_task(const struct app *app)
{
	if (write_store_count_valuable(keeper_store(app)) > 0)
		return "keeps lost writes";
	if (app_actions_paused_node(app))
		return "waits to end a write pause";
	if (app_demotion_any_promised(app))
		return "waits to demote an old master";
	return NULL;
}

static void log_detachment(struct app *app, int64_t deadline_wall_ms)
{
	char detail[SENTENCE_BYTES], time[CLOCK_ISO_BYTES], zone[CLOCK_ISO_BYTES];

	text_format(detail, sizeof(detail), "the terminal hung up; process %ld %s until %s%s",
		    (long)getpid(), remaining_task(app), clock_format_hms(deadline_wall_ms, time),
		    clock_format_zone(deadline_wall_ms, zone));
	app_observe_local(app, ASK_DETACHED, 0, (union local_facts){.detached = {true, detail}});
}

static void log_exit(struct app *app)
{
	char detail[SENTENCE_BYTES];

	text_format(detail, sizeof(detail), "the detached process %ld exits", (long)getpid());
	app_observe_local(app, ASK_DETACHED, 0, (union local_facts){.detached = {false, detail}});
}

/* Releases the streams, the history, the alerts and the probe for the next dashboard. */
static void detach(struct app *app)
{
	int64_t deadline_wall_ms = clock_wall_ms() + LINGER_MS;
	int null = open("/dev/null", O_RDWR);

	for (int fd = STDIN_FILENO; null >= 0 && fd <= STDERR_FILENO; fd++)
		dup2(null, fd);
	if (null >= 0)
		close(null);
	log_detachment(app, deadline_wall_ms);
	write_store_detach(keeper_store(app), deadline_wall_ms);
	app_demotion_detach(app);
	detached_demotions_free(app->detached_demotions);
	app->detached_demotions = NULL;
	app_recordings_close(app);
	alert_command_free(app->alert_command);
	app->alert_command = NULL;
	prober_free(app->prober);
	app->prober = NULL;
}

/* Nobody could fetch kept writes without the socket, but a demotion needs none. */
static bool may_continue(const struct app *app)
{
	return (app->signal_number == 0 || app->signal_number == SIGHUP) &&
	       (keeper_is_reachable(app) || app_demotion_any_promised(app));
}

static void run_detached(struct app *app)
{
	int64_t needed_ms = clock_mono_ms(), deadline_ms = needed_ms + LINGER_MS;
	size_t kept = write_store_count_valuable(keeper_store(app));

	while (may_continue(app) && clock_mono_ms() - needed_ms < HANDOVER_MS) {
		bool is_overdue, has_writes;

		ev_run(app->loop, EVRUN_ONCE);
		app_demotion_detach(app);
		is_overdue = clock_mono_ms() >= deadline_ms;
		/* Only an open give-back keeps writes beyond the deadline. */
		has_writes = write_store_count_valuable(keeper_store(app)) > 0;
		if (has_writes || give_back_is_busy(app) || (!is_overdue && remaining_task(app)))
			needed_ms = clock_mono_ms();
		if (is_overdue)
			write_store_discard(keeper_store(app),
					    "discarded an hour after the terminal hung up");
		/* Without this, the next session would report writes as lost that were given back. */
		if (write_store_count_valuable(keeper_store(app)) < kept)
			app_history_resume(app);
	}
}

void hangup_linger(struct app *app)
{
	if (app->demo || !may_continue(app))
		return;
	if (remaining_task(app)) {
		detach(app);
		run_detached(app);
		give_back_free(app);
		write_store_discard(keeper_store(app),
				    "discarded when the detached dashboard was stopped");
		log_exit(app);
	}
	write_store_dismiss_probes(keeper_store(app));
}

void hangup_note_resume(struct app *app, int terminal_fd)
{
	if (!isatty(terminal_fd))
		app->woken_by_hangup_ms = clock_mono_ms();
}

bool hangup_explains_sigterm(const struct app *app)
{
	return app->woken_by_hangup_ms != 0 &&
	       clock_mono_ms() - app->woken_by_hangup_ms < SHELL_EXIT_MS;
}
