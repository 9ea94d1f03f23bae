/* A failover of a set that nobody watches: whether it can be done, and how, is the model's verdict. */

#include "actions/failover/failover.h"
#include "actions/switchover/standalone_switchover.h"
#include "base/text.h"
#include "actions/action/nodes.h"

bool failover_prepare_plain(struct action *a, const struct model *m, const struct group *g, int64_t now_ms)
{
	struct promotion_plan t;
	text_format(a->subject, sizeof(a->subject), "%s", g->name);
	text_format(a->sheet.confirm, sizeof(a->sheet.confirm), "%s", g->name);
	if (failover_awaits_master(a, m))
		promotion_plan_after_stall(m, g, a->on.node_id, now_ms, &t);
	else
		promotion_plan_of(m, g, a->on.node_id, now_ms, &t);
	bool needs_master = t.method == PROMOTION_SWITCHOVER || t.method == PROMOTION_IMPOSSIBLE;
	a->mode = needs_master ? FAILOVER_GRACEFUL : FAILOVER_IMMEDIATE;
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
	standalone_switchover_plan(a, m, g, &t);
	return true;
}
