/* Handles `:roll` and the keys of the rolling-restart screen. roll_view.c draws the screen, and
 * roll_session.c stores the plan. */
#include "features/maintenance/maintenance.h"

#include <string.h>

#include "base/text.h"
#include "features/maintenance/roll.h"
#include "features/maintenance/roll_session.h"
#include "app/recording/replay.h"
#include "ui/ui_private.h"
#include "features/maintenance/roll_view.h"

/* --- :roll ----------------------------------------------------------------------------------- */

enum roll_argument { WORD_TO, WORD_SINCE, WORD_HOSTS, WORD_NEW, WORD_OFF, WORDS };
static const char *const keywords[WORDS] = {"to", "since", "hosts", "new", "off"};

struct typed {
	bool has[WORDS];
	char values[WORD_SINCE + 1][PROMPT_BYTES]; /* may have blanks: "valkey 9.1" */
};

static enum roll_argument find_keyword(const char *at, size_t len)
{
	enum roll_argument w = 0;

	while (w < WORDS && (strlen(keywords[w]) != len || strncmp(keywords[w], at, len) != 0))
		w++;
	return w;
}

static bool parse_arguments(const char *at, struct typed *out)
{
	char *value = NULL;

	for (size_t len; *(at += strspn(at, " ")) != '\0'; at += len) {
		enum roll_argument w = find_keyword(at, len = strcspn(at, " "));
		size_t used = value ? strlen(value) : 0;

		if (w < WORDS ? out->has[w] : !value)
			return false;
		if (w == WORDS) {
			text_format(value + used, PROMPT_BYTES - used, "%s%.*s", used ? " " : "",
				    (int)len, at);
			continue;
		}
		out->has[w] = true;
		value = w <= WORD_SINCE ? out->values[w] : NULL;
	}
	return true;
}

static bool build_request(const struct typed *t, int64_t wall_ms, struct roll_request *out,
			  struct buf *err)
{
	*out = (struct roll_request){.to = t->has[WORD_TO] ? t->values[WORD_TO] : NULL,
				     .by_hosts = t->has[WORD_HOSTS],
				     .is_new = t->has[WORD_NEW]};
	return !t->has[WORD_SINCE] ||
	       replay_parse_past(t->values[WORD_SINCE], wall_ms, &out->since_wall_ms, err);
}

/* In a replay, shows the recorded plan if it matches the request. Otherwise previews a plan that
 * starts with the recording. */
static bool preview_plan(struct ui *ui, struct roll_request *request, struct buf *err)
{
	const struct app *shown = ui_shown_app(ui);
	const struct player *player = shown->replay->player;
	const struct deployment *d = model_deployment(shown->model, ui->deployment_id);
	struct roll_goal goal = {0};

	if (!roll_request_goal(shown->model, d, request,
			       player_wall_ms(player, player_begin_ms(player)), &goal, err))
		return false;
	roll_view_preview(ui->views[SCREEN_ROLL], d->id,
			  roll_request_fits(request, &goal, d->roll) ? NULL : &goal);
	return true;
}

static bool begin_plan(struct ui *ui, const struct roll_request *request, struct buf *err)
{
	ui->app->notice[0] = '\0'; /* clear the error of an earlier attempt */
	if (!app_roll_begin(ui->app, ui->deployment_id, request, err))
		return false;
	roll_view_preview(ui->views[SCREEN_ROLL], 0, NULL);
	if (ui->frozen)
		ui_unfreeze(ui);
	return true;
}

static bool end_plan(struct ui *ui, struct buf *err)
{
	if (ui_shown_app(ui)->replay)
		buf_addstr(err, "not available in a replay");
	else if (!app_roll_end(ui->app, ui->deployment_id))
		buf_addstr(err, "there is no plan");
	else
		app_notice(ui->app, HEALTH_OK, "the plan is ended");
	if (err->len == 0 && ui->current == SCREEN_ROLL)
		ui_go_to(ui, SCREEN_DASHBOARD);
	return err->len == 0;
}

