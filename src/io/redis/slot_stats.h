/* Parses CLUSTER SLOT-STATS (Valkey 8, Redis 8.2). */
#ifndef REDIS_SLOT_STATS_H
#define REDIS_SLOT_STATS_H

#include "model/facts.h"
#include "io/redis/reply.h"

/* Parses the reply to CLUSTER SLOT-STATS. Returns false if it is not a list of slot statistics. */
bool slot_stats_parse(struct slot_stats_facts *out, const struct reply *r);

#endif
