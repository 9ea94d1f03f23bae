/* Wires the features together: starts them, gives them observations and ticks, runs the mode, and stops them. */
#include <pwd.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "features/doctor/doctor.h"
#include "app/action/app_actions.h"
#include "app/action/app_advice.h"
#include "app/action/detached_demotions.h"
#include "app/action/role_store.h"
#include "app/history/family_store.h"
#include "app/alert/ack_store.h"
#include "app/app.h"
#include "base/clock.h"
#include "base/text.h"
#include "app/cli/run_commands.h"
#include "features/alert_command/alert_command.h"
#include "features/serve/serve.h"
#include "app/client/client_process.h"
#include "features/lost_writes/lost_writes.h"
#include "features/maintenance/maintenance.h"
#include "features/endpoints/endpoints.h"
#include "app/hangup.h"
#include "app/history/app_recordings.h"
#include "app/history/history_load.h"
#include "app/inventory/inventory_watch.h"
#include "app/net/cli_call.h"
#include "app/net/default_target.h"
#include "app/net/name_lookups.h"
#include "app/net/secret_reload.h"
#include "output/file_save.h"
#include "features/probe/probe.h"
#include "app/recording/replay.h"
#include "app/switchover/journal_scan.h"
#include "app/history/target_fallback.h"
#include "features/server_logs/server_logs.h"
#include "app/alert/wanted_replicas.h"
#include "base/user_group.h"
#include "output/step_line.h"

/* Ages, deadlines and settled events are looked at so often; numbers come with the polls. */
#define TICK_S 0.2

/* --- one way in -------------------------------------------------------------------------------- */

static unsigned app_sink(const struct observation *obs, void *owner)
{
	struct app *app = owner;
	unsigned topics = app_observe(app, obs);
	if (app->prober != NULL && (topics & (TOPIC_NODES | TOPIC_TOPOLOGY)))
		prober_follow(app->prober);
	if (topics & (TOPIC_NODES | TOPIC_TOPOLOGY | TOPIC_HEALTH))
		write_store_model_changed(keeper_store(app));
	app->has_new_topology |= (topics & TOPIC_TOPOLOGY) != 0;
	if (topics & TOPIC_NODES) {
		inventory_watch_nodes_changed(app);
		name_lookups_nodes_changed(app->name_lookups);
	}
	if (obs->question == ASK_INFO) {
		role_store_sync(app->role_store, obs->node_id);
		family_store_sync(app->family_store, obs->node_id);
	}
	app_actions_end_pause(app, model_node(app->model, obs->node_id));
	/* Numbers alone decide no action, but for those that are asked for one. */
	if ((topics & ~(unsigned)TOPIC_VALUES) || obs->question == ASK_ROLE ||
	    obs->question == ASK_SENTINEL_REPLICAS)
		app_actions_follow_poll(app, obs);
	if (app->ui != NULL)
		app->screen->look_for_keys(app->ui);
	return topics;
}

/* --- outputs ----------------------------------------------------------------------------------- */

/* The real clock's tick: the watched world's as well, unless that is a recording, which the screen
 * plays. */