static const char reading[] = "reading the saved plan";

static void open_or_notify(struct ui *ui, const char *argument)
{
	struct buf err = BUF_INIT;

	if (!ui_roll_open(ui, argument, &err))
		app_notice(ui->app, HEALTH_UNKNOWN, "roll: %s", buf_str(&err));
	buf_free(&err);
}

/* On a slow disk the operator may have turned to something else meanwhile. */
static void on_plans_read(struct app *app, uint32_t deployment_id, const char *argument)
{
	struct ui *ui = app->ui;

	if (!ui)
		return;
	if (strcmp(app->notice, reading) == 0)
		app->notice[0] = '\0';
	if (ui->past || ui->deployment_id != deployment_id || ui_has_dialog(ui))
		app_notice(app, HEALTH_UNKNOWN,
			   "roll: cancelled, the screen has changed; try again");
	else
		open_or_notify(ui, argument);
	app_redraw(app);
}

static bool is_deferred(struct ui *ui, const char *argument)
{
	if (ui_shown_app(ui)->replay ||
	    !app_roll_defer(ui->app, ui->deployment_id, on_plans_read, argument))
		return false;
	ui_history_leave(ui); /* cancels an earlier step into the history that still waits */
	app_notice(ui->app, HEALTH_UNKNOWN, "%s", reading);
	return true;
}

bool ui_roll_open(struct ui *ui, const char *argument, struct buf *err)
{
	const struct app *shown = ui_shown_app(ui);
	struct typed typed = {0};
	struct roll_request request;
	size_t index, count;

	ui_shown_deployment(ui, &index, &count);
	if (strcmp(argument, keywords[WORD_OFF]) == 0)
		return is_deferred(ui, argument) || end_plan(ui, err);
	if (!parse_arguments(argument, &typed) || typed.has[WORD_OFF]) {
		buf_addstr(err, "takes to VERSION, since TIME, hosts and new; or off");
		return false;
	}
	if (!build_request(&typed, app_wall_ms(shown), &request, err))
		return false;
	if (is_deferred(ui, argument))
		return true;
	if (!(shown->replay ? preview_plan(ui, &request, err) : begin_plan(ui, &request, err)))
		return false;
	ui_go_to(ui, SCREEN_ROLL);
	return true;
}

void ui_roll_complete(struct ui *ui, const char *typed, struct line_candidates *out)
{
	const char *blank = strrchr(typed, ' '), *word = blank ? blank + 1 : typed;

	(void)ui;
	out->start += (size_t)(word - typed);
	for (size_t i = 0; i < WORDS; i++)
		line_candidates_add(out, keywords[i], word, strlen(word));
}

void ui_roll_command(struct ui *ui, enum command cmd)
{
	(void)cmd;
	open_or_notify(ui, "");
}

/* --- keys ------------------------------------------------------------------------------------ */

static struct action_context context_of(const struct node *n)
{
	return (struct action_context){
	    .deployment_id = n->deployment_id, .group_id = n->group_id, .node_id = n->id};
}

/* Opens the switchover dialog, unless the switchover would lose writes. */
static void open_switchover(struct ui *ui, const struct action_context *on)
{
	ui_open_dialog(ui, &action_failover, on, false);
	const struct action *a = ui->dialog.action;

	if (!a || a->stage != ACTION_NONE || !a->failover.loses_writes)
		return;
	app_notice(ui->app, HEALTH_WARNING, "no switchover is possible without data loss%s%s",
		   a->failover.instead[0] ? ": " : "", a->failover.instead);
	ui_dialog_close(ui);
}

