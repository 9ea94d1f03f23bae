/* Moves a cluster's shard safely: its clients notice a short wait and closed connections, but no errors.
 *
 * CLUSTER FAILOVER alone loses no write, but it leaves some clients in trouble. One that is blocked at the old master
 * (BLPOP, XREADGROUP, WAIT) gets the error UNBLOCKED, from which some libraries never recover. One that listens to a
 * shard's channel (SSUBSCRIBE) is unsubscribed, which some libraries do not notice: they hear nothing any more. Every
 * library can deal with a closed connection, so redoubt disconnects these clients, in these steps:
 *
 *   LOOK       CLIENT LIST at the master, and CLIENT PAUSE WRITE right behind it: writes and blocking commands that come
 *              later are held, and then redirected to the new master
 *   CLOSE      CLIENT KILL ID of each client that was blocked
 *   LOOK_AGAIN CLIENT LIST once more, for clients in WAIT: the pause does not hold that command, and a paused master asks
 *              no replica for the answer to it
 *   CLOSE_REST CLIENT KILL ID of each client that is in WAIT by now
 *   HAND_OVER  CLUSTER FAILOVER at the replica: from then on the master holds writes by itself
 *   MASTER     waits until the old master says that it is a replica
 *   RELEASE    CLIENT KILL ID of each client that listened to a shard's channels, and CLIENT UNPAUSE
 *
 * The pause is short and never renewed, so the master takes writes again even if redoubt is killed. In Redis 6.2 our pause
 * and that of CLUSTER FAILOVER are the same one: to end it before the old master has stepped down would lose writes.
 *
 * Valkey 9 and later redirect blocked clients to the new master themselves, so writes are not paused there.
 *
 * These functions send nothing. They are told of replies and of changes of the model, and say which command is due at which
 * node. */
#ifndef ACTION_CLUSTER_MOVE_H
#define ACTION_CLUSTER_MOVE_H

#include "action/action.h"

#define CLUSTER_MOVE_PERMISSIONS                                                                   \
	"+client|id +client|list +client|pause +client|unpause +client|kill"

/* Ask the master whether our user may send these commands, as ask and heard of struct action_kind do. word: an argument
 * that no server accepts, so that nothing is changed. */
int cluster_move_ask(const struct action *a, const struct model *m, size_t questions,
		     const char *word, uint32_t *node_id, char argv[ACTION_ASK_ARGV][NAME_BYTES]);
bool cluster_move_heard(struct action *a, enum answer answer, const char *text);
/* Decides whether the other commands are sent as well. The sheet lists them, or says what clients will notice without
 * them. */
void cluster_move_brief(struct action *a, const struct model *m, const struct group *g);
/* Implement next, listed, command_replied and stop of struct action_kind. */
bool cluster_move_next(struct action *a, const struct model *m, int64_t now_ms,
		       struct action_command *out);
void cluster_move_listed(struct action *a, size_t index, const struct client_census *census);
void cluster_move_replied(struct action *a, size_t index, enum answer answer, const char *text,
			  int64_t now_ms);
bool cluster_move_stop(struct action *a, int64_t now_ms);
/* True while CLUSTER FAILOVER is on its way. */
bool cluster_move_has_asked(const struct action *a);
/* True when no command is left to be sent. */
bool cluster_move_is_through(const struct action *a);
/* Adds to the sheet how many clients were disconnected. */
void cluster_move_say(struct action *a);

#endif
