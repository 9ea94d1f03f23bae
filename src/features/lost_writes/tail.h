/* A "tail" reads a server's replication stream, starting at a byte that is still in its backlog.
 *
 * A server starts a full resync for a replica that it cannot continue. So a tail checks INFO before
 * it sends PSYNC, and closes immediately on any reply but +CONTINUE. A tail must not count as a
 * replica:
 * - Sentinels and redoubt do not list it, because the port that it announces (65536) is invalid.
 *   Its address in INFO, "redoubt_tail...", tells people what it is, and keeps libraries that look for
 *   replicas there from using it.
 * - It acknowledges no offset, so it never satisfies a WAIT that follows a write.
 * - min-replicas-to-write would count it. So a tail never starts on a master with that setting, and
 *   ends as soon as the model shows the setting. A replica of that master has the same bytes.
 * - It sends a newline to prevent repl-timeout, but only after a new INFO shows that
 *   min-replicas-to-write is still off. So if redoubt loses contact, the master stops counting the
 *   tail no later than the placeholder replicas of a switchover
 *   (actions/switchover/sentinel_fence.c).
 * - A server that waits for its replicas during SHUTDOWN requests an acknowledgement and then sends
 *   nothing more. The tail disconnects in that case, and before redoubt is suspended.
 *
 * A tail stays within the server's budget (model/lost_writes/stream_readers.h): it needs a slot
 * (stream_slot.h), and ends if it lags too far. A process's tails of one server share a connection.
 *
 * Two commands do notice a tail. WAIT counts it on a connection that has written nothing. FAILOVER
 * without TO, which a master without replicas would refuse, waits for the tail until its timeout or
 * FAILOVER ABORT.
 *
 * The stream has a SELECT only where the database changes, so the database at the first byte is
 * unknown. */
#ifndef LOST_WRITES_TAIL_H
#define LOST_WRITES_TAIL_H

#include "model/model.h"
#include "io/net/link.h"
#include "io/poll/watch.h"

struct tail;

/* A reply to the INFO that precedes each PSYNC. */
struct tail_info {
	const struct info_facts *facts;
	const char *text;
	size_t len;
};

enum tail_end { TAIL_FAILED, TAIL_REFUSED, TAIL_NO_SLOT, TAIL_TOO_SLOW };

/* The process that reads. */
struct tail_reader {
	char name[READER_NAME_BYTES];
	/* Reports that a stream has started or ended. Must neither change the model nor free a tail. */
	void (*log)(uint32_t node_id, bool is_start, const char *reason, void *owner);
	void *owner;
};

struct tail_config {
	/* Outlives the tail. NULL, for tests of the protocol alone: no slot, and no limit on the lag. */
	const struct tail_reader *reader;
	const char *reason; /* why the stream is read; static */
	struct ev_loop *loop;
	const struct model *model;
	const struct net_profile *profiles;
	size_t profile_count;
	uint32_t node_id;      /* the server to read from: a master, or a connected replica of it */
	char replid[ID_BYTES]; /* replication id of the stream to read */
	int64_t offset;        /* replication offset of the first byte to read */
	/* Receives the replication stream as it arrives, at most 64 KB at a time. The bytes are
	 * wiped after the call. Returning false stops the tail, and `ended` is not called then. */
	bool (*data)(const char *data, size_t len, void *owner);
	/* Called once if the server refuses, disconnects or changes its replication id. `why` is
	 * the sanitized reason. */
	void (*ended)(const char *why, void *owner);
	/* Optional. Receives the INFO reply that is read before each PSYNC, even if that reply ends
	 * the tail. Must not free the tail. */
	void (*info)(const struct tail_info *info, void *owner);
	/* Optional. Chooses the offset for each PSYNC, in place of `offset`. Returning 0 makes the
	 * tail read INFO again a little later. `earliest` is the lowest offset that is safe to
	 * request. Must not free the tail. */
	int64_t (*choose)(const struct info_facts *facts, int64_t earliest, void *owner);
	bool is_standby; /* connect and log in, but send no PSYNC until tail_start is called */
	void *owner;
};

struct tail *tail_new(const struct tail_config *config);
/* Starts reading the replication stream, for a tail that was created with is_standby. */
void tail_start(struct tail *t, const char *reason);
/* No handshake begins, and no slot is claimed, before that time. */
void tail_defer(struct tail *t, int64_t until_ms);
/* True once the server has listed the tail within its limit of readers. */
bool tail_was_admitted(const struct tail *t);
enum tail_end tail_end_cause(const struct tail *t);
/* Returns the replication offset after the last byte passed to the `data` callback. Inside that
 * callback, the bytes of the current call are included. */
int64_t tail_offset(const struct tail *t);
/* Closes and frees the tail without invoking a callback. May be called from the tail's `data` and
 * `ended` callbacks. Accepts NULL. */
void tail_free(struct tail *t);
/* Logs why the stream ends, and frees the tail. */
void tail_close(struct tail *t, const char *reason);

#endif
