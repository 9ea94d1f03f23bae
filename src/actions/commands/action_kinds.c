#include "actions/commands/action_kinds.h"

#include <string.h>

#include "actions/action/action.h"
#include "actions/membership/newcomer.h"
#include "actions/setting/set_setting.h"

const struct action_kind *const action_kinds[] = {
    &action_failover,
    &action_repair,
    &action_keep_writes,
    &action_demote,
    &action_repoint,
    &action_replicate,
    &action_meet,
    &action_forget,
    &action_close_slot,
    &action_ckquorum,
    &action_reset,
    &action_clear_ghost,
    &action_set_quorum,
    &action_set_down_after,
    &action_set_failover_timeout,
    &action_set_parallel_syncs,
    &action_flushconfig,
    &action_rewrite,
    &action_bgsave,
    &action_ping,
    &action_stop_script,
    &action_disconnect,
    &action_disconnect_stuck,
    &action_end_monitor,
    &action_look_at_key,
    &action_hot_keys,
    &action_to_copy,
    &action_add_replica,
    &action_add_node,
};
const size_t action_kind_count = sizeof(action_kinds) / sizeof(action_kinds[0]);

const struct action_kind *action_kind_named(const char *name)
{
	static const struct action_kind *const of_plan[] = {&action_assign_slots,
							    &action_cover_slots, &action_unmonitor,
							    &action_fix, &action_set_setting};
	for (size_t i = 0; i < action_kind_count; i++)
		if (strcmp(action_kinds[i]->name, name) == 0)
			return action_kinds[i];
	for (size_t i = 0; i < sizeof(of_plan) / sizeof(of_plan[0]); i++)
		if (strcmp(of_plan[i]->name, name) == 0)
			return of_plan[i];
	return NULL;
}
