#include "model/server_config.h"

#include <stddef.h>
#include <stdlib.h>

#include "model/address.h"
#include "model/announced.h"
#include "model/cluster/bus_reports.h"
#include "model/clients/client_errors.h"
#include "model/load/fsync_waits.h"
#include "model/load/load_history.h"
#include "model/store.h"
#include "model/server_timing.h"
#include "model/replication/full_resync.h"

static const struct {
	const char *name;
	int64_t default_value;
} configs[] = {
#define X(id, name, part, default_value) {name, default_value},
    SERVER_CONFIG(X)
#undef X
};

const char *server_config_name(enum server_config c)
{
	return (unsigned)c < CONFIG_COUNT ? configs[c].name : "?";
}

int64_t server_config_of(const struct node *n, enum server_config c, bool *is_reported)
{
	bool known = n->config[c] != FACT_UNKNOWN;
	if (is_reported != NULL)
		*is_reported = known;
	return known ? n->config[c] : configs[c].default_value;
}

#define PING_SLACK_S 2

int64_t server_config_silence_s(const struct node *master)
{
	bool is_reported;
	int64_t ping_s = server_config_of(master, CONFIG_REPL_PING_PERIOD, &is_reported);

	return is_reported ? ping_s + PING_SLACK_S : FACT_UNKNOWN;
}

void node_forget_config(struct node *n)
{
	for (unsigned c = 0; c < CONFIG_COUNT; c++)
		n->config[c] = FACT_UNKNOWN;
}

bool server_config_gets_multiple(const struct node *n)
{
	return strtol(n->info.version, NULL, 10) >= 7;
}

/* Such a replica can be elected only for a limited time, which depends on its settings. */
static bool has_lost_its_master(const struct node *n)
{
	return n->info.mode == MODE_CLUSTER && n->info.role == ROLE_REPLICA &&
	       n->info.master_link_up == 0;
}

/* A master's ping period cannot be read after its failure. For a hidden one, its replica's counts. */
static bool may_need_manual_failover(const struct model *m, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);

	return d && d->kind == KIND_REPLICATION &&
	       (n->info.role == ROLE_MASTER ? n->info.replica_count > 0
					    : node_is_hidden(model_node(m, n->upstream_id)));
}

/* A standalone replica's promotion is saved only if it persists its data. */
static bool may_restart_as_master(const struct model *m, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);

	return n->info.role == ROLE_MASTER || (d && d->kind == KIND_REPLICATION);
}

/* Such a replica may refuse writes once promoted. Since 7.0 its reply to PING shows that, so its
 * settings are not needed. */
static bool cannot_save(const struct node *n)
{
	return n->info.role == ROLE_REPLICA && !node_version_from(n, 7, 0) &&
	       status_failed(n->info.rdb_last_bgsave_status);
}

/* From 8.0 on a replica can buffer the writes of a full resync itself. */
static bool may_buffer_at_replica(const struct node *n)
{
	return node_version_from(n, 8, 0) &&
	       (n->info.role == ROLE_REPLICA || n->info.connected_slaves > 0);
}

/* Returns the setting that enables a separate channel for full resyncs in Redis or Valkey. */
static enum server_config channel_setting(const struct node *n)
{
	return n->info.valkey ? CONFIG_DUAL_CHANNEL : CONFIG_RDB_CHANNEL;
}

static bool is_cluster_master(const struct node *n)
{
	return n->info.mode == MODE_CLUSTER && n->info.role == ROLE_MASTER;
}

static bool has_stalled_in_cluster(const struct node *n)
{
	return n->info.mode == MODE_CLUSTER && n->load_past && n->load_past->stall_count > 0;
}

#define NEW_AOF_MAX_UPTIME_S 900

bool server_started_with_empty_aof(const struct node *n)
{
	const struct info_facts *f = &n->info;
	bool is_alone =
	    f->role == ROLE_MASTER && f->connected_slaves == 0 && f->mode != MODE_CLUSTER;
	bool has_empty_aof =
	    f->aof_enabled == 1 && f->aof_base_bytes == 0 && f->aof_rewrite_in_progress == 0;

	return is_alone && has_empty_aof && f->rdb_saves <= 0 && f->uptime_s >= 0 &&
	       f->uptime_s <= NEW_AOF_MAX_UPTIME_S;
}

