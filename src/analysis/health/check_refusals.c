/* Checks for a server that responds, but refuses its clients' commands or connections. */
#include "analysis/clients/client_checks.h"
#include "analysis/clients/client_recovery.h"
#include "analysis/health/availability.h"
#include "analysis/health/health_checks.h"
#include "analysis/health/restart_advice.h"
#include "analysis/reach/misdirected.h"
#include "analysis/replication/stranger.h"
#include "analysis/sentinel/faults.h"
#include "analysis/sentinel/promotion_acl.h"
#include "analysis/state/server_state.h"
#include "analysis/state/transition.h"
#include "model/acl_users.h"
#include "model/announced.h"
#include "model/certificate.h"
#include "model/clients/client_errors.h"
#include "model/connect_probe.h"
#include "model/failover/group_failover.h"
#include "model/majority.h"

/* --- a script that blocks a master ------------------------------------------------------------ */

/*
 * Decides whether it is too late to kill the script that blocks a master. Sentinels complete a
 * failover once they have begun it. If the script is killed after that point, the old master
 * accepts writes beside the new one, and those writes are lost.
 */

/* A Sentinel notices the recovery at its next PING: within a second plus one timer tick. */
#define NEXT_PING_MS 1200
/* If no failover has started this long after down-after, killing the script is advised again. */
#define BEGUN_MS 6000

/*
 * BUSY is no valid reply, so last-ping-sent counts from the script's begin
 * (sentinel.c:sentinelPingReplyCallback).
 */
static bool is_due(const struct sentinel_view *v, int64_t now_ms)
{
	int64_t over_ms;

	if (v->facts.last_ping_sent_ms <= 0 || v->facts.down_after_ms <= 0)
		return false;
	over_ms = v->facts.last_ping_sent_ms + (now_ms - v->at_ms) - v->facts.down_after_ms;
	return over_ms > -NEXT_PING_MS && over_ms < BEGUN_MS;
}

bool script_kill_is_too_late(const struct model *m, const struct node *n, int64_t now_ms)
{
	const struct group *g = model_group(m, n->group_id);
	const struct sentinel_view *best = g ? group_best_answering(m, g) : NULL;
	int64_t answering = 0;
	bool due = false, has_candidate = false;

	if (!best || model_node_resolve(m, g->master_id) != n->id)
		return false;
	for (size_t i = 0; i < g->view_count; i++) {
		if (!group_view_answers(m, &g->views[i]))
			continue;
		answering++;
		due |= is_due(&g->views[i], now_ms);
		has_candidate |= sentinel_has_candidate(&g->views[i]);
	}
	return has_candidate && (group_failover_running(m, g, now_ms) ||
				 (due && (size_t)answering >= group_votes_needed(m, g)));
}

/*
 * If n never returned INFO, it counts as the old master if the Sentinels list it without a run id.
 */
static bool was_master(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	const struct member_view *v = g ? group_replica_view(g, n->id) : NULL;

	return n->info_at_ms != 0 ? server_last_role(n) == ROLE_MASTER : v && !v->facts.run_id[0];
}

/* Adds the problem for the script that blocks n. Its kind depends on the failover's progress. */
static struct problem *add_script_problem(const struct model *m, const struct node *n,
					  int64_t since_ms, int64_t now_ms, struct problems *list)
{
	if (script_problem(n) == PROBLEM_BLOCKED)
		return problem_add(list, PROBLEM_BLOCKED, n, since_ms);
	const struct node *successor = was_master(m, n) ? restart_needs_replicaof(m, n) : NULL;
	enum problem_kind kind = script_problem(n);
	struct problem *p;

	if (successor)
		kind = PROBLEM_SCRIPT_REPLACED;
	else if (script_kill_is_too_late(m, n, now_ms))
		kind = PROBLEM_SCRIPT_OVERTAKEN;
	p = problem_add(list, kind, n, since_ms);
	p->other_id = successor ? successor->id : 0;
	return p;
}

/* --- refusals --------------------------------------------------------------------------------- */

