/* Records the facts of a rolling restart that cannot be read later: each node's state before its
 * restart, and how it came back. */
#ifndef MAINTENANCE_ROLL_RECORD_H
#define MAINTENANCE_ROLL_RECORD_H

#include "maintenance/roll.h"

/* Appends lines (roll_goal.h) for the facts that the goal does not have yet. watched_ms is when
 * this session began to follow the plan. is_start is true if the plan begins now, so that no node
 * can have been restarted for it. */
void roll_record_facts(const struct roll_plan *p, int64_t watched_ms, bool is_start,
		       struct buf *lines);

#endif
