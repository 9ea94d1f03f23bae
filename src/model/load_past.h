/* The past of a master's load: its main thread over the last two minutes, and its stops of the last 24 hours. */
#ifndef MODEL_LOAD_PAST_H
#define MODEL_LOAD_PAST_H

#include "model/load.h"

#define LOAD_POINTS_MAX     60
#define LOAD_NOW_MS         10000 /* what "now" is an average of */
#define LOAD_PERCENT_UNTOLD (-1)

/* One span of load.h. The shares are percent of its time, or LOAD_PERCENT_UNTOLD. */
struct load_point {
	int32_t ms;
	int32_t late_ms; /* the latest answer */
	int8_t busy, in_commands, on_cpu;
};

/* X(id, its name in recordings): why the server forked during a stop. */
#define STOP_FORKS(X)                                                                              \
	X(FORK_NONE, "none")                                                                       \
	X(FORK_SAVE, "save")                                                                       \
	X(FORK_REWRITE, "rewrite")                                                                 \
	X(FORK_RESYNC, "resync")                                                                   \
	X(FORK_OTHER, "other")

enum stop_fork {
#define X(id, name) id,
	STOP_FORKS(X)
#undef X
};

#define STOP_LEAST_MS                                                                              \
	200 /* where a fork's counter or the verdict SLOW bears it out; else a second */
#define STOPS_MAX     64
#define STOPS_KEPT_MS 86400000

/* A stop, or a burst of them that followed each other within seconds. */
struct past_stop {
	int64_t from_ms, until_ms;
	int64_t ms; /* of the longest */
	enum stop_fork fork;
	char command[COMMAND_NAME_BYTES]; /* of the longest; "": none is known */
};

struct load_past {
	struct load_point *points; /* oldest first; owned */
	size_t point_count;
	struct past_stop *stops; /* oldest first; owned */
	size_t stop_count;
	int64_t first_ms; /* stops are known from then on */
	/* The span that runs; counted_ms is 0 while the node is no master. */
	int64_t counted_ms, busy_ms, commands_ms, cpu_ms, late_ms;
	int64_t forks;
	/* The last stop of load.h that was taken, and whether its command was known then. */
	int64_t taken_ms;
	bool taken_named;
	/* The verdict of hot_shard.c. */
	int64_t hot_ms;                     /* since then; 0: the shard is not hot */
	int64_t hot_slot, hot_slot_percent; /* percent 0: no single slot is known */
	int64_t others_percent;             /* the median of the other masters' busy time */
};

void load_past_free(struct load_past *p);
/* Takes in what load.h has learnt from the observation. Returns the node if that ended a span, else NULL. */
struct node *load_past_note(struct model *m, const struct observation *obs);
/* Adds it to the last burst, if it is near that. */
void load_past_add_stop(struct load_past *p, const struct past_stop *stop);
/* Averages the last LOAD_NOW_MS; late_ms is the latest answer. False: no span has ended yet. */
bool load_past_now(const struct node *n, struct load_point *out);
/* Returns the busy share by the clock where the server tells that, else the share on a CPU. */
int load_point_busy(const struct load_point *p);

#endif
