/* Converts relative TTLs in a replication stream to absolute expiry times.
 *
 * Redis before 7.0 replicates TTLs as clients send them. If such a command were replayed later, the
 * key would live too long. */
#ifndef LOST_WRITES_TTL_H
#define LOST_WRITES_TTL_H

#include "base/number.h"
#include "features/lost_writes/write_buffer.h"

#define TTL_EXTRA_ARGS 1

/* Replaces a relative TTL in the command `args` with an absolute time, counted from now_ms.
 * `args` must have room for TTL_EXTRA_ARGS more arguments. The new time is stored in `number`, and
 * one argument points to it. Returns false if the command needed no change. */
bool ttl_make_absolute(struct command_arg *args, size_t *count, int64_t now_ms,
		       char number[NUMBER_BYTES]);

#endif
