/*
 * Measures how a master spends its time, from the deltas of its INFO counters and the latency of
 * its replies. slow.h evaluates the measurements.
 *
 * Before Redis 7.2, queued replies stand in for a counter of saturation. A reply is queued if it
 * takes 2 ms more than twice the usual time while another server needs half as long. A busy master
 * is then sampled five times as often, if the interval is at most 1.5 s; --once does not use this.
 */
#ifndef LOAD_LOAD_H
#define LOAD_LOAD_H

#include "model/load/slow_log_facts.h"
#include "model/model.h"

/*
 * Lists the INFO counters that measure load. Each row is X(enum value, name in recordings).
 * Counters that end in _MS are milliseconds of the server's main thread.
 */
#define LOAD_COUNTERS(X)                                                                           \
	X(LOAD_BUSY_MS, "busy")            /* event loop time; Redis 7.2+ */                       \
	X(LOAD_COMMANDS_MS, "in commands") /* 7.2+; else from commandstats */                      \
	X(LOAD_CPU_MS, "on a cpu")         /* CPU time; Redis 6.2+ */                              \
	X(LOAD_COMMANDS, "commands")                                                               \
	X(LOAD_CONNECTIONS, "connections")                                                         \
	X(LOAD_FORKS, "forks")                                                                     \
	X(LOAD_LATE_FSYNCS, "late fsyncs")                                                         \
	X(LOAD_EVICTED, "evicted")                                                                 \
	X(LOAD_EXPIRED, "expired")                                                                 \
	X(LOAD_EXPIRY_MS, "in expiry")                                                             \
	X(LOAD_SENT_BYTES, "sent") /* deltas exclude bytes sent to replicas */                     \
	X(LOAD_STREAM_BYTES, "replicated")

enum load_counter {
#define X(id, name) id,
	LOAD_COUNTERS(X)
#undef X
	    LOAD_COUNTER_COUNT
};

/* The upper bound of every load measurement. It prevents overflow in sums and products. */
#define LOAD_FIGURE_MAX (INT64_C(1) << 40)

/*
 * The load measurements of one interval (a "span") between two INFO replies, usually about two
 * seconds long. A stall ends the interval early. The struct can also hold the sum of several
 * intervals.
 */
struct load_span {
	int64_t from_ms, ms;
	/* Increase of each INFO counter in the interval; 0 if the server lacks the counter. */
	int64_t deltas[LOAD_COUNTER_COUNT];
	int64_t late_ms; /* highest reply latency, minus the link's base round-trip time */
	int64_t mean_late_ms;
	/*
	 * replies counts the INFO replies in the interval. queued counts those that waited behind
	 * other clients' commands (only before Redis 7.2).
	 */
	int64_t replies, queued;
	int64_t fork_ms;
	int64_t swapped_bytes; /* used memory that is not resident; 0: negligible */
	bool overdue; /* two INFO requests in a row timed out, though the server ran in between */
	bool has_aof; /* the master has AOF enabled */
	bool io_threads; /* I/O threads are active; the main thread spins while waiting for them */
	/* redoubt monitors more than LOAD_MANY_NODES nodes, so its own work may delay replies. */
	bool has_many_nodes;
	bool syncs;           /* the master is serving a full resync */
	bool above_maxmemory; /* memory use has exceeded maxmemory for 250 ms or more */
	/* A fork stalled the master for 200 ms or more; set only from 100 MB of used memory. */
	bool fork_stalled;
	/* A single command, named in `command`, blocked clients for a second or more. */
	bool command_stalled;
	/*
	 * The figures of the costliest command, from INFO commandstats. Within a period of
	 * measured_ms, it was called `calls` times and ran for command_ms. All are 0 if
	 * commandstats were not requested.
	 */
	int64_t measured_ms, command_ms, calls;
	char command[COMMAND_NAME_BYTES];
};

/* The last stall: a reply that was delayed by a second or more. */
struct load_stop {
	int64_t from_ms, ms; /* start and duration of the stall; 0: no stall yet */
	bool is_open;        /* redoubt is waiting for commandstats to show the cause */
	bool is_logged;      /* the stall's event has been logged, or no event is needed */
	/* The command that ran for most of the stall; "": unknown. */
	char command[COMMAND_NAME_BYTES];
};

/*
 * The calls and the time of one command in one interval. In a list, each interval starts with a
 * header row, which has an empty name and holds the interval's end (until_ms) and length (ms).
 */
struct command_use {
	char name[COMMAND_NAME_BYTES];
	int64_t until_ms, ms;
	int64_t calls, us, refused, failed;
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
	enum server_error refused; /* the server's error reply; ERROR_NONE if there was none */
	bool is_due;
};

/* Additional load data, allocated only for a master that may be slow or is on screen. */
struct load_detail {
	int64_t needed_ms; /* when this struct was last used; it is freed 10 min later */
	/*
	 * Command history: `recent` covers the last 10 s; `past` covers the last 10 min, for the
	 * costliest commands only.
	 */
	struct command_uses recent, past;
	struct load_log slow_log, large_replies;
	/* Why the master is slow; quoted in the event that is logged when the slowness ends. */
	char cause[WITH_ADDRESSES(1, 96)];
};

