/* Tracks the outages and critical events since the operator last viewed the Events screen, and pins
 * them at the top of the event list until then. */
#ifndef VIEWS_UNSEEN_EVENTS_H
#define VIEWS_UNSEEN_EVENTS_H

#include "health/outages.h"
#include "views/parts.h"

struct unseen_mark {
	uint32_t deployment_id;
	int64_t seen_ms;
};

struct unseen {
	struct unseen_mark *marks; /* owned */
	size_t mark_count, mark_cap;
	/* State of the last frame; deployment_id is 0 if it showed the past, or nothing. */
	struct unseen_mark drawn;
	struct outages outages;
	uint64_t *seqs; /* sequence numbers of critical events, oldest first; owned */
	size_t count, cap;
};

void unseen_done(struct unseen *u);
void unseen_collect(struct unseen *u, const struct view_context *c);
/* Marks everything in the last frame as seen. */
void unseen_mark_seen(struct unseen *u);
/* Formats the pane's title, such as "since you last looked: 3 outages, 17 s in all". The text is
 * shorter in a narrow pane, and "" if there is nothing to report. */
#define UNSEEN_TITLE_COLUMNS 14 /* columns taken by the frame and its name */
void unseen_title(const struct unseen *u, const struct view_context *c, const struct list *log,
		  const struct pane *p, char *out, size_t size);
/* Draws the unseen items that the log's visible rows do not show at the top of p. Returns the rest
 * of p. */
struct pane unseen_draw(struct unseen *u, const struct view_context *c, const struct list *log,
			const struct pane *p);

#endif