/* Recomputes the plan, because the drawn frame may be a second old. */
static void take_next_step(struct ui *ui, const struct deployment *d)
{
	struct roll_plan *p = roll_plan_new(ui->app->model, d, d->roll, app_now_ms(ui->app));
	enum roll_status status = p->status;
	enum roll_action action = p->next.action;
	struct action_context on = {0};
	struct buf err = BUF_INIT;

	if (status == ROLL_GO)
		on = context_of(action == ROLL_SWITCHOVER ? p->next.to : p->next.node);
	roll_plan_free(p);
	ui->passed_over_id = 0;
	if (status == ROLL_ALL_DONE)
		end_plan(ui, &err);
	else if (status != ROLL_GO)
		app_notice(ui->app, HEALTH_UNKNOWN, "there is no next step now");
	else if (action == ROLL_SWITCHOVER)
		open_switchover(ui, &on);
	else if (action == ROLL_REWRITE_CONFIG)
		ui_open_dialog(ui, &action_rewrite, &on, false);
	else
		app_notice(ui->app, HEALTH_UNKNOWN,
			   "redoubt restarts nothing: type the command yourself");
	buf_free(&err);
}

static void toggle_skip(struct ui *ui)
{
	struct view *v = ui->views[SCREEN_ROLL];
	struct buf lines = BUF_INIT;
	char key[ROLL_KEY_BYTES];
	bool is_skipped;

	for (const char *at = roll_view_selected(v, &is_skipped); *at != '\0';
	     at += strlen(key) + 1) {
		text_format(key, sizeof(key), "%.*s", (int)strcspn(at, " "), at);
		roll_line_skip(key, !is_skipped, &lines);
	}
	if (lines.len == 0)
		app_notice(ui->app, HEALTH_UNKNOWN, "select a step that is not done");
	app_roll_change(ui->app, ui->deployment_id, buf_str(&lines));
	list_forget(&v->list);
	buf_free(&lines);
}

static void hold_masters(struct ui *ui, const struct deployment *d)
{
	struct buf line = BUF_INIT;

	roll_line_hold(!d->roll->holds_masters, &line);
	app_roll_change(ui->app, d->id, buf_str(&line));
	buf_free(&line);
}

/* The selection is that of the last frame: the operator means the row that was drawn. */
static void write_settings(struct ui *ui)
{
	const struct view *v = ui->views[SCREEN_ROLL];
	struct selection s = {0};
	struct action_context on;
	const struct node *n;

	v->ops->selection(v, &s);
	n = model_node(ui->app->model, s.node_id);
	if (!n || n->is_sentinel) {
		app_notice(ui->app, HEALTH_UNKNOWN, "%s",
			   n ? "a Sentinel writes its file by itself" : "select a node first");
		return;
	}
	on = context_of(n);
	ui_open_dialog(ui, &action_rewrite, &on, false);
}

static void notify_plan_stays(struct ui *ui, const struct deployment *d)
{
	if (d->roll->over_wall_ms == 0)
		app_notice(ui->app, HEALTH_OK,
			   "the plan stays%s: :roll shows it, :roll off ends it",
			   app_roll_is_stored(ui->app, d->id) ? ", also if redoubt ends"
							      : " until redoubt ends");
}

bool ui_roll_key(struct ui *ui, uint32_t key, enum command cmd)
{
	const struct deployment *d = model_deployment(ui->app->model, ui->deployment_id);
	bool is_letter = key == 's' || key == 'm' || key == 'w';
	struct view_context c;

	if (ui->current != SCREEN_ROLL || ui_shown_app(ui)->replay || !d || !d->roll)
		return false;
	if (cmd == CMD_BACK)
		notify_plan_stays(ui, d);
	if (!is_letter && cmd != CMD_ENTER)
		return false;
	c = ui_context(ui);
	if (ui->views[SCREEN_ROLL]->list.count == 0)
		ui_refresh_view(ui, ui->views[SCREEN_ROLL], &c);
	ui_drop_rows_of_another(ui, ui->views[SCREEN_ROLL], &c);
	if (ui->frozen)
		app_notice(ui->app, HEALTH_UNKNOWN, "the screen is frozen: unfreeze it first");
	else if (key == 's')
		toggle_skip(ui);
	else if (key == 'm')
		hold_masters(ui, d);
	else if (key == 'w')
		write_settings(ui);
	else
		take_next_step(ui, d);
	ui_all_stale(ui);
	return true;
}
