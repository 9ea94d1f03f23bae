/* Keeps an open dialog up to date: blocks it, resumes it, or rebuilds it after a restart. */
#include <stdlib.h>

#include "actions/action/action_private.h"
#include "actions/failover/failover.h"
#include "base/mem.h"

/* A failover of somebody else ends the failover dialog for good, even if it is aborted. */
static bool obstacle_may_end(const struct action *a, const struct model *m, int64_t now_ms)
{
	const struct group *g = model_group(m, a->on.group_id);
	if (!shown_is_followed(a) || g == NULL || a->may.state == MAY_NO)
		return false;
	return !a->kind->replaces_master || (model_node_resolve(m, g->master_id) == a->master_id &&
					     !group_failover_running(m, g, now_ms));
}

static bool dialog_holds(struct action *a, const struct model *m, int64_t now_ms)
{
	return action_compare(a, m, "", shown_is_followed(a) ? AS_FOLLOWED : AS_OPENED, now_ms);
}

/* A failover keeps its candidate, unless that can no longer be promoted without harm. */
static void reopen_with_candidate(struct action *a, const struct model *m, int64_t now_ms)
{
	uint32_t selected_id = a->on.node_id;
	if (a->kind->replaces_master && a->candidate_id != 0) {
		a->on.node_id = a->candidate_id;
		action_reopen(a, m, now_ms);
		a->on.node_id = selected_id;
		if (a->sheet.state == SHEET_CONFIRM && !action_overwrites(a))
			return;
	}
	action_reopen(a, m, now_ms);
}

/* A new process may have other data, settings and permissions, so the dialog starts anew. */
static void follow_restart(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct action_bound *broken = action_broken_bound(a, m, AS_OPENED);
	const struct endpoint *restarted =
	    broken != NULL ? &broken->addr : shown_replaced_master(a);
	if (restarted == NULL)
		return;
	const struct endpoint addr = *restarted;
	reopen_with_candidate(a, m, now_ms);
	shown_report_restart(a, &addr, now_ms);
}

/* Unblocks the dialog, with the same mode and candidate, once all that it has shown holds again. */
static void try_to_resume(struct action *a, const struct model *m, int64_t now_ms)
{
	struct sheet *blocked = mem_alloc(sizeof(*blocked));
	*blocked = a->sheet;
	a->may_resume = obstacle_may_end(a, m, now_ms);
	if (!a->may_resume || !dialog_holds(a, m, now_ms)) {
		a->sheet = *blocked;
	} else if (a->kind->awaits != NULL) { /* it must query its server again */
		follow_restart(a, m, now_ms);
		if (a->may_resume)
			action_reopen(a, m, now_ms);
	} else {
		a->sheet.state = SHEET_CONFIRM;
		a->sheet.outcome[0] = '\0';
		a->may_resume = false;
	}
	free(blocked);
}

/* True if the dialog has been blocked since it opened during a stall, which is now over. */
static bool has_outlasted_stall(const struct action *a, const struct model *m, int64_t now_ms)
{
	return a->kind->replaces_master && a->failover.opened_in_stall && a->blocked[0] != '\0' &&
	       !failover_awaits_master(a, m) && obstacle_may_end(a, m, now_ms);
}

void action_watch(struct action *a, const struct model *m, int64_t now_ms)
{
	if (a->sheet.is_check)
		a->kind->brief(a, m, now_ms);
	if (shown_is_followed(a))
		shown_renew_consent(a, m, now_ms);
	if (has_outlasted_stall(a, m, now_ms))
		action_reopen(a, m, now_ms);
	if (a->may_resume)
		try_to_resume(a, m, now_ms);
	if (!a->kind->live || a->sheet.state != SHEET_CONFIRM)
		return;
	if (!dialog_holds(a, m, now_ms)) {
		a->may_resume = obstacle_may_end(a, m, now_ms);
		return;
	}
	if (shown_is_followed(a))
		follow_restart(a, m, now_ms);
	a->sheet.line_count = 0;
	action_brief(a, m, now_ms);
	shown_compare(a, m, now_ms);
}
