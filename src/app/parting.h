/* Finds where the histories of two masters of one set parted: what the old one has taken since then will be thrown away. */
#ifndef APP_PARTING_H
#define APP_PARTING_H

#include "model/model.h"

struct parting {
	uint32_t deployment_id, group_id; /* of the master that took over */
	uint32_t old_id, new_id;
	char replid[ID_BYTES];     /* id of the old master's history */
	char new_replid[ID_BYTES]; /* id of the new master's history */
	int64_t offset;            /* the first byte that only the old one has */
};

/* Returns a number that names the parting in every redoubt; never 0. */
int64_t parting_name(const struct parting *p);

/* Calls `found` for each replaced master that still reports itself as master, or that hangs or is unreachable. A standalone
 * replica that somebody promoted to get a copy replaces nobody. `found` must not change the model. */
void parting_find(const struct model *m, void (*found)(const struct parting *p, void *owner),
		  void *owner);
/* Finds the parting of a replaced master that has crashed, or is no longer master of that history. */
bool parting_of_gone(const struct model *m, uint32_t old_id, const char *replid,
		     struct parting *out);
/* True if the server hangs or is unreachable, and was last seen as a master of that history. Its process may still run. */
bool parting_is_away(const struct node *old, const char *replid);
/* Returns the last replication offset that the old master has reported. */
int64_t parting_reached(const struct node *old);

#endif
