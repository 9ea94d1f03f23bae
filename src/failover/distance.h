/*
 * Estimates from round-trip times whether a replica runs at the site of its master. redoubt cannot
 * measure the distance between two servers, but it is at least the difference between redoubt's own
 * distances to them.
 */
#ifndef FAILOVER_DISTANCE_H
#define FAILOVER_DISTANCE_H

#include "model/model.h"

/* The values from DISTANCE_NEAR on are ordered by increasing distance. */
enum distance {
	DISTANCE_UNKNOWN,
	DISTANCE_MEASURING, /* the times differ, but that may still be noise */
	DISTANCE_NEAR,
	DISTANCE_OTHER_ZONE, /* by the configuration only: maintenance/nearby.h */
	DISTANCE_FAR,
};

enum distance distance_measured(const struct node *master, const struct node *replica);
/* True while the choice between the group's replicas waits for more round trips. */
bool distance_is_measuring(const struct model *m, const struct group *g);

#endif
