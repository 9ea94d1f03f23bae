/* Runs a drain's switchovers, and monitors the host until it is back.
 *
 * Each switchover is an ordinary failover action, with its own checks, lock, fence, journal and
 * guard. The drain only decides when it starts, in the order of the plan:
 *
 * - A switchover runs alone, unless the next rule applies. A cluster's elections never overlap,
 *   because a master votes once in an epoch.
 * - Under Sentinel, a switchover spends most of its time waiting for the Sentinel's next poll. Once
 *   one has succeeded alone, up to OVERLAP_MAX run together. A master with a client endpoint still
 *   runs alone, because its clients cannot write until the endpoint follows.
 * - While a switchover is rolled back, its new master does not respond, or a replica of that is in
 *   a full resync, the drain holds: no switchover is opened, and none that is open pauses writes.
 *   The hold ends with that switchover, whose verification waits as long as a resync advances.
 * - After a failure or a stop, no switchover is opened, and the overlapping ones that have not
 *   paused writes are cancelled. Those that have are finished. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "actions/switchover/steps.h"
#include "app/app.h"
#include "base/clock.h"
#include "base/text.h"
#include "app/cli/run.h"
#include "features/maintenance/maintenance_private.h"
#include "features/maintenance/run_gate.h"
#include "features/maintenance/drain_private.h"
#include "features/maintenance/planned_stops.h"
#include "analysis/endpoint/describe.h"
#include "features/maintenance/staleness.h"
#include "model/presence.h"
#include "model/replication/full_resync.h"

/* Leaves some of the app's slots to the operator. */
#define OVERLAP_MAX            (APP_ACTIONS_MAX - 4)
#define HOST_CHECK_INTERVAL_MS 1000
/* Server settings are polled for the reboot verdict until this long after a drain is planned or
 * ends. */
#define SETTINGS_FOR_MS 600000

/* --- one switchover --------------------------------------------------------------------------- */

static void close_action(struct app *app, struct drain_switchover *switchover)
{
	if (switchover->action)
		app_action_close(app, switchover->action);
	switchover->action = NULL;
}

static void fail_switchover(struct app *app, struct drain_switchover *switchover, const char *why)
{
	switchover->stage = MOVE_FAILED;
	switchover->ended_ms = clock_mono_ms();
	text_format(switchover->text, sizeof(switchover->text), "%s", why);
	close_action(app, switchover);
}

/* A cluster moves replicas by itself during a drain. A switchover's old master announces its new
 * role only with its next ping, so the new master can seem to have no replica for more than 5 s. A
 * shard with two then gives one away (cluster_legacy.c:clusterHandleSlaveMigration). */
static bool has_migrated(const struct model *m, const struct drain_switchover *switchover)
{
	const struct node *to = model_node(m, switchover->to_id);
	return to && to->group_id != 0 && to->group_id != switchover->group_id;
}

/* Chooses another replica if the planned replica has migrated or is no longer ready. */
static void replan_switchover(const struct app *app, const struct drain *d,
			      struct drain_switchover *switchover)
{
	struct host h;
	struct host_switchover *now = NULL;
	const struct node *to = model_node(app->model, switchover->to_id);
	char why[SENTENCE_BYTES];
	bool is_ready = to && host_replica_is_ready(app->model, to, why, sizeof(why));
	if (d->is_return || (is_ready && !has_migrated(app->model, switchover)))
		return;
	size_t count = host_by_name(app->model, d->host, &h)
			   ? host_plan_switchovers(app->model, &h, app_now_ms(app), &now)
			   : 0;
	for (size_t i = 0; i < count; i++)
		if (now[i].group_id == switchover->group_id && now[i].to_id != 0) {
			switchover->to_id = now[i].to_id;
			switchover->nearest = now[i].nearest;
			switchover->choices = switchover->choices > 0 ? now[i].choices : 0;
		}
	free(now);
	host_free(&h);
	drain_set_addresses(app, switchover);
}

