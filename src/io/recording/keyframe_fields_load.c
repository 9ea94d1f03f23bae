/* The key frame fields for a master's load. */
#include "model/load/load.h"
#include "io/recording/keyframe_fields.h"

#define FIGURE(s, m)            INT(s, m, 0, LOAD_FIGURE_MAX)
#define FIGURE_AS(stored, s, m) INT_AS(stored, s, m, 0, LOAD_FIGURE_MAX)
#define COUNTER(s, m, id, title, max)                                                              \
	{.name = (title),                                                                          \
	 .members = #m,                                                                            \
	 .type = STATE_INT,                                                                        \
	 .offset = offsetof(struct s, m) + (id) * sizeof(int64_t),                                 \
	 .size = sizeof(int64_t),                                                                  \
	 .high = (max)},

#define RATE_FACT(m, id, title)                                                                    \
	{.name = (title),                                                                          \
	 .members = #m,                                                                            \
	 .type = STATE_INT,                                                                        \
	 .offset = offsetof(struct node_rates, m) + (id) * sizeof(int64_t),                        \
	 .size = sizeof(int64_t),                                                                  \
	 .low = -STATE_LIMIT,                                                                      \
	 .high = STATE_LIMIT,                                                                      \
	 .fallback = FACT_UNKNOWN},
#define X(id, title) RATE_FACT(counts, id, "count: " title) RATE_FACT(values, id, title)
static const struct state_field fields_node_rates[] = {TIME(node_rates, from_ms),
						       FIGURE(node_rates, own_errors),
						       BOOL(node_rates, has_values), RATES(X)};
#undef X
RECORD_OF(node_rates, node_rates, NULL);

static const struct state_field fields_command_stat[] = {
    TEXT(command_stat, name),
    INT(command_stat, calls, 0, COMMAND_FIGURE_MAX),
    INT(command_stat, us, 0, COMMAND_FIGURE_MAX),
    INT(command_stat, refused, 0, COMMAND_FIGURE_MAX),
    INT(command_stat, failed, 0, COMMAND_FIGURE_MAX),
    INT(command_stat, share, 0, 1000),
};
RECORD_OF(command_stat, command_stat, NULL);

static const struct state_field fields_command_use[] = {
    TEXT(command_use, name),     TIME(command_use, until_ms), FIGURE(command_use, ms),
    FIGURE(command_use, calls),  FIGURE(command_use, us),     FIGURE(command_use, refused),
    FIGURE(command_use, failed),
};
RECORD_OF(command_use, command_use, NULL);

static const struct state_field fields_command_uses[] = {
    SHORT_LIST(command_uses, items, count, command_use, LOAD_USES_MAX),
};
RECORD_OF(command_uses, command_uses, NULL);

static const struct state_field fields_slow_call[] = {
    FIGURE(slow_call, id),
    FIGURE(slow_call, wall_s),
    INT(slow_call, at_ms, -STATE_LIMIT, STATE_LIMIT),
    FIGURE(slow_call, amount),
    FIGURE(slow_call, arguments),
    FIGURE(slow_call, key_bytes),
    FIGURE(slow_call, key_number),
    TEXT(slow_call, command),
    TEXT(slow_call, key),
    TEXT(slow_call, client),
    TEXT(slow_call, addr),
};
RECORD_OF(slow_call, slow_call, NULL);

static const struct state_field fields_load_log[] = {
    SHORT_LIST(load_log, calls, count, slow_call, SLOW_CALLS_MAX),
    TIME(load_log, at_ms),
    ENUM(load_log, refused, server_error),
    BOOL(load_log, is_due),
};
RECORD_OF(load_log, load_log, NULL);

static const struct state_field fields_load_detail[] = {
    TIME(load_detail, needed_ms),
    TEXT(load_detail, cause),
    RECORD(load_detail, recent, command_uses),
    RECORD(load_detail, past, command_uses),
    RECORD(load_detail, slow_log, load_log),
    RECORD(load_detail, large_replies, load_log),
};
RECORD_OF(load_detail, load_detail, NULL);

