#include "app/action/app_actions.h"

#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "app/app.h"
#include "app/action/app_query.h"
#include "app/maintenance/drain.h"
#include "app/lost_writes/write_store.h"
#include "app/switchover/journal_scan.h"
#include "app/switchover/placeholder_replicas.h"
#include "app/cli/run.h"
#include "app/switchover/queued_demotion.h"
#include "app/switchover/supervisor.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "app/preflight/preflight_run.h"
#include "app/action/app_demotion.h"
#include "app/action/detached_demotions.h"
#include "actions/failover/failover.h"
#include "actions/membership/accept_replicas.h"
#include "app/alert/wanted_replicas.h"
#include "actions/membership/newcomer.h"
#include "app/membership/newcomer_link.h"
#include "app/remedy/remedy_line.h"
#include "actions/setting/set_setting.h"

#define SENTINEL_ALLOWANCE_MS 20000 /* a blocked name lookup, with the resolver's retries */
#define LEAVE_ASKED_MS 5000 /* as long as the question is on the screen */

/* --- may it be sent, and its sheet ------------------------------------------------------------ */

/* Why nothing that changes something is sent; NULL: it is. */
static const char *app_refusal(const struct app *app, uint32_t deployment_id)
{
	if (app_is_read_only(app, deployment_id))
		return "read-only: no action can be triggered";
	return app->options->mode == RUN_DUMP ? "--dump sends nothing" : NULL;
}

const char *app_action_refusal(const struct app *app, const struct action_kind *kind,
			       const struct action_context *on, char out[SENTENCE_BYTES])
{
	if (app->replay != NULL)
		return "a replay: no action is possible";
	/* Its picture must not have the name of a key. */
	if (!kind->changes)
		return kind->inquire != NULL && app->options->mode == RUN_DUMP ? "--dump sends nothing" : NULL;
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++) {
		const struct action *other = app->actions[i].action;
		if (other == NULL || !action_conflicts(other, on) || action_goes_beside(kind, other))
			continue;
		text_format(out, SENTENCE_BYTES, "a %s of %s is running", other->kind->name, other->subject);
		return out;
	}
	return app_refusal(app, on->deployment_id);
}

static void say_link(struct app *app, struct action *a)
{
	char words[SENTENCE_BYTES];
	if (a->kind->about_link && a->target_count > 0 &&
	    watch_describe(app->watch, a->target_ids[0], words, sizeof(words)))
		sheet_line_add(&a->sheet, HEALTH_OK, "connection", "%s", words);
}

static bool is_busy(const struct app *app, const struct action_kind *kind,
		    const struct action_context *on)
{
	for (size_t i = 0; kind->changes && i < APP_ACTIONS_MAX; i++) {
		const struct action *other = app->actions[i].action;
		if (other != NULL && action_conflicts(other, on) && !action_goes_beside(kind, other))
			return true;
	}
	return false;
}

/* The same thing was asked for and its sheet left: that is opened again, wherever it is by now. */
static struct action *left_under_way(struct app *app, const struct action_kind *kind,
				     const struct action_context *on)
{
	for (size_t i = 0; kind->live && i < APP_ACTIONS_MAX; i++) {
		struct app_action *slot = &app->actions[i];
		if (slot->action == NULL || slot->open || slot->action->kind != kind ||
		    !action_conflicts(slot->action, on))
			continue;
		slot->open = true;
		return slot->action;
	}
	return NULL;
}

struct app_action *app_action_slot(struct app *app, uint32_t action_id)
{
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++)
		if (app->actions[i].action != NULL && app->actions[i].action->id == action_id)
			return &app->actions[i];
	return NULL;
}

/* error, text: of the refusal that it is about. */
static void observe_action(struct app *app, uint32_t node_id, struct action_facts *facts,
			   enum server_error error, const char *text)
{
	const struct observation obs = { .question = ASK_ACTION,
					 .node_id = node_id,
					 .recv_ms = clock_mono_ms(),
					 .wall_ms = clock_wall_ms(),
					 .rtt_us = -1,
					 .error = error,
					 .text = text,
					 .u.action = facts };
	facts->operator_name = app->operator_name;
	app_observe(app, &obs);
	app_redraw(app);
}

