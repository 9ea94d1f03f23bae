/* Owns the slots of the actions, and moves each action on, from its confirmation to its end. */
#include <string.h>

#include "actions/failover/failover.h"
#include "actions/membership/accept_replicas.h"
#include "actions/switchover/steps.h"
#include "app/action/app_actions_private.h"
#include "app/action/app_demotion.h"
#include "app/action/app_keeping.h"
#include "app/action/app_query.h"
#include "app/action/detached_demotions.h"
#include "app/alert/wanted_replicas.h"
#include "app/app.h"
#include "app/cli/run.h"
#include "app/membership/newcomer_link.h"
#include "app/preflight/preflight_run.h"
#include "app/switchover/placeholder_replicas.h"
#include "app/switchover/queued_demotion.h"
#include "app/switchover/supervisor.h"
#include "base/clock.h"
#include "base/text.h"
#include "features/maintenance/maintenance.h"

#define MEMBER_POLL_MS        200
#define SENTINEL_ALLOWANCE_MS 20000 /* a blocked name lookup, with the resolver's retries */

const char *app_refusal(const struct app *app, uint32_t deployment_id)
{
	if (app_is_read_only(app, deployment_id))
		return "read-only: no action can be triggered";
	return app->options->mode == RUN_DUMP ? "--dump sends nothing" : NULL;
}

const char *app_action_refusal(const struct app *app, const struct action_kind *kind,
			       const struct action_context *on, char out[SENTENCE_BYTES])
{
	if (app->replay != NULL)
		return "no action is possible in a replay";
	/* Its picture must not have the name of a key. */
	if (!kind->changes)
		return kind->inquire != NULL && app->options->mode == RUN_DUMP ? "--dump sends nothing" : NULL;
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++) {
		const struct action *other = app->actions[i].action;
		if (other == NULL || !action_conflicts(other, on) || action_goes_beside(kind, other))
			continue;
		text_format(out, SENTENCE_BYTES, "a %s of %s is running", other->kind->name, other->subject);
		return out;
	}
	return app_refusal(app, on->deployment_id);
}

struct app_action *app_action_slot(struct app *app, uint32_t action_id)
{
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++)
		if (app->actions[i].action != NULL && app->actions[i].action->id == action_id)
			return &app->actions[i];
	return NULL;
}

void app_action_free_slot(struct app_action *slot)
{
	supervisor_free(slot->supervisor);
	newcomer_link_free(slot->newcomer);
	placeholder_replicas_free(slot->placeholders);
	queued_demotion_free(slot->order);
	demotion_file_free(slot->demotion.file);
	action_free(slot->action);
	*slot = (struct app_action){ .action = NULL };
}

/* Of each at once: writes may be paused until these are known. */
static void follow_roles(struct app *app)
{
	struct watch_roles of[APP_ACTIONS_MAX];
	size_t count = 0;
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++) {
		const struct action *a = app->actions[i].action;
		if (a == NULL || !a->kind->needs_roles ||
		    (a->stage != ACTION_SENT && a->stage != ACTION_ACCEPTED) || (a->suspended && a->offered_cost))
			continue;
		bool leads = a->by_commands && a->kind->replaces_master;
		of[count++] = (struct watch_roles){ a->on.group_id, leads ? a->target_ids[0] : 0 };
	}
	if (app->watch != NULL)
		watch_follow_roles(app->watch, of, count);
}

/* A standalone switchover ends with an INFO of the new master that counts the full resyncs. The
 * verdicts that follow it also need the new roles of the other members. */
static void poll_members(struct app *app, const struct action *a)
{
	const struct node *master = model_node(app->model, a->new_master_id);
	if (master == NULL || !switchover_is_standalone(a) || a->suspended || action_is_over(a))
		return;
	const struct steps *steps = a->switchover->steps;
	if (!steps->rejoined || steps->full_syncs != FACT_UNKNOWN)
		return;
	FOR_EACH_MEMBER(n, app->model, model_group(app->model, master->group_id))
		if (clock_mono_ms() - n->info_at_ms >= MEMBER_POLL_MS)
			watch_poll_node(app->watch, n->id);
}

/* A timeout would discard the reply that a failover waits for. */
static void extend_timeouts(struct app *app, const struct action *a)
{
	const struct group *g = model_group(app->model, a->on.group_id);
	if (action_is_over(a) || a->refusal != NULL || app->watch == NULL)
		return;
	if (failover_mode_has(a->failover.mode, MODE_NEEDS_MASTER) && a->failover.stall_allowance_ms > 0)
		watch_extend_timeout(app->watch, a->master_id, a->failover.stall_allowance_ms);
	if (g == NULL || !switchover_is_direct(a) || a->stage == ACTION_NONE || a->suspended)
		return;
	for (size_t i = 0; i < g->view_count; i++)
		watch_extend_timeout(app->watch, g->views[i].sentinel_id, SENTINEL_ALLOWANCE_MS);
}

