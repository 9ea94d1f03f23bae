/* Removes the internal secret of Redis 8 from replies. Valkey 8 and later misread that secret on
 * the cluster bus as the sender's client address, and report it in MOVED, ASK and CLUSTER NODES.
 * The secret is not NUL-terminated, so it comes with whatever follows it in Valkey's memory, which
 * may be many lines of user data. */
#ifndef REDIS_BUS_SECRET_H
#define REDIS_BUS_SECRET_H

#include "model/observation.h"
#include "io/redis/reply.h"

/* The text that replaces a host name in a reply if that name is really the leaked cluster
 * secret. */
#define BUS_SECRET_HOST "(hidden)"

/* Removes the Redis 8 cluster secret from a reply in which Valkey reports it as a host name. Edits
 * the reply in place, so its strings must be in the reader's writable buffer. If it is unclear
 * where such a host ends in CLUSTER NODES, the whole list is dropped. */
void bus_secret_hide(enum question asked, struct reply *r);

#endif
