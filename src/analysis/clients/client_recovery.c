#include "analysis/clients/client_recovery.h"

#include <string.h>

#include "base/text.h"
#include "model/failover/group_failover.h"
#include "model/acl_users.h"
#include "model/connect_probe.h"
#include "model/store.h"
#include "model/probe/probe.h"

/* Libraries wait longer after each failed try. Celery's pauses grow to 32 s (kombu/connection.py:ensure_connection). */
#define RETRY_LEAST_MS 10000
#define RETRY_MOST_MS  32000
/* A library can hang for good after a failover, until a health check restarts its program. Pools that fill only as needed look the
 * same, so missing clients are not waited for any longer than this. */
#define MISSING_MS 120000
/* Linux gives up a connection whose other end has vanished after about this time (tcp_retries2). */
#define DOUBT_MS 930000
/* Our own connection is closed now and then, and a first look has no master yet. Neither lasts this long. */
#define BLIP_MS 1000
/* Clients write steadily if so many looks found new writes, with no longer pause between them. */
#define STEADY_LOOKS  3
#define STEADY_GAP_MS 5000
/* Writes that went on for so many looks are missed even if as many clients are connected: those may only read. */
#define LASTING_LOOKS 30
/* Clients that leave after writes in so many looks may have lost their way, or be done. That is said for so long. */
#define QUIET_LOOKS 10
#define QUIET_MS    300000
/* A client that looks for the master gets one or two errors at a replica. */
#define REFUSED_LEAST 3

/* --- counting ------------------------------------------------------------------------------------- */

static bool is_lost(const struct node *n)
{
	return n && n->info_at_ms != 0 && n->link.lost_ms != 0 && n->link.state != LINK_AUTH_ERROR;
}

/* True if its connections were never closed: a client without a time-out waits there. */
static bool hangs(const struct node *n)
{
	return is_lost(n) && n->link.cause != LINK_CAUSE_REFUSED &&
	       (n->link.fell_silent || n->link.state == LINK_SILENT);
}

