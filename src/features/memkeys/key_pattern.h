/*
 * Splits a key's name into segments: a run of separators and the word after it. A word that looks
 * like a number, a UUID or a hash is an id, and all ids after the same separators are one segment.
 * "user:42:cart" has the segments "user", ":" with an id, and ":cart".
 */
#ifndef MEMKEYS_KEY_PATTERN_H
#define MEMKEYS_KEY_PATTERN_H

#include "base/span.h"

#define SEGMENTS_MAX  16 /* of a name; the last one stands for all the rest */
#define SEGMENT_BYTES 48 /* a longer word is an id */

struct segment {
	struct span text; /* at most SEGMENT_BYTES */
	size_t fixed;     /* leading bytes that are no id */
	bool is_id;
	bool is_cut; /* `text` is only the start of the id */
};

/* Returns the number of segments, at least 1. They point into `name`. */
size_t key_pattern_split(struct span name, struct segment out[static SEGMENTS_MAX]);
/* Returns how many separators the text starts with. */
size_t key_pattern_separators(struct span text);

#endif
