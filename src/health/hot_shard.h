/* One master of a cluster that has far more to do than the others, and the slot that causes it. */
#ifndef HEALTH_HOT_SHARD_H
#define HEALTH_HOT_SHARD_H

#include "health/slow_causes.h"
#include "model/load_past.h"

/* Writes the problem of a hot shard's master; else returns false. */
bool hot_shard_problem(const struct node *n, struct problem *out);
/* Returns how often the master is to be asked for the figures of its slots; 0: not at all. */
int64_t hot_shard_asks_every_ms(const struct model *m, const struct node *n);
/* Finds the slot of n that takes most of its time in commands. False: the figures are not all there. */
bool hot_shard_top_slot(const struct model *m, const struct node *n, unsigned *slot, int *percent);

#endif
