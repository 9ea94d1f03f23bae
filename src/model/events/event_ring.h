/* The ring behind the event log, for code that saves, loads or imports events. */
#ifndef EVENTS_EVENT_RING_H
#define EVENTS_EVENT_RING_H

#include "base/pool.h"
#include "model/events/event.h"

struct event_log {
	struct event *ring;
	struct pool *strings; /* what the events say */
	size_t capacity, first, count;
	uint64_t last_seq, last_insertion;
	uint64_t generation;
	unsigned cuts; /* how often events were removed or inserted */
};

/* Frees what an event of the log holds and leaves it zeroed. */
void event_clear(struct event_log *log, struct event *e);
void event_log_clear(struct event_log *log); /* numbers go on */
/* Makes `at`, which is blank, the same as e, whose strings may be anybody's. */
void event_copy(struct event_log *log, struct event *at, const struct event *e);
void event_log_set_evidence(struct event_log *log, uint64_t seq, const char *evidence);
/* Room for the next one, blank; the oldest goes when the ring is full. */
struct event *event_log_room(struct event_log *log);
/* Marks the event at index and the one that it ends, if that was a moment ago. */
void event_pair_brief(struct event_log *log, size_t index);
/* Marks the earlier +link-lost and -link-lost events that the one at index makes minor. */
void event_summarize_links(struct event_log *log, size_t index);

/* The event that counts what happens to many, if the draft belongs to it; else NULL, and whether it begins one. */
struct event *event_crowd(struct event_log *log, const struct event_draft *d, bool *is_crowded);
void event_crowd_join(struct event_log *log, struct event *e, const struct event_draft *d);

/* Index 0 is the oldest event. */
static inline struct event *event_slot(const struct event_log *log, size_t index)
{
	return &log->ring[(log->first + index) % log->capacity];
}

#endif
