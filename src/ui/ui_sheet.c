/* Action sheets: what is selected, the confirmation that is typed, and what is sent then. */
#include <stdio.h>
#include <string.h>

#include "analysis/health/liveness.h"
#include "app/action/app_query.h"
#include "app/switchover/journal_scan.h"
#include "base/clock.h"
#include "base/text.h"
#include "ui/ui_offer.h"
#include "ui/ui_private.h"
#include "ui/ui_remedies.h"
#include "ui/ui_step.h"
#include "actions/failover/failover.h"

#define SHEET_PAGE    8
#define SHEET_DEAF_MS 500 /* keys on their way when the sheet opened are not for it */

bool ui_sheet_is_deaf(const struct ui *ui, const struct sheet *sheet)
{
	/* What has been sent asks for nothing any more. */
	bool asks = sheet->state == SHEET_CONFIRM || sheet->state == SHEET_BLOCKED ||
		    sheet->state == SHEET_VALUE;
	return asks && !ui->headless && clock_mono_ms() - sheet->opened_ms < SHEET_DEAF_MS;
}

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

/* A row of the fleet is a deployment: its name, badges and theme stand above the sheet. */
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
	if (s.group_id == 0 && s.node_id == 0)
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

static void name_deployment(struct ui *ui, const struct deployment *d)
{
	struct sheet *sheet = &ui->sheet->sheet;
	if (model_deployment_count(ui->app->model) < 2 || strcmp(d->name, ui->sheet->subject) == 0)
		return;
	text_format(sheet->title, sizeof(sheet->title), "%s  %s  in %s", ui->sheet->words.label,
		    ui->sheet->subject, d->name);
}

bool ui_refuses_past(struct ui *ui)
{
	if (ui->past != NULL)
		app_notice(ui->app, HEALTH_UNKNOWN, "this is the past: go back to now first ($)");
	return ui->past != NULL;
}

