/*
 * Chooses, among equal replicas, the one nearest to the master for a switchover, because clients
 * are usually there too. The evidence is the configured zones and the round-trip times. Without
 * evidence no replica is preferred.
 */
#ifndef MAINTENANCE_NEARBY_H
#define MAINTENANCE_NEARBY_H

#include "analysis/failover/forecast.h"
#include "analysis/maintenance/host.h"

/* Returns the replica nearest to the master among those that are as suitable for promotion as
 * `first`. Returns `first`, which may be NULL, if none is nearer. f is the forecast of a manual
 * failover. Nodes on the host `excluded` are never chosen; it may be NULL. */
const struct node *nearby_choice(const struct model *m, const struct group *g,
				 const struct forecast *f, const struct node *first,
				 const struct host *excluded);
/* Returns a replica that is no more suitable for promotion than `chosen`, and farther from the
 * master; NULL if there is none. */
const struct node *nearby_farther_equal(const struct model *m, const struct group *g,
					const struct forecast *f, const struct node *chosen,
					const struct host *excluded);
/* True if both distances are known, and `a` is nearer to the master than `b`. */
bool nearby_is_nearer(const struct model *m, const struct group *g, const struct node *a,
		      const struct node *b);

#define NEARBY_TEXT_BYTES (ENDPOINT_TEXT_BYTES + 2 * NAME_BYTES + 64)
/* Explains why the replica `far` counts as far from the master: "10.0.0.3:6379 is in zone west, the
 * master in east". */
const char *nearby_evidence(const struct model *m, const struct group *g, const struct node *far,
			    char out[static NEARBY_TEXT_BYTES]);

#endif
