/* Checks that what the dialog has shown still holds: the same command, to the same processes. That
 * is checked while the dialog is open, and again after the confirmation. */
#include <stdlib.h>
#include <string.h>

#include "actions/action/action_private.h"
#include "actions/failover/failover.h"
#include "actions/plan/step_commands.h"
#include "actions/switchover/switchover.h"
#include "base/mem.h"
#include "base/text.h"

static void bind_node(struct action_bound *b, const struct model *m, uint32_t id)
{
	const struct node *n = model_node(m, id);
	*b = (struct action_bound){.id = id};
	if (n == NULL)
		return;
	memcpy(b->run_id, n->run_id, sizeof(b->run_id));
	memcpy(b->cluster_id, n->cluster_id, sizeof(b->cluster_id));
	b->addr = n->addr;
}

void action_bind_nodes(struct action *a, const struct model *m)
{
	bind_node(&a->master, m, a->master_id);
	bind_node(&a->candidate, m, a->candidate_id);
	for (size_t i = 0; i < a->target_count; i++)
		bind_node(&a->targets[i], m, a->target_ids[i]);
}

/* A restart at the same address is the same server; the id at another address is not. */
bool action_bound_is(const struct model *m, const struct action_bound *b, const struct node *n)
{
	if (n == NULL || b->id == 0)
		return false;
	if (b->run_id[0] != '\0' && strcmp(b->run_id, n->run_id) == 0)
		return true;
	return n->id == model_node_resolve(m, b->id) && node_is_at(m, n, &b->addr);
}

static bool bound_holds(const struct action *a, const struct action_bound *b, const struct model *m,
			enum comparison how)
{
	const struct node *n = model_node(m, b->id);
	if (n == NULL)
		return b->id == 0;
	if (text_conflicts(b->run_id, n->run_id) &&
	    (how == AS_OPENED || shown_has_left(a, m, n->id)))
		return false;
	return !text_conflicts(b->cluster_id, n->cluster_id) && node_is_at(m, n, &b->addr);
}

/* Returns the first of them that is another process now, or NULL. */
static const struct action_bound *action_broken_bound(const struct action *a, const struct model *m,
						      enum comparison how)
{
	if (!bound_holds(a, &a->master, m, how))
		return &a->master;
	if (!bound_holds(a, &a->candidate, m, how))
		return &a->candidate;
	for (size_t i = 0; i < a->target_count; i++)
		if (!bound_holds(a, &a->targets[i], m, how))
			return &a->targets[i];
	return NULL;
}

bool action_server_was_replaced(const struct action *a, const struct model *m)
{
	return action_broken_bound(a, m, AS_OPENED) != NULL;
}

static bool same_command(const struct action *a, const struct action *again)
{
	if (again->target_count == 0 || again->target_ids[0] != a->target_ids[0] ||
	    (a->kind->changes &&
	     memcmp(again->target_ids, a->target_ids, sizeof(a->target_ids)) != 0) ||
	    again->argc != a->argc || memcmp(again->argv, a->argv, sizeof(a->argv)) != 0)
		return false;
	return !a->kind->changes || (strcmp(again->sheet.confirm, a->sheet.confirm) == 0 &&
				     strcmp(again->sheet.target, a->sheet.target) == 0);
}

static bool target_is_silent(const struct action *a, const struct action *again,
			     const struct model *m)
{
	const struct node *n = a->target_count > 0 ? model_node(m, a->target_ids[0]) : NULL;
	return again->target_ids[0] != a->target_ids[0] && (n == NULL || !node_is_connected(n));
}

/* What spoke for it does not speak for it any more, and is not looked at again. */
static void stop_lines(struct action *a, const struct model *m, int64_t now_ms)
{
	if (a->kind->live) {
		a->sheet.line_count = 0;
		action_brief(a, m, now_ms);
	}
	sheet_lines_before(&a->sheet, "as it was when it was blocked:");
}

/* A direct switchover lists a command for each replica and Sentinel, and these come and go. */
static void take_commands(struct action *a, struct action *again)
{
	struct switchover *outdated = a->switchover;
	a->switchover = again->switchover;
	again->switchover = outdated;
}

