#include "config.h"

#include "ui/ui_past.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/archive.h"
#include "app/replay.h"
#include "base/clock.h"
#include "base/mem.h"
#include "last_session/adopted.h"
#include "ui/ui_private.h"

#define GROWN_S 10 /* what a file that is written to has more by now than when it was opened */

/* An app that plays: options, model and replay are its own, the rest is the live one's or not there. */
struct history_replay {
	struct app app;
	struct options options;
	char path[ARCHIVE_PATH_BYTES];
	int64_t begun_s, ended_s; /* of the file */
};

struct app *ui_shown_app(const struct ui *ui)
{
	return ui->past ? &ui->past->app : ui->app;
}

/* The node that is selected on that screen, or will be in its next rows; 0: none. */
static uint32_t selected_in(const struct ui *ui, size_t screen)
{
	const struct view *v = ui->views[screen];
	struct selection s = {.node_id = ui->built_for[screen].select_id};

	if (v->list.chosen && v->ops->selection && !v->ops->of_all)
		v->ops->selection(v, &s);
	return s.node_id;
}

/* Rows of another model have other ids: only what was selected is found again, by its address. */
static void follow_rows(struct ui *ui, const struct model *from, const struct model *to,
			uint32_t deployment_id)
{
	for (size_t i = 0; i < SCREEN_COUNT; i++) {
		uint32_t node_id = ui->views[i] && deployment_id ? selected_in(ui, i) : 0;

		if (ui->views[i])
			list_forget(&ui->views[i]->list);
		ui->built_for[i] =
		    (struct ui_rows){.select_id = model_node_in(to, deployment_id, from, node_id)};
	}
}

/* What is shown is not there: the first one is. */
static void start_anew(struct ui *ui)
{
	ui->current = ui_screen_below(ui);
	ui->back_count = 0;
	ui->deployment_id = ui->node_id = ui->dashboard_node = 0;
}

