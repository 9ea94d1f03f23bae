/*
 * Avoids parsing identical CLUSTER NODES replies. At startup and after a change all nodes are
 * polled, and most report the same topology; only one such reply is parsed in full.
 */
#ifndef CLUSTER_NODES_DIGEST_H
#define CLUSTER_NODES_DIGEST_H

#include "model/model.h"

/*
 * Returns the digest of the latest CLUSTER NODES reply in n's cluster. A reply with the same digest
 * needs no full parse. Returns 0 if the next reply must be parsed in full, for example because a
 * node is failing or missing, two nodes claim one slot, or a slot has just changed owner.
 */
uint64_t nodes_digest_reusable(const struct model *m, const struct node *n, int64_t now_ms);
/* The same for a longer time. The caller must know that no ping in the reply is overdue. */
uint64_t nodes_digest_stable(const struct model *m, const struct node *n, int64_t now_ms);
/* Returns cluster_member.empty_masters for a reply that has the digest of the last parsed one. */
uint32_t nodes_digest_empty_masters(const struct model *m, const struct deployment *d);

#endif
