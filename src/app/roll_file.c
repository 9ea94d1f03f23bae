#include "config.h"

#include "app/roll_file.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "app/archive.h"
#include "base/file.h"
#include "base/mem.h"
#include "base/state_folder.h"
#include "base/text.h"
#include "base/writer.h"
#include "model/roll_goal.h"

#define FILE_BYTES (64 << 20)
#define CLOSE_MS   1000
#define ENDING     ".roll"

enum change { APPEND, REPLACE, REMOVE };

/* The writer thread owns this; the loop reads it only between jobs. */
struct disk {
	char path[ARCHIVE_PATH_BYTES];
	struct buf text; /* after the last job */
	bool is_missing;
	int error;
};

struct job {
	struct writer_job job;
	enum change change;
};

struct roll_file {
	struct writer *writer;
	struct disk *disk;
	struct buf known;  /* the text as far as the model has it */
	struct buf sent;   /* with the job on its way */
	struct buf unsent; /* for the next one */
	enum change sent_change, change;
	bool has_job;
	int error;
};

/* --- finding -------------------------------------------------------------------------------------- */

static bool read_text(const char *path, struct buf *text)
{
	struct stat st;

	buf_free(text);
	return file_read(path, FILE_BYTES, text, &st) && file_is_private(path, &st);
}

static bool is_of(const struct model *m, const struct deployment *d, const char *text,
		  int64_t wall_ms)
{
	struct roll_goal *g = roll_goal_parse(text);
	bool counts = g && !roll_goal_is_past(g, wall_ms);
	const struct node *n = NULL;
	size_t cursor = 0;

	while (counts && (n = model_next_member(m, d->id, &cursor)) && !roll_mark_of(g, n))
		;
	roll_goal_free(g);
	return n;
}

/* Two sections of a configuration file may have the same addresses, so a file's name begins with the key of its section. */
static char *section_key(const struct deployment *d, char out[static ARCHIVE_KEY_BYTES])
{
	return archive_key(d->named ? d->name : "", out);
}

static bool is_candidate(const char *name, const char *key)
{
	const char *dot = strrchr(name, '.');

	return dot && strcmp(dot, ENDING) == 0 && strncmp(name, key, strlen(key)) == 0;
}

static bool find(const struct model *m, const struct deployment *d, const char *folder,
		 int64_t wall_ms, struct disk *out)
{
	char key[ARCHIVE_KEY_BYTES];
	DIR *dir = opendir(folder);
	const struct dirent *entry;
	bool found = false;

	section_key(d, key);
	while (dir && !found && (entry = readdir(dir))) {
		text_format(out->path, sizeof(out->path), "%s/%s", folder, entry->d_name);
		found = is_candidate(entry->d_name, key) && read_text(out->path, &out->text) &&
			is_of(m, d, buf_str(&out->text), wall_ms);
	}
	if (dir)
		closedir(dir);
	if (!found)
		buf_free(&out->text);
	return found;
}

/* Two sessions that begin a plan at the same time come to the same name. */
static void name_new(const struct model *m, const struct deployment *d, const char *folder,
		     struct disk *out)
{
	char least[ROLL_KEY_BYTES] = "", key[ROLL_KEY_BYTES];
	char section[ARCHIVE_KEY_BYTES], member[ARCHIVE_KEY_BYTES];
	const struct node *n;
	size_t cursor = 0;

	while ((n = model_next_member(m, d->id, &cursor)))
		if (strcmp(roll_key(n, key), least) < 0 || least[0] == '\0')
			text_format(least, sizeof(least), "%s", key);
	text_format(out->path, sizeof(out->path), "%s/%s-%s" ENDING, folder,
		    section_key(d, section), archive_key(least, member));
}

bool roll_file_read(const struct model *m, const struct deployment *d, int64_t wall_ms,
		    struct buf *text)
{
	char folder[ARCHIVE_PATH_BYTES / 2];
	struct disk disk = {.text = BUF_INIT};
	bool found =
	    state_folder_path(folder, sizeof(folder)) && find(m, d, folder, wall_ms, &disk);

	buf_addstr(text, buf_str(&disk.text));
	buf_free(&disk.text);
	return found;
}

/* --- in the writer's thread: each returns errno --------------------------------------------------- */

static int put(const char *path, int flags, const struct buf *data)
{
	int fd = open(path, O_WRONLY | O_CLOEXEC | O_NOFOLLOW | flags, 0600), error;
	size_t done;

	if (fd < 0)
		return errno;
	error = writer_put(fd, data, &done);
	return close(fd) != 0 && error == 0 ? errno : error;
}

