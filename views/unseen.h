/* What has happened since somebody last looked at the screen of events: outages, and critical events. It stays at the top of
 * the events until then. */
#ifndef VIEWS_UNSEEN_H
#define VIEWS_UNSEEN_H

#include "verdict/outages.h"
#include "views/parts.h"

struct unseen_mark {
	uint32_t deployment_id;
	int64_t seen_ms;
};

struct unseen {
	struct unseen_mark *marks; /* owned */
	size_t mark_count, mark_cap;
	struct unseen_mark
	    drawn; /* what the last frame showed; deployment_id 0: the past, or nothing */
	struct outages outages;
	uint64_t *seqs; /* of the critical events, the oldest first; owned */
	size_t count, cap;
};

void unseen_done(struct unseen *u);
void unseen_collect(struct unseen *u, const struct view_context *c);
/* Notes that all of the last frame has been seen. */
void unseen_mark_seen(struct unseen *u);
/* Writes "since you last looked: 3 outages, 17 s in all" for the frame, or less where columns are few; else "". */
#define UNSEEN_TITLE_COLUMNS 14 /* of the frame and its name */
void unseen_title(const struct unseen *u, const struct view_context *c, const struct list *log,
		  const struct pane *p, char *out, size_t size);
/* Draws at the top of p what the rows of the log would not show, and returns the rest of p for them. */
struct pane unseen_draw(struct unseen *u, const struct view_context *c, const struct list *log,
			const struct pane *p);

#endif