static int64_t smaller(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

/* Counts the Sentinels that are connected to the master. Those that redoubt does not ask are judged by their peers. */
static int64_t count_sentinels(const struct model *m, const struct group *g)
{
	int64_t count = 0;

	for (size_t i = 0; i < g->view_count; i++) {
		const struct node *sentinel = model_node(m, g->views[i].sentinel_id);

		count += !is_lost(sentinel) || hangs(sentinel);
	}
	for (size_t i = 0; i < g->peer_count; i++)
		count += !(g->peers[i].facts.flags & (SFLAG_S_DOWN | SFLAG_DISCONNECTED)) &&
			 !group_view(g, g->peers[i].node_id);
	return count;
}

/* Leaves out the connections of redoubt and its probe, and the two of each Sentinel. */
static int64_t count_clients(const struct model *m, const struct group *g,
			     const struct node *master)
{
	int64_t count =
	    master->info.connected_clients - (probe_of(g) ? 2 : 1) - 2 * count_sentinels(m, g);

	return count > 0 ? smaller(count, COMEBACK_CLIENTS_MAX) : 0;
}

/* A connection counts once two looks have found it, since redis-cli comes and goes; at the first look at a master all do. */
static void note_clients(struct comeback *c, int64_t count)
{
	bool is_first = c->last_count == COMEBACK_UNCOUNTED;
	int64_t steady = is_first ? count : smaller(count, c->last_count);

	c->earlier_clients = is_first ? steady : c->clients;
	c->clients = steady;
	c->last_count = count;
}

/* A save sets the count of changes back. */
static void note_writes(struct group *g, int64_t changes, int64_t now_ms)
{
	struct comeback *c = &g->comeback;
	int64_t own = probe_of(g) ? (now_ms - c->counted_ms) / PROBE_EVERY_MS + 2 : 0;
	bool is_new_second = now_ms / 1000 != c->written_ms / 1000; /* looks may come faster */
	bool wrote =
	    c->changes >= 0 && (changes >= c->changes ? changes - c->changes : changes) > own;

	if (c->written_ms != c->counted_ms && now_ms - c->written_ms > STEADY_GAP_MS)
		c->writing_looks = 0;
	c->changes = changes;
	if (!wrote)
		return;
	c->written_ms = now_ms;
	c->writing_looks = smaller(c->writing_looks + is_new_second, LASTING_LOOKS);
	c->writers = c->writing_looks < QUIET_LOOKS    ? 0
		     : c->clients > c->earlier_clients ? c->clients
						       : c->earlier_clients;
}

static void count(const struct model *m, struct group *g, const struct node *master)
{
	struct comeback *c = &g->comeback;

	if (!master || !node_answers(master) || master->info_at_ms == c->counted_ms ||
	    master->info.role != ROLE_MASTER || master->info.loading == 1 ||
	    master->info.connected_clients == FACT_UNKNOWN)
		return;
	note_clients(c, count_clients(m, g, master));
	note_writes(g, master->info.rdb_changes_since_last_save, master->info_at_ms);
	/* A master that refuses writes at the first look still has its clients. */
	if (c->counted_ms == 0 && c->is_out)
		c->before = c->clients;
	c->counted_ms = master->info_at_ms;
	c->has_password = server_has_password(master);
	c->has_events = master->config[CONFIG_NOTIFIES] == 1;
}

bool client_recovery_has_writes(const struct group *g, int64_t since_ms, int64_t now_ms)
{
	const struct comeback *c = &g->comeback;

	return c->writing_looks >= STEADY_LOOKS && c->written_ms > since_ms &&
	       (c->written_ms == c->counted_ms || now_ms - c->written_ms <= STEADY_GAP_MS);
}

/* --- the verdict ---------------------------------------------------------------------------------- */

static bool some_are_missing(const struct comeback *c)
{
	return c->clients < c->before;
}

/* Returns how long libraries may sleep after this outage. */
static int64_t retry_ms(const struct comeback *c)
{
	return smaller(RETRY_LEAST_MS + (c->ended_ms - c->began_ms) / 2, RETRY_MOST_MS);
}

static bool may_sleep(const struct comeback *c, int64_t now_ms)
{
	bool was_just_freed =
	    !c->is_held && c->held_ms != 0 && now_ms - c->held_ms <= RETRY_LEAST_MS;

	return was_just_freed || now_ms - c->ended_ms <= retry_ms(c);
}

static bool may_still_come(const struct comeback *c, int64_t now_ms)
{
	return some_are_missing(c) && (c->is_held || now_ms - c->ended_ms <= MISSING_MS);
}

static bool had_outage(const struct comeback *c, int64_t now_ms)
{
	bool is_first_look = c->before == COMEBACK_UNCOUNTED && c->ended_ms - c->began_ms < BLIP_MS;

	return c->ended_ms != 0 && c->before != 0 && now_ms - c->ended_ms <= DOUBT_MS &&
	       !is_first_look;
}

bool client_recovery_had_outage(const struct group *g, int64_t now_ms)
{
	return had_outage(&g->comeback, now_ms);
}

static enum client_recovery_state state_of(const struct comeback *c, int64_t now_ms)
{
	if (!had_outage(c, now_ms))
		return CLIENT_RECOVERY_DONE;
	if (may_sleep(c, now_ms) || may_still_come(c, now_ms))
		return CLIENT_RECOVERY_PENDING;
	return c->is_held ? CLIENT_RECOVERY_IN_DOUBT : CLIENT_RECOVERY_DONE;
}

static bool gave_clients_errors(const struct node *n)
{
	for (size_t i = 0; i < n->error_run_count; i++) {
		const struct error_run *r = &n->error_runs[i];

		if (r->said || (r->fault == FAULT_WRITES_TO_REPLICA && r->count >= REFUSED_LEAST))
			return true;
	}
	return false;
}

static bool is_quiet(const struct group *g, int64_t now_ms)
{
	const struct comeback *c = &g->comeback;

	return c->clients < c->writers && c->written_ms > c->ended_ms &&
	       c->counted_ms > c->written_ms && now_ms - c->written_ms <= QUIET_MS;
}

/* True if a server is down that clients may still use: an old master, or one that gave them errors until it went down. */
static bool lost_a_used_server(const struct model *m, const struct group *g, int64_t now_ms)
{
	const struct comeback *c = &g->comeback;

	if (had_outage(c, now_ms) && is_lost(model_node(m, c->left_id)))
		return true;
	for (size_t i = 0; i < g->member_count; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);

		if (is_lost(n) && now_ms - n->link.lost_ms <= DOUBT_MS &&
		    (gave_clients_errors(n) || (c->before > 0 && n->info.role == ROLE_MASTER)))
			return true;
	}
	return false;
}

