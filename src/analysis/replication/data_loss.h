/*
 * Detects data loss. A master that restarts without persistence comes back empty, and its replicas
 * copy the empty data set; for a few seconds one of them may still have all keys.
 */
#ifndef REPLICATION_DATA_LOSS_H
#define REPLICATION_DATA_LOSS_H

#include "model/model.h"

struct data_loss {
	enum loss_cause cause;
	int64_t since_ms;
	int64_t before, now; /* numbers of keys before the loss and now, or FACT_UNKNOWN */
	/* Node id of a responding server that still has most of the missing keys; 0: none. */
	uint32_t holder_id;
	/*
	 * The server that still has the keys is a second master, not a replica that could be
	 * promoted.
	 */
	bool at_master;
	bool in_dump; /* the master's RDB file still has the keys */
	char text[WITH_ADDRESSES(2, 240)];
	char summary[140]; /* describes the loss, without advice; empty for LOSS_DELETED */
};

/* Fills in the group's current data loss. Returns false if none is known. */
bool data_loss_of(const struct model *m, const struct group *g, int64_t now_ms,
		  struct data_loss *out);
/*
 * True if the master is up without its data, and a replica that still has the data is about to copy
 * the empty data set. out->holder_id is that replica. This is the most urgent problem.
 */
bool data_loss_is_imminent(const struct model *m, const struct group *g, int64_t now_ms,
			   struct data_loss *out);
/* True if n responds and still has most of the keys that the group's master has lost. */
bool data_loss_node_has_keys(const struct model *m, const struct group *g, const struct node *n);
/*
 * Returns the former master that was made a replica of the current, empty master before redoubt
 * started; or NULL. The former master must have accepted writes. Applies only to standalone
 * replication.
 */
const struct node *data_loss_former_master(const struct model *m, const struct group *g);
/* Returns the cause's name: "restart", "failover", "deleted" or "hint". */
const char *loss_cause_name(enum loss_cause c);

#endif
