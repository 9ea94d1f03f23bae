/* Does the network I/O of an action's preflight (preflight.h), and holds its lock (operator_lock.h).
 * The preflight logs in like the recovery and the guard, to prove that they can log in. */
#ifndef PREFLIGHT_PREFLIGHT_RUN_H
#define PREFLIGHT_PREFLIGHT_RUN_H

#include "actions/preflight/preflight.h"

struct app;
struct preflight_run;

/* Starts checking the servers in rounds, and calls app_actions_follow after each. */
struct preflight_run *preflight_run_new(struct app *app, struct action *a);
/* Returns the latest round's result, with the time limit applied; NULL while there is none. */
const struct preflight_result *preflight_run_result(const struct preflight_run *run);
/* Returns how long an action waits for busy servers. */
int64_t preflight_limit_ms(const struct app *app);
/* True if an operator can cancel the wait. It then has no limit while the server's work advances. */
bool preflight_is_attended(const struct app *app);
/* Ends the rounds, and keeps the lock. */
void preflight_run_stop(struct preflight_run *run);
/* Releases the lock. Accepts NULL. */
void preflight_run_free(struct preflight_run *run);

/* If the action's dialog is blocked, finds out once whether another operator is the cause. */
void preflight_find_rival(struct app *app, struct action *a);

#endif
