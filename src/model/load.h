/* What a master spends its time on: differences of its counters, and how late it answers. slow.h judges them. */
#ifndef MODEL_LOAD_H
#define MODEL_LOAD_H

#include "model/model.h"

/* X(id, its name in recordings). Times are milliseconds of the main thread. */
#define LOAD_COUNTERS(X)                                                                           \
	X(LOAD_BUSY_MS, "busy")            /* outside the wait for events; 7.2+ */                 \
	X(LOAD_COMMANDS_MS, "in commands") /* 7.2+ */                                              \
	X(LOAD_CPU_MS, "on a cpu")         /* 6.2+ */                                              \
	X(LOAD_COMMANDS, "commands")                                                               \
	X(LOAD_CONNECTIONS, "connections")                                                         \
	X(LOAD_FORKS, "forks")                                                                     \
	X(LOAD_LATE_FSYNCS, "late fsyncs")                                                         \
	X(LOAD_EVICTED, "evicted")                                                                 \
	X(LOAD_EXPIRED, "expired")                                                                 \
	X(LOAD_EXPIRY_MS, "in expiry")

enum load_counter {
#define X(id, name) id,
	LOAD_COUNTERS(X)
#undef X
	    LOAD_COUNTER_COUNT
};

/* No figure of a span is larger, so they can be added and multiplied. */
#define LOAD_FIGURE_MAX (INT64_C(1) << 40)

/* The time between two INFOs that are about two seconds or more apart; or the sum of several. */
struct load_span {
	int64_t from_ms, ms;
	int64_t grown[LOAD_COUNTER_COUNT]; /* 0 where the server does not count it */
	int64_t late_ms;                   /* the latest answer, beyond the link's usual time */
	int64_t fork_ms;
	bool overdue;    /* two INFOs in a row timed out: it woke between them */
	bool appends;    /* it has an append-only file */
	bool io_threads; /* the main thread spins while it waits for them */
	bool crowded;    /* there are more than LOAD_MANY_NODES */
	/* By commandstats, the command that took most of measured_ms; 0: they were not asked for. */
	int64_t measured_ms, command_ms, calls;
	char command[COMMAND_NAME_BYTES];
};

/* The last time that the server kept an answer back for a second or more. */
struct load_stop {
	int64_t from_ms, ms;              /* 0: there was none */
	bool is_open;                     /* commandstats are still to tell what it did */
	bool is_told;                     /* or not worth an event */
	char command[COMMAND_NAME_BYTES]; /* that ran for most of it; "": none is known */
};

#define LOAD_SPANS_MAX 8
/* Beyond so many nodes redoubt's own work can make answers late. */
#define LOAD_MANY_NODES 100

struct load {
	char run_id[ID_BYTES];
	int64_t first_ms;
	/* The span that runs. */
	int64_t counts[LOAD_COUNTER_COUNT], counted_ms;
	int64_t late_ms;
	bool overdue;
	int64_t owed_ms; /* a question that was sent then has timed out, and nothing came since */
	int64_t timeouts, timeout_ms; /* of INFO in a row; when the last one was */
	/* The quickest answer of these five minutes and of those before. */
	int64_t quickest_ms, was_quickest_ms, quickest_from_ms;
	/* From the first span that looked slow on; owned. */
	struct load_span *spans;
	size_t span_count;
	bool unjudged; /* the last one */
	/* The last commandstats, without commands that have hardly taken any time; owned. */
	struct command_stat *commands;
	size_t command_count;
	int64_t commands_ms; /* 0: there are none */
	int64_t asked_ms;    /* they came, or were refused */
	bool commands_due;
	bool had_long_calls; /* between the last two */
	struct load_stop stop;
	/* The verdict: slow_events.c. */
	int64_t slow_ms;      /* since then; 0: it is not slow */
	int64_t confirmed_ms; /* by `told` */
	struct load_span told;
};

void load_free(struct load *l);
/* Takes in what any question to n came to, before the answer is applied. */
void load_answer(const struct model *m, const struct observation *obs, struct node *n);
/* Takes in the INFO that was just applied. */
void load_info(const struct model *m, const struct observation *obs, struct node *n);
void load_commands(const struct model *m, const struct observation *obs, struct node *n);
/* Forgets the oldest spans. */
void load_drop_spans(struct load *l, size_t count);
/* By the clock where the server tells that, else on a CPU. */
int64_t load_busy_ms(const struct load_span *s);

#endif
