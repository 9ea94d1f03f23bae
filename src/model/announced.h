/*
 * Compares the address that a server announces with the one at which it answers redoubt. A
 * difference alone is no fault: analysis/reach/misdirected.h decides that.
 */
#ifndef MODEL_ANNOUNCED_H
#define MODEL_ANNOUNCED_H

#include "model/model.h"

enum announced_difference {
	ANNOUNCED_SAME, /* or unknown, as through a tunnel */
	ANNOUNCED_OTHER_PORT,
	ANNOUNCED_OTHER_HOST,
};

/* Returns the address that n gives its peers, or NULL if that is unknown. */
const struct endpoint *announced_address_of(const struct model *m, const struct node *n);
enum announced_difference announced_difference_of(const struct model *m, const struct node *n);
/* Returns another member that answers at the address that n announces; or NULL. */
const struct node *announced_address_owner(const struct model *m, const struct node *n);
/* Returns the setting of data node n that would cause its difference; CONFIG_COUNT if it has none. */
enum server_config announced_setting_of(const struct model *m, const struct node *n);
/*
 * No peer dials a standalone replica, so only a test connection tells its wrong announcement from
 * NAT. True if n needs one, and redoubt is in its master's network.
 */
bool announced_replica_needs_probe(const struct model *m, const struct node *n);

#endif
