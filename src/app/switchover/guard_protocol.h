/* The messages between redoubt and its guard. Both are the same program, so structures are sent as
 * raw bytes. Passwords travel only over this connection, never in an argument, the environment or
 * the journal. */
#ifndef SWITCHOVER_GUARD_PROTOCOL_H
#define SWITCHOVER_GUARD_PROTOCOL_H

#include "base/buf.h"
#include "io/net/link.h"
#include "io/net/socks.h"
#include "app/switchover/guard.h"
#include "actions/switchover/journal.h"

#define GUARD_HEARTBEAT_MS 1000
/* The guard takes over the switchover after this long without a message from redoubt. */
#define GUARD_SILENCE_MS 10000

/* Serializes the job for the guard process. redoubt's first message to the guard is the length of
 * these bytes, as a size_t, followed by the bytes. */
void guard_job_encode(const struct guard_job *job, struct buf *out);

/* A job as decoded by the guard. Its strings point into the message. */
struct guard_setup {
	struct guard_job job;
	struct journal journal;
	struct link_config routes[JOURNAL_NODES_MAX];
	struct socks_proxy proxy;
	struct tls_context *tls;
	bool lacks_tls; /* the TLS files could not be loaded */
};

/* Decodes the job that redoubt sent to the guard. Returns false with the reason in err. Free
 * `setup` with guard_setup_done in either case. */
bool guard_setup_decode(struct guard_setup *setup, const char *data, size_t len, struct buf *err);
void guard_setup_done(struct guard_setup *setup);

/* The only message from the guard to redoubt: whether the guard has started, or why not. */
struct guard_reply {
	enum guard_state state;
	char why[GUARD_ERROR_BYTES];
	char journal_path[JOURNAL_PATH_BYTES]; /* "": it holds no journal */
};

/* A progress message from redoubt to the guard. Every message after the initial job has this
 * type. */
struct guard_update {
	enum guard_verdict verdict;
	struct journal_progress progress;
	/* True while the guard must keep open the connection on which the old master's demotion is
	 * queued. The connection's descriptor is passed along with one update. */
	bool demotion_is_queued;
};

#endif
