/* Demotes the old master after a failover whose dialog has announced that: a rescue under Sentinel, a
 * TAKEOVER outside a cluster, or a Sentinel's failover of a master that does not answer.
 * actions/failover/pending_demotion.h decides whether that is still safe. */
#ifndef ACTION_APP_DEMOTION_H
#define ACTION_APP_DEMOTION_H

#include "app/action/app_actions.h"

/* True from the promotion until its old master is a replica, or must be left alone. */
bool app_demotion_is_pending(const struct app_action *slot);
bool app_demotion_any_pending(const struct app *app);
/* Also true while a failover that has announced a demotion has not promoted yet. */
bool app_demotion_any_promised(const struct app *app);
/* Starts :demote if that is due and possible. */
void app_demotion_follow(struct app *app, struct app_action *slot);
/* After a hangup: lets the next dashboard show and cancel the pending demotions. Call repeatedly,
 * because a running failover can add one. */
void app_demotion_detach(struct app *app);

/*
 * These two also cover the pending demotions of detached dashboards (detached_demotions.h). The first
 * returns the old master of one in that deployment, or NULL. The second cancels that one.
 */
const struct endpoint *app_demotion_shown(const struct app *app, uint32_t deployment_id);
void app_demotion_cancel_shown(struct app *app, uint32_t deployment_id);

#endif
