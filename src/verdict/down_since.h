/* Says since when a server or a whole cluster is down, so that every output gives an outage the same age. */
#ifndef VERDICT_DOWN_SINCE_H
#define VERDICT_DOWN_SINCE_H

#include "model/model.h"

/* True if other servers have lost it as well. */
bool node_others_lost(const struct model *m, const struct node *n);
/* Returns since when it is away: as we saw it, else by the servers' clocks; 0 where neither is known. */
int64_t node_down_since(const struct model *m, const struct node *n);
/* Returns since when we have lost it; 0: we have not. A hang is noticed a time-out later, and counts from the last answer. */
int64_t node_away_since(const struct node *n);
/* Returns since when clients are refused; 0: not known. */
int64_t cluster_down_since(const struct model *m, const struct deployment *d);

#endif
