/* Compresses the replies that are cached in memory as the base for the next delta. Thousands of
 * nodes give nearly the same reply to a command, so each reply is stored as its difference from a
 * pattern, which is an earlier reply to that command. An INFO of 5 kB shrinks to 1 kB.
 *
 * The packed form is never written to a file. It is a sequence of triples: the number of bytes to
 * copy from the pattern, the number of pattern bytes to skip, and the string that replaces those,
 * up to the end of its line. */
#ifndef RECORDING_REPLY_CACHE_H
#define RECORDING_REPLY_CACHE_H

#include "base/buf.h"

/* Patterns per command. Masters, replicas, Sentinels and versions differ in their lines. */
#define REPLY_PATTERNS_MAX 8
struct reply_patterns {
	struct buf items[REPLY_PATTERNS_MAX];
	size_t count;
};

/* Returns the pattern that fits the reply best. If none fits well and there is room, the reply
 * becomes a new pattern. The result is valid until reply_patterns_clear. */
const struct buf *reply_patterns_choose(struct reply_patterns *p, const struct buf *reply);
void reply_patterns_clear(struct reply_patterns *p);

/* Both append to out. */
void reply_cache_pack(const struct buf *pattern, const struct buf *reply, struct buf *out);
void reply_cache_unpack(const struct buf *pattern, const struct buf *packed, struct buf *out);

#endif
