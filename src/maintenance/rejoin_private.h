/* Internal interface of the files that decide whether a restarted node is ready. */
#ifndef MAINTENANCE_REJOIN_PRIVATE_H
#define MAINTENANCE_REJOIN_PRIVATE_H

#include "maintenance/rejoin.h"

/*
 * Records a condition to wait for, unless one at least as severe is already recorded. other may be
 * NULL.
 */
void rejoin_record_wait(struct rejoin *r, enum rejoin_state state, enum rejoin_wait wait,
			const struct node *other);
/* Checks that every Sentinel of the group lists the server's current process as running. */
void rejoin_check_listed(const struct model *m, const struct group *g, const struct node *n,
			 struct rejoin *r);
/* Checks that Sentinel n is ready to monitor the master of g. */
void rejoin_check_sentinel(const struct model *m, const struct group *g, const struct node *n,
			   struct rejoin *r);

#endif
