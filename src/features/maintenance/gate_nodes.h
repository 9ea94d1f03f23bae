/* Resolves the argument of --ok-to-stop and --wait-ready, a comma-separated list of addresses and
 * hosts, to nodes. */
#ifndef MAINTENANCE_GATE_NODES_H
#define MAINTENANCE_GATE_NODES_H

#include "model/model.h"

struct gate_seen {
	uint32_t id;
	struct endpoint addr;
};

/* The nodes that the argument of --ok-to-stop or --wait-ready names. Initialize with zeros. */
struct gate_nodes {
	uint32_t *ids; /* ids of the named nodes, without duplicates */
	size_t count, cap;
	bool has_host;                     /* at least one name is a host, not an address */
	char missing[ENDPOINT_TEXT_BYTES]; /* the first name that matches no node, or "" */
	struct gate_seen *seen; /* nodes that earlier calls of gate_nodes_find have found */
	size_t seen_count, seen_cap;
};

/* Resolves `names`, a comma-separated list of addresses and hosts, to nodes. Can be called
 * repeatedly. A host stands for all its nodes, including those that only an earlier call found. */
void gate_nodes_find(const struct model *m, const char *names, struct gate_nodes *nodes);
void gate_nodes_free(struct gate_nodes *nodes);

#endif
