#include "analysis/health/suspicion.h"

#include <string.h>

#include "model/clients/client_errors.h"
#include "model/clients/clients.h"
#include "analysis/cluster/dissent.h"
#include "analysis/cluster/node_listing.h"
#include "analysis/failover/forecast.h"
#include "analysis/health/health.h"
#include "analysis/health/health_checks.h"
#include "analysis/load/hot_shard.h"
#include "analysis/membership/relatives.h"
#include "model/failover/manager.h"
#include "model/load/load_history.h"
#include "model/replication/catch_up.h"
#include "model/replication/full_resync.h"
#include "analysis/replication/lag.h"
#include "analysis/sentinel/agreement_verdict.h"
#include "analysis/reach/cause.h"
#include "model/change.h"
#include "model/address.h"
#include "model/announced.h"
#include "model/cluster/bus_reports.h"
#include "model/phase.h"

#define RATE_MS        800  /* two polls */
#define RETRY_MS       1500 /* covers a client that retries once a second */
#define FEW_POLLS_MS   5500
#define FREQUENT_GAP_S 10
#define RARE_GAP_S     3600
#define REPEATS_LEAST  3
#define HOT_TIMES      2
#define SAMPLE_MS      100
#define COOL_PERCENT   20 /* still below HOT_PERCENT at twice the traffic */

/* A counter has no timestamps, so its average rate tells how soon it would grow again. */
static int64_t next_increment_ms(const struct node *n, int64_t count)
{
	int64_t gap_s = count >= REPEATS_LEAST ? n->info.uptime_s / count : INT64_MAX;

	if (gap_s > RARE_GAP_S)
		return 0;
	return gap_s < 1 || gap_s > FREQUENT_GAP_S ? RETRY_MS : FEW_POLLS_MS;
}

/* True if ACL LOG shows that no login has failed for longer than a snapshot would keep polling. */
static bool failed_logins_are_old(const struct node *n)
{
	const struct culprit *last = culprit_of(n, FAULT_LAST_LOGIN);

	return last && last->idle_s * 1000 >= SUSPICION_MAX_MS;
}

bool suspicion_needs_acl_log(const struct node *n)
{
	return next_increment_ms(n, n->info.errors_wrongpass) > 0;
}

/* Each indication below returns for how long after its discovery n is worth polling; 0: it is absent. */

static int64_t refused_clients(const struct node *n)
{
	const struct info_facts *f = &n->info;
	int64_t failed_logins = failed_logins_are_old(n) ? 0 : f->errors_wrongpass;
	const int64_t counters[] = {failed_logins,           f->errors_nogroup,
				    f->rejected_connections, f->closed_for_output,
				    f->closed_for_query,     f->evicted_clients};
	int64_t most = server_is_replica(n) ? next_increment_ms(n, f->errors_readonly) : 0;

	for (size_t i = 0; i < sizeof(counters) / sizeof(counters[0]); i++)
		if (next_increment_ms(n, counters[i]) > most)
			most = next_increment_ms(n, counters[i]);
	return most;
}

/* Client libraries cause a few ERR replies on each new connection. */
static int64_t failed_commands(const struct node *n)
{
	const struct info_facts *f = &n->info;
	bool has_many =
	    f->errors_err >= ERRORS_MANY && (f->errors_err / 3 > f->connections_received ||
					     f->errors_err > f->commands_processed / 10);

	if (server_last_role(n) == ROLE_REPLICA)
		return f->unexpected_errors > 0 ? RETRY_MS : 0;
	return has_many || f->errors_noscript >= REPEATS_LEAST ? RATE_MS : 0;
}

/* True if a linked replica has not yet been seen at its master's offset. */
static bool seems_to_lag(const struct model *m, const struct node *n)
{
	const struct node *master = model_node(m, n->upstream_id);

	if (!master || !node_answers(master) || !server_is_linked(n) || n->in_step.kept)
		return false;
	bool has_same_stream =
	    n->info.replid[0] && strcmp(n->info.replid, master->info.replid) == 0;
	bool is_behind = n->info.slave_repl_offset >= 0 &&
			 n->info.slave_repl_offset < master->info.master_repl_offset;

	return has_same_stream && is_behind && catch_up_is_listed_online(m, n, master);
}

static int64_t lag(const struct model *m, const struct node *n)
{
	bool is_measured = n->in_step.behind && n->lag_meter.mark_count > 1 &&
			   lag_meter_bound(&n->lag_meter) == DELAY_EXACT;

	return seems_to_lag(m, n) && !is_measured ? SUSPICION_MAX_MS : 0;
}

static int64_t resyncs(const struct node *n)
{
	const struct info_facts *f = &n->info;
	int64_t each;

	if (server_last_role(n) != ROLE_MASTER || f->connected_slaves < 1 || f->sync_partial_ok < 0)
		return 0;
	each = f->sync_partial_ok / f->connected_slaves;
	if (each < RELINKS_LEAST)
		return 0;
	return n->relinks.count > 0 ? SUSPICION_MAX_MS : next_increment_ms(n, each);
}

