/* The services of the running program that features call: observations, time, notices and settings. */
#include "app/app.h"

#include <errno.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/clock.h"
#include "base/text.h"
#include "features/endpoints/endpoints.h"
#include "app/history/history_store.h"
#include "features/probe/probe.h"
#include "io/recording/local_entry.h"
#include "io/recording/recorder.h"
#include "app/recording/replay.h"
#include "features/replies/replies.h"
#include "app/switchover/journal_scan.h"

#define POLL_LAG_STEP_MS 250
/* --once gives up on what has not answered after so many deadlines: seed, members, their members. */
#define ONCE_DEADLINES 3
#define TROUBLE_MS 15000 /* longer than other notices: it comes unasked */

void app_notice(struct app *app, enum health health, const char *fmt, ...)
{
	va_list ap;
	va_start(ap, fmt);
	vsnprintf(app->notice, sizeof(app->notice), fmt, ap);
	va_end(ap);
	app->notice_health = health;
	app->notice_until_ms = clock_mono_ms() + 5000;
	app_redraw(app);
}

void app_redraw(struct app *app)
{
	app->pending |= PENDING_DRAW;
}

void app_say_trouble(struct app *app, const char *what, const char *why)
{
	const char *colon = why[0] != '\0' ? ": " : "";
	if (app->options->mode == RUN_SERVE) {
		fprintf(stderr, "redoubt: %s%s%s\n", what, colon, why);
		return;
	}
	app_notice(app, HEALTH_WARNING, "%s%s%s", what, colon, why);
	app->notice_until_ms = clock_mono_ms() + TROUBLE_MS;
}

void app_want_clients(struct app *app, uint32_t node_id, bool on_request)
{
	if (app->watch != NULL)
		watch_want_clients(app->watch, node_id, on_request);
}

/* sshd, the kernel and a shell can each send SIGHUP for one lost connection. */
bool app_note_signal(struct app *app, int number)
{
	bool is_first = app->stop_requests == 0;
	app->signal_number = number;
	app->stop_requests += is_first || number != SIGHUP;
	return is_first;
}

void app_quit(struct app *app)
{
	app->quitting = true;
	ev_break(app->loop, EVBREAK_ALL);
}

void app_want_slot_stats(struct app *app, uint32_t deployment_id)
{
	if (app->watch != NULL)
		watch_want_slot_stats(app->watch, deployment_id);
}

void app_want_full_info(struct app *app, uint32_t node_id)
{
	if (app->watch != NULL)
		watch_want_full_info(app->watch, node_id);
}

void app_want_load(struct app *app, uint32_t node_id)
{
	if (app->watch != NULL)
		watch_want_load(app->watch, node_id);
}

void app_set_interval(struct app *app, int64_t interval_ms)
{
	/* A recording was made at the interval that it was made at. */
	if (app->replay != NULL)
		return;
	app->interval_ms = interval_ms;
	watch_set_interval(app->watch, interval_ms);
	if (app->recorder != NULL)
		recorder_interval(app->recorder, interval_ms, clock_mono_ms());
	history_store_interval(app->history, interval_ms, clock_mono_ms());
	model_set_interval(app->model, interval_ms);
}

int64_t app_now_ms(const struct app *app)
{
	return app->replay != NULL ? app->replay->now_ms : clock_mono_ms();
}

int64_t app_wall_ms(const struct app *app)
{
	if (app->replay == NULL)
		return clock_wall_ms();
	return player_wall_ms(app->replay->player, app->replay->now_ms);
}

/* --- one way in -------------------------------------------------------------------------------- */

unsigned app_observe(struct app *app, const struct observation *obs)
{
	if (app->recorder != NULL)
		recorder_add(app->recorder, app->model, obs);
	history_store_add(app->history, app->model, obs);
	if (app->reply_feed != NULL)
		reply_feed_observe(app->reply_feed, app, obs);
	unsigned topics = model_apply(app->model, obs);
	app->pending |= topics;
	/* Here and not once a turn: what a line says must depend on what came, not on when we slept. */
	if (topics & TOPIC_EVENTS)
		app_pump_events(app, false);
	return topics;
}

void app_observe_local(struct app *app, enum question q, uint32_t node_id, union local_facts facts)
{
	const struct observation obs = { .question = q,
					 .node_id = node_id,
					 .recv_ms = clock_mono_ms(),
					 .wall_ms = clock_wall_ms(),
					 .rtt_us = -1,
					 .u.local = &facts };
	if (!local_facts_are_valid(q, facts))
		return;
	app_observe(app, &obs);
	app_redraw(app);
}

void app_tick(struct app *app, int64_t now_ms, int64_t wall_ms)
{
	if (app->recorder != NULL)
		recorder_tick(app->recorder, app->model, now_ms, wall_ms);
	history_store_tick(app->history, app->model, now_ms, wall_ms);
	unsigned topics = model_tick(app->model, now_ms, wall_ms);

	/* Members leave at a tick, which does not pass through the poller. */
	if ((topics & TOPIC_NODES) && app->watch != NULL)
		watch_nodes_changed(app->watch);
	app->pending |= topics;
	app_pump_events(app, false);
}

