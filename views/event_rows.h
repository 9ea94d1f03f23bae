/* The rows of the event log: a sentence each, and as far as there is room its wire name and who saw it. */
#ifndef VIEWS_EVENT_ROWS_H
#define VIEWS_EVENT_ROWS_H

#include "headline/event_words.h"
#include "views/parts.h"

/* The ids of the list are the events' numbers. */
void event_rows_draw(const struct view_context *c, struct list *l, const struct pane *p,
		     bool focused);
/* NULL: the log does not hold it any more. */
const struct event *event_by_seq(const struct event_log *log, uint64_t seq);
/* "3/3 Sentinels over 41 ms", brief: "3/3 Sentinels"; of redoubt's own: "redoubt", "2 nodes". */
void event_seen_by(const struct event *e, const struct view_context *c, bool brief, char *out,
		   size_t size);

#endif
