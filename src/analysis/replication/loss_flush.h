/* Distinguishes FLUSHALL and FLUSHDB from expiry, eviction, slot migration and a drained queue. */
#ifndef REPLICATION_LOSS_FLUSH_H
#define REPLICATION_LOSS_FLUSH_H

#include "model/model.h"

/* Returns how many keys the server has removed by itself, or FACT_UNKNOWN. */
int64_t loss_expired_or_evicted(const struct info_facts *f);
/* Compares the keys of the same master process with its previous poll, and reports a flush. */
void loss_check_key_drop(struct model *m, struct group *g, const struct node *master);

#endif