/* A client that connects asks a Sentinel for the master first. redis-py takes none that is called down
 * (redis/sentinel.py:check_master_state). */
static bool cannot_be_found(const struct model *m, const struct group *g)
{
	size_t refusing = group_master_is_named(m, g) ? group_sdown_count(m, g) : 0;

	return g->view_count > 0 && group_sentinels_reachable(m, g) <= refusing;
}

static bool has_just_lost_a_sentinel(const struct model *m, const struct group *g)
{
	for (size_t i = 0; i < g->view_count; i++) {
		const struct node *n = model_node(m, g->views[i].sentinel_id);

		if (n && n->link.state != LINK_UP &&
		    (n->link.lost_ms == 0 || m->now_ms - n->link.lost_ms < BLIP_MS))
			return true;
	}
	return false;
}

/* A cluster's clients follow their keys to another master. */
static bool has_moved_on(const struct deployment *d, int64_t now_ms)
{
	for (size_t i = 0; d->kind == KIND_CLUSTER && i < d->group_count; i++)
		if (d->groups[i]->comeback.written_ms == d->groups[i]->comeback.counted_ms &&
		    client_recovery_has_writes(d->groups[i], 0, now_ms))
			return true;
	return false;
}

static enum client_recovery_state judge(const struct model *m, const struct group *g,
					bool may_be_quiet, int64_t now_ms)
{
	enum client_recovery_state state = state_of(&g->comeback, now_ms);

	if (cannot_be_found(m, g))
		return CLIENT_RECOVERY_IN_DOUBT;
	if (state != CLIENT_RECOVERY_PENDING && may_be_quiet && is_quiet(g, now_ms))
		return CLIENT_RECOVERY_QUIET;
	return state == CLIENT_RECOVERY_DONE && lost_a_used_server(m, g, now_ms)
		   ? CLIENT_RECOVERY_IN_DOUBT
		   : state;
}

void client_recovery_of(const struct model *m, const struct deployment *d, const struct group *only,
			int64_t now_ms, struct client_recovery *out)
{
	bool may_be_quiet = !has_moved_on(d, now_ms);

	*out = (struct client_recovery){.state = CLIENT_RECOVERY_DONE};
	for (size_t i = 0; i < d->group_count; i++) {
		const struct comeback *c = &d->groups[i]->comeback;
		enum client_recovery_state state =
		    only && d->groups[i] != only ? CLIENT_RECOVERY_DONE
						 : judge(m, d->groups[i], may_be_quiet, now_ms);
		int64_t before = state == CLIENT_RECOVERY_QUIET ? c->writers : c->before;

		if (state > out->state)
			*out = (struct client_recovery){.state = state};
		if (state < out->state || state < CLIENT_RECOVERY_QUIET ||
		    before == COMEBACK_UNCOUNTED)
			continue;
		out->back += smaller(c->clients, before);
		out->before += before;
		out->written_ms = c->written_ms > out->written_ms ? c->written_ms : out->written_ms;
	}
	if (out->back == out->before)
		out->back = out->before = FACT_UNKNOWN;
}

/* --- outages -------------------------------------------------------------------------------------- */

