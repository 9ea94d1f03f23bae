/*
 * The facts that have a fixed place in a master's row, whether its group is folded or not. They
 * stay visible while the status line is about something else.
 */
#ifndef VIEWS_MASTER_MARKS_H
#define VIEWS_MASTER_MARKS_H

#include "analysis/facts/write_stop.h"
#include "analysis/state/group_state.h"
#include "views/parts.h"

#define NEW_MASTER "new master"

/* In the order of the row. */
enum master_mark {
	MARK_TWO_MASTERS,
	MARK_DATA_LOST,
	MARK_WRITES_LOST,
	MARK_WRITES_KEPT,
	MARK_WRITE_STOP,
	MARK_NO_FAILOVER,
	MARK_NEW_MASTER,
	MARK_SAME_NAME,
	MASTER_MARK_COUNT
};

struct master_marks {
	bool has[MASTER_MARK_COUNT];
	const char *no_failover;      /* that mark with its reason; or NULL */
	bool is_failover_unsafe;      /* it says that instead */
	bool lacks_votes_if_it_fails; /* it runs, while another shard may be failing over */
	char write_stop[WRITE_STOP_BYTES], brief_write_stop[WRITE_STOP_BYTES];
	char new_master[96]; /* that mark with the cost of the failover; or "" */
	bool omits_new_master;
};

struct master_marks master_marks_of(const struct view_context *c, const struct group *g,
				    const struct failover_state *failover);
/* Leaves only the cost of the failover, for a row that has the mark beside the server. */
void master_marks_omit_new_master(struct master_marks *marks);
/* True if a mark says that data is at stake, or that writes are about to stop. */
bool master_marks_are_urgent(const struct master_marks *marks);
/* Returns the width with a gap after each mark. If that exceeds `room`, the reason is left out. */
int master_marks_width(const struct master_marks *marks, int room);
/* Draws the marks that fit into the pane. Returns the column after their last gap. */
int master_marks_draw(const struct pane *p, int y, int x, const struct master_marks *marks,
		      int room);

#endif
