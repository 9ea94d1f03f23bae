/* Finds the failover that led to a group's current state. */
#ifndef FAILOVER_LATEST_FAILOVER_H
#define FAILOVER_LATEST_FAILOVER_H

#include "failover/failovers.h"

/*
 * Returns the newest failover that is running or has promoted a replica; NULL if none was seen.
 * Skips the record of a Sentinel that lost the election to another one.
 */
const struct failover_record *failover_latest(const struct model *m, const struct group *g);

#endif
