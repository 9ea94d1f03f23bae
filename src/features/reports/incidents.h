/* Divides a deployment's past into incidents: outage, cause, action, data, and the state at the end. */
#ifndef REPORTS_INCIDENTS_H
#define REPORTS_INCIDENTS_H

#include "features/reports/server_faults.h"
#include "features/reports/incident_facts.h"

#define INCIDENTS_MAX        200 /* the last ones in the order below are only counted */
#define INCIDENT_SHORTEST_MS 100 /* the order of replies distorts a shorter time */

struct incident {
	int64_t from_ms, to_ms;
	int64_t since_ms, until_ms; /* its share of all time, which ends before the next one */
	enum fact_weight weight;
	size_t first, count; /* in `facts`: by kind, then by time, with repetitions folded */
};

struct incidents {
	struct incident *items; /* major ones first, then the latest first */
	size_t count, cap, total;
	struct incident_facts facts;
};

struct incident_scope {
	const struct model *m;
	const struct deployment *d;
	const struct logged_past *logs; /* from which the model was made, or NULL */
	int64_t since_ms, now_ms;
};

void incidents_of(const struct incident_scope *s, struct incidents *out);
void incidents_free(struct incidents *all);

/* Adds the facts of the logs, or of the observed events, and those of the failover records. */
void incident_facts_collect(const struct incident_scope *s, struct incident_facts *out);

#endif
