#include "io/recording/recording_writer.h"

#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "base/file_replace.h"
#include "base/mem.h"
#include "base/port.h"
#include "base/writer.h"
#include "io/recording/earlier_recordings.h"
#include "io/recording/keyframe.h"

#define OPEN_FLAGS  (O_RDWR | O_CLOEXEC | O_NOCTTY | O_NOFOLLOW)
#define TRIMS_PER_LIMIT 32

struct queued {
	struct writer_job job; /* the raw bytes */
	struct chunk_head head;
};

/* Where a key frame begins in the file, and how many EVENTS chunks are before it. */
struct place {
	int64_t offset;
	size_t events;
	bool whole;
};

struct recording_writer {
	struct writer *writer;
	pthread_mutex_t lock;
	bool ended;                /* guarded by lock, as the words for it */
	char trouble[160];
	/* the thread's own */
	int fd;
	char *path;
	bool has_replaced;         /* a file was at the path before */
	struct buf earlier;        /* its new name, unless it was empty */
	int64_t max_bytes;
	struct recording_about about;
	struct recording_packer *packer;
	struct buf chunk;          /* as it goes to the file */
	struct buf last_state;     /* what the next key frame is the difference to */
	unsigned states_to_whole;  /* differences that may come before a whole one */
	struct place *states;
	size_t state_count, state_cap;
	int64_t *events;           /* offsets of the EVENTS chunks */
	size_t event_count, event_cap;
	atomic_llong size;         /* of the file: whole chunks */
	atomic_bool wants_state, can_be_played, is_discarded;
	int64_t asked_at;          /* size when a key frame was asked for; 0: not */
	int64_t trim_in_bytes;     /* until the earlier recordings are checked against the limit again */
};

/* --- making the file ------------------------------------------------------------------------- */

/* Bytes that are there, at most len; -1 error. */
static ssize_t read_at(int fd, char *data, size_t len, int64_t offset)
{
	size_t done = 0;

	while (done < len) {
		ssize_t n = pread(fd, data + done, len - done, (off_t)offset + (off_t)done);

		if (n < 0 && errno == EINTR)
			continue;
		if (n < 0)
			return -1;
		if (n == 0)
			break;
		done += (size_t)n;
	}
	return (ssize_t)done;
}

static bool write_at(int fd, const char *data, size_t len, int64_t offset)
{
	size_t done = 0;

	while (done < len) {
		ssize_t n = pwrite(fd, data + done, len - done, (off_t)offset + (off_t)done);

		if (n < 0 && errno == EINTR)
			continue;
		if (n < 0)
			return false;
		done += (size_t)n;
	}
	return true;
}

/* Somebody else's lock only: not every file system has them. */
static bool is_locked(int fd)
{
	return flock(fd, LOCK_EX | LOCK_NB) != 0 && errno == EWOULDBLOCK;
}

/* Also for who may only read it: the past of a team. */
bool recording_is_written(const char *path)
{
	int fd = open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY | O_NOFOLLOW | O_NONBLOCK);
	bool locked = fd >= 0 && flock(fd, LOCK_SH | LOCK_NB) != 0 && errno == EWOULDBLOCK;

	if (fd >= 0)
		close(fd);
	return locked;
}

/* NULL when the open file may be replaced: it is empty, or a recording that nobody writes. */
static const char *why_kept(int fd)
{
	struct stat st;
	char head[RECORDING_HEAD_BYTES];
	uint32_t format;
	ssize_t len;

	if (fstat(fd, &st) != 0)
		return strerror(errno);
	if (!S_ISREG(st.st_mode))
		return "is not a regular file";
	if (is_locked(fd))
		return "is being recorded to by another redoubt";
	len = read_at(fd, head, sizeof(head), 0);
	if (len < 0)
		return strerror(errno);
	if (len > 0 && recording_judge_head(head, (size_t)len, &format) == RECORDING_FOREIGN)
		return "exists and is not a recording: it is left alone";
	return NULL;
}

/* False with the reason: what is at path must stay. *there: something is. */
static bool may_replace(const char *path, bool *there, struct buf *err)
{
	/* O_NONBLOCK: a FIFO would wait for its other end. */
	int fd = open(path, OPEN_FLAGS | O_NONBLOCK);
	const char *why;

	*there = fd >= 0 || errno != ENOENT;
	if (fd < 0 && errno == ENOENT)
		return true;
	why = fd >= 0 ? why_kept(fd) : errno == ELOOP ? "is a symbolic link" : strerror(errno);
	if (fd >= 0)
		close(fd);
	if (why)
		buf_addstr(err, why);
	return !why;
}

