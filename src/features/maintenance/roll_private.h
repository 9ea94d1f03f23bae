/* Internal interface of the files that compute the plan of a rolling restart. */
#ifndef MAINTENANCE_ROLL_PRIVATE_H
#define MAINTENANCE_ROLL_PRIVATE_H

#include "analysis/restart/node_settings_compare.h"
#include "features/maintenance/roll.h"

/* roll_order.c: sorts the members and groups them into steps. */
void roll_order(struct roll_plan *p);
/* roll_next.c: determines the action for the step, and whether it is safe. */
void roll_check_next(struct roll_plan *p, const struct roll_step *s, int64_t now_ms);
/* Returns the target version of the rolling restart; its major number is 0 if any version will
 * do. */
struct version roll_target_version(const struct roll_goal *g);
/* Describes what a member that is down or not yet ready is waiting for, as text that follows its
 * name (roll_format.c). */
char *roll_wait_text(const struct roll_plan *p, const struct roll_member *member,
		     char out[static REJOIN_TEXT_BYTES]);

/* Maximum number of changed settings that roll_changes_of lists. */
#define ROLL_CHANGES_MAX 48
struct roll_changes {
	struct roll_changed {
		struct setting_change change;
		const struct node *first;
		size_t nodes;
	} items[ROLL_CHANGES_MAX];
	size_t count;
	bool has_more;
};
/* Lists the settings that differ after the nodes' restarts (roll_settings.c). Each change is listed
 * once, and the change that affects the fewest nodes comes first. */
void roll_changes_of(const struct roll_plan *p, struct roll_changes *out);

#endif
