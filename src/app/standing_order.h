/* Makes the old master of a planned move step down by itself as soon as its pause of writes ends.
 *
 * Writes are paused for some seconds at a time, so that the server goes on even if redoubt is gone. Once a Sentinel was
 * asked for the failover, that would be wrong: the old master would take writes that are thrown away. So redoubt leaves a
 * transaction on a connection of its own. It has to wait for the end of the pause, since there is a PUBLISH in it. Then it
 * parks the server (src/action/step_down.h) and closes its clients' connections. A process that outlives redoubt keeps the
 * connection open (guard.h). */
#ifndef APP_STANDING_ORDER_H
#define APP_STANDING_ORDER_H

#include "action/action.h"

struct app;
struct standing_order;

/* Connects to the node and finds out whether the order can be placed. app_action_order is told the result. */
struct standing_order *standing_order_new(struct app *app, uint32_t action_id,
					  const struct node *n);
/* Places the order. app_action_order is called once the server has it. */
void standing_order_place(struct standing_order *o);
/* Returns the descriptor of its connection; -1: there is none. */
int standing_order_fd(const struct standing_order *o);
/* Does not take back a placed order: the server carries it out as long as the guard keeps the connection. NULL is legal. */
void standing_order_free(struct standing_order *o);

#endif
