/* The messages between redoubt and its guard. Both are the same program, so structures are sent as
 * raw bytes. Passwords travel only over this connection, never in an argument, the environment or
 * the journal. */
#ifndef SWITCHOVER_GUARD_PROTOCOL_H
#define SWITCHOVER_GUARD_PROTOCOL_H

#include "base/buf.h"
#include "net/link.h"
#include "net/socks.h"
#include "switchover/guard.h"
#include "switchover/journal.h"

#define GUARD_HEARTBEAT_MS 1000
#define GUARD_SILENCE_MS   10000 /* after this long without a message, the guard takes over */

/* Encodes the job. The first message is the length of this encoding, as a size_t, and the
 * encoding. */
void guard_job_encode(const struct guard_job *job, struct buf *out);

/* A job as decoded by the guard. Its strings point into the message. */
struct guard_setup {
	struct guard_job job;
	struct journal journal;
	struct link_config routes[JOURNAL_NODES_MAX];
	struct socks_proxy proxy;
	struct tls_context *tls;
};

/* Returns false with the reason in err. Free with guard_setup_done in either case. */
bool guard_setup_decode(struct guard_setup *setup, const char *data, size_t len, struct buf *err);
void guard_setup_done(struct guard_setup *setup);

/* The guard's only message. */
struct guard_reply {
	enum guard_state state;
	char why[GUARD_ERROR_BYTES];
};

/* All later messages to the guard. */
struct guard_update {
	enum guard_verdict verdict;
	struct journal_progress progress;
	/* Keep the standing order's connection open; one update passes its descriptor. */
	bool order_holds;
};

#endif
