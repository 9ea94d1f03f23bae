/* Stores lost writes, which old masters accepted after they were replaced, until an operator
 * decides on them. It starts automatically, and writes to no server.
 *
 * The data exists only here, in memory that is excluded from core dumps: at most KEEPER_BYTES for
 * all sets together, and for at most KEEPER_HOURS. The model receives only counts. */
#ifndef LOST_WRITES_WRITE_STORE_H
#define LOST_WRITES_WRITE_STORE_H

#include "lost_writes/write_set.h"

#define KEEPER_BYTES ((size_t)256 * 1024 * 1024)
#define KEEPER_HOURS 24

struct keeper *keeper_new(struct app *app);
/* Wipes all writes. This function and the next two accept NULL. */
void keeper_free(struct keeper *k);
void keeper_tick(struct keeper *k);
/* Call when masters or their health have changed in the model. */
void keeper_follow(struct keeper *k);

/* Returns NULL if k is NULL. */
struct prefetch *keeper_prefetch(const struct keeper *k);
/* True if a set is still reading the history `replid`. */
bool keeper_reads(const struct keeper *k, const char *replid);
/* True while this redoubt performs a graceful switchover of the group, which loses no writes. */
bool keeper_is_switching_over(const struct keeper *k, uint32_t group_id);

/* Access to all sets, oldest first. */
size_t keeper_count(const struct keeper *k);
struct kept_set *keeper_at(const struct keeper *k, size_t index);
struct kept_set *keeper_with(const struct keeper *k, uint32_t id);
struct kept_set *keeper_with_parting(const struct keeper *k, int64_t parting);
/* Adds a set whose id came from keeper_new_id. If there are too many sets, frees it and returns
 * false. */
bool keeper_add(struct keeper *k, struct kept_set *s);
uint32_t keeper_new_id(struct keeper *k);
/* Returns the first set that `fits` accepts and that needs a decision, or NULL. Partly given back
 * sets rank after the others, and sets whose writes are not in this process rank after those. */
struct kept_set *keeper_find(const struct keeper *k,
			     bool (*fits)(const struct kept_set *s, const void *what),
			     const void *what);
struct kept_set *keeper_of_group(const struct keeper *k, uint32_t group_id);
/* Counts the sets whose writes would be lost if the program ended now. */
size_t keeper_open(const struct keeper *k);
/* At exit, prints to standard error how many stored writes are discarded. */
void keeper_say_left(const struct keeper *k);
/* Returns how many more bytes can be stored. */
size_t keeper_room(const struct keeper *k);

#endif
