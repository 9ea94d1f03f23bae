/* Tells the model and the log what actions do: their stages, and the roles that they save. */
#include <string.h>

#include "actions/membership/newcomer.h"
#include "actions/setting/set_setting.h"
#include "app/action/app_actions_private.h"
#include "app/app.h"
#include "app/cli/run.h"
#include "app/switchover/supervisor.h"
#include "base/clock.h"

/* --- which roles an action changes, and which it saves (replication/saved_role.h) ------------- */

static void observe(struct app *app, uint32_t node_id, enum saved_role_news news)
{
	app_observe_local(app, ASK_SAVED_ROLE, node_id,
			  (union local_facts){.saved_role = {.news = news, .master = ""}});
}

void app_action_note_roles(struct app *app, const struct action *a)
{
	const struct group *g;

	/* An observation may move the group. */
	for (size_t i = 0; (g = model_group(app->model, a->on.group_id)) && i < g->member_count;
	     i++) {
		const struct node *n = model_node(app->model, g->member_ids[i]);

		if (n && action_tracks_role(a, app->model, n))
			observe(app, n->id, SAVED_ROLE_WILL_CHANGE);
	}
}

/* Call when the action has attached its newcomer. */
static void app_action_note_newcomer(struct app *app, const struct action *a)
{
	const struct node *n = newcomer_server(a);

	if (action_tracks_role(a, app->model, n) && !newcomer_is_saved(a))
		memcpy(app->unsaved_newcomer, n->info.run_id, ID_BYTES);
}

/* Finds an attached server by its run id, because its master may list it under another address. */
void app_action_find_newcomer(struct app *app)
{
	const struct node *n;

	for (size_t at = 0; app->unsaved_newcomer[0] && (n = model_next_node(app->model, &at));)
		if (n->info_at_ms != 0 && strcmp(n->run_id, app->unsaved_newcomer) == 0) {
			app->unsaved_newcomer[0] = '\0';
			observe(app, n->id, SAVED_ROLE_WAS_MASTER);
		}
}

void app_action_note_rewrite(struct app *app, uint32_t node_id)
{
	const struct node *n = model_node(app->model, node_id);

	if (n && n->copy.saved_role.is_noted)
		observe(app, node_id, SAVED_ROLE_IS_CURRENT);
}

void app_action_await_rewrite(struct app_action *slot, const struct action_command *c, uint32_t tag)
{
	if (c->argc == 2 && strcmp(c->argv[1], "REWRITE") == 0 &&
	    slot->rewrite_count < APP_REWRITES_MAX)
		slot->rewrites[slot->rewrite_count++] = (struct sent_rewrite){tag, c->node_id};
}

void app_action_note_success(struct app *app, const struct app_action *slot, uint32_t tag)
{
	for (size_t i = 0; i < slot->rewrite_count; i++)
		if (slot->rewrites[i].tag == tag)
			app_action_note_rewrite(app, slot->rewrites[i].node_id);
}

/* --- the stages of actions, and an operator's notes ------------------------------------------- */

void app_action_observe(struct app *app, uint32_t node_id, struct action_facts *facts,
			enum server_error error, const char *text)
{
	const struct observation obs = {.question = ASK_ACTION,
					.node_id = node_id,
					.recv_ms = clock_mono_ms(),
					.wall_ms = clock_wall_ms(),
					.rtt_us = -1,
					.error = error,
					.text = text,
					.u.action = facts};
	facts->operator_name = app->operator_name;
	app_observe(app, &obs);
	app_redraw(app);
}

void app_note(struct app *app, uint32_t node_id, const char *subject, const char *text)
{
	app_observe_local(app, ASK_NOTE, node_id,
			  (union local_facts){.note = {subject, text, app->operator_name}});
}

void app_ack(struct app *app, uint32_t node_id, int64_t seconds)
{
	app_observe_local(app, ASK_ACK, node_id,
			  (union local_facts){.ack = {seconds, app->operator_name}});
}

void app_tell_action(struct app *app, uint32_t node_id, struct action_facts *facts)
{
	app_action_observe(app, node_id, facts, ERROR_NONE, NULL);
}

void app_tell_alert(struct app *app, const char *why)
{
	app_observe_local(app, ASK_ON_ALERT, 0,
			  (union local_facts){.on_alert = {why != NULL, why != NULL ? why : ""}});
}

/* The screen is gone. Who ran redoubt in a script or a terminal multiplexer learns the outcome by the exit status. */
static void say_finished(struct app *app, const struct action *a)
{
	if (a->stage != ACTION_VERIFIED)
		app->exit_status = run_status_of(a->stage, a->new_master_id != 0);
	buf_addf(&app->last_outcomes, "redoubt: %s %s: %s%s\n", a->kind->name, a->subject,
		 a->stage == ACTION_UNKNOWN && a->new_master_id == 0 ? "outcome unknown: " : "",
		 a->outcome);
}

void app_action_report(struct app *app, const struct action *a)
{
	char command[SENTENCE_BYTES];
	struct action_facts facts;
	int64_t waited_ms = action_waited_ms(a);
	if (waited_ms != FACT_UNKNOWN)
		app_observe_local(app, ASK_WRITE_PAUSE, action_target_now(a),
				  (union local_facts){.write_pause = {a->subject, waited_ms}});
	if (a->kind->adds_member && a->stage == ACTION_VERIFIED)
		app_action_note_newcomer(app, a);
	action_facts_fill(a, &facts);
	facts.command = action_command_text(a, command, sizeof(command));
	if (a->sheet.is_cancelled && a->stage == ACTION_FAILED)
		facts.outcome = ACTION_CANCELLED;
	bool refused = a->stage == ACTION_REFUSED;
	if (a->kind == &action_set_setting && action_is_over(a))
		watch_reread_settings(app->watch, a->on.deployment_id);
	if (app->is_finishing && a->kind->changes && action_is_over(a))
		say_finished(app, a);
	app_action_observe(app, action_target_now(a), &facts, refused ? a->refused : ERROR_NONE,
			   refused ? a->refused_words : NULL);
}

void app_action_report_change(struct app *app, struct app_action *slot, enum action_stage before)
{
	supervisor_check_end(slot->supervisor, before);
	if (slot->action->stage != before)
		app_action_report(app, slot->action);
}

void app_action_changed(struct app *app, struct action *a, enum action_stage before)
{
	if (a->stage != before)
		app_action_report(app, a);
	app_redraw(app);
}
