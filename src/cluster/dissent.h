/*
 * Finds cluster nodes whose view of another node differs from the majority's: they flag it as down
 * although it responds, have lost its address, or do not know it.
 */
#ifndef CLUSTER_DISSENT_H
#define CLUSTER_DISSENT_H

#include "model/model.h"

struct cluster_dissent {
	const struct node *by, *about;
	const struct fail_claim *claim;
};

#define CLUSTER_DISSENT_BYTES WITH_ADDRESSES(2, 240)

/*
 * Returns the total number of such differences, and stores at most max. Takes time linear in the
 * nodes and their claims.
 */
size_t cluster_find_dissents(const struct model *m, const struct deployment *d, int64_t now_ms,
			     struct cluster_dissent *out, size_t max);
/*
 * Returns the claim as a CLUSTER NODES flag (fail, fail?, noaddr, handshake), or "missing" if there
 * is no line.
 */
const char *claim_flag_name(const struct fail_claim *c);
/* Writes "127.0.0.1:7001 does not know 127.0.0.1:7003". */
char *cluster_dissent_text(const struct cluster_dissent *doubt, char *out, size_t size);
/* Returns the effect on clients: "clients that ask it are not redirected". */
const char *cluster_dissent_impact(const struct cluster_dissent *doubt);

#endif
