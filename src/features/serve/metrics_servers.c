/* The metrics of each server, and of each master's load. Those that redis_exporter also has use its
 * names. */
#include <ctype.h>
#include <stddef.h>
#include <stdio.h>
#include <string.h>

#include "analysis/health/health.h"
#include "analysis/load/slow_causes.h"
#include "features/serve/metrics_private.h"
#include "model/certificate.h"
#include "model/load/commandstats.h"
#include "model/server_kind.h"
#include "analysis/replication/lag.h"
#include "analysis/health/availability.h"
#include "output/output_load.h"

static const struct info_metric {
	const char *name, *type, *help;
	size_t offset; /* into struct info_facts */
} info_metrics[] = {
#define FACT(name, type, member, help)                                                             \
	{                                                                                          \
		name, type, help, offsetof(struct info_facts, member)                              \
	}
    FACT("redis_uptime_in_seconds", "gauge", uptime_s, "Seconds since the server started"),
    FACT("redis_connected_clients", "gauge", connected_clients, "Connected clients"),
    FACT("redis_blocked_clients", "gauge", blocked_clients, "Clients in a blocking command"),
    FACT("redis_max_clients", "gauge", maxclients, "The maxclients limit"),
    FACT("redis_memory_used_bytes", "gauge", used_memory_bytes, "Memory in use"),
    FACT("redis_memory_used_peak_bytes", "gauge", peak_memory_bytes, "Peak memory use"),
    FACT("redis_memory_max_bytes", "gauge", maxmemory_bytes, "maxmemory; 0 is no limit"),
    FACT("redis_rejected_connections_total", "counter", rejected_connections,
	 "Connections refused because of maxclients"),
    FACT("redis_keyspace_hits_total", "counter", keyspace_hits, "Reads that found their key"),
    FACT("redis_keyspace_misses_total", "counter", keyspace_misses, "Reads that did not"),
    FACT("redis_evicted_keys_total", "counter", evicted_keys, "Keys evicted because of maxmemory"),
    FACT("redis_expired_keys_total", "counter", expired_keys, "Keys that expired"),
    FACT("redis_connected_slaves", "gauge", connected_slaves, "Replicas that are linked"),
    FACT("redis_master_repl_offset", "gauge", master_repl_offset, "Replication offset"),
    FACT("redis_replication_backlog_bytes", "gauge", backlog_size_bytes, "Size of the backlog"),
    FACT("redis_replica_resyncs_full", "gauge", sync_full, "Full resyncs served"),
    FACT("redis_replica_partial_resync_accepted", "gauge", sync_partial_ok,
	 "Partial resyncs served"),
    FACT("redis_replica_partial_resync_denied", "gauge", sync_partial_err,
	 "Partial resyncs refused"),
    FACT("redis_rdb_changes_since_last_save", "gauge", rdb_changes_since_last_save,
	 "Changes since the last RDB file"),
    FACT("redis_rdb_last_save_timestamp_seconds", "gauge", rdb_last_save_time,
	 "When the last RDB file was written"),
    FACT("redis_aof_enabled", "gauge", aof_enabled, "1 with an append-only file"),
    FACT("redis_loading_dump_file", "gauge", loading, "1 while it loads its data"),
    FACT("redis_slave_priority", "gauge", priority, "replica-priority"),
    FACT("redis_commands_processed_total", "counter", commands_processed, "Commands executed"),
    FACT("redis_net_input_bytes_total", "counter", net_input_bytes, "Bytes received"),
    FACT("redis_net_output_bytes_total", "counter", net_output_bytes, "Bytes sent"),
    /* redis_exporter has no equivalent: it counts keys per database, and has no rate. */
    FACT("redoubt_keys", "gauge", keys, "Keys in all databases"),
    FACT("redoubt_commands_per_second", "gauge", ops_per_sec, "Commands per second"),
#undef FACT
};

/* Calls write_series for every node with an address. The other nodes would have identical
 * labels. */
