/* The answer to CONFIG GET: names and values, as numbers that the model can judge. */
#ifndef REDIS_SETTINGS_H
#define REDIS_SETTINGS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "model/node_settings.h"
#include "model/server_config.h"
#include "redis/reply.h"

/* None is told yet. */
void settings_clear(int64_t values[CONFIG_COUNT]);
/* One name with its value; names that nobody asked for are passed over. */
void settings_take(int64_t values[CONFIG_COUNT], const char *name, size_t name_len,
		   const char *value, size_t value_len);
/* Reads the harmless settings as text; other names are passed over. False: it is no list of strings. */
bool settings_parse(struct node_settings *out, const struct reply *r);
/* Reads ACL USERS. */
bool settings_parse_users(struct node_settings *out, const struct reply *r);
/* Reads the counts `sets` and `user_sets` from INFO commandstats. */
void settings_parse_unwritten(struct node_settings *out, const char *text, size_t len);
/* Reads INFO commandstats. True if CONFIG REWRITE was called, and has failed every time. */
bool settings_rewrites_fail(const char *text, size_t len);

#endif
