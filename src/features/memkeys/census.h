/*
 * Holds what one scan has found, and estimates the totals while it is incomplete. SCAN returns keys
 * in the order of their hashes, so those seen are a random sample. Newer cluster nodes go slot by
 * slot, which is as good except for hash tags. A prefix's largest key or hash tag may be the only
 * one, so it is counted once, and not multiplied.
 */
#ifndef MEMKEYS_CENSUS_H
#define MEMKEYS_CENSUS_H

#include "features/memkeys/memory_info.h"
#include "features/memkeys/prefix_tree.h"

#define LARGEST_KEYS    20
#define LARGE_KEY_BYTES 512 /* that are kept of a name */

struct database {
	struct database_size size; /* when the scan began */
	struct prefix *root;
	char cursor[24];
	bool is_done;
	int64_t listed;     /* keys that SCAN has returned */
	bool is_slot_order; /* so far */
	unsigned last_slot, slots_seen;
};

struct large_key {
	size_t database; /* index */
	int64_t bytes;
	char name[LARGE_KEY_BYTES];
	size_t len;
	bool is_cut;
	bool was_asked; /* for its type and TTL */
	char type[24];  /* "": unknown */
	enum ttl_state ttl;
};

struct census {
	struct prefix_tree tree;
	struct database *databases;
	size_t database_count, database_cap;
	unsigned slots; /* of the shard; 0 outside a cluster */
	struct large_key largest[LARGEST_KEYS];
	size_t largest_count;
	struct memory_info memory; /* of the master; `used` is 0 while it is unknown */
};

struct estimate {
	double keys, bytes;
	double variance; /* of bytes */
	bool is_exact;
};

/* What the master's memory for data consists of. */
struct explanation {
	struct estimate keys;
	int64_t index_bytes, unexplained_bytes;
	/* What shares refer to: keys.bytes, and a guess for the keys of hash tags that are ahead. */
	double total_bytes;
};

struct census *census_new(unsigned slots);
void census_free(struct census *c); /* accepts NULL */
void census_add_databases(struct census *c, struct span info);
/* `key.name` is what may be shown of `true_name`. */
void census_add_key(struct census *c, size_t database, struct span true_name,
		    struct measured_key key);
/* Call after the last key of a database. */
void census_end_database(struct census *c, size_t database);
/* Returns the entry of `largest` with that name, or NULL. */
struct large_key *census_large_key(struct census *c, size_t database, struct span name);

bool census_is_complete(const struct census *c);
/* Below 100 until the census is complete. */
int census_percent(const struct census *c);
struct estimate census_estimate(const struct census *c, int db, const struct tally *t);
struct explanation census_explain(const struct census *c);
/* Returns of how many keys one is asked for its TTL; 0: INFO has answered that for all. */
int64_t database_ttl_stride(const struct database *d);

#endif
