/* Is a server or a Sentinel ready after a restart, so that the next one may stop? Only answers prove that: never an open port,
 * CKQUORUM or the time that has passed.
 *
 * The proof for a cluster node takes the word of every other node. So above 64 nodes a plan gets it only for the eight
 * youngest processes, and for those that show trouble. */
#ifndef READINESS_REJOIN_H
#define READINESS_REJOIN_H

#include "model/version.h"

/* The purpose of a restart. */
struct rejoin_goal {
	int64_t since_wall_ms;  /* the process must have started after this; 0: at any time */
	struct version version; /* major 0: any */
};

enum rejoin_state {
	REJOIN_READY,
	REJOIN_UNPROVED, /* nothing speaks against it, but an answer is still missing */
	REJOIN_WAITS,
	REJOIN_STUCK, /* waiting cannot help */
};

/* X(id, name in JSON): what is waited for, in the order in which it is checked. */
#define REJOIN_WAITS_FOR(X)                                                                        \
	X(WAIT_NOTHING, "nothing")                                                                 \
	X(WAIT_LISTING, "listing") /* no deployment has that address */                            \
	X(WAIT_LOGIN, "login")     /* it refuses redoubt */                                        \
	X(WAIT_ANSWER, "answer")                                                                   \
	X(WAIT_ACCESS, "access") /* others reach it, but redoubt does not */                       \
	X(WAIT_RESTART, "restart")                                                                 \
	X(WAIT_VERSION, "version")                                                                 \
	X(WAIT_LOADING, "loading")                                                                 \
	X(WAIT_FAILOVER, "failover")                                                               \
	X(WAIT_MASTER, "master")       /* the master of its set does not answer */                 \
	X(WAIT_DEMOTION, "demotion")   /* it runs as a second master */                            \
	X(WAIT_FOLLOWING, "following") /* it follows another server than the master */             \
	X(WAIT_UPGRADE, "upgrade")     /* its version cannot load the master's data */             \
	X(WAIT_SYNC, "sync")                                                                       \
	X(WAIT_LINK, "link")                                                                       \
	X(WAIT_ONLINE, "online") /* in its master's list */                                        \
	X(WAIT_OFFSET, "offset")                                                                   \
	X(WAIT_DATA, "data")         /* it is empty, and should not be */                          \
	X(WAIT_COMMANDS, "commands") /* of its master fail there */                                \
	X(WAIT_SENTINELS, "sentinels")                                                             \
	X(WAIT_CLUSTER_STATE, "cluster-state")                                                     \
	X(WAIT_CLUSTER_NODES, "cluster-nodes")                                                     \
	X(WAIT_TILT, "tilt")                                                                       \
	X(WAIT_SETS, "sets")           /* a Sentinel does not watch a master that it should */     \
	X(WAIT_AGREEMENT, "agreement") /* on master and epoch */                                   \
	X(WAIT_MEMBERS, "members")     /* it does not know one that other Sentinels list */        \
	X(WAIT_PEERS, "peers")

#define X(id, name) id,
enum rejoin_wait { REJOIN_WAITS_FOR(X) };
#undef X

struct rejoin {
	enum rejoin_state state;
	enum rejoin_wait wait;
	uint32_t other_id; /* the master, Sentinel or node that it is about; 0: none */
	uint32_t group_id; /* the set that it is about; 0: none */
};

/* goal NULL: is it a full member now, whenever it was started? In a large cluster only a goal needs the word of every node. */
void rejoin_of(const struct model *m, const struct node *n, const struct rejoin_goal *goal,
	       struct rejoin *out);
/* True if the process that answered last started after that moment. */
bool rejoin_started_after(const struct model *m, const struct node *n, int64_t wall_ms);
/* When that process started, at most a second too late; monotonic. FACT_UNKNOWN: it never answered. */
int64_t rejoin_started_ms(const struct node *n);
/* True if the CLUSTER NODES of `by` has yet to show n as connected. */
bool rejoin_wants_list(const struct model *m, const struct node *by, const struct node *n);

const char *rejoin_wait_name(enum rejoin_wait wait);
/* Writes what follows the node's address in a sentence: "loads its data, 40 %", "is ready". */
#define REJOIN_WORDS_BYTES 220
char *rejoin_words(const struct model *m, const struct node *n, const struct rejoin_goal *goal,
		   const struct rejoin *r, char out[static REJOIN_WORDS_BYTES]);

#endif
