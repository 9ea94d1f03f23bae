/* Carries a plan out, one move after the other, and looks after the machine until it is back. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "base/clock.h"
#include "base/text.h"
#include "app/cli/run_gate.h"
#include "app/maintenance/drain_private.h"
#include "analysis/maintenance/staleness.h"

#define LOOK_EACH_MS 1000 /* whether the host is back */
/* For this long after the plan or its end the verdict gets the servers' settings, as that of --ok-to-stop does. */
#define SETTINGS_FOR_MS 600000

/* --- one move --------------------------------------------------------------------------------- */

static void leave_action(struct app *app, struct drain_move *move)
{
	if (move->action)
		app_action_close(app, move->action);
	move->action = NULL;
}

static void fail(struct app *app, struct drain_move *move, const char *why)
{
	move->stage = MOVE_FAILED;
	move->ended_ms = clock_mono_ms();
	text_format(move->text, sizeof(move->text), "%s", why);
	leave_action(app, move);
}

/* The replica of the plan may have gone since. */
static void plan_again(const struct app *app, const struct drain *d, struct drain_move *move)
{
	struct host h;
	struct host_switchover *now = NULL;
	const struct node *to = model_node(app->model, move->to_id);
	char why[SENTENCE_BYTES];
	if (d->homeward || (to && host_replica_is_ready(app->model, to, why, sizeof(why))))
		return;
	size_t count = host_by_name(app->model, d->host, &h)
			   ? host_plan_switchovers(app->model, &h, app_now_ms(app), &now)
			   : 0;
	for (size_t i = 0; i < count; i++)
		if (now[i].group_id == move->group_id && now[i].to_id != 0) {
			move->to_id = now[i].to_id;
			move->nearest = now[i].nearest;
			move->choices = move->choices > 0 ? now[i].choices : 0;
		}
	free(now);
	host_free(&h);
	drain_set_addresses(app, move);
}

static void begin(struct app *app, const struct drain *d, struct drain_move *move)
{
	plan_again(app, d, move);
	const struct action_context on = drain_context(move);
	move->stage = MOVE_RUNS;
	move->action = app_action_open(app, &action_failover, &on);
	if (!move->action)
		fail(app, move, app->notice);
	else if (drain_choose_safe(app, move->action))
		app_action_ask(app, move->action);
}

static void send_failover(struct app *app, const struct drain *d, struct drain_move *move)
{
	struct action *a = move->action;
	char why[SENTENCE_BYTES];
	if (a->may.state == MAY_ASKED) /* whether our user may */
		return;
	move->worse = a->worse[0] != '\0';
	if (a->sheet.state != SHEET_CONFIRM)
		fail(app, move, a->sheet.outcome);
	else if (!drain_is_safe(app, move, a))
		fail(app, move, a->instead[0] ? a->instead : "it would lose writes");
	else if (!drain_target_is_valid(app, d, move, a, why, sizeof(why)))
		fail(app, move, why);
	else
		app_action_send(app, a);
	if (move->action && a->stage == ACTION_NONE)
		fail(app, move, a->sheet.outcome);
}

/* It is verified that there is a new master; that it is where it should be is looked at here. */
static void take_failover(struct app *app, const struct drain *d, struct drain_move *move)
{
	const struct action *a = move->action;
	/* A plain set's is the one that the command named. */
	const struct node *now =
	    model_node(app->model, a->new_master_id != 0 ? a->new_master_id : a->candidate_id);
	struct host h;
	bool here = host_by_name(app->model, d->host, &h) && now && host_has(&h, now->id);
	host_free(&h);
	if (now)
		move->to = now->addr;
	move->unwritten = a->unwritten;
	text_format(move->text, sizeof(move->text), "%s", a->outcome);
	if (a->stage != ACTION_VERIFIED)
		fail(app, move, a->outcome);
	else if (!now || here != d->homeward)
		fail(app, move,
		     d->homeward ? "another one became master"
				 : "the new master runs on the same host");
	leave_action(app, move);
}

/* False: all were told. */
static bool write_next(struct app *app, struct drain_move *move)
{
	const struct node *now = model_find_node(app->model, move->deployment_id, &move->to);
	const struct group *g = now ? model_group(app->model, now->group_id) : NULL;
	while (g && !move->action && move->written < g->member_count) {
		uint32_t id = g->member_ids[move->written++];
		const struct action_context on = {
		    .deployment_id = g->deployment_id, .group_id = g->id, .node_id = id};
		const struct node *n = model_node(app->model, id);
		if (!n || !rewrite_is_due(app->model, n, move->unwritten ? &move->from : NULL))
			continue;
		move->action = app_action_open(app, &action_rewrite, &on);
		if (move->action)
			app_action_send(app, move->action);
	}
	return move->action != NULL;
}