/* Statistics on a series of INFO replies that were probably delayed by fsync. */
struct fsync_waits {
	int64_t from_ms; /* when the series of late replies began; 0: no series */
	int64_t replies, late_replies, prompt_in_a_row;
	/*
	 * Reply delays in the series: the sum over the late replies, the shortest delay, and the
	 * longest.
	 */
	int64_t sum_ms, min_ms, max_ms;
	bool is_reported;
};

#define LOAD_SPANS_MAX 8
/* If redoubt monitors more nodes than this, its own work can make replies look late. */
#define LOAD_MANY_NODES 100
/*
 * A reply that is delayed this long ends the current measurement interval early, so that the
 * interval's counters show the cause of the delay.
 */
#define LOAD_HELD_MS  850
#define LOAD_STALL_MS 1000
/* Below this many commands per second, a late reply is not attributed to queueing. */
#define LOAD_MANY_COMMANDS 10000

struct load {
	char run_id[ID_BYTES];
	int64_t first_ms;
	/*
	 * counts holds the INFO counters at the start of the current measurement interval.
	 * counted_ms is the time of that start.
	 */
	int64_t counts[LOAD_COUNTER_COUNT], counted_ms;
	int64_t late_ms, late_sum_ms, replies, queued;
	bool overdue;
	int64_t
	    unanswered_ms; /* send time of a request that timed out, if no reply has come since */
	/* Number of consecutive INFO timeouts, and the time of the last one. */
	int64_t timeouts, timeout_ms;
	/*
	 * quickest_ms is the lowest round-trip time in the five-minute window that began at
	 * quickest_from_ms. was_quickest_ms is the lowest in the window before.
	 */
	int64_t quickest_ms, was_quickest_ms, quickest_from_ms;
	/*
	 * The current series of late replies: delayed_ms is when it began, and delay_ms is its
	 * lowest round-trip time. Both are 0 if the last reply was not late.
	 */
	int64_t delayed_ms, delay_ms;
	/*
	 * delayed_replies counts the consecutive late replies. even_replies counts those whose
	 * round-trip time is close to the lowest one (delay_ms).
	 */
	int64_t delayed_replies, even_replies;
	struct fsync_waits fsyncs;
	/* The latest measurement intervals, starting with the first one that looked slow; owned. */
	struct load_span *spans;
	size_t span_count;
	bool needs_evaluation; /* the last measurement interval has not been evaluated yet */
	/*
	 * The last reply to INFO commandstats; owned. Commands with negligible time are omitted
	 * unless commands_whole is true.
	 */
	struct command_stat *commands;
	size_t command_count;
	bool commands_whole;
	int64_t commands_ms; /* when the last commandstats reply arrived; 0: none yet */
	int64_t polled_ms;   /* time of the last reply or error to INFO commandstats */
	bool commands_due;
	bool was_refused; /* redoubt itself got an error since the last commandstats reply */
	int64_t flush_calls, flushed_ms; /* FLUSHALL and FLUSHDB; when that count last changed */
	/* Between the last two commandstats replies, a command averaged 10 ms or more per call. */
	bool had_long_calls;
	/* Scripts were the costliest command between the last two commandstats replies. */
	bool had_scripts;
	struct load_stop stall;
	struct load_detail *detail; /* command history and slow log; owned; NULL until needed */
	/* --- whether the master is slow; slow_events.c sets the remaining members --- */
	int64_t slow_ms; /* when the master became slow; 0: it is not slow */
	/*
	 * The slow log shows when the slowness began, so slow_ms is exact even if it is earlier
	 * than the first poll.
	 */
	bool begin_is_logged;
	int64_t stalled_ms;   /* end time of a single stall that is being reported; else 0 */
	int64_t confirmed_ms; /* when the measurements last showed the master to be slow */
	int64_t longest_ms;   /* duration of the longest stall since the master became slow */
	/*
	 * The measurements that redoubt reports: those that show the slowness, or else the last
	 * interval.
	 */
	struct load_span reported;
};

void load_free(struct load *l);
/* Records the outcome (reply or timeout) of any request to n. Call before the reply is applied. */
void load_observe_reply(const struct model *m, const struct observation *obs, struct node *n);
/* Updates the measurements from the INFO reply that was just applied. */
void load_observe_info(const struct model *m, const struct observation *obs, struct node *n);
/* Removes the `count` oldest measurement intervals from l->spans. */
void load_drop_spans(struct load *l, size_t count);
/*
 * Returns the measurement interval that has just ended, if it has not been evaluated yet; else
 * NULL. The caller can still add commandstats to it.
 */
struct load_span *load_pending_span(const struct load *l);
/* Returns the length and the counters of the span in progress. n->load must not be NULL. */
struct load_span load_open_span(const struct node *n);
/*
 * True if the slow log shows the master to be slow, but no INFO counter deltas exist yet. The first
 * measurement interval is then shortened.
 */
bool load_lacks_counters(const struct load *l);
/*
 * Returns how long the main thread was busy in the interval s. This is the event loop time if the
 * server reports it, else the larger of command time and CPU time.
 */
int64_t load_busy_ms(const struct load_span *s);
/* Returns the link's base round-trip time: the lowest of the last five to ten minutes. */
int64_t load_base_rtt_ms(const struct load *l);
/* Clamps a figure to 0..LOAD_FIGURE_MAX. */
int64_t load_clamp(int64_t figure);
/* Returns l->detail, allocating it if needed, and postpones freeing it for ten minutes. */
struct load_detail *load_obtain_detail(struct load *l, int64_t now_ms);

#endif
