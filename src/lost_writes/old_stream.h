/* Reads a master's replication stream into a struct write_buffer, across reconnects and gaps, and counts
 * the bytes that it missed.
 *
 * The prefetch (prefetch.h) has one reader for each master, which is idle while the master is
 * healthy. After a failover, a kept set (write_set.h) takes over the reader and its connection.
 *
 * A value may look like commands, so reading starts only at a known command boundary: an offset
 * that a server has reported. */
#ifndef LOST_WRITES_OLD_STREAM_H
#define LOST_WRITES_OLD_STREAM_H

#include "lost_writes/write_buffer.h"
#include "model/model.h"

#define OLD_STREAM_BOUNDARIES 32
#define OLD_STREAM_GAPS       16
#define OLD_STREAM_NOW        (-1) /* stands for the offset in the next INFO */

struct app;
struct tail;

struct stream_gap {
	int64_t end, bytes; /* end: offset of the first byte after the gap */
};

struct old_stream {
	struct app *app;
	uint32_t node_id;
	char replid[ID_BYTES];
	int64_t boundaries[OLD_STREAM_BOUNDARIES]; /* a ring of offsets at which commands begin */
	size_t boundary_count;
	int64_t info_at_ms; /* time of the last INFO that was read from the model */
	int64_t reached;    /* the master's last known offset */
	bool is_final;      /* the master was demoted at `reached` */
	/* The state while reading. */
	struct write_buffer *kept; /* borrowed; NULL: idle */
	struct tail *tail;
	int64_t wanted;       /* the first byte of interest */
	int64_t diverged;     /* the first byte that the new master lacks; 0: no failover yet */
	int64_t attach_after; /* no PSYNC until the master's offset exceeds this */
	int64_t first;        /* the first byte that was read and not discarded; 0: none yet */
	int64_t next, whole;  /* offsets after the last byte read, and the last whole write */
	int64_t read_ms;      /* when bytes last arrived */
	struct stream_gap gaps[OLD_STREAM_GAPS];
	size_t gap_count;
	bool has_ended, is_full;
	int failures; /* consecutive connections that delivered no data */
	int64_t retry_ms;
	char why[WITH_ADDRESSES(1, 120)]; /* why bytes were missed */
};

struct old_stream *old_stream_new(struct app *app, uint32_t node_id, const char *replid);
void old_stream_free(struct old_stream *s); /* accepts NULL */
/* Records an offset that the master or one of its replicas reported for this history. */
void old_stream_record_offset(struct old_stream *s, int64_t offset);
/* Opens or closes a standby connection, with which reading starts faster. No effect while
 * reading. */
void old_stream_stand_by(struct old_stream *s, bool is_wanted);

/* Starts to read into `kept` from `wanted` on, or from as soon after it as possible. */
void old_stream_read(struct old_stream *s, struct write_buffer *kept, int64_t wanted);
/* Delays PSYNC until the master has accepted a write after `offset`. A graceful switchover may have
 * detached all its replicas, and with a tail attached the master would add PINGs to its stream that
 * no other server has. */
void old_stream_await_write(struct old_stream *s, int64_t offset);
/* Discards the writes before that offset. */
void old_stream_discard_before(struct old_stream *s, int64_t offset);
/* Keeps only the writes from that command boundary on, and counts missing bytes from there. */
void old_stream_diverges_at(struct old_stream *s, int64_t offset);
/* Processes the master's latest INFO from the model, and reconnects if necessary. */
void old_stream_tick(struct old_stream *s, int64_t now_ms);
/* Closes the connection. The next tick reopens it. */
void old_stream_close(struct old_stream *s);
/* Returns to idle. */
void old_stream_reset(struct old_stream *s);

/* True if the remaining bytes are not expected to arrive: memory is full, or reconnects keep
 * failing. */
bool old_stream_is_stuck(const struct old_stream *s);
/* Count the missing bytes since the divergence: those in gaps, and those after the last whole
 * write. */
int64_t old_stream_skipped(const struct old_stream *s);
int64_t old_stream_unread(const struct old_stream *s);

#endif