/* Prepares a copy of the action, and compares the two. False: the dialog is blocked, and says why after the prefix.
 * Only what the operator read in the dialog may be sent: same command, same node, same master, same
 * epoch, and behind each of them the same process. */
static bool action_compare(struct action *a, const struct model *m, const char *prefix,
			   enum comparison how, int64_t now_ms)
{
	struct action *again = mem_alloc(sizeof(*again));
	again->kind = a->kind;
	again->on = a->on;
	again->failover.mode = a->failover.mode;
	again->failover.anyway = a->failover.anyway;
	again->has_value = a->has_value;
	again->value = a->value;
	again->target_ids[0] = a->target_ids[0]; /* for an action that has a choice of targets */
	/* The replica in the dialog, even if another one has a little more of the data by now. */
	if (a->candidate_id != 0)
		again->on.node_id = a->candidate_id;
	else if (a->master_id != 0 && model_node_resolve(m, a->on.node_id) == a->master_id)
		again->on.node_id = 0; /* who was master then is not chosen now */
	bool ready = a->kind->prepare(again, m, now_ms);
	const struct action_bound *broken = action_broken_bound(a, m, how);
	const char *changed = NULL;
	char words[SENTENCE_BYTES], addr[ENDPOINT_TEXT_BYTES];
	action_describe_targets(again, m);
	if (ready && (again->master_id != a->master_id))
		changed = "the master has changed";
	else if (ready && again->epoch != a->epoch)
		changed = "the epoch has changed";
	else if (ready && again->fingerprint != a->fingerprint)
		changed = "the facts in this dialog have changed: open it again";
	else if (ready && broken != NULL) {
		text_format(words, sizeof(words), "%s was restarted",
			    endpoint_format(&broken->addr, addr));
		changed = words;
	} else if (ready && target_is_silent(a, again, m))
		changed = "the server that it would go to no longer answers";
	else if (ready && again->failover.mode != a->failover.mode) {
		text_format(words, sizeof(words), "%s: open it again", again->failover.instead);
		changed = words;
	} else if (ready && !same_command(a, again))
		changed = "the command would be different now";
	if (!ready || changed != NULL) {
		a->sheet.state = SHEET_BLOCKED;
		text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "%s%s", prefix,
			    changed != NULL ? changed : again->blocked);
		stop_lines(a, m, now_ms);
	} else {
		/* A master that answers again can be asked for more. */
		memcpy(a->failover.offered, again->failover.offered, sizeof(a->failover.offered));
		a->failover.offered_count = again->failover.offered_count;
		a->on.lists_all_modes = again->on.lists_all_modes;
		if (how == AS_FOLLOWED && switchover_is_direct(a))
			take_commands(a, again);
	}
	if (again->failover.stall_allowance_ms > a->failover.stall_allowance_ms)
		a->failover.stall_allowance_ms = again->failover.stall_allowance_ms;
	memcpy(a->failover.worse, again->failover.worse, sizeof(a->failover.worse));
	action_free(again);
	return ready && changed == NULL;
}

bool action_still_holds(struct action *a, const struct model *m, const char *prefix, int64_t now_ms)
{
	return action_compare(a, m, prefix, AS_OPENED, now_ms);
}

void action_refuse(struct action *a, const struct model *m, const char *why, int64_t now_ms)
{
	a->sheet.state = SHEET_BLOCKED;
	text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "not sent: %s", why);
	stop_lines(a, m, now_ms);
}

bool action_recheck(struct action *a, const struct model *m, int64_t now_ms)
{
	struct action_loss loss;
	if (!action_still_holds(a, m, "not sent: ", now_ms))
		return false;
	/* A failover has its own checks, and lets the operator choose another server. */
	if (a->on.step.intent != INTENT_NONE && !a->kind->replaces_master &&
	    !step_is_due(m, &a->on, now_ms)) {
		action_refuse(a, m, "the recovery plan has changed", now_ms);
		return false;
	}
	action_loss_of(a, m, &loss);
	if (loss.level < OVERWRITE_MAYBE ||
	    (action_overwrites(a) && loss.is_reachable <= a->loss.is_reachable))
		return true;
	action_refuse(a, m, loss.remedy, now_ms);
	return false;
}

/* --- an open dialog is blocked, resumed, or rebuilt after a restart --------------------------- */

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
