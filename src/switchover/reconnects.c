#include "config.h"

#include "switchover/reconnects.h"

#include <string.h>

#include "base/text.h"

#define GROUPS_MAX (RECONNECTS_GROUPS / 4 * 3)
/* Times in whole seconds are off by up to one, and by how far the clock of an idle server is behind. */
#define SECONDS_OFF_MS 1100
/* A younger connection may only have come to ask who is master, and leave again. */
#define STAYS_S 2

/* --- groups ----------------------------------------------------------------------------------- */

static uint64_t hash_text(uint64_t h, const char *text)
{
	do
		h = (h ^ (unsigned char)*text) * UINT64_C(1099511628211);
	while (*text++);
	return h;
}

static uint64_t key_of(const struct client_entry *c)
{
	uint64_t h = hash_text(UINT64_C(14695981039346656037), c->host);

	h = hash_text(hash_text(hash_text(h, c->user), c->name), c->library);
	return h ? h : 1;
}

/* Returns the place of the group with that key, or the free place where it belongs. */
static struct reconnects_group *place_of(struct reconnects *r, uint64_t key)
{
	size_t i = key % RECONNECTS_GROUPS;

	while (r->groups[i].key != 0 && r->groups[i].key != key)
		i = (i + 1) % RECONNECTS_GROUPS;
	return &r->groups[i];
}

static void say_who(struct reconnects_group *g, const struct client_entry *c)
{
	const char *name = c->name[0] || strcmp(c->user, "default") == 0 ? c->name : c->user;

	text_format(g->who, sizeof(g->who), "%s%s%s%s%s%s", c->host, name[0] ? " " : "", name,
		    c->library[0] ? " (" : "", c->library, c->library[0] ? ")" : "");
}

/* Returns the client's group, which is added if it is new. NULL: there is no room for it. */
static struct reconnects_group *group_of(struct reconnects *r, const struct client_entry *c)
{
	uint64_t key = key_of(c);
	struct reconnects_group *g = place_of(r, key);

	if (g->key == key)
		return g;
	if (r->group_count == GROUPS_MAX) {
		r->left_out++;
		return NULL;
	}
	r->group_count++;
	g->key = key;
	say_who(g, c);
	return g;
}

/* --- before the clients are disconnected ------------------------------------------------------ */

void reconnects_begin(struct reconnects *r, int64_t paused_ms, bool redirects)
{
	memset(r, 0, sizeof(*r));
	r->redirects = redirects;
	r->paused_ms = paused_ms;
}

void reconnects_record_replica(struct reconnects *r, const struct client_list_reply *c)
{
	r->replica_id = c->newest_id;
	for (size_t i = 0; i < c->count; i++) {
		struct reconnects_group *g = group_of(r, &c->clients[i]);

		if (g)
			g->reads_replicas = true;
	}
}

/* Moves first_ms back if this client's write may have come before it. */
static void note_first(struct reconnects *r, const struct client_entry *c, int64_t now_ms)
{
	int64_t at_ms = r->paused_ms;

	if (c->idle_s != FACT_UNKNOWN && c->idle_s < (now_ms - at_ms) / 1000)
		at_ms = now_ms - c->idle_s * 1000 - SECONDS_OFF_MS;
	if (at_ms < r->paused_ms)
		at_ms = r->paused_ms;
	if (r->first_ms == 0 || at_ms < r->first_ms)
		r->first_ms = at_ms;
}

void reconnects_record_paused(struct reconnects *r, const struct client_list_reply *c,
			      int64_t now_ms)
{
	r->left_ms = now_ms;
	for (size_t i = 0; i < RECONNECTS_GROUPS; i++)
		r->groups[i].before = r->groups[i].waited = 0;
	for (size_t i = 0; i < c->count; i++) {
		struct reconnects_group *g;

		if (c->clients[i].id == r->own_id)
			continue;
		g = group_of(r, &c->clients[i]);
		if (c->clients[i].wait == CLIENT_BLOCKED_BY_PAUSE)
			note_first(r, &c->clients[i], now_ms);
		if (!g)
			continue;
		g->before++;
		g->waited += c->clients[i].wait == CLIENT_BLOCKED_BY_PAUSE;
	}
}

