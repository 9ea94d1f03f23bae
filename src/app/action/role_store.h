/*
 * Shares unsaved roles (model/replication/saved_role.h) among all sessions of a user, through a
 * small file in the state directory. A server is known by its run id, so targets do not matter.
 * All functions accept a NULL store.
 */
#ifndef ACTION_ROLE_STORE_H
#define ACTION_ROLE_STORE_H

#include <stdint.h>

struct app;
struct role_store;

/* Reads the file, and blocks. Returns NULL if the session keeps no history. */
struct role_store *role_store_new(struct app *app);
/* Passes on what is new about one server, in either direction. Does not touch the disk. */
void role_store_sync(struct role_store *store, uint32_t node_id);
/* Does that for all servers, and reads or updates the file in a background job. */
void role_store_tick(struct role_store *store);
/* Saves the last changes, waiting a few seconds at most. */
void role_store_free(struct role_store *store);

#endif
