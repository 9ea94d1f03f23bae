#include "base/background_job.h"

#include <ev.h>
#include <stdlib.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/thread.h"

struct background_job {
	struct ev_loop *loop;
	ev_async wakeup;
	background_fn *work, *done;
	void *data;
	pthread_mutex_t lock; /* guards the members below */
	pthread_cond_t ended;
	bool has_ended;
	bool is_cancelled; /* while the work ran, so the thread frees the job */
	background_fn *release;
};

/* Frees the job, and then passes its data to `last`, which may be NULL. */
static void finish(struct background_job *job, background_fn *last)
{
	void *data = job->data;

	pthread_cond_destroy(&job->ended);
	pthread_mutex_destroy(&job->lock);
	free(job);
	if (last)
		last(data);
}

static void *run(void *arg)
{
	struct background_job *job = arg;
	bool is_cancelled;

	job->work(job->data);
	pthread_mutex_lock(&job->lock);
	job->has_ended = true;
	is_cancelled = job->is_cancelled;
	if (!is_cancelled)
		ev_async_send(job->loop, &job->wakeup);
	pthread_cond_signal(&job->ended);
	pthread_mutex_unlock(&job->lock);
	if (is_cancelled)
		finish(job, job->release);
	return NULL;
}

/* The caller holds the lock. */
static bool ends_within(struct background_job *job, int timeout_ms)
{
	struct timespec until = clock_mono_in(timeout_ms);

	while (!job->has_ended && timeout_ms > 0 &&
	       pthread_cond_timedwait(&job->ended, &job->lock, &until) == 0)
		;
	return job->has_ended;
}

bool background_job_wait(struct background_job *job, int timeout_ms)
{
	bool has_ended;

	if (!job)
		return true;
	pthread_mutex_lock(&job->lock);
	has_ended = ends_within(job, timeout_ms);
	pthread_mutex_unlock(&job->lock);
	if (has_ended) {
		ev_async_stop(job->loop, &job->wakeup);
		finish(job, job->done);
	}
	return has_ended;
}

static void on_wakeup(struct ev_loop *loop, ev_async *w, int events)
{
	(void)loop, (void)events;
	background_job_wait(w->data, 0);
}

struct background_job *background_job_start(struct ev_loop *loop, background_fn *work,
					    background_fn *done, void *data)
{
	struct background_job *job = mem_alloc(sizeof(*job));

	job->loop = loop;
	job->work = work;
	job->done = done;
	job->data = data;
	pthread_mutex_init(&job->lock, NULL);
	thread_cond_init(&job->ended);
	ev_async_init(&job->wakeup, on_wakeup);
	job->wakeup.data = job;
	ev_async_start(loop, &job->wakeup);
	if (!thread_start(NULL, 0, run, job))
		run(job);
	return job; /* NOLINT(clang-analyzer-unix.Malloc): run() frees only a cancelled job */
}

bool background_job_cancel(struct background_job *job, int timeout_ms, background_fn *release)
{
	bool has_ended;

	if (!job)
		return true;
	pthread_mutex_lock(&job->lock);
	has_ended = ends_within(job, timeout_ms);
	ev_async_stop(job->loop, &job->wakeup);
	job->is_cancelled = !has_ended;
	job->release = release;
	pthread_mutex_unlock(&job->lock);
	if (has_ended)
		finish(job, release);
	return has_ended;
}
