/*
 * Decides which server versions can load each other's data. A full resync sends an RDB file in the
 * master's format.
 */
#ifndef REPLICATION_RDB_VERSION_H
#define REPLICATION_RDB_VERSION_H

#include "model/version.h"

/*
 * True if the replica can load the master's RDB format, or if a version is unknown. If it cannot, a
 * full resync empties the replica, fails, and is retried forever.
 */
bool rdb_can_load(const struct node *replica, const struct node *master);
/*
 * True if a replica of version `replica` can load a full resync from version `master`. Also true if
 * a version is unknown.
 */
bool rdb_version_can_load(const struct version *replica, const struct version *master);
/*
 * True if version `reader` can load RDB files and MIGRATE payloads from version `writer`, or if a
 * version is unknown. This is stricter than a full resync, the only case in which Valkey 9 can fall
 * back to an older format.
 */
bool rdb_can_read_files(const struct version *reader, const struct version *writer);
/*
 * True if redoubt does not know the writer's RDB format, and the reader is an earlier release or
 * another product. The functions above then assume the newest format that they know.
 */
bool rdb_format_may_be_newer(const struct version *reader, const struct version *writer);
/* The buffer size for a product name and version, such as "Valkey 9.1.2". */
#define SERVER_TEXT_BYTES 36
const char *server_version_text(const struct node *n, char out[SERVER_TEXT_BYTES]);

#endif
