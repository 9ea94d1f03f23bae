/* Parses the reply to CLIENT LIST. */
#ifndef REDIS_CLIENT_LIST_PARSE_H
#define REDIS_CLIENT_LIST_PARSE_H

#include "clients/client_list.h"

/* Returns false if the text is not a client list. Free with client_list_done in either case. */
bool client_list_parse(struct client_list_reply *out, const char *text, size_t len);
/* Like client_list_parse, but also lists Sentinels, replicas and redoubts instead of only counting
 * them. */
bool client_list_parse_all(struct client_list_reply *out, const char *text, size_t len);
void client_list_done(struct client_list_reply *c);
/* True for a command that may wait even if the server is not paused, such as BLPOP. Commands of
 * modules count as such. */
bool command_may_block(const char *name, size_t len);
/* True for a command that changes data. */
bool command_is_write(const char *name, size_t len);
/* Returns the value of a field, such as "addr=", on a line of CLIENT LIST, or NULL. */
const char *client_field(const char *line, size_t len, const char *name, size_t *value_len);

#endif
