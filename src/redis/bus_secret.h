/* Takes the internal secret of Redis 8 out of replies. Valkey 8 and later read it from the cluster bus as the address of
 * the sender for clients, and name that in MOVED, ASK and CLUSTER NODES. The secret has no NUL at its end, so it comes
 * with whatever follows it in Valkey's memory, which may be many lines of users' data. */
#ifndef REDIS_BUS_SECRET_H
#define REDIS_BUS_SECRET_H

#include "facts/observation.h"
#include "redis/reply.h"

/* Stands in the place of such a host. */
#define BUS_SECRET_HOST "(hidden)"

/* Shortens the reply in place: its strings must be the reader's. Where the end of a host in CLUSTER NODES is in doubt,
 * nothing of the list is left. */
void bus_secret_hide(enum question asked, struct reply *r);

#endif
