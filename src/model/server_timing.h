/* The periods and default timeouts of the servers, each with its name in their source. */
#ifndef MODEL_SERVER_TIMING_H
#define MODEL_SERVER_TIMING_H

/* --- sentinel.c --- */

#define SENTINEL_PING_MS      1000  /* sentinel_ping_period */
#define SENTINEL_HELLO_MS     2000  /* sentinel_publish_period */
#define SENTINEL_INFO_MS      10000 /* sentinel_info_period */
#define SENTINEL_RECONNECT_MS 15000 /* sentinel_min_link_reconnect_period */
#define SENTINEL_ELECTION_MS  10000 /* sentinel_election_timeout */
/*
 * One INFO shows a second master, and a later one finds it four hellos old
 * (sentinelRefreshInstanceInfo). A server that loads refuses the demotion.
 */
#define SENTINEL_DEMOTION_MS (2 * SENTINEL_INFO_MS + PEERS_CONNECT_MS)

/* --- replication.c and cluster.c --- */

#define REPL_TIMEOUT_MS           60000 /* the default repl-timeout */
#define CLUSTER_ELECTION_DELAY_MS 1000  /* clusterHandleSlaveFailover, for the best replica */
/* Replicas and cluster nodes try to connect once a second; this allows for several attempts. */
#define PEERS_CONNECT_MS 5000
/* By then, the peers of a server that has returned have replaced their silent connections. */
#define PEERS_NOTICE_MS (SENTINEL_RECONNECT_MS + PEERS_CONNECT_MS)

#endif
