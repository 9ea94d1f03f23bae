/*
 * Detects waits for the disk under appendfsync always, which no counter shows before Redis 7.2. A
 * request waits for the rest of the running fsync, so the delays are uneven and some replies are
 * prompt.
 */
#ifndef LOAD_FSYNC_WAITS_H
#define LOAD_FSYNC_WAITS_H

#include "load/load.h"

/* Records the round-trip time of one INFO request to the master. */
void fsync_waits_observe(const struct model *m, struct node *n, int64_t ms);
/* True if no counter of this master would show that it waits for its disk. */
bool fsync_waits_are_uncounted(const struct node *n);

#endif