static void take_written(struct app *app, struct drain_move *move)
{
	const struct action *a = move->action;
	const struct node *n = model_node(app->model, a->on.node_id);
	/* There is room for one: that of the host that will be rebooted. */
	bool leaves = n && endpoint_equal(&n->addr, &move->from);
	if (a->stage != ACTION_VERIFIED && (move->warning[0] == '\0' || leaves))
		text_format(move->warning, sizeof(move->warning),
			    "%s has its old role again after a restart: CONFIG REWRITE %s",
			    a->subject, a->stage == ACTION_NONE ? a->sheet.outcome : a->outcome);
	leave_action(app, move);
}

static void end_move(struct drain *d, struct drain_move *move)
{
	move->stage = MOVE_DONE;
	move->ended_ms = clock_mono_ms();
	d->done++;
	if (d->homeward)
		drain_remove_moved(d, &move->to);
	else
		drain_add_moved(d, move);
}

static void follow(struct app *app, struct drain *d, struct drain_move *move)
{
	const struct action *a = move->action;
	bool writes = a->kind == &action_rewrite;
	if (!writes && a->stage == ACTION_NONE) {
		send_failover(app, d, move);
		return;
	}
	if (a->stage != ACTION_NONE && !action_is_over(a)) {
		if (!writes)
			text_format(move->text, sizeof(move->text), "%s", a->sheet.outcome);
		return;
	}
	if (writes)
		take_written(app, move);
	else
		take_failover(app, d, move);
	if (move->stage == MOVE_RUNS && !write_next(app, move))
		end_move(d, move);
}

/* A failover since the plan may have done the work; a second one could bring the master back. */
static void skip_moved(struct app *app, struct drain *d, struct drain_move *move,
		       const struct node *master)
{
	char addr[ENDPOINT_TEXT_BYTES], text[sizeof(addr) + 80];
	struct host h;
	bool here = host_by_name(app->model, d->host, &h) && host_has(&h, master->id);
	host_free(&h);
	text_format(text, sizeof(text), "%s has become master since the plan; nothing was sent",
		    endpoint_format(&master->addr, addr));
	if (here != d->homeward) {
		fail(app, move, text);
		return;
	}
	move->to = master->addr;
	text_format(move->text, sizeof(move->text), "%s", text);
	end_move(d, move);
}

