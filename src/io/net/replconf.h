/* How a connection of redoubt introduces itself before PSYNC. */
#ifndef NET_REPLCONF_H
#define NET_REPLCONF_H

#include "io/net/link.h"

/* Announces `name` as the replica's address. `tag` is passed to the link's reply callback. Returns
 * false if the command could not be sent. */
bool replconf_send_name(struct link *l, const char *name, uint32_t tag);

#endif