void app_note(struct app *app, uint32_t node_id, const char *subject, const char *text)
{
	app_observe_local(app, ASK_NOTE, node_id, (union local_facts){ .note = { subject, text, app->operator_name } });
}

static void note_pause(struct app *app, const struct node *n, bool is_paused)
{
	app_observe_local(app, ASK_BACKUP_PAUSE, n->id, (union local_facts){ .is_paused = is_paused });
}

void app_ack(struct app *app, uint32_t node_id, int64_t seconds)
{
	app_observe_local(app, ASK_ACK, node_id, (union local_facts){ .ack = { seconds, app->operator_name } });
}

void app_tell_action(struct app *app, uint32_t node_id, struct action_facts *facts)
{
	observe_action(app, node_id, facts, ERROR_NONE, NULL);
}

void app_tell_alert(struct app *app, const char *why)
{
	app_observe_local(app, ASK_ON_ALERT, 0, (union local_facts){ .on_alert = { why != NULL, why != NULL ? why : "" } });
}

static void permission_answered(uint32_t action_id, enum answer answer, enum server_error error,
				const char *text, void *owner)
{
	struct app *app = owner;
	struct app_action *slot = app_action_slot(app, action_id);
	struct action_facts facts;
	if (slot == NULL) /* left meanwhile */
		return;
	if (action_asked(slot->action, answer, error, text, clock_mono_ms(), &facts))
		observe_action(app, slot->action->may.node_id, &facts, error, text);
	if (!action_fall_back(slot->action, app->model, clock_mono_ms()))
		action_brief_again(slot->action, app->model, clock_mono_ms());
	else if (app->ui != NULL)
		app->screen->action_changed(app->ui, slot->action);
	if (!slot->action->may.is_deferred)
		app_action_ask(app, slot->action); /* the next question */
	app_redraw(app);
}

/* Anew for each sheet: ACLs are changed while we watch. */
void app_action_ask(struct app *app, struct action *a)
{
	char words[ACTION_ASK_ARGV][NAME_BYTES];
	const char *argv[ACTION_ASK_ARGV];
	struct action_facts facts;
	int argc = action_ask(a, app->model, words, clock_mono_ms());
	if (a->kind->adds_member)
		newcomer_link_follow(app, app_action_slot(app, a->id));
	for (int i = 0; i < argc; i++)
		argv[i] = words[i];
	if (argc == 0 || watch_send(app->watch, a->may.node_id, argc, argv, a->id, permission_answered, app))
		return;
	action_asked(a, ANSWER_LOST, ERROR_OTHER, "no connection to it", clock_mono_ms(), &facts);
	action_brief_again(a, app->model, clock_mono_ms());
}

void app_action_demotion_changed(struct app *app, uint32_t action_id, enum safeguard_state state, const char *client_id,
		      const char *why)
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
static void keep_placeholders(struct app *app, struct app_action *slot, const struct node *n, enum safeguard_need wish)
{
	struct action *a = slot->action;
	bool has_order = a->switchover->demotion.state == SAFEGUARD_READY || a->switchover->demotion.state == SAFEGUARD_PLACED;
	if (wish == SAFEGUARD_UNWANTED || !has_order || a->suspended || a->switchover->fence.replicas == 0) {
		placeholder_replicas_free(slot->placeholders);
		slot->placeholders = NULL;
		return;
	}
	if (slot->placeholders == NULL && n != NULL)
		slot->placeholders = placeholder_replicas_new(app, n, &a->switchover->fence);
	if (slot->placeholders != NULL && wish == SAFEGUARD_NOW)
		placeholder_replicas_attach(slot->placeholders);
}

