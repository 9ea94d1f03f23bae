/* The actions that an operator can open. The menu, the `:` commands and the help are made from action_kinds. */
#ifndef COMMANDS_ACTION_KINDS_H
#define COMMANDS_ACTION_KINDS_H

#include <stddef.h>

struct action_kind;

extern const struct action_kind action_failover, action_ckquorum, action_reset, action_set_quorum,
    action_set_down_after, action_set_failover_timeout, action_set_parallel_syncs,
    action_flushconfig, action_bgsave, action_ping, action_clear_ghost, action_rewrite,
    action_demote, action_repoint, action_forget, action_replicate, action_meet, action_repair,
    action_close_slot, action_disconnect, action_end_monitor, action_stop_script,
    action_disconnect_stuck, action_look_at_key, action_hot_keys, action_to_copy,
    action_assign_slots, action_unmonitor, action_cover_slots, action_fix, action_keep_writes;

/* In the order of the menu. */
extern const struct action_kind *const action_kinds[];
extern const size_t action_kind_count;

/* Also finds the actions that only the recovery plan opens. NULL: there is none. */
const struct action_kind *action_kind_named(const char *name);

#endif
