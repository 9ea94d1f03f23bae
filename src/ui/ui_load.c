#include "ui/ui_private.h"

static struct view *pane_of(const struct ui *ui, enum load_pane pane)
{
	return ui->views[SCREEN_LOAD_PANES + pane];
}

static const struct group *shown_group(const struct ui *ui)
{
	const struct group *g = model_group(ui_model(ui), ui->load.group_id);

	return g && g->deployment_id == ui->deployment_id ? g : NULL;
}

uint32_t ui_load_node(const struct ui *ui)
{
	const struct group *g = shown_group(ui);
	const struct node *replica = model_node(ui_model(ui), ui->load.replica_id);

	if (g && load_shows_replica(ui_model(ui), replica) && replica->group_id == g->id)
		return replica->id;
	return g ? model_node_resolve(ui_model(ui), g->master_id) : 0;
}

/* A slow master in the status line comes first, because that line sends the operator here. */
static const struct node *replica_to_show(const struct model *m, const struct selection *selected,
					  const struct problem *lead)
{
	bool lags = lead->kind == PROBLEM_BEHIND || lead->kind == PROBLEM_STALE ||
		    lead->kind == PROBLEM_RESYNC_RISK;
	const struct node *n =
	    model_node(m, selected->group_id == 0 && lags ? lead->node_id : selected->node_id);

	return !load_explains(lead->kind) && load_shows_replica(m, n) ? n : NULL;
}

void ui_load_open(struct ui *ui)
{
	struct selection s;
	uint32_t selected_id = ui_selection_get(ui, &s) ? s.group_id : 0;
	struct view_context c = ui_context(ui);
	const struct deployment *d = model_deployment(c.model, c.deployment_id);
	struct verdict v = {.health = HEALTH_OK};

	if (d)
		health_deployment(c.model, d, c.now_ms, &v);
	if (v.lead.group_id != 0 && (load_explains(v.lead.kind) || selected_id == 0))
		selected_id = v.lead.group_id;
	else if (ui->status.headline.note_group_id != 0 && selected_id == 0)
		selected_id = ui->status.headline.note_group_id;
	list_forget(&pane_of(ui, LOAD_MASTERS)->list);
	ui->load = (struct ui_load){.group_id = selected_id, .focus = LOAD_MASTERS};

	const struct node *replica = replica_to_show(c.model, &s, &v.lead);

	if (replica)
		ui->load = (struct ui_load){.group_id = replica->group_id,
					    .replica_id = replica->id,
					    .is_chosen = true,
					    .focus = LOAD_CAUSES};
}

void ui_load_leave_replica(struct ui *ui)
{
	ui->load.replica_id = 0;
	ui_all_stale(ui);
}

/* Not while a menu or dialog refers to the shown master. */
static bool may_switch_master(const struct ui *ui)
{
	return !ui->load.is_chosen && !ui->menu && !ui->dialog.action && !ui->frozen && !ui->past;
}

void ui_load_select_master(struct ui *ui, const struct judged *judged)
{
	struct ui_load *load = &ui->load;
	struct view *masters = pane_of(ui, LOAD_MASTERS);
	struct view_context c;

	if (ui->current != SCREEN_LOAD)
		return;
	c = ui_context(ui);
	ui_refresh_view(ui, masters, &c);
	if (!shown_group(ui)) {
		load->group_id = (uint32_t)masters->list.selected_id;
		load->is_chosen = false;
	} else if (load->marked_id != 0 && masters->list.selected_id != 0 &&
		   masters->list.selected_id != load->marked_id) {
		load->group_id = (uint32_t)masters->list.selected_id;
		load->is_chosen = true;
	}
	if (may_switch_master(ui) && judged && judged->deployment_id == c.deployment_id &&
	    load_explains(judged->verdict.lead.kind))
		load->group_id = judged->verdict.lead.group_id;
	list_select_id(&masters->list, load->group_id);
	load->marked_id = masters->list.selected_id;
	if (!load_pane_applies(load->focus, &c))
		load->focus = LOAD_CAUSES;
}

void ui_load_move_focus(struct ui *ui, int step)
{
	struct view_context c = ui_context(ui);

	do
		ui->load.focus =
		    (enum load_pane)(((int)ui->load.focus + LOAD_PANES + step) % LOAD_PANES);
	while (!load_pane_applies(ui->load.focus, &c));
	ui_all_stale(ui);
}

void ui_load_draw(struct ui *ui, const struct view_context *frame, const struct pane *body)
{
	struct view_context c = *frame;
	struct rect rects[LOAD_PANES] = {{0, 0, body->height, body->width, 0}};
	size_t count = 1;

	ui_load_select_master(ui, frame->judged);
	c.node_id = ui_load_node(ui);
	for (enum load_pane pane = 0; pane < LOAD_PANES; pane++)
		ui_refresh_view(ui, pane_of(ui, pane), &c);
	rects[0].view = ui->load.focus;
	if (!ui->zoomed)
		count = load_layout(&ui->views[SCREEN_LOAD_PANES], &c, ui->load.focus, body->height,
				    body->width, rects);
	for (size_t i = 0; i < count; i++) {
		const struct rect *r = &rects[i];
		struct pane p = pane_sub(body, r->y, r->x, r->height, r->width);

		view_draw(pane_of(ui, (enum load_pane)r->view), &c, &p, r->view == ui->load.focus);
	}
}

/* Requests load data only for the live screen: node ids from the history are invalid in the live
 * model, and a frozen screen would not show the replies. */
void ui_load_tick(struct ui *ui)
{
	uint32_t node_id =
	    ui->current == SCREEN_LOAD && !ui->past && !ui->frozen ? ui_load_node(ui) : 0;

	if (node_id == 0)
		return;
	app_want_clients(ui->app, node_id, false);
	app_want_full_info(ui->app, node_id);
	app_want_load(ui->app, node_id);
}
