/* Finds what an action is aimed at: the one that the status line is about, or the selection. */
#include <string.h>

#include "actions/action/dry_run.h"
#include "analysis/health/down_since.h"
#include "analysis/health/peer_report.h"
#include "analysis/host/host.h"
#include "analysis/state/group_state.h"
#include "analysis/status_line/headline.h"
#include "base/text.h"
#include "model/short_names.h"
#include "ui/ui_offer.h"
#include "ui/ui_private.h"

/* --- the master that f, c and a act on -------------------------------------------------------- */

#define ADVICE_GRACE_MS 5000

/* True if the verdict is about a master that fails or is slow. */
static bool reports_sick_master(const struct model *m, const struct verdict *v)
{
	const struct problem *p = &v->lead;
	const struct problem_row *row = problem_row(p->kind);
	const struct group *g = model_group(m, p->group_id);

	if (v->health < HEALTH_WARNING || p->is_access)
		return false;
	if (p->is_master_unresponsive || p->kind == PROBLEM_CLUSTER_DOWN ||
	    p->kind == PROBLEM_NETWORK)
		return true;
	if (g && (p->node_id == g->master_id || row->category == CATEGORY_REPORTED_DOWN))
		return true;
	return g && v->health == HEALTH_CRITICAL;
}

/* A master that stalls and recovers leaves the status line for moments. */
static bool was_just_reported(const struct ui *ui, uint32_t deployment_id)
{
	return ui->sick.drawn_ms != 0 && ui->sick.problem.deployment_id == deployment_id &&
	       app_now_ms(ui->app) - ui->sick.drawn_ms <= ADVICE_GRACE_MS;
}

static void note_sick_master(struct ui *ui)
{
	const struct problem *p = &ui->judged.verdict.lead;
	uint32_t last_id = ui->sick.problem.group_id;
	bool is_another = p->group_id != 0 && last_id != 0 && p->group_id != last_id;

	if (is_another || !was_just_reported(ui, ui->judged.deployment_id))
		ui->sick.since_ms = app_now_ms(ui->app);
	ui->sick.problem = *p;
	ui->sick.problem.deployment_id = ui->judged.deployment_id;
	ui->sick.drawn_ms = app_now_ms(ui->app);
}

void ui_aim_note(struct ui *ui)
{
	if (ui->past)
		return;
	ui->advice[ui->judged.key] = (struct advice){ui->judged, app_now_ms(ui->app)};
	if (reports_sick_master(ui->app->model, &ui->judged.verdict))
		note_sick_master(ui);
}

/* Returns the verdict for which line 2 named that key a moment ago, or NULL. A reader acts on it after the line has changed. */
static const struct verdict *ui_aim_lately(const struct ui *ui, uint32_t deployment_id,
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
	headline_of(m, d, &v, now_ms, &h);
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

	if (!master)
		return false;
	return key == HEADLINE_ACTIONS ? group_second_master(m, g).kind != SECOND_NONE
				       : !peer_report_is_up(m, master);
}

static bool is_on_side(const struct model *m, const struct cause_side *side, const struct node *n)
{
	for (size_t i = 0; n && i < side->count && i < CAUSE_NAMED_MAX; i++) {
		const struct node *named = model_node(m, side->node_ids[i]);

		if (named == n || (named && !side->is_servers && nodes_share_host(named, n)))
			return true;
	}
	return false;
}

/* Returns a group whose master the network fault names; preferably one that is cut from its replica. */
static const struct group *cut_off_group(const struct model *m, const struct deployment *d)
{
	const struct root_cause *cause = root_cause_in_network(m, d);
	const struct group *named = NULL;

	for (size_t i = 0; cause && i < d->group_count; i++) {
		const struct group *g = d->groups[i];
		const struct node *master = model_node(m, g->master_id);
		bool is_subject = is_on_side(m, &cause->subject, master);

		if (!is_subject && !is_on_side(m, &cause->others, master))
			continue;
		FOR_EACH_MEMBER(n, m, g)
			if (is_on_side(m, is_subject ? &cause->others : &cause->subject, n))
				return g;
		if (!named || is_subject)
			named = g;
	}
	return named;
}

static const struct group *group_of_problem(const struct model *m, const struct deployment *d,
					    const struct problem *p, int64_t now_ms)
{
	return p->kind == PROBLEM_NETWORK ? cut_off_group(m, d) : dry_run_group(m, d, p, now_ms);
}

