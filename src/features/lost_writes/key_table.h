/* A hash table of the keys that writes touch, with union-find to join keys into groups.
 *
 * The hash is seeded, so an operation takes constant time even if key names were chosen to
 * collide. */
#ifndef LOST_WRITES_KEY_TABLE_H
#define LOST_WRITES_KEY_TABLE_H

#include "features/lost_writes/write_buffer.h"

#define NO_KEY UINT32_MAX

struct table_key {
	const char *data; /* the key's name; points into the buffer of writes */
	uint32_t len;
	int32_t db;
	/* `hash` is the key's hash value. `parent` is the index of the key's union-find parent; a
	 * root has its own index. */
	uint32_t hash, parent;
};

struct key_table {
	struct table_key *keys; /* in order of insertion */
	size_t count, room;
	uint32_t *buckets;
	size_t bucket_count; /* size of `buckets`; a power of two */
	uint64_t seed[2];
};

/* Generates a seed for key_hash, whose values cannot be predicted without the seed. */
void key_hash_seed(uint64_t seed[2]);
uint64_t key_hash(const uint64_t seed[2], int db, const struct command_arg *name);

struct key_table key_table_new(void);
void key_table_done(struct key_table *t);
/* Adds the key if it is new. Returns its index in t->keys. */
uint32_t key_table_add(struct key_table *t, int db, const struct command_arg *name);
/* Returns the key's index in t->keys, or NO_KEY. */
uint32_t key_table_find(const struct key_table *t, int db, const struct command_arg *name);
void key_table_join(struct key_table *t, uint32_t one, uint32_t other);
/* Returns the union-find root, which is the same for all joined keys. */
uint32_t key_table_root(struct key_table *t, uint32_t index);

#endif
