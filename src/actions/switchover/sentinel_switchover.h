/* The graceful switchover of a master that Sentinels monitor. It loses no acknowledged write; a
 * client sees only a closed connection and a wait of about half a second.
 *
 *   CHOOSE     Set replica-priority if a replica was chosen (sentinel_priority.c).
 *   SEEN       Wait until the leading Sentinel, which will get SENTINEL FAILOVER, has read the new
 *              priority.
 *   CATCH_UP   Wait until the candidates have nearly caught up, so that the pause is short.
 *   TIMING     Wait until the Sentinel's next poll of the replica would come just after the
 *              promotion (sentinel_leader.c).
 *   PAUSE      Send CLIENT PAUSE to the master: reads continue, writes wait. The pause is short and
 *              is renewed, so the master resumes by itself if redoubt dies.
 *   DRAIN      Wait until the candidates have every byte. On a timeout, send CLIENT UNPAUSE;
 *              nothing has changed.
 *   ARM        Queue a demotion at the old master, which runs when the pause ends
 *              (queued_demotion.h), and raise its min-replicas-to-write (the "fence",
 *              sentinel_fence.c). Once it confirms both, it accepts no write that would be lost,
 *              even if redoubt dies.
 *   FAILOVER   Send SENTINEL FAILOVER.
 *   READ_ONLY  Without a queued demotion, send REPLICAOF with port 0 to the old master. It has no
 *              master yet, but refuses writes with READONLY.
 *   PROMOTION  Wait until a replica reports that it is master. Point the other replicas at it
 *              immediately: a PING from the old master would put them ahead of the new one, and
 *              force a full resync (sentinel_promotion.c).
 *   EXPIRE     If no replica is promoted, shorten failover-timeout and wait until the Sentinel
 *              aborts; then restore the old master. An earlier rollback would lose writes, because
 *              the Sentinel would promote the replica as soon as it answers.
 *   ANNOUNCE   Wait until every Sentinel directs clients to the new master, whichever command they
 *              use. The leader would list the old master for at least a second longer than the
 *              others; a short failover-timeout ends its failover immediately.
 *   REASSIGN   Send SENTINEL FAILOVER to another Sentinel if the leader stops before then.
 *   STEP_DOWN  Make the old master a replica and disconnect its clients in one transaction
 *              (step_down.h). No client gets READONLY or UNBLOCKED. If the new master is not
 *              identified yet, only park the old one (sentinel_promotion.c).
 *   UNPAUSE    Lower the fence and send CLIENT UNPAUSE.
 *   REJOIN     Point a parked old master at the new one, once that is identified.
 *   REWRITE    Send CONFIG REWRITE to the old master, or a restart would make it master again.
 *   DISCONNECT If the old master refuses to step down, disconnect its clients and keep writes
 *              paused until the Sentinels demote it.
 *   CLEANUP    Wait until every setting is restored.
 *
 * These functions do no I/O. They receive replies and the model, and return the next command. */
#ifndef SWITCHOVER_SENTINEL_SWITCHOVER_H
#define SWITCHOVER_SENTINEL_SWITCHOVER_H

#include "actions/switchover/switchover.h"
#include "actions/switchover/journal.h"

/* The ACL rules that redoubt's user needs on the data nodes for a graceful switchover. */
#define SWITCHOVER_PERMISSIONS                                                                     \
	"+client|pause +client|unpause +client|kill +replicaof +config|rewrite"
/* The additional ACL rules needed to demote the old master without sending errors to its
 * clients. */
#define SWITCHOVER_QUIET_PERMISSIONS "+client|id +multi +exec +discard +publish &" PAUSE_CHANNEL
/* The additional ACL rule needed to choose the new master by setting replica-priority. */
#define SWITCHOVER_CHOICE_PERMISSIONS "+config|set"
/* The additional ACL rules needed to fence the old master with min-replicas-to-write. */
#define FENCE_PERMISSIONS "+config|get +config|set +replconf +psync"

