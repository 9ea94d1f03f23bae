/* Keys to commands: prompts, and what the program itself does. */
#include <ctype.h>
#include <string.h>

#include "app/action/app_demotion.h"
#include "features/maintenance/maintenance.h"
#include "features/demo/demo.h"
#include "features/memkeys/memkeys.h"
#include "features/reports/reports.h"
#include "features/replies/replies.h"
#include "ui/ui_cli.h"
#include "ui/ui_menu.h"
#include "ui/ui_mouse.h"
#include "ui/ui_private.h"
#include "ui/ui_theme.h"
#include "views/dashboard/trends.h"

/* --- prompts ----------------------------------------------------------------------------------- */

static void prompt_filter(struct ui *ui, uint32_t key)
{
	struct view *v = ui_focused_view(ui);
	if (key == KEYC_ENTER) {
		ui->prompting = false;
		ui_selection_take_found(ui, v);
		ui_search_fleet(ui);
		return;
	}
	if (key == KEYC_ESC) {
		ui->prompting = false;
		prompt_clear(&ui->prompt);
	} else if (!prompt_key(&ui->prompt, key)) {
		return;
	}
	if (!v->ops->uses_filter)
		return;
	view_set_filter(v, ui->prompt.text);
	v->stale = true;
}

static void start_filter(struct ui *ui, enum command cmd)
{
	struct view *v = ui_focused_view(ui);
	(void)cmd;
	prompt_clear(&ui->prompt);
	ui->prompting = true;
	if (!v->ops->uses_filter) /* what is typed must not act as keys */
		return;
	view_set_filter(v, "");
	v->stale = true;
}

static void line_command_key(struct ui *ui, uint32_t key)
{
	enum line_result result = line_key(&ui->line, key);
	if (result == LINE_LEFT || result == LINE_RUN)
		ui->lining = false;
	if (result != LINE_RUN)
		return;
	char text[PROMPT_BYTES];
	memcpy(text, ui->line.prompt.text, sizeof(text)); /* `:line` opens another */
	ui_line_run(ui, text);
}

/* --- commands ---------------------------------------------------------------------------------- */

static void toggle_freeze(struct ui *ui, enum command cmd)
{
	(void)cmd;
	if (ui->frozen)
		ui_unfreeze(ui);
	else
		ui_freeze(ui);
}

static void change_interval(struct ui *ui, enum command cmd)
{
	static const int64_t steps[] = { 100, 200, 500, 1000, 2000, 5000, 10000, 30000, 60000 };
	const size_t count = sizeof(steps) / sizeof(steps[0]);
	const bool faster = cmd == CMD_FASTER;
	int64_t now = ui->app->interval_ms, next = now;
	for (size_t i = 0; i < count; i++) {
		if (faster && steps[i] < now)
			next = steps[i];
		if (!faster && steps[i] > now) {
			next = steps[i];
			break;
		}
	}
	app_set_interval(ui->app, next);
	app_notice(ui->app, HEALTH_OK, "interval %g s", (double)next / 1000.0);
}

static void quit(struct ui *ui, enum command cmd)
{
	(void)cmd;
	if (app_actions_hold(ui->app))
		return;
	ui->app->has_left = true;
	app_quit(ui->app);
}

static void move_focus(struct ui *ui, enum command cmd)
{
	(ui->current == SCREEN_LOAD ? ui_load_move_focus : ui_move_focus)(ui, cmd == CMD_NEXT_PANE ? 1 : -1);
}

static void zoom(struct ui *ui, enum command cmd)
{
	(void)cmd;
	ui->zoomed = !ui->zoomed && ui_has_panes(ui);
	ui_all_stale(ui);
}

static void open_line(struct ui *ui, enum command cmd)
{
	(void)cmd;
	ui->lining = true;
	line_open(&ui->line, ui_line_complete, ui);
}

static void refresh(struct ui *ui, enum command cmd)
{
	(void)cmd;
	if (ui->app->watch != NULL)
		watch_poll_now(ui->app->watch);
	else
		app_notice(ui->app, HEALTH_UNKNOWN, "a replay: no server is polled");
}

