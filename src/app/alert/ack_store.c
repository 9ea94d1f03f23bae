#include "config.h"

#include "app/alert/ack_store.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "app/action/app_actions.h"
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

#define LOOK_MS  1000
#define AT_ONCE  20
#define CLOSE_MS 2000
/* Room for the longest lines, so that every file that is written can be read. */
#define FILE_BYTES (SAVED_ACKS_MAX * 2 * sizeof(struct saved_ack))
/* After so long with nothing of it, it is over. */
#define OVER_MS 60000

/* One update of the file, made by a background job. */
struct change {
	struct ack_store *keeper; /* not for the job's thread */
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
	int said;                   /* the error that was last shown */
	int64_t started_wall_ms, looked_ms;
	size_t count, at;                         /* of those that wait; which is looked at next */
	struct saved_ack waiting[SAVED_ACKS_MAX]; /* of a session before, not found again yet */
	struct buf lines;                         /* as the file has them */
};

static const char not_kept[] = "acknowledgements are not kept";

/* --- the file, in a background job ----------------------------------------------------------------- */

static bool has_line(const char *lines, const char *line, size_t len)
{
	for (; *lines; lines += strcspn(lines, "\n") + 1)
		if (strncmp(lines, line, len) == 0)
			return true;
	return false;
}

/* Appends the lines of `from` that `without` has not. */
static void add_lines(struct buf *out, const char *from, const char *without)
{
	for (size_t len; *from; from += len) {
		len = strcspn(from, "\n") + 1;
		if (!has_line(without, from, len))
			buf_add(out, from, len);
	}
}

/* What is more than a file may have is not kept. */
static void cut(struct buf *text)
{
	char *end = text->data;

	for (size_t lines = 0; *end && lines <= SAVED_ACKS_MAX; lines++)
		end += strcspn(end, "\n") + 1;
	*end = '\0';
	text->len = (size_t)(end - text->data);
}

/* Appends the file's lines; a damaged one has none. */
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
	cut(&after);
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

/* --- what holds again ------------------------------------------------------------------------------ */

/* All that it may have been about is known, and nothing of it was found. */
static bool is_over(const struct ack_store *k, const struct saved_ack *a, int64_t now_ms)
{
	const struct deployment *d;
	size_t cursor = 0, known = 0;

	while ((d = model_next_deployment(k->app->model, &cursor))) {
		if (!saved_ack_may_concern(a, d))
			continue;
		if (d->complete_ms == 0 || now_ms - d->complete_ms < OVER_MS)
			return false;
		known++;
	}
	return known > 0;
}

static bool holds_again(const struct ack_store *k, const struct saved_ack *a)
{
	const struct model *m = k->app->model;
	const struct deployment *d;
	const struct node *member;
	struct buf line = BUF_INIT;
	size_t cursor = 0, first = 0;

	while ((d = model_next_deployment(m, &cursor)))
		if (saved_ack_still_applies(m, d, a, k->started_wall_ms))
			break;
	member = d ? model_next_member(m, d->id, &first) : NULL;
	if (!member)
		return false;
	saved_ack_format(a, &line);
	line.data[line.len - 1] = '\0';
	app_keep_ack(k->app, member->id, line.data);
	buf_free(&line);
	return true;
}

/* A few at a time: each goes through all that is wrong. */
static void look(struct ack_store *k, int64_t now_ms)
{
	size_t some = k->count < AT_ONCE ? k->count : AT_ONCE;

	while (some-- > 0) {
		const struct saved_ack *a;

		k->at = k->at > 0 && k->at <= k->count ? k->at - 1 : k->count - 1;
		a = &k->waiting[k->at];
		if (clock_wall_ms() >= a->until_wall_ms || is_over(k, a, now_ms) ||
		    holds_again(k, a))
			k->waiting[k->at] = k->waiting[--k->count];
	}
}

/* --- what has changed ------------------------------------------------------------------------------ */

/* A failed update leaves the file as it was, and the next save() repeats it. */
static void end_change(void *data)
{
	struct change *c = data;
	struct ack_store *k = c->keeper;

	k->job = NULL;
	k->error = c->error;
	if (c->error == 0) {
		buf_reset(&k->lines);
		buf_addstr(&k->lines, buf_str(&c->lines));
	}
	free_change(c);
}

static void start_change(struct ack_store *k, const char *lines)
{
	struct change *c = mem_alloc(sizeof(*c));

	c->keeper = k;
	memcpy(c->path, k->path, sizeof(c->path));
	add_lines(&c->added, lines, buf_str(&k->lines));
	add_lines(&c->removed, buf_str(&k->lines), lines);
	buf_addstr(&c->lines, lines);
	k->job = background_job_start(k->app->loop, write_change, end_change, c);
}

static void save(struct ack_store *k)
{
	struct buf lines = BUF_INIT;

	if (k->job)
		return;
	saved_acks_format(k->app->model, &lines);
	for (size_t i = 0; i < k->count; i++)
		saved_ack_format(&k->waiting[i], &lines);
	if (strcmp(buf_str(&lines), buf_str(&k->lines)) != 0)
		start_change(k, buf_str(&lines));
	buf_free(&lines);
}

/* Once, until it works again. */
static void say_trouble(struct ack_store *k)
{
	int error = k->error;

	if (error != 0 && error != k->said)
		app_say_trouble(k->app, not_kept, strerror(error));
	k->said = error;
}

void ack_store_tick(struct ack_store *k)
{
	int64_t now_ms = clock_mono_ms();

	if (!k || now_ms - k->looked_ms < LOOK_MS)
		return;
	k->looked_ms = now_ms;
	look(k, now_ms);
	save(k);
	say_trouble(k);
}

/* --- life ------------------------------------------------------------------------------------------ */

static void take_file(struct ack_store *k)
{
	if (access(k->path, F_OK) != 0 || read_lines(k->path, k->waiting, &k->count, &k->lines))
		return;
	k->count = 0;
	app_say_trouble(k->app,
			"earlier acknowledgements are not used, damaged or readable by others",
			k->path);
}

struct ack_store *ack_store_new(struct app *app, const char *targets)
{
	char folder[HISTORY_PATH_BYTES / 2], key[HISTORY_KEY_BYTES];
	struct buf err = BUF_INIT;
	struct ack_store *k;

	if (!state_dir(folder, sizeof(folder), &err)) {
		app_say_trouble(app, not_kept, buf_str(&err));
		buf_free(&err);
		return NULL;
	}
	k = mem_alloc(sizeof(*k));
	k->app = app;
	k->started_wall_ms = clock_wall_ms();
	snprintf(k->path, sizeof(k->path), "%s/%s.acks", folder, history_store_key(targets, key));
	take_file(k);
	return k;
}

void ack_store_free(struct ack_store *k)
{
	if (!k)
		return;
	if (background_job_wait(k->job, CLOSE_MS))
		save(k);
	background_job_cancel(k->job, CLOSE_MS, free_change);
	buf_free(&k->lines);
	free(k);
}
