/* An event in an operator's words: "6391 is master now (was 6389)". Its wire name stays beside it, to be searched for. */
#ifndef HEADLINE_EVENT_WORDS_H
#define HEADLINE_EVENT_WORDS_H

#include "model/model.h"

#define EVENT_WORDS_BYTES 512

/* Addresses are whole in it (model/short_names.h). */
void event_words(const struct model *m, const struct event *e, char out[static EVENT_WORDS_BYTES]);

#endif
