/* --switchover: replaces one master with one of its replicas. */
#include "actions/failover/failover.h"
#include "app/cli/run_commands.h"

#include "base/clock.h"
#include "base/text.h"
#include "app/cli/run.h"
#include "app/cli/run_find.h"
#include "analysis/endpoint/describe.h"
#include "analysis/failover/promotion_plan.h"
#include "app/preflight/preflight_run.h"

#define REPLICAS_TIMEOUTS 3
#define HISTORY_WAIT_MS   10000

/* In standalone replication, waits until the replicas' replies show whether the master is down. */
static void wait_for_replicas(struct run *r, const struct action_context *on)
{
	struct app *app = r->app;
	const struct deployment *d = model_deployment(app->model, on->deployment_id);
	const struct wait w = wait_begin(REPLICAS_TIMEOUTS * app->options->timeout_ms);
	bool first = true;

	while (d && d->kind == KIND_REPLICATION && !app->quitting && !wait_is_over(w)) {
		const struct group *g = model_group(app->model, on->group_id);
		struct promotion_plan plan = {.unsure = false};

		if (g)
			promotion_plan_of(app->model, g, on->node_id, clock_mono_ms(), &plan);
		if (!plan.unsure)
			return;
		if (first)
			watch_poll_now(app->watch);
		first = false;
		wait_turn(app, w, "waiting until the replicas show whether the master is down");
	}
}

/* Waits until the history is imported: it has the endpoints' delay in the last switchover. */
static void wait_for_history(struct run *r, const struct action_context *on)
{
	const struct wait w = wait_begin(HISTORY_WAIT_MS);
	const struct deployment *d;

	while (r->app->looked_ms != 0 && !r->app->quitting && !wait_is_over(w) &&
	       (d = model_deployment(r->app->model, on->deployment_id)) && !d->past_told)
		wait_turn(r->app, w, "waiting for the history to load");
}

/* Waits for the dialog's ACL checks. Each of those requests has its own timeout. */
static void wait_for_permission(struct run *r, const struct action *a)
{
	const struct wait w = wait_begin(0);

	while (!r->app->quitting && a->may.state == MAY_ASKED)
		wait_turn(r->app, w, "waiting for the permission checks");
}

/* The replies may block the action. */
static void wait_for_logins(struct run *r, const struct action *a)
{
	const struct wait w = wait_begin(0);

	while (!r->app->quitting && watch_awaits_logins(r->app->watch, a->on.group_id))
		wait_turn(r->app, w, "waiting for the members' masterauth");
	app_actions_follow(r->app);
}

/* False if --to names a replica that the action would not promote. */
static bool promotes_requested_replica(const struct run *r, const struct action *a)
{
	return a->on.node_id == 0 ||
	       a->candidate_id == model_node_resolve(r->app->model, a->on.node_id);
}

/* True if --yes would confirm a mode that can lose writes, without --may-lose-writes. The fallback
 * mode of standalone replication loses none. */
static bool needs_consent(const struct run *r, const struct action *a)
{
	return (a->failover.loses_writes ||
		(a->failover.instead[0] && !switchover_is_standalone(a))) &&
	       r->app->options->yes && !r->app->options->may_lose_writes;
}

static int end_blocked(struct run *r, struct action *a)
{
	const struct wait w = wait_begin(0);

	preflight_find_rival(r->app, a);
	while (!r->app->quitting && app_action_slot(r->app, a->id)->seeks_rival)
		wait_turn(r->app, w, "waiting for CLIENT LIST, to find other operators");
	return run_end(r, EXIT_REFUSED, 0, a->sheet.outcome);
}

