#include "config.h"

#include "app/keeper.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/ahead.h"
#include "app/app.h"
#include "app/follower.h"
#include "app/kept_elsewhere.h"
#include "app/stream_db.h"
#include "base/clock.h"
#include "base/mem.h"
#include "episodes/group_failover.h"
#include "episodes/kept_writes.h"

#define LOOK_MS    1000 /* how often to look for old masters if the model has not changed */
#define TELL_MS    1000
#define SETS_MAX   64
#define AHEADS_MAX 16

struct keeper {
	struct app *app;
	struct kept_set *sets[SETS_MAX]; /* in the order in which they came */
	size_t count;
	struct ahead *aheads[AHEADS_MAX]; /* readers for running failovers; NULL: free */
	uint32_t last_id;
	bool changed;
	int64_t looked_ms;
};

/* --- masters that are being replaced -------------------------------------------------------------- */

static struct ahead *ahead_of(const struct keeper *k, uint32_t group_id)
{
	for (size_t i = 0; i < AHEADS_MAX; i++)
		if (k->aheads[i] && ahead_group(k->aheads[i]) == group_id)
			return k->aheads[i];
	return NULL;
}

/* True while this redoubt moves the master in the safe mode, after which no writes are left behind. */
static bool is_our_safe_move(const struct app *app, const struct group *g)
{
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++) {
		const struct action *a = app->actions[i].action;

		if (a && a->by_commands && a->on.group_id == g->id && a->stage != ACTION_NONE)
			return true;
	}
	return false;
}

static void go_ahead(struct keeper *k, const struct group *g)
{
	const struct node *old = model_node(k->app->model, g->master_id);
	const struct kept_set *s = keeper_of_group(k, g->id);

	if (!failover_phase_runs(&g->failover, clock_mono_ms()) ||
	    g->failover.phase >= PHASE_RECONF || !old || !node_says_master(old) ||
	    ahead_of(k, g->id) || is_our_safe_move(k->app, g) ||
	    (s && s->kept && s->facts.state == KEPT_GROWING))
		return;
	for (size_t i = 0; i < AHEADS_MAX; i++) {
		if (k->aheads[i])
			continue;
		k->aheads[i] = ahead_new(k->app, ++k->last_id, g, old);
		return;
	}
}

void keeper_heard_role(struct keeper *k, uint32_t id, const char *role)
{
	for (size_t i = 0; k && i < AHEADS_MAX; i++)
		if (k->aheads[i] && ahead_id(k->aheads[i]) == id)
			ahead_heard(k->aheads[i], role);
}

static void drop_ahead(struct keeper *k, struct ahead *a)
{
	for (size_t i = 0; i < AHEADS_MAX; i++)
		if (k->aheads[i] == a)
			k->aheads[i] = NULL;
	ahead_free(a);
}

static void drop_aheads(struct keeper *k, int64_t now_ms, bool all)
{
	for (size_t i = 0; i < AHEADS_MAX; i++)
		if (k->aheads[i] && (all || ahead_is_over(k->aheads[i], now_ms)))
			drop_ahead(k, k->aheads[i]);
}

/* --- kept sets ----------------------------------------------------------------------------------- */

static void heard_db(uint32_t id, enum answer answer, enum server_error error, const char *text,
		     void *owner)
{
	const struct app *app = owner;
	struct kept_set *s = keeper_with(app->keeper, id);

	(void)error;
	if (s)
		kept_set_heard_db(s, answer == ANSWER_OK ? text : "");
}

/* Asks which databases have keys. The new master surely answers, and up to the parting both had the same keys. */
static void ask_db(struct keeper *k, struct kept_set *s)
{
	static const char *const argv[] = {"INFO", "keyspace"};

	s->asks_db = true;
	if (!watch_send(k->app->watch, s->parting.new_id, 2, argv, s->id, heard_db, k->app))
		kept_set_heard_db(s, "");
}

