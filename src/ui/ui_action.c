/* The dialog of an action: what is selected, the confirmation that is typed, and what is sent then. */
#include <string.h>

#include "analysis/health/liveness.h"
#include "app/action/app_query.h"
#include "app/switchover/journal_scan.h"
#include "base/clock.h"
#include "base/text.h"
#include "ui/ui_offer.h"
#include "ui/ui_private.h"
#include "ui/ui_step.h"
#include "actions/failover/failover.h"

/* What is selected in the deployment that is shown: keys may be ahead of the frames, so the rows are
 * made anew first, and what they name is looked up. */
struct selection ui_selected(struct ui *ui)
{
	const struct model *m = ui->app->model;
	struct view_context c = ui_context(ui);
	struct selection s = { .deployment_id = c.deployment_id };
	struct view *v = ui_focused_view(ui);
	if (!ui_view_applies(ui, v) || v->ops->selection == NULL)
		return s;
	ui_refresh_view(ui, v, &c);
	v->ops->selection(v, &s);
	s.deployment_id = c.deployment_id;
	const struct group *g = model_group(m, s.group_id);
	const struct node *n = model_node(m, s.node_id);
	if (g == NULL || g->deployment_id != c.deployment_id)
		s.group_id = 0;
	if (n == NULL || n->deployment_id != c.deployment_id)
		s.node_id = 0;
	return s;
}

/* The deployment of a row of the fleet: its name, badges and theme stand above the dialog. */
static void show_fleet_selection(struct ui *ui)
{
	struct selection s = { 0 };
	struct view *v = ui_focused_view(ui);
	if (v->ops != &fleet_view)
		return;
	v->ops->selection(v, &s);
	if (s.deployment_id != ui->deployment_id && model_deployment(ui->app->model, s.deployment_id) != NULL)
		ui_show_deployment(ui, s.deployment_id);
}

struct action_context ui_action_context(struct ui *ui)
{
	show_fleet_selection(ui);
	struct selection s = ui_selected(ui);
	if (s.group_id == 0 && s.node_id == 0 && ui->current != SCREEN_FLEET)
		ui_selection_get(ui, &s);
	const struct deployment *d = model_deployment(ui->app->model, ui->deployment_id);
	/* With one master there is nothing to choose. */
	if (s.group_id == 0 && d != NULL && d->group_count == 1)
		s.group_id = d->groups[0]->id;
	return (struct action_context){ .deployment_id = ui->deployment_id,
					.group_id = s.group_id,
					.node_id = s.node_id,
					.aim = s.aim,
					.is_attended = true };
}

/* The title of a configured deployment begins with its name already. */
static void name_deployment(const struct model *m, struct action *a)
{
	const struct deployment *d = model_deployment(m, a->on.deployment_id);
	if (d == NULL || d->named || model_deployment_count(m) < 2 || strcmp(d->name, a->subject) == 0)
		return;
	text_format(a->sheet.title, sizeof(a->sheet.title), "%s  %s  in %s", a->words.label, a->subject, d->name);
}

bool ui_refuses_past(struct ui *ui)
{
	if (ui->past != NULL)
		app_notice(ui->app, HEALTH_UNKNOWN, "this is the past: go back to now first ($)");
	return ui->past != NULL;
}

void ui_open_dialog(struct ui *ui, const struct action_kind *kind, const struct action_context *on,
		    bool at_once)
{
	if (ui_refuses_past(ui))
		return;
	if (kind == &action_to_copy) {
		ui_open_commands(ui, on);
		return;
	}
	struct action_context attended = *on;
	attended.is_attended = true;
	ui_dialog_close(ui);
	struct action *a = app_action_open(ui->app, kind, &attended);
	if (a == NULL)
		return;
	ui_show_action(ui, a);
	if (at_once && a->sheet.state == SHEET_CONFIRM && !kind->needs_confirm)
		app_action_send(ui->app, a);
	if (a->stage == ACTION_NONE)
		name_deployment(ui->app->model, a);
}

/* Where the first row is a replica nobody has selected it by opening the screen: the servers choose. */
bool ui_is_selected_by_hand(struct ui *ui)
{
	const struct view *v = ui_focused_view(ui);
	struct selection s;
	if (v->ops != &replication_view && v->ops != &nodes_view && v->ops != &topology_view)
		return true;
	if (v->filter[0] != '\0' && (!v->list.chosen || v->list.held))
		return v->list.count == 1;
	return ui_selection_get(ui, &s);
}

