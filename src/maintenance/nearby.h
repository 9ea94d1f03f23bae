/*
 * Chooses, among equal replicas, the one nearest to the master for a switchover, because clients
 * are usually there too. The evidence is the configured zones and the round-trip times. Without
 * evidence no replica is preferred.
 */
#ifndef MAINTENANCE_NEARBY_H
#define MAINTENANCE_NEARBY_H

#include "failover/forecast.h"
#include "maintenance/host.h"

/* Returns the nearest replica that is as good a master as `first`, or `first` itself, which may be NULL. f: the forecast of a
 * manual failover. excluded: nodes that must not be chosen, or NULL. */
const struct node *nearby_choice(const struct model *m, const struct group *g,
				 const struct forecast *f, const struct node *first,
				 const struct host *excluded);
/* Returns an equal replica that is farther from the master than `chosen`; NULL: there is none. */
const struct node *nearby_farther_equal(const struct model *m, const struct group *g,
					const struct forecast *f, const struct node *chosen,
					const struct host *excluded);
/* True if both distances are known, and `a` is nearer to the master than `b`. */
bool nearby_is_nearer(const struct model *m, const struct group *g, const struct node *a,
		      const struct node *b);

#define NEARBY_TEXT_BYTES (ENDPOINT_TEXT_BYTES + 2 * NAME_BYTES + 64)
/* Writes the evidence: "10.0.0.3:6379 is in zone west, the master in east". */
const char *nearby_evidence(const struct model *m, const struct group *g, const struct node *far,
			    char out[static NEARBY_TEXT_BYTES]);

#endif
