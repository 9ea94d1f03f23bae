/*
 * Describes a machine across all deployments: which nodes run on it, what happens without it, and
 * which of its masters can be switched over to another host. Nodes that announce the same host are
 * assumed to be on one machine, and a host name is equivalent to its address.
 */
#ifndef MAINTENANCE_HOST_H
#define MAINTENANCE_HOST_H

#include "base/endpoint.h"
#include "maintenance/stop_check.h"

#define HOST_NAMES_MAX 8

struct host {
	char name[ENDPOINT_HOST_BYTES]; /* as announced by the node that was looked up */
	char names[HOST_NAMES_MAX][ENDPOINT_HOST_BYTES]; /* all its names and addresses */
	size_t name_count;
	uint32_t *ids; /* its nodes, sorted; owned */
	size_t count, cap;
};

/*
 * Look up a host by a name or address that the operator typed, or by one of its nodes. They return
 * false if no node runs there. Call host_free in either case.
 */
bool host_by_name(const struct model *m, const char *typed, struct host *out);
bool host_of(const struct model *m, const struct node *n, struct host *out);
void host_free(struct host *h);
bool host_has(const struct host *h, uint32_t node_id);
bool host_has_name(const struct host *h, const char *name);

/* Counts of what runs on a host. */
struct host_counts {
	size_t masters, replicas, sentinels;
	size_t silent; /* nodes that do not respond */
	int64_t
	    /* On its data nodes, without replicas, Sentinels and redoubt; or FACT_UNKNOWN. */
	    clients;
	char text[120]; /* "2 masters, 1 replica, 1 Sentinel, 12 clients" */
};
void host_count(const struct model *m, const struct host *h, int64_t now_ms,
		struct host_counts *out);

/* Whether the host can be rebooted now, according to stop_check_host. */
struct host_verdict {
	struct host_counts here;
	struct stop_verdict stop;
	/* "yes", "yes, with less safety until it is back", "NO: 2 masters run here" */
	char answer[80];
};
void host_check_reboot(const struct model *m, const struct host *h, int64_t now_ms,
		       struct host_verdict *out);

/* A planned switchover of a master on the host to a replica on another host. */
struct host_switchover {
	uint32_t deployment_id, group_id, from_id;
	uint32_t to_id; /* 0: no replica can be promoted; see `why` */
	size_t choices; /* number of replicas, if all run elsewhere and any would do; else 0 */
	bool nearest;   /* to_id was preferred to an equal replica farther from the master */
	bool worse;     /* a replica could be promoted, but clients would lose keys or writes */
	char name[NAME_BYTES];    /* the group's name */
	char why[SENTENCE_BYTES]; /* if to_id is set: what remains to be done, or "" */
};
/*
 * Plans a switchover for each master on the host, and returns their number. The caller frees *out,
 * which is NULL if there are none.
 */
size_t host_plan_switchovers(const struct model *m, const struct host *h, int64_t now_ms,
			     struct host_switchover **out);
/*
 * True if the replica can be promoted now without loss: it responds, its link is up, and it is not
 * in a full resync. Otherwise writes the reason.
 */
bool host_replica_is_ready(const struct model *m, const struct node *n, char *why, size_t size);

/*
 * Counts the host's nodes that are ready (rejoin.h). Writes the state of the first node that is not
 * ready into waits.
 */
size_t host_count_ready_nodes(const struct model *m, const struct host *h, char *waits,
			      size_t size);

#endif
