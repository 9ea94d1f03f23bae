/* Parses the reply to CLIENT LIST. */
#ifndef REDIS_CLIENT_LIST_PARSE_H
#define REDIS_CLIENT_LIST_PARSE_H

#include "model/clients/client_list.h"

/* Parses the reply to CLIENT LIST. Returns false if the text is not a client list. Free *out with
 * client_list_done in either case. */
bool client_list_parse(struct client_list_reply *out, const char *text, size_t len);
/* Parses the reply to CLIENT LIST, including the connections of Sentinels, replicas and redoubt
 * processes. client_list_parse only counts those. */
bool client_list_parse_all(struct client_list_reply *out, const char *text, size_t len);
void client_list_done(struct client_list_reply *c);
/* True for a blocking command, such as BLPOP, which may wait even if the server is not paused.
 * Module commands are assumed to be blocking. */
bool command_may_block(const char *name, size_t len);
/* True for a command that changes data. */
bool command_is_write(const char *name, size_t len);
/* Returns the value of a field, such as "addr=", on a line of CLIENT LIST, or NULL. */
const char *client_field(const char *line, size_t len, const char *name, size_t *value_len);

#endif
