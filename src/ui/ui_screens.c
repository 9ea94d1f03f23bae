/* Which screens there are, which is shown, and what has the focus. Keys, the dashboard's panes
 * and the views themselves all come from the table: a screen is one line here. */
#include "features/doctor/doctor.h"
#include "features/maintenance/maintenance.h"
#include "features/memkeys/memkeys.h"
#include "ui/ui_private.h"
#include "features/replies/replies.h"

const struct ui_screen ui_screens[] = {
	{ '1', CMD_SCREEN_1, "Dashboard", "Dash", NULL, false },
	{ '2', CMD_SCREEN_2, "Hosts", "Hosts", &topology_view, true },
	{ '3', CMD_SCREEN_3, "Lag", "Lag", &replication_view, false },
	{ '4', CMD_SCREEN_4, "Slots", "Slots", &slots_view, true },
	{ '5', CMD_SCREEN_5, "Events", "Events", &events_view, true },
	{ '6', CMD_SCREEN_6, "Quorum", "Quorum", &agreement_view, false },
	{ '7', CMD_SCREEN_7, "Nodes", "Nodes", &nodes_view, false },
	{ '8', CMD_SCREEN_8, "Doctor", "Doctor", &doctor_view, false },
	{ '9', CMD_SCREEN_9, "Failovers", "Failovers", &failovers_view, false },
	{ '0', CMD_SCREEN_0, "Fleet", "Fleet", &fleet_view, false },
	{ '\0', CMD_NONE, "Node", "Node", &node_view, true }, /* SCREEN_NODE: of the node in the context */
	{ '\0', CMD_NONE, "Last failover", "Failover", &last_failover_view, true }, /* a pane alone */
	{ '\0', CMD_NONE, "Trends", "Trends", &trends_view, true }, /* a pane alone */
	[SCREEN_ROLL] = { '\0', CMD_NONE, "Rolling restart", "Roll", &roll_view, false },
	[SCREEN_MAP] = { '\0', CMD_NONE, "Hosts", "Hosts", &map_view, false },
	[SCREEN_PROBLEMS] = { '!', CMD_PROBLEMS, "Problems", "Problems", &problems_view, true },
	[SCREEN_REPLIES] = { '\0', CMD_NONE, "Replies", "Replies", &replies_view, false },
	[SCREEN_MEMKEYS] = { '\0', CMD_NONE, "Memory", "Memory", &memkeys_view, false },
	[SCREEN_LOAD] = { 'L', CMD_SCREEN_LOAD, "Load", "Load", NULL, false }, /* and its panes */
	{ '\0', CMD_NONE, "Masters", "", &load_masters_view, false },
	{ '\0', CMD_NONE, "Causes", "", &load_causes_view, false },
	{ '\0', CMD_NONE, "Commands", "", &load_commands_view, false },
	{ '\0', CMD_NONE, "Clients", "", &load_clients_view, false },
	{ '\0', CMD_NONE, "Slow log", "", &load_slow_log_view, false },
	{ '\0', CMD_NONE, "Main thread", "", &load_thread_view, false },
};
_Static_assert(sizeof(ui_screens) / sizeof(ui_screens[0]) == SCREEN_COUNT, "a line for each screen");

bool ui_has_panes(const struct ui *ui)
{
	return ui->current == SCREEN_DASHBOARD || ui->current == SCREEN_LOAD;
}

size_t ui_screen_of(enum command cmd)
{
	size_t i = 0;
	while (i < SCREEN_COUNT && (cmd == CMD_NONE || ui_screens[i].command != cmd))
		i++;
	return i;
}

void ui_screens_open(struct ui *ui)
{
	const char *columns = ui->app->options->node_columns;
	for (size_t i = 0; i < SCREEN_COUNT; i++) {
		if (ui_screens[i].ops != NULL)
			ui->views[i] = view_new(ui_screens[i].ops);
		if (ui_screens[i].ops == &nodes_view && columns != NULL)
			nodes_view.choose(ui->views[i], columns);
	}
	ui->focus = ui->focus_chosen = SCREEN_DASHBOARD + 1;
}

