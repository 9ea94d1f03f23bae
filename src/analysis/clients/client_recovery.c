#include "analysis/clients/client_recovery.h"

#include <string.h>

#include "analysis/health/liveness.h"
#include "base/number.h"
#include "base/text.h"
#include "model/cluster/reset.h"
#include "model/failover/group_failover.h"
#include "model/acl_users.h"
#include "model/clients/clients.h"
#include "model/connect_probe.h"
#include "model/copies/change_counter.h"
#include "model/endpoint/client_endpoint.h"
#include "model/endpoint/virtual_ip.h"
#include "model/failover/manager.h"
#include "model/server_kind.h"
#include "model/store.h"
#include "model/probe/probe.h"
#include "model/cluster/cluster_state.h"
#include "analysis/state/server_state.h"

/*
 * Libraries wait longer after each failed try. Celery's pauses grow to 32 s
 * (kombu/connection.py:ensure_connection).
 */
#define RETRY_MIN_MS 10000
#define RETRY_MAX_MS 32000
/*
 * How long to wait for missing clients. A client library may hang after a failover, but a pool that
 * connects on demand looks the same, so the wait is limited.
 */
#define MISSING_MS 120000
/* Linux gives up a connection whose other end has vanished after about this time (tcp_retries2). */
#define TCP_TIMEOUT_MS 930000
/*
 * Shorter interruptions are not outages: redoubt may be reconnecting, or still discovering the
 * master.
 */
#define OUTAGE_MIN_MS 1000
/* Clients write steadily if STEADY_POLLS polls found new writes, at most STEADY_GAP_MS apart. */
#define STEADY_POLLS  3
#define STEADY_GAP_MS 5000
/*
 * After writes in this many polls, a lack of writes is reported even if the client count has
 * recovered: the connected clients may all be readers.
 */
#define SUSTAINED_POLLS 30
/*
 * If clients disconnect after writing in QUIET_POLLS polls, that is shown for QUIET_MS. They may
 * have failed, or simply finished.
 */
#define QUIET_POLLS 10
#define QUIET_MS    300000
/* A client that looks for the master gets one or two errors at a replica. */
#define READONLY_ERRORS_MIN 3
/*
 * Before a switchover, redoubt opens a few more connections to the master, as does each redoubt that
 * expects a failover. INFO does not distinguish them from applications, except by their age.
 */
#define TRANSIENT_MAX 16
#define TRANSIENT_MS  90000
/* Other redoubts distort only a small count, for which CLIENT LIST is cheap. */
#define LISTED_MAX    32
#define LIST_AFTER_MS 3000
#define LIST_EVERY_MS 60000

/* --- counting --------------------------------------------------------------------------------- */

static bool is_lost(const struct node *n)
{
	return n && n->info_at_ms != 0 && node_is_unresponsive(n);
}

/*
 * True if n is unresponsive but did not close its connections, so clients without a timeout hang.
 */
static bool hangs(const struct node *n)
{
	return is_lost(n) && node_presence(n) != PRESENCE_REFUSED &&
	       (n->link.fell_silent || node_hangs(n));
}

/*
 * Counts the Sentinels connected to the master. For a Sentinel that redoubt does not poll, uses the
 * flags that its peers report.
 */
static int64_t count_sentinels(const struct model *m, const struct group *g,
			       const struct node *master)
{
	int64_t count = 0, since_ms = master->repointed_ms != 0 ? master->repointed_ms
								: node_started_ms(master);

	for (size_t i = 0; i < g->view_count; i++) {
		const struct node *sentinel = model_node(m, g->views[i].sentinel_id);

		/* A promotion or restart closes the connections of a hung Sentinel. */
		count += !is_lost(sentinel) ||
			 (hangs(sentinel) && (sentinel->link.last_reply_ms >= since_ms ||
					      node_is_running(m, sentinel)));
	}
	for (size_t i = 0; i < g->peer_count; i++)
		count += !(g->peers[i].facts.flags & (SFLAG_S_DOWN | SFLAG_DISCONNECTED)) &&
			 !group_view(g, g->peers[i].node_id);
	return count;
}