static void wait_for_poll(struct app *app, struct drain_move *move)
{
	if (move->due_ms == 0) {
		move->due_ms = clock_mono_ms();
		if (app->watch)
			watch_poll_now(app->watch);
	}
	if (clock_mono_ms() - move->due_ms >= gate_wait_limit_ms(app) + app->options->timeout_ms)
		fail(app, move, "no recent poll confirms the roles of its nodes; nothing was sent");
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
static void take_turn(struct app *app, struct drain *d, struct drain_move *move)
{
	const struct node *master = confirmed_master(app->model, move->group_id);
	move->began_ms = clock_mono_ms();
	if (!master)
		wait_for_poll(app, move);
	else if (master->id != model_node_resolve(app->model, move->from_id))
		skip_moved(app, d, move, master);
	else
		begin(app, d, move);
}

/* --- one after the other ---------------------------------------------------------------------- */

static void end(struct app *app, struct drain *d, enum drain_state state)
{
	d->state = state;
	for (size_t i = 0; i < d->count; i++)
		if (d->moves[i].stage == MOVE_WAITS)
			d->moves[i].stage = MOVE_LEFT;
	text_format(d->outcome, sizeof(d->outcome), "%zu of %zu master%s moved %s %s%s", d->done,
		    d->count, d->count == 1 ? "" : "s", d->homeward ? "back to" : "off", d->host,
		    state == DRAIN_FAILED    ? ", then a switchover failed"
		    : state == DRAIN_STOPPED ? ", then stopped"
					     : "");
	d->changed_ms = clock_mono_ms();
	drain_check_host_now(app);
	app_notice(app, d->done == d->count ? HEALTH_OK : HEALTH_WARNING, "%s", d->outcome);
}

static struct drain_move *at_stage(struct drain *d, enum drain_stage stage)
{
	for (size_t i = 0; i < d->count; i++)
		if (d->moves[i].stage == stage)
			return &d->moves[i];
	return NULL;
}

static void go_on(struct app *app, struct drain *d)
{
	struct drain_move *now = at_stage(d, MOVE_RUNS), *next = at_stage(d, MOVE_WAITS);
	if (now)
		follow(app, d, now);
	else if (!next || d->stopping)
		end(app, d, next ? DRAIN_STOPPED : DRAIN_DONE);
	else
		take_turn(app, d, now = next);
	if (now && now->stage == MOVE_FAILED)
		end(app, d, DRAIN_FAILED);
}

bool drain_start(struct app *app)
{
	struct drain *d = app->drain;
	if (!d || d->state != DRAIN_PLANNED || d->movable == 0)
		return false;
	d->state = DRAIN_MOVING;
	drain_advance(app);
	return true;
}

void drain_stop(struct app *app)
{
	if (drain_is_moving(app))
		app->drain->stopping = true;
}

void drain_print_unfinished(const struct app *app)
{
	const struct drain *d = app->drain;
	if (drain_is_moving(app) && app->options->mode == RUN_SCREEN)
		fprintf(stderr, "redoubt: %zu of %zu masters were moved %s %s, the others stay\n",
			d->done, d->count, d->homeward ? "back to" : "off", d->host);
}

bool drain_is_moving(const struct app *app)
{
	return app->drain && app->drain->state == DRAIN_MOVING;
}

/* Sending a command comes back here. */
void drain_advance(struct app *app)
{
	struct drain *d = app->drain;
	if (!d || d->busy || app->replay)
		return;
	d->busy = true;
	if (d->state == DRAIN_MOVING)
		go_on(app, d);
	drain_check_host(app);
	d->busy = false;
}

void drain_free(struct app *app)
{
	if (!app->drain)
		return;
	free(app->drain->moves);
	free(app->drain->away);
	free(app->drain);
	app->drain = NULL;
}

/* --- the host --------------------------------------------------------------------------------- */

static void say_back(struct app *app, const struct drain *d)
{
	size_t away = drain_count_moved(app, d->host);
	if (away > 0)
		app_notice(app, HEALTH_OK,
			   "%s is back, all %zu nodes in sync.  :home moves %zu master%s back",
			   d->host, d->nodes, away, away == 1 ? "" : "s");
	else
		app_notice(app, HEALTH_OK, "%s is back, all %zu nodes in sync", d->host, d->nodes);
}

static void count_back(const struct app *app, const struct host *h, struct drain *d)
{
	char home[ENDPOINT_TEXT_BYTES], now[ENDPOINT_TEXT_BYTES];
	d->nodes_back = host_count_ready_nodes(app->model, h, d->waits, sizeof(d->waits));
	if (d->nodes_back == h->count && h->count < d->nodes)
		text_format(d->waits, sizeof(d->waits), "the others are not back yet");
	for (size_t i = 0; i < d->away_count; i++) {
		const struct moved_master *away = &d->away[i];
		if (strcmp(away->host, d->host) != 0 || !drain_is_second_master(app, away))
			continue;
		d->nodes_back -= d->nodes_back > 0;
		text_format(d->waits, sizeof(d->waits),
			    "%s came back as a second master: REPLICAOF %s there",
			    endpoint_format(&away->home, home), endpoint_format(&away->now, now));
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

static void ask_for_facts(struct app *app, const struct drain *d)
{
	if (!app->watch || d->homeward || d->was_away ||
	    (d->state != DRAIN_MOVING && clock_mono_ms() - d->changed_ms > SETTINGS_FOR_MS))
		return;
	watch_want_settings(app->watch, 0);
	gate_transient_reason(app, &d->verdict.stop);
}

void drain_check_host_now(struct app *app)
{
	app->drain->looked_ms = 0;
	drain_check_host(app);
}

void drain_check_host(struct app *app)
{
	struct drain *d = app->drain;
	struct host h;
	bool was_back = d->back;
	if (d->looked_ms != 0 && clock_mono_ms() - d->looked_ms < LOOK_EACH_MS)
		return;
	d->looked_ms = clock_mono_ms();
	if (host_by_name(app->model, d->host, &h))
		host_check_reboot(app->model, &h, app_now_ms(app), &d->verdict);
	ask_for_facts(app, d);
	count_back(app, &h, d);
	/* A reboot takes all of them; single links break and come back. */
	d->was_away |= d->state > DRAIN_MOVING && d->verdict.here.silent >= h.count;
	d->was_away &= !answers_without_restart(app, &h, d);
	d->back = d->was_away && d->nodes_back >= d->nodes;
	host_free(&h);
	if (d->back && !was_back)
		say_back(app, d);
	app_redraw(app);
}
