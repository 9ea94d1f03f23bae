/*
 * Tracks each server's data and snapshot from poll to poll. A server forgets its replication ids
 * when it restarts from an AOF or creates a backlog, and reports at most two; the record keeps
 * them.
 *
 * Assumptions:
 * - A poll shows a write if rdb_changes_since_last_save has grown, or the key count has changed
 *   without expiry or eviction. On a replica, offset growth above the idle rate counts too. A poll
 *   after a save may assume a write. Writes to a writable replica are not tracked.
 * - A second master's writes count once they provably follow the promotion. A change that is first
 *   seen after a silence may be older.
 * - Files outlast the server. A full resync may leave an RDB file even without save points, and
 *   with them a stopped server may have saved at its shutdown. An AOF that redoubt saw being
 *   enabled counts only after a CONFIG REWRITE.
 * - With preload-file (Redis 8.10), a start loads a backup and discards the AOF. The setting may have
 *   come from a command line that is not repeated, so what the next start loads is unknown.
 * - A restarted server has loaded its own AOF if the file has not shrunk. At the same size, only
 *   keys with a TTL may be missing.
 */
#ifndef COPIES_COPY_RECORD_H
#define COPIES_COPY_RECORD_H

#include "model/model.h"

/*
 * Updates the records of n, and of its replicas that redoubt cannot poll, from n's new INFO reply f.
 * Call before f replaces n->info.
 */
void copy_record_update(struct model *m, struct node *n, const struct info_facts *f);
/* Call when n has reported its settings. */
void copy_record_note_settings(struct node *n);
/* Returns the replication history as far as one reply describes it. The kind stays unknown. */
struct data_set copy_record_reported_set(const struct info_facts *f);
/* Derives the record from n->info, if a key frame of an earlier format had none. */
void copy_record_restore(struct model *m, struct node *n);
/* Returns the data that the server had when contact ended, some time after the last poll. */
struct data_set copy_record_last_seen(const struct model *m, const struct copy_record *record);
/* True if pings and the Sentinels' hellos cannot explain so much replication in that time. */
bool copy_record_exceeds_idle(int64_t bytes, int64_t span_ms);

#endif
