/* Settings of the servers (CONFIG GET) that a verdict or a rule of the doctor depends on. One is asked for only while
 * its value can change what is said, and nothing else is lost where it is forbidden. */
#ifndef MODEL_SERVER_CONFIG_H
#define MODEL_SERVER_CONFIG_H

#include <stdbool.h>
#include <stdint.h>

/* X(id, name, part, the servers' default): yes is 1 and no 0; redis/settings.c reads them. Harmless ones only: never a
 * password. part: of a value that has several, one behind the other. */
#define SERVER_CONFIG(X)                                                                           \
	X(CONFIG_NODE_TIMEOUT, "cluster-node-timeout", "", 15000)            /* ms */              \
	X(CONFIG_VALIDITY_FACTOR, "cluster-replica-validity-factor", "", 10) /* 0: no limit */     \
	X(CONFIG_REPL_PING_PERIOD, "repl-ping-replica-period", "", 10)       /* s */               \
	X(CONFIG_MIN_REPLICAS, "min-replicas-to-write", "", 0)                                     \
	X(CONFIG_READS_WHEN_DOWN, "cluster-allow-reads-when-down", "", 0)                          \
	X(CONFIG_STOP_WRITES, "stop-writes-on-bgsave-error", "", 1)                                \
	X(CONFIG_HAND_OVER, "cluster-manual-failover-timeout", "", 5000) /* ms; Valkey 8.1 */      \
	X(CONFIG_CLUSTER_PRIORITY, "cluster-replica-priority", "", 0)    /* Valkey 9.2 */          \
	/* the doctor's */                                                                         \
	X(CONFIG_BUFFER_HARD, "client-output-buffer-limit", " hard", 268435456) /* replicas' */    \
	X(CONFIG_BUFFER_SOFT, "client-output-buffer-limit", " soft", 67108864)                     \
	X(CONFIG_BUFFER_SOFT_S, "client-output-buffer-limit", " seconds", 60)                      \
	X(CONFIG_SAVES, "save", "", 1) /* at all */                                                \
	X(CONFIG_PROTECTED, "protected-mode", "", 1)                                               \
	X(CONFIG_LOOPBACK, "bind", "", 0) /* 1: to nothing else; 2: no address is named */         \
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
	X(CONFIG_UNREAD_DUMP, "dir", "", 0) /* bytes of a dump.rdb there: net/watch_dump.c */      \
	/* a verdict's, asked for last */                                                          \
	X(CONFIG_DATABASES, "databases", "", 16)                                                   \
	X(CONFIG_NOTIFIES, "notify-keyspace-events", "", 0)           /* 1: of anything */         \
	X(CONFIG_FSYNC_ALWAYS, "appendfsync", "", 0)                  /* 1: always */              \
	X(CONFIG_ENDPOINTS, "cluster-preferred-endpoint-type", "", 0) /* 1: host names; 7.0+ */    \
	X(CONFIG_READ_ONLY, "replica-read-only", "", 1)

#define X(id, name, part, standard) id,
enum server_config { SERVER_CONFIG(X) CONFIG_COUNT };
#undef X

struct group;
struct model;
struct node;

const char *server_config_name(enum server_config c);
/* It answers to CONFIG GET with several names: since 7.0. */
bool server_config_takes_many(const struct node *n);
/* Would its value change a verdict now? Then it is asked for, as often as it may be changed in a hurry. */
bool server_config_matters(const struct model *m, const struct node *n, enum server_config c);
int64_t server_config_every_ms(const struct model *m, const struct node *n, enum server_config c);
/* As the node said last; else the servers' default, and *told (may be NULL) is false. */
int64_t server_config_of(const struct node *n, enum server_config c, bool *told);
/* True if our login shows that it needs one. With TLS or a Unix socket that is not known. */
bool server_has_password(const struct node *n);
/* True if it has none, although its master has one, or had before the last outage. */
bool server_lacks_password(const struct model *m, const struct node *n);
/* True if the master has keys in a database that n lacks; if it sends keyspace events and n does not. master may be NULL. */
bool server_lacks_database(const struct node *n, const struct node *master);
bool server_lacks_notifications(const struct node *n, const struct node *master);
/* True if others than the Sentinels of its group are subscribed there. */
bool server_has_subscribers(const struct node *n, const struct group *g);
/* True if a lone master started empty in the last 15 minutes with a new append-only file, and has not saved since. */
bool server_began_new_file(const struct node *n);
/* Says why a server outside a cluster cannot write down whom it follows: "it has no configuration file". NULL: nothing
 * speaks against it. A cluster has nodes.conf for that. */
const char *server_config_unkept(const struct node *n);
/* True if only INFO commandstats can tell whether CONFIG REWRITE fails there. errors: its count of ERR at the last look. */
bool server_config_doubts_rewrites(const struct node *n, int64_t errors);
/* For so many seconds a master may send its replicas nothing and be well: it pings them that often. FACT_UNKNOWN if it
 * did not tell: then only a link that is down says that it is gone. */
int64_t server_config_silence_s(const struct node *master);

#endif
