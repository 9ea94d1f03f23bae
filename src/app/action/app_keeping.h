/* Starts the replication streams that an action's confirmation permits
 * (actions/copies/action_keeping.h), and makes a demotion wait until they have been read. */
#ifndef ACTION_APP_KEEPING_H
#define ACTION_APP_KEEPING_H

#include "app/action/app_actions.h"

/* Call when the action has passed the checks that follow its confirmation. */
void app_keeping_start(struct app *app, struct app_action *slot);
/* Renews the permit while the action or its pending demotion lasts. */
void app_keeping_follow(struct app *app, const struct app_action *slot);
/* True while the action must not start, because it would discard writes that are being read. */
bool app_keeping_delays(struct app *app, const struct action *a);
/* Returns why the action must not start: the server refuses a stream that the dialog has promised.
 * Else NULL. */
const char *app_keeping_obstacle(struct app *app, const struct action *a);

#endif