/* file_replace deletes what it finds under its temporary name, which beside a recording may be a file of the user's. */
static bool may_use_part(const char *path, struct buf *err)
{
	struct buf part = BUF_INIT;
	bool there, ok;

	buf_addf(&part, "%s" FILE_REPLACE_SUFFIX, path);
	ok = may_replace(buf_str(&part), &there, err);
	buf_free(&part);
	return ok;
}

/* --- chunks ---------------------------------------------------------------------------------- */

static bool pack_chunk(struct recording_writer *w, const struct chunk_head *head,
		       const struct buf *raw, struct buf *out)
{
	struct chunk_head h = *head;
	struct buf payload = BUF_INIT;
	const char *data = buf_str(raw);
	bool ok = h.type == CHUNK_ENTRIES
		      ? packer_stream(w->packer, h.new_stream, data, raw->len, &payload)
		      : packer_frame(h.difference ? &w->last_state : NULL, data, raw->len,
				     &payload);

	ok = ok && raw->len <= CHUNK_MAX_BYTES && payload.len <= CHUNK_MAX_BYTES;
	if (ok) {
		h.bytes = (uint32_t)payload.len;
		h.raw_bytes = (uint32_t)raw->len;
		h.check = recording_check(payload.data, payload.len);
		chunk_head_put(&h, out);
		buf_add(out, payload.data, payload.len);
	}
	buf_free(&payload);
	return ok;
}

/* Takes the buffer over, because a copy would double the memory that a large key frame needs. */
static bool wrap_packed(struct chunk_head h, struct buf *payload, struct buf *out)
{
	struct buf head = BUF_INIT;

	h.bytes = (uint32_t)payload->len;
	h.check = recording_check(payload->data, payload->len);
	chunk_head_put(&h, &head);
	*out = *payload;
	*payload = (struct buf)BUF_INIT;
	buf_add(out, head.data, head.len);
	memmove(out->data + head.len, out->data, h.bytes);
	memcpy(out->data, head.data, head.len);
	buf_free(&head);
	return h.raw_bytes <= CHUNK_MAX_BYTES && h.bytes <= CHUNK_MAX_BYTES;
}

static void put_begin(struct recording_writer *w, struct buf *out)
{
	const struct chunk_head head = { .type = CHUNK_ABOUT };
	struct buf raw = BUF_INIT;

	recording_put_head(out);
	recording_about_put(&w->about, &raw);
	pack_chunk(w, &head, &raw, out);
	buf_free(&raw);
}

static bool fail(struct recording_writer *w, const char *why)
{
	pthread_mutex_lock(&w->lock);
	if (!w->ended)
		snprintf(w->trouble, sizeof(w->trouble), "%s", why);
	w->ended = true;
	pthread_mutex_unlock(&w->lock);
	return false;
}

/* --- the limit ------------------------------------------------------------------------------- */

/* The events that were written before a key frame, as one chunk. */
static bool gather_events(struct recording_writer *w, const struct place *upto, struct buf *out)
{
	struct recording_unpacker *u = unpacker_new();
	struct event_log *log = event_log_new(EVENT_RING_DEFAULT);
	struct buf data = BUF_INIT, raw = BUF_INIT;
	char bytes[CHUNK_HEAD_BYTES];
	struct chunk_head h = { .type = CHUNK_EVENTS };
	bool ok = true;

	for (size_t i = 0; ok && i < upto->events; i++) {
		ok = read_at(w->fd, bytes, sizeof(bytes), w->events[i]) == (ssize_t)sizeof(bytes) &&
		     chunk_head_get(&h, bytes) && h.type == CHUNK_EVENTS;
		if (!ok)
			break;
		buf_reset(&data);
		while (data.len < h.bytes)
			buf_addch(&data, 0);
		ok = read_at(w->fd, data.data, h.bytes, w->events[i] + CHUNK_HEAD_BYTES) ==
			 (ssize_t)h.bytes &&
		     unpacker_frame(u, NULL, data.data, data.len, h.raw_bytes, &raw) &&
		     event_log_restore(log, raw.data, raw.len);
	}
	if (ok && upto->events > 0) {
		buf_reset(&raw);
		event_log_save(log, 0, &raw);
		ok = pack_chunk(w, &h, &raw, out);
	}
	event_log_free(log);
	unpacker_free(u);
	buf_free(&data);
	buf_free(&raw);
	return ok;
}

/* Somebody may have been let in. */
static void keep_readers(int from, int to)
{
	struct stat st;

	if (fstat(from, &st) == 0 && fchown(to, (uid_t)-1, st.st_gid) == 0)
		fchmod(to, 0600 | (st.st_mode & 0044));
}

