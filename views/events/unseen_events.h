/* Tracks the outages and critical events since the operator last viewed the Events screen. */
#ifndef VIEWS_UNSEEN_EVENTS_H
#define VIEWS_UNSEEN_EVENTS_H

#include "analysis/health/outages.h"
#include "views/parts.h"

struct unseen_mark {
	uint32_t deployment_id;
	int64_t seen_ms;
};

struct unseen {
	struct unseen_mark *marks; /* owned */
	size_t mark_count, mark_cap;
	/* The deployment and the time of the last drawn frame. deployment_id is 0 if that frame
	 * showed the history, or if nothing was drawn yet. */
	struct unseen_mark drawn;
	int64_t seen_ms; /* when the operator last viewed this deployment's events */
	struct outages outages;
	size_t count; /* of critical events */
	uint64_t first_seq;
};

void unseen_done(struct unseen *u);
void unseen_collect(struct unseen *u, const struct view_context *c);
/* Marks all outages and critical events up to the last drawn frame as seen by the operator. */
void unseen_mark_seen(struct unseen *u);
#define UNSEEN_TITLE_COLUMNS 14 /* width of the pane's frame and name in its title line */
/* Formats the title of the event pane, such as "new: 3 outages, 17 s in all". The
 * text is shorter in a narrow pane, and "" if there is nothing to report. */
void unseen_title(const struct unseen *u, const struct view_context *c, const struct list *log,
		  const struct pane *p, char *out, size_t size);
/* Lists unseen outages at the top of p, and returns its remaining part. */
struct pane unseen_draw(struct unseen *u, const struct view_context *c, const struct list *log,
			const struct pane *p);

#endif
