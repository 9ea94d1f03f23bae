/* The periods and default timeouts of the servers, each with its name in their source. */
#ifndef MODEL_SERVER_TIMING_H
#define MODEL_SERVER_TIMING_H

/* --- sentinel.c --- */

#define SENTINEL_PING_MS       1000   /* sentinel_ping_period */
#define SENTINEL_HELLO_MS      2000   /* sentinel_publish_period */
#define SENTINEL_INFO_MS       10000  /* sentinel_info_period */
#define SENTINEL_RECONNECT_MS  15000  /* sentinel_min_link_reconnect_period */
#define SENTINEL_ELECTION_MS   10000  /* sentinel_election_timeout */
#define SENTINEL_TILT_MS       30000  /* sentinel_tilt_period */
#define SENTINEL_FAST_INFO_MS  1000   /* in a failover: sentinelSendPeriodicCommands */
#define SENTINEL_DOWN_AFTER_MS 30000  /* sentinel_default_down_after */
#define SENTINEL_FAILOVER_MS   180000 /* sentinel_default_failover_timeout */
/* By then, a Sentinel has read a change in INFO, and redoubt has polled that Sentinel. */
#define SENTINEL_INFO_SEEN_MS (SENTINEL_INFO_MS + 5000)
/*
 * One INFO shows a second master, and a later one finds it four hellos old
 * (sentinelRefreshInstanceInfo). A server that loads refuses the demotion.
 */
#define SENTINEL_DEMOTION_MS (2 * SENTINEL_INFO_MS + PEERS_CONNECT_MS)

/* --- script.c --- */

#define SCRIPT_BUSY_MS 5000 /* the default lua-time-limit (busy-reply-threshold) */

/* --- replication.c and cluster.c --- */

#define REPL_TIMEOUT_MS           60000 /* the default repl-timeout */
#define REPL_CRON_MS              1000  /* replicationCron: a replica acknowledges, or retries */
#define REPL_SYNC_DELAY_S         5     /* the default repl-diskless-sync-delay */
#define CLUSTER_MANUAL_MS         5000  /* CLUSTER_MF_TIMEOUT */
#define CLUSTER_ELECTION_RETRY_MS 4000  /* the least auth_retry_time */
#define CLUSTER_ELECTION_DELAY_MS 1000  /* clusterHandleSlaveFailover, for the best replica */
/* An idle master pings its replicas every 10 s by default (repl-ping-replica-period). */
#define PING_OVERDUE_S 12
/* Replicas and cluster nodes try to connect once a second; this allows for several attempts. */
#define PEERS_CONNECT_MS 5000
/* By then, a replica has connected, and its master has begun a full resync. */
#define REPL_RELINK_MS (PEERS_CONNECT_MS + REPL_SYNC_DELAY_S * 1000)
/* By then, the peers of a server that has returned have replaced their silent connections. */
#define PEERS_NOTICE_MS (SENTINEL_RECONNECT_MS + PEERS_CONNECT_MS)

#endif
