/* Tracks the errors that some clients get (client_errors.h), and which clients those are. */
#include "model/clients/client_errors.h"

#include <stddef.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "model/clients/clients.h"
#include "model/store.h"

/* Short bursts of errors, as from a failover or a mistyped command, are not reported. */
#define MIN_DURATION_MS 900
#define ERRORS_MIN      3
/* Time for a client library to reload its scripts or slot map after NOSCRIPT or MOVED. */
#define LIBRARY_RECOVERY_MS 4000
#define SLOT_MAP_REFRESH_MS 60000 /* some libraries reload it only periodically */
/* A series of errors ends after three times its average gap, within these bounds. */
#define QUIET_MIN_MS 2500
#define QUIET_MAX_MS 30000
/*
 * Errors that began before redoubt started, and recur within this time, are reported immediately,
 * because --once polls only twice.
 */
#define STARTUP_MS 3000
/*
 * A replica or Sentinel with an old password tries once a second, and gets up to four errors each
 * time.
 */
#define MEMBER_AUTH_ERRORS_PER_S 4
/* redoubt's own optional commands cause about one NOPERM error in this many seconds. */
#define OPTIONAL_EVERY_S 60
/* This many other redoubt processes may start in a row before their NOPERM errors are reported. */
#define OTHER_REDOUBTS_MAX 5
/*
 * A replica without masterauth gets up to this many errors per connection
 * (replication.c:syncWithMaster).
 */
#define ERRORS_PER_RETRY 7
/*
 * Some applications get ERR routinely. So ERR is reported only if it starts within AFTER_OUTAGE_MS
 * of an outage or affects half of all commands, and the group had no routine errors within
 * USUAL_MS.
 */
#define AFTER_OUTAGE_MS 900000
#define USUAL_MS        3600000

#define COUNTER(member) offsetof(struct info_facts, member)

static const struct rule {
	const char *verb, *object; /* NULL: INFO does not count that fault */
	size_t counter;
	int64_t min_per_s; /* lower rates are ignored: health checks and exporters cause them */
	/* If the counter is this high at startup, one new error is reported; 0: never. */
	int64_t many;
	int64_t grace_ms; /* client libraries recover by themselves within this time */
	bool is_login;
	bool is_traced; /* CLIENT LIST or ACL LOG names the client */
} rules[FAULT_COUNT] = {
    [FAULT_WRITES_TO_REPLICA] = {"refuses", "writes to a replica (READONLY)",
				 COUNTER(errors_readonly), .is_traced = true},
    [FAULT_WRONG_PASSWORD] = {"refuses", "logins with a wrong password (WRONGPASS)",
			      COUNTER(errors_wrongpass), .many = ERRORS_MANY, .is_login = true,
			      .is_traced = true},
    [FAULT_NO_PASSWORD] = {"refuses", "commands without a password (NOAUTH)",
			   COUNTER(errors_noauth), .min_per_s = 2, .is_login = true},
    [FAULT_FORBIDDEN] = {"refuses", "commands without a permission (NOPERM)",
			 COUNTER(errors_noperm), .min_per_s = 2, .is_traced = true},
    [FAULT_TURNED_AWAY] = {"refuses", "connections", .counter = COUNTER(rejected_connections),
			   .many = ERRORS_MIN},
    [FAULT_OUTPUT_LIMIT] = {"closes", "clients whose replies exceed client-output-buffer-limit",
			    .counter = COUNTER(closed_for_output), .many = ERRORS_MIN},
    [FAULT_QUERY_LIMIT] = {"closes", "clients whose commands exceed client-query-buffer-limit",
			   .counter = COUNTER(closed_for_query), .many = ERRORS_MIN},
    [FAULT_MEMORY_LIMIT] = {"closes", "clients to stay below maxmemory-clients",
			    .counter = COUNTER(evicted_clients), .many = ERRORS_MIN},
    [FAULT_UNKNOWN_SCRIPT] = {"refuses", "scripts that it does not have (NOSCRIPT)",
			      COUNTER(errors_noscript), .min_per_s = 2,
			      .grace_ms = LIBRARY_RECOVERY_MS},
    [FAULT_UNKNOWN_GROUP] = {"refuses", "reads of a consumer group that it does not have (NOGROUP)",
			     COUNTER(errors_nogroup), .min_per_s = 1,
			     .grace_ms = LIBRARY_RECOVERY_MS / 2},
    [FAULT_COMMAND_FAILS] = {"fails", "commands with an error (ERR)", COUNTER(errors_err),
			     .min_per_s = 2, .grace_ms = LIBRARY_RECOVERY_MS / 2},
};

