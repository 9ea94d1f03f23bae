/*
 * Summarizes where a master's time goes, for the screen and the outputs: the causes of slowness,
 * the causes that are ruled out, and the commands.
 */
#ifndef LOAD_SLOW_CAUSES_H
#define LOAD_SLOW_CAUSES_H

#include "analysis/load/slow.h"

#define SLOW_CAUSES_MAX 12

struct slow_causes {
	/*
	 * The causes of slowness: the main one first, then the others by decreasing share of the
	 * master's time. An unknown share counts as 0. slow_survives_failover tells whether a cause
	 * persists after a failover.
	 */
	struct problem items[SLOW_CAUSES_MAX];
	size_t count;
	/* The master is slow; if false, the causes are only warnings or informational. */
	bool is_slow;
	/* It is not slow, but has such a fact (server_facts.h), which must not be called fine. */
	bool shows_evictions, shows_connections;
	/*
	 * A client's average wait, and the longest stall; both are FACT_UNKNOWN if the master is
	 * not slow.
	 */
	int64_t mean_wait_ms, longest_stall_ms;
};
void slow_causes_of(const struct model *m, const struct node *n, int64_t now_ms,
		    struct slow_causes *out);
/* Returns the group's master if it is slow, and stores at least one cause in *out; else NULL. */
const struct node *slow_master_of(const struct model *m, const struct group *g, int64_t now_ms,
				  struct slow_causes *out);
/* True if the cause would persist on a new master. */
bool slow_survives_failover(enum problem_kind kind);
/* Writes a cause in a few words, to follow "because of": "KEYS by report", "its disk". */
void slow_cause_name(const struct format_ctx *s, const struct problem *p, char *out, size_t size);
/*
 * Writes a cause with its figures: "KEYS by report (10.0.0.7:36866): 62 % of the time, up to 1.4 s
 * a call".
 */
void slow_cause_text(const struct format_ctx *s, const struct problem *p, char *out, size_t size);
/*
 * Lists the causes that measurements have ruled out: "network (<1 ms), saving, disk". Writes "" if
 * nothing was measured.
 */
void slow_ruled_out_text(const struct node *n, const struct slow_causes *causes, bool briefly,
			 char *out, size_t size);

/*
 * The fractions of time (0 to 1) that the main thread was busy, in commands, and on a CPU; negative
 * if unknown. They cover the period of slowness, or else the last measurement interval.
 */
struct slow_times {
	double busy, in_commands, on_cpu;
};
struct slow_times slow_times_of(const struct node *n);
/* Returns the current minimum round-trip time to n. n->load must not be NULL. */
int64_t slow_network_ms(const struct node *n);

struct command_row {
	char name[COMMAND_NAME_BYTES];
	double share; /* the command's fraction of the master's time, 0 to 1 */
	double per_second, each_ms;
	double refused_per_second, failed_per_second; /* only failed commands count as calls */
	/* Duration of the longest call in the slow log; 0: no entry in the measured period. */
	int64_t longest_us;
	/*
	 * Who sent the slow calls: a client's name or host, a count ("2 clients"), or "" if
	 * unknown.
	 */
	char client[SLOW_ADDR_BYTES];
	bool is_cause;
};
struct command_table {
	struct command_row rows[COMMAND_STATS_MAX]; /* the command with the most time first */
	size_t count;
	int64_t ms; /* length of the measured period; 0: none yet */
};
void slow_commands_of(const struct node *n, int64_t now_ms, struct command_table *out);
/*
 * The same without monitoring commands, unless they are costly or get errors. Commands with errors
 * follow the costly ones, so that a short list has both.
 */
void slow_client_commands_of(const struct node *n, int64_t now_ms, struct command_table *out);

#endif
