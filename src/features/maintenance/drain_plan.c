/* Plans the switchovers that move masters off a host or back to it. Sends no commands. */
#include <stdlib.h>
#include <string.h>

#include "actions/failover/failover.h"
#include "actions/failover/mode_table.h"
#include "app/preflight/preflight_run.h"
#include "app/app.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "analysis/failover/forecast.h"
#include "features/maintenance/drain_private.h"
#include "features/maintenance/maintenance_private.h"

/* --- the plan --------------------------------------------------------------------------------- */

static void block_switchover(struct drain_switchover *switchover, const char *why)
{
	switchover->stage = MOVE_BLOCKED;
	text_format(switchover->text, sizeof(switchover->text), "%s", why);
}

struct action_context drain_context(const struct drain_switchover *switchover)
{
	/* Names no replica if any will do: steering the Sentinels' choice takes up to 10 s. */
	return (struct action_context){.deployment_id = switchover->deployment_id,
				       .group_id = switchover->group_id,
				       .node_id = switchover->choices > 0 ? 0 : switchover->to_id};
}

static enum deployment_kind drain_kind(const struct app *app,
				       const struct drain_switchover *switchover)
{
	const struct deployment *d = model_deployment(app->model, switchover->deployment_id);
	return d ? d->kind : KIND_UNKNOWN;
}

/* The graceful mode loses no writes. Under Sentinels it takes several commands; elsewhere the
 * server's own failover command suffices. */
bool drain_choose_graceful(const struct app *app, struct action *a)
{
	bool overrides = app->options->anyway;

	if (overrides)
		failover_insist(a, app->model, clock_mono_ms());
	for (size_t i = 0; i < a->failover.offered_count; i++)
		if (a->failover.offered[i]->id == FAILOVER_GRACEFUL)
			return failover_select_mode(a, app->model, i, clock_mono_ms()) || overrides;
	return overrides;
}

bool drain_is_safe(const struct app *app, const struct drain_switchover *switchover,
		   const struct action *a)
{
	return !a->failover.loses_writes && !a->loss.is_reachable &&
	       (drain_kind(app, switchover) != KIND_SENTINEL || a->by_commands);
}

/* If the Sentinels choose the replica, they may choose one on the host being drained. */
bool drain_target_is_valid(const struct app *app, const struct drain *d,
			   const struct drain_switchover *switchover, const struct action *a,
			   char *why, size_t size)
{
	struct host here;
	struct forecast f;
	const struct group *g = model_group(app->model, switchover->group_id);
	char addr[ENDPOINT_TEXT_BYTES];
	if (a->candidate_id != 0 || !g)
		return true;
	forecast_group(app->model, g, FORECAST_MANUAL, app_now_ms(app), &f, NULL);
	const struct node *next = model_node(app->model, f.candidate_id);
	if (!next || next->id == switchover->to_id)
		return true;
	bool found = host_by_name(app->model, d->host, &here);
	bool wrong = d->is_return || (found && host_has(&here, next->id));
	host_free(&here);
	text_format(why, size, "the Sentinels would promote %s, %s",
		    endpoint_format(&next->addr, addr),
		    d->is_return ? "not this one" : "on the same host");
	return !wrong;
}

static void predict_wait(const struct app *app, const struct action *a,
			 struct drain_switchover *switchover)
{
	struct preflight_result result;
	preflight_check_model(a, app->model, &result);
	if (result.verdict != PREFLIGHT_CLEAR)
		text_format(switchover->text, sizeof(switchover->text), "up to %d s: %s",
			    (int)(preflight_limit_ms(app) / 1000), result.reason);
}

/* Runs the failover dialog's checks without sending anything, and blocks the switchover if one
 * fails. */
