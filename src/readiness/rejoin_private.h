/* Between the files that judge whether a node is ready. */
#ifndef READINESS_REJOIN_PRIVATE_H
#define READINESS_REJOIN_PRIVATE_H

#include "readiness/rejoin.h"

/* Notes what is waited for, unless something as bad was noted before. other may be NULL. */
void rejoin_note(struct rejoin *r, enum rejoin_state state, enum rejoin_wait wait,
		 const struct node *other);
/* Checks that every Sentinel of the group could promote the server, or takes it for the master. */
void rejoin_check_listed(const struct model *m, const struct group *g, const struct node *n,
			 struct rejoin *r);
/* Checks a Sentinel, for one master. */
void rejoin_check_sentinel(const struct model *m, const struct group *g, const struct node *n,
			   struct rejoin *r);

#endif
