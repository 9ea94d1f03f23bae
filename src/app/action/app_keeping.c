#include "app/action/app_keeping.h"

#include "app/action/app_actions_private.h"
#include "app/action/app_demotion.h"
#include "app/app.h"
#include "base/clock.h"
#include "features/lost_writes/lost_writes.h"

void app_keeping_start(struct app *app, struct app_action *slot)
{
	const struct action *a = slot->action;
	const struct node *old = model_node(app->model, a->keeping.old_id);

	if (keeper_store(app) && a->keeping.resumes)
		write_store_resume(keeper_store(app), a->on.group_id);
	if (!keeper_store(app) || !action_keeps_writes(a) || !old)
		return;
	slot->keeping.since_ms = clock_mono_ms();
	slot->keeping.offset = old->info.master_repl_offset;
	write_store_permit(keeper_store(app), a->keeping.replid);
}

void app_keeping_follow(struct app *app, const struct app_action *slot)
{
	if (slot->keeping.since_ms == 0)
		return;
	if (app_action_is_running(slot->action) || app_demotion_is_pending(slot))
		write_store_renew_permit(keeper_store(app), slot->action->keeping.replid);
}

bool app_keeping_delays(struct app *app, const struct action *a)
{
	const struct app_action *slot = app_action_slot(app, a->id);
	const struct node *old = model_node(app->model, a->keeping.old_id);

	if (slot->keeping.since_ms == 0 || !action_demotes_at_once(a) || !old || !node_answers(old))
		return false;
	return write_store_is_catching_up(keeper_store(app), a->keeping.replid,
					  slot->keeping.offset, slot->keeping.since_ms);
}

const char *app_keeping_obstacle(struct app *app, const struct action *a)
{
	if (!action_needs_stream(a))
		return NULL;
	return write_store_refusal(keeper_store(app), a->keeping.replid);
}