/* Counts application connections: excludes every redoubt, the probe, and two per Sentinel. */
static int64_t count_clients(const struct model *m, const struct group *g,
			     const struct node *master)
{
	const struct comeback *c = &g->comeback;
	/* Until the next CLIENT LIST, assume that closed connections were other redoubts'. */
	int64_t left =
	    c->listed_ms > c->ended_ms
		? c->listed_total - min_i64(master->info.connected_clients, c->listed_total)
		: 0;
	int64_t count = master->info.connected_clients - (probe_of(g) ? 2 : 1) - c->redoubts +
			min_i64(left, c->redoubts) - 2 * count_sentinels(m, g, master);

	return count > 0 ? min_i64(count, COMEBACK_CLIENTS_MAX) : 0;
}

/* Uses the lower count of two polls, to ignore short-lived connections such as redis-cli. */
static void record_clients(struct comeback *c, int64_t count)
{
	bool is_first = c->last_count == COMEBACK_UNCOUNTED;
	int64_t steady = is_first ? count : min_i64(count, c->last_count);

	if (is_first)
		c->first_count = count;
	c->earlier_clients = is_first ? steady : c->clients;
	c->clients = steady;
	c->last_count = count;
}

static int64_t recent_clients(const struct comeback *c)
{
	return c->clients > c->earlier_clients ? c->clients : c->earlier_clients;
}

/* Detects writes from rdb_changes_since_last_save, which each save resets. */
static void record_writes(struct group *g, const struct node *master)
{
	struct comeback *c = &g->comeback;
	int64_t changes = master->info.rdb_changes_since_last_save, now_ms = master->info_at_ms;
	int64_t probe_writes = probe_of(g) ? (now_ms - c->counted_ms) / PROBE_EVERY_MS + 2 : 0;
	bool is_new_second = now_ms / 1000 != c->written_ms / 1000; /* count one poll per second */
	bool wrote = c->changes >= 0 && !change_counter_may_be_expiry(master, c->counted_ms) &&
		     (changes >= c->changes ? changes - c->changes : changes) > probe_writes;

	if (c->written_ms != c->counted_ms && now_ms - c->written_ms > STEADY_GAP_MS)
		c->writing_looks = 0;
	c->changes = changes;
	if (!wrote)
		return;
	c->written_ms = now_ms;
	c->write_polls = min_i64(c->write_polls + is_new_second, STEADY_POLLS);
	c->writing_looks = min_i64(c->writing_looks + is_new_second, SUSTAINED_POLLS);
	c->writers = c->writing_looks < QUIET_POLLS ? 0 : recent_clients(c);
}

/* A probe overwrites one key with a TTL at a fixed rate, and reads each value back. */
void client_recovery_skip_probe(struct model *m, const struct node *n, const struct info_facts *f)
{
	const struct info_facts *before = &n->info;
	struct group *g = group_get(m, n->group_id);

	if (!g || g->comeback.master_id != n->id || g->comeback.changes < 0 ||
	    before->keyspace_hits < 0 || f->keyspace_hits < before->keyspace_hits)
		return;
	int64_t probes = probe_of(g) ? 2 : 1, hits = f->keyspace_hits - before->keyspace_hits;
	int64_t expected = probes * ((m->now_ms - n->info_at_ms) / PROBE_EVERY_MS);

	if (f->volatile_keys <= 0 || f->keys != before->keys || hits < expected - 2 * probes ||
	    hits > expected + 2 * probes)
		return;
	if (f->rdb_changes_since_last_save == fact_add(g->comeback.changes, hits))
		g->comeback.changes = f->rdb_changes_since_last_save;
}

/* Connections that arrive as writes begin, or return after an outage, count immediately. */
static void record_established(struct comeback *c, int64_t now_ms)
{
	int64_t clients = recent_clients(c), added = clients - c->established;
	bool writes_begin = c->written_ms == now_ms && c->writing_looks <= STEADY_POLLS;
	bool are_returning = c->ended_ms != 0 && c->established < c->before;

	if (c->established_ms != 0 && now_ms - c->established_ms < TRANSIENT_MS && added > 0 &&
	    added <= TRANSIENT_MAX && !writes_begin && !are_returning)
		return;
	c->established = clients;
	c->established_ms = now_ms;
}

static int64_t count_listed(const struct clients *list, enum client_kind kind)
{
	for (size_t i = 0; i < list->application_count; i++)
		if (list->applications[i].kind == kind && list->applications[i].count > 0)
			return min_i64(list->applications[i].count, COMEBACK_CLIENTS_MAX);
	return 0;
}

