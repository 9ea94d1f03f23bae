/* Does the network I/O of a switchover's recovery (recovery.h). It opens new connections, so that
 * no earlier command or reply can be pending on them. It needs neither the model nor the poller, so
 * the guard process can use it too. */
#ifndef SWITCHOVER_RECOVERY_RUN_H
#define SWITCHOVER_RECOVERY_RUN_H

#include "io/net/link.h"
#include "actions/switchover/recovery.h"

struct recovery_run;

struct recovery_run_config {
	struct ev_loop *loop;
	struct recovery *recovery; /* borrowed */
	/* Address, credentials, TLS and proxy for each node of the journal. A node without an
	 * address is not polled. */
	const struct link_config *routes;
	int64_t timeout_ms;
	const char *lock_name; /* names the connections (operator_lock.h); or NULL */
	/* Called after each round of polling the servers; is_over is true after the last round. The
	 * callback may call recovery_run_free. */
	void (*decided)(bool is_over, void *owner);
	void *owner;
};

struct recovery_run *recovery_run_new(const struct recovery_run_config *config);
/* Accepts NULL. */
void recovery_run_free(struct recovery_run *run);

#endif