/* Maps a denial to its problem. PROBLEM_NONE: another check reports it. */
static const enum problem_kind kinds[] = {
    [DENIED_BUSY] = PROBLEM_BLOCKED,
    [DENIED_LOADING] = PROBLEM_LOADING,
    [DENIED_MEMORY] = PROBLEM_OUT_OF_MEMORY,
    [DENIED_DISK] = PROBLEM_CANNOT_SAVE,
    [DENIED_REPLICAS] = PROBLEM_REPLICAS_FEW,
    [DENIED_PAUSE] = PROBLEM_PAUSED,
    [DENIED_FULL] = PROBLEM_FULL,
    [DENIED_CERTIFICATE] = PROBLEM_NONE,
};

#define BUS_BUFFERS_MIN_BYTES       (4 << 20)
#define BUS_BUFFERS_UNLIMITED_BYTES (256 << 20) /* without maxmemory */

bool has_large_bus_buffers(const struct info_facts *f)
{
	return f->bus_buffers_bytes >= BUS_BUFFERS_MIN_BYTES &&
	       f->bus_buffers_bytes >=
		   (f->maxmemory_bytes > 0 ? f->maxmemory_bytes / 4 : BUS_BUFFERS_UNLIMITED_BYTES);
}

static struct problem *add_refusal(const struct model *m, const struct node *n, enum denial why,
				   int64_t since_ms, int64_t now_ms, struct problems *list)
{
	if (why == DENIED_BUSY)
		return add_script_problem(m, n, since_ms, now_ms, list);
	return problem_add(list,
			   why == DENIED_MEMORY && has_large_bus_buffers(&n->info)
			       ? PROBLEM_BUS_FILLS_MEMORY
			       : kinds[why],
			   n, since_ms);
}

static void find_replica_refusals(const struct model *m, const struct node *n,
				  struct problems *list)
{
	struct availability s;

	availability_of_replica_reads(n, &s);
	if (s.why == DENIED_BUSY || s.why == DENIED_FULL)
		/* A node that has never returned INFO may be the master. */
		add_refusal(m, n, s.why, s.since_ms, model_now_ms(m), list)->health =
		    node_refuses_all_clients(n) ? HEALTH_CRITICAL : HEALTH_WARNING;
	else if (s.why == DENIED_STALE)
		problem_expect(m, problem_add(list, PROBLEM_READS_REFUSED, n, 0),
			       expect_join(m, n));
	if (s.why != DENIED_LOADING && node_phase(m, n) != SERVER_LOADING)
		return;
	struct problem *p = problem_add(list, PROBLEM_LOADING, n, 0);

	p->health = HEALTH_WARNING;
	problem_expect(m, p, expectation_if(node_is_busy(m, n), expect_phase_end(m, n)));
}

static void find_missing_clients(const struct group *g, const struct node *n, struct problems *list)
{
	struct problem *p;

	if (!g->comeback.has_failed)
		return;
	p = problem_add(list, PROBLEM_CLIENTS_MISSING, n, g->comeback.ended_ms);
	p->count =
	    g->comeback.last_count < g->comeback.before ? g->comeback.last_count : FACT_UNKNOWN;
	p->of = g->comeback.before;
	p->other_id = g->comeback.left_id;
}

/*
 * Finds a database or keyspace notifications that the master had before the outage and lacks now.
 */
static void find_lost_settings(const struct group *g, const struct node *n, int64_t now_ms,
			       struct problems *list)
{
	const struct comeback *c = &g->comeback;

	if (!client_recovery_had_outage(g, now_ms))
		return;
	if (c->lacked_database > 0)
		problem_add(list, PROBLEM_DATABASE_GONE, n, 0)->count = c->lacked_database;
	if (c->had_events && n->config[CONFIG_NOTIFIES] == 0 && server_has_subscribers(n, g))
		problem_add(list, PROBLEM_EVENTS_GONE, n, 0);
}

