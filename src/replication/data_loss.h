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
	int64_t before, now;   /* numbers of keys, or FACT_UNKNOWN */
	uint32_t still_has_id; /* a responding member that has most of the missing keys; 0: none */
	bool at_master; /* that member is a second master, not a replica that could be promoted */
	bool in_dump;   /* the master's RDB file still has the keys */
	char text[WITH_ADDRESSES(2, 240)];
	char what[140]; /* `text` without the advice; empty for LOSS_DELETED */
};

/* Fills in the group's current data loss. Returns false if none is known. */
bool data_loss_of(const struct model *m, const struct group *g, int64_t now_ms,
		  struct data_loss *out);
/*
 * True if the master is up without its data, and the replica still_has_id is about to copy the
 * empty data set. Nothing else is as urgent.
 */
bool data_loss_is_imminent(const struct model *m, const struct group *g, int64_t now_ms,
			   struct data_loss *out);
/* True if n responds and has most of the missing keys. */
bool data_loss_node_has_keys(const struct model *m, const struct group *g, const struct node *n);
/*
 * For standalone replication: returns the member that accepted writes as master and, before redoubt
 * started, was made a replica of the current, empty master; or NULL.
 */
const struct node *data_loss_former_master(const struct model *m, const struct group *g);
const char *loss_cause_name(enum loss_cause c); /* restart failover deleted hint */

#endif
