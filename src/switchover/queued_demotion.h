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
struct standing_order;

/* Connects to the node and tests whether the order can be placed. Reports the result to
 * app_action_order. */
struct standing_order *standing_order_new(struct app *app, uint32_t action_id,
					  const struct node *n);
/* Places the order. Calls app_action_order once the server has it. */
void standing_order_place(struct standing_order *o);
/* Returns the descriptor of the order's connection, or -1. */
int standing_order_fd(const struct standing_order *o);
/* Does not cancel a placed order: the server still runs it, as long as the guard keeps the
 * connection open. Accepts NULL. */
void standing_order_free(struct standing_order *o);

#endif
