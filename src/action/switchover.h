/* The safe switchover of a master that Sentinels watch: it loses no write that was acknowledged, and all that a client sees
 * of it is a closed connection and half a second.
 *
 *   CHOOSE     CONFIG SET replica-priority, where the operator chose the replica: switchover_target.c
 *   SEEN       until the Sentinel that will be asked has read it
 *   LEVEL      wait until the replicas that may be promoted are nearly level: the pause is short then
 *   MOMENT     until the Sentinel's next look at the replica would come right behind the promotion: switchover_moment.c
 *   PAUSE      CLIENT PAUSE at the master: reads go on, writes wait. Its limit is short, and renewed
 *              only while this goes on, so that the server goes on by itself whatever becomes of us
 *   DRAIN      until those replicas have every byte. If they don't in time: CLIENT UNPAUSE, and
 *              nothing was changed
 *   ARM        the old master gets its standing order (src/app/standing_order.h) and its fence (switchover_fence.c), and
 *              confirms both: from now on it accepts no write that would be lost, whatever becomes of redoubt
 *   ASK        SENTINEL FAILOVER
 *   FREEZE     where there is no standing order: REPLICAOF there, with port 0. It follows nobody yet, but takes no
 *              write any more, which its clients are told as READONLY
 *   PROMOTION  until a replica says that it is master. The other replicas are pointed at it at once, or a ping of the old
 *              master puts them ahead of it, and they need a full synchronisation: switchover_others.c
 *   RECALL     none does: until the Sentinel has given up, for which its failover-timeout is shorter for the
 *              moment. Then the old master is it again. To go back before that would lose writes: the Sentinel
 *              would promote the replica as soon as it answers
 *   NAMED      until each Sentinel sends clients to the new master, whichever way they ask. The one that leads would list
 *              the old one for a second or more after the others: by a short failover-timeout it ends at once
 *   ASK_OTHER  SENTINEL FAILOVER, at another one, if the first one has stopped before that
 *   STEP_DOWN  the old master follows the new one and closes its clients' connections in one transaction (step_down.h):
 *              nobody is told READONLY or UNBLOCKED, and whoever asks is sent to the new master
 *   RELEASE    the fence is lowered there, and CLIENT UNPAUSE
 *   WRITE      CONFIG REWRITE there: its file says master still, and a restart would make it one
 *   SEND_AWAY  where it would not step down: its clients are closed, and writes wait until the Sentinels demote it
 *   TIDY       until every setting is as before
 *
 * Pure: it is told of replies and of the model's changes, and says which command is due where. */
#ifndef ACTION_SWITCHOVER_H
#define ACTION_SWITCHOVER_H

#include "action/action.h"
#include "action/journal.h"

/* What our user needs for it on the data nodes, for an ACL; and to choose the replica. */
#define SWITCHOVER_PERMISSIONS                                                                     \
	"+client|pause +client|unpause +client|kill +replicaof +config|rewrite"
/* And so that its clients are told no error. */
#define SWITCHOVER_QUIET_PERMISSIONS  "+client|id +multi +exec +discard +publish &" ORDER_CHANNEL
#define SWITCHOVER_CHOICE_PERMISSIONS "+config|set"
#define FENCE_PERMISSIONS             "+config|get +config|set +replconf +psync"

/* Whether the set can be switched over this way now; why not, in words that end a sentence, else.
 */
bool switchover_possible(const struct model *m, const struct group *g, char *why, size_t size);
/* Makes it the action's plan: master and the Sentinel that is asked are set. A replica that is selected
 * becomes master; false and the action blocked: it can't be. */
bool switchover_plan(struct action *a, const struct model *m, const struct group *g);
/* False: the selected replica cannot be promoted, and the plan ends there. */
bool switchover_is_planned(const struct action *a);
/* Every command with its node, for the sheet. */
void switchover_brief(struct action *a, const struct model *m);
/* In the other forms: that the selected replica is not the one that is asked for. */
void switchover_brief_selected(struct action *a, const struct model *m, const struct group *g);
/* Number `question` of those that ask whether our user may choose the replica. */
int switchover_ask(const struct action *a, size_t question, uint32_t *node_id,
		   char argv[ACTION_ASK_ARGV][NAME_BYTES]);
/* The next command that finds out whether the old master can be fenced; 0: there is none. */
int switchover_fence_ask(const struct action *a, const struct model *m, uint32_t *node_id,
			 char argv[ACTION_ASK_ARGV][NAME_BYTES]);
/* False: the reply belongs to another command. */
bool switchover_fence_heard(struct action *a, enum answer answer, const char *text);
/* Adds the settings to a journal that was begun. */
void switchover_journal(struct action *a, const struct model *m, const struct group *g,
			int64_t now_ms, struct journal *j);
/* As in struct action_kind. */
bool switchover_next(struct action *a, const struct model *m, int64_t now_ms,
		     struct action_command *out);
void switchover_replied(struct action *a, const struct model *m, size_t index, enum answer answer,
			const char *text, int64_t now_ms);
/* As action_stop: before the Sentinel is asked writes go on where they were, after that it is finished. */
bool switchover_stop(struct action *a, int64_t now_ms);
void switchover_progress(const struct action *a, struct journal *j);
enum order_wish switchover_order(const struct action *a, uint32_t *node_id);
uint32_t switchover_clients_of(struct action *a, const struct model *m, const struct group *g);
/* False: they are not for it. */
bool switchover_clients_are(struct action *a, uint32_t node_id, const struct client_census *c);
/* All commands were sent and answered: the rest is the Sentinels'. */
bool switchover_is_through(const struct action *a);
/* The steps so far with their times, as lines of the sheet; and once the Sentinels have done their
 * part, what the offsets and replication ids prove. */
void switchover_say(struct action *a, const struct model *m, int64_t now_ms);
/* The operator chose another replica: ", not 127.0.0.1:6381 as chosen"; else "". */
bool switchover_missed(const struct action *a, const struct model *m, const struct node *master,
		       char *out, size_t size);
/* For how long writes waited, as its closing line says; FACT_UNKNOWN. */
int64_t switchover_waited_ms(const struct action *a);
/* "no write was lost, no full resync, writes waited 0.7 s": for the outcome. False: it can't be proved. */
bool switchover_proof(struct action *a, const struct model *m, char *out, size_t size);

#endif
