/* Replies that wait in memory for the next one's delta. Thousands of nodes answer one question in the same words, so each
 * reply is kept as what it has beside a pattern: an earlier answer to that question. An INFO of 5 kB takes one.
 *
 * The bytes never go into a file. They are pieces: how many bytes are as in the pattern, how many of the pattern are
 * left out, and the string that stands there instead, up to the end of its line. */
#ifndef RECORD_RECORDING_KEPT_H
#define RECORD_RECORDING_KEPT_H

#include "base/buf.h"

/* Patterns kept for one question. Masters, replicas, Sentinels and each version have lines of their own. */
#define KEPT_PATTERNS_MAX 8
struct kept_patterns {
	struct buf items[KEPT_PATTERNS_MAX];
	size_t count;
};

/* Returns a pattern that fits the reply, which becomes one itself where none does. Valid until they are cleared. */
const struct buf *kept_patterns_choose(struct kept_patterns *p, const struct buf *reply);
void kept_patterns_clear(struct kept_patterns *p);

/* Both append to out. */
void kept_reply_pack(const struct buf *pattern, const struct buf *reply, struct buf *out);
void kept_reply_unpack(const struct buf *pattern, const struct buf *packed, struct buf *out);

#endif
