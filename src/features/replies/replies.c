#include "features/replies/replies.h"

#include "features/replies/reply_sources.h"
#include "features/replies/reply_feed.h"
#include "ui/ui_private.h"
#include "views/events/event_rows.h"
#include "features/replies/replies_private.h"
#include "views/topology/topology.h"

static struct reply_set *set_of(const struct ui *ui)
{
	return replies_view_set(ui->views[SCREEN_REPLIES]);
}

struct reply_feed *replies_new(struct ui *ui)
{
	return reply_feed_new(ui->app, set_of(ui));
}

void replies_update(struct ui *ui)
{
	struct view *v = ui->views[SCREEN_REPLIES];

	if (ui->current != SCREEN_REPLIES) {
		reply_feed_hide(ui->app->reply_feed);
		return;
	}
	const struct view_context c = ui_context(ui);
	const struct reply_moment shown = {.app = ui_shown_app(ui),
					   .model = c.model,
					   .deployment_id = c.deployment_id,
					   .at_ms = c.now_ms,
					   .wall_ms = c.shown_wall_ms,
					   .is_frozen = ui->frozen,
					   .question = replies_view_question(v)};

	reply_feed_follow(ui->app->reply_feed, &shown);
}

void replies_await_dump(struct ui *ui)
{
	if (ui->current != SCREEN_REPLIES)
		return;
	reply_feed_await(
	    ui->app->reply_feed); /* a search for an earlier key would prevent a new one */
	replies_update(ui);
	reply_feed_await(ui->app->reply_feed);
	ui->views[SCREEN_REPLIES]->stale = true;
}

static void reload(struct ui *ui)
{
	reply_feed_reset(ui->app->reply_feed);
	replies_update(ui);
	ui->views[SCREEN_REPLIES]->stale = true;
}

static void open_evidence(struct ui *ui, uint32_t deployment_id, struct evidence start)
{
	if (!endpoint_is_set(&start.subject.server) && !start.subject.group[0]) {
		app_notice(ui->app, HEALTH_UNKNOWN, "no replies to show: select a server");
		return;
	}
	if (ui->current != SCREEN_REPLIES)
		ui_push_location(ui);
	ui->deployment_id = deployment_id;
	ui->node_id = 0;
	ui_show(ui, SCREEN_REPLIES);
	replies_view_open(ui->views[SCREEN_REPLIES], &start);
	reload(ui);
}

void replies_open(struct ui *ui, const struct node *n, const struct group *g)
{
	open_evidence(ui, n ? n->deployment_id : g->deployment_id,
		      (struct evidence){reply_subject_of(ui_model(ui), n, g), ASK_INFO, ""});
}

/* Prefers a server that responds. Returns NULL if the deployment has none. */
static const struct node *any_server(const struct model *m, uint32_t deployment_id,
				     bool is_sentinel)
{
	const struct node *found = NULL;

	FOR_EACH_NODE(n, m, deployment_id) {
		if (n->is_sentinel == is_sentinel && node_answers(n))
			return n;
		if (!found || n->is_sentinel == is_sentinel)
			found = n;
	}
	return found;
}

static void open_row(struct ui *ui, const struct view *v)
{
	const struct model *m = ui_model(ui);
	bool is_sentinels = v->ops == &topology_view && v->list.selected_id == ID_SENTINELS;
	struct selection s = {.deployment_id = ui->deployment_id};
	struct evidence start = {.question = ASK_INFO, .fields = ""};

	if (v->ops->selection)
		v->ops->selection(v, &s);
	if (s.node_id == 0 && s.group_id == 0 && !is_sentinels && !v->ops->of_all)
		ui_selection_get(ui, &s);
	const struct node *n = model_node(m, s.node_id);
	const struct group *g = model_group(m, s.group_id);

	if (!is_sentinels && (n || g)) {
		replies_open(ui, n, g);
		return;
	}
	start.subject = reply_subject_of(m, any_server(m, s.deployment_id, is_sentinels), NULL);
	start.subject.compares = true;
	open_evidence(ui, s.deployment_id, start);
}

void replies_open_selected(struct ui *ui, enum command cmd)
{
	struct view *v = ui_focused_view(ui);
	const struct view_context c = ui_context(ui);
	const struct node *fallback = any_server(c.model, c.deployment_id, false);
	const struct event *e = NULL;

	(void)cmd;
	if (ui->current == SCREEN_REPLIES) {
		replies_unpin(ui);
		return;
	}
	ui_refresh_view(ui, v, &c);
	if (v->ops == &events_view)
		e = event_by_seq(model_events(c.model), v->list.selected_id);
	if (e)
		open_evidence(ui, c.deployment_id, evidence_of_event(c.model, e, fallback));
	else if (v->ops == &problems_view)
		open_evidence(ui, c.deployment_id,
			      evidence_of_problem(c.model, problems_view_problem(v), fallback));
	else
		open_row(ui, v);
}

void replies_unpin(struct ui *ui)
{
	struct reply_subject *s = &set_of(ui)->subject;

	if (!s->is_pinned)
		return;
	s->is_pinned = false;
	s->sender_count = 0;
	reload(ui);
}

/* A step in time starts at the event on the screen. Without a history, that event stays. */
static void seek_pinned_time(struct ui *ui)
{
	const struct reply_subject *s = &set_of(ui)->subject;
	struct buf err = BUF_INIT; /* the step itself reports it */

	if (ui->app->replay)
		ui_replay_pause_at(ui, s->at_ms);
	if (ui->app->replay || ui_history_seek(ui, s->wall_ms, &err))
		replies_unpin(ui);
	buf_free(&err);
}

bool replies_command(struct ui *ui, enum command cmd)
{
	bool is_time_travel = cmd >= CMD_PLAY && cmd <= CMD_END;
	bool is_step = cmd >= CMD_NEXT_EVENT && cmd <= CMD_REWIND;

	if (ui->current != SCREEN_REPLIES)
		return false;
	if (is_step && set_of(ui)->subject.is_pinned)
		seek_pinned_time(ui);
	else if (is_time_travel)
		replies_unpin(ui);
	if (cmd == CMD_BY) {
		set_of(ui)->subject.compares = !set_of(ui)->subject.compares;
		reload(ui);
	}
	const struct view_context c = ui_context(ui);

	ui_refresh_view(ui, ui->views[SCREEN_REPLIES], &c); /* keys may be ahead of the frames */
	return cmd == CMD_BY;
}
