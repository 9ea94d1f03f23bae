#include "base/writer.h"

#include <errno.h>
#include <poll.h>
#include <pthread.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/thread.h"

struct writer {
	const struct writer_kind *kind;
	void *file;
	pthread_t thread;
	pthread_mutex_t lock;
	pthread_cond_t work, idle;
	/* guarded by lock */
	struct writer_job *first, **last;
	size_t queued_bytes;
	bool writing;
	bool closing;
	bool detached; /* writer_free did not wait, so the thread frees the writer */
};

static void free_job(struct writer_job *job)
{
	buf_free(&job->data);
	free(job);
}

static void destroy(struct writer *w)
{
	while (w->first) {
		struct writer_job *job = w->first;

		w->first = job->next;
		free_job(job);
	}
	pthread_mutex_destroy(&w->lock);
	pthread_cond_destroy(&w->work);
	pthread_cond_destroy(&w->idle);
	free(w);
}

/* The caller of the next four functions must hold the lock. */
static bool has_pending_jobs(const struct writer *w)
{
	return w->first || w->writing;
}

static void push(struct writer *w, struct writer_job *job)
{
	job->next = NULL;
	*w->last = job;
	w->last = &job->next;
	w->queued_bytes += job->data.len;
}

static struct writer_job *pop(struct writer *w)
{
	struct writer_job *job = w->first;

	w->first = job->next;
	if (!w->first)
		w->last = &w->first;
	w->queued_bytes -= job->data.len;
	return job;
}

static void write_next(struct writer *w)
{
	struct writer_job *job = pop(w);

	w->writing = true;
	pthread_mutex_unlock(&w->lock);
	w->kind->write(w->file, job);
	free_job(job);
	pthread_mutex_lock(&w->lock);
	w->writing = false;
	if (!w->first)
		pthread_cond_signal(&w->idle);
}

static void *run(void *arg)
{
	struct writer *w = arg;

	pthread_mutex_lock(&w->lock);
	while (!w->closing) {
		if (w->first)
			write_next(w);
		else
			pthread_cond_wait(&w->work, &w->lock);
	}

	bool detached = w->detached;

	pthread_mutex_unlock(&w->lock);
	if (detached) {
		w->kind->free_file(w->file);
		destroy(w);
	}
	return NULL;
}

struct writer *writer_start(const struct writer_kind *kind, void *file)
{
	struct writer *w = mem_alloc(sizeof(*w));

	w->kind = kind;
	w->file = file;
	w->last = &w->first;
	pthread_mutex_init(&w->lock, NULL);
	pthread_cond_init(&w->work, NULL);
	thread_cond_init(&w->idle);
	if (thread_start(&w->thread, 0, run, w))
		return w;
	destroy(w);
	return NULL;
}

bool writer_add(struct writer *w, struct writer_job *job)
{
	pthread_mutex_lock(&w->lock);

	bool fits = !w->first || w->queued_bytes + job->data.len <= w->kind->queue_bytes;

	if (fits) {
		push(w, job);
		pthread_cond_signal(&w->work);
	}
	pthread_mutex_unlock(&w->lock);
	if (!fits)
		free_job(job);
	return fits;
}

bool writer_is_behind(struct writer *w)
{
	pthread_mutex_lock(&w->lock);

	bool pending = has_pending_jobs(w);

	pthread_mutex_unlock(&w->lock);
	return pending;
}

bool writer_finish(struct writer *w, int timeout_ms)
{
	struct timespec until = clock_mono_in(timeout_ms);

	pthread_mutex_lock(&w->lock);
	while (has_pending_jobs(w) && pthread_cond_timedwait(&w->idle, &w->lock, &until) == 0)
		;

	bool finished = !has_pending_jobs(w);

	pthread_mutex_unlock(&w->lock);
	return finished;
}

void writer_free(struct writer *w)
{
	pthread_mutex_lock(&w->lock);

	/* Copy the handle now: the thread may free w as soon as the lock is released. */
	pthread_t thread = w->thread;
	bool detached = has_pending_jobs(w);

	w->detached = detached;
	w->closing = true;
	pthread_cond_signal(&w->work);
	pthread_mutex_unlock(&w->lock);
	if (detached) {
		pthread_detach(thread);
		return;
	}
	pthread_join(thread, NULL);
	w->kind->free_file(w->file);
	destroy(w);
}

/* Needed for an inherited non-blocking pipe with a slow reader. The writer thread may block. */
static void wait_until_writable(int fd)
{
	struct pollfd room = {.fd = fd, .events = POLLOUT};

	poll(&room, 1, -1);
}

int writer_put(int fd, const struct buf *data, size_t *done)
{
	*done = 0;
	while (*done < data->len) {
		ssize_t n = write(fd, data->data + *done, data->len - *done);

		if (n >= 0)
			*done += (size_t)n;
		else if (errno == EAGAIN)
			wait_until_writable(fd);
		else if (errno != EINTR)
			return errno;
	}
	return 0;
}
