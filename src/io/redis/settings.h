/* Parses a server's settings from CONFIG GET, ACL USERS and INFO commandstats. */
#ifndef REDIS_SETTINGS_H
#define REDIS_SETTINGS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "model/maintenance/node_settings.h"
#include "model/server_config.h"
#include "io/redis/reply.h"

/* Sets all values to FACT_UNKNOWN. */
void settings_clear(int64_t values[CONFIG_COUNT]);
/* Converts one setting from CONFIG GET to a number, and stores it in `values`. Ignores names that
 * are not in enum server_config. */
void settings_parse_value(int64_t values[CONFIG_COUNT], const char *name, size_t name_len,
			  const char *value, size_t value_len);
/* Stores the known, non-secret settings of a CONFIG GET reply as text, and ignores all others.
 * Returns false if the reply is not a list of strings. */
bool settings_parse(struct node_settings *out, const struct reply *r);
/* Parses ACL USERS. */
bool settings_parse_users(struct node_settings *out, const struct reply *r);
/* Counts the changes that were never saved to a file, from INFO commandstats. Sets out->sets to the
 * CONFIG SET calls, and out->user_sets to the ACL SETUSER and DELUSER calls. */
void settings_parse_unwritten(struct node_settings *out, const char *text, size_t len);
/* True if INFO commandstats shows that CONFIG REWRITE was called, and has failed every time. */
bool settings_rewrites_fail(const char *text, size_t len);

#endif