/* The list includes our own replication streams, which connected_clients omits. */
static int64_t count_other_redoubts(const struct group *g, const struct node *master,
				    const struct clients *list)
{
	int64_t count = count_listed(list, CLIENT_REDOUBT) - (probe_of(g) ? 2 : 1);
	int64_t counted = master->info.connected_clients + count_listed(list, CLIENT_REPLICA);

	if (list->total > counted)
		count -= list->total - counted;
	return count > 0 ? count : 0;
}

/* Every redoubt polls every node, so their number also holds for the next master. */
static void record_redoubts(const struct model *m, struct group *g, const struct node *master)
{
	const struct clients *list = node_clients(master);
	struct comeback *c = &g->comeback;
	int64_t known = c->redoubts, clients;

	if (!list || list->listed_ms <= c->listed_ms)
		return;
	c->listed_ms = list->listed_ms;
	c->listed_total = min_i64(master->info.connected_clients, COMEBACK_CLIENTS_MAX);
	c->redoubts = count_other_redoubts(g, master, list);
	if (c->redoubts <= known)
		return;
	clients = count_clients(m, g, master);
	c->clients = min_i64(c->clients, clients);
	c->writers = min_i64(c->writers, clients);
}

static void sample_master(const struct model *m, struct group *g, const struct node *master)
{
	struct comeback *c = &g->comeback;

	if (!master || !node_answers(master) || master->info_at_ms == c->counted_ms ||
	    server_last_role(master) != ROLE_MASTER || server_was_loading(master) ||
	    master->info.connected_clients == FACT_UNKNOWN)
		return;
	record_redoubts(m, g, master);
	record_clients(c, count_clients(m, g, master));
	record_writes(g, master);
	/* A write proves a client, although the count of other redoubts may be outdated. */
	if (c->redoubts > 0 && c->before > 0 && c->clients == 0 && !c->is_out &&
	    c->written_ms == master->info_at_ms)
		c->clients = 1;
	record_established(c, master->info_at_ms);
	/* If the outage began before the first poll, the current client count is the baseline. */
	if (c->counted_ms == 0 && c->is_out)
		c->before = node_has_rejoined(m, master) ? 0 : c->clients;
	c->counted_ms = master->info_at_ms;
	c->has_password = server_has_password(master);
	c->has_events = master->config[CONFIG_NOTIFIES] == 1;
}

bool client_recovery_has_writes(const struct group *g, int64_t since_ms, int64_t now_ms)
{
	const struct comeback *c = &g->comeback;

	return c->writing_looks >= STEADY_POLLS && c->written_ms > since_ms &&
	       (c->written_ms == c->counted_ms || now_ms - c->written_ms <= STEADY_GAP_MS);
}

/* --- recovery state --------------------------------------------------------------------------- */

static bool some_are_missing(const struct comeback *c)
{
	return c->clients < c->before;
}

/* Returns how long libraries may sleep after this outage. */
static int64_t retry_ms(const struct comeback *c)
{
	return min_i64(RETRY_MIN_MS + (c->ended_ms - c->began_ms) / 2, RETRY_MAX_MS);
}

static bool may_be_backing_off(const struct comeback *c, int64_t now_ms)
{
	bool was_just_freed = !c->is_held && c->held_ms != 0 && now_ms - c->held_ms <= RETRY_MIN_MS;

	return was_just_freed || now_ms - c->ended_ms <= retry_ms(c);
}

/* A single client may be idle, and reconnect only when it is used. It counts while writes are missing. */
static bool may_still_reconnect(const struct comeback *c, int64_t now_ms)
{
	bool are_missed = some_are_missing(c) && (c->before - c->clients > 1 || c->awaits_write);

	return are_missed && (c->is_held || now_ms - c->ended_ms <= MISSING_MS);
}

static bool had_outage(const struct comeback *c, int64_t now_ms)
{
	bool is_first_poll =
	    c->before == COMEBACK_UNCOUNTED && c->ended_ms - c->began_ms < OUTAGE_MIN_MS;

	return c->ended_ms != 0 && c->before != 0 && now_ms - c->ended_ms <= TCP_TIMEOUT_MS &&
	       !is_first_poll;
}

bool client_recovery_had_outage(const struct group *g, int64_t now_ms)
{
	return had_outage(&g->comeback, now_ms);
}

