#include "ui/ui_history.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/background_job.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "model/history/history_import.h"
#include "app/history/history_store.h"
#include "app/recording/replay.h"
#include "ui/ui_private.h"

#define MIN_GROWTH_S   10 /* a newer file must end this much later than the shown file */
#define QUEUED_KEYS    16
#define END_OF_FILE_MS (INT64_MAX / 4)
#define SLOW_SEARCH_S  0.3 /* a longer search shows a notice */

/* An app that replays a history file. It owns its options, model and replay; other members are
 * shared with the live app or unset. */
struct history_replay {
	struct app app;
	struct options options;
	char path[HISTORY_PATH_BYTES];
	int64_t created_s, ended_s; /* of the file */
};

enum search_kind { SEARCH_NOW, SEARCH_TIME, SEARCH_OLDER, SEARCH_NEWER };

/* Background jobs list the history and load one file into memory. The key that needs the file
 * continues afterwards. */
struct past_search {
	struct ui *ui;
	struct background_job *job;
	ev_timer slow;
	enum command cmd;
	int64_t wall_ms;                  /* the moment to show */
	enum command queued[QUEUED_KEYS]; /* pressed during the search */
	size_t queued_count;
	/* The job uses the members below. */
	enum search_kind kind;
	int64_t second; /* latest start of the file; SEARCH_NEWER: earliest end */
	struct history_location location;
	char current[HISTORY_PATH_BYTES]; /* the file that is being recorded */
	bool is_listed;
	struct history_files files;
	const struct history_file *file; /* NULL: none is left to try */
	struct player *player;
	struct buf err;
};

static const char searching[] = "reading the history: the disk is slow";

struct app *ui_shown_app(const struct ui *ui)
{
	return ui->past ? &ui->past->app : ui->app;
}

/* Ids differ between models, so the selected node, or the group's master, is found by its address. */
static void remap_selection(struct ui *ui, const struct model *from, const struct model *to,
			    uint32_t deployment_id)
{
	const struct group *g = model_group(from, ui->selection.group_id);
	const struct node *master =
	    model_node(to, g ? model_node_in(to, deployment_id, from, g->master_id) : 0);

	ui->selection.group_id = master ? master->group_id : 0;
	ui->selection.node_id = model_node_in(to, deployment_id, from, ui->selection.node_id);
	for (size_t i = 0; i < SCREEN_COUNT; i++) {
		if (ui->views[i])
			list_forget(&ui->views[i]->list);
		ui->built_for[i] = (struct ui_rows){0};
	}
}

/* Falls back to the first deployment, when the other model lacks the shown deployment. */
static void reset_navigation(struct ui *ui)
{
	ui->current = ui_screen_below(ui);
	ui->back_count = 0;
	ui->deployment_id = ui->node_id = ui->dashboard_node = 0;
}

/* Translates the UI's ids to another model, in which the same servers have different ids. */
static void remap_ids(struct ui *ui, const struct model *from, const struct model *to)
{
	uint32_t id = model_deployment_in(to, from, ui->deployment_id);
	uint32_t *const nodes[] = {&ui->node_id, &ui->dashboard_node};

	remap_selection(ui, from, to, id);
	if (id == 0) {
		reset_navigation(ui);
		return;
	}
	for (size_t i = 0; i < 2; i++)
		*nodes[i] = model_node_in(to, id, from, *nodes[i]);
	for (size_t i = 0; i < ui->back_count; i++) {
		struct ui_place *b = &ui->back[i];

		b->node_id = model_node_in(to, id, from, b->node_id);
		b->deployment_id = b->deployment_id == ui->deployment_id ? id : b->deployment_id;
	}
	ui->deployment_id = id;
}

static void close_file(struct ui *ui)
{
	ui_replay_close(ui);
	replay_free(ui->past->app.replay);
	model_free(ui->past->app.model);
	free(ui->past);
	ui->past = NULL;
}

