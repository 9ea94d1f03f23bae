/* What the stops of a day say: the longest beside the time after which a master is replaced, and their rhythm. */
#ifndef HEALTH_STOPS_H
#define HEALTH_STOPS_H

#include "base/units.h"
#include "health/problem_words.h"
#include "model/load_past.h"

#define STOPS_TEXT_BYTES 120

/* Returns the node's longest stop of the last 24 hours; NULL: it had none. */
const struct past_stop *stops_longest(const struct node *n);
/* The same of a set's members, of which *who had it. */
const struct past_stop *stops_longest_of(const struct model *m, const struct group *g,
					 const struct node **who);
/* Writes " with KEYS" or " at a save"; "" if the cause is unknown. Returns out. */
char *stops_cause(const struct past_stop *stop, char out[static STOPS_TEXT_BYTES]);
/* Writes "every 10 minutes", "at the save", or both with a comma. False, and "": the latest stops have no rhythm. */
bool stops_rhythm(const struct model *m, const struct node *n, char *out, size_t size);

/* How long a master may stand still before it is replaced. */
struct patience {
	int64_t ms;
	const char *setting; /* static: "down-after-milliseconds" */
	const char *brief;   /* static: "down-after" */
};
/* False: nothing replaces this master by itself, or the setting is not known. */
bool stops_patience(const struct model *m, const struct group *g, struct patience *out);
/* Writes "5 s" or "1.5 s". Returns out. */
char *stops_limit(const struct patience *p, char out[static UNITS_BYTES]);

/* For problem_words.c: {rhythm}, and {patience}, the name of that setting. */
enum word stops_word(const struct speech *s, const struct problem *p, const char *word, char *out,
		     size_t size);

#endif