/* --- outputs ----------------------------------------------------------------------------------- */

/* By the model's time: a replay has no other. */
static void pump(struct app *app, struct event_stream *stream, struct logfile *to,
		 enum output_format format, bool all)
{
	struct buf lines = BUF_INIT;
	if (to == NULL)
		return;
	event_stream_pump(stream, app->model, format, model_now_ms(app->model), all, &lines);
	if (lines.len > 0)
		logfile_add(to, lines.data, lines.len);
	buf_free(&lines);
}

void app_pump_events(struct app *app, bool all)
{
	enum output_format format = app->options->format;
	pump(app, &app->log_stream, app->log, FORMAT_TEXT, all);
	pump(app, &app->events_stream, app->events_out, format, all);
	if (app->events_text != NULL)
		event_stream_pump(&app->events_stream, app->model, format, model_now_ms(app->model), all,
				  app->events_text);
}

/* An observation, so that a replay has it too. Ordinary jitter is below one step, and is not reported. */
void app_report_poll_lag(struct app *app)
{
	if (app->watch == NULL)
		return;
	int64_t lag_ms = watch_poll_lag_ms(app->watch) / POLL_LAG_STEP_MS * POLL_LAG_STEP_MS;
	if (lag_ms == app->poll_lag_ms)
		return;
	app->poll_lag_ms = lag_ms;
	app_observe_local(app, ASK_POLL_LAG, 0, (union local_facts){ .poll_lag_ms = lag_ms });
}

void app_flush(struct app *app)
{
	app_report_poll_lag(app); /* a frame may come before the next tick */
	unsigned pending = app->pending;
	app->pending = 0;
	if (app->ui != NULL)
		app->screen->frame(app->ui, pending);
}

/* --- settings, errors -------------------------------------------------------------------------- */

const struct settings *app_settings(const struct app *app, uint32_t deployment_id)
{
	const struct deployment *d = model_deployment(app->model, deployment_id);
	uint32_t profile = d != NULL && d->profile < app->network->count ? d->profile : 0;
	return app->network->settings[profile];
}

const char *app_section_name(const struct app *app, uint32_t deployment_id)
{
	const struct deployment *d = model_deployment(app->model, deployment_id);
	return d != NULL && d->named ? d->name : "";
}

bool app_is_read_only(const struct app *app, uint32_t deployment_id)
{
	const struct deployment *d = model_deployment(app->model, deployment_id);
	/* One that is gone or was merged into another: whose settings hold is not known. */
	if (d == NULL)
		return true;
	return app->options->read_only || app_settings(app, deployment_id)->read_only;
}

bool app_file_error(const char *place, const char *path, struct buf *err)
{
	char name[1024];
	text_clean(name, sizeof(name), path, strlen(path));
	fprintf(stderr, "redoubt: %s %s: %s\n", place, name, buf_str(err));
	buf_free(err);
	return false;
}

int output_failed(const char *what, int error)
{
	fprintf(stderr, "redoubt: %s could not be written%s%s\n", what, error != 0 ? ": " : "",
		error != 0 ? strerror(error) : "");
	return EXIT_OUTPUT;
}

bool output_losses(const char *what, const struct logfile_losses *losses)
{
	if (losses->error == EPIPE || (losses->error == 0 && losses->lines == 0 && !losses->unread))
		return false;
	fprintf(stderr, "redoubt: %s: %zu line%s lost%s%s%s\n", what, losses->lines,
		losses->lines == 1 ? "" : "s", losses->error != 0 ? ": " : "",
		losses->error != 0 ? strerror(losses->error) : "",
		losses->unread ? ", and the last ones were not taken" : "");
	return true;
}

/* --- without a screen -------------------------------------------------------------------------- */

static bool is_settled(const struct app *app)
{
	return sampler_settled(app->sampler) && watch_settled(app->watch) &&
	       prober_settled(app->prober) && journal_scan_settled(app->journals);
}

static void report_first_poll(struct app *app, struct wait w)
{
	char addr[ENDPOINT_TEXT_BYTES];
	if (!wait_notice_is_due(app, w))
		return;
	const struct node *n = model_node(app->model, watch_unsettled_id(app->watch));
	wait_notice(app, w, "waiting for the first replies%s%s", n != NULL ? " of " : "",
		    n != NULL ? endpoint_format(&n->addr, addr) : "");
}

void app_settle(struct app *app)
{
	const struct wait w = wait_begin(ONCE_DEADLINES * app->options->timeout_ms);
	if (app->replay != NULL)
		return;
	while (!app->quitting && !is_settled(app) && (!wait_is_over(w) || watch_looks_at_load(app->watch))) {
		report_first_poll(app, w);
		ev_run(app->loop, EVRUN_ONCE);
	}
	journal_scan_tick(app->journals);
}
