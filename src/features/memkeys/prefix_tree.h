/*
 * Sums keys by the segments of their names, with one root for each database. The number of
 * prefixes is bounded: where words abound that each have few keys, they are folded into the id
 * beside them. That never changes the sums of the prefixes above.
 */
#ifndef MEMKEYS_PREFIX_TREE_H
#define MEMKEYS_PREFIX_TREE_H

#include <stdint.h>

#include "base/hash_table.h"
#include "features/memkeys/key_pattern.h"

#define PREFIXES_MAX  32768 /* besides the roots */
#define NOTABLE_SHARE 0.01  /* a prefix of that size gets a row of its own */

enum ttl_state { TTL_UNREAD, TTL_NONE, TTL_SET };

struct measured_key {
	struct span name;
	int64_t bytes;
	enum ttl_state ttl;
	/* Keys of one lump come together, because they share a hash tag. 0: it is in no lump. */
	unsigned lump;
};

struct amount {
	int64_t keys, bytes;
};

struct tally {
	struct amount all;
	struct amount largest; /* key or lump */
	double squares;        /* of each key's bytes */
	int64_t ttl_read, without_ttl;
};

struct prefix {
	uint64_t id; /* a hash of its path, so it is the same in every tree; never 0 */
	struct prefix *parent, *children, *next;
	struct tally tally;
	struct amount last_lump;
	unsigned last_lump_id;
	int db;
	char text[SEGMENT_BYTES]; /* of an id: as in its first key */
	uint8_t len, fixed;
	bool is_id;
	bool varies;     /* it is an id that has had several values */
	bool has_folded; /* some of its children */
	bool is_partial; /* earlier keys of it may have been folded */
	UT_hash_handle hh;
};

/* A zeroed struct is an empty tree. */
struct prefix_tree {
	struct prefix *by_id;
	struct prefix *roots;
	size_t count; /* besides the roots */
};

struct prefix *prefix_tree_add_root(struct prefix_tree *t, int db);
void prefix_tree_add(struct prefix_tree *t, struct prefix *root, const struct measured_key *key);
/* Adds a TTL that was read later, unless similar keys have a sample, which it would distort. */
void prefix_tree_note_ttl(struct prefix_tree *t, const struct prefix *root,
			  const struct measured_key *key);
/* Folds the words that have turned out to be ids. Call after the last key. */
void prefix_tree_finish(struct prefix_tree *t);
/* Returns NULL if there is none. The result is valid until the tree changes. */
const struct prefix *prefix_tree_find(const struct prefix_tree *t, uint64_t id);
void prefix_tree_free(struct prefix_tree *t);
/* Returns the number of keys that its children have. */
int64_t prefix_keys_in_parts(const struct prefix *p);

#endif
