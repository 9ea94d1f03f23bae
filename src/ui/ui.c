#include "features/doctor/doctor.h"
#include "features/maintenance/maintenance.h"
#include "features/memkeys/memkeys.h"
#include "ui/ui.h"

#include <stdio.h>
#include <string.h>

#include "app/action/app_demotion.h"
#include "features/demo/demo.h"
#include "ui/ui_menu.h"
#include "ui/ui_private.h"
#include "ui/ui_theme.h"
#include "base/clock.h"
#include "base/text.h"
#include "io/recording/recorder.h"
#include "io/recording/keyframe.h"
#include "analysis/status_line/discovery.h"
#include "views/dashboard/vitals.h"
#include "features/replies/replies.h"

#define FRAME_MS         33   /* at most 30 frames a second */
#define VALUES_GATHER_MS 60   /* the replies of one poll make one frame */
/* All deployments are judged so often, for title and bell: with what got worse, with each frame that has new
 * numbers, which judges them anyway, and where neither comes. */
#define ATTENTION_EACH_MS  500
#define ATTENTION_LATE_MS 1500

/* --- what is shown ----------------------------------------------------------------------------- */

const struct model *ui_model(const struct ui *ui)
{
	return ui->frozen_model != NULL ? ui->frozen_model : ui_shown_app(ui)->model;
}

const struct deployment *ui_shown_deployment(struct ui *ui, size_t *index, size_t *count)
{
	const struct model *m = ui_model(ui);
	const struct deployment *first = NULL, *shown = NULL;
	*index = *count = 0;
	FOR_EACH_DEPLOYMENT(d, m) {
		if (first == NULL)
			first = d;
		if (d->id == ui->deployment_id) {
			shown = d;
			*index = *count;
		}
		(*count)++;
	}
	if (shown == NULL)
		shown = first; /* it was merged into another, or nothing is shown yet */
	ui->deployment_id = shown != NULL ? shown->id : 0;
	return shown;
}

static struct view_settings settings_of(const void *owner, uint32_t deployment_id)
{
	const struct app *app = owner;
	return (struct view_settings){ .label = app_settings(app, deployment_id)->label,
				       .restart_command = app_settings(app, deployment_id)->restart_command,
				       .read_only = app_is_read_only(app, deployment_id) };
}

struct view_context ui_context(struct ui *ui)
{
	struct app *app = ui->app;
	const struct app *shown = ui_shown_app(ui);
	int64_t now_ms = app_now_ms(app), shown_ms = ui->frozen ? ui->frozen_at_ms : app_now_ms(shown);
	size_t index, count;
	ui_shown_deployment(ui, &index, &count);
	ui->log_error[0] = '\0';
	if (app->log != NULL)
		logfile_trouble(app->log, ui->log_error, sizeof(ui->log_error));
	ui->record_error[0] = '\0';
	if (app->recorder != NULL)
		recorder_trouble(app->recorder, ui->record_error, sizeof(ui->record_error));
	return (struct view_context){
		.model = ui_model(ui),
		.live_model = app->model,
		.now_ms = shown_ms,
		.live_now_ms = now_ms,
		.graph = (enum graph_style)app->options->graph,
		.span = ui->span,
		.wall_ms = app_wall_ms(app),
		.shown_wall_ms = ui->past ? app_wall_ms(shown) : app_wall_ms(app) - (now_ms - shown_ms),
		.discovering = ui->discovery_ends_ms != 0,
		.past = ui->past != NULL,
		.looked_ms = app->looked_ms,
		.interval_ms = app->interval_ms,
		.low_bandwidth = app->options->low_bandwidth,
		.deployment_id = ui->deployment_id,
		.node_id = ui->current == SCREEN_DASHBOARD ? ui->dashboard_node :
			   ui->current == SCREEN_LOAD ? ui_load_node(ui) : ui->node_id,
		.deployment_index = index,
		.deployment_count = count,
		.read_only = app_is_read_only(app, ui->deployment_id),
		.label = app_settings(app, ui->deployment_id)->label,
		.is_demo = ui->app->demo != NULL,
		.pending_demotion = ui->past ? NULL : app_demotion_shown(app, ui->deployment_id),
		.frozen = ui->frozen || ui->past,
		.frozen_at_ms = ui->frozen_at_ms,
		.notice = app->notice,
		.notice_health = app->notice_health,
		.log_error = ui->log_error,
		.recording = app->recorder != NULL,
		.recording_bytes = app->recorder != NULL ? (int64_t)recorder_bytes(app->recorder) : 0,
		.recording_error = ui->record_error,
		.replay = ui->replay != NULL,
		.replay_name = ui->past ? NULL : ui_replay_name(ui),
		.timeline = ui_replay_line(ui),
		.settings = settings_of,
		.settings_owner = app,
		.keys = &app->options->config.keys,
		.typed_command_at = ui_line_command_at,
		.dashboard = ui_has_panes(ui),
		.is_fleet = ui->current == SCREEN_FLEET,
		.is_load = ui->current == SCREEN_LOAD,
		.has_selection = ui->selection.node_id != 0,
		.zoomed = ui_has_panes(ui) && ui->zoomed,
		.muted_findings = app->demo != NULL ? DEMO_MUTED_FINDINGS : app->options->muted_findings,
	};
}

