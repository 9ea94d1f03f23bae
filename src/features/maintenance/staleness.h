/* Finds nodes whose last poll dates from before a reconnect, a timeout or a suspension of redoubt.
 * Such a node is not known to be up or down, so no decision may rely on it. */
#ifndef MAINTENANCE_STALENESS_H
#define MAINTENANCE_STALENESS_H

#include "model/model.h"

/* True if n's last poll is too old to rely on. False if n is NULL, is down, or refuses INFO. */
bool node_needs_poll(const struct model *m, const struct node *n, int64_t now_ms);
/* Returns a node whose last poll is too old to rely on, or NULL. Checks n, the members of its
 * group, and the Sentinels of its deployment. */
const struct node *stale_node_around(const struct model *m, const struct node *n, int64_t now_ms);

#endif
