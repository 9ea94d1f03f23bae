/* Stores the inventory's labels and targets. */
#ifndef INVENTORY_APPLY_LABELS_H
#define INVENTORY_APPLY_LABELS_H

#include "model/model.h"

/* Applies ASK_LABEL, ASK_ADD_TARGET or ASK_DROP_TARGET. n may be NULL. */
void apply_inventory_change(struct model *m, const struct observation *obs, struct node *n);

#endif
