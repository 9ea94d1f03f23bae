/* What a master spends its time on: differences of its counters, and how late it answers. slow.h judges them. */
#ifndef MODEL_LOAD_H
#define MODEL_LOAD_H

#include "facts/load_facts.h"
#include "model/model.h"

/* X(id, its name in recordings). Times are milliseconds of the main thread. */
#define LOAD_COUNTERS(X)                                                                           \
	X(LOAD_BUSY_MS, "busy")            /* outside the wait for events; 7.2+ */                 \
	X(LOAD_COMMANDS_MS, "in commands") /* 7.2+; in a span else by commandstats */              \
	X(LOAD_CPU_MS, "on a cpu")         /* 6.2+ */                                              \
	X(LOAD_COMMANDS, "commands")                                                               \
	X(LOAD_CONNECTIONS, "connections")                                                         \
	X(LOAD_FORKS, "forks")                                                                     \
	X(LOAD_LATE_FSYNCS, "late fsyncs")                                                         \
	X(LOAD_EVICTED, "evicted")                                                                 \
	X(LOAD_EXPIRED, "expired")                                                                 \
	X(LOAD_EXPIRY_MS, "in expiry")                                                             \
	X(LOAD_SENT_BYTES, "sent") /* in a span without what went to replicas */                   \
	X(LOAD_STREAM_BYTES, "replicated")

enum load_counter {
#define X(id, name) id,
	LOAD_COUNTERS(X)
#undef X
	    LOAD_COUNTER_COUNT
};

/* No figure of a span is larger, so they can be added and multiplied. */
#define LOAD_FIGURE_MAX (INT64_C(1) << 40)

/* The time between two INFOs that are about two seconds or more apart, or up to the end of a stop; or the sum of several. */
struct load_span {
	int64_t from_ms, ms;
	int64_t grown[LOAD_COUNTER_COUNT]; /* 0 where the server does not count it */
	int64_t late_ms;                   /* the latest answer, beyond the link's usual time */
	int64_t mean_late_ms;
	int64_t answers,
	    queued; /* to INFO; those that waited behind other work, before Redis 7.2 */
	int64_t fork_ms;
	int64_t swapped_bytes; /* of its memory, what is not resident; 0: little */
	bool overdue;          /* two INFOs in a row timed out: it woke between them */
	bool appends;          /* it has an append-only file */
	bool io_threads;       /* the main thread spins while it waits for them */
	bool crowded;          /* there are more than LOAD_MANY_NODES */
	bool syncs;            /* a replica takes a full copy */
	bool above_maxmemory;  /* for a while: it cannot evict as fast as it must */
	bool fork_stopped;     /* a fork of a large process was long */
	bool command_stopped;  /* the command held clients up for a second or more */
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

/* What a command grew by. A row without a name heads those of one stretch of time, and has that time. */
struct command_use {
	char name[COMMAND_NAME_BYTES];
	int64_t until_ms, ms;
	int64_t calls, us;
};

#define LOAD_USES_MAX 400
struct command_uses {
	struct command_use *items; /* oldest first; owned */
	size_t count;
};

/* The last answer to SLOWLOG GET, or to COMMANDLOG GET of large replies. */
struct load_log {
	struct slow_call *calls; /* newest first; owned */
	size_t count;
	int64_t at_ms;             /* of the answer or the refusal; 0: there was none */
	enum server_error refused; /* ERROR_NONE: it was not */
	bool is_due;
};

/* What is kept only of a master that shows signs, or that somebody looks at. */
struct load_detail {
	int64_t needed_ms;                /* for the last time */
	struct command_uses recent, past; /* ten seconds; ten minutes of the larger ones */
	struct load_log slow_log, large_replies;
	char cause[96]; /* of a slow master, for the event that ends it */
};

/* A run of answers that likely waited for an fsync: load_fsyncs.h. */
struct fsync_waits {
	int64_t from_ms; /* 0: there is none */
	int64_t answers, late_answers, prompt_in_a_row;
	int64_t sum_ms, least_ms, most_ms; /* by which they were late */
	bool is_told;
};

#define LOAD_SPANS_MAX 8
/* Beyond so many nodes redoubt's own work can make answers late. */
#define LOAD_MANY_NODES 100
/* An answer that is so late ends its span, so that the span shows what held it up. */
#define LOAD_HELD_MS 850
#define LOAD_STOP_MS 1000
/* With fewer commands a second, an answer is not taken to have waited behind them. */
#define LOAD_MANY_COMMANDS 10000

struct load {
	char run_id[ID_BYTES];
	int64_t first_ms;
	/* The span that runs. */
	int64_t counts[LOAD_COUNTER_COUNT], counted_ms;
	int64_t late_ms, late_sum_ms, answers, queued;
	bool overdue;
	int64_t owed_ms; /* a question that was sent then has timed out, and nothing came since */
	int64_t timeouts, timeout_ms; /* of INFO in a row; when the last one was */
	/* The quickest answer of these five minutes and of those before. */
	int64_t quickest_ms, was_quickest_ms, quickest_from_ms;
	/* Each answer since then was late, and none took less than delay_ms; 0: the last one was not late. */
	int64_t delayed_ms, delay_ms;
	int64_t delayed_answers, even_answers; /* since then; those that took about delay_ms */
	struct fsync_waits fsyncs;
	/* From the first span that looked slow on; owned. */
	struct load_span *spans;
	size_t span_count;
	bool unjudged; /* the last one */
	/* The last commandstats; owned. Unless they are whole, without commands that have hardly taken any time. */
	struct command_stat *commands;
	size_t command_count;
	bool commands_whole;
	int64_t commands_ms; /* 0: there are none */
	int64_t asked_ms;    /* they came, or were refused */
	bool commands_due;
	bool had_long_calls; /* between the last two */
	bool had_scripts;    /* ... they took more time than any other command */
	struct load_stop stop;
	struct load_detail *detail; /* owned, or NULL */
	/* The verdict: slow_events.c. */
	int64_t slow_ms;       /* since then; 0: it is not slow */
	bool begin_is_logged;  /* slow_ms is known, though it may be before first_ms */
	int64_t stopped_ms;    /* `told` is a single stop that ended then; 0: it is not */
	int64_t confirmed_ms;  /* by `told` */
	int64_t longest_ms;    /* stop since slow_ms */
	struct load_span told; /* what makes it slow; else the last span */
};

void load_free(struct load *l);
/* Takes in what any question to n came to, before the answer is applied. */
void load_answer(const struct model *m, const struct observation *obs, struct node *n);
/* Takes in the INFO that was just applied. */
void load_info(const struct model *m, const struct observation *obs, struct node *n);
/* Forgets the oldest spans. */
void load_drop_spans(struct load *l, size_t count);
/* Returns the span that has just ended and waits for what its commands were; else NULL. */
struct load_span *load_open_span(const struct load *l);
/* The slow log has shown that the master is slow, and no span has ended yet: the first one may be short. */
bool load_lacks_counters(const struct load *l);
/* By the clock where the server tells that, else the larger of the times in commands and on a CPU. */
int64_t load_busy_ms(const struct load_span *s);
/* The usual time of a question and its answer. */
int64_t load_way_ms(const struct load *l);
/* Cuts a figure to what a span may have. */
int64_t load_bounded(int64_t figure);
/* Makes the detail where there is none, and keeps it for ten more minutes. */
struct load_detail *load_need_detail(struct load *l, int64_t now_ms);

#endif
