/* The goal of a rolling restart in a key frame. */
#include "model/restart/roll_goal.h"
#include "io/recording/keyframe_fields.h"

static const struct state_field fields_roll_mark[] = {
    TEXT(roll_mark, key),
    BOOL(roll_mark, skipped),
    BOOL(roll_mark, was_master),
    TEXT(roll_mark, run_before),
    TEXT(roll_mark, follows),
    BOOL(roll_mark, rewritten),
    TEXT(roll_mark, settings),
    TEXT(roll_mark, run_done),
    FACT(roll_mark, ready_after_ms),
    INT(roll_mark, resync, ROLL_RESYNC_UNKNOWN, ROLL_RESYNC_FULL),
};
RECORD_OF(roll_mark, roll_mark, NULL);

static const struct state_field fields_roll_goal[] = {
    INT(roll_goal, began_wall_ms, 0, STATE_LIMIT),
    INT(roll_goal, since_wall_ms, 0, STATE_LIMIT),
    TEXT(roll_goal, to),
    TEXT(roll_goal, from),
    BOOL(roll_goal, by_hosts),
    BOOL(roll_goal, holds_masters),
    TEXT(roll_goal, by),
    INT(roll_goal, over_wall_ms, 0, STATE_LIMIT),
    TEXT(roll_goal, others),
    POINTERS(roll_goal, marks, mark_count, mark_cap, roll_mark),
};
RECORD_OF(roll_goal, roll_goal, NULL);
