/* Runs an action, from its first command to its result. */
#include "actions/action/action.h"

#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "actions/consent/action_consent.h"
#include "actions/failover/failover.h"
#include "actions/switchover/client_impact.h"

bool action_confirmed(const struct action *a, const char *typed)
{
	return a->sheet.state == SHEET_CONFIRM &&
	       (a->kind->needs_confirm ? sheet_accepts(&a->sheet, typed) : typed[0] == '\0');
}

static bool has_steps(const struct action *a)
{
	return a->switchover && a->switchover->has_steps;
}

void action_sent(struct action *a, int64_t now_ms)
{
	a->stage = ACTION_SENT;
	a->by_commands = a->by_commands || (has_steps(a) && a->held_until_ms <= now_ms);
	a->due = a->by_commands || a->held_until_ms > now_ms ? 0
		 : a->kind->in_turn && a->target_count > 1   ? 1
							     : a->target_count;
	a->outcome[0] = '\0';
	if (a->switchover && a->switchover->fence.probes == FENCE_PROBES)
		/* Repeat the last probe, which reads the min-replicas settings. */
		a->switchover->fence.probes--;
	/* The event names only one node, so the outcome gives the number of recipients. */
	if (a->due > 1)
		snprintf(a->outcome, sizeof(a->outcome), "to %zu Sentinels", a->due);
	a->sheet.state = SHEET_SENT;
	if (a->kind->changes)
		sheet_lines_before(&a->sheet, "as it was before this was sent:");
	action_started(a, now_ms);
}

void action_started(struct action *a, int64_t now_ms)
{
	a->sent_ms = now_ms;
	snprintf(a->sheet.outcome, sizeof(a->sheet.outcome), "sent, waiting for the reply");
}

void action_end(struct action *a, enum action_stage stage, const char *fmt, ...)
{
	va_list ap;
	va_start(ap, fmt);
	vsnprintf(a->outcome, sizeof(a->outcome), fmt, ap);
	va_end(ap);
	a->stage = stage;
	action_loss_conclude(a);
	a->sheet.state = stage == ACTION_VERIFIED  ? SHEET_DONE
			 : stage == ACTION_UNKNOWN ? SHEET_UNKNOWN
						   : SHEET_FAILED;
	text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "%s", a->outcome);
}

void action_go_on(struct action *a, enum action_stage stage, const char *fmt, ...)
{
	va_list ap;
	va_start(ap, fmt);
	vsnprintf(a->outcome, sizeof(a->outcome), fmt, ap);
	va_end(ap);
	a->stage = stage;
	a->sheet.state = SHEET_SENT;
	text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "%s", a->outcome);
}

void action_accepted(struct action *a, const char *reply)
{
	action_go_on(a, ACTION_ACCEPTED, "%s", reply);
	text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "sent (%s), waiting for the result",
		    reply);
}

void action_step(struct action *a, int64_t at_ms, const char *fmt, ...)
{
	char words[sizeof(a->steps[0].words)];
	va_list ap;
	va_start(ap, fmt);
	text_vformat(words, sizeof(words), fmt, ap);
	va_end(ap);
	for (size_t i = 0; i < a->step_count; i++)
		if (strcmp(a->steps[i].words, words) == 0)
			return;
	if (a->step_count == ACTION_STEPS_MAX)
		return;
	struct action_step *step = &a->steps[a->step_count++];
	step->at_ms = at_ms;
	memcpy(step->words, words, sizeof(words));
}

bool action_stop(struct action *a, int64_t now_ms)
{
	bool is_running = a->stage == ACTION_SENT || a->stage == ACTION_ACCEPTED;
	if (action_is_held(a)) {
		action_end(a, ACTION_FAILED, "nothing was changed: stopped while it waited");
		return false;
	}
	if (!is_running || !a->by_commands)
		return false;
	if (withdrawal_has_begun(a))
		return true;
	if (a->switchover)
		return a->switchover->ops->stop(a, now_ms);
	return a->kind->stop != NULL && a->kind->stop(a, now_ms);
}

uint32_t action_target_now(const struct action *a)
{
	if (a->target_count == 0)
		return 0;
	return a->target_ids[a->kind->in_turn && a->due > 0 ? a->due - 1 : 0];
}

