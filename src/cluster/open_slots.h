/*
 * Analyses open slots, which are migrating from one master to another. A slot is half-open if only
 * one of the two masters reports it, as after an aborted resharding.
 */
#ifndef CLUSTER_OPEN_SLOTS_H
#define CLUSTER_OPEN_SLOTS_H

#include "model/model.h"

struct half_open_slot {
	const struct node *from, *to; /* either is NULL if it is no longer a member */
	const struct node *node;      /* the master that reports the slot as open */
	const struct open_slot *slot;
};

#define HALF_OPEN_BYTES WITH_ADDRESSES(4, 240)

/*
 * Returns the total number of half-open slots, and stores at most max. Takes time linear in the
 * nodes and their open slots.
 */
size_t half_open_slots(const struct model *m, const struct deployment *d,
		       struct half_open_slot *out, size_t max);
/* Writes "slot 42 is half-open from 127.0.0.1:7001 to 127.0.0.1:7002". */
char *half_open_text(const struct half_open_slot *h, char *out, size_t size);
/* Returns the effect on clients. */
const char *half_open_impact(const struct half_open_slot *h);
/* Returns the migrating slot of n whose key count is oldest; -1 if no slot is migrating. */
int open_slots_next_to_count(const struct node *n);
#define OPEN_KEYS_BYTES 120
/* Writes ", 217k keys left: about 16 s at 14k/s", or "" while the count is unknown. */
char *open_keys_text(const struct open_slot *o, int64_t now_ms, char out[static OPEN_KEYS_BYTES]);
/* Returns the last count of the slot's keys; FACT_UNKNOWN if it is missing or stale. */
int64_t open_keys_left(const struct open_slot *o, int64_t now_ms);
/* Returns the estimated time until the last key has moved, or FACT_UNKNOWN. */
int64_t open_keys_left_ms(const struct open_slot *o, int64_t now_ms);
/*
 * Describes what a failover would do to the master's open slots. Returns false if it has none, or
 * if the migration continues on the promoted replica.
 */
bool open_slots_failover_warning(const struct node *master, char *out, size_t size);
/* From Redis 8.4 on, a node reports no keys for a slot that it neither owns nor imports, even if it has some
 * (cluster.c:clusterCanAccessKeysInSlot). */
bool hides_keys_of_other_slots(const struct node *n);
/* Writes the commands that close the slot, for the operator to copy. */
char *half_open_remedy(const struct half_open_slot *h, char *out, size_t size);
/*
 * True if n's next CLUSTER NODES reply is needed to decide whether a slot is half-open. n is then
 * polled in every round.
 */
bool open_slots_need_poll(const struct node *n);
/*
 * Like open_slots_need_poll, but only in the first seconds, so that a snapshot taken during a
 * resharding terminates.
 */
bool open_slots_need_initial_poll(const struct model *m, const struct node *n);

#endif
