/* unmonitor: SENTINEL REMOVE for a name whose "master" is a replica in another monitored group. */
#include "actions/action/acl_probe.h"
#include "actions/commands/sentinels.h"

#include "analysis/sentinel/faults.h"

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct group *g = sentinels_prepare(a, m);

	(void)now_ms;
	if (!g)
		return false;
	action_set_argv(a, 3, (const char *const[]){"SENTINEL", "REMOVE", g->name});
	return sentinels_monitor_replica_of(m, g) ||
	       action_block(a, "its master is no replica of another group");
}

static void describe(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct group *real = sentinels_monitor_replica_of(m, model_group(m, a->on.group_id));

	(void)now_ms;
	if (real)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "clients",
			       "must use %s and its Sentinels", real->name);
}

static void replied(struct action *a, const struct model *m, size_t index,
		    const struct action_reply *reply, int64_t now_ms)
{
	(void)now_ms;
	if (!sentinels_replied(a, m, index, reply))
		return;
	if (a->agreed < a->target_count)
		sentinels_end_incomplete(a, "removed by");
	else
		action_end(a, ACTION_VERIFIED, "removed by %zu of %zu Sentinels", a->agreed,
			   a->target_count);
}

const struct action_kind action_unmonitor = {
    .name = "unmonitor",
    .label = "Stop monitoring",
    .help = "remove this name and its settings from the Sentinels",
    .impact = "clients that use this name find no server",
    .needs_confirm = true,
    .changes = true,
    .prepare = prepare,
    .ask = acl_probe_listed_commands,
    .brief = describe,
    .replied = replied,
};
