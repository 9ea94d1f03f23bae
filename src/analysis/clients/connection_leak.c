/*
 * Detects an application that opens connections and never closes them. A filling pool looks the
 * same at first, so slower growth must last longer, and CLIENT LIST must show that one application
 * leaves its connections unused.
 *
 * A leak is one application with half of all connections, half of them idle, whose number keeps
 * growing. Blocked clients and subscribers are not idle. It ends when half of its connections
 * close, or their number stops growing.
 */
#include "analysis/clients/client_checks.h"

#include <string.h>

#include "base/number.h"
#include "model/store.h"

#define POOL_MAX          500 /* fewer connections are a pool, unless maxclients is near */
#define POOL_FULL_MINUTES 30
#define FULL_SOON_MINUTES 10
#define FULL_MINUTES      90
#define LONG_GROWTH_MS    60000
#define OVER_MS           60000  /* a leak ends after at least this long without growth */
#define BRIEF_OVER_MS     10000  /* replaces OVER_MS after brief growth, which suggests a pool */
#define SETTLE_MS         120000 /* growth is expected for this long after a role change */

/*
 * Growth is steady if the client count rises in `steps` consecutive samples, taken step_ms apart,
 * and by min_growth in total.
 */
static const struct {
	int64_t step_ms, steps, min_growth;
} intervals[LEAK_INTERVALS] = {{1750, 5, LEAK_GROWTH_MIN}, {15000, 4, 100}, {150000, 4, 100}};

static int64_t clients_now(const struct node *n)
{
	return clamp(n->info.connected_clients, 0, INT32_MAX);
}

static int64_t per_minute(const struct client_growth *g)
{
	return g->at_ms > g->from_ms ? (g->clients - g->from) * 60000 / (g->at_ms - g->from_ms) : 0;
}

static void add_sample(struct client_growth *g, int64_t clients, int64_t now_ms)
{
	if (g->at_ms == 0 || clients <= g->clients)
		*g = (struct client_growth){.from = clients, .from_ms = now_ms};
	else if (g->steps < INT32_MAX)
		g->steps++;
	g->clients = clients;
	g->at_ms = now_ms;
}

static bool fills_up(const struct node *n, const struct client_growth *g, int minutes)
{
	int64_t maxclients = n->info.maxclients > 0 ? n->info.maxclients : 10000;

	return per_minute(g) * minutes >= maxclients - g->clients;
}

static bool may_be_pool(const struct node *n, const struct client_growth *g)
{
	return g->clients < POOL_MAX && g->clients < n->info.maxclients / 2 &&
	       !fills_up(n, g, POOL_FULL_MINUTES);
}

/* At the shortest interval, growth counts only if it would reach maxclients within FULL_MINUTES. */
static bool is_steady(const struct node *n, size_t interval)
{
	const struct client_growth *g = &n->clients->growth[interval];

	return !may_be_pool(n, g) && g->steps >= intervals[interval].steps &&
	       g->clients - g->from >= intervals[interval].min_growth &&
	       (interval > 0 || fills_up(n, g, FULL_MINUTES));
}

/* Returns the index of the shortest interval that shows steady growth; LEAK_INTERVALS: none. */
static size_t steady_interval(const struct node *n)
{
	size_t interval = 0;

	if (node_said_since(n, n->role_ms) != 0 && n->info_at_ms - n->role_ms < SETTLE_MS)
		return LEAK_INTERVALS;
	while (interval < LEAK_INTERVALS && !is_steady(n, interval))
		interval++;
	return interval;
}

enum client_list_need client_list_need_for_growth(const struct node *n)
{
	const struct clients *c = n->clients;

	if (!c)
		return NEEDS_NO_LIST;
	if (c->doubled[0] || (c->leak.is_due && c->leak.since_ms == 0))
		return NEEDS_LIST_NOW;
	return c->leak.since_ms != 0 ? NEEDS_LIST_AGAIN : NEEDS_NO_LIST;
}

static void end_leak(struct model *m, struct clients *c)
{
	c->leak = (struct leak){.since_ms = 0};
	memset(c->growth, 0, sizeof(c->growth));
	m->changed |= TOPIC_HEALTH;
}