/* --- at the new master ------------------------------------------------------------------------ */

static void note_look(struct reconnects *r, int64_t newest_id, int64_t now_ms)
{
	if (r->look_count == RECONNECTS_POLLS)
		memmove(&r->looks[0], &r->looks[1], --r->look_count * sizeof(r->looks[0]));
	r->looks[r->look_count].newest_id = newest_id;
	r->looks[r->look_count++].at_ms = now_ms;
}

/* Returns when a client connected: at the first look that showed it or a later connection, or earlier if its age says so,
 * but not before the last look that did not show it. */
static int64_t connected_ms(const struct reconnects *r, const struct client_entry *c,
			    int64_t now_ms)
{
	size_t i = 0;
	int64_t by_age_ms, before_ms;

	while (i + 1 < r->look_count && r->looks[i].newest_id < c->id)
		i++;
	if (c->age_s == FACT_UNKNOWN || c->age_s > (now_ms - r->left_ms) / 1000)
		return r->looks[i].at_ms;
	by_age_ms = now_ms - c->age_s * 1000 + SECONDS_OFF_MS;
	before_ms = i > 0 ? r->looks[i - 1].at_ms : r->left_ms;
	if (by_age_ms >= r->looks[i].at_ms)
		return r->looks[i].at_ms;
	return by_age_ms > before_ms ? by_age_ms : before_ms;
}

/* True for a connection that came after the move, or one that writes: a cluster's clients keep their connections to a
 * replica that becomes master. */
static bool is_new(const struct reconnects *r, const struct client_entry *c, int64_t now_ms)
{
	if (c->writes)
		return true;
	if (r->replica_id != 0)
		return c->id > r->replica_id;
	return c->age_s == FACT_UNKNOWN || c->age_s * 1000 <= now_ms - r->left_ms + SECONDS_OFF_MS;
}

/* Returns the later one of since_ms and the last time that the group was seen at the old master, if that was not after
 * at_ms. */
static int64_t last_sign_ms(const struct reconnects_group *g, int64_t since_ms, int64_t at_ms)
{
	return g->stuck_ms > since_ms && g->stuck_ms <= at_ms ? g->stuck_ms : since_ms;
}

static void come_back(struct reconnects_group *g, int64_t at_ms)
{
	if (g->back == 0)
		g->first_ms = g->burst_ms = at_ms;
	if (at_ms - last_sign_ms(g, g->first_ms, at_ms) > RECONNECTS_WITHIN_MS)
		return;
	g->back++;
	if (at_ms > g->back_ms)
		g->back_ms = at_ms;
	if (at_ms > g->burst_ms &&
	    at_ms - last_sign_ms(g, g->burst_ms, at_ms) <= RECONNECTS_APART_MS)
		g->burst_ms = at_ms;
}

void reconnects_record_new_master(struct reconnects *r, const struct client_list_reply *c,
				  int64_t now_ms)
{
	int64_t before_id = r->look_count > 0 ? r->looks[r->look_count - 1].newest_id : 0;

	note_look(r, c->newest_id, now_ms);
	for (size_t i = 0; i < RECONNECTS_GROUPS; i++)
		r->groups[i].present = 0;
	for (size_t i = 0; i < c->count; i++) {
		const struct client_entry *k = &c->clients[i];
		struct reconnects_group *g = place_of(r, key_of(k));

		/* A client that has just connected may not have sent its name and user yet. */
		if (g->key == 0 || g->waited == 0 || !is_new(r, k, now_ms) ||
		    (k->greets && k->id > before_id))
			continue;
		if (++g->present > g->back && g->back < g->waited)
			come_back(g, connected_ms(r, k, now_ms));
	}
}

/* --- at the old master, afterwards ------------------------------------------------------------ */

static bool wants_to_write(const struct reconnects *r, const struct client_entry *c)
{
	return c->wait == CLIENT_BLOCKED_BY_PAUSE ||
	       (!r->redirects && c->writes && c->idle_s != FACT_UNKNOWN && c->idle_s <= 1);
}

