/* Chooses the events for the dashboard's few rows, and decides which events are over. */
#ifndef EVENTS_DIGEST_H
#define EVENTS_DIGEST_H

#include "model/failover/failovers.h"
#include "model/model.h"

#define DIGEST_ROWS_MAX 128

/* The rows, oldest first. */
struct digest {
	uint64_t seqs[DIGEST_ROWS_MAX];
	/* The failover for which a row stands; NULL: only for its event. Valid until the model changes. */
	const struct failover_record *folded[DIGEST_ROWS_MAX];
	size_t count;
};

/*
 * Fills `rows` rows, for one deployment or with 0 for all. The last row is always the newest event
 * that matters. A failover has a row for each milestone as long as newer events leave room; then its
 * outcome stands for the milestones that are left out. Faults that last, and critical events after
 * seen_ms, stay in sight. redoubt's own bookkeeping is left out.
 */
void digest_of(const struct model *m, uint32_t deployment_id, size_t rows, int64_t seen_ms,
	       int64_t now_ms, struct digest *out);
/* True for a warning or critical event whose condition has ended. */
bool event_is_over(const struct model *m, const struct event *e, int64_t now_ms);
/* The event's severity, except that a second master is only a warning until it is overdue. */
enum severity event_shown_severity(const struct model *m, const struct event *e, int64_t now_ms);

#endif
