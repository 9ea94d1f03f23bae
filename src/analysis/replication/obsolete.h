/*
 * Recognises members that are down and should not be started: a new server has taken their place,
 * or their address never belonged to a server.
 */
#ifndef REPLICATION_OBSOLETE_H
#define REPLICATION_OBSOLETE_H

#include "model/model.h"

enum obsolete {
	OBSOLETE_NO,       /* not obsolete, or no evidence that it is */
	OBSOLETE_REPLACED, /* new servers have restored the group's size since it went down */
	OBSOLETE_PHANTOM,  /* the Sentinels discovered it, but it never answered anybody */
};

enum obsolete obsolete_of(const struct model *m, const struct node *n);
/* True if n is obsolete, and no server that joined after its failure still lacks the data. */
bool obsolete_is_harmless(const struct model *m, const struct node *n);
/* Returns the group of a data node, or the first group that lists a Sentinel; or NULL. */
const struct group *obsolete_listing_group(const struct model *m, const struct node *n);

#endif