enum deployment_kind ui_shown_kind(struct ui *ui)
{
	size_t index, count;
	const struct deployment *d = ui_shown_deployment(ui, &index, &count);
	return d != NULL ? d->kind : KIND_UNKNOWN;
}

void ui_all_stale(struct ui *ui)
{
	for (size_t i = 0; i < SCREEN_COUNT; i++)
		if (ui->views[i] != NULL)
			ui->views[i]->stale = true;
}

static size_t view_index(const struct ui *ui, const struct view *v)
{
	size_t i = 0;
	while (i + 1 < SCREEN_COUNT && ui->views[i] != v)
		i++;
	return i;
}

static void rebuild_view(struct ui *ui, struct view *v, const struct view_context *c)
{
	struct ui_rows *rows = &ui->built_for[view_index(ui, v)];
	/* An action would be for the server that has the row now, and that nobody selected. */
	if (rows->deployment_id != c->deployment_id && !v->ops->of_all)
		list_forget(&v->list);
	view_rebuild(v, c);
	v->stale = false;
	rows->has_selection &= rows->deployment_id == c->deployment_id;
	rows->deployment_id = c->deployment_id;
	rows->node_id = c->node_id;
}

static bool is_of_another(const struct ui *ui, const struct view *v, const struct view_context *c)
{
	size_t i = view_index(ui, v);
	if (v->ops->of_all)
		return ui->built_for[i].deployment_id == 0;
	return ui->built_for[i].deployment_id != c->deployment_id ||
	       ((i == SCREEN_NODE || i > SCREEN_LOAD_PANES) && ui->built_for[i].node_id != c->node_id);
}

void ui_drop_rows_of_another(struct ui *ui, struct view *v, const struct view_context *c)
{
	if ((is_of_another(ui, v, c) || !ui->built_for[view_index(ui, v)].has_selection) && ui_view_applies(ui, v))
		ui_refresh_view(ui, v, c);
}

void ui_refresh_view(struct ui *ui, struct view *v, const struct view_context *c)
{
	/* What an operator looks at while deciding stands still. */
	bool deciding = ui->dialog.action != NULL && dialog_has_prompt(&ui->dialog);
	bool still = deciding && v->list.count > 0;
	/* Rows of another deployment under this one's name would lead an action astray. */
	if (is_of_another(ui, v, c) || (v->stale && !still))
		rebuild_view(ui, v, c);
	ui_selection_show(ui, view_index(ui, v), c);
}

/* The model as it is now, with its events. NULL: it could not be copied. */
static struct model *copy_model(const struct model *m)
{
	struct buf bytes = BUF_INIT, err = BUF_INIT;
	model_save(m, &bytes);
	struct model *copy = model_load(bytes.data, bytes.len, &err);
	buf_reset(&bytes);
	event_log_save(model_events(m), 0, &bytes);
	if (copy != NULL && !event_log_restore(model_events_of_load(copy), bytes.data, bytes.len)) {
		model_free(copy);
		copy = NULL;
	}
	buf_free(&bytes);
	buf_free(&err);
	return copy;
}

