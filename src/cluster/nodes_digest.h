/*
 * Avoids parsing identical CLUSTER NODES replies. At startup and after a change all nodes are
 * polled, and most report the same topology; only one such reply is parsed in full.
 */
#ifndef CLUSTER_NODES_DIGEST_H
#define CLUSTER_NODES_DIGEST_H

#include "model/model.h"

/*
 * Returns the digest of the latest CLUSTER NODES reply in n's cluster, if an identical reply needs
 * no full parse: no node is flagged as failing or missing, no slot has two claimants, and no slot
 * has just changed owner. Returns 0 if the next reply must be parsed in full.
 */
uint64_t nodes_digest_reusable(const struct model *m, const struct node *n, int64_t now_ms);

#endif
