/* The failover that a set's present state comes from. */
#ifndef VERDICT_LATEST_FAILOVER_H
#define VERDICT_LATEST_FAILOVER_H

#include "episodes/failovers.h"

/* Returns the newest one that runs or made a master; NULL: none was seen. Of two Sentinels that tried at once the one that
 * was not elected has a record as well. */
const struct failover_record *failover_latest(const struct model *m, const struct group *g);

#endif