static void open_failover(struct app *app, const struct drain *d,
			  struct drain_switchover *switchover)
{
	replan_switchover(app, d, switchover);
	if (has_migrated(app->model, switchover)) {
		fail_switchover(app, switchover,
				"the planned replica now has another master; nothing was sent");
		return;
	}
	const struct action_context on = drain_context(switchover);
	switchover->stage = MOVE_RUNS;
	switchover->action = app_action_open(app, &action_failover, &on);
	if (!switchover->action)
		fail_switchover(app, switchover, app->notice);
	else if (drain_choose_graceful(app, switchover->action))
		app_action_ask(app, switchover->action);
}

static void send_failover(struct app *app, const struct drain *d,
			  struct drain_switchover *switchover)
{
	struct action *a = switchover->action;
	char why[SENTENCE_BYTES];
	if (a->may.state == MAY_ASKED || watch_awaits_logins(app->watch, a->on.group_id))
		return;
	action_watch(a, app->model, clock_mono_ms());
	switchover->worse = a->failover.worse[0] != '\0';
	a->files_choice = d->files_choice;
	if (a->sheet.state != SHEET_CONFIRM)
		fail_switchover(app, switchover, a->sheet.outcome);
	else if (!drain_is_safe(app, switchover, a))
		fail_switchover(app, switchover,
				a->failover.instead[0] ? a->failover.instead
						       : "it would lose writes");
	else if (!drain_target_is_valid(app, d, switchover, a, why, sizeof(why)))
		fail_switchover(app, switchover, why);
	else
		app_action_send(app, a);
	if (switchover->action && a->stage == ACTION_NONE)
		fail_switchover(app, switchover, a->sheet.outcome);
}

static void count_move(struct drain *d, struct drain_switchover *switchover)
{
	switchover->moved_ms = clock_mono_ms();
	d->done++;
	if (d->is_return)
		drain_remove_moved(d, &switchover->to);
	else
		drain_add_moved(d, switchover);
}

/* The action verifies only that there is a new master. This also checks the new master's host. */
static void handle_failover_result(struct app *app, struct drain *d,
				   struct drain_switchover *switchover)
{
	const struct action *a = switchover->action;
	/* In standalone replication, the new master is the requested candidate. */
	const struct node *now =
	    model_node(app->model, a->new_master_id != 0 ? a->new_master_id : a->candidate_id);
	struct host h;
	bool here = host_by_name(app->model, d->host, &h) && now && host_has(&h, now->id);
	host_free(&h);
	if (now)
		switchover->to = now->addr;
	if (a->unverified[0] != '\0')
		text_format(switchover->warning, sizeof(switchover->warning), "%s", a->unverified);
	/* The master has moved even though the verification stops the drain. */
	if (a->stage != ACTION_VERIFIED && a->new_master_id != 0 && here == d->is_return)
		count_move(d, switchover);
	switchover->restart = a->restart;
	switchover->was_sent = true;
	switchover->status = run_status(a);
	switchover->has_steps_left = a->checked.is_unfinished;
	text_format(switchover->text, sizeof(switchover->text), "%s", a->outcome);
	if (a->stage != ACTION_VERIFIED)
		fail_switchover(app, switchover, a->outcome);
	else if (!now || here != d->is_return)
		fail_switchover(app, switchover,
				d->is_return ? "another one became master"
					     : "the new master runs on the same host");
	close_action(app, switchover);
}

static void finish_switchover(struct drain *d, struct drain_switchover *switchover)
{
	switchover->stage = MOVE_DONE;
	switchover->ended_ms = clock_mono_ms();
	count_move(d, switchover);
}

/* Clients of an endpoint cannot write until it follows, so the next switchover waits for that. */
static void wait_for_endpoints(struct app *app, struct drain *d,
			       struct drain_switchover *switchover)
{
	const struct node *master =
	    model_find_node(app->model, switchover->deployment_id, &switchover->to);
	const struct group *g = master ? model_group(app->model, master->group_id) : NULL;
	const struct client_endpoint *e =
	    g ? group_pending_endpoint(app->model, g, master->id) : NULL;

