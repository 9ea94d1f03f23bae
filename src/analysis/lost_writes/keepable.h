/* Decides whether the writes of a replaced master can still be read from the replication backlogs.
 * The plan's step, :keep-writes and the dialogs of other actions share these answers. */
#ifndef LOST_WRITES_KEEPABLE_H
#define LOST_WRITES_KEEPABLE_H

#include "analysis/lost_writes/divergence.h"

/* Finds a replaced master of the group that may still run. Prefers `node_id`, and then one whose
 * stream nobody reads. */
bool keepable_find(const struct model *m, uint32_t group_id, uint32_t node_id,
		   struct divergence *out);
/* True if the operator has declared the silent master gone or switched off. */
bool keepable_will_not_return(const struct node *old);
/* Returns why the stream of that master cannot be read, or NULL. */
const char *keepable_obstacle(const struct node *old);
/* Returns the name of the redoubt that reads it already, or NULL. */
const char *keepable_reader(const struct node *old);
/* True if streams need a confirmation here, and one would start to keep the writes of that master. */
bool keepable_on_request(const struct model *m, const struct node *old);
/* True if the plan should advise that for n, a second master of g. */
bool keepable_is_advised(const struct model *m, const struct group *g, const struct node *n);

/* Returns how many bytes of the old master's own writes have left its backlog. */
int64_t keepable_missing_bytes(const struct model *m, const struct divergence *p);
/* True if a backlog has all writes of the new master. Without them, no conflict can be found. */
bool keepable_has_new_writes(const struct model *m, const struct divergence *p);

#endif
