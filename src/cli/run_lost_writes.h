/* Implements --lost-writes and --give-back, which talk to the running redoubts of the same user.
 * They connect to no server. */
#ifndef CLI_RUN_LOST_WRITES_H
#define CLI_RUN_LOST_WRITES_H

#include "config/options.h"

/* Returns the exit status. */
int run_lost_writes(const struct options *o);

#endif
