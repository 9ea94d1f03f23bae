/*
 * Recognises the steps that servers take by themselves after a change, and knows how long each may
 * take. Until a step is overdue, its symptoms are progress: they have no advice, and rank below
 * other problems. They keep their names, and stay warnings while redundancy is reduced.
 */
#ifndef HEALTH_PROGRESS_H
#define HEALTH_PROGRESS_H

#include "analysis/health/problem.h"
#include "model/failover/failovers.h"

/* Sentinels demote a second master within this time (sentinel.c:sentinelRefreshInstanceInfo). */
#define DEMOTED_WITHIN_MS 25000

/* Sets is_progress in the problems from index `first` on. Those of a new member become harmless. */
void progress_mark(const struct model *m, struct problems *list, size_t first, int64_t now_ms);
/* True for a second master that no client writes to, and that the servers will demote. */
bool progress_is_demotion(const struct problem *p);
/* True for a member that was added while redoubt watched, and is not yet in service. */
bool progress_is_joining(const struct model *m, const struct node *n, int64_t now_ms);
/* Returns when n came back. After a late start, a master's uptime tells. 0: unknown. */
int64_t progress_returned_ms(const struct node *n);
/* True if n's last change was its return after an outage, or followed from that. */
bool progress_is_rejoining(const struct model *m, const struct node *n, int64_t now_ms);
/* Returns g's switchover until clients can use the new master, or it is overdue; else NULL. */
const struct failover_record *switchover_in_progress(const struct model *m, const struct group *g,
						     int64_t now_ms);
/* Returns the cluster's latest failover while the news of its promotion spreads; else NULL. */
const struct failover_record *promotion_in_gossip(const struct model *m, const struct deployment *d,
						  int64_t now_ms);
/*
 * Returns when the servers will begin to replace g's unresponsive master. For standalone
 * replication, that is when a restart should have ended. 0: unknown.
 */
int64_t progress_failover_due_ms(const struct model *m, const struct group *g);

#endif