bool action_is_over(const struct action *a)
{
	return a->stage > ACTION_ACCEPTED;
}

bool action_conflicts(const struct action *running, const struct action_context *on)
{
	if (!running->kind->changes || running->kind->yields || running->awaits_replicas ||
	    (running->stage != ACTION_SENT && running->stage != ACTION_ACCEPTED))
		return false;
	if (on->group_id != 0 && running->on.group_id == on->group_id)
		return true;
	if (on->setting.scope == SETTING_SCOPE_CLUSTER ||
	    running->on.setting.scope == SETTING_SCOPE_CLUSTER)
		return on->deployment_id == running->on.deployment_id;
	return on->node_id != 0 &&
	       (on->node_id == running->master_id || on->node_id == running->candidate_id ||
		on->node_id == running->on.node_id);
}

void action_single_reply(struct action *a, const struct action_reply *reply, int64_t now_ms)
{
	if (reply->answer == ANSWER_OK || reply->answer == ANSWER_REFUSED)
		a->replied_ms = now_ms;
	if (reply->answer == ANSWER_REFUSED) {
		action_end(a, ACTION_REFUSED, "refused: %s", reply->text);
	} else if (reply->answer == ANSWER_OK) {
		action_accepted(a, reply->text);
	} else {
		/* The command may have run anyway, so keep polling for its result. */
		snprintf(a->sheet.outcome, sizeof(a->sheet.outcome),
			 "no reply (%s): it may still happen, waiting for the result", reply->text);
	}
}

static void count_reply(struct action *a, size_t index, const struct action_reply *reply,
			int64_t now_ms)
{
	a->answered++;
	a->agreed += reply->answer == ANSWER_OK;
	a->missing += action_reply_is_missing(reply);
	if (reply->answer == ANSWER_OK && index < a->target_count)
		a->reply_ms[index] = now_ms;
}

static void deliver(struct action *a, const struct model *m, size_t index,
		    const struct action_reply *reply, int64_t now_ms)
{
	if (action_is_over(a) || a->suspended)
		return;
	if (withdrawal_has_begun(a)) {
		withdrawal_replied(a, index, reply->answer == ANSWER_OK);
		return;
	}
	if (!a->by_commands)
		count_reply(a, index, reply, now_ms);
	if (a->by_commands && a->switchover)
		a->switchover->ops->replied(a, m, index, reply, now_ms);
	else if (a->kind->replied)
		a->kind->replied(a, m, index, reply, now_ms);
	else
		action_single_reply(a, reply, now_ms);
}

void action_replied(struct action *a, const struct model *m, size_t index, enum answer answer,
		    const char *text, int64_t now_ms)
{
	const struct action_reply reply = action_reply_of(answer, text);

	deliver(a, m, index, &reply, now_ms);
}

void action_refused(struct action *a, const struct model *m, size_t index, const char *text,
		    int64_t now_ms)
{
	struct action_reply reply = action_reply_of(ANSWER_REFUSED, text);
	char lacks[200];

	if (a->refused == ERROR_NONE) {
		a->refused = reply.error;
		text_format(a->refused_words, sizeof(a->refused_words), "%s", text);
	}
	/*
	 * Derive the missing permission from the dialog's command. An action with several commands
	 * gets the server's original error instead.
	 */
	if (!a->by_commands && reply.error == ERROR_NOPERM) {
		permission_format(lacks, sizeof(lacks), a->sheet.command, text);
		reply.text = lacks;
	}
	deliver(a, m, index, &reply, now_ms);
}

void action_listed(struct action *a, size_t index, const struct client_list_reply *list)
{
	if (!action_is_over(a) && !a->suspended)
		a->switchover->ops->listed(a, index, list);
}

bool action_next_target(struct action *a, const struct model *m, int64_t now_ms,
			struct action_command *out)
{
	while (a->sent < a->due && !action_is_over(a) && !a->suspended) {
		action_main_command(a, a->target_ids[a->sent++], out);
		action_consent_observe(a, m);
		if (action_admit(a, m, out, a->sent - 1, now_ms))
			return true;
	}
	return false;
}

