/* Parses a server's settings from CONFIG GET, ACL USERS and INFO commandstats. */
#ifndef REDIS_SETTINGS_H
#define REDIS_SETTINGS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "model/node_settings.h"
#include "model/server_config.h"
#include "io/redis/reply.h"

/* Empties `out` before a reply to CONFIG GET is parsed. */
void settings_clear(struct settings_facts *out);
/* Adds one setting of that reply, as numbers and as text. Ignores names that redoubt does not list,
 * so no secret is stored. */
void settings_parse_value(struct settings_facts *out, const struct reply *name,
			  const struct reply *value);
/* Parses ACL USERS. */
bool settings_parse_users(struct settings_facts *out, const struct reply *r);
/* Counts the changes that were never saved to a file, from INFO commandstats. Sets out->sets to the
 * CONFIG SET calls, and out->user_sets to the ACL SETUSER and DELUSER calls. */
void settings_parse_unwritten(struct settings_facts *out, const char *text, size_t len);
/* True if INFO commandstats shows that CONFIG REWRITE was called, and has failed every time. */
bool settings_rewrites_fail(const char *text, size_t len);
/* Returns how often it has succeeded. */
int64_t settings_count_rewrites(const char *text, size_t len);

#endif
