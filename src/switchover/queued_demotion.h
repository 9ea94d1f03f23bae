/* Makes the old master of a switchover step down by itself as soon as its write pause ends.
 *
 * Writes are paused for a few seconds at a time, so that the server resumes even if redoubt dies.
 * After SENTINEL FAILOVER, resuming would be wrong: the old master would accept writes that are
 * later discarded. So redoubt queues a transaction, the "standing order", on a separate connection.
 * The transaction contains a PUBLISH, so the server holds it until the pause ends. It then parks
 * the server (src/switchover/step_down.h) and disconnects its clients. A process that outlives redoubt
 * keeps the connection open (guard.h). */
#ifndef SWITCHOVER_QUEUED_DEMOTION_H
#define SWITCHOVER_QUEUED_DEMOTION_H

#include "action/action.h"

struct app;
struct queued_demotion;

/* Connects to the node and tests whether the order can be placed. Reports the result to
 * app_action_order. */
struct queued_demotion *queued_demotion_new(struct app *app, uint32_t action_id,
					    const struct node *n);
/* Places the order. Calls app_action_order once the server has it. */
void queued_demotion_place(struct queued_demotion *o);
/* Returns the descriptor of the order's connection, or -1. */
int queued_demotion_fd(const struct queued_demotion *o);
/* Does not cancel a placed order: the server still runs it, as long as the guard keeps the
 * connection open. Accepts NULL. */
void queued_demotion_free(struct queued_demotion *o);

#endif