struct kept_set *keeper_with_parting(const struct keeper *k, int64_t parting)
{
	for (size_t i = 0; i < keeper_count(k); i++)
		if (k->sets[i]->facts.parting == parting)
			return k->sets[i];
	return NULL;
}

static void drop(struct keeper *k, size_t index)
{
	kept_set_free(k->sets[index]);
	memmove(&k->sets[index], &k->sets[index + 1],
		(--k->count - index) * sizeof(struct kept_set *));
}

/* Drops a set whose writes are elsewhere: the old master still takes writes, so this redoubt can keep them itself. */
static struct kept_set *drop_elsewhere(struct keeper *k, const struct kept_set *s)
{
	for (size_t i = 0; i < k->count; i++)
		if (k->sets[i] == s) {
			drop(k, i);
			break;
		}
	return NULL;
}

/* Drops the oldest set that nobody needs any more, if there are too many. Decided sets stay until then, since parting_find
 * would report them as new ones. */
static bool make_room(struct keeper *k)
{
	for (size_t i = 0; k->count == SETS_MAX && i < k->count; i++)
		if (!kept_set_is_open(k->sets[i]) && !k->sets[i]->busy)
			drop(k, i);
	return k->count < SETS_MAX;
}

void keeper_hand_over(struct keeper *k, struct kept_set *s)
{
	const struct parting *p = &s->parting;
	struct ahead *a = ahead_of(k, p->group_id);
	size_t before, len;
	bool soon;
	const char *data = a ? ahead_from(a, p->replid, p->offset, &before, &len, &soon) : NULL;

	if (data) {
		kept_set_take(s, data, before, len);
		drop_ahead(k, a);
	}
}

static void on_parting(const struct parting *p, void *owner)
{
	struct keeper *k = owner;
	const struct ahead *a = ahead_of(k, p->group_id);
	size_t before = 0, len = 0;
	bool soon = false;
	const struct group *g = model_group(k->app->model, p->group_id);
	struct kept_set *s = keeper_with_parting(k, parting_name(p));

	if (s && kept_elsewhere_is(s) && kept_is_undecided(&s->facts))
		s = drop_elsewhere(k, s);
	if (s)
		kept_set_revive(s);
	if (s || (g && kept_was_dismissed(g, parting_name(p))) || !make_room(k))
		return;
	if (a)
		ahead_from(a, p->replid, p->offset, &before, &len, &soon);
	if (soon)
		return;
	s = kept_set_new(k->app, k, ++k->last_id, p);
	k->sets[k->count++] = s;
	if (s->kept)
		ask_db(k, s);
}

/* --- news for the model -------------------------------------------------------------------------- */

static bool is_news(const struct kept_set *s, int64_t now_ms)
{
	/* A set that has no writes yet may turn out to be nothing: nobody is woken for it. */
	if (!s->is_told)
		return s->facts.state != KEPT_GROWING || s->facts.writes > 0;
	if (s->facts.state != s->told.state || s->facts.left != s->told.left)
		return true;
	return s->facts.writes != s->told.writes && now_ms - s->told_ms >= TELL_MS;
}

static void tell(struct keeper *k, struct kept_set *s, int64_t now_ms)
{
	const struct observation obs = {.question = ASK_KEPT,
					.node_id = s->facts.old_master_id,
					.recv_ms = now_ms,
					.wall_ms = clock_wall_ms(),
					.rtt_us = -1,
					.u.kept = &s->facts};

	s->told = s->facts;
	s->is_told = true;
	s->told_ms = now_ms;
	app_observe(k->app, &obs);
}

/* --- time ---------------------------------------------------------------------------------------- */

void keeper_follow(struct keeper *k)
{
	const struct deployment *d;
	size_t cursor = 0;

	if (!k)
		return;
	k->changed = true;
	while ((d = model_next_deployment(k->app->model, &cursor)))
		for (size_t i = 0; d->kind == KIND_SENTINEL && i < d->group_count; i++)
			go_ahead(k, d->groups[i]);
}

