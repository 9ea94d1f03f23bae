/*
 * Analyses the stalls of the last 24 hours: the longest one, compared with the timeout after which
 * a master is replaced, and whether they are periodic.
 */
#ifndef LOAD_STALLS_H
#define LOAD_STALLS_H

#include "base/units.h"
#include "analysis/health/problem_format.h"
#include "model/load/load_history.h"

#define STALL_TEXT_BYTES 120

/* Returns the longest stall of any member of the group, and sets *member to that node. */
const struct past_stop *stalls_longest_in_group(const struct model *m, const struct group *g,
						const struct node **member);
/*
 * Writes the cause of a stall as a suffix for a sentence: " with KEYS" or " at a save"; "" if the
 * cause is unknown. Returns out.
 */
char *stall_cause_text(const struct past_stop *stall, char out[static STALL_TEXT_BYTES]);
/*
 * Describes when n's stalls recur: "every 10 minutes", "at the save", or both. Writes "" and
 * returns false if the latest stalls show no pattern.
 */
bool stalls_period_text(const struct model *m, const struct node *n, char *out, size_t size);

/* How long a master may stall before it is replaced. */
struct failure_timeout {
	int64_t ms;
	const char *setting; /* the setting's name, such as "down-after-milliseconds"; static */
	const char *brief;   /* the setting's short name, such as "down-after"; static */
};
/*
 * Finds how long the group's master may stall before it is replaced. Returns false if the master
 * has no automatic failover, or if the timeout is unknown.
 */
bool failure_timeout_of(const struct model *m, const struct group *g, struct failure_timeout *out);
/* Formats the timeout: "5 s" or "1.5 s". Returns out. */
char *failure_timeout_text(const struct failure_timeout *p, char out[static UNITS_BYTES]);

/*
 * Expands two template placeholders for problem_format.c: {rhythm} is when the stalls recur, and
 * {patience} is the name of the failure timeout setting.
 */
enum placeholder_result stalls_placeholder(const struct format_ctx *s, const struct problem *p,
					   const char *word, char *out, size_t size);

#endif
