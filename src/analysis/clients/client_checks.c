/* Finds the problems that a server's clients cause (client_checks.h), one section for each. */
#include "analysis/clients/client_checks.h"

#include <string.h>

#include "analysis/health/health.h"
#include "base/number.h"
#include "base/text.h"
#include "model/acl_users.h"
#include "model/hooks.h"
#include "model/load/commandstats.h"
#include "model/load/load.h"
#include "model/logins.h"
#include "model/store.h"

/* --- a script that blocks a server ------------------------------------------------------------ */

/* The BUSY error names the command that kills the script, and FUNCTION STATS names the function. */

#define LIST_INTERVAL_MS 60000
#define LIST_MAX_AGE_MS  150000 /* maximum age of the client list when the script starts */

enum problem_kind script_problem(const struct node *n)
{
	const struct script *s = node_script(n);

	if (!s || s->kind == SCRIPT_OTHER)
		return PROBLEM_BLOCKED;
	return s->is_unkillable ? PROBLEM_SCRIPT_UNKILLABLE : PROBLEM_SCRIPT_RUNS;
}

/* --- the script's sender ---------------------------------------------------------------------- */

static bool sends_same_script_kind(const struct clients *c, const struct application *a)
{
	size_t count;
	const struct connection *listed = clients_connections(c, a, &count);

	for (size_t i = 0; i < count; i++)
		if (command_is_script(listed[i].command) &&
		    (listed[i].command[0] == 'F') == (c->script.kind == SCRIPT_FUNCTION))
			return true;
	return false;
}

/* A blocked server refuses CLIENT LIST, so this guesses the senders from the previous list. */
size_t script_senders(const struct node *n,
		      const struct application *out[static SCRIPT_SENDERS_MAX])
{
	const struct clients *c = node_clients(n);
	size_t count = 0;

	if (!c || script_problem(n) == PROBLEM_BLOCKED ||
	    n->info_at_ms - c->listed_ms > LIST_MAX_AGE_MS)
		return 0;
	for (size_t i = 0; i < c->application_count; i++) {
		if (!sends_same_script_kind(c, &c->applications[i]))
			continue;
		if (count == SCRIPT_SENDERS_MAX)
			return 0;
		out[count++] = &c->applications[i];
	}
	return count;
}

void script_senders_text(const struct node *n, char *out, size_t size)
{
	const struct application *a[SCRIPT_SENDERS_MAX];
	size_t count = script_senders(n, a);

	out[0] = '\0';
	if (count == 1)
		client_text(a[0]->name, a[0]->user, a[0]->host, out, size);
	else if (count == 2)
		text_format(out, size, "%s or %s", application_short_name(a[0]),
			    application_short_name(a[1]));
}

/* Lists the clients of a server that runs scripts in advance, before a script blocks it. */
enum client_list_need client_list_need_for_scripts(const struct node *n)
{
	const struct clients *c = n->clients;

	if (!c || !n->load || c->scripts_grew_ms <= c->listed_ms ||
	    n->info.connected_clients > CLIENTS_LISTED_MAX ||
	    n->info_at_ms - n->load->first_ms < LOAD_HELD_MS)
		return NEEDS_NO_LIST;
	return c->listed_ms == 0 || n->info_at_ms - c->listed_ms >= LIST_INTERVAL_MS
		   ? NEEDS_LIST_AGAIN
		   : NEEDS_NO_LIST;
}

static void record_script_calls(const struct model *m, struct node *n,
				const struct commands_facts *f)
{
	int64_t calls = 0;

	for (size_t i = 0; i < f->count; i++)
		if (command_is_script(f->items[i].name))
			calls = load_clamp(calls + f->items[i].calls);
	if (calls == 0 || calls == clients_obtain(n)->script_calls)
		return;
	n->clients->script_calls = calls;
	n->clients->scripts_grew_ms = m->now_ms;
}

/* --- the running script ----------------------------------------------------------------------- */

/* For a group's master, +writes-refused names the script. A failover may have come first. */
static void log_replaced_master(struct model *m, const struct node *n)
{
	char script[NAME_BYTES + 16], detail[sizeof(script) + 16];

	if (n->info.role != ROLE_MASTER || node_is_master_of(m, n, model_group(m, n->group_id)))
		return;
	script_text(n, script, sizeof(script));
	text_format(detail, sizeof(detail), "busy with %s", script);
	model_node_event(m, EVENT_STOOD_STILL, n, detail);
}

