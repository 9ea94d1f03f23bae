/* Follows the replication stream of a server, from a byte that its backlog still has.
 *
 * A server copies all its data for a replica that it cannot continue with. So a tail checks INFO before it asks, and any
 * answer to PSYNC but +CONTINUE ends it at once. It must not count as a replica:
 * - Sentinels and redoubt do not list it, since the port that it announces (65536) is not valid. Its address in INFO,
 *   "redoubt_tail", tells people what it is, and libraries that look for replicas there do not take it for one either.
 * - It acknowledges no offset, so it never satisfies a WAIT that follows a write.
 * - min-replicas-to-write would count it. So a tail never starts on a master that has this set, and ends as soon as the model
 *   shows it. A replica of that master has the same bytes.
 * - It prevents repl-timeout with a newline, but only after an INFO that allows it to stay. If redoubt loses contact, the master
 *   counts the tail no longer than a placeholder of a switchover's fence (src/action/switchover_fence.c).
 * - A server that waits for its replicas before it ends (SHUTDOWN) asks them for an acknowledgement, and then falls
 *   silent. The tail leaves then.
 *
 * Two commands do notice it. WAIT on a connection that has written nothing counts it. FAILOVER without TO, which a master
 * without replicas would refuse, waits for the tail until its timeout or FAILOVER ABORT.
 *
 * The stream has a SELECT only where the database changes, so it does not tell which one is selected at the first byte. */
#ifndef NET_TAIL_H
#define NET_TAIL_H

#include "model/model.h"
#include "net/link.h"
#include "net/watch.h"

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
	char replid[ID_BYTES]; /* id of the history */
	int64_t offset;        /* the first byte that is wanted */
	/* Gets the bytes as they come, at most 64 KB at a time. They are wiped after the call. False ends the
	 * tail, and `ended` is not called. */
	bool (*data)(const char *data, size_t len, void *owner);
	/* Called once: the server refused, is gone, or went on with another history. why: in words, cleaned. */
	void (*ended)(const char *why, void *owner);
	/* Optional. Gets each such INFO, also one that ends the tail. Must not free the tail. */
	void (*info)(const struct tail_info *info, void *owner);
	/* Optional, replaces `offset`. Returns the offset for the next PSYNC, or 0 to repeat INFO a little later. earliest: the
	 * first byte that is safe to request. Must not free the tail. */
	int64_t (*choose)(const struct info_facts *facts, int64_t earliest, void *owner);
	bool is_standby; /* only logs in, until tail_start */
	void *owner;
};

/* True if by its last INFO the server has that byte, with room to spare, and a tail does it no harm. Else `why` is the
 * reason, in words that end a sentence. */
bool tail_is_possible(const struct node *n, const char *replid, int64_t offset, char *why,
		      size_t size);
/* Sends the REPLCONF that names a connection as one of redoubt's, before its PSYNC. As link_ask_argv. */
bool tail_send_name(struct link *l, uint32_t tag);
struct tail *tail_new(const struct tail_config *config);
/* Makes a standby tail request the stream. */
void tail_start(struct tail *t);
/* Returns the offset of the next byte, after all that `data` was given, including the call that runs now. */
int64_t tail_offset(const struct tail *t);
/* Calls nothing back. NULL is legal. May be called from any callback. */
void tail_free(struct tail *t);

#endif