static void keep_order(struct app *app, struct app_action *slot)
{
	struct action *a = slot->action;
	uint32_t node_id = 0;
	enum safeguard_need wish = switchover_safeguards(a, &node_id);
	const struct node *n = model_node(app->model, node_id);
	if (a->switchover == NULL)
		return;
	/* An order that the server has not confirmed must not reach it late. */
	if (wish == SAFEGUARD_UNWANTED || (a->suspended && a->switchover->demotion.state != SAFEGUARD_PLACED)) {
		queued_demotion_free(slot->order);
		slot->order = NULL;
	} else if (!a->suspended && slot->order == NULL && n != NULL) {
		slot->order = queued_demotion_new(app, a->id, n);
	}
	if (slot->order != NULL && wish == SAFEGUARD_NOW)
		queued_demotion_place(slot->order);
	keep_placeholders(app, slot, n, wish);
}

/* Before each command: the guard must know what may have been sent. */
static void keep_guard(struct app_action *slot)
{
	supervisor_report_progress(slot->supervisor, slot->order != NULL ? queued_demotion_fd(slot->order) : -1);
}

static void clients_came(uint32_t action_id, const struct client_list_reply *census, const char *why, void *owner)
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

static void ask_clients(struct app *app, struct app_action *slot)
{
	uint32_t node_id = slot->clients_of == 0 ? action_wants_clients(slot->action, app->model, clock_mono_ms()) : 0;
	if (node_id == 0)
		return;
	slot->clients_of = node_id;
	if (!watch_request_client_list(app->watch, node_id, slot->action->id, clients_came, app))
		clients_came(slot->action->id, NULL, "no connection to it", app);
}

static void free_slot(struct app_action *slot)
{
	supervisor_free(slot->supervisor);
	newcomer_link_free(slot->newcomer);
	placeholder_replicas_free(slot->placeholders);
	queued_demotion_free(slot->order);
	demotion_file_free(slot->demotion.file);
	action_free(slot->action);
	*slot = (struct app_action){ .action = NULL };
}

struct action *app_action_open(struct app *app, const struct action_kind *kind,
			       const struct action_context *on)
{
	char words[SENTENCE_BYTES];
	struct action *again = left_under_way(app, kind, on);
	if (again != NULL)
		return again;
	if (app->replay != NULL || is_busy(app, kind, on)) {
		app_notice(app, HEALTH_WARNING, "%s", app_action_refusal(app, kind, on, words));
		return NULL;
	}
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++) {
		if (app->actions[i].action != NULL)
			continue;
		struct action *a = action_open(kind, on, app->model, app_refusal(app, on->deployment_id),
					       clock_mono_ms());
		app->actions[i] = (struct app_action){ .action = a, .open = true };
		say_link(app, a);
		if (kind == &action_repair)
			journal_scan_describe(app->journals, a);
		app_action_ask(app, a);
		app_send_query(app, &app->actions[i]);
		return a;
	}
	app_notice(app, HEALTH_WARNING, "%d actions are already running", APP_ACTIONS_MAX);
	return NULL;
}

void app_action_close(struct app *app, struct action *a)
{
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++) {
		struct app_action *slot = &app->actions[i];
		if (slot->action != a)
			continue;
		slot->open = false;
		if (a->stage == ACTION_SENT || a->stage == ACTION_ACCEPTED || a->has_paused)
			return;
		slot->is_reported = true;
		if (!app_demotion_is_pending(slot))
			free_slot(slot);
	}
}

/* --- what comes of it ------------------------------------------------------------------------- */

/* The screen is gone. Who ran redoubt in a script or a terminal multiplexer learns the outcome by the exit status. */
static void say_finished(struct app *app, const struct action *a)
{
	if (a->stage != ACTION_VERIFIED)
		app->exit_status = run_status_of(a->stage, a->new_master_id != 0);
	buf_addf(&app->last_outcomes, "redoubt: %s %s: %s%s\n", a->kind->name, a->subject,
		 a->stage == ACTION_UNKNOWN && a->new_master_id == 0 ? "outcome unknown: " : "", a->outcome);
}

