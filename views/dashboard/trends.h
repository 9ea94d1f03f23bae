/* The graph pane for one master, which the Node pane shows at the long spans. */
#ifndef VIEWS_DASHBOARD_TRENDS_H
#define VIEWS_DASHBOARD_TRENDS_H

#include "views/view.h"

/* Makes a trends_view show that group, from its next rebuild on. The span must be a long one. */
void trends_view_set_group(struct view *v, uint32_t group_id);
/* Returns the group whose master that node is, if it has graphs at the long spans; else NULL. */
const struct group *trends_group_of(const struct model *m, uint32_t node_id);

#endif
