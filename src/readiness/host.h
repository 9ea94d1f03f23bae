/* A machine: which nodes run on it, over all deployments, what happens without it, and which of its
 * masters can be moved away. Two deployments that announce one address are taken to be on one
 * machine; a name and its address are one. */
#ifndef READINESS_HOST_H
#define READINESS_HOST_H

#include "readiness/stop_gate.h"

#define HOST_NAMES_MAX 8

struct host {
	char name[ENDPOINT_HOST_BYTES]; /* as the node announces it that it was found by */
	char names[HOST_NAMES_MAX][ENDPOINT_HOST_BYTES]; /* and all others that it goes by */
	size_t name_count;
	uint32_t *ids; /* its nodes, in order; owned */
	size_t count, cap;
};

/* That of a name or an address as it is typed, or of one of its nodes. False: no node is there. Free
 * it in either case. */
bool host_named(const struct model *m, const char *typed, struct host *out);
bool host_of(const struct model *m, const struct node *n, struct host *out);
void host_free(struct host *h);
bool host_has(const struct host *h, uint32_t node_id);
bool host_is_called(const struct host *h, const char *name);

/* What runs there. */
struct host_census {
	size_t masters, replicas, sentinels;
	size_t silent; /* nodes that do not answer */
	int64_t
	    clients; /* of its data nodes, without replicas, Sentinels and redoubt; FACT_UNKNOWN */
	char text[120]; /* "2 masters, 1 replica, 1 Sentinel, 12 clients" */
};
void host_count(const struct model *m, const struct host *h, int64_t now_ms,
		struct host_census *out);

/* Can it be rebooted now? The verdict is that of stop_judge_host. */
struct host_verdict {
	struct host_census here;
	struct stop_verdict stop;
	char answer
	    [80]; /* "yes", "yes, with less safety until it is back", "NO: 2 masters run here" */
};
void host_judge(const struct model *m, const struct host *h, int64_t now_ms,
		struct host_verdict *out);

/* A master there, and the replica on another host that can take over. */
struct host_move {
	uint32_t deployment_id, group_id, from_id;
	uint32_t to_id; /* 0: none can, and why says so */
	size_t choices; /* all its replicas run elsewhere, whichever takes over is right; else 0 */
	bool nearest;   /* an equal replica is farther from the master */
	bool worse;     /* one could, but clients would lose keys or could not write; why says it */
	char name[NAME_BYTES]; /* the group's */
	char why[220];         /* of one that can take over: what is left to do, or "" */
};
/* All its masters. *out is owned by the caller; NULL: there are none. */
size_t host_moves(const struct model *m, const struct host *h, int64_t now_ms,
		  struct host_move **out);
/* The replica can take over now without loss: it answers, follows and has its data. Else why not. */
bool host_replica_is_ready(const struct model *m, const struct node *n, char *why, size_t size);

/* How many of its nodes are ready (rejoin.h); of the first other one waits says how it is. */
size_t host_nodes_back(const struct model *m, const struct host *h, char *waits, size_t size);

#endif
