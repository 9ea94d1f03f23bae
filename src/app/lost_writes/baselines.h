/* Keeps a recent sample of each replica's commandstats. After a promotion, it is the baseline that
 * separates the deletions of the new master's clients from the replicated ones (deletions.h).
 *
 * A sample is renewed when the replica's master fails, and before the stream after the sample would
 * leave the backlog. Samples stay in this process: they are neither recorded nor in the model. */
#ifndef LOST_WRITES_BASELINES_H
#define LOST_WRITES_BASELINES_H

#include "actions/lost_writes/call_counts.h"

struct app;
struct baselines;

struct baselines *baselines_new(struct app *app);
/* These two functions accept NULL. */
void baselines_free(struct baselines *b);
void baselines_tick(struct baselines *b);

/* Returns the node's last sample as a replica, or NULL. Valid until the event loop continues. */
const struct call_sample *baselines_of(const struct baselines *b, uint32_t node_id);
/* True if the node's polls have shown a reset of its statistics since that sample. */
bool baselines_saw_reset(const struct baselines *b, uint32_t node_id);

#endif