static void free_search(void *data)
{
	struct past_search *s = data;

	history_files_free(&s->files);
	player_free(s->player);
	buf_free(&s->err);
	free(s);
}

static void detach_search(struct ui *ui)
{
	ev_timer_stop(ui->app->loop, &ui->past_search->slow);
	ui->past_search = NULL;
	if (strcmp(ui->app->notice, searching) == 0)
		ui->app->notice[0] = '\0';
	app_redraw(ui->app);
}

static void cancel_search(struct ui *ui)
{
	struct past_search *s = ui->past_search;

	if (!s)
		return;
	detach_search(ui);
	background_job_cancel(s->job, 0, free_search);
}

void ui_past_close(struct ui *ui)
{
	cancel_search(ui);
	if (ui->past)
		close_file(ui);
}

static void show_present(struct ui *ui)
{
	if (!ui->past)
		return;
	remap_ids(ui, ui->past->app.model, ui->app->model);
	close_file(ui);
	ui->app->notice[0] = '\0'; /* the notice referred to the history */
	ui_all_stale(ui);
	ui->dirty = true;
}

void ui_history_leave(struct ui *ui)
{
	cancel_search(ui);
	show_present(ui);
}

/* --- files ----------------------------------------------------------------------------------- */

/* Takes ownership of the player. Returns false if the file cannot be played (reason in err) or has
 * only other deployments. */
static bool show_file(struct ui *ui, const struct history_file *file, struct player *player,
		      int64_t wall_ms, struct buf *err)
{
	struct history_replay *p = mem_alloc(sizeof(*p));

	snprintf(p->path, sizeof(p->path), "%s", file->path);
	p->created_s = file->created_s;
	p->ended_s = file->ended_s;
	p->options = *ui->app->options;
	p->options.replay_file = p->path;
	p->options.at = NULL;
	p->app.options = &p->options;
	p->app.network = ui->app->network;
	p->app.loop = ui->app->loop;
	p->app.interval_ms = ui->app->interval_ms;
	if (!replay_start_at(&p->app, player, wall_ms, err) ||
	    (file->is_foreign && !model_shares_deployment(p->app.model, ui->app->model))) {
		replay_free(p->app.replay);
		model_free(p->app.model);
		free(p);
		return false;
	}
	show_present(ui);
	if (ui->frozen)
		ui_unfreeze(ui);
	remap_ids(ui, ui->app->model, p->app.model);
	ui->past = p;
	ui->replay = ui_replay_open(ui);
	ui_all_stale(ui);
	ui->dirty = true;
	return true;
}

static void format_no_history(const struct ui *ui, struct buf *err)
{
	buf_addf(err, "there is no history: %s", ui->app->no_history);
}

/* A file cannot be played if, for example, another redoubt has just created it. */
static bool load_file(struct past_search *s)
{
	char name[HISTORY_PATH_BYTES];

	text_clean(name, sizeof(name), s->file->path, strlen(s->file->path));
	buf_reset(&s->err);
	buf_addf(&s->err, "%s: ", name);
	s->player = player_open(s->file->path, &s->err);
	if (s->player && player_load(s->player, &s->err)) {
		buf_reset(&s->err);
		return true;
	}
	player_free(s->player);
	s->player = NULL;
	return false;
}

static const struct history_file *best_file(const struct past_search *s)
{
	/* After the clock has stepped back, the current file seems to begin in the future. */
	for (size_t i = 0; s->kind == SEARCH_NOW && i < s->files.count; i++)
		if (strcmp(s->files.items[i].path, s->current) == 0)
			return &s->files.items[i];
	return s->kind == SEARCH_NEWER ? history_files_after(&s->files, s->second)
				       : history_files_at(&s->files, s->second);
}

static void load_best_file(void *data)
{
	struct past_search *s = data;

	if (!s->is_listed)
		history_store_files(&s->location, &s->files, NULL);
	s->is_listed = true;
	while ((s->file = best_file(s)) && !load_file(s))
		history_files_exclude(&s->files, s->file, false);
}

