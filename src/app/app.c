#include "config.h"

#include "app/app.h"
#include "alert/ack_store.h"
#include "history/history_store.h"

#include <errno.h>
#include <pwd.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "action/app_actions.h"
#include "history/app_recordings.h"
#include "maintenance/drain.h"
#include "lost_writes/give_back.h"
#include "switchover/journal_scan.h"
#include "lost_writes/write_store.h"
#include "lost_writes/control_socket.h"
#include "lost_writes/peer_poller.h"
#include "history/history_load.h"
#include "recording/replay.h"
#include "maintenance/roll_session.h"
#include "cli/run_gate.h"
#include "cli/run_commands.h"
#include "cli/run_roll.h"
#include "cli/serve.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "net/listens.h"
#include "probe/prober.h"
#include "output/output_metrics.h"
#include "output/report_save.h"
#include "recording/recorder.h"

/* Ages, deadlines and settled events are looked at so often; numbers come with the polls. */
#define TICK_S 0.2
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
	if (app->options->mode == RUN_SERVE) {
		fprintf(stderr, "redoubt: %s: %s\n", what, why);
		return;
	}
	app_notice(app, HEALTH_WARNING, "%s: %s", what, why);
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
	unsigned topics = model_apply(app->model, obs);
	app->pending |= topics;
	/* Here and not once a turn: what a line says must depend on what came, not on when we slept. */
	if (topics & TOPIC_EVENTS)
		app_pump_events(app, false);
	return topics;
}

void app_tick(struct app *app, int64_t now_ms, int64_t wall_ms)
{
	if (app->recorder != NULL)
		recorder_tick(app->recorder, app->model, now_ms, wall_ms);
	history_store_tick(app->history, app->model, now_ms, wall_ms);
	app->pending |= model_tick(app->model, now_ms, wall_ms);
	app_pump_events(app, false);
}

static unsigned app_sink(const struct observation *obs, void *owner)
{
	struct app *app = owner;
	unsigned topics = app_observe(app, obs);
	if (app->prober != NULL && (topics & (TOPIC_NODES | TOPIC_TOPOLOGY)))
		prober_follow(app->prober);
	if (topics & (TOPIC_NODES | TOPIC_TOPOLOGY | TOPIC_HEALTH))
		write_store_model_changed(app->write_store);
	/* Numbers alone decide no action, but for those that are asked for one. */
	if ((topics & ~(unsigned)TOPIC_VALUES) || obs->question == ASK_ROLE ||
	    obs->question == ASK_SENTINEL_REPLICAS)
		app_actions_follow(app);
	if (app->ui != NULL)
		app->screen->look_for_keys(app->ui);
	return topics;
}

/* --- the probe ------------------------------------------------------------------------- */

static void prober_sink(const struct observation *obs, void *owner)
{
	app_observe(owner, obs);
}

static bool prober_may_write(uint32_t deployment_id, void *owner)
{
	return !app_is_read_only(owner, deployment_id);
}

static void start_prober(struct app *app)
{
	const struct prober_config config = { .loop = app->loop,
					   .model = app->model,
					   .profiles = app->network->profiles,
					   .profile_count = app->network->count,
					   .sink = prober_sink,
					   .may_write = prober_may_write,
					   .owner = app };
	app->prober = prober_new(&config);
	if (app->options->probe)
		prober_set_all(app->prober);
}

static void stop_prober(struct app *app)
{
	prober_free(app->prober);
	app->prober = NULL;
}

bool app_probes(const struct app *app, uint32_t deployment_id)
{
	return app->prober != NULL && prober_is_on(app->prober, deployment_id);
}

bool app_probe(struct app *app, uint32_t deployment_id, bool on, struct buf *err)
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

/* --- kept writes ----------------------------------------------------------------------- */

/* Where somebody can be asked what becomes of them. */
static void start_keeper(struct app *app)
{
	const struct options *o = app->options;
	struct buf err = BUF_INIT;
	if (!o->keep_writes || o->no_keep_writes || (o->mode != RUN_SCREEN && o->mode != RUN_SERVE))
		return;
	app->write_store = write_store_new(app);
	app->peer_poller = peer_poller_new(app);
	app->control_socket = control_socket_new(app, &err);
	if (app->control_socket == NULL)
		app_say_trouble(app, "--give-back and --lost-writes cannot ask this redoubt", buf_str(&err));
	buf_free(&err);
}

