/* Supervises a failover or a repair from its confirmation to its closing line.
 *
 *   PREPARING   the action is suspended until every server that it concerns has been read recently
 *   GUARDING    until the guard runs and the journal is on disk
 *   RUNNING     the action sends its own commands
 *   RECOVERING  the action is suspended for good, and a recovery runs: when the action has ended, or as soon as no server has
 *               answered for a moment, since all that the action knows is stale then
 *
 * A failover that may lose writes has no journal, and is only prepared. Every function accepts NULL. */
#ifndef APP_SUPERVISOR_H
#define APP_SUPERVISOR_H

#include "action/action.h"

struct app;
struct supervisor;

struct supervisor *supervisor_new(struct app *app, struct action *a);
/* If the action is not over, the guard takes over. */
void supervisor_free(struct supervisor *s);

/* Lets the action start when it may. */
void supervisor_prepare(struct supervisor *s);
/* Starts the recovery if contact with the servers was lost. Call before the action takes a step. */
void supervisor_watch_contact(struct supervisor *s);
/* Tells the guard how far the action has come. order_fd: the standing order's connection, or -1. */
void supervisor_note_progress(struct supervisor *s, int order_fd);
/* If the action has just ended, puts it back into the stage `before` until the final check is done. */
void supervisor_check_end(struct supervisor *s, enum action_stage before);
/* Adds the supervisor's warning to the dialog. */
void supervisor_brief(const struct supervisor *s);
/* Ends an action that has not started. True: a recovery runs, which goes on. */
bool supervisor_stop(struct supervisor *s);
/* True until the servers were checked. */
bool supervisor_is_busy(const struct supervisor *s);
bool supervisor_has_guard(const struct supervisor *s);

#endif
