/* Sends an action's commands behind their safeguards, and hands each reply to its action. */
#include <stdio.h>

#include "app/action/app_actions_private.h"
#include "app/app.h"
#include "app/membership/newcomer_link.h"
#include "app/switchover/placeholder_replicas.h"
#include "app/switchover/queued_demotion.h"
#include "app/switchover/supervisor.h"
#include "base/clock.h"
#include "base/text.h"

/* --- keeping a switchover's queued demotion, placeholder replicas and guard in step ----------- */

void app_action_demotion_changed(struct app *app, uint32_t action_id, enum safeguard_state state,
				 const char *client_id, const char *why)
{
	struct app_action *slot = app_action_slot(app, action_id);
	if (slot == NULL)
		return;
	struct switchover_demotion *order = &slot->action->switchover->demotion;
	order->state = state;
	snprintf(order->client_id, sizeof(order->client_id), "%s", client_id);
	text_format(order->why, sizeof(order->why), "%s", why);
	watch_ask_roles_soon(app->watch); /* their replies move the action on */
}

/* Placeholders keep the fence open, so they exist only beside a standing order that holds. */
static void keep_placeholders(struct app *app, struct app_action *slot, const struct node *n,
			      enum safeguard_need wish)
{
	struct action *a = slot->action;
	bool has_order = a->switchover->demotion.state == SAFEGUARD_READY ||
			 a->switchover->demotion.state == SAFEGUARD_PLACED;
	if (wish == SAFEGUARD_UNWANTED || !has_order || a->suspended ||
	    a->switchover->fence.replicas == 0) {
		placeholder_replicas_free(slot->placeholders);
		slot->placeholders = NULL;
		return;
	}
	if (slot->placeholders == NULL && n != NULL)
		slot->placeholders = placeholder_replicas_new(app, n, &a->switchover->fence);
	if (slot->placeholders != NULL && wish == SAFEGUARD_NOW)
		placeholder_replicas_attach(slot->placeholders);
}

void app_action_keep_safeguards(struct app *app, struct app_action *slot)
{
	struct action *a = slot->action;
	uint32_t node_id = 0;
	enum safeguard_need wish = switchover_safeguards(a, &node_id);
	const struct node *n = model_node(app->model, node_id);
	if (a->switchover == NULL)
		return;
	/* An order that the server has not confirmed must not reach it late. */
	if (wish == SAFEGUARD_UNWANTED ||
	    (a->suspended && a->switchover->demotion.state != SAFEGUARD_PLACED)) {
		queued_demotion_free(slot->order);
		slot->order = NULL;
	} else if (!a->suspended && slot->order == NULL && n != NULL) {
		slot->order = queued_demotion_new(app, a->id, n);
	}
	if (slot->order != NULL && wish == SAFEGUARD_NOW)
		queued_demotion_place(slot->order);
	keep_placeholders(app, slot, n, wish);
}

void app_action_inform_guard(struct app_action *slot)
{
	supervisor_report_progress(slot->supervisor,
				   slot->order != NULL ? queued_demotion_fd(slot->order) : -1);
}

/* --- commands and replies --------------------------------------------------------------------- */

/* Tags carry the action's id and the target's index, never a pointer: a reply may come when the
 * action is gone. */
static uint32_t action_tag(const struct action *a, size_t index)
{
	return a->id * ACTION_REPLIES_MAX + (uint32_t)index;
}

/* NULL: it has been left meanwhile. */
static struct app_action *action_of_tag(struct app *app, uint32_t tag)
{
	/* A tag has room for only the low bits of an id. */
	for (struct app_action *slot = app->actions; slot < app->actions + APP_ACTIONS_MAX; slot++)
		if (slot->action != NULL &&
		    action_tag(slot->action, tag % ACTION_REPLIES_MAX) == tag)
			return slot;
	return NULL;
}

static void take_reply(struct app *app, uint32_t tag, enum answer answer, const char *text)
{
	struct app_action *slot = action_of_tag(app, tag);
	size_t index = tag % ACTION_REPLIES_MAX;
	if (slot == NULL)
		return;
	struct action *a = slot->action;
	enum action_stage before = a->stage;
	if (index < a->target_count) {
		int64_t took_us = clock_mono_us() - slot->sent_us[index];
		a->rtt_us[index] = took_us > INT32_MAX ? INT32_MAX : (int32_t)took_us;
	}
	if (answer == ANSWER_OK)
		app_action_note_success(app, slot, tag);
	if (answer == ANSWER_REFUSED)
		action_refused(a, app->model, index, text, clock_mono_ms());
	else
		action_replied(a, app->model, index, answer, text, clock_mono_ms());
	app_action_report_change(app, slot, before);
	app_redraw(app);
}

