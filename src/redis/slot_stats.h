/* Parses CLUSTER SLOT-STATS (Valkey 8, Redis 8.2). */
#ifndef REDIS_SLOT_STATS_H
#define REDIS_SLOT_STATS_H

#include "model/facts.h"
#include "redis/reply.h"

/* Returns false if the reply is not such a list. */
bool slot_stats_parse(struct slot_stats_facts *out, const struct reply *r);

#endif
