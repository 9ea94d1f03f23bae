/* Writes down what a rolling restart can know only now: how a node is before its restart, and how it came back. */
#ifndef APP_ROLL_NOTES_H
#define APP_ROLL_NOTES_H

#include "roll/roll.h"

/* Appends lines of roll_goal.h for all that the goal has not yet. watched_ms: since when this session follows the plan.
 * is_start: it begins at this moment, so no process can have been restarted for it. */
void roll_notes(const struct roll_plan *p, int64_t watched_ms, bool is_start, struct buf *lines);

#endif