void app_action_on_reply(uint32_t tag, enum answer answer, enum server_error error,
			 const char *text, void *owner)
{
	struct app *app = owner;
	struct app_action *slot = action_of_tag(app, tag);
	(void)error;
	take_reply(app, tag, answer, text);
	if (slot != NULL && slot->action->by_commands && !slot->action->kind->is_aimed)
		watch_ask_roles_soon(app->watch);
	app_actions_follow_group(app, slot != NULL ? slot->action->on.group_id : 0);
}

static void send_command(struct app *app, const struct action_command *command, uint32_t tag)
{
	const char *argv[ACTION_ARGV_MAX];
	for (int i = 0; i < command->argc; i++)
		argv[i] = command->argv[i];
	app_action_await_rewrite(action_of_tag(app, tag), command, tag);
	if (command->node_id == NEWCOMER_ID
		? !newcomer_link_send(action_of_tag(app, tag)->newcomer, command, tag,
				      app_action_on_reply)
		: !watch_send(app->watch, command->node_id, command->argc, argv, tag,
			      app_action_on_reply, app))
		take_reply(app, tag, ANSWER_LOST, "no connection to it");
}

void app_action_send_to_targets(struct app *app, struct app_action *slot)
{
	struct action *a = slot->action;
	struct action_command command;
	for (;;) {
		enum action_stage before = a->stage;
		bool is_due = action_next_target(a, app->model, clock_mono_ms(), &command);
		app_action_report_change(app, slot, before);
		if (!is_due)
			return;
		app_action_inform_guard(slot);
		slot->sent_us[a->sent - 1] = clock_mono_us();
		send_command(app, &command, action_tag(a, a->sent - 1));
	}
}

static void clients_listed(uint32_t tag, const struct client_list_reply *census, const char *why,
			   void *owner)
{
	struct app *app = owner;
	struct app_action *slot = action_of_tag(app, tag);
	if (census == NULL)
		take_reply(app, tag, ANSWER_REFUSED, why);
	else if (slot != NULL)
		action_listed(slot->action, tag % ACTION_REPLIES_MAX, census);
	app_actions_follow_group(app, slot != NULL ? slot->action->on.group_id : 0);
}

void app_action_send_commands(struct app *app, struct app_action *slot)
{
	struct action *a = slot->action;
	struct action_command command;
	for (;;) {
		enum action_stage before = a->stage;
		bool is_due = action_next(a, app->model, clock_mono_ms(), &command);
		app_action_report_change(app, slot, before);
		if (!is_due)
			return;
		uint32_t tag = action_tag(a, a->command_count - 1);
		app_action_keep_safeguards(app, slot);
		app_action_inform_guard(slot);
		/* Without a history, only the server shows the pause of an earlier session's backup. */
		const struct node *n = model_node(app->model, command.node_id);
		if (n != NULL &&
		    (a->has_paused || (a->kind == &action_demote && a->command_count == 1 &&
				       n->denials.paused_ms != 0)))
			app_action_note_pause(app, n, true);
		if (!command.lists_clients)
			send_command(app, &command, tag);
		else if (!watch_request_client_list(app->watch, command.node_id, tag,
						    clients_listed, app))
			take_reply(app, tag, ANSWER_LOST, "no connection to it");
	}
}

static void clients_came(uint32_t action_id, const struct client_list_reply *census,
			 const char *why, void *owner)
{
	struct app *app = owner;
	struct app_action *slot = app_action_slot(app, action_id);
	(void)why;
	if (slot == NULL)
		return;
	uint32_t node_id = slot->clients_of;
	slot->clients_of = 0;
	action_sees_clients(slot->action, node_id, census, clock_mono_ms());
}

void app_action_list_clients(struct app *app, struct app_action *slot)
{
	uint32_t node_id = slot->clients_of == 0
			       ? action_wants_clients(slot->action, app->model, clock_mono_ms())
			       : 0;
	if (node_id == 0)
		return;
	slot->clients_of = node_id;
	if (!watch_request_client_list(app->watch, node_id, slot->action->id, clients_came, app))
		clients_came(slot->action->id, NULL, "no connection to it", app);
}

void app_action_informed(struct app *app, struct app_action *slot, const struct query_reply *answer)
{
	struct action *a = slot->action;
	enum action_stage before = a->stage;
	if (action_is_over(a))
		return;
	a->kind->informed(a, app->model, answer, clock_mono_ms());
	if (a->stage != before)
		app_action_report(app, a);
	app_redraw(app);
}
