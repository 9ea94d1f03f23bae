/* What recordings of before have in words alone, and is a value of its own today. */
#ifndef RECORD_OLDER_WORDS_H
#define RECORD_OLDER_WORDS_H

#include "facts/event.h"
#include "facts/observation.h"

/* Fills in what and n from the detail. */
void older_event(struct event *e);
/* reason may be NULL. */
enum link_cause older_link_cause(enum link_state state, const char *reason);

#endif
