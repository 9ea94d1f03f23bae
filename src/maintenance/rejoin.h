/*
 * Decides whether a server or Sentinel is ready after a restart, so that the next one may stop.
 * Only replies prove that: never an open port, CKQUORUM or the time that has passed.
 *
 * The proof for a cluster node needs a report from every other node. So above 64 nodes a plan
 * requires it only for the eight youngest processes, and for those that show a problem.
 */
#ifndef MAINTENANCE_REJOIN_H
#define MAINTENANCE_REJOIN_H

#include "model/version.h"

/* What a restart must achieve. */
struct rejoin_goal {
	int64_t since_wall_ms;  /* the process must have started after this; 0: at any time */
	struct version version; /* major 0: any */
};

enum rejoin_state {
	REJOIN_READY,
	REJOIN_UNPROVED, /* no evidence against it, but a reply is still missing */
	REJOIN_WAITS,
	REJOIN_STUCK, /* waiting cannot help */
};

/* X(id, name in JSON): the conditions to wait for, in the order in which they are checked. */
#define REJOIN_WAITS_FOR(X)                                                                        \
	X(WAIT_NOTHING, "nothing")                                                                 \
	X(WAIT_LISTING, "listing") /* no deployment has that address */                            \
	X(WAIT_LOGIN, "login")     /* the node rejects redoubt's login */                          \
	X(WAIT_ANSWER, "answer")                                                                   \
	X(WAIT_ACCESS, "access") /* others reach it, but redoubt does not */                       \
	X(WAIT_RESTART, "restart")                                                                 \
	X(WAIT_VERSION, "version")                                                                 \
	X(WAIT_LOADING, "loading")                                                                 \
	X(WAIT_FAILOVER, "failover")                                                               \
	X(WAIT_MASTER, "master")       /* the master of its group does not respond */              \
	X(WAIT_DEMOTION, "demotion")   /* it runs as a second master */                            \
	X(WAIT_FOLLOWING, "following") /* it replicates from a server other than the master */     \
	X(WAIT_UPGRADE, "upgrade")     /* its version cannot load the master's data */             \
	X(WAIT_SYNC, "sync")                                                                       \
	X(WAIT_LINK, "link")                                                                       \
	X(WAIT_ONLINE, "online") /* its master does not list it as online */                       \
	X(WAIT_OFFSET, "offset")                                                                   \
	X(WAIT_DATA, "data")         /* it is empty, and should not be */                          \
	X(WAIT_COMMANDS, "commands") /* replicated commands fail on it */                          \
	X(WAIT_SENTINELS, "sentinels")                                                             \
	X(WAIT_CLUSTER_STATE, "cluster-state")                                                     \
	X(WAIT_CLUSTER_NODES, "cluster-nodes")                                                     \
	X(WAIT_TILT, "tilt")                                                                       \
	X(WAIT_SETS, "sets")           /* a Sentinel does not monitor a master that it should */   \
	X(WAIT_AGREEMENT, "agreement") /* on master and epoch */                                   \
	X(WAIT_MEMBERS, "members")     /* it does not know a node that other Sentinels list */     \
	X(WAIT_PEERS, "peers")

#define X(id, name) id,
enum rejoin_wait { REJOIN_WAITS_FOR(X) };
#undef X

struct rejoin {
	enum rejoin_state state;
	enum rejoin_wait wait;
	uint32_t other_id; /* the master, Sentinel or node that `wait` refers to; 0: none */
	uint32_t group_id; /* the group that `wait` refers to; 0: none */
};

/*
 * With a NULL goal, checks only whether n is a full member now, whenever it started. In a large
 * cluster, a report from every node is required only with a goal.
 */
void rejoin_of(const struct model *m, const struct node *n, const struct rejoin_goal *goal,
	       struct rejoin *out);
/* True if the process that last replied started after wall_ms. */
bool rejoin_started_after(const struct model *m, const struct node *n, int64_t wall_ms);
/*
 * Returns the monotonic start time of that process, at most a second too late; FACT_UNKNOWN if n
 * never replied.
 */
int64_t rejoin_started_ms(const struct node *n);
/* True if the CLUSTER NODES of `by` has yet to show n as connected. */
bool rejoin_needs_cluster_nodes(const struct model *m, const struct node *by, const struct node *n);

const char *rejoin_wait_name(enum rejoin_wait wait);
/*
 * rejoin_text describes the state, as text that follows the node's address: "loads its data, 40
 * %", "is ready".
 */
#define REJOIN_TEXT_BYTES WITH_ADDRESSES(2, 220)
char *rejoin_text(const struct model *m, const struct node *n, const struct rejoin_goal *goal,
		  const struct rejoin *r, char out[static REJOIN_TEXT_BYTES]);

#endif