static bool copy_bytes(int from, int64_t at, int64_t end, int to, int64_t to_at)
{
	char piece[65536];

	while (at < end) {
		size_t len = end - at < (int64_t)sizeof(piece) ? (size_t)(end - at) : sizeof(piece);

		if (read_at(from, piece, len, at) != (ssize_t)len || !write_at(to, piece, len, to_at))
			return false;
		at += (int64_t)len;
		to_at += (int64_t)len;
	}
	return true;
}

/* What is at the path is what we write. */
static bool path_is_ours(const struct recording_writer *w)
{
	struct stat ours, there;

	return fstat(w->fd, &ours) == 0 && lstat(w->path, &there) == 0 &&
	       ours.st_dev == there.st_dev && ours.st_ino == there.st_ino;
}

/* From now on the file is the new one, which begins with the k-th key frame. */
static void take_over(struct recording_writer *w, int fd, size_t k, int64_t moved,
		      size_t events_at)
{
	size_t dropped = w->states[k].events, kept_from = dropped > 0 ? 1 : 0;

	close(w->fd);
	w->fd = fd;
	atomic_store(&w->size, atomic_load(&w->size) - moved);
	memmove(w->events + kept_from, w->events + dropped,
		(w->event_count - dropped) * sizeof(*w->events));
	w->event_count = w->event_count - dropped + kept_from;
	for (size_t i = kept_from; i < w->event_count; i++)
		w->events[i] -= moved;
	if (kept_from)
		w->events[0] = (int64_t)events_at;
	w->state_count -= k;
	memmove(w->states, w->states + k, w->state_count * sizeof(*w->states));
	for (size_t i = 0; i < w->state_count; i++) {
		w->states[i].offset -= moved;
		w->states[i].events -= dropped - kept_from;
	}
	w->asked_at = 0;
}

struct shortening {
	struct recording_writer *w;
	const struct place *from;
	size_t events_at, begin_bytes;
	const char *why; /* of a failure that has no errno */
};

static int write_shortened(int fd, void *arg)
{
	struct shortening *s = arg;
	struct recording_writer *w = s->w;
	struct buf begin = BUF_INIT;
	int error = 0;

	put_begin(w, &begin);
	s->events_at = begin.len;
	errno = 0;
	if (!gather_events(w, s->from, &begin) || !write_at(fd, begin.data, begin.len, 0) ||
	    !copy_bytes(w->fd, s->from->offset, atomic_load(&w->size), fd, (int64_t)begin.len) ||
	    fdatasync(fd) != 0) { /* before the check below, which must be close to the rename */
		error = errno;
		s->why = error == 0 ? "it cannot be read back" : NULL;
	} else if (!path_is_ours(w)) {
		s->why = "the file is gone";
	}
	keep_readers(w->fd, fd);
	s->begin_bytes = begin.len;
	buf_free(&begin);
	return s->why ? EIO : error;
}

/* The file anew from the k-th key frame on. */
static bool rewrite(struct recording_writer *w, size_t k)
{
	struct shortening s = { .w = w, .from = &w->states[k] };
	struct buf err = BUF_INIT;
	int fd = -1, error = may_use_part(w->path, &err) ? file_replace(w->path, write_shortened, &s, &fd) : 0;

	if (fd >= 0)
		take_over(w, fd, k, s.from->offset - (int64_t)s.begin_bytes, s.events_at);
	else
		fail(w, err.len > 0 ? err.data : s.why ? s.why : strerror(error));
	buf_free(&err);
	return fd >= 0;
}

/* Makes room for so many bytes more. Each rewriting frees a quarter at least, so that it is rare. */
static bool keep_newest(struct recording_writer *w, size_t more)
{
	int64_t size = atomic_load(&w->size), wanted = w->max_bytes / 4 * 3;
	size_t k = 0;

	if (w->max_bytes == 0 || size + (int64_t)more <= w->max_bytes)
		return true;
	for (size_t i = 1; i < w->state_count; i++)
		if (w->states[i].whole && (k == 0 || size - w->states[k].offset + (int64_t)more > wanted))
			k = i;
	/* 0: one key frame and what followed it; another one is asked for. */
	return k == 0 || rewrite(w, k);
}

static void trim_earlier(struct recording_writer *w, size_t written)
{
	w->trim_in_bytes -= (int64_t)written;
	if (w->max_bytes == 0 || w->trim_in_bytes > 0)
		return;
	w->trim_in_bytes = earlier_recordings_trim(w->path, atomic_load(&w->size), w->max_bytes)
			       ? w->max_bytes / TRIMS_PER_LIMIT
			       : INT64_MAX;
}

