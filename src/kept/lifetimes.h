/* Turns the lifetimes of keys in a stream into absolute times.
 *
 * Redis before 7.0 replicates lifetimes as clients send them. If such a command is given to another server
 * later, the key lives too long. */
#ifndef KEPT_LIFETIMES_H
#define KEPT_LIFETIMES_H

#include "base/number.h"
#include "kept/kept.h"

#define LIFETIME_WORDS_MORE 1

/* Changes the command to one that names the end of the lifetime, counted from now_ms. `words` must have room for
 * LIFETIME_WORDS_MORE more; one of them points to `number` afterwards. False: nothing had to be changed. */
bool lifetime_absolute(struct kept_word *words, size_t *count, int64_t now_ms,
		       char number[NUMBER_BYTES]);

#endif
