/* Infers the failovers, restarts and full resyncs of the hour before redoubt started, and inserts
 * them into the model after the first poll (prior_events_log in model/hooks.h). */
#ifndef HEALTH_PRIOR_EVENTS_H
#define HEALTH_PRIOR_EVENTS_H

#include "model/model.h"

#define PRIOR_EVENTS_MS 3600000

struct prior_event {
	const struct node *node; /* NULL: none */
	int64_t at_ms;
	enum event_what what; /* WHAT_PROMOTION, WHAT_RESYNC, or WHAT_ELSE for a restart */
};

/* Returns the deployment's last restart or full resync of that hour. */
struct prior_event prior_event_latest(const struct model *m, const struct deployment *d);

#endif
