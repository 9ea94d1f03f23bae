/* Detects a cluster master that is far busier than the others, and the slot that causes it. */
#ifndef LOAD_HOT_SHARD_H
#define LOAD_HOT_SHARD_H

#include "model/load/load_history.h"
#include "analysis/load/slow_causes.h"

/* The least load and traffic of a hot shard. */
#define HOT_PERCENT   50
#define HOT_OPS_PER_S 200

/* True if n is a cluster master that is far busier than the others. Then fills in *out. */
bool hot_shard_problem(const struct node *n, struct problem *out);
/* Returns the interval at which to poll n's slot statistics; 0: do not poll. */
int64_t hot_shard_poll_interval_ms(const struct model *m, const struct node *n);
/*
 * Finds the slot that takes the largest share of n's command time. Returns false if the figures are
 * incomplete.
 */
bool hot_shard_top_slot(const struct model *m, const struct node *n, unsigned *slot, int *percent);

#endif