/* True if the group allows a graceful switchover now. Otherwise writes the reason to `why`, such as
 * "the master does not answer". */
bool sentinel_switchover_possible(const struct action *a, const struct model *m,
				  const struct group *g, char *why, size_t size);
/* Plans the switchover, and stores the plan in a->switchover. The caller must have set the old master and
 * the Sentinel that will get SENTINEL FAILOVER. If the operator selected a replica that cannot be
 * promoted, blocks the action and returns false. */
bool sentinel_switchover_plan(struct action *a, const struct model *m, const struct group *g);
/* True if the switchover has a complete plan. False if there is no plan, or the selected replica
 * cannot be promoted. */
bool sentinel_switchover_is_planned(const struct action *a);
/* Adds the effects on clients, and every command with its node, to the dialog. */
void sentinel_switchover_describe(struct action *a, const struct model *m);
/* Adds the main steps, completed or not, to the summary. */
void sentinel_switchover_checklist(const struct action *a, struct sheet_summary *out);
/* Warns in the dialog that the Sentinel may promote another replica than the selected one. Used by
 * the failover modes other than the graceful switchover. */
void sentinel_switchover_describe_selected(struct action *a, const struct model *m,
					   const struct group *g);
/*
 * Builds a harmless CONFIG SET that tests whether redoubt's user may change a replica's priority.
 * `index` is the index of the planned change. Returns false if there is no further change.
 */
bool sentinel_switchover_permission_check(const struct action *a, size_t index,
					  struct action_command *out);
/* Builds the next command that tests whether the old master can be fenced with
 * min-replicas-to-write. Returns false if no test is left. */
bool sentinel_fence_probe(const struct action *a, const struct model *m,
			  struct action_command *out);
/* Handles the reply to a command from sentinel_fence_probe, which tests whether the old master can
 * be fenced. Returns false if the reply belongs to another command. */
bool sentinel_fence_probe_replied(struct action *a, const struct action_reply *reply);
/* Returns the replica that priorities will make the Sentinel choose; NULL if it chooses freely, or
 * if the action is no graceful Sentinel switchover. */
const struct node *sentinel_switchover_steered(const struct action *a, const struct model *m,
					       const struct group *g);
uint32_t sentinel_leader_node_to_list(struct action *a, const struct model *m,
				      const struct group *g);
/* Counts a Sentinel's clients from its CLIENT LIST, to choose the Sentinel that gets SENTINEL
 * FAILOVER. Returns false if the node is not one of the Sentinels under consideration. */
bool sentinel_leader_handle_list(struct action *a, uint32_t node_id,
				 const struct client_list_reply *c);
/* True when all commands of the switchover were sent and answered. The Sentinels finish the
 * failover by themselves. */
bool sentinel_switchover_is_done(const struct action *a);
/* Returns the node id of the promoted replica, or 0 if none was seen yet. Sets *named_ms to when
 * the Sentinels all reported it as the master, or to 0. */
uint32_t switchover_promoted_id(const struct action *a, int64_t *named_ms);
/* Adds the progress to the dialog: completed steps with their times, full resyncs, settings that
 * are not restored, and the impact on clients. */
void sentinel_switchover_describe_progress(struct action *a, const struct model *m, int64_t now_ms);
/* If `master` is not the replica that the operator chose, formats ", not 127.0.0.1:6381 as chosen"
 * and returns true. Otherwise writes "". */
bool sentinel_switchover_format_mismatch(const struct action *a, const struct model *m,
					 const struct node *master, char *out, size_t size);
/* Returns how long client writes waited during the switchover, or FACT_UNKNOWN. */
int64_t sentinel_switchover_waited_ms(const struct action *a);
/* Formats the outcome, such as "no write was lost, no full resync, writes waited 0.7 s". Returns
 * false if a loss of writes cannot be ruled out. */
bool sentinel_switchover_format_outcome(struct action *a, const struct model *m, char *out,
					size_t size);
/* Returns when the write pause will start, for the dialog. */
const char *sentinel_switchover_start_text(const struct action *a, const struct model *m);

#endif