/* Shows the result of an action whose dialog was left, and frees it once nothing remains to do. */
static void retire(struct app *app, struct app_action *slot)
{
	const struct action *a = slot->action;
	if (!slot->is_reported)
		app_notice(app, a->stage == ACTION_VERIFIED || a->sheet.is_cancelled ? HEALTH_OK : HEALTH_CRITICAL,
			   "%s %s: %s", a->kind->name, a->subject, a->outcome);
	slot->is_reported = true;
	if (!app_demotion_is_pending(slot))
		app_action_free_slot(slot);
}

static void follow_slot(struct app *app, struct app_action *slot)
{
	supervisor_watch_contact(slot->supervisor);
	if (app_action_update_dialog(app, slot))
		app_redraw(app);
	extend_timeouts(app, slot->action);
	poll_members(app, slot->action);
	app_keeping_follow(app, slot);
	preflight_find_rival(app, slot->action);
	supervisor_prepare(slot->supervisor);
	if (!slot->action->suspended)
		app_send_query(app, slot);
	app_action_send_to_targets(app, slot);
	app_action_send_commands(app, slot);
	app_action_list_clients(app, slot);
	newcomer_link_follow(app, slot);
	app_action_keep_safeguards(app, slot);
	app_action_inform_guard(slot);
	if (app->run != NULL)
		run_print_progress(app->run, slot);
	app_action_follow_pause(app, slot->action);
	if (action_is_over(slot->action) && !slot->open && !slot->action->has_paused)
		retire(app, slot);
}

/* Skips the Sentinel switchovers of other groups, unless group_id is 0. Each gets 100 and more replies
 * a second. If all followed each reply, the write pauses of a drain would grow with the square of
 * their number. */
void app_actions_follow_group(struct app *app, uint32_t group_id)
{
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++) {
		const struct action *a = app->actions[i].action;
		if (a != NULL && (group_id == 0 || a->on.group_id == group_id || !switchover_is_sentinel(a)))
			follow_slot(app, &app->actions[i]);
	}
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++)
		app_demotion_follow(app, &app->actions[i]);
	app_action_find_newcomer(app);
	follow_roles(app);
	drain_advance(app);
}

void app_actions_follow(struct app *app)
{
	app_actions_follow_group(app, 0);
}

/* Returns the only group that obs is about, or 0. */
static uint32_t group_of(const struct model *m, const struct observation *obs)
{
	const struct node *n = model_node(m, obs->node_id);
	if (n == NULL || !n->is_sentinel)
		return n != NULL ? n->group_id : 0;
	const char *name = obs->question == ASK_MESSAGE ? obs->u.message->master_name : obs->arg;
	const struct group *g = name != NULL ? model_monitored_group(m, n->deployment_id, name) : NULL;
	return g != NULL ? g->id : 0;
}

void app_actions_follow_poll(struct app *app, const struct observation *poll)
{
	app_actions_follow_group(app, group_of(app->model, poll));
}

void app_action_started(struct app *app, struct action *a)
{
	action_started(a, clock_mono_ms());
	app_action_report(app, a);
	/* The steps need current facts, and unreachable servers get another attempt. */
	if (a->by_commands && !(a->switchover != NULL && a->switchover->cluster != NULL) && !a->kind->is_aimed)
		watch_poll_now(app->watch);
}

void app_action_send(struct app *app, struct action *a)
{
	char words[SENTENCE_BYTES];
	/* Another one may have begun since its dialog was opened: a drain goes on behind it. */
	const char *why = app_action_refusal(app, a->kind, &a->on, words);
	if (why != NULL) {
		action_refuse(a, app->model, why, clock_mono_ms());
		return;
	}
	if (!action_recheck(a, app->model, clock_mono_ms()))
		return;
	if (a->kind == &action_accept_replicas) {
		wanted_replicas_confirm(app, a);
		return;
	}
	action_sent(a, clock_mono_ms());
	app_keeping_start(app, app_action_slot(app, a->id));
	if (a->kind->urgency != URGENCY_NONE)
		app_action_slot(app, a->id)->supervisor = supervisor_new(app, a);
	else
		app_action_started(app, a);
	for (size_t i = 0; a->kind->urgency != URGENCY_NONE && i < APP_ACTIONS_MAX; i++)
		if (app->actions[i].action != NULL && app->actions[i].action->on.group_id == a->on.group_id)
			supervisor_end_verification(app->actions[i].supervisor);
	app_actions_follow(app);
}

bool app_action_is_running(const struct action *a)
{
	return a != NULL && (a->stage == ACTION_SENT || a->stage == ACTION_ACCEPTED);
}

bool app_action_stop(struct app *app, struct action *a)
{
	struct app_action *slot = app_action_slot(app, a->id);
	enum action_stage before = a->stage;
	bool goes_on = a->suspended ? supervisor_stop(slot->supervisor) : action_stop(a, clock_mono_ms());
	app_action_report_change(app, slot, before);
	return goes_on || supervisor_is_busy(slot->supervisor);
}

void app_action_cancel(struct app *app, struct action *a)
{
	if (!supervisor_can_cancel(app_action_slot(app, a->id)->supervisor))
		return;
	a->sheet.is_cancelled = true;
	text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "cancelling");
	app_action_stop(app, a);
	app_actions_follow(app);
}

void app_actions_free(struct app *app)
{
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++)
		app_action_free_slot(&app->actions[i]);
}
