#include "app/action/app_demotion.h"

#include "actions/failover/failover.h"
#include "analysis/state/server_state.h"
#include "app/app.h"
#include "app/lost_writes/write_store.h"
#include "base/clock.h"
#include "base/text.h"

#define RETRY_MS     3000
#define READ_MS      1500
#define ATTEMPTS_MAX 5

bool app_demotion_is_pending(const struct app_action *slot)
{
	return slot->action && failover_owes_demotion(slot->action) && !slot->demotion.is_over;
}

bool app_demotion_any_pending(const struct app *app)
{
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++)
		if (app_demotion_is_pending(&app->actions[i]))
			return true;
	return false;
}

/* The emptied master would accept writes until the Sentinels demote it, 8 to 20 s later. */
static bool is_rescue_by_sentinels(const struct app *app, const struct action *a)
{
	const struct deployment *d = model_deployment(app->model, a->on.deployment_id);

	return d && d->kind == KIND_SENTINEL && !a->switchover && a->loses_writes &&
	       a->stage == ACTION_ACCEPTED && action_goes_beside(&action_demote, a);
}

static void demote(struct app *app, struct app_action *slot, const struct action_context *on)
{
	struct menu_entry preview;
	char words[SENTENCE_BYTES];

	action_preview(&action_demote, on, app->model, NULL, clock_mono_ms(), &preview);
	if (preview.blocked[0] != '\0' || app_action_refusal(app, &action_demote, on, words))
		return;
	slot->demotion.attempts++;
	slot->demotion.retry_ms = clock_mono_ms() + RETRY_MS;
	struct action *a = app_action_open(app, &action_demote, on);

	if (!a)
		return;
	a->declines_rewrite = slot->action->declines_rewrite;
	if (a->target_ids[0] == on->node_id)
		app_action_send(app, a);
	app_action_close(app, a);
}

/* The stream of a demoted master cannot be requested, so its writes must be read first. */
static bool awaits_lost_writes(const struct app *app, struct app_action *slot,
			       const struct node *old)
{
	if (slot->demotion.answered_ms == 0) {
		slot->demotion.answered_ms = clock_mono_ms();
		slot->demotion.offset = old->info.master_repl_offset;
	}
	return app->write_store && clock_mono_ms() - slot->demotion.answered_ms < READ_MS &&
	       !write_store_has_read(app->write_store, old->info.replid, slot->demotion.offset);
}

static void follow_old_master(struct app *app, struct app_action *slot)
{
	const struct action *a = slot->action;
	const struct node *old = model_node(app->model, a->old_master_id);
	bool is_confirmed = a->new_master_id != 0;
	const struct node *master =
	    model_node(app->model, is_confirmed ? a->new_master_id : a->candidate_id);
	bool is_unchanged =
	    !is_confirmed && server_is_replica(master) && server_acts_as_master(old);

	/* If the new master has restarted, the old one may have the only copy of the data. */
	slot->demotion.is_over = !old || !master || server_is_replica(old) || is_unchanged ||
				 text_conflicts(master->run_id, a->candidate.run_id) ||
				 slot->demotion.attempts == ATTEMPTS_MAX;
	if (slot->demotion.is_over || !server_acts_as_master(old) ||
	    clock_mono_ms() < slot->demotion.retry_ms || awaits_lost_writes(app, slot, old))
		return;
	demote(app, slot,
	       &(struct action_context){.deployment_id = old->deployment_id,
					.group_id = old->group_id,
					.node_id = old->id});
}

void app_demotion_follow(struct app *app, struct app_action *slot)
{
	const struct action *a = slot->action;

	if (app_demotion_is_pending(slot)) {
		follow_old_master(app, slot);
	} else if (a && slot->demotion.attempts == 0 && is_rescue_by_sentinels(app, a)) {
		struct action_context on = a->on;

		on.node_id = model_node_resolve(app->model, a->old_master_id);
		demote(app, slot, &on);
	}
}