/* An outage that comes while clients still retry belongs to the earlier one. */
static void note_outage(struct group *g, int64_t now_ms)
{
	struct comeback *c = &g->comeback;
	bool goes_on = c->is_out || c->awaits_write ||
		       (state_of(c, now_ms) == CLIENT_RECOVERY_PENDING &&
			(c->is_held || now_ms - c->ended_ms <= RETRY_MOST_MS));
	int64_t clients = c->clients > c->earlier_clients ? c->clients : c->earlier_clients;
	/* Writes that had paused may have been over. */
	int64_t looks = c->written_ms == c->counted_ms ? c->writing_looks
						       : smaller(c->writing_looks, STEADY_LOOKS);

	if (!goes_on) {
		c->before = c->counted_ms != 0 ? clients : COMEBACK_UNCOUNTED;
		c->had_password = c->has_password;
		c->had_events = c->has_events;
		c->looks_before = 0;
		c->left_id = 0;
	}
	if (!c->is_out && (!goes_on || now_ms - c->ended_ms > RETRY_MOST_MS))
		c->began_ms = now_ms;
	if (!c->is_out && looks > c->looks_before)
		c->looks_before = looks;
	c->awaits_write = c->before > 0 && c->looks_before >= STEADY_LOOKS;
	c->has_failed = false;
	c->ended_ms = now_ms;
}

/* Decides once, when the clients have had their time. A few writes that end with an outage may be a job that was done. */
static void await_write(struct comeback *c, int64_t now_ms)
{
	bool is_due = !c->has_failed && c->counted_ms - c->ended_ms > RETRY_MOST_MS;

	if (c->written_ms > c->ended_ms || now_ms - c->ended_ms > DOUBT_MS)
		c->awaits_write = c->has_failed = false;
	else if (c->awaits_write && is_due)
		c->awaits_write = c->has_failed =
		    c->last_count < c->before || c->looks_before >= LASTING_LOOKS;
}

/* Takes another process for the master, and counts its clients anew. */
static void note_master(const struct model *m, struct comeback *c, const struct node *master)
{
	const struct node *old = model_node(m, c->master_id);
	struct missing_user user;

	if (old != master)
		c->left_id = c->master_id;
	c->lacks_user = acl_users_find_missing(old, master, &user);
	c->lacked_database =
	    old != master && server_lacks_database(master, old) ? old->info.last_database : 0;
	c->master_id = master->id;
	c->changes = FACT_UNKNOWN;
	c->last_count = COMEBACK_UNCOUNTED;
	c->clients = 0;
	text_format(c->run_id, sizeof(c->run_id), "%s", master->run_id);
}

/* True while a client that has to connect again can wait at the old master, or at a Sentinel. */
static bool can_be_held(const struct model *m, const struct group *g)
{
	const struct node *old = model_node(m, g->comeback.left_id);

	if (hangs(old) ||
	    (old && old->info.mode == MODE_CLUSTER && node_answers(old) && old->info.loading == 1))
		return true;
	for (size_t i = 0; i < g->view_count; i++)
		if (hangs(model_node(m, g->views[i].sentinel_id)))
			return true;
	return false;
}

void client_recovery_update(struct model *m, struct group *g, bool refuses)
{
	const struct node *master = model_node(m, g->master_id);
	struct comeback *c = &g->comeback;
	enum client_recovery_state before = state_of(c, m->now_ms);
	bool had_failed = c->has_failed;
	bool is_new = master && (strcmp(master->run_id, c->run_id) != 0 ||
				 model_node(m, c->master_id) != master);
	bool is_out = refuses || (cannot_be_found(m, g) && !has_just_lost_a_sentinel(m, g)) ||
		      hangs(master) || (master && node_accepts_no_connections(master)) ||
		      (is_lost(master) && m->now_ms - master->link.lost_ms >= BLIP_MS);

	if (is_out || c->is_out || (is_new && c->counted_ms != 0))
		note_outage(g, m->now_ms);
	if (is_new)
		note_master(m, c, master);
	c->is_out = is_out;
	count(m, g, master);
	await_write(c, m->now_ms);
	/* A server that begins to hang once all is over holds nobody. */
	c->is_held = state_of(c, m->now_ms) != CLIENT_RECOVERY_DONE && can_be_held(m, g);
	if (c->is_held)
		c->held_ms = m->now_ms;
	if (state_of(c, m->now_ms) != before || c->has_failed != had_failed)
		m->changed |= TOPIC_HEALTH;
}
