/* Draws the rows of the event log: time, severity, event name, one sentence and, if there is room,
 * the nodes that reported it. */
#ifndef VIEWS_EVENT_ROWS_H
#define VIEWS_EVENT_ROWS_H

#include "analysis/events/event_format.h"
#include "views/parts.h"

/* Draws the events in the list l, whose ids are the events' sequence numbers. */
void event_rows_draw(const struct view_context *c, struct list *l, const struct pane *p,
		     bool focused);
/* Draws the digest of a deployment, or with 0 of all. False: it is empty. */
bool event_rows_draw_digest(const struct view_context *c, uint32_t deployment_id, int64_t seen_ms,
			    const struct pane *p);
/* Returns the event with that sequence number, or NULL if it is no longer in the log. */
const struct event *event_by_seq(const struct event_log *log, uint64_t seq);
/* Formats which nodes reported the event: "3/3 Sentinels over 41 ms", or "3/3 Sentinels" if brief.
 * For redoubt's own events: "redoubt" or "2 nodes". */
void event_seen_by(const struct event *e, const struct view_context *c, bool brief, char *out,
		   size_t size);

#endif