static void dry_run_switchover(const struct app *app, const struct drain *d,
			       struct drain_switchover *switchover)
{
	const struct action_context on = drain_context(switchover);
	char reason[SENTENCE_BYTES];
	const char *refusal = app_action_refusal(app, &action_failover, &on, reason);
	struct action *a = action_open(&action_failover, &on, app->model, refusal, clock_mono_ms());
	drain_choose_graceful(app, a);
	switchover->worse = a->failover.worse[0] && !a->failover.anyway;
	if (refusal)
		block_switchover(switchover, refusal);
	else if (a->sheet.state == SHEET_BLOCKED)
		block_switchover(switchover, a->sheet.outcome);
	else if (!drain_is_safe(app, switchover, a))
		block_switchover(switchover,
				 a->loss.is_reachable
				     ? a->loss.remedy
				     : "only possible with lost writes: see its failover (f)");
	else if (!drain_target_is_valid(app, d, switchover, a, reason, sizeof(reason)))
		block_switchover(switchover, reason);
	else
		predict_wait(app, a, switchover);
	action_free(a);
}

void drain_set_addresses(const struct app *app, struct drain_switchover *switchover)
{
	const struct node *from = model_node(app->model, switchover->from_id);
	const struct node *to = model_node(app->model, switchover->to_id);
	switchover->from = from ? from->addr : (struct endpoint){.port = 0};
	switchover->to = to ? to->addr : (struct endpoint){.port = 0};
}

static void add_switchover(struct app *app, struct drain *d, const struct host_switchover *found)
{
	struct drain_switchover *switchover = &d->moves[d->count++];
	*switchover = (struct drain_switchover){.deployment_id = found->deployment_id,
						.group_id = found->group_id,
						.from_id = found->from_id,
						.to_id = found->to_id,
						.nearest = found->nearest};
	memcpy(switchover->name, found->name, sizeof(switchover->name));
	if (drain_kind(app, switchover) == KIND_SENTINEL)
		switchover->choices = found->choices;
	drain_set_addresses(app, switchover);
	if (found->to_id == 0) {
		switchover->worse = found->worse;
		block_switchover(switchover, found->why);
	} else {
		text_format(switchover->warning, sizeof(switchover->warning), "%s", found->why);
		dry_run_switchover(app, d, switchover);
	}
	d->movable += switchover->stage == MOVE_WAITS;
}

bool drain_would_be_worse(const struct drain *d)
{
	bool worse = false;
	for (size_t i = 0; i < d->count; i++) {
		if (d->moves[i].stage == MOVE_DONE)
			continue;
		if (!d->moves[i].worse)
			return false;
		worse = true;
	}
	return worse;
}

static bool may_plan(const struct app *app, char *why, size_t size)
{
	if (app->replay)
		text_format(why, size, "no action is possible in a replay");
	else if (drain_is_moving(app))
		text_format(why, size, "%s is being drained: one host at a time",
			    drain_of(app)->host);
	else
		return true;
	return false;
}

static struct drain *new_drain(const char *host, size_t moves)
{
	struct drain *d = mem_alloc(sizeof(*d));
	text_format(d->host, sizeof(d->host), "%s", host);
	d->moves = mem_alloc((moves > 0 ? moves : 1) * sizeof(*d->moves));
	return d;
}

static struct drain *install_drain(struct app *app, struct drain *d)
{
	struct drain *last = drain_of(app);
	if (last) {
		d->away = last->away;
		d->away_count = last->away_count;
		d->away_cap = last->away_cap;
		last->away = NULL;
	}
	drain_free(app);
	app->maintenance->drain = d;
	d->changed_ms = clock_mono_ms();
	drain_check_host(app);
	/* Nodes that are already down are not expected back after the reboot. */
	d->nodes -= d->verdict.counts.silent < d->nodes ? d->verdict.counts.silent : d->nodes;
	return d;
}

size_t drain_count_moved(const struct app *app, const char *host)
{
	size_t count = 0;
	const struct drain *last = drain_of(app);
	for (size_t i = 0; last && i < last->away_count; i++)
		count += strcmp(last->away[i].host, host) == 0;
	return count;
}

/* Returns the name that an earlier drain used for the host, else the host's main name. */
static const char *known_name(const struct app *app, const struct host *h)
{
	const struct drain *last = drain_of(app);
	for (size_t i = 0; last && i < last->away_count; i++)
		if (host_has_name(h, last->away[i].host))
			return last->away[i].host;
	return h->name;
}

