/* Parses the reply to CLIENT LIST. */
#ifndef REDIS_CLIENT_LIST_PARSE_H
#define REDIS_CLIENT_LIST_PARSE_H

#include "base/span.h"
#include "model/clients/client_list.h"

struct node;

/* Parses a server's reply to CLIENT LIST; `server` may be NULL. Returns false if the text is not a
 * client list. Free *out with client_list_done in either case. */
bool client_list_parse(struct client_list_reply *out, const struct node *server, const char *text,
		       size_t len);
/* Parses the reply to CLIENT LIST, including the connections of Sentinels, replicas and redoubt
 * processes. client_list_parse only counts those. */
bool client_list_parse_all(struct client_list_reply *out, const struct node *server,
			   const char *text, size_t len);
void client_list_done(struct client_list_reply *c);
/* Returns the value of a field, such as "addr=", on a line of CLIENT LIST. Missing: {NULL, 0}. */
struct span client_field(struct span line, const char *name);
/* Copies the sanitised value, or "". */
void client_field_copy(char *out, size_t size, struct span line, const char *name);
/* Returns `missing` unless the value is a number from 0 to max. */
int64_t client_field_number(struct span line, const char *name, int64_t max, int64_t missing);
/* Orders struct client_entry by id, for qsort and bsearch. */
int client_compare_ids(const void *a, const void *b);

#endif
