/* An application that opens connections and never closes them. A pool that fills up looks the same for a while, so the slower
 * the growth, the longer it has to go on; and the list has to show that one application leaves them unused. */
#include "analysis/clients/client_checks.h"

#include <string.h>

#include "model/store.h"

#define WATCHED_FROM      24 /* clients */
#define FULL_SOON_MINUTES 10
#define FULL_MINUTES      90
#define LONG_MS           60000  /* of growth */
#define OVER_MS           60000  /* without growth, at least */
#define BRIEF_OVER_MS     10000  /* the same after less than LONG_MS of it: that was a pool */
#define SETTLE_MS         120000 /* after a failover everybody comes to the new master */

/* So many looks in a row each find more clients than the one before, and so many more in all. */
static const struct {
	int64_t step_ms, steps, more;
} paces[LEAK_INTERVALS] = {{1750, 5, 20}, {15000, 4, 100}, {150000, 4, 100}};

static int64_t clients_now(const struct node *n)
{
	int64_t clients = n->info.connected_clients;

	return clients < 0 ? 0 : clients < INT32_MAX ? clients : INT32_MAX;
}

static int64_t per_minute(const struct client_growth *g)
{
	return g->at_ms > g->from_ms ? (g->clients - g->from) * 60000 / (g->at_ms - g->from_ms) : 0;
}

static void step(struct client_growth *g, int64_t clients, int64_t now_ms)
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
	int64_t most = n->info.maxclients > 0 ? n->info.maxclients : 10000;

	return per_minute(g) * minutes >= most - g->clients;
}

/* Some seconds of growth count only where the server would be full before long. */
static bool is_steady(const struct node *n, size_t pace)
{
	const struct client_growth *g = &n->clients->growth[pace];

	return g->steps >= paces[pace].steps && g->clients - g->from >= paces[pace].more &&
	       (pace > 0 || fills_up(n, g, FULL_MINUTES));
}

/* Returns the quickest pace at which the clients grow steadily; LEAK_INTERVALS: none. */
static size_t steady_pace(const struct node *n)
{
	size_t pace = 0;

	if (node_said_since(n, n->role_ms) != 0 && n->info_at_ms - n->role_ms < SETTLE_MS)
		return LEAK_INTERVALS;
	while (pace < LEAK_INTERVALS && !is_steady(n, pace))
		pace++;
	return pace;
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

static void end(struct model *m, struct clients *c)
{
	c->leak = (struct leak){.since_ms = 0};
	memset(c->growth, 0, sizeof(c->growth));
	m->changed |= TOPIC_HEALTH;
}

static int64_t over_ms(const struct leak *l)
{
	if (l->pace == 0 && l->grew_ms - l->since_ms < LONG_MS)
		return BRIEF_OVER_MS;
	return 2 * paces[l->pace].step_ms > OVER_MS ? 2 * paces[l->pace].step_ms : OVER_MS;
}

/* A leak that has filled the server cannot grow any more. */
static void follow(struct model *m, struct node *n)
{
	struct leak *l = &n->clients->leak;
	int64_t clients = clients_now(n), most = n->info.maxclients;

	if (clients > l->most || (most > 0 && clients >= most - most / 10))
		l->grew_ms = m->now_ms;
	l->most = clients > l->most ? clients : l->most;
	if (clients <= (l->from + l->most) / 2 || m->now_ms - l->grew_ms >= over_ms(l))
		end(m, n->clients);
}

void leak_observe_info(struct model *m, struct node *n)
{
	struct clients *c;
	bool stepped[LEAK_INTERVALS + 1] = {false};

	if (!n->clients && clients_now(n) < WATCHED_FROM)
		return;
	c = clients_obtain(n);
	for (size_t pace = 0; pace < LEAK_INTERVALS; pace++) {
		struct client_growth *g = &c->growth[pace];

		/* Growth is counted from the last look at which there was none. */
		if (g->at_ms == 0 || (g->steps == 0 && clients_now(n) <= g->clients) ||
		    m->now_ms - g->at_ms >= paces[pace].step_ms) {
			step(g, clients_now(n), m->now_ms);
			stepped[pace] = true;
		}
	}
	c->leak.is_due |= stepped[steady_pace(n)] && m->now_ms >= c->leak.cleared_until_ms;
	if (c->leak.since_ms != 0)
		follow(m, n);
	if (c->doubled[0] && m->now_ms > c->doubled_ms)
		clients_log_doubled_event(m, n);
}

/* A pool opens a connection when all others are in use; a leak leaves all but its newest ones alone. */
static bool uses_only_new_ones(const struct application *a, const struct client_growth *g)
{
	int64_t newest = per_minute(g) * (CLIENT_UNUSED_S + 1) / 60;

	return (a->unused + newest) * 10 >= (g->clients - g->from) * 9 &&
	       a->youngest_s <= CLIENT_UNUSED_S;
}

static const struct application *leaking(const struct node *n, size_t pace)
{
	const struct client_growth *g = &n->clients->growth[pace];
	const struct application *a = clients_largest(n->clients);

	if (!a || a->count < (g->clients - g->from) * 3 / 4 || a->unused * 2 < a->count)
		return NULL;
	return pace > 0 || fills_up(n, g, FULL_SOON_MINUTES) || uses_only_new_ones(a, g) ? a : NULL;
}

static void update(struct leak *l, const struct clients *c, int64_t rate)
{
	const struct application *a = clients_largest(c);

	l->per_minute = rate;
	if (a && strcmp(a->name, l->who.name) == 0 && strcmp(a->host, l->who.host) == 0)
		l->who.count = a->count;
}

void leak_observe_client_list(struct model *m, struct node *n)
{
	struct clients *c = n->clients;
	size_t pace = steady_pace(n);
	const struct client_growth *g = pace < LEAK_INTERVALS ? &c->growth[pace] : NULL;
	const struct application *a = g && c->refused == ERROR_NONE ? leaking(n, pace) : NULL;

	if (c->doubled[0])
		clients_log_doubled_event(m, n);
	c->leak.is_due = false;
	if (c->leak.since_ms != 0) {
		update(&c->leak, c, g ? per_minute(g) : 0);
	} else if (a) {
		c->leak = (struct leak){.who = client_name_of(a),
					.since_ms = g->from_ms,
					.grew_ms = m->now_ms,
					.from = g->from,
					.most = g->clients,
					.pace = (int64_t)pace,
					.per_minute = per_minute(g)};
		m->changed |= TOPIC_HEALTH;
	} else if (g) {
		c->leak.cleared_until_ms = m->now_ms + paces[1].step_ms;
	}
}