enum server_config server_databases_setting(const struct node *n)
{
	return n->info.mode == MODE_CLUSTER ? CONFIG_CLUSTER_DATABASES : CONFIG_DATABASES;
}

static bool has_databases_setting(const struct node *n)
{
	return n->info.mode != MODE_CLUSTER || (n->info.valkey && node_version_from(n, 9, 0));
}

int64_t server_databases(const struct node *n)
{
	return has_databases_setting(n) ? n->config[server_databases_setting(n)] : 1;
}

/* These settings decide what a switchover means for clients. */
static bool is_compared(const struct node *n, enum server_config c)
{
	const struct info_facts *f = &n->info;

	/* INFO reports replica-read-only only after the master is demoted. */
	if (c == CONFIG_READ_ONLY)
		return f->role == ROLE_MASTER && f->mode != MODE_CLUSTER && f->connected_slaves > 0;
	if (c == server_databases_setting(n))
		return f->role == ROLE_REPLICA && has_databases_setting(n);
	return c == CONFIG_NOTIFIES && (f->role == ROLE_REPLICA || f->connected_slaves > 0 ||
					f->patterns > 0 || f->channels > 0);
}

static bool was_promoted_although_barred(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	return g && g->past_obstacle.barred_id == n->id && n->info.role == ROLE_MASTER &&
	       !n->member;
}

static bool shapes_sync_buffer(const struct node *n, enum server_config c)
{
	if (c == CONFIG_DISKLESS)
		return n->info.role == ROLE_MASTER;
	if (c == CONFIG_SYNC_BUFFER)
		return n->info.role == ROLE_REPLICA && !n->info.valkey;
	return c == channel_setting(n);
}

static bool matters_in_any_role(const struct node *n, enum server_config c)
{
	switch (c) {
	case CONFIG_RESERVED:
	case CONFIG_SUBNETS:
		return n->info.priority_clients != FACT_UNKNOWN;
	case CONFIG_NO_HUGE_PAGES:
		return true;
	case CONFIG_FULL_COVERAGE:
	case CONFIG_MIGRATION_BARRIER:
	case CONFIG_MIGRATION:
		return n->info.mode == MODE_CLUSTER;
	default:
		return false;
	}
}

static bool explains_address(const struct model *m, const struct node *n, enum server_config c)
{
	switch (c) {
	case CONFIG_REPLICA_ANNOUNCE_IP:
	case CONFIG_REPLICA_ANNOUNCE_PORT:
	case CONFIG_CLUSTER_ANNOUNCE_IP:
	case CONFIG_CLUSTER_ANNOUNCE_PORT:
		return announced_setting_of(m, n) == c;
	case CONFIG_ANNOUNCE_BUS_PORT:
	case CONFIG_CLUSTER_PORT:
		return bus_port_is_in_doubt(m, n);
	default:
		return false;
	}
}