static void each_node(struct metrics *w,
		      void (*write_series)(struct metrics *w, const struct deployment *d,
					   const struct node *n, const void *arg),
		      const void *arg)
{
	FOR_EACH_DEPLOYMENT(d, w->m) {

		FOR_EACH_NODE(n, w->m, d->id)
			if (endpoint_is_set(&n->addr))
				write_series(w, d, n, arg);
	}
}

static void write_up(struct metrics *w, const struct deployment *d, const struct node *n,
		     const void *arg)
{
	enum node_status status = node_status(n);

	(void)arg;
	metric_of_node(w, d, n);
	metric_value(w, status == STATUS_UP || status == STATUS_LOADING);
}

static void write_instance_info(struct metrics *w, const struct deployment *d, const struct node *n,
				const void *arg)
{
	(void)arg;
	if (!node_answers(n))
		return;
	metric_of_node(w, d, n);
	metric_label(w, "role",
		     server_last_role(n) == ROLE_REPLICA ? "slave" : role_name(node_role(w->m, n)));
	metric_label(w, n->info.valkey ? "valkey_version" : "redis_version", n->info.version);
	if (n->info.program != PROGRAM_REDIS) {
		metric_label(w, "server", server_id(n));
		metric_label(w, "server_version", server_release(n));
	}
	metric_value(w, 1);
}

static void write_info_field(struct metrics *w, const struct deployment *d, const struct node *n,
			     const void *arg)
{
	const struct info_metric *metric = arg;
	int64_t number;

	memcpy(&number, (const char *)&n->info + metric->offset, sizeof(number));
	if (!node_answers(n) || number == FACT_UNKNOWN)
		return;
	metric_of_node(w, d, n);
	metric_value(w, number);
}

static void write_persistence_status(struct metrics *w, const struct deployment *d,
				     const struct node *n, const void *arg)
{
	const char *text = strcmp(arg, "rdb") == 0 ? n->info.rdb_last_bgsave_status
						   : n->info.aof_last_write_status;

	if (!node_answers(n) || !text[0])
		return;
	metric_of_node(w, d, n);
	metric_value(w, strcmp(text, "ok") == 0);
}

static void write_master_link(struct metrics *w, const struct deployment *d, const struct node *n,
			      const void *arg)
{
	char port[12];

	(void)arg;
	if (!server_is_replica(n) || n->info.master_link_up == FACT_UNKNOWN)
		return;
	snprintf(port, sizeof(port), "%u", (unsigned)n->info.master.port);
	metric_of_node(w, d, n);
	metric_label(w, "master_host", n->info.master.host);
	metric_label(w, "master_port", port);
	metric_value(w, n->info.master_link_up);
}

static void write_lag_bytes(struct metrics *w, const struct deployment *d, const struct node *n,
			    const void *arg)
{
	struct lag lag;

	(void)arg;
	if (n->is_sentinel || node_role(w->m, n) != ROLE_REPLICA)
		return;
	lag_of_now(w->m, n, w->now_ms, &lag);
	if (lag.bytes == FACT_UNKNOWN)
		return;
	metric_of_node(w, d, n);
	metric_value(w, lag.bytes);
}

/* The delay that the screens show. Without a master, or during a full resync, there is none. */
static void write_lag_seconds(struct metrics *w, const struct deployment *d, const struct node *n,
			      const void *arg)
{
	struct lag lag;

	(void)arg;
	if (n->is_sentinel || node_role(w->m, n) != ROLE_REPLICA)
		return;
	lag_shown_without_trend(w->m, n, &lag);
	if (lag.syncing || lag.basis == LAG_BEST || lag.basis == LAG_BEHIND_BEST ||
	    (lag.bytes != 0 && lag.delay_ms == FACT_UNKNOWN))
		return;
	metric_of_node(w, d, n);
	metric_seconds(w, lag.bytes == 0 ? 0 : (double)lag.delay_ms / 1000);
}

