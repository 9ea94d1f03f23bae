/*
 * Remembers which standalone servers have had the same data, for all sessions of a user, including
 * --once. A master without replicas drops its replication ids after repl-backlog-ttl, and nothing else
 * relates it to a former replica. A server is known by its run id, so targets do not matter.
 * All functions accept a NULL store.
 */
#ifndef HISTORY_FAMILY_STORE_H
#define HISTORY_FAMILY_STORE_H

#include <stdint.h>

struct app;
struct family_store;

/* Reads the file, and blocks. Returns NULL if the session keeps no history. */
struct family_store *family_store_new(struct app *app);
/* Call after a server's INFO. Notes its relations, and gives it its family in the model. */
void family_store_sync(struct family_store *store, uint32_t node_id);
/* Saves the changes in a background job. */
void family_store_tick(struct family_store *store);
/* Saves the last changes, waiting a few seconds at most. */
void family_store_free(struct family_store *store);

#endif
