/*
 * Compares the replicas' distances from the master. A switchover prefers a near one, because clients
 * are usually there too. The evidence is the configured zones and the round-trip times. Without
 * evidence no replica is preferred.
 */
#ifndef HOST_NEARBY_H
#define HOST_NEARBY_H

#include "model/model.h"

/* True if both distances are known, and `a` is nearer to the master than `b`. */
bool nearby_is_nearer(const struct model *m, const struct group *g, const struct node *a,
		      const struct node *b);

#define NEARBY_TEXT_BYTES (ENDPOINT_TEXT_BYTES + 2 * NAME_BYTES + 64)
/* Explains why the replica `far` counts as far from the master: "10.0.0.3:6379 is in zone west, the
 * master in east". */
const char *nearby_evidence(const struct model *m, const struct group *g, const struct node *far,
			    char out[static NEARBY_TEXT_BYTES]);

#endif
