/* Opens and closes an action's dialog, sends its permission probes, and keeps its text up to date. */
#include <string.h>

#include "actions/failover/failover.h"
#include "actions/membership/newcomer.h"
#include "app/action/app_actions_private.h"
#include "app/action/app_demotion.h"
#include "app/action/app_query.h"
#include "app/app.h"
#include "app/membership/newcomer_link.h"
#include "app/remedy/remedy_line.h"
#include "app/switchover/journal_scan.h"
#include "app/switchover/supervisor.h"
#include "base/clock.h"

static void permission_answered(uint32_t action_id, enum answer answer, enum server_error error,
				const char *text, void *owner)
{
	struct app *app = owner;
	struct app_action *slot = app_action_slot(app, action_id);
	struct action_facts facts;
	if (slot == NULL) /* left meanwhile */
		return;
	if (action_asked(slot->action, answer, text, clock_mono_ms(), &facts))
		app_action_observe(app, slot->action->may.node_id, &facts, error, text);
	if (!failover_fall_back(slot->action, app->model, clock_mono_ms()))
		action_brief_again(slot->action, app->model, clock_mono_ms());
	else if (app->ui != NULL)
		app->screen->action_changed(app->ui, slot->action);
	if (!slot->action->may.is_deferred)
		app_action_ask(app, slot->action); /* the next question */
	app_redraw(app);
}

/* Anew for each dialog: ACLs are changed while we watch. */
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
	if (argc == 0 ||
	    watch_send(app->watch, a->may.node_id, argc, argv, a->id, permission_answered, app))
		return;
	action_asked(a, ANSWER_LOST, "no connection to it", clock_mono_ms(), &facts);
	action_brief_again(a, app->model, clock_mono_ms());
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
		if (other != NULL && action_conflicts(other, on) &&
		    !action_goes_beside(kind, other))
			return true;
	}
	return false;
}

/* The same thing was asked for and its dialog left: that is opened again, wherever it is by now. */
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
		struct action *a = action_open(
		    kind, on, app->model, app_refusal(app, on->deployment_id), clock_mono_ms());
		app->actions[i] = (struct app_action){.action = a, .open = true};
		say_link(app, a);
		if (kind->replaces_master && a->refusal == NULL && app->watch != NULL)
			watch_read_logins(app->watch, a->on.group_id);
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
			app_action_free_slot(slot);
	}
}

/* A typed confirmation is cleared if it was meant for other commands, processes or losses. */
static void watch_dialog(struct app *app, struct action *a)
{
	uint32_t id = a->id;
	int64_t changed_ms = a->shown.changed_ms;
	if (a->kind->replaces_master && a->on.is_attended && a->stage == ACTION_NONE &&
	    app->watch != NULL)
		watch_want_logins(app->watch, a->on.group_id);
	if (a->kind->replaces_master && !action_is_over(a) && app->watch != NULL)
		watch_keep_logins(app->watch, a->on.group_id);
	action_watch(a, app->model, clock_mono_ms());
	if ((a->id != id || a->shown.changed_ms != changed_ms) && app->ui != NULL)
		app->screen->action_changed(app->ui, a);
	if (a->id != id ||
	    (a->may.is_deferred && node_is_connected(model_node(app->model, a->master_id))))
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
	const struct remedy_choice copy = {
	    .id = REMEDY_COPY_FUNCTIONS,
	    .about = {.deployment_id = a->on.deployment_id, .node_id = n ? n->id : 0}};
	struct remedy_servers servers;
	struct buf line = BUF_INIT;
	size_t at = a->sheet.line_count;
	if (remedy_servers_of(app->model, &copy, &servers) && servers.nodes[0] == n &&
	    remedy_line(app, &copy, &line) && line.len < SENTENCE_BYTES)
		sheet_line_add_once(&a->sheet, HEALTH_OK, "functions", buf_str(&line));
	if (a->sheet.line_count > at)
		a->sheet.lines[at].look = LOOK_COMMAND;
	buf_free(&line);
}

bool app_action_update_dialog(struct app *app, struct app_action *slot)
{
	struct action *a = slot->action;
	enum action_stage stage = a->stage;
	struct sheet before = a->sheet;
	watch_dialog(app, a);
	if (action_follow(a, app->model, clock_mono_ms()))
		app_action_report_change(app, slot, stage);
	supervisor_describe(slot->supervisor);
	show_copy_of_functions(app, a);
	if (slot->supervisor != NULL || a->kind->replaces_master)
		a->sheet.keys = keys_of(app, slot);
	/* NOLINTNEXTLINE: a difference in the padding only costs a redraw */
	return memcmp(&before, &a->sheet, sizeof(before)) != 0;
}