static void action_report(struct app *app, const struct action *a)
{
	char command[SENTENCE_BYTES];
	struct action_facts facts;
	int64_t waited_ms = action_waited_ms(a);
	if (waited_ms != FACT_UNKNOWN)
		app_observe_local(app, ASK_WRITE_PAUSE, action_target_now(a),
				  (union local_facts){ .write_pause = { a->subject, waited_ms } });
	action_facts_fill(a, &facts);
	facts.command = action_command_text(a, command, sizeof(command));
	if (a->sheet.is_cancelled && a->stage == ACTION_FAILED)
		facts.outcome = ACTION_CANCELLED;
	bool refused = a->stage == ACTION_REFUSED;
	if (a->kind == &action_set_setting && action_is_over(a))
		watch_reread_settings(app->watch, a->on.deployment_id);
	if (app->is_finishing && a->kind->changes && action_is_over(a))
		say_finished(app, a);
	observe_action(app, action_target_now(a), &facts, refused ? a->refused : ERROR_NONE,
		       refused ? a->refused_words : NULL);
}

/* A switchover is over only when its supervisor has checked the servers. */
static void report_change(struct app *app, struct app_action *slot, enum action_stage before)
{
	supervisor_check_end(slot->supervisor, before);
	if (slot->action->stage != before)
		action_report(app, slot->action);
}

void app_action_changed(struct app *app, struct action *a, enum action_stage before)
{
	if (a->stage != before)
		action_report(app, a);
	app_redraw(app);
}

void app_action_informed(struct app *app, struct app_action *slot, const struct query_reply *answer)
{
	struct action *a = slot->action;
	enum action_stage before = a->stage;
	if (action_is_over(a))
		return;
	a->kind->informed(a, app->model, answer, clock_mono_ms());
	if (a->stage != before)
		action_report(app, a);
	app_redraw(app);
}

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
		if (slot->action != NULL && action_tag(slot->action, tag % ACTION_REPLIES_MAX) == tag)
			return slot;
	return NULL;
}

static void take_reply(struct app *app, uint32_t tag, enum answer answer, enum server_error error,
		       const char *text)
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
	if (answer == ANSWER_REFUSED)
		action_refused(a, app->model, index, error, text, clock_mono_ms());
	else
		action_replied(a, app->model, index, answer, text, clock_mono_ms());
	report_change(app, slot, before);
	app_redraw(app);
}

static void action_done(uint32_t tag, enum answer answer, enum server_error error, const char *text,
			void *owner)
{
	struct app *app = owner;
	struct app_action *slot = action_of_tag(app, tag);
	take_reply(app, tag, answer, error, text);
	if (slot != NULL && slot->action->by_commands && !slot->action->kind->is_aimed)
		watch_ask_roles_soon(app->watch);
	app_actions_follow(app);
}

/* --- on its way ------------------------------------------------------------------------------- */

static void send_command(struct app *app, const struct action_command *command, uint32_t tag)
{
	const char *argv[ACTION_ARGV_MAX];
	for (int i = 0; i < command->argc; i++)
		argv[i] = command->argv[i];
	if (command->node_id == NEWCOMER_ID
		? !newcomer_link_send(action_of_tag(app, tag)->newcomer, command, tag, action_done)
		: !watch_send(app->watch, command->node_id, command->argc, argv, tag, action_done, app))
		take_reply(app, tag, ANSWER_LOST, ERROR_OTHER, "no connection to it");
}

/* To every target that is due; in a sequence that is one at a time. */
static void send_due(struct app *app, struct app_action *slot)
{
	struct action *a = slot->action;
	struct action_command command;
	for (;;) {
		enum action_stage before = a->stage;
		bool is_due = action_next_target(a, app->model, clock_mono_ms(), &command);
		report_change(app, slot, before);
		if (!is_due)
			return;
		keep_guard(slot);
		slot->sent_us[a->sent - 1] = clock_mono_us();
		send_command(app, &command, action_tag(a, a->sent - 1));
	}
}