/* True for an exporter or another redoubt, which ask every second and never write. */
static bool only_watches(const struct client_entry *c)
{
	return c->greets && c->idle_s != FACT_UNKNOWN && c->idle_s <= 1;
}

static bool stays(const struct reconnects *r, const struct reconnects_group *g,
		  const struct client_entry *c)
{
	return !r->redirects && g->before > 0 && !g->reads_replicas && !only_watches(c) &&
	       (c->age_s == FACT_UNKNOWN || c->age_s >= STAYS_S);
}

void reconnects_record_old_master(struct reconnects *r, const struct client_list_reply *c,
				  int64_t now_ms)
{
	for (size_t i = 0; i < RECONNECTS_GROUPS; i++)
		r->groups[i].staying = r->groups[i].stuck = 0;
	for (size_t i = 0; i < c->count; i++) {
		const struct client_entry *k = &c->clients[i];
		bool wants = wants_to_write(r, k);
		struct reconnects_group *g = wants ? group_of(r, k) : place_of(r, key_of(k));

		if (!g || g->key == 0)
			continue;
		g->stuck += wants;
		g->staying += wants || stays(r, g, k);
	}
	for (size_t i = 0; i < RECONNECTS_GROUPS; i++) {
		struct reconnects_group *g = &r->groups[i];

		if (g->stuck == 0)
			continue;
		g->stuck_ms = now_ms;
		if (g->waited < g->back + g->stuck)
			g->waited = g->back + g->stuck;
		if (r->first_ms == 0)
			r->first_ms = r->left_ms;
	}
}

/* --- results ---------------------------------------------------------------------------------- */

static bool is_back(const struct reconnects *r, const struct reconnects_group *g, int64_t now_ms)
{
	if (g->stuck > 0 && g->stuck_ms - r->left_ms >= RECONNECTS_SETTLED_MS)
		return true; /* it stays with the old master */
	return g->back >= g->waited ||
	       (g->back > 0 &&
		now_ms - last_sign_ms(g, g->first_ms, now_ms) > RECONNECTS_WITHIN_MS);
}

bool reconnects_is_over(const struct reconnects *r, int64_t now_ms)
{
	if (now_ms - r->left_ms >= RECONNECTS_LIMIT_MS)
		return true;
	for (size_t i = 0; i < RECONNECTS_GROUPS; i++)
		if (!is_back(r, &r->groups[i], now_ms))
			return false;
	return true;
}

/* Returns when the group's wait ended. If its last client left the old master without a new connection, it uses one that
 * was there already. */
static int64_t end_ms(const struct reconnects_group *g)
{
	int64_t back_ms = g->back >= g->waited ? g->back_ms : g->burst_ms;

	return g->back > 0 && g->stuck == 0 && g->stuck_ms > back_ms ? g->stuck_ms : back_ms;
}

const struct reconnects_group *reconnects_last_group(const struct reconnects *r)
{
	const struct reconnects_group *last = NULL;

	for (size_t i = 0; i < RECONNECTS_GROUPS; i++)
		if (end_ms(&r->groups[i]) > (last ? end_ms(last) : 0))
			last = &r->groups[i];
	return last;
}

int64_t reconnects_waited_ms(const struct reconnects *r)
{
	const struct reconnects_group *last = reconnects_last_group(r);

	if (r->left_ms == 0)
		return FACT_UNKNOWN;
	if (r->first_ms == 0)
		return 0;
	return last ? end_ms(last) - r->first_ms : FACT_UNKNOWN;
}

size_t reconnects_missing_of(const struct reconnects_group *g)
{
	return g->back == 0 && g->staying == 0 ? g->waited : 0;
}

size_t reconnects_staying_of(const struct reconnects_group *g)
{
	return g->staying;
}

static size_t count_all(const struct reconnects *r, size_t (*of)(const struct reconnects_group *g))
{
	size_t count = 0;

	for (size_t i = 0; i < RECONNECTS_GROUPS; i++)
		count += of(&r->groups[i]);
	return count;
}

size_t reconnects_missing(const struct reconnects *r)
{
	return count_all(r, reconnects_missing_of);
}

size_t reconnects_staying(const struct reconnects *r)
{
	return count_all(r, reconnects_staying_of);
}