void ui_screens_close(struct ui *ui)
{
	for (size_t i = 0; i < SCREEN_COUNT; i++)
		view_free(ui->views[i]);
}

/* --- the panes of the dashboard ---------------------------------------------------------------- */

size_t ui_dashboard_panes(struct ui *ui, const struct view_context *c, int height, int width,
			  struct rect out[SCREEN_COUNT])
{
	struct view *views[SCREEN_COUNT];
	size_t screens[SCREEN_COUNT], count = 0;
	for (size_t i = 0; i < SCREEN_COUNT; i++) {
		if (!ui_screens[i].on_dashboard || ui->views[i] == NULL)
			continue;
		screens[count] = i;
		views[count++] = ui->views[i];
	}
	struct view_context judged = *c;
	judged.judged = &ui->judged;
	count = dashboard_layout(views, count, &judged, height, width, out, SCREEN_COUNT);
	for (size_t i = 0; i < count; i++)
		out[i].view = screens[out[i].view];
	return count;
}

/* The highlighted row of the focused list. While another kind of pane has the focus, it is the last selection, or
 * else the topology's cursor. Rows reorder, so this is read for each frame. */
static struct selection dashboard_highlight(const struct ui *ui)
{
	const struct view *v = ui->views[ui->focus];
	struct selection s = { 0 };
	if (v->ops == &topology_view || v->ops == &slots_view)
		v->ops->selection(v, &s);
	if (s.node_id == 0 && s.group_id == 0 && !ui_selection_get(ui, &s))
		topology_view.selection(ui->views[SCREEN_TREE], &s);
	return s;
}

uint32_t ui_dashboard_node(const struct ui *ui, const struct view_context *c)
{
	const struct deployment *d = model_deployment(c->model, c->deployment_id);
	struct selection s = dashboard_highlight(ui);
	const struct group *g = model_group(c->model, s.group_id);
	if (g == NULL && d != NULL && d->group_count > 0)
		g = d->groups[0];
	return s.node_id != 0 || g == NULL ? s.node_id : model_node_resolve(c->model, g->master_id);
}

/* Where the pane that was chosen has no room, the first has the focus until it has. */
void ui_settle_focus(struct ui *ui, const struct rect *rects, size_t count)
{
	ui->focus = count > 0 ? rects[0].view : ui->focus_chosen;
	for (size_t i = 0; i < count; i++)
		if (rects[i].view == ui->focus_chosen)
			ui->focus = ui->focus_chosen;
}

static int body_height(const struct ui *ui)
{
	int height = screen_height(ui->screen);
	return height - ui->header_rows - 1 - (ui->replay != NULL ? timeline_height(height) : 0);
}

bool ui_shows(struct ui *ui, size_t screen)
{
	struct rect rects[SCREEN_COUNT];
	struct view_context c = ui_context(ui);
	if (ui->current != SCREEN_DASHBOARD || ui->zoomed)
		return ui_focused_view(ui) == ui->views[screen];
	size_t count = ui_dashboard_panes(ui, &c, body_height(ui), screen_width(ui->screen), rects);
	while (count > 0 && rects[count - 1].view != screen)
		count--;
	return count > 0;
}

void ui_move_focus(struct ui *ui, int step)
{
	struct rect rects[SCREEN_COUNT];
	struct view_context c = ui_context(ui);
	/* In the order in which they stand on the screen. */
	size_t count = ui_dashboard_panes(ui, &c, body_height(ui), screen_width(ui->screen),
					  rects);
	if (ui_partner_of(ui->current) != ui->current)
		ui_show(ui, ui_partner_of(ui->current));
	if (ui->current != SCREEN_DASHBOARD || count == 0)
		return;
	size_t at = 0;
	while (at < count && rects[at].view != ui->focus)
		at++;
	ui->focus = ui->focus_chosen = rects[(at + count + (size_t)(step + (int)count)) % count].view;
	ui_all_stale(ui);
}

