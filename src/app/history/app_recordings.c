#include "app/history/app_recordings.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "app/alert/ack_store.h"
#include "app/app.h"
#include "base/background_job.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "app/history/history_load.h"
#include "app/history/history_shared.h"
#include "app/history/history_store.h"
#include "io/recording/recorder.h"
#include "io/recording/recording_writer.h"

#define CLOSE_MS           2000
#define DEMO_HISTORY_BYTES (INT64_C(32) << 20) /* the demo's directory may be in memory */

/* The caller sets path and max_bytes. */
static struct recorder_config base_recorder_config(struct app *app)
{
	if (!app->secrets)
		app->secrets = mem_alloc(app->network->count * sizeof(const struct credentials *));
	for (size_t i = 0; i < app->network->count; i++)
		app->secrets[i] = app->network->profiles[i].credentials;
	return (struct recorder_config){.secrets = app->secrets,
					.secret_count = app->network->count,
					.version = PACKAGE_VERSION,
					.operator_name = app->operator_name};
}

/* --- --record ------------------------------------------------------------------------------------ */

/* Returns 0 if the file does not exist. */
static uint64_t inode_of(const char *path)
{
	struct stat st;

	return stat(path, &st) == 0 ? (uint64_t)st.st_ino : 0;
}

static bool is_same_file(const char *one, const char *other)
{
	struct stat a, b;

	return stat(one, &a) == 0 && stat(other, &b) == 0 && a.st_dev == b.st_dev &&
	       a.st_ino == b.st_ino;
}

bool app_record_open(struct app *app)
{
	const struct options *o = app->options;
	struct recorder_config config = base_recorder_config(app);
	struct buf err = BUF_INIT;

	config.path = o->record_file;
	config.max_bytes = o->record_max_bytes;
	if (o->log_file && is_same_file(o->log_file, o->record_file))
		buf_addstr(&err, "is also the file of --log");
	else
		app->recorder = recorder_open(&config, &err);
	if (!app->recorder) {
		app->exit_status = EXIT_OUTPUT;
		return app_file_error("--record", o->record_file, &err);
	}
	app->record_inode = inode_of(o->record_file);
	recorder_interval(app->recorder, app->interval_ms, clock_mono_ms());
	return true;
}

/* Two background jobs in a row: the first creates the new file, the second closes the old one. */
struct record_reopening {
	struct app *app; /* must not be used in the job's thread */
	struct background_job *job;
	bool is_wanted_again; /* another SIGHUP came meanwhile */
	char *path;
	uint64_t inode;
	bool was_renamed, is_created;
	struct recorder *recorder; /* the new recorder in the first job, the old in the second */
	struct buf err;
};

static void free_reopening(void *data)
{
	struct record_reopening *r = data;

	recorder_close(r->recorder, CLOSE_MS);
	buf_free(&r->err);
	free(r->path);
	free(r);
}

static void end_reopening(void *data)
{
	struct record_reopening *r = data;
	struct app *app = r->app;
	bool again = r->is_wanted_again;

	app->record_reopening = NULL;
	free_reopening(r);
	if (again)
		app_record_reopen(app);
}

static void close_recorder(void *data)
{
	struct record_reopening *r = data;

	recorder_close(r->recorder, RECORDER_DRAIN_MS);
	r->recorder = NULL;
}

static void create_new_file(void *data)
{
	struct record_reopening *r = data;

	/* With --record-max the recorder itself replaces the file. */
	r->was_renamed = inode_of(r->path) != r->inode && !recording_is_written(r->path);
	r->is_created =
	    r->was_renamed && r->recorder && recorder_create_file(r->recorder, r->path, &r->err);
	if (r->is_created)
		r->inode = inode_of(r->path);
	else
		close_recorder(r);
}

