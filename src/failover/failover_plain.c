/* A failover of a set that nobody watches: whether it can be done, and how, is the model's verdict. */

#include "failover/failover.h"
#include "switchover/standalone_switchover.h"
#include "base/text.h"

bool failover_prepare_plain(struct action *a, const struct model *m, const struct group *g, int64_t now_ms)
{
	struct takeover t;
	text_format(a->subject, sizeof(a->subject), "%s", g->name);
	text_format(a->sheet.confirm, sizeof(a->sheet.confirm), "%s", g->name);
	takeover_of(m, g, a->on.node_id, now_ms, &t);
	failover_fit_takeover(a, m, g, now_ms, &t);
	a->sheet.confirm_what = t.how == TAKEOVER_DEAD	   ? "the dead master" :
				t.how == TAKEOVER_ORPHANED ? "the node that becomes master again" :
				t.how == TAKEOVER_EMPTIED  ? "the master that came back empty" :
							     "the present master";
	if (t.how == TAKEOVER_NONE)
		return action_block(a, "%s", t.why);
	takeover_plan(a, m, g, &t);
	return true;
}
