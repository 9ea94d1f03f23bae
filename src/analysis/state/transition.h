/*
 * Recognises the steps that servers take by themselves after a change. A step's timer starts when
 * the server's last long phase has ended (model/phase.h). An expect_* function may return an
 * expectation that is overdue.
 */
#ifndef STATE_TRANSITION_H
#define STATE_TRANSITION_H

#include "analysis/state/expectation.h"
#include "analysis/state/server_state.h"
#include "model/failover/failovers.h"
#include "model/server_timing.h"

/* Covers an election, a retry of it in a cluster, and the promotion. */
#define FAILOVER_STEP_MS 20000

/* Returns who changes the roles in g. In standalone replication, only FAILOVER on the master does. */
enum actor group_failover_actor(const struct model *m, const struct group *g);

/* True if n loads or resyncs again after repeated failures, so that its progress promises nothing. */
bool server_phase_keeps_failing(const struct model *m, const struct node *n);
/* For a server that loads, resyncs or shuts down. */
struct expectation expect_phase_end(const struct model *m, const struct node *n);
/* For a member that was added while redoubt watched, and is not yet in service. */
struct expectation expect_join(const struct model *m, const struct node *n);
bool server_is_joining(const struct model *m, const struct node *n);
/* Returns when n came back. After a late start, a master's uptime tells. 0: unknown. */
int64_t server_returned_ms(const struct node *n);
/* The peers may still flag a server that has returned. */
struct expectation expect_flags_cleared(const struct node *n);
bool server_awaits_peers(const struct model *m, const struct node *n);
/* True while a server that has returned may still be given its role. */
bool server_is_rejoining(const struct model *m, const struct node *n);
/* A new or returned server makes its first connections. */
struct expectation expect_start(const struct model *m, const struct node *n);
bool server_is_starting(const struct model *m, const struct node *n);
/* True for a cluster node that was down, until it has made its first connections. */
bool server_returns_to_cluster(const struct model *m, const struct node *n);
/* A replica gets its link and its data without help. */
struct expectation expect_link(const struct model *m, const struct node *n, int64_t now_ms);
bool server_is_linking(const struct model *m, const struct node *n, int64_t now_ms);

/* True if FAILOVER has made n a replica, and its target has not accepted the master role yet. */
bool server_hands_over(const struct node *n);
struct expectation expect_handover(const struct model *m, const struct node *n);
/* Returns NULL if no known server has that address. */
const struct node *handover_target(const struct model *m, const struct node *n);
/* FAILOVER ABORT restores the master role, so no other server may have it, or be about to get it. */
bool handover_can_be_aborted(const struct model *m, const struct node *n);
/* True if three failovers have ended without a promotion since g's master failed. */
bool group_failover_keeps_failing(const struct model *m, const struct group *g);
/* For a failover that a server runs. Each of its phases starts the time again. */
struct expectation expect_failover_end(const struct model *m, const struct group *g,
				       int64_t now_ms);
struct expectation expect_switchover_end(const struct model *m, const struct group *g,
					 int64_t now_ms);
/* For either of them. */
struct expectation expect_change_end(const struct model *m, const struct group *g, int64_t now_ms);
/* Returns g's switchover until clients can use the new master, or it is overdue; else NULL. */
const struct failover_record *switchover_in_progress(const struct model *m, const struct group *g,
						     int64_t now_ms);
/* Returns the cluster's latest failover while the news of its promotion spreads; else NULL. */
const struct failover_record *promotion_in_gossip(const struct model *m, const struct deployment *d,
						  int64_t now_ms);
/* A cluster that is down serves clients once a promotion has given each slot a running master. */
struct expectation expect_cluster_up(const struct model *m, const struct deployment *d);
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
