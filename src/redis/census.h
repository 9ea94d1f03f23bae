/* Reads the answer to CLIENT LIST. */
#ifndef REDIS_CENSUS_H
#define REDIS_CENSUS_H

#include "model/census.h"

/* False when it is no CLIENT LIST. Free with census_done either way. */
bool census_parse(struct client_census *out, const char *text, size_t len);
/* The same, but Sentinels, replicas and redoubts are listed too, not only counted. */
bool census_parse_all(struct client_census *out, const char *text, size_t len);
void census_done(struct client_census *c);
/* True for a command that may wait even if the server is not paused, such as BLPOP. Commands of modules count as such. */
bool command_waits(const char *name, size_t len);
/* True for a command that changes data. */
bool command_is_write(const char *name, size_t len);
/* Returns the value of a field on a line of CLIENT LIST, or NULL. name: "addr=". */
const char *client_field(const char *line, size_t len, const char *name, size_t *value_len);

#endif