static void clients_listed(uint32_t tag, const struct client_list_reply *census, const char *why, void *owner)
{
	struct app *app = owner;
	struct app_action *slot = action_of_tag(app, tag);
	if (census == NULL)
		take_reply(app, tag, ANSWER_REFUSED, ERROR_OTHER, why);
	else if (slot != NULL)
		action_listed(slot->action, tag % ACTION_REPLIES_MAX, census);
	app_actions_follow(app);
}

/* Different ones, as the kind says; what is learnt meanwhile decides, so it is asked for more often. */
static void send_commands(struct app *app, struct app_action *slot)
{
	struct action *a = slot->action;
	struct action_command command;
	for (;;) {
		enum action_stage before = a->stage;
		bool is_due = action_next(a, app->model, clock_mono_ms(), &command);
		report_change(app, slot, before);
		if (!is_due)
			return;
		uint32_t tag = action_tag(a, a->command_count - 1);
		keep_order(app, slot);
		keep_guard(slot);
		/* Without a history, only the server shows the pause of an earlier session's backup. */
		const struct node *n = model_node(app->model, command.node_id);
		if (n != NULL &&
		    (a->has_paused || (a->kind == &action_demote && a->command_count == 1 && n->denials.paused_ms != 0)))
			note_pause(app, n, true);
		if (!command.lists_clients)
			send_command(app, &command, tag);
		else if (!watch_request_client_list(app->watch, command.node_id, tag,
						    clients_listed, app))
			take_reply(app, tag, ANSWER_LOST, ERROR_OTHER, "no connection to it");
	}
}

/* Of each at once: writes may be paused until these are known. */
static void follow_roles(struct app *app)
{
	struct watch_roles of[APP_ACTIONS_MAX];
	size_t count = 0;
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++) {
		const struct action *a = app->actions[i].action;
		if (a == NULL || (a->kind != &action_failover && a->kind != &action_demote) ||
		    (a->stage != ACTION_SENT && a->stage != ACTION_ACCEPTED) || (a->suspended && a->offered_cost))
			continue;
		bool leads = a->by_commands && a->kind == &action_failover;
		of[count++] = (struct watch_roles){ a->on.group_id, leads ? a->target_ids[0] : 0 };
	}
	if (app->watch != NULL)
		watch_follow_roles(app->watch, of, count);
}

/* A typed confirmation is cleared if it was meant for other commands, processes or losses. */
static void watch_dialog(struct app *app, struct action *a)
{
	uint32_t id = a->id;
	int64_t changed_ms = a->shown.changed_ms;
	action_watch(a, app->model, clock_mono_ms());
	if ((a->id != id || a->shown.changed_ms != changed_ms) && app->ui != NULL)
		app->screen->action_changed(app->ui, a);
	if (a->id != id || (a->may.is_deferred && node_is_connected(model_node(app->model, a->old_master_id))))
		app_action_ask(app, a);
}

static const char *keys_of(const struct app *app, const struct app_action *slot)
{
	if (supervisor_can_cancel(slot->supervisor))
		return slot->action->offered_cost ? "p proceeds now   x cancels" : "x cancels";
	return failover_keys(slot->action, app->model, clock_mono_ms());
}

/* Adds the command that copies functions to the result for a new master, once that has been polled. */
static void show_copy_of_functions(const struct app *app, struct action *a)
{
	if (a->kind != &action_add_node || a->stage != ACTION_VERIFIED)
		return;
	const struct node *n = newcomer_cluster_member(a, app->model);
	const struct remedy_choice copy = { .id = REMEDY_COPY_FUNCTIONS,
					    .about = { .deployment_id = a->on.deployment_id, .node_id = n ? n->id : 0 } };
	struct remedy_servers servers;
	struct buf line = BUF_INIT;
	size_t at = a->sheet.line_count;
	if (remedy_servers_of(app->model, &copy, &servers) && servers.nodes[0] == n && remedy_line(app, &copy, &line) &&
	    line.len < SENTENCE_BYTES)
		sheet_line_add_once(&a->sheet, HEALTH_OK, "functions", buf_str(&line));
	if (a->sheet.line_count > at)
		a->sheet.lines[at].look = LOOK_COMMAND;
	buf_free(&line);
}