/* A cluster's replica redirects writes, and a Sentinel's INFO has no errorstats. */
static const struct rule *rule_of(const struct info_facts *f, enum client_fault fault)
{
	static const struct rule redirected = {
	    "redirects",    "commands to its master (MOVED)", COUNTER(errors_moved),
	    .min_per_s = 2, .grace_ms = LIBRARY_RECOVERY_MS,  .is_traced = true};
	static const struct rule wrong_shard = {"redirects", "commands to other shards (MOVED)",
						COUNTER(errors_moved), .min_per_s = 2,
						.grace_ms = LIBRARY_RECOVERY_MS};
	static const struct rule at_sentinel = {
	    "refuses", "logins with a wrong password (WRONGPASS)", COUNTER(denied_logins),
	    .many = ERRORS_MANY, .is_login = true};

	if (fault == FAULT_WRITES_TO_REPLICA && f->mode == MODE_CLUSTER)
		return f->role == ROLE_MASTER ? &wrong_shard : &redirected;
	if (fault == FAULT_WRONG_PASSWORD && f->mode == MODE_SENTINEL)
		return &at_sentinel;
	return &rules[fault];
}

static int64_t counter_of(const struct info_facts *f, enum client_fault fault)
{
	int64_t count;

	memcpy(&count, (const char *)f + rule_of(f, fault)->counter, sizeof(count));
	return count;
}

struct error_run *client_error_run(const struct node *n, enum client_fault fault)
{
	for (size_t i = 0; i < n->error_run_count; i++)
		if (n->error_runs[i].fault == fault)
			return &n->error_runs[i];
	return NULL;
}

const struct error_run *client_errors_of(const struct node *n, enum client_fault fault)
{
	const struct error_run *r = client_error_run(n, fault);

	return r && r->said ? r : NULL;
}

bool client_errors_are_growing(const struct node *n, enum client_fault fault)
{
	return client_error_run(n, fault) != NULL;
}

bool client_errors_need_second_poll(const struct node *n)
{
	const struct info_facts *f = &n->info;
	bool is_misdirected =
	    f->role == ROLE_REPLICA && (f->errors_readonly > 0 || f->errors_moved >= ERRORS_MANY);
	bool lacks_objects = f->errors_noscript >= ERRORS_MANY || f->errors_nogroup >= ERRORS_MANY;
	bool denies_access =
	    counter_of(f, FAULT_WRONG_PASSWORD) > 0 || f->errors_noauth > 0 ||
	    (f->errors_noperm > 0 && f->errors_noperm > f->uptime_s / OPTIONAL_EVERY_S);
	bool drops_clients = f->rejected_connections >= ERRORS_MIN ||
			     f->closed_for_output >= ERRORS_MIN ||
			     f->closed_for_query >= ERRORS_MIN || f->evicted_clients >= ERRORS_MIN;

	return node_answers(n) &&
	       (is_misdirected || lacks_objects || denies_access || drops_clients);
}

int64_t clients_unused_reserve(const struct node *n, const struct info_facts *f)
{
	if (n->config[CONFIG_SUBNETS] != 1 || n->config[CONFIG_RESERVED] <= 0 ||
	    f->priority_clients == FACT_UNKNOWN)
		return 0;
	return max_i64(n->config[CONFIG_RESERVED] - f->priority_clients, 0);
}

int64_t clients_counted_for_maxclients(const struct node *n, const struct info_facts *f)
{
	return f->connected_clients + (f->connected_slaves > 0 ? f->connected_slaves : 0) +
	       (f->cluster_connections > 0 ? f->cluster_connections : 0) +
	       clients_unused_reserve(n, f);
}

bool clients_near_maxclients(const struct node *n, const struct info_facts *f)
{
	return f->maxclients > 0 && f->connected_clients != FACT_UNKNOWN &&
	       clients_counted_for_maxclients(n, f) >= f->maxclients - f->maxclients / 10 - 1;
}

