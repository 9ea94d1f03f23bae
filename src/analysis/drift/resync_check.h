/*
 * Checks whether a replica can load its master's data. If it cannot, a full resync empties or
 * crashes it, so all advice to resync passes this check.
 */
#ifndef DRIFT_RESYNC_CHECK_H
#define DRIFT_RESYNC_CHECK_H

#include "model/model.h"

enum resync_obstacle { OBSTACLE_NONE, OBSTACLE_MODULE, OBSTACLE_VERSION, OBSTACLE_DATABASES };

#define RESYNC_REMEDY_BYTES 120

/* Returns the first obstacle other than `except`, which the caller's advice already removes. Writes
 * its remedy: "load the module search before any full resync". master may be NULL. */
enum resync_obstacle resync_check(const struct node *replica, const struct node *master,
				  enum resync_obstacle except,
				  char remedy[static RESYNC_REMEDY_BYTES]);
/* The same for data that arrives in any way. The remedy names no resync: "load the module search". */
enum resync_obstacle resync_load_obstacle(const struct node *replica, const struct node *master,
					  enum resync_obstacle except,
					  char remedy[static RESYNC_REMEDY_BYTES]);

#endif
