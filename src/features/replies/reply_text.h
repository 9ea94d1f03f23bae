/* Turns replies into the text of the Replies screen. Live and recorded replies both pass here. */
#ifndef REPLIES_REPLY_TEXT_H
#define REPLIES_REPLY_TEXT_H

#include "base/buf.h"
#include "base/text.h"
#include "features/replies/reply_set.h"

/* Stores obs->raw, or the reason why there is none, at the time obs->recv_ms. `mask` removes
 * passwords, and may be NULL. The value of an auth-pass is always removed. */
void reply_text_store(struct reply_slot *slot, const struct observation *obs, text_edit *mask,
		      void *owner);
/* The same for a reply in RESP. Ignores bytes that are no reply. */
void reply_text_store_encoded(struct reply_slot *slot, const struct buf *resp, int64_t at_ms,
			      text_edit *mask, void *owner);

#endif
