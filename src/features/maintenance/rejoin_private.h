/* Internal interface of the files that decide whether a restarted node is ready. */
#ifndef MAINTENANCE_REJOIN_PRIVATE_H
#define MAINTENANCE_REJOIN_PRIVATE_H

#include "features/maintenance/rejoin.h"

/* Records in r why a node is not ready, unless r already has a reason that is at least as severe.
 * `other` is the node that the reason refers to, or NULL. */
void rejoin_record_wait(struct rejoin *r, enum rejoin_state state, enum rejoin_wait wait,
			const struct node *other);
/* Checks that every Sentinel of the group lists the server's current process as running. */
void rejoin_check_listed(const struct model *m, const struct group *g, const struct node *n,
			 struct rejoin *r);
/* Checks that Sentinel n is ready to monitor the master of g. */
void rejoin_check_sentinel(const struct model *m, const struct group *g, const struct node *n,
			   struct rejoin *r);

#endif
