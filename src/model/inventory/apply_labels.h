/* Stores what the inventory says about nodes. It arrives in ASK_ACTION observations. */
#ifndef INVENTORY_APPLY_LABELS_H
#define INVENTORY_APPLY_LABELS_H

#include "model/model.h"

/* subject: the label's key; command: its value, or "" to remove it. */
#define ACTION_LABEL "label"
/* command: an address that becomes a target in the node's deployment. */
#define ACTION_ADD_TARGET "add-target"
/* The node is no longer a target, and is reached only at the address that it announces. */
#define ACTION_DROP_TARGET "drop-target"

/* Returns false if `a` is none of these. n may be NULL. */
bool apply_inventory_change(struct model *m, const struct action_facts *a, struct node *n);

#endif
