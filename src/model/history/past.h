/* Inserts events and failovers from before redoubt started at their own time, unless the model has
 * them already. What the logs show replaces what was inferred. */
#ifndef HISTORY_PAST_H
#define HISTORY_PAST_H

#include "model/failover/failovers.h"

/* Copies the events, which must be sorted by time, and overwrites the array. They may fill a
 * quarter of the event log; the newest are kept. Returns how many were new. */
size_t past_add_events(struct model *m, struct event *events, size_t count);
size_t past_events_max(const struct model *m);
/* Copies a record that is over, and takes ownership of its arrays. */
void past_add_failover(struct model *m, struct failover_record *f);

#endif
