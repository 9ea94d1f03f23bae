/* Runs a recovery (src/switchover/recovery.h) over new connections, on which no earlier command or
 * reply can be pending. It needs neither the model nor the watch, so the guard uses it too. */
#ifndef SWITCHOVER_RECOVERY_RUN_H
#define SWITCHOVER_RECOVERY_RUN_H

#include "net/link.h"
#include "switchover/recovery.h"

struct recovery_run;

struct recovery_run_config {
	struct ev_loop *loop;
	struct recovery *recovery; /* borrowed */
	/* Address, credentials, TLS and proxy for each node of the journal. A node without an
	 * address is not polled. */
	const struct link_config *routes;
	int64_t timeout_ms;
	/* Called after each round. It may free the run. */
	void (*decided)(bool is_over, void *owner);
	void *owner;
};

struct recovery_run *recovery_run_new(const struct recovery_run_config *config);
/* Accepts NULL. */
void recovery_run_free(struct recovery_run *run);

#endif
