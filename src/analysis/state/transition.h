/*
 * Recognises the steps that servers take by themselves after a change. A step's timer starts when
 * the server's last long phase has ended (model/phase.h).
 */
#ifndef STATE_TRANSITION_H
#define STATE_TRANSITION_H

#include "analysis/state/server_state.h"
#include "model/failover/failovers.h"
#include "model/server_timing.h"

/* True for a member that was added while redoubt watched, and is not yet in service. */
bool server_is_joining(const struct model *m, const struct node *n);
/* Returns when n came back. After a late start, a master's uptime tells. 0: unknown. */
int64_t server_returned_ms(const struct node *n);
/* True while the peers may still flag a server that has returned. */
bool server_awaits_peers(const struct model *m, const struct node *n);
/* True while a server that has returned may still be given its role. */
bool server_is_rejoining(const struct model *m, const struct node *n);
/* True while a new or returned server makes its first connections. */
bool server_is_starting(const struct model *m, const struct node *n);
/* True for a cluster node that was down, until it has made its first connections. */
bool server_returns_to_cluster(const struct model *m, const struct node *n);
/* True while a replica can be expected to get its link and its data without help. */
bool server_is_linking(const struct model *m, const struct node *n, int64_t now_ms);
/* Returns g's switchover until clients can use the new master, or it is overdue; else NULL. */
const struct failover_record *switchover_in_progress(const struct model *m, const struct group *g,
						     int64_t now_ms);
/* Returns the cluster's latest failover while the news of its promotion spreads; else NULL. */
const struct failover_record *promotion_in_gossip(const struct model *m, const struct deployment *d,
						  int64_t now_ms);
/*
 * Returns by when a cluster that is down will serve clients, now that a promotion has given each
 * slot a running master. 0: it needs more than that, or is overdue.
 */
int64_t cluster_resumes_ms(const struct model *m, const struct deployment *d, int64_t now_ms);
/*
 * Returns when the servers will begin to replace g's unresponsive master. For standalone
 * replication, that is when a restart should have ended. 0: unknown.
 */
int64_t group_failover_due_ms(const struct model *m, const struct group *g);
/* Returns how long that takes from the failure on; 0: unknown. */
int64_t group_failover_wait_ms(const struct model *m, const struct group *g);
/*
 * Sentinels also replace a master that has become a replica, and read its role only every 10 s.
 * Returns when they will do so, if promoting that master now would come too late; else 0.
 */
int64_t group_role_failover_due_ms(const struct model *m, const struct group *g, int64_t now_ms);
/* True if the master reports the replica role. The Sentinel flags it as down *in_ms after this reply. */
bool sentinel_will_flag_role(const struct sentinel_instance *master, int64_t *in_ms);

#endif
