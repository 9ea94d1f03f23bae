/* Shared by the files of the recovery. */
#ifndef ACTION_RECOVERY_PRIVATE_H
#define ACTION_RECOVERY_PRIVATE_H

#include "action/recovery.h"

#define NODE_BIT(node) (UINT64_C(1) << (node))

/* --- recovery.c --- */
/* Adds a command to the round. words ends with NULL. NULL: there is no room, or the node has refused too often. */
struct recovery_command *recovery_send(struct recovery *r, size_t node, enum recovery_target target,
				       const char *const *words);
#define RECOVERY_SEND(r, node, target, ...)                                                        \
	recovery_send(r, node, target, (const char *const[]){__VA_ARGS__, NULL})
/* Says why recovery is not complete, unless there is an earlier reason in this round. Returns false. */
bool recovery_wait(struct recovery *r, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* Says what the operator should know although recovery can be complete. */
void recovery_note(struct recovery *r, const char *fmt, ...) __attribute__((format(printf, 2, 3)));
/* The node's address, valid until the end of the enclosing block. */
#define RECOVERY_ADDR(r, node)                                                                     \
	endpoint_format(&(r)->journal->nodes[node].addr, (char[ENDPOINT_TEXT_BYTES]){0})
bool recovery_has_role(const struct recovery *r, size_t node, enum role role);
/* True if the node is a replica, and names `master` as its master. A parked node names itself. */
bool recovery_points_at(const struct recovery *r, size_t node, size_t master);
/* True if the node answered, and is the process that it was at the start. */
bool recovery_is_same_process(const struct recovery *r, size_t node);

/* --- recovery_roles.c, recovery_sentinel.c --- */
/* Both add the commands that the roles need, and set result.master. True: the roles are right. */
bool recovery_roles(struct recovery *r);
bool recovery_sentinel_roles(struct recovery *r);
/* Points the old master and its remaining replicas at the promoted node. True: none had to be. */
bool recovery_complete_promotion(struct recovery *r, size_t master);
/* True if a standalone master has been master throughout. No replica was promoted then: that follows the step-down. */
bool recovery_never_stepped_down(const struct recovery *r);
/* Makes the old master accept writes again. True: it does. */
bool recovery_roll_back(struct recovery *r);
/* True once the servers were idle for so long that no command is still on its way to them. */
bool recovery_is_idle_for(struct recovery *r, int64_t ms);
/* True if a Sentinel is in the middle of a failover of the group. */
bool recovery_sentinel_is_busy(const struct recovery *r);

/* --- recovery_settings.c --- */
/* Adds the commands that restore settings and files. True: all are as before. */
bool recovery_settings(struct recovery *r, bool roles_are_right);
/* Sets a journalled setting. */
void recovery_set(struct recovery *r, size_t setting, int64_t value);

#endif
