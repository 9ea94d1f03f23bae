/*
 * Keeps a master's load history: main thread usage over the last two minutes, and the stalls of the
 * last 24 hours.
 */
#ifndef LOAD_LOAD_HISTORY_H
#define LOAD_LOAD_HISTORY_H

#include "load/load.h"

#define LOAD_POINTS_MAX      60
#define LOAD_NOW_MS          10000 /* the current load is averaged over this time */
#define LOAD_PERCENT_UNKNOWN (-1)

/* One span of load.h. The shares are percentages of `ms`, or LOAD_PERCENT_UNKNOWN. */
struct load_point {
	int32_t ms;
	int32_t late_ms; /* highest reply latency */
	int8_t busy, in_commands, on_cpu;
};

/* X(id, its name in recordings): why the server forked during a stall. */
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

#define STALL_MIN_MS        200 /* if a fork or a slow master confirms the stall; else 1 s */
#define STALLS_MAX          64
#define STALLS_RETENTION_MS 86400000

/* A stall, or a burst of stalls that are only seconds apart. */
struct past_stop {
	int64_t from_ms, until_ms;
	int64_t ms; /* duration of the longest stall */
	enum stall_fork fork;
	char command[COMMAND_NAME_BYTES]; /* cause of the longest stall; "": unknown */
};

struct load_past {
	struct load_point *points; /* oldest first; owned */
	size_t point_count;
	struct past_stop *stops; /* oldest first; owned */
	size_t stop_count;
	int64_t first_ms; /* stalls are recorded since this time */
	/* The current span. counted_ms is 0 while the node is not a master. */
	int64_t counted_ms, busy_ms, commands_ms, cpu_ms, late_ms;
	int64_t forks;
	/*
	 * The start of the last stall copied from load.h, and whether its command was known then.
	 */
	int64_t taken_ms;
	bool taken_named;
	/* Set by hot_shard.c. */
	int64_t hot_ms;                     /* hot since this time; 0: not hot */
	int64_t hot_slot, hot_slot_percent; /* percent 0: no single slot is known */
	int64_t others_percent;             /* the median of the other masters' busy time */
};

void load_history_free(struct load_past *p);
/*
 * Updates the history after load.h has processed the observation. Returns the node if a span has
 * just ended, else NULL.
 */
struct node *load_history_observe(struct model *m, const struct observation *obs);
/* Adds a stall, or merges it into the last burst if that ended at most 10 s earlier. */
void load_history_add_stall(struct load_past *p, const struct past_stop *stop);
/* Averages the last LOAD_NOW_MS; late_ms is the maximum. Returns false if no span has ended yet. */
bool load_history_current(const struct node *n, struct load_point *out);
/* Returns the event loop's busy percentage if the server reports it, else the CPU percentage. */
int load_point_busy(const struct load_point *p);

#endif