void ui_freeze(struct ui *ui)
{
	ui->frozen_model = copy_model(ui->app->model);
	if (ui->frozen_model == NULL) {
		app_notice(ui->app, HEALTH_WARNING, "the screen cannot be frozen");
		return;
	}
	ui->frozen = true;
	ui->frozen_at_ms = app_now_ms(ui->app);
	ui_all_stale(ui);
}

void ui_unfreeze(struct ui *ui)
{
	model_free(ui->frozen_model);
	ui->frozen_model = NULL;
	ui->frozen = false;
	ui_all_stale(ui);
}

bool ui_has_dialog(const struct ui *ui)
{
	return ui->dialog.kind != NULL || ui->menu != NULL;
}

/* --- drawing ----------------------------------------------------------------------------------- */

/* A view names the node of its selected row only, so each visible row is selected in turn. */
static void want_visible_nodes(struct ui *ui, struct view *v)
{
	size_t selected = v->list.selected;
	for (int row = 0; v->ops->selection != NULL && (row == 0 || row < v->list.page); row++) {
		struct selection shown = { 0 };
		v->list.selected = (size_t)row + ((size_t)row < v->list.pinned ? 0 : v->list.top);
		v->ops->selection(v, &shown);
		const struct group *g = shown.node_id == 0 ? model_group(ui_model(ui), shown.group_id) : NULL;
		app_want_full_info(ui->app, g != NULL && v->ops == &topology_view ? g->master_id : shown.node_id);
	}
	v->list.selected = selected;
}

void ui_draw_view(struct ui *ui, struct view *v, const struct view_context *c, const struct pane *p, bool focused)
{
	ui_refresh_view(ui, v, c);
	view_draw(v, c, p, focused);
	want_visible_nodes(ui, v);
}

static void draw_dashboard(struct ui *ui, const struct view_context *frame, const struct pane *body)
{
	struct view_context own = *frame, *c = &own;
	struct rect rects[SCREEN_COUNT];
	own.node_id = ui->dashboard_node = ui_dashboard_node(ui, frame);
	size_t count = ui_dashboard_panes(ui, c, body->height, body->width, rects);
	/* What each wants follows from its rows of now. */
	for (size_t i = 0; i < count; i++)
		ui_refresh_view(ui, ui->views[rects[i].view], c);
	count = ui_dashboard_panes(ui, c, body->height, body->width, rects);
	ui_settle_focus(ui, rects, count);
	own.node_id = ui->dashboard_node = ui_dashboard_node(ui, frame);
	for (size_t i = 0; i < count; i++) {
		struct pane p = pane_sub(body, rects[i].y, rects[i].x, rects[i].height, rects[i].width);
		ui_draw_view(ui, ui->views[rects[i].view], c, &p, rects[i].view == ui->focus);
	}
	if (count > 0)
		vitals_draw(body, c, &rects[0]);
}

static void draw_body(struct ui *ui, const struct view_context *c, const struct pane *body)
{
	if (ui->current == SCREEN_LOAD)
		ui_load_draw(ui, c, body);
	else if (ui->current == SCREEN_DASHBOARD && !ui->zoomed)
		draw_dashboard(ui, c, body);
	else if (ui_partner_of(ui->current) != ui->current)
		ui_draw_with_partner(ui, c, body);
	else
		ui_draw_view(ui, ui_focused_view(ui), c, body, true);
}

#define HELP_WIDTH  160
#define HELP_MARGIN 3

/* On a large terminal the help is a window over the screen; otherwise it takes the whole body. */
static void draw_help(struct ui *ui, const struct view_context *c, const struct pane *body)
{
	int height = help_height(c, ui->help.topic, HELP_WIDTH);
	struct pane p = *body;
	if (body->width >= HELP_WIDTH && body->height >= height + 2 * HELP_MARGIN) {
		draw_body(ui, c, body);
		for (int y = 0; y < body->height; y++)
			pane_restyle(body, y, 0, body->width, STYLE_BORDER);
		p = pane_sub(body, HELP_MARGIN, (body->width - HELP_WIDTH) / 2, height, HELP_WIDTH);
	}
	ui->help.scroll_max = help_draw(&p, c, ui->help.topic, ui->help.search.text, ui->help.scroll);
}

