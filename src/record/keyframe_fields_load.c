/* What a key frame has of a master's load. */
#include "model/load.h"
#include "record/keyframe_fields.h"

#define FIGURE(s, m) INT(s, m, 0, LOAD_FIGURE_MAX)
#define COUNTER(s, m, id, title, most)                                                             \
	{.name = (title),                                                                          \
	 .members = #m,                                                                            \
	 .type = STATE_INT,                                                                        \
	 .offset = offsetof(struct s, m) + (id) * sizeof(int64_t),                                 \
	 .size = sizeof(int64_t),                                                                  \
	 .high = (most)},

static const struct state_field fields_command_stat[] = {
    TEXT(command_stat, name),
    INT(command_stat, calls, 0, COMMAND_FIGURE_MAX),
    INT(command_stat, us, 0, COMMAND_FIGURE_MAX),
};
RECORD_OF(command_stat, command_stat, NULL);

#define X(id, title) COUNTER(load_span, grown, id, "grown: " title, LOAD_FIGURE_MAX)
static const struct state_field fields_load_span[] = {TIME(load_span, from_ms),
						      FIGURE(load_span, ms),
						      FIGURE(load_span, late_ms),
						      FIGURE(load_span, fork_ms),
						      BOOL(load_span, overdue),
						      BOOL(load_span, appends),
						      BOOL(load_span, crowded),
						      BOOL(load_span, io_threads),
						      FIGURE(load_span, measured_ms),
						      FIGURE(load_span, command_ms),
						      FIGURE(load_span, calls),
						      TEXT(load_span, command),
						      LOAD_COUNTERS(X)};
#undef X
RECORD_OF(load_span, load_span, NULL);

static const struct state_field fields_load_stop[] = {
    TIME(load_stop, from_ms), FIGURE(load_stop, ms),    BOOL(load_stop, is_open),
    BOOL(load_stop, is_told), TEXT(load_stop, command),
};
RECORD_OF(load_stop, load_stop, NULL);

#define X(id, title) COUNTER(load, counts, id, "count: " title, STATE_LIMIT)
static const struct state_field fields_load[] = {
    TEXT(load, run_id),
    TIME(load, first_ms),
    TIME(load, counted_ms),
    FIGURE(load, late_ms),
    BOOL(load, overdue),
    TIME(load, owed_ms),
    FIGURE(load, timeouts),
    TIME(load, timeout_ms),
    FIGURE(load, quickest_ms),
    FIGURE(load, was_quickest_ms),
    TIME(load, quickest_from_ms),
    SHORT_LIST(load, spans, span_count, load_span, LOAD_SPANS_MAX),
    BOOL(load, unjudged),
    SHORT_LIST(load, commands, command_count, command_stat, COMMAND_STATS_MAX),
    TIME(load, commands_ms),
    TIME(load, asked_ms),
    BOOL(load, commands_due),
    BOOL(load, had_long_calls),
    RECORD(load, stop, load_stop),
    TIME(load, slow_ms),
    TIME(load, confirmed_ms),
    RECORD(load, told, load_span),
    LOAD_COUNTERS(X)};
#undef X
RECORD_OF(load, load, NULL);
