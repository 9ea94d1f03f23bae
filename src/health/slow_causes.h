/* All that is known of where a master's time goes, for the screen and the outputs: its causes, what is not one, and its
 * commands. */
#ifndef HEALTH_SLOW_CAUSES_H
#define HEALTH_SLOW_CAUSES_H

#include "health/slow.h"

#define SLOW_CAUSES_MAX 12

struct slow_causes {
	/* By `share`, which is 0 where it is not known. Each one's row says whether it follows a failover. */
	struct problem items[SLOW_CAUSES_MAX];
	size_t count;
	bool is_slow; /* else the causes are only warnings, or worth knowing */
	int64_t mean_wait_ms, longest_stop_ms; /* FACT_UNKNOWN unless it is slow */
};
void slow_causes_of(const struct model *m, const struct node *n, int64_t now_ms,
		    struct slow_causes *out);
/* Returns the master of a set if it is slow, with one cause or more; else NULL. */
const struct node *slow_master_of(const struct model *m, const struct group *g, int64_t now_ms,
				  struct slow_causes *out);
/* True if the cause goes on at a new master. */
bool slow_follows(enum problem_kind kind);
/* Writes a cause in a few words, to follow "because of": "KEYS by report", "its disk". */
void slow_cause_name(const struct speech *s, const struct problem *p, char *out, size_t size);
/* The same with its figures: "KEYS by report (10.0.0.7:36866): 62 % of the time, up to 1.4 s a call". */
void slow_cause_words(const struct speech *s, const struct problem *p, char *out, size_t size);
/* Writes what was measured and is not a cause: "network (<1 ms), saving, disk"; "": nothing was measured. */
void slow_not_causes(const struct node *n, const struct slow_causes *causes, bool briefly,
		     char *out, size_t size);

/* The main thread's three times in the last span, or in those that make it slow: parts of 1; negative: not known. */
struct slow_times {
	double busy, in_commands, on_cpu;
};
struct slow_times slow_times_of(const struct node *n);
/* The least that an answer of n takes at present; n has a load. */
int64_t slow_network_ms(const struct node *n);

struct command_row {
	char name[COMMAND_NAME_BYTES];
	double share; /* of the time, a part of 1 */
	double per_second, each_ms;
	int64_t longest_us;           /* by the slow log; 0: it has no call of that time */
	char client[SLOW_ADDR_BYTES]; /* "report", "2 clients", or "" */
	bool is_cause;
};
struct command_table {
	struct command_row rows[COMMAND_STATS_MAX]; /* by share */
	size_t count;
	int64_t ms; /* that were measured; 0: none yet */
};
void slow_commands_of(const struct node *n, int64_t now_ms, struct command_table *out);

#endif
