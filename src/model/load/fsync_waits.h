/*
 * Detects from reply latency that a master with appendfsync always waits for its disk. Before Redis
 * 7.2 no INFO counter shows these waits. A request waits only for the rest of the running fsync, so
 * the delays vary and some replies are not delayed at all.
 */
#ifndef LOAD_FSYNC_WAITS_H
#define LOAD_FSYNC_WAITS_H

#include "model/load/load.h"

/* Records the round-trip time of one INFO request to the master. */
void fsync_waits_observe(const struct model *m, struct node *n, int64_t ms);
/*
 * True if n is a master with AOF whose INFO cannot show fsync waits, because it lacks the event
 * loop time (before Redis 7.2).
 */
bool fsync_waits_are_uncounted(const struct node *n);

#endif
