/* Reads HOTKEYS GET: of Redis 8.6 one map of a session, of Valkey 9.2 a map for each key. */
#ifndef REDIS_HOT_KEYS_H
#define REDIS_HOT_KEYS_H

#include "facts/key_facts.h"
#include "redis/reply.h"

void hot_keys_parse(struct hot_keys_facts *out, const struct reply *reply);

#endif
