/* Estimates from round-trip times whether a replica runs in the same data center as its master.
 * redoubt cannot measure the latency between two servers. However, that latency is at least the
 * difference between redoubt's own round-trip times to the two. */
#ifndef FAILOVER_DISTANCE_H
#define FAILOVER_DISTANCE_H

#include "model/model.h"

/* How far a replica is from its master. From DISTANCE_NEAR on, a larger value means farther
 * away. */
enum distance {
	DISTANCE_UNKNOWN,
	DISTANCE_MEASURING, /* the round-trip times differ, but there are too few samples yet */
	DISTANCE_NEAR,
	DISTANCE_OTHER_ZONE, /* in another zone according to the configuration; not measured */
	DISTANCE_FAR,
};

enum distance distance_measured(const struct node *master, const struct node *replica);
/* True while more round-trip samples are needed to tell which of the group's replicas are near the
 * master. Always false for a group with only one replica. */
bool distance_is_measuring(const struct model *m, const struct group *g);

#endif