static enum client_recovery_state state_of(const struct comeback *c, int64_t now_ms)
{
	if (!had_outage(c, now_ms))
		return CLIENT_RECOVERY_DONE;
	if (may_be_backing_off(c, now_ms) || may_still_reconnect(c, now_ms))
		return CLIENT_RECOVERY_PENDING;
	return c->is_held ? CLIENT_RECOVERY_IN_DOUBT : CLIENT_RECOVERY_DONE;
}

/* True if a client may have taken the place of another redoubt, which leaves the total unchanged. */
static bool may_miscount_redoubts(const struct comeback *c, int64_t now_ms)
{
	return c->redoubts > 0 && !c->is_out && state_of(c, now_ms) == CLIENT_RECOVERY_PENDING &&
	       (some_are_missing(c) || c->listed_ms <= c->ended_ms);
}

static bool can_list(const struct model *m, const struct node *n)
{
	return n->info.connected_clients <= LISTED_MAX &&
	       m->now_ms - n->link.since_ms >= LIST_AFTER_MS &&
	       (!n->clients || n->clients->refused == ERROR_NONE);
}

bool client_recovery_needs_list(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	const struct comeback *c = g ? &g->comeback : NULL;
	int64_t age_ms = n->clients && n->clients->answered_ms != 0
			     ? m->now_ms - n->clients->answered_ms
			     : INT64_MAX;

	if (!c || !node_is_master_of(m, n, g) || c->clients + c->redoubts == 0 || !can_list(m, n))
		return false;
	if (n->info.connected_clients == c->listed_total && !may_miscount_redoubts(c, m->now_ms))
		return false;
	return age_ms >=
	       (state_of(c, m->now_ms) == CLIENT_RECOVERY_PENDING ? LIST_AFTER_MS : LIST_EVERY_MS);
}

/* A single write without a new connection may be the operator's test. */
static bool clients_have_followed(const struct comeback *c)
{
	bool has_arrivals = c->clients > c->first_count;

	if (c->write_polls >= STEADY_POLLS || (c->write_polls > 0 && has_arrivals))
		return true;
	/* The old master's clients are unknown, and may only read. */
	if (c->before == COMEBACK_UNCOUNTED)
		return has_arrivals;
	return !c->awaits_write && !some_are_missing(c);
}

bool client_recovery_needs_redirect(const struct model *m, const struct group *g, int64_t now_ms)
{
	const struct comeback *c = &g->comeback;
	const struct deployment *d = model_deployment(m, g->deployment_id);
	const struct node *master, *old;
	size_t cursor = 0;

	if (d->kind != KIND_REPLICATION || !had_outage(c, now_ms) || c->is_out || c->has_failed)
		return false;
	master = model_node(m, g->master_id);
	old = model_node(m, c->left_id);
	if (!old || !master || !node_answers(master) || !node_says_master(master) ||
	    c->counted_ms != master->info_at_ms)
		return false;
	/* The old master's return redirects no client. A switchover has its own dialog for that. */
	if (!node_is_unresponsive(old) && node_started_ms(old) <= master->role_ms &&
	    old->link.resumed_ms <= master->role_ms)
		return false;
	/* These move the clients' address, or have their own check. */
	if (group_manager(m, g) || deployment_provider(m, d) || group_virtual_ip(m, g) ||
	    group_next_endpoint(m, g, &cursor))
		return false;
	return !clients_have_followed(c);
}

static bool gave_clients_errors(const struct node *n)
{
	for (size_t i = 0; i < n->error_run_count; i++) {
		const struct error_run *r = &n->error_runs[i];

		if (r->said ||
		    (r->fault == FAULT_WRITES_TO_REPLICA && r->count >= READONLY_ERRORS_MIN))
			return true;
	}
	return false;
}

static bool is_quiet(const struct group *g, int64_t now_ms)
{
	const struct comeback *c = &g->comeback;

	return c->clients < c->writers && c->written_ms > c->ended_ms &&
	       c->counted_ms - c->written_ms > OUTAGE_MIN_MS / 2 &&
	       now_ms - c->written_ms <= QUIET_MS;
}

/*
 * True if a server is down that clients may still use: an old master, or one that gave them errors
 * until it went down.
 */
