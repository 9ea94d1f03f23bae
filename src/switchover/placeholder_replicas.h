/* Placeholder replicas: connections that the old master counts towards min-replicas-to-write while
 * it is fenced (src/switchover/sentinel_fence.c). They attach within the pause, at the master's
 * current offset, so no data is transferred. Like a tail (src/net/tail.h), they are not listed by
 * Sentinels and acknowledge nothing. */
#ifndef SWITCHOVER_PLACEHOLDER_REPLICAS_H
#define SWITCHOVER_PLACEHOLDER_REPLICAS_H

#include "action/action.h"

struct app;
struct placeholder_replicas;

/* Opens fence->replicas connections, and reports their state in fence->placeholders. `fence` must
 * outlive the connections. */
struct placeholder_replicas *placeholder_replicas_new(struct app *app, const struct node *master,
						      struct action_fence *fence);
/* Sends PSYNC from fence->offset on, once. */
void placeholder_replicas_attach(struct placeholder_replicas *p);
/* Accepts NULL. */
void placeholder_replicas_free(struct placeholder_replicas *p);

#endif
