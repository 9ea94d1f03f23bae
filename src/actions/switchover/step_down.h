/* Makes a master a replica in such a way that its clients see only a closed connection.
 *
 * After REPLICAOF alone, a client that writes gets READONLY, and a blocked client gets UNBLOCKED.
 * Some libraries never recover from these errors. With CLIENT KILL in the same transaction, no
 * client gets them. The clients look up the master again, as every library does after a lost
 * connection. */
#ifndef SWITCHOVER_STEP_DOWN_H
#define SWITCHOVER_STEP_DOWN_H

#include "actions/action/action.h"

/* Number of commands in the transaction that demotes a master: MULTI, REPLICAOF, CLIENT KILL for
 * normal clients, CLIENT KILL for subscribers, and EXEC. They are sent in one write. */
#define STEP_DOWN_COMMANDS 5
#define STEP_DOWN_EXEC     4

enum step_down_method {
	STEP_DOWN_TRANSACTION, /* REPLICAOF and CLIENT KILL in one transaction */
	/* REPLICAOF and CLIENT KILL without a transaction, because redoubt's user may not send
	 * EXEC. */
	STEP_DOWN_SEPARATE,
	STEP_DOWN_BARE, /* REPLICAOF alone */
};

struct step_down {
	enum step_down_method how;
	struct endpoint to;
	size_t next;
	/* The demotion's commands are partly sent; no other command may come between. */
	bool in_progress;
	bool discards; /* DISCARD must be sent first, to close a transaction that was left open */
	bool queued;   /* the server has queued REPLICAOF in a transaction */
	bool is_full;  /* REPLICAOF got an OOM error: above maxmemory, MULTI queues nothing */
};

enum step_down_result {
	STEP_DOWN_PENDING, /* no result yet: a later reply tells whether the master was demoted */
	STEP_DOWN_DONE,
	STEP_DOWN_REFUSED,
	STEP_DOWN_UNCONFIRMED, /* there was no reply, so the master may or may not be demoted */
	STEP_DOWN_RETRY,       /* EXEC was denied: send the commands again, without a transaction */
};

/* The host name that a dialog shows while the new master is not known yet. */
#define STEP_DOWN_UNKNOWN_HOST "NEW-MASTER"

/* Returns the master's own host with port 0. REPLICAOF to this address "parks" the master: it
 * refuses writes and keeps its data. Its real port would not work: with TLS the server would wait
 * for its own reply, and repeatedly stall for 5 s (replication.c:receiveSynchronousResponse). */
struct endpoint step_down_parking_address(const struct endpoint *own);
/* Writes to *out command number `index` of the transaction that makes the node a replica of
 * `to`. */
void step_down_command(uint32_t node_id, const struct endpoint *to, size_t index,
		       struct action_command *out);
/*
 * Writes the next command of the demotion to *out. Returns the command's index, which the caller
 * passes to step_down_replied. Call until d->in_progress is false.
 */
size_t step_down_next(struct step_down *d, uint32_t node_id, const struct endpoint *to,
		      struct action_command *out);
enum step_down_result step_down_replied(struct step_down *d, size_t index,
					const struct action_reply *reply);
/* Formats "MULTI; REPLICAOF ...; EXEC" for the dialog. */
void step_down_text(const struct step_down *d, const struct endpoint *to, char *out, size_t size);

#endif
