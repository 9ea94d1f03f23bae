/* Functions shared by the source files of the recovery (recovery.h). */
#ifndef SWITCHOVER_RECOVERY_PRIVATE_H
#define SWITCHOVER_RECOVERY_PRIVATE_H

#include "actions/action/action_reply.h"
#include "actions/switchover/recovery.h"

#define NODE_BIT(node) (UINT64_C(1) << (node))

/* --- recovery.c --- */
/* Adds a command for the node to r->commands; `words` ends with NULL. Returns the new entry, or
 * NULL if the list is full or the node has refused too many commands. */
struct recovery_command *recovery_send(struct recovery *r, size_t node, enum recovery_target target,
				       const char *const *words);
#define RECOVERY_SEND(r, node, target, ...)                                                        \
	recovery_send(r, node, target, (const char *const[]){__VA_ARGS__, NULL})
/* Records why recovery is not complete, unless this round already has a reason. Returns false. */
bool recovery_mark_incomplete(struct recovery *r, const char *fmt, ...)
    __attribute__((format(printf, 2, 3)));
/* Sets a remark that is shown to the operator with the result. Recovery can still succeed. */
void recovery_add_remark(struct recovery *r, const char *fmt, ...)
    __attribute__((format(printf, 2, 3)));
/* Formats the address of a journal node. The string is valid until the end of the enclosing
 * block. */
#define RECOVERY_ADDR(r, node)                                                                     \
	endpoint_format(&(r)->journal->nodes[node].addr, (char[ENDPOINT_TEXT_BYTES]){0})
bool recovery_has_role(const struct recovery *r, size_t node, enum role role);
/* True if `node` is a replica of `master`. A node that was demoted with REPLICAOF to port 0 counts
 * as a replica of itself. */
bool recovery_points_at(const struct recovery *r, size_t node, size_t master);
/* True if the node answered, and has not restarted since the switchover began. */
bool recovery_is_same_process(const struct recovery *r, size_t node);

/* True if no Sentinel reports more failovers than it takes to make that node master. */
bool recovery_has_expected_epoch(const struct recovery *r, size_t master);

/* --- recovery_consent.c: the only source of commands that change a role --- */
void recovery_begin_consent(struct recovery *r);
/* Call at the start of each round. */
void recovery_update_consent(struct recovery *r);
/* Makes the node a replica of `master`, if the consent allows that. */
struct consent_answer recovery_point(struct recovery *r, size_t node, size_t master);
struct consent_answer recovery_check_promotion(const struct recovery *r, size_t node);
/* Returns false if the consent does not allow the promotion. */
bool recovery_promote(struct recovery *r, size_t node);
/* Checks whether the node is the confirmed process, or has the group's data. */
struct consent_answer recovery_identify(const struct recovery *r, size_t node);
/* Parks the replicas that are about to copy an unfit candidate. Returns true if there are any. */
bool recovery_detach_copies(struct recovery *r);
/* Leaves the roles to the plan if the answer is a refusal, and else waits. Returns false. */
bool recovery_hand_over(struct recovery *r, struct consent_answer answer, size_t unfit);

/* --- recovery_roles.c --- */
/* Adds the commands that correct the servers' roles, and sets r->result.master. Returns true if the
 * roles are already correct. */
bool recovery_fix_roles(struct recovery *r);
/* True if, in standalone replication, the old master has been master throughout the switchover. No
 * replica was promoted then, because the old master is demoted first. */
bool recovery_never_stepped_down(const struct recovery *r);
/* True if a Sentinel is in the middle of a failover of the group. */
bool recovery_sentinel_is_busy(const struct recovery *r);

/* --- recovery_settings.c --- */
/* Adds the commands that restore settings and configuration files. Returns true if all of them are
 * restored. */
bool recovery_restore_settings(struct recovery *r, bool roles_are_right);
/* Adds the command that sets one of the journal's settings to `value`. */
void recovery_set(struct recovery *r, size_t setting, int64_t value);

#endif