static void stop_keeper(struct app *app)
{
	control_socket_free(app->control_socket);
	app->control_socket = NULL;
	peer_poller_free(app->peer_poller);
	app->peer_poller = NULL;
	give_back_free(app);
	write_store_print_discarded(app->write_store);
	write_store_free(app->write_store);
	app->write_store = NULL;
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
static void report_poll_lag(struct app *app)
{
	char text[24];
	struct action_facts facts = {
		.stage = ACTION_VERIFIED, .name = ACTION_POLL_LAG, .command = text, .outcome = ""
	};
	if (app->watch == NULL)
		return;
	int64_t lag_ms = watch_poll_lag_ms(app->watch) / POLL_LAG_STEP_MS * POLL_LAG_STEP_MS;
	if (lag_ms == app->poll_lag_ms)
		return;
	app->poll_lag_ms = lag_ms;
	text_format(text, sizeof(text), "%lld", (long long)lag_ms);
	app_tell_action(app, 0, &facts);
}

/* The real clock's tick: the watched world's as well, unless that is a recording, which the screen
 * plays. */
static void tick_world(struct app *app)
{
	if (app->replay != NULL)
		return;
	report_poll_lag(app);
	app_tick(app, clock_mono_ms(), clock_wall_ms());
	app_actions_follow(app);
	journal_scan_tick(app->journals);
	ack_store_tick(app->ack_store);
	app_rolls_tick(app);
	write_store_tick(app->write_store);
	give_back_tick(app);
	control_socket_tick(app->control_socket);
	peer_poller_tick(app->peer_poller);
	app_alerts_tick(app->alerts);
	app_recordings_tick(app);
}

static void on_tick(struct ev_loop *loop, ev_timer *w, int revents)
{
	struct app *app = w->data;
	struct logfile_losses losses;
	(void)loop, (void)revents;
	tick_world(app);
	/* The reader of --events went away, or the disk is full. */
	if (app->events_out != NULL && logfile_losses(app->events_out, &losses)) {
		if (losses.error != 0)
			app_quit(app);
		else if (!app->losses_said)
			fprintf(stderr, "redoubt: --events: the reader is too slow, lines are lost\n");
		app->losses_said = true;
	}
	if (app->notice[0] != '\0' && clock_mono_ms() > app->notice_until_ms) {
		app->notice[0] = '\0';
		app_redraw(app);
	}
	if (app->ui != NULL)
		app->screen->tick(app->ui);
}

void app_flush(struct app *app)
{
	report_poll_lag(app); /* a frame may come before the next tick */
	unsigned pending = app->pending;
	app->pending = 0;
	if (app->ui != NULL)
		app->screen->frame(app->ui, pending);
}

/* Once a turn of the loop, before it sleeps: the one way out. */
static void on_flush(struct ev_loop *loop, ev_prepare *w, int revents)
{
	struct app *app = w->data;
	(void)loop, (void)revents;
	app_flush(app);
	if (app->history_load != NULL) {
		history_load_finish(app);
		app_flush(app);
	}
}

static void on_signal(struct ev_loop *loop, ev_signal *w, int revents)
{
	struct app *app = w->data;
	(void)loop, (void)revents;
	if (w->signum == SIGINT && app->ui != NULL && app_actions_hold(app))
		return;
	app->has_left |= w->signum == SIGINT;
	app_note_signal(app, w->signum);
	app_quit(app);
}

/* --- life -------------------------------------------------------------------------------------- */

static void name_operator(struct app *app)
{
	const char *user = getenv("SUDO_USER"), *ssh = getenv("SSH_CONNECTION");
	char name[64], from[64] = "";
	if (user == NULL)
		user = getenv("USER");
	if (user == NULL) {
		/* The last resort: on a bastion host it may ask a directory over the network. */
		const struct passwd *entry = getpwuid(getuid());
		user = entry != NULL ? entry->pw_name : "unknown";
	}
	text_clean(name, sizeof(name), user, strlen(user));
	if (ssh != NULL)
		text_clean(from, sizeof(from), ssh, strcspn(ssh, " "));
	snprintf(app->operator_name, sizeof(app->operator_name), "%s%s%s", name,
		 from[0] != '\0' ? " from " : "", from);
}

static void start_watchers(struct app *app)
{
	ev_timer_init(&app->tick, on_tick, TICK_S, TICK_S);
	ev_prepare_init(&app->flush, on_flush);
	ev_signal_init(&app->on_int, on_signal, SIGINT);
	ev_signal_init(&app->on_term, on_signal, SIGTERM);
	ev_signal_init(&app->on_hup, on_signal, SIGHUP);
	app->tick.data = app->flush.data = app;
	app->on_int.data = app->on_term.data = app->on_hup.data = app;
	ev_timer_start(app->loop, &app->tick);
	ev_prepare_start(app->loop, &app->flush);
	ev_signal_start(app->loop, &app->on_int);
	ev_signal_start(app->loop, &app->on_term);
	ev_signal_start(app->loop, &app->on_hup);
}

static void add_targets(struct app *app, const struct demo *demo)
{
	const struct network *net = app->network;
	size_t added = 0;
	for (size_t i = 0; i < net->count; i++) {
		const struct settings *s = net->settings[i];
		for (size_t k = 0; k < s->target_count; k++, added++)
			watch_add_target(app->watch, &s->targets[k].addr, (uint32_t)i, s->name);
	}
	for (size_t i = 0; demo != NULL && i < demo->target_count; i++, added++)
		watch_add_target(app->watch, &demo->targets[i], 0, NULL);
	if (added > 0)
		return;
	/* Without targets: a Sentinel on this host, else a server. */
	struct endpoint sentinel, server;
	endpoint_parse(&sentinel, "127.0.0.1:26379", 0);
	endpoint_parse(&server, "127.0.0.1:6379", 0);
	watch_add_target(app->watch, listens_on(&sentinel) ? &sentinel : &server, 0, NULL);
}

const struct settings *app_settings(const struct app *app, uint32_t deployment_id)
{
	const struct deployment *d = model_deployment(app->model, deployment_id);
	uint32_t profile = d != NULL && d->profile < app->network->count ? d->profile : 0;
	return app->network->settings[profile];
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

/* Writes out to standard output, the whole of it. Returns errno, 0 when all went out. */
static int print_all(const struct buf *out)
{
	errno = 0;
	if (fwrite(buf_str(out), 1, out->len, stdout) == out->len && fflush(stdout) == 0)
		return 0;
	return errno != 0 ? errno : EIO;
}

static bool open_log(struct app *app, const char *path)
{
	struct buf err = BUF_INIT, place = BUF_INIT;
	app->log = logfile_open(path, &err);
	options_place(app->options, UI_INDEX_log_file, &place);
	bool ok = app->log != NULL || app_file_error(buf_str(&place), path, &err);
	buf_free(&place);
	if (!ok)
		app->exit_status = EXIT_OUTPUT;
	return ok;
}

static bool start_replay(struct app *app)
{
	struct buf err = BUF_INIT;
	bool ok = replay_start(app, &err);
	if (!ok)
		fprintf(stderr, "redoubt: %s\n", buf_str(&err));
	buf_free(&err);
	if (ok)
		start_watchers(app);
	return ok;
}

static bool app_start(struct app *app, const struct options *o, const struct network *network,
		      const struct demo *demo, bool subscribe)
{
	app->options = o;
	app->network = network;
	app->loop = ev_default_loop(EVFLAG_AUTO);
	app->interval_ms = o->interval_ms;
	app->log_stream.next_seq = app->events_stream.next_seq = 1;
	name_operator(app);
	if (o->replay_file != NULL)
		return start_replay(app);
	app->model = model_new(subscribe ? EVENT_RING_DEFAULT : EVENT_RING_ONE_LOOK);
	model_set_interval(app->model, o->interval_ms);
	model_set_alerts(app->model, &o->config.alerts);
	network_add_zones(network, app->model);
	const struct watch_config config = { .loop = app->loop,
					     .operator_name = app->operator_name,
					     .model = app->model,
					     .profiles = network->profiles,
					     .profile_count = network->count,
					     .interval_ms = o->interval_ms,
					     .timeout_ms = o->timeout_ms,
					     .subscribe = subscribe,
					     .low_bandwidth = o->low_bandwidth,
					     .sink = app_sink,
					     .owner = app };
	app->watch = watch_new(&config);
	start_prober(app);
	start_keeper(app);
	app->journals = journal_scan_new(app);
	if (o->log_file != NULL && !open_log(app, o->log_file))
		return false;
	if (o->record_file != NULL && !app_record_open(app))
		return false;
	start_watchers(app);
	add_targets(app, demo);
	app_history_open(app, demo);
	app->alerts = app_alerts_new(app);
	return true;
}

/* --- the end ----------------------------------------------------------------------------------- */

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

static void app_stop(struct app *app)
{
	struct logfile_losses losses = { 0 };
	drain_print_unfinished(app);
	app_actions_leave(app);
	/* Before the loop turns again: nothing more is sent. */
	drain_free(app);
	app_actions_free(app);
	/* The loop turns until its key is gone, and each tick needs what is freed below. */
	stop_prober(app);
	journal_scan_free(app->journals);
	stop_keeper(app);
	app_alerts_free(app->alerts);
	ack_store_free(app->ack_store);
	app_rolls_free(app);
	app_pump_events(app, true);
	app_recordings_close(app);
	report_save_stop(app->report_save);
	watch_free(app->watch);
	model_free(app->model);
	replay_free(app->replay);
	logfile_close(app->log, 1000, &losses);
	output_losses("--log", &losses);
	ev_loop_destroy(app->loop);
}

/* --- without a screen -------------------------------------------------------------------------- */

/* Who stands alone with what, and who left, a tick works out: without it a first look would say that all
 * agree. A recording ends at the moment of the snapshot, too. */
static void tick_last(struct app *app)
{
	if (app->replay == NULL)
		app_tick(app, clock_mono_ms(), clock_wall_ms());
}

static bool is_settled(const struct app *app)
{
	return watch_settled(app->watch) && prober_settled(app->prober) && journal_scan_settled(app->journals);
}

void app_settle(struct app *app)
{
	int64_t deadline = clock_mono_ms() + ONCE_DEADLINES * app->options->timeout_ms;
	if (app->replay != NULL)
		return;
	while (!app->quitting && !is_settled(app) &&
	       (clock_mono_ms() < deadline || watch_looks_at_load(app->watch)))
		ev_run(app->loop, EVRUN_ONCE);
	journal_scan_tick(app->journals);
}

static int run_once(struct app *app)
{
	static const int status[] = { [HEALTH_OK] = 0, [HEALTH_WARNING] = 1, [HEALTH_CRITICAL] = 2,
				      [HEALTH_UNKNOWN] = 3 };
	struct buf out = BUF_INIT;
	int64_t now_ms, wall_ms;
	app_settle(app);
	/* Half a snapshot would look like a verdict. */
	if (app->signal_number != 0)
		return 128 + app->signal_number;
	tick_last(app);
	/* By both clocks the moment with which a recording of it ends. */
	now_ms = app->replay != NULL ? app_now_ms(app) : model_now_ms(app->model);
	wall_ms = app->replay != NULL ? app_wall_ms(app) : model_wall_ms(app->model, now_ms);
	if (app->options->format == FORMAT_JSON)
		output_snapshot_json(app->model, now_ms, wall_ms, app->options->muted_findings, &out);
	else if (app->options->format == FORMAT_PROMETHEUS)
		output_metrics(app->model, now_ms, app->options->muted_findings, &out);
	else
		output_snapshot_text(app->model, now_ms, wall_ms, app->options->muted_findings, &out);
	replay_say_damage(app);
	int error = print_all(&out);
	buf_free(&out);
	return error != 0 ? output_failed("the snapshot", error)
			  : status[fleet_health(app->model, now_ms)];
}

static int run_events(struct app *app)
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

static int run_dump(struct app *app)
{
	struct buf err = BUF_INIT, out = BUF_INIT;
	app_settle(app);
	if (app->signal_number != 0)
		return 128 + app->signal_number;
	tick_last(app);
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

static int run_screen(struct app *app)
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
	if (!app->has_left)
		app_actions_finish(app);
	return app->exit_status;
}

int app_run(const struct options *o, const struct network *network, const struct demo *demo,
	    const struct screen_ops *screen)
{
	struct app app = { .exit_status = 0, .screen = screen };
	bool subscribe = o->mode != RUN_ONCE && o->mode != RUN_DUMP;
	int status;
	signal(SIGPIPE, SIG_IGN);
	signal(SIGXFSZ, SIG_IGN); /* a limit on the size of files is an error of write() then */
	if (app_start(&app, o, network, demo, subscribe))
		status = o->mode == RUN_ONCE     ? run_once(&app)
			 : o->mode == RUN_EVENTS ? run_events(&app)
			 : o->mode == RUN_DUMP   ? run_dump(&app)
			 : o->mode == RUN_SWITCHOVER ? run_switchover(&app)
			 : o->mode == RUN_REPAIR     ? run_repair(&app)
			 : o->mode == RUN_DRAIN	     ? run_drain(&app)
			 : o->mode == RUN_ROLL	     ? run_roll(&app)
			 : o->mode == RUN_OK_TO_STOP ? run_ok_to_stop(&app)
			 : o->mode == RUN_WAIT_READY ? run_wait_ready(&app)
			 : o->mode == RUN_SERVE	     ? run_serve(&app)
						     : run_screen(&app);
	else
		status = app.exit_status != 0 ? app.exit_status : EXIT_USAGE;
	app_stop(&app);
	return status;
}