static void move_deployment(struct ui *ui, enum command cmd)
{
	ui_move_deployment(ui, cmd == CMD_NEXT_DEPLOYMENT ? 1 : -1);
}

/* A view that sorts takes these itself. */
static void refuse_to_sort(struct ui *ui, enum command cmd)
{
	(void)cmd;
	app_notice(ui->app, HEALTH_UNKNOWN, "%s cannot be sorted", ui_focused_view(ui)->ops->title);
}

/* The pane of events may be on the dashboard without the focus. */
static void toggle_events(struct ui *ui, enum command cmd)
{
	size_t events = SCREEN_EVENTS;
	struct view_context c = ui_context(ui);
	if (ui_shows(ui, events))
		ui->views[events]->ops->act(ui->views[events], &c, cmd);
	else
		ui_go_to(ui, events);
}

/* Where no graph follows the span, the key first opens Trends. */
static void change_span(struct ui *ui, enum command cmd)
{
	const struct view_context c = ui_context(ui);
	(void)cmd;
	if (ui_shows(ui, SCREEN_TRENDS) ||
	    (ui_focused_view(ui)->ops == &node_view && trends_group_of(c.model, c.node_id) != NULL))
		ui->span = (ui->span + 1) % GRAPH_SPANS;
	else
		ui_open_screen(ui, ui->deployment_id, SCREEN_TRENDS);
	ui_all_stale(ui);
}

static void toggle_map(struct ui *ui, enum command cmd)
{
	(void)cmd;
	if (ui->current == SCREEN_MAP || ui->current == SCREEN_TREE)
		ui_show(ui, ui->current == SCREEN_MAP ? SCREEN_TREE : SCREEN_MAP);
	else if (ui_focused_view(ui)->ops == &topology_view)
		ui_open_screen(ui, ui->deployment_id, SCREEN_NODES);
	else
		app_notice(ui->app, HEALTH_UNKNOWN, "%s cannot be grouped", ui_focused_view(ui)->ops->title);
}

static void pick_theme(struct ui *ui, enum command cmd)
{
	(void)cmd;
	ui_theme_pick(ui);
}

static void write_report(struct ui *ui, enum command cmd)
{
	(void)cmd;
	report_command(ui, NULL);
}

static void save_picture(struct ui *ui, enum command cmd)
{
	(void)cmd;
	ui_want_picture(ui, "");
}

static void open_action(struct ui *ui, enum command cmd)
{
	if (cmd == CMD_ACTIONS)
		ui_menu_open(ui);
	else if (cmd == CMD_FAILOVER)
		ui_open_failover(ui);
	else if (ui->replay != NULL) /* no Sentinel can be asked */
		ui_open_screen(ui, ui->deployment_id, SCREEN_QUORUM);
	else
		ui_check_quorum(ui);
}

/* A key press on another screen only leads to the line that explains it. */
static void cancel_demotion(struct ui *ui, enum command cmd)
{
	const struct view_context c = ui_context(ui);
	(void)cmd;
	if (c.pending_demotion == NULL) {
		app_notice(ui->app, HEALTH_UNKNOWN, "no demotion is pending");
	} else if (ui->current != SCREEN_PROBLEMS) {
		ui_go_to(ui, SCREEN_PROBLEMS);
	} else if (c.read_only) {
		app_notice(ui->app, HEALTH_UNKNOWN, "read-only: the demotion cannot be cancelled");
	} else {
		app_demotion_cancel_shown(ui->app, ui->deployment_id);
		app_notice(ui->app, HEALTH_OK, "the pending demotion is cancelled");
	}
}

static void redraw(struct ui *ui, enum command cmd)
{
	(void)cmd;
	screen_invalidate(ui->screen);
}

static void suspend(struct ui *ui, enum command cmd)
{
	(void)cmd;
	ui_suspend(ui);
}

