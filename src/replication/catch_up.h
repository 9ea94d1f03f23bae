/*
 * Decides whether a replica has caught up with its master. master_link_status:up does not prove
 * that: after a partial resync the missed writes are still in transit.
 */
#ifndef REPLICATION_CATCH_UP_H
#define REPLICATION_CATCH_UP_H

#include "model/model.h"

/* Processes a data node's new INFO reply f, before f replaces n->info. */
void catch_up_update(struct model *m, struct node *n, const struct info_facts *f);
/* True if the master's last INFO lists the replica as online. */
bool catch_up_is_listed_online(const struct model *m, const struct node *n,
			       const struct node *master);
/*
 * True if the replica has reached an offset that the master reported while it listed the replica,
 * and has kept up since.
 */
bool catch_up_is_proved(const struct node *n, const struct node *master);

#endif
