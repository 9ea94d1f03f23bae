/* Reads a master's replication stream into kept writes, across reconnects and gaps, and counts the bytes that it missed.
 *
 * The prefetch (prefetch.h) has one for each master, idle while all is well. After a failover a kept set (kept_set.h) takes
 * it over, with its connection.
 *
 * A value may look like commands, so reading starts only at a known command boundary: an offset that a server has reported. */
#ifndef APP_OLD_STREAM_H
#define APP_OLD_STREAM_H

#include "kept/kept.h"
#include "model/model.h"

#define OLD_STREAM_BOUNDARIES 32
#define OLD_STREAM_GAPS       16
#define OLD_STREAM_NOW        (-1) /* as an offset: the one in the next INFO */

struct app;
struct tail;

struct stream_gap {
	int64_t end, bytes; /* end: offset of the first byte after it */
};

struct old_stream {
	struct app *app;
	uint32_t node_id;
	char replid[ID_BYTES];
	int64_t boundaries[OLD_STREAM_BOUNDARIES]; /* a ring of offsets at which commands begin */
	size_t boundary_count;
	int64_t info_at_ms; /* of the last INFO that was taken from the model */
	int64_t reached;    /* the master's last known offset */
	bool is_final;      /* it was demoted at `reached` */
	/* While it reads. */
	struct kept *kept; /* borrowed; NULL: idle */
	struct tail *tail;
	int64_t wanted;       /* the first byte of interest */
	int64_t diverged;     /* the first byte that the new master lacks; 0: no failover yet */
	int64_t attach_after; /* no PSYNC until the master's offset exceeds this */
	int64_t first;        /* the first byte that was read and not discarded; 0: none yet */
	int64_t next, whole;  /* the byte after all that were read; after all whole writes */
	int64_t read_ms;      /* when bytes came last */
	struct stream_gap gaps[OLD_STREAM_GAPS];
	size_t gap_count;
	bool has_ended, is_full;
	int failures; /* tails in a row that brought nothing */
	int64_t retry_ms;
	char why[120]; /* why bytes were missed */
};

struct old_stream *old_stream_new(struct app *app, uint32_t node_id, const char *replid);
void old_stream_free(struct old_stream *s); /* NULL is legal */
/* Takes an offset that the master or one of its replicas reported for this history. */
void old_stream_saw_offset(struct old_stream *s, int64_t offset);
/* Opens or closes a standby connection, which shortens the start. No effect while it reads. */
void old_stream_stand_by(struct old_stream *s, bool is_wanted);

/* Starts to read into `kept` from `wanted` on, or from as soon after it as possible. */
void old_stream_read(struct old_stream *s, struct kept *kept, int64_t wanted);
/* Sends no PSYNC until the master has accepted a write after that offset. A graceful switchover may have detached all its
 * replicas, and with a tail attached the master would add PINGs to its stream, which no other server has. */
void old_stream_await_write(struct old_stream *s, int64_t offset);
/* Discards the writes before that offset. */
void old_stream_discard_before(struct old_stream *s, int64_t offset);
/* Keeps only the writes from that command boundary on, and counts missing bytes from there. */
void old_stream_diverges_at(struct old_stream *s, int64_t offset);
/* Takes the model's news, and reconnects if necessary. */
void old_stream_tick(struct old_stream *s, int64_t now_ms);
/* Closes the connection. The next tick reopens it. */
void old_stream_close(struct old_stream *s);
/* Returns to idle. */
void old_stream_reset(struct old_stream *s);

/* True if the last bytes are not expected to arrive. */
bool old_stream_is_stuck(const struct old_stream *s);
/* Count the bytes since the divergence that are not kept: in gaps, and after the last whole write. */
int64_t old_stream_skipped(const struct old_stream *s);
int64_t old_stream_unread(const struct old_stream *s);

#endif