	if (switchover->moved_ms == 0)
		switchover->moved_ms = clock_mono_ms();
	switchover->awaits_endpoint =
	    e && !d->stopping && clock_mono_ms() - switchover->moved_ms < group_endpoint_wait_ms(g);
	if (switchover->awaits_endpoint)
		return;
	if (e)
		text_append(switchover->warning, sizeof(switchover->warning), "%s%s",
			    switchover->warning[0] ? "; " : "",
			    client_endpoint_sentence(app->model, e, (char[SENTENCE_BYTES]){0}));
	finish_switchover(d, switchover);
}

static void skip_switchover(struct app *app, struct drain_switchover *switchover)
{
	switchover->stage = MOVE_SKIPPED;
	switchover->text[0] = '\0';
	close_action(app, switchover);
}

static void advance_switchover(struct app *app, struct drain *d,
			       struct drain_switchover *switchover)
{
	const struct action *a = switchover->action;
	if (a->stage == ACTION_NONE) {
		send_failover(app, d, switchover);
		return;
	}
	if (!action_is_over(a)) {
		text_format(switchover->text, sizeof(switchover->text), "%s", a->sheet.outcome);
		return;
	}
	d->stopping |= a->sheet.is_cancelled; /* also if the operator has cancelled it */
	if (a->sheet.is_cancelled && a->stage == ACTION_FAILED && a->unverified[0] == '\0') {
		skip_switchover(app, switchover);
		return;
	}

	handle_failover_result(app, d, switchover);
	if (switchover->stage == MOVE_RUNS)
		wait_for_endpoints(app, d, switchover);
}

/* Handles a master that changed since planning. Sends nothing, because another switchover could
 * undo that change. */
static void skip_moved(struct app *app, struct drain *d, struct drain_switchover *switchover,
		       const struct node *master)
{
	char addr[ENDPOINT_TEXT_BYTES], text[sizeof(addr) + 80];
	struct host h;
	bool here = host_by_name(app->model, d->host, &h) && host_has(&h, master->id);
	host_free(&h);
	text_format(text, sizeof(text), "%s has become master since the plan; nothing was sent",
		    endpoint_format(&master->addr, addr));
	if (here != d->is_return) {
		fail_switchover(app, switchover, text);
		return;
	}
	switchover->to = master->addr;
	text_format(switchover->text, sizeof(switchover->text), "%s", text);
	finish_switchover(d, switchover);
}

static void wait_for_poll(struct app *app, struct drain_switchover *switchover)
{
	if (switchover->due_ms == 0) {
		switchover->due_ms = clock_mono_ms();
		if (app->watch)
			watch_poll_now(app->watch);
	}
	if (clock_mono_ms() - switchover->due_ms >=
	    gate_wait_limit_ms(app) + app->options->timeout_ms)
		fail_switchover(app, switchover,
				"no recent poll confirms the roles of its nodes; nothing was sent");
}