/* Returns the group whose master the status line reports as failing or slow, or just did; else NULL. */
static const struct group *sick_group(const struct ui *ui, uint32_t deployment_id)
{
	const struct model *m = ui->app->model;
	const struct deployment *d = model_deployment(m, deployment_id);
	int64_t now_ms = app_now_ms(ui->app);
	struct verdict v;

	if (!d)
		return NULL;
	health_deployment(m, d, now_ms, &v);
	if (reports_sick_master(m, &v))
		return group_of_problem(m, d, &v.lead, now_ms);
	if (was_just_reported(ui, deployment_id))
		return group_of_problem(m, d, &ui->sick.problem, now_ms);
	return NULL;
}

/* False if the cursor only rests where its screen has put it. */
static bool has_selection(struct ui *ui)
{
	const struct view *v = ui_focused_view(ui);
	struct selection s;

	if ((v->list.chosen && !v->list.held) || v->filter[0] || ui_is_detail_screen(ui->current))
		return true;
	return v->ops != &fleet_view && ui_selection_get(ui, &s);
}

/* True if the operator has selected a master while the status line reported a sick one. */
static bool has_selected_since(struct ui *ui, const struct action_context *on)
{
	return on->group_id != 0 && has_selection(ui) &&
	       was_just_reported(ui, ui->sick.problem.deployment_id) &&
	       ui->selected_ms >= ui->sick.since_ms;
}

static bool has_failed_since_selection(const struct ui *ui, const struct group *g)
{
	const struct model *m = ui->app->model;

	return needs_action(m, g, HEADLINE_FAILOVER) &&
	       ui->selected_ms < node_down_since(m, model_node(m, g->master_id));
}

/* Returns the group of that deployment to which the status line leads the key, or NULL. */
static const struct group *reported_group(struct ui *ui, uint32_t deployment_id,
					  enum headline_key key, const struct action_context *on)
{
	const struct group *advised = NULL;

	if (key != HEADLINE_NO_KEY)
		advised = advised_group(ui, deployment_id, key);
	if (key == HEADLINE_ACTIONS)
		return advised;
	const struct group *g = advised ? advised : sick_group(ui, deployment_id);

	return has_selected_since(ui, on) && !has_failed_since_selection(ui, g) ? NULL : g;
}

/* Returns the deployment that the operator has selected on the Fleet screen, or 0. */
static uint32_t selected_in_fleet(struct ui *ui)
{
	struct view *v = ui_focused_view(ui);
	struct selection s = {0};

	if (v->ops == &fleet_view && has_selection(ui))
		v->ops->selection(v, &s);
	return s.deployment_id;
}

/* True if the selection takes precedence over g, the group that the status line is about. */
static bool keeps_selection(struct ui *ui, enum headline_key key, const struct action_context *on,
			    const struct group *g)
{
	const struct group *selected = model_group(ui->app->model, on->group_id);

	if (g == selected)
		return true;
	if (!has_selection(ui))
		return false;
	/* The menu of a client or a key includes the advised action anyway. */
	if (key == HEADLINE_ACTIONS && !action_target_is_empty(&on->aim))
		return true;
	return on->deployment_id == g->deployment_id && needs_action(ui->app->model, selected, key);
}

struct action_context ui_aim(struct ui *ui, enum headline_key key)
{
	uint32_t shown_id = ui->deployment_id, fleet_id = selected_in_fleet(ui);
	struct action_context on =
	    key == HEADLINE_ACTIONS ? ui_action_context(ui) : ui_selection_context(ui);
	const struct group *g;

	ui->passed_over_id = 0;
	if (ui->past)
		return on;
	/* A replica that was selected before its master failed was not chosen to replace it. */
	if (key == HEADLINE_FAILOVER &&
	    has_failed_since_selection(ui, model_group(ui->app->model, on.group_id)))
		on.node_id = 0;
	g = reported_group(ui, fleet_id, key, &on);
	if (!g)
		g = reported_group(ui, shown_id, key, &on);
	if (!g || keeps_selection(ui, key, &on, g))
		return on;
	ui->passed_over_id = has_selection(ui) ? on.group_id : 0;
	if (g->deployment_id != ui->deployment_id)
		ui_show_deployment(ui, g->deployment_id);
	return (struct action_context){.deployment_id = g->deployment_id, .group_id = g->id};
}

void ui_check_quorum(struct ui *ui)
{
	struct action_context on = ui_aim(ui, HEADLINE_NO_KEY);

	ui_open_or_offer(ui, &action_ckquorum, &on, "");
}

/* Results are the dialog's first rows, and there are none before the action has started. */
static void tell_of_dead_selection(const struct ui *ui, struct sheet_summary *s)
{
	const struct node *dead = model_node(ui->app->model, ui->dead_selection_id);

	if (dead && s->candidate[0])
		summary_add_result(s, HEALTH_WARNING, "selection",
				   "%s is down, so the best candidate was preselected",
				   node_short_name(ui->app->model, dead));
}