static void go_back(struct ui *ui, enum command cmd)
{
	(void)cmd;
	ui_go_back(ui);
}

/* What the program does itself when the focused view has no use for the key. The keys of screens
 * are ui_screens.c's, those of a recording ui_replay.c's. */
static void (*const program_commands[CMD_COUNT])(struct ui *, enum command) = {
	[CMD_QUIT] = quit,
	[CMD_HELP] = ui_help_open,
	[CMD_NEXT_PANE] = move_focus,
	[CMD_PREV_PANE] = move_focus,
	[CMD_ZOOM] = zoom,
	[CMD_FILTER] = start_filter,
	[CMD_LINE] = open_line,
	[CMD_FREEZE] = toggle_freeze,
	[CMD_REFRESH] = refresh,
	[CMD_FASTER] = change_interval,
	[CMD_SLOWER] = change_interval,
	[CMD_NEXT_DEPLOYMENT] = move_deployment,
	[CMD_PREV_DEPLOYMENT] = move_deployment,
	[CMD_SORT_NEXT] = refuse_to_sort,
	[CMD_SORT_REVERSE] = refuse_to_sort,
	[CMD_BY] = toggle_map,
	[CMD_ALL_EVENTS] = toggle_events,
	[CMD_SPAN] = change_span,
	[CMD_THEME] = pick_theme,
	[CMD_WRITE] = write_report,
	[CMD_COPY] = ui_copy,
	[CMD_INFO] = replies_open_selected,
	[CMD_MEMKEYS] = memkeys_command,
	[CMD_CLI] = ui_cli_open_selected,
	[CMD_PICTURE] = save_picture,
	[CMD_ACTIONS] = open_action,
	[CMD_FAILOVER] = open_action,
	[CMD_CKQUORUM] = open_action,
	[CMD_ACK] = ui_ack_key,
	[CMD_ROLL] = ui_roll_command,
	[CMD_CANCEL_DEMOTION] = cancel_demotion,
	[CMD_DEMO_CRASH] = demo_crash_command,
	[CMD_REDRAW] = redraw,
	[CMD_SUSPEND] = suspend,
	[CMD_BACK] = go_back,
	[CMD_ENTER] = ui_open_anything,
};

static void program_command(struct ui *ui, enum command cmd)
{
	size_t screen = ui_screen_of(cmd);
	if (screen == SCREEN_LOAD && ui->current == SCREEN_LOAD)
		ui_load_leave_replica(ui);
	if (screen < SCREEN_COUNT)
		ui_go_to(ui, screen);
	else if (!ui_history_command(ui, cmd) && !ui_replay_command(ui, cmd) && program_commands[cmd] != NULL)
		program_commands[cmd](ui, cmd);
}

/* What is done to the selected row: that one must not give way to another that is first now. */
static bool acts_on_selection(enum command cmd)
{
	return cmd == CMD_ENTER || cmd == CMD_ACTIONS || cmd == CMD_FAILOVER || cmd == CMD_CKQUORUM ||
	       cmd == CMD_ACK || cmd == CMD_WRITE || cmd == CMD_LINE || cmd == CMD_INFO || cmd == CMD_CLI;
}

void ui_command(struct ui *ui, enum command cmd)
{
	struct view *v = ui_focused_view(ui);
	struct view_context c = ui_context(ui);
	if (cmd == CMD_NONE || replies_command(ui, cmd))
		return;
	/* Keys may be ahead of the frames. */
	if (cmd == CMD_ENTER || (cmd == CMD_COPY && v->list.count == 0))
		ui_refresh_view(ui, v, &c);
	else
		ui_drop_rows_of_another(ui, v, &c);
	if (acts_on_selection(cmd))
		list_hold(&v->list);
	uint64_t row_id = v->list.selected_id;
	unsigned effect = v->ops->act != NULL ? v->ops->act(v, &c, cmd) : EFFECT_NONE;
	if (effect != EFFECT_NONE && v->list.chosen && !v->list.held && cmd != CMD_BACK &&
	    (v->list.selected_id != row_id || cmd == CMD_LEFT || cmd == CMD_RIGHT))
		ui_selection_take(ui, v);
	if (effect == EFFECT_NONE)
		program_command(ui, cmd);
	ui_open_wished(ui, effect);
}