/* Returns the group's master if current polls of all its nodes confirm it; else NULL. */
static const struct node *confirmed_master(const struct model *m, uint32_t group_id)
{
	const struct group *g = model_group(m, group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;
	if (!master || !node_says_master(master) || stale_node_around(m, master, clock_mono_ms()))
		return NULL;
	return master;
}

/* The plan may be minutes old: each switchover starts from the roles of a current poll. */
static void start_switchover(struct app *app, struct drain *d, struct drain_switchover *switchover)
{
	const struct node *master = confirmed_master(app->model, switchover->group_id);
	switchover->began_ms = clock_mono_ms();
	if (!master)
		wait_for_poll(app, switchover);
	else if (master->id != model_node_resolve(app->model, switchover->from_id))
		skip_moved(app, d, switchover, master);
	else
		open_failover(app, d, switchover);
}

/* --- the sequence of switchovers -------------------------------------------------------------- */

static void finish_drain(struct app *app, struct drain *d, enum drain_state state)
{
	bool is_partial = false;
	d->state = state;
	for (size_t i = 0; i < d->count; i++) {
		is_partial |= d->moves[i].stage == MOVE_FAILED && d->moves[i].moved_ms != 0;
		if (d->moves[i].stage == MOVE_WAITS)
			d->moves[i].stage = MOVE_SKIPPED;
	}
	text_format(d->outcome, sizeof(d->outcome), "%zu of %zu master%s moved %s %s%s", d->done,
		    d->count, d->count == 1 ? "" : "s", d->is_return ? "back to" : "off", d->host,
		    is_partial               ? ", but the last switchover is not finished"
		    : state == DRAIN_FAILED  ? ", then a switchover failed"
		    : state == DRAIN_STOPPED ? ", then stopped"
					     : "");
	d->changed_ms = clock_mono_ms();
	planned_stops_set_host(app->maintenance->stops, d->host,
			       !d->is_return && state == DRAIN_DONE && d->done == d->count);
	drain_check_host_now(app);
	app_notice(app, d->done == d->count && !is_partial ? HEALTH_OK : HEALTH_WARNING, "%s",
		   d->outcome);
}

static struct drain_switchover *find_by_stage(struct drain *d, enum drain_stage stage)
{
	for (size_t i = 0; i < d->count; i++)
		if (d->moves[i].stage == stage)
			return &d->moves[i];
	return NULL;
}

size_t drain_count_stage(const struct drain *d, enum drain_stage stage)
{
	size_t count = 0;
	for (size_t i = 0; i < d->count; i++)
		count += d->moves[i].stage == stage;
	return count;
}

static bool is_under_sentinel(const struct model *m, const struct drain_switchover *switchover)
{
	const struct deployment *d = model_deployment(m, switchover->deployment_id);
	return d && d->kind == KIND_SENTINEL;
}

static bool may_overlap(const struct model *m, const struct drain *d,
			const struct drain_switchover *next)
{
	const struct group *g = model_group(m, next->group_id);
	size_t cursor = 0;
	if (!g || !is_under_sentinel(m, next) || group_next_endpoint(m, g, &cursor))
		return false;
	for (const struct drain_switchover *s = d->moves; s < next; s++)
		if (s->stage == MOVE_DONE && s->was_sent && is_under_sentinel(m, s))
			return true;
	return false;
}

static void start_next(struct app *app, struct drain *d)
{
	struct drain_switchover *next = find_by_stage(d, MOVE_WAITS);
	const struct drain_switchover *running = find_by_stage(d, MOVE_RUNS);
	if (!next || d->hold[0] != '\0' || drain_count_stage(d, MOVE_RUNS) >= OVERLAP_MAX)
		return;
	next->overlaps = may_overlap(app->model, d, next);
	if (!running || (running->overlaps && next->overlaps))
		start_switchover(app, d, next);
}

/* Without a new master, a recovery means that contact was lost. */
static bool is_aborted(const struct action *a)
{
	bool recovers = a->suspended && !switchover_is_preparing(a) && a->new_master_id == 0;
	return switchover_is_sentinel(a) && (a->switchover->steps->why[0] != '\0' || recovers);
}

/* The action names its new master only after it has watched the clients reconnect. */
static const struct node *find_promoted(const struct model *m, const struct action *a)
{
	bool is_early = a->new_master_id == 0 && switchover_is_sentinel(a);
	return model_node(m, is_early ? a->switchover->steps->new_id : a->new_master_id);
}

static const struct node *find_resync(const struct model *m, const struct action *a)
{
	if (!find_promoted(m, a))
		return NULL;
	FOR_EACH_MEMBER(n, m, model_group(m, a->on.group_id))
		if (full_resync_is_running(m, n))
			return n;
	return NULL;
}

static void update_hold(const struct model *m, struct drain *d)
{
	char addr[ENDPOINT_TEXT_BYTES];
	d->hold[0] = '\0';
	for (const struct drain_switchover *s = d->moves; s < d->moves + d->count; s++) {
		if (!s->action)
			continue;
		const struct node *syncing = find_resync(m, s->action);
		const struct node *master = find_promoted(m, s->action);
		/* A closed connection is no failure: each promotion causes one. */
		if (node_connect_fails(master) || node_hangs(master))
			text_format(d->hold, sizeof(d->hold),
				    "waiting until the new master %s responds; writes continue",
				    endpoint_format(&master->addr, addr));
		else if (syncing)
			text_format(d->hold, sizeof(d->hold),
				    "waiting for the full resync of %s; writes continue",
				    endpoint_format(&syncing->addr, addr));
		else if (is_aborted(s->action))
			text_format(d->hold, sizeof(d->hold),
				    "waiting until the switchover of %s is rolled back", s->name);
	}
}

const char *drain_hold_reason(const struct app *app, const struct action *a)
{
	const struct drain *d = drain_of(app);
	for (size_t i = 0; d && d->hold[0] != '\0' && i < d->count; i++)
		if (d->moves[i].action == a)
			return d->hold;
	return NULL;
}

static void cancel_waiting(struct app *app, struct drain *d)
{
	for (struct drain_switchover *s = d->moves; s < d->moves + d->count; s++) {
		if (!s->action || !s->overlaps)
			continue;
		if (s->action->stage == ACTION_NONE)
			skip_switchover(app, s);
		else if (switchover_is_preparing(s->action))
			app_action_cancel(app, s->action);
	}
}

static void advance_plan(struct app *app, struct drain *d)
{
	for (struct drain_switchover *s = d->moves; s < d->moves + d->count; s++) {
		if (s->awaits_endpoint)
			wait_for_endpoints(app, d, s);
		else if (s->stage == MOVE_RUNS)
			advance_switchover(app, d, s);
	}
	update_hold(app->model, d);
	if (d->stopping || find_by_stage(d, MOVE_FAILED))
		cancel_waiting(app, d);
	else
		start_next(app, d);
	if (find_by_stage(d, MOVE_RUNS))
		return;
	bool is_complete = !find_by_stage(d, MOVE_WAITS) && !find_by_stage(d, MOVE_SKIPPED);
	if (find_by_stage(d, MOVE_FAILED))
		finish_drain(app, d, DRAIN_FAILED);
	else if (is_complete || d->stopping)
		finish_drain(app, d, is_complete ? DRAIN_DONE : DRAIN_STOPPED);
}

struct drain *drain_of(const struct app *app)
{
	return app->maintenance ? app->maintenance->drain : NULL;
}

bool drain_start(struct app *app)
{
	struct drain *d = drain_of(app);
	if (!d || d->state != DRAIN_PLANNED || d->movable == 0)
		return false;
	d->state = DRAIN_MOVING;
	drain_advance(app);
	return true;
}

void drain_stop(struct app *app)
{
	if (drain_is_moving(app))
		drain_of(app)->stopping = true;
}

void drain_print_unfinished(const struct app *app)
{
	const struct drain *d = drain_of(app);
	if (drain_is_moving(app) && app->options->mode == RUN_SCREEN)
		fprintf(stderr, "redoubt: %zu of %zu %s moved %s %s, the others stay\n", d->done,
			d->count, d->count == 1 ? "master was" : "masters were",
			d->is_return ? "back to" : "off", d->host);
}

bool drain_is_moving(const struct app *app)
{
	return drain_of(app) && drain_of(app)->state == DRAIN_MOVING;
}

/* d->busy prevents recursion: sending a command calls this function again. */
/* A dialog that was left keeps its plan, so the time is limited. */
static void keep_logins(struct app *app, const struct drain *d)
{
	if (!app->watch || d->state != DRAIN_PLANNED ||
	    clock_mono_ms() - d->changed_ms > SETTINGS_FOR_MS)
		return;
	for (size_t i = 0; i < d->count; i++)
		watch_keep_logins(app->watch, d->moves[i].group_id);
}

void drain_advance(struct app *app)
{
	struct drain *d = drain_of(app);
	if (!d || d->busy || app->replay)
		return;
	d->busy = true;
	if (d->state == DRAIN_MOVING)
		advance_plan(app, d);
	keep_logins(app, d);
	drain_check_host(app);
	d->busy = false;
}

void drain_free(struct app *app)
{
	struct drain *d = drain_of(app);
	if (!d)
		return;
	free(d->moves);
	free(d->away);
	free(d);
	app->maintenance->drain = NULL;
}

/* --- the host --------------------------------------------------------------------------------- */

char *drain_back_text(const struct drain *d, char out[static SENTENCE_BYTES])
{
	if (d->nodes == 1)
		text_format(out, SENTENCE_BYTES, "%s is back, its node in sync", d->host);
	else
		text_format(out, SENTENCE_BYTES, "%s is back, all %zu nodes in sync", d->host,
			    d->nodes);
	return out;
}

static void notify_host_back(struct app *app, const struct drain *d)
{
	size_t away = drain_count_moved(app, d->host);
	char back[SENTENCE_BYTES];
	drain_back_text(d, back);
	if (away > 0)
		app_notice(app, HEALTH_OK, "%s.  :home moves %zu master%s back", back, away,
			   away == 1 ? "" : "s");
	else
		app_notice(app, HEALTH_OK, "%s", back);
}

static void count_ready_nodes(const struct app *app, const struct host *h, struct drain *d)
{
	char home[ENDPOINT_TEXT_BYTES];
	d->nodes_ready = host_count_ready_nodes(app->model, h, d->waits, sizeof(d->waits));
	if (d->nodes_ready == h->count && h->count < d->nodes)
		text_format(d->waits, sizeof(d->waits), "the others are not back yet");
	for (size_t i = 0; i < d->away_count; i++) {
		const struct moved_master *away = &d->away[i];
		if (strcmp(away->host, d->host) != 0 || !drain_is_second_master(app, away))
			continue;
		d->nodes_ready -= d->nodes_ready > 0;
		text_format(d->waits, sizeof(d->waits),
			    "%s came back as a second master: REPLICAOF %s %u there",
			    endpoint_format(&away->home, home), away->now.host, away->now.port);
	}
}

/* If redoubt lost only its own network, the same processes answer again afterwards. */
static bool answers_without_restart(const struct app *app, const struct host *h,
				    const struct drain *d)
{
	size_t answering = 0;
	for (size_t i = 0; i < h->count; i++) {
		const struct node *n = model_node(app->model, h->ids[i]);
		if (!n || !node_answers(n))
			continue;
		if (rejoin_started_ms(n) > d->changed_ms)
			return false;
		answering++;
	}
	return answering > 0;
}

static void request_verdict_data(struct app *app, const struct drain *d)
{
	if (!app->watch || d->is_return || d->was_down ||
	    (d->state != DRAIN_MOVING && clock_mono_ms() - d->changed_ms > SETTINGS_FOR_MS))
		return;
	watch_want_settings(app->watch, 0);
	gate_transient_reason(app, &d->verdict.stop, 0);
}

void drain_check_host_now(struct app *app)
{
	drain_of(app)->checked_ms = 0;
	drain_check_host(app);
}

void drain_check_host(struct app *app)
{
	struct drain *d = drain_of(app);
	struct host h;
	bool was_back = d->back;
	if (d->checked_ms != 0 && clock_mono_ms() - d->checked_ms < HOST_CHECK_INTERVAL_MS)
		return;
	d->checked_ms = clock_mono_ms();
	if (host_by_name(app->model, d->host, &h))
		host_check_reboot(app->model, &h, app_now_ms(app), &d->verdict);
	request_verdict_data(app, d);
	count_ready_nodes(app, &h, d);
	/* The host counts as down only if none of its nodes responds. */
	d->was_down |= d->state > DRAIN_MOVING && d->verdict.counts.silent >= h.count;
	d->was_down &= !answers_without_restart(app, &h, d);
	d->back = d->was_down && d->nodes_ready >= d->nodes;
	host_free(&h);
	if (d->back && !was_back)
		notify_host_back(app, d);
	app_redraw(app);
}