static void on_slow(struct ev_loop *loop, ev_timer *w, int events)
{
	(void)loop, (void)events;
	app_notice(w->data, HEALTH_UNKNOWN, "%s", searching);
}

static void on_loaded(void *data);

static void search(struct ui *ui, enum search_kind kind, int64_t second, int64_t wall_ms,
		   enum command cmd)
{
	struct past_search *s = mem_alloc(sizeof(*s));

	cancel_search(ui);
	ui->past_search = s;
	s->ui = ui;
	s->kind = kind;
	s->second = second;
	s->wall_ms = wall_ms;
	s->cmd = cmd;
	s->location = *history_location(ui->app->history);
	snprintf(s->current, sizeof(s->current), "%s", history_store_path(ui->app->history));
	ev_timer_init(&s->slow, on_slow, SLOW_SEARCH_S, 1.);
	s->slow.data = ui->app;
	ev_timer_start(ui->app->loop, &s->slow);
	s->job = background_job_start(ui->app->loop, load_best_file, on_loaded, s);
}

static bool flush_history(struct ui *ui, struct buf *err)
{
	if (ui->app->history) {
		history_store_flush(ui->app->history, ui->app->model);
		return true;
	}
	format_no_history(ui, err);
	return false;
}

static int64_t shown_wall_ms(const struct ui *ui)
{
	return app_wall_ms(&ui->past->app);
}

static void search_older(struct ui *ui, enum command cmd)
{
	search(ui, SEARCH_OLDER, ui->past->created_s - 1, shown_wall_ms(ui), cmd);
}

/* Finds the continuation of the shown file: a later one, or the same one if it has grown. */
static void search_newer(struct ui *ui, enum command cmd)
{
	search(ui, SEARCH_NEWER, ui->past->ended_s + MIN_GROWTH_S, shown_wall_ms(ui), cmd);
}

/* --- keys ------------------------------------------------------------------------------------ */

static bool is_at_start(const struct ui *ui)
{
	const struct replay *r = ui->past->app.replay;

	return r->now_ms <= player_begin_ms(r->player);
}

static bool is_at_end(const struct ui *ui)
{
	const struct replay *r = ui->past->app.replay;

	return r->now_ms >= player_end_ms(r->player);
}

/* The event may be several files back. */
static void step_back(struct ui *ui, enum command cmd)
{
	if ((cmd == CMD_REWIND && is_at_start(ui)) || !ui_replay_can_step(ui, cmd))
		search_older(ui, cmd);
	else
		ui_replay_command(ui, cmd);
}

static void step_forward(struct ui *ui, enum command cmd, bool is_new_file)
{
	if ((cmd == CMD_FORWARD && !is_new_file && is_at_end(ui)) || !ui_replay_can_step(ui, cmd))
		search_newer(ui, cmd);
	else
		ui_replay_command(ui, cmd);
}

static void enter_past(struct ui *ui, enum command cmd)
{
	struct buf err = BUF_INIT;
	int64_t now_ms = clock_wall_ms();

	if (flush_history(ui, &err))
		search(ui, SEARCH_NOW, now_ms / 1000, END_OF_FILE_MS, cmd);
	else
		app_notice(ui->app, HEALTH_UNKNOWN, "%s", buf_str(&err));
	buf_free(&err);
}

static bool is_backward(enum command cmd)
{
	return cmd == CMD_REWIND || cmd == CMD_PREV_EVENT || cmd == CMD_PREV_CRITICAL;
}

static bool is_forward(enum command cmd)
{
	return cmd == CMD_FORWARD || cmd == CMD_NEXT_EVENT || cmd == CMD_NEXT_CRITICAL;
}

