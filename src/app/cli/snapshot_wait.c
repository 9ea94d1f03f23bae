#include "config.h"

#include "app/cli/snapshot_wait.h"

#include "app/app.h"
#include "base/clock.h"
#include "analysis/health/suspicion.h"

#define INTERVAL_MS 1000 /* the checks need several polls within SUSPICION_MAX_MS */
#define RECHECK_S   0.02

static bool is_undecided(const struct model *m)
{
	const struct deployment *d;
	size_t cursor = 0;

	while ((d = model_next_deployment(m, &cursor)))
		if (suspicion_remains(m, d, clock_mono_ms()))
			return true;
	return false;
}

/* A replica that replied before its master only seems to lag, which one more INFO shows. */
static void poll_lagging_replicas(struct app *app)
{
	const struct deployment *d;
	const struct node *n;

	for (size_t i = 0; (d = model_next_deployment(app->model, &i));)
		for (size_t k = 0; (n = model_next_member(app->model, d->id, &k));)
			if (suspicion_of_lag(app->model, n))
				watch_poll_node(app->watch, n->id);
}

static void on_timer(struct ev_loop *loop, ev_timer *timer, int events)
{
	(void)loop, (void)timer, (void)events;
}

static void run_briefly(struct app *app)
{
	ev_timer timer;

	ev_timer_init(&timer, on_timer, RECHECK_S, 0.);
	ev_timer_start(app->loop, &timer);
	while (!app->quitting && ev_is_active(&timer))
		ev_run(app->loop, EVRUN_ONCE);
	ev_timer_stop(app->loop, &timer);
}

/* Only a tick finds disagreements, and members that have left. */
static void settle(struct app *app)
{
	app_settle(app);
	app_tick(app, clock_mono_ms(), clock_wall_ms());
}

void snapshot_wait(struct app *app)
{
	int64_t deadline_ms = clock_mono_ms() + SUSPICION_MAX_MS;

	if (app->replay)
		return;
	settle(app);
	if (!is_undecided(app->model))
		return;
	if (app->interval_ms > INTERVAL_MS)
		watch_set_interval(app->watch, INTERVAL_MS);
	poll_lagging_replicas(app);
	while (!app->quitting && clock_mono_ms() < deadline_ms && is_undecided(app->model))
		run_briefly(app);
	settle(app);
}