/* If the new file could not be created, redoubt continues without a recording, as after a full disk. */
static void switch_files(void *data)
{
	struct record_reopening *r = data;
	struct app *app = r->app;
	struct recorder *old = app->recorder;

	if (!r->was_renamed) {
		end_reopening(r);
		return;
	}
	recorder_flush(old, app->model);
	recorder_end(old);
	app->recorder = r->recorder;
	app->record_inode = r->inode;
	app->errors.fails[SERVICE_RECORDING] = !r->is_created;
	if (r->is_created)
		recorder_interval(app->recorder, app->interval_ms, clock_mono_ms());
	else
		app_file_error("--record", r->path, &r->err);
	r->recorder = old;
	r->job = background_job_start(app->loop, close_recorder, end_reopening, r);
}

void app_record_reopen(struct app *app)
{
	struct record_reopening *r = app->record_reopening;
	struct recorder_config config;

	if (r)
		r->is_wanted_again = true;
	if (r || !app->recorder)
		return;
	config = base_recorder_config(app);
	config.max_bytes = app->options->record_max_bytes;
	r = app->record_reopening = mem_alloc(sizeof(*r));
	r->app = app;
	r->path = mem_strdup(app->options->record_file);
	r->inode = app->record_inode;
	r->recorder = recorder_new(&config, &r->err);
	r->job = background_job_start(app->loop, create_new_file, switch_files, r);
}

/* Reports a recording error once. The screen shows the error by itself, and only needs a redraw. */
static void report_record_error(struct app *app)
{
	char error[200];

	if (!app->recorder || app->errors.fails[SERVICE_RECORDING] ||
	    !recorder_trouble(app->recorder, error, sizeof(error)))
		return;
	app->errors.fails[SERVICE_RECORDING] = true;
	if (!app->ui)
		fprintf(stderr, "redoubt: --record: %s\n", error);
	else
		app_redraw(app);
}

/* --- the history --------------------------------------------------------------------------------- */

static void format_targets(const struct app *app, struct buf *out)
{
	char addr[ENDPOINT_TEXT_BYTES];

	for (size_t i = 0; i < app->network->count; i++) {
		const struct settings *s = app->network->settings[i];

		buf_addf(out, "[%s]", s->name);
		for (size_t k = 0; k < s->target_count; k++)
			buf_addf(out, " %s", endpoint_format(&s->targets[k].addr, addr));
	}
}

/* --switchover uses the history to read and save how long client endpoints take to follow a
 * switchover. */
static bool uses_history(const struct app *app)
{
	enum run_mode mode = app->options->mode;

	for (size_t i = 0; mode == RUN_SWITCHOVER && i < app->network->count; i++)
		if (app->network->settings[i]->endpoints.count > 0)
			return true;
	return mode == RUN_SCREEN || mode == RUN_SERVE;
}

/* Appends why the history is disabled; appends nothing if it is enabled. */
static void format_disabled_reason(const struct app *app, struct buf *out)
{
	const struct options *o = app->options;

	if (!uses_history(app))
		buf_addstr(out, "a single poll keeps none");
	else if (o->no_history)
		buf_addstr(out, "redoubt was started with --no-history");
	else if (o->history_limits.off) {
		options_place(o, UI_INDEX_history, out);
		buf_addstr(out, " is no");
	}
}

/* A service reads no shared history. Others read the service's default directory, unless configured otherwise. */
static const char *shared_directory(const struct options *o)
{
	if (o->mode == RUN_SERVE || (o->history_from && strcmp(o->history_from, "no") == 0))
		return NULL;
	return o->history_from && o->history_from[0] ? o->history_from : HISTORY_SHARED_DEFAULT;
}

/* A demo's history is private, and is deleted with the demo's directory. */
static void confine_to_demo(struct history_store_config *config, const char *directory)
{
	config->directory = directory;
	config->group = config->shared = NULL;
	if (config->limits.bytes > DEMO_HISTORY_BYTES)
		config->limits.bytes = DEMO_HISTORY_BYTES;
}

