/* All screens share the selection: moving a cursor sets it, and the other cursors follow. */
#include "ui/ui_private.h"

bool ui_selection_get(const struct ui *ui, struct selection *out)
{
	const struct node *n = model_node(ui_model(ui), ui->selection.node_id);
	const struct group *g =
	    model_group(ui_model(ui), n && n->group_id ? n->group_id : ui->selection.group_id);

	*out =
	    (struct selection){.deployment_id = ui->deployment_id,
			       .group_id = g && g->deployment_id == ui->deployment_id ? g->id : 0,
			       .node_id = n && n->deployment_id == ui->deployment_id ? n->id : 0};
	return out->group_id != 0 || out->node_id != 0;
}

static bool lists_servers(const struct view *v)
{
	return v->ops->selection && v->ops != &events_view;
}

void ui_selection_take(struct ui *ui, const struct view *v)
{
	if (!lists_servers(v))
		return;
	ui->selection = (struct selection){0};
	if (v->ops != &node_view) /* that node was chosen when its screen opened */
		ui->selected_ms = app_now_ms(ui->app);
	v->ops->selection(v, &ui->selection);
	for (size_t i = 0; i < SCREEN_COUNT; i++)
		ui->built_for[i].has_selection = ui->views[i] == v;
}

void ui_selection_take_found(struct ui *ui, struct view *v)
{
	struct view_context c = ui_context(ui);

	if (!v->filter[0] || !lists_servers(v))
		return;
	ui->selection = (struct selection){0};
	ui_refresh_view(ui, v, &c);
	ui_selection_take(ui, v);
}

struct action_context ui_selection_context(struct ui *ui)
{
	struct action_context on = ui_action_context(ui);
	bool has_own_subject = ui_is_detail_screen(ui->current) || ui->current == SCREEN_LOAD ||
			       ui->current == SCREEN_ROLL || ui->current == SCREEN_FLEET ||
			       ui_focused_view(ui)->filter[0];
	struct selection s;

	if (!has_own_subject && ui_selection_get(ui, &s) && s.group_id != 0) {
		on.group_id = s.group_id;
		on.node_id = s.node_id;
	}
	return on;
}

/* A plan and a rolling restart keep the cursor on their next step. ui_load_open serves the Load screen. */
static bool follows_selection(const struct view *v, size_t screen)
{
	return (screen <= SCREEN_FLEET || screen == SCREEN_MAP) && lists_servers(v);
}

/* The fleet has no Sentinels. For one, it selects the first master of the deployment. */
static void widen_to_group(const struct ui *ui, struct selection *s)
{
	const struct deployment *d = model_deployment(ui_model(ui), s->deployment_id);

	if (s->group_id == 0 && d && d->group_count > 0)
		s->group_id = d->groups[0]->id;
}

static bool is_on(const struct view *v, const struct selection *s)
{
	struct selection own = {0};

	v->ops->selection(v, &own);
	return v->list.chosen && own.group_id == s->group_id && own.node_id == s->node_id;
}

void ui_selection_show(struct ui *ui, size_t screen, const struct view_context *c)
{
	struct view *v = ui->views[screen];
	struct selection s;

	if (ui->built_for[screen].has_selection || v != ui_focused_view(ui))
		return;
	ui->built_for[screen].has_selection = true;
	if (!follows_selection(v, screen) || !ui_selection_get(ui, &s))
		return;
	if (v->ops == &failovers_view || v->ops == &agreement_view) /* these are about groups */
		s.node_id = 0;
	if (v->ops == &fleet_view)
		widen_to_group(ui, &s);
	if (v->ops == &fleet_view && is_on(v, &s))
		return; /* its own cursor has led to this deployment */
	list_forget(&v->list);
	if (v->ops->reveal)
		v->ops->reveal(v, &s);
	view_rebuild(v, c);
	if (view_select(v, c, &s) && v->ops == &agreement_view &&
	    ui_shown_kind(ui) == KIND_SENTINEL)
		v->list.top = v->list.selected; /* the section that was opened follows it */
}