static bool next_of_kind(struct action *a, const struct model *m, int64_t now_ms,
			 struct action_command *out)
{
	if (a->switchover)
		return a->switchover->ops->next(a, m, now_ms, out);
	/* The operator may have confirmed before the permission checks were over. */
	if (a->may.state == MAY_NO)
		action_end(a, ACTION_REFUSED, "nothing was changed: the user lacks %s",
			   a->may.lacks);
	return a->may.state != MAY_NO && a->may.state != MAY_ASKED &&
	       a->kind->next(a, m, now_ms, out);
}

bool action_next(struct action *a, const struct model *m, int64_t now_ms,
		 struct action_command *out)
{
	while (a->by_commands && !a->suspended &&
	       (a->stage == ACTION_SENT || a->stage == ACTION_ACCEPTED)) {
		action_consent_observe(a, m);
		withdrawal_check(a, now_ms);
		if (withdrawal_has_begun(a))
			return withdrawal_next(a, now_ms, out);
		bool is_due = next_of_kind(a, m, now_ms, out);

		if (withdrawal_has_begun(a))
			continue;
		if (!is_due)
			return false;
		if (action_admit(a, m, out, a->command_count - 1, now_ms))
			return true;
	}
	return false;
}

uint32_t action_wants_clients(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct group *g = model_group(m, a->on.group_id);
	uint32_t id = 0;

	if (a->stage == ACTION_NONE || action_is_over(a) || a->suspended)
		return 0;
	if (g && a->switchover && a->switchover->ops->node_to_list)
		id = a->switchover->ops->node_to_list(a, m, g);
	return id != 0 ? id : client_impact_node_to_list(a, now_ms);
}

void action_sees_clients(struct action *a, uint32_t node_id, const struct client_list_reply *c,
			 int64_t now_ms)
{
	const struct switchover_ops *ops = a->switchover ? a->switchover->ops : NULL;

	if (!action_is_over(a) && !(ops && ops->handle_list && ops->handle_list(a, node_id, c)))
		client_impact_handle_list(a, node_id, c, now_ms);
}

bool action_file_is_stale(const struct endpoint *upstream, const struct role_facts *now)
{
	return now->role != ROLE_REPLICA || !endpoint_equal(&now->master, upstream);
}

bool action_is_held(const struct action *a)
{
	return a->stage == ACTION_SENT && !a->by_commands && a->due == 0;
}

/*
 * Starts a delayed action when it is due, after repeating its checks. Returns true if the wait is
 * over.
 */
static bool end_wait(struct action *a, const struct model *m, int64_t now_ms)
{
	char wait[UNITS_BYTES];
	if (now_ms < a->held_until_ms) {
		snprintf(a->sheet.outcome, sizeof(a->sheet.outcome),
			 "nothing was sent yet: waits %s, until the replica can be elected again",
			 units_duration(a->held_until_ms - now_ms, wait));
		return false;
	}
	if (action_still_holds(a, m, "nothing was sent: ", now_ms)) {
		a->sent_ms = now_ms;
		a->by_commands = has_steps(a);
		a->due = has_steps(a) ? 0 : a->target_count;
	} else {
		char why[sizeof(a->outcome)];
		text_format(why, sizeof(why), "%s", a->sheet.outcome);
		action_end(a, ACTION_FAILED, "%s", why);
	}
	return true;
}

bool action_follow(struct action *a, const struct model *m, int64_t now_ms)
{
	enum action_stage before = a->stage;
	if (a->suspended || (a->stage != ACTION_SENT && a->stage != ACTION_ACCEPTED))
		return false;
	if (action_is_held(a))
		return end_wait(a, m, now_ms);
	action_consent_observe(a, m);
	withdrawal_check(a, now_ms);
	if (a->kind->follow != NULL && !withdrawal_has_begun(a))
		a->kind->follow(a, m, now_ms);
	return a->stage != before;
}

void action_facts_fill(const struct action *a, struct action_facts *out)
{
	out->action_id = a->id;
	out->stage = a->stage;
	text_format(out->name, sizeof(out->name), "%s", a->kind->name);
	text_format(out->subject, sizeof(out->subject), "%s", a->subject);
	out->outcome = a->outcome;
}

int64_t action_waited_ms(const struct action *a)
{
	return action_is_over(a) ? failover_waited_ms(a) : FACT_UNKNOWN;
}
