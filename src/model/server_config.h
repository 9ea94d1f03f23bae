/*
 * Lists the server settings (CONFIG GET) that health checks and doctor rules depend on. A setting
 * is requested only while its value can change a result. Everything else keeps working where CONFIG
 * GET is forbidden. node_settings.h stores the replies.
 */
#ifndef MODEL_SERVER_CONFIG_H
#define MODEL_SERVER_CONFIG_H

#include <stdbool.h>
#include <stdint.h>

/* Lists the settings that redoubt reads with CONFIG GET. Each row is X(enum value, name, part,
 * server default). io/redis/settings.c parses the values; yes is 1 and no is 0. A setting with
 * several values has consecutive rows that differ in `part`. Never list a password or another
 * secret. */
#define SERVER_CONFIG(X)                                                                           \
	X(CONFIG_NODE_TIMEOUT, "cluster-node-timeout", "", 15000)            /* ms */              \
	X(CONFIG_VALIDITY_FACTOR, "cluster-replica-validity-factor", "", 10) /* 0: no limit */     \
	X(CONFIG_REPL_PING_PERIOD, "repl-ping-replica-period", "", 10)       /* s */               \
	X(CONFIG_MIN_REPLICAS, "min-replicas-to-write", "", 0)                                     \
	X(CONFIG_READS_WHEN_DOWN, "cluster-allow-reads-when-down", "", 0)                          \
	X(CONFIG_STOP_WRITES, "stop-writes-on-bgsave-error", "", 1)                                \
	X(CONFIG_HAND_OVER, "cluster-manual-failover-timeout", "",                                 \
	  CLUSTER_MANUAL_MS)                                          /* ms; Valkey 8.1 */         \
	X(CONFIG_CLUSTER_PRIORITY, "cluster-replica-priority", "", 0) /* Valkey 9.2 */             \
	/* settings that the doctor's configuration checks need */                                 \
	X(CONFIG_BUFFER_HARD, "client-output-buffer-limit", " hard", 268435456) /* replicas */     \
	X(CONFIG_BUFFER_SOFT, "client-output-buffer-limit", " soft", 67108864)                     \
	X(CONFIG_BUFFER_SOFT_S, "client-output-buffer-limit", " seconds", 60)                      \
	X(CONFIG_SAVES, "save", "", 1) /* 1: has save points */                                    \
	X(CONFIG_PROTECTED, "protected-mode", "", 1)                                               \
	X(CONFIG_LOOPBACK, "bind", "", 0) /* 1: loopback only; 2: no address is set */             \
	X(CONFIG_NO_HUGE_PAGES, "disable-thp", "", 1)                                              \
	X(CONFIG_FULL_COVERAGE, "cluster-require-full-coverage", "", 1)                            \
	X(CONFIG_MIGRATION_BARRIER, "cluster-migration-barrier", "", 1)                            \
	X(CONFIG_MIGRATION, "cluster-allow-replica-migration", "", 1)                              \
	X(CONFIG_RDB_CHANNEL, "repl-rdb-channel", "", 1)                  /* Redis 8.0 */          \
	X(CONFIG_DUAL_CHANNEL, "dual-channel-replication-enabled", "", 0) /* Valkey 8.0 */         \
	X(CONFIG_DISKLESS, "repl-diskless-sync", "", 1)                   /* 0 before 7.0 */       \
	X(CONFIG_SYNC_BUFFER, "replica-full-sync-buffer-limit", "", 0)    /* Redis 8.0 */          \
	X(CONFIG_IGNORES_MAXMEMORY, "replica-ignore-maxmemory", "", 1)                             \
	X(CONFIG_SLOW_LOG_US, "slowlog-log-slower-than", "", 10000) /* negative: off */            \
	X(CONFIG_LATENCY_MS, "latency-monitor-threshold", "", 0)    /* 0: off */                   \
	X(CONFIG_UNREAD_DUMP, "dir", "", 0) /* size of dump.rdb; see io/poll/watch_rdb_file.c */   \
	/* settings that health checks need; they are requested last */                            \
	X(CONFIG_DATABASES, "databases", "", 16)                                                   \
	X(CONFIG_CLUSTER_DATABASES, "cluster-databases", "", 1)       /* Valkey 9.0 */             \
	X(CONFIG_NOTIFIES, "notify-keyspace-events", "", 0)           /* 1: any events */          \
	X(CONFIG_FSYNC_ALWAYS, "appendfsync", "", 0)                  /* 1: always */              \
	X(CONFIG_ENDPOINTS, "cluster-preferred-endpoint-type", "", 0) /* 1: host names; 7.0+ */    \
	X(CONFIG_READ_ONLY, "replica-read-only", "", 1)                                            \
	X(CONFIG_RESERVED, "maxclients-reserved", "", 0)            /* Valkey 9.2 */               \
	X(CONFIG_SUBNETS, "priority-subnets", "", 0)                /* 1: any; Valkey 9.2 */       \
	X(CONFIG_PRIORITY, "replica-priority", "", 100)             /* a master's INFO lacks it */ \
	X(CONFIG_REPLICA_ANNOUNCE_IP, "replica-announce-ip", "", 0) /* 1: is set */                \
	X(CONFIG_REPLICA_ANNOUNCE_PORT, "replica-announce-port", "", 0)                            \
	X(CONFIG_CLUSTER_ANNOUNCE_IP, "cluster-announce-ip", "", 0) /* 1: is set */                \
	X(CONFIG_CLUSTER_ANNOUNCE_PORT, "cluster-announce-port", "", 0)                            \
	X(CONFIG_ANNOUNCE_BUS_PORT, "cluster-announce-bus-port", "", 0)                            \
	X(CONFIG_CLUSTER_PORT, "cluster-port", "", 0) /* 7.0+ */

