/*
 * Decides how many replicas a group should have: the configured number, or else a learned one. A
 * learned number rises by itself, and falls only when an operator accepts the reduction.
 *
 * The number moves with a replica that migrates between shards, and the history keeps it. The
 * wanted number of Sentinels is the number that ran when the removed one failed, without recent
 * additions. Fewer are a warning only if they tolerate fewer failures with the current quorum.
 */
#ifndef REPLICATION_REDUNDANCY_H
#define REPLICATION_REDUNDANCY_H

#include "analysis/health/problem.h"

/* Returns FACT_UNKNOWN until the number is learned. A shard without slots needs no replica. */
int64_t redundancy_wanted(const struct group *g);
/* True if the master lists its replicas, or its Sentinels do where redoubt has no access to it. */
bool redundancy_can_count(const struct model *m, const struct group *g);
/* Counts the replicas that run and replicate. */
int64_t redundancy_healthy(const struct model *m, const struct group *g);
/* True if no replica is in sync, and one is on its way: it loads, resyncs or has just returned. */
bool redundancy_awaits_first(const struct model *m, const struct group *g);
/* True if the group has at least the wanted number of healthy replicas. g may be NULL. */
bool redundancy_is_met(const struct model *m, const struct group *g);
/* True for a replica that is down, and that its group does not need any more. */
bool redundancy_is_surplus(const struct model *m, const struct node *n);
/* True for a replica that is down while its group has too few. */
bool redundancy_awaits(const struct model *m, const struct node *n);
/* Reports replicas that are no longer members. An unhealthy member has its own problem. */
void find_missing_replicas(const struct model *m, const struct group *g, int64_t now_ms,
			   struct problems *list);
/* Reports removed Sentinels if the rest tolerates fewer failures, until an operator accepts that. */
void find_missing_sentinels(const struct model *m, const struct deployment *d,
			    struct problems *list);

/* Call before n leaves, so that it is missed afterwards. */
void redundancy_note_departure(struct model *m, const struct node *n);
/* Call once a second. */
void redundancy_learn(struct model *m, struct group *g);
/* Applies ASK_REPLICAS to the group of n, which may be NULL. */
void redundancy_set(struct model *m, const struct node *n, const union local_facts *f);

#endif