static void open_history_store(struct app *app, bool should_record, struct buf *err)
{
	const struct options *o = app->options;
	struct history_store_config config = {.loop = app->loop,
					      .should_record = should_record,
					      .is_service = o->mode == RUN_SERVE,
					      .limits = o->history_limits,
					      .group = o->history_group,
					      .shared = shared_directory(o),
					      .shared_is_named =
						  o->from_file[UI_INDEX_history_from],
					      .recorder = base_recorder_config(app)};
	struct buf targets = BUF_INIT;

	if (app->demo)
		confine_to_demo(&config, app->network->temporary->directory);
	format_targets(app, &targets);
	config.targets = buf_str(&targets);
	app->history = history_store_open(&config, err);
	history_store_interval(app->history, app->interval_ms, clock_mono_ms());
	if (should_record && !app->demo && !app->ack_store)
		app->ack_store = ack_store_new(app, buf_str(&targets));
	buf_free(&targets);
}

/* A snapshot or a script needs to know what silent servers hold. It writes no history. */
static void load_copies(struct app *app)
{
	const struct options *o = app->options;
	struct history_store_config config = {.should_read = true, .shared = shared_directory(o)};
	struct buf targets = BUF_INIT, err = BUF_INIT;
	struct history_store *store;

	if (app->demo || o->no_history || o->history_limits.off || o->mode == RUN_EVENTS)
		return;
	format_targets(app, &targets);
	config.targets = buf_str(&targets);
	store = history_store_open(&config, &err);
	history_load(app, store);
	history_store_close(store, app->model, 0);
	buf_free(&targets);
	buf_free(&err);
}

void app_history_open(struct app *app)
{
	struct buf disabled_reason = BUF_INIT, err = BUF_INIT;

	format_disabled_reason(app, &disabled_reason);
	if (uses_history(app)) {
		open_history_store(app, disabled_reason.len == 0, &err);
		history_load(app, app->history);
	} else {
		load_copies(app);
	}
	if (err.len > 0)
		app_say_trouble(app,
				history_store_is_recording(app->history)
				    ? "the history is not shared with the group"
				    : "no history is kept",
				buf_str(&err));
	if (!app->history || !history_store_is_recording(app->history))
		text_format(app->no_history, sizeof(app->no_history), "%s",
			    disabled_reason.len > 0 ? buf_str(&disabled_reason) : buf_str(&err));
	app->errors.fails[SERVICE_HISTORY] = app->no_history[0] && disabled_reason.len == 0;
	buf_free(&disabled_reason);
	buf_free(&err);
}

void app_history_resume(struct app *app)
{
	struct buf err = BUF_INIT;

	if (!app->history && !app->no_history[0])
		open_history_store(app, true, &err);
	buf_free(&err);
}

static void report_history_error(struct app *app)
{
	const char *why = app->history ? history_store_error(app->history) : "";

	if (app->no_history[0])
		return;
	if (why[0] && !app->errors.fails[SERVICE_HISTORY])
		app_say_trouble(app, "the history stopped", why);
	app->errors.fails[SERVICE_HISTORY] = why[0] != '\0';
}

/* --- both recordings -------------------------------------------------------------------------- */

void app_recordings_tick(struct app *app)
{
	report_record_error(app);
	report_history_error(app);
}

void app_recordings_close(struct app *app)
{
	/* A start that fails before the event loop runs has heard from no server. */
	if (app->recorder && ev_iteration(app->loop) == 0)
		recorder_discard(app->recorder);
	else if (app->recorder)
		recorder_flush(app->recorder, app->model);
	report_record_error(app);
	recorder_close(app->recorder, CLOSE_MS);
	if (app->record_reopening)
		background_job_cancel(app->record_reopening->job, CLOSE_MS, free_reopening);
	history_load_free(app);
	history_store_close(app->history, app->model, CLOSE_MS);
	free(app->secrets);
	app->secrets = NULL;
	app->recorder = NULL;
	app->history = NULL;
}
