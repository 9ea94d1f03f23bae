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
 * Finds the reports in which one cluster node disagrees with the majority about another node.
 * Stores at most max, and returns the total number. Takes time linear in the number of nodes and
 * failure reports.
 */
size_t cluster_find_dissents(const struct model *m, const struct deployment *d, int64_t now_ms,
			     struct cluster_dissent *out, size_t max);
/*
 * Returns the CLUSTER NODES flag of a failure report: "fail", "fail?", "noaddr" or "handshake".
 * Returns "missing" if the reporting node does not list the other node at all.
 */
const char *claim_flag_name(const struct fail_claim *c);
/* Describes the disagreement: "127.0.0.1:7001 does not know 127.0.0.1:7003". */
char *cluster_dissent_text(const struct cluster_dissent *dissent, char *out, size_t size);
/*
 * Returns the disagreement's effect on clients, such as "clients that ask it are not redirected".
 */
const char *cluster_dissent_impact(const struct cluster_dissent *dissent);

#endif
