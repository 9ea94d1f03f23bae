/* Converts relative TTLs in a replication stream to absolute expiry times.
 *
 * Redis before 7.0 replicates TTLs as clients send them. If such a command were replayed later, the
 * key would live too long. */
#ifndef LOST_WRITES_TTL_H
#define LOST_WRITES_TTL_H

#include "base/number.h"
#include "lost_writes/write_buffer.h"

#define LIFETIME_WORDS_MORE 1

/* Rewrites the command to use an absolute time, counted from now_ms. `words` must have room for
 * LIFETIME_WORDS_MORE more words; one word points into `number` afterwards. Returns false if the
 * command needed no change. */
bool lifetime_absolute(struct kept_word *words, size_t *count, int64_t now_ms,
		       char number[NUMBER_BYTES]);

#endif
