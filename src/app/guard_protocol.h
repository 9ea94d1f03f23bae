/* What redoubt and its guard send each other. Both are the same program, so structures go as they are. Passwords go over this
 * connection only, never into an argument, the environment or the journal. */
#ifndef APP_GUARD_PROTOCOL_H
#define APP_GUARD_PROTOCOL_H

#include "action/journal.h"
#include "app/guard.h"
#include "base/buf.h"
#include "net/link.h"
#include "net/socks.h"

#define GUARD_HEARTBEAT_MS 1000
#define GUARD_SILENCE_MS   10000 /* after that the guard takes over from a redoubt that hangs */

/* The first message: its length as a size_t, and then what guard_job_encode writes. */
void guard_job_encode(const struct guard_job *job, struct buf *out);

/* A job as the guard has it. Its strings point into the message. */
struct guard_setup {
	struct guard_job job;
	struct journal journal;
	struct link_config routes[JOURNAL_NODES_MAX];
	struct socks_proxy proxy;
	struct tls_context *tls;
};

/* False with the reason in err. Free with guard_setup_done in either case. */
bool guard_setup_decode(struct guard_setup *setup, const char *data, size_t len, struct buf *err);
void guard_setup_done(struct guard_setup *setup);

/* The guard's only message. */
struct guard_reply {
	enum guard_state state;
	char why[GUARD_WHY_BYTES];
};

/* All later messages to the guard. */
struct guard_update {
	enum guard_verdict verdict;
	struct journal_progress progress;
	bool
	    order_holds; /* the standing order's connection, which comes with one update, must stay open */
};

#endif
