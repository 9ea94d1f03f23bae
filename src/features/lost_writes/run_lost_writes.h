/* Implements --lost-writes and --give-back, which talk to the same user's running redoubt
 * processes. They do not connect to any Redis server. */
#ifndef LOST_WRITES_RUN_LOST_WRITES_H
#define LOST_WRITES_RUN_LOST_WRITES_H

#include "config/options.h"

/* Runs --lost-writes or --give-back, and returns the exit status. */
int run_lost_writes(const struct options *o);

#endif
