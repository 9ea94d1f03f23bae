#include "config.h"

#include "app/ack_keeper.h"

#include <errno.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "app/app.h"
#include "app/app_actions.h"
#include "app/archive.h"
#include "base/clock.h"
#include "base/file.h"
#include "base/mem.h"
#include "base/state_folder.h"
#include "base/writer.h"
#include "headline/kept_acks.h"

#define LOOK_MS    1000
#define AT_ONCE    20
#define CLOSE_MS   1000
#define FILE_BYTES 1000000
/* After so long with nothing of it, it is over. */
#define OVER_MS 60000

struct ack_file {
	char path[ARCHIVE_PATH_BYTES];
	atomic_int error; /* errno of the last change; 0: it is written */
};

struct ack_keeper {
	struct app *app;
	struct writer *writer;
	struct ack_file *file; /* the writer's */
	int said;              /* its error that the operator knows of */
	int64_t started_wall_ms, looked_ms;
	size_t count, at;                       /* of those that wait; which is looked at next */
	struct kept_ack waiting[KEPT_ACKS_MAX]; /* of a session before, not found again yet */
	struct buf lines;                       /* as the file has them */
	struct buf next; /* as it will, if the change on its way is written */
	bool is_changing;
};

static const char not_kept[] = "acknowledgements are not kept";

/* --- the file, in a thread of its own -------------------------------------------------------------- */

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

/* Returns errno. */
static int put(const char *path, const struct buf *data)
{
	char made[ARCHIVE_PATH_BYTES + 20];
	size_t done;
	int fd, error;

	snprintf(made, sizeof(made), "%s.%ld", path, (long)getpid());
	fd = open(made, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC | O_NOFOLLOW, 0600);
	if (fd < 0)
		return errno;
	error = writer_put(fd, data, &done);
	if (close(fd) != 0 && error == 0)
		error = errno;
	if (error == 0 && rename(made, path) != 0)
		error = errno;
	if (error != 0)
		unlink(made);
	return error;
}

/* What is more than a file may have is not kept. */
static void cut(struct buf *text)
{
	char *end = text->data;

	for (size_t lines = 0; *end && lines <= KEPT_ACKS_MAX; lines++)
		end += strcspn(end, "\n") + 1;
	*end = '\0';
	text->len = (size_t)(end - text->data);
}

/* Appends the file's lines; a damaged one has none. */
static bool read_lines(const char *path, struct kept_ack *acks, size_t *count, struct buf *out)
{
	struct buf text = BUF_INIT;
	struct stat st;
	bool ok = file_read(path, FILE_BYTES, &text, &st) && file_is_private(path, &st) &&
		  strlen(buf_str(&text)) == text.len &&
		  kept_acks_parse(buf_str(&text), acks, count);

	if (ok)
		buf_addstr(out, buf_str(&text) + strlen(KEPT_ACKS_HEAD));
	buf_free(&text);
	return ok;
}

/* The job's data are two strings: lines to add, and lines that go. */
static void write_change(void *owner, struct writer_job *job)
{
	struct ack_file *file = owner;
	const char *more = job->data.data, *gone = more + strlen(more) + 1;
	struct kept_ack *acks = mem_alloc(KEPT_ACKS_MAX * sizeof(*acks));
	struct buf before = BUF_INIT, after = BUF_INIT;
	size_t count;

	read_lines(file->path, acks, &count, &before);
	buf_addstr(&after, KEPT_ACKS_HEAD);
	add_lines(&after, buf_str(&before), gone);
	add_lines(&after, more, buf_str(&before));
	cut(&after);
	if (after.len > strlen(KEPT_ACKS_HEAD))
		file->error = put(file->path, &after);
	else
		file->error = unlink(file->path) != 0 && errno != ENOENT ? errno : 0;
	buf_free(&before);
	buf_free(&after);
	free(acks);
}

static const struct writer_kind kind = {
    .queue_bytes = FILE_BYTES, .write = write_change, .free_file = free};

/* --- what holds again ------------------------------------------------------------------------------ */

/* All that it may have been about is known, and nothing of it was found. */
static bool is_over(const struct ack_keeper *k, const struct kept_ack *a, int64_t now_ms)
{
	const struct deployment *d;
	size_t cursor = 0, known = 0;

	while ((d = model_next_deployment(k->app->model, &cursor))) {
		if (!kept_ack_may_concern(a, d))
			continue;
		if (d->complete_ms == 0 || now_ms - d->complete_ms < OVER_MS)
			return false;
		known++;
	}
	return known > 0;
}

