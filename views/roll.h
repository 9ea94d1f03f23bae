/* The screen of a rolling restart: its steps, and below them what to do now. */
#ifndef VIEWS_ROLL_H
#define VIEWS_ROLL_H

#include "model/roll_goal.h"
#include "views/view.h"

extern const struct view_ops roll_view;

/* Shows the plan of this goal instead of the deployment's own: for a replay, where none can be begun. NULL: no longer. */
void roll_view_suppose(struct view *v, uint32_t deployment_id, const struct roll_goal *goal);
/* Returns the row that is selected, as the keys of its members with a blank behind each; "": it is no step, or done. */
const char *roll_view_selected(const struct view *v, bool *is_skipped);
/* The footer's hints while it is shown. */
void roll_footer_draw(const struct view *v, const struct view_context *c, const struct pane *p);

#endif
