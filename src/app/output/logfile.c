#include "app/output/logfile.h"

#include <errno.h>
#include <fcntl.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/writer.h"

struct logfile {
	struct writer *writer;
	int fd;
	bool owns_fd;
	bool is_shared;
	gid_t group;
	atomic_int error;       /* errno of the last write; 0 well */
	atomic_int first_error;
	atomic_size_t lost;     /* lines */
	bool half_a_line;       /* stands at the end of the file */
	char *path;             /* owned; NULL: a descriptor that was given */
};

struct log_job {
	struct writer_job job;
	bool reopen;            /* and nothing to write */
};

static size_t lines_in(const char *data, size_t len)
{
	size_t lines = 0;
	for (size_t i = 0; i < len; i++)
		lines += data[i] == '\n';
	return lines;
}

/* The rest of it is lost: what comes next begins a line of its own. */
static int end_half_a_line(struct logfile *l)
{
	char end[] = "\n";
	const struct buf newline = { .data = end, .len = 1 };
	size_t done;
	int error = l->half_a_line ? writer_put(l->fd, &newline, &done) : 0;
	l->half_a_line = error != 0;
	return error;
}

static int open_path(const char *path)
{
	/* A FIFO that nobody reads is refused, and not waited for. */
	return open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC | O_NOCTTY | O_NONBLOCK, 0600);
}

/* Of a session before, whose disk was full to the end. */
static bool ends_in_half_a_line(int fd, const char *path)
{
	struct stat st;
	char last = '\n';
	bool may_be = fstat(fd, &st) == 0 && S_ISREG(st.st_mode) && st.st_size > 0;
	int reading = may_be ? open(path, O_RDONLY | O_CLOEXEC) : -1;
	if (reading < 0)
		return false;
	bool known = pread(reading, &last, 1, st.st_size - 1) == 1;
	close(reading);
	return known && last != '\n';
}

void logfile_share(struct logfile *l, gid_t group)
{
	struct stat st;
	l->is_shared = true;
	l->group = group;
	/* Any other mode is the administrator's choice. */
	if (fstat(l->fd, &st) == 0 && S_ISREG(st.st_mode) && (st.st_mode & 0777) == 0600 &&
	    fchown(l->fd, (uid_t)-1, group) == 0)
		fchmod(l->fd, 0640);
}

/* Where that is not possible the lines go on into the old one: better there than lost. */
static void open_anew(struct logfile *l)
{
	int fd = open_path(l->path);
	l->error = fd < 0 ? errno : 0;
	if (fd < 0) {
		fprintf(stderr, "redoubt: --log: could not be reopened: %s\n", strerror(l->error));
		return;
	}
	close(l->fd);
	l->fd = fd;
	l->half_a_line = ends_in_half_a_line(fd, l->path);
	if (l->is_shared)
		logfile_share(l, l->group);
}

static void write_lines(void *file, struct writer_job *job)
{
	struct logfile *l = file;
	if (((struct log_job *)job)->reopen) {
		open_anew(l);
		return;
	}
	size_t done = 0;
	int error = end_half_a_line(l);
	if (error == 0)
		error = writer_put(l->fd, &job->data, &done);
	if (done > 0)
		l->half_a_line = job->data.data[done - 1] != '\n';
	l->error = error;
	if (l->first_error == 0)
		l->first_error = error;
	l->lost += lines_in(job->data.data + done, job->data.len - done);
}

static void logfile_destroy(void *file)
{
	struct logfile *l = file;
	if (l->owns_fd)
		close(l->fd);
	free(l->path);
	free(l);
}

static const struct writer_kind log_kind = { .queue_bytes = LOGFILE_QUEUE_BYTES,
					     .write = write_lines,
					     .free_file = logfile_destroy };

struct logfile *logfile_open_fd(int fd)
{
	struct logfile *l = mem_alloc(sizeof(*l));
	l->fd = fd;
	l->writer = writer_start(&log_kind, l);
	if (l->writer != NULL)
		return l;
	free(l);
	return NULL;
}

struct logfile *logfile_open(const char *path, struct buf *err)
{
	int fd = open_path(path);
	if (fd < 0) {
		buf_addf(err, "%s", errno == ENXIO ? "it has no reader" : strerror(errno));
		return NULL;
	}
	struct logfile *l = logfile_open_fd(fd);
	if (l == NULL) {
		buf_addstr(err, "no thread could be started");
		close(fd);
		return NULL;
	}
	l->owns_fd = true;
	l->half_a_line = ends_in_half_a_line(fd, path);
	l->path = mem_strdup(path);
	return l;
}

void logfile_add(struct logfile *l, const char *data, size_t len)
{
	struct log_job *job = mem_alloc(sizeof(*job));
	buf_add(&job->job.data, data, len);
	if (!writer_add(l->writer, &job->job))
		l->lost += lines_in(data, len);
}

void logfile_reopen(struct logfile *l)
{
	struct log_job *job = mem_alloc(sizeof(*job));
	job->reopen = true;
	writer_add(l->writer, &job->job);
}

bool logfile_fails(struct logfile *l)
{
	return l->error != 0;
}

bool logfile_trouble(struct logfile *l, char *out, size_t size)
{
	int error = l->error;
	size_t lost = l->lost;
	if (error != 0)
		snprintf(out, size, "log: %s", strerror(error));
	else if (lost > 0)
		snprintf(out, size, "log: %zu line%s lost", lost, lost == 1 ? "" : "s");
	return error != 0 || lost > 0;
}

bool logfile_losses(struct logfile *l, struct logfile_losses *out)
{
	*out = (struct logfile_losses){ .error = l->first_error, .lines = l->lost };
	return out->error != 0 || out->lines > 0;
}

void logfile_close(struct logfile *l, int timeout_ms, struct logfile_losses *losses)
{
	if (l == NULL)
		return;
	bool finished = writer_finish(l->writer, timeout_ms);
	if (losses != NULL) {
		logfile_losses(l, losses);
		losses->unread = !finished;
	}
	writer_free(l->writer);
}