static void draw_filter_prompt(const struct ui *ui, const struct view *v, const struct pane *p)
{
	const char *what = v->ops->filter_asks != NULL ? v->ops->filter_asks : "filter";
	char label[40];
	snprintf(label, sizeof(label), "%s: ", v->ops->uses_filter ? what : "nothing to filter here, Esc leaves");
	prompt_draw(&ui->prompt, p, 0, 0, label);
	if (ui->prompt.len == 0 && v->ops->uses_filter && v->ops->filter_asks == NULL)
		pane_text(p, 0, text_width(label) + 2, -1, STYLE_DIM, "a b: both words   a|b: either   !a: without");
}

static void draw_footer(struct ui *ui, const struct view_context *c, const struct pane *p)
{
	const struct view *v = ui_focused_view(ui);
	if (ui->prompting)
		draw_filter_prompt(ui, v, p);
	else if (ui_has_dialog(ui) || ui_theme_picking(ui))
		return; /* which says itself what its keys are */
	else if (ui->help.is_typing)
		prompt_draw(&ui->help.search, p, 0, 0, "search: ");
	else if (ui->help.is_open)
		footer_help_draw(p, c, ui->help.topic);
	else if (ui->current == SCREEN_ROLL)
		roll_footer_draw(v, c, p);
	else if (ui->current == SCREEN_REPLIES)
		replies_footer_draw(v, c, p);
	else if (ui->current == SCREEN_MEMKEYS)
		memkeys_footer_draw(v, c, p);
	else
		footer_draw(p, c, v);
}

#define NOTICE_ABOVE_KEYS 6 /* rows of the body */
#define MENU_BELOW_HEADER 20 /* rows of the screen; on a lower one the menu may cover the header */

static void draw_screen(struct ui *ui)
{
	ui_follow_fleet(ui);
	struct view_context c = ui_context(ui);
	struct tab tabs[TABS_MAX];
	c.judged = &ui->judged;
	c.status = &ui->status;
	c.risks = &ui->risks;
	doctor_summarise(ui->doctor, &c, &ui->risks);
	ui_theme_follow(ui);
	replies_update(ui);
	memkeys_follow_screen(ui->memkeys);
	struct pane whole = pane_whole(ui->screen);
	pane_fill(&whole, STYLE_TEXT);
	size_t active, tab_count = ui_tabs(ui, tabs, &active);
	int top = ui->header_rows = header_draw(&whole, &c, tabs, tab_count, active);
	ui_aim_note(ui);
	bool typing = ui->prompting || ui->lining;
	int bottom = whole.height >= 4 || (typing && whole.height >= 2) ? 1 : 0;
	int line = ui->replay != NULL ? timeline_height(whole.height) : 0;
	struct pane body = pane_sub(&whole, top, 0, whole.height - top - bottom - line, whole.width);
	struct pane foot = pane_sub(&whole, whole.height - bottom, 0, bottom, whole.width);
	struct pane below_header = pane_sub(&whole, top, 0, whole.height - top, whole.width);
	(ui->help.is_open ? draw_help : draw_body)(ui, &c, &body);
	if (line > 0) {
		struct pane p = pane_sub(&whole, whole.height - bottom - line, 0, line, whole.width);
		timeline_draw(&p, &c);
	}
	if (bottom > 0 && !ui->lining)
		draw_footer(ui, &c, &foot);
	/* A notice never takes line 2, and the keys only where the screen is very low. */
	if (body.height >= NOTICE_ABOVE_KEYS || !typing)
		notice_draw(body.height >= NOTICE_ABOVE_KEYS ? &body : &foot, &c);
	if (body.height < NOTICE_ABOVE_KEYS && c.notice[0] != '\0') /* covered keys take no click */
		pane_hot(&foot, HOT_NONE, 0);
	if (ui->dialog.kind != NULL)
		ui_dialog_draw(ui, &c, &whole);
	if (ui_menu_is_open(ui))
		ui_menu_draw(ui, whole.height >= MENU_BELOW_HEADER ? &below_header : &whole);
	if (ui->lining)
		line_draw(&ui->line, &below_header);
	if (ui_theme_picking(ui))
		ui_theme_draw(ui, &whole);
	ui_password_draw(ui, &whole);
	ui_take_picture(ui);
}

