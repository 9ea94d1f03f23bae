/* Finds the failover that led to a group's current state. */
#ifndef VERDICT_LATEST_FAILOVER_H
#define VERDICT_LATEST_FAILOVER_H

#include "episodes/failovers.h"

/*
 * Returns the newest failover that is running or has promoted a replica; NULL if none was seen.
 * Skips the record of a Sentinel that lost the election to another one.
 */
const struct failover_record *failover_latest(const struct model *m, const struct group *g);

#endif
