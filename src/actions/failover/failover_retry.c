/*
 * Repeats a SENTINEL FAILOVER that a Sentinel refused during an election that it cannot win.
 *
 * INPROG could also mean another operator's failover. So the command is repeated only after a newer
 * poll has shown the Sentinel idle, and only if all that the dialog has shown still holds.
 */
#include "actions/failover/failover.h"
#include "base/text.h"
#include "model/failover/group_failover.h"

bool failover_retry_begin(struct action *a, const struct model *m, const struct action_reply *reply,
			  int64_t now_ms)
{
	const struct group *g = model_group(m, a->on.group_id);

	if (a->failover.mode != &mode_sentinel_immediate || reply->error != ERROR_INPROG)
		return false;
	if (!g || !group_cannot_elect(m, g))
		return false;
	if (a->failover.give_up_ms == 0)
		a->failover.give_up_ms = a->sent_ms + ELECTION_WAIT_MS;
	a->failover.inprog_ms = now_ms;
	action_go_on(a, ACTION_SENT,
		     "waiting until the Sentinel gives up its election (at most 11 s)");
	return true;
}

static bool is_sentinel_idle(const struct action *a, const struct model *m)
{
	const struct group *g = model_group(m, a->on.group_id);
	const struct sentinel_view *v = g ? group_view_of(m, g, a->target_ids[0]) : NULL;

	return v && v->at_ms > a->failover.inprog_ms &&
	       !(v->facts.flags & SFLAG_FAILOVER_IN_PROGRESS);
}

static void send_again(struct action *a, const struct model *m, int64_t now_ms)
{
	char why[sizeof(a->outcome)];

	if (!action_still_holds(a, m, "nothing was changed: ", now_ms)) {
		text_format(why, sizeof(why), "%s", a->sheet.outcome);
		action_end(a, ACTION_FAILED, "%s", why);
		return;
	}
	a->failover.inprog_ms = 0;
	a->refused = ERROR_NONE;
	a->sent = a->answered = 0;
	action_started(a, now_ms);
}

void failover_retry_follow(struct action *a, const struct model *m, int64_t now_ms)
{
	if (now_ms > a->failover.give_up_ms)
		action_end(a, ACTION_REFUSED, "refused: %s", a->refused_words);
	else if (is_sentinel_idle(a, m))
		send_again(a, m, now_ms);
}
