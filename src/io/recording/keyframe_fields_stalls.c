/* The key frame fields for a master's load history and past stalls. */
#include "model/load/load_history.h"
#include "io/recording/keyframe_fields.h"

#define SHARE(s, m) INT(s, m, LOAD_PERCENT_UNKNOWN, 100)

#define X(id, name) name,
static const char *const stop_fork_names[] = {STALL_FORKS(X)};
#undef X
static const struct state_enum state_enum_stop_fork = {"stop_fork", stop_fork_names,
						       COUNT(stop_fork_names)};

static const struct state_field fields_load_point[] = {
    INT(load_point, ms, 0, STALLS_RETENTION_MS),
    INT(load_point, late_ms, 0, STALLS_RETENTION_MS),
    SHARE(load_point, busy),
    SHARE(load_point, in_commands),
    SHARE(load_point, on_cpu),
};
RECORD_OF(load_point, load_point, NULL);

static const struct state_field fields_past_stop[] = {
    TIME(past_stop, from_ms),
    TIME(past_stop, until_ms),
    INT(past_stop, ms, 0, LOAD_FIGURE_MAX),
    ENUM(past_stop, fork, stop_fork),
    TEXT(past_stop, command),
};
RECORD_OF(past_stop, past_stop, NULL);

static const struct state_field fields_load_past[] = {
    SHORT_LIST(load_past, points, point_count, load_point, LOAD_POINTS_MAX),
    SHORT_LIST_AS("stops", load_past, stalls, stall_count, past_stop, STALLS_MAX),
    TIME(load_past, first_ms),
    TIME(load_past, counted_ms),
    INT(load_past, busy_ms, 0, STATE_LIMIT),
    INT(load_past, commands_ms, 0, STATE_LIMIT),
    INT(load_past, cpu_ms, 0, STATE_LIMIT),
    INT(load_past, late_ms, 0, LOAD_FIGURE_MAX),
    INT(load_past, forks, 0, INT64_MAX),
    TIME_AS("taken_ms", load_past, copied_ms),
    BOOL_AS("taken_named", load_past, copied_with_command),
    TIME(load_past, hot_ms),
    INT(load_past, hot_slot, 0, SLOT_COUNT - 1),
    INT(load_past, hot_slot_percent, 0, 100),
    INT(load_past, others_percent, 0, 100),
};
RECORD_OF(load_past, load_past, NULL);
