/* Switches a cluster shard over gracefully: clients see a short wait and closed connections, but no
 * errors.
 *
 * CLUSTER FAILOVER alone loses no write, but it breaks some clients. A client that is blocked at
 * the old master (BLPOP, XREADGROUP, WAIT) gets the error UNBLOCKED, from which some libraries
 * never recover. A subscriber of a shard channel (SSUBSCRIBE) is unsubscribed; some libraries do
 * not notice that, and receive no more messages. Every library handles a closed connection, so
 * redoubt disconnects these clients, in these steps:
 *
 *   LIST        Send CLIENT LIST and CLIENT PAUSE WRITE to the master. Later writes and blocking
 *               commands are held, and then redirected to the new master.
 *   CLOSE       Send CLIENT KILL ID for each blocked client.
 *   LIST_AGAIN  Send CLIENT LIST again to find clients in WAIT. The pause does not hold WAIT, and a
 *               paused master does not request the acknowledgements that would end it.
 *   CLOSE_REST  Send CLIENT KILL ID for each client in WAIT.
 *   FAILOVER    Send CLUSTER FAILOVER to the replica. The master now holds writes by itself.
 *   DEMOTION    Wait until the old master reports that it is a replica.
 *   UNPAUSE     Send CLIENT KILL ID for each shard channel subscriber, then CLIENT UNPAUSE.
 *
 * The pause is short and never renewed, so the master accepts writes again even if redoubt is
 * killed. In Redis 6.2, CLIENT PAUSE and CLUSTER FAILOVER share one pause: ending it before the old
 * master has stepped down would lose writes.
 *
 * Valkey 9 and later redirect blocked clients to the new master themselves, so redoubt does not
 * pause writes there.
 *
 * These functions do no I/O. They receive replies and the model, and return the next command. */
#ifndef SWITCHOVER_CLUSTER_SWITCHOVER_H
#define SWITCHOVER_CLUSTER_SWITCHOVER_H

#include "actions/switchover/switchover.h"

#define CLUSTER_SWITCHOVER_PERMISSIONS                                                             \
	"+client|id +client|list +client|pause +client|unpause +client|kill"

/* Sets a->switchover. */
void cluster_switchover_plan(struct action *a);

/*
 * Builds the next command that tests whether redoubt's user may send the switchover's CLIENT
 * commands to the master. Implements the callback `ask` of struct action_kind.
 */
bool cluster_switchover_permission_check(const struct action *a, const struct model *m,
					 size_t checks_sent, struct action_command *out);
/* Decides whether redoubt pauses and disconnects clients around CLUSTER FAILOVER. If so, lists the
 * CLIENT commands in the dialog. Otherwise the dialog describes what clients will see. */
void cluster_switchover_describe(struct action *a, const struct model *m, const struct group *g);
/* True when no command is left to be sent. */
bool cluster_switchover_is_done(const struct action *a);
/* Adds the number of disconnected clients to the dialog. */
void cluster_switchover_describe_result(struct action *a);

#endif
