#include "features/lost_writes/key_table.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/port.h"

#define INITIAL_BUCKETS 16

/* Without a secret seed, clients could choose keys that all hash to the same bucket. */
void key_hash_seed(uint64_t seed[2])
{
	if (!port_random(seed, 2 * sizeof(*seed)))
		seed[0] = seed[1] = (uint64_t)(uintptr_t)seed;
}

struct key_table key_table_new(void)
{
	struct key_table t = {.bucket_count = INITIAL_BUCKETS};

	key_hash_seed(t.seed);
	t.buckets = mem_alloc(t.bucket_count * sizeof(*t.buckets));
	return t;
}

void key_table_done(struct key_table *t)
{
	free(t->keys);
	free(t->buckets);
	*t = (struct key_table){0};
}

/* --- SipHash-1-3 ------------------------------------------------------------------------------ */

static uint64_t rotate_left(uint64_t x, int bits)
{
	return x << bits | x >> (64 - bits);
}

static void sip_round(uint64_t v[4])
{
	v[0] += v[1];
	v[2] += v[3];
	v[1] = rotate_left(v[1], 13) ^ v[0];
	v[3] = rotate_left(v[3], 16) ^ v[2];
	v[0] = rotate_left(v[0], 32) + v[3];
	v[2] += v[1];
	v[3] = rotate_left(v[3], 21) ^ v[0];
	v[1] = rotate_left(v[1], 17) ^ v[2];
	v[2] = rotate_left(v[2], 32);
}

static void hash_block(uint64_t v[4], uint64_t block)
{
	v[3] ^= block;
	sip_round(v);
	v[0] ^= block;
}

uint64_t key_hash(const uint64_t seed[2], int db, const struct command_arg *name)
{
	uint64_t one = seed[0] ^ (uint32_t)db, other = seed[1], block;
	uint64_t v[4] = {one ^ 0x736f6d6570736575u, other ^ 0x646f72616e646f6du,
			 one ^ 0x6c7967656e657261u, other ^ 0x7465646279746573u};
	size_t block_bytes = name->len / 8 * 8;

	for (size_t i = 0; i < block_bytes; i += 8) {
		memcpy(&block, name->data + i, 8);
		hash_block(v, block);
	}
	block = (uint64_t)name->len << 56;
	for (size_t i = block_bytes; i < name->len; i++)
		block |= (uint64_t)(unsigned char)name->data[i] << (i - block_bytes) * 8;
	hash_block(v, block);
	v[2] ^= 0xff;
	for (int i = 0; i < 3; i++)
		sip_round(v);
	return v[0] ^ v[1] ^ v[2] ^ v[3];
}

static uint32_t hash_of(const struct key_table *t, int db, const struct command_arg *name)
{
	return (uint32_t)key_hash(t->seed, db, name);
}

/* --- buckets: each holds a key's index plus one, or 0 if free --------------------------------- */

static bool is_key(const struct table_key *key, uint32_t hash, int db,
		   const struct command_arg *name)
{
	return key->hash == hash && key->db == db && key->len == name->len &&
	       memcmp(key->data, name->data, name->len) == 0;
}

static uint32_t *bucket_of(const struct key_table *t, uint32_t hash, int db,
			   const struct command_arg *name)
{
	for (size_t at = hash;; at++) {
		uint32_t *bucket = &t->buckets[at & (t->bucket_count - 1)];

		if (*bucket == 0 || is_key(&t->keys[*bucket - 1], hash, db, name))
			return bucket;
	}
}

static void grow_buckets(struct key_table *t)
{
	free(t->buckets);
	t->bucket_count *= 2;
	t->buckets = mem_alloc(t->bucket_count * sizeof(*t->buckets));
	for (size_t i = 0; i < t->count; i++) {
		size_t at = t->keys[i].hash;

		while (t->buckets[at & (t->bucket_count - 1)])
			at++;
		t->buckets[at & (t->bucket_count - 1)] = (uint32_t)i + 1;
	}
}

uint32_t key_table_find(const struct key_table *t, int db, const struct command_arg *name)
{
	uint32_t bucket = t->count ? *bucket_of(t, hash_of(t, db, name), db, name) : 0;

	return bucket ? bucket - 1 : NO_KEY;
}

uint32_t key_table_add(struct key_table *t, int db, const struct command_arg *name)
{
	uint32_t hash = hash_of(t, db, name), *bucket, index;

	if (t->count * 2 >= t->bucket_count)
		grow_buckets(t);
	t->keys = mem_grow(t->keys, &t->room, t->count + 1, sizeof(*t->keys));
	bucket = bucket_of(t, hash, db, name);
	if (*bucket)
		return *bucket - 1;
	index = (uint32_t)t->count++;
	t->keys[index] = (struct table_key){.data = name->data,
					    .len = (uint32_t)name->len,
					    .db = db,
					    .hash = hash,
					    .parent = index};
	*bucket = index + 1;
	return index;
}

/* --- union-find of key groups ----------------------------------------------------------------- */

uint32_t key_table_root(struct key_table *t, uint32_t index)
{
	while (t->keys[index].parent != index) {
		t->keys[index].parent = t->keys[t->keys[index].parent].parent;
		index = t->keys[index].parent;
	}
	return index;
}

/* Merges the groups of two keys; the older root becomes the parent. Path halving in key_table_root
 * keeps the trees shallow. */
void key_table_join(struct key_table *t, uint32_t one, uint32_t other)
{
	one = key_table_root(t, one);
	other = key_table_root(t, other);
	if (one < other)
		t->keys[other].parent = one;
	else
		t->keys[one].parent = other;
}
