/* Assigns nodes to zones. */
#ifndef HOST_ZONE_H
#define HOST_ZONE_H

#include "model/model.h"

/* Returns the node's zone: by its label, else by a `zone` pattern, else the server's own
 * availability_zone. NULL if it is in none. */
const char *zone_of(const struct model *m, const struct node *n);

#endif
