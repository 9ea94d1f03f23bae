/* An ordered, bounded queue of writes with its own thread, for files that are appended to
 * continuously: the log and recordings. All other blocking work uses background_job.h.
 *
 * Each file has its own thread, because a write that hangs (a dead NFS server, a FIFO that nobody
 * reads) cannot be interrupted and must not delay the other files. */
#ifndef BASE_WRITER_H
#define BASE_WRITER_H

#include <stdbool.h>
#include <stddef.h>

#include "base/buf.h"

struct writer;

/* One queued write. To pass additional data to the write callback, make this the first member of a
 * larger struct. */
struct writer_job {
	struct writer_job *next; /* next job in the queue; used only by the writer */
	struct buf data;
};

struct writer_kind {
	/* Maximum number of queued bytes. An empty queue accepts a job of any size. */
	size_t queue_bytes;
	/* Called in the writer's thread for each job. May block. */
	void (*write)(void *file, struct writer_job *job);
	void (*free_file)(void *file);
};

/* Starts a writer thread for `file`, and takes ownership of `file`. `kind` must outlive the writer.
 * Returns NULL if no thread could be started; the caller then still owns `file`. */
struct writer *writer_start(const struct writer_kind *kind, void *file);
/* Queues a write, and takes ownership of `job`, which must come from mem_alloc. Never blocks: if
 * the queue is full, frees the job and returns false. */
bool writer_add(struct writer *w, struct writer_job *job);
/* True while a job is queued or being written. */
bool writer_is_behind(struct writer *w);
/* Waits up to timeout_ms for all queued jobs to be written. Returns true if they were. */
bool writer_finish(struct writer *w, int timeout_ms);
/* Discards the queued jobs, and frees the writer and its file. Does not wait for a write in
 * progress: the thread then frees both when that write returns. */
void writer_free(struct writer *w);

/* Writes all of `data` to fd, blocking if necessary. Returns 0 or errno; *done is the number of
 * bytes written. */
int writer_put(int fd, const struct buf *data, size_t *done);

#endif