static void record_busy_error(struct model *m, struct node *n, const char *error_text)
{
	struct script *s = &clients_obtain(n)->script;
	enum script_kind kind = strstr(error_text, "FUNCTION KILL") ? SCRIPT_FUNCTION
				: strstr(error_text, "SCRIPT KILL") ? SCRIPT_EVAL
								    : SCRIPT_OTHER;

	if (s->kind == kind)
		return;
	*s = (struct script){.kind = kind};
	log_replaced_master(m, n);
	m->changed |= TOPIC_HEALTH;
}

static bool is_unkillable(const struct observation *obs)
{
	return obs->question == ASK_ACTION && obs->u.action->stage == ACTION_REFUSED && obs->text &&
	       strncmp(obs->text, "UNKILLABLE", strlen("UNKILLABLE")) == 0;
}

static void script_observe(struct model *m, const struct observation *obs, struct node *n)
{
	struct script *s;

	if (obs->question == ASK_COMMANDS && obs->answer == ANSWER_OK &&
	    model_node_count(m) <= LOAD_MANY_NODES)
		record_script_calls(m, n, obs->u.commands);
	if (obs->question == ASK_INFO && obs->error == ERROR_BUSY)
		record_busy_error(m, n, obs->text ? obs->text : "");
	if (!node_script(n))
		return;
	s = &n->clients->script;
	if (obs->question == ASK_INFO && obs->error != ERROR_BUSY) {
		*s = (struct script){.kind = SCRIPT_NONE};
	} else if (obs->question == ASK_FUNCTION) {
		s->name_requested = true;
		text_format(s->function, sizeof(s->function), "%s",
			    obs->answer == ANSWER_OK ? obs->u.function : "");
	} else if (is_unkillable(obs)) {
		s->is_unkillable = true;
	} else {
		return;
	}
	m->changed |= TOPIC_HEALTH;
}

/* --- connection leaks ------------------------------------------------------------------------- */

/*
 * Detects an application that opens connections and never closes them. A filling pool looks the
 * same at first, so slower growth must last longer, and CLIENT LIST must show that one application
 * leaves its connections unused.
 *
 * A leak is one application with half of all connections, half of them idle, whose number keeps
 * growing. Blocked clients and subscribers are not idle. It ends when half of its connections
 * close, or their number stops growing.
 */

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

static void leak_observe_info(struct model *m, struct node *n)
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

static void leak_observe_client_list(struct model *m, struct node *n)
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

/* --- MONITOR ---------------------------------------------------------------------------------- */

/*
 * Clients that run MONITOR. commandstats count how often it was started; only the list of clients
 * tells whether it still runs.
 */

bool clients_monitors_known(const struct node *n)
{
	const struct clients *c = n->clients;

	if (c && c->monitors.calls > 0)
		return c->monitors.listed_ms != 0 && !c->monitors.is_due;
	return n->load && n->load->commands_ms != 0;
}

enum client_list_need client_list_need_for_monitors(const struct node *n)
{
	const struct monitors *o = n->clients ? &n->clients->monitors : NULL;

	if (!o || (!o->is_due && o->client.count == 0))
		return NEEDS_NO_LIST;
	return o->is_due || n->info.connected_clients < o->clients ? NEEDS_LIST_NOW
								   : NEEDS_LIST_AGAIN;
}

/* Any change to a nonzero count means a new MONITOR, even a decrease after CONFIG RESETSTAT. */
static void record_monitor_calls(struct node *n, int64_t calls)
{
	struct monitors *o;

	if (calls == 0 && !n->clients)
		return;
	o = &clients_obtain(n)->monitors;
	o->is_due |= calls != o->calls && calls > 0;
	o->calls = calls;
}

static void clear_monitors(struct model *m, struct node *n)
{
	if (n->clients->monitors.client.count == 0)
		return;
	n->clients->monitors.client = (struct client_name){0};
	m->changed |= TOPIC_HEALTH;
}

