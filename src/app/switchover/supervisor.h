/* Supervises an action that changes roles or slots, from its confirmation to its result:
 *
 *   HELD        A cluster failover waits until the replica can be elected again.
 *   PREFLIGHT   The action waits for its lock and for busy servers (preflight_run.h). The checks
 *               continue through the next phases, until the first role change or write pause.
 *   PREPARING   The action is suspended until every server involved has been polled recently.
 *   GUARDING    The action waits until the guard runs and the journal is on disk. Without them,
 *               a planned switchover outside a cluster is refused.
 *   RUNNING     The action sends its own commands.
 *   RECOVERING  The action is suspended permanently, and a recovery runs. This phase begins when
 *               the action ends, or as soon as no server has answered for a moment, because the
 *               action's knowledge is stale then.
 *
 * Only a graceful switchover and a repair have a journal and a guard. Other actions run UNGUARDED;
 * the recovery then only verifies the result. Every function accepts NULL. */
#ifndef SWITCHOVER_SUPERVISOR_H
#define SWITCHOVER_SUPERVISOR_H

#include "actions/action/action.h"

struct app;
struct supervisor;

struct supervisor *supervisor_new(struct app *app, struct action *a);
/* Frees the supervisor. If the action is still running, the guard process takes it over. */
void supervisor_free(struct supervisor *s);

/* Starts the action once its preconditions are met. */
void supervisor_prepare(struct supervisor *s);
/* Starts the recovery if contact with the servers was lost. Call before the action takes a step. */
void supervisor_watch_contact(struct supervisor *s);
/*
 * Sends the action's progress to the guard process. demotion_fd is the connection on which the old
 * master's demotion is queued, or -1.
 */
void supervisor_report_progress(struct supervisor *s, int demotion_fd);
/* Starts the final check of the servers if the action has just ended after changing something.
 * Until the check is done, the action is put back into its previous stage, `before`. */
void supervisor_check_end(struct supervisor *s, enum action_stage before);
/* Ends the action with its current result if it only waits for replicas. May free s. */
void supervisor_end_verification(struct supervisor *s);
/* Adds a warning to the dialog if the switchover runs without a guard process or a journal file. */
void supervisor_describe(const struct supervisor *s);
/* Cancels the action if it has not sent a command yet. A running action or recovery continues.
 * Returns true if the supervisor still has work to do. */
bool supervisor_stop(struct supervisor *s);
/* True while the confirmed action still waits, so that stopping it changes no role. */
bool supervisor_can_cancel(const struct supervisor *s);
/* True from the preparation of the action until the final check of the servers is done. */
bool supervisor_is_busy(const struct supervisor *s);
bool supervisor_has_guard(const struct supervisor *s);

#endif
