/* Parses HOTKEYS GET. Redis 8.6 returns one map for the whole tracking session; Valkey 9.2 returns
 * one map for each key. */
#ifndef REDIS_HOT_KEYS_H
#define REDIS_HOT_KEYS_H

#include "model/hot_key_facts.h"
#include "io/redis/reply.h"

void hot_keys_parse(struct hot_keys_facts *out, const struct reply *reply);

#endif
