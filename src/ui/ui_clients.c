/* Finds an action's target client, script or key when none is selected, from the status line or the
 * typed argument. */
#include <string.h>

#include "base/text.h"
#include "ui/ui_offer.h"
#include "ui/ui_private.h"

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
