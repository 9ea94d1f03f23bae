/* Keeps a switchover's queued demotion, placeholder replicas and guard in step with its progress. */
#include <stdio.h>

#include "app/action/app_actions_private.h"
#include "app/app.h"
#include "app/switchover/placeholder_replicas.h"
#include "app/switchover/queued_demotion.h"
#include "app/switchover/supervisor.h"
#include "base/text.h"

void app_action_demotion_changed(struct app *app, uint32_t action_id, enum safeguard_state state,
				 const char *client_id, const char *why)
{
	struct app_action *slot = app_action_slot(app, action_id);
	if (slot == NULL)
		return;
	struct switchover_demotion *order = &slot->action->switchover->demotion;
	order->state = state;
	snprintf(order->client_id, sizeof(order->client_id), "%s", client_id);
	text_format(order->why, sizeof(order->why), "%s", why);
	watch_ask_roles_soon(app->watch); /* their replies move the action on */
}

/* Placeholders keep the fence open, so they exist only beside a standing order that holds. */
static void keep_placeholders(struct app *app, struct app_action *slot, const struct node *n,
			      enum safeguard_need wish)
{
	struct action *a = slot->action;
	bool has_order = a->switchover->demotion.state == SAFEGUARD_READY ||
			 a->switchover->demotion.state == SAFEGUARD_PLACED;
	if (wish == SAFEGUARD_UNWANTED || !has_order || a->suspended ||
	    a->switchover->fence.replicas == 0) {
		placeholder_replicas_free(slot->placeholders);
		slot->placeholders = NULL;
		return;
	}
	if (slot->placeholders == NULL && n != NULL)
		slot->placeholders = placeholder_replicas_new(app, n, &a->switchover->fence);
	if (slot->placeholders != NULL && wish == SAFEGUARD_NOW)
		placeholder_replicas_attach(slot->placeholders);
}

void app_action_keep_safeguards(struct app *app, struct app_action *slot)
{
	struct action *a = slot->action;
	uint32_t node_id = 0;
	enum safeguard_need wish = switchover_safeguards(a, &node_id);
	const struct node *n = model_node(app->model, node_id);
	if (a->switchover == NULL)
		return;
	/* An order that the server has not confirmed must not reach it late. */
	if (wish == SAFEGUARD_UNWANTED ||
	    (a->suspended && a->switchover->demotion.state != SAFEGUARD_PLACED)) {
		queued_demotion_free(slot->order);
		slot->order = NULL;
	} else if (!a->suspended && slot->order == NULL && n != NULL) {
		slot->order = queued_demotion_new(app, a->id, n);
	}
	if (slot->order != NULL && wish == SAFEGUARD_NOW)
		queued_demotion_place(slot->order);
	keep_placeholders(app, slot, n, wish);
}

void app_action_inform_guard(struct app_action *slot)
{
	supervisor_report_progress(slot->supervisor,
				   slot->order != NULL ? queued_demotion_fd(slot->order) : -1);
}
