/*
 * Decides whether a replica has caught up with its master. master_link_status:up does not prove
 * that: after a partial resync the missed writes are still in transit.
 */
#ifndef REPLICATION_CATCH_UP_H
#define REPLICATION_CATCH_UP_H

#include "model/model.h"

/* Updates n's catch-up state from its new INFO reply f. Call before f replaces n->info. */
void catch_up_update(struct model *m, struct node *n, const struct info_facts *f);
/* True if the master's last INFO lists the replica as online. */
bool catch_up_is_listed_online(const struct model *m, const struct node *n,
			       const struct node *master);
/*
 * True if replica n has caught up and has kept up since. The proof is that n reached an offset from
 * an INFO reply in which the master already listed n as its replica.
 */
bool catch_up_is_proved(const struct node *n, const struct node *master);

#endif