static void tick_world(struct app *app)
{
	if (app->replay != NULL)
		return;
	app_report_poll_lag(app);
	write_store_note_last_polls(keeper_store(app));
	app_tick(app, clock_mono_ms(), clock_wall_ms());
	app_actions_follow(app);
	sampler_tick(app->sampler, app->interval_ms);
	secret_reload_tick(app->secret_reload);
	name_lookups_tick(app->name_lookups);
	journal_scan_tick(app->journals);
	detached_demotions_tick(app->detached_demotions);
	ack_store_tick(app->ack_store);
	role_store_tick(app->role_store);
	family_store_tick(app->family_store);
	maintenance_tick(app);
	keeper_tick(app);
	alert_command_tick(app->alert_command);
	app_logs_tick(app->server_logs);
	target_fallback_tick(app->fallback);
	default_target_report(app, false);
	app_recordings_tick(app);
	if (app->log != NULL && (app->options->mode == RUN_SERVE || app->options->mode == RUN_EVENTS))
		service_errors_check_log(&app->errors, app->log, clock_mono_ms());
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

/* Once a turn of the loop, before it sleeps: the one way out. */
static void on_flush(struct ev_loop *loop, ev_prepare *w, int revents)
{
	struct app *app = w->data;
	(void)loop, (void)revents;
	if (app->has_new_topology)
		wanted_replicas_configure(app);
	app->has_new_topology = false;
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
	if (w->signum == SIGINT && app->ui != NULL && (client_process_takes_interrupt(app) || app_actions_hold(app)))
		return;
	app->has_left |= w->signum == SIGINT;
	app_note_signal(app, w->signum == SIGTERM && hangup_explains_sigterm(app) ? SIGHUP : w->signum);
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

static void add_targets(struct app *app)
{
	const struct network *net = app->network;
	size_t added = 0;
	for (size_t i = 0; i < net->count; i++) {
		const struct settings *s = net->settings[i];
		for (size_t k = 0; k < s->target_count; k++, added++)
			watch_add_target(app->watch, &s->targets[k].addr, (uint32_t)i, s->name);
	}
	for (size_t i = 0; net->temporary != NULL && i < net->temporary->target_count; i++, added++)
		watch_add_target(app->watch, &net->temporary->targets[i], 0, NULL);
	if (added == 0)
		default_target_add(app);
}

static bool open_log(struct app *app, const char *path)
{
	struct buf err = BUF_INIT, place = BUF_INIT;
	app->log = logfile_open(path, &err);
	gid_t group;
	if (app->log != NULL && app->options->mode == RUN_SERVE && app->options->history_group != NULL &&
	    user_group_find(app->options->history_group, &group))
		logfile_share(app->log, group);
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
		      struct demo *demo, bool subscribe)
{
	app->options = o;
	app->network = network;
	app->demo = demo;
	app->loop = ev_default_loop(EVFLAG_AUTO);
	app->interval_ms = o->interval_ms;
	app->log_stream.next_seq = app->events_stream.next_seq = 1;
	name_operator(app);
	app->maintenance = maintenance_new(app);
	if (o->replay_file != NULL)
		return start_replay(app);
	app->model = model_new(subscribe ? EVENT_RING_DEFAULT : EVENT_RING_ONE_LOOK);
	model_set_interval(app->model, o->interval_ms);
	model_set_alerts(app->model, &o->config.alerts);
	model_set_keep_policy(app->model, o->keep_writes);
	network_configure_model(network, app->model, o->mode == RUN_SCREEN);
	bool only_watches = o->mode == RUN_SCREEN || o->mode == RUN_EVENTS || o->mode == RUN_SERVE;
	const struct watch_config config = { .loop = app->loop,
					     .operator_name = app->operator_name,
					     .model = app->model,
					     .profiles = network->profiles,
					     .profile_count = network->count,
					     .interval_ms = o->interval_ms,
					     .timeout_ms = o->timeout_ms,
					     .subscribe = subscribe,
					     .finds_virtual_ips = o->mode == RUN_SCREEN,
					     .low_bandwidth = o->low_bandwidth,
					     .drops_key_prefixes = o->mode == RUN_SERVE,
					     .brief_from = only_watches ? WATCH_BRIEF_FROM_NODES : 0,
					     .sink = app_sink,
					     .owner = app };
	app->watch = watch_new(&config);
	app->sampler = sampler_new(&config);
	app->prober = prober_start(app);
	doctor_set_session((struct doctor_session){ o->keep_writes == KEEP_ALWAYS, !app->demo && getenv("KUBERNETES_SERVICE_HOST") });
	keeper_start(app);
	app->secret_reload = secret_reload_new(app);
	app->name_lookups = name_lookups_new(app);
	app->journals = journal_scan_new(app);
	app->role_store = role_store_new(app);
	app->family_store = family_store_new(app);
	if (o->mode == RUN_SCREEN && !app->demo)
		app->detached_demotions = detached_demotions_new(app->loop);
	if (o->log_file != NULL && !open_log(app, o->log_file))
		return false;
	if (o->record_file != NULL && !app_record_open(app))
		return false;
	start_watchers(app);
	add_targets(app);
	sampler_start(app->sampler, app);
	app_history_open(app);
	app->alert_command = alert_command_new(app);
	app->server_logs = app_logs_new(app);
	app->fallback = target_fallback_new(app);
	return inventory_watch_start(app);
}

/* --- the end ----------------------------------------------------------------------------------- */

static void app_stop(struct app *app)
{
	struct logfile_losses losses = { 0 };
	drain_print_unfinished(app);
	app_actions_leave(app);
	/* Before the loop turns again: nothing more is sent. */
	drain_free(app);
	app_actions_free(app);
	/* The loop turns until its key is gone, and each tick needs what is freed below. */
	prober_free(app->prober);
	app->prober = NULL;
	secret_reload_free(app->secret_reload);
	app->secret_reload = NULL;
	name_lookups_free(app->name_lookups);
	app->name_lookups = NULL;
	journal_scan_free(app->journals);
	detached_demotions_free(app->detached_demotions);
	app->detached_demotions = NULL;
	keeper_stop(app);
	alert_command_free(app->alert_command);
	app_logs_free(app->server_logs);
	target_fallback_free(app->fallback);
	default_target_report(app, true);
	ack_store_free(app->ack_store);
	role_store_free(app->role_store);
	app->role_store = NULL;
	maintenance_free(app);
	family_store_free(app->family_store);
	app->family_store = NULL;
	inventory_watch_stop(app);
	app_pump_events(app, true);
	app_recordings_close(app);
	file_save_stop(app->file_save);
	sampler_free(app->sampler);
	watch_free(app->watch);
	model_free(app->model);
	replay_free(app->replay);
	logfile_close(app->log, 1000, &losses);
	output_losses("--log", &losses);
	wait_notices_close(&app->wait_notices);
	ev_loop_destroy(app->loop);
}

/* --- the modes --------------------------------------------------------------------------------- */

/* main.c handles the other modes itself. A mode whose feature was removed has no entry. */
static int (*const modes[RUN_MODE_COUNT])(struct app *app) = {
	[RUN_SCREEN] = run_screen,
	[RUN_ONCE] = run_once,
	[RUN_EVENTS] = run_events,
	[RUN_DUMP] = run_dump,
	[RUN_SWITCHOVER] = run_switchover,
	[RUN_REPAIR] = run_repair,
	[RUN_DRAIN] = run_drain,
	[RUN_ROLL] = run_roll,
	[RUN_OK_TO_STOP] = run_ok_to_stop,
	[RUN_WAIT_READY] = run_wait_ready,
	[RUN_SERVE] = run_serve,
};

int app_run(const struct options *o, const struct network *network, struct demo *demo,
	    const struct screen_ops *screen)
{
	struct app app = { .exit_status = 0, .screen = screen };
	bool subscribe = o->mode != RUN_ONCE && o->mode != RUN_DUMP;
	int status;
	if (modes[o->mode] == NULL) {
		fprintf(stderr, "redoubt: this build does not have the requested mode\n");
		return EXIT_USAGE;
	}
	signal(SIGPIPE, SIG_IGN);
	signal(SIGXFSZ, SIG_IGN); /* a limit on the size of files is an error of write() then */
	advice_set_checker(app_check_advice, &app);
	step_line_set_client(app_describe_cli_call, &app);
	if (app_start(&app, o, network, demo, subscribe))
		status = modes[o->mode](&app);
	else
		status = app.exit_status != 0 ? app.exit_status : EXIT_USAGE;
	app_stop(&app);
	advice_set_checker(NULL, NULL);
	step_line_set_client(NULL, NULL);
	return status;
}
