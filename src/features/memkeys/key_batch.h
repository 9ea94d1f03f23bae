/* Holds the keys of one SCAN reply until the server has measured them. */
#ifndef MEMKEYS_KEY_BATCH_H
#define MEMKEYS_KEY_BATCH_H

#include "base/buf.h"
#include "features/memkeys/census.h"
#include "io/redis/credentials.h"
#include "io/redis/reply.h"

struct batch_key {
	size_t offset, len; /* of its name */
	int64_t bytes;      /* 0: it is gone, or not measured yet */
	enum ttl_state ttl;
};

/* A zeroed struct is an empty batch. */
struct key_batch {
	size_t database; /* index in the census */
	bool is_last;    /* of that database */
	struct batch_key *keys;
	size_t count, cap;
	struct buf names; /* as the server knows them */
	struct buf shown; /* the same without passwords */
};

void key_batch_add(struct key_batch *b, struct span name);
/* Takes the keys of a reply to SCAN, and moves the database's cursor. False: it is malformed. */
bool key_batch_take_scan(struct key_batch *b, struct census *c, const struct reply *r,
			 const struct credentials *secrets);
struct span key_batch_name(const struct key_batch *b, size_t index);
/* Adds the measured keys to the census. */
void key_batch_count(const struct key_batch *b, struct census *c);
void key_batch_clear(struct key_batch *b);
void key_batch_free(struct key_batch *b);

#endif
