/* Makes a master a replica, so that its clients notice nothing but a closed connection.
 *
 * REPLICAOF alone answers READONLY to a client that writes, and UNBLOCKED to one that waits for an element: errors from which
 * some libraries never recover. In one transaction with CLIENT KILL no client gets them. The clients ask again who is
 * master, as every library does after a lost connection. */
#ifndef ACTION_STEP_DOWN_H
#define ACTION_STEP_DOWN_H

#include "action/action.h"

/* MULTI, REPLICAOF, CLIENT KILL of normal clients and of subscribers, EXEC: in one write. */
#define STEP_DOWN_COMMANDS 5
#define STEP_DOWN_EXEC     4

enum step_down_how {
	STEP_DOWN_WHOLE,  /* in one transaction */
	STEP_DOWN_SINGLY, /* without a transaction: our user may send MULTI, but not EXEC */
	STEP_DOWN_BARE,   /* REPLICAOF alone */
};

struct step_down {
	enum step_down_how how;
	struct endpoint to;
	size_t next;
	bool under_way; /* from the first command to the last one: nothing else may be sent */
	bool discards;  /* DISCARD is due first */
	bool queued;    /* REPLICAOF waits in a transaction */
};

enum step_down_result {
	STEP_DOWN_OPEN, /* a later answer decides */
	STEP_DOWN_YES,
	STEP_DOWN_NO,
	STEP_DOWN_PERHAPS, /* there was no answer */
	STEP_DOWN_AGAIN,   /* the commands must be sent again, in another way */
};

/* Stands for a master that is not known yet, in a dialog. */
#define STEP_DOWN_UNKNOWN_HOST "NEW-MASTER"

/* Returns the address that parks a master: as a replica of port 0 on its own host it refuses writes, and keeps its data. Its
 * real port would not do: with TLS the server would wait for its own reply, and stall for 5 s again and again
 * (replication.c:receiveSynchronousResponse). */
struct endpoint step_down_parking(const struct endpoint *own);
/* Writes command number `index` of the transaction to *out. */
void step_down_command(uint32_t node_id, const struct endpoint *to, size_t index,
		       struct action_command *out);
/* Writes the next command to *out, and returns its number for step_down_replied. To be called until under_way is false. */
size_t step_down_next(struct step_down *d, uint32_t node_id, const struct endpoint *to,
		      struct action_command *out);
enum step_down_result step_down_replied(struct step_down *d, size_t index, enum answer answer,
					const char *text);
/* Writes "MULTI; REPLICAOF ...; EXEC", for the sheet. */
void step_down_text(const struct step_down *d, const struct endpoint *to, char *out, size_t size);

#endif