/* A master is no candidate anyway. */
static bool is_dead_candidate(const struct model *m, const struct action_context *on)
{
	const struct node *n = model_node(m, on->node_id);
	const struct group *g = model_group(m, on->group_id);
	return n != NULL && g != NULL && !node_is_master_of(m, n, g) && node_is_down(m, n);
}

static void open_on(struct ui *ui, const struct action_kind *kind, struct action_context on)
{
	if (kind == &action_failover && on.group_id != 0 && !ui_is_selected_by_hand(ui))
		on.node_id = 0;
	if (kind == &action_failover && is_dead_candidate(ui->app->model, &on)) {
		ui->passed_over_id = on.group_id;
		ui->dead_selection_id = on.node_id;
		on.node_id = 0;
	}
	ui_open_or_offer(ui, kind, &on, "");
}

void ui_open_action(struct ui *ui, const struct action_kind *kind)
{
	ui->passed_over_id = 0;
	if (kind == &action_failover || kind == &action_ckquorum)
		open_on(ui, kind, ui_selection_context(ui));
	else
		open_on(ui, kind, ui_aim_within(ui, kind));
}

void ui_open_failover(struct ui *ui)
{
	struct action_context on = ui_aim(ui, HEADLINE_FAILOVER);
	if (!ui_open_rescue(ui, on.group_id))
		open_on(ui, &action_failover, on);
}

/* --- the open dialog --------------------------------------------------------------------------- */

/* In the fleet, neighbouring rows belong to different deployments, so a confirmation begins with "deployment/". */
static const char *deployment_to_confirm(const struct ui *ui)
{
	const struct action *a = ui->dialog.action;
	return ui->current == SCREEN_FLEET && a->sheet.confirm[0] != '\0' ? app_section_name(ui->app, a->on.deployment_id) : "";
}

static void fill(struct ui *ui, struct view_context *c)
{
	const struct action *a = ui->dialog.action;
	const char *name = app_section_name(ui->app, a->on.deployment_id);
	struct sheet *shown = &ui->dialog.shown;
	*shown = a->sheet;
	action_summarize(a, ui->app->model, app_now_ms(ui->app), &shown->summary);
	ui_aim_tell(ui, shown);
	text_format(shown->title, sizeof(shown->title), "%s%s%s", name, name[0] != '\0' ? ": " : "", a->sheet.title);
	if (deployment_to_confirm(ui)[0] != '\0') {
		text_format(shown->confirm_short, sizeof(shown->confirm_short), "%s/%s", name, sheet_confirmation(&a->sheet));
		shown->confirm_what = NULL;
	}
	if (a->kind == &action_ckquorum)
		shown->keys = "Tab voters and candidates";
	c->deployment_id = a->on.deployment_id;
}

/* What was typed was meant for another command. */
static void type_again(struct ui *ui)
{
	prompt_clear(&ui->dialog.typed);
	name_deployment(ui->app->model, ui->dialog.action);
}

/* The operator has chosen other commands or servers. */
static void ask_again(struct ui *ui, struct action *a)
{
	app_action_ask(ui->app, a);
	app_send_query(ui->app, app_action_slot(ui->app, a->id));
	type_again(ui);
}

void ui_action_changed(struct ui *ui, const struct action *a)
{
	if (ui->dialog.action != a)
		return;
	type_again(ui);
	ui->dialog.action->sheet.opened_ms = clock_mono_ms();
}

static void next_mode(struct ui *ui, struct action *a)
{
	const struct model *m = ui->app->model;
	struct action_context on;
	if (failover_next_mode(a, m, clock_mono_ms(), &on))
		ui_open_dialog(ui, &action_failover, &on, false);
	else if (action_choose_scope(a, m, clock_mono_ms()) ||
		 (a->failover.offered_count >= 2 && failover_select_mode(a, m, failover_next_tab(a), clock_mono_ms())))
		ask_again(ui, a);
}

/* False: there is no other candidate, so the key may scroll instead. */
static bool choose_candidate(struct ui *ui, struct action *a, bool previous)
{
	if (a->sheet.shows_details || !action_choose_candidate(a, ui->app->model, previous, clock_mono_ms()))
		return false;
	ask_again(ui, a);
	return true;
}

static void toggle_rewrite(struct ui *ui, struct action *a)
{
	if (action_toggle_rewrite(a, ui->app->model, clock_mono_ms()) && a->kind == &action_repair)
		journal_scan_describe(ui->app->journals, a);
}