static int64_t over_ms(const struct leak *l)
{
	if (l->interval == 0 && l->grew_ms - l->since_ms < LONG_GROWTH_MS)
		return BRIEF_OVER_MS;
	return 2 * intervals[l->interval].step_ms > OVER_MS ? 2 * intervals[l->interval].step_ms
							    : OVER_MS;
}

/* Ends the leak if half of its connections are closed, or if growth stops well below maxclients. */
static void check_leak_end(struct model *m, struct node *n)
{
	struct leak *l = &n->clients->leak;
	int64_t clients = clients_now(n), maxclients = n->info.maxclients;

	if (clients > l->peak || (maxclients > 0 && clients >= maxclients - maxclients / 10))
		l->grew_ms = m->now_ms;
	l->peak = clients > l->peak ? clients : l->peak;
	if (clients <= (l->from + l->peak) / 2 || m->now_ms - l->grew_ms >= over_ms(l))
		end_leak(m, n->clients);
}

void leak_observe_info(struct model *m, struct node *n)
{
	struct clients *c;
	bool stepped[LEAK_INTERVALS + 1] = {false};

	if (!n->clients && clients_now(n) < LEAK_CLIENTS_MIN)
		return;
	c = clients_obtain(n);
	for (size_t interval = 0; interval < LEAK_INTERVALS; interval++) {
		struct client_growth *g = &c->growth[interval];

		/* Growth is measured from the last poll that showed no growth. */
		if (g->at_ms == 0 || (g->steps == 0 && clients_now(n) <= g->clients) ||
		    m->now_ms - g->at_ms >= intervals[interval].step_ms) {
			add_sample(g, clients_now(n), m->now_ms);
			stepped[interval] = true;
		}
	}
	c->leak.is_due |= stepped[steady_interval(n)] && m->now_ms >= c->leak.cleared_until_ms;
	if (c->leak.since_ms != 0)
		check_leak_end(m, n);
	if (c->doubled[0] && m->now_ms > c->doubled_ms)
		clients_log_doubled_event(m, n);
}

/* A pool grows when all its connections are busy; a leaking client uses only its newest ones. */
static bool uses_only_newest_connections(const struct application *a, const struct client_growth *g)
{
	int64_t newest = per_minute(g) * (CLIENT_UNUSED_S + 1) / 60;

	return (a->unused + newest) * 10 >= (g->clients - g->from) * 9 &&
	       a->youngest_s <= CLIENT_UNUSED_S;
}

static const struct application *find_leaking_application(const struct node *n, size_t interval)
{
	const struct client_growth *g = &n->clients->growth[interval];
	const struct application *a = clients_largest(n->clients);

	if (!a || a->count < (g->clients - g->from) * 3 / 4 || a->unused * 2 < a->count)
		return NULL;
	return interval > 0 || fills_up(n, g, FULL_SOON_MINUTES) ||
		       uses_only_newest_connections(a, g)
		   ? a
		   : NULL;
}

static void update_leak(struct leak *l, const struct clients *c, int64_t rate)
{
	const struct application *a = clients_largest(c);

	l->per_minute = rate;
	if (a && strcmp(a->name, l->client.name) == 0 && strcmp(a->host, l->client.host) == 0)
		l->client.count = a->count;
}

void leak_observe_client_list(struct model *m, struct node *n)
{
	struct clients *c = n->clients;
	size_t interval = steady_interval(n);
	const struct client_growth *g = interval < LEAK_INTERVALS ? &c->growth[interval] : NULL;
	const struct application *a =
	    g && c->refused == ERROR_NONE ? find_leaking_application(n, interval) : NULL;

	if (c->doubled[0])
		clients_log_doubled_event(m, n);
	c->leak.is_due = false;
	if (c->leak.since_ms != 0) {
		update_leak(&c->leak, c, g ? per_minute(g) : 0);
	} else if (a) {
		c->leak = (struct leak){.client = client_name_of(a),
					.since_ms = g->from_ms,
					.grew_ms = m->now_ms,
					.from = g->from,
					.peak = g->clients,
					.interval = (int64_t)interval,
					.per_minute = per_minute(g)};
		m->changed |= TOPIC_HEALTH;
	} else if (g) {
		c->leak.cleared_until_ms = m->now_ms + intervals[1].step_ms;
	}
}
