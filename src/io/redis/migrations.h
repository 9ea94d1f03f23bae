/* Parses CLUSTER GETSLOTMIGRATIONS (Valkey 9) and CLUSTER MIGRATION STATUS ALL (Redis 8.4). */
#ifndef REDIS_MIGRATIONS_H
#define REDIS_MIGRATIONS_H

#include "model/facts.h"
#include "io/redis/reply.h"

/* Parses a node's list of slot migrations. Returns false if the reply is not a list with one map
 * for each migration. */
bool migrations_parse(struct migrations_facts *out, const struct reply *r);

#endif
