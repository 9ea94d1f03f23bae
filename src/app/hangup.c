#include "app/hangup.h"

#include <fcntl.h>
#include <unistd.h>

#include "app/action/app_actions.h"
#include "app/app.h"
#include "app/history/app_recordings.h"
#include "app/lost_writes/control_socket.h"
#include "app/lost_writes/give_back.h"
#include "app/lost_writes/write_store.h"
#include "base/clock.h"
#include "io/probe/prober.h"
#include "app/action/app_demotion.h"

#define LINGER_MS 3600000
/* Other redoubt processes poll for the operator's decision within this time. */
#define HANDOVER_MS 15000

static bool is_needed(const struct app *app)
{
	return write_store_count_undecided(app->write_store) > 0 || app_actions_paused_node(app) ||
	       app_demotion_any_pending(app);
}

/* Releases the history, the alerts and the probe for the next dashboard. */
static void detach(struct app *app)
{
	int null = open("/dev/null", O_RDWR);

	for (int fd = STDIN_FILENO; null >= 0 && fd <= STDERR_FILENO; fd++)
		dup2(null, fd);
	if (null >= 0)
		close(null);
	app_recordings_close(app);
	app_alerts_free(app->alerts);
	app->alerts = NULL;
	prober_free(app->prober);
	app->prober = NULL;
}

static bool may_continue(const struct app *app)
{
	return (app->signal_number == 0 || app->signal_number == SIGHUP) &&
	       control_socket_exists(app->control_socket);
}

void hangup_linger(struct app *app)
{
	int64_t began_ms = clock_mono_ms(), needed_ms = began_ms;
	size_t kept = write_store_count_undecided(app->write_store);

	if (app->demo || !may_continue(app) || !is_needed(app))
		return;
	detach(app);
	while (may_continue(app) && clock_mono_ms() - needed_ms < HANDOVER_MS) {
		ev_run(app->loop, EVRUN_ONCE);
		if (give_back_is_busy(app) ||
		    (is_needed(app) && clock_mono_ms() - began_ms < LINGER_MS))
			needed_ms = clock_mono_ms();
		/* Without this, the next session would report writes as lost that were given back. */
		if (write_store_count_undecided(app->write_store) < kept)
			app_history_resume(app);
	}
}
