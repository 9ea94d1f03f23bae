/* Nodes of a cluster that stand alone with what they say of another one: that it is down, while it
 * answers; or that they have lost its address or do not know it. */
#ifndef VERDICT_CLUSTER_DOUBTS_H
#define VERDICT_CLUSTER_DOUBTS_H

#include "model/model.h"

struct cluster_doubt {
	const struct node *by, *about;
	const struct fail_claim *claim;
};

#define CLUSTER_DOUBT_BYTES 240

/* Returns how many there are, fills at most max. Linear in the nodes and their claims. */
size_t cluster_doubts(const struct model *m, const struct deployment *d, int64_t now_ms,
		      struct cluster_doubt *out, size_t max);
/* As in CLUSTER NODES: fail fail? noaddr handshake; missing: no line. */
const char *claim_word(const struct fail_claim *c);
/* "127.0.0.1:7001 does not know 127.0.0.1:7003" */
char *cluster_doubt_text(const struct cluster_doubt *doubt, char *out, size_t size);
/* "clients that ask it get no redirect" */
const char *cluster_doubt_cost(const struct cluster_doubt *doubt);

#endif
