/*
 * Describes an event in plain words: "6391 is master now (was 6389)". Displays show the event's
 * name next to this text, so that it can be searched for.
 */
#ifndef EVENTS_EVENT_FORMAT_H
#define EVENTS_EVENT_FORMAT_H

#include "model/model.h"

#define EVENT_DESCRIPTION_BYTES SENTENCE_BYTES

/* Describes the event in one sentence, with full addresses. short_names_apply can shorten them. */
void event_describe(const struct model *m, const struct event *e,
		    char out[static EVENT_DESCRIPTION_BYTES]);
/* Writes the {who} of the event's sentence, such as "Sentinel 127.0.0.1:26380". */
void event_who(const struct model *m, const struct event *e, char *out, size_t size);
/*
 * Writes only the event's subject, for a narrow row that would cut it off the end of the sentence.
 * Returns false, with `out` unchanged, for kinds that have no such short form.
 */
bool event_describe_subject(const struct model *m, const struct event *e,
			    char out[static EVENT_DESCRIPTION_BYTES]);
/* The same for an event that is over, if its usual sentence would claim that it lasts. */
bool event_describe_past(const struct model *m, const struct event *e,
			 char out[static EVENT_DESCRIPTION_BYTES]);
/* Describes an event that stands for minor ones: the result of a check, or the connections to
 * several servers. Returns false for any other. */
bool event_describe_summary(const struct event *e, char out[static EVENT_DESCRIPTION_BYTES]);

#endif
