/* Compares the labels that nodes have with those that the inventories give them. */
#ifndef INVENTORY_LABEL_CHANGES_H
#define INVENTORY_LABEL_CHANGES_H

#include "model/inventory/node_labels.h"

struct label_sources {
	uint32_t profile; /* only deployments with this profile get the labels */
	const struct inventory *file, *config; /* the file overrides the configuration */
};

/* An empty value removes the label. The callback may apply the change to the model. */
typedef void label_change_fn(void *owner, uint32_t node_id, enum node_label label,
			     const char *value);

/* Reports each label that must change. Nodes that share a name get their port appended, except the
 * only data node among them. A node that is down keeps its labels when its line is removed. */
void label_changes_find(const struct model *m, const struct label_sources *sources,
			label_change_fn *change, void *owner);
/* Returns the line that lists one of the node's addresses with its port, or NULL. */
const struct inventory_entry *inventory_entry_of(const struct inventory *inv, const struct node *n);
/* Iterates like model_next_node, over the nodes of one profile. */
const struct node *profile_next_node(const struct model *m, uint32_t profile, size_t *cursor);

#endif
