#include "app/alert/ack_store.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "analysis/alert/saved_acks.h"
#include "app/app.h"
#include "base/background_job.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/file_replace.h"
#include "base/mem.h"
#include "base/state_dir.h"
#include "base/writer.h"
#include "app/history/history_store.h"

#define CHECK_INTERVAL_MS 1000
#define BATCH_SIZE        20
#define CLOSE_MS          2000
/* Room for the longest lines, so that every file that is written can be read. */
#define FILE_BYTES (SAVED_ACKS_MAX * 2 * sizeof(struct saved_ack))
/* A saved acknowledgement is dropped if its alert is not found this long after discovery. */
#define RESOLVED_AFTER_MS 60000

/* One update of the file, made by a background job. */
struct change {
	struct ack_store *store; /* must not be used in the job's thread */
	char path[HISTORY_PATH_BYTES];
	struct buf added, removed;
	struct buf lines; /* all lines of this session after the update */
	int error;
};

struct ack_store {
	struct app *app;
	char path[HISTORY_PATH_BYTES];
	struct background_job *job; /* NULL: no update is running */
	int error;                  /* errno of the last update, or 0 */
	int reported_error;         /* the error that was last shown */
	int64_t started_wall_ms, checked_ms;
	size_t count, check_index; /* number of entries in `pending`; the entry checked last */
	/* Acknowledgements of an earlier session whose alerts have not been found yet. */
	struct saved_ack pending[SAVED_ACKS_MAX];
	struct buf lines; /* this session's lines, as last read or saved */
};

static const char save_failed_text[] = "acknowledgements are not kept";

/* --- the file, in a background job ----------------------------------------------------------------- */

static bool has_line(const char *lines, const char *line, size_t len)
{
	for (; *lines; lines += strcspn(lines, "\n") + 1)
		if (strncmp(lines, line, len) == 0)
			return true;
	return false;
}

/* Appends the lines of `from` that are not in `without`. */
static void add_lines(struct buf *out, const char *from, const char *without)
{
	for (size_t len; *from; from += len) {
		len = strcspn(from, "\n") + 1;
		if (!has_line(without, from, len))
			buf_add(out, from, len);
	}
}

/* Truncates the text to the header and SAVED_ACKS_MAX lines. */
static void truncate_lines(struct buf *text)
{
	char *end = text->data;

	for (size_t lines = 0; *end && lines <= SAVED_ACKS_MAX; lines++)
		end += strcspn(end, "\n") + 1;
	*end = '\0';
	text->len = (size_t)(end - text->data);
}

/* Appends the file's lines. Returns false if the file is unreadable, damaged or not private. */
static bool read_lines(const char *path, struct saved_ack *acks, size_t *count, struct buf *out)
{
	struct buf text = BUF_INIT;
	struct stat st;
	bool ok = file_read(path, FILE_BYTES, &text, &st) && file_is_private(path, &st) &&
		  strlen(buf_str(&text)) == text.len &&
		  saved_acks_parse(buf_str(&text), acks, count);

	if (ok)
		buf_addstr(out, buf_str(&text) + strlen(SAVED_ACKS_HEADER));
	buf_free(&text);
	return ok;
}

/* Runs under the file's lock, so the lines of other sessions are kept. */
static int merge_change(int fd, void *data)
{
	const struct change *c = data;
	struct saved_ack *acks = mem_alloc(SAVED_ACKS_MAX * sizeof(*acks));
	struct buf before = BUF_INIT, after = BUF_INIT;
	size_t count, written;
	int result = FILE_REPLACE_DELETE;

	read_lines(c->path, acks, &count, &before);
	buf_addstr(&after, SAVED_ACKS_HEADER);
	add_lines(&after, buf_str(&before), buf_str(&c->removed));
	add_lines(&after, buf_str(&c->added), buf_str(&before));
	truncate_lines(&after);
	if (after.len > strlen(SAVED_ACKS_HEADER))
		result = writer_put(fd, &after, &written);
	buf_free(&before);
	buf_free(&after);
	free(acks);
	return result;
}

static void write_change(void *data)
{
	struct change *c = data;

	c->error = file_replace(c->path, merge_change, c, NULL);
}

static void free_change(void *data)
{
	struct change *c = data;

	buf_free(&c->added);
	buf_free(&c->removed);
	buf_free(&c->lines);
	free(c);
}

/* --- restoring acknowledgements --------------------------------------------------------------- */

/* True if all deployments that `a` may belong to were discovered at least RESOLVED_AFTER_MS ago. */
static bool is_resolved(const struct ack_store *store, const struct saved_ack *a, int64_t now_ms)
{
	size_t known = 0;

	FOR_EACH_DEPLOYMENT(d, store->app->model) {
		if (!saved_ack_may_concern(a, d))
			continue;
		if (d->complete_ms == 0 || now_ms - d->complete_ms < RESOLVED_AFTER_MS)
			return false;
		known++;
	}
	return known > 0;
}

