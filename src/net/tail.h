/* A "tail" reads a server's replication stream, starting at a byte that is still in its backlog.
 *
 * A server starts a full resync for a replica that it cannot continue. So a tail checks INFO before
 * it sends PSYNC, and closes immediately on any reply but +CONTINUE. A tail must not count as a
 * replica:
 * - Sentinels and redoubt do not list it, because the port that it announces (65536) is invalid.
 *   Its address in INFO, "redoubt_tail", tells people what it is, and keeps libraries that look for
 *   replicas there from using it.
 * - It acknowledges no offset, so it never satisfies a WAIT that follows a write.
 * - min-replicas-to-write would count it. So a tail never starts on a master with that setting, and
 *   ends as soon as the model shows the setting. A replica of that master has the same bytes.
 * - It prevents repl-timeout with a newline, but only after an INFO that allows it to stay. If
 *   redoubt loses contact, the master counts the tail no longer than it counts a placeholder of a
 *   switchover's fence (src/switchover/sentinel_fence.c).
 * - A server that waits for its replicas during SHUTDOWN requests an acknowledgement and then sends
 *   nothing more. The tail disconnects in that case.
 *
 * Two commands do notice a tail. WAIT counts it on a connection that has written nothing. FAILOVER
 * without TO, which a master without replicas would refuse, waits for the tail until its timeout or
 * FAILOVER ABORT.
 *
 * The stream has a SELECT only where the database changes, so the database at the first byte is
 * unknown. */
#ifndef NET_TAIL_H
#define NET_TAIL_H

#include "model/model.h"
#include "net/link.h"
#include "poll/watch.h"

struct tail;

/* A reply to the INFO that precedes each PSYNC. */
struct tail_info {
	const struct info_facts *facts;
	const char *text;
	size_t len;
};

struct tail_config {
	struct ev_loop *loop;
	const struct model *model;
	const struct net_profile *profiles;
	size_t profile_count;
	uint32_t node_id;      /* a master, or a replica that is linked to it */
	char replid[ID_BYTES]; /* replication id of the history */
	int64_t offset;        /* the first byte to read */
	/* Receives the bytes as they arrive, at most 64 KB at a time. They are wiped after the
	 * call. Returning false ends the tail without a call of `ended`. */
	bool (*data)(const char *data, size_t len, void *owner);
	/* Called once if the server refuses, disconnects or switches to another history. `why` is
	 * sanitized. */
	void (*ended)(const char *why, void *owner);
	/* Optional. Receives each such INFO, even one that ends the tail. Must not free the
	 * tail. */
	void (*info)(const struct tail_info *info, void *owner);
	/* Optional; replaces `offset`. Returns the offset for the next PSYNC, or 0 to repeat INFO a
	 * little later. `earliest` is the first byte that is safe to request. Must not free the
	 * tail. */
	int64_t (*choose)(const struct info_facts *facts, int64_t earliest, void *owner);
	bool is_standby; /* only connect and log in, until tail_start is called */
	void *owner;
};

/* True if the server's last INFO shows that its backlog has that byte with a margin, and that a
 * tail would do no harm. Otherwise writes the reason to `why`, as a clause. */
bool tail_is_possible(const struct node *n, const char *replid, int64_t offset, char *why,
		      size_t size);
/* Sends the REPLCONF that identifies a connection as redoubt's, before its PSYNC. `tag` and the
 * result are as for link_ask_argv. */
bool tail_send_name(struct link *l, uint32_t tag);
struct tail *tail_new(const struct tail_config *config);
/* Makes a standby tail request the stream. */
void tail_start(struct tail *t);
/* Returns the offset after the last byte passed to `data`, including a call that is in progress. */
int64_t tail_offset(const struct tail *t);
/* Invokes no callback, and may be called from any callback. Accepts NULL. */
void tail_free(struct tail *t);

#endif
