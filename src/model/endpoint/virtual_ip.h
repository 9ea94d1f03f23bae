/*
 * Recognises a target that seems to be a virtual IP: the master accepts redoubt's connection at the
 * very address that redoubt dialled, and its replicas' connections at another one. Through a tunnel
 * or a published port, the connection arrives at a different address than was dialled.
 */
#ifndef ENDPOINT_VIRTUAL_IP_H
#define ENDPOINT_VIRTUAL_IP_H

#include "model/model.h"

/* The arg of an ASK_RESOLVED whose address is the virtual IP by which redoubt reaches the node. */
#define VIRTUAL_IP_ARG "virtual ip"

/* True if n is a standalone master whose replicas name another address than redoubt's target. */
bool virtual_ip_is_possible(const struct model *m, const struct node *n);
/* True if redoubt dials n at `addr`, which is numeric. */
bool node_is_dialled_at(const struct node *n, const struct endpoint *addr);
void virtual_ip_apply(struct model *m, struct node *n);
/* Returns the target that seems to be the virtual IP of g's master, or NULL. */
const struct endpoint *group_virtual_ip(const struct model *m, const struct group *g);

#endif
