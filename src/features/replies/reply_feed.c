#include "features/replies/reply_feed.h"

#include <stdlib.h>

#include "features/replies/reply_sources.h"
#include "app/app.h"
#include "app/history/history_store.h"
#include "app/recording/replay.h"
#include "features/replies/last_replies.h"
#include "base/background_job.h"
#include "base/clock.h"
#include "base/mem.h"
#include "features/replies/reply_search.h"
#include "features/replies/reply_text.h"

#define UNWRITTEN_MS   2000 /* a recording may lack observations that are younger */
#define DUMP_SEARCH_MS 60000

struct search_job {
	struct reply_feed *feed; /* must not be used in the job's thread */
	struct reply_search *search;
	char path[HISTORY_PATH_BYTES];   /* the recording of the shown model, or "" */
	struct history_location history; /* zeroed: there is none */
};

struct reply_feed {
	struct app *app;
	const struct app *shown;           /* only compared, since it may be gone; NULL: none */
	struct last_replies *last_replies; /* NULL in a replay */
	struct reply_set *set;
	struct background_job *job; /* one at a time, so that a slow disk cannot pile up threads */
	bool is_job_outdated;
	int64_t at_ms, wall_ms; /* the moment of the set */
	bool is_stopped;        /* pinned or frozen */
	unsigned jumps;         /* of the replay */
	int64_t repeat_ms;      /* when to search again for what was not written yet; 0: never */
};

struct reply_feed *reply_feed_new(struct app *app, struct reply_set *set)
{
	struct reply_feed *f = mem_alloc(sizeof(*f));

	f->app = app;
	f->set = set;
	if (!app->replay)
		f->last_replies = last_replies_new();
	return f;
}

void reply_feed_reset(struct reply_feed *f)
{
	reply_set_clear(f->set);
	f->is_job_outdated = true;
	f->repeat_ms = 0;
}

void reply_feed_hide(struct reply_feed *f)
{
	f->shown = NULL;
	reply_feed_reset(f);
}

static void free_job(void *data)
{
	struct search_job *job = data;

	reply_search_free(job->search);
	free(job);
}

void reply_feed_free(struct reply_feed *f)
{
	background_job_cancel(f->job, 0, free_job);
	last_replies_free(f->last_replies);
	free(f);
}

static void mask_passwords(void *owner, char *text, size_t len)
{
	const struct network *network = ((struct app *)owner)->network;

	for (size_t i = 0; i < network->count; i++)
		if (network->profiles[i].credentials)
			credentials_blot(network->profiles[i].credentials, text, len);
}

void reply_feed_observe(struct reply_feed *f, const struct app *from, const struct observation *obs)
{
	if (from == f->app && f->last_replies)
		last_replies_add(f->last_replies, from->model, obs);
	if (from != f->shown || f->is_stopped || (from->replay && from->replay->jumps != f->jumps))
		return;
	for (size_t i = 0; i < f->set->count; i++) {
		struct reply_slot *slot = &f->set->slots[i];
		bool is_first = !slot->last.text && !slot->error.text;

		if (slot->node_id != obs->node_id || !reply_slot_wants(slot, obs))
			continue;
		reply_text_store(slot, obs, from->replay ? NULL : mask_passwords, f->app);
		f->app->pending |= is_first ? PENDING_DRAW : TOPIC_VALUES;
		f->at_ms = obs->recv_ms;
	}
}

char *reply_feed_last_info(const struct reply_feed *f, uint32_t node_id, int64_t since_ms)
{
	struct reply_slot slot = {.node_id = node_id, .question = ASK_INFO};

	last_replies_fill(f->last_replies, &slot, INT64_MAX, NULL, NULL);
	if (slot.last.at_ms >= since_ms)
		return slot.last.text;
	free(slot.last.text);
	return NULL;
}

/* --- the recordings --------------------------------------------------------------------------- */

static void search_files(void *data)
{
	struct search_job *job = data;
	struct history_files files;

	if (job->path[0])
		reply_search_read(job->search, job->path, true);
	history_store_files(&job->history, &files, NULL);
	while (files.count > 0) {
		const struct history_file *file = history_files_latest(&files, job->path, false);

		if (!file)
			break;
		if (reply_search_needs(job->search, file->created_s * 1000))
			reply_search_read(job->search, file->path, false);
		history_files_exclude(&files, file, false);
	}
	history_files_free(&files);
}

static void on_searched(void *data)
{
	struct search_job *job = data;
	struct reply_feed *f = job->feed;

	f->job = NULL;
	if (!f->is_job_outdated)
		reply_search_finish(job->search, f->set);
	free_job(job);
	app_redraw(f->app);
}

/* The file of --record has every poll, and the history only a sample. */
static const char *recording_of(const struct app *app)
{
	if (app->replay)
		return app->options->replay_file;
	if (app->recorder)
		return app->options->record_file;
	return app->history ? history_store_path(app->history) : "";
}

