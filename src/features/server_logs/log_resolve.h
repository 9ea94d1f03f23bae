/* The stages of server_logs_resolve. */
#ifndef SERVER_LOGS_LOG_RESOLVE_H
#define SERVER_LOGS_LOG_RESOLVE_H

#include "features/server_logs/log_entries.h"

/* Joins the writers of each server, and points all entries at the first one. */
void log_writers_join(struct server_logs *logs);
/* Adds what the earlier lines of the same server imply, such as a replica's master. */
void log_context_fill(struct server_logs *logs);
void log_clocks_align(struct server_logs *logs);
/* Corrects smaller differences, so that no line is sorted before its cause. */
void log_clocks_order(struct server_logs *logs);
/* Sets `self`, and `addr` where an entry has only an id. */
void log_addresses_find(struct server_logs *logs);
void log_links_find(struct server_logs *logs);

/* Returns the address for a pooled id, or NULL. */
const char *log_address_of(const struct server_logs *logs, const char *id);

#endif
