#include "config.h"

#include "lost_writes/write_store.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "base/clock.h"
#include "base/mem.h"
#include "lost_writes/conflict_tracker.h"
#include "lost_writes/lost_writes.h"
#include "lost_writes/peer_writes.h"
#include "lost_writes/prefetch.h"

#define LOOK_MS  1000 /* how often to look for old masters if the model has not changed */
#define TELL_MS  1000
#define SETS_MAX 64
#define AGAIN_MS 40 /* changes of the model come in bursts */

struct keeper {
	struct app *app;
	struct kept_set *sets[SETS_MAX]; /* in the order in which they came */
	size_t count;
	struct prefetch *prefetch;
	uint32_t last_id;
	ev_timer soon;
	int64_t looked_ms;
};

/* --- masters that are being replaced -------------------------------------------------------------- */

struct prefetch *keeper_prefetch(const struct keeper *k)
{
	return k ? k->prefetch : NULL;
}

bool keeper_reads(const struct keeper *k, const char *replid)
{
	for (size_t i = 0; i < k->count; i++)
		if (k->sets[i]->facts.state == KEPT_GROWING &&
		    strcmp(k->sets[i]->parting.replid, replid) == 0)
			return true;
	return false;
}

bool keeper_is_switching_over(const struct keeper *k, uint32_t group_id)
{
	for (size_t i = 0; i < APP_ACTIONS_MAX; i++) {
		const struct action *a = k->app->actions[i].action;

		if (a && a->by_commands && a->on.group_id == group_id && a->stage != ACTION_NONE)
			return true;
	}
	return false;
}

/* --- kept sets ----------------------------------------------------------------------------------- */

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

static void on_parting(const struct parting *p, void *owner)
{
	struct keeper *k = owner;
	const struct group *g = model_group(k->app->model, p->group_id);
	const struct node *old = model_node(k->app->model, p->old_id);
	struct kept_set *s = keeper_with_parting(k, parting_name(p));

	if (keeper_is_switching_over(k, p->group_id) && parting_reached(old) < p->offset)
		return;
	if (s && kept_elsewhere_is(s) && kept_is_undecided(&s->facts) && node_says_master(old))
		s = drop_elsewhere(k, s);
	if (s)
		kept_set_revive(s);
	if (s || (g && kept_was_dismissed(g, parting_name(p))) || !make_room(k))
		return;
	s = kept_set_new(k->app, k, ++k->last_id, p);
	k->sets[k->count++] = s;
}

/* --- news for the model -------------------------------------------------------------------------- */

static bool is_news(const struct kept_set *s, int64_t now_ms)
{
	/* A set that has no writes yet may turn out to be nothing: nobody is woken for it. */
	if (!s->is_told)
		return kept_set_has_news(s);
	if (s->facts.state != s->told.state || s->facts.left != s->told.left)
		return true;
	return (s->facts.writes != s->told.writes || s->facts.lost_bytes != s->told.lost_bytes) &&
	       now_ms - s->told_ms >= TELL_MS;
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

static void look(struct keeper *k, int64_t now_ms)
{
	k->looked_ms = now_ms;
	parting_find(k->app->model, on_parting, k);
	prefetch_find_partings(k->prefetch, on_parting, k);
	kept_elsewhere_recall(k->app);
}

/* Does not wait for the next tick: a busy master's backlog lasts only two or three of them. */
static void on_soon(struct ev_loop *loop, ev_timer *timer, int events)
{
	struct keeper *k = timer->data;
	int64_t now_ms = clock_mono_ms();

	(void)loop, (void)events;
	look(k, now_ms);
	prefetch_tick(k->prefetch, now_ms);
}

void keeper_follow(struct keeper *k)
{
	if (!k || ev_is_active(&k->soon))
		return;
	ev_timer_set(&k->soon, clock_mono_ms() - k->looked_ms < AGAIN_MS ? AGAIN_MS / 1000. : 0.,
		     0.);
	ev_timer_start(k->app->loop, &k->soon);
}

void keeper_tick(struct keeper *k)
{
	int64_t now_ms = clock_mono_ms();

	if (!k)
		return;
	if (prefetch_is_reading(k->prefetch) || now_ms - k->looked_ms >= LOOK_MS)
		look(k, now_ms);
	prefetch_tick(k->prefetch, now_ms);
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
	if (s->facts.state == KEPT_GROWING && !kept_is_undecided(&s->facts))
		return 3;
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
	size_t used = prefetch_bytes(k->prefetch);

	for (size_t i = 0; i < k->count; i++)
		used += (k->sets[i]->kept ? kept_bytes(k->sets[i]->kept) : 0) +
			follower_bytes(k->sets[i]->follower);
	return used < KEEPER_BYTES ? KEEPER_BYTES - used : 0;
}

struct keeper *keeper_new(struct app *app)
{
	struct keeper *k = mem_alloc(sizeof(*k));

	k->app = app;
	k->prefetch = prefetch_new(app);
	ev_timer_init(&k->soon, on_soon, 0., 0.);
	k->soon.data = k;
	return k;
}

void keeper_free(struct keeper *k)
{
	if (!k)
		return;
	ev_timer_stop(k->app->loop, &k->soon);
	prefetch_free(k->prefetch);
	while (k->count > 0)
		drop(k, k->count - 1);
	free(k);
}
