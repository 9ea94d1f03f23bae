#include "actions/switchover/reconnects.h"

#include <stdio.h>
#include <string.h>

#include "base/hash.h"
#include "base/text.h"
#include "base/units.h"

#define GROUPS_MAX (RECONNECTS_GROUPS / 4 * 3)
/*
 * Largest error of `age` and `idle` in CLIENT LIST: they are whole seconds, and the server's cached
 * clock lags.
 */
#define AGE_ERROR_MS 1100
/* A younger connection may only be querying the server's role, and does not count as staying. */
#define STAYING_AGE_S 2

#define CLAUSE_BYTES 120 /* room for a list of clients in the final message */
#define OTHERS_BYTES 24  /* room for " and 12345 others" */

/* --- groups ----------------------------------------------------------------------------------- */

static uint64_t key_of(const struct client_entry *c)
{
	uint64_t h = hash_field(HASH_INIT, c->host);

	h = hash_field(hash_field(hash_field(h, c->user), c->name), c->library);
	return h ? h : 1;
}

/* Returns the hash table slot of the group with this key, or the free slot for inserting it. */
static struct reconnects_group *find_slot(struct reconnects *r, uint64_t key)
{
	size_t i = key % RECONNECTS_GROUPS;

	while (r->groups[i].key != 0 && r->groups[i].key != key)
		i = (i + 1) % RECONNECTS_GROUPS;
	return &r->groups[i];
}

static void format_label(struct reconnects_group *g, const struct client_entry *c)
{
	const char *name = c->name[0] || strcmp(c->user, "default") == 0 ? c->name : c->user;

	text_format(g->label, sizeof(g->label), "%s%s%s%s%s%s", c->host, name[0] ? " " : "", name,
		    c->library[0] ? " (" : "", c->library, c->library[0] ? ")" : "");
}

/* Returns the client's group, which is added if it is new. NULL: there is no room for it. */
static struct reconnects_group *group_of(struct reconnects *r, const struct client_entry *c)
{
	uint64_t key = key_of(c);
	struct reconnects_group *g = find_slot(r, key);

	if (g->key == key)
		return g;
	if (r->group_count == GROUPS_MAX) {
		r->left_out++;
		return NULL;
	}
	r->group_count++;
	g->key = key;
	format_label(g, c);
	return g;
}