/* What a sheet says is kept up to date, before it is sent and after it. */
static bool sheet_follows(struct app *app, struct app_action *slot)
{
	struct action *a = slot->action;
	enum action_stage stage = a->stage;
	struct sheet *before = mem_alloc(sizeof(*before));
	*before = a->sheet;
	watch_dialog(app, a);
	if (action_follow(a, app->model, clock_mono_ms()))
		report_change(app, slot, stage);
	supervisor_describe(slot->supervisor);
	show_copy_of_functions(app, a);
	if (slot->supervisor != NULL || a->kind == &action_failover)
		a->sheet.keys = keys_of(app, slot);
	bool changed = memcmp(before, &a->sheet, sizeof(*before)) != 0;
	free(before);
	return changed;
}

/* A timeout would discard the reply that a failover waits for. */
static void extend_timeouts(struct app *app, const struct action *a)
{
	const struct group *g = model_group(app->model, a->on.group_id);
	if (action_is_over(a) || a->refusal != NULL || app->watch == NULL)
		return;
	if (failover_mode_has(a->mode, MODE_NEEDS_MASTER) && a->stall_allowance_ms > 0)
		watch_extend_timeout(app->watch, a->old_master_id, a->stall_allowance_ms);
	if (g == NULL || !switchover_is_direct(a) || a->stage == ACTION_NONE || a->suspended)
		return;
	for (size_t i = 0; i < g->view_count; i++)
		watch_extend_timeout(app->watch, g->views[i].sentinel_id, SENTINEL_ALLOWANCE_MS);
}

/* Shows the result of an action whose dialog was left, and frees it once nothing remains to do. */
static void retire(struct app *app, struct app_action *slot)
{
	const struct action *a = slot->action;
	if (!slot->is_reported)
		app_notice(app, a->stage == ACTION_VERIFIED || a->sheet.is_cancelled ? HEALTH_OK : HEALTH_CRITICAL,
			   "%s %s: %s", a->kind->name, a->subject, a->outcome);
	slot->is_reported = true;
	if (!app_demotion_is_pending(slot))
		free_slot(slot);
}

static bool end_pause(struct app *app, const struct node *n)
{
	const char *argv[] = { "CLIENT", "UNPAUSE" };
	if (app_refusal(app, n->deployment_id) != NULL || !watch_send(app->watch, n->id, 2, argv, 0, action_done, app))
		return false;
	note_pause(app, n, false);
	return true;
}

/* The pause of a backup ends if the save fails. Otherwise the model keeps it, also for the next session. */
static void follow_pause(struct app *app, struct action *a)
{
	const struct node *n = model_node(app->model, a->target_ids[0]);
	if (a->has_paused && action_is_over(a))
		a->has_paused = n != NULL && a->stage != ACTION_VERIFIED && n->copy.paused_ms != 0 &&
				node_presence(n) != PRESENCE_REFUSED && !end_pause(app, n);
}

/* True if n is the master, and its rival has become its replica during the pause. */
static bool was_chosen(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	FOR_EACH_MEMBER(other, m, g)
		if (other->upstream_id == n->id && node_said_since(other, other->role_ms) > n->copy.paused_ms)
			return node_is_master_of(m, n, g);
	return false;
}

void app_actions_end_pause(struct app *app, const struct node *n)
{
	if (n != NULL && n->copy.paused_ms != 0 && (node_says_replica(n) || was_chosen(app->model, n)) &&
	    app->options->mode == RUN_SCREEN)
		end_pause(app, n);
}

