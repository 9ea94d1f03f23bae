/* Makes a master a replica in such a way that its clients see only a closed connection.
 *
 * After REPLICAOF alone, a client that writes gets READONLY, and a blocked client gets UNBLOCKED.
 * Some libraries never recover from these errors. With CLIENT KILL in the same transaction, no
 * client gets them. The clients look up the master again, as every library does after a lost
 * connection. */
#ifndef SWITCHOVER_STEP_DOWN_H
#define SWITCHOVER_STEP_DOWN_H

#include "action/action.h"

/* MULTI, REPLICAOF, CLIENT KILL for normal clients and for subscribers, and EXEC, sent in one
 * write. */
#define STEP_DOWN_COMMANDS 5
#define STEP_DOWN_EXEC     4

enum step_down_method {
	STEP_DOWN_WHOLE,  /* in one transaction */
	STEP_DOWN_SINGLY, /* without a transaction: our user may send MULTI, but not EXEC */
	STEP_DOWN_BARE,   /* REPLICAOF alone */
};

struct step_down {
	enum step_down_method how;
	struct endpoint to;
	size_t next;
	bool under_way; /* the sequence is partly sent; no other command may be sent */
	bool discards;  /* DISCARD must be sent first */
	bool queued;    /* the server has queued REPLICAOF in a transaction */
};

enum step_down_result {
	STEP_DOWN_OPEN, /* a later reply decides */
	STEP_DOWN_YES,
	STEP_DOWN_NO,
	STEP_DOWN_PERHAPS, /* there was no reply */
	STEP_DOWN_AGAIN,   /* send the commands again: `how` has changed */
};

/* Placeholder in a dialog for a master that is not known yet. */
#define STEP_DOWN_UNKNOWN_HOST "NEW-MASTER"

/* Returns the address that "parks" a master: as a replica of port 0 on its own host, it refuses
 * writes and keeps its data. Its real port would not work: with TLS the server would wait for its
 * own reply, and repeatedly stall for 5 s (replication.c:receiveSynchronousResponse). */
struct endpoint step_down_parking_address(const struct endpoint *own);
/* Writes command number `index` of the transaction to *out. */
void step_down_command(uint32_t node_id, const struct endpoint *to, size_t index,
		       struct action_command *out);
/* Writes the next command to *out, and returns its index for step_down_replied. Call until
 * under_way is false. */
size_t step_down_next(struct step_down *d, uint32_t node_id, const struct endpoint *to,
		      struct action_command *out);
enum step_down_result step_down_replied(struct step_down *d, size_t index, enum answer answer,
					const char *text);
/* Formats "MULTI; REPLICAOF ...; EXEC" for the dialog. */
void step_down_text(const struct step_down *d, const struct endpoint *to, char *out, size_t size);

#endif
