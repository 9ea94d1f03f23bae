/* Keeps the writes that old masters take after they were replaced, until an operator decides. It starts by
 * itself, and writes to no server.
 *
 * The data is here and nowhere else: in memory that is left out of core dumps, at most KEEPER_BYTES for all sets together,
 * for at most KEEPER_HOURS. The model gets only numbers. */
#ifndef APP_KEEPER_H
#define APP_KEEPER_H

#include "app/kept_set.h"

#define KEEPER_BYTES ((size_t)256 * 1024 * 1024)
#define KEEPER_HOURS 24

struct keeper *keeper_new(struct app *app);
/* Wipes all writes. NULL is legal here and in the next two. */
void keeper_free(struct keeper *k);
void keeper_tick(struct keeper *k);
/* To be called when masters or their health have changed in the model. */
void keeper_follow(struct keeper *k);

/* NULL if k is. */
struct prefetch *keeper_prefetch(const struct keeper *k);
/* True if a set is reading that history. */
bool keeper_reads(const struct keeper *k, const char *replid);
/* True while this redoubt performs a graceful switchover of that group, which leaves no writes behind. */
bool keeper_is_switching_over(const struct keeper *k, uint32_t group_id);

/* All sets, in the order in which they came. */
size_t keeper_count(const struct keeper *k);
struct kept_set *keeper_at(const struct keeper *k, size_t index);
struct kept_set *keeper_with(const struct keeper *k, uint32_t id);
struct kept_set *keeper_with_parting(const struct keeper *k, int64_t parting);
/* Adds a set that was made with an id of keeper_new_id. False: there are too many, and it was freed. */
bool keeper_add(struct keeper *k, struct kept_set *s);
uint32_t keeper_new_id(struct keeper *k);
/* Returns the first set that fits and needs a decision. Sets of which only a rest is left come after the others, those whose
 * writes are not here come last. NULL: there is none. */
struct kept_set *keeper_find(const struct keeper *k,
			     bool (*fits)(const struct kept_set *s, const void *what),
			     const void *what);
struct kept_set *keeper_of_group(const struct keeper *k, uint32_t group_id);
/* Counts the sets whose writes would be lost if the program ended now. */
size_t keeper_open(const struct keeper *k);
/* Prints to stderr which writes are lost, as the program ends. */
void keeper_say_left(const struct keeper *k);
/* Returns how many more bytes can be kept. */
size_t keeper_room(const struct keeper *k);

#endif
