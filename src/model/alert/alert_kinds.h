/* Lists the alert names, which acknowledgements, metrics and scripts use. */
#ifndef ALERT_ALERT_KINDS_H
#define ALERT_ALERT_KINDS_H

/* The kinds of alerts, each as X(id, name, help). The kinds up to ALERT_OUTAGE mean that clients
 * cannot use the master or cluster. Such an alert suppresses all other alerts for that master or
 * cluster. */
#define ALERT_KINDS(X)                                                                             \
	X(ALERT_CLUSTER_DOWN, "cluster-down", "the cluster refuses all keys")                      \
	X(ALERT_NO_MASTER, "no-master", "the master is down or does not answer")                   \
	X(ALERT_NO_WRITES, "no-writes",                                                            \
	  "the master answers, but refuses writes or clients, or lets them wait")                  \
	X(ALERT_DATA_LOSS, "data-loss", "keys are gone, or there is a second master")              \
	X(ALERT_SPLIT_BRAIN, "split-brain", "Sentinels name different masters")                    \
	X(ALERT_ENDPOINT, "endpoint", "a client endpoint does not lead to the master")             \
	X(ALERT_CRITICAL, "critical", "another problem that clients notice")                       \
	X(ALERT_SLOW, "slow", "the master answers, but lets its clients wait")                     \
	X(ALERT_NO_FAILOVER, "no-failover", "if the master dies, nobody replaces it")              \
	X(ALERT_LOST_WRITES, "lost-writes",                                                        \
	  "writes that an old master accepted after a failover are kept, or lost, and nobody has " \
	  "decided yet")                                                                           \
	X(ALERT_REPLICA, "replica", "a replica is down, lags, cannot replicate or cannot save")    \
	X(ALERT_SENTINEL, "sentinel", "a Sentinel is down or does not act")                        \
	X(ALERT_WARNING, "warning", "something else needs attention")                              \
	X(ALERT_UNKNOWN, "unknown", "no server of the deployment could be queried")
#define ALERT_OUTAGE ALERT_NO_WRITES

enum alert_kind {
#define X(id, name, help) id,
	ALERT_KINDS(X)
#undef X
	    ALERT_COUNT
};

#endif
