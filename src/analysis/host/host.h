/*
 * Describes a machine across all deployments. Nodes that announce the same host are assumed to be
 * on one machine, and a host name is equivalent to its address. A host label
 * (model/inventory/node_labels.h) overrides that. This is the only definition of a host.
 */
#ifndef HOST_HOST_H
#define HOST_HOST_H

#include "base/endpoint.h"
#include "model/model.h"

#define HOST_NAMES_MAX 8

struct host {
	/* The host's name, as one of its nodes announces it or as its label has it. */
	char name[ENDPOINT_HOST_BYTES];
	bool is_labelled; /* `name` is a host label */
	/* Leaves out cluster-announce-hostname, which may name a load balancer. */
	bool ignores_hostnames;
	/* All names and addresses of the host. */
	char names[HOST_NAMES_MAX][ENDPOINT_HOST_BYTES];
	size_t name_count;
	uint32_t *ids; /* ids of the nodes on the host, sorted; owned */
	size_t count, cap;
};

/* Looks up a host by a name or address that the operator typed. Returns false if no node runs
 * there. Call host_free on *out in either case. */
bool host_by_name(const struct model *m, const char *typed, struct host *out);
/* Explains a name that was not found: several servers have that short name, or none has. */
const char *name_lookup_failure(const struct model *m, const char *typed);
/* Looks up the host on which n runs. Call host_free on *out, even if the result is false. */
bool host_of(const struct model *m, const struct node *n, struct host *out);
/* Adds n's own host names and addresses to out, without looking at other nodes. */
void host_names_of(const struct node *n, struct host *out);
void host_free(struct host *h);
bool host_has(const struct host *h, uint32_t node_id);
bool host_has_name(const struct host *h, const char *name);
bool nodes_share_host(const struct node *a, const struct node *b);
/*
 * Groups nodes by host in linear time. Returns, for each node, the index of the node that names its
 * host; the caller frees the array. Entries may be NULL. An address that several labelled hosts
 * share places a node without a label on none of them, while host_of counts it on each.
 */
size_t *host_partition(const struct node *const *nodes, size_t count, bool ignores_hostnames);

/* Counts of what runs on a host. */
struct host_counts {
	size_t masters, replicas, sentinels;
	size_t unknown; /* number of servers that neither report a role nor belong to a group */
	size_t silent;  /* number of nodes that do not respond */
	/* Number of clients of the host's data nodes, or FACT_UNKNOWN. The connections of replicas,
	 * Sentinels and redoubt are not counted. */
	int64_t clients;
	char text[120]; /* "2 masters, 1 replica, 1 Sentinel, 12 clients" */
};
void host_count(const struct model *m, const struct host *h, int64_t now_ms,
		struct host_counts *out);

#endif