static void write_lag_records(struct metrics *w, const struct deployment *d, const struct node *n,
			      const void *arg)
{
	int64_t records = lag_records_of(w->m, n);

	(void)arg;
	if (records == FACT_UNKNOWN)
		return;
	metric_of_node(w, d, n);
	metric_value(w, records);
}

static void write_certificate_expiry(struct metrics *w, const struct deployment *d,
				     const struct node *n, const void *arg)
{
	(void)arg;
	if (!certificate_of(n))
		return;
	metric_of_node(w, d, n);
	metric_value(w, certificate_of(n)->until_s);
}

static void write_eviction(struct metrics *w, const struct deployment *d, const struct node *n,
			   const void *arg)
{
	(void)arg;
	if (!node_answers(n) || n->info.maxmemory_bytes <= 0)
		return;
	metric_of_node(w, d, n);
	metric_value(w, !maxmemory_evicts_nothing(&n->info));
}

static void write_nodes(struct metrics *w)
{
	metric_begin(w, "redis_up", "gauge", "1 when the server answers");
	each_node(w, write_up, NULL);
	metric_begin(w, "redis_instance_info", "gauge", "Role and version");
	each_node(w, write_instance_info, NULL);
	for (size_t i = 0; i < sizeof(info_metrics) / sizeof(info_metrics[0]); i++) {
		metric_begin(w, info_metrics[i].name, info_metrics[i].type, info_metrics[i].help);
		each_node(w, write_info_field, &info_metrics[i]);
	}
	metric_begin(w, "redoubt_evicts_keys", "gauge",
		     "1 when the server evicts keys at maxmemory");
	each_node(w, write_eviction, NULL);
	metric_begin(w, "redis_rdb_last_bgsave_status", "gauge", "1 when the last save went well");
	each_node(w, write_persistence_status, "rdb");
	metric_begin(w, "redis_aof_last_write_status", "gauge",
		     "1 when the append-only file can be written");
	each_node(w, write_persistence_status, "aof");
	metric_begin(w, "redis_master_link_up", "gauge",
		     "1 when a replica is linked to its master");
	each_node(w, write_master_link, NULL);
	metric_begin(w, "redoubt_replica_lag_bytes", "gauge",
		     "Writes that a replica has not got yet");
	each_node(w, write_lag_bytes, NULL);
	metric_begin(w, "redoubt_replica_lag_seconds", "gauge",
		     "Age of the oldest write that a replica lacks");
	each_node(w, write_lag_seconds, NULL);
	metric_begin(w, "redoubt_replica_lag_records", "gauge",
		     "Replication lag of Dragonfly and Kvrocks");
	each_node(w, write_lag_records, NULL);
	metric_begin(w, "redoubt_certificate_expiry_timestamp_seconds", "gauge",
		     "When the TLS certificate of the server expires, or that of its CA");
	each_node(w, write_certificate_expiry, NULL);
}

/* --- the load of masters ---------------------------------------------------------------------- */

/* The master that a series is about. */
struct subject {
	const struct deployment *d;
	const struct group *g;
	const struct node *n;
};

static void write_slow(struct metrics *w, const struct subject *s)
{
	struct slow_causes c;
	bool slow = slow_master_of(w->m, s->g, w->now_ms, &c);

	metric_of_group(w, s->d, s->g);
	metric_value(w, slow);
}

static void write_cause_shares(struct metrics *w, const struct subject *s)
{
	struct slow_causes c;

	if (!slow_master_of(w->m, s->g, w->now_ms, &c))
		return;
	for (size_t i = 0; i < c.count; i++) {
		if (c.items[i].share == 0)
			continue;
		metric_of_group(w, s->d, s->g);
		metric_label(w, "cause", slow_cause_id(&c.items[i]));
		metric_real(w, c.items[i].share / 100.0);
	}
}

static void write_longest_stall(struct metrics *w, const struct subject *s)
{
	struct slow_causes c;

	if (!slow_master_of(w->m, s->g, w->now_ms, &c) || c.longest_stall_ms == FACT_UNKNOWN)
		return;
	metric_of_group(w, s->d, s->g);
	metric_real(w, (double)c.longest_stall_ms / 1000);
}

