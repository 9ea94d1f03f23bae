/* The state of a promotion in standalone replication (standalone_switchover.h), shared by its source files. */
#ifndef SWITCHOVER_STANDALONE_SWITCHOVER_PRIVATE_H
#define SWITCHOVER_STANDALONE_SWITCHOVER_PRIVATE_H

#include "switchover/standalone_switchover.h"
#include "switchover/steps.h"

#define STANDALONE_REPLICAS_MAX 40
#define STANDALONE_PAUSE_MS     3000 /* renewed when half of it has elapsed */

enum standalone_method {
	METHOD_HANDOVER,
	METHOD_PAUSE,
	METHOD_DEAD,
	METHOD_ORPHANED,
	METHOD_EMPTIED,
	STANDALONE_METHODS
};

/* Each method uses some of these steps, in this order. */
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

/* A replica that is pointed at the new master. */
struct standalone_replica {
	uint32_t id;
	bool is_old;   /* the old master: it has a step of its own, or is demoted by FAILOVER */
	bool answered; /* it answered at the start, so it is awaited even if it stops answering */
	int64_t told_ms, linked_ms;
	bool unheard; /* REPLICAOF may not have run, and is sent again */
	int64_t retry_ms;
	bool copied; /* it needed a full resync */
	bool refused;
	char why[120]; /* the error with which it refused */
};

struct standalone_switchover {
	struct steps run; /* must be the first member */
	enum standalone_method way;
	size_t at;          /* index in the method's list of steps */
	int64_t loss_bytes; /* for METHOD_DEAD: upper bound of the lost bytes */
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
/* Looks up the node ids of both masters again. A virtual IP takes its node id along when it moves
 * to another process. */
void standalone_find_masters(struct action *a, const struct model *m);
/* Lists the nodes that must replicate from the new master afterwards. */
void standalone_list_replicas(struct standalone_switchover *t, const struct model *m,
			      const struct group *g);
bool standalone_is_linked(const struct model *m, const struct node *n, const struct node *master,
			  int64_t since_ms);

#endif
