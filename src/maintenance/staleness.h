/*
 * Finds nodes whose facts date from before a reconnect, a timeout or a suspension of redoubt. Such
 * a node is not known to be up or down, so no decision may rely on it.
 */
#ifndef MAINTENANCE_STALENESS_H
#define MAINTENANCE_STALENESS_H

#include "model/model.h"

/* True if n's facts are stale. False for NULL, and for a node that is down or refuses INFO. */
bool node_needs_poll(const struct model *m, const struct node *n, int64_t now_ms);
/*
 * Returns a stale node among n, the members of its group and the Sentinels of its deployment; NULL
 * if there is none.
 */
const struct node *stale_node_around(const struct model *m, const struct node *n, int64_t now_ms);

#endif