const struct node *app_actions_paused_node(const struct app *app)
{
	FOR_EACH_MODEL_NODE(n, app->model)
		if (app->replay == NULL && n->copy.paused_ms != 0 && clock_mono_ms() - n->copy.paused_ms < BACKUP_PAUSE_MS &&
		    node_presence(n) != PRESENCE_REFUSED && app_refusal(app, n->deployment_id) == NULL)
			return n;
	return NULL;
}

void app_actions_follow(struct app *app)
{
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++) {
		struct app_action *slot = &app->actions[i];
		if (slot->action == NULL)
			continue;
		supervisor_watch_contact(slot->supervisor);
		if (sheet_follows(app, slot))
			app_redraw(app);
		extend_timeouts(app, slot->action);
		preflight_find_rival(app, slot->action);
		supervisor_prepare(slot->supervisor);
		if (!slot->action->suspended)
			app_send_query(app, slot);
		send_due(app, slot);
		send_commands(app, slot);
		ask_clients(app, slot);
		newcomer_link_follow(app, slot);
		keep_order(app, slot);
		keep_guard(slot);
		if (app->run != NULL)
			run_print_progress(app->run, slot->action);
		follow_pause(app, slot->action);
		if (action_is_over(slot->action) && !slot->open && !slot->action->has_paused)
			retire(app, slot);
	}
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++)
		app_demotion_follow(app, &app->actions[i]);
	follow_roles(app);
	drain_advance(app);
}

void app_action_started(struct app *app, struct action *a)
{
	action_started(a, clock_mono_ms());
	action_report(app, a);
	/* The steps need current facts, and unreachable servers get another attempt. */
	if (a->by_commands && !(a->switchover != NULL && a->switchover->cluster != NULL) && !a->kind->is_aimed)
		watch_poll_now(app->watch);
}

void app_action_send(struct app *app, struct action *a)
{
	char words[SENTENCE_BYTES];
	/* Another one may have begun since its sheet was opened: a drain goes on behind it. */
	const char *why = app_action_refusal(app, a->kind, &a->on, words);
	if (why != NULL) {
		action_refuse(a, app->model, why, clock_mono_ms());
		return;
	}
	if (!action_recheck(a, app->model, clock_mono_ms()))
		return;
	if (a->kind == &action_accept_replicas) {
		wanted_replicas_confirm(app, a);
		return;
	}
	action_sent(a, clock_mono_ms());
	if (a->kind->urgency != URGENCY_NONE)
		app_action_slot(app, a->id)->supervisor = supervisor_new(app, a);
	else
		app_action_started(app, a);
	for (size_t i = 0; a->kind->urgency != URGENCY_NONE && i < APP_ACTIONS_MAX; i++)
		if (app->actions[i].action != NULL && app->actions[i].action->on.group_id == a->on.group_id)
			supervisor_end_verification(app->actions[i].supervisor);
	app_actions_follow(app);
}

static bool is_on_its_way(const struct action *a)
{
	return a != NULL && (a->stage == ACTION_SENT || a->stage == ACTION_ACCEPTED);
}

bool app_action_stop(struct app *app, struct action *a)
{
	struct app_action *slot = app_action_slot(app, a->id);
	enum action_stage before = a->stage;
	bool goes_on = a->suspended ? supervisor_stop(slot->supervisor) : action_stop(a, clock_mono_ms());
	report_change(app, slot, before);
	return goes_on || supervisor_is_busy(slot->supervisor);
}

void app_action_cancel(struct app *app, struct action *a)
{
	if (!supervisor_can_cancel(app_action_slot(app, a->id)->supervisor))
		return;
	a->sheet.is_cancelled = true;
	text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "cancelling");
	app_action_stop(app, a);
	app_actions_follow(app);
}

static bool stop_all(struct app *app)
{
	bool goes_on = false;
	drain_stop(app);
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++)
		if (is_on_its_way(app->actions[i].action) && app->actions[i].action->kind->changes)
			goes_on |= app_action_stop(app, app->actions[i].action);
	app_actions_follow(app);
	return goes_on;
}