/* Starts a series labelled with the command's name in commandstats. Returns false for a duplicate,
 * or for a command that used too little time to be tracked permanently. */
static bool begin_command_series(struct metrics *w, const struct subject *s,
				 const struct command_stat *c)
{
	char name[COMMAND_NAME_BYTES];

	if (c->us < LOAD_COMMAND_LEAST_US || !endpoint_is_set(&s->n->addr))
		return false;
	for (const struct command_stat *before = s->n->load->commands; before < c; before++)
		if (strcmp(before->name, c->name) == 0) /* truncated names can collide */
			return false;
	for (size_t i = 0; i < sizeof(name); i++) {
		unsigned char byte = (unsigned char)c->name[i];

		name[i] = (char)(byte == ' ' ? '|' : byte < 0x80 ? tolower(byte) : byte);
	}
	metric_of_node(w, s->d, s->n);
	metric_label(w, "cmd", name);
	return true;
}

static void write_calls(struct metrics *w, const struct subject *s)
{
	for (size_t i = 0; i < s->n->load->command_count; i++)
		if (begin_command_series(w, s, &s->n->load->commands[i]))
			metric_value(w, s->n->load->commands[i].calls);
}

static void write_durations(struct metrics *w, const struct subject *s)
{
	for (size_t i = 0; i < s->n->load->command_count; i++)
		if (begin_command_series(w, s, &s->n->load->commands[i]))
			metric_seconds(w, (double)s->n->load->commands[i].us / 1e6);
}

static void write_cpu_seconds(struct metrics *w, const struct subject *s, double seconds)
{
	if (seconds < 0 || !endpoint_is_set(&s->n->addr))
		return;
	metric_of_node(w, s->d, s->n);
	metric_seconds(w, seconds);
}

static void write_cpu_user(struct metrics *w, const struct subject *s)
{
	write_cpu_seconds(w, s, s->n->info.cpu_user_s);
}

static void write_cpu_system(struct metrics *w, const struct subject *s)
{
	write_cpu_seconds(w, s, s->n->info.cpu_system_s);
}

static const struct {
	const char *name, *type, *help;
	void (*write_series)(struct metrics *w, const struct subject *s);
} load_metrics[] = {
    {"redoubt_slow", "gauge", "1 when the master answers, but lets its clients wait", write_slow},
    {"redoubt_slow_share", "gauge", "The part of a slow master's time that a cause explains",
     write_cause_shares},
    {"redoubt_longest_stop_seconds", "gauge", "The longest recent stall of a slow master",
     write_longest_stall},
    {"redis_commands_total", "counter", "Calls of a command at a master", write_calls},
    {"redis_commands_duration_seconds_total", "counter", "Time of a command at a master",
     write_durations},
    {"redis_cpu_user_main_thread_seconds_total", "counter",
     "User CPU time of a master's main thread", write_cpu_user},
    {"redis_cpu_sys_main_thread_seconds_total", "counter",
     "System CPU time of a master's main thread", write_cpu_system},
};

static void each_master(struct metrics *w,
			void (*write_series)(struct metrics *, const struct subject *))
{
	struct subject s;
	size_t cursor = 0;

	while ((s.d = model_next_deployment(w->m, &cursor)))
		for (size_t i = 0; i < s.d->group_count; i++) {
			s.g = s.d->groups[i];
			s.n = model_node(w->m, s.g->master_id);
			if (s.n && s.n->group_id == s.g->id && s.n->load && node_answers(s.n))
				write_series(w, &s);
		}
}

static void write_load(struct metrics *w)
{
	for (size_t i = 0; i < sizeof(load_metrics) / sizeof(load_metrics[0]); i++) {
		metric_begin(w, load_metrics[i].name, load_metrics[i].type, load_metrics[i].help);
		each_master(w, load_metrics[i].write_series);
	}
}

void metrics_write_servers(struct metrics *w)
{
	write_nodes(w);
	write_load(w);
}
