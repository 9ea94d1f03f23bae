/* Makes the old master of a switchover step down by itself as soon as its write pause ends.
 *
 * Writes are paused for a few seconds at a time, so that the server resumes even if redoubt dies.
 * After SENTINEL FAILOVER, resuming would be wrong: the old master would accept writes that are
 * later discarded. So redoubt sends a transaction, the "queued demotion", on a separate connection.
 * The transaction contains a PUBLISH, so the server holds it until the pause ends. It then makes
 * the server a read-only replica without a master (step_down.h), and disconnects its clients. The
 * guard, a process that outlives redoubt, keeps the connection open (guard.h). */
#ifndef SWITCHOVER_QUEUED_DEMOTION_H
#define SWITCHOVER_QUEUED_DEMOTION_H

#include "actions/action/action.h"

struct app;
struct queued_demotion;

/* Connects to the master n, and tests whether redoubt's user may send the transaction that will
 * demote it. Reports the result by calling app_action_demotion_changed. */
struct queued_demotion *queued_demotion_new(struct app *app, uint32_t action_id,
					    const struct node *n);
/* Sends the transaction that demotes the master when its write pause ends. Calls app_action_demotion_changed
 * once the server has queued it. */
void queued_demotion_place(struct queued_demotion *o);
/* Returns the descriptor of the connection on which the demotion is queued, or -1. */
int queued_demotion_fd(const struct queued_demotion *o);
/* Frees o; accepts NULL. A demotion that was already sent is not cancelled: the server still runs
 * it, as long as the guard process keeps the connection open. */
void queued_demotion_free(struct queued_demotion *o);

#endif