static int64_t connection_leak(const struct node *n)
{
	const struct info_facts *f = &n->info;
	const struct client_growth *g = n->clients ? &n->clients->growth[0] : NULL;

	if (!g || f->connected_clients < LEAK_CLIENTS_MIN + LEAK_GROWTH_MIN)
		return 0;
	/* Only growth that has lasted since the first poll can be proved in time. */
	if (f->connected_clients > g->from + 1 && g->from_ms - n->joined_ms < RETRY_MS)
		return SUSPICION_MAX_MS;
	return f->ops_per_sec < f->connected_clients ||
		       (f->maxclients > 0 && f->connected_clients > f->maxclients / 10)
		   ? RATE_MS
		   : 0;
}

static bool has_most_traffic(const struct model *m, const struct deployment *d,
			     const struct node *n)
{
	size_t quieter = 0;

	for (size_t i = 0; i < d->group_count; i++) {
		const struct node *other = model_node(m, d->groups[i]->master_id);

		quieter += other && other->info.ops_per_sec < n->info.ops_per_sec / HOT_TIMES;
	}
	return 2 * quieter >= d->group_count;
}

/* A short sample may fall between two bursts, so it must have half of the usual traffic. */
static bool sample_excludes_hot_shard(const struct node *n)
{
	struct load_span s;

	if (!n->load || n->load->counts[LOAD_CPU_MS] == 0)
		return false;
	s = load_open_span(n);
	return s.ms >= SAMPLE_MS &&
	       s.deltas[LOAD_COMMANDS] * 1000 / s.ms >= n->info.ops_per_sec / 2 &&
	       load_busy_ms(&s) * 100 < s.ms * COOL_PERCENT;
}

static int64_t hot_shard(const struct model *m, const struct node *n)
{
	struct load_point now;
	bool is_measured = load_history_current(n, &now);

	if (!node_has_slots(n) || n->info.ops_per_sec < HOT_OPS_PER_S ||
	    (is_measured ? load_point_busy(&now) < HOT_PERCENT : sample_excludes_hot_shard(n)) ||
	    !has_most_traffic(m, model_deployment(m, n->deployment_id), n))
		return 0;
	return is_measured ? SUSPICION_MAX_MS : FEW_POLLS_MS;
}

/* The server's estimate of a load is stated only once a second reply has shown progress. */
static bool awaits_load_progress(const struct node *n, int64_t now_ms)
{
	return node_answers(n) && node_load_is_unproven(n) && n->info.loading_eta_s > 1 &&
	       now_ms - n->phase.first_ms < RATE_MS;
}

bool suspicion_needs_poll(const struct model *m, const struct node *n, int64_t now_ms)
{
	if (awaits_load_progress(n, now_ms))
		return now_ms - n->info_at_ms >= SAMPLE_MS;
	/* A replica that replied once, and before its master, only seems to lag. */
	if (server_last_role(n) == ROLE_REPLICA)
		return n->info_at_ms == n->role_ms && seems_to_lag(m, n);
	return n->load && n->info_at_ms - n->load->first_ms < SAMPLE_MS &&
	       now_ms - n->load->first_ms >= SAMPLE_MS && hot_shard(m, n) > 0;
}

static int64_t disagreement(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	struct agreement a;

	if (!g || g->view_count == 0 || !node_is_master_of(m, n, g))
		return 0;
	agreement_of(m, g, model_now_ms(m), &a);
	return a.dissenting > 0 ? FEW_POLLS_MS : 0;
}

static bool awaits_address_probe(const struct model *m, const struct node *n)
{
	bool works = n->member ? n->member->own_addr_works : n->announced_works;

	return address_needs_probe(m, n) && (!works || address_has_moved(m, n));
}

static int64_t cluster_node(const struct model *m, const struct node *n)
{
	if (n->member && n->member->open_count > 0 && n->info.errors_tryagain > 0)
		return SUSPICION_MAX_MS;
	if (awaits_address_probe(m, n))
		return FEW_POLLS_MS;
	return n->info.errors_moved >= ERRORS_MANY &&
		       n->info.errors_moved > n->info.connections_received
		   ? RATE_MS
		   : 0;
}

static int64_t two_masters(const struct model *m, const struct node *n)
{
	return relative_may_conflict(m, n) ? RETRY_MS : 0;
}

const char *suspicion_indication(const struct model *m, const struct node *n)
{
	const struct {
		int64_t span_ms;
		const char *what;
	} all[] = {
	    {refused_clients(n), "still refuses clients"},
	    {failed_commands(n), "still returns errors"},
	    {lag(m, n), "lags"},
	    {resyncs(n), "keeps losing its replicas"},
	    {connection_leak(n), "has a connection leak"},
	    {hot_shard(m, n), "is overloaded"},
	    {disagreement(m, n), "is the master for all Sentinels"},
	    {cluster_node(m, n), "still redirects clients, or has a wrong address"},
	    {two_masters(m, n), "is a second master"},
	    {client_errors_are_undecided(m, n) ? SUSPICION_MAX_MS : 0, "still returns errors"},
	};

	for (size_t i = 0; i < sizeof(all) / sizeof(all[0]); i++)
		if (all[i].span_ms > 0 && n->info_at_ms - n->joined_ms < all[i].span_ms)
			return all[i].what;
	return NULL;
}