void keeper_tick(struct keeper *k)
{
	int64_t now_ms = clock_mono_ms();

	if (!k)
		return;
	if (k->changed || now_ms - k->looked_ms >= LOOK_MS) {
		k->changed = false;
		k->looked_ms = now_ms;
		parting_find(k->app->model, on_parting, k);
		kept_elsewhere_recall(k->app);
	}
	drop_aheads(k, now_ms, false);
	for (size_t i = 0; i < k->count; i++)
		kept_set_tick(k->sets[i], now_ms);
	for (size_t i = 0; i < k->count; i++)
		if (is_news(k->sets[i], now_ms))
			tell(k, k->sets[i], now_ms);
}

/* --- the interface ------------------------------------------------------------------------------- */

size_t keeper_count(const struct keeper *k)
{
	return k ? k->count : 0;
}

struct kept_set *keeper_at(const struct keeper *k, size_t index)
{
	return index < keeper_count(k) ? k->sets[index] : NULL;
}

struct kept_set *keeper_with(const struct keeper *k, uint32_t id)
{
	for (size_t i = 0; i < keeper_count(k); i++)
		if (k->sets[i]->id == id)
			return k->sets[i];
	return NULL;
}

static int rank(const struct kept_set *s)
{
	if (!s->kept)
		return 2;
	return s->facts.state == KEPT_GIVEN_BACK ? 1 : 0;
}

struct kept_set *keeper_find(const struct keeper *k,
			     bool (*fits)(const struct kept_set *s, const void *what),
			     const void *what)
{
	struct kept_set *best = NULL;

	for (size_t i = 0; i < keeper_count(k); i++) {
		struct kept_set *s = k->sets[i];

		if ((kept_set_is_open(s) || kept_is_undecided(&s->facts)) && fits(s, what) &&
		    (!best || rank(s) < rank(best)))
			best = s;
	}
	return best;
}

uint32_t keeper_new_id(struct keeper *k)
{
	return ++k->last_id;
}

bool keeper_add(struct keeper *k, struct kept_set *s)
{
	if (!make_room(k)) {
		kept_set_free(s);
		return false;
	}
	k->sets[k->count++] = s;
	return true;
}

static bool is_of_group(const struct kept_set *s, const void *group_id)
{
	return s->parting.group_id == *(const uint32_t *)group_id;
}

struct kept_set *keeper_of_group(const struct keeper *k, uint32_t group_id)
{
	return keeper_find(k, is_of_group, &group_id);
}

size_t keeper_open(const struct keeper *k)
{
	size_t open = 0;

	for (size_t i = 0; i < keeper_count(k); i++)
		open += kept_set_is_open(k->sets[i]) && k->sets[i]->facts.writes > 0;
	return open;
}

void keeper_say_left(const struct keeper *k)
{
	for (size_t i = 0; i < keeper_count(k); i++) {
		const struct kept_set *s = k->sets[i];
		bool given = s->facts.state == KEPT_GIVEN_BACK;
		int64_t left = given ? s->facts.left : s->facts.writes;
		char addr[ENDPOINT_TEXT_BYTES];

		if (!kept_set_is_open(s) || left == 0)
			continue;
		fprintf(stderr,
			"redoubt: %" PRId64 " write%s of %s kept here and not given back: gone\n",
			left, left == 1 ? "" : "s", endpoint_format(&s->old_master, addr));
	}
}

size_t keeper_room(const struct keeper *k)
{
	size_t used = 0;

	for (size_t i = 0; i < k->count; i++)
		used += (k->sets[i]->kept ? kept_bytes(k->sets[i]->kept) : 0) +
			follower_bytes(k->sets[i]->follower);
	return used < KEEPER_BYTES ? KEEPER_BYTES - used : 0;
}

struct keeper *keeper_new(struct app *app)
{
	struct keeper *k = mem_alloc(sizeof(*k));

	k->app = app;
	return k;
}

void keeper_free(struct keeper *k)
{
	if (!k)
		return;
	drop_aheads(k, 0, true);
	while (k->count > 0)
		drop(k, k->count - 1);
	free(k);
}