/*
 * CLIENT LIST has no start time for MONITOR, so the time of discovery is used. The client is named
 * only if a single application runs MONITOR.
 */
static void handle_client_list(struct model *m, struct node *n, const struct applications_facts *f)
{
	struct monitors *o = &n->clients->monitors;
	int64_t before = o->client.count, count = 0;
	size_t applications = 0;

	for (; applications < f->application_count; applications++) {
		const struct application *a = &f->applications[applications];

		if (a->kind != CLIENT_MONITOR)
			break;
		count += a->count;
	}
	o->listed_ms = m->now_ms;
	o->clients = n->info.connected_clients;
	if (count == 0) {
		clear_monitors(m, n);
		return;
	}
	o->client = applications == 1 ? client_name_of(f->applications) : (struct client_name){0};
	o->client.count = count < CLIENT_FIGURE_MAX ? count : CLIENT_FIGURE_MAX;
	m->changed |= before != count ? TOPIC_HEALTH : 0;
	if (before == 0)
		o->since_ms = node_said_since(n, m->now_ms);
}

static void monitors_observe(struct model *m, const struct observation *obs, struct node *n)
{
	if (obs->question == ASK_COMMANDS && obs->answer == ANSWER_OK)
		record_monitor_calls(n, obs->u.commands->monitor_calls);
	if (obs->question != ASK_APPLICATIONS || !n->clients || obs->error == ERROR_BUSY)
		return;
	n->clients->monitors.is_due = false;
	if (obs->answer == ANSWER_OK) {
		handle_client_list(m, n, obs->u.applications);
		return;
	}
	n->clients->monitors.listed_ms = 0;
	clear_monitors(m, n);
}

/* --- unread replies --------------------------------------------------------------------------- */

/*
 * Client buffers are reported from this share of maxmemory, because the server evicts keys to make
 * room for them (evict.c:getMaxmemoryState).
 */
#define BUFFERS_PERCENT 25
/* A client that reads its replies has smaller buffers than this. */
#define BUFFER_PER_CLIENT (64 << 10)
#define BUFFERS_MIN       (4 << 20)
/* The minimum buffer size to report if maxmemory is not set, so that no keys are evicted. */
#define BUFFERS_UNLIMITED (512 << 20)
/*
 * Buffers of this size are reported regardless of their share of memory, if they persist for longer
 * than sending a large reply takes.
 */
#define UNREAD_BYTES         100000000
#define UNREAD_MS            2500
#define UNREAD_AT_STARTUP_MS 800 /* shorter, because --once polls only twice */
#define USERS_LIST_MS        60000

static int64_t memory_of(const struct info_facts *f)
{
	return f->maxmemory_bytes > 0 ? f->maxmemory_bytes : f->used_memory_bytes;
}

static bool exceeds_usual(const struct info_facts *f)
{
	return memory_of(f) > 0 && f->client_buffers_bytes > 0 &&
	       f->client_buffers_bytes / BUFFER_PER_CLIENT >= f->connected_clients;
}

static bool buffers_exceed_percent(const struct info_facts *f)
{
	return f->client_buffers_bytes >= memory_of(f) / 100 * BUFFERS_PERCENT &&
	       f->client_buffers_bytes >=
		   (f->maxmemory_bytes > 0 ? BUFFERS_MIN : BUFFERS_UNLIMITED);
}

/* used_memory must have grown too: Valkey 9 also counts zero-copy replies, which use no memory. */
static bool buffers_exceed_bytes(const struct node *n)
{
	const struct info_facts *f = &n->info;

	return n->clients && f->client_buffers_bytes >= UNREAD_BYTES &&
	       f->used_memory_bytes >=
		   n->clients->unread.memory_before_bytes + f->client_buffers_bytes / 2;
}

/* mem_clients_normal includes the stream that a replica has received, but not yet applied. */
static bool lag_explains_buffers(const struct node *n)
{
	return n->info.master_link_up == 1 && n->lag_meter.known &&
	       n->lag_meter.bytes >= n->info.client_buffers_bytes / 2;
}

static bool has_unread(const struct node *n)
{
	return exceeds_usual(&n->info) && !lag_explains_buffers(n) &&
	       (buffers_exceed_percent(&n->info) || buffers_exceed_bytes(n));
}

