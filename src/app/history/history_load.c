#include "config.h"

#include "app/history/history_load.h"

#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "base/clock.h"
#include "base/mem.h"
#include "app/history/history_files.h"
#include "model/history/history_import.h"
#include "app/history/history_store.h"
#include "io/recording/recording_writer.h"
#include "app/recording/replay.h"

#define NEWS_MS       86400000
#define ADOPT_TRIES   4
#define FOREIGN_TRIES 6      /* before them, 2 ms each: one for all files of the same targets */
#define AT_ONCE_BYTES 200000 /* are played before the first frame: 4 ms */
#define STEP_US       5000   /* of the rest, before keys are looked for */

/* An app that only plays. */
struct look_back {
	struct app past;
	struct options options;
	bool is_written;    /* by another redoubt, which goes on watching */
	bool must_have_all; /* the deployments of now */
};

void history_load_free(struct app *app)
{
	struct look_back *b = app->history_load;

	app->history_load = NULL;
	if (!b)
		return;
	replay_free(b->past.replay);
	model_free(b->past.model);
	free(b);
}

static bool adopt(struct app *app, struct model *old, int64_t old_now_ms, int64_t old_wall_ms)
{
	if (app->history_load->must_have_all && !model_has_all_deployments(old, app->model))
		return false;
	if (!history_import(app->model, old, old_now_ms, old_wall_ms, clock_mono_ms(),
			    clock_wall_ms()))
		return false;
	if (app->history_load->is_written)
		history_import_set_running(app->model);
	/* An ended session was somebody's screen. What a service saw in the last day is news. */
	app->looked_ms = clock_mono_ms() - (app->history_load->is_written ? NEWS_MS : 0);
	/* A redoubt that runs is asked itself (peer_poller.h). --switchover passes them on. */
	if (app->history_load->is_written ||
	    (!app->write_store && app->options->mode != RUN_SWITCHOVER))
		history_import_drop_lost_writes(app->model);
	app->log_stream.next_seq = app->events_stream.next_seq =
	    event_log_last_seq(model_events(app->model)) + 1;
	app->pending |= TOPIC_EVENTS;
	return true;
}

/* As the last key frame has it, with all events. */
static bool adopt_log(struct app *app, struct buf *err)
{
	struct player *p = app->history_load->past.replay->player;
	int64_t end_ms = player_end_ms(p);
	struct model *old = player_last_look(p, err);
	bool ok = old && adopt(app, old, end_ms, player_wall_ms(p, end_ms));

	model_free(old);
	return ok;
}

/* False: nothing of it can be played, or it is of others. */
static bool adopt_all(struct app *app, struct buf *err)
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
	return adopt(app, past->model, app_now_ms(past), app_wall_ms(past));
}

/* What is there at once; the rest waits in memory for history_load_finish, which runs in the loop. */
static bool begin(struct app *app, struct buf *err)
{
	struct player *p = app->history_load->past.replay->player;
	bool ok;

	if (player_bytes_after_last_state(p) > AT_ONCE_BYTES && player_load(p, err) &&
	    adopt_log(app, err))
		return true;
	buf_reset(err);
	ok = adopt_all(app, err);
	history_load_free(app);
	return ok;
}

static bool take_file(struct app *app, const struct history_file *file, bool must_have_all,
		      bool *is_of_others)
{
	struct look_back *b = mem_alloc(sizeof(*b));
	struct buf err = BUF_INIT;
	bool ok;

	b->options = *app->options;
	b->options.replay_file = file->path;
	b->past = (struct app){.options = &b->options,
			       .network = app->network,
			       .loop = app->loop,
			       .interval_ms = app->interval_ms};
	b->is_written = recording_is_written(file->path);
	b->must_have_all = must_have_all;
	app->history_load = b;
	ok = replay_open(&b->past, &err);
	b->options.replay_file = NULL; /* the list of files has it */
	ok = ok && begin(app, &err);
	*is_of_others = !ok && err.len == 0 && file->is_foreign;
	buf_free(&err);
	if (!ok)
		history_load_free(app);
	return ok;
}

static bool are_in_one_folder(const struct history_file *a, const struct history_file *b)
{
	size_t len = (size_t)(strrchr(a->path, '/') - a->path);

	return strncmp(a->path, b->path, len + 1) == 0 && !strchr(b->path + len + 1, '/');
}

/* One alone, whoever wrote it, so that nothing is there twice: the one that reaches nearest to now. A short look at one of
 * our deployments alone does not hide what the last session saw of all. */
static void take_latest(struct app *app, struct buf *why)
{
	const char *current = history_store_path(app->history);
	const struct history_file *file, *own;
	struct history_files files;
	bool is_of_others;

	history_store_files(archive_location(app->history), &files, why);
	for (int i = 0; i < FOREIGN_TRIES + ADOPT_TRIES; i++) {
		own = history_files_latest(&files, current, true);
		file = i < FOREIGN_TRIES ? history_files_latest(&files, current, false) : own;
		if (!file ||
		    take_file(app, file, own && file->is_foreign && are_in_one_folder(own, file),
			      &is_of_others))
			break;
		history_files_exclude(&files, file, is_of_others);
	}
	history_files_free(&files);
}

void history_load(struct app *app)
{
	struct buf why = BUF_INIT;

	take_latest(app, &why);
	if (why.len > 0)
		app_say_trouble(app, "a shared history is left out", buf_str(&why));
	buf_free(&why);
}

void history_load_finish(struct app *app)
{
	struct buf err = BUF_INIT;

	if (app->history_load)
		adopt_all(app, &err); /* if not, the log is there */
	buf_free(&err);
	history_load_free(app);
}