bool server_config_matters(const struct model *m, const struct node *n, enum server_config c)
{
	if (n->info_at_ms == 0 || n->is_sentinel)
		return false;
	switch (c) {
	case CONFIG_NODE_TIMEOUT:
		return has_lost_its_master(n) || has_stalled_in_cluster(n) ||
		       address_has_moved(m, n) || bus_report_is_overdue(m, n);
	case CONFIG_VALIDITY_FACTOR:
		return has_lost_its_master(n);
	case CONFIG_SLOW_LOG_US:
	case CONFIG_LATENCY_MS:
		return n->info.role == ROLE_MASTER;
	case CONFIG_REPL_PING_PERIOD:
		return has_lost_its_master(n) || may_need_manual_failover(m, n);
	case CONFIG_MIN_REPLICAS: /* a master with no good replica fails any minimum */
		return n->info.role == ROLE_REPLICA ? n->info.good_replicas != FACT_UNKNOWN
						    : n->info.good_replicas > 0;
	case CONFIG_STOP_WRITES:
		return cannot_save(n);
	case CONFIG_READS_WHEN_DOWN:
		return n->cluster_info_at_ms != 0 && !n->cluster_info.state_ok;
	case CONFIG_HAND_OVER:
		return n->info.mode == MODE_CLUSTER && n->info.valkey && node_version_from(n, 8, 1);
	case CONFIG_BUFFER_HARD:
	case CONFIG_BUFFER_SOFT:
	case CONFIG_BUFFER_SOFT_S:
		return (n->info.role == ROLE_MASTER && n->info.connected_slaves > 0) ||
		       may_buffer_at_replica(n);
	case CONFIG_RDB_CHANNEL:
	case CONFIG_DUAL_CHANNEL:
	case CONFIG_DISKLESS:
	case CONFIG_SYNC_BUFFER:
		return may_buffer_at_replica(n) && shapes_sync_buffer(n, c);
	case CONFIG_IGNORES_MAXMEMORY:
		return n->info.role == ROLE_REPLICA && n->info.maxmemory_bytes > 0;
	case CONFIG_CLUSTER_PRIORITY:
		return n->info.mode == MODE_CLUSTER && n->info.role == ROLE_REPLICA &&
		       n->info.valkey && node_version_from(n, 9, 2);
	case CONFIG_SAVES:
		return cannot_save(n) || (n->info.aof_enabled == 0 && may_restart_as_master(m, n));
	case CONFIG_PRIORITY:
		return was_promoted_although_barred(m, n);
	case CONFIG_ENDPOINTS:
		return is_cluster_master(n) && node_version_from(n, 7, 0);
	case CONFIG_FSYNC_ALWAYS:
		return fsync_waits_are_uncounted(n);
	case CONFIG_UNREAD_DUMP:
		return server_started_with_empty_aof(n);
	case CONFIG_PROTECTED:
	case CONFIG_LOOPBACK:
		return n->link.open;
	default:
		return matters_in_any_role(n, c) || explains_address(m, n, c) || is_compared(n, c);
	}
}

bool server_has_password(const struct node *n)
{
	return n->link.state == LINK_UP && !n->link.open && n->certificate_s == 0 &&
	       !endpoint_is_unix(&n->addr) && !endpoint_is_unix(&n->dial);
}

bool server_lacks_password(const struct model *m, const struct node *n)
{
	const struct group *g = n->link.open ? model_group(m, n->group_id) : NULL;
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	return master && (n == master ? g->comeback.had_password : server_has_password(master));
}

bool server_lacks_database(const struct node *n, const struct node *master)
{
	return master && server_databases(n) != FACT_UNKNOWN &&
	       master->info.last_database >= server_databases(n);
}

bool server_has_fixed_backlog(const struct node *n)
{
	return n->info.version[0] != '\0' && !node_version_from(n, 7, 0);
}

int64_t server_replica_hard_limit(const struct node *n, int64_t configured, int64_t backlog)
{
	return configured > 0 && configured < backlog && !server_has_fixed_backlog(n) ? backlog
										      : configured;
}

bool server_lacks_notifications(const struct node *n, const struct node *master)
{
	return master && master->config[CONFIG_NOTIFIES] == 1 && n->config[CONFIG_NOTIFIES] == 0;
}

bool server_has_subscribers(const struct node *n, const struct group *g)
{
	return n->info.patterns > 0 || n->info.channels > (g->view_count > 0);
}

static bool misses_notifications(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	if (n->info.role == ROLE_MASTER)
		return g && g->comeback.had_events && n->config[CONFIG_NOTIFIES] != 1 &&
		       server_has_subscribers(n, g);
	return server_lacks_notifications(n, model_node(m, n->upstream_id));
}

/* True if min-replicas-to-write exceeds the number of other members in n's group. */
static bool requires_too_many_replicas(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	return g && n->config[CONFIG_MIN_REPLICAS] >= (int64_t)g->member_count;
}

/* A switchover raises min-replicas-to-write on the old master until just after its demotion. */
static bool may_be_fenced(const struct model *m, const struct node *n)
{
	const struct node *master = n->repointed_ms != 0 ? model_node(m, n->upstream_id) : NULL;
	return master && n->config[CONFIG_MIN_REPLICAS] > master->config[CONFIG_MIN_REPLICAS];
}

