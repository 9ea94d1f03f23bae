/* Masters of a cluster without a replica, and which node could become one without leaving another master
 * bare. */
#ifndef READINESS_SPARES_H
#define READINESS_SPARES_H

#include "model/model.h"

struct spare {
	const struct node *node;
	const struct node
	    *of;        /* the master that it follows now; NULL: it is one without slots and keys */
	size_t left;    /* replicas that this one keeps */
	bool same_host; /* as the master that lacks one */
};

/* It owns slots and answers, and no replica of it does. */
bool shard_is_bare(const struct model *m, const struct group *g);
/* The one with the most slots; NULL: every shard has a replica. */
const struct group *shard_barest(const struct model *m, const struct deployment *d);
/* Whether the node can be had for that shard. */
bool spare_is(const struct model *m, const struct group *bare, const struct node *n,
	      struct spare *out);
/* The best of all; one on the master's own host is the last choice. False: there is none. */
bool spare_for(const struct model *m, const struct group *bare, struct spare *out);

#endif
