/*
 * Relates two servers outside a cluster whose replication ids show that they once had the same data.
 * One may be a replica that was promoted or restarted without its master, or else a restored backup.
 *
 * A master without replicas drops its ids after repl-backlog-ttl. Servers that were seen related
 * therefore have the same `family`, which outlasts the session (app/history/family_store.h).
 */
#ifndef REPLICATION_SHARED_HISTORY_H
#define REPLICATION_SHARED_HISTORY_H

#include "model/model.h"

/* True if a current or previous replication id of one is such an id of the other, or they have one family. */
bool servers_share_history(const struct node *a, const struct node *b);
/* True if that holds for n and another member of g. */
bool group_shares_history(const struct model *m, const struct group *g, const struct node *n);
/* Call after n's role or replication ids have changed. */
void shared_history_observe(struct model *m, struct node *n);
/* Sets the family of the node's current process; 0: none. */
void shared_history_set_family(struct model *m, uint32_t node_id, int64_t family);
/* Returns a responding master that shares the history of master n; or NULL. */
const struct node *shared_history_peer(const struct model *m, const struct node *n);

#endif
