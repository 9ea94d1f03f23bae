/* Helpers for the actions on the nodes of a cluster. */
#ifndef ACTION_CLUSTER_COMMON_H
#define ACTION_CLUSTER_COMMON_H

#include "actions/action/action.h"

/* Returns the selected node, or else the master of the selected shard. Returns NULL if that node is
 * not a cluster member. */
const struct node *cluster_selected_member(const struct model *m, const struct action_context *on);
/* Sets the action's subject to the node's address. The operator must type that address to confirm
 * the action. */
void cluster_set_subject(struct action *a, const struct node *n);
/*
 * Writes command number *index of those that give the slots to n. If there are fewer, subtracts their
 * number from *index, and returns false.
 */
bool cluster_add_slots_command(const struct node *n, struct slot_range slots, size_t *index,
			       struct action_command *out);
/* Ends an action whose new owner n, which may be NULL, has not reported its slots in time. */
void cluster_end_without_slots(struct action *a, const struct node *n);

#endif
