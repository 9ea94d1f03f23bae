/* The slots of a cluster. */
#ifndef CLUSTER_SLOTS_H
#define CLUSTER_SLOTS_H

#include "model/model.h"

/* Owner's node id of a slot, 0 when uncovered. */
uint32_t slot_owner(const struct deployment *d, unsigned slot);
/* REFUSED: its owner is loading, or reports cluster_state:fail. */
enum slot_state { SLOT_OK, SLOT_UNCOVERED, SLOT_PFAIL, SLOT_FAIL, SLOT_REFUSED };
enum slot_state slot_state(const struct model *m, const struct deployment *d, unsigned slot);
/* Slot of a key, hash tags respected: cluster specification, "Hash tags". */
unsigned slot_of_key(const char *key, size_t len);
/* Ranges owned by a node, in order; returns how many there are, fills at most max. */
size_t slot_ranges(const struct deployment *d, uint32_t node_id, struct slot_range *out, size_t max);
/* Ranges without an owner. */
size_t slot_uncovered(const struct deployment *d, struct slot_range *out, size_t max);
/* The place in the alphabet of a slot owner's shard, from 0: it stays while slots move. order: what to
 * take where a recording does not tell it. */
size_t shard_letter(const struct model *m, uint32_t node_id, size_t order);
size_t slot_count_of(const struct deployment *d, uint32_t node_id);
/* True if the slot map gives n, which may be NULL, no slots. */
bool master_has_no_clients(const struct model *m, const struct node *n);

#define OWNER_NONE 0xffff /* in cluster.owner */

#endif
