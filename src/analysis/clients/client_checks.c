#include "analysis/clients/client_checks.h"

#include <string.h>

#include "analysis/health/health.h"
#include "model/logins.h"
#include "model/acl_users.h"
#include "model/hooks.h"
#include "model/store.h"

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

/* --- unread replies --------------------------------------------------------------------------- */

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

static bool has_unread(const struct node *n)
{
	return exceeds_usual(&n->info) &&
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
