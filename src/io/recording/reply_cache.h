/* A recording stores each reply as a delta from the previous one, so the previous replies are
 * cached in memory. This module compresses that cache. Thousands of nodes give nearly the same
 * reply to a command, so each reply is stored as its difference from a pattern, which is an earlier
 * reply to that command. An INFO of 5 kB shrinks to 1 kB.
 *
 * The packed form is never written to a file. It is a sequence of triples: the number of bytes to
 * copy from the pattern, the number of pattern bytes to skip, and the string that replaces those,
 * up to the end of its line. */
#ifndef RECORDING_REPLY_CACHE_H
#define RECORDING_REPLY_CACHE_H

#include "base/buf.h"

/* Maximum number of patterns (sample replies that others are compressed against) for one command.
 * Several are needed, because masters, replicas, Sentinels and versions reply with different
 * lines. */
#define REPLY_PATTERNS_MAX 8
struct reply_patterns {
	struct buf items[REPLY_PATTERNS_MAX];
	size_t count;
};

/* Returns the stored sample reply (pattern) that is best for compressing `reply`. If none fits well
 * and there is room, the reply becomes a new pattern. The result is valid until
 * reply_patterns_clear. */
const struct buf *reply_patterns_choose(struct reply_patterns *p, const struct buf *reply);
void reply_patterns_clear(struct reply_patterns *p);

/* Compresses `reply` as its difference from `pattern`, and appends the result to out. */
void reply_cache_pack(const struct buf *pattern, const struct buf *reply, struct buf *out);
/* Restores a reply from `packed` and the pattern that it was compressed with, and appends it to
 * out. */
void reply_cache_unpack(const struct buf *pattern, const struct buf *packed, struct buf *out);

#endif
