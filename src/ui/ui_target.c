/* Finds the target of a key that the status line advises ("press f", "press a"), wherever the
 * cursor is. */
#include <string.h>

#include "actions/action/dry_run.h"
#include "base/text.h"
#include "analysis/health/down_since.h"
#include "analysis/health/peer_report.h"
#include "model/replication/second_master.h"
#include "analysis/status_line/headline.h"
#include "ui/ui_private.h"
#include "analysis/reach/partial_view.h"

#define ADVICE_GRACE_MS 5000

void ui_aim_note(struct ui *ui)
{
	if (!ui->past)
		ui->advice[ui->judged.key] = (struct advice){ui->judged, app_now_ms(ui->app)};
}

const struct verdict *ui_aim_lately(const struct ui *ui, uint32_t deployment_id,
				    enum headline_key key)
{
	const struct advice *a = &ui->advice[key];
	bool is_fresh = a->drawn_ms != 0 && app_now_ms(ui->app) - a->drawn_ms <= ADVICE_GRACE_MS;

	return is_fresh && a->judged.deployment_id == deployment_id ? &a->judged.verdict : NULL;
}

/* Returns the group for which the status line advises that key, or just did; else NULL. */
static const struct group *advised_group(const struct ui *ui, uint32_t deployment_id,
					 enum headline_key key)
{
	const struct model *m = ui->app->model;
	const struct deployment *d = model_deployment(m, deployment_id);
	int64_t now_ms = app_now_ms(ui->app);
	const struct verdict *earlier = ui_aim_lately(ui, deployment_id, key);
	struct headline h;
	struct verdict v;

	if (!d)
		return NULL;
	health_deployment(m, d, now_ms, &v);
	headline_of(m, d, &v, now_ms, false, &h);
	/* The plan may advise another step first, but an operator who proceeds means the failed master. */
	if (key == HEADLINE_FAILOVER && v.health == HEALTH_CRITICAL &&
	    (v.lead.of_master || v.lead.kind == PROBLEM_CLUSTER_DOWN ||
	     view_is_partial(m, d, NULL)))
		h.key = key;
	if (h.key != key && !earlier)
		return NULL;
	if (h.key == key && h.promotes)
		return model_group(m, h.about.group_id);
	if (h.key != key)
		v = *earlier;
	return dry_run_group(m, d, &v.lead, now_ms);
}

/* True if the group has a second master (HEADLINE_ACTIONS), or its master is not up (other
 * keys). */
static bool needs_action(const struct model *m, const struct group *g, enum headline_key key)
{
	const struct node *master = g ? model_node(m, g->master_id) : NULL;
	struct stray_master stray;

	if (!master)
		return false;
	return key == HEADLINE_ACTIONS ? stray_master_of(m, g, &stray)
				       : !peer_report_is_up(m, master);
}

/* On the Fleet screen, advice for the selected deployment takes precedence over the status line. */
static const struct group *advised_on_screen(struct ui *ui, enum headline_key key,
					     bool has_selection)
{
	struct view *v = ui_focused_view(ui);
	struct selection s = {0};
	const struct group *g;

	if (v->ops == &fleet_view && has_selection)
		v->ops->selection(v, &s);
	g = advised_group(ui, s.deployment_id, key);
	return g ? g : advised_group(ui, ui->deployment_id, key);
}

struct action_context ui_aim(struct ui *ui, enum headline_key key)
{
	const struct list *l = &ui_focused_view(ui)->list;
	struct selection s;
	bool has_selection = (l->chosen && !l->held) || ui_focused_view(ui)->filter[0] != '\0' ||
			     ui->current == SCREEN_NODE ||
			     (ui_focused_view(ui)->ops != &fleet_view && ui_selection_get(ui, &s));
	const struct group *g = ui->past ? NULL : advised_on_screen(ui, key, has_selection),
			   *selected;
	struct action_context on =
	    key == HEADLINE_FAILOVER ? ui_selection_context(ui) : ui_action_context(ui);

	selected = model_group(ui->app->model, on.group_id);
	ui->passed_over_id = 0;
	/* A replica that was selected before its master failed was not chosen to replace it. */
	if (key == HEADLINE_FAILOVER && needs_action(ui->app->model, selected, key) &&
	    ui->selected_ms <
		node_down_since(ui->app->model, model_node(ui->app->model, selected->master_id)))
		on.node_id = 0;
	/* Keep a manually selected client or key: its menu includes the advised action anyway. */
	if (!g || g == selected ||
	    (has_selection && key == HEADLINE_ACTIONS && !action_target_is_empty(&on.aim)) ||
	    (has_selection && on.deployment_id == g->deployment_id &&
	     needs_action(ui->app->model, selected, key)))
		return on;
	if (g->deployment_id != ui->deployment_id)
		ui_show_deployment(ui, g->deployment_id);
	ui->passed_over_id = has_selection ? on.group_id : 0;
	return (struct action_context){.deployment_id = g->deployment_id, .group_id = g->id};
}

struct action_context ui_aim_at_second_master(struct ui *ui)
{
	const struct model *m = ui->app->model;
	struct action_context on = ui_action_context(ui);
	const struct deployment *d = model_deployment(m, on.deployment_id);

	if (action_applies(&action_demote, &on, m, app_now_ms(ui->app)))
		return on;
	for (size_t i = 0; d && i < d->group_count; i++)
		if (needs_action(m, d->groups[i], HEADLINE_ACTIONS))
			return (struct action_context){.deployment_id = d->id,
						       .group_id = d->groups[i]->id};
	return on;
}

void ui_aim_tell(const struct ui *ui, struct sheet *sheet)
{
	const struct group *selected = model_group(ui->app->model, ui->passed_over_id);
	const struct group *g = model_group(ui->app->model, ui->sheet->on.group_id);
	struct sheet_line *first = &sheet->lines[0];

	if (!selected || !g || ui->sheet->kind != &action_failover ||
	    ui->sheet->stage != ACTION_NONE || sheet->line_count == SHEET_LINES_MAX)
		return;
	memmove(first + 1, first, sheet->line_count++ * sizeof(*first));
	*first = (struct sheet_line){.health = HEALTH_WARNING, .label = "status"};
	text_format(first->text, sizeof(first->text),
		    "this is for %s, which needs help. For your selection, %s, type :failover",
		    g->name, selected->name);
}
