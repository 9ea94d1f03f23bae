/* Decides whether a server or Sentinel is ready after a restart, so that the next one may be
 * stopped. Only replies from the nodes count as proof. An open port, CKQUORUM and elapsed time do
 * not.
 *
 * The proof for a cluster node needs a report from every other node. Above 64 nodes, a rolling
 * restart therefore requires it only for the eight most recently started nodes, and for nodes that
 * show a problem. */
#ifndef MAINTENANCE_REJOIN_H
#define MAINTENANCE_REJOIN_H

#include "model/version.h"

/* The start time and the version that a node's process must have to count as restarted. */
struct rejoin_goal {
	/* The process must have started after this time; 0: any time. */
	int64_t since_wall_ms;
	/* The version that the node must run; major 0: any version. */
	struct version version;
};

enum rejoin_state {
	REJOIN_READY,
	/* The node may be ready, but a reply that would prove it is missing. */
	REJOIN_UNPROVED,
	REJOIN_WAITS,
	REJOIN_STUCK, /* the node is not ready, and waiting will not change that */
};

/* The conditions that a restarted node can be waiting for, in the order in which they are checked.
 * Each entry is X(id, name in JSON). */
#define REJOIN_WAITS_FOR(X)                                                                        \
	X(WAIT_NOTHING, "nothing")                                                                 \
	X(WAIT_LISTING, "listing") /* no deployment lists the node's address */                    \
	X(WAIT_LOGIN, "login")     /* the node rejects redoubt's login */                          \
	X(WAIT_ANSWER, "answer")                                                                   \
	X(WAIT_ACCESS, "access") /* other nodes reach the node, but redoubt does not */            \
	X(WAIT_RESTART, "restart")                                                                 \
	X(WAIT_VERSION, "version")                                                                 \
	X(WAIT_LOADING, "loading")                                                                 \
	X(WAIT_FAILOVER, "failover")                                                               \
	X(WAIT_MASTER, "master")       /* the node's master does not respond */                    \
	X(WAIT_DEMOTION, "demotion")   /* the node runs as a second master */                      \
	X(WAIT_FOLLOWING, "following") /* the node replicates from the wrong server */             \
	X(WAIT_UPGRADE, "upgrade")     /* the node's version cannot load the master's data */      \
	X(WAIT_SYNC, "sync")                                                                       \
	X(WAIT_LINK, "link")                                                                       \
	X(WAIT_ONLINE, "online") /* the master does not list the node as online */                 \
	X(WAIT_OFFSET, "offset")                                                                   \
	X(WAIT_DATA, "data")         /* the node has no keys, but should have some */              \
	X(WAIT_COMMANDS, "commands") /* replicated commands fail on the node */                    \
	X(WAIT_SENTINELS, "sentinels")                                                             \
	X(WAIT_CLUSTER_STATE, "cluster-state")                                                     \
	X(WAIT_CLUSTER_NODES, "cluster-nodes")                                                     \
	X(WAIT_TILT, "tilt")                                                                       \
	X(WAIT_SETS, "sets")           /* a Sentinel does not monitor a master that it should */   \
	X(WAIT_AGREEMENT, "agreement") /* the Sentinels disagree on the master or epoch */         \
	X(WAIT_MEMBERS, "members")     /* the Sentinel lacks a node that its peers list */         \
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

/* Determines whether n is ready after a restart, or else what it is waiting for. With a NULL goal,
 * n's start time and version are not checked. In a large cluster, confirmation by every other node
 * is required only if there is a goal. */
void rejoin_of(const struct model *m, const struct node *n, const struct rejoin_goal *goal,
	       struct rejoin *out);
/* True if the node's process, as of its last INFO, started after wall_ms. */
bool rejoin_started_after(const struct model *m, const struct node *n, int64_t wall_ms);
/* Returns when the node's process started, on the monotonic clock. The result is at most a second
 * too late. Returns FACT_UNKNOWN if n never replied. */
int64_t rejoin_started_ms(const struct node *n);
/* True if node `by` must be queried with CLUSTER NODES again, because it has not yet listed n's
 * current process as connected. */
bool rejoin_needs_cluster_nodes(const struct model *m, const struct node *by, const struct node *n);
/* Records in r why a node is not ready, unless r already has a reason that is at least as severe.
 * `other` is the node that the reason refers to, or NULL. */
void rejoin_record_wait(struct rejoin *r, enum rejoin_state state, enum rejoin_wait wait,
			const struct node *other);
/* Checks that Sentinel n is ready to monitor the master of g. */
void rejoin_check_sentinel(const struct model *m, const struct group *g, const struct node *n,
			   struct rejoin *r);

const char *rejoin_wait_name(enum rejoin_wait wait);
/* Buffer size for rejoin_text. */
#define REJOIN_TEXT_BYTES WITH_ADDRESSES(2, 220)
/* Describes whether a restarted node is ready, as text that follows the node's address: "loads its
 * data, 40 %", "is ready". */
char *rejoin_text(const struct model *m, const struct node *n, const struct rejoin_goal *goal,
		  const struct rejoin *r, char out[static REJOIN_TEXT_BYTES]);

#endif