static bool try_restore(const struct ack_store *store, const struct saved_ack *a)
{
	const struct model *m = store->app->model;
	const struct deployment *d;
	const struct node *member;
	size_t cursor = 0, first = 0;

	while ((d = model_next_deployment(m, &cursor)))
		if (saved_ack_still_applies(m, d, a, store->started_wall_ms))
			break;
	member = d ? model_next_member(m, d->id, &first) : NULL;
	if (!member)
		return false;
	app_observe_local(store->app, ASK_SAVED_ACK, member->id, saved_ack_to_facts(a));
	return true;
}

/* Restores or drops pending acknowledgements, in batches, because each check scans all alerts. */
static void check_pending(struct ack_store *store, int64_t now_ms)
{
	size_t remaining = store->count < BATCH_SIZE ? store->count : BATCH_SIZE;

	while (remaining-- > 0) {
		const struct saved_ack *a;

		store->check_index = store->check_index > 0 && store->check_index <= store->count
					 ? store->check_index - 1
					 : store->count - 1;
		a = &store->pending[store->check_index];
		if (clock_wall_ms() >= a->until_wall_ms || is_resolved(store, a, now_ms) ||
		    try_restore(store, a))
			store->pending[store->check_index] = store->pending[--store->count];
	}
}

/* --- saving changes --------------------------------------------------------------------------- */

/* A failed update leaves the file as it was, and the next save() repeats it. */
static void end_change(void *data)
{
	struct change *c = data;
	struct ack_store *store = c->store;

	store->job = NULL;
	store->error = c->error;
	if (c->error == 0) {
		buf_reset(&store->lines);
		buf_addstr(&store->lines, buf_str(&c->lines));
	}
	free_change(c);
}

static void start_change(struct ack_store *store, const char *lines)
{
	struct change *c = mem_alloc(sizeof(*c));

	c->store = store;
	memcpy(c->path, store->path, sizeof(c->path));
	add_lines(&c->added, lines, buf_str(&store->lines));
	add_lines(&c->removed, buf_str(&store->lines), lines);
	buf_addstr(&c->lines, lines);
	store->job = background_job_start(store->app->loop, write_change, end_change, c);
}

static void save(struct ack_store *store)
{
	struct buf lines = BUF_INIT;

	if (store->job)
		return;
	saved_acks_format(store->app->model, &lines);
	for (size_t i = 0; i < store->count; i++)
		saved_ack_format(&store->pending[i], &lines);
	if (strcmp(buf_str(&lines), buf_str(&store->lines)) != 0)
		start_change(store, buf_str(&lines));
	buf_free(&lines);
}

/* Reports a write error once, until the error changes or a write succeeds. */
static void report_error(struct ack_store *store)
{
	int error = store->error;

	if (error != 0 && error != store->reported_error)
		app_say_trouble(store->app, save_failed_text, strerror(error));
	store->reported_error = error;
}

void ack_store_tick(struct ack_store *store)
{
	int64_t now_ms = clock_mono_ms();

	if (!store || now_ms - store->checked_ms < CHECK_INTERVAL_MS)
		return;
	store->checked_ms = now_ms;
	check_pending(store, now_ms);
	save(store);
	report_error(store);
}

/* --- opening and closing ---------------------------------------------------------------------- */

static void load_file(struct ack_store *store)
{
	if (access(store->path, F_OK) != 0 ||
	    read_lines(store->path, store->pending, &store->count, &store->lines))
		return;
	store->count = 0;
	app_say_trouble(store->app,
			"earlier acknowledgements are not used, damaged or readable by others",
			store->path);
}

struct ack_store *ack_store_new(struct app *app, const char *targets)
{
	char dir[HISTORY_PATH_BYTES / 2], key[HISTORY_KEY_BYTES];
	struct buf err = BUF_INIT;
	struct ack_store *store;

	if (!state_dir(dir, sizeof(dir), &err)) {
		app_say_trouble(app, save_failed_text, buf_str(&err));
		buf_free(&err);
		return NULL;
	}
	store = mem_alloc(sizeof(*store));
	store->app = app;
	store->started_wall_ms = clock_wall_ms();
	snprintf(store->path, sizeof(store->path), "%s/%s.acks", dir,
		 history_store_key(targets, key));
	load_file(store);
	return store;
}

void ack_store_free(struct ack_store *store)
{
	if (!store)
		return;
	if (background_job_wait(store->job, CLOSE_MS))
		save(store);
	background_job_cancel(store->job, CLOSE_MS, free_change);
	buf_free(&store->lines);
	free(store);
}
