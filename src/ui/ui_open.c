/* Navigation with Enter and Esc. By default, Enter opens the selected row's node or master. If
 * there is neither, a notice explains why. */
#include <string.h>

#include "ui/ui_private.h"
#include "ui/ui_step.h"
#include "features/doctor/doctor.h"

void ui_push_location(struct ui *ui)
{
	if (ui->back_count == BACK_MAX)
		memmove(ui->back, ui->back + 1, --ui->back_count * sizeof(ui->back[0]));
	ui->back[ui->back_count++] = (struct ui_place){.screen = ui->current,
						       .zoomed = ui->zoomed,
						       .deployment_id = ui->deployment_id,
						       .node_id = ui->node_id};
}

bool ui_is_detail_screen(size_t screen)
{
	return screen == SCREEN_NODE || screen == SCREEN_REPLIES || screen == SCREEN_MEMKEYS;
}

size_t ui_screen_below(const struct ui *ui)
{
	size_t screen = ui->current;

	for (size_t i = ui->back_count; ui_is_detail_screen(screen) && i-- > 0;)
		screen = ui->back[i].screen;
	return ui_is_detail_screen(screen) ? SCREEN_DASHBOARD : screen;
}

void ui_open_node(struct ui *ui, uint32_t node_id)
{
	const struct node *n = model_node(ui_model(ui), node_id);

	if (!n || !ui->views[SCREEN_NODE] || (ui->current == SCREEN_NODE && n->id == ui->node_id))
		return;
	ui_push_location(ui);
	ui->deployment_id = n->deployment_id; /* the node may be in another deployment */
	ui->node_id = n->id;
	ui->selected_ms = app_now_ms(ui->app);
	ui_show(ui, SCREEN_NODE);
}

void ui_open_screen(struct ui *ui, uint32_t deployment_id, size_t screen)
{
	struct ui_place from;

	ui_push_location(ui);
	from = ui->back[ui->back_count - 1];
	ui_show_deployment(ui, deployment_id);
	ui_go_to(ui, screen);
	ui->back[0] = from;
	ui->back_count = 1;
}

/* Returns the selection without checking it against the shown deployment, because the Fleet and
 * Failovers screens list all deployments. */
static struct selection raw_selection(struct ui *ui)
{
	struct selection s = {0};
	const struct view *v = ui_focused_view(ui);

	if (v->ops->selection)
		v->ops->selection(v, &s);
	return s;
}

static void notify_nothing_to_open(struct ui *ui)
{
	const struct view *v = ui_focused_view(ui);

	if (ui->current == SCREEN_NODE)
		app_notice(ui->app, HEALTH_UNKNOWN, "no further details; Esc goes back");
	else if (v->filter[0] && v->list.count == 0)
		app_notice(ui->app, HEALTH_UNKNOWN, "nothing matches the filter; Esc drops it");
	else if (v->list.count == 0)
		app_notice(ui->app, HEALTH_UNKNOWN, "nothing to open: the list is empty");
	else
		app_notice(ui->app, HEALTH_UNKNOWN, "nothing more is known about this row");
}

void ui_open_anything(struct ui *ui, enum command cmd)
{
	struct selection s = ui_selected(ui);
	const struct group *g = model_group(ui_model(ui), s.group_id);
	const struct node *n = model_node(ui_model(ui), s.node_id);

	(void)cmd;
	if (!n && !g && !ui->past && ui_focused_view(ui)->ops == &problems_view && ui_open_fact(ui))
		return;
	/* On a replica's own screen, Enter opens its master. */
	if ((!n || ui->current == SCREEN_NODE) && g)
		n = model_node(ui_model(ui), g->master_id);
	if (!n || n->id == ui->node_id)
		notify_nothing_to_open(ui);
	else
		ui_open_node(ui, n->id);
}

static void open_selected_node(struct ui *ui)
{
	struct view *v = ui_focused_view(ui);
	uint32_t id = v->opens ? v->opens : raw_selection(ui).node_id;

	v->opens = 0;
	if (model_node(ui_model(ui), id))
		ui_open_node(ui, id);
	else
		notify_nothing_to_open(ui);
}

void ui_open_wished(struct ui *ui, unsigned effect)
{
	uint32_t deployment_id = raw_selection(ui).deployment_id;

	if (effect & EFFECT_OPEN_NODE)
		open_selected_node(ui);
	if ((effect & EFFECT_OPEN_STEP) && doctor_view_finding(ui_focused_view(ui)))
		doctor_open_finding(ui);
	else if ((effect & EFFECT_OPEN_STEP) && problems_view_step(ui_focused_view(ui)))
		ui_open_step(ui, problems_view_step(ui_focused_view(ui)));
	else if ((effect & EFFECT_OPEN_STEP) && !ui_open_fact(ui))
		notify_nothing_to_open(ui);
	if (effect & EFFECT_ZOOM) {
		ui->zoomed = true;
		ui_all_stale(ui);
	}
	if ((effect & EFFECT_LIST_CLIENTS) && !ui->past)
		app_want_clients(ui->app, raw_selection(ui).node_id, true);
	if (effect & EFFECT_OPEN_FAILOVERS)
		ui_open_screen(ui, ui->deployment_id, SCREEN_FAILOVERS);
	if ((effect & EFFECT_OPEN_DEPLOYMENT) && model_deployment(ui_model(ui), deployment_id)) {
		ui_selection_take(ui, ui_focused_view(ui));
		ui_open_screen(ui, deployment_id, SCREEN_DASHBOARD);
	}
}

void ui_search_fleet(struct ui *ui)
{
	struct view *own = ui_focused_view(ui), *fleet = ui->views[SCREEN_FLEET];
	const struct view_context c = ui_context(ui);

	if (own->ops != &topology_view || own->list.count > 0 || c.deployment_count < 2)
		return;
	view_set_filter(fleet, own->filter);
	ui_refresh_view(ui, fleet, &c);
	view_set_filter(fleet->list.count > 0 ? own : fleet, "");
	if (fleet->list.count > 0)
		ui_open_screen(ui, ui->deployment_id, SCREEN_FLEET);
}

void ui_go_back(struct ui *ui)
{
	struct view *v = ui_focused_view(ui);
	const struct ui_place *to = ui->back_count > 0 ? &ui->back[ui->back_count - 1] : NULL;

	if (v->filter[0]) {
		view_set_filter(v, "");
	} else if (ui->zoomed) {
		ui->zoomed = false;
	} else if (to) {
		ui->back_count--;
		ui->deployment_id = to->deployment_id;
		ui->node_id = to->node_id;
		ui->current = to->screen;
		ui->zoomed = to->zoomed;
	} else if ((ui->past || ui->past_search) && ui->current == SCREEN_DASHBOARD) {
		ui_history_leave(ui);
	} else {
		ui->current = SCREEN_DASHBOARD;
	}
	ui_all_stale(ui);
}