#define X(id, title) COUNTER(load_span, deltas, id, "grown: " title, LOAD_FIGURE_MAX)
static const struct state_field fields_load_span[] = {
    TIME(load_span, from_ms),
    FIGURE(load_span, ms),
    FIGURE(load_span, late_ms),
    FIGURE(load_span, mean_late_ms),
    FIGURE_AS("answers", load_span, replies),
    FIGURE(load_span, queued),
    FIGURE(load_span, fork_ms),
    FIGURE(load_span, swapped_bytes),
    BOOL(load_span, syncs),
    BOOL(load_span, above_maxmemory),
    BOOL_AS("fork_stopped", load_span, fork_stalled),
    BOOL_AS("command_stopped", load_span, command_stalled),
    BOOL(load_span, overdue),
    BOOL_AS("appends", load_span, has_aof),
    BOOL_AS("crowded", load_span, has_many_nodes),
    BOOL(load_span, io_threads),
    FIGURE(load_span, measured_ms),
    FIGURE(load_span, command_ms),
    FIGURE(load_span, calls),
    TEXT(load_span, command),
    LOAD_COUNTERS(X)};
#undef X
RECORD_OF(load_span, load_span, NULL);

static const struct state_field fields_load_stop[] = {
    TIME(load_stop, from_ms), FIGURE(load_stop, ms),
    BOOL(load_stop, is_open), BOOL_AS("is_told", load_stop, is_logged),
    TEXT(load_stop, command),
};
RECORD_OF(load_stop, load_stop, NULL);

static const struct state_field fields_fsync_waits[] = {
    TIME(fsync_waits, from_ms),
    FIGURE_AS("answers", fsync_waits, replies),
    FIGURE_AS("late_answers", fsync_waits, late_replies),
    FIGURE(fsync_waits, prompt_in_a_row),
    FIGURE(fsync_waits, sum_ms),
    FIGURE_AS("least_ms", fsync_waits, min_ms),
    FIGURE_AS("most_ms", fsync_waits, max_ms),
    BOOL_AS("is_told", fsync_waits, is_reported),
};
RECORD_OF(fsync_waits, fsync_waits, NULL);

#define X(id, title) COUNTER(load, counts, id, "count: " title, STATE_LIMIT)
static const struct state_field fields_load[] = {
    TEXT(load, run_id), TIME(load, first_ms), TIME(load, counted_ms), FIGURE(load, late_ms),
    FIGURE(load, late_sum_ms), FIGURE_AS("answers", load, replies), FIGURE(load, queued),
    BOOL(load, overdue), TIME_AS("owed_ms", load, unanswered_ms), FIGURE(load, timeouts),
    TIME(load, timeout_ms), FIGURE(load, quickest_ms), FIGURE(load, was_quickest_ms),
    TIME(load, quickest_from_ms), TIME(load, delayed_ms), FIGURE(load, delay_ms),
    FIGURE_AS("delayed_answers", load, delayed_replies),
    FIGURE_AS("even_answers", load, even_replies),
    SHORT_LIST(load, spans, span_count, load_span, LOAD_SPANS_MAX),
    BOOL_AS("unjudged", load, needs_evaluation),
    SHORT_LIST(load, commands, command_count, command_stat, COMMAND_STATS_MAX),
    BOOL(load, commands_whole), TIME(load, commands_ms), TIME_AS("asked_ms", load, polled_ms),
    FACT(load, flush_calls), TIME(load, flushed_ms), BOOL(load, commands_due),
    BOOL(load, was_refused), BOOL(load, had_long_calls), BOOL(load, had_scripts),
    RECORD_AS("stop", load, stall, load_stop), RECORD(load, fsyncs, fsync_waits),
    /* NOLINTNEXTLINE(bugprone-sizeof-expression): the table wants the size of the pointer. */
    OPTIONAL(load, detail, load_detail), TIME(load, slow_ms), BOOL(load, begin_is_logged),
    TIME_AS("stopped_ms", load, stalled_ms), TIME(load, confirmed_ms), FIGURE(load, longest_ms),
    RECORD_AS("told", load, reported, load_span), LOAD_COUNTERS(X)};
#undef X
RECORD_OF(load, load, NULL);