static bool lost_a_used_server(const struct model *m, const struct group *g, int64_t now_ms)
{
	const struct comeback *c = &g->comeback;

	bool are_back = !some_are_missing(c) && c->written_ms > c->ended_ms;

	if (client_recovery_needs_redirect(m, g, now_ms))
		return true;
	if (had_outage(c, now_ms) && is_lost(model_node(m, c->left_id)) && !are_back)
		return true;
	FOR_EACH_MEMBER(n, m, g)
		if (is_lost(n) && now_ms - n->link.lost_ms <= TCP_TIMEOUT_MS &&
		    (gave_clients_errors(n) ||
		     (c->before > 0 && server_last_role(n) == ROLE_MASTER && !are_back)))
			return true;
	return false;
}

/*
 * True if no reachable Sentinel reports a usable master. redis-py rejects a master that is flagged
 * as down (redis/sentinel.py:check_master_state).
 */
static bool master_is_undiscoverable(const struct model *m, const struct group *g)
{
	size_t reachable = group_sentinels_reachable(m, g);

	return g->view_count > 0 &&
	       (reachable == 0 ||
		(reachable <= group_sdown_count(m, g) && group_master_is_named(m, g))) &&
	       !group_sentinels_reject_us(m, g);
}

static bool has_just_lost_a_sentinel(const struct model *m, const struct group *g)
{
	for (size_t i = 0; i < g->view_count; i++) {
		const struct node *n = model_node(m, g->views[i].sentinel_id);

		if (n && !node_is_connected(n) &&
		    (n->link.lost_ms == 0 || m->now_ms - n->link.lost_ms < OUTAGE_MIN_MS))
			return true;
	}
	return false;
}

/* In a cluster, clients that left one master may have followed their keys to another shard. */
static bool any_shard_has_writes(const struct deployment *d, int64_t now_ms)
{
	for (size_t i = 0; d->kind == KIND_CLUSTER && i < d->group_count; i++)
		if (d->groups[i]->comeback.written_ms == d->groups[i]->comeback.counted_ms &&
		    client_recovery_has_writes(d->groups[i], 0, now_ms))
			return true;
	return false;
}

static enum client_recovery_state group_state(const struct model *m, const struct group *g,
					      bool may_be_quiet, int64_t now_ms)
{
	enum client_recovery_state state = state_of(&g->comeback, now_ms);

	if (master_is_undiscoverable(m, g))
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
	bool may_be_quiet = !any_shard_has_writes(d, now_ms);

	*out = (struct client_recovery){.state = CLIENT_RECOVERY_DONE};
	for (size_t i = 0; i < d->group_count; i++) {
		const struct comeback *c = &d->groups[i]->comeback;
		enum client_recovery_state state =
		    only && d->groups[i] != only
			? CLIENT_RECOVERY_DONE
			: group_state(m, d->groups[i], may_be_quiet, now_ms);
		int64_t before = state == CLIENT_RECOVERY_QUIET ? c->writers : c->before;

		if (state > out->state)
			*out = (struct client_recovery){.state = state};
		if (state < out->state || state < CLIENT_RECOVERY_QUIET ||
		    before == COMEBACK_UNCOUNTED)
			continue;
		out->back += min_i64(c->clients, before);
		out->before += before;
		out->is_overdue |= !may_be_backing_off(c, now_ms);
		out->written_ms = c->written_ms > out->written_ms ? c->written_ms : out->written_ms;
	}
	if (out->back == out->before)
		out->back = out->before = FACT_UNKNOWN;
}

/* --- outages ---------------------------------------------------------------------------------- */

/* An outage that comes while clients still retry belongs to the earlier one. */
static void record_outage(struct group *g, int64_t now_ms)
{
	struct comeback *c = &g->comeback;
	bool is_same_outage = c->is_out || c->awaits_write ||
			      (state_of(c, now_ms) == CLIENT_RECOVERY_PENDING &&
			       (c->is_held || now_ms - c->ended_ms <= RETRY_MAX_MS));
	int64_t clients = c->established_ms != 0 ? c->established : recent_clients(c);
	/* If the writes paused before the outage, the writer may have finished: cap the count. */
	int64_t polls = c->written_ms == c->counted_ms ? c->writing_looks
						       : min_i64(c->writing_looks, STEADY_POLLS);

	if (!is_same_outage) {
		c->before = c->counted_ms != 0 ? clients : COMEBACK_UNCOUNTED;
		c->had_password = c->has_password;
		c->had_events = c->has_events;
		c->looks_before = 0;
		c->left_id = 0;
	}
	if (!c->is_out && (!is_same_outage || now_ms - c->ended_ms > RETRY_MAX_MS))
		c->began_ms = now_ms;
	if (!c->is_out && polls > c->looks_before)
		c->looks_before = polls;
	c->awaits_write = c->before > 0 && c->looks_before >= STEADY_POLLS;
	c->has_failed = false;
	c->write_polls = 0;
	c->ended_ms = now_ms;
}