static int replace(const char *path, const struct buf *data)
{
	char made[ARCHIVE_PATH_BYTES + 20];
	int error;

	text_format(made, sizeof(made), "%s.%ld", path, (long)getpid());
	error = put(made, O_CREAT | O_TRUNC, data);
	if (error == 0 && rename(made, path) != 0)
		error = errno;
	if (error != 0)
		unlink(made);
	return error;
}

static void write_job(void *owner, struct writer_job *job)
{
	struct disk *disk = owner;
	enum change change = ((struct job *)(void *)job)->change;
	struct stat st;

	if (change == REMOVE)
		disk->error = unlink(disk->path) != 0 && errno != ENOENT ? errno : 0;
	else if (change == REPLACE)
		disk->error = replace(disk->path, &job->data);
	else
		disk->error = job->data.len > 0 ? put(disk->path, O_APPEND, &job->data) : 0;
	disk->is_missing = stat(disk->path, &st) != 0 && errno == ENOENT;
	if (!read_text(disk->path, &disk->text))
		buf_free(&disk->text);
}

static void free_disk(void *owner)
{
	struct disk *disk = owner;

	buf_free(&disk->text);
	free(disk);
}

static const struct writer_kind kind = {
    .queue_bytes = FILE_BYTES, .write = write_job, .free_file = free_disk};

/* --- in the loop ---------------------------------------------------------------------------------- */

struct roll_file *roll_file_open(const struct model *m, const struct deployment *d, int64_t wall_ms,
				 struct buf *text, struct buf *err)
{
	char folder[ARCHIVE_PATH_BYTES / 2];
	struct roll_file *f;

	if (!state_folder(folder, sizeof(folder), err))
		return NULL;
	f = mem_alloc(sizeof(*f));
	f->disk = mem_alloc(sizeof(*f->disk));
	if (!find(m, d, folder, wall_ms, f->disk))
		name_new(m, d, folder, f->disk);
	buf_addstr(text, buf_str(&f->disk->text));
	f->writer = writer_start(&kind, f->disk);
	if (f->writer) {
		buf_addstr(&f->known, buf_str(text));
		return f;
	}
	buf_addstr(err, "no thread could be started");
	free_disk(f->disk);
	free(f);
	return NULL;
}

static void start_job(struct roll_file *f)
{
	struct job *job = mem_alloc(sizeof(*job));

	buf_addstr(&job->job.data, buf_str(&f->unsent));
	job->change = f->sent_change = f->change;
	buf_free(&f->sent);
	f->sent = f->unsent;
	f->unsent = (struct buf)BUF_INIT;
	f->change = APPEND;
	f->has_job = writer_add(f->writer, &job->job);
}

void roll_file_begin(struct roll_file *f)
{
	f->change = REPLACE;
	buf_reset(&f->unsent);
	buf_addstr(&f->unsent, ROLL_FILE_HEAD);
}

void roll_file_add(struct roll_file *f, const char *lines)
{
	buf_addstr(&f->unsent, lines);
}

void roll_file_remove(struct roll_file *f)
{
	f->change = REMOVE;
	buf_reset(&f->unsent);
}

static bool begins_with(const char *text, const struct buf *start)
{
	return strncmp(text, buf_str(start), start->len) == 0;
}

/* Our own lines come again only where another session's stand between them. */
static void take_news(struct roll_file *f, struct buf *lines)
{
	const char *text = buf_str(&f->disk->text), *last = strrchr(text, '\n');
	size_t whole = last ? (size_t)(last - text) + 1 : 0, from;

	if (f->sent_change != APPEND)
		buf_reset(&f->known);
	if (f->disk->is_missing && f->known.len > 0)
		buf_addstr(lines, ROLL_LINE_END);
	from = begins_with(text, &f->known) ? f->known.len : 0;
	if (begins_with(text + from, &f->sent))
		from += f->sent.len;
	if (whole > from)
		buf_add(lines, text + from, whole - from);
	buf_reset(&f->known);
	buf_add(&f->known, text, whole);
}

void roll_file_follow(struct roll_file *f, struct buf *lines)
{
	if (f->has_job && writer_is_behind(f->writer))
		return;
	if (f->has_job && (f->sent.len > 0 || f->sent_change != APPEND))
		f->error = f->disk->error;
	if (f->has_job && f->change == APPEND)
		take_news(f, lines);
	start_job(f);
}

int roll_file_error(const struct roll_file *f)
{
	return f->error;
}

void roll_file_close(struct roll_file *f)
{
	if (!f)
		return;
	start_job(f);
	writer_finish(f->writer, CLOSE_MS);
	writer_free(f->writer);
	buf_free(&f->known);
	buf_free(&f->sent);
	free(f);
}