#define X(id, name, part, standard) id,
enum server_config { SERVER_CONFIG(X) CONFIG_COUNT };
#undef X

struct group;
struct model;
struct node;

const char *server_config_name(enum server_config c);
/* True if CONFIG GET accepts several names (7.0+). */
bool server_config_gets_multiple(const struct node *n);
/*
 * True if a health check or doctor rule currently depends on n's setting c. The setting is then
 * polled every server_config_poll_interval_ms.
 */
bool server_config_matters(const struct model *m, const struct node *n, enum server_config c);
/*
 * Returns how often to poll setting c. The interval is short if an operator may be about to change
 * the setting.
 */
int64_t server_config_poll_interval_ms(const struct model *m, const struct node *n,
				       enum server_config c);
/* Returns the value of setting c that n last reported, or else the server default. Sets
 * *is_reported to true if n reported the value. is_reported may be NULL. */
int64_t server_config_of(const struct node *n, enum server_config c, bool *is_reported);
/*
 * True if redoubt's login shows that the server requires a password. False with TLS or a Unix
 * socket, where that is unknown.
 */
bool server_has_password(const struct node *n);
/*
 * True if n requires no password although its clients probably send one. For a replica, its master
 * requires a password. For a master, a password was required before the last outage.
 */
bool server_lacks_password(const struct model *m, const struct node *n);
/* Returns the setting that limits n's databases. A cluster node ignores `databases`. */
enum server_config server_databases_setting(const struct node *n);
/* Returns how many databases n has, or FACT_UNKNOWN. */
int64_t server_databases(const struct node *n);
/* True if the master has keys in a database number that n does not have. master may be NULL. */
bool server_lacks_database(const struct node *n, const struct node *master);
/*
 * True if n allocates its whole backlog at once, and empties it at any change of size: before 7.0
 * (replication.c:resizeReplicationBacklog).
 */
bool server_has_fixed_backlog(const struct node *n);
/*
 * Returns the hard output buffer limit that n applies to its replicas with these two settings; 0: none.
 * From 7.0 on, it is never below the backlog's size (networking.c:checkClientOutputBufferLimits).
 */
int64_t server_replica_hard_limit(const struct node *n, int64_t configured, int64_t backlog);
/* True if the master sends keyspace notifications and n does not. master may be NULL. */
bool server_lacks_notifications(const struct node *n, const struct node *master);
/* True if n has subscribers other than the Sentinels of its group. */
bool server_has_subscribers(const struct node *n, const struct group *g);
/*
 * True if n is a master without replicas that started in the last 15 minutes with a new, empty AOF,
 * and has not saved since.
 */
bool server_started_with_empty_aof(const struct node *n);
/*
 * Returns why a server outside a cluster cannot persist its replication role: "it has no
 * configuration file". NULL if no obstacle is known. Cluster nodes use nodes.conf instead.
 */
const char *server_role_persistence_error(const struct node *n);
/*
 * True if INFO commandstats is needed to find out whether CONFIG REWRITE fails on n. errors is n's
 * ERR count at the last such check.
 */
bool server_config_needs_rewrite_check(const struct node *n, int64_t errors);
/*
 * Returns the longest time, in seconds, for which a healthy master may send its replicas nothing.
 * Returns FACT_UNKNOWN if repl-ping-replica-period is unknown. In that case a replica's idle time
 * cannot show that the master is down; only a broken link can.
 */
int64_t server_config_silence_s(const struct node *master);

#endif
