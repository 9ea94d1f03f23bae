/* Finds an incident's facts by kind and time. The report asks that for every fact, and an incident
 * can have thousands. */
#ifndef REPORTS_FACT_INDEX_H
#define REPORTS_FACT_INDEX_H

#include "features/reports/incident_facts.h"

struct indexed_fact {
	const struct incident_fact *fact;
	int64_t latest_end_ms; /* of this fact, and of those of its kind before it */
};

struct fact_index {
	struct indexed_fact *items;  /* by kind, then by start; owned */
	size_t starts[IF_STATE + 2]; /* of each kind in `items`, and the end */
};

struct fact_range {
	const struct indexed_fact *first, *end;
};

void fact_index_init(struct fact_index *index, const struct incident_fact *facts, size_t count);
void fact_index_done(struct fact_index *index);

/* Returns the facts of the kind that start in the period, the earliest first. */
struct fact_range fact_index_starting(const struct fact_index *index, enum fact_kind kind,
				      int64_t from_ms, int64_t to_ms);
/* True if a fact of the kind starts by to_ms, and lasts at least until from_ms. */
bool fact_index_has(const struct fact_index *index, enum fact_kind kind, int64_t from_ms,
		    int64_t to_ms);

#endif
