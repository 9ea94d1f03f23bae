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
	TAKE_END, /* terminates a method's list of steps */
	TAKE_CHECK,
	TAKE_LEVEL,
	TAKE_HAND_OVER,
	TAKE_PAUSE,
	TAKE_DRAIN,
	TAKE_FREEZE,
	TAKE_PROMOTE,
	TAKE_MASTER, /* wait until the replica reports that it is master */
	TAKE_RELEASE,
	TAKE_OTHERS,
	/* Rollback: make the old master a master again, then end its pause. */
	TAKE_RESTORE_MASTER,
	TAKE_ABORT,
};

/* A node that must replicate from the new master after the promotion. */
struct standalone_replica {
	uint32_t id;
	/* This node is the old master. It needs no REPLICAOF here, because an earlier step or the
	 * FAILOVER command demotes it. */
	bool is_old;
	/* The node was reachable at the start, so the switchover waits for it even if it stops
	 * answering. */
	bool answered;
	int64_t told_ms, linked_ms;
	bool unheard; /* the node may not have run REPLICAOF, so the command is sent again */
	int64_t retry_ms;
	bool copied; /* the node needed a full resync */
	bool refused;
	char why[120]; /* the node's error reply to REPLICAOF */
};

struct standalone_switchover {
	struct steps run; /* state common to all switchovers; must be the first member */
	enum standalone_method way;
	size_t at;          /* index of the current step in standalone_method_steps(way) */
	int64_t loss_bytes; /* if the master is dead: the most bytes of writes that can be lost */
	bool lead_unheard;  /* the command that promotes the replica had no reply */
	struct standalone_replica others[STANDALONE_REPLICAS_MAX];
	size_t other_count, more;
};

/* Returns the method's steps, terminated by TAKE_END. */
const enum standalone_switchover_step *standalone_method_steps(enum standalone_method way);
/* Writes the command of a step. `to` is the new master's address, for a command that names it.
 * Returns false if the step has no command, or several (TAKE_FREEZE, TAKE_OTHERS). */
bool standalone_step_command(const struct standalone_switchover *t,
			     enum standalone_switchover_step step, const struct endpoint *to,
			     struct action_command *out);

/* --- standalone_plan.c --- */
/* Updates the node ids of the old and the new master in the plan. They can change, because a node
 * id follows its address, and a virtual IP can move to another process. */
void standalone_find_masters(struct action *a, const struct model *m);
/* Fills t->others with the nodes that must replicate from the new master after the promotion. */
void standalone_list_replicas(struct standalone_switchover *t, const struct model *m,
			      const struct group *g);
bool standalone_is_linked(const struct model *m, const struct node *n, const struct node *master,
			  int64_t since_ms);

#endif
