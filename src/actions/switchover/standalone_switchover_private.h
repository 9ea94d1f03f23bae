/* The state of a promotion in standalone replication (standalone_switchover.h), shared by its
 * source files. */
#ifndef SWITCHOVER_STANDALONE_SWITCHOVER_PRIVATE_H
#define SWITCHOVER_STANDALONE_SWITCHOVER_PRIVATE_H

#include "actions/switchover/standalone_switchover.h"
#include "actions/switchover/steps.h"

#define STANDALONE_REPLICAS_MAX 40
#define STANDALONE_PAUSE_MS     3000 /* duration of CLIENT PAUSE; renewed after half of this time */

enum standalone_method {
	METHOD_HANDOVER,
	METHOD_PAUSE,
	METHOD_DEAD,
	METHOD_ORPHANED,
	METHOD_EMPTIED,
	STANDALONE_METHODS
};

/* The steps of a standalone promotion. Each standalone_method uses some of them, in this order. */
enum standalone_switchover_step {
	STANDALONE_END, /* terminates a method's list of steps */
	STANDALONE_CHECK,
	STANDALONE_CATCH_UP,
	STANDALONE_FAILOVER,
	STANDALONE_PAUSE,
	STANDALONE_DRAIN,
	STANDALONE_DEMOTE,
	STANDALONE_READ_ROLES, /* check that nobody else has promoted a replica */
	STANDALONE_PROMOTE,
	STANDALONE_AWAIT_MASTER, /* wait until the replica reports that it is master */
	STANDALONE_UNPAUSE,
	STANDALONE_REPOINT,
	STANDALONE_ABORT, /* the rollback runs (rollback.h) */
};

/* A node that must replicate from the new master after the promotion. */
struct standalone_replica {
	uint32_t id;
	/* This node is the old master. It needs no REPLICAOF here, because an earlier step or the
	 * FAILOVER command demotes it. */
	bool is_old;
	/* The node was reachable at the start, so the switchover waits for it even if it stops
	 * answering. */
	bool was_reachable;
	int64_t sent_ms, linked_ms;
	bool unconfirmed; /* the node may not have run REPLICAOF, so the command is sent again */
	int64_t retry_ms;
	bool refused;
	char why[120]; /* the node's error reply to REPLICAOF */
};

struct standalone_switchover {
	struct steps run; /* state common to all switchovers */
	enum standalone_method method;
	/* Index of the current step in standalone_method_steps(method). */
	size_t step_index;
	bool had_no_master; /* all members were replicas, so none has accepted writes */
	int64_t loss_bytes; /* if the master is dead: the most bytes of writes that can be lost */
	bool has_sent_promotion;
	bool promotion_unconfirmed; /* the command that promotes the replica had no reply */
	struct standalone_replica others[STANDALONE_REPLICAS_MAX];
	size_t other_count, more;
};

/* Returns the method's steps, terminated by STANDALONE_END. */
const enum standalone_switchover_step *standalone_method_steps(enum standalone_method method);
/*
 * Writes the command of a step. `to` is the new master's address, for a command that names it.
 * Returns false if the step has no command, or several (STANDALONE_DEMOTE, STANDALONE_REPOINT).
 */
bool standalone_step_command(const struct standalone_switchover *t,
			     enum standalone_switchover_step step, const struct endpoint *to,
			     struct action_command *out);

/* Fills t->others with the nodes that must replicate from the new master after the promotion. */
void standalone_list_replicas(struct standalone_switchover *t, const struct model *m,
			      const struct group *g);

#endif
