/* Demotes the old master after a failover whose dialog has announced that: a rescue under Sentinel, a
 * TAKEOVER outside a cluster, or a Sentinel's failover of a master that a script blocks. */
#ifndef ACTION_APP_DEMOTION_H
#define ACTION_APP_DEMOTION_H

#include "app/action/app_actions.h"

/* True from the promotion until its old master is a replica, or no longer needs to become one. */
bool app_demotion_is_pending(const struct app_action *slot);
bool app_demotion_any_pending(const struct app *app);
/* Starts :demote if that is due and possible. */
void app_demotion_follow(struct app *app, struct app_action *slot);

#endif