/* Ids are those of a model: another one has the same servers under others. */
static void follow(struct ui *ui, const struct model *from, const struct model *to)
{
	uint32_t id = model_deployment_in(to, from, ui->deployment_id);
	uint32_t *const nodes[] = {&ui->node_id, &ui->dashboard_node};

	follow_rows(ui, from, to, id);
	if (id == 0) {
		start_anew(ui);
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

void ui_past_leave(struct ui *ui)
{
	if (!ui->past)
		return;
	follow(ui, ui->past->app.model, ui->app->model);
	close_file(ui);
	ui->app->notice[0] = '\0'; /* it was about that */
	ui_all_stale(ui);
	ui->dirty = true;
}

/* --- files --------------------------------------------------------------------------------------- */

static bool open_file(struct ui *ui, const struct archive_file *file, int64_t wall_ms,
		      struct buf *err)
{
	struct history_replay *p = mem_alloc(sizeof(*p));

	snprintf(p->path, sizeof(p->path), "%s", file->path);
	p->begun_s = file->begun_s;
	p->ended_s = file->ended_s;
	p->options = *ui->app->options;
	p->options.replay_file = p->path;
	p->options.at = NULL;
	p->app.options = &p->options;
	p->app.network = ui->app->network;
	p->app.loop = ui->app->loop;
	p->app.interval_ms = ui->app->interval_ms;
	if (!replay_start_at(&p->app, wall_ms, err) ||
	    (file->is_foreign && !model_is_akin(p->app.model, ui->app->model))) {
		replay_free(p->app.replay);
		model_free(p->app.model);
		free(p);
		return false;
	}
	ui_past_leave(ui);
	if (ui->frozen)
		ui_unfreeze(ui);
	follow(ui, ui->app->model, p->app.model);
	ui->past = p;
	ui->replay = ui_replay_open(ui);
	ui_all_stale(ui);
	ui->dirty = true;
	return true;
}

static void say_none(const struct ui *ui, struct buf *err)
{
	buf_addf(err, "there is no history: %s", ui->app->no_history);
}

/* False: it cannot be played, as one that another redoubt has just made, or is of others. It is not tried again. */
static bool try_file(struct ui *ui, struct archive_files *files, const struct archive_file *file,
		     int64_t wall_ms, struct buf *err)
{
	buf_reset(err);
	if (open_file(ui, file, wall_ms, err))
		return true;
	archive_files_refuse(files, file, err->len == 0 && file->is_foreign);
	return false;
}

/* The latest one that began before that second. */
static bool open_at(struct ui *ui, int64_t before_s, int64_t wall_ms, struct buf *err)
{
	const struct archive_file *file;
	struct archive_files files;
	bool ok = false;

	archive_files(ui->app->archive, &files, NULL);
	while (!ok && (file = archive_files_at(&files, before_s)))
		ok = try_file(ui, &files, file, wall_ms, err);
	if (!ok && ui->app->no_history[0]) {
		buf_reset(err);
		say_none(ui, err);
	} else if (!ok && err->len == 0) {
		buf_addstr(err, "the history does not go back that far");
	}
	archive_files_free(&files);
	return ok;
}

static bool there_is_history(struct ui *ui, struct buf *err)
{
	if (ui->app->archive) {
		archive_flush(ui->app->archive, ui->app->model);
		return true;
	}
	say_none(ui, err);
	return false;
}

static int64_t shown_wall_ms(const struct ui *ui)
{
	return app_wall_ms(&ui->past->app);
}

/* The moment before the begin of what is shown. */
static bool open_older(struct ui *ui)
{
	struct buf err = BUF_INIT;
	bool ok = open_at(ui, ui->past->begun_s - 1, shown_wall_ms(ui), &err);

	buf_free(&err);
	return ok;
}

/* What came after the end, in this file or another; false: that is now. */
static bool open_newer(struct ui *ui)
{
	struct buf err = BUF_INIT;
	const struct archive_file *file;
	struct archive_files files;
	bool ok = false;

	archive_files(ui->app->archive, &files, NULL);
	while (!ok && (file = archive_files_behind(&files, ui->past->ended_s + GROWN_S)))
		ok = try_file(ui, &files, file, shown_wall_ms(ui), &err);
	archive_files_free(&files);
	buf_free(&err);
	return ok;
}

/* --- keys ---------------------------------------------------------------------------------------- */

static bool is_at_begin(const struct ui *ui)
{
	const struct replay *r = ui->past->app.replay;

	return r->now_ms <= player_begin_ms(r->player);
}

static bool is_at_end(const struct ui *ui)
{
	const struct replay *r = ui->past->app.replay;

	return r->now_ms >= player_end_ms(r->player);
}

/* The event may be some files back, or in none: then it stays at the oldest one's begin. */
static bool step_back(struct ui *ui, enum command cmd)
{
	if (cmd == CMD_REWIND && is_at_begin(ui) && open_older(ui))
		return true;
	while (!ui_replay_can_step(ui, cmd) && open_older(ui))
		;
	return ui_replay_command(ui, cmd);
}

/* Behind the last event is now. */
static bool step_on(struct ui *ui, enum command cmd)
{
	bool there = cmd != CMD_FORWARD || !is_at_end(ui) || open_newer(ui);

	while (there && !ui_replay_can_step(ui, cmd))
		there = open_newer(ui);
	if (there)
		return ui_replay_command(ui, cmd);
	ui_past_leave(ui);
	return true;
}

static bool go_there(struct ui *ui, enum command cmd)
{
	struct buf err = BUF_INIT;
	int64_t now_ms = clock_wall_ms();
	bool ok = there_is_history(ui, &err) && open_at(ui, now_ms / 1000, now_ms, &err);

	if (!ok)
		app_notice(ui->app, HEALTH_UNKNOWN, "%s", buf_str(&err));
	buf_free(&err);
	return !ok || step_back(ui, cmd);
}

static bool leads_back(enum command cmd)
{
	return cmd == CMD_REWIND || cmd == CMD_PREV_EVENT || cmd == CMD_PREV_CRITICAL;
}

static bool leads_on(enum command cmd)
{
	return cmd == CMD_FORWARD || cmd == CMD_NEXT_EVENT || cmd == CMD_NEXT_CRITICAL;
}

bool ui_past_command(struct ui *ui, enum command cmd)
{
	if (ui->app->replay)
		return false;
	if (!ui->past)
		return leads_back(cmd) && go_there(ui, cmd);
	if (leads_back(cmd))
		return step_back(ui, cmd);
	if (leads_on(cmd))
		return step_on(ui, cmd);
	if (cmd == CMD_END)
		ui_past_leave(ui);
	return cmd == CMD_END;
}

/* --- :at ----------------------------------------------------------------------------------------- */

static void say_gap(struct ui *ui, int64_t wall_ms)
{
	char asked[CLOCK_ISO_BYTES], shown[CLOCK_ISO_BYTES];

	if (wall_ms / 1000 <= ui->past->ended_s + 1)
		return;
	app_notice(ui->app, HEALTH_UNKNOWN, "nobody watched at %s: this is %s",
		   clock_format_hms(wall_ms, asked), clock_format_hms(shown_wall_ms(ui), shown));
}

bool ui_past_at(struct ui *ui, const char *time, struct buf *err)
{
	int64_t wall_ms;

	if (ui->app->replay)
		return ui_replay_at(ui, time, err);
	if (!there_is_history(ui, err) ||
	    !replay_parse_past(time, clock_wall_ms(), &wall_ms, err) ||
	    !open_at(ui, wall_ms / 1000, wall_ms, err))
		return false;
	say_gap(ui, wall_ms);
	return true;
}
