#include "output/file_save.h"

#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/background_job.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "base/writer.h"

#define NAMES_MAX   1000 /* -2 to -1000: more are no accident */
#define STOP_WAIT_MS 1000

struct file_save {
	struct background_job *job;
	struct buf text;
	char path[SAVE_PATH_BYTES], name[SAVE_PATH_BYTES];
	int error;
	void (*done)(const char *path, int error, void *owner);
	void *owner;
};

/* --- names ------------------------------------------------------------------------------------------ */

bool file_save_expand_home(const char *path, char *out, size_t size)
{
	const char *home = getenv("HOME");
	bool of_home = strncmp(path, "~/", 2) == 0 && home != NULL;
	int len = snprintf(out, size, "%s%s", of_home ? home : "", of_home ? path + 1 : path);
	return len >= 0 && (size_t)len < size;
}

static bool is_plain(char c)
{
	return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '.' ||
	       c == '-' || c == '_';
}

void file_save_name(const char *deployment, int64_t wall_ms, const char *ending, char *out, size_t size)
{
	char name[41], iso[CLOCK_ISO_BYTES], stamp[CLOCK_ISO_BYTES];
	size_t len = 0, at = 0;
	/* A name is a server's word: it must not lead to another folder. */
	for (const char *p = deployment; *p != '\0' && len + 1 < sizeof(name); p++)
		name[len++] = is_plain(*p) ? *p : '-';
	name[len] = '\0';
	/* 2026-11-21T12:31:07.120Z */
	clock_format_iso(wall_ms, iso);
	for (const char *p = iso; *p != '\0' && *p != '.'; p++)
		if (*p != '-' && *p != ':')
			stamp[at++] = *p;
	stamp[at] = '\0';
	snprintf(out, size, "redoubt-%s-%sZ.%s", name, stamp, ending);
}

/* The n-th name: before the ending, if there is one. */
static bool numbered(const char *path, int n, char *out, size_t size)
{
	const char *slash = strrchr(path, '/');
	const char *dot = strrchr(slash != NULL ? slash : path, '.');
	const char *base = slash != NULL ? slash + 1 : path;
	size_t stem = dot != NULL && dot > base ? (size_t)(dot - path) : strlen(path);
	int len = n == 1 ? snprintf(out, size, "%s", path)
			 : snprintf(out, size, "%.*s-%d%s", (int)stem, path, n, path + stem);
	return len >= 0 && (size_t)len < size;
}

/* A folder gets the usual name in it. */
static bool resolve(struct file_save *s)
{
	struct stat st;
	size_t len = strlen(s->path);
	if (len == 0) {
		memcpy(s->path, s->name, sizeof(s->path));
		return true;
	}
	if (stat(s->path, &st) != 0 || !S_ISDIR(st.st_mode))
		return true;
	int added = snprintf(s->path + len, sizeof(s->path) - len, "%s%s",
			     s->path[len - 1] == '/' ? "" : "/", s->name);
	return added >= 0 && (size_t)added < sizeof(s->path) - len;
}

/* --- the thread --------------------------------------------------------------------------------------- */

/* Returns a descriptor, or -1 with errno; path becomes the name that was free. */
static int create(struct file_save *s)
{
	char path[SAVE_PATH_BYTES];
	for (int n = 1; n <= NAMES_MAX; n++) {
		if (!numbered(s->path, n, path, sizeof(path))) {
			errno = ENAMETOOLONG;
			return -1;
		}
		int fd = open(path, O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC | O_NOCTTY, 0600);
		if (fd >= 0) {
			memcpy(s->path, path, sizeof(path));
			return fd;
		}
		if (errno != EEXIST)
			return -1;
	}
	return -1;
}

static int write_text(int fd, const struct buf *text)
{
	size_t done;
	int error = writer_put(fd, text, &done);
	if (error != 0)
		return error;
	/* A full disk or a quota may show only here. */
	return fsync(fd) == 0 || errno == EINVAL ? 0 : errno;
}

static int save(struct file_save *s, const struct buf *text)
{
	if (!resolve(s))
		return ENAMETOOLONG;
	int fd = create(s);
	if (fd < 0)
		return errno;
	int error = write_text(fd, text);
	if (close(fd) != 0 && error == 0)
		error = errno;
	/* Half a file would be taken for a whole one. */
	if (error != 0)
		unlink(s->path);
	return error;
}

static void write_file(void *data)
{
	struct file_save *s = data;
	s->error = save(s, &s->text);
	buf_free(&s->text);
}

/* --- the loop ----------------------------------------------------------------------------------------- */

static void on_finished(void *data)
{
	struct file_save *s = data;
	s->done(s->path, s->error, s->owner);
	free(s);
}

struct file_save *file_save_start(struct ev_loop *loop, struct buf *text, const char *path,
				  const char *name,
				  void (*done)(const char *path, int error, void *owner), void *owner)
{
	struct file_save *s = mem_alloc(sizeof(*s));
	*s = (struct file_save){ .text = *text, .done = done, .owner = owner };
	text_format(s->name, sizeof(s->name), "%s", name);
	text_format(s->path, sizeof(s->path), "%s", path != NULL ? path : "");
	*text = (struct buf)BUF_INIT;
	s->job = background_job_start(loop, write_file, on_finished, s);
	return s;
}

void file_save_stop(struct file_save *s)
{
	if (s != NULL)
		background_job_cancel(s->job, STOP_WAIT_MS, free);
}
