/* Runs blocking work, such as file system calls, in a thread and reports its end in the event loop.
 * Each job has its own thread, so a job that hangs delays no other job. Call all functions from the
 * loop's thread.
 *
 * The state directory may be on NFS, so the loop's thread makes no file system call while the
 * loop runs (tests/live/blocked_disk.sh). The exceptions are standard error, Unix sockets of
 * servers, files that libraries read on demand, and --replay. A job sees only its own data,
 * never the model. An owner runs one job at a time, which keeps its changes in order; at exit it
 * waits a few seconds and then abandons the job. Streams, such as the log, use writer.h. */
#ifndef BASE_BACKGROUND_JOB_H
#define BASE_BACKGROUND_JOB_H

#include <stdbool.h>

struct background_job;
struct ev_loop;

typedef void background_fn(void *data);

/* Calls work(data) in a new thread, and later done(data) in the loop. The job is freed just before
 * `done` is called. Until then the loop must not use the parts of `data` that `work` uses. Never
 * returns NULL: if no thread can be started, `work` runs in the calling thread. */
struct background_job *background_job_start(struct ev_loop *loop, background_fn *work,
					    background_fn *done, void *data);

/* Waits up to timeout_ms for the job to finish. If it does, calls the job's `done` callback and
 * returns true; otherwise the job continues. This blocks, so use it only after the event loop has
 * stopped. Returns true for a NULL job. */
bool background_job_wait(struct background_job *job, int timeout_ms);

/* Abandons the job: its `done` callback is never called, and the event loop may be destroyed. The
 * job's thread cannot be interrupted, so this waits up to timeout_ms for it, and returns true if it
 * has finished. release(data) is called once the work has finished, either here or later in the
 * job's thread. `job` and `release` may be NULL. */
bool background_job_cancel(struct background_job *job, int timeout_ms, background_fn *release);

#endif