void ui_draw(struct ui *ui)
{
	ui->judged = (struct judged){ 0 };
	draw_screen(ui);
}

static void watch_writable(struct ui *ui)
{
	if (ui->headless)
		return;
	if (screen_unsent(ui->screen) > 0)
		ev_io_start(ui->app->loop, &ui->writable);
	else
		ev_io_stop(ui->app->loop, &ui->writable);
}

void ui_send_frame(struct ui *ui)
{
	if (screen_flush(ui->screen) < 0)
		app_quit(ui->app);
	watch_writable(ui);
}

static void wake_in(struct ui *ui, int64_t ms)
{
	ev_timer_stop(ui->app->loop, &ui->again);
	ev_timer_set(&ui->again, (double)(ms > 0 ? ms : 1) / 1000.0, 0);
	ev_timer_start(ui->app->loop, &ui->again);
}

static void note_pending(struct ui *ui, unsigned pending, int64_t now_ms)
{
	unsigned more = pending & ~(unsigned)TOPIC_VALUES;
	for (size_t i = 0; more != 0 && i < SCREEN_COUNT; i++)
		if (ui->views[i] != NULL && ui->views[i]->ops->topics & more)
			ui->views[i]->stale = true;
	if (more != 0)
		ui->dirty = true;
	if (!(pending & TOPIC_VALUES) || ui->values_due_ms != 0)
		return;
	int64_t earliest = ui->values_frame_ms + ui->app->interval_ms - VALUES_GATHER_MS;
	ui->values_due_ms = now_ms + VALUES_GATHER_MS;
	if (ui->values_due_ms < earliest)
		ui->values_due_ms = earliest;
}

/* The rows of a thousand nodes are not made anew for each key, and neither is the verdict on them: numbers have
 * a frame of their own, or come with the next one that something else is drawn for. */
static bool values_are_due(const struct ui *ui, int64_t now_ms)
{
	return ui->dirty || (ui->values_due_ms != 0 && now_ms >= ui->values_due_ms);
}

static void take_values(struct ui *ui, int64_t now_ms)
{
	if (!values_are_due(ui, now_ms))
		return;
	ui->judged = (struct judged){ 0 };
	for (size_t i = 0; ui->values_due_ms != 0 && i < SCREEN_COUNT; i++)
		if (ui->views[i] != NULL && ui->views[i]->ops->topics & TOPIC_VALUES)
			ui->views[i]->stale = true;
	ui->values_due_ms = 0;
	ui->values_frame_ms = now_ms;
}

/* When the next frame may be drawn: 0 now, else ms to wait, -1 nothing to draw. */
static int64_t frame_wait(const struct ui *ui, int64_t now_ms)
{
	bool values = ui->values_due_ms != 0 && now_ms >= ui->values_due_ms;
	/* A key is answered at once, whatever was drawn just before. */
	if (ui->key_dirty && now_ms - ui->key_frame_ms >= FRAME_MS)
		return 0;
	if (ui->dirty || ui->key_dirty || values) {
		int64_t since = now_ms - ui->frame_ms;
		return since >= FRAME_MS ? 0 : FRAME_MS - since;
	}
	return ui->values_due_ms != 0 ? ui->values_due_ms - now_ms : -1;
}

/* A recording's health is nobody's now. */
static void set_title(struct ui *ui, const char *title)
{
	char text[ATTENTION_BYTES + 80];
	if (ui->replay != NULL)
		text_format(text, sizeof(text), ATTENTION_NAME ": REPLAY %s%s", ui_replay_name(ui),
			    title + strlen(ATTENTION_NAME));
	screen_set_title(ui->screen, ui->replay != NULL ? text : title);
}

/* What is said to somebody who looks elsewhere; of what is, also while the screen stands still. */
static void pay_attention(struct ui *ui, int64_t now_ms)
{
	const struct options *o = ui->app->options;
	bool replay = o->replay_file != NULL;
	struct attention_news news;
	if (ui->headless || now_ms - ui->attention_ms < ATTENTION_EACH_MS ||
	    (!o->title && !o->bell && o->notify == SCREEN_NOTIFY_NONE))
		return;
	ui->attention_ms = now_ms;
	attention_look(&ui->attention, ui->app->model, app_now_ms(ui->app), &news);
	if (o->title)
		set_title(ui, ui->discovery_ends_ms != 0 ? ATTENTION_NAME : news.title);
	if (news.text[0] == '\0' || replay)
		return;
	if (o->bell)
		screen_ring(ui->screen);
	screen_notify(ui->screen, (enum screen_notify)o->notify, "redoubt", news.text);
	if (ui->app->client != NULL)
		screen_alert_beside_child(ui->screen);
	ui->dirty = true;
}

