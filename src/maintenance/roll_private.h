/* Internal interface of the files that compute the plan of a rolling restart. */
#ifndef MAINTENANCE_ROLL_PRIVATE_H
#define MAINTENANCE_ROLL_PRIVATE_H

#include "maintenance/node_settings.h"
#include "maintenance/roll.h"

/* roll_order.c: sorts the members and groups them into steps. */
void roll_order(struct roll_plan *p);
/* roll_order.c: writes the name that identifies the node's host. */
char *roll_host_of(const struct node *n, char out[static ENDPOINT_HOST_BYTES]);
/* roll_next.c: determines the action for the step, and whether it is safe. */
void roll_check_next(struct roll_plan *p, const struct roll_step *s, int64_t now_ms);
/* Returns the goal's version; major 0: any. */
struct version roll_target_version(const struct roll_goal *g);
/*
 * roll_format.c: describes what an away or returning member is waiting for, as text that follows its
 * name.
 */
char *roll_wait_text(const struct roll_plan *p, const struct roll_member *member,
		     char out[static REJOIN_TEXT_BYTES]);

/*
 * roll_settings.c: the settings that differ after the nodes' restarts. Each change is listed once,
 * the rarest first.
 */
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
void roll_changes_of(const struct roll_plan *p, struct roll_changes *out);

#endif
