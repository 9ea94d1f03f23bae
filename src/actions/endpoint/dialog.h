/* Adds lines about client endpoints to the dialogs of actions. */
#ifndef ENDPOINT_DIALOG_H
#define ENDPOINT_DIALOG_H

#include "actions/action/action.h"

/* Warns that clients of g's endpoints cannot write until those have followed a failover. */
void endpoint_warn_of_delay(struct sheet *s, const struct model *m, const struct group *g);
/* True if g has an endpoint that must follow a failover. A cluster's endpoint need not. */
bool endpoint_must_follow(const struct model *m, const struct group *g);

/*
 * Returns the node at which clients may be stuck: the selected replica, else the one that an
 * endpoint led to. NULL: none.
 */
const struct node *stuck_clients_node(const struct model *m, const struct action_context *on);
/*
 * Targets the action at stuck_clients_node. Blocks the action and returns false unless the
 * endpoints lead to the master.
 */
bool stuck_clients_prepare(struct action *a, const struct model *m, int64_t now_ms);

#endif
