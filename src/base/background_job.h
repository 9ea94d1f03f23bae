/* Runs blocking work, such as file system calls, in a thread and reports its end in the event loop. Each job has its own
 * thread, so a job that hangs delays no other job. Call all functions from the loop's thread. */
#ifndef BASE_BACKGROUND_JOB_H
#define BASE_BACKGROUND_JOB_H

#include <stdbool.h>

struct background_job;
struct ev_loop;

typedef void background_fn(void *data);

/* Calls work(data) in a new thread, and later done(data) in the loop. The job is freed just before `done` is called. Until
 * then the loop must not use the parts of `data` that `work` uses. Never returns NULL: if no thread can be started, `work`
 * runs in the calling thread. */
struct background_job *background_job_start(struct ev_loop *loop, background_fn *work,
					    background_fn *done, void *data);

/* Waits up to timeout_ms for the work. If it ends in that time, calls `done` and returns true; otherwise the job continues.
 * This blocks, so use it only after the loop has stopped. A NULL job returns true. */
bool background_job_wait(struct background_job *job, int timeout_ms);

/* Gives the job up: `done` is never called, and the loop may be destroyed. The work itself cannot be interrupted. Waits up to
 * timeout_ms for it, and returns true if it has ended. release(data) is called once the work has ended, either here or later
 * in the job's thread. `job` and `release` may be NULL. */
bool background_job_cancel(struct background_job *job, int timeout_ms, background_fn *release);

#endif
