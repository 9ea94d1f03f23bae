/* The graceful switchover of a master that Sentinels monitor. It loses no acknowledged write; a
 * client sees only a closed connection and a wait of about half a second.
 *
 *   CHOOSE     Set replica-priority if a replica was chosen (sentinel_priority.c).
 *   SEEN       Wait until the leading Sentinel, which will get SENTINEL FAILOVER, has read the new
 *              priority.
 *   LEVEL      Wait until the candidates have nearly caught up, so that the pause is short.
 *   MOMENT     Wait until the Sentinel's next poll of the replica would come just after the
 *              promotion (sentinel_timing.c).
 *   PAUSE      Send CLIENT PAUSE to the master: reads continue, writes wait. The pause is short and
 *              is renewed, so the master resumes by itself if redoubt dies.
 *   DRAIN      Wait until the candidates have every byte. On a timeout, send CLIENT UNPAUSE;
 *              nothing has changed.
 *   ARM        Give the old master its standing order (src/switchover/queued_demotion.h) and its fence
 *              (sentinel_fence.c). Once it confirms both, it accepts no write that would be lost,
 *              even if redoubt dies.
 *   ASK        Send SENTINEL FAILOVER.
 *   FREEZE     Without a standing order, send REPLICAOF with port 0 to the old master. It has no
 *              master yet, but refuses writes with READONLY.
 *   PROMOTION  Wait until a replica reports that it is master. Point the other replicas at it
 *              immediately: a PING from the old master would put them ahead of the new one, and
 *              force a full resync (sentinel_replicas.c).
 *   RECALL     If no replica is promoted, shorten failover-timeout and wait until the Sentinel
 *              aborts; then restore the old master. An earlier rollback would lose writes, because
 *              the Sentinel would promote the replica as soon as it answers.
 *   NAMED      Wait until every Sentinel directs clients to the new master, whichever command they
 *              use. The leader would list the old master for at least a second longer than the
 *              others; a short failover-timeout ends its failover immediately.
 *   ASK_OTHER  Send SENTINEL FAILOVER to another Sentinel if the leader stops before then.
 *   STEP_DOWN  Make the old master a replica and disconnect its clients in one transaction
 *              (step_down.h). No client gets READONLY or UNBLOCKED.
 *   RELEASE    Lower the fence and send CLIENT UNPAUSE.
 *   WRITE      Send CONFIG REWRITE to the old master, or a restart would make it master again.
 *   SEND_AWAY  If the old master refuses to step down, disconnect its clients and keep writes
 *              paused until the Sentinels demote it.
 *   TIDY       Wait until every setting is restored.
 *
 * These functions do no I/O. They receive replies and the model, and return the next command. */
#ifndef SWITCHOVER_SENTINEL_SWITCHOVER_H
#define SWITCHOVER_SENTINEL_SWITCHOVER_H

#include "action/action.h"
#include "switchover/journal.h"

/* The ACL rules that our user needs on the data nodes. */
#define SWITCHOVER_PERMISSIONS                                                                     \
	"+client|pause +client|unpause +client|kill +replicaof +config|rewrite"
/* Further rules: to spare clients errors, to choose the replica, and to raise the fence. */
#define SWITCHOVER_QUIET_PERMISSIONS  "+client|id +multi +exec +discard +publish &" ORDER_CHANNEL
#define SWITCHOVER_CHOICE_PERMISSIONS "+config|set"
#define FENCE_PERMISSIONS             "+config|get +config|set +replconf +psync"

/* True if the group allows a graceful switchover now. Otherwise writes the reason, as a clause. */
bool sentinel_switchover_possible(const struct model *m, const struct group *g, char *why,
				  size_t size);
/* Creates the action's plan. The caller has set the old master and the leading Sentinel. A selected
 * replica becomes the candidate; if it cannot be promoted, blocks the action and returns false. */
bool sentinel_switchover_plan(struct action *a, const struct model *m, const struct group *g);
/* False if planning stopped because the selected replica cannot be promoted. */
bool sentinel_switchover_is_planned(const struct action *a);
/* Adds the effects on clients, and every command with its node, to the dialog. */
void sentinel_switchover_describe(struct action *a, const struct model *m);
/* For the other failover modes: warns that the Sentinel may not promote the selected replica. */
void sentinel_switchover_describe_selected(struct action *a, const struct model *m,
					   const struct group *g);
/* Builds check number `question` of our user's permission to set replica-priority. Returns argc, or
 * 0 after the last check. */
int sentinel_switchover_permission_check(const struct action *a, size_t question, uint32_t *node_id,
					 char argv[ACTION_ASK_ARGV][NAME_BYTES]);
/* Builds the next command that tests whether the old master can be fenced. Returns argc, or 0. */
int sentinel_fence_probe(const struct action *a, const struct model *m, uint32_t *node_id,
			 char argv[ACTION_ASK_ARGV][NAME_BYTES]);
/* Handles the reply to such a test. Returns false if the reply belongs to another command. */
bool sentinel_fence_probe_replied(struct action *a, enum answer answer, const char *text);
/* Adds the settings that the switchover may change to a journal, after journal_begin. */
void sentinel_switchover_journal(struct action *a, const struct model *m, const struct group *g,
				 int64_t now_ms, struct journal *j);
/* Implement `next` and `command_replied` of struct action_kind. */
bool sentinel_switchover_next(struct action *a, const struct model *m, int64_t now_ms,
			      struct action_command *out);
void sentinel_switchover_replied(struct action *a, const struct model *m, size_t index,
				 enum answer answer, const char *text, int64_t now_ms);
/* Implements action_stop. Before SENTINEL FAILOVER is sent, the switchover is rolled back;
 * afterwards it is completed. */
bool sentinel_switchover_stop(struct action *a, int64_t now_ms);
void sentinel_switchover_progress(const struct action *a, struct journal *j);
enum order_wish sentinel_switchover_wants_demotion(const struct action *a, uint32_t *node_id);
uint32_t sentinel_leader_node_to_list(struct action *a, const struct model *m,
				      const struct group *g);
/* Records a Sentinel's client list. Returns false if the node is not a possible leader. */
bool sentinel_leader_handle_list(struct action *a, uint32_t node_id,
				 const struct client_list_reply *c);
/* True when all commands were sent and answered. The Sentinels do the rest. */
bool sentinel_switchover_is_done(const struct action *a);
/* Returns the replica that the steps saw promoted, and sets *named_ms to when the Sentinels had named it. */
uint32_t switchover_promoted_id(const struct action *a, int64_t *named_ms);
/* Adds the progress to the dialog: completed steps with their times, full resyncs, settings that
 * are not restored, and the impact on clients. */
void sentinel_switchover_describe_progress(struct action *a, const struct model *m, int64_t now_ms);
/* If `master` is not the replica that the operator chose, formats ", not 127.0.0.1:6381 as chosen"
 * and returns true. Otherwise writes "". */
bool sentinel_switchover_format_mismatch(const struct action *a, const struct model *m,
					 const struct node *master, char *out, size_t size);
/* Returns how long writes waited, as reported in the closing line, or FACT_UNKNOWN. */
int64_t sentinel_switchover_waited_ms(const struct action *a);
/* Formats the outcome, such as "no write was lost, no full resync, writes waited 0.7 s". Returns
 * false if a loss of writes cannot be ruled out. */
bool sentinel_switchover_format_outcome(struct action *a, const struct model *m, char *out,
					size_t size);

#endif
