#include "app/action/app_demotion.h"

#include "actions/failover/failover.h"
#include "app/action/app_actions_private.h"
#include "app/action/detached_demotions.h"
#include "app/app.h"
#include "base/clock.h"
#include "base/text.h"
#include "features/lost_writes/lost_writes.h"

#define RETRY_MS     3000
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

	return d && d->kind == KIND_SENTINEL && !a->switchover && a->failover.loses_writes;
}

bool app_demotion_any_promised(const struct app *app)
{
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++) {
		const struct action *a = app->actions[i].action;

		if (app_action_is_running(a) && !app->actions[i].demotion.is_over &&
		    (a->failover.effect.demotes_later || is_rescue_by_sentinels(app, a)))
			return true;
	}
	return app_demotion_any_pending(app);
}

/* The new :demote notes the servers as they are now, so call only with the failover's consent. */
static void demote(struct app *app, struct app_action *slot, const struct node *old)
{
	const struct action_context *on = &(struct action_context){
	    .deployment_id = old->deployment_id, .group_id = old->group_id, .node_id = old->id};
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
	a->files_choice = slot->action->files_choice;
	if (a->target_ids[0] == on->node_id &&
	    model_node(app->model, a->master_id) ==
		pending_demotion_master(slot->action, app->model))
		app_action_send(app, a);
	app_action_close(app, a);
}

/* The verdict must rest on a reply of the new master that is as recent as the old master's. */
static bool awaits_new_master(struct app *app, struct app_action *slot, const struct node *old)
{
	const struct node *master = pending_demotion_master(slot->action, app->model);

	if (slot->demotion.answered_ms == 0) {
		slot->demotion.answered_ms = clock_mono_ms();
		slot->demotion.offset = old->info.master_repl_offset;
		watch_poll_node(app->watch, master->id);
	}
	return master->info_at_ms < slot->demotion.answered_ms;
}

/* The stream of a demoted master cannot be requested, so its writes must be read first. */
static bool awaits_lost_writes(const struct app *app, const struct app_action *slot,
			       const struct node *old)
{
	return write_store_is_catching_up(keeper_store(app), old->info.replid,
					  slot->demotion.offset, slot->demotion.answered_ms);
}

static void give_up(struct app *app, struct app_action *slot, const char *outcome)
{
	struct action_facts facts = {.action_id = action_new_id(),
				     .stage = ACTION_FAILED,
				     .command = "REPLICAOF",
				     .outcome = outcome};

	slot->demotion.is_over = true;
	text_format(facts.name, sizeof(facts.name), "%s", action_demote.name);
	endpoint_format(&slot->action->master.addr, facts.subject);
	app_tell_action(app, model_node_resolve(app->model, slot->action->master_id), &facts);
}

static void end_unsafe(struct app *app, struct app_action *slot)
{
	char outcome[SENTENCE_BYTES], addr[ENDPOINT_TEXT_BYTES];

	text_format(outcome, sizeof(outcome), "the pending demotion has ended: %s",
		    slot->demotion.pending.why);
	give_up(app, slot, outcome);
	app_notice(app, HEALTH_WARNING, "%s will not be demoted: %s",
		   endpoint_format(&slot->action->master.addr, addr), slot->demotion.pending.why);
}

static void follow_old_master(struct app *app, struct app_action *slot)
{
	const struct node *old = model_node(app->model, slot->action->master_id);
	enum demotion_verdict verdict = pending_demotion_judge(
	    &slot->demotion.pending, slot->action, app->model, clock_mono_ms());

	if (verdict == DEMOTION_IS_UNSAFE)
		end_unsafe(app, slot);
	else if (verdict == DEMOTION_IS_NEEDLESS || slot->demotion.attempts == ATTEMPTS_MAX)
		slot->demotion.is_over = true;
	else if (verdict == DEMOTION_IS_DUE && clock_mono_ms() >= slot->demotion.retry_ms &&
		 !awaits_new_master(app, slot, old) && !awaits_lost_writes(app, slot, old))
		demote(app, slot, old);
}

static void follow_rescue(struct app *app, struct app_action *slot)
{
	struct action *a = slot->action;
	const struct node *old = model_node(app->model, a->master_id);

	action_consent_observe(a, app->model);
	if (old && action_may_change(a, app->model, CHANGE_FOLLOW, a->master_id, a->new_master_id)
			   .verdict == CONSENT_GIVEN)
		demote(app, slot, old);
}

void app_demotion_follow(struct app *app, struct app_action *slot)
{
	const struct action *a = slot->action;

	if (app_demotion_is_pending(slot) && demotion_file_was_deleted(slot->demotion.file))
		give_up(app, slot, ACTION_CANCELLED);
	else if (app_demotion_is_pending(slot))
		follow_old_master(app, slot);
	else if (a && slot->demotion.attempts == 0 && !slot->demotion.is_over &&
		 is_rescue_by_sentinels(app, a) && a->stage == ACTION_ACCEPTED &&
		 action_goes_beside(&action_demote, a))
		follow_rescue(app, slot);
	/* The slot outlasts its demotion if the dialog was open at the hangup. */
	if (!app_demotion_is_pending(slot)) {
		demotion_file_free(slot->demotion.file);
		slot->demotion.file = NULL;
	}
}

void app_demotion_detach(struct app *app)
{
	for (struct app_action *slot = app->actions; slot < app->actions + APP_ACTIONS_MAX;
	     slot++) {
		const struct action *a = slot->action;

		if (app_demotion_is_pending(slot) && !slot->demotion.file)
			slot->demotion.file =
			    demotion_file_create(a->id, model_node(app->model, a->master_id),
						 pending_demotion_master(a, app->model));
	}
}

/* Returns APP_ACTIONS_MAX if this process has no pending demotion in the deployment. */
static size_t find_slot(const struct app *app, uint32_t deployment_id)
{
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++) {
		if (!app_demotion_is_pending(&app->actions[i]))
			continue;
		const struct node *master =
		    pending_demotion_master(app->actions[i].action, app->model);

		if (master && master->deployment_id == deployment_id)
			return i;
	}
	return APP_ACTIONS_MAX;
}

const struct endpoint *app_demotion_shown(const struct app *app, uint32_t deployment_id)
{
	size_t slot = find_slot(app, deployment_id);

	if (slot < APP_ACTIONS_MAX)
		return &app->actions[slot].action->master.addr;
	return detached_demotions_find(app->detached_demotions, app->model, deployment_id);
}

void app_demotion_cancel_shown(struct app *app, uint32_t deployment_id)
{
	size_t slot = find_slot(app, deployment_id);

	if (slot < APP_ACTIONS_MAX)
		give_up(app, &app->actions[slot], ACTION_CANCELLED);
	else
		detached_demotions_cancel(app->detached_demotions, app->model, deployment_id);
}
