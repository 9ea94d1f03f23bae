#include "config.h"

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
#include "demo/demo.h"
#include "app/history/history_load.h"
#include "app/history/history_shared.h"
#include "app/history/history_store.h"
#include "io/recording/recorder.h"
#include "io/recording/recording_writer.h"

#define CLOSE_MS           2000
#define DEMO_HISTORY_BYTES (INT64_C(32) << 20) /* the demo's directory may be in memory */

/* Without path and limit. */
static struct recorder_config settings_of(struct app *app)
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

/* 0: it is not there. */
static uint64_t inode_of(const char *path)
{
	struct stat st;

	return stat(path, &st) == 0 ? (uint64_t)st.st_ino : 0;
}

bool app_record_open(struct app *app)
{
	const struct options *o = app->options;
	struct recorder_config config = settings_of(app);
	struct buf err = BUF_INIT;

	config.path = o->record_file;
	config.max_bytes = o->record_max_bytes;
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
	struct app *app; /* not for the job's thread */
	struct background_job *job;
	bool is_wanted_again; /* another SIGHUP came meanwhile */
	char *path;
	uint64_t inode;
	bool was_renamed, is_created;
	struct recorder *recorder; /* the new one, then the old one */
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
	config = settings_of(app);
	config.max_bytes = app->options->record_max_bytes;
	r = app->record_reopening = mem_alloc(sizeof(*r));
	r->app = app;
	r->path = mem_strdup(app->options->record_file);
	r->inode = app->record_inode;
	r->recorder = recorder_new(&config, &r->err);
	r->job = background_job_start(app->loop, create_new_file, switch_files, r);
}

/* The screen says it itself, as long as it lasts. */
static void say_record_trouble(struct app *app)
{
	char words[200];

	if (!app->recorder || app->record_trouble_said ||
	    !recorder_trouble(app->recorder, words, sizeof(words)))
		return;
	app->record_trouble_said = true;
	if (!app->ui)
		fprintf(stderr, "redoubt: --record: %s\n", words);
	else
		app_redraw(app);
}

/* --- the history --------------------------------------------------------------------------------- */

static void name_targets(const struct app *app, struct buf *out)
{
	char addr[ENDPOINT_TEXT_BYTES];

	for (size_t i = 0; i < app->network->count; i++) {
		const struct settings *s = app->network->settings[i];

		buf_addf(out, "[%s]", s->name);
		for (size_t k = 0; k < s->target_count; k++)
			buf_addf(out, " %s", endpoint_format(&s->targets[k].addr, addr));
	}
}

/* --switchover warns with the last delay of the client endpoints, and measures the next one. */
static bool uses_history(const struct app *app)
{
	enum run_mode mode = app->options->mode;

	for (size_t i = 0; mode == RUN_SWITCHOVER && i < app->network->count; i++)
		if (app->network->settings[i]->endpoints.count > 0)
			return true;
	return mode == RUN_SCREEN || mode == RUN_SERVE;
}

/* Why nothing is kept, though nothing went wrong; nothing in out: it is. */
static void say_unwanted(const struct app *app, struct buf *out)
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
static const char *shared_folder(const struct options *o)
{
	if (o->mode == RUN_SERVE || (o->history_from && strcmp(o->history_from, "no") == 0))
		return NULL;
	return o->history_from && o->history_from[0] ? o->history_from : HISTORY_SHARED_DEFAULT;
}

/* A demo's history is private, and is deleted with the demo's directory. */
static void confine_to_demo(struct history_store_config *config, const struct demo *demo)
{
	config->directory = demo->folder;
	config->group = config->shared = NULL;
	if (config->limits.bytes > DEMO_HISTORY_BYTES)
		config->limits.bytes = DEMO_HISTORY_BYTES;
}

static void open_archive(struct app *app, bool keeps, struct buf *err)
{
	const struct options *o = app->options;
	struct history_store_config config = {.loop = app->loop,
					      .keeps = keeps,
					      .is_service = o->mode == RUN_SERVE,
					      .limits = o->history_limits,
					      .group = o->history_group,
					      .shared = shared_folder(o),
					      .shared_is_named =
						  o->from_file[UI_INDEX_history_from],
					      .recorder = settings_of(app)};
	struct buf targets = BUF_INIT;

	if (app->demo)
		confine_to_demo(&config, app->demo);
	name_targets(app, &targets);
	config.targets = buf_str(&targets);
	app->history = history_store_open(&config, err);
	history_store_interval(app->history, app->interval_ms, clock_mono_ms());
	if (keeps && !app->demo)
		app->ack_store = ack_store_new(app, buf_str(&targets));
	buf_free(&targets);
}

void app_history_open(struct app *app)
{
	struct buf unwanted = BUF_INIT, err = BUF_INIT;

	say_unwanted(app, &unwanted);
	if (uses_history(app)) {
		open_archive(app, unwanted.len == 0, &err);
		history_load(app);
	}
	if (err.len > 0)
		app_say_trouble(app,
				history_store_is_recording(app->history)
				    ? "the history is not shared with the group"
				    : "no history is kept",
				buf_str(&err));
	if (!app->history || !history_store_is_recording(app->history))
		text_format(app->no_history, sizeof(app->no_history), "%s",
			    unwanted.len > 0 ? buf_str(&unwanted) : buf_str(&err));
	buf_free(&unwanted);
	buf_free(&err);
}

static void say_history_trouble(struct app *app)
{
	const char *why = app->history ? history_store_error(app->history) : "";

	if (why[0] && !app->history_trouble_said)
		app_say_trouble(app, "the history stopped", why);
	app->history_trouble_said = why[0] != '\0';
}

/* --- both ---------------------------------------------------------------------------------------- */

void app_recordings_tick(struct app *app)
{
	say_record_trouble(app);
	say_history_trouble(app);
}

void app_recordings_close(struct app *app)
{
	if (app->recorder)
		recorder_flush(app->recorder, app->model);
	say_record_trouble(app);
	recorder_close(app->recorder, CLOSE_MS);
	if (app->record_reopening)
		background_job_cancel(app->record_reopening->job, CLOSE_MS, free_reopening);
	history_load_free(app);
	history_store_close(app->history, app->model, CLOSE_MS);
	free(app->secrets);
}
