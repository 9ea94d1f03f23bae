/* The outages and promotions that a graph marks on its time axis. */
#ifndef VIEWS_GRAPH_MARKS_H
#define VIEWS_GRAPH_MARKS_H

#include "analysis/health/outages.h"
#include "views/view.h"

struct promotion_mark {
	int64_t at_ms;
	bool is_switchover;
};

struct graph_marks {
	struct outages outages;            /* of the last ten minutes */
	struct promotion_mark *promotions; /* of the shown span, newest first; owned */
	size_t promotion_count, promotion_cap;
};

/* Replaces the marks with those of one master of the shown deployment; group 0: of all. */
void graph_marks_read(struct graph_marks *marks, const struct view_context *c, uint32_t group_id);
void graph_marks_free(struct graph_marks *marks);

#endif
