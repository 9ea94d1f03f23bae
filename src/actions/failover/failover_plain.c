/* A failover of a set that nobody watches: whether it can be done, and how, is the model's verdict. */

#include "actions/failover/failover.h"
#include "actions/switchover/standalone_switchover.h"
#include "base/text.h"
#include "actions/commands/nodes.h"

static void plan_promotion(const struct action *a, const struct model *m, const struct group *g, int64_t now_ms,
			   struct promotion_plan *out)
{
	if (failover_awaits_master(a, m))
		promotion_plan_after_stall(m, g, a->on.node_id, now_ms, out);
	else
		promotion_plan_of(m, g, a->on.node_id, now_ms, out);
}

const struct failover_mode *failover_choose_plain(const struct action *a, const struct model *m, const struct group *g,
						  int64_t now_ms)
{
	struct promotion_plan t;
	plan_promotion(a, m, g, now_ms, &t);
	if (t.method != PROMOTION_SWITCHOVER && t.method != PROMOTION_IMPOSSIBLE)
		return &mode_standalone_immediate;
	if (t.method == PROMOTION_SWITCHOVER && client_pause_can_stick(model_node(m, g->master_id)))
		return &mode_standalone_no_pause;
	if (a->failover.mode == &mode_standalone_handover || a->failover.mode == &mode_standalone_bare)
		return a->failover.mode;
	return &mode_standalone_graceful;
}

bool failover_prepare_plain(struct action *a, const struct model *m, const struct group *g, int64_t now_ms)
{
	struct promotion_plan t;
	text_format(a->sheet.confirm, sizeof(a->sheet.confirm), "%s", g->name);
	plan_promotion(a, m, g, now_ms, &t);
	a->sheet.confirm_what = t.method == PROMOTION_MASTER_DEAD	   ? "the dead master" :
				t.method == PROMOTION_NO_MASTER ? "the node that becomes master again" :
				t.method == PROMOTION_MASTER_EMPTY  ? "the master that came back empty" :
							     "the present master";
	const struct node *master = model_node(m, g->master_id);
	char addr[ENDPOINT_TEXT_BYTES];
	if (t.method == PROMOTION_IMPOSSIBLE && (t.hangs_ms != 0 || t.is_silent))
		return action_block(a, "%s. If it is off, type :answer %s off", t.why, endpoint_format(&master->addr, addr));
	if (t.method == PROMOTION_IMPOSSIBLE)
		return action_block(a, "%s", t.why);
	FOR_EACH_MEMBER(n, m, g)
		if (failover_node_is_up(n) && !action_check_address(a, m, model_node(m, t.candidate_id), n))
			return false;
	if (a->failover.mode == &mode_standalone_no_pause)
		text_format(a->failover.instead, sizeof(a->failover.instead),
			    "not possible: Redis %s can go on with a pause for ever, 6.2.6 or later can not",
			    master->info.version);
	standalone_switchover_plan(a, m, g, &t);
	return true;
}