/* --- what lies over the screen --------------------------------------------------------------- */

bool ui_overlay_command(struct ui *ui, enum command cmd, int page, int last, int *at)
{
	const int steps[CMD_COUNT] = {
		[CMD_UP] = -1,          [CMD_DOWN] = 1,
		[CMD_PAGE_UP] = -page,  [CMD_PAGE_DOWN] = page,
		[CMD_HALF_UP] = -page / 2, [CMD_HALF_DOWN] = page / 2,
		[CMD_TOP] = -*at,       [CMD_BOTTOM] = last - *at,
	};
	if (cmd == CMD_REDRAW || cmd == CMD_SUSPEND)
		program_commands[cmd](ui, cmd);
	else if (cmd < CMD_UP || cmd > CMD_BOTTOM)
		return false;
	*at += steps[cmd];
	if (*at > last)
		*at = last;
	if (*at < 0)
		*at = 0;
	return true;
}

static void take_key(struct ui *ui, uint32_t key)
{
	struct mouse mouse;
	ui->key_dirty = true;
	ui->opens_on_worst = false;
	if (ui_password_key(ui, key))
		return;
	if (key_is_mouse(key, &mouse)) {
		ui_mouse(ui, &mouse);
		return;
	}
	if (ui->dialog.kind != NULL) {
		ui_dialog_key(ui, key);
		return;
	}
	if (ui_menu_is_open(ui)) {
		ui_menu_key(ui, key);
		return;
	}
	if (ui_theme_picking(ui)) {
		ui_theme_key(ui, key);
		return;
	}
	if (ui->prompting) {
		prompt_filter(ui, key);
		return;
	}
	if (ui->lining) {
		line_command_key(ui, key);
		return;
	}
	if (ui->help.is_open) {
		ui_help_key(ui, key);
		return;
	}
	enum command cmd = keymap_command(&ui->app->options->config.keys, key, ui->replay != NULL);
	/* While the history is being opened, the live keys still work, and so do those of the history that are free. */
	if (cmd == CMD_NONE && ui->past_search != NULL) {
		ui_history_command(ui, keymap_command(&ui->app->options->config.keys, key, true));
		return;
	}
	if (ui_roll_key(ui, key, cmd))
		return;
	ui_command(ui, cmd);
}

/* Whoever leaves the screen of events has seen them. */
void ui_key(struct ui *ui, uint32_t key)
{
	size_t events = SCREEN_EVENTS;
	bool was_shown = ui->current == events;
	take_key(ui, key);
	memset(ui->advice, 0, sizeof(ui->advice));
	ui_load_select_master(ui, NULL);
	if (was_shown && ui->current != events)
		events_view_seen(ui->views[events]);
}

static bool is_typing(struct ui *ui)
{
	return ui->lining || ui->prompting || ui->help.is_typing || ui->password.is_open ||
	       ui_menu_is_searching(ui) || (ui->dialog.kind != NULL && dialog_has_prompt(&ui->dialog));
}

/* A terminal sends Alt-f, and macOS Option-Right, as Esc and f at once. */
static bool is_alt_key(const uint32_t *keys, int count)
{
	return count > 1 && keys[0] == KEYC_ESC &&
	       (keys[1] == KEYC_BACKSPACE || (keys[1] < 128 && isalpha((int)keys[1])));
}

/* In a prompt, such a pair is ignored: Esc would close it, and turn the rest of the text into commands. */
void ui_keys(struct ui *ui, const uint32_t *keys, int count)
{
	for (int i = 0; i < count && ui->app->client == NULL; i++) {
		if (is_typing(ui) && is_alt_key(keys + i, count - i))
			i++;
		else
			ui_key(ui, keys[i]);
	}
}