void ui_open_sheet(struct ui *ui, const struct action_kind *kind, const struct action_context *on,
		   bool at_once)
{
	const struct deployment *d = model_deployment(ui->app->model, on->deployment_id);
	if (ui_refuses_past(ui))
		return;
	if (kind == &action_to_copy) {
		ui_open_commands(ui, on);
		return;
	}
	prompt_clear(&ui->typed);
	struct action_context attended = *on;
	attended.is_attended = true;
	ui->sheet = app_action_open(ui->app, kind, &attended);
	if (ui->sheet != NULL && at_once && ui->sheet->sheet.state == SHEET_CONFIRM && !kind->needs_confirm)
		app_action_send(ui->app, ui->sheet);
	if (ui->sheet != NULL && d != NULL && ui->sheet->stage == ACTION_NONE)
		name_deployment(ui, d);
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

static void close_sheet(struct ui *ui)
{
	app_action_close(ui->app, ui->sheet);
	ui->sheet = NULL;
	ui_all_stale(ui);
}

bool ui_has_dialog(const struct ui *ui)
{
	return ui->sheet != NULL || ui->menu != NULL || ui->drain != NULL || ui->give_back != NULL || ui->answer != NULL ||
	       ui->remedies != NULL;
}

void ui_leave_sheet(struct ui *ui)
{
	if (ui->sheet != NULL)
		close_sheet(ui);
	ui_answer_free(ui->answer);
	ui->answer = NULL;
	ui_remedies_close(ui);
	ui_drain_close(ui);
	ui_give_back_close(ui);
}

/* Handles the keys that scroll or show the details. Letters belong to the confirmation. */
bool ui_sheet_scroll(struct sheet *sheet, uint32_t key)
{
	int page = SHEET_PAGE;
	switch (key) {
	case KEYC_CTRL | 'o':
		sheet->shows_details = !sheet->shows_details;
		page = -sheet->scroll;
		break;
	case KEYC_UP:
		page = -1;
		break;
	case KEYC_DOWN:
		page = 1;
		break;
	case KEYC_PAGE_UP:
		page = -page;
		break;
	case KEYC_PAGE_DOWN:
		break;
	default:
		return false;
	}
	sheet->scroll += page;
	if (sheet->scroll > sheet->scroll_max)
		sheet->scroll = sheet->scroll_max;
	if (sheet->scroll < 0)
		sheet->scroll = 0;
	return true;
}

/* What was typed was meant for another command. */
static void type_again(struct ui *ui)
{
	const struct deployment *d = model_deployment(ui->app->model, ui->sheet->on.deployment_id);
	prompt_clear(&ui->typed);
	if (d != NULL)
		name_deployment(ui, d);
}

/* The operator has chosen other commands or servers. */
static void ask_again(struct ui *ui)
{
	app_action_ask(ui->app, ui->sheet);
	app_send_query(ui->app, app_action_slot(ui->app, ui->sheet->id));
	type_again(ui);
}

void ui_sheet_changed(struct ui *ui, const struct action *a)
{
	if (ui->sheet != a)
		return;
	type_again(ui);
	ui->sheet->sheet.opened_ms = clock_mono_ms();
}

static void next_mode(struct ui *ui)
{
	struct action *a = ui->sheet;
	struct action_context on;
	if (failover_next_mode(a, ui->app->model, clock_mono_ms(), &on)) {
		close_sheet(ui);
		ui_open_sheet(ui, &action_failover, &on, false);
		return;
	}
	if (!action_choose_scope(a, ui->app->model, clock_mono_ms()) &&
	    (a->offered_count < 2 || !action_choose(a, ui->app->model, failover_next_tab(a), clock_mono_ms())))
		return;
	ask_again(ui);
}

/* False: the key selects no candidate, and may scroll instead. */
static bool choose_candidate(struct ui *ui, uint32_t key)
{
	struct action *a = ui->sheet;
	if ((key != KEYC_UP && key != KEYC_DOWN) || a->sheet.shows_details || ui_sheet_is_deaf(ui, &a->sheet) ||
	    !action_choose_candidate(a, ui->app->model, key == KEYC_UP, clock_mono_ms()))
		return false;
	ask_again(ui);
	return true;
}

/* Who was typing when it was blocked has not read that it was: what runs then is not his. */
static void say_not_sent(struct sheet *sheet)
{
	char why[sizeof(sheet->outcome)];
	static const char words[] = "not sent: ";
	if (strncmp(sheet->outcome, words, sizeof(words) - 1) == 0)
		return;
	memcpy(why, sheet->outcome, sizeof(why));
	text_format(sheet->outcome, sizeof(sheet->outcome), "%s%s", words, why);
}

/* Enter sends what has been read on the screen. One that comes together with the name is out of a paste
 * that the terminal does not mark, or was typed over a line that has been still since. */
void ui_sheet_key(struct ui *ui, uint32_t key)
{
	struct sheet *sheet = &ui->sheet->sheet;
	if (key == KEYC_ESC) {
		close_sheet(ui);
		return;
	}
	if (choose_candidate(ui, key) || ui_sheet_scroll(sheet, key) || ui_sheet_is_deaf(ui, sheet))
		return;
	if (key == (KEYC_CTRL | 'f') && action_toggle_rewrite(ui->sheet, ui->app->model, clock_mono_ms())) {
		if (ui->sheet->kind == &action_repair)
			journal_scan_describe(ui->app->journals, ui->sheet);
		return;
	}
	if (key == 'p' && ui->sheet->offered_cost > ui->sheet->accepted_cost)
		ui->sheet->accepted_cost = ui->sheet->offered_cost;
	if (key == 'x' && sheet->state == SHEET_SENT) {
		app_action_cancel(ui->app, ui->sheet);
		return;
	}
	if (key == KEYC_TAB) {
		next_mode(ui);
		return;
	}
	if (sheet->state != SHEET_CONFIRM && sheet->state != SHEET_VALUE) {
		if (sheet->state == SHEET_BLOCKED && key == KEYC_ENTER)
			say_not_sent(sheet);
		else if (sheet->state == SHEET_DONE && key == KEYC_ENTER && ui->sheet->kind == &action_bgsave &&
			 ui->sheet->on.step.intent != INTENT_NONE)
			ui_answer_backup(ui, &ui->sheet->on);
		else if (sheet->state != SHEET_BLOCKED && sheet->state != SHEET_ASKS && (key == KEYC_ENTER || key == 'q'))
			close_sheet(ui);
		return;
	}
	if (key != KEYC_ENTER) {
		prompt_key(&ui->typed, key);
		return;
	}
	if (sheet->state == SHEET_VALUE) {
		if (action_set_value(ui->sheet, ui->app->model, ui->typed.text, clock_mono_ms()))
			app_action_ask(ui->app, ui->sheet);
		prompt_clear(&ui->typed);
		return;
	}
	if (shown_holds_enter(ui->sheet, clock_mono_ms()))
		return;
	if (ui->typed.unseen && !ui->headless) {
		snprintf(sheet->outcome, sizeof(sheet->outcome),
			 "not sent: Enter arrived together with the name (pasted?); press Enter again");
		return;
	}
	if (action_confirmed(ui->sheet, ui->typed.text)) {
		sheet->scroll = 0; /* the progress starts with its warnings */
		app_action_send(ui->app, ui->sheet);
		return;
	}
	snprintf(sheet->outcome, sizeof(sheet->outcome), "not sent: the name does not match");
	prompt_clear(&ui->typed);
}
