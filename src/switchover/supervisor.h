/* Supervises a failover or a repair from its confirmation to its closing line, in these phases:
 *
 *   PREPARING   The action is suspended until every server involved has been polled recently.
 *   GUARDING    The action waits until the guard runs and the journal is on disk.
 *   RUNNING     The action sends its own commands.
 *   RECOVERING  The action is suspended permanently, and a recovery runs. This phase begins when
 *               the action ends, or as soon as no server has answered for a moment, because the
 *               action's knowledge is stale then.
 *
 * A failover that may lose writes has no journal, and only goes through PREPARING. Every function
 * accepts NULL. */
#ifndef SWITCHOVER_SUPERVISOR_H
#define SWITCHOVER_SUPERVISOR_H

#include "action/action.h"

struct app;
struct supervisor;

struct supervisor *supervisor_new(struct app *app, struct action *a);
/* If the action is not over, the guard takes over. */
void supervisor_free(struct supervisor *s);

/* Starts the action once its preconditions are met. */
void supervisor_prepare(struct supervisor *s);
/* Starts the recovery if contact with the servers was lost. Call before the action takes a step. */
void supervisor_watch_contact(struct supervisor *s);
/* Sends the action's progress to the guard. order_fd is the standing order's connection, or -1. */
void supervisor_report_progress(struct supervisor *s, int order_fd);
/* If the action has just ended, puts it back into the stage `before` until the final check is
 * done. */
void supervisor_check_end(struct supervisor *s, enum action_stage before);
/* Adds the supervisor's warning to the dialog. */
void supervisor_describe(const struct supervisor *s);
/* Ends an action that has not started. Returns supervisor_is_busy: a running recovery continues. */
bool supervisor_stop(struct supervisor *s);
/* True until the final check of the servers is done. */
bool supervisor_is_busy(const struct supervisor *s);
bool supervisor_has_guard(const struct supervisor *s);

#endif
