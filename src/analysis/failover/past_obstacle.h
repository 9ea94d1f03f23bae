/*
 * Remembers a setting that prevented a group's automatic failover. Other obstacles stay problems
 * after the outage. These two stop being one: a barred replica that was promoted anyway, and a
 * quorum that all Sentinels reach again. The record lasts until the setting changes, or the
 * operator answers `intended`.
 */
#ifndef FAILOVER_PAST_OBSTACLE_H
#define FAILOVER_PAST_OBSTACLE_H

#include "model/model.h"

/* Call at each tick. */
void past_obstacle_update(struct model *m, struct group *g);

#endif