bool clients_refused_by_protected_mode(const struct node *n)
{
	return n->link.open && !clients_near_maxclients(n, &n->info) &&
	       server_config_of(n, CONFIG_PROTECTED, NULL) != 0;
}

/* A cluster's replica redirects writes, whatever its setting. */
bool node_is_writable_replica(const struct node *n)
{
	return n->info.role == ROLE_REPLICA && n->info.read_only == 0 &&
	       n->info.mode != MODE_CLUSTER;
}

/*
 * Commands for temporary results, such as SINTERSTORE, are an intended use of writable replicas.
 * Scripts and transactions are ignored because they might be read-only.
 */
bool client_writes_to_writable_replica(const struct node *n)
{
	static const char *const ignored[] = {"sort", "del",  "unlink",  "expire", "pexpire",
					      "exec", "eval", "evalsha", "fcall"};
	const struct culprit *c = culprit_of(n, FAULT_WRITES_TO_REPLICA);

	if (!node_is_writable_replica(n) || !c || !c->addr[0] || strstr(c->command, "store"))
		return false;
	for (size_t i = 0; i < sizeof(ignored) / sizeof(ignored[0]); i++)
		if (strcmp(c->command, ignored[i]) == 0)
			return false;
	return true;
}

/* --- counting --------------------------------------------------------------------------------- */

/*
 * True if another Sentinel flags this Sentinel as down or disconnected, perhaps because of a wrong
 * password.
 */
static bool is_unreachable_for_a_peer(const struct model *m, const struct node *sentinel)
{
	const struct deployment *d = model_deployment(m, sentinel->deployment_id);
	const struct group *g = d && d->group_count > 0 ? d->groups[0] : NULL;

	for (size_t i = 0; g && i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		const struct member_view *peer =
		    member_view_find(v->peers, v->peer_count, sentinel->id);

		if (peer && peer->facts.flags & (SFLAG_S_DOWN | SFLAG_DISCONNECTED))
			return true;
	}
	return false;
}

bool member_is_locked_out(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	if (!node_rejects_login(n) || n->link.error != ERROR_WRONGPASS)
		return false;
	if (n->is_sentinel)
		return is_unreachable_for_a_peer(m, n);
	return master && master != n && node_answers(master) && master->info.role == ROLE_MASTER &&
	       n->lag_at_ms != master->info_at_ms;
}

static int64_t count_locked_sentinels(const struct model *m, const struct node *n)
{
	int64_t count = 0;

	if (model_deployment(m, n->deployment_id)->kind != KIND_SENTINEL)
		return 0;
	FOR_EACH_NODE(other, m, n->deployment_id)
		count += other->is_sentinel && member_is_locked_out(m, other);
	return count;
}

/* Counts the group's disconnected replicas and Sentinels, which may be using an old password. */
static int64_t count_disconnected_members(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	int64_t count = count_locked_sentinels(m, n);

	FOR_EACH_MEMBER(replica, m, g)
		count += replica != n &&
			 (member_is_locked_out(m, replica) || (replica->info.role == ROLE_REPLICA &&
							       replica->info.master_link_up != 1));
	for (size_t i = 0; g && i < g->view_count; i++)
		count += (g->views[i].facts.flags & (SFLAG_S_DOWN | SFLAG_DISCONNECTED)) != 0;
	return count;
}

/*
 * True if n answers the PING of a Sentinel only with errors. That Sentinel repeats its refused
 * commands at every tick, and INFO does not tell them from those of a client.
 */
static bool refuses_a_sentinel(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	for (size_t i = 0; g && i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		const struct member_view *entry =
		    member_view_find(v->replicas, v->replica_count, n->id);
		bool is_down_by_errors = entry && (entry->facts.flags & SFLAG_S_DOWN) != 0 &&
					 entry->facts.last_ping_reply_ms <= SENTINEL_REPLIES_MS;

		if (group_view_answers(m, v) && (group_view_is_refused(v) || is_down_by_errors))
			return true;
	}
	return count_locked_sentinels(m, n) > 0;
}

