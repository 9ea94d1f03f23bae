/* What the lines of the header share. */
#ifndef VIEWS_HEADER_PRIVATE_H
#define VIEWS_HEADER_PRIVATE_H

#include "views/parts.h"

#define PART_BYTES 64

struct member_counts {
	size_t sentinels, sentinels_up, nodes, nodes_up;
	enum health sentinels_health, nodes_health; /* the worst of those that are not up */
	bool has_stream;                            /* a redoubt reads a replication stream */
	int64_t heard_ms; /* the newest fact of any data node; of any Sentinel where there are none */
};
struct member_counts members_count(const struct view_context *c);

/* The panes may be frozen, the alert line never is: it is judged by the clock that goes on. */
struct view_context live_context(const struct view_context *c);

/* Counts what the Problems screen lists, once for each verdict. Like the verdict, the count is never frozen. */
size_t header_problem_count(const struct view_context *shown);

/* Line 1: the worst thing of the deployment that is shown, the failover that runs, and whether
 * another deployment is worse. The pane has two rows, or one on a very low screen. */
void alert_draw(const struct pane *p, const struct view_context *c, const struct deployment *d);

#endif
