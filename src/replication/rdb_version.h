/*
 * Decides which server versions can load each other's data. A full resync sends an RDB file in the
 * master's format.
 */
#ifndef REPLICATION_RDB_VERSION_H
#define REPLICATION_RDB_VERSION_H

#include "model/version.h"

/*
 * False only if the reported versions prove that the replica cannot load the master's RDB. A full
 * resync then empties the replica, fails, and is retried forever.
 */
bool rdb_can_load(const struct node *replica, const struct node *master);
/* Like rdb_can_load, for two versions. */
bool rdb_version_can_load(const struct version *replica, const struct version *master);
/*
 * Like rdb_version_can_load, for files on disk and keys in MIGRATE. Valkey 9 does not write those in an
 * older format.
 */
bool rdb_can_read_files(const struct version *reader, const struct version *writer);
/* server_version_text writes the product and version: "Valkey 9.1.2". */
#define SERVER_TEXT_BYTES 36
const char *server_version_text(const struct node *n, char out[SERVER_TEXT_BYTES]);

#endif
