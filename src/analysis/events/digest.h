/* Chooses the events for the dashboard's few rows, and decides which events are over. */
#ifndef EVENTS_DIGEST_H
#define EVENTS_DIGEST_H

#include "model/model.h"

#define DIGEST_ROWS_MAX 128

struct digest {
	uint64_t seqs[DIGEST_ROWS_MAX]; /* oldest first */
	size_t count;
};

/*
 * Fills `rows` rows in this order: data loss after seen_ms, faults that began after the last
 * failover and still last, the events of later incidents, the milestones of that failover,
 * critical events after seen_ms, and the newest other events.
 * redoubt's own bookkeeping is left out.
 */
void digest_of(const struct model *m, uint32_t deployment_id, size_t rows, int64_t seen_ms,
	       int64_t now_ms, struct digest *out);
/* True for a warning or critical event whose condition has ended. */
bool event_is_over(const struct model *m, const struct event *e, int64_t now_ms);
/* The event's severity, except that a second master is only a warning until it is overdue. */
enum severity event_shown_severity(const struct model *m, const struct event *e, int64_t now_ms);

#endif