static bool unread_persists(const struct node *n)
{
	int64_t since_ms = n->clients ? n->clients->unread.since_ms : 0;

	return since_ms != 0 &&
	       n->info_at_ms - since_ms >=
		   (node_said_since(n, since_ms) != 0 ? UNREAD_MS : UNREAD_AT_STARTUP_MS);
}

int node_buffers_percent(const struct node *n)
{
	const struct info_facts *f = &n->info;
	double percent;

	if (!has_unread(n) || (!buffers_exceed_percent(f) && !unread_persists(n)))
		return 0;
	percent = (double)f->client_buffers_bytes * 100 / (double)memory_of(f);
	return percent >= 100 ? 100 : percent < 1 ? 1 : (int)percent;
}

bool client_checks_need_second_poll(const struct node *n)
{
	return node_answers(n) && has_unread(n) && node_buffers_percent(n) == 0;
}

static void update_unread(struct model *m, struct node *n)
{
	struct unread_answers *u = &n->clients->unread;

	if (u->since_ms != 0)
		m->changed |= TOPIC_HEALTH;
	if (!has_unread(n))
		u->since_ms = 0;
	else if (u->since_ms == 0)
		u->since_ms = m->now_ms;
}

/* --- users that a replica lacks --------------------------------------------------------------- */

/* The master's CLIENT LIST shows whether any client uses an ACL user that a replica lacks, or
 * has with other rules. */
enum client_list_need client_list_need_for_users(const struct model *m, const struct node *n)
{
	const struct clients *c = node_clients(n);
	bool is_current = c && c->total == n->info.connected_clients &&
			  n->info_at_ms - c->listed_ms < USERS_LIST_MS;

	if (server_last_role(n) != ROLE_MASTER || is_current || !acl_users_need_poll(m, n) ||
	    !(acl_users_differ(m, n) || logins_rules_differ(m, n)))
		return NEEDS_NO_LIST;
	return NEEDS_LIST_AGAIN;
}

/* --- entry points ----------------------------------------------------------------------------- */

void client_checks_find_problems(const struct node *n, struct problems *list)
{
	const struct clients *c = n->clients;
	struct problem *p;

	if (node_buffers_percent(n) > 0) {
		p = problem_add(list, PROBLEM_BUFFERS, n,
				c ? node_said_since(n, c->unread.since_ms) : 0);
		p->count = node_buffers_percent(n);
		p->what = FAULT_READS_NOT;
	}
	if (c && c->leak.since_ms != 0)
		problem_add(list, PROBLEM_LEAK, n, node_said_since(n, c->leak.since_ms))->count =
		    c->leak.client.count;
	if (c && c->monitors.client.count > 0)
		problem_add(list, PROBLEM_MONITORED, n, c->monitors.since_ms)->count =
		    c->monitors.client.count;
}

static void handle_info(struct model *m, struct node *n)
{
	/* The server has restarted, so the stored client state is obsolete. */
	if (n->clients && strcmp(n->clients->run_id, n->run_id) != 0 && n->clients->run_id[0]) {
		clients_free(n->clients);
		n->clients = NULL;
	}
	if (n->clients || has_unread(n)) {
		memcpy(clients_obtain(n)->run_id, n->run_id, sizeof(n->run_id));
		update_unread(m, n);
	}
	leak_observe_info(m, n);
}

void client_checks_observe(struct model *m, const struct observation *obs)
{
	enum question q = obs->question;
	struct node *n;

	if (q != ASK_INFO && q != ASK_COMMANDS && q != ASK_APPLICATIONS && q != ASK_FUNCTION &&
	    q != ASK_ACTION)
		return;
	n = node_get(m, obs->node_id);
	if (!n || n->is_sentinel || n->leads_to != 0 || obs->answer > ANSWER_MALFORMED)
		return;
	if (q == ASK_INFO && obs->answer == ANSWER_OK && n->info_at_ms == m->now_ms)
		handle_info(m, n);
	if (q == ASK_APPLICATIONS && !obs->arg && n->clients)
		leak_observe_client_list(m, n);
	monitors_observe(m, obs, n);
	script_observe(m, obs, n);
}