/* True for an exporter or another redoubt: they poll every second and never write. */
static bool is_monitoring_tool(const struct client_entry *c)
{
	return c->is_in_handshake && c->idle_s != FACT_UNKNOWN && c->idle_s <= 1;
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

/*
 * Estimates when this client's write was blocked, and keeps the earliest such time in r->first_ms.
 */
static void record_first_write(struct reconnects *r, const struct client_entry *c, int64_t now_ms)
{
	int64_t at_ms = r->paused_ms;
	bool may_be_retry = r->had_writes && c->age_s <= (now_ms - at_ms + AGE_ERROR_MS) / 1000;

	if (!may_be_retry && c->idle_s != FACT_UNKNOWN && c->idle_s < (now_ms - at_ms) / 1000)
		at_ms = now_ms - c->idle_s * 1000 - AGE_ERROR_MS;
	if (at_ms < r->paused_ms)
		at_ms = r->paused_ms;
	if (r->first_ms == 0 || at_ms < r->first_ms)
		r->first_ms = at_ms;
}

void reconnects_record_paused(struct reconnects *r, const struct client_list_reply *c,
			      int64_t now_ms)
{
	r->left_ms = now_ms;
	r->applications = c->left_out;
	for (size_t i = 0; i < RECONNECTS_GROUPS; i++)
		r->groups[i].before = r->groups[i].waited = 0;
	for (size_t i = 0; i < c->count; i++) {
		struct reconnects_group *g;

		if (c->clients[i].id == r->own_id)
			continue;
		r->applications += !is_monitoring_tool(&c->clients[i]);
		g = group_of(r, &c->clients[i]);
		if (c->clients[i].wait == CLIENT_BLOCKED_BY_PAUSE)
			record_first_write(r, &c->clients[i], now_ms);
		if (!g)
			continue;
		g->before++;
		g->waited += c->clients[i].wait == CLIENT_BLOCKED_BY_PAUSE;
	}
}

/* --- at the new master ------------------------------------------------------------------------ */

static void record_poll(struct reconnects *r, int64_t newest_id, int64_t now_ms)
{
	if (r->poll_count == RECONNECTS_POLLS)
		memmove(&r->polls[0], &r->polls[1], --r->poll_count * sizeof(r->polls[0]));
	r->polls[r->poll_count].newest_id = newest_id;
	r->polls[r->poll_count++].at_ms = now_ms;
}

/* Returns the index of the first poll that reached the client's id. */
static size_t first_poll_with(const struct reconnects *r, const struct client_entry *c)
{
	size_t i = 0;

	while (i + 1 < r->poll_count && r->polls[i].newest_id < c->id)
		i++;
	return i;
}

/*
 * True if the connection was opened after the switchover, or writes. Cluster clients reuse their
 * existing connections to the promoted replica.
 */
static bool is_new(const struct reconnects *r, const struct client_entry *c, int64_t now_ms)
{
	if (c->writes)
		return true;
	if (r->replica_id != 0)
		return c->id > r->replica_id;
	return c->age_s == FACT_UNKNOWN || c->age_s * 1000 <= now_ms - r->left_ms + AGE_ERROR_MS;
}

/*
 * Returns when the group last tried to write to the old master, if that was between since_ms and
 * at_ms. Otherwise returns since_ms.
 */
static int64_t last_seen_ms(const struct reconnects_group *g, int64_t since_ms, int64_t at_ms)
{
	return g->stuck_ms > since_ms && g->stuck_ms <= at_ms ? g->stuck_ms : since_ms;
}

static void record_reconnect(const struct reconnects *r, struct reconnects_group *g, size_t poll)
{
	int64_t at_ms = r->polls[poll].at_ms;
	int64_t start_ms = r->closed_ms != 0 ? r->closed_ms : r->left_ms;
	int64_t error_ms = at_ms - (poll > 0 ? r->polls[poll - 1].at_ms : start_ms);

	if (g->reconnected == 0)
		g->first_ms = g->burst_ms = at_ms;
	if (at_ms - last_seen_ms(g, g->first_ms, at_ms) > RECONNECTS_WITHIN_MS)
		return;
	g->reconnected++;
	if (at_ms > g->reconnected_ms) {
		g->reconnected_ms = at_ms;
		g->error_ms = error_ms;
	}
	if (at_ms > g->burst_ms &&
	    at_ms - last_seen_ms(g, g->burst_ms, at_ms) <= RECONNECTS_APART_MS)
		g->burst_ms = at_ms;
	if (at_ms == g->burst_ms)
		g->burst_error_ms = error_ms;
}

void reconnects_record_new_master(struct reconnects *r, const struct client_list_reply *c,
				  int64_t now_ms)
{
	int64_t before_id = r->poll_count > 0 ? r->polls[r->poll_count - 1].newest_id : 0;

	record_poll(r, c->newest_id, now_ms);
	for (size_t i = 0; i < RECONNECTS_GROUPS; i++)
		r->groups[i].present = 0;
	for (size_t i = 0; i < c->count; i++) {
		const struct client_entry *k = &c->clients[i];
		struct reconnects_group *g = find_slot(r, key_of(k));

		/* A client that has just connected may not have sent its name and user yet. */
		if (g->key == 0 || g->waited == 0 || !is_new(r, k, now_ms) ||
		    (k->is_in_handshake && k->id > before_id))
			continue;
		if (++g->present > g->reconnected && g->reconnected < g->waited)
			record_reconnect(r, g, first_poll_with(r, k));
	}
}

/* --- at the old master, afterwards ------------------------------------------------------------ */

static bool wants_to_write(const struct reconnects *r, const struct client_entry *c)
{
	return c->wait == CLIENT_BLOCKED_BY_PAUSE ||
	       (!r->redirects && c->writes && c->idle_s != FACT_UNKNOWN && c->idle_s <= 1);
}

static bool stays(const struct reconnects *r, const struct reconnects_group *g,
		  const struct client_entry *c)
{
	return !r->redirects && g->before > 0 && !g->reads_replicas && !is_monitoring_tool(c) &&
	       (c->age_s == FACT_UNKNOWN || c->age_s >= STAYING_AGE_S);
}

void reconnects_record_old_master(struct reconnects *r, const struct client_list_reply *c,
				  int64_t now_ms)
{
	for (size_t i = 0; i < RECONNECTS_GROUPS; i++)
		r->groups[i].staying = r->groups[i].stuck = 0;
	for (size_t i = 0; i < c->count; i++) {
		const struct client_entry *k = &c->clients[i];
		bool wants = wants_to_write(r, k);
		struct reconnects_group *g = wants ? group_of(r, k) : find_slot(r, key_of(k));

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
		if (g->waited < g->reconnected + g->stuck)
			g->waited = g->reconnected + g->stuck;
		if (r->first_ms == 0)
			r->first_ms = r->left_ms;
	}
}

/* --- results ---------------------------------------------------------------------------------- */

static bool is_group_settled(const struct reconnects *r, const struct reconnects_group *g,
			     int64_t now_ms)
{
	if (g->stuck > 0 && g->stuck_ms - r->left_ms >= RECONNECTS_SETTLED_MS)
		return true; /* the group is stuck on the old master */
	return g->reconnected >= g->waited ||
	       (g->reconnected > 0 &&
		now_ms - last_seen_ms(g, g->first_ms, now_ms) > RECONNECTS_WITHIN_MS);
}

bool reconnects_may_return(const struct reconnects *r)
{
	return !r->redirects && (r->applications > 0 || r->had_writes);
}

bool reconnects_is_over(const struct reconnects *r, int64_t now_ms)
{
	if (now_ms - r->left_ms >= RECONNECTS_LIMIT_MS)
		return true;
	for (size_t i = 0; i < RECONNECTS_GROUPS; i++)
		if (!is_group_settled(r, &r->groups[i], now_ms))
			return false;
	return true;
}

/*
 * Returns when the group's wait ended. A client that left the old master after the last reconnect
 * is assumed to reuse a pooled connection.
 */
static int64_t end_ms(const struct reconnects_group *g)
{
	int64_t reconnected_ms = g->reconnected >= g->waited ? g->reconnected_ms : g->burst_ms;

	return g->reconnected > 0 && g->stuck == 0 && g->stuck_ms > reconnected_ms ? g->stuck_ms
										   : reconnected_ms;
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
	/* An early list misses the writes that arrived later in the pause. */
	if (r->first_ms == 0)
		return r->had_writes || r->closed_ms - r->left_ms > RECONNECTS_ERROR_MS
			   ? FACT_UNKNOWN
			   : 0;
	if (!last || (last->reconnected >= last->waited ? last->error_ms : last->burst_error_ms) >
			 RECONNECTS_ERROR_MS)
		return FACT_UNKNOWN;
	return end_ms(last) - r->first_ms;
}

static size_t reconnects_missing_of(const struct reconnects_group *g)
{
	return g->reconnected == 0 && g->staying == 0 ? g->waited : 0;
}

static size_t reconnects_staying_of(const struct reconnects_group *g)
{
	return g->staying;
}

static size_t count_all(const struct reconnects *r,
			size_t (*count_in)(const struct reconnects_group *g))
{
	size_t count = 0;

	for (size_t i = 0; i < RECONNECTS_GROUPS; i++)
		count += count_in(&r->groups[i]);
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

/* --- text ------------------------------------------------------------------------------------- */

typedef size_t count_fn(const struct reconnects_group *g);

/* Puts larger groups first, then sorts them by name. */
static bool comes_before(count_fn *count_in, const struct reconnects_group *a,
			 const struct reconnects_group *b)
{
	int names = strcmp(a->label, b->label);

	if (count_in(a) != count_in(b))
		return count_in(a) > count_in(b);
	return names != 0 ? names < 0 : a < b;
}

/* Returns the group that comes after `last`; NULL as `last`: the first one. */
static const struct reconnects_group *next_group(const struct reconnects *r, count_fn *count_in,
						 const struct reconnects_group *last)
{
	const struct reconnects_group *next = NULL;

	for (size_t i = 0; i < RECONNECTS_GROUPS; i++) {
		const struct reconnects_group *g = &r->groups[i];

		if (count_in(g) > 0 && (!last || comes_before(count_in, last, g)) &&
		    (!next || comes_before(count_in, g, next)))
			next = g;
	}
	return next;
}

/*
 * Writes "10.0.0.9 web (jedis) x2, 10.0.0.7 job and 3 others", with as many names as there is room
 * for.
 */
static void format_groups(const struct reconnects *r, count_fn *count_in, size_t all, char *out,
			  size_t size)
{
	const struct reconnects_group *g = NULL;
	size_t len = 0, listed = 0;

	out[0] = '\0';
	while ((g = next_group(r, count_in, g)) != NULL) {
		char entry[sizeof(g->label) + 16], times[16] = "";

		if (count_in(g) > 1)
			snprintf(times, sizeof(times), " x%zu", count_in(g));
		text_format(entry, sizeof(entry), "%s%s%s", listed ? ", " : "", g->label, times);
		if (len + strlen(entry) + OTHERS_BYTES >= size)
			break;
		memcpy(out + len, entry, strlen(entry) + 1);
		len += strlen(entry);
		listed += count_in(g);
	}
	if (listed > 0 && listed < all)
		snprintf(out + len, size - len, " and %zu others", all - listed);
}

static void format_wait(const struct reconnects *r, char *out, size_t size)
{
	int64_t waited_ms = reconnects_waited_ms(r);
	char took[UNITS_BYTES];

	out[0] = '\0';
	if (waited_ms == 0)
		text_format(out, size, "no write had to wait");
	else if (waited_ms != FACT_UNKNOWN)
		text_format(out, size, "writes waited %s", units_duration(waited_ms, took));
}

/*
 * Writes "2 clients are still connected to 6379: ...", or "" if there are none. `explain` adds that
 * the server refuses their writes.
 */
static void format_staying(const struct reconnects *r, const char *old, bool explain, char *out,
			   size_t size)
{
	size_t count = reconnects_staying(r), len;

	out[0] = '\0';
	if (count == 0)
		return;
	text_format(out, size, "%zu client%s still connected to %s%s%s: ", count,
		    count == 1 ? " is" : "s are", old, explain ? ", which refuses " : "",
		    !explain     ? ""
		    : count == 1 ? "its writes"
				 : "their writes");
	len = strlen(out);
	format_groups(r, reconnects_staying_of, count, out + len, size - len);
}

static void format_missing(const struct reconnects *r, char *out, size_t size)
{
	size_t count = reconnects_missing(r), len;

	out[0] = '\0';
	if (count == 0)
		return;
	text_format(out, size, "%zu client%s not reconnected: ", count,
		    count == 1 ? " has" : "s have");
	len = strlen(out);
	format_groups(r, reconnects_missing_of, count, out + len, size - len);
}

static void append(char *out, size_t size, const char *text)
{
	if (text[0] != '\0')
		text_append(out, size, "%s%s", out[0] ? "; " : "", text);
}

void reconnects_format(const struct reconnects *r, const char *old, char *out, size_t size)
{
	char text[WITH_ADDRESSES(1, CLAUSE_BYTES)];

	format_wait(r, out, size);
	format_staying(r, old, false, text, CLAUSE_BYTES + strnlen(old, ENDPOINT_TEXT_BYTES));
	append(out, size, text);
	format_missing(r, text, CLAUSE_BYTES);
	append(out, size, text);
}

void reconnects_format_staying(const struct reconnects *r, const char *old, char *out, size_t size)
{
	format_staying(r, old, false, out, size);
}

void reconnects_describe(const struct reconnects *r, const char *old, struct sheet *s)
{
	const struct reconnects_group *last = reconnects_last_group(r);
	char text[sizeof(s->lines[0].text)];

	format_wait(r, text, sizeof(text));
	if (text[0] != '\0')
		sheet_line_add(s, HEALTH_OK, "clients", "%s%s%s", text,
			       last ? ", the last to reconnect was " : "", last ? last->label : "");
	format_staying(r, old, true, text, sizeof(text));
	if (text[0] != '\0')
		sheet_line_add(s, HEALTH_WARNING, "clients", "%s", text);
	format_missing(r, text, sizeof(text));
	if (text[0] != '\0')
		sheet_line_add(s, HEALTH_WARNING, "clients", "%s", text);
}
