/* Lists the alert names, which acknowledgements, metrics and scripts use. */
#ifndef ALERT_ALERT_KINDS_H
#define ALERT_ALERT_KINDS_H

/*
 * X(id, name, help). The kinds up to TROUBLE_OUTAGE mean that clients cannot use the master or
 * cluster. Such an alert suppresses all other alerts for that master or cluster.
 */
#define TROUBLES(X)                                                                                \
	X(TROUBLE_CLUSTER_DOWN, "cluster-down", "the cluster refuses all keys")                    \
	X(TROUBLE_NO_MASTER, "no-master", "the master is down or does not answer")                 \
	X(TROUBLE_NO_WRITES, "no-writes",                                                          \
	  "the master answers, but refuses writes or clients, or lets them wait")                  \
	X(TROUBLE_DATA_LOSS, "data-loss", "keys are gone, or there is a second master")            \
	X(TROUBLE_SPLIT_BRAIN, "split-brain", "Sentinels name different masters")                  \
	X(TROUBLE_CRITICAL, "critical", "another problem that clients notice")                     \
	X(TROUBLE_SLOW, "slow", "the master answers, but lets its clients wait")                   \
	X(TROUBLE_NO_FAILOVER, "no-failover", "if the master dies, nobody replaces it")            \
	X(TROUBLE_LOST_WRITES, "lost-writes",                                                      \
	  "writes that an old master took after a failover are kept, or lost, and nobody has "     \
	  "decided yet")                                                                           \
	X(TROUBLE_REPLICA, "replica", "a replica is down, behind, cannot follow or cannot save")   \
	X(TROUBLE_SENTINEL, "sentinel", "a Sentinel is down or does not act")                      \
	X(TROUBLE_WARNING, "warning", "something else needs attention")                            \
	X(TROUBLE_UNKNOWN, "unknown", "no server of the deployment could be asked")
#define TROUBLE_OUTAGE TROUBLE_NO_WRITES

enum trouble_kind {
#define X(id, name, help) id,
	TROUBLES(X)
#undef X
	    TROUBLE_COUNT
};

#endif
