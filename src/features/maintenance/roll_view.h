/* The screen of a rolling restart: its steps, and below them the next thing to do. */
#ifndef MAINTENANCE_ROLL_VIEW_H
#define MAINTENANCE_ROLL_VIEW_H

#include "features/maintenance/maintenance.h"
#include "model/restart/roll_goal.h"

/* Makes the view show the plan for `goal` instead of the deployment's own rolling restart. This is
 * for replays, in which no rolling restart can be started. A NULL goal ends the preview. */
void roll_view_preview(struct view *v, uint32_t deployment_id, const struct roll_goal *goal);
/* Returns the identifiers (roll_key) of the nodes in the selected step, each followed by a space.
 * Returns "" if the selected row is not a step, or the step is done. */
const char *roll_view_selected(const struct view *v, bool *is_skipped);

#endif
