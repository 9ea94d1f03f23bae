/* The dashboard's row of vital signs: traffic, memory, clients, keys and hit rate. */
#ifndef VIEWS_DASHBOARD_VITALS_H
#define VIEWS_DASHBOARD_VITALS_H

#include "views/view.h"

/* Returns the rows that the vital signs take from a dashboard of that height. */
int vitals_rows(int height);
/*
 * Draws them after the panes: in the first row of `body`, or on a low screen over the lower frame
 * of the first pane. That frame also takes the names of masters for which the row has no room.
 */
void vitals_draw(const struct pane *body, const struct view_context *c, const struct rect *first);

#endif
