/* Sorts unhealthy groups and nodes first, so that they stay visible in a list that does not fit. */
#ifndef VIEWS_HEALTH_ORDER_H
#define VIEWS_HEALTH_ORDER_H

#include "views/view.h"

struct ranked_group {
	const struct group *group;
	bool is_bad; /* the group has a warning or a critical problem */
	bool is_critical;
};

/* Returns all groups of a deployment in display order; the caller frees the array. With by_health,
 * critical groups come first, then those with warnings; otherwise the order is unchanged. The
 * health of each group is evaluated once. */
struct ranked_group *health_order_groups(const struct view_context *c, const struct deployment *d,
					 bool by_health);
/* Moves the members that need attention to the front, and keeps the order otherwise. */
void health_order_members(const struct view_context *c, const struct node **members, size_t count);

#endif
