#include "app/history/history_load.h"

#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "base/clock.h"
#include "base/mem.h"
#include "app/history/history_files.h"
#include "features/lost_writes/lost_writes.h"
#include "model/history/history_import.h"
#include "model/history/import_copies.h"
#include "model/plan/relation.h"
#include "app/history/history_store.h"
#include "io/recording/recording_writer.h"
#include "app/recording/replay.h"

#define UNSEEN_EVENTS_MS       86400000
#define OWN_TRIES              4
#define FOREIGN_TRIES          6      /* files of any targets that are tried first */
#define IMMEDIATE_REPLAY_BYTES 200000 /* replayed before the first frame, in about 4 ms */
#define STEP_US                5000   /* replay time between checks for key presses */

/* A second app instance, which only replays a history file. */
struct history_loader {
	struct app past;
	struct options options;
	bool is_written;    /* another redoubt process is still writing the file */
	bool must_have_all; /* the file must cover all current deployments */
};

void history_load_free(struct app *app)
{
	struct history_loader *loader = app->history_load;

	app->history_load = NULL;
	if (!loader)
		return;
	replay_free(loader->past.replay);
	model_free(loader->past.model);
	free(loader);
}

static bool import_model(struct app *app, struct model *old, int64_t old_now_ms,
			 int64_t old_wall_ms)
{
	if (app->history_load->must_have_all && !model_has_all_deployments(old, app->model))
		return false;
	int64_t gap_ms = clock_wall_ms() > old_wall_ms ? clock_wall_ms() - old_wall_ms : 0;

	if (!import_copies(app->model, old, clock_mono_ms() - gap_ms - old_now_ms, gap_ms))
		return false;
	relations_import(app->model, old);
	if (!app->history)
		return true;
	if (!history_import(app->model, old, old_now_ms, old_wall_ms, clock_mono_ms(),
			    clock_wall_ms()))
		return false;
	if (app->history_load->is_written)
		history_import_set_running(app->model);
	/* Events of an ended session count as seen. Those of a running service's last day count as
	 * unseen. */
	app->looked_ms = clock_mono_ms() - (app->history_load->is_written ? UNSEEN_EVENTS_MS : 0);
	/* Lost writes of a running redoubt come from peer_writes.h instead. --switchover keeps the
	 * imported reports for the next session. */
	if (app->history_load->is_written ||
	    (!keeper_store(app) && app->options->mode != RUN_SWITCHOVER))
		history_import_drop_lost_writes(app->model);
	app->log_stream.next_seq = app->events_stream.next_seq =
	    event_log_last_seq(model_events(app->model)) + 1;
	app->pending |= TOPIC_EVENTS;
	return true;
}

/* Imports the state of the last key frame, with all events. */
static bool import_last_keyframe(struct app *app, struct buf *err)
{
	struct player *p = app->history_load->past.replay->player;
	int64_t end_ms = player_end_ms(p);
	struct model *old = player_last_look(p, err);
	bool ok = old && import_model(app, old, end_ms, player_wall_ms(p, end_ms));

	model_free(old);
	return ok;
}

/* Returns false if the file cannot be replayed, or covers only other deployments. */
static bool replay_and_import(struct app *app, struct buf *err)
{
	struct app *past = &app->history_load->past;

	if (!replay_to_last_state(past, err))
		return false;
	while (!replay_go(past, INT64_MAX, STEP_US)) {
		if (app->ui) {
			app->screen->look_for_keys(app->ui);
			ev_invoke_pending(app->loop);
		}
		if (app->quitting)
			return false;
	}
	return import_model(app, past->model, app_now_ms(past), app_wall_ms(past));
}

/* Imports the file. A long replay is loaded into memory and postponed to history_load_finish. */
static bool start_import(struct app *app, struct buf *err)
{
	struct player *p = app->history_load->past.replay->player;
	bool ok;

	if (player_bytes_after_last_state(p) > IMMEDIATE_REPLAY_BYTES && player_load(p, err) &&
	    import_last_keyframe(app, err))
		return true;
	buf_reset(err);
	ok = replay_and_import(app, err);
	history_load_free(app);
	return ok;
}

static bool load_file(struct app *app, const struct history_file *file, bool must_have_all,
		      bool *is_unrelated)
{
	struct history_loader *loader = mem_alloc(sizeof(*loader));
	struct buf err = BUF_INIT;
	bool ok;

	loader->options = *app->options;
	loader->options.replay_file = file->path;
	loader->past = (struct app){.options = &loader->options,
				    .network = app->network,
				    .loop = app->loop,
				    .interval_ms = app->interval_ms};
	loader->is_written = recording_is_written(file->path);
	loader->must_have_all = must_have_all;
	app->history_load = loader;
	ok = replay_open(&loader->past, &err);
	loader->options.replay_file = NULL; /* the path is owned by the file list */
	ok = ok &&
	     (!file->is_foreign || player_may_end_with(loader->past.replay->player, app->model));
	ok = ok && start_import(app, &err);
	*is_unrelated = !ok && err.len == 0 && file->is_foreign;
	buf_free(&err);
	if (!ok)
		history_load_free(app);
	return ok;
}

static bool have_same_directory(const struct history_file *a, const struct history_file *loader)
{
	size_t len = (size_t)(strrchr(a->path, '/') - a->path);

	return strncmp(a->path, loader->path, len + 1) == 0 && !strchr(loader->path + len + 1, '/');
}

/* Imports only the most recent usable file, to avoid duplicates. If the same directory has a file
 * of this session's targets, a file of other targets must cover all current deployments. */
static void load_latest(struct app *app, const struct history_store *store, struct buf *why)
{
	const char *current = history_store_path(store);
	const struct history_file *file, *own;
	struct history_files files;
	bool is_unrelated;

	history_store_files(history_location(store), &files, why);
	for (int i = 0; i < FOREIGN_TRIES + OWN_TRIES; i++) {
		own = history_files_latest(&files, current, true);
		file = i < FOREIGN_TRIES ? history_files_latest(&files, current, false) : own;
		if (!file ||
		    load_file(app, file, own && file->is_foreign && have_same_directory(own, file),
			      &is_unrelated))
			break;
		history_files_exclude(&files, file, is_unrelated);
	}
	history_files_free(&files);
}

void history_load(struct app *app, const struct history_store *store)
{
	struct buf why = BUF_INIT;

	load_latest(app, store, &why);
	if (why.len > 0 && app->history)
		app_say_trouble(app, "a shared history is left out", buf_str(&why));
	buf_free(&why);
}

void history_load_finish(struct app *app)
{
	struct buf err = BUF_INIT;

	if (app->history_load)
		replay_and_import(app, &err); /* on failure, the imported events remain */
	buf_free(&err);
	history_load_free(app);
}