static void find_master_refusals(const struct model *m, const struct group *g, const struct node *n,
				 int64_t now_ms, struct problems *list)
{
	int percent = maxmemory_warning_percent(n);
	struct availability s;

	availability_of_writes_undated(m, g, &s);
	if (s.state == AVAILABILITY_REFUSED && kinds[s.why] != PROBLEM_NONE)
		availability_of_writes(m, g, &s);
	/* A switchover pauses the old master, and fences it with min-replicas-to-write. */
	if (s.state == AVAILABILITY_REFUSED && kinds[s.why] != PROBLEM_NONE)
		problem_expect(
		    m, add_refusal(m, n, s.why, s.since_ms, now_ms, list),
		    expectation_if(s.why == DENIED_REPLICAS, expect_switchover_end(m, g, now_ms)));
	else if (s.state == AVAILABILITY_DEGRADED && s.why == DENIED_PAUSE)
		problem_expect(m, problem_add(list, PROBLEM_PAUSE_BEGINS, n, 0),
			       expect_switchover_end(m, g, now_ms));
	else if (s.state == AVAILABILITY_DEGRADED)
		problem_add(list, PROBLEM_NEARLY_FULL, n, 0);
	if (node_accepts_no_connections(n))
		problem_add(list, PROBLEM_NO_NEW_CONNECTIONS, n, n->knocks.failed_ms);
	if (s.state != AVAILABILITY_REFUSED) {
		find_missing_clients(g, n, list);
		find_lost_settings(g, n, now_ms, list);
	}
	if (s.state == AVAILABILITY_OK && status_failed(n->info.rdb_last_bgsave_status))
		problem_add(list, PROBLEM_DISK_FAILS, n, 0);
	if (s.state == AVAILABILITY_OK && percent > 0)
		problem_add(list, PROBLEM_MEMORY_SHORT, n, 0)->count = percent;
}

/* True while new clients can ask some Sentinel for the master. */
static bool some_sentinel_serves(const struct model *m, uint32_t deployment_id)
{
	FOR_EACH_NODE(n, m, deployment_id)
		if (n->is_sentinel && node_answers(n) && !certificate_has_expired(n))
			return true;
	return false;
}

/*
 * A server whose certificate has expired, or was replaced by a wrong one, serves the connections
 * that it has; new ones fail.
 */
static void find_bad_certificate(const struct model *m, const struct node *n, bool is_master,
				 int64_t now_ms, struct problems *list)
{
	struct problem *p;

	if (node_is_connected(n) && n->certificate.refused)
		problem_add(list, PROBLEM_CERTIFICATE_REFUSED, n, 0);
	if (!certificate_has_expired(n))
		return;
	p = problem_add(list,
			n->certificate.of_issuer ? PROBLEM_AUTHORITY_EXPIRED
						 : PROBLEM_CERTIFICATE_EXPIRED,
			n, 0);
	p->needed = -1000 * certificate_left_s(m, certificate_of(n), now_ms);
	/* A server whose role is unknown may be the master, so it stays critical. */
	if (n->is_sentinel ? some_sentinel_serves(m, n->deployment_id)
			   : !is_master && n->group_id != 0)
		p->health = HEALTH_WARNING;
}

void find_refusals(const struct model *m, const struct group *g, const struct node *n,
		   int64_t now_ms, struct problems *list)
{
	bool is_master = node_is_master_of(m, n, g);

	if (!n->is_sentinel && is_master && !(server_was_loading(n) && node_is_former_master(n)))
		find_master_refusals(m, g, n, now_ms, list);
	else if (!n->is_sentinel)
		find_replica_refusals(m, n, list);
	if (has_large_bus_buffers(&n->info) && node_answers(n))
		problem_add(list, PROBLEM_BUS_BUFFERS, n, 0)->count = n->info.bus_buffers_bytes;
	find_denied_promotion(m, n, list);
	find_bad_certificate(m, n, is_master, now_ms, list);
}

