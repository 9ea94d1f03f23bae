/* The nodes that --ok-to-stop and --wait-ready are about: addresses and hosts, with commas between them. */
#ifndef APP_GATE_NODES_H
#define APP_GATE_NODES_H

#include "model/model.h"

struct gate_seen {
	uint32_t id;
	struct endpoint addr;
};

/* Starts as all zeros. */
struct gate_nodes {
	uint32_t *ids; /* each once */
	size_t count, cap;
	bool has_host;                     /* a name stands for all nodes of a host */
	char missing[ENDPOINT_TEXT_BYTES]; /* the first name that no deployment lists; "": none */
	struct gate_seen *seen;            /* at earlier calls */
	size_t seen_count, seen_cap;
};

/* Looks the names up anew. A host stands for all nodes on it, also for one that was there at an earlier call. */
void gate_nodes_find(const struct model *m, const char *names, struct gate_nodes *nodes);
void gate_nodes_free(struct gate_nodes *nodes);

#endif