void ui_frame(struct ui *ui, unsigned pending)
{
	int64_t now_ms = clock_mono_ms();
	if (pending & TOPIC_HEALTH)
		pay_attention(ui, now_ms);
	note_pending(ui, pending, now_ms);
	int64_t wait = frame_wait(ui, now_ms);
	if (wait > 0)
		wake_in(ui, wait);
	if (wait == 0 && values_are_due(ui, now_ms))
		pay_attention(ui, now_ms);
	/* Unsent: the last frame waits for the terminal; the write watcher wakes us. */
	if (wait != 0 || ui->headless || !screen_frame_begin(ui->screen))
		return;
	take_values(ui, now_ms);
	draw_screen(ui);
	screen_frame_end(ui->screen);
	if (ui->key_dirty)
		ui->key_frame_ms = now_ms;
	ui->frame_ms = now_ms;
	ui->dirty = ui->key_dirty = false;
	if (ui->values_due_ms != 0)
		wake_in(ui, ui->values_due_ms - now_ms);
	ui_send_frame(ui);
}

static void want_slot_stats(struct ui *ui)
{
	size_t slots = SCREEN_SLOTS;
	if (slots_view_counts(ui->views[slots]) && ui_shows(ui, slots))
		app_want_slot_stats(ui->app, ui->deployment_id);
}

/* Ages grow and the clock goes on when nothing else happens. Over a thin link only what is wrong has ages that
 * matter, and the clock has no seconds. */
static bool is_due_by_time(const struct ui *ui, int64_t now_ms)
{
	bool thin = ui->app->options->low_bandwidth && ui->judged.verdict.health == HEALTH_OK;
	int64_t every_ms = thin && ui->app->interval_ms > 1000 ? ui->app->interval_ms : 1000;
	return now_ms - ui->frame_ms >= every_ms - 100;
}

/* Of equally bad deployments, the first target's is shown. The demo starts with the panes of its first. */
void ui_open_on_worst(struct ui *ui)
{
	const struct model *m = ui->app->model;
	enum health worst = HEALTH_OK;
	size_t in_trouble = 0;
	struct verdict v;
	if (!ui->opens_on_worst)
		return;
	ui->opens_on_worst = false;
	FOR_EACH_DEPLOYMENT(d, m) {
		health_deployment(m, d, app_now_ms(ui->app), &v);
		if (v.health > worst)
			ui_show_deployment(ui, d->id);
		worst = health_worse(worst, v.health);
		in_trouble += v.health != HEALTH_OK;
	}
	if (model_deployment_count(m) > 1 && in_trouble != 1 && ui->app->demo == NULL)
		ui_go_to(ui, SCREEN_FLEET);
}

/* Discovery ends once: a server that joins later does not bring it back. */
static void end_discovery(struct ui *ui, int64_t now_ms)
{
	if (ui->discovery_ends_ms == 0 || (now_ms < ui->discovery_ends_ms && discovery_is_running(ui->app->model)))
		return;
	ui->discovery_ends_ms = ui->attention_ms = 0;
	ui_open_on_worst(ui);
	ui_all_stale(ui);
	ui->dirty = true;
}

void ui_tick(struct ui *ui)
{
	int64_t now_ms = clock_mono_ms();
	want_slot_stats(ui);
	ui_load_tick(ui);
	ui_password_tick(ui);
	ui_replay_tick(ui);
	replies_update(ui);
	memkeys_follow_screen(ui->memkeys);
	demo_tick(ui->app);
	end_discovery(ui, now_ms);
	if (now_ms - ui->attention_ms >= ATTENTION_LATE_MS)
		pay_attention(ui, now_ms);
	if (is_due_by_time(ui, now_ms)) {
		ui_all_stale(ui);
		ui->dirty = true;
	}
}
