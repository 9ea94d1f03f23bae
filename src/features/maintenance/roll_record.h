/* Records the facts of a rolling restart that cannot be read later: each node's state before its
 * restart, and how it came back. */
#ifndef MAINTENANCE_ROLL_RECORD_H
#define MAINTENANCE_ROLL_RECORD_H

#include "features/maintenance/roll.h"

/* Appends plan-file lines (roll_goal.h) for the facts about each node that are not saved yet.
 * watched_ms is when this session began to monitor the rolling restart. is_start is true if the
 * rolling restart begins now, so that no node counts as restarted yet. */
void roll_record_facts(const struct roll_plan *p, int64_t watched_ms, bool is_start,
		       struct buf *lines);

#endif
