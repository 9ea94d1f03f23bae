#include "config.h"

#include "actions/lost_writes/key_table.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/port.h"

#define FIRST_PLACES 16

/* Without a secret number clients could choose keys that all fall into one place. */
void key_hash_seed(uint64_t seed[2])
{
	if (!port_random(seed, 2 * sizeof(*seed)))
		seed[0] = seed[1] = (uint64_t)(uintptr_t)seed;
}

struct key_table key_table_new(void)
{
	struct key_table t = {.place_count = FIRST_PLACES};

	key_hash_seed(t.seed);
	t.places = mem_alloc(t.place_count * sizeof(*t.places));
	return t;
}

void key_table_done(struct key_table *t)
{
	free(t->keys);
	free(t->places);
	*t = (struct key_table){0};
}

/* --- SipHash-1-3 -------------------------------------------------------------------------------- */

static uint64_t turn(uint64_t x, int bits)
{
	return x << bits | x >> (64 - bits);
}

static void mix(uint64_t v[4])
{
	v[0] += v[1];
	v[2] += v[3];
	v[1] = turn(v[1], 13) ^ v[0];
	v[3] = turn(v[3], 16) ^ v[2];
	v[0] = turn(v[0], 32) + v[3];
	v[2] += v[1];
	v[3] = turn(v[3], 21) ^ v[0];
	v[1] = turn(v[1], 17) ^ v[2];
	v[2] = turn(v[2], 32);
}

static void take_block(uint64_t v[4], uint64_t block)
{
	v[3] ^= block;
	mix(v);
	v[0] ^= block;
}

uint64_t key_hash(const uint64_t seed[2], int db, const struct command_arg *word)
{
	uint64_t one = seed[0] ^ (uint32_t)db, other = seed[1], block;
	uint64_t v[4] = {one ^ 0x736f6d6570736575u, other ^ 0x646f72616e646f6du,
			 one ^ 0x6c7967656e657261u, other ^ 0x7465646279746573u};
	size_t whole = word->len / 8 * 8;

	for (size_t i = 0; i < whole; i += 8) {
		memcpy(&block, word->data + i, 8);
		take_block(v, block);
	}
	block = (uint64_t)word->len << 56;
	for (size_t i = whole; i < word->len; i++)
		block |= (uint64_t)(unsigned char)word->data[i] << (i - whole) * 8;
	take_block(v, block);
	v[2] ^= 0xff;
	for (int i = 0; i < 3; i++)
		mix(v);
	return v[0] ^ v[1] ^ v[2] ^ v[3];
}

static uint32_t hash_of(const struct key_table *t, int db, const struct command_arg *word)
{
	return (uint32_t)key_hash(t->seed, db, word);
}

/* --- places: index of a key plus one, 0 is free --------------------------------------------------- */

static bool is_key(const struct table_key *key, uint32_t hash, int db,
		   const struct command_arg *word)
{
	return key->hash == hash && key->db == db && key->len == word->len &&
	       memcmp(key->data, word->data, word->len) == 0;
}

static uint32_t *place_of(const struct key_table *t, uint32_t hash, int db,
			  const struct command_arg *word)
{
	for (size_t at = hash;; at++) {
		uint32_t *place = &t->places[at & (t->place_count - 1)];

		if (*place == 0 || is_key(&t->keys[*place - 1], hash, db, word))
			return place;
	}
}

static void widen(struct key_table *t)
{
	free(t->places);
	t->place_count *= 2;
	t->places = mem_alloc(t->place_count * sizeof(*t->places));
	for (size_t i = 0; i < t->count; i++) {
		size_t at = t->keys[i].hash;

		while (t->places[at & (t->place_count - 1)])
			at++;
		t->places[at & (t->place_count - 1)] = (uint32_t)i + 1;
	}
}

uint32_t key_table_find(const struct key_table *t, int db, const struct command_arg *word)
{
	uint32_t place = t->count ? *place_of(t, hash_of(t, db, word), db, word) : 0;

	return place ? place - 1 : NO_KEY;
}

uint32_t key_table_add(struct key_table *t, int db, const struct command_arg *word)
{
	uint32_t hash = hash_of(t, db, word), *place, index;

	if (t->count * 2 >= t->place_count)
		widen(t);
	t->keys = mem_grow(t->keys, &t->room, t->count + 1, sizeof(*t->keys));
	place = place_of(t, hash, db, word);
	if (*place)
		return *place - 1;
	index = (uint32_t)t->count++;
	t->keys[index] = (struct table_key){
	    .data = word->data, .len = (uint32_t)word->len, .db = db, .hash = hash, .above = index};
	*place = index + 1;
	return index;
}

/* --- keys that belong together -------------------------------------------------------------------- */

uint32_t key_table_root(struct key_table *t, uint32_t index)
{
	while (t->keys[index].above != index) {
		t->keys[index].above = t->keys[t->keys[index].above].above;
		index = t->keys[index].above;
	}
	return index;
}

/* Puts the newer key below the older one. Since key_table_root halves the paths, this is as good as linear. */
void key_table_join(struct key_table *t, uint32_t one, uint32_t other)
{
	one = key_table_root(t, one);
	other = key_table_root(t, other);
	if (one < other)
		t->keys[other].above = one;
	else
		t->keys[one].above = other;
}
