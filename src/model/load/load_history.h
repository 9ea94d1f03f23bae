/*
 * Keeps a master's load history: main thread usage over the last two minutes, and the stalls of the
 * last 24 hours.
 */
#ifndef LOAD_LOAD_HISTORY_H
#define LOAD_LOAD_HISTORY_H

#include "model/load/load.h"

#define LOAD_POINTS_MAX      60
#define LOAD_NOW_MS          10000 /* the current load is averaged over this time */
#define LOAD_PERCENT_UNKNOWN (-1)

/*
 * One history sample: the main thread's load in an interval of length `ms`. busy, in_commands and
 * on_cpu are percentages of the interval, or LOAD_PERCENT_UNKNOWN.
 */
struct load_point {
	int32_t ms;
	int32_t late_ms; /* highest reply latency */
	int8_t busy, in_commands, on_cpu;
};

/* Lists the reasons why a server forked during a stall: X(enum value, name in recordings). */
#define STALL_FORKS(X)                                                                             \
	X(FORK_NONE, "none")                                                                       \
	X(FORK_SAVE, "save")                                                                       \
	X(FORK_REWRITE, "rewrite")                                                                 \
	X(FORK_RESYNC, "resync")                                                                   \
	X(FORK_OTHER, "other")

enum stall_fork {
#define X(id, name) id,
	STALL_FORKS(X)
#undef X
};

/*
 * The shortest stall that is recorded, if a fork or the master's slowness confirms it. Other stalls
 * are recorded from 1 s on.
 */
#define STALL_MIN_MS        200
#define STALLS_MAX          64
#define STALLS_RETENTION_MS 86400000

/* A stall, or a burst of stalls that are only seconds apart. */
struct past_stop {
	int64_t from_ms, until_ms;
	int64_t ms; /* duration of the longest stall */
	enum stall_fork fork;
	/* The command that caused the longest stall; "": unknown. */
	char command[COMMAND_NAME_BYTES];
};

struct load_past {
	struct load_point *points; /* oldest first; owned */
	size_t point_count;
	struct past_stop *stalls; /* oldest first; owned */
	size_t stall_count;
	int64_t first_ms; /* when redoubt began to record this node's stalls */
	/*
	 * The sample in progress. counted_ms is its start time, or 0 while the node is not a
	 * master. busy_ms, commands_ms and cpu_ms are the INFO counters at that time. late_ms is
	 * the highest reply latency since then.
	 */
	int64_t counted_ms, busy_ms, commands_ms, cpu_ms, late_ms;
	int64_t forks;
	/*
	 * The start time of the last stall that was copied from struct load, so that it is not
	 * added twice.
	 */
	int64_t copied_ms;
	/*
	 * The command that caused the stall at copied_ms was already known when the stall was
	 * copied.
	 */
	bool copied_with_command;
	/* --- hot shard detection; hot_shard.c sets the remaining members --- */
	int64_t hot_ms; /* when the master became a hot shard; 0: it is not one */
	/*
	 * The busiest slot, and its percentage of the master's command time; the percentage is 0 if
	 * no single slot stands out.
	 */
	int64_t hot_slot, hot_slot_percent;
	int64_t others_percent; /* the median busy percentage of the other masters */
};

void load_history_free(struct load_past *p);
/*
 * Updates the node's load history; call after slow_observe has processed obs. Returns the node if a
 * new sample was added, else NULL.
 */
struct node *load_history_observe(struct model *m, const struct observation *obs);
/*
 * Adds a stall to the history. A stall that starts at most 10 s after the previous entry ended is
 * merged into that entry.
 */
void load_history_add_stall(struct load_past *p, const struct past_stop *stall);
/*
 * Computes the node's average load over the last LOAD_NOW_MS. out->late_ms is the maximum instead
 * of the average. Returns false if there is no sample yet.
 */
bool load_history_current(const struct node *n, struct load_point *out);
/* Returns the event loop's busy percentage if the server reports it, else the CPU percentage. */
int load_point_busy(const struct load_point *p);

#endif