static void start_search(struct reply_feed *f, const struct reply_moment *shown)
{
	struct search_job *job = mem_alloc(sizeof(*job));
	const char *section = app_section_name(shown->app, shown->deployment_id);

	job->feed = f;
	job->search = reply_search_new(f->set, section, f->at_ms, f->wall_ms);
	text_format(job->path, sizeof(job->path), "%s", recording_of(shown->app));
	if (f->app->history)
		job->history = *history_location(f->app->history);
	f->is_job_outdated = false;
	f->job = background_job_start(f->app->loop, search_files, on_searched, job);
}

static void search_again(struct reply_feed *f)
{
	for (size_t i = 0; i < f->set->count; i++)
		f->set->slots[i].is_searched = false;
	f->is_job_outdated = true;
	f->repeat_ms = 0;
}

static bool needs_search(const struct reply_set *set)
{
	for (size_t i = 0; i < set->count; i++)
		if (reply_slot_needs_search(&set->slots[i]))
			return true;
	return false;
}

/* --- the live servers ------------------------------------------------------------------------- */

/* True if `shown` has the clock and the node ids of the live model. */
static bool is_this_session(const struct app *live, const struct app *shown)
{
	if (live->replay)
		return false;
	return shown == live || (live->history && strcmp(history_store_path(live->history),
							 recording_of(shown)) == 0);
}

static void fill_from_memory(struct reply_feed *f, size_t first_slot)
{
	for (size_t i = first_slot; i < f->set->count; i++) {
		last_replies_fill(f->last_replies, &f->set->slots[i], f->at_ms, mask_passwords,
				  f->app);
		if (clock_mono_ms() < f->at_ms + UNWRITTEN_MS)
			f->repeat_ms = f->at_ms + UNWRITTEN_MS;
	}
}

/* Servers take turns with the long replies, so the visible ones need extra requests. */
static bool needs_request(const struct reply_feed *f, const struct reply_slot *slot)
{
	int64_t interval_ms = f->app->interval_ms;

	if (slot->requested_ms != 0 && f->at_ms - slot->requested_ms < interval_ms)
		return false;
	if (reply_slot_has_failed(slot))
		return slot->requested_ms == 0;
	return !slot->last.text || f->at_ms - slot->last.at_ms > interval_ms + interval_ms / 10;
}

static void request_replies(struct reply_feed *f, enum question visible)
{
	for (size_t i = 0; i < f->set->count; i++) {
		struct reply_slot *slot = &f->set->slots[i];

		if (slot->question == ASK_INFO)
			app_want_full_info(f->app, slot->node_id);
		if (slot->question == visible && needs_request(f, slot) &&
		    watch_request_reply(f->app->watch, slot->node_id, visible, slot->arg))
			slot->requested_ms = f->at_ms;
	}
}

static bool awaits_reply(const struct reply_set *set)
{
	for (size_t i = 0; i < set->count; i++)
		if (set->slots[i].requested_ms != 0 && !set->slots[i].last.text &&
		    !set->slots[i].error.text)
			return true;
	return false;
}

void reply_feed_await(struct reply_feed *f)
{
	int64_t deadline_ms = clock_mono_ms() + f->app->options->timeout_ms;

	while (awaits_reply(f->set) && clock_mono_ms() < deadline_ms)
		ev_run(f->app->loop, EVRUN_ONCE);
	background_job_wait(f->job, DUMP_SEARCH_MS);
}

/* --- the shown moment ------------------------------------------------------------------------- */

static void move_to(struct reply_feed *f, const struct reply_moment *shown)
{
	const struct reply_subject *s = &f->set->subject;
	int64_t at_ms = s->is_pinned ? s->at_ms : shown->at_ms;
	unsigned jumps = shown->app->replay ? shown->app->replay->jumps : 0;
	bool is_stopped = s->is_pinned || shown->is_frozen;
	bool has_resumed = f->is_stopped && !is_stopped;
	/* Another past can have the address of the one before, but has no feed yet. */
	bool is_same_app = shown->app == f->shown && shown->app->reply_feed == f;

	if (!is_same_app || at_ms < f->at_ms || has_resumed)
		reply_feed_reset(f);
	else if (jumps != f->jumps ||
		 (f->repeat_ms != 0 && !f->job && clock_mono_ms() >= f->repeat_ms))
		search_again(f);
	f->shown = shown->app;
	shown->app->reply_feed = f;
	f->at_ms = at_ms;
	f->wall_ms = s->is_pinned ? s->wall_ms : shown->wall_ms;
	f->jumps = jumps;
	f->is_stopped = is_stopped;
}

void reply_feed_follow(struct reply_feed *f, const struct reply_moment *shown)
{
	struct reply_set *set = f->set;
	size_t known;
	bool is_live;

	move_to(f, shown);
	known = set->count;
	is_live = shown->app->watch && !f->is_stopped;
	set->has_recording = recording_of(shown->app)[0] != '\0';
	reply_sources_update(set, shown->model, shown->deployment_id);
	if (is_this_session(f->app, shown->app))
		fill_from_memory(f, known);
	for (size_t i = 0; i < set->count; i++) {
		const struct node *n = model_node(shown->model, set->slots[i].node_id);

		set->slots[i].is_polled = is_live && n && node_answers(n);
	}
	if (is_live)
		request_replies(f, shown->question);
	if (!f->job && needs_search(set))
		start_search(f, shown);
}