void app_actions_finish(struct app *app)
{
	struct pollfd err = { .fd = STDERR_FILENO, .events = POLLOUT };
	app->is_finishing = true;
	while (app->stop_requests < 2 && stop_all(app))
		ev_run(app->loop, EVRUN_ONCE);
	app->is_finishing = false;
	/* Only now, and only to a terminal that reads: the write must hold up neither a switchover nor the log. */
	if (app->last_outcomes.len > 0 && poll(&err, 1, 0) > 0)
		fputs(buf_str(&app->last_outcomes), stderr);
	buf_free(&app->last_outcomes);
}

/* Returns what quitting now would leave undone, or NULL. */
static const char *quit_warning(const struct app *app)
{
	bool is_running = drain_is_moving(app);
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++) {
		const struct action *a = app->actions[i].action;
		is_running |= is_on_its_way(a) && a->kind->changes;
	}
	if (is_running)
		return "an action is running: q again quits; a switchover is then finished or rolled back";
	if (write_store_count_undecided(app->write_store) > 0)
		return "writes of an old master are kept only here: :give-back, or q again to lose them";
	if (app_actions_paused_node(app) != NULL)
		return "a backup has paused writes: q again quits, and leaves them paused";
	return app_demotion_any_pending(app) ? "an old master is not demoted yet: q again quits, and leaves that to you" : NULL;
}

bool app_actions_hold(struct app *app)
{
	int64_t now_ms = clock_mono_ms();
	bool asked = app->leave_asked_ms != 0 && now_ms - app->leave_asked_ms < LEAVE_ASKED_MS;
	const char *warning = quit_warning(app);
	if (warning == NULL || asked)
		return false;
	app->leave_asked_ms = now_ms;
	/* A sheet may stand over the line for notices. */
	if (app->ui != NULL)
		app->screen->close_dialog(app->ui);
	app_notice(app, HEALTH_WARNING, "%s", warning);
	return true;
}

/* For who sits at the terminal: the log may be nobody's, and the screen is gone. */
static void say_left(const struct app *app, const struct action *a)
{
	bool by_signal = app->signal_number != 0 && app->signal_number != SIGINT;
	if (!a->kind->changes || app->options->mode != RUN_SCREEN ||
	    (by_signal && !isatty(STDERR_FILENO)))
		return;
	bool unknown = a->stage == ACTION_UNKNOWN;
	fprintf(stderr, "redoubt: %s %s: %s%s", a->kind->name, a->subject, unknown ? "outcome unknown: " : "",
		a->outcome);
	if (unknown && !a->by_commands && a->sent < a->target_count)
		fprintf(stderr, "; not sent to %zu of %zu", a->target_count - a->sent, a->target_count);
	fputc('\n', stderr);
}

/* What is on its way has an outcome that nobody here will see: the log must not end with "sent". */
void app_actions_leave(struct app *app)
{
	const struct node *paused = app->options->mode == RUN_SCREEN && app->model != NULL ? app_actions_paused_node(app) : NULL;
	char addr[ENDPOINT_TEXT_BYTES];
	if (paused != NULL && isatty(STDERR_FILENO))
		fprintf(stderr, "redoubt: writes to %s stay paused for up to 10 minutes, or until CLIENT UNPAUSE\n",
			endpoint_format(&paused->addr, addr));
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++) {
		struct action *a = app->actions[i].action;
		if (!is_on_its_way(a))
			continue;
		char last[sizeof(a->sheet.outcome)];
		text_format(last, sizeof(last), "%s", a->sheet.outcome);
		if (action_is_held(a))
			action_stop(a, clock_mono_ms());
		else
			action_end(a, ACTION_UNKNOWN, "quit before the end was seen: %s%s", last,
				   supervisor_has_guard(app->actions[i].supervisor) ? "; redoubt-guard goes on" : "");
		action_report(app, a);
		say_left(app, a);
	}
}

void app_actions_free(struct app *app)
{
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++)
		free_slot(&app->actions[i]);
}