/*
 * Decides once, after RETRY_MAX_MS, whether writes failed to resume. A short series of writes may
 * have been a job that finished, so it counts only if clients are missing too.
 */
static void await_write(struct comeback *c, int64_t now_ms)
{
	bool is_due = !c->has_failed && c->counted_ms - c->ended_ms > RETRY_MAX_MS;

	if (c->written_ms > c->ended_ms || now_ms - c->ended_ms > TCP_TIMEOUT_MS)
		c->awaits_write = c->has_failed = false;
	else if (c->awaits_write && is_due)
		c->awaits_write = c->has_failed =
		    c->last_count < c->before || c->looks_before >= SUSTAINED_POLLS;
}

/* Records a new or restarted master, and resets the client and write counts. */
static void record_new_master(const struct model *m, struct comeback *c, const struct node *master)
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

/* True if a reconnecting client could hang on the old master or on a Sentinel. */
static bool clients_may_hang(const struct model *m, const struct group *g)
{
	const struct node *old = model_node(m, g->comeback.left_id);

	if (hangs(old) || (old && old->info.mode == MODE_CLUSTER && server_is_loading(old)))
		return true;
	for (size_t i = 0; i < g->view_count; i++)
		if (hangs(model_node(m, g->views[i].sentinel_id)))
			return true;
	return false;
}

static bool is_out_of_reach(const struct model *m, const struct group *g, const struct node *master)
{
	if (master_is_undiscoverable(m, g) && !has_just_lost_a_sentinel(m, g))
		return true;
	return hangs(master) || (master && node_accepts_no_connections(master)) ||
	       (is_lost(master) && m->now_ms - master->link.lost_ms >= OUTAGE_MIN_MS);
}

void client_recovery_update(struct model *m, struct group *g, bool refuses)
{
	const struct node *master = model_node(m, g->master_id);
	struct comeback *c = &g->comeback;
	const struct deployment *d = model_deployment(m, g->deployment_id);
	enum client_recovery_state before = state_of(c, m->now_ms);
	bool had_failed = c->has_failed;
	bool is_new = master && (strcmp(master->run_id, c->run_id) != 0 ||
				 model_node(m, c->master_id) != master);
	bool is_out = refuses || is_out_of_reach(m, g, master);

	if (is_out || c->is_out || (is_new && c->counted_ms != 0))
		record_outage(g, m->now_ms);
	if (is_new)
		record_new_master(m, c, master);
	c->is_out = is_out;
	c->before = node_is_hidden(master) && c->before > 0 ? COMEBACK_UNCOUNTED : c->before;
	sample_master(m, g, master);
	/*
	 * Cluster clients connect on demand, so their writes tell more than their number. A client
	 * that leaves after the recovery is not missing.
	 */
	if (master && (master->member || before == CLIENT_RECOVERY_DONE) &&
	    c->written_ms > c->ended_ms && c->clients > 0 && !c->is_held)
		c->before = min_i64(c->before, c->clients);
	/* The tool that creates or rebuilds a cluster need not return. */
	if (master && (master->was_reset || node_is_former_master(master) ||
		       cluster_is_forming(d, m->now_ms))) {
		c->before = 0;
		c->awaits_write = false;
	}
	/* Migrated keys count as writes, and the tool that moves them leaves afterwards. */
	for (size_t i = 0; d && d->cluster && i < d->cluster->move_count; i++)
		if (d->cluster->moves[i].from == g->master_id ||
		    d->cluster->moves[i].to == g->master_id)
			c->writers = 0;
	await_write(c, m->now_ms);
	/* A server that starts to hang after the clients have recovered does not affect them. */
	c->is_held = state_of(c, m->now_ms) != CLIENT_RECOVERY_DONE && clients_may_hang(m, g);
	if (c->is_held)
		c->held_ms = m->now_ms;
	if (state_of(c, m->now_ms) != before || c->has_failed != had_failed)
		m->changed |= TOPIC_HEALTH;
}
