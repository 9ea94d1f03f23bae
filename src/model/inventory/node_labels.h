/* Reads the labels of a node, and shows names in place of addresses. */
#ifndef INVENTORY_NODE_LABELS_H
#define INVENTORY_NODE_LABELS_H

#include "model/inventory/inventory.h"
#include "model/model.h"

/* Follows the name of a node that is down, once the inventory has that name at another address. */
#define NODE_REPLACED_SUFFIX "(old)"

struct node_labels {
	/* All are owned, and may be NULL. */
	char *name, *host, *zone, *failover_warning, *settings_warning, *fixed_master;
};

char **node_labels_member(struct node_labels *labels, enum node_label label);
void node_labels_free(struct node_labels *labels); /* accepts NULL */

/* Returns NULL if the node has no such label. */
const char *node_label(const struct node *n, enum node_label label);
/* Returns the length of the name as the operator wrote it, without a port or a suffix. */
size_t node_name_stem(const char *name);
bool node_was_replaced(const struct node *n);
/* Returns the node's host label, or else the host of its address. */
const char *node_host(const struct node *n);
/* Writes the node's name, or else its address. Returns out. */
char *node_display_name(const struct node *n, char *out);
/* True if `typed` is the node's name, with or without the port that distinguishes it. */
bool node_has_name(const struct node *n, const char *typed);
/* Finds a member by its displayed name, or else by its address. NULL: none, or ambiguous. */
const struct node *node_by_name_or_address(const struct model *m, uint32_t deployment_id,
					   const char *typed, uint16_t default_port);

/* Returns the name of the server at a formatted address, or NULL. */
typedef const char *name_lookup(void *owner, const char *address);
/* Knows only configured names. */
const char *node_name_at(const struct model *m, uint32_t deployment_id, const char *address);
/* Replaces addresses by names in text, whose buffer has `size` bytes. An address stays if the name
 * does not fit, and in a command line: from an --option to the next semicolon. */
void addresses_replace(name_lookup *lookup, void *owner, char *text, size_t size);
/* The same with configured names. */
void node_names_apply(const struct model *m, uint32_t deployment_id, char *text, size_t size);

#endif