static void ask_for_state(struct recording_writer *w)
{
	int64_t since, size = atomic_load(&w->size);

	if (w->max_bytes == 0 || w->state_count == 0)
		return;
	since = 0;
	for (size_t i = 0; i < w->state_count; i++)
		since = w->states[i].whole ? w->states[i].offset : since;
	if (w->asked_at > since || size - since < w->max_bytes / 4)
		return;
	w->asked_at = size;
	w->states_to_whole = 0;
	atomic_store(&w->wants_state, true);
}

/* --- the thread ------------------------------------------------------------------------------ */

static void note_chunk(struct recording_writer *w, const struct chunk_head *h, int64_t offset)
{
	if (h->type == CHUNK_EVENTS)
		*MEM_APPEND(w->events, w->event_count, w->event_cap) = offset;
	if (h->type == CHUNK_STATE) {
		*MEM_APPEND(w->states, w->state_count, w->state_cap) = (struct place){ offset, w->event_count, !h->difference };
		atomic_store(&w->can_be_played, true);
	}
}

/* A key frame costs little as the difference to the last one, but a jump has to read from the last
 * whole one on. */
static void choose_state(struct recording_writer *w, struct chunk_head *h)
{
	h->difference = h->raw_bytes == 0 && w->last_state.len > 0 && w->states_to_whole > 0;
	w->states_to_whole = h->difference ? w->states_to_whole - 1 : STATES_TO_A_WHOLE - 1;
}

static void keep_state(struct recording_writer *w, struct buf *state)
{
	buf_free(&w->last_state);
	if (state->len > LAST_STATE_BYTES)
		return;
	w->last_state = *state;
	*state = (struct buf)BUF_INIT;
}

static bool write_chunk(struct recording_writer *w, struct queued *q)
{
	struct stat st;
	int64_t size;

	if (q->head.type == CHUNK_STATE) {
		choose_state(w, &q->head);
		packer_free(w->packer); /* its stream has ended, and the key frame needs the memory */
		w->packer = packer_new();
	}
	if (q->head.raw_bytes > 0 ? !wrap_packed(q->head, &q->job.data, &w->chunk)
				  : !pack_chunk(w, &q->head, &q->job.data, &w->chunk))
		return fail(w, "more data in one second than a recording can take");
	if (q->head.type == CHUNK_STATE && w->max_bytes > 0 &&
	    (int64_t)w->chunk.len > w->max_bytes / 4)
		return fail(w, "one key frame takes a quarter of the size allowed");
	if (!keep_newest(w, w->chunk.len))
		return false;
	size = atomic_load(&w->size);
	if (!write_at(w->fd, w->chunk.data, w->chunk.len, size)) {
		int error = errno;

		/* Half a chunk is of no use, and its room may be needed. */
		if (ftruncate(w->fd, (off_t)size) != 0)
			error = error ? error : errno;
		return fail(w, strerror(error));
	}
	note_chunk(w, &q->head, size);
	if (q->head.type == CHUNK_STATE)
		keep_state(w, &q->job.data);
	atomic_store(&w->size, size + (int64_t)w->chunk.len);
	if (fstat(w->fd, &st) == 0 && st.st_nlink == 0)
		return fail(w, "the file is gone");
	/* Not all file systems can. */
	if (fdatasync(w->fd) != 0 && errno != EINVAL && errno != ENOSYS)
		return fail(w, strerror(errno));
	if (q->head.type == CHUNK_ENTRIES) /* a start that fails writes none */
		trim_earlier(w, w->chunk.len);
	ask_for_state(w);
	return true;
}

static bool has_ended(struct recording_writer *w)
{
	bool ended;

	pthread_mutex_lock(&w->lock);
	ended = w->ended;
	pthread_mutex_unlock(&w->lock);
	return ended;
}

static void write_queued(void *file, struct writer_job *job)
{
	struct recording_writer *w = file;

	if (!has_ended(w) && !atomic_load(&w->is_discarded))
		write_chunk(w, (struct queued *)job);
	buf_free(&w->chunk);
}

/* Leaves the path as it was before the recording. If that fails, both files stay. */
static bool restore_path(struct recording_writer *w)
{
	if (w->earlier.len > 0)
		return rename(buf_str(&w->earlier), w->path) == 0;
	return (w->has_replaced ? ftruncate(w->fd, 0) : unlink(w->path)) == 0;
}

