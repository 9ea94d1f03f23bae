#include "app/cli/snapshot_wait.h"

#include "app/app.h"
#include "base/clock.h"
#include "analysis/cluster/dissent.h"
#include "analysis/health/suspicion.h"

#define INTERVAL_MS 1000 /* the checks need several polls within SUSPICION_MAX_MS */
#define RECHECK_MS  20

static bool is_undecided(const struct model *m)
{
	FOR_EACH_DEPLOYMENT(d, m)
		if (suspicion_remains(m, d, clock_mono_ms()))
			return true;
	return false;
}

static void poll_suspects(struct app *app, int64_t now_ms)
{
	FOR_EACH_DEPLOYMENT(d, app->model)
		FOR_EACH_NODE(n, app->model, d->id)
			if (suspicion_needs_poll(app->model, n, now_ms))
				watch_poll_node(app->watch, n->id);
}

static void report_wait(struct app *app, struct wait w)
{
	char addr[ENDPOINT_TEXT_BYTES], text[CLUSTER_DISSENT_BYTES];
	struct cluster_dissent dissent;

	if (!wait_notice_is_due(app, w))
		return;
	FOR_EACH_MODEL_NODE(n, app->model) {
		const char *what = node_answers(n) ? suspicion_indication(app->model, n) : NULL;

		if (what) {
			wait_notice(app, w, "waiting for more polls, to see whether %s %s",
				    endpoint_format(&n->addr, addr), what);
			return;
		}
	}
	FOR_EACH_DEPLOYMENT(d, app->model)
		if (suspicion_awaits_gossip(app->model, d, clock_mono_ms(), &dissent)) {
			wait_notice(app, w, "waiting for the cluster's gossip: %s",
				    cluster_dissent_text(&dissent, text, sizeof(text)));
			return;
		}
	wait_notice(app, w, "waiting for more polls, to see whether a problem lasts");
}

static void on_timer(struct ev_loop *loop, ev_timer *timer, int events)
{
	(void)loop, (void)timer, (void)events;
}

static void run_for(struct app *app, int64_t ms)
{
	ev_timer timer;

	ev_now_update(app->loop);
	ev_timer_init(&timer, on_timer, (double)ms / 1000., 0.);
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
	const struct wait w = wait_begin(SUSPICION_MAX_MS);
	int64_t checked_ms;

	if (app->replay)
		return;
	settle(app);
	checked_ms = clock_mono_ms();
	if (!is_undecided(app->model))
		return;
	if (app->interval_ms > INTERVAL_MS)
		watch_set_interval(app->watch, INTERVAL_MS);
	do {
		/* In a large deployment, the checks get at most a quarter of the time. */
		int64_t pause_ms = 3 * (clock_mono_ms() - checked_ms);

		report_wait(app, w);
		poll_suspects(app, clock_mono_ms());
		run_for(app, pause_ms > RECHECK_MS ? pause_ms : RECHECK_MS);
		checked_ms = clock_mono_ms();
	} while (!app->quitting && !wait_is_over(w) && is_undecided(app->model));
	settle(app);
}