bool ui_history_command(struct ui *ui, enum command cmd)
{
	struct past_search *s = ui->past_search;

	if (ui->app->replay || !(ui->past || s || is_backward(cmd)))
		return false;
	if (cmd == CMD_END)
		ui_history_leave(ui);
	else if (!is_backward(cmd) && !is_forward(cmd))
		return false;
	else if (!s && !ui->past)
		enter_past(ui, cmd);
	else if (!s && is_backward(cmd))
		step_back(ui, cmd);
	else if (!s)
		step_forward(ui, cmd, false);
	else if (s->queued_count < QUEUED_KEYS)
		s->queued[s->queued_count++] = cmd;
	return true;
}

/* --- :at ------------------------------------------------------------------------------------- */

static void notify_gap(struct ui *ui, int64_t wall_ms)
{
	char requested[CLOCK_ISO_BYTES], shown[CLOCK_ISO_BYTES];

	if (wall_ms / 1000 <= ui->past->ended_s + 1)
		return;
	app_notice(ui->app, HEALTH_UNKNOWN, "nothing was recorded at %s: this is %s",
		   clock_format_dated(wall_ms, app_wall_ms(ui->app), requested),
		   clock_format_dated(shown_wall_ms(ui), app_wall_ms(ui->app), shown));
}

bool ui_history_at(struct ui *ui, const char *time, struct buf *err)
{
	int64_t wall_ms;

	if (ui->app->replay)
		return ui_replay_at(ui, time, err);
	return replay_parse_past(time, clock_wall_ms(), &wall_ms, err) &&
	       ui_history_seek(ui, wall_ms, err);
}

bool ui_history_seek(struct ui *ui, int64_t wall_ms, struct buf *err)
{
	if (!flush_history(ui, err))
		return false;
	search(ui, SEARCH_TIME, wall_ms / 1000, wall_ms, CMD_NONE);
	return true;
}

/* --- the end of a search --------------------------------------------------------------------- */

static void continue_in_file(struct ui *ui, const struct past_search *s)
{
	if (s->kind == SEARCH_TIME)
		notify_gap(ui, s->wall_ms);
	else if (s->kind == SEARCH_NEWER)
		step_forward(ui, s->cmd, true);
	else if (s->kind == SEARCH_NOW || s->cmd != CMD_REWIND)
		step_back(ui, s->cmd);
}

static void notify_not_found(struct ui *ui, struct past_search *s)
{
	if (ui->app->no_history[0]) {
		buf_reset(&s->err);
		format_no_history(ui, &s->err);
	} else if (s->err.len == 0) {
		buf_addstr(&s->err, "the history does not go back that far");
	}
	app_notice(ui->app, HEALTH_UNKNOWN, "%s%s", s->kind == SEARCH_TIME ? "at: " : "",
		   buf_str(&s->err));
}

/* After the newest file comes the present. Before the oldest one, the key works within the shown
 * file. */
static void continue_without_file(struct ui *ui, struct past_search *s)
{
	if (s->kind == SEARCH_NEWER)
		show_present(ui);
	else if (s->kind == SEARCH_OLDER)
		ui_replay_command(ui, s->cmd);
	else
		notify_not_found(ui, s);
}

static void on_loaded(void *data)
{
	struct past_search *s = data;
	struct ui *ui = s->ui;
	struct player *player = s->player;

	s->job = NULL;
	if (ui_has_dialog(ui)) { /* a dialog opened meanwhile needs the live model */
		detach_search(ui);
		free_search(s);
		return;
	}
	s->player = NULL;
	if (player && !show_file(ui, s->file, player, s->wall_ms, &s->err)) {
		history_files_exclude(&s->files, s->file, s->err.len == 0 && s->file->is_foreign);
		s->job = background_job_start(ui->app->loop, load_best_file, on_loaded, s);
		return;
	}
	detach_search(ui);
	if (player)
		continue_in_file(ui, s);
	else
		continue_without_file(ui, s);
	for (size_t i = 0; i < s->queued_count; i++)
		ui_history_command(ui, s->queued[i]);
	free_search(s);
}
