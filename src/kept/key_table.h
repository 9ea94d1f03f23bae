/* A hash table of the keys that writes touch. Keys can be joined: what happens to one then happens to all.
 *
 * Each step takes the same time however many keys there are, even if somebody has chosen their names to slow it down. */
#ifndef KEPT_KEY_TABLE_H
#define KEPT_KEY_TABLE_H

#include "kept/kept.h"

#define NO_KEY UINT32_MAX

struct kept_key {
	const char *data; /* points into the kept bytes */
	uint32_t len;
	int32_t db;
	uint32_t hash, above; /* above: a key that it is joined with; its own index: none */
};

struct key_table {
	struct kept_key *keys; /* in the order in which they came */
	size_t count, room;
	uint32_t *places;
	size_t place_count; /* a power of two */
	uint64_t seed[2];
};

/* A hash that nobody can predict without the seed. */
void key_hash_seed(uint64_t seed[2]);
uint64_t key_hash(const uint64_t seed[2], int db, const struct kept_word *word);

struct key_table key_table_new(void);
void key_table_done(struct key_table *t);
/* Both return an index into `keys`. */
uint32_t key_table_add(struct key_table *t, int db, const struct kept_word *word);
uint32_t key_table_find(const struct key_table *t, int db,
			const struct kept_word *word); /* or NO_KEY */
void key_table_join(struct key_table *t, uint32_t one, uint32_t other);
/* Returns the same key for all that are joined. */
uint32_t key_table_top(struct key_table *t, uint32_t index);

#endif
