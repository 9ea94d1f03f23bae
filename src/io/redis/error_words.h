/* INFO counts errors by their first word, which a script may have built from application data. Only
 * a code in capitals may be shown or stored. */
#ifndef REDIS_ERROR_WORDS_H
#define REDIS_ERROR_WORDS_H

#include "base/buf.h"
#include "base/span.h"
#include "io/redis/reply.h"

#define ERROR_COUNTER_PREFIX "errorstat_"
/* In a recording, the counter with this word is the sum of all that are not for a code. */
#define ERROR_WORD_HIDDEN "(hidden)"

bool error_word_is_code(struct span word);
/* True if a line of the text counts errors by a word that is no code. */
bool error_words_are_in(const char *text, size_t len);
/* Like reply_encode, but each text has one counter for all words that are no code. */
void error_words_encode_hidden(const struct reply *r, text_edit *edit, void *owner,
			       struct buf *out);

#endif