static bool holds_again(const struct ack_keeper *k, const struct kept_ack *a)
{
	const struct model *m = k->app->model;
	const struct deployment *d;
	const struct node *member;
	struct buf line = BUF_INIT;
	size_t cursor = 0, first = 0;

	while ((d = model_next_deployment(m, &cursor)))
		if (kept_ack_holds(m, d, a, k->started_wall_ms))
			break;
	member = d ? model_next_member(m, d->id, &first) : NULL;
	if (!member)
		return false;
	kept_ack_format(a, &line);
	line.data[line.len - 1] = '\0';
	app_keep_ack(k->app, member->id, line.data);
	buf_free(&line);
	return true;
}

/* A few at a time: each goes through all that is wrong. */
static void look(struct ack_keeper *k, int64_t now_ms)
{
	size_t some = k->count < AT_ONCE ? k->count : AT_ONCE;

	while (some-- > 0) {
		const struct kept_ack *a;

		k->at = k->at > 0 && k->at <= k->count ? k->at - 1 : k->count - 1;
		a = &k->waiting[k->at];
		if (clock_wall_ms() >= a->until_wall_ms || is_over(k, a, now_ms) ||
		    holds_again(k, a))
			k->waiting[k->at] = k->waiting[--k->count];
	}
}

/* --- what has changed ------------------------------------------------------------------------------ */

/* Takes the lines. A change that is not written leaves the file as it was, and is made again. */
static void change(struct ack_keeper *k, struct buf *lines)
{
	struct writer_job *job = mem_alloc(sizeof(*job));

	add_lines(&job->data, buf_str(lines), buf_str(&k->lines));
	buf_addch(&job->data, '\0');
	add_lines(&job->data, buf_str(&k->lines), buf_str(lines));
	k->is_changing = writer_add(k->writer, job);
	buf_free(&k->next);
	k->next = *lines;
	*lines = (struct buf)BUF_INIT;
}

/* False: one is still on its way. */
static bool end_change(struct ack_keeper *k)
{
	struct buf before = k->lines;

	if (k->is_changing && writer_is_behind(k->writer))
		return false;
	if (k->is_changing && k->file->error == 0) {
		k->lines = k->next;
		k->next = before;
	}
	k->is_changing = false;
	return true;
}

static void save(struct ack_keeper *k)
{
	struct buf lines = BUF_INIT;

	if (!end_change(k))
		return;
	kept_acks_format(k->app->model, &lines);
	for (size_t i = 0; i < k->count; i++)
		kept_ack_format(&k->waiting[i], &lines);
	if (strcmp(buf_str(&lines), buf_str(&k->lines)) != 0)
		change(k, &lines);
	buf_free(&lines);
}

/* Once, until it works again. */
static void say_trouble(struct ack_keeper *k)
{
	int error = k->file->error;

	if (error != 0 && error != k->said)
		app_say_trouble(k->app, not_kept, strerror(error));
	k->said = error;
}

void ack_keeper_tick(struct ack_keeper *k)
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

static void take_file(struct ack_keeper *k)
{
	if (access(k->file->path, F_OK) != 0 ||
	    read_lines(k->file->path, k->waiting, &k->count, &k->lines))
		return;
	k->count = 0;
	app_say_trouble(k->app,
			"earlier acknowledgements are not used, damaged or readable by others",
			k->file->path);
}

static struct ack_file *find_file(const char *targets, struct buf *err)
{
	char folder[ARCHIVE_PATH_BYTES / 2], key[ARCHIVE_KEY_BYTES];
	struct ack_file *file;

	if (!state_folder(folder, sizeof(folder), err))
		return NULL;
	file = mem_alloc(sizeof(*file));
	snprintf(file->path, sizeof(file->path), "%s/%s.acks", folder, archive_key(targets, key));
	return file;
}

struct ack_keeper *ack_keeper_new(struct app *app, const char *targets)
{
	struct buf err = BUF_INIT;
	struct ack_file *file = find_file(targets, &err);
	struct writer *writer = file ? writer_start(&kind, file) : NULL;
	struct ack_keeper *k = NULL;

	if (writer) {
		k = mem_alloc(sizeof(*k));
		k->app = app;
		k->writer = writer;
		k->file = file;
		k->started_wall_ms = clock_wall_ms();
		take_file(k);
	} else {
		app_say_trouble(app, not_kept, file ? "no thread could be started" : buf_str(&err));
		free(file);
	}
	buf_free(&err);
	return k;
}

void ack_keeper_free(struct ack_keeper *k)
{
	if (!k)
		return;
	writer_finish(k->writer, CLOSE_MS);
	save(k);
	writer_finish(k->writer, CLOSE_MS);
	writer_free(k->writer);
	buf_free(&k->lines);
	buf_free(&k->next);
	free(k);
}