/* Whatever else is wrong, the readiness depends on whether the candidate's lag is above the warning. */
static bool lag_is_undecided(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	struct forecast f;

	if (!g || n->info_at_ms - n->joined_ms >= lag(m, n) ||
	    replica_lag_ms(m, n) >= LAG_WARNING_MS || n->lag_now_s >= LAG_WARNING_MS / 1000)
		return false;
	forecast_group(m, g, FORECAST_CRASH, model_now_ms(m), &f, NULL);
	return f.eligible > 0 && f.replicas[0].node_id == n->id;
}

static bool looks_healthy(const struct model *m, const struct node *n, int64_t now_ms)
{
	const struct group *g = model_group(m, n->group_id);
	struct verdict v;

	if (g)
		health_group(m, g, now_ms, &v);
	else
		health_ungrouped_node(m, n, now_ms, &v);
	return v.health < HEALTH_WARNING;
}

/* Until its failures are counted, a resync loop looks like a resync that needs only time. */
static bool may_have_resync_loop(const struct model *m, const struct deployment *d)
{
	FOR_EACH_NODE(n, m, d->id)
		if (n->info_at_ms - n->joined_ms < RETRY_MS && full_resync_awaits_count(m, n))
			return true;
	return false;
}

/* A failed owner without an address is reported once its replica has had the time for an election. */
static bool may_have_lost_owner(const struct deployment *d)
{
	return d->cluster && d->cluster->owner_failed_ms != 0 && d->cluster->lost_owner_slots == 0;
}

static bool reports_missing_member(const struct model *m, const struct deployment *d,
				   const struct node *by)
{
	FOR_EACH_NODE(n, m, d->id)
		if (n != by && node_listing_of(m, by, n) == LISTED_MISSING)
			return true;
	return false;
}

static bool knows_too_few_members(const struct deployment *d, const struct node *n)
{
	return n->cluster_info_at_ms != 0 && n->cluster_info.known_nodes > 1 &&
	       n->cluster_info.known_nodes < (int64_t)d->member_count;
}

/* A voter's first list may predate a member that it has forgotten. Only its next one names that. */
static bool may_have_forgotten_member(const struct model *m, const struct deployment *d,
				      int64_t now_ms)
{
	if (!d->cluster || now_ms - d->complete_ms >= SUSPICION_MAX_MS)
		return false;
	FOR_EACH_NODE(n, m, d->id)
		if (node_has_slots(n) && node_answers(n) && knows_too_few_members(d, n) &&
		    n->member->self_ms - d->complete_ms < RETRY_MS &&
		    !reports_missing_member(m, d, n))
			return true;
	return false;
}

static bool has_suspect(const struct model *m, const struct deployment *d, int64_t now_ms)
{
	FOR_EACH_NODE(n, m, d->id) {
		if (full_resync_seems_to_fail(m, n))
			return true;
		if (node_answers(n) && (lag_is_undecided(m, n) || (suspicion_indication(m, n) &&
								   looks_healthy(m, n, now_ms))))
			return true;
	}
	return false;
}

bool suspicion_awaits_gossip(const struct model *m, const struct deployment *d, int64_t now_ms,
			     struct cluster_dissent *first)
{
	return d->kind == KIND_CLUSTER &&
	       cluster_find_dissents(m, d, now_ms + SUSPICION_MAX_MS, first, first ? 1 : 0) != 0;
}

static enum health health_of(const struct model *m, const struct deployment *d, int64_t now_ms)
{
	struct verdict v;

	health_deployment(m, d, now_ms, &v);
	return v.health;
}

/* Only the setting tells a wrong announcement from NAT, or from a fault of the network. */
static bool awaits_announce_setting(const struct model *m, const struct node *n)
{
	enum server_config setting =
	    bus_port_is_in_doubt(m, n) ? CONFIG_ANNOUNCE_BUS_PORT : announced_setting_of(m, n);

	return setting != CONFIG_COUNT && n->config[setting] == FACT_UNKNOWN &&
	       n->config_refused == ERROR_NONE && n->info_at_ms - n->joined_ms < SUSPICION_MAX_MS;
}

bool suspicion_remains(const struct model *m, const struct deployment *d, int64_t now_ms)
{
	if (root_causes_of(m, d)->is_pending || deployment_is_settling(d, now_ms) ||
	    may_have_resync_loop(m, d) || may_have_lost_owner(d) ||
	    may_have_forgotten_member(m, d, now_ms))
		return true;
	FOR_EACH_NODE(n, m, d->id)
		if (awaits_load_progress(n, now_ms) || manager_is_undecided(m, n) ||
		    awaits_announce_setting(m, n))
			return true;
	if (has_suspect(m, d, now_ms))
		return health_of(m, d, now_ms) != HEALTH_CRITICAL;
	return suspicion_awaits_gossip(m, d, now_ms, NULL) && health_of(m, d, now_ms) == HEALTH_OK;
}
