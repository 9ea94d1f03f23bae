/*
 * Measures how a master spends its time, from the deltas of its INFO counters and the latency of
 * its replies. slow.h evaluates the measurements.
 */
#ifndef LOAD_LOAD_H
#define LOAD_LOAD_H

#include "load/slow_log_facts.h"
#include "model/model.h"

/* X(id, its name in recordings). Times are milliseconds of the main thread. */
#define LOAD_COUNTERS(X)                                                                           \
	X(LOAD_BUSY_MS, "busy")            /* not waiting for events; 7.2+ */                      \
	X(LOAD_COMMANDS_MS, "in commands") /* 7.2+; else from commandstats */                      \
	X(LOAD_CPU_MS, "on a cpu")         /* 6.2+ */                                              \
	X(LOAD_COMMANDS, "commands")                                                               \
	X(LOAD_CONNECTIONS, "connections")                                                         \
	X(LOAD_FORKS, "forks")                                                                     \
	X(LOAD_LATE_FSYNCS, "late fsyncs")                                                         \
	X(LOAD_EVICTED, "evicted")                                                                 \
	X(LOAD_EXPIRED, "expired")                                                                 \
	X(LOAD_EXPIRY_MS, "in expiry")                                                             \
	X(LOAD_SENT_BYTES, "sent") /* spans exclude replication traffic */                         \
	X(LOAD_STREAM_BYTES, "replicated")

enum load_counter {
#define X(id, name) id,
	LOAD_COUNTERS(X)
#undef X
	    LOAD_COUNTER_COUNT
};

/* Upper bound of every figure in a span, which keeps sums and products from overflowing. */
#define LOAD_FIGURE_MAX (INT64_C(1) << 40)

/*
 * The measurements between two INFO replies, usually about two seconds apart. A stall ends a span
 * early. The struct can also hold the sum of several spans.
 */
struct load_span {
	int64_t from_ms, ms;
	int64_t grown[LOAD_COUNTER_COUNT]; /* counter deltas; 0 if the server lacks the counter */
	int64_t late_ms; /* highest reply latency, minus the link's base round-trip time */
	int64_t mean_late_ms;
	int64_t answers, queued; /* INFO replies; those that had to queue (before Redis 7.2) */
	int64_t fork_ms;
	int64_t swapped_bytes; /* used memory that is not resident; 0: negligible */
	bool overdue; /* two INFO requests in a row timed out, though the server ran in between */
	bool appends; /* AOF is enabled */
	bool io_threads; /* I/O threads are active; the main thread spins while waiting for them */
	bool crowded;    /* redoubt watches more than LOAD_MANY_NODES nodes */
	bool syncs;      /* a full resync is running */
	bool above_maxmemory; /* eviction has not kept up for a while */
	bool fork_stopped;    /* the fork of a large process took long */
	bool command_stopped; /* `command` blocked clients for a second or more */
	/*
	 * The command that took most of measured_ms according to commandstats. All 0 if
	 * commandstats were not requested.
	 */
	int64_t measured_ms, command_ms, calls;
	char command[COMMAND_NAME_BYTES];
};

/* The last stall: a reply that was delayed by a second or more. */
struct load_stop {
	int64_t from_ms, ms;              /* 0: there was none */
	bool is_open;                     /* waiting for commandstats to show the cause */
	bool is_told;                     /* the event was logged, or the stall needs none */
	char command[COMMAND_NAME_BYTES]; /* ran for most of the stall; "": unknown */
};

/*
 * The growth of one command's statistics in an interval. A row with an empty name is the header of
 * an interval, and holds its time.
 */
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

/* The last reply to SLOWLOG GET, or to COMMANDLOG GET for large replies. */
struct load_log {
	struct slow_call *calls; /* newest first; owned */
	size_t count;
	int64_t at_ms;             /* time of the reply or error; 0: none yet */
	enum server_error refused; /* ERROR_NONE: the request was not refused */
	bool is_due;
};

/* Details that are kept only for a master that shows signs of slowness or is displayed. */
struct load_detail {
	int64_t needed_ms;                /* when the details were last needed */
	struct command_uses recent, past; /* last 10 s; last 10 min of the costliest commands */
	struct load_log slow_log, large_replies;
	char cause[WITH_ADDRESSES(1, 96)]; /* of a slow master, for the event that ends it */
};