/* Selects the masters to check often for redirections to "?" (a missing host name). To keep the
 * cost constant: the first master, one more in rotation, and those known to be affected. */
static bool may_redirect_nowhere(const struct model *m, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);

	if (!d || d->group_count == 0 || !n->member || n->member->hostname[0])
		return false;
	return n->config[CONFIG_ENDPOINTS] == 1 || d->groups[0]->id == n->group_id ||
	       d->groups[(size_t)(model_now_ms(m) / 1000) % d->group_count]->id == n->group_id;
}

#define REFUSAL_RECENT_MS 5000

/* The reserve of connections may just have been set, or an operator may be lowering it. */
static bool reserve_may_refuse(const struct model *m, const struct node *n)
{
	int64_t refused_ms = n->denials.turned_away_ms;

	return (refused_ms != 0 && model_now_ms(m) - refused_ms < REFUSAL_RECENT_MS) ||
	       (clients_unused_reserve(n, &n->info) > 0 && clients_near_maxclients(n, &n->info));
}

static bool is_urgent(const struct model *m, const struct node *n, enum server_config c)
{
	switch (c) {
	case CONFIG_NOTIFIES:
		return misses_notifications(m, n);
	case CONFIG_READ_ONLY:
		return n->config[c] == 0;
	case CONFIG_BUFFER_HARD:
		return full_resync_overflowed_at(m, n);
	case CONFIG_RESERVED:
	case CONFIG_SUBNETS:
		return reserve_may_refuse(m, n);
	case CONFIG_ENDPOINTS:
		return may_redirect_nowhere(m, n);
	case CONFIG_MIN_REPLICAS:
		return n->info.role == ROLE_MASTER || requires_too_many_replicas(m, n) ||
		       may_be_fenced(m, n);
	default:
		return c == CONFIG_STOP_WRITES || c == CONFIG_PRIORITY;
	}
}

/* Polls every second for settings that an operator may be fixing, so that the result shows
 * promptly. */
int64_t server_config_poll_interval_ms(const struct model *m, const struct node *n,
				       enum server_config c)
{
	return is_urgent(m, n, c) ? 900 : 60000;
}

/* Records whether CONFIG GET is forbidden. Temporary errors such as BUSY and LOADING are
 * ignored. */
void config_answer(struct model *m, const struct observation *obs, struct node *n)
{
	enum server_error refused = ERROR_NONE;
	if (obs->answer == ANSWER_REFUSED)
		refused = obs->error;
	if (refused != ERROR_NONE && refused != ERROR_NOPERM && refused != ERROR_UNKNOWN_COMMAND)
		return;
	if (n->config_refused != refused)
		m->changed |= TOPIC_HEALTH;
	n->config_refused = refused;
}

/* --- the configuration file ------------------------------------------------------------------- */

static bool keeps_role_in_file(const struct node *n)
{
	return n->info_at_ms != 0 && n->info.mode == MODE_STANDALONE;
}

const char *server_role_persistence_error(const struct node *n)
{
	if (!keeps_role_in_file(n))
		return NULL;
	if (n->info.has_config_file == 0)
		return "it has no configuration file";
	return n->rewrites_fail ? "it cannot write its configuration file" : NULL;
}

/* A failed CONFIG REWRITE increments the ERR count. Only 7.0+ has commandstats for subcommands. */
bool server_config_needs_rewrite_check(const struct node *n, int64_t errors)
{
	if (n->rewrites_fail)
		return true;
	return keeps_role_in_file(n) && n->info.has_config_file == 1 &&
	       node_version_from(n, 7, 0) && n->info.errors_err > 0 && n->info.errors_err != errors;
}

void apply_rewrites(struct model *m, const struct observation *obs, struct node *n)
{
	if (n->rewrites_fail != obs->u.rewrites.all_fail)
		m->changed |= TOPIC_HEALTH;
	n->rewrites_fail = obs->u.rewrites.all_fail;
	saved_role_apply_count(m, n, obs->u.rewrites.successes);
}
