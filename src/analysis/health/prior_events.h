/*
 * Reconstructs what happened before redoubt started from what the servers still report: since when
 * the master has its role, and which server was started after the others.
 */
#ifndef HEALTH_PRIOR_EVENTS_H
#define HEALTH_PRIOR_EVENTS_H

#include "model/model.h"

struct prior_events {
	bool was_replica; /* the master was promoted from a replica after its process started */
	/* When the master was promoted; 0: unknown, as after SENTINEL RESET. */
	int64_t master_since_ms;
	/*
	 * The node id of the server that was restarted last while the others kept running; 0: none.
	 */
	uint32_t restarted_id;
	int64_t restarted_ms;
};

void prior_events_of(const struct model *m, const struct group *g, struct prior_events *out);

#endif