struct drain *drain_open(struct app *app, const char *host, char *why, size_t size)
{
	struct host h;
	struct host_switchover *moves;
	if (!may_plan(app, why, size))
		return NULL;
	if (!host_by_name(app->model, host, &h)) {
		host_free(&h);
		text_format(why, size, "%s%s", host, name_lookup_failure(app->model, host));
		return NULL;
	}
	size_t count = host_plan_switchovers(app->model, &h, app_now_ms(app), &moves);
	struct drain *d = new_drain(known_name(app, &h), count);
	for (size_t i = 0; i < count; i++)
		add_switchover(app, d, &moves[i]);
	for (size_t i = 0; app->watch && i < count; i++)
		if (d->moves[i].stage == MOVE_WAITS &&
		    !app_is_read_only(app, d->moves[i].deployment_id))
			watch_read_logins(app->watch, d->moves[i].group_id);
	d->nodes = h.count;
	free(moves);
	host_free(&h);
	return install_drain(app, d);
}

/* --- moving masters back ---------------------------------------------------------------------- */

/* A group that is switched over twice keeps its original address as `home`. */
void drain_add_moved(struct drain *d, const struct drain_switchover *switchover)
{
	for (size_t i = 0; i < d->away_count; i++) {
		if (d->away[i].group_id != switchover->group_id)
			continue;
		d->away[i].now = switchover->to;
		return;
	}
	struct moved_master *away = MEM_APPEND(d->away, d->away_count, d->away_cap);
	*away = (struct moved_master){.deployment_id = switchover->deployment_id,
				      .group_id = switchover->group_id,
				      .home = switchover->from,
				      .now = switchover->to};
	memcpy(away->host, d->host, sizeof(away->host));
	memcpy(away->name, switchover->name, sizeof(away->name));
}

void drain_remove_moved(struct drain *d, const struct endpoint *home)
{
	size_t kept = 0;
	for (size_t i = 0; i < d->away_count; i++)
		if (!endpoint_equal(&d->away[i].home, home))
			d->away[kept++] = d->away[i];
	d->away_count = kept;
}

bool drain_is_second_master(const struct app *app, const struct moved_master *away)
{
	const struct node *home = model_find_node(app->model, away->deployment_id, &away->home);
	const struct node *now = model_find_node(app->model, away->deployment_id, &away->now);
	return home && now && home != now && node_says_master(home) && node_says_master(now);
}

/* Finds the original master by address, because a node gets a new id after a long downtime. */
static void plan_return(const struct app *app, const struct moved_master *away,
			struct host_switchover *out)
{
	const struct node *home = model_find_node(app->model, away->deployment_id, &away->home);
	const struct group *g = home ? model_group(app->model, home->group_id) : NULL;
	*out = (struct host_switchover){.deployment_id = away->deployment_id,
					.group_id = g ? g->id : away->group_id};
	text_format(out->name, sizeof(out->name), "%s", g ? g->name : away->name);
	out->from_id = g ? model_node_resolve(app->model, g->master_id) : 0;
	if (!home || !g)
		text_format(out->why, sizeof(out->why), "its old master is no longer listed");
	else if (drain_is_second_master(app, away))
		text_format(out->why, sizeof(out->why), "it came back as a second master");
	else if (out->from_id == home->id)
		text_format(out->why, sizeof(out->why), "it is already at home");
	else if (host_replica_is_ready(app->model, home, out->why, sizeof(out->why)))
		out->to_id = home->id;
}

struct drain *drain_open_return(struct app *app, const char *host, char *why, size_t size)
{
	struct host h;
	if (!may_plan(app, why, size))
		return NULL;
	bool found = host_by_name(app->model, host, &h);
	const char *name = found ? known_name(app, &h) : host;
	size_t count = drain_count_moved(app, name);
	struct drain *d = count > 0 ? new_drain(name, count) : NULL;
	if (d)
		d->is_return = true;
	for (size_t i = 0; d && i < drain_of(app)->away_count; i++) {
		struct host_switchover switchover;
		if (strcmp(drain_of(app)->away[i].host, d->host) != 0)
			continue;
		plan_return(app, &drain_of(app)->away[i], &switchover);
		add_switchover(app, d, &switchover);
	}
	if (d)
		d->nodes = h.count;
	else
		text_format(why, size, "nothing was moved away from %s since redoubt started",
			    host);
	host_free(&h);
	return d ? install_drain(app, d) : NULL;
}
