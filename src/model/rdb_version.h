/* Who can load whose data: a full synchronisation sends an RDB file of the master's version. */
#ifndef MODEL_RDB_VERSION_H
#define MODEL_RDB_VERSION_H

#include "model/version.h"

/* False only where it is certain, by what both say of their versions. Then a full synchronisation
 * empties the replica, fails, and is tried again for ever. */
bool rdb_can_load(const struct node *replica, const struct node *master);
/* The same by versions. */
bool rdb_can_copy(const struct version *replica, const struct version *master);
/* The same for files on disk and keys in MIGRATE, which Valkey 9 does not write in an older format. */
bool rdb_can_read_files(const struct version *reader, const struct version *writer);
/* "Valkey 9.1.2" */
#define SERVER_TEXT_BYTES 36
const char *server_text(const struct node *n, char out[SERVER_TEXT_BYTES]);

#endif