static void set_value(struct ui *ui, struct action *a)
{
	if (action_set_value(a, ui->app->model, ui->dialog.typed.text, clock_mono_ms()))
		app_action_ask(ui->app, a);
	prompt_clear(&ui->dialog.typed);
}

/* An operator who was typing when the dialog was blocked may believe that Enter has sent it. */
static void say_not_sent(struct sheet *s)
{
	char why[sizeof(s->outcome)];
	static const char words[] = "not sent: ";
	if (strncmp(s->outcome, words, sizeof(words) - 1) == 0)
		return;
	memcpy(why, s->outcome, sizeof(why));
	text_format(s->outcome, sizeof(s->outcome), "%s%s", words, why);
}

static bool was_sent(enum sheet_state state)
{
	return state == SHEET_SENT || state == SHEET_DONE || state == SHEET_FAILED || state == SHEET_UNKNOWN;
}

/* False: Enter is a confirmation. */
static bool handle_enter(struct ui *ui, struct action *a)
{
	enum sheet_state state = a->sheet.state;
	if (state == SHEET_CONFIRM)
		return shown_holds_enter(a, clock_mono_ms());
	if (state == SHEET_VALUE)
		set_value(ui, a);
	else if (state == SHEET_BLOCKED)
		say_not_sent(&a->sheet);
	else if (state == SHEET_DONE && a->kind == &action_bgsave && a->on.step.intent != INTENT_NONE)
		ui_answer_backup(ui, &a->on);
	else if (was_sent(state))
		ui_dialog_close(ui);
	return true;
}

static void show_quorum_details(struct ui *ui, struct action_context on)
{
	ui_dialog_close(ui);
	ui->selection = (struct selection){ .deployment_id = on.deployment_id, .group_id = on.group_id };
	for (size_t i = 0; i < SCREEN_COUNT; i++)
		ui->built_for[i].has_selection = false;
	ui_open_screen(ui, on.deployment_id, SCREEN_QUORUM);
}

static bool handle_key(struct ui *ui, uint32_t key)
{
	struct action *a = ui->dialog.action;
	if (key == KEYC_UP || key == KEYC_DOWN)
		return choose_candidate(ui, a, key == KEYC_UP);
	if (key == KEYC_ENTER)
		return handle_enter(ui, a);
	/* The letter may also be part of the name, so the prompt still gets it. */
	if (key == 'p' && a->offered_cost > a->accepted_cost)
		a->accepted_cost = a->offered_cost;
	if (key == (KEYC_CTRL | 'k'))
		return action_toggle_keeping(a, ui->app->model, clock_mono_ms());
	if (key == (KEYC_CTRL | 'f'))
		toggle_rewrite(ui, a);
	else if (key == KEYC_TAB && a->kind == &action_ckquorum)
		show_quorum_details(ui, a->on);
	else if (key == KEYC_TAB)
		next_mode(ui, a);
	else if (key == 'x' && a->sheet.state == SHEET_SENT)
		app_action_cancel(ui->app, a);
	else if (key == 'q' && was_sent(a->sheet.state))
		ui_dialog_close(ui);
	else
		return false;
	return true;
}

/* Returns what follows "deployment/", or "" if that is missing. */
static const char *after_deployment(const char *typed, const char *name)
{
	size_t len = strlen(name);
	if (len == 0)
		return typed;
	return strncmp(typed, name, len) == 0 && typed[len] == '/' ? typed + len + 1 : "";
}

static void confirm(struct ui *ui, const char *typed)
{
	struct action *a = ui->dialog.action;
	if (a->sheet.needs_files_choice) {
		dialog_reject(&ui->dialog, "not sent: " FILES_CHOICE_IS_MISSING);
		return;
	}
	if (!action_confirmed(a, after_deployment(typed, deployment_to_confirm(ui)))) {
		dialog_reject(&ui->dialog, "not sent: the name does not match");
		return;
	}
	a->sheet.scroll = 0; /* the progress starts with its warnings */
	app_action_send(ui->app, a);
}

static void close_dialog(struct ui *ui)
{
	app_action_close(ui->app, ui->dialog.action);
}

static const struct dialog_kind action_dialog = { .fill = fill,
						  .key = handle_key,
						  .confirm = confirm,
						  .close = close_dialog,
						  .pasted = "not sent: " DIALOG_PASTED_NAME };

void ui_show_action(struct ui *ui, struct action *a)
{
	ui_dialog_open(ui, &action_dialog)->action = a;
}
