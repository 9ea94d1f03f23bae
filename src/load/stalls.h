/*
 * Analyses the stalls of the last 24 hours: the longest one, compared with the timeout after which
 * a master is replaced, and whether they are periodic.
 */
#ifndef LOAD_STALLS_H
#define LOAD_STALLS_H

#include "base/units.h"
#include "health/problem_format.h"
#include "load/load_history.h"

#define STALL_TEXT_BYTES 120

/* Returns the node's longest stall of the last 24 hours; NULL if it had none. */
const struct past_stop *stalls_longest(const struct node *n);
/* Returns the longest stall of any member of the group, and sets *who to that member. */
const struct past_stop *stalls_longest_in_group(const struct model *m, const struct group *g,
						const struct node **who);
/* Writes " with KEYS" or " at a save"; "" if the cause is unknown. Returns out. */
char *stall_cause_text(const struct past_stop *stop, char out[static STALL_TEXT_BYTES]);
/*
 * Writes "every 10 minutes", "at the save", or both with a comma. Writes "" and returns false if
 * the latest stalls show no pattern.
 */
bool stalls_period_text(const struct model *m, const struct node *n, char *out, size_t size);

/* How long a master may stall before it is replaced. */
struct failure_timeout {
	int64_t ms;
	const char *setting; /* static: "down-after-milliseconds" */
	const char *brief;   /* static: "down-after" */
};
/* Returns false if this master has no automatic failover, or the setting is unknown. */
bool failure_timeout_of(const struct model *m, const struct group *g, struct failure_timeout *out);
/* Writes "5 s" or "1.5 s". Returns out. */
char *failure_timeout_text(const struct failure_timeout *p, char out[static UNITS_BYTES]);

/*
 * Expands {rhythm}, and {patience}, which is the name of the timeout setting; for problem_format.c.
 */
enum placeholder_result stalls_placeholder(const struct format_ctx *s, const struct problem *p,
					   const char *word, char *out, size_t size);

#endif
