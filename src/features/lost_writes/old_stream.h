/* Reads a master's replication stream into a struct write_buffer, across reconnects and gaps, and
 * counts the bytes that it missed.
 *
 * The prefetch (prefetch.h) has one reader for each master, which is idle while the master is
 * healthy. After a failover, a write set (write_set.h) takes over the reader and its connection.
 *
 * A value may look like commands, so reading starts only at a known command boundary: an offset
 * that a server has reported. */
#ifndef LOST_WRITES_OLD_STREAM_H
#define LOST_WRITES_OLD_STREAM_H

#include "features/lost_writes/write_buffer.h"
#include "model/model.h"

#define OLD_STREAM_BOUNDARIES 32
#define OLD_STREAM_GAPS       16
#define OLD_STREAM_NOW        (-1) /* as an offset: use the one in the master's next INFO */

struct app;
struct tail;
struct tail_reader;

struct stream_gap {
	/* `end` is the offset of the first byte after the gap, and `bytes` is the gap's length. */
	int64_t end, bytes;
};

/* Polls found the master's stream at `offset` from wall_ms to last_wall_ms. The bytes up to it were
 * written before that period, and all others after it. */
struct stream_date {
	int64_t offset, wall_ms, last_wall_ms;
};

struct old_stream {
	struct app *app;
	const struct tail_reader *reader; /* the name under which the stream is read */
	uint32_t node_id;
	char replid[ID_BYTES];
	/* Ring buffer of replication offsets at which a command begins. */
	int64_t boundaries[OLD_STREAM_BOUNDARIES];
	size_t boundary_count;
	/* Only before Redis 7.0, whose stream has relative TTLs. Owned; ascending. */
	struct stream_date *dates;
	size_t date_count, date_room;
	int64_t spacing;    /* the least distance between two of them; 0: any */
	int64_t info_at_ms; /* time of the last INFO that was read from the model */
	int64_t reached;    /* the master's last known offset */
	bool is_final;      /* the master was demoted at `reached` */
	/* After the reader was too slow: how long it last stayed away, and until when. */
	int64_t backoff_ms, resume_ms;
	/* Until then, the slots are left to redoubts that can give writes back. */
	int64_t claim_ms;
	/* The following members are used only while the stream is being read. */
	struct write_buffer *buffer; /* receives the writes; borrowed; NULL: not reading */
	struct tail *tail;
	int64_t wanted; /* offset from which the caller wants the writes */
	/* Offset of the first byte that the new master lacks; 0: no failover yet. */
	int64_t diverged;
	int64_t attach_after; /* no PSYNC until the master's offset exceeds this */
	/* Offset of the first byte that was read and not discarded; 0: none yet. */
	int64_t first;
	/* `next` is the offset after the last byte read. `complete` is the offset after the last
	 * complete write. */
	int64_t next, complete;
	int64_t read_ms; /* when bytes last arrived */
	struct stream_gap gaps[OLD_STREAM_GAPS];
	size_t gap_count;
	const char *reason; /* why the stream is read; static */
	bool has_ended, is_full;
	bool awaits_write; /* the master has nothing after `attach_after` */
	bool is_stopped;   /* by the operator */
	bool is_refused;   /* by the server, in the last attempt */
	bool was_admitted; /* this process has had one of the server's slots */
	bool lacks_slot;   /* other redoubts have the slots */
	int failures;      /* number of connections in a row that delivered no data */
	int64_t retry_ms;
	/* why part of the stream could not be read, or "". */
	char why[WITH_ADDRESSES(1, 160)];
};

struct old_stream *old_stream_new(struct app *app, uint32_t node_id, const char *replid);
void old_stream_free(struct old_stream *s); /* accepts NULL */
/* Records a replication offset that the master or one of its replicas reported for s->replid. The
 * offset marks a command boundary, at which reading can start. */
void old_stream_record_offset(struct old_stream *s, int64_t offset);
/* Opens or closes an idle connection to the master, so that reading can start faster later. Has no
 * effect while the stream is being read. */
void old_stream_stand_by(struct old_stream *s, bool is_wanted);

/* Starts to read the replication stream into the buffer `buffer`, from the offset `wanted`. If that
 * offset is no longer available, reading starts as soon after it as possible. */
void old_stream_read(struct old_stream *s, struct write_buffer *buffer, int64_t wanted,
		     const char *reason);
/* Delays PSYNC until the master has accepted a write after `offset`. The reason: a graceful
 * switchover may have detached all replicas. With redoubt attached as a replica, the master would
 * add PINGs to its stream that no other server has. */
void old_stream_await_write(struct old_stream *s, int64_t offset);
/* Discards the writes before that offset. */
void old_stream_discard_before(struct old_stream *s, int64_t offset);
/* Sets the offset at which the old and the new master diverged, which is a command boundary.
 * Discards earlier writes, and counts missing bytes from that offset on. */
void old_stream_diverges_at(struct old_stream *s, int64_t offset);
/* Processes the master's latest INFO from the model, and reconnects if necessary. */
void old_stream_tick(struct old_stream *s, int64_t now_ms);
/* Closes the connection. The next tick reopens it. */
void old_stream_close(struct old_stream *s, const char *reason);
/* Closes the connection, and opens none until old_stream_resume. */
void old_stream_stop(struct old_stream *s, const char *reason);
void old_stream_resume(struct old_stream *s);
/* After a hangup: reconnects as a detached reader, which keeps no other redoubt out. */
void old_stream_detach(struct old_stream *s);
/* Stops reading the stream, closes the connection, and forgets the read position. */
void old_stream_reset(struct old_stream *s, const char *reason);

/* True if the remaining bytes are not expected to arrive: memory is full, reconnects keep failing,
 * or the operator has stopped the stream. */
bool old_stream_is_stuck(const struct old_stream *s);
/* Returns the number of bytes that were missed in gaps of the stream since the masters diverged. */
int64_t old_stream_skipped(const struct old_stream *s);
/* Returns the number of bytes that the master has written after the last complete write that was
 * read. Bytes from before the masters diverged do not count. */
int64_t old_stream_unread(const struct old_stream *s);
/* True if any of those skipped or unread bytes lies after `offset`. */
bool old_stream_missed_after(const struct old_stream *s, int64_t offset);

#endif