struct view *ui_focused_view(struct ui *ui)
{
	if (ui->current == SCREEN_LOAD)
		return ui->views[SCREEN_LOAD_PANES + ui->load.focus];
	return ui->views[ui->current == SCREEN_DASHBOARD ? ui->focus : ui->current];
}

bool ui_view_applies(struct ui *ui, const struct view *v)
{
	if (v == ui->views[SCREEN_NODE])
		return ui->node_id != 0 || ui->current == SCREEN_DASHBOARD;
	return v->ops->applies == NULL || v->ops->applies(ui_shown_kind(ui));
}

/* --- from one to another ------------------------------------------------------------------------ */

void ui_show(struct ui *ui, size_t screen)
{
	ui->current = screen;
	ui->zoomed = false;
	ui_all_stale(ui);
}

static void show_first_cluster(struct ui *ui)
{
	FOR_EACH_DEPLOYMENT(d, ui_model(ui)) {
		if (d->kind != KIND_CLUSTER)
			continue;
		ui_show_deployment(ui, d->id);
		return;
	}
}

void ui_go_to(struct ui *ui, size_t screen)
{
	if (screen == SCREEN_SLOTS && ui_shown_kind(ui) != KIND_CLUSTER)
		show_first_cluster(ui); /* the tab is there for every deployment */
	if (ui->views[screen] != NULL && !ui_view_applies(ui, ui->views[screen])) {
		app_notice(ui->app, HEALTH_UNKNOWN, "only a cluster has %s", ui->views[screen]->ops->name);
		return;
	}
	if (ui->current == SCREEN_NODE) {
		struct view_context c = ui_context(ui);
		ui_refresh_view(ui, ui->views[SCREEN_NODE], &c);
		ui_selection_take(ui, ui->views[SCREEN_NODE]);
	}
	if (screen == SCREEN_LOAD && ui->current != SCREEN_LOAD)
		ui_load_open(ui);
	ui_show(ui, screen == SCREEN_TREE ? SCREEN_MAP : screen);
	ui->node_id = ui->followed_id = 0;
	ui->back_count = 0;
}

void ui_show_deployment(struct ui *ui, uint32_t deployment_id)
{
	size_t screen = ui_screen_below(ui);
	ui->deployment_id = deployment_id;
	ui->node_id = 0;
	if (ui_is_detail_screen(ui->current))
		ui_show(ui, screen);
	ui->back_count = 0;
	if (ui->views[ui->current] != NULL && !ui_view_applies(ui, ui->views[ui->current]))
		ui_show(ui, SCREEN_DASHBOARD);
	ui_all_stale(ui);
}

void ui_move_deployment(struct ui *ui, int step)
{
	size_t index, count, cursor = 0, at = 0;
	const struct deployment *d;
	ui_shown_deployment(ui, &index, &count);
	if (count < 2)
		return;
	size_t wanted = (index + count + (size_t)(step + (int)count)) % count;
	while ((d = model_next_deployment(ui_model(ui), &cursor)) != NULL && at++ != wanted)
		;
	if (d != NULL)
		ui_show_deployment(ui, d->id);
}

void ui_follow_fleet(struct ui *ui)
{
	struct view *v = ui->views[SCREEN_FLEET];
	struct selection s = { 0 };
	struct verdict verdict;
	if (ui->current != SCREEN_FLEET || ui_has_dialog(ui))
		return;
	struct view_context c = ui_context(ui);
	ui_refresh_view(ui, v, &c);
	v->ops->selection(v, &s);
	const struct deployment *d = model_deployment(c.model, s.deployment_id);
	if (d == NULL || d->id == ui->followed_id)
		return;
	health_deployment(c.model, d, c.now_ms, &verdict);
	if (v->list.chosen || v->filter[0] != '\0' || verdict.health != HEALTH_OK)
		ui->deployment_id = ui->followed_id = d->id;
}