/* Returns 0 if the switchover may start, else the exit status. */
static int prepare(struct run *r, struct action *a)
{
	char text[sizeof(a->sheet.command) + sizeof(a->failover.instead) + 100];

	wait_for_logins(r, a);
	wait_for_permission(r, a);
	if (r->app->quitting)
		return run_stopped(r);
	if (a->failover.worse[0] && !a->failover.anyway)
		return run_end(r, EXIT_WORSE, 0, a->failover.worse);
	if (a->sheet.state != SHEET_CONFIRM)
		return end_blocked(r, a);
	if (!promotes_requested_replica(r, a)) {
		text_format(text, sizeof(text),
			    "the replica cannot be chosen here: %s%sleave --to out",
			    a->failover.instead, a->failover.instead[0] ? "; " : "");
		return run_end(r, EXIT_REFUSED, 0, text);
	}
	if (action_overwrites(a)) {
		text_format(text, sizeof(text), "this overwrites %s. %s", a->loss.text,
			    a->loss.remedy);
		if (a->loss.is_reachable && r->app->options->yes &&
		    !r->app->options->may_lose_writes) {
			text_append(text, sizeof(text), ". To discard it, add --may-lose-writes");
			return run_end(r, EXIT_REFUSED, 0, text);
		}
		run_print(r, RUN_WARNING, 0, text);
	}
	if (needs_consent(r, a)) {
		text_format(text, sizeof(text), "%s%s can lose writes, and needs --may-lose-writes",
			    a->failover.loses_writes ? a->sheet.command : a->failover.instead,
			    a->failover.loses_writes ? "" : "; the other mode");
		return run_end(r, EXIT_REFUSED, 0, text);
	}
	return run_confirmed(r, &a->sheet);
}

static void wait_for_endpoints(struct run *r, const struct action *a)
{
	const struct model *m = r->app->model;
	const struct wait w = wait_begin(group_endpoint_wait_ms(model_group(m, a->on.group_id)));
	const struct client_endpoint *e;
	char text[SENTENCE_BYTES];

	for (bool first = true;
	     (e = group_pending_endpoint(m, model_group(m, a->on.group_id), a->new_master_id));
	     first = false) {
		if (r->signals > 0 || wait_is_over(w)) {
			run_print(r, RUN_WARNING, 0, client_endpoint_sentence(m, e, text));
			return;
		}
		if (first)
			run_print(r, RUN_STEP, 0, ENDPOINT_WAIT_TEXT);
		wait_turn(r->app, w, ENDPOINT_WAIT_TEXT);
	}
	for (size_t cursor = 0;
	     (e = group_next_endpoint(m, model_group(m, a->on.group_id), &cursor));)
		run_print(r, RUN_STEP, 0, client_endpoint_sentence(m, e, text));
}

static int send_and_follow(struct run *r, struct action *a)
{
	char text[sizeof(a->sheet.outcome) + 40];

	run_catch_signals(r);
	app_action_send(r->app, a);
	if (a->stage == ACTION_NONE)
		return end_blocked(r, a);
	run_follow(r, a);
	/* The model may be one poll behind the verification. */
	for (struct wait w = wait_begin(2 * r->app->interval_ms);
	     r->signals == 0 && action_leaves_outage(a, r->app->model, clock_mono_ms(), text);) {
		if (wait_is_over(w)) {
			run_print(r, RUN_WARNING, 0, text);
			break;
		}
		wait_turn(r->app, w, "waiting for a poll that shows that clients can write");
	}
	if (a->stage == ACTION_VERIFIED && a->new_master_id != 0)
		wait_for_endpoints(r, a);
	if (action_is_over(a))
		return run_end(r, run_status(a), a->new_master_id, a->outcome);
	text_format(text, sizeof(text), "it continues without redoubt: %s", a->sheet.outcome);
	return run_end(r, 128 + r->app->signal_number, a->new_master_id, text);
}

static int execute_switchover(struct run *r)
{
	const struct options *o = r->app->options;
	struct run_found found;
	struct buf message = BUF_INIT;
	struct action *a;
	int status = 0;
	bool ok = run_find(r->app->model, o->switchover, o->to, &found, &message);

	r->deployment_id = found.on.deployment_id;
	if (!ok || found.already)
		status = run_end(r, ok ? 0 : EXIT_REFUSED, 0, buf_str(&message));
	buf_free(&message);
	if (!ok || found.already)
		return status;
	wait_for_history(r, &found.on);
	wait_for_replicas(r, &found.on);
	a = app_action_open(r->app, &action_failover, &found.on);
	if (!a)
		return run_end(r, EXIT_REFUSED, 0, r->app->notice);
	if (o->anyway) {
		failover_insist(a, r->app->model, clock_mono_ms());
		app_action_ask(r->app, a);
	}
	status = prepare(r, a);
	return status != 0 ? status : send_and_follow(r, a);
}

int run_switchover(struct app *app)
{
	return run_main(app, app->options->switchover, execute_switchover);
}