void ui_aim_tell(const struct ui *ui, struct sheet *sheet)
{
	const struct group *selected = model_group(ui->app->model, ui->passed_over_id);
	const struct group *g = model_group(ui->app->model, ui->dialog.action->on.group_id);
	struct sheet_line *first = &sheet->lines[0];

	if (!selected || !g || !ui->dialog.action->kind->replaces_master ||
	    ui->dialog.action->stage != ACTION_NONE || sheet->line_count == SHEET_LINES_MAX)
		return;
	if (selected == g) {
		tell_of_dead_selection(ui, &sheet->summary);
		return;
	}
	memmove(first + 1, first, sheet->line_count++ * sizeof(*first));
	*first = (struct sheet_line){.health = HEALTH_WARNING, .label = "status"};
	text_format(first->text, sizeof(first->text),
		    "this is for %s, which needs help. For your selection, %s, type :failover",
		    g->name, selected->name);
}

/* --- a client, script or key, from the status line or the typed argument ---------------------- */

static const struct action_kind *action_for(const struct model *m, uint32_t deployment_id,
					    const struct problem *p, struct action_context *on)
{
	*on = (struct action_context){.deployment_id = deployment_id,
				      .group_id = p->group_id,
				      .node_id = p->node_id,
				      .aim = action_target_of_problem(m, p)};
	return action_for_aim(m, on);
}

const struct action_kind *ui_advised_action(const struct ui *ui, uint32_t deployment_id,
					    struct action_context *on)
{
	const struct model *m = ui->app->model;
	const struct deployment *d = model_deployment(m, deployment_id);
	const struct verdict *earlier = ui_aim_lately(ui, deployment_id, HEADLINE_ACTIONS);
	const struct action_kind *kind;
	struct verdict v;

	if (!d)
		return NULL;
	health_deployment(m, d, app_now_ms(ui->app), &v);
	kind = action_for(m, d->id, &v.lead, on);
	if (!earlier || problem_row(v.lead.kind)->action_does)
		return kind;
	/* The advice has just disappeared. Still offer its action, so that a late key press does
	 * not select a failover instead. */
	kind = action_for(m, d->id, &earlier->lead, on);
	return problem_row(earlier->lead.kind)->alert == ALERT_DATA_LOSS ? &action_demote : kind;
}

/* True if the operator has selected a server, or opened its screen, and `other` is not that one. */
static bool has_selected_another(struct ui *ui, const struct action_context *on,
				 const struct action_context *other)
{
	struct selection s;

	if (!ui_selection_get(ui, &s) && ui->current != SCREEN_NODE &&
	    (ui->current != SCREEN_LOAD || ui->load.replica_id == 0))
		return false;
	return on->node_id != 0 ? on->node_id != other->node_id
				: on->group_id != 0 && on->group_id != other->group_id;
}

struct action_context ui_aim_within(struct ui *ui, const struct action_kind *kind)
{
	struct action_context on = ui_action_context(ui), advised;

	if (action_target_is_empty(&on.aim) && kind->is_aimed &&
	    ui_advised_action(ui, on.deployment_id, &advised) &&
	    !has_selected_another(ui, &on, &advised) &&
	    action_applies(kind, &advised, ui->app->model, app_now_ms(ui->app)))
		return advised;
	return on;
}

/* A name, or an address with its port. A name may have colons too, so an address has to begin with
 * a digit or a bracket. */
static struct action_target parse_target(const char *typed)
{
	struct action_target target = {.kind = ACTION_TARGET_CONNECTION};

	target.port = client_address_split(typed, strlen(typed), target.host);
	if (target.port != 0 && strchr("0123456789[", typed[0]))
		return target;
	target = (struct action_target){.kind = ACTION_TARGET_APPLICATION};
	text_format(target.name, sizeof(target.name), "%s", typed);
	return target;
}

bool ui_disconnect(struct ui *ui, const char *argument, struct buf *err)
{
	struct action_context on = ui_aim_within(ui, &action_disconnect);
	const struct group *g = model_group(ui->app->model, on.group_id);

	if (strlen(argument) >= CLIENT_NAME_BYTES) {
		buf_addstr(err, "that name is too long: select the client on the Load screen");
		return false;
	}
	if (argument[0])
		on.aim = parse_target(argument);
	/* A name means the master's client, except on a server's own screens. */
	if (argument[0] && ui->current != SCREEN_NODE && ui->current != SCREEN_LOAD && g) {
		const struct action_context master = {.node_id = g->master_id, .group_id = g->id};

		if (has_selected_another(ui, &on, &master)) {
			ui_offer(ui, &action_disconnect, &on, "");
			return true;
		}
		on.node_id = 0;
	}
	ui_open_or_offer(ui, &action_disconnect, &on, "");
	return true;
}