/* A run of replies that probably waited for an fsync; see fsync_waits.h. */
struct fsync_waits {
	int64_t from_ms; /* 0: there is none */
	int64_t answers, late_answers, prompt_in_a_row;
	int64_t sum_ms, least_ms, most_ms; /* delays of these replies */
	bool is_told;
};

#define LOAD_SPANS_MAX 8
/* With more nodes than this, redoubt's own work can delay replies. */
#define LOAD_MANY_NODES 100
/* A reply that is delayed this long ends its span, so that the span shows the cause. */
#define LOAD_HELD_MS  850
#define LOAD_STALL_MS 1000
/* Below this many commands per second, a late reply is not attributed to queueing. */
#define LOAD_MANY_COMMANDS 10000

struct load {
	char run_id[ID_BYTES];
	int64_t first_ms;
	/* The current span. */
	int64_t counts[LOAD_COUNTER_COUNT], counted_ms;
	int64_t late_ms, late_sum_ms, answers, queued;
	bool overdue;
	int64_t owed_ms; /* send time of a request that timed out, if no reply has come since */
	int64_t timeouts, timeout_ms; /* consecutive INFO timeouts; time of the last one */
	/* The lowest round-trip times of the current five-minute window and the previous one. */
	int64_t quickest_ms, was_quickest_ms, quickest_from_ms;
	/*
	 * Every reply since delayed_ms was late, and took at least delay_ms. 0: the last reply was
	 * not late.
	 */
	int64_t delayed_ms, delay_ms;
	int64_t delayed_answers, even_answers; /* since delayed_ms; those near delay_ms */
	struct fsync_waits fsyncs;
	/* The spans since the first one that looked slow; owned. */
	struct load_span *spans;
	size_t span_count;
	bool unjudged; /* the last span has not been evaluated yet */
	/*
	 * The last commandstats; owned. Commands with negligible time are omitted unless
	 * commands_whole is set.
	 */
	struct command_stat *commands;
	size_t command_count;
	bool commands_whole;
	int64_t commands_ms; /* time of these commandstats; 0: none */
	int64_t asked_ms;    /* time of the last reply or error to the request */
	bool commands_due;
	bool had_long_calls; /* between the last two commandstats */
	bool had_scripts;    /* in that time scripts took longer than any other command */
	struct load_stop stop;
	struct load_detail *detail; /* owned, or NULL */
	/* The result of the evaluation; set by slow_events.c. */
	int64_t slow_ms;       /* slow since this time; 0: not slow */
	bool begin_is_logged;  /* slow_ms is the real start, and may be before first_ms */
	int64_t stopped_ms;    /* if `told` is a single stall, its end; else 0 */
	int64_t confirmed_ms;  /* when `told` last confirmed the slowness */
	int64_t longest_ms;    /* the longest stall since slow_ms */
	struct load_span told; /* the evidence of slowness; else the last span */
};

void load_free(struct load *l);
/* Records the outcome (reply or timeout) of any request to n. Call before the reply is applied. */
void load_observe_reply(const struct model *m, const struct observation *obs, struct node *n);
/* Updates the measurements from the INFO reply that was just applied. */
void load_observe_info(const struct model *m, const struct observation *obs, struct node *n);
/* Forgets the oldest spans. */
void load_drop_spans(struct load *l, size_t count);
/*
 * Returns the span that has just ended and has not been evaluated, so that commandstats can still
 * be added; else NULL.
 */
struct load_span *load_pending_span(const struct load *l);
/*
 * True if the slow log has shown the master to be slow before any span has ended. The first span
 * may then be shorter.
 */
bool load_lacks_counters(const struct load *l);
/*
 * Returns the span's busy time: the event loop time if the server reports it, else the larger of
 * command time and CPU time.
 */
int64_t load_busy_ms(const struct load_span *s);
/* Returns the link's base round-trip time: the lowest of the last five to ten minutes. */
int64_t load_base_rtt_ms(const struct load *l);
/* Clamps a figure to 0..LOAD_FIGURE_MAX. */
int64_t load_clamp(int64_t figure);
/* Returns l->detail, allocating it if needed, and keeps it for ten more minutes. */
struct load_detail *load_obtain_detail(struct load *l, int64_t now_ms);

#endif
