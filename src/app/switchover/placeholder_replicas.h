/* Placeholder replicas are connections from redoubt that the old master counts as replicas during a
 * switchover. The switchover raises min-replicas-to-write there (the "fence", sentinel_fence.c).
 * The placeholders satisfy that setting, so that waiting clients do not get NOREPLICAS.
 *
 * They send PSYNC during the write pause, at the master's current offset, so no data is
 * transferred. Sentinels do not list them, and they acknowledge no offset. */
#ifndef SWITCHOVER_PLACEHOLDER_REPLICAS_H
#define SWITCHOVER_PLACEHOLDER_REPLICAS_H

#include "actions/switchover/switchover.h"

struct app;
struct placeholder_replicas;

/* Opens fence->replicas connections to the master, which will pose as replicas. Reports their state
 * in fence->placeholders. `fence` must outlive the connections. */
struct placeholder_replicas *placeholder_replicas_new(struct app *app, const struct node *master,
						      struct switchover_fence *fence);
/* Sends PSYNC on each connection, to replicate from just after fence->offset. Later calls do
 * nothing. */
void placeholder_replicas_attach(struct placeholder_replicas *p);
/* Accepts NULL. */
void placeholder_replicas_free(struct placeholder_replicas *p);

#endif
