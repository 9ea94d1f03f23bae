/* CLUSTER GETSLOTMIGRATIONS (Valkey 9) and CLUSTER MIGRATION STATUS ALL (Redis 8.4) to facts. */
#ifndef REDIS_MIGRATIONS_H
#define REDIS_MIGRATIONS_H

#include "facts/facts.h"
#include "redis/reply.h"

/* Each migration is a map. False: the reply is no list of them. */
bool migrations_parse(struct migrations_facts *out, const struct reply *r);

#endif
