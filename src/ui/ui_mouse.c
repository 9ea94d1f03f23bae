/* The mouse, where it was asked for: the wheel scrolls what it is over, a click shows a screen, focuses a
 * pane, selects a row or sorts by a column, a second one on the same row opens it. A click on a key hint
 * presses that key. The mouse does nothing under a dialog or a prompt, whose answer is typed. */
#include "ui/ui_mouse.h"

#include "base/clock.h"
#include "ui/ui_menu.h"
#include "ui/ui_private.h"
#include "ui/ui_theme.h"
#include "features/replies/replies.h"

#define WHEEL_ROWS 3
#define DOUBLE_MS  400

static size_t screen_of_list(const struct ui *ui, uintptr_t list)
{
	size_t i = 0;
	while (i < SCREEN_COUNT && (ui->views[i] == NULL || (uintptr_t)&ui->views[i]->list != list))
		i++;
	return i;
}

static void wheel(struct ui *ui, const struct hot *at, bool up)
{
	size_t screen = at->kind == HOT_LIST ? screen_of_list(ui, at->id) : SCREEN_COUNT;
	struct view *v = screen < SCREEN_COUNT ? ui->views[screen] : ui_focused_view(ui);
	struct view_context c = ui_context(ui);
	if (v == NULL || v->ops->act == NULL)
		return;
	for (int i = 0; i < WHEEL_ROWS; i++)
		v->ops->act(v, &c, up ? CMD_UP : CMD_DOWN);
	if (v->list.chosen)
		ui_selection_take(ui, v);
}

static void focus_pane(struct ui *ui, size_t screen)
{
	if (ui->current == SCREEN_LOAD && screen >= SCREEN_LOAD_PANES)
		ui->load.focus = (enum load_pane)(screen - SCREEN_LOAD_PANES);
	if (screen != ui->current && screen == ui_partner_of(ui->current))
		ui_show(ui, screen);
	if (ui->current != SCREEN_DASHBOARD || ui->zoomed || ui->focus == screen)
		return;
	ui->focus = ui->focus_chosen = screen;
	ui_all_stale(ui);
}

static bool is_second_click(struct ui *ui, uintptr_t list, uint64_t row)
{
	int64_t now_ms = clock_mono_ms(), before_ms = ui->clicked.at_ms;
	bool second = before_ms != 0 && now_ms - before_ms <= DOUBLE_MS && ui->clicked.list == list &&
		      ui->clicked.row == row;
	ui->clicked.at_ms = second ? 0 : now_ms;
	ui->clicked.list = list;
	ui->clicked.row = row;
	return second;
}

static void click_row(struct ui *ui, const struct hot *at)
{
	size_t screen = screen_of_list(ui, at->id);
	struct list *l = screen < SCREEN_COUNT ? &ui->views[screen]->list : NULL;
	size_t row = l != NULL ? list_row_at(l, at->row) : 0;
	if (l == NULL)
		return;
	focus_pane(ui, screen);
	if (at->part != 0) /* a part of the pane without rows */
		return;
	/* The rows may have been made anew since they were drawn: then it is another frame's click. */
	if (row >= l->count)
		return;
	uint64_t id = l->ids[row];
	list_select_id(l, id);
	ui_selection_take(ui, ui->views[screen]);
	if (is_second_click(ui, at->id, id))
		ui_command(ui, CMD_ENTER);
}

static void click_title(struct ui *ui, const struct hot *at)
{
	size_t screen = screen_of_list(ui, at->id);
	struct view *v = screen < SCREEN_COUNT ? ui->views[screen] : NULL;
	if (v == NULL)
		return;
	focus_pane(ui, screen);
	if (v->ops->sort != NULL && at->part > 0)
		v->ops->sort(v, v->ops->columns[at->part - 1]);
	else
		app_notice(ui->app, HEALTH_UNKNOWN, "%s cannot be sorted%s", v->ops->title,
			   v->ops->sort != NULL ? " by that" : "");
}

static void click_tab(struct ui *ui, const struct hot *at)
{
	for (size_t i = 0; i < SCREEN_COUNT; i++)
		if (ui_screens[i].key != '\0' && (uintptr_t)ui_screens[i].key == at->id)
			ui_command(ui, ui_screens[i].command);
}

static void click_menu(struct ui *ui, const struct hot *at)
{
	ui_menu_select(ui, at->id);
	if (is_second_click(ui, (uintptr_t)ui->menu, at->id))
		ui_menu_key(ui, KEYC_ENTER);
}

/* A list over the screen is moved by the keys that a wheel stands for. */
static void wheel_as_key(struct ui *ui, const struct mouse *mouse)
{
	if (mouse->kind != MOUSE_CLICK)
		ui_key(ui, mouse->kind == MOUSE_WHEEL_UP ? KEYC_UP : KEYC_DOWN);
}

void ui_mouse(struct ui *ui, const struct mouse *mouse)
{
	struct hot at = screen_hot_at(ui->screen, mouse->y, mouse->x);
	if (ui->dialog.kind != NULL || ui->prompting || ui->lining)
		return;
	if (mouse->kind == MOUSE_CLICK && at.kind == HOT_KEY)
		ui_key(ui, (uint32_t)at.id);
	else if (mouse->kind == MOUSE_CLICK && at.kind == HOT_MENU && ui_menu_is_open(ui))
		click_menu(ui, &at);
	else if (ui->help.is_open || ui_theme_picking(ui) || ui_menu_is_open(ui))
		wheel_as_key(ui, mouse);
	else if (mouse->kind != MOUSE_CLICK)
		wheel(ui, &at, mouse->kind == MOUSE_WHEEL_UP);
	else if (at.kind == HOT_TAB)
		click_tab(ui, &at);
	else if (at.kind == HOT_REPLY_TAB)
		replies_view_choose(ui->views[SCREEN_REPLIES], (enum question)at.id);
	else if (at.kind == HOT_TIMELINE)
		ui_replay_click(ui, at.column, at.columns);
	else if (at.kind == HOT_LIST)
		click_row(ui, &at);
	else if (at.kind == HOT_TITLE)
		click_title(ui, &at);
}
