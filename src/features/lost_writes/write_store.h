/* Stores lost writes, which old masters accepted after they were replaced, until an operator
 * decides on them. The store reads only with a permit (keep_permits.h), and writes to no server.
 *
 * The data exists only here, in memory that is excluded from core dumps: at most
 * WRITE_STORE_BYTES for all write sets together, and for at most WRITE_STORE_HOURS. The model
 * receives only counts. */
#ifndef LOST_WRITES_WRITE_STORE_H
#define LOST_WRITES_WRITE_STORE_H

#include "features/lost_writes/keep_permits.h"
#include "features/lost_writes/lost_writes.h"
#include "features/lost_writes/write_set.h"

#define WRITE_STORE_BYTES ((size_t)256 * 1024 * 1024)
#define WRITE_STORE_HOURS 24

#define STREAM_DETACHED_TEXT "the dashboard has lost its terminal"

struct write_store *write_store_new(struct app *app);
/* Wipes the valuable writes and frees the store. This and the next function accept NULL. */
void write_store_free(struct write_store *k);
void write_store_tick(struct write_store *k);

struct keep_permits *write_store_permits(struct write_store *k);
/* Stops the streams of a group, or with group_id 0 of a deployment. Returns true if there were any.
 * Accepts NULL. */
bool write_store_stop(struct write_store *k, uint32_t deployment_id, uint32_t group_id);

/* Returns the store's prefetch, which reads masters' streams ahead of a failover; NULL if k is
 * NULL. */
struct prefetch *write_store_prefetch(const struct write_store *k);
const struct tail_reader *write_store_reader(const struct write_store *k);
/* True if lost writes are still being read from the stream with the replication id `replid`. */
bool write_store_is_reading(const struct write_store *k, const char *replid);
/* True while this redoubt performs a graceful switchover of the group, which loses no writes. */
bool write_store_is_switching_over(const struct write_store *k, uint32_t group_id);
/* True while a dialog is about to demote the master first. Its stream cannot be requested afterwards. */
bool write_store_expects_force(const struct write_store *k, uint32_t group_id);

/* Returns the number of write sets in the store. write_store_at indexes them, oldest first. */
size_t write_store_count(const struct write_store *k);
struct write_set *write_store_at(const struct write_store *k, size_t index);
struct write_set *write_store_by_id(const struct write_store *k, uint32_t id);
struct write_set *write_store_by_divergence(const struct write_store *k, int64_t id);
/* Adds a write set, whose id must come from write_store_new_id. If the store is full, frees the
 * write set and returns false. */
bool write_store_add(struct write_store *k, struct write_set *s);
uint32_t write_store_new_id(struct write_store *k);
/* Returns a write set that awaits an operator's decision and for which `matches` returns true, or
 * NULL. Prefers writes that are stored in this process, and among those, writes that were not
 * partly given back yet. */
struct write_set *write_store_find(const struct write_store *k,
				   bool (*matches)(const struct write_set *s, const void *context),
				   const void *context);
/* The same for a group, but prefers the writes that its status line offers to give back. */
struct write_set *write_store_of_group(const struct write_store *k, uint32_t group_id);
/* At exit, prints to standard error how many stored writes are discarded. */
void write_store_print_discarded(const struct write_store *k);
/* Returns how many more bytes can be stored. */
size_t write_store_free_bytes(const struct write_store *k);

#endif
