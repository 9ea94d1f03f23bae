/*
 * Recognises CLUSTER RESET. It makes a replica a master, as a promotion does, but ends the node's
 * membership of its shard. A poll may find the node alone or with a new id. If it has rejoined
 * between two polls with the same id, only its counts of peers and of MEET messages show that.
 */
#ifndef CLUSTER_RESET_H
#define CLUSTER_RESET_H

#include "model/model.h"

/* True if n recently showed such a sign and has not been a replica since: it was not promoted. */
bool node_has_rejoined(const struct model *m, const struct node *n);
/* True for a target that was reset and forgotten. It is in no shard, but stays while it runs. */
bool node_is_detached_target(const struct model *m, const struct node *n);

/* Call these before the new facts are stored. */
void cluster_reset_observe_info(struct model *m, struct node *n, const struct info_facts *f);
void cluster_reset_observe_state(struct model *m, struct node *n,
				 const struct cluster_info_facts *f);
void cluster_reset_observe_new_id(struct model *m, struct node *n);

#endif
