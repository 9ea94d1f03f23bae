/*
 * Stores the name of the host behind a node's numeric address, as app/net/name_lookups.h found it.
 * Only short_names.h reads it: no connection, certificate check, fault domain or command uses it.
 */
#ifndef MODEL_HOST_NAMES_H
#define MODEL_HOST_NAMES_H

#include "model/local_facts.h"
#include "model/model.h"

/* Returns the host name of n's present address, or NULL. */
const char *node_host_name(const struct node *n);
/* True if n had the numeric `address` until the servers called it by the name of that very host. */
bool node_was_renamed_from(const struct node *n, const struct endpoint *address);
/* Applies ASK_HOST_NAME. n may be NULL. */
void apply_host_name(struct model *m, const union local_facts *f, struct node *n);

#endif
