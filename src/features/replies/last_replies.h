/* Keeps each server's last INFO and the Sentinels' latest messages in memory. They cannot be
 * requested again, and the history may be off or may have omitted them. An INFO takes about 1 kB
 * (io/recording/reply_cache.h). */
#ifndef REPLIES_LAST_REPLIES_H
#define REPLIES_LAST_REPLIES_H

#include "base/text.h"
#include "features/replies/reply_set.h"

struct last_replies;

struct last_replies *last_replies_new(void);
void last_replies_free(struct last_replies *r); /* accepts NULL */
void last_replies_add(struct last_replies *r, const struct model *m, const struct observation *obs);
/* Gives the slot its message, or its reply unless that came after until_ms. */
void last_replies_fill(const struct last_replies *r, struct reply_slot *slot, int64_t until_ms,
		       text_edit *mask, void *owner);

#endif