/* A replica without masterauth tries again without a pause, dozens of times a second. */
static bool has_retrying_replica(const struct model *m, const struct node *n,
				 const struct info_facts *f)
{
	const struct group *g = model_group(m, n->group_id);
	int64_t unlinked = 0, replicas = 0;

	FOR_EACH_MEMBER(replica, m, g) {
		if (f->role != ROLE_MASTER || replica == n || !node_answers(replica) ||
		    replica->info.role != ROLE_REPLICA)
			continue;
		replicas++;
		unlinked += replica->info.master_link_up == 0 && replica->info.loading != 1;
	}
	return unlinked > 0 && f->connected_slaves < replicas;
}

/*
 * True if the errors are routine, or follow from another problem: Sentinels that lack the password
 * or access to the hello channel, or a client that gets NOAUTH after its login failed.
 */
static bool is_explained(const struct model *m, const struct node *n, enum client_fault fault)
{
	const struct group *g = model_group(m, n->group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;
	const struct error_run *logins = client_error_run(n, FAULT_WRONG_PASSWORD);
	bool sentinels_isolated = master && node_is_watched_master(m, master) &&
				  g->views[0].facts.num_other_sentinels == 0 &&
				  g->views[0].facts.quorum > 1;

	if (fault == FAULT_COMMAND_FAILS)
		return !g ||
		       (g->usual_errors_ms != 0 && m->now_ms - g->usual_errors_ms <= USUAL_MS &&
			!server_lacks_password(m, n));
	if (n->is_sentinel)
		return rule_of(&n->info, fault)->is_login && is_unreachable_for_a_peer(m, n);
	if (fault == FAULT_FORBIDDEN)
		return sentinels_isolated;
	if (rule_of(&n->info, fault)->is_login && sentinels_isolated &&
	    (g->views[0].facts.flags & (SFLAG_S_DOWN | SFLAG_DISCONNECTED)) != 0)
		return true;
	/* A single failed login is never reported, so it must not hide later NOAUTH errors. */
	return fault == FAULT_NO_PASSWORD && logins &&
	       (logins->said || m->now_ms - logins->last_ms <= MIN_DURATION_MS ||
		logins->count >= ERRORS_MIN);
}

/*
 * Returns how many NOPERM errors other redoubt processes may have caused. At startup, each is
 * denied the same optional commands as this process. Allows for one start per poll, unless ACL LOG
 * has identified the client.
 */
static int64_t allowance_for_other_redoubts(const struct node *n, const struct error_run *r)
{
	const struct culprit *c = culprit_of(n, r->fault);
	int64_t starts = r->looks < OTHER_REDOUBTS_MAX ? r->looks : OTHER_REDOUBTS_MAX;

	if (r->fault != FAULT_FORBIDDEN || (c && c->addr[0]))
		return 0;
	return starts * n->denials.own_forbidden_ever;
}

/* True if the errors showed in the first polls, and `f` counts more than redoubt has seen. */
static bool began_before_start(const struct node *n, const struct info_facts *f,
			       const struct error_run *r)
{
	return r->first_ms - n->joined_ms < STARTUP_MS &&
	       counter_of(f, r->fault) > r->count * (1 + rule_of(f, r->fault)->grace_ms / 1000);
}

static bool is_problem(const struct model *m, const struct node *n, const struct error_run *r)
{
	const struct rule *rule = rule_of(&n->info, r->fault);
	bool predates_start = began_before_start(n, &n->info, r);
	/* A client that rarely retries may cause only one error between two polls. */
	bool is_old =
	    predates_start && rule->many > 0 && counter_of(&n->info, r->fault) >= rule->many;

	return (r->count >= ERRORS_MIN + allowance_for_other_redoubts(n, r) || is_old) &&
	       (predates_start || r->last_ms - r->first_ms >= MIN_DURATION_MS + rule->grace_ms) &&
	       !is_explained(m, n, r->fault);
}

static bool lacks_culprit(const struct node *n, enum client_fault fault)
{
	return rule_of(&n->info, fault)->is_traced && !culprit_of(n, fault) &&
	       !(fault == FAULT_WRITES_TO_REPLICA && client_list_is_long(n));
}

bool client_errors_await_culprit(const struct model *m, const struct node *n,
				 enum client_fault fault)
{
	const struct error_run *r = client_error_run(n, fault);

	return r && !r->said && lacks_culprit(n, fault) && is_problem(m, n, r);
}

/* Client libraries ignore a denied CLIENT SETNAME or CLIENT SETINFO. */
static bool is_harmless(const struct culprit *c)
{
	return c && c->fault == FAULT_FORBIDDEN && strncmp(c->command, "client|set", 10) == 0;
}

bool client_errors_seem_harmless(const struct node *n)
{
	return client_error_run(n, FAULT_FORBIDDEN) && is_harmless(culprit_of(n, FAULT_FORBIDDEN));
}

bool client_errors_are_undecided(const struct model *m, const struct node *n)
{
	for (size_t i = 0; i < n->error_run_count; i++) {
		const struct error_run *r = &n->error_runs[i];

		if (!r->said && !is_harmless(culprit_of(n, r->fault)) &&
		    !is_explained(m, n, r->fault))
			return true;
	}
	return false;
}

/* Connections that a data node refuses have events of their own, in model/health/surges.c. */
static bool has_events(const struct node *n, enum client_fault fault)
{
	return rule_of(&n->info, fault)->verb && (fault != FAULT_TURNED_AWAY || n->is_sentinel);
}

void client_errors_log(struct model *m, struct node *n)
{
	for (size_t i = 0; i < n->error_run_count; i++) {
		struct error_run *r = &n->error_runs[i];
		const struct culprit *c = culprit_of(n, r->fault);
		char detail[200], client[120] = "";

		if (r->said || lacks_culprit(n, r->fault) || is_harmless(c) || !is_problem(m, n, r))
			continue;
		r->said = true;
		m->changed |= TOPIC_HEALTH;
		if (!has_events(n, r->fault))
			continue;
		if (c && c->addr[0] && rule_of(&n->info, r->fault)->is_traced)
			culprit_text(c, client, sizeof(client));
		text_format(detail, sizeof(detail), "%s %s%s%s", rule_of(&n->info, r->fault)->verb,
			    rule_of(&n->info, r->fault)->object, client[0] ? " of " : "", client);
		model_node_event(m, EVENT_CLIENT_ERRORS, n, detail);
	}
}

static bool is_over(const struct node *n, const struct error_run *r, int64_t now_ms)
{
	int64_t quiet_ms = now_ms - r->last_ms;

	if (quiet_ms <= QUIET_MIN_MS)
		return false;
	if (quiet_ms > QUIET_MAX_MS || rule_of(&n->info, r->fault)->min_per_s > 0)
		return true;
	return r->looks > 1 ? quiet_ms > 3 * (r->last_ms - r->first_ms) / (r->looks - 1) : r->said;
}

static void end_run(struct model *m, struct node *n, struct error_run *r)
{
	char detail[120], count[UNITS_BYTES], took[UNITS_BYTES];

	if (r->said)
		m->changed |= TOPIC_HEALTH;
	if (r->said && has_events(n, r->fault)) {
		text_format(detail, sizeof(detail), "%s no more %s: %s in %s",
			    rule_of(&n->info, r->fault)->verb, rule_of(&n->info, r->fault)->object,
			    units_count(r->count, count),
			    units_age(r->last_ms - r->begin_ms, took));
		model_node_event(m, EVENT_CLIENT_ERRORS_OVER, n, detail);
	}
	*r = n->error_runs[--n->error_run_count];
}

static struct error_run *begin_run(struct node *n, enum client_fault fault, int64_t now_ms)
{
	size_t cap = n->error_run_count;
	const struct culprit *earlier = culprit_of(n, fault);

	if (earlier)
		n->culprits[earlier - n->culprits] = n->culprits[n->culprit_count - 1];
	n->culprit_count -= earlier != NULL;
	n->error_runs = mem_grow(n->error_runs, &cap, cap + 1, sizeof(*n->error_runs));
	n->error_runs[n->error_run_count] =
	    (struct error_run){.fault = fault, .begin_ms = n->info_at_ms, .first_ms = now_ms};
	return &n->error_runs[n->error_run_count++];
}

static void record_errors(struct model *m, struct node *n, enum client_fault fault, int64_t added)
{
	struct error_run *r = client_error_run(n, fault);
	/* One poll can catch two errors of a slower client, so the rate of the whole series counts. */
	bool is_slow = r && !r->said && added > 0 &&
		       r->count + added <
			   rule_of(&n->info, fault)->min_per_s * (m->now_ms - r->begin_ms) / 1000;

	if (is_slow || (r && added <= 0 && is_over(n, r, m->now_ms))) {
		end_run(m, n, r);
		r = NULL;
	}
	if (added <= 0)
		return;
	r = r ? r : begin_run(n, fault, m->now_ms);
	r->last_ms = m->now_ms;
	r->looks++;
	r->count += added;
	bound_number(&r->count);
	r->count = r->count > 0 ? r->count : 1;
}

/*
 * A replica sends PING before its password (replication.c:syncWithMaster), so each new link counts
 * as NOAUTH.
 */
static int64_t new_links(const struct info_facts *f, const struct info_facts *before)
{
	return counter_increase(f->sync_full, before->sync_full) +
	       counter_increase(f->sync_partial_ok, before->sync_partial_ok);
}

static int64_t retry_errors(const struct info_facts *f, const struct info_facts *before)
{
	if (f->connections_received == FACT_UNKNOWN)
		return counter_increase(f->errors_noauth, before->errors_noauth);
	return ERRORS_PER_RETRY *
	       (1 + counter_increase(f->connections_received, before->connections_received));
}

/* Estimates how many errors since the last INFO have another source than a failing client. */
static int64_t non_client_errors(const struct model *m, const struct node *n,
				 const struct info_facts *f, enum client_fault fault)
{
	const struct group *g = model_group(m, n->group_id);
	int64_t count = 0;

	if (fault == FAULT_FORBIDDEN)
		return n->denials.own_forbidden;
	/* redis-cli -c gets one MOVED per connection, and follows the redirect. */
	if (fault == FAULT_WRITES_TO_REPLICA && f->mode == MODE_CLUSTER)
		return counter_increase(f->connections_received, n->info.connections_received);
	/* While writes have not resumed after an outage, handshake errors may be the reason. */
	if (fault == FAULT_COMMAND_FAILS)
		return g && g->comeback.awaits_write
			   ? 0
			   : HANDSHAKE_ERRORS_MAX * counter_increase(f->connections_received,
								     n->info.connections_received);
	if (fault == FAULT_OUTPUT_LIMIT)
		return new_links(f, &n->info) + count_disconnected_members(m, n) +
		       counter_increase(n->info.connected_slaves, f->connected_slaves);
	if (fault == FAULT_NO_PASSWORD && refuses_a_sentinel(m, n))
		return counter_increase(f->errors_noauth, n->info.errors_noauth);
	if (fault == FAULT_NO_PASSWORD)
		count = has_retrying_replica(m, n, f) ? retry_errors(f, &n->info)
						      : new_links(f, &n->info);
	if (rule_of(&n->info, fault)->is_login)
		count += MEMBER_AUTH_ERRORS_PER_S * count_disconnected_members(m, n) *
			 (1 + (m->now_ms - n->info_at_ms) / 1000);
	return count;
}

/*
 * A data node at maxclients is reported separately. READONLY counts only on replicas (on a master
 * it comes from read-only scripts), and ERR only on masters.
 */
static bool has_other_cause(const struct node *n, const struct info_facts *f,
			    enum client_fault fault)
{
	if (fault == FAULT_TURNED_AWAY)
		return f->mode != MODE_SENTINEL && clients_near_maxclients(n, f);
	if (fault == FAULT_WRITES_TO_REPLICA)
		return f->role != ROLE_REPLICA && f->mode != MODE_CLUSTER;
	return fault == FAULT_COMMAND_FAILS && f->role != ROLE_MASTER;
}

/* While slots move or lack their master, clients with cluster support get MOVED too. */
static bool redirects_are_expected(const struct model *m, const struct node *n,
				   const struct info_facts *f)
{
	const struct cluster *c = model_deployment(m, n->deployment_id)->cluster;

	for (size_t i = 0; c && f->role == ROLE_MASTER && i < c->move_count; i++)
		if (m->now_ms - c->moves[i].last_ms < SLOT_MAP_REFRESH_MS)
			return true;
	for (size_t i = 0; c && i < c->owner_count; i++)
		if (node_is_unresponsive(model_node(m, c->owners[i])))
			return true;
	return n->member && n->member->open_count > 0;
}

static int64_t new_errors(const struct model *m, const struct node *n, const struct info_facts *f,
			  enum client_fault fault)
{
	int64_t min_per_s = rule_of(&n->info, fault)->min_per_s;
	int64_t added = rule_of(&n->info, fault)->verb
			    ? counter_increase(counter_of(f, fault), counter_of(&n->info, fault))
			    : 0;

	if (added == 0 || has_other_cause(n, f, fault) ||
	    (fault == FAULT_WRITES_TO_REPLICA && redirects_are_expected(m, n, f)))
		return 0;
	added -= non_client_errors(m, n, f, fault);
	return added < min_per_s || added < min_per_s * (m->now_ms - n->info_at_ms) / 1000 ? 0
											   : added;
}

static void record_usual_errors(struct model *m, const struct node *n, const struct info_facts *f)
{
	const struct error_run *r = client_error_run(n, FAULT_COMMAND_FAILS);
	struct group *g =
	    r && !r->said && r->last_ms == m->now_ms ? group_get(m, n->group_id) : NULL;
	bool follows_outage =
	    g && g->comeback.before > 0 && r->first_ms - g->comeback.ended_ms <= AFTER_OUTAGE_MS;
	bool is_heavy = f->commands_processed != FACT_UNKNOWN &&
			2 * counter_increase(f->errors_err, n->info.errors_err) >=
			    counter_increase(f->commands_processed, n->info.commands_processed);
	/* The first poll of new errors may cover only the very start of a storm. */
	bool is_light = g && (r->looks > 1 || began_before_start(n, f, r)) && !is_heavy;

	if (g && (is_explained(m, n, r->fault) || (!follows_outage && is_light)))
		g->usual_errors_ms = m->now_ms;
}

void client_errors_update(struct model *m, struct node *n, const struct info_facts *f)
{
	for (enum client_fault fault = 0; n->info_at_ms != 0 && fault < FAULT_COUNT; fault++)
		record_errors(m, n, fault, new_errors(m, n, f, fault));
	record_usual_errors(m, n, f);
	n->denials.own_forbidden = 0;
}

/* --- the client that CLIENT LIST or ACL LOG names for each fault ------------------------------ */

const struct culprit *culprit_of(const struct node *n, enum client_fault fault)
{
	for (size_t i = 0; i < n->culprit_count; i++)
		if (n->culprits[i].fault == fault)
			return &n->culprits[i];
	return NULL;
}

void culprit_text(const struct culprit *c, char *out, size_t size)
{
	char host[CLIENT_HOST_BYTES];

	client_address_split(c->addr, strlen(c->addr), host);
	client_text(c->name, c->fault == FAULT_WRONG_PASSWORD ? "" : c->user, host, out, size);
}

static bool is_in_client_list(enum client_fault fault)
{
	return fault == FAULT_WRITES_TO_REPLICA || fault == FAULT_READS_NOT ||
	       fault == FAULT_PUBLISHES || fault == FAULT_IS_SENTINEL;
}

bool client_list_is_long(const struct node *n)
{
	return n->info.connected_clients > CLIENT_LIST_ENTRIES_MAX;
}

static const struct culprit *culprit_in_reply(const struct observation *obs,
					      enum client_fault fault)
{
	for (size_t i = 0; obs->answer == ANSWER_OK && i < obs->u.culprits->count; i++)
		if (obs->u.culprits->items[i].fault == fault)
			return &obs->u.culprits->items[i];
	return NULL;
}

/*
 * A reply replaces the earlier results of the same command. Growing errors for which it names no
 * client get an empty entry.
 */
void apply_culprits(struct model *m, const struct observation *obs, struct node *n)
{
	struct culprit *all = mem_alloc(FAULT_COUNT * sizeof(*all));
	size_t count = 0;

	for (enum client_fault fault = 0; fault < FAULT_COUNT; fault++) {
		bool is_covered = is_in_client_list(fault) == (obs->question == ASK_CULPRITS);
		const struct culprit *c =
		    is_covered ? culprit_in_reply(obs, fault) : culprit_of(n, fault);

		if (c)
			all[count++] = *c;
		else if (is_covered && client_errors_are_growing(n, fault))
			all[count++].fault = fault;
	}
	if (obs->question == ASK_CULPRITS)
		n->culprits_ms = m->now_ms;
	free(n->culprits);
	n->culprits = all;
	n->culprit_count = count;
	m->changed |= TOPIC_HEALTH;
	client_errors_log(m, n);
}