/* Returns a more specific problem kind if the cause of the errors is known; else `kind`. */
static enum problem_kind refine_by_cause(const struct model *m, const struct group *g,
					 const struct node *n, enum problem_kind kind)
{
	if (kind == PROBLEM_REJECTS_CLIENTS && clients_refused_by_protected_mode(n))
		return PROBLEM_PROTECTED;
	if (kind == PROBLEM_WRITES_TO_REPLICA && n->info.mode == MODE_CLUSTER)
		return server_last_role(n) == ROLE_MASTER ? PROBLEM_WRONG_SHARD : PROBLEM_REDIRECTS;
	if (kind == PROBLEM_COMMANDS_FAIL && server_lacks_password(m, n))
		return PROBLEM_PASSWORD_GONE;
	if (kind == PROBLEM_WRONG_LOGINS && acl_users_lack_login(n))
		return PROBLEM_USER_MISSING;
	if (kind == PROBLEM_WRONG_LOGINS && g && node_is_master_of(m, n, g) &&
	    g->comeback.lacks_user && client_recovery_had_outage(g, model_now_ms(m)))
		return PROBLEM_USER_GONE;
	return kind;
}

/* True for writes to a replica that is master now. A cluster's master can still redirect them. */
static bool ended_with_promotion(const struct node *n, const struct error_run *r)
{
	if (r->fault != FAULT_WRITES_TO_REPLICA || server_last_role(n) != ROLE_MASTER)
		return false;
	return n->info.mode != MODE_CLUSTER || r->last_ms <= n->role_ms;
}

/* Clients that follow the slot map then reach n instead of that node. */
static bool is_announced_by_another(const struct model *m, const struct node *n)
{
	FOR_EACH_NODE(other, m, n->deployment_id)
		if (announced_address_owner(m, other) == n &&
		    node_announces_wrong_address(m, other))
			return true;
	return false;
}

void find_client_errors(const struct model *m, const struct group *g, const struct node *n,
			struct problems *list)
{
	static const enum problem_kind of_fault[FAULT_COUNT] = {
	    [FAULT_WRITES_TO_REPLICA] = PROBLEM_WRITES_TO_REPLICA,
	    [FAULT_WRONG_PASSWORD] = PROBLEM_WRONG_LOGINS,
	    [FAULT_NO_PASSWORD] = PROBLEM_NO_LOGINS,
	    [FAULT_FORBIDDEN] = PROBLEM_COMMANDS_FORBIDDEN,
	    [FAULT_TURNED_AWAY] = PROBLEM_REJECTS_CLIENTS,
	    [FAULT_OUTPUT_LIMIT] = PROBLEM_CLOSES_CLIENTS,
	    [FAULT_QUERY_LIMIT] = PROBLEM_CLOSES_CLIENTS,
	    [FAULT_MEMORY_LIMIT] = PROBLEM_CLOSES_CLIENTS,
	    [FAULT_UNKNOWN_SCRIPT] = PROBLEM_SCRIPTS_UNKNOWN,
	    [FAULT_UNKNOWN_GROUP] = PROBLEM_GROUP_UNKNOWN,
	    [FAULT_COMMAND_FAILS] = PROBLEM_COMMANDS_FAIL,
	};

	for (size_t i = 0; i < n->error_run_count; i++) {
		const struct error_run *r = &n->error_runs[i];
		enum problem_kind kind = of_fault[r->fault];
		struct problem *p;

		if (!r->said || kind == PROBLEM_NONE || ended_with_promotion(n, r))
			continue;
		/* The clients are right to write there, and must not be sent to another master. */
		if (kind == PROBLEM_WRITES_TO_REPLICA &&
		    (server_hands_over(n) ||
		     stranger_effect_on(m, n, model_now_ms(m)) == STRANGER_UNREACHED))
			continue;
		kind = refine_by_cause(m, g, n, kind);
		if (kind == PROBLEM_WRONG_SHARD && is_announced_by_another(m, n))
			continue;
		p = problem_add(list, kind, n,
				r->begin_ms < r->last_ms - 1000 ? r->begin_ms : r->last_ms - 1000);
		p->what = (uint8_t)r->fault;
		p->count = r->count;
		p->other_id = master_for_clients(m, g, n);
	}
}
