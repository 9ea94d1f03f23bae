/* CLUSTER SLOT-STATS (Valkey 8, Redis 8.2) to facts. */
#ifndef REDIS_SLOT_STATS_H
#define REDIS_SLOT_STATS_H

#include "facts/facts.h"
#include "redis/reply.h"

/* False: it is no such list. */
bool slot_stats_parse(struct slot_stats_facts *out, const struct reply *r);

#endif