static void recording_writer_free(void *file)
{
	struct recording_writer *w = file;

	if (atomic_load(&w->is_discarded) && path_is_ours(w))
		restore_path(w);
	buf_free(&w->earlier);
	pthread_mutex_destroy(&w->lock);
	packer_free(w->packer);
	buf_free(&w->last_state);
	free(w->states);
	free(w->events);
	free(w->path);
	if (w->fd >= 0)
		close(w->fd);
	free(w);
}

static const struct writer_kind recording_kind = { .queue_bytes = RECORDING_QUEUE_BYTES,
						   .write = write_queued,
						   .free_file = recording_writer_free };

/* --- the interface --------------------------------------------------------------------------- */

static struct recording_writer *recording_writer_new(const char *path, int64_t max_bytes,
					   const struct recording_about *about)
{
	struct recording_writer *w = mem_alloc(sizeof(*w));

	w->fd = -1;
	w->path = mem_strdup(path);
	w->max_bytes = max_bytes;
	w->about = *about;
	w->packer = packer_new();
	pthread_mutex_init(&w->lock, NULL);
	return w;
}

/* Returns errno. */
static int write_begin(struct recording_writer *w, int fd)
{
	struct buf begin = BUF_INIT;
	int error;

	put_begin(w, &begin);
	error = write_at(fd, begin.data, begin.len, 0) ? 0 : errno;
	atomic_store(&w->size, (long long)begin.len);
	buf_free(&begin);
	return error;
}

/* Returns errno. */
static int create_file(struct recording_writer *w)
{
	w->fd = open(w->path, OPEN_FLAGS | O_CREAT | O_EXCL, 0600);
	if (w->fd < 0)
		return errno;
	is_locked(w->fd);
	return write_begin(w, w->fd);
}

/* Another redoubt may have replaced the file while we waited for the lock. */
static int write_replacement(int fd, void *arg)
{
	struct recording_writer *w = arg;
	int error = recording_is_written(w->path) ? EBUSY : write_begin(w, fd);

	return error != 0 ? error : earlier_recording_keep(w->path, &w->earlier);
}

struct recording_writer *recording_writer_open(const char *path, int64_t max_bytes,
					       const struct recording_about *about, struct buf *err)
{
	struct recording_writer *w;
	bool replaces, ok;
	int error;

	if (!may_replace(path, &replaces, err) || (replaces && !may_use_part(path, err)))
		return NULL;
	w = recording_writer_new(path, max_bytes, about);
	w->has_replaced = replaces;
	error = replaces ? file_replace(path, write_replacement, w, &w->fd) : create_file(w);
	/* A disk that is full already ends the recording, not the program. */
	ok = w->fd >= 0 ||
	     (replaces && (error == ENOSPC || error == EDQUOT || error == EFBIG || error == EIO));
	if (ok && error != 0)
		fail(w, strerror(error));
	if (ok)
		w->writer = writer_start(&recording_kind, w);
	if (!w->writer) {
		buf_addstr(err, ok ? "no thread could be started" : strerror(error));
		recording_writer_free(w);
		return NULL;
	}
	return w;
}

void recording_writer_add(struct recording_writer *w, const struct chunk_head *h, struct buf *raw)
{
	struct queued *q;

	if (has_ended(w)) {
		buf_free(raw);
		return;
	}
	q = mem_alloc(sizeof(*q));
	q->head = *h;
	q->job.data = *raw;
	*raw = (struct buf)BUF_INIT;
	if (!writer_add(w->writer, &q->job))
		fail(w, "the disk is too slow");
}

bool recording_writer_wants_state(struct recording_writer *w)
{
	return atomic_exchange(&w->wants_state, false);
}

bool recording_writer_trouble(struct recording_writer *w, char *out, size_t size)
{
	bool trouble;

	pthread_mutex_lock(&w->lock);
	trouble = w->trouble[0] != '\0';
	if (trouble)
		snprintf(out, size, "%s", w->trouble);
	pthread_mutex_unlock(&w->lock);
	return trouble;
}

bool recording_writer_can_be_played(const struct recording_writer *w)
{
	return atomic_load(&w->can_be_played);
}

uint64_t recording_writer_bytes(struct recording_writer *w)
{
	return (uint64_t)atomic_load(&w->size);
}

bool recording_writer_is_behind(struct recording_writer *w)
{
	return writer_is_behind(w->writer);
}

void recording_writer_discard(struct recording_writer *w)
{
	atomic_store(&w->is_discarded, true);
}

void recording_writer_close(struct recording_writer *w, int timeout_ms)
{
	if (!w)
		return;
	writer_finish(w->writer, timeout_ms);
	writer_free(w->writer);
}
